import type { ActivityDependencies } from '../../activities';
import { sendToVenue } from '../../activities/order-lifecycle';
import { instrumentLine } from '../../src/contracts/instruments';
import { venueCommand } from '../../src/contracts/venue-command';
import { importInstruments } from '../../src/db/trading/instruments';
import { findOrder } from '../../src/db/orders/orders';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { verifyOrders } from '../../src/db/orders/verify-orders';
import { TESTER } from '../support/author';
import { LimitedAccount } from './limited-account';
import { anExecutionOf, applyTo, keyOf } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const STOP = { symbol: 'EURUSD', stopPrice: '1.1' } as const;
const STOP_LIMIT = { ...STOP, type: 'limit', limitPrice: '1.12' } as const;

describe('a stop order', () => {
  let database: TestDatabase;
  let account: LimitedAccount;
  beforeAll(async () => {
    database = await createTestDatabase();
    account = new LimitedAccount(database.pool);
  });
  afterAll(() => database.drop());

  const allow = (stopOrders: string): Promise<unknown> =>
    importInstruments(
      database.pool,
      [
        instrumentLine.parse({
          ...{ symbol: 'EURUSD', baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.01' },
          ...{ minQuantity: '1', maxQuantity: '1000', stopOrders },
        }),
      ],
      TESTER,
    );

  test('is refused unless the instrument says that its venue takes it', async () => {
    const refusal = (stops: string) => ({
      code: 'INVALID_FOR_SYMBOL',
      detail: `stopPrice is not possible for this order; the venue takes these stop orders: ${stops}`,
    });
    expect(await account.refused(STOP)).toMatchObject(refusal('none'));
    await allow('');
    expect(await account.refused(STOP)).toMatchObject(refusal('none'));
    await allow('stop');
    await account.accepted(STOP);
    expect(await account.refused(STOP_LIMIT)).toMatchObject(refusal('stop'));
    expect(await account.refused({ ...STOP, stopPrice: '1.105' })).toMatchObject({
      detail: 'stopPrice must be a multiple of 0.01',
    });
  });

  test('counts with the higher of its stop price and the quote, and must not be far from the quote', async () => {
    await allow('stop stop_limit');
    await account.setRule({ maxOrderValue: '1090', maxPriceDistance: '5' });
    expect(await account.refused({ ...STOP, quantity: '1000' })).toMatchObject({ value: '1100' });
    await account.accepted({ ...STOP, quantity: '990' });
    expect(await account.refused({ ...STOP, stopPrice: '1.2' })).toMatchObject({ limit: 'maxPriceDistance' });
    await account.setRule({ maxOrderValue: null, maxPriceDistance: null });
  });

  test('gets another stop price when the venue confirms it', async () => {
    await allow('stop stop_limit');
    const order = await account.accepted(STOP_LIMIT);
    const read = () => findOrder(database.pool, keyOf(order));
    expect(await read()).toMatchObject({ type: 'limit', limitPrice: '1.12', stopPrice: '1.1' });
    expect(await account.replace(order, { stopPrice: '1.115' })).toMatchObject({
      reason: 'stopPrice must be a multiple of 0.01',
    });
    expect(await account.replace(order, { stopPrice: '1.11' })).toMatchObject({
      ...{ status: 'PENDING', attempt: 1, sentLimitPrice: '1.12', sentStopPrice: '1.11' },
    });
    const { result } = await applyTo(database.pool, order, anExecutionOf(order, 'REPLACED'));
    expect(result.terms).toEqual({ quantity: '10', limitPrice: '1.12', stopPrice: '1.11' });
    expect(await read()).toMatchObject({ stopPrice: '1.11', replacement: { stopPrice: '1.11' } });
    expect(await findResumableOrder(database.pool, keyOf(order))).toMatchObject({ stopPrice: '1.11' });
    const differences: unknown[] = [];
    await verifyOrders(database.pool, { mend: false }, (difference) => {
      differences.push(difference);
      return Promise.resolve();
    });
    expect(differences).toEqual([]);
  });

  test('has a type of its own in venue commands', async () => {
    const { request } = await account.accepted(STOP_LIMIT);
    const sent: unknown[] = [];
    const deps = {
      findInstruments: () => Promise.resolve({}),
      findTerms: () => Promise.resolve(undefined),
      publishCommand: (command: unknown) => Promise.resolve(sent.push(command)),
    };
    const command = { command: 'NEW_ORDER', attempt: 1, sendBy: '2100-01-01T00:00:00Z', ...request } as const;
    await sendToVenue(deps as unknown as ActivityDependencies, command);
    expect(venueCommand.parse(sent[0])).toMatchObject({ type: 'stop_limit', stopPrice: '1.1' });
    // An adapter that knows only the others must not take it for one of them.
    expect(venueCommand.safeParse(command).success).toBe(false);
  });

  test('can not be made of an order that has no stop price', async () => {
    const order = await account.accepted({ symbol: 'EURUSD' });
    expect(await account.replace(order, { stopPrice: '1.1' })).toMatchObject({
      status: 'REFUSED',
      reason: 'the order has no stopPrice',
    });
  });
});
