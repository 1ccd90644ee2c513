import { readFileSync } from 'node:fs';
import type { ExecutionEvent } from '../../src/contracts/execution-event';

/** One execution report of a recorded FIX session, as stored in its file. */
export interface FixReport {
  readonly orderId: string;
  readonly execId: string;
  readonly execRefId?: string;
  readonly execTransType?: string;
  readonly execType: string;
  readonly symbol: string;
  readonly side: string;
  readonly orderQty: string;
  readonly lastQty?: string;
  readonly lastPx?: string;
  readonly transactTime?: string;
}

export function readFixReports(path: string): FixReport[] {
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as FixReport);
}

/** Converts tag 54. For a netting position, selling (2) and selling short (5) are the same. */
export function sideOfReport({ side }: FixReport): 'buy' | 'sell' {
  return side === '1' ? 'buy' : 'sell';
}

/** Converts the order id and the symbol. This venue uses spaces, which Tekil doesn't allow. */
export function orderOfReport({ orderId, symbol }: FixReport): {
  readonly clientOrderId: string;
  readonly symbol: string;
} {
  return { clientOrderId: orderId.replaceAll(' ', '_'), symbol: symbol.toUpperCase().replaceAll(' ', '.') };
}

/** Tag 150 → execution type. Tekil doesn't need the others: replaced, pending, done for the day. */
const TYPES: Readonly<Record<string, ExecutionEvent['type']>> = {
  '0': 'NEW',
  '1': 'FILL',
  '2': 'FILL',
  '4': 'CANCELLED',
  '8': 'REJECTED',
};
const TRANSACTION_CANCEL = '1';

/**
 * Converts a report to the event that a venue adapter would publish; undefined if Tekil doesn't need it. The venue's
 * order id identifies the order, because it stays the same if the client order id is replaced.
 */
export function executionOfReport(report: FixReport, accountId: string): ExecutionEvent | undefined {
  const bust = report.execTransType === TRANSACTION_CANCEL;
  const type = bust ? 'BUST' : TYPES[report.execType];
  if (type === undefined) return undefined;
  return {
    source: 'IREACH',
    type,
    executionId: report.execId,
    ...(bust && report.execRefId !== undefined ? { refExecutionId: report.execRefId } : {}),
    accountId,
    ...orderOfReport(report),
    side: sideOfReport(report),
    ...(type === 'FILL' && report.lastQty !== undefined ? { quantity: report.lastQty } : {}),
    ...(type === 'FILL' && report.lastPx !== undefined ? { price: report.lastPx } : {}),
    executedAt: isoTime(report.transactTime ?? '20200302-00:00:00.000'),
  };
}

/** Converts `20200302-11:14:36.490` to RFC 3339. */
function isoTime(fixTime: string): string {
  return `${fixTime.slice(0, 4)}-${fixTime.slice(4, 6)}-${fixTime.slice(6, 8)}T${fixTime.slice(9)}Z`;
}
