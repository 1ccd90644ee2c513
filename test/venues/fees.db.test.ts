import { movementEvent } from '../../src/contracts/movement-event';
import { setAsideReport } from '../../src/contracts/set-aside-report';
import { decimal, ZERO } from '../../src/domain/decimal';
import { FixMessage } from '../../src/fix/fix-message';
import { silentLogger } from '../../src/platform/logger';
import { dialect } from '../../src/venues/fix/dialect';
import { translate } from '../../src/venues/fix/incoming';
import { orderStateOf, type VenueReport } from '../../src/venues/kit';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import { readHistory, readOutgoing } from '../../src/venues/kit/journal';
import { storeCommands } from '../../src/venues/kit/journal-commands';
import { openJournal, type OpenJournal } from '../../src/venues/kit/open-journal';
import { ReportWriter } from '../../src/venues/kit/report-writer';
import { withCommission } from '../../src/venues/simulated/commission';
import { createEmptyDatabase, type TestDatabase } from '../support/test-database';
import { anIdentifiedCommand } from '../support/venue-commands';
import { permutations } from '../support/permutations';

let database: TestDatabase;
let journal: OpenJournal;
let writer: ReportWriter;
const { id } = anIdentifiedCommand();

beforeAll(async () => {
  database = await createEmptyDatabase();
  journal = await openJournal(
    { databaseUrl: database.url, schema: 'venue', onFatal: () => undefined },
    silentLogger(),
  );
  writer = aWriter({ reportsFees: true });
});
function aWriter(options: object): ReportWriter {
  const parts = { publisher: { wake: jest.fn() }, sender: { resend: jest.fn(), lastSentAtMs: () => 0 } };
  const declared = declarationsOf({ source: 'TEST', ...options });
  return new ReportWriter({ pool: journal.pool, declared, ...parts }, silentLogger());
}
const storeOrder = () =>
  storeCommands(
    journal.lock,
    [anIdentifiedCommand(), anIdentifiedCommand({ command: 'STATUS_REQUEST' })].map((command) => ({
      command,
      state: 'sent',
      isForeign: false,
    })),
  );
async function resetJournal(): Promise<void> {
  await journal.pool.query(
    'delete from reports; delete from orders; delete from outgoing; delete from outgoing_movements',
  );
  await storeOrder();
}
beforeEach(resetJournal);
afterAll(async () => {
  await writer.stop();
  await journal.close();
  await database.drop();
});

/** Each queued movement as `id revision amount currency`, or its fault. */
async function queued(): Promise<string[]> {
  return (await readOutgoing(journal.pool, 'movements', 100)).map(({ event }) => {
    if ('fault' in event) return setAsideReport.parse(event).fault;
    const { movementId, revision, amount, currency } = movementEvent.parse(event);
    return `${movementId.replace('20260314:', '').replace(id, 'order')} ${revision} ${amount} ${currency}`;
  });
}
/** The sum of the last revision of each queued fee. */
async function booked(): Promise<string> {
  const fees = (await queued()).map((line) => line.split(' '));
  const amounts = new Map(fees.map(([movementId, , amount = '']) => [movementId, decimal(amount)]));
  return [...amounts.values()].reduce((sum, amount) => sum.plus(amount), ZERO).toFixed();
}
const filled = async () => orderStateOf(await readHistory(journal.pool, id)).filled.toFixed();
const oneWith = (text: string): unknown[] => [expect.stringContaining(text)];

describe('the kit', () => {
  const FILL = { id, type: 'FILL', executionId: 'X', quantity: '4', price: '50' } as const;
  const CORRECT = { ...FILL, type: 'CORRECT', executionId: 'C', refExecutionId: 'X', quantity: '3' } as const;
  const BUST = { id, type: 'BUST', executionId: 'B', refExecutionId: 'C' } as const;
  const FEE = { currency: 'USD', amount: '-1' };
  const charged = (...fees: object[]) => ({ ...FILL, fees: fees.map((fee) => ({ ...FEE, ...fee })) });

  test('publishes the fee of a resent fill once, and again for a status request', async () => {
    for (const report of [FILL, charged({}), charged({ amount: '-1.0' })]) await writer.write([report]);
    expect(await queued()).toEqual(['X:commission 1 -1 USD']);
    expect(await readOutgoing(journal.pool, 'executions', 100)).toHaveLength(1);
    await writer.write([{ id, type: 'STATUS', orderStatus: 'LIVE' }]);
    expect(await queued()).toEqual(['X:commission 1 -1 USD', 'X:commission 1 -1 USD']);
  });

  test(`books no fee from a venue's own field that a released adapter passes on`, async () => {
    const released = aWriter({});
    await released.write([charged({ amount: '1' })]);
    await released.stop();
    expect([await queued(), await filled()]).toEqual([[], '4']);
  });

  test('passes on a changed fee with the revision that the adapter gives', async () => {
    await writer.write([
      charged({}, { currency: 'BNB' }),
      charged({ amount: '-2' }),
      charged({ revision: 2 }),
    ]);
    expect(await queued()).toEqual([
      'X:commission 1 -1 USD',
      'X:commission#2 1 -1 BNB',
      'X:commission 1 -2 USD',
      'X:commission 2 -1 USD',
    ]);
  });

  test('revises a fee with each amendment, and not with their late copies', async () => {
    for (const report of [FILL, CORRECT, BUST, CORRECT, FILL])
      await writer.write([withCommission(report, { rate: '0.005', currency: 'USD' })]);
    expect(await queued()).toEqual([
      'X:commission 1 -0.02 USD',
      'X:commission 2 -0.015 USD',
      'X:commission 3 0 USD',
    ]);
  });

  const total = (amount: string) => ({ orderFees: [{ ...FEE, amount }] });
  const FIRST = { ...FILL, cumulativeQuantity: '4', ...total('-1') };
  const SECOND = { ...FILL, executionId: 'Y', cumulativeQuantity: '8', ...total('-2') };

  test.each<[string, VenueReport[], string[]]>([
    ['a copy of an earlier fill', [FIRST, SECOND, FIRST], ['1 -1', '2 -2']],
    ['a copy of the last fill', [FIRST, { id, ...total('-3') }, FIRST], ['1 -1', '2 -3']],
    ['a fill that was overtaken', [SECOND, FIRST], ['1 -2']],
  ])("the order's total in %s takes no fee back", async (_, reports, revisions) => {
    for (const report of reports) await writer.write([report]);
    expect(await queued()).toEqual(revisions.map((each) => `order:commission+rest ${each} USD`));
  });

  test('books the first total in a repeated fill, and compares it only with the fills up to that one', async () => {
    const [first, second] = [charged({}), { ...charged({}), executionId: 'Y' }];
    for (const report of [first, second, { ...first, ...total('-1') }, { ...second, ...total('-2.5') }])
      await writer.write([report]);
    expect((await queued()).slice(2)).toEqual(['order:commission+rest 1 -0.5 USD']);
  });

  test("takes a fee that a fill states late out of the order's total, but not that of a later fill", async () => {
    const later = { ...charged({}), executionId: 'Y' };
    for (const report of [FILL, { id, ...total('-3') }, later, charged({}), charged({})])
      await writer.write([report]);
    expect(await queued()).toEqual([
      'order:commission+rest 1 -3 USD',
      'Y:commission 1 -1 USD',
      'X:commission 1 -1 USD',
      'order:commission+rest 2 -2 USD',
    ]);
  });

  const X = { ...charged({}), cumulativeQuantity: '4' };
  const Y = { ...charged({ amount: '-2' }), executionId: 'Y', cumulativeQuantity: '8' };
  const Z = { ...charged({ amount: '-4' }), executionId: 'Z', quantity: '2', cumulativeQuantity: '10' };
  const totalAt = (cumulativeQuantity: string, amount: string) => ({
    id,
    cumulativeQuantity,
    ...total(amount),
  });
  const unnumbered = (fill: VenueReport) => ({ ...fill, cumulativeQuantity: undefined });

  test.each<[string, VenueReport[], string]>([
    ['a total, its fills and a later fill', [totalAt('8', '-3.5'), X, Y, Z], '-7.5'],
    ['two totals and their fills', [totalAt('4', '-1.25'), totalAt('8', '-3.5'), X, Y], '-3.5'],
    ['a total in a status', [{ ...totalAt('8', '-3.5'), type: 'STATUS', orderStatus: 'LIVE' }, X, Y], '-3.5'],
    ['a total in a cancellation', [{ ...totalAt('8', '-3.5'), type: 'CANCELLED' }, X, Y], '-3.5'],
    ['a total in a fill', [{ ...Y, ...total('-3.5') }, X, Z], '-7.5'],
    ['a total in a repeated fill', [{ ...X, ...total('-1.5') }, X, Y], '-3.5'],
    ['a total that equals the fee of its first fill', [totalAt('8', '-1'), X, Y], '-1'],
    ["the last fill's total and the final one", [FIRST, totalAt('4', '-3')], '-3'],
    [
      'a total and all fills without a filled total',
      [totalAt('8', '-3.5'), ...[X, Y].map(unnumbered)],
      '-3.5',
    ],
  ])('books the same fees in any order of arrival for %s', async (_, reports, expected) => {
    const sums = new Set<string>();
    for (const arrivals of permutations(reports)) {
      await resetJournal();
      for (const report of arrivals) await writer.write([report]);
      sums.add(await booked());
    }
    expect([...sums]).toEqual([expected]);
  });

  test.each<[string, VenueReport[], string]>([
    ['covers fills that follow it in the same batch', [totalAt('8', '-3.5'), Y, X, Z], '-7.5'],
    ['without a filled total covers a fill that was overtaken', [Y, { id, ...total('-3.5') }, X, Z], '-7.5'],
    [
      'after a bust covers the fill that it overtakes',
      [X, { ...BUST, refExecutionId: 'X' }, totalAt('4', '-3.5'), { ...Y, cumulativeQuantity: '4' }],
      '-3.5',
    ],
    [
      'after a bust replaces a late one from before it',
      [X, Y, { ...BUST, refExecutionId: 'Y' }, totalAt('8', '-3.5'), totalAt('4', '-3.25')],
      '-3.25',
    ],
    [
      'from before a correction is ignored',
      [X, { ...charged({ amount: '-2' }), ...CORRECT, quantity: '5' }, totalAt('4', '-1')],
      '-2',
    ],
  ])('a total %s', async (_, reports, expected) => {
    await writer.write(reports);
    expect(await booked()).toBe(expected);
  });

  test.each<[string, object]>([
    ['fees.0: amount must be a decimal string', charged({ amount: -1 })],
    ['fees.0: amount must', charged({ amount: 1n })],
    ['fees.0: currency must', charged({ currency: 'U\0' })],
    ['fees.0: currency must', { fees: [null] }],
    ['fees must be a list', { fees: FEE }],
    [':commission 1 -1 USD', { ...charged({}), executionId: 'x'.repeat(256) }],
  ])('publishes a fill and "%s"', async (text, change) => {
    await writer.write([{ ...FILL, ...change }]);
    expect([await filled(), await queued()]).toEqual(['4', oneWith(text)]);
  });

  test('keeps the fees of a fill with it while that is set aside', async () => {
    await writer.write([{ ...charged({}), price: 'high' }]);
    await journal.pool.query('delete from orders');
    await writer.write([charged({})]);
    expect(await queued()).toEqual([]);
    await storeOrder();
    await writer.claim([id]);
    expect(await queued()).toEqual(['X:commission 1 -1 USD']);
  });

  test('publishes financing and dividends', async () => {
    const swap = { ...FEE, accountId: 'acme', kind: 'FINANCING', movementId: 'S' } as const;
    await writer.writeMovements([
      swap,
      { ...swap, accountId: '\0' },
      { ...swap, kind: 'DIVIDEND', amount: '7', revision: 2 },
    ]);
    expect(await queued()).toEqual(['S 1 -1 USD', ...oneWith('accountId must'), 'S 2 7 USD']);
  });
});

describe('over FIX', () => {
  const FILL = '150=F|39=1|17=X|32=4|31=50|14=4|6=50';
  const PAID = `12=1|13=3|479=USD|${FILL}`;

  /** The first value of a tag counts. */
  async function receive(
    texts: readonly string[],
    { unit = '1', ...settings }: Record<string, unknown> = {},
  ): Promise<string[]> {
    for (const text of texts) {
      const message = new FixMessage(`35=8|11=${id}|52=20260314-09:00:00|${text}`.replaceAll('|', '\u0001'));
      const history = await readHistory(journal.pool, id);
      const { filled: quantity, value } = orderStateOf(history);
      const order = {
        id,
        orderId: id,
        history,
        known: { quantity, value },
        name: 'EURUSD',
        unit: String(unit),
      };
      const { reports } = translate(
        message,
        { ...order, command: 'NEW_ORDER', isAsked: false },
        dialect.parse(settings),
      );
      await writer.write(reports.map((report): VenueReport => ({ id, ...report })));
    }
    return queued();
  }

  test.each([
    ['12=1.5', '1 -1.5 USD'],
    ['12=-0.6|13=3|479=BNB', '1 0.6 BNB'],
    ['12=0.005|13=1', '1 -0.02 USD'],
    ['12=.05|13=2', '1 -10 USD'],
    ['12=.05|13=2|167=FUT|231=100', '1 -1000 USD'],
    ['12=.05|13=2|423=1', '1 -0.1 USD'],
    ['12=.05|13=2|55=EUR/USD|15=EUR', '1 -0.2 EUR'],
    ['12=.05|13=2|55=EUR/USD|15=EUR|479=USD', '1 -10 USD'],
    ['12=0.25|13=6|167=FUT|231=50', '1 -50 USD'],
    ['12=0.25|13=6|423=1|231=1000', '1 -10 USD'],
    ['12=2|13=7', '1 -0.04 USD'],
    ['12=0.85|13=8|231=50', '1 -3.4 USD'],
    ['12=0|13=4', '1 0 USD'],
    ...['4', '5', '6', 'Z', '2|479=JPY', '2|423=9', '2|167=FUT'].map((type) => [
      `12=.05|13=${type}`,
      'no amount in',
    ]),
    ['12=1,5', "can't be read"],
    ['136=1', 'NoMiscFees (136) 1 with 0'],
  ])('4 at 50 USD with %s is filled, and gives "%s"', async (fields, text) => {
    expect([await receive([`${FILL}|${fields}|15=USD`]), await filled()]).toEqual([oneWith(text), '4']);
  });

  test('each of the MiscFees has its own basis and currency', async () => {
    const group = '136=3|137=0.1|138=EUR|139=4|137=0.01|139=4|891=1|137=0.005|139=5|891=2';
    expect(await receive([`${group}|15=USD|${PAID}`])).toEqual([
      'X:commission 1 -1 USD',
      'X:misc-4 1 -0.1 EUR',
      'X:misc-4#2 1 -0.04 USD',
      'X:misc-5 1 -1 USD',
    ]);
  });

  test.each<[string, Record<string, unknown>, unknown[]]>([
    ['12=1', {}, oneWith('set feeCurrency')],
    ['12=0|136=0', {}, []],
    ['12=1|15=EUR', { feeCurrency: 'GBP' }, ['X:commission 1 -1 GBP']],
    ['12=1|15=USD', { fees: false }, []],
    ['12=3|13=1|15=USD', { unit: '2' }, ['X:commission 1 -12 USD']],
    ['12=.01|13=2|15=USD', { unit: '2' }, ['X:commission 1 -4 USD']],
  ])('%s with the settings %j', async (fields, settings, expected) => {
    expect(await receive([`${fields}|${FILL}`], settings)).toEqual(expected);
  });

  test.each<[string, string[], unknown[]]>([
    ['copies, acknowledgements and statuses', ['43=Y', '17=X2', '150=0|12=9', '150=4|39=4|12=9'], []],
    ['a correction', ['150=G|17=C|19=X|12=0.35', '43=Y'], ['X:commission 2 -0.35 USD']],
    ['a bust that repeats it', ['150=H|17=B|19=X|14=0'], []],
    ['a bust with zero', ['150=H|17=B|19=X|14=0|12=0'], ['X:commission 2 0 USD']],
    ['a bust with its opposite', ['150=H|17=B|19=X|14=0|12=-1'], oneWith('may be a refund')],
    ['an equal and an outdated total', ['150=B', '150=B|14=2|12=0.5'], []],
    [
      'higher totals',
      ['150=B|12=2.5', '150=B|12=2.5', '150=B|12=2'],
      ['order:commission+rest 1 -1.5 USD', 'order:commission+rest 2 -1 USD'],
    ],
    ['a commission without a trade', ['17=Y|32=0'], oneWith('fees belong on')],
  ])('a commission followed by %s', async (_, changes, expected) => {
    expect(await receive([PAID, ...changes.map((change) => `${change}|${PAID}`)])).toEqual([
      'X:commission 1 -1 USD',
      ...expected,
    ]);
  });

  test.each([FILL, `12=0|${PAID}`])(
    'a correction of %s does not charge a "calculated" commission again',
    async (fill) => {
      const queue = await receive([fill, `150=B|${PAID}`, `150=G|17=C|19=X|31=51|6=51|${PAID}`]);
      expect(queue.slice(-3)).toEqual([
        'order:commission+rest 1 -1 USD',
        'X:commission 2 -1 USD',
        'order:commission+rest 2 0 USD',
      ]);
    },
  );

  test('a trade that was derived from a total gets the commission of its late report', async () => {
    expect(await receive([`150=I|${PAID}`, PAID], { numbers: 'restart' })).toEqual([
      'order:4:commission 1 -1 USD',
    ]);
    expect(await filled()).toBe('4');
  });
});
