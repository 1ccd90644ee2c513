import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { Pool } from 'pg';
import type { VenueCommand } from '../../src/contracts/venue-command';
import type { createOrderReader } from '../../src/venues/kit/order-reader';
import { startFixHarness, type FixHarness } from '../support/fix-harness';
import { aCommand } from '../support/venue-commands';
import { waitFor } from '../support/wait-for';
import { COMP_IDS, FixSession, type Fields } from '../torture/venue/fix-session';
import { idOf } from './fix-session';

/** The ids of the orders whose messages can't be stored. */
const stuck = new Set<string>();
afterEach(() => {
  stuck.clear();
});

// PostgreSQL can't be made to refuse the reading of one order alone.
jest.mock('../../src/venues/kit/order-reader', () => ({
  createOrderReader: (pool: Pool) => {
    const reader = jest
      .requireActual<{ createOrderReader: typeof createOrderReader }>('../../src/venues/kit/order-reader')
      .createOrderReader(pool);
    const historyOf = (id: string) =>
      stuck.has(id) ? Promise.reject(new Error('stuck')) : reader.historyOf(id);
    return { ...reader, historyOf };
  },
}));

const received: Fields[] = [];
const venue = new FixSession((message) => received.push(message));
let tekil: FixHarness;

beforeAll(async () => {
  await once(venue.server.listen(0, '127.0.0.1'), 'listening');
  const { port } = venue.server.address() as AddressInfo;
  const session = { targetCompId: COMP_IDS.venue, heartbeatSeconds: 300, statusRequests: false };
  tekil = await startFixHarness(port, session);
});
afterAll(async () => {
  await tekil.stop();
  venue.cut();
  venue.server.close();
});

async function place(clientOrderId: string): Promise<VenueCommand> {
  const order = aCommand({ clientOrderId, timeInForce: 'gtc', quantity: '1000' });
  await tekil.send(order);
  await waitFor('the order', () => received.some((message) => message[11] === idOf(order)));
  return order;
}

function report(order: VenueCommand, fields: Fields): void {
  venue.send('8', { 11: idOf(order), 37: `V-${order.clientOrderId}`, ...fields });
}

/** Reports a trade of 1. */
function fill(order: VenueCommand, total: number, fields: Fields = {}): void {
  const trade = { 17: `${order.clientOrderId}-${total}`, 32: '1', 31: '1.08', 14: String(total) };
  report(order, { 150: 'F', 39: '1', ...trade, ...fields });
}

const fillsOf = (order: VenueCommand) => tekil.executionsOf(order).filter(({ type }) => type === 'FILL');
const awaitFills = (order: VenueCommand, count: number) =>
  waitFor(`${count} fills of ${order.clientOrderId}`, () => fillsOf(order).length >= count);
const faults = () => tekil.query('select fault from journal.reports where fault is not null');
const storedNumber = async () =>
  (await tekil.query('select incoming_seqnum n from journal.sessions'))[0]!['n'];

async function expectedNumber(): Promise<number> {
  const { line } = tekil.adapter;
  line.state.nextNumbers = undefined;
  line.askForNumbers();
  return (await waitFor('the numbers', () => line.state.nextNumbers)).incoming;
}

test('99 messages pass one that waits, and the stored sequence number does not', async () => {
  const [slow, busy] = [await place('slow'), await place('busy')];
  const first = await expectedNumber();
  stuck.add(idOf(slow));
  fill(slow, 1);
  for (let total = 1; total <= 120; total += 1) fill(busy, total);
  await awaitFills(busy, 99);
  expect([await storedNumber(), await expectedNumber()]).toEqual([first, first + 99]);
  stuck.clear();
  await awaitFills(busy, 120);
  await waitFor('the stored number', async () => (await storedNumber()) === first + 121);
  expect(await faults()).toEqual([]);
});

test("a report with only the venue's id waits for the one that introduces that id", async () => {
  const [order, other] = [await place('unnamed'), await place('beside')];
  stuck.add(idOf(order));
  fill(order, 1);
  fill(other, 1);
  fill(order, 2, { 11: undefined });
  fill(order, 3);
  await awaitFills(other, 1);
  stuck.clear();
  await awaitFills(order, 3);
  expect(await faults()).toEqual([]);
});

test.each([
  ['the engine is killed', () => Promise.resolve(process.kill(tekil.adapter.line.enginePid!, 'SIGKILL'))],
  ['the adapter restarts', () => tekil.restart()],
])('if %s, the waiting fill is booked, and what had passed it changes nothing', async (name, interrupt) => {
  const id = name.replaceAll(' ', '-');
  const [slow, fast] = [await place(`${id}-slow`), await place(`${id}-fast`)];
  stuck.add(idOf(slow));
  fill(slow, 1);
  fill(fast, 1);
  report(fast, { 150: 'I', 39: '1', 14: '1' });
  fill(fast, 2);
  await awaitFills(fast, 2);
  const { loggedOnAt } = venue;
  await interrupt();
  await waitFor('the next logon', () => venue.loggedOnAt > loggedOnAt);
  stuck.clear();
  fill(slow, 2);
  fill(fast, 3);
  await Promise.all([awaitFills(slow, 2), awaitFills(fast, 3)]);
  expect([fillsOf(slow).length, fillsOf(fast).length, await faults()]).toEqual([2, 3, []]);
});

test('a heartbeat does not pass a message that waits, so the line cannot seem healthy', async () => {
  const [slow, other] = [await place('unstored'), await place('stored')];
  const first = await expectedNumber();
  stuck.add(idOf(slow));
  fill(slow, 1);
  fill(other, 1);
  venue.send('0', {});
  await awaitFills(other, 1);
  expect(await expectedNumber()).toBe(first + 2);
  stuck.clear();
  await waitFor('the heartbeat', async () => (await expectedNumber()) === first + 3);
});

test('a resent fill with an unknown ClOrdID is recognised, although its order has ended since', async () => {
  const [order, other] = [await place('renamed'), await place('after')];
  stuck.add(idOf(order));
  const first = await expectedNumber();
  fill(order, 1);
  fill(order, 2, { 11: 'unknown' });
  report(order, { 150: '4', 39: '4', 14: '2' });
  await waitFor('all three', async () => (await expectedNumber()) === first + 3);
  const { line } = tekil.adapter;
  process.kill(line.enginePid!, 'SIGKILL');
  await waitFor('the end of the engine', () => !line.state.isUp);
  stuck.clear();
  fill(other, 1);
  await awaitFills(other, 1);
  expect([fillsOf(order).length, await faults()]).toEqual([2, []]);
});

test('a message waits while the adapter does not hold the lock of its journal', async () => {
  const order = await place('unlocked');
  const check = jest.spyOn(tekil.adapter.checks, 'journal').mockRejectedValue(new Error('no lock'));
  fill(order, 1);
  await waitFor('a third try', () => check.mock.calls.length > 2 || fillsOf(order).length > 0);
  check.mockRestore();
  expect(fillsOf(order)).toEqual([]);
  await awaitFills(order, 1);
});
