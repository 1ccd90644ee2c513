import { FixMessage } from '../../src/fix/fix-message';
import { dialect } from '../../src/venues/fix/dialect';
import { translate } from '../../src/venues/fix/incoming';
import { orderStateOf } from '../../src/venues/kit';
import { readHistory } from '../../src/venues/kit/journal';
import { permutations } from '../support/permutations';
import {
  bust,
  containing,
  faults,
  fill,
  filled,
  id,
  journal,
  NEW,
  outgoing,
  setup,
  status,
} from './report-journal';

const at = (second: number) => ({ executedAt: `2026-03-14T10:00:0${second}Z` });
const askedBefore = () => ({ askedAtMs: Date.now() - 60_000 });
const askedNow = () => ({ askedAtMs: Date.now() + 1 });
const answer = (orderStatus: string, total?: string) => ({
  ...status(orderStatus, total),
  ...at(9),
  ...askedNow(),
});
const answers = async () => (await outgoing('STATUS')).map(({ orderStatus }) => orderStatus);

const FIRST = { ...fill('T1', '4', '4'), ...at(0) };
const BUST = { ...bust('T1'), cumulativeQuantity: '0', ...at(2) };
const AGAIN = { ...FIRST, executionId: 'T3' };
const REST = { ...fill('T4', '6', '10'), ...at(5) };

describe('a trade that is busted and entered again with its first time', () => {
  const corrected = { ...BUST, type: 'CORRECT', quantity: '1', price: '1.08', cumulativeQuantity: '1' };
  describe.each([
    ['as it was', [FIRST, BUST, AGAIN]],
    ['after a bust without a total', [FIRST, { ...BUST, cumulativeQuantity: undefined }, AGAIN]],
    ['at another price', [FIRST, BUST, { ...AGAIN, price: '1.07' }]],
    ['in part, after a correction', [FIRST, corrected, { ...AGAIN, quantity: '3' }]],
  ])('%s', (_, trades) => {
    test.each([...permutations([0, 1, 2])])(
      'is booked without an alarm in the order %i %i %i',
      async (...places) => {
        const { report, pass, passGrace, ask } = await setup();
        await report(...places.map((place) => trades[place]));
        await pass(2);
        if (ask.mock.calls.length > 0) await report(...trades, answer('LIVE', '4'));
        expect(await filled()).toBe('4');
        await report(REST);
        await passGrace();
        expect([await filled(), await faults()]).toEqual(['10', []]);
      },
    );
  });

  test('is published with its fee, and before the answer that needs it', async () => {
    const { report } = await setup({ reportsFees: true });
    await report(FIRST, BUST, { ...AGAIN, fees: [{ currency: 'USD', amount: '-1' }] });
    await report(answer('LIVE', '4'));
    const last = await journal.pool.query('select event from outgoing order by number desc limit 2');
    const fees = await journal.pool.query('select movement from reports where movement is not null');
    expect(last.rows).toMatchObject([{ event: { type: 'STATUS' } }, { event: { executionId: 'T3' } }]);
    expect(fees.rows).toMatchObject([{ movement: { executionId: 'T3', amount: '-1' } }]);
  });

  test('is booked each time that it happens', async () => {
    const { report, pass, passGrace, ask } = await setup();
    const second = [
      { ...BUST, executionId: 'B2', refExecutionId: 'T3', ...at(3) },
      { ...AGAIN, executionId: 'T5' },
    ];
    for (const trades of [[FIRST, BUST, AGAIN], second]) {
      await report(...trades);
      await pass(2);
      expect(await filled()).toBe('0');
      await report(answer('LIVE', '4'));
    }
    await passGrace();
    expect([await filled(), await faults(), ask.mock.calls.length]).toEqual(['4', [], 2]);
  });

  test('is asked about and booked if it was set aside before the bust', async () => {
    const { report, pass, passGrace, ask } = await setup();
    await report(FIRST, AGAIN);
    await passGrace();
    await report(BUST);
    await pass(2);
    await report(answer('LIVE', '4'));
    await passGrace();
    expect([await filled(), await faults(), ask.mock.calls.length]).toEqual([
      '4',
      [containing('does not fit')],
      1,
    ]);
  });

  test.each([
    ['before', [FIRST, AGAIN, BUST]],
    ['after', [FIRST, BUST, AGAIN]],
  ])(
    'takes the place of no later fill once the venue has denied it, if it came %s the bust',
    async (_, trades) => {
      const { report, pass, passGrace } = await setup();
      await report(...trades);
      await pass(2);
      await report(answer('LIVE', '0'));
      await passGrace();
      await report({ id, type: 'CANCELLED', ...at(8) });
      await report(answer('CANCELLED', '4'), { ...fill('T5', '4', '4'), price: '1.05', ...at(7) });
      await passGrace();
      const published = new Set((await outgoing('FILL')).map(({ executionId }) => executionId));
      expect([...published]).toEqual(['T1', 'T5']);
    },
  );

  test('is not denied by an answer that was asked for before it came', async () => {
    const { report, pass, passGrace } = await setup();
    await report(FIRST, BUST, AGAIN);
    await pass(2);
    await report({ ...status('LIVE', '0'), ...askedBefore() });
    await passGrace();
    await report(answer('LIVE', '4'));
    expect(await filled()).toBe('4');
  });

  test('is not denied by an answer that has overtaken a second bust', async () => {
    const { report } = await setup();
    await report(FIRST, BUST, AGAIN);
    await report(answer('LIVE', '4'), { ...AGAIN, executionId: 'T5' });
    await report(answer('LIVE', '4'), { ...BUST, executionId: 'B2', refExecutionId: 'T3', ...at(3) });
    await report(answer('LIVE', '4'));
    expect(await filled()).toBe('4');
  });

  test.each(['0', '4'])(
    'waits for the total %s that the kit asks for, if answers have no times',
    async (total) => {
      const { report, pass } = await setup();
      await report(FIRST, BUST, AGAIN, status('LIVE', '4'));
      await pass(2);
      await report(status('LIVE', total));
      expect(await filled()).toBe(total);
    },
  );

  test.each([
    ['cannot be asked', false, []],
    ['answers without a total', true, [status('FILLED')]],
  ])('is booked by the total of the next fill if the venue %s', async (_, takesStatusRequests, more) => {
    const { report, passGrace } = await setup({ takesStatusRequests });
    await report(FIRST, BUST, AGAIN, REST, ...more);
    await passGrace();
    expect([await filled(), await faults()]).toEqual(['10', []]);
  });

  test.each([
    ['10', []],
    ['6', [containing('same filled total')]],
  ])('that is booked already is judged by a later total of %s', async (cumulativeQuantity, expected) => {
    const { report, passGrace } = await setup();
    await report(AGAIN, FIRST, BUST, { ...REST, cumulativeQuantity });
    await passGrace();
    expect((await faults()).slice(-1)).toEqual(expected);
  });

  test.each<[string, () => object[], string]>([
    ['the total is 0', () => [answer('LIVE', '0')], '0'],
    ['the venue does not answer', () => [], '0'],
    ['the answer has no total', () => [answer('LIVE')], '0'],
    [
      'the total is from before the bust',
      () => [{ ...status('LIVE', '4'), ...askedBefore() }, answer('LIVE', '0')],
      '0',
    ],
    [
      'an overtaken fill explains the total',
      () => [REST, { ...fill('T5', '4', '4'), ...at(3) }, answer('FILLED', '10')],
      '10',
    ],
    ['another copy is booked', () => [{ ...AGAIN, executionId: 'T5' }, answer('LIVE', '4')], '4'],
  ])('is set aside as a repetition if %s', async (_, reports, quantity) => {
    const { report, pass, passGrace } = await setup();
    await report(FIRST, BUST, AGAIN);
    await pass(2);
    await report(...reports());
    await passGrace();
    expect([await filled(), await faults()]).toEqual([quantity, [containing('does not fit')]]);
  });
});

describe('an answer that is overtaken', () => {
  const CANCELLED = { id, type: 'CANCELLED', ...at(2) };

  describe.each([
    ['the times of question and answer', { ...at(1), ...askedBefore() }],
    ['the time of its question', askedBefore()],
    ['its own time', at(1)],
  ])('and has %s', (_, times) => {
    test.each([
      ['a cancel', CANCELLED, 'CANCELLED', '4'],
      ['an expiry without a time', { id, type: 'EXPIRED' }, 'EXPIRED', '4'],
      ['the last fill', REST, 'FILLED', '10'],
      ['a bust', BUST, 'LIVE', '0'],
    ])('is asked for again after %s', async (__, change, orderStatus, total) => {
      const { report, pass, passGrace, ask } = await setup();
      await report(FIRST, change);
      await report({ ...status('LIVE', '4'), ...times });
      await pass(2);
      expect([await answers(), ask.mock.calls.length]).toEqual([[], 1]);
      await report(answer(orderStatus, total));
      await passGrace();
      expect([await answers(), await faults()]).toEqual([[orderStatus], []]);
    });
  });

  test.each([
    ['LIVE', 'LIVE'],
    ['UNKNOWN', 'CANCELLED'],
  ])('gives way to a second answer of %s, whatever its time', async (second, published) => {
    const { report, pass, passGrace } = await setup();
    await report(FIRST, CANCELLED, { ...status('LIVE', '0'), ...at(1) });
    await pass(2);
    await report({ ...status(second), ...at(1) });
    await passGrace();
    expect([await answers(), await faults()]).toEqual([[published], []]);
  });

  test('goes to an operator if every answer is as old', async () => {
    const { report, pass, passGrace, ask } = await setup();
    await report(NEW, CANCELLED);
    for (let round = 0; round < 8; round += 1) {
      await report({ ...status('LIVE', '0'), ...askedBefore() });
      await pass(2);
    }
    await passGrace();
    expect([ask.mock.calls.length, await faults()]).toEqual([4, [containing('may be older')]]);
  });

  test('still shows that a fill is missing', async () => {
    const { report, pass, passGrace } = await setup();
    await report(NEW, CANCELLED, { ...status('LIVE', '4'), ...askedBefore() });
    await pass(2);
    await report(answer('UNKNOWN'));
    await passGrace();
    expect(await faults()).toEqual([containing('total of 4')]);
  });

  test('counts if it agrees with the books', async () => {
    const { report } = await setup();
    await report(FIRST, BUST, CANCELLED, { ...status('CANCELLED', '0'), ...askedBefore() });
    expect(await answers()).toEqual(['CANCELLED']);
  });
});

describe('over FIX', () => {
  async function setupLine() {
    const scene = await setup({ reportsFees: true });
    const receive = async (text: string, second: number, asked = { askedAtMs: 0 }) => {
      const fields = `35=8|11=${id}|60=20260314-10:00:0${second}|${text}`;
      const history = await readHistory(journal.pool, id);
      const { filled: quantity, value } = orderStateOf(history);
      const order = { id, orderId: id, history, known: { quantity, value }, name: 'EURUSD', unit: '1' };
      const { reports, fault } = translate(
        new FixMessage(fields.replaceAll('|', '\u0001')),
        { ...order, command: 'NEW_ORDER', isAsked: false },
        dialect.parse({}),
      );
      expect(fault).toBeUndefined();
      await scene.report(...reports.map((report) => ({ id, ...asked, ...report })));
    };
    return { ...scene, receive };
  }

  test.each(['', '|12=1|13=3|479=USD'])(
    'a trade that is entered again is booked, with the fees "%s"',
    async (fees) => {
      const { receive, passGrace } = await setupLine();
      await receive(`150=F|39=1|17=T1|32=4|31=50|14=4${fees}`, 0);
      await receive('150=H|39=0|17=T2|19=T1|14=0', 2);
      await receive(`150=F|39=1|17=T3|32=4|31=50|14=4${fees}`, 0);
      expect(await filled()).toBe('4');
      await receive('150=I|39=1|14=4', 3, askedNow());
      await receive(`150=F|39=2|17=T4|32=6|31=50|14=10${fees}`, 5);
      await passGrace();
      expect([await filled(), await faults()]).toEqual(['10', []]);
    },
  );

  test.each([
    ['calls nobody if the next one agrees', '4', []],
    ['leaves a notice that a check can end', '0', [containing('checkedTotal')]],
  ])('an answer that lags behind a fill %s', async (_, total, notices) => {
    const { receive, pass, passGrace } = await setupLine();
    await receive('150=F|39=1|17=T1|32=4|31=50|14=4', 0);
    await receive('150=I|39=0|14=0', 1, askedNow());
    await pass(2);
    await receive(`150=I|39=1|14=${total}`, 3, askedNow());
    await passGrace();
    expect((await outgoing('SET_ASIDE')).map(({ raw }) => raw)).toEqual(notices);
  });

  test('an answer that a cancel has overtaken is asked for again', async () => {
    const { receive, pass, passGrace } = await setupLine();
    await receive('150=4|39=4|14=0', 2);
    await receive('150=I|39=0|14=0', 1, askedBefore());
    await pass(2);
    await receive('150=I|39=4|14=0', 3, askedNow());
    await passGrace();
    expect([await answers(), await faults()]).toEqual([['CANCELLED'], []]);
  });
});
