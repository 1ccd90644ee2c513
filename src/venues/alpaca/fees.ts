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

/** Reads all fees after `since` each time, because paging can skip some. Those that a restart repeats are booked once. */
export function watchFees({ api, kit, accountId }: CommandParts, since: string, logger: Logger): Repetition {
  const reported = new Set<string>();
  let token: string | undefined;
  let pauseMs = SHORT_PAUSE_MS;
  const readPage = async (): Promise<void> => {
    pauseMs = SHORT_PAUSE_MS;
    const { activities, next } = await api.activities({ activity_types: 'CFEE,FEE', after: since }, token);
    const fees = activities.filter((fee) => !reported.has(versionOf(fee)));
    await kit.reportMovements(fees.map((fee) => movementOf(fee, accountId)));
    for (const fee of fees) reported.add(versionOf(fee));
    token = next;
    if (next === undefined) pauseMs = INTERVAL_MS;
  };
  return keepPolling('the fees', readPage, logger, () => pauseMs);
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
