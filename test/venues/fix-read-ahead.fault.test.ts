import type { Pool } from 'pg';
import type { createOrderReader } from '../../src/venues/kit/order-reader';
import { waitFor } from '../support/wait-for';
import { idOf } from './fix-session';
import { awaitFills, fill, fillsOf, place, report, tekil, venue } from './resending-venue';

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
