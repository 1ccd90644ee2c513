import { createSocket } from 'node:dgram';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { NotSentError, type IdentifiedCommand, type VenueReport } from '../../src/venues/kit';
import { behaviourSettings, type VenueBehaviour } from '../../src/venues/simulated/venue-behaviour';
import { SimulatedFeed } from '../../src/venues/simulated/simulated-feed';
import { SimulatedVenue, type SimulatedVenueParts } from '../../src/venues/simulated/simulated-venue';
import { anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

function setup(behaviour: Partial<VenueBehaviour> = {}, { isKafkaAway = false } = {}) {
  const lostCopies: unknown[] = [];
  const reported: VenueReport[] = [];
  const commands: IdentifiedCommand[] = [];
  const prices = { bid: 1.05, ask: 1.08 };
  const historyOf = (orderId: string) =>
    Promise.resolve({
      commands: commands.filter((command) => command.orderId === orderId),
      executions: reported.filter(({ id }) => id === orderId) as unknown as ExecutionEvent[],
    });
  const startVenue = (parts: Partial<SimulatedVenueParts> = {}): SimulatedVenue => {
    const venue = new SimulatedVenue({
      source: 'SIM',
      report: (reports) => {
        reported.push(...reports.filter(({ type }) => type !== undefined));
        return Promise.resolve();
      },
      onCopyLost: (error) => {
        lostCopies.push(error);
      },
      repeat: (events) => {
        if (isKafkaAway) return Promise.reject(new Error('Kafka is away'));
        reported.push(...events.map((event) => ({ ...event, id: 'a copy' })));
        return Promise.resolve();
      },
      historyOf,
      recall: ({ orderId }) => historyOf(orderId),
      lastQuote: (symbol) => (symbol === 'EURUSD' ? prices : undefined),
      ...parts,
    });
    const quick = { acknowledgeAfterMs: 1, fillAfterMs: 1, ...behaviour };
    venue.behaviours = behaviourSettings.parse({ default: quick });
    return venue;
  };
  const venue = startVenue();
  const send = async (change: Partial<IdentifiedCommand> = {}, to = venue): Promise<void> => {
    const command = anIdentifiedCommand(change);
    commands.push(command);
    await to.send(command);
  };
  const types = () => reported.map(({ type }) => type);
  const waitForReports = (count: number) => waitFor(`${count} reports`, () => reported.length >= count);
  return { venue, startVenue, send, reported, prices, types, waitForReports, lostCopies, historyOf };
}

/** Waits longer than every delay of these venues, so that an unwanted execution would be published. */
const aWhile = () => new Promise((resolve) => setTimeout(resolve, 50));

describe('a simulated venue that cannot read its records', () => {
  test.each([
    ['STATUS_REQUEST', 'STATUS'],
    ['CANCEL', 'CANCELLED'],
    ['REPLACE', 'REPLACED'],
  ] as const)('has a %s sent again, and then answers it', async (command, answer) => {
    const { startVenue, send, types, waitForReports, historyOf } = setup({ order: 'rest' });
    await send();
    await waitForReports(1);
    const recall = jest.fn(({ orderId }: IdentifiedCommand) => historyOf(orderId));
    const restarted = startVenue({ recall: recall.mockRejectedValueOnce(new Error('Kafka is away')) });

    await expect(send({ command }, restarted)).rejects.toThrow(NotSentError);
    await send({ command }, restarted);

    expect(types()).toEqual(['NEW', answer]);
  });

  test('keeps what it has withheld for the next try', async () => {
    const { startVenue, send, types, waitForReports, historyOf } = setup({ acknowledge: false });
    const venue = startVenue({
      historyOf: jest.fn(historyOf).mockRejectedValueOnce(new Error('no journal')),
    });
    await send({}, venue);
    await waitForReports(1);

    await expect(send({ command: 'STATUS_REQUEST' }, venue)).rejects.toThrow(NotSentError);
    await send({ command: 'STATUS_REQUEST' }, venue);

    expect(types()).toEqual(['FILL', 'NEW', 'STATUS']);
  });
});

describe('a simulated venue', () => {
  test('treats the same client order id of two accounts as two orders', async () => {
    const { send, types, waitForReports } = setup();
    await send();
    await send({ accountId: 'other' });
    await waitForReports(4);
    expect(types().toSorted()).toEqual(['FILL', 'FILL', 'NEW', 'NEW']);
  });

  test.each<[Partial<IdentifiedCommand>, string]>([
    [{ side: 'buy', type: 'market' }, '1.08506'],
    [{ side: 'sell', type: 'market' }, '1.08494'],
    [{ side: 'buy', type: 'limit', limitPrice: '1.2' }, '1.08506'],
    [{ side: 'sell', type: 'limit', limitPrice: '1.08494' }, '1.08494'],
    [{ side: 'sell', type: 'stop', stopPrice: '1.5' }, '1.08494'],
    [{ side: 'buy', type: 'stop_limit', stopPrice: '1.085', limitPrice: '1.1' }, '1.08506'],
  ])('fills %j at %s, unless a price is configured', async (terms, marketPrice) => {
    for (const price of [undefined, '7']) {
      const { venue, prices, reported, waitForReports } = setup({ price });
      Object.assign(prices, { bid: 1.08494, ask: 1.08506 });
      const { limitPrice, ...order } = anIdentifiedCommand({ quantity: '100000' });
      await venue.send({ ...order, ...terms });
      await waitForReports(2);
      expect(reported[1]).toMatchObject({ type: 'FILL', quantity: '100000', price: price ?? marketPrice });
    }
  });

  test.each<[Partial<IdentifiedCommand>, string | undefined]>([
    [{ type: 'limit', limitPrice: '1.2' }, '1.2'],
    [{ type: 'stop', stopPrice: '1.01' }, '1.01'],
    [{ type: 'stop_limit', stopPrice: '1.01', limitPrice: '1.1' }, '1.1'],
    [{ type: 'market' }, '1.08'],
    [{ type: 'limit', limitPrice: '1.01', timeInForce: 'ioc' }, undefined],
  ])('with the price "limit", fills a buy of %j at %s', async (terms, price) => {
    const { venue, reported, waitForReports } = setup({ price: 'limit' });
    const { limitPrice, ...order } = anIdentifiedCommand({ side: 'buy' });
    await venue.send({ ...order, ...terms });
    await waitForReports(2);
    expect(reported[1]).toMatchObject(price === undefined ? { type: 'CANCELLED' } : { type: 'FILL', price });
  });

  test.each(['buy', 'sell'] as const)('does not %s inside the spread', async (side) => {
    const { send, types, waitForReports } = setup();
    await send({ side, limitPrice: '1.065', timeInForce: 'ioc' });
    await waitForReports(2);
    expect(types()).toEqual(['NEW', 'CANCELLED']);
  });

  test('gives a fill the time of the trade, and a cancel no earlier one', async () => {
    const { send, prices, reported, waitForReports } = setup({ pieces: 2, filledPieces: 1 });
    const sentAt = new Date(Date.now() - 180_000).toISOString();
    await send({ limitPrice: '1.07', sentAt });
    await waitForReports(1);
    const reachedAt = new Date().toISOString();
    prices.ask = 1.07;
    await waitForReports(2);
    await send({ command: 'CANCEL', sentAt });
    const times = [reachedAt, reported[1]!.executedAt!, reported[2]!.executedAt!, new Date().toISOString()];
    expect(times.toSorted()).toEqual(times);
  });

  test('publishes the configured number of copies of each execution', async () => {
    const { send, reported, waitForReports } = setup({ copies: 3 });
    await send();
    await waitForReports(6);
    expect(reported.filter(({ id }) => id === 'a copy')).toHaveLength(4);
    expect(new Set(reported.map(({ executionId }) => executionId)).size).toBe(2);
  });

  test('goes on if Kafka is away while it repeats an execution', async () => {
    const { send, types, lostCopies } = setup(
      { copies: 3, pieces: 2, filledPieces: 1 },
      { isKafkaAway: true },
    );
    await send();
    await waitFor('the copies to fail', () => lostCopies.length === 2);
    await send({ command: 'CANCEL' });
    expect(types()).toEqual(['NEW', 'FILL', 'CANCELLED']);
  });

  test('cancels the rest of a partially filled order', async () => {
    const { send, types, waitForReports } = setup({ pieces: 3, filledPieces: 1 });
    await send();
    await waitForReports(2);
    await send({ command: 'CANCEL' });
    await aWhile();
    expect(types()).toEqual(['NEW', 'FILL', 'CANCELLED']);
  });

  test('rejects a cancel if configured, and the order stays live', async () => {
    const { send, venue, reported, types, waitForReports } = setup({ order: 'rest', cancel: 'reject' });
    await send();
    await waitForReports(1);
    await send({ command: 'CANCEL' });
    await send({ command: 'CANCEL', attempt: 2 });
    venue.behaviours = behaviourSettings.parse({ default: { cancel: 'honour' } });
    await send({ command: 'CANCEL', attempt: 3 });
    expect(types()).toEqual(['NEW', 'CANCEL_REJECTED', 'CANCEL_REJECTED', 'CANCELLED']);
    expect(new Set(reported.map(({ executionId }) => executionId)).size).toBe(4);
  });

  test('rejects a cancel of a filled order', async () => {
    const { send, reported, waitForReports } = setup();
    await send();
    await waitForReports(2);
    await send({ command: 'CANCEL' });
    expect(reported[2]).toMatchObject({ type: 'CANCEL_REJECTED', reason: 'the order is FILLED' });
  });

  test('fills a limit order when the market reaches its price', async () => {
    const { send, prices, types, waitForReports } = setup();
    prices.ask = 1.1;
    await send();
    await send({ clientOrderId: 'ioc', timeInForce: 'ioc' });
    await waitForReports(3);
    await aWhile();
    expect(types().toSorted()).toEqual(['CANCELLED', 'NEW', 'NEW']);
    prices.ask = 1.0845;
    await waitForReports(4);
    expect(types().at(-1)).toBe('FILL');
  });

  test('fills a stop order when the market has reached its stop price', async () => {
    const { send, venue, prices, types, reported, waitForReports } = setup();
    const { limitPrice, ...stop } = anIdentifiedCommand({ type: 'stop', stopPrice: '1.09' });
    await venue.send(stop);
    await send({ clientOrderId: 'l', type: 'stop_limit', stopPrice: '1.07', limitPrice: '1.06' });
    await waitForReports(2);
    await aWhile();
    expect(types()).toEqual(['NEW', 'NEW']);
    prices.ask = 1.1;
    await waitForReports(3);
    expect(reported[2]).toMatchObject({ type: 'FILL', id: stop.orderId, price: '1.1' });
    prices.ask = 1.06;
    await waitForReports(4);
    expect(reported[3]).toMatchObject({ type: 'FILL', price: '1.06' });
  });

  test('fills the remaining quantity of a replaced order', async () => {
    const { send, reported, types, waitForReports } = setup({ pieces: 2, filledPieces: 1 });
    await send();
    await waitForReports(2);
    await send({ command: 'REPLACE', quantity: '4' });
    expect(reported.at(-1)).toMatchObject({ type: 'REPLACE_REJECTED', reason: '5 is filled already' });
    await send({ command: 'REPLACE', attempt: 2, quantity: '9' });
    await waitForReports(5);
    expect(types()).toEqual(['NEW', 'FILL', 'REPLACE_REJECTED', 'REPLACED', 'FILL']);
    expect(reported.at(-1)).toMatchObject({ quantity: '2' });
    await send({ command: 'REPLACE', attempt: 3, quantity: '7' });
    await send({ command: 'STATUS_REQUEST' });
    expect(reported.at(-1)).toMatchObject({ orderStatus: 'FILLED' });
  });

  test('can ignore a cancel', async () => {
    const { send, types, waitForReports } = setup({ order: 'rest', cancel: 'ignore' });
    await send();
    await waitForReports(1);
    await send({ command: 'CANCEL' });
    await aWhile();
    expect(types()).toEqual(['NEW']);
  });

  test('reports an acknowledgement that it has withheld when it is asked, with its original time', async () => {
    const { send, reported } = setup({ order: 'rest', acknowledge: false });
    await send({ sentAt: '1970-01-01T00:00:01Z' });
    await aWhile();
    expect(reported).toEqual([]);
    await send({ command: 'STATUS_REQUEST' });
    expect(reported).toEqual([
      expect.objectContaining({ type: 'NEW', executedAt: '1970-01-01T00:00:01.001Z' }),
      expect.objectContaining({ type: 'STATUS', orderStatus: 'LIVE' }),
    ]);
  });

  test('says that it does not know an order, and cancels one that never arrived', async () => {
    const { send, reported } = setup();
    await send({ command: 'STATUS_REQUEST' });
    await send({ command: 'CANCEL', clientOrderId: 'other' });
    expect(reported).toEqual([
      expect.objectContaining({ type: 'STATUS', orderStatus: 'UNKNOWN' }),
      expect.objectContaining({ type: 'CANCELLED' }),
    ]);
  });

  test('continues a partially filled order after a restart, with other execution ids', async () => {
    const { send, venue, startVenue, reported, prices, types, waitForReports } = setup({ pieces: 2 });
    venue.behaviours = behaviourSettings.parse({
      default: { pieces: 2, acknowledgeAfterMs: 1, fillAfterMs: 1 },
      symbols: { EURUSD: { pieces: 2, filledPieces: 1, acknowledgeAfterMs: 1, fillAfterMs: 1 } },
    });
    await send();
    await waitForReports(2);
    venue.stop();
    prices.ask = 1.1;
    const restarted = startVenue();
    await restarted.resume([anIdentifiedCommand()]);
    await aWhile();
    expect(types()).toEqual(['NEW', 'FILL']);
    prices.ask = 1.08;
    await waitForReports(4);
    expect(reported.slice(2).map(({ quantity }) => quantity)).toEqual(['2.5', '2.5']);
    expect(new Set(reported.map(({ executionId }) => executionId)).size).toBe(4);
    await send({ command: 'STATUS_REQUEST' }, restarted);
    expect(reported.at(-1)).toMatchObject({ orderStatus: 'FILLED' });
  });

  test('can behave differently for one symbol', async () => {
    const { send, venue, types, waitForReports } = setup();
    venue.behaviours = behaviourSettings.parse({ symbols: { EURUSD: { order: 'reject' } } });
    await send();
    await waitForReports(1);
    expect(types()).toEqual(['REJECTED']);
  });

  test('publishes nothing after it was stopped', async () => {
    const { send, venue, types, waitForReports } = setup({ pieces: 5, fillAfterMs: 20 });
    await send();
    await waitForReports(1);
    venue.stop();
    const before = types().length;
    await aWhile();
    expect(types().length).toBe(before);
  });
});

test.each([
  ['EURUSD', 1.0845, /^\d(\.\d{1,5})?$/],
  ['USDJPY', 149.30376, /^\d+(\.\d{1,3})?$/],
  ['ES', 5054.2, /^\d+(\.(25|5|75))?$/],
])('the simulated quotes of %s move on the tick', async (symbol, first, onTick) => {
  const receiver = createSocket('udp4');
  await new Promise<void>((resolve) => receiver.bind(0, '127.0.0.1', resolve));
  const address = { host: '127.0.0.1', port: receiver.address().port };
  const feed = new SimulatedFeed({
    ...address,
    symbols: { [symbol]: first },
    tickSizes: { ES: '0.25' },
    tickIntervalMs: 1,
  });
  const quotes = [feed.lastQuote(symbol)!];
  receiver.on('message', () => quotes.push(feed.lastQuote(symbol)!));
  feed.start();
  await waitFor('five different bids', () => new Set(quotes.map(({ bid }) => bid)).size >= 5);
  await feed.close();
  receiver.close();
  expect(
    quotes.filter(({ bid, ask }) => !(bid < ask && onTick.test(`${bid}`) && onTick.test(`${ask}`))),
  ).toEqual([]);
});
