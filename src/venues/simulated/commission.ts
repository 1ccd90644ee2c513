import { decimal, decimalText, MAX_FRACTION_DIGITS } from '../../domain/decimal';
import type { VenueReport } from '../kit';

export interface Commission {
  /** The amount for each unit of quantity. */
  readonly rate: string;
  readonly currency: string;
}

/** Charges a trade. A correction is charged anew, and a bust is refunded. */
export function withCommission(report: VenueReport, commission: Commission | undefined): VenueReport {
  const quantity = report.type === 'BUST' ? '0' : report.quantity;
  if (commission === undefined || quantity === undefined) return report;
  const amount = decimalText(decimal(quantity).times(commission.rate).neg().round(MAX_FRACTION_DIGITS));
  return { ...report, fees: [{ currency: commission.currency, amount }] };
}
