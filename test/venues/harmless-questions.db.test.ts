import type { VenueReport } from '../../src/venues/kit';
import { storeCommands } from '../../src/venues/kit/journal-commands';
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
  setup,
  status,
  type Situation,
} from './report-journal';

/** The adapter kit's answers to the questions that Tekil asks by itself. */

const answers = async () => (await outgoing('STATUS')).map(({ orderStatus }) => orderStatus);

describe('a replaced order', () => {
  const REPLACED_AT = '2026-03-14T10:00:05Z';
  const replacement = anIdentifiedCommand({ command: 'REPLACE', sendBy: '2026-03-14T10:00:10Z' });
  const soon = { askedAtMs: Date.parse('2026-03-14T10:01:10Z') };
  const later = { askedAtMs: soon.askedAtMs + 1 };

  async function replaced(situation: Situation = {}, isConfirmed = true) {
    const journalled = await setup(situation);
    await storeCommands(journal.lock, [{ command: replacement, state: 'doubtful', isForeign: false }]);
    await journalled.report(NEW);
    if (isConfirmed)
      await journalled.report({ id: replacement.id, type: 'REPLACED', executedAt: REPLACED_AT });
    return journalled;
  }

  test.each([
    ['is dated before the confirmation', { ...later, executedAt: '2026-03-14T10:00:04Z' }, true],
    ['comes while the new order may still be entered', soon, true],
    ['comes before the confirmation', soon, false],
    ['comes much later, as under the first id', { ...later, executedAt: '2026-03-14T10:01:10Z' }, true],
    ['states fills that are missing', { ...soon, cumulativeQuantity: '4' }, true],
  ])('stays open if CANCELLED %s, and a person is told', async (_, change, isConfirmed) => {
    const { report, pass, passGrace, ask } = await replaced({}, isConfirmed);
    await report({ ...status('CANCELLED'), ...change });
    await pass(2);
    expect(ask).toHaveBeenCalledTimes(1);
    await report({ ...status('CANCELLED'), ...change });
    await passGrace();
    expect([await answers(), await outgoing('CANCELLED'), await isOpen()]).toEqual([[], [], true]);
    expect(await faults()).toHaveLength(1);
  });

  test('calls nobody if the next answer shows the new order', async () => {
    const { report, pass, passGrace } = await replaced();
    await report({ ...status('CANCELLED'), ...soon });
    await pass(2);
    await report({ ...status('LIVE'), ...soon });
    await passGrace();
    expect([await answers(), await faults()]).toEqual([['LIVE'], []]);
  });

  describe('whose answers have shown the cancelled half twice', () => {
    const next = anIdentifiedCommand({ command: 'REPLACE', attempt: 2, sendBy: '2026-03-14T10:00:12Z' });

    async function lagging() {
      const journalled = await replaced();
      await journalled.report({ ...status('CANCELLED'), ...soon });
      await journalled.pass(2);
      await journalled.report({ ...status('CANCELLED'), ...soon });
      await storeCommands(journal.lock, [{ command: next, state: 'doubtful', isForeign: false }]);
      return journalled;
    }

    test.each([
      ['reports its end', { id, type: 'CANCELLED' }, 0],
      ['confirms a later replacement', { id: next.id, type: 'REPLACED' }, 0],
      ['refuses a later replacement', { id: next.id, type: 'REPLACE_REJECTED' }, 1],
      ['only repeats its confirmation', { id: replacement.id, type: 'REPLACED', executedAt: REPLACED_AT }, 1],
    ])('calls a person only if it may still be cancelled: the venue %s', async (_, news, calls) => {
      const { report, passGrace } = await lagging();
      await report(news);
      await passGrace();
      expect(await faults()).toHaveLength(calls);
    });
  });

  test.each([
    ['a cancel', { doubt: 'it may be cancelled', isDoubtOfCancel: true }, []],
    ['a gap', { doubt: 'a gap' }, ['a gap']],
    [
      'a gap in an answer that shows the cancelled half',
      { ...status('CANCELLED'), ...soon, doubt: 'a gap' },
      [containing('a gap')],
    ],
  ])('loses only a doubt about a cancel by ending: %s', async (_, doubt, expected) => {
    const { report, passGrace } = await replaced();
    await report({ id, ...doubt });
    await report({ id, type: 'CANCELLED' });
    await passGrace();
    expect(await faults()).toEqual(expected);
  });

  test("is not ended by the answer to the kit's own question", async () => {
    const { report, pass } = await replaced();
    await report({ ...status('LIVE'), ...soon }, { id, doubt: 'a gap' });
    await pass(2);
    await report({ ...status('CANCELLED'), ...soon });
    expect([await outgoing('CANCELLED'), await isOpen()]).toEqual([[], true]);
  });

  test.each([
    ['is older than the replacement', '2026-03-14T10:00:04.999Z'],
    ['has the present time', '2026-03-14T10:01:10Z'],
    ['has no time', undefined],
  ])("is not ended by an answer to the adapter's own question that %s", async (_, executedAt) => {
    const { report, pass, ask } = await replaced();
    await report({ ...status('LIVE'), ...soon });
    await report({ ...status('CANCELLED'), ...soon, executedAt });
    await pass(2);
    expect([await outgoing('CANCELLED'), await isOpen(), ask.mock.calls.length]).toEqual([[], true, 1]);
  });

  test.each([
    ['an answer about the id of its replacement', [{ ...status('CANCELLED'), ...soon, id: replacement.id }]],
    [
      'a report of its end',
      [
        { id, type: 'CANCELLED' },
        { ...status('CANCELLED'), ...soon },
      ],
    ],
  ])('is ended by %s', async (_, reports) => {
    const { report, passGrace } = await replaced();
    await report(...reports);
    await passGrace();
    expect([await isOpen(), await faults()]).toEqual([false, []]);
  });

  test.each([
    ['ends it', [], false],
    ['leaves it open if the venue has refused the cancel', ['CANCEL_REJECTED'], true],
  ])('a late CANCELLED after a cancel %s', async (_, types, expected) => {
    const { report } = await replaced();
    const cancel = anIdentifiedCommand({ command: 'CANCEL' });
    await storeCommands(journal.lock, [{ command: cancel, state: 'doubtful', isForeign: false }]);
    await report(...types.map((type) => ({ id: cancel.id, type })));
    await report({ ...status('CANCELLED'), ...later });
    expect(await isOpen()).toBe(expected);
  });

  test.each([
    ['stays open if an answer lists the end of its cancelled half', '2026-03-14T10:00:04Z', true],
    ['is ended if an answer lists a later end', '2026-03-14T10:00:06Z', false],
  ])('%s', async (_, executedAt, expected) => {
    const { report } = await replaced();
    await report({ id, type: 'CANCELLED', executedAt }, { ...status('CANCELLED'), ...soon });
    expect(await isOpen()).toBe(expected);
  });

  test('is not taken for ended while the venue may still enter it', async () => {
    const { report } = await replaced({ remembersEndedOrders: true });
    await report({ ...status('UNKNOWN'), ...soon });
    expect(await answers()).toEqual([]);
    await report({ ...status('UNKNOWN'), ...later });
    expect(await answers()).toEqual(['CANCELLED']);
  });
});

describe('a status answer that lists fills without totals', () => {
  const listed = (executionId: string) => ({ ...fill(executionId, '4'), executedAt: '2026-03-14T10:00:05Z' });
  const asked = { askedAtMs: Date.parse('2026-03-14T10:00:06Z') };

  test.each([
    ['under another id', [listed('L1'), status('LIVE', '4')], '4'],
    ['under another id, without any total', [listed('L1'), { ...status('LIVE'), ...asked }], '4'],
    ['under another id, before a lost one', [listed('L1'), listed('L2'), status('LIVE', '8')], '8'],
  ])('books none twice %s, and a person is told once', async (_, answer, total) => {
    const { report } = await setup();
    await report(NEW, listed('T1'));
    await report(...answer);
    await report(...answer);
    expect([await filled(), await faults()]).toEqual([total, [containing('with another id')]]);
  });

  test('books none twice that it lists as one', async () => {
    const { report } = await setup();
    await report(NEW, fill('T1', '1'), fill('T2', '3'));
    await report(listed('L1'), status('LIVE', '4'));
    expect([await filled(), await faults()]).toEqual(['4', [containing('with another id')]]);
  });

  test.each([
    ['with a STATUS for which nobody has asked', [listed('T2'), status('LIVE')], '8'],
    ['of another time', [fill('T2', '4'), { ...status('LIVE'), ...asked }], '8'],
    ['beside the known one', [listed('T1'), listed('T2'), status('LIVE', '4')], '8'],
    ['alone', [listed('T2'), status('LIVE', '8')], '8'],
    ['with other terms', [fill('T2', '3'), status('LIVE', '4')], '7'],
    ['before the bust of the known one', [listed('T2'), bust('T1'), status('LIVE', '4')], '4'],
    [
      'if the known one has overtaken the answer',
      [listed('T2'), { ...status('LIVE', '4'), askedAtMs: 1 }],
      '8',
    ],
  ])('books a new one %s', async (_, answer, total) => {
    const { report } = await setup();
    await report(NEW, listed('T1'));
    await report(...answer);
    expect(await filled()).toBe(total);
  });
});

describe('a fill that an answer lists before the stream brings it', () => {
  const at = (executionId: string, time = '05', quantity = '4') => ({
    ...fill(executionId, quantity),
    executedAt: `2026-03-14T10:00:${time}Z`,
  });
  const answer = (total: string, ...fills: object[]) => [
    ...fills,
    { ...status('LIVE', total), askedAtMs: Date.now() + 1 },
  ];

  async function listed() {
    const journalled = await setup();
    await journalled.report(NEW);
    await journalled.report(...answer('4', at('L1')));
    return journalled;
  }

  test.each([
    ['with the same time', [at('T1')]],
    ['with a more exact time', [at('T1', '05.731')]],
    ['without a time', [fill('T1', '4')]],
    ['in two parts', [at('T1', '05', '1'), at('T2', '05', '3')]],
  ])('is booked once if it comes under another id %s, and a person is told', async (_, streamed) => {
    const { report, pass, passGrace, ask } = await listed();
    await report(...streamed);
    await pass(2);
    expect(ask).toHaveBeenCalledTimes(1);
    await report(...answer('4', at('L1')));
    await passGrace();
    await report(...streamed);
    await passGrace();
    expect([await filled(), await faults()]).toEqual([
      '4',
      streamed.map(() => containing('with another id')),
    ]);
  });

  test('is booked once if the call that has sent the order has listed it', async () => {
    const { report } = await setup();
    await report({ ...at('L1'), askedAtMs: Date.now() });
    await report(at('T1'));
    expect(await filled()).toBe('4');
  });

  test.each([
    ['has brought the listed one', [at('L1'), at('T2')]],
    ['dates it a second later', [at('T2', '06')]],
    ['states a total with room for it', [{ ...at('T2'), cumulativeQuantity: '8' }]],
  ])('does not hold up an equal fill if the stream %s', async (_, streamed) => {
    const { report, pass, ask } = await listed();
    for (const each of streamed) await report(each);
    await pass(2);
    expect([await filled(), ask.mock.calls.length]).toEqual(['8', 0]);
  });

  test.each([
    ['lists both', [at('L1'), at('T2')]],
    ['counts both', []],
  ])('holds up an equal fill only until an answer %s', async (_, fills) => {
    const { report, pass, passGrace } = await listed();
    await report(at('T2'));
    await pass(2);
    expect(await filled()).toBe('4');
    await report(...answer('8', ...fills));
    await passGrace();
    expect([await filled(), await faults()]).toEqual(['8', []]);
  });

  test('does not lose an equal fill that a lagging answer has denied', async () => {
    const { report, pass, passGrace } = await listed();
    await report(at('T2'));
    await pass(2);
    await report(...answer('4', at('L1')));
    await passGrace();
    await report(...answer('8'));
    await passGrace();
    expect(await filled()).toBe('8');
    expect(await outgoing('SET_ASIDE')).toMatchObject([{ raw: containing('"awaitedTotal":"8"') }]);
  });
});

describe('answers that lag behind a fill', () => {
  const LAGGING = status('LIVE', '0');

  async function lagging(answer: object = LAGGING, situation: Situation = {}) {
    const checks = { take: ({ isCheck }: VenueReport) => (isCheck === true ? { attempt: 1 } : undefined) };
    const journalled = await setup(situation, checks);
    await journalled.report(NEW, fill('T1', '4'));
    await journalled.report(answer);
    await journalled.pass(2);
    await journalled.report(answer);
    await journalled.passGrace();
    return journalled;
  }
  const notices = async () => (await outgoing('SET_ASIDE')).map(({ raw }) => JSON.parse(raw!) as object);

  test.each([
    ['agrees', '4', 1],
    ['has no total', undefined, 2],
  ])(
    'leave a notice that a check can end; after a check that %s (%s), there are %d with the next fill',
    async (_, total, count) => {
      const { report, passGrace } = await lagging();
      expect(await notices()).toEqual([{ id, checkedTotal: '0' }]);
      await report({ ...status('LIVE', total), isCheck: true });
      await report(fill('T2', '1', '5'));
      await passGrace();
      expect(await notices()).toHaveLength(count);
    },
  );

  test.each<[string, object, Situation]>([
    ['the adapter doubts the answer itself', { ...LAGGING, doubt: 'another price' }, {}],
    ['the venue cannot be asked', LAGGING, { takesStatusRequests: false }],
  ])('leave a notice for a person if %s', async (_, answer, situation) => {
    await lagging(answer, situation);
    expect(await notices()).toEqual([{ id }]);
  });
});
