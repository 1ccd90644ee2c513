import { decimalField, timestampField } from '../../contracts/fields';
import type { Logger } from '../../platform/logger';
import type { Repetition } from '../../platform/repeat';
import type { VenueMovement } from '../kit';
import type { CommandParts } from './commands';
import { keepPolling } from './polling';
import type { Activity } from './trading-api';

const INTERVAL_MS = 600_000;
/** Before the next page, or the next try. */
const SHORT_PAUSE_MS = 5_000;
/** A pass begins this long before the last one, because paging can skip fees, and Alpaca can cancel one later. */
const OVERLAP_MS = 30 * 86_400_000;

export interface FeeProgress {
  /** Earlier fees are not those of this journal. */
  readonly beganAt: string;
  /** The start of the last complete pass. */
  readonly readAt: string | undefined;
  readonly save: (readAt: string) => Promise<void>;
}

export const toWholeSeconds = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;

export function watchFees(parts: CommandParts, progress: FeeProgress, logger: Logger): Repetition {
  const readPage = createFeeReader(parts, progress);
  let pauseMs = SHORT_PAUSE_MS;
  const poll = async (): Promise<void> => {
    pauseMs = SHORT_PAUSE_MS;
    if (await readPage()) pauseMs = INTERVAL_MS;
  };
  return keepPolling('the fees', poll, logger, () => pauseMs);
}

/** Returns a function that reports the next page, and returns true at the end of a pass. Fees that a restart repeats are booked once. */
export function createFeeReader(
  { api, kit, accountId }: CommandParts,
  { beganAt, readAt = beganAt, save }: FeeProgress,
  nowMs = Date.now,
): () => Promise<boolean> {
  let last = { startMs: Date.parse(readAt), reported: new Set<string>() };
  let pass: typeof last | undefined;
  let token: string | undefined;
  return async () => {
    pass ??= { startMs: nowMs(), reported: new Set() };
    // A time in the future is from a wrong clock.
    const fromMs = last.startMs <= pass.startMs ? last.startMs - OVERLAP_MS : 0;
    const after = toWholeSeconds(Math.max(fromMs, Date.parse(beganAt)));
    const { activities, next } = await api.activities({ activity_types: 'CFEE,FEE', after }, token);
    const fees = activities.filter((fee) => !last.reported.has(versionOf(fee)));
    await kit.reportMovements(fees.map((fee) => movementOf(fee, accountId)));
    for (const fee of activities) pass.reported.add(versionOf(fee));
    token = next;
    if (next !== undefined) return false;
    last = pass;
    pass = undefined;
    await save(toWholeSeconds(last.startMs));
    return true;
  };
}

const versionOf = ({ id, status }: Activity): string => `${id} ${String(status)}`;

/** Alpaca takes a fee from what a trade has brought: the coin, or dollars. The kit quarantines one that can't be read. */
function movementOf(fee: Activity, accountId: string): VenueMovement {
  const { id, activity_type, net_amount, qty, symbol, created_at, status } = fee;
  const isOfCoin = activity_type === 'CFEE' || /.USD$/.test(String(symbol));
  const isInCoin = isOfCoin && decimalField.safeParse(net_amount).data === '0';
  return {
    accountId,
    kind: 'FEE',
    movementId: id,
    currency: isInCoin ? String(symbol).replace(/\/?USD$/, '') : 'USD',
    amount: (isInCoin ? qty : net_amount) as string,
    occurredAt: timestampField.safeParse(created_at).data,
    ...(status === 'canceled' && { revision: 2, amount: '0' }),
  };
}
