import { randomUUID } from 'node:crypto';
import { postEntries } from '../../src/db/money/entries';
import { checkWriteOffs, screenChecks } from '../../src/db/plans/write-offs';
import type { Pool } from '../../src/db/pool';
import { inTransaction } from '../../src/db/transaction';
import type { MoneyEntry } from '../../src/domain/money';
import { bookWriteOffs } from '../../src/services/tasks/write-offs';
import { at, Broker, MON, type Client } from '../nights/broker';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { seeded } from '../support/seeded';
import { createTestDatabase } from '../support/test-database';

/** Tells the same story in several orders of arrival, and compares the write-offs with whole numbers of its own. */

interface Fill {
  readonly symbol: string;
  readonly quantity: number;
  readonly price: number;
  /** A bust, or the price of a correction. */
  readonly amended?: 'bust' | number | undefined;
}

type Step = { readonly time: string } & (
  | Fill
  | { readonly kind: MoneyEntry['kind']; readonly amount: number }
);

/** UK100 is quoted in pounds, which close at this price. */
const GBPUSD = 2;

export async function openProtectedBroker(pool: Pool): Promise<Broker> {
  const broker = await Broker.open(pool);
  await pool.query(`insert into plan_write_offs values ('retail', $1, true)`, [at(MON, '08:00')]);
  await broker.endDay(MON, { GBPUSD: String(GBPUSD) });
  return broker;
}

/** Runs the task, without waiting for any pause. */
export async function runTask(pool: Pool): Promise<void> {
  await pool.query('update write_off_checks set check_at = now()');
  await bookWriteOffs(pool);
}

/** Posts a payment with its own time, as a recovery does. */
export function pay(
  { pool, accountId }: Client,
  kind: MoneyEntry['kind'],
  amount: number,
  time: string,
  change = {},
) {
  const entry = { accountId, kind, currency: 'USD', amount: String(amount), reference: randomUUID() };
  return inTransaction(pool, (connection) =>
    postEntries(connection, [{ ...entry, occurredAt: time, ...change }]),
  );
}

function aStory(random: () => number): Step[] {
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)]!;
  const steps: object[] = [];
  const payment = () =>
    pick([
      { kind: 'DEPOSIT', amount: pick([1_000, 6_000, 20_000]) },
      { kind: 'DEPOSIT', amount: 9_000 },
      { kind: 'WITHDRAWAL', amount: -3_000 },
      { kind: 'CORRECTION', amount: -2_000 },
    ]);
  for (let round = 0; round < 3; round += 1) {
    const symbols = pick([['US500'], ['US500'], ['UK100'], ['US500', 'UK100']]);
    const quantity = pick([100, -100]);
    for (const symbol of symbols) steps.push({ symbol, quantity, price: 1_000 });
    if (random() < 0.3) steps.push(payment());
    for (const symbol of symbols) {
      const price = (): number => 1_000 - Math.sign(quantity) * pick([-30, 40, 70, 140, 260]);
      const amended = pick([undefined, undefined, 'bust', price()] as const);
      steps.push({ symbol, quantity: -quantity, price: price(), amended });
      if (amended === 'bust') steps.push({ symbol, quantity: -quantity, price: price() });
    }
    if (random() < 0.8) steps.push(payment());
  }
  return steps.map((step, index) => ({ ...step, time: at(MON, `10:${10 + index}`) }) as Step);
}

/** The cash of all trades is their P&L whenever the account is flat. */
function expectedOf(story: readonly Step[]): Record<string, string> {
  const [funds, cash] = [
    { USD: 10_000, GBP: 0 },
    { USD: 0, GBP: 0 },
  ];
  const held = new Map<string, number>();
  const expected: Record<string, string> = {};
  let owed = 0;
  const trade = ({ symbol, quantity, price, amended }: Fill): void => {
    if (amended === 'bust') return;
    held.set(symbol, (held.get(symbol) ?? 0) + quantity);
    const currency = symbol === 'UK100' ? 'GBP' : 'USD';
    cash[currency] -= quantity * (amended ?? price);
    if (held.get(symbol) === 0) [funds[currency], cash[currency]] = [funds[currency] + cash[currency], 0];
  };
  for (const step of story) {
    if ('symbol' in step) trade(step);
    else {
      const paid = step.kind === 'CORRECTION' ? 0 : Math.max(step.amount, -Math.max(funds.USD, 0));
      funds.USD += paid;
      owed += paid - step.amount;
    }
    if ([...held.values()].some((quantity) => quantity !== 0)) continue;
    const pounds = funds.GBP * GBPUSD;
    if ('symbol' in step && funds.USD + pounds - Math.abs(pounds) / 200 < 0) {
      for (const currency of ['GBP', 'USD'] as const) {
        if (funds[currency] !== 0) expected[`write-off:${step.time}:${currency}`] = String(-funds[currency]);
        funds[currency] = 0;
      }
    }
    const repaid = Math.min(owed, Math.max(funds.USD, 0));
    [owed, funds.USD] = [owed - repaid, funds.USD - repaid];
  }
  return expected;
}

/** An amendment can arrive before its fill. */
async function messagesOf(client: Client, step: Step): Promise<(() => Promise<unknown>)[]> {
  const { pool, accountId } = client;
  if (!('symbol' in step)) return [() => pay(client, step.kind, step.amount, step.time)];
  const { symbol, amended, time: executedAt } = step;
  const [side, quantity] = [step.quantity > 0 ? 'buy' : 'sell', String(Math.abs(step.quantity))] as const;
  const order = await anAcceptedOrder(pool, {
    accountId,
    clientOrderId: randomUUID(),
    symbol,
    side,
    quantity,
  });
  const fill = anExecutionOf(order, 'FILL', { quantity, price: String(step.price), executedAt });
  const change = { refExecutionId: fill.executionId, executedAt: at(MON, '15:00') };
  const amendment =
    amended === 'bust'
      ? anExecutionOf(order, 'BUST', change)
      : anExecutionOf(order, 'CORRECT', { ...change, quantity, price: String(amended) });
  return [fill, ...(amended === undefined ? [] : [amendment])].map(
    (each) => () => applyTo(pool, order, each),
  );
}

async function tell(broker: Broker, story: readonly Step[], random?: () => number): Promise<Client> {
  const { pool } = broker;
  const client = await broker.client();
  const messages = [];
  for (const step of story) messages.push(...(await messagesOf(client, step)));
  while (messages.length > 0) {
    await messages.splice(Math.floor((random?.() ?? 0) * messages.length), 1)[0]!();
    const draw = random?.() ?? 0;
    if (draw < 0.4) await runTask(pool);
    else if (draw < 0.6) await screenChecks(pool);
    else if (draw < 0.75) await Promise.all([1, 2].map(() => checkWriteOffs(pool, client.accountId)));
  }
  await runTask(pool);
  return client;
}

/** Returns the number of write-offs. */
async function checkStory(broker: Broker, seed: number): Promise<number> {
  const random = seeded(seed);
  const story = aStory(random);
  const expected = expectedOf(story);
  const clients = [
    await tell(broker, story),
    await tell(broker, story, random),
    await tell(broker, story, random),
  ];
  const balances = await clients[0]!.balances();
  for (const client of clients)
    expect({ story, booked: await client.booked(), balances: await client.balances() }).toEqual({
      story,
      booked: expected,
      balances,
    });
  return Object.keys(expected).length;
}

export function testWriteOffStories(stories: number): void {
  test('the write-offs are the same in every order of arrival of fills, payments, busts and corrections', async () => {
    const database = await createTestDatabase();
    try {
      const broker = await openProtectedBroker(database.pool);
      let count = 0;
      for (let seed = 100; seed < 100 + stories; seed += 1) count += await checkStory(broker, seed);
      expect(count).toBeGreaterThan(stories);
    } finally {
      await database.drop();
    }
  }, 600_000);
}
