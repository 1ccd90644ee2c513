/** The ids that Tekil's adapters give to orders and trades. The reconciliation reads them back, so their forms never change. */

/** Which ids the venue accepts for orders. */
export interface IdFormat {
  readonly length: number;
  readonly alphabet: string;
}

/** Nearly every venue accepts these. */
export const DEFAULT_ID_FORMAT: IdFormat = {
  length: 20,
  alphabet: '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ',
};

/** The id of an execution over FIX. Some venues count ExecID (17) from 1 on each day, so the day, such as `20260314`, belongs to it. */
export function datedId(day: string, execId: string): string {
  return `${day}:${execId}`;
}

/** The ExecID in a dated id; undefined for any other id. */
export function execIdOf(executionId: string): string | undefined {
  return /^\d{0,8}:(.*)$/.exec(executionId)?.[1];
}

/** The id of a trade that has no ExecID of its own: that of its order at the venue, with the order's total after it. */
export function derivedId(orderId: string, total: string): string {
  return `${orderId}:${total}`;
}

/** The order's id in what may be a derived id. */
export function orderIdOf(executionId: string): string | undefined {
  return /^(.+):[\d.]+$/.exec(executionId)?.[1];
}
