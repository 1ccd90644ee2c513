import { setTimeout as sleep } from 'node:timers/promises';
import { loadConfig } from '../../src/config/config';
import { instrumentLine } from '../../src/contracts/instruments';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { findFunds } from '../../src/db/money/balances';
import { findOrder } from '../../src/db/orders/orders';
import { requestStatus } from '../../src/db/orders/planned-commands';
import { findPosition } from '../../src/db/positions/positions';
import { importInstruments } from '../../src/db/trading/instruments';
import { REASONS } from '../../src/domain/attention';
import { createAcknowledgedProducer } from '../../src/kafka/producers';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { recover } from '../../src/recovery/recovery';
import type { RecoveryParts } from '../../src/recovery/recovery-parts';
import { connectRecovery } from '../../src/services/shared/connect-recovery';
import { TESTER } from '../support/author';
import { seeded } from '../support/seeded';
import { aBody, startSystem, SYMBOL } from '../support/system';
import { waitFor } from '../support/wait-for';
import { withinLimit } from '../torture/venue/market';
import { LedgerVenue, type LedgerOrder } from './ledger-venue';
import { backUp } from './restores';

const ANSWER_TIMEOUT_MS = 1_500;
/** The venue of this test gives cause for these. */
const DESERVED: readonly (string | null)[] = [null, REASONS.uncancellable, REASONS.cancel_unanswered];

/** Under `profit`, the balance depends on the sequence of the fills. */
const INSTRUMENT = instrumentLine.parse({
  ...{ symbol: SYMBOL, baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.01' },
  ...{ minQuantity: '1', maxQuantity: '1000', settlement: 'profit', moneyDecimals: '8' },
});

async function setup(lifecycle: Lifecycle) {
  const system = await startSystem({
    services: ['order-api', 'order-worker', 'fill-bridge', 'quote-health'],
    env: { VENUE_ANSWER_TIMEOUT_MS: String(ANSWER_TIMEOUT_MS) },
  });
  lifecycle.started('system', () => system.stop());
  const { topics, database } = system;
  const commands = await topics.listen(topics.names.venueCommands);
  const producer = createAcknowledgedProducer(topics.kafka, 20_000);
  lifecycle.started('venue', () => Promise.all([commands.stop(), producer.close()]).then(() => undefined));
  await importInstruments(database.pool, [INSTRUMENT], TESTER);
  return { system, producer, commands: commands.messages, client: await system.client() };
}

type World = Awaited<ReturnType<typeof setup>>;

/** A client, an operator and a venue that act at random. Whatever Tekil answers them, only the venue's ledger counts. */
class Market {
  readonly venue: LedgerVenue;
  /** False while the database may lack an order, whose fills then can't be booked. */
  awaitsFills = true;
  fees = 0;
  readonly #world: World;
  readonly #random: () => number;
  #count = 0;

  constructor(world: World, seed: number) {
    this.#world = world;
    this.#random = seeded(seed);
    this.venue = new LedgerVenue(world.commands, seeded(-seed));
  }

  /** A whole number from 1 to `most`. */
  roll(most: number): number {
    return 1 + Math.floor(this.#random() * most);
  }

  async run(steps: number): Promise<void> {
    const actions = [
      ...[this.submit, this.submit, this.answer, this.answer, this.#fill, this.#fill, this.#fill],
      ...[this.#replace, this.#replace, this.#cancel, this.#charge, this.#ask],
    ];
    for (let step = 0; step < steps; step += 1) {
      const live = [...this.venue.orders.values()].filter(({ status }) => status === 'LIVE');
      const [action, order] = [actions[this.roll(actions.length) - 1]!, live[this.roll(live.length) - 1]];
      await (order === undefined ? this.submit().then(this.answer) : action(order));
    }
  }

  readonly submit = async (): Promise<void> => {
    const side = this.roll(2) === 1 ? 'buy' : 'sell';
    const clientOrderId = `order-${(this.#count += 1)}`;
    await this.#world.client.submit(
      aBody({ clientOrderId, side, type: 'limit', limitPrice: '1.08', timeInForce: 'gtc' }),
    );
  };

  readonly answer = (): Promise<void> => this.#world.system.topics.publishEvents(this.venue.answer());

  readonly #fill = async (order: LedgerOrder): Promise<void> => {
    const { topics, database } = this.#world.system;
    const quantity = Math.min(this.roll(7), Number(order.terms.quantity) - order.filled);
    const price = withinLimit(order.terms, String((100 + this.roll(20)) / 100));
    const fill = this.venue.fill(order, quantity, Number(price));
    await topics.publishEvents([fill]);
    // Fills of different orders could overtake each other, also without a restore.
    const find = () => database.pool.query('select from fills where execution_id = $1', [fill.executionId]);
    if (this.awaitsFills)
      await waitFor(`the fill ${fill.executionId}`, async () => (await find()).rowCount === 1);
  };

  readonly #replace = async ({ terms }: LedgerOrder): Promise<void> => {
    const change =
      this.roll(3) === 1 ? { limitPrice: `1.0${this.roll(9)}` } : { quantity: String(5 + this.roll(20)) };
    const body = { replaceId: `replace-${(this.#count += 1)}`, ...change };
    await this.#world.client.request('POST', `/v1/orders/${terms.clientOrderId}/replace`, body);
  };

  readonly #cancel = async ({ terms }: LedgerOrder): Promise<void> => {
    await this.#world.client.request('POST', `/v1/orders/${terms.clientOrderId}/cancel`);
  };

  readonly #charge = async ({ terms: { accountId } }: LedgerOrder): Promise<void> => {
    const { system, producer } = this.#world;
    const amount = -this.roll(9);
    this.fees += amount;
    const value = JSON.stringify({
      ...{ source: 'LEDGER', accountId, kind: 'FEE', movementId: `fee-${(this.#count += 1)}`, revision: 1 },
      ...{ currency: 'USD', amount: String(amount), occurredAt: new Date().toISOString() },
    });
    await producer.send(system.topics.names.movements, [{ key: accountId, value }]);
  };

  readonly #ask = ({ terms }: LedgerOrder): Promise<void> =>
    requestStatus(this.#world.system.database.pool, terms);
}

async function expectTrades({ system: { database }, client: { accountId } }: World, market: Market) {
  const { position } = market.venue;
  const booked = await findPosition(database.pool, { accountId, symbol: SYMBOL });
  for (const name of ['quantity', 'averagePrice', 'realisedProfit'] as const)
    expect({ [name]: Number(booked?.[name] ?? 0) }).toEqual({
      [name]: expect.closeTo(position[name], 6) as unknown,
    });
  const { balance } = await findFunds(database.pool, accountId, 'USD');
  expect(Number(balance)).toBeCloseTo(position.realisedProfit + market.fees, 6);
  expect(await listSetAside(database.pool, { decided: false, limit: 9 })).toEqual([]);
}

async function expectOrders({ system: { database } }: World, market: Market) {
  for (const { terms, status, filled } of market.venue.orders.values()) {
    const order = (await findOrder(database.pool, terms))!;
    const live = filled === 0 ? 'NEW' : 'PARTIALLY_FILLED';
    const isWaiting =
      order.cancelRequestedAt !== null || ['PENDING', 'UNANSWERED'].includes(order.replacement?.status ?? '');
    expect({ ...order, isStuck: status === 'LIVE' && isWaiting }).toMatchObject({
      ...{ clientOrderId: terms.clientOrderId, status: status === 'LIVE' ? live : status, isStuck: false },
      ...{ quantity: terms.quantity, limitPrice: terms.limitPrice, cumulativeQuantity: String(filled) },
      attention: DESERVED.includes(order.attention) ? order.attention : null,
    });
  }
}

/**
 * Tests that the books equal the venue's ledger after a restore at a random moment and a recovery at a random time after it.
 * @param steps the most that happens before the backup, before the restore, and before and after the timers fire
 */
export function testRandomRestore(seed: number, steps: number): void {
  const lifecycle = new Lifecycle(silentLogger());

  const play = async (world: World, parts: RecoveryParts): Promise<void> => {
    const { database, topics } = world.system;
    const market = new Market(world, seed);
    const goOn = () => market.run(steps / 2 + market.roll(steps / 2));
    await goOn();
    const backup = await backUp(database);
    lifecycle.started('backup', backup.drop);
    // A restore that loses nothing published may stay unnoticed.
    const events = await topics.listen(topics.names.orderEvents);
    const lost = aBody({ type: 'limit', limitPrice: '1.08', timeInForce: 'gtc' });
    await waitFor('an order', async () => (await world.client.submit(lost)).status === 201);
    await waitFor('its event', () =>
      events.messages.some(({ key }) => String(key).endsWith(lost.clientOrderId)),
    );
    await events.stop();
    await goOn();

    await backup.restore();
    market.awaitsFills = false;
    await goOn();
    // Odd seeds wait until the timers of unanswered commands have fired.
    await sleep((seed % 2) * ANSWER_TIMEOUT_MS * (1 + market.roll(3)));
    await goOn();

    let meanwhile: Promise<void> | undefined;
    const deliver: RecoveryParts['delivery']['deliver'] = async (batch) => {
      await (meanwhile ??= goOn());
      return parts.delivery.deliver(batch);
    };
    market.awaitsFills = true;
    expect(await recover({ ...parts, delivery: { deliver } })).toEqual([]);
    await expectTrades(world, market);
    await waitFor('the orders to equal the ledger', async () => {
      await market.answer();
      await expectOrders(world, market);
      return true;
    });
    await expectTrades(world, market);
  };

  test(`the books equal the venue's ledger after a late recovery, seed ${seed}`, async () => {
    try {
      const started = await setup(lifecycle);
      const config = loadConfig(started.system.env);
      await connectRecovery(config, silentLogger(), jest.fn(), false, (parts) => play(started, parts));
    } finally {
      await lifecycle.stop();
    }
  }, 400_000);
}
