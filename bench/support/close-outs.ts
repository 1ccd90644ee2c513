import { randomUUID } from 'node:crypto';
import { anInstrument, PROFIT } from '../../test/money/funded-account';
import { TESTER } from '../../test/support/author';
import type { Round } from './cases';
import { startWatch, type Watch } from './group-watch';
import { load } from './measurements';
import { anOrderBody, postOrder } from './order-requests';
import { functionsOf } from './own-functions';
import { withCost, type CalibratedRig } from './settling';

/** One price puts many margin accounts into close-out. */

const SYMBOL = 'GBPUSD';
const CALLERS = 6;
/** An account with 1,450 buys 10,000 at 1.25. At 1.15, which is no jump, its equity is 450 against a maintenance margin of 575. */
const TERMS = { deposit: '1450', quantity: '10000', marginRate: '0.1', price: 1.25, crash: 1.15 };

export const CLOSE_OUT = {
  orders: 'closing orders at the venue',
  once: 'flat after one closing order',
} as const;

async function openAccounts(rig: CalibratedRig, count: number): Promise<string[]> {
  const { importInstruments, changeTradingRule, decideTransfer, createApiKey } = functionsOf(rig);
  const { pool, apiUrl } = rig;
  const { reason, by } = TESTER;
  const { marginRate, deposit: amount, quantity } = TERMS;
  const terms = { ...PROFIT, baseCurrency: 'GBP', tickSize: '0.00001', marginRate };
  await importInstruments(pool, [anInstrument(SYMBOL, terms)], TESTER);
  await rig.setPrice(TERMS.price, SYMBOL);
  await rig.setVenueBehaviour({ order: 'fill' });
  const accountIds = Array.from({ length: count }, () => randomUUID());
  const keys: string[] = [];
  for (const accountId of accountIds) {
    keys.push((await createApiKey(pool, accountId)).key);
    await changeTradingRule(pool, { accountId, margin: 'USD', closeOut: true, reason }, by);
    const deposit = { transferId: 'first', kind: 'DEPOSIT', accountId, currency: 'USD', amount } as const;
    await decideTransfer(pool, { ...deposit, reason }, by);
  }
  const watch = await startWatch(rig);
  await watch.until('prices are sampled', 1, () =>
    countRows(
      rig,
      `margin_prices where symbol = $1 and least(price, low) > 1.2 and not is_doubtful and good_until > now()`,
      SYMBOL,
    ),
  );
  // Waits until the rig is idle again.
  await withCost(rig, count, async () => {
    await load(CALLERS, count, (index) =>
      postOrder(`${apiUrl}/v1/orders`, keys[index] ?? '', anOrderBody({ symbol: SYMBOL, quantity })),
    );
    return {
      seconds: await watch.until('positions are open', count, () => watch.orders(`status = 'FILLED'`)),
    };
  });
  return accountIds;
}

async function countRows({ pool }: CalibratedRig, source: string, value: unknown): Promise<number> {
  return (await pool.query(`select from ${source}`, [value])).rowCount ?? 0;
}

const atVenue = (watch: Watch): Promise<number> => watch.commands(`command = 'NEW_ORDER'`);

/** All times count from the moment at which the feed is told the price. */
export async function measureCloseOut(rig: CalibratedRig, count: number): Promise<Round> {
  const accountIds = await openAccounts(rig, count);
  const watch = await startWatch(rig);
  const times = await withCost(rig, count, async () => {
    const startedAtMs = performance.now();
    const reach = async (what: string, wanted: number, found: () => Promise<number>): Promise<number> => {
      await watch.until(what, wanted, found);
      return (performance.now() - startedAtMs) / 1_000;
    };
    await rig.setPrice(TERMS.crash, SYMBOL);
    const first = await reach('closing orders are at the venue', 1, () => atVenue(watch));
    const seconds = await reach('closing orders are at the venue', count, () => atVenue(watch));
    const flat = await reach('closing orders are filled', count, () => watch.orders(`status = 'FILLED'`));
    return { seconds, 'until the first order, s': first, 'until all are flat, s': flat };
  });
  const once = await countRows(
    rig,
    `positions p where account_id = any($1) and quantity = 0
       and (select count(*) from orders o where o.account_id = p.account_id and closes_out) = 1`,
    accountIds,
  );
  const round = { ...times, [CLOSE_OUT.orders]: await atVenue(watch), [CLOSE_OUT.once]: once };
  const { changeTradingRule } = functionsOf(rig);
  // Later parts are measured without margin accounts.
  for (const accountId of accountIds)
    await changeTradingRule(rig.pool, { accountId, margin: null, reason: TESTER.reason }, TESTER.by);
  return round;
}
