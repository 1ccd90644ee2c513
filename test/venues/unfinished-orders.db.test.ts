import { randomUUID } from 'node:crypto';
import { silentLogger } from '../../src/platform/logger';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import { CommandSender } from '../../src/venues/kit/command-sender';
import { readUnfinishedOrders } from '../../src/venues/kit/journal';
import {
  changeStates,
  readWaiting,
  storeCommands,
  type CommandState,
} from '../../src/venues/kit/journal-commands';
import { readJournalTimes } from '../../src/venues/kit/stored-messages';
import { anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { bust, fill, id, isOpen, journal, NEW, setup, status } from './report-journal';

const isUnfinished = async () => (await readUnfinishedOrders(journal.pool)).length === 1;
const change = async (from: CommandState, to: CommandState, changeId = randomUUID()) =>
  (await changeStates(journal.lock, [{ id, from: [from], to }], changeId)).has(id);

describe.each([
  ['an acknowledgement', [NEW]],
  ['a report without a type', [{ id, raw: 'pending' }]],
  ['a report that is set aside', [{ id, fault: 'unreadable' }]],
  ['a fill after "unknown"', [status('UNKNOWN'), fill('F1', '4')]],
])('after %s', (_, reports) => {
  test.each([
    ['queued again', 'doubtful', 'waiting'],
    ['sent', 'waiting', 'doubtful'],
    ['given up as unsent', 'waiting', 'dropped'],
  ] as const)('an order is not %s', async (_, state, to) => {
    await (await setup({ state })).report(...reports);
    const changeId = randomUUID();
    expect([await change(state, to, changeId), await change(state, to, changeId)]).toEqual([false, false]);
    expect(await readWaiting(journal.lock)).toEqual([]);
  });
});

test('an order that the venue does not know can be queued again', async () => {
  await (await setup()).report(status('UNKNOWN'), { id, doubt: 'a gap' });
  expect(await change('doubtful', 'waiting')).toBe(true);
});

test.each(['NEW_ORDER', 'CANCEL'] as const)(
  'the journal has the time of a %s before its call',
  async (name) => {
    const command = anIdentifiedCommand({ command: name, sendBy: '2999-01-01T00:00:00Z' });
    await storeCommands(journal.lock, [{ command, state: 'waiting', isForeign: false }]);
    const read = async () => (await readJournalTimes(journal.pool, command)).commands;
    expect(await read()).toMatchObject([{ command: name, calledAt: null, isUnsent: name === 'NEW_ORDER' }]);
    let during: object | undefined;
    const send = async () => void (during = await read());
    const parts = {
      journal,
      declared: declarationsOf({ source: 'TEST' }),
      send,
      report: () => Promise.resolve(),
    };
    const sender = new CommandSender(parts, silentLogger());
    sender.send(command);
    await waitFor('the call', () => during);
    await sender.stop();
    expect(during).toMatchObject([{ calledAt: expect.stringMatching(/Z$/) as string, isUnsent: false }]);
    expect(await read()).toEqual(during);
  },
);

test('an order is unfinished from its sending to its end, also without an answer', async () => {
  const { report } = await setup({ state: 'waiting' });
  expect(await isUnfinished()).toBe(false);
  await change('waiting', 'doubtful');
  expect([await isUnfinished(), await isOpen()]).toEqual([true, false]);
  await report(NEW);
  expect(await isUnfinished()).toBe(true);
  await report(fill('F1', '4', '4'), bust('F1'), { id, type: 'CANCELLED', cumulativeQuantity: '0' });
  expect(await isUnfinished()).toBe(false);
});

test.each([
  ['a cancel', [{ id, type: 'CANCELLED', cumulativeQuantity: '6' }], '6'],
  ['a status with a total', [status('EXPIRED', '6')], '6'],
  ['the status FILLED', [status('FILLED')], '10'],
  ['a later fill', [fill('F2', '2', '6'), { id, type: 'CANCELLED' }], '4'],
  [
    'a total after the end',
    [
      { id, type: 'CANCELLED' },
      { id, cumulativeQuantity: '6' },
    ],
    '6',
  ],
])('an ended order is unfinished until it has the fills that %s announces', async (_, reports, missing) => {
  const { report, passGrace } = await setup();
  await report(NEW, ...reports);
  await passGrace();
  expect([await isUnfinished(), await isOpen()]).toEqual([true, false]);
  await report(fill('F1', missing));
  expect(await isUnfinished()).toBe(false);
});
