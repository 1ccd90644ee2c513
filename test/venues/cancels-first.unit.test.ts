import { TIMES_IN_FORCE } from '../../src/domain/order';
import { VENUE_ORDER_TYPES } from '../../src/domain/venue-command';
import { silentLogger } from '../../src/platform/logger';
import { priorityOf, Turns, type Priority } from '../../src/venues/fix/turns';
import type { VenueReport } from '../../src/venues/kit';
import type { Report } from '../../src/venues/kit/adapter-options';
import { CommandSender, NotSentError } from '../../src/venues/kit/command-sender';
import type { IdentifiedCommand } from '../../src/venues/kit/journal-commands';
import { isUrgent } from '../../src/venues/kit/urgent-commands';
import { aCommand, anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

function setup(send: (command: IdentifiedCommand, report: Report) => Promise<void>) {
  // A journal in which every command is in the expected state.
  const query = ({ values }: { values: string[][] }) =>
    Promise.resolve({ rows: values[2]!.map((id) => ({ id })) });
  const declared = { maxEntryDelayMs: 0, orderTypes: VENUE_ORDER_TYPES, timesInForce: TIMES_IN_FORCE };
  const reported: VenueReport[] = [];
  const report = (reports: VenueReport[]) => Promise.resolve(void reported.push(...reports));
  const parts = { journal: { lock: { query } }, declared, send, report };
  const sender = new CommandSender(parts as never, silentLogger());
  const enter = (command: IdentifiedCommand['command'], orderId: string): void => {
    const sendBy = new Date(Date.now() + 600_000).toISOString();
    sender.send({ ...aCommand({ command, sendBy }), id: `${command} ${orderId}`, orderId, sentAt: sendBy });
  };
  const check = (orderId: string): void => {
    const command = anIdentifiedCommand({ command: 'STATUS_REQUEST', id: orderId, orderId, isCheck: true });
    sender.check(command, (all) => all);
  };
  return { sender, enter, check, reported };
}

test('status requests that cannot be sent hold up no other command', async () => {
  const sent: string[] = [];
  const { sender, enter } = setup(({ id, command }) => {
    if (command === 'STATUS_REQUEST') return Promise.reject(new NotSentError('too many queries'));
    sent.push(id);
    return Promise.resolve();
  });
  for (let order = 0; order < 1_001; order += 1) enter('STATUS_REQUEST', String(order));
  enter('REPLACE', '0');
  enter('CANCEL', '0');
  await waitFor('the cancel', () => sent.length === 2);
  await sender.stop();
  expect(sent).toEqual(['REPLACE 0', 'CANCEL 0']);
});

test.each([
  ['is asked again', 600_000, 3],
  ['is not asked again after its sendBy', 2_500, 2],
])('a status request that the venue answers with 429 %s', async (_, validForMs, calls) => {
  let count = 0;
  const { sender } = setup(() => ((count += 1) < 3 ? Promise.reject(new Error('429')) : Promise.resolve()));
  const sendBy = new Date(Date.now() + validForMs).toISOString();
  sender.send(anIdentifiedCommand({ command: 'STATUS_REQUEST', sendBy }));
  await waitFor('the end of the request', () => sender.load === 0);
  expect(count).toBe(calls);
});

test('a cancel waits for its own order, and not for others that a slow venue holds up', async () => {
  const sent: string[] = [];
  let answer = (): void => undefined;
  const answered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  const { sender, enter } = setup(({ id, command }) => {
    sent.push(id);
    return command === 'CANCEL' ? Promise.resolve() : answered;
  });
  for (let order = 0; order < 1_500; order += 1) enter('NEW_ORDER', String(order));
  enter('CANCEL', '0');
  enter('STATUS_REQUEST', '1');
  enter('CANCEL', 'resting');
  await waitFor('the cancel', () => sent.includes('CANCEL resting') && sent.length > 1_000);
  expect(sent).toHaveLength(1_001);
  expect(sent).not.toContain('CANCEL 0');
  answer();
  await waitFor('the rest', () => sent.length === 1_503);
  await sender.stop();
});

test.each([
  ['is sent beside 49 commands', 'NEW_ORDER', 49, 'resting', true],
  ['is dropped beside 50 commands', 'NEW_ORDER', 50, 'resting', false],
  ['is sent beside 249 checks', 'CHECK', 249, 'resting', true],
  ['is dropped beside 250 checks', 'CHECK', 250, 'resting', false],
  ['is dropped during a replacement of its order', 'REPLACE', 1, '0', false],
  ['is dropped during a status request about its order', 'STATUS_REQUEST', 1, '0', false],
] as const)('a check %s', async (_name, command, count, orderId, isSent) => {
  const checked: string[] = [];
  const { sender, enter, check } = setup(({ id, isCheck }) => {
    if (isCheck === true) checked.push(id);
    return Promise.resolve();
  });
  for (let order = 0; order < count; order += 1) {
    if (command === 'CHECK') check(String(order));
    else enter(command, String(order));
  }
  check(orderId);
  await waitFor('all calls', () => sender.load === 0);
  await sender.stop();
  expect(checked.includes(orderId)).toBe(isSent);
});

test('in the call of a check, only the status of its own order counts as its answer', async () => {
  const { sender, check, reported } = setup((_command, report) =>
    report([
      { id: 'checked', type: 'STATUS', orderStatus: 'LIVE' },
      { id: 'other', type: 'STATUS', orderStatus: 'CANCELLED' },
      { id: 'checked', type: 'CANCELLED' },
    ]),
  );
  check('checked');
  await waitFor('the call', () => sender.load === 0);
  await sender.stop();
  expect(reported.map(({ isCheck }) => isCheck)).toEqual([true, undefined, undefined]);
});

test('a cancel gets the next turn on a FIX line, then an urgent order, and a check the last', async () => {
  const turns = new Turns(100);
  const sent: string[] = [];
  const names = ['command 1', 'check', 'command 2', 'command 3', 'urgent', 'cancel 1', 'cancel 2'];
  await Promise.all(
    names.map((name) => turns.next(name.split(' ')[0] as Priority).then(() => sent.push(name))),
  );
  expect(sent).toEqual(['command 1', 'cancel 1', 'cancel 2', 'urgent', 'command 2', 'command 3', 'check']);
});

test('an urgent replacement takes the status request of its order along, and no other', async () => {
  const turns = new Turns(100);
  const sent: string[] = [];
  const commands = [
    { command: 'NEW_ORDER', orderId: 'first' },
    { command: 'STATUS_REQUEST', orderId: 'other', isUrgent: true },
    { command: 'STATUS_REQUEST', orderId: 'stop' },
    { command: 'REPLACE', orderId: 'stop', isUrgent: true },
  ] as const;
  await Promise.all(
    commands.map(async (each) => {
      await turns.next(priorityOf(anIdentifiedCommand(each)), each.orderId);
      sent.push(`${each.command} ${each.orderId}`);
    }),
  );
  expect(sent).toEqual(['NEW_ORDER first', 'STATUS_REQUEST stop', 'REPLACE stop', 'STATUS_REQUEST other']);
});

test('an urgent order is sent while other orders have all their slots', async () => {
  const sent: string[] = [];
  let answer = (): void => undefined;
  const answered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  const { sender, enter } = setup(({ id }) => {
    sent.push(id);
    return answered;
  });
  for (let order = 0; order < 1_500; order += 1) enter('NEW_ORDER', String(order));
  sender.send(anIdentifiedCommand({ id: 'stop', orderId: 'stop', isUrgent: true }));
  await waitFor('the slots to fill', () => sent.length >= 1_000);
  answer();
  await waitFor('the rest', () => sent.length === 1_501);
  await sender.stop();
  expect(sent.indexOf('stop')).toBeLessThanOrEqual(1_000);
});

const STOP = { type: 'stop', stopPrice: '1.07' } as const;

test.each([
  ['a plain order', {}, {}, false],
  ['a stop order', STOP, {}, true],
  ['the replacement of a stop order', { ...STOP, command: 'REPLACE' }, {}, true],
  ['a status request about a stop order', { ...STOP, command: 'STATUS_REQUEST' }, {}, false],
  ['a reduce-only order', {}, { reduceOnly: true }, true],
  ['a stop loss', STOP, { group: { role: 'stopLoss' } }, true],
  ['a take profit', {}, { group: { role: 'takeProfit' } }, true],
  ['an entry with a stop price', STOP, { group: { role: 'entry' } }, false],
  ['a slice', {}, { group: { role: 'slice' } }, false],
  ['a reduce-only slice', {}, { group: { role: 'slice' }, reduceOnly: true }, true],
] as const)('the urgency of %s', (_name, terms, purpose, expected) => {
  expect(isUrgent(aCommand(terms), purpose)).toBe(expected);
});
