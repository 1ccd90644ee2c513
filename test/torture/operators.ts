import { setTimeout as sleep } from 'node:timers/promises';
import { SYMBOL, type ApiClient } from '../support/system';

const PAUSE_MS = 1_000;
/** In turns. The second split takes the first one back, so that positions don't grow without an end. */
const TERMS = [
  { kind: 'TRANSFER', quantity: '7', price: '1.07' },
  { kind: 'SPLIT', ratio: '3:1' },
  { kind: 'FEE', quantity: '-0.5' },
  { kind: 'SPLIT', ratio: '1:3', lotSize: '1' },
] as const;
const COPIES = 2;

/** Sends a request until it is answered with this status, or one of these. */
export type Enter = (
  client: ApiClient,
  path: string,
  body: object,
  status: number | readonly number[],
  method?: string,
) => Promise<unknown>;

/** Two people adjust positions without a trade until `isFinishing` returns true. They enter everything several times. */
export async function adjustPositions(
  [proposing, booking]: readonly [ApiClient, ApiClient],
  accountIds: readonly string[],
  enter: Enter,
  isFinishing: () => boolean,
  withSplits = true,
): Promise<void> {
  const terms = TERMS.filter(({ kind }) => withSplits || kind !== 'SPLIT');
  const path = '/v1/operator/adjustments';
  const enterCopies = (client: ApiClient, at: string, body: object, statuses = [200]): Promise<unknown> =>
    Promise.all(Array.from({ length: COPIES }, () => enter(client, at, body, statuses)));
  for (let count = 0; !isFinishing(); count += 1) {
    const id = `adjustment-${count}`;
    // All terms for one account, then for the next.
    const accountId = accountIds[Math.floor(count / terms.length) % accountIds.length];
    const adjustment = { id, accountId, symbol: SYMBOL, reason: 'a test', ...terms[count % terms.length] };
    await enterCopies(proposing, path, adjustment);
    // A split is refused beside open orders. Discarding it is refused if it was booked.
    const isSplit = adjustment.kind === 'SPLIT';
    await enterCopies(booking, `${path}/${id}/book`, { reason: 'checked' }, isSplit ? [200, 409] : [200]);
    if (isSplit) await enter(booking, `${path}/${id}/discard`, { reason: 'orders are open' }, [200, 409]);
    await sleep(PAUSE_MS);
  }
}

/** In turns. The two lengths have no common factor, so each list meets each state. */
const LISTS = ['b,main', 'main,b', 'b', 'b,main', 'main,b', 'b,main', 'main'];
const STATES = [
  'main HALTED',
  'main ACTIVE',
  'b REDUCE_ONLY',
  'b ACTIVE',
  'main REDUCE_ONLY',
  'main ACTIVE',
  'b HALTED',
  'b ACTIVE',
];

/** Changes the list of venues and their states until `isFinishing` returns true. */
export async function changeRouting(
  operator: ApiClient,
  enter: Enter,
  isFinishing: () => boolean,
): Promise<void> {
  const change = (path: string, body: object) =>
    enter(operator, `/v1/operator/${path}`, { ...body, reason: 'a test' }, 200, 'PATCH');
  for (let count = 0; !isFinishing(); count += 1) {
    const [venue, state] = STATES[count % STATES.length]!.split(' ');
    await change('trading-rules', { venues: LISTS[count % LISTS.length]!.split(',') });
    await change(`venues/${venue}`, { state, allowCloseOut: true });
    await sleep(state === 'ACTIVE' ? 2 * PAUSE_MS : PAUSE_MS / 2);
  }
}
