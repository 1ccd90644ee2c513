import { executionEvent, type ExecutionEvent } from '../../src/contracts/execution-event';
import { decimalText } from '../../src/domain/decimal';
import { FixMessage } from '../../src/fix/fix-message';
import { translate, type Translation } from '../../src/venues/fix/incoming';
import { readFixSettings } from '../../src/venues/fix/fix-settings';
import { orderStateOf, type IdentifiedCommand } from '../../src/venues/kit';
import { anIdentifiedCommand } from './venue-commands';

const SESSION = { host: 'venue.test', port: 1, senderCompId: 'US', targetCompId: 'VENUE' };
const RESTART = { numbers: 'restart' };
const YESTERDAY = '60=20260313-15:00:00';
const ORDER = anIdentifiedCommand({ timeInForce: 'gtc' });
const REPLACE = anIdentifiedCommand({ timeInForce: 'gtc', command: 'REPLACE', quantity: '20' });
const FOUR = '150=F|39=1|17=X|32=4|31=1.08|14=4';

/** The order after some messages of the venue. The first value of a tag counts, so a text can override those behind it. */
function after(
  texts: readonly string[],
  change: object = {},
  commands: readonly IdentifiedCommand[] = [ORDER],
) {
  const settings = readFixSettings({ ...SESSION, ...change });
  const executions: ExecutionEvent[] = [];
  const history = { commands, executions };
  const { orderId, accountId, clientOrderId, symbol, side } = ORDER;
  const store = ({ id, ...report }: Translation['reports'][number]): void => {
    const own = commands.find((each) => each.id === id)?.attempt ?? 1;
    const { type, executionId = `${type}:${own}`, orderStatus, cumulativeQuantity, ...rest } = report;
    if (
      type === undefined ||
      type === 'STATUS' ||
      executions.some((each) => each.type === type && each.executionId === executionId)
    )
      return;
    const attempt = /^REPLACE|_REJECTED/.test(type) ? own : undefined;
    const order = { source: 'FIX', accountId, clientOrderId, symbol, side };
    executions.push(executionEvent.parse({ ...order, ...rest, type, executionId, attempt }));
  };
  const translations = texts.map((text) => {
    const bytes = Buffer.from(`${text}|35=8|11=${orderId}|52=20260314-09:00:00`.replaceAll('|', '\u0001'));
    const message = new FixMessage(bytes.toString('latin1'));
    const { id, command } = commands.find((each) => each.id === message.get(11)) ?? ORDER;
    const { filled: quantity, value } = orderStateOf(history);
    const order = { id, orderId, history, command, known: { quantity, value } };
    const translation = translate(message, { ...order, isAsked: false, name: symbol, unit: '1' }, settings);
    for (const report of translation.reports) store(report);
    return translation;
  });
  const { filled, status, terms } = orderStateOf(history);
  return {
    ...{ status, filled: decimalText(filled), quantity: terms?.quantity, last: translations.at(-1) },
    fills: executions
      .filter(({ type }) => type === 'FILL')
      .map(({ quantity, price }) => `${quantity} at ${price}`),
    faults: translations.flatMap(({ fault }) => fault ?? []),
  };
}

const oneFault = (text: string): unknown[] => [expect.stringContaining(text)];

describe.each([{ numbers: 'keep' }, RESTART])('with %j', (line) => {
  const TEN = '150=F|39=2|17=A|32=10|31=1.08|14=10';
  const BUST = '150=H|39=0|17=B|19=X|14=0';
  const CORRECT = '150=G|39=1|17=C|19=X|32=3|31=1.07|14=3';

  test.each<[string, string, string[]]>([
    ['a quantity with an exponent', '10', [`32=1.0E1|31=108e-2|14=1.0E1|${TEN}`]],
    ['a trade without a total', '4', ['150=F|39=1|17=X|32=4|31=1.08']],
    ['a trade with zero bytes and an empty field', '4', [`58=a\u0000b|17=X\u0000|37=|${FOUR}`]],
    ["yesterday's trade, resent with today's time", '4', [`${YESTERDAY}|${FOUR}`, `97=Y|${FOUR}`]],
    ['the same without a flag', '4', [`${YESTERDAY}|${FOUR}`, FOUR]],
    ['the same after its bust', '0', [`${YESTERDAY}|${FOUR}`, BUST, `43=Y|${FOUR}`]],
    ['two trades with one id on two days', '8', [`${YESTERDAY}|${FOUR}`, `14=8|${FOUR}`]],
    ['the same if the second one is resent', '8', [`${YESTERDAY}|${FOUR}`, `43=Y|14=8|${FOUR}`]],
    ['one trade in two reports', '10', [`39=7|${TEN}`, `17=A2|${TEN}`]],
    ['a second report behind the next trade', '8', [FOUR, `17=Y|14=8|${FOUR}`, `17=X2|${FOUR}`]],
    ['a closing report without a quantity', '10', [`39=1|${TEN}`, `17=A2|32=0|${TEN}`]],
    ['a new trade like one that was busted', '4', [FOUR, BUST, `17=Y|${FOUR}`]],
    ['a correction that is resent a day later', '3', [FOUR, `${YESTERDAY}|${CORRECT}`, `97=Y|${CORRECT}`]],
    ['a bust of a corrected trade', '0', [FOUR, CORRECT, BUST]],
    ['another spelling of the symbol', '4', [`54=1|55=EUR/USD|${FOUR}`]],
  ])('%s: %s is filled', (_, filled, texts) => {
    expect(after(texts, line)).toMatchObject({ filled, faults: [] });
  });

  test.each<[string, string, string[], string]>([
    ['an unreadable quantity', '0', [`32=four|39=0|${FOUR}`], '32=four'],
    ['an unreadable price', '0', [`31=1,08|${FOUR}`], '31=1,08'],
    ['a negative quantity', '0', [`32=-4|${FOUR}`], '32=-4'],
    ['no type', '0', ['39=1|32=4|31=1.08'], 'no ExecType'],
    ['a trade behind a missing one', '6', [`32=6|${TEN}`], 'has filled 10, but its trades add up to 6'],
    ['two trades with one id on one day', '4', [FOUR, `14=8|${FOUR}`], 'has filled 8'],
    ['a trade that leaves the total as it is', '4', [FOUR, `17=Y|31=1.09|${FOUR}`], 'has stayed at 4'],
    ['a trade that lowers the total', '6', [FOUR, `17=Y|32=2|14=2|${FOUR}`], 'has filled 2'],
    ['a bust with another total', '0', [FOUR, `14=3|${BUST}`], 'has filled 3'],
    ['a higher total at the end of the day', '0', ['150=3|39=3|14=2'], 'has filled 2'],
    [
      'a trade of another order',
      '0',
      [`54=2|55=GBPUSD|${TEN}`],
      'sell GBPUSD, but the order is to buy EURUSD',
    ],
    ['a short sale', '0', [`54=5|${TEN}`], 'sell EURUSD'],
    ['a bust in another symbol', '4', [FOUR, `55=GBPUSD|${BUST}`], 'buy GBPUSD'],
    ['a cancel of another order', '0', ['150=4|39=4|54=2'], 'sell EURUSD'],
    ['a restated quantity', '0', ['150=D|39=0|378=5|38=6'], 'quantity 6 instead of 10'],
    ['a restated price', '0', ['150=D|39=0|378=3|44=1.07'], 'limit price 1.07 instead of 1.0845'],
    ['a replacement that nobody has asked for', '0', ['150=5|39=0|38=12'], 'quantity 12 instead of 10'],
    ['a rounded order', '0', ['150=0|39=0|38=10.0|44=1.084'], 'limit price 1.084'],
    ['an order that is filled too early', '6', [`32=6|14=6|38=6|151=0|${TEN}`], 'filled at 6 of 10'],
  ])('%s: %s is filled, and a person is called', (_, filled, texts, fault) => {
    expect(after(texts, line)).toMatchObject({ status: 'LIVE', filled, faults: oneFault(fault) });
  });

  test('equal trades that arrive in reverse order both count', () => {
    const [first, second] = [`60=20260314-08:00:00|6=1.08|${FOUR}`, `17=Y|14=8|6=1.08|${FOUR}`];
    expect(after([second, first], line).filled).toBe('8');
  });

  test('a spread counts without its legs', () => {
    const trade = '150=F|39=1|32=2|14=2';
    const texts = [
      `442=2|17=L1|31=101.09|55=LEG|${trade}`,
      `442=3|17=S|31=1.08|${trade}`,
      `442=2|17=L2|31=100|${trade}`,
    ];
    expect(after(texts, line)).toMatchObject({ fills: ['2 at 1.08'], faults: [] });
    expect(after([`442=2|${TEN}`], line).last?.reports).toEqual([
      { orderStatus: 'FILLED', cumulativeQuantity: '10' },
    ]);
  });

  test.each<[string, string[], object]>([
    [
      'a second report of a trade',
      [FOUR, `17=X2|${FOUR}`],
      { doubt: expect.stringContaining('17=X2') as string },
    ],
    ['a trade in a notice', ['150=K|39=0|32=4|14=0'], { doubt: expect.stringContaining('150=K') as string }],
    ['an acknowledgement with a total', ['150=0|39=1|14=4'], { reports: [{}, { cumulativeQuantity: '4' }] }],
    [
      'a status with a lower total',
      [FOUR, '150=I|39=0|14=0'],
      { reports: [{ type: 'STATUS', cumulativeQuantity: '0' }] },
    ],
    [
      'a refused status request',
      ['35=j|372=H|380=8|58=throttled'],
      { doubt: expect.stringContaining('trades may be missing: throttled') as string },
    ],
    ['a notice with a lower total', [FOUR, '150=D|14=0'], { reports: [{ cumulativeQuantity: '0' }] }],
    ['a notice that the order is filled', ['150=D|39=2'], { reports: [{ orderStatus: 'FILLED' }] }],
    [
      'a refusal with a total',
      ['35=9|39=1|14=4'],
      { reports: [{ orderStatus: 'LIVE', cumulativeQuantity: '4' }] },
    ],
    ['no pending state', [TEN, '150=6|39=6|14=0'], { reports: [], doubt: undefined }],
    ['no calculation', [TEN, '150=B|39=B|32=10|14=10'], { reports: [], doubt: undefined }],
  ])('the kit gets to check %s', (_, texts, translation) => {
    expect(after(texts, line)).toMatchObject({ last: translation, faults: [] });
  });

  describe('after a trade of 4 and a replacement by 20', () => {
    const NEXT = `11=${REPLACE.id}|38=20|6=1.08`;
    const replaced = (texts: readonly string[], change: object = {}) =>
      after([FOUR, ...texts], { ...line, ...change }, [ORDER, REPLACE]);
    const RECOUNT = `${NEXT}|150=5|39=0|14=0|151=20`;
    const [AGAIN, REST] = [`${NEXT}|17=Y|${FOUR}`, `${NEXT}|17=Z|32=16|14=20|39=2|${FOUR}`];

    test.each([
      ['a confirmation', [RECOUNT, AGAIN, AGAIN, `97=Y|${FOUR}`, REST]],
      ['an acknowledgement', [`150=0|${RECOUNT}`, AGAIN, REST]],
      ['a trade', [AGAIN, REST]],
    ])('all trades count if %s begins the total anew, and a person is called', (_, texts) => {
      expect(replaced(texts)).toMatchObject({ filled: '24', faults: oneFault('from 0 again') });
    });

    test('no id or trade is derived from such totals', () => {
      const { filled, faults, last } = replaced([RECOUNT, AGAIN, `${NEXT}|150=I|39=1|14=9`], {
        tradeIds: 'derived',
      });
      expect([filled, faults.slice(1)]).toEqual(['4', oneFault('not booked')]);
      expect(last).toMatchObject({ reports: [{ type: 'STATUS', cumulativeQuantity: '9' }] });
    });

    test('a total of 0 is only questioned if LeavesQty shows the trade', () => {
      expect(replaced([`151=16|${RECOUNT}`, `14=8|${AGAIN}`])).toMatchObject({ filled: '8', faults: [] });
    });

    const [OLD, NEW] = ['150=4|39=4|14=4', `${NEXT}|150=0|39=0|14=4`];
    test.each([[[OLD, NEW]], [[NEW, OLD]], [[OLD, NEW, OLD, NEW]], [[`11=${REPLACE.id}|${OLD}`, NEW]]])(
      'the order stays open after %j',
      (texts) => {
        expect(replaced(texts)).toMatchObject({ status: 'LIVE', quantity: '20', faults: [] });
      },
    );

    test('a cancel of the new id ends it', () => {
      expect(replaced([OLD, NEW, `${NEXT}|${OLD}`]).status).toBe('CANCELLED');
    });

    test('a cancel of the old id ends it in doubt if the venue cannot be asked', () => {
      expect(replaced([OLD], { statusRequests: false })).toMatchObject({
        status: 'CANCELLED',
        last: { doubt: expect.stringContaining('only to replace it') as string },
      });
    });
  });
});

test.each(['00000000-00:00:00.000', '20260231-10:00:00', '20260314-24:00:60', 'now'])(
  'a report with 60=%s has the time at which it was sent',
  (time) => {
    const executedAt = '2026-03-14T09:00:00Z';
    expect(after([`60=${time}|${FOUR}`]).last?.reports).toMatchObject([
      { executionId: '20260314:X', executedAt },
    ]);
    expect(after([`60=${time}|150=4|39=4`]).last?.reports).toMatchObject([{ type: 'CANCELLED', executedAt }]);
  },
);

test.each(['150=8|39=8|58', '150=4|39=4|355', '35=9|434=1|58', '35=3|58', '35=j|58'])(
  '%s may be UTF-8',
  (text) => {
    expect(after([`${text}=Geçersiz fiyat`]).last?.reports).toMatchObject([{ reason: 'Geçersiz fiyat' }]);
  },
);

test('a text that is not UTF-8 loses only its invalid bytes', () => {
  expect(new FixMessage('58=ungültig').reason).toBe('ung\uFFFDltig');
});

describe('done for day', () => {
  const DAY = ['150=F|39=1|17=X|32=2|31=1.08|14=2', '150=3|39=3|14=2|151=8'];

  test.each([
    [{ timeInForce: 'gtc' }, 'LIVE'],
    [{ timeInForce: 'gtd', expireAt: '2026-03-16T00:00:00Z' }, 'LIVE'],
    [{ timeInForce: 'gtd', expireAt: '2026-03-14T09:00:00Z' }, 'EXPIRED'],
    [{ timeInForce: 'day' }, 'EXPIRED'],
    [{ timeInForce: 'day', quantity: '2' }, 'FILLED'],
  ] as const)('leaves an order with %j %s', (terms, status) => {
    const commands = [anIdentifiedCommand(terms)];
    expect(after(DAY, {}, commands)).toMatchObject({ status, faults: [] });
    expect(after([DAY[0]!, '150=I|39=3|14=2'], {}, commands).last?.reports).toMatchObject([
      { orderStatus: status },
    ]);
  });

  test('is followed by a renewal, and the order can be cancelled', () => {
    const renewed = [...DAY, '150=D|39=1|378=1|38=10|14=2'];
    expect(after(renewed)).toMatchObject({ status: 'LIVE', faults: [] });
    expect(after([...renewed, '150=4|39=4|14=2'])).toMatchObject({ status: 'CANCELLED', filled: '2' });
  });
});

test.each(['150=D|39=4', `39=4|${FOUR}`])('%s ends the order', (text) => {
  expect(after([text])).toMatchObject({ status: 'CANCELLED', faults: [] });
});

test.each(['35=9|434=1|102=1', '35=j|372=F|380=1'])(
  '%s refuses only the cancel of an acknowledged order',
  (text) => {
    const cancel = anIdentifiedCommand({ command: 'CANCEL' });
    const answerAfter = (...earlier: string[]) =>
      after([...earlier, `11=${cancel.id}|${text}`], {}, [ORDER, cancel]).last;
    expect(answerAfter()).toEqual({ reports: [], ask: ORDER.orderId });
    expect(answerAfter('150=0|39=0')?.reports).toMatchObject([{ type: 'CANCEL_REJECTED' }]);
  },
);

describe('after reports were lost', () => {
  const MISSED = '150=I|39=1|14=4|6=1.08';

  test.each([
    ['a status with the new id', '20', `11=${REPLACE.id}|150=I|39=0|38=20`],
    ['a status with the old id', '20', '150=I|39=0|38=20'],
    ['a trade with the new id', '20', `11=${REPLACE.id}|${FOUR}`],
    ['a status with the old terms', '10', `11=${REPLACE.id}|150=I|39=0|38=10`],
    ['a status without terms', '10', '150=I|39=0'],
    ['a pending replacement', '10', `11=${REPLACE.id}|150=I|39=E|38=20`],
  ])('%s shows a quantity of %s', (_, quantity, text) => {
    expect(after([text], RESTART, [ORDER, REPLACE])).toMatchObject({ quantity, faults: [] });
  });

  describe('a replacement that returns to the first terms', () => {
    const BACK = anIdentifiedCommand({ timeInForce: 'gtc', command: 'REPLACE', attempt: 2, quantity: '10' });
    const confirmedBy = (text: string) =>
      after([`11=${REPLACE.id}|150=5|39=0|38=20`, `${text}|38=10`], RESTART, [ORDER, REPLACE, BACK])
        .last?.reports.filter(({ type }) => type === 'REPLACED')
        .map(({ id }) => id);

    test.each(['150=0|39=0|14=0', '150=4|39=4|14=0', '150=I|39=0|14=0', '150=D|39=0|14=0', FOUR])(
      'is not confirmed by the late report %s about the first order',
      (text) => {
        expect(confirmedBy(text)).toEqual([]);
      },
    );

    test('is confirmed by those terms under its own id, or under that of the replacement before', () => {
      for (const { id } of [BACK, REPLACE])
        expect(confirmedBy(`11=${id}|150=I|39=0|14=0`)).toEqual([BACK.id]);
    });
  });

  describe("150=5 under the order's first id", () => {
    const NEXT = anIdentifiedCommand({ timeInForce: 'gtc', command: 'REPLACE', attempt: 2, quantity: '30' });
    const CONFIRMED = `11=${REPLACE.id}|150=5|39=0|38=20`;
    const REFUSED = `35=9|11=${REPLACE.id}|434=2|39=0`;

    test.each<[string, string[], IdentifiedCommand[], string, string[]]>([
      ['the open replacement', [CONFIRMED], [REPLACE, NEXT], '38=30', [NEXT.id]],
      ['the open replacement, if it states no terms', [CONFIRMED], [REPLACE, NEXT], '14=0', [NEXT.id]],
      ['the replacement before, as its late copy', [CONFIRMED], [REPLACE, NEXT], '38=20', [REPLACE.id]],
      ['the first of two open replacements', [], [REPLACE, NEXT], '38=20', [REPLACE.id]],
      ['nothing with the first terms', [], [REPLACE], '38=10', []],
      ['no replacement that the venue has refused', [REFUSED], [REPLACE], '14=0', []],
    ])('confirms %s', (_name, before, replacements, terms, ids) => {
      const { last } = after([...before, `150=5|39=0|${terms}`], RESTART, [ORDER, ...replacements]);
      const confirmations = last?.reports.filter(({ type }) => type === 'REPLACED');
      expect(confirmations).toMatchObject(ids.map((id) => ({ id })));
    });

    describe('after two confirmations', () => {
      const AGAIN = anIdentifiedCommand({
        timeInForce: 'gtc',
        command: 'REPLACE',
        attempt: 3,
        quantity: '20',
      });
      const at = (second: number) => `60=20260314-08:00:0${second}`;
      const BEFORE = [`${CONFIRMED}|${at(1)}`, `38=20|${at(2)}|${FOUR}`, `150=5|39=1|38=30|14=4|${at(3)}`];

      test.each<[string, string, IdentifiedCommand[], string[]]>([
        ['the first confirmation', `150=5|39=0|38=20|${at(1)}`, [AGAIN], []],
        ['the same if no replacement is open', `150=5|39=0|38=20|${at(1)}`, [], []],
        ['a trade between them', `38=20|${at(2)}|${FOUR}`, [AGAIN], []],
        ['the second confirmation without terms', `150=5|39=1|${at(3)}`, [AGAIN], []],
        ['a third confirmation of the same second', `150=5|39=1|38=20|${at(3)}`, [AGAIN], [AGAIN.id]],
        ['a third confirmation without terms', `150=5|39=1|${at(4)}`, [AGAIN], [AGAIN.id]],
      ])('the venue repeats %s', (_name, text, open, ids) => {
        const { last, faults } = after([...BEFORE, `43=Y|${text}`], {}, [ORDER, REPLACE, NEXT, ...open]);
        const confirmations = last?.reports.filter(({ type }) => type === 'REPLACED');
        expect(confirmations).toMatchObject(ids.map((id) => ({ id })));
        expect(faults).toEqual([]);
      });
    });

    test('a late copy from before a trade begins no new count', () => {
      const texts = [CONFIRMED, `38=20|${FOUR}`, '150=5|39=0|38=20|14=0|151=20'];
      expect(after(texts, RESTART, [ORDER, REPLACE, NEXT])).toMatchObject({ filled: '4', faults: [] });
    });
  });

  test('an order is unknown only if the id of its open replacement is unknown, too', () => {
    const answer = (id: string) => after([`11=${id}|150=I|39=8|103=5|14=0`], RESTART, [ORDER, REPLACE]).last;
    expect(answer(ORDER.id)).toEqual({ reports: [], ask: REPLACE.id, isAnswer: true });
    expect(answer(REPLACE.id)?.reports).toMatchObject([{ orderStatus: 'UNKNOWN' }]);
  });

  test.each([
    ['1.0851', '1.08', '1.0749'],
    ['1.085123', '1.1', '1.114877'],
    ['100', '101', '102'],
  ])('5 at %s and an average of %s yield 5 at %s', (price, average, derived) => {
    const texts = [`150=F|39=1|17=X|32=5|31=${price}|14=5`, `150=I|39=2|14=10|6=${average}`];
    expect(after(texts, RESTART)).toMatchObject({ fills: [`5 at ${price}`, `5 at ${derived}`], faults: [] });
  });

  test('the late report of a derived trade changes nothing', () => {
    const texts = [MISSED, `32=1|14=1|${FOUR}`, `17=Y|32=3|${FOUR}`];
    expect(after(texts, RESTART)).toMatchObject({ filled: '4', faults: [] });
  });

  test.each(['150=H|14=0', '20=1|150=1|14=0', '150=G|32=3|31=1.07|14=3'])(
    '%s of a derived trade calls a person',
    (text) => {
      expect(after([MISSED, `${text}|17=B|19=X`], RESTART).faults).toEqual(oneFault('of the trade X'));
    },
  );

  test('nothing is derived for an order whose earlier trades another journal has', () => {
    const commands = [anIdentifiedCommand({ command: 'STATUS_REQUEST' })];
    expect(after([MISSED], RESTART, commands)).toMatchObject({
      filled: '0',
      last: { reports: [{ type: 'STATUS', cumulativeQuantity: '4' }] },
    });
  });
});
