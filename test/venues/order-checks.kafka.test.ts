import { randomUUID } from 'node:crypto';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { REQUESTS_AFTER_CHECKS } from '../../src/domain/venue-command';
import { NotSentError, type VenueAdapterOptions, type VenueReport } from '../../src/venues/kit';
import { createAdapterStage, type AdapterStage } from './kit-adapters';
import { aCheck, aCommand, anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

/** The kit's side of the checks. Each test scripts what the venue says when it is asked. */

let stage: AdapterStage;
let adapter: Awaited<ReturnType<AdapterStage['start']>>;
let asked: VenueAdapterOptions['send'];

beforeAll(async () => {
  stage = await createAdapterStage();
  adapter = await stage.start({
    remembersEndedOrders: true,
    maxEntryDelayMs: 0,
    reportsFees: true,
    send: async (command, report) => {
      if (command.command === 'NEW_ORDER') await report([{ id: command.id, type: 'NEW' }]);
      if (command.command === 'STATUS_REQUEST') await asked(command, report);
    },
  });
});
afterAll(() => stage.close());

const query = (text: string) => stage.database.pool.query(text.replaceAll('journal.', `${adapter.schema}.`));
const aFill = (quantity: string) =>
  ({ type: 'FILL', executionId: randomUUID(), quantity, price: '1' }) as const;
const aStatus = (orderStatus: VenueReport['orderStatus'], cumulativeQuantity?: string) =>
  ({ type: 'STATUS', orderStatus, cumulativeQuantity }) as const;

function answerWith(...reports: Omit<VenueReport, 'id'>[]): void {
  asked = ({ id }, report) => report(reports.map((each) => ({ id, ...each })));
}

/** An acknowledged order to buy 10, old enough for "unknown order" to end it. */
async function setup() {
  const clientOrderId = randomUUID();
  const order = aCommand({ clientOrderId });
  const { id } = anIdentifiedCommand(order);
  await stage.publish(order);
  await stage.awaitPublished({ clientOrderId, type: 'NEW' });
  await query(`update journal.commands set content = content::jsonb || '{"sendBy": "2020-01-01T00:00:00Z"}'`);
  const answers = () => stage.published({ clientOrderId, type: 'CHECKED' });
  let attempt = 0;
  const send = async (command: VenueCommand = aCheck(order, (attempt += 1))) => {
    const { length } = adapter.sentFor(order);
    await stage.publish(command);
    await waitFor('the call', () => adapter.sentFor(order).length > length);
    await adapter.catchUp();
  };
  return {
    id,
    order,
    send,
    check: async () => {
      const { length } = answers();
      await stage.publish(aCheck(order, (attempt += 1)));
      return waitFor('the answer', () => answers()[length]);
    },
    types: async () => {
      await adapter.catchUp();
      return stage.published({ clientOrderId }).map(({ type }) => type);
    },
  };
}

test('a lost fill is published before the answer, and further checks add no row or execution', async () => {
  const { check, types } = await setup();
  const fees = [{ currency: 'USD', amount: '-1' }];
  const fill = { ...aFill('4'), cumulativeQuantity: '4', fees, orderFees: fees };
  answerWith({ type: 'NEW' }, { raw: 'suspended' }, { orderStatus: 'LIVE' }, fill, aStatus('LIVE', '4'));
  expect(await check()).toMatchObject({ attempt: 1, orderStatus: 'LIVE', cumulativeQuantity: '4' });
  const rows = async () =>
    (await query('select from journal.reports union all select from journal.commands')).rowCount;
  const before = await rows();
  await check();
  await check();
  expect(await rows()).toBe(before);
  expect(await types()).toEqual(['NEW', 'FILL', 'CHECKED', 'CHECKED', 'CHECKED']);
});

test.each([
  ['UNKNOWN', undefined, '4'],
  ['CANCELLED', undefined, '4'],
  ['FILLED', '10', '10'],
  ['LIVE', '7', '7'],
] as const)('%s is passed on, and neither ends nor disputes the order', async (status, stated, total) => {
  const { id, check, types } = await setup();
  await adapter.report([{ id, ...aFill('4') }]);
  answerWith(aStatus(status, stated));
  expect(await check()).toMatchObject({ orderStatus: status, cumulativeQuantity: total });
  expect(await types()).toEqual(['NEW', 'FILL', 'CHECKED']);
  const { rows } = await query(`select is_open, disputed_at from journal.orders where id = '${id}'`);
  expect(rows).toEqual([{ is_open: true, disputed_at: null }]);
});

test('an end in the journal is the answer, without a call', async () => {
  const { id, order, check } = await setup();
  await adapter.report([{ id, ...aFill('10') }]);
  expect(await check()).toMatchObject({ orderStatus: 'FILLED', cumulativeQuantity: '10', fromRecords: true });
  expect(adapter.sentFor(order)).toEqual(['NEW_ORDER']);
});

test('the venue itself is asked about an ended order whose answers have differed', async () => {
  const { id, order, send, check } = await setup();
  answerWith(aStatus('LIVE', '0'));
  await send({ ...order, command: 'STATUS_REQUEST', attempt: REQUESTS_AFTER_CHECKS[0] });
  await adapter.report([{ id, ...aFill('10') }]);
  answerWith(aStatus('FILLED', '10'));
  expect(await check()).not.toHaveProperty('fromRecords');
});

test('the repeated confirmation of an earlier replacement does not settle the open one', async () => {
  const { id, order, send, check, types } = await setup();
  await send({ ...order, command: 'REPLACE', quantity: '9' });
  await adapter.report([{ id, type: 'REPLACED' }]);
  await send({ ...order, command: 'REPLACE', attempt: 2, quantity: '8' });
  answerWith({ type: 'REPLACED' }, aStatus('LIVE'));
  await check();
  expect(await types()).toEqual(['NEW', 'REPLACED', 'CHECKED']);
});

test.each([true, false])(
  'a late answer is not that of a later status request (dated: %s)',
  async (isDated) => {
    const { id, order, send, types } = await setup();
    const times: (number | undefined)[] = [];
    asked = () => Promise.resolve(void times.push(isDated ? Date.now() : undefined));
    await send();
    await send({ ...order, command: 'STATUS_REQUEST' });
    await adapter.report([{ id, ...aStatus('CANCELLED'), askedAtMs: times[0] }]);
    await adapter.report([{ id, ...aStatus('LIVE'), askedAtMs: times[1] }]);
    expect(await types()).toEqual(['NEW', 'CHECKED', 'NEW', 'STATUS']);
    expect(stage.published({ clientOrderId: order.clientOrderId, type: 'STATUS' })).toMatchObject([
      { orderStatus: 'LIVE' },
    ]);
  },
);

test.each([new NotSentError('429'), new Error('504')])(
  'a check that fails with %s is not repeated, and takes no later answer',
  async (error) => {
    const { id, order, send, types } = await setup();
    asked = () => Promise.reject(error);
    await send();
    asked = (_command, report) => report([{ id, ...aStatus('LIVE') }]);
    await send({ ...order, command: 'STATUS_REQUEST' });
    expect(await types()).toEqual(['NEW', 'NEW', 'STATUS']);
    expect(adapter.sent.filter(({ orderId, isCheck }) => orderId === id && isCheck)).toHaveLength(1);
  },
);

test('a late check, and one of an order that the journal lacks, reach no venue', async () => {
  const { order, check } = await setup();
  const stranger = aCommand({ clientOrderId: randomUUID() });
  answerWith(aStatus('LIVE'));
  await stage.publish({ ...aCheck(order, 9), sendBy: '2020-01-01T00:00:00Z' }, aCheck(stranger));
  expect(await check()).toMatchObject({ attempt: 1 });
  expect(adapter.sentFor(stranger)).toEqual([]);
});

test.each([
  ['an ordinary status request', 1, ['CANCELLED', 'CANCELLED']],
  ['the request after a check', REQUESTS_AFTER_CHECKS[0], []],
])('"unknown order" for %s (attempt %d) is answered with %j', async (_name, attempt, expected) => {
  const { order, send } = await setup();
  answerWith();
  await send({ ...order, command: 'STATUS_REQUEST', attempt: 2 });
  answerWith(aStatus('UNKNOWN'));
  await send({ ...order, command: 'STATUS_REQUEST', attempt });
  const answers = stage.published({ clientOrderId: order.clientOrderId, type: 'STATUS' });
  expect(answers.map(({ orderStatus }) => orderStatus)).toEqual(expected);
});

test('a denial ends no order if it is repeated, or if an earlier process has asked', async () => {
  const { id, send, types } = await setup();
  const denial = { id, ...aStatus('UNKNOWN') };
  await adapter.report([
    { ...denial, askedAtMs: Date.parse('2021-01-01') },
    { ...denial, isCheck: true },
  ]);
  answerWith();
  await send();
  const dated = { ...denial, askedAtMs: Date.now() };
  await adapter.report([dated, dated]);
  expect(await types()).toEqual(['NEW', 'CHECKED', 'CHECKED']);
  expect((await query(`select from journal.reports where order_id = '${id}'`)).rowCount).toBe(1);
});

test.each(['polled', 'of a cancel'])('a failed check takes no later status that is %s', async (kind) => {
  const { id, order, send, types } = await setup();
  const cancel = { ...order, command: 'CANCEL' } as const;
  asked = () => Promise.reject(new Error('504'));
  await send();
  await send(cancel);
  const origin = kind === 'polled' ? { id, askedAtMs: Date.now() } : { id: anIdentifiedCommand(cancel).id };
  await adapter.report([{ ...origin, ...aStatus('CANCELLED') }]);
  expect(await types()).toEqual(['NEW', 'CANCELLED']);
});

test('an unreadable total confirms nothing', async () => {
  const { send, types } = await setup();
  answerWith(aStatus('LIVE', '4e0'));
  await send();
  expect(await types()).toEqual(['NEW']);
});
