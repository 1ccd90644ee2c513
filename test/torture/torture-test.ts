import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tortureChecks, type CheckOptions } from './checks/run';
import { torture, type TortureOptions } from './torture';
import { shortfalls, type Traffic } from './traffic';

/** Longer than the pause between two questions to the venue, of which an outage can swallow some. */
const REST_TIMEOUT_MS = 150_000;
/** Each step has a limit of its own. This one only ends a run that hangs. */
const RUN_TIMEOUT_MS = 1_200_000;
const OVERLOAD_TIMEOUT_MS = 1_800_000;
const STOP_TIMEOUT_MS = 120_000;

/** A run with a list of faults, none of them in a server. */
export const SHORT_RUN = {
  ordersPerSecond: 3,
  leastTraffic: {
    orders: 60,
    replacements: 1,
    groups: 8,
    filledExits: 1,
    thirdSlices: 1,
    closeOuts: 1,
    closes: 1,
    movedStops: 1,
  },
  sharesServers: true,
};

/** A run with three minutes of random faults. */
export const LONG_RUN = {
  faults: { lengthMs: 180_000 },
  ordersPerSecond: 9,
  leastTraffic: {
    orders: 100,
    replacements: 2,
    groups: 12,
    filledExits: 2,
    thirdSlices: 2,
    closeOuts: 2,
    closes: 2,
    movedStops: 2,
  },
  sharesServers: false,
};

/** Tests that the system's books agree with the venue's after load and faults. */
export function testTorture(
  options: Omit<TortureOptions, 'restTimeoutMs' | 'folder' | 'signal'> & { readonly leastTraffic: Traffic },
): void {
  const { seed, protocol, faults, isImpatient = false, leastTraffic } = options;
  const timeoutMs = isImpatient ? OVERLOAD_TIMEOUT_MS : RUN_TIMEOUT_MS;
  test(
    `after ${isImpatient ? 'overload' : 'load'} and faults (${protocol}, seed ${seed}), every row, message and workflow run agrees with the venue's ledger`,
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'tekil-torture-log-'));
      const signal = AbortSignal.timeout(timeoutMs);
      const result = await torture({ ...options, restTimeoutMs: REST_TIMEOUT_MS, folder, signal });
      for (const { order, detail } of result.lateFills)
        process.stderr.write(`late fill of ${order}: ${detail}\n`);
      expect(result.violations).toEqual([]);
      expect(result.ledger.orders.flatMap(({ trades }) => trades)).not.toEqual([]);
      expect(shortfalls(result.traffic, leastTraffic)).toEqual([]);
      expect(result.faults.size).toBeGreaterThan(0);
      if ('kinds' in faults) expect([...result.faults.keys()]).toEqual(faults.kinds);
      rmSync(folder, { recursive: true });
    },
    timeoutMs + STOP_TIMEOUT_MS,
  );
}

const CHECK_CLAIMS = {
  losses: 'each lost fill or end is booked once or pages in time',
  frequent: "frequent checks cause no page, and nothing that the venue's ledger lacks",
  calm: 'a calm run with default checks raises no attention',
};

export function testChecks(options: Pick<CheckOptions, 'mode' | 'protocol' | 'seed'>): void {
  test(
    `${CHECK_CLAIMS[options.mode]} (${options.protocol}, seed ${options.seed})`,
    async () => {
      const folder = mkdtempSync(join(tmpdir(), 'tekil-torture-log-'));
      const signal = AbortSignal.timeout(RUN_TIMEOUT_MS);
      const { violations, summary } = await tortureChecks({
        ...options,
        sharesServers: false,
        folder,
        signal,
      });
      process.stderr.write(`${summary.join('\n')}\n`);
      expect(violations).toEqual([]);
      rmSync(folder, { recursive: true });
    },
    RUN_TIMEOUT_MS + STOP_TIMEOUT_MS,
  );
}
