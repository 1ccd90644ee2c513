import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { createApiKey } from '../../src/db/operators/api-keys';
import type { Pool } from '../../src/db/pool';
import type { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { waitFor } from '../support/wait-for';

/** Gives a running installation a history. Two accounts trade at the simulated venue, and SQL copies their rows into the past. */

export interface Installation {
  readonly pool: Pool;
  readonly apiUrl: string;
  readonly tekil: (...args: string[]) => Promise<unknown>;
  /** These belong to the installation's own build. */
  readonly createApiKey: typeof createApiKey;
  readonly importInstruments: typeof importInstruments;
}

export interface History {
  readonly days: number;
  readonly orders: number;
  readonly accounts: number;
}

/** Temporal may still have the workflows of an earlier run, whose ids contain the account. */
const RUN = randomUUID().slice(0, 8);
const HOLDER = `holder${RUN}`;
const VISITOR = `visitor${RUN}`;

/** The account with a third of all orders. Its last order has the id `latest`. */
export const BUSY_ACCOUNT = `busy${RUN}`;
export const TRADED = 'EURUSD';
/** Each account has had an open bracket in this symbol since the first day. */
export const HELD = 'GBPUSD';

const ORDERS_PER_VISIT = 10;
const PATIENCE_MS = 300_000;
const MARKET = { type: 'market', timeInForce: 'gtc' };
const { reason } = TESTER;

async function until({ pool }: Installation, condition: string): Promise<void> {
  await waitFor(
    condition,
    async () => (await pool.query(`select where ${condition}`)).rowCount === 1,
    PATIENCE_MS,
  );
}

/** Repeats a request until it has succeeded. */
async function post({ apiUrl }: Installation, key: string, path: string, body: object = {}): Promise<void> {
  const headers = { authorization: `Bearer ${key}`, 'content-type': 'application/json' };
  await waitFor(`an answer to ${path}`, async () => {
    const response = await fetch(`${apiUrl}/v1/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    const text = await response.text();
    const retryAfter = response.headers.get('retry-after');
    await sleep(Number(retryAfter) * 1_000);
    if (!response.ok) throw new Error(text);
    return retryAfter === null;
  });
}

async function traderOf(at: Installation, accountId: string) {
  const { key } = await at.createApiKey(at.pool, accountId);
  const reaches = (id: string, status: string) =>
    until(
      at,
      `exists (select from orders where (account_id, client_order_id, status) = ('${accountId}', '${id}', '${status}'))`,
    );
  const terms = { symbol: TRADED, side: 'buy', quantity: '2000' };
  return {
    trade: async (clientOrderId: string, side: string) => {
      await post(at, key, 'orders', { ...terms, ...MARKET, clientOrderId, side });
      await reaches(clientOrderId, 'FILLED');
    },
    placeAndCancel: async (clientOrderId: string) => {
      await post(at, key, 'orders', {
        ...terms,
        ...MARKET,
        clientOrderId,
        type: 'limit',
        limitPrice: '1.05',
      });
      await reaches(clientOrderId, 'NEW');
      await post(at, key, `orders/${clientOrderId}/cancel`);
      await reaches(clientOrderId, 'CANCELLED');
    },
    enter: async (groupId: string, symbol: string) => {
      const exits = { stopLoss: { stopPrice: '0.5' }, takeProfit: { limitPrice: '2' } };
      await post(at, key, 'order-groups', { ...terms, ...exits, groupId, symbol, entry: MARKET });
      for (const exit of ['sl', 'tp']) await reaches(`${groupId}:${exit}:1`, 'NEW');
    },
    close: async (closeId: string) => {
      await post(at, key, `positions/${TRADED}/close`, { closeId });
      await until(
        at,
        `exists (select from position_closes where close_id = '${closeId}' and status = 'DONE')`,
      );
    },
  };
}

/** Opens accounts that pay a commission. The templates have no margin check, which a busy machine could fail for a late price. */
async function openAccounts(at: Installation, accountIds: readonly string[]): Promise<void> {
  const terms = { ...PROFIT, tickSize: '0.00001', marginRate: '0.03', stopOrders: 'stop' };
  const instruments = [TRADED, HELD].map((symbol) =>
    anInstrument(symbol, { ...terms, baseCurrency: symbol.slice(0, 3) }),
  );
  await at.importInstruments(at.pool, instruments, TESTER);
  await at.tekil('plan', 'set', 'fx', '--margin', 'USD', '--close-out', 'on', '--reason', reason);
  await at.tekil(
    'commission',
    'set',
    '--symbol',
    TRADED,
    '--per-unit',
    '0.00003',
    '--currency',
    'USD',
    '--reason',
    reason,
  );
  const { key } = await at.createApiKey(at.pool, 'desk', 'operator', { mayMoveMoney: true });
  for (const accountId of accountIds)
    await post(at, key, 'operator/accounts', { accountId, plan: 'fx', reason });
  const deposit = { transferId: 'TOKEN-in', kind: 'DEPOSIT', currency: 'USD', amount: '10000', reason };
  for (const accountId of [HOLDER, VISITOR])
    await post(at, key, 'operator/transfers', { ...deposit, accountId });
}

function untilQuiet(at: Installation): Promise<void> {
  return until(
    at,
    `not exists (select from group_wakes) and not exists (select from venue_commands where lane = 'plans') and not exists (select from margin_marks)
     and not exists (select from order_events where number is null) and not exists (select from money_entries where number = 0)
     and not exists (select from audit_log where not is_published)
     and (select max(number) from order_events) = (select last_number from event_publication)`,
  );
}

/** The open work is the same for each history with as many accounts. */
export async function ageBooks(at: Installation, { days, orders, accounts }: History): Promise<void> {
  const [holder, visitor] = [await traderOf(at, HOLDER), await traderOf(at, VISITOR)];
  await openAccounts(at, [BUSY_ACCOUNT, ...Array.from({ length: accounts }, (_, index) => `c${index}`)]);
  await holder.enter('TOKEN-g', HELD);
  for (const round of [1, 2]) {
    await visitor.trade(`TOKEN-b${round}`, 'buy');
    await Promise.all([visitor.trade(`TOKEN-s${round}`, 'sell'), visitor.placeAndCancel(`TOKEN-l${round}`)]);
  }
  await visitor.enter('TOKEN-g', TRADED);
  await visitor.close('TOKEN-c');
  await untilQuiet(at);
  const visits = Math.ceil(orders / ORDERS_PER_VISIT);
  await at.pool.query(`
    ${readFileSync(join(__dirname, 'aged-books.sql'), 'utf8')}
    insert into age.copies (account, hours) select account_id, ${24 * days + 3} from trading_rules where plan = 'fx';
    call age.copy_account('${HOLDER}');
    insert into age.copies (account, hours)
    select case n % 3 when 0 then '${BUSY_ACCOUNT}' else 'c' || n % ${accounts} end, 2 + n::bigint * ${24 * days} / ${Math.max(visits, 1)}
    from generate_series(0, ${visits - 1}) n;
    call age.copy_account('${VISITOR}');
    -- The check of stops has to get rid of these by itself.
    insert into open_brackets (account_id, group_id)
    select account_id, group_id from order_groups where status = 'OPEN' or updated_at > now() - interval '7 days';
    insert into margin_marks (account_id) select account_id from trading_rules where plan = 'fx'`);
  await at.pool.query('vacuum analyze');
  // Prices can lapse during that work, and a refusal would be the answer to each repeat.
  await until(at, `(select count(price) from unnest('{${TRADED},${HELD}}'::text[]) s, symbol_price(s)) = 2`);
  // A holding without a stop, which none of its closed brackets may claim.
  await (await traderOf(at, BUSY_ACCOUNT)).trade('latest', 'buy');
  await untilQuiet(at);
}

/** Waits until the check of stops has dropped the ended brackets, without their last half minute. */
export async function settleBrackets({ pool }: Pick<Installation, 'pool'>): Promise<void> {
  await waitFor('the ended brackets to be unlisted', async () => {
    const { rowCount } = await pool.query(
      `select from open_brackets join order_groups using (account_id, group_id) where status = 'DONE' and account_id <> '${VISITOR}' limit 1`,
    );
    await pool.query(`
      update open_brackets set settled_at = now() - interval '1 min'
      where id in (select id from open_brackets where settled_at is not null and account_id <> '${VISITOR}' for update skip locked)`);
    return rowCount === 0;
  });
}
