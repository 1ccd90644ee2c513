import type { VenueReport } from '../../src/venues/kit';
import { readHistory, recordStart } from '../../src/venues/kit/journal';
import { pruneOrders, storeCommands } from '../../src/venues/kit/journal-commands';
import { anIdentifiedCommand } from './venue-commands';
import {
  bust,
  containing,
  faults,
  fill,
  filled,
  id,
  isOpen,
  journal,
  NEW,
  outgoing,
  SEND_BY_MS,
  setup,
  status,
  type Situation,
} from './report-journal';

describe('a report', () => {
  const circular: Record<string, unknown> = {};
  circular['self'] = circular;

  test('that the order is unknown is kept for operators, although it ends nothing', async () => {
    await (await setup()).report(status('UNKNOWN'));
    const { rows } = await journal.pool.query('select raw, event from reports');
    expect(rows).toEqual([{ raw: 'the venue does not know the order', event: null }]);
  });

  test.each<[string, object]>([
    ['a zero byte in its texts', { reason: 'a\0b', raw: '58=a\0b', venueOrderId: '\0' }],
    ['half a surrogate pair', { reason: `${'x'.repeat(999)}😀`, raw: '\ud800' }],
    ['texts that are no strings', { reason: { code: 7n }, raw: circular, venueOrderId: 7 }],
    ['a message of 5 MB', { raw: 'x'.repeat(5_000_000) }],
    ['null for absent fields', { reason: null, refExecutionId: null, executedAt: null, stated: null }],
    ['further fields of the venue', { symbol: 'EUR/USD.r', side: 'B', cumulativeQuantity: 4, fault: false }],
    ['the side and symbol of its order', { stated: { symbol: 'EURUSD', side: 'BUY' } }],
  ])('with %s is published, and so is the next', async (_, change) => {
    const { report } = await setup();
    await report({ ...fill('A', '4'), ...change }, fill('B', '6'));
    expect([await filled(), await faults()]).toEqual(['10', []]);
  });

  test.each<[string, object]>([
    ['price must be a decimal string', { price: 1.085 }],
    ['quantity must be a decimal string', { quantity: '1.0E1' }],
    ['quantity must be a short string', { quantity: 10n }],
    ['executionId must be a short string', { executionId: 'A\0' }],
    ['executedAt must be an RFC 3339', { executedAt: '00000000-00:00:00.000' }],
    ['type ', { type: 'TRADE' }],
    ['type is required', { type: undefined }],
    ['orderStatus must be one of', { type: 'STATUS', orderStatus: 'done' }],
    ['sell GBPUSD, but the order has buy EURUSD', { stated: { symbol: 'GBPUSD', side: 'sell' } }],
    ['sell EURUSD, but', { stated: { side: 'sell' } }],
    ['buy GBPUSD, but', { stated: { symbol: 'GBPUSD' } }],
    ['tag 32 is', { fault: 'tag 32 is \0' }],
  ])('is set aside once with its order, and ends nothing: %s', async (fault, change) => {
    const { report } = await setup();
    const bad = { ...fill('A', '10'), orderStatus: 'FILLED', ...change };
    await report(bad, bad, fill('B', '6'));
    await report(bad);
    expect(await outgoing('SET_ASIDE')).toMatchObject([
      { clientOrderId: 'order-1', fault: containing(fault) },
    ]);
    expect([await filled(), await isOpen()]).toEqual(['6', true]);
  });

  test('without an order is set aside, whatever it is', async () => {
    const { report } = await setup();
    const strangers = [
      null,
      undefined,
      7,
      'text',
      circular,
      { id: '\0' },
      { id: 'x'.repeat(9_000) },
      { id: 7n },
    ];
    await report(
      ...strangers,
      { ...fill('A', '1'), id: 'x' },
      { ...fill('B', '1'), id: 'x' },
      fill('C', '6'),
    );
    expect(await faults()).toHaveLength(strangers.length + 2);
    expect(await filled()).toBe('6');
  });

  test('is stored although PostgreSQL refuses its position', async () => {
    const { writer } = await setup();
    await writer.write([], '7');
    await writer.write([fill('A', '4'), fill('B', '6')] as VenueReport[], '8\0');
    expect([await filled(), await faults()]).toEqual(['10', [containing('the journal cannot store it')]]);
    expect(await recordStart(journal.pool)).toMatchObject({ position: '7', prunesByDefault: true });
  });

  test("is matched by the venue's id, also before the acknowledgement, unless two orders have that id", async () => {
    const { report } = await setup();
    const anonymous = { id: undefined, venueOrderId: 'V-1' };
    await report({ ...fill('A', '1'), ...anonymous });
    await report({ ...NEW, venueOrderId: 'V-1' }, { ...fill('B', '2'), ...anonymous });
    expect(await filled()).toBe('3');
    const command = anIdentifiedCommand({ clientOrderId: 'next-day' });
    await storeCommands(journal.lock, [{ command, state: 'doubtful', isForeign: false }]);
    await report({ ...NEW, id: command.id, venueOrderId: 'V-1' }, { ...fill('C', '4'), ...anonymous });
    expect(await outgoing('FILL')).toHaveLength(2);
    expect(await outgoing('SET_ASIDE')).toMatchObject([{ executionId: 'A' }, { executionId: 'C' }]);
  });

  test('that refuses an order which was sent again does not end it', async () => {
    const { report } = await setup({ state: 'repeated' });
    await report({ id, type: 'REJECTED', reason: 'duplicate id' });
    expect([await outgoing('REJECTED'), await isOpen()]).toEqual([[], true]);
  });
});

describe.each(['together', 'one by one'])('the totals of reports that arrive %s', (how) => {
  const correction = { ...fill('A2', '3'), type: 'CORRECT', refExecutionId: 'A' };
  test.each<[string, object[], string, boolean, string[]]>([
    ['a complete fill', [NEW, fill('A', '4'), fill('B', '6')], '10', false, []],
    ['a repetition', [fill('A', '4', '4'), fill('A', '4', '4')], '4', true, []],
    ['a trade with a second id', [fill('A', '4', '4'), fill('B', '4', '4')], '4', true, ['does not fit']],
    [
      'one trade in two reports',
      [fill('A', '10', '10'), fill('B', '10', '10')],
      '10',
      false,
      ['does not fit'],
    ],
    [
      'a second id in a gap',
      [fill('A', '4', '8'), fill('B', '4', '8')],
      '4',
      true,
      ['does not fit', '4 more'],
    ],
    ['a fill above the total', [fill('A', '4'), fill('B', '4', '6')], '4', true, ['does not fit']],
    ['a missing fill', [fill('B', '6', '10')], '6', true, ['4 more']],
    ['fills in reverse', [fill('B', '6', '10'), fill('A', '4', '4')], '10', false, []],
    ['a status before its fill', [status('LIVE', '4'), fill('A', '4', '4')], '4', true, []],
    [
      'an outdated status',
      [fill('A', '10', '10'), status('LIVE', '0'), status('FILLED', '10')],
      '10',
      false,
      [],
    ],
    ['a status with more', [NEW, status('FILLED', '10')], '0', false, ['10 more']],
    ['an end with less', [fill('A', '4'), status('CANCELLED', '0')], '4', false, ['4 less']],
    ['a bust', [fill('A', '10', '10'), bust('A')], '0', true, []],
    ['a fill after a bust', [fill('A', '10', '10'), bust('A'), fill('B', '10', '10')], '10', false, []],
    [
      'a correction before its fill',
      [{ ...correction, cumulativeQuantity: '3' }, fill('A', '4', '4')],
      '3',
      true,
      [],
    ],
    [
      'a fill before the bust that makes room',
      [fill('A', '4', '4'), fill('B', '4', '4'), bust('A')],
      '4',
      true,
      [],
    ],
    ['a bust after a correction', [fill('A', '4', '4'), correction, bust('A')], '0', true, []],
    ['a forgotten live order', [NEW, status('UNKNOWN')], '0', true, ['no longer knows']],
    ['a forgotten order whose fill follows', [NEW, status('UNKNOWN'), fill('A', '10')], '10', false, []],
  ])('%s', async (_, reports, quantity, open, expected) => {
    const { report, passGrace } = await setup();
    for (const some of how === 'together' ? [reports] : reports.map((each) => [each])) await report(...some);
    await passGrace();
    expect([await filled(), await isOpen(), await faults()]).toEqual([
      quantity,
      open,
      expected.map((text) => containing(text)),
    ]);
  });
});

test.each([
  ['is booked if the times put it after a bust', '2026-03-14T09:00:03Z', '4'],
  ['stays out if they put it before', '2026-03-14T09:00:01Z', '0'],
  ['stays out if it has no time', undefined, '0'],
])('a fill that was set aside %s', async (_, executedAt, quantity) => {
  const { report, passGrace } = await setup();
  const second = { ...fill('B', '4', '4'), executedAt };
  await report({ ...fill('A', '4', '4'), executedAt: '2026-03-14T09:00:01Z' }, second, second);
  await passGrace();
  await report({ ...bust('A'), cumulativeQuantity: '0', executedAt: '2026-03-14T09:00:02Z' });
  await passGrace();
  expect([await filled(), await faults()]).toEqual([quantity, [containing('does not fit')]]);
});

describe('a report that is not booked', () => {
  const at = (second: number) => ({ executedAt: `2026-03-14T09:00:0${second}Z` });
  const [ACK, CANCELLED] = [
    { ...NEW, ...at(1) },
    { id, type: 'CANCELLED', ...at(2) },
  ];
  const [LIVE, UNKNOWN] = [status('LIVE'), status('UNKNOWN')];
  const [FOUR, TEN] = [fill('A', '4', '4'), fill('A', '10', '10')];
  const GAP = { id, doubt: 'a gap' };

  /** An acknowledged order about which Tekil has no open question. */
  async function after(reports: readonly object[], situation: Situation = {}) {
    const scene = await setup(situation);
    await scene.report(ACK, LIVE, ...reports);
    await scene.pass(2);
    return scene;
  }

  test.each<[string, object[]]>([
    ['exact repetitions', [FOUR, CANCELLED, ACK, FOUR, CANCELLED]],
    ['a repetition of a busted trade', [FOUR, bust('A'), FOUR]],
    ['a report that the end has overtaken', [CANCELLED, { id, orderStatus: 'LIVE', ...at(1) }]],
    ['a notice that agrees with the books', [FOUR, { id, orderStatus: 'LIVE', cumulativeQuantity: '4' }]],
    [
      'a total and a status before their fill',
      [{ id, orderStatus: 'FILLED', cumulativeQuantity: '10' }, TEN],
    ],
    ['a gap before the complete fill', [GAP, TEN]],
    ['a doubt that was settled before', [GAP, LIVE, GAP]],
    ['"filled" after a bust', [TEN, bust('A'), status('FILLED')]],
    ['"live" after the rejection of a duplicate', [{ id, type: 'REJECTED' }, LIVE]],
  ])('causes no question: %s', async (_, reports) => {
    const { ask, passGrace } = await after(reports);
    await passGrace();
    expect([ask.mock.calls, await faults()]).toEqual([[], []]);
  });

  describe.each<[string, object[], object, object | undefined]>([
    ['a gap', [GAP], LIVE, UNKNOWN],
    ['a new acknowledgement of an ended order', [CANCELLED, { ...NEW, ...at(3) }], UNKNOWN, LIVE],
    ['"live" for an ended order', [CANCELLED, LIVE], status('CANCELLED'), LIVE],
    ['"filled" without fills', [status('FILLED')], TEN, status('FILLED')],
    ['an end in a notice', [{ id, orderStatus: 'CANCELLED' }], UNKNOWN, undefined],
    ['a higher total in a notice', [CANCELLED, { id, cumulativeQuantity: '4' }], FOUR, UNKNOWN],
    ['a higher total in a repetition', [FOUR, fill('A', '4', '8')], status('LIVE', '4'), status('LIVE', '8')],
    ['a lower total in a status', [FOUR, status('LIVE', '0')], status('LIVE', '4'), status('LIVE', '0')],
    [
      'a lower total in a cancel',
      [FOUR, { id, type: 'CANCELLED', cumulativeQuantity: '0' }],
      UNKNOWN,
      undefined,
    ],
    ['a missing fill', [fill('B', '6', '10')], FOUR, status('FILLED', '10')],
  ])('%s leads to a status request', (_, reports, settling, other) => {
    test.each([
      ['which can settle it', settling, 0],
      ['and then to a person', other, 1],
    ])('%s', async (__, answer, count) => {
      const { ask, report, passGrace } = await after(reports);
      expect(ask.mock.calls).toMatchObject([[{ id, orderId: id }]]);
      if (answer !== undefined) await report(answer);
      await passGrace();
      expect(await outgoing('SET_ASIDE')).toMatchObject(Array(count).fill({ clientOrderId: 'order-1' }));
    });
  });

  test('ends an order that the venue has forgotten only after the answer to its replacement', async () => {
    const { report } = await after([]);
    const command = anIdentifiedCommand({ command: 'REPLACE' });
    await storeCommands(journal.lock, [{ command, state: 'doubtful', isForeign: false }]);
    await report({ id, orderStatus: 'CANCELLED' }, UNKNOWN);
    expect(await outgoing('CANCELLED')).toEqual([]);
    await report({ id, type: 'REPLACE_REJECTED' }, UNKNOWN);
    expect(await outgoing('CANCELLED')).toHaveLength(1);
  });

  test('calls a person after a few questions if each answer raises another doubt', async () => {
    const notice = (second: number) => ({ id, orderStatus: 'CANCELLED', ...at(second) });
    const { ask, report, pass } = await after([notice(1)]);
    for (let second = 2; second <= 9; second += 1) {
      await report(notice(second));
      await pass(60);
    }
    expect(ask).toHaveBeenCalledTimes(4);
    expect(await faults()).toContainEqual(containing('as CANCELLED'));
  });

  test('leads to a second question if the first one gets no answer', async () => {
    const { ask, passGrace } = await after([GAP]);
    await passGrace();
    expect([ask.mock.calls.length, await faults()]).toEqual([2, ['a gap']]);
  });

  test('calls a person without a question if the venue takes none', async () => {
    const { ask, passGrace } = await after([GAP, LIVE], { takesStatusRequests: false });
    await passGrace();
    expect([ask.mock.calls, await faults()]).toEqual([[], ['a gap']]);
  });

  test('is published if it ends an order again that the venue has called live', async () => {
    await after([CANCELLED, LIVE, CANCELLED, { ...CANCELLED, ...at(3) }, { ...CANCELLED, ...at(3) }]);
    expect(await outgoing('CANCELLED')).toMatchObject([at(2), at(3)]);
  });
});

describe('the answer "unknown order"', () => {
  const remembers = { remembersEndedOrders: true };
  const refuses = { refusesRepeatedIds: true };
  test.each<[string, Situation, object[], number, string[]]>([
    ['means nothing before the sendBy', {}, [], -1, []],
    ['means nothing a day later', {}, [], 86_400_000, []],
    ['does not end a live order', {}, [NEW], 86_400_000, []],
    ['is FILLED for a filled order', {}, [fill('A', '10')], 0, ['FILLED']],
    ['ends an order that was never sent', { state: 'dropped' }, [], 1, ['EXPIRED']],
    ['means nothing while the order waits', { ...remembers, ...refuses, state: 'waiting' }, [], -1, []],
    ['means nothing soon after the sendBy, although the venue remembers', remembers, [], 60_000, []],
    ['ends the order later if the venue remembers', remembers, [], 60_001, ['EXPIRED']],
    ['waits for a slower venue', { ...remembers, maxEntryDelayMs: 90_000 }, [], 60_001, []],
    [
      'waits after a call that was suspended',
      { ...remembers, sentAtMs: SEND_BY_MS + 500_000 },
      [],
      501_000,
      [],
    ],
    ['repeats the order if the venue refuses repeated ids', refuses, [], -1, ['resend']],
    ['never repeats it after the sendBy', refuses, [], 1, []],
    ['never repeats an acknowledged order', refuses, [NEW], -1, []],
  ])('%s', async (_, situation, before, afterSendByMs, expected) => {
    const { report, resend } = await setup(situation);
    await report(...before, { ...status('UNKNOWN'), askedAtMs: SEND_BY_MS + afterSendByMs });
    const answers = (await outgoing('STATUS')).map(({ orderStatus }) => orderStatus);
    expect([...answers, ...resend.mock.calls.map(() => 'resend')]).toEqual(expected);
  });
});

test.each<[string, object[], string, number]>([
  ['deletes an old, ended and published order', [fill('A', '10')], '', 1],
  ['keeps a live order', [fill('A', '4')], '', 0],
  ['keeps an order with a report that is set aside', [fill('A', '10'), fill('B', 'many')], '', 0],
  ['keeps an order with a recent report', [fill('A', '10')], 'update reports set received_at = now()', 0],
  ['keeps an order with a waiting command', [fill('A', '10')], `update commands set state = 'waiting'`, 0],
  [
    'keeps an unpublished order',
    [fill('A', '10')],
    'insert into outgoing (event, queued_at) select event, received_at from reports',
    0,
  ],
])('pruning %s', async (_, reports, change, count) => {
  await (await setup()).report(...reports);
  const age = `set received_at = now() - interval '2 days'`;
  await journal.pool.query(`update commands ${age}; update reports ${age}; delete from outgoing; ${change}`);
  expect(await pruneOrders(journal.lock, 86_400_000, 10)).toBe(count);
  expect((await readHistory(journal.pool, id)).commands).toHaveLength(count === 1 ? 0 : 2);
});
