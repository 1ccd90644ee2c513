import { FixMessage } from '../../src/fix/fix-message';
import { dialect } from '../../src/venues/fix/dialect';
import { translate } from '../../src/venues/fix/incoming';
import { orderStateOf, type VenueReport } from '../../src/venues/kit';
import { readHistory } from '../../src/venues/kit/journal';
import { booked, filled, id, journal, oneWith, queued, resetJournal, writer } from './fee-journal';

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
        name: message.get(55) ?? 'EURUSD',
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

  const UNCLEAR = 'no amount in';
  const termsOf = (quoteCurrency: string, multiplier?: string, baseCurrency = 'ACME') => ({
    baseCurrency,
    quoteCurrency,
    ...(multiplier === undefined ? {} : { multiplier }),
  });
  const BOND = '32=100000|31=99|15=USD';

  test.each<[string, string, ReturnType<typeof termsOf>?]>([
    ['32=10|31=4000|15=GBP', ' -0.4 GBP', termsOf('GBP', '0.01')],
    ['32=10|31=4000|15=GBP|231=1', ' -0.4 GBP', termsOf('GBP', '0.01')],
    ['32=10|31=4000|15=GBX', ' -40 GBX', termsOf('GBP', '0.01')],
    ['32=10|31=4|15=USD', ' -4 USD', termsOf('USD', '100')],
    ['32=10|31=4|15=USD|167=OPT', ' -4 USD', termsOf('USD', '100')],
    ['32=10|31=4|15=USD|231=100', ' -4 USD', termsOf('USD')],
    ['32=10|31=4|15=USD|231=10', UNCLEAR, termsOf('USD', '100')],
    ['32=10|31=4|15=USD|854=1', UNCLEAR],
    ['32=1000|31=3.5|15=EUR|55=EUROB.AT|167=CS', ' -3.5 EUR'],
    ['32=100|31=20|15=EUR|55=EURN.BR', ' -2 EUR'],
    ['32=100|31=20|15=EUR|55=EURONAV', UNCLEAR],
    ['32=100|31=20|15=EUR|55=EURONAV', ' -2 EUR', termsOf('EUR')],
    ['32=100|31=20|15=EUR|55=ACMEUSD|479=USD|167=CS', UNCLEAR],
    ['32=100|31=20|15=EUR|55=EURUSD', ' -0.1 EUR'],
    ['32=100|31=20|15=EUR|55=EURUSD.m', ' -0.1 EUR'],
    ['32=100|31=20|15=SOL|55=SOLUSDT', ' -0.1 SOL'],
    ['32=100|31=20|15=PEPE|55=PEPEUSDT|479=USDT', ' -2 USDT'],
    ['32=100|31=20|15=EUR|55=4001|167=FOR', UNCLEAR],
    ['32=100|31=20|15=EUR|55=4001', ' -0.1 EUR', termsOf('USD', undefined, 'EUR')],
    [`${BOND}|423=1|231=1000|854=0`, ' -99 USD'],
    [`${BOND}|423=1|231=1000`, UNCLEAR],
    [`${BOND}|423=1|231=1000`, ' -99 USD', termsOf('USD', '0.01')],
    [`32=100|${BOND}|423=1|854=1|231=1000`, ' -99 USD'],
    [`32=100|${BOND}|423=1|854=1`, UNCLEAR],
    [`32=100|${BOND}|423=1|854=1`, ' -99 USD', termsOf('USD', '10')],
    [`${BOND}|167=CORP`, UNCLEAR],
    [`${BOND}|167=CORP`, ' -99 USD', termsOf('USD', '0.01')],
  ])('0.1 %% of %s gives "%s"', async (...[fields, text, terms]) => {
    await resetJournal(terms === undefined ? {} : { terms });
    expect(await receive([`150=F|39=1|17=X|12=0.001|13=2|${fields}`])).toEqual(oneWith(text));
  });

  test.each<[string, string[], string]>([
    [
      'a bust with zero after "calculated"',
      [FILL, `150=B|12=10|${PAID}`, `150=H|17=B|19=X|14=0|12=0|${PAID}`],
      '0',
    ],
    ['a bust with a zero that has no currency', [PAID, '150=H|17=B|19=X|14=0|12=0'], '0'],
    ['a "calculated" that the next fill overtakes', [FILL, `17=Y|14=8|${PAID}`, `150=B|12=3|${PAID}`], '-4'],
    [
      'a correction that overtakes the one that it corrects',
      [PAID, `150=G|17=C2|19=C1|32=2|14=2|12=0.5|${PAID}`, `150=G|17=C1|19=X|32=3|14=3|12=0.75|${PAID}`],
      '-0.5',
    ],
  ])('books %s', async (_, messages, expected) => {
    await resetJournal({ terms: termsOf('USD') });
    await receive(messages);
    expect(await booked()).toBe(expected);
  });

  test('the correction of a trade with a derived id adds no fee', async () => {
    await receive([PAID, `150=G|17=C|19=X|31=51|${PAID}`], { tradeIds: 'derived' });
    expect(await booked()).toBe('-1');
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
