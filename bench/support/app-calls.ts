import { randomUUID } from 'node:crypto';
import { Tekil } from '../../src/client/tekil';
import { createApiKey } from '../../src/db/operators/api-keys';
import { pollUntil } from '../../src/platform/repeat';
import { copyGroup } from '../../test/order-groups/copied-groups';
import { giveUncheckedTerms } from '../../test/support/unchecked';
import { runRounds, type Round } from './cases';
import { load } from './measurements';
import { allowStops } from './order-groups';
import type { Rig } from './rig';

/** Times the calls of a trading app, one at a time, on an account with 2 groups and on one with 5,000. */

const SYMBOL = 'EURUSD';
const CALLS = 20;
const MAX_CALLS_MS = 1_000;
const WAIT = { timeoutMs: 60_000, intervalMs: 20 };
/** Half of the groups of each account are open, and the others were closed by their take profit. */
const COPIES = { small: 0, large: 2_499 };

interface Account {
  readonly accountId: string;
  readonly apiKey: string;
  readonly tekil: Tekil;
}

interface Call {
  readonly path: string;
  readonly body?: () => object;
  readonly client: (tekil: Tekil, body: never) => Promise<unknown>;
}

let moves = 0;
const aMove = () => ({ changeId: randomUUID(), stopLoss: { stopPrice: `0.5${(moves += 1) % 10}` } });
const firstOf = (rows: AsyncIterable<unknown>) => rows[Symbol.asyncIterator]().next();

function callsOf(day: string): Readonly<Record<string, Call>> {
  const change = { path: 'order-groups/open/exits', client: changeExits };
  const repeated = aMove();
  return {
    'a change of exits': { ...change, body: aMove },
    'its retry': { ...change, body: () => repeated },
    'positions with exits': { path: 'positions', client: (tekil) => firstOf(tekil.positions()) },
    'the account with exits': { path: 'account', client: (tekil) => tekil.account() },
    'a page of fills': { path: 'fills?limit=200', client: (tekil) => firstOf(tekil.fills()) },
    "the day's printable statement": {
      path: `days/${day}?format=page`,
      client: (tekil) => tekil.statement(day),
    },
  };
}

async function changeExits(tekil: Tekil, body: object): Promise<void> {
  const { refusal } = await tekil.changeExits('open', body);
  if (refusal !== undefined) throw new Error(refusal.detail);
}

export async function measureAppCalls(rig: Rig, rounds: number): Promise<void> {
  await allowStops(rig);
  await rig.setVenueBehaviour({ order: 'fill', acknowledgeAfterMs: 0, fillAfterMs: 0 });
  const cases = [];
  for (const [name, copies] of Object.entries(COPIES)) {
    const account = await openAccount(rig, name, copies);
    cases.push({ name: `${2 * (copies + 1)} groups`, run: () => timeCalls(rig, account) });
  }
  await runRounds('median of one call', cases.toReversed(), rounds);
}

async function openAccount(rig: Rig, accountId: string, copies: number): Promise<Account> {
  const { key: apiKey } = await createApiKey(rig.pool, accountId);
  await giveUncheckedTerms(rig.pool, accountId);
  const tekil = new Tekil({ url: rig.apiUrl, apiKey });
  const until = async (groupId: string, isReady: (statuses: string) => boolean): Promise<void> => {
    const read = async () => {
      const group = await tekil.group(groupId);
      const statuses = [
        group?.status,
        group?.protectedQuantity,
        ...(group?.orders ?? []).map(({ status }) => status),
      ];
      return isReady(statuses.join(' ')) || undefined;
    };
    if ((await pollUntil(read, WAIT)) === undefined) throw new Error(`the group ${groupId} is late`);
  };
  for (const groupId of ['ended', 'open']) {
    await rig.setPrice(1.08);
    await tekil.submitGroup({
      ...{ groupId, symbol: SYMBOL, side: 'buy', quantity: '10' },
      entry: { type: 'market', timeInForce: 'day' },
      stopLoss: { stopPrice: '0.5' },
      takeProfit: { limitPrice: groupId === 'open' ? '2' : '1.095' },
    });
    await until(groupId, (statuses) => statuses === 'OPEN 10 FILLED NEW NEW');
    if (groupId === 'ended') {
      await rig.setPrice(1.1);
      await until(groupId, (statuses) => statuses.startsWith('DONE'));
    }
    await copyGroup(rig.pool, accountId, groupId, copies);
  }
  return { accountId, apiKey, tekil };
}

async function timeCalls({ apiUrl }: Rig, { apiKey, tekil }: Account): Promise<Round> {
  const headers = { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' };
  const round: Record<string, number> = {};
  const { data } = await tekil.request('GET', '/v1/profits');
  for (const [name, { path, body, client }] of Object.entries(callsOf(data?.profits[0]?.day ?? ''))) {
    const overHttp = async (): Promise<void> => {
      const request = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body()) };
      const response = await fetch(`${apiUrl}/v1/${path}`, { headers, ...request });
      const text = await response.text();
      if (response.status !== 200) throw new Error(`${path}: ${response.status} ${text}`);
    };
    round[`${name}, HTTP, ms`] = (await load(1, CALLS, overHttp, MAX_CALLS_MS)).p50Ms;
    round[`${name}, client, ms`] = (
      await load(1, CALLS, () => client(tekil, body?.() as never), MAX_CALLS_MS)
    ).p50Ms;
  }
  return round;
}
