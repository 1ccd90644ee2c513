import type { VenueReport } from '../../src/venues/kit';

/** How a venue reports. */
export interface ChargingStyle {
  /** Trades state their own fees, the order's totals, both, or nothing until a report of the totals follows. */
  readonly states: 'fees' | 'totals' | 'both' | 'later';
  readonly hasTimes: boolean;
  readonly hasFilledTotals: boolean;
}

export const CHARGING_STYLES = (['fees', 'totals', 'both', 'later'] as const).flatMap(
  (states): ChargingStyle[] => [
    { states, hasTimes: true, hasFilledTotals: true },
    { states, hasTimes: true, hasFilledTotals: false },
    { states, hasTimes: false, hasFilledTotals: true },
  ],
);

interface ChargedTrade {
  /** The value of the fill, or of its last correction. */
  readonly executionId: string;
  readonly quantity: number;
  readonly currency: string;
  readonly fee: number;
}

/** The reports of a venue about one order, and what it has charged. It counts in whole thousandths, and shares nothing with the kit. */
export class ChargingVenue {
  readonly reports: VenueReport[] = [];
  readonly #trades = new Map<string, ChargedTrade>();
  /** Charges for the order as a whole. */
  readonly #surcharges = new Map<string, number>();
  readonly #id: string;
  readonly #style: ChargingStyle;

  constructor(id: string, style: ChargingStyle) {
    this.#id = id;
    this.#style = style;
  }

  /** By currency; negative if the account pays. */
  get charged(): Map<string, number> {
    const sums = new Map(this.#surcharges);
    for (const { currency, fee } of this.#trades.values())
      sums.set(currency, fee + (sums.get(currency) ?? 0));
    return sums;
  }

  /** Reports a fill, or an amendment that refers to the last correction of its fill. */
  trade(type: 'FILL' | 'CORRECT' | 'BUST', fillId: string, trade: ChargedTrade, time: string): void {
    const { executionId, quantity, currency, fee } = trade;
    const { states } = this.#style;
    const refExecutionId = this.#trades.get(fillId)?.executionId;
    this.#trades.set(fillId, trade);
    this.#report(time, {
      ...{ type, executionId, refExecutionId },
      ...(type === 'BUST' ? {} : { quantity: String(quantity), price: '1' }),
      ...(states === 'fees' || states === 'both'
        ? { fees: [{ currency, amount: String(fee / 1_000) }] }
        : {}),
      ...(states === 'totals' || states === 'both' ? { orderFees: this.#totals() } : {}),
    });
    if (states === 'later') this.#report(time.replace(/\.\d+Z$/, '.5Z'), { orderFees: this.#totals() });
  }

  /** Charges the order, and reports its totals. Only a time could tell them from earlier totals of the same quantity. */
  surcharge(currency: string, fee: number, time: string): void {
    if (!this.#style.hasTimes) return;
    this.#surcharges.set(currency, fee + (this.#surcharges.get(currency) ?? 0));
    this.#report(time, { orderFees: this.#totals() });
  }

  #totals(): VenueReport['orderFees'] {
    return [...this.charged].map(([currency, sum]) => ({ currency, amount: String(sum / 1_000) }));
  }

  #report(time: string, report: Omit<VenueReport, 'id'>): void {
    const filled = [...this.#trades.values()].reduce((sum, { quantity }) => sum + quantity, 0);
    this.reports.push({
      id: this.#id,
      ...report,
      executedAt: this.#style.hasTimes ? time : undefined,
      cumulativeQuantity: this.#style.hasFilledTotals ? String(filled) : undefined,
    });
  }
}
