import { MAX_CLOCK_LAG_MS } from '../../src/domain/old-reports';
import type { OrderKey } from '../../src/domain/order';

const timesByOrder = new Map<string, string>();
let sharedMs = 0;
let fixedTime: string | undefined;

/** Gives the reports of a file or a `describe` a fixed time, for tests about past days. Their orders get attention for that. */
export function fixReportTime(time: string): void {
  beforeAll(() => {
    fixedTime = time;
  });
  afterAll(() => {
    fixedTime = undefined;
  });
}

/** A recent time for the reports about an order. It stays the same, so that a report which is built twice is a duplicate. */
export function reportTimeOf({ accountId, clientOrderId }: OrderKey): string {
  if (fixedTime !== undefined) return fixedTime;
  if (Date.now() - sharedMs > MAX_CLOCK_LAG_MS / 2) sharedMs = Date.now();
  const key = `${accountId} ${clientOrderId}`;
  const time = timesByOrder.get(key) ?? secondText(sharedMs);
  timesByOrder.set(key, time);
  return time;
}

/** A canonical timestamp in whole seconds. */
export function secondText(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19)}Z`;
}
