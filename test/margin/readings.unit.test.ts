import { priceAtDayEnd } from '../../src/domain/margin/readings';
import { Tape } from './tape';

const NARROW = { low: '100', high: '100', lowMid: '100', highMid: '100' };
const CLOSED = { isClosed: true };
const HALTED = { isHalted: true };

/** It has traded at 100 for 15 s, up to 15:59:45. */
const trading = () => new Tape().read(...Array<string>(15).fill('100'));

describe('a symbol that trades', () => {
  test.each([
    ['90', { low: '90', lowMid: '90' }],
    ['110', { high: '110', highMid: '110' }],
    ['-37', { low: '-37', lowMid: '-37' }],
    ['80/100', { low: '80', lowMid: '90' }],
  ])('has a lone tick at %s in its band for two readings, and never as its price', (tick, band) => {
    const tape = trading();
    expect(tape.read(tick).price).toMatchObject({ ...NARROW, ...band, price: '100' });
    expect(tape.read('100').price).toMatchObject({ ...NARROW, ...band, price: '100' });
    expect(tape.read('100').price).toMatchObject({
      ...NARROW,
      price: '100',
      isGood: true,
      isDoubtful: false,
      isKept: false,
    });
  });

  test.each([
    ['90', '90'],
    ['0.1/0.2', '0.15'],
    ['-3.8/-3.6', '-3.7'],
    ['1e-8/3e-8', '0.00000002'],
  ])('follows a gap to %s with the second reading', (quote, price) => {
    expect(trading().read(quote, quote).price).toMatchObject({ price, lowMid: price, highMid: price });
  });

  test('counts a tick that only heartbeats follow once it is over two seconds old', () => {
    const tape = trading();
    expect([0, 1_000, 2_000, 3_000].map((ageMs) => tape.aged('90', ageMs).price?.price)).toEqual([
      '100',
      '100',
      '100',
      '90',
    ]);
  });

  test.each([
    [501, '100'],
    [500, '90'],
  ])('takes ticks within half a second for one: the second is %s ms old', (ageMs, price) => {
    expect(trading().read('90').aged('90', ageMs).price?.price).toBe(price);
  });

  test('has a good price on a slow feed only while the gate is open, and follows with the next tick', () => {
    const tape = trading().read('90').aged('90', 1_000).read(null, null);
    expect(tape.price).toMatchObject({ price: '100', isGood: false, isKept: true });
    expect(tape.read('91').price).toMatchObject({ price: '91', low: '90', high: '91', isGood: true });
  });

  test('is doubtful with one reading, and with the earlier of two that differ', () => {
    const tape = new Tape().read('100').aged('100', 1_000);
    expect(tape.price).toMatchObject({ price: '100', isGood: true, isDoubtful: true });
    expect(tape.read('90').price).toMatchObject({ price: '100', low: '90', isDoubtful: true });
    expect(tape.read('91').price).toMatchObject({ price: '91', isDoubtful: false });
  });

  test('drops the readings that are in the future', () => {
    expect(trading().wait(-3_600).read('90').price).toMatchObject({
      price: '90',
      high: '90',
      isDoubtful: true,
    });
  });
});

describe('a closed market', () => {
  test.each(['90', '110'])('keeps the median of its last minute after two readings at %s', (last) => {
    const tape = trading().read(last, last).set(CLOSED).read(last, null).wait(200_000).read(last, last);
    expect(tape.price).toMatchObject({
      ...NARROW,
      price: '100',
      source: 'close',
      isGood: true,
      isDoubtful: false,
      isKept: true,
    });
  });

  test.each([
    [['90'], true],
    [['90', '100'], true],
    [['90', '90'], false],
  ])('whose last minute had only %j is doubtful: %s', (quotes, isDoubtful) => {
    const tape = trading()
      .wait(120)
      .read(...quotes)
      .wait(20)
      .set(CLOSED)
      .read('100', '100');
    expect(tape.price).toMatchObject({ price: '90', isGood: true, isDoubtful });
  });

  test.each([
    [90, { source: 'close', isGood: true, isDoubtful: false }],
    [3_500, { source: 'close', isGood: true, isDoubtful: false }],
    [3_700, { source: 'feed', isGood: false }],
  ])('whose feed has ended %d s before falls back on its last hour', (seconds, price) => {
    const tape = trading().wait(seconds).read(null).set(CLOSED).read(null).wait(200_000).read(null);
    expect(tape.price).toMatchObject({ ...NARROW, price: '100', ...price });
  });

  test('whose feed has died in a fall keeps its last reading in the band', () => {
    const tape = trading().read('90', '80').wait(600).read(null).set(CLOSED).read(null, null);
    expect(tape.price).toMatchObject({ price: '100', lowMid: '80', highMid: '100', isGood: true });
  });

  test('takes no price from its last hour after a jump, a halt or a single reading', () => {
    const jumped = trading();
    jumped.maxJump = { percent: '5', doubtMs: 300_000 };
    const halted = trading().set(HALTED).read(null).set({ isHalted: false });
    for (const tape of [jumped.read('100', '80', '80'), halted, new Tape().read('100')])
      expect(tape.wait(600).read(null).set(CLOSED).read(null, null).price?.isGood).toBe(false);
  });

  test('takes the median of later quotes if its last minute had none', () => {
    const tape = trading().wait(120).read(null).set(CLOSED).read(null);
    expect(tape.read('95').price).toMatchObject({ price: '95', isGood: true, isDoubtful: true });
    tape.read('95', '95', '50', '50', null);
    expect(tape.price).toMatchObject({
      price: '95',
      low: '95',
      source: 'afterHours',
      isGood: true,
      isDoubtful: false,
    });
  });

  test('keeps its price if sampling stopped in the last minute, but not if a session was missed', () => {
    const tape = trading().wait(7_200).set(CLOSED).read(null);
    expect(tape.price?.isGood).toBe(true);
    tape.wait(86_400).set({ openMs: tape.symbol.nowMs - 30_000_000 });
    expect(tape.read(null, null).price?.isGood).toBe(false);
  });

  test('needs two readings after it has opened', () => {
    const tape = trading().set(CLOSED).read(null).set({ isClosed: false });
    expect(tape.read(null).price?.isGood).toBe(false);
    expect(tape.read('90').price).toMatchObject({ price: '100', low: '90', high: '100', isKept: true });
    expect(tape.read('90').price).toMatchObject({ price: '90', high: '90', isKept: false });
  });
});

describe('a halted symbol', () => {
  test.each([
    ['1000', { high: '1000', highMid: '1000' }],
    ['10', { low: '10', lowMid: '10' }],
  ])('keeps its price, and its band spans the quote of %s', (quote, band) => {
    for (const tape of [trading(), trading().set(CLOSED).read(null)]) {
      tape.set(HALTED).read(quote, quote, quote);
      expect(tape.price).toMatchObject({
        ...NARROW,
        ...band,
        price: '100',
        isGood: true,
        isDoubtful: true,
        isKept: true,
      });
      expect(tape.read(null).price).toMatchObject({ ...NARROW, isGood: tape.symbol.isClosed });
    }
  });

  test.each([
    ['10', true],
    [null, false],
  ])('has a good price after the close if its last minute had a quote: %s', (quote, isGood) => {
    const tape = trading().set(HALTED).wait(600).read(quote).set(CLOSED).read(null);
    expect(tape.price).toMatchObject({ price: '100', isGood });
    expect(tape.set({ isHalted: false }).read(null).price?.isGood).toBe(false);
  });

  test.each([
    ['1000', { high: '1000', highMid: '1000' }],
    ['10', { low: '10', lowMid: '10' }],
  ])('keeps the last quote of the session, %s, in its band overnight', (quote, band) => {
    const tape = trading().set(HALTED).wait(600).read(quote, null).set(CLOSED).read(null, null);
    expect(tape.price).toMatchObject({ ...NARROW, ...band, price: '100', isGood: true });
    expect(tape.read('100').price).toMatchObject(band);
    expect(tape.give('100').price).toMatchObject(NARROW);
  });

  test('waits for the open after a split, also if the halt ends at night', () => {
    const tape = new Tape().set({ ...HALTED, awaitsOpen: true }).read('100');
    expect(tape.set({ ...CLOSED, isHalted: false }).read('100').price).toBeUndefined();
    expect(tape.set({ isClosed: false }).read('10').price?.price).toBe('10');
  });
});

describe("an operator's price", () => {
  const GIVEN = {
    price: '70',
    low: '70',
    high: '70',
    source: 'operator',
    isGood: true,
    isDoubtful: false,
    isKept: true,
  };

  test.each([CLOSED, HALTED])('stays whatever the gate says: %j', (state) => {
    expect(trading().set(state).give('70').wait(9_000).read(null, '90', '90').price).toMatchObject(GIVEN);
  });

  test('is outvoted by two readings', () => {
    const tape = trading().give('70').read(null);
    expect(tape.price).toMatchObject(GIVEN);
    expect(tape.read('90').price).toMatchObject({ ...GIVEN, high: '90' });
    expect(tape.read('91').price).toMatchObject({ price: '90', source: 'feed', isKept: false });
    expect(tape.read(null).price?.isGood).toBe(false);
  });
});

describe('the price at the end of a trading day', () => {
  const at = (time: string) => Date.parse(`2026-03-10T${time}Z`);
  const open = { openMs: at('16:00') };
  const resumed = () => trading().set(HALTED).read('10').set({ isHalted: false });
  const wide = (seconds: number, tape = trading()) => tape.read(...Array<string>(seconds).fill('92/100'));
  const widening = () => trading().read('99.8/100', '99.5/100', '99/100', '98/100', '96/100');

  test.each([
    ['is the median of 15 readings', trading().read('90', '90').set(open), '16:00', '100 feed'],
    ['can be from its last hour', trading().set(open), '16:59', '100 feed'],
    ['is missing without a reading in that hour', trading().set(open), '17:00', undefined],
    ['is that of a closed market', trading().set(CLOSED).read('90'), '21:00', '100 close'],
    ['is that of a close right after the last sample', trading(), '21:00', '100 close'],
    [
      'is not that from before a missed session',
      trading().set(CLOSED).read(null).set(open),
      '21:00',
      undefined,
    ],
    ['is missing in a halt', trading().set(HALTED).read('10'), '16:00', undefined],
    ["is an operator's in a halt", trading().set(HALTED).give('70').read('10'), '16:00', '70 operator'],
    ['is not from before a halt', resumed().read('10', '10').set(open), '16:00', '10 feed'],
    ['is no close from before a halt', resumed().set(CLOSED).read(null), '21:00', undefined],
    ['is the close after a halt', resumed().read('10', '10').set(CLOSED).read(null), '21:00', '10 close'],
    ['is not a single reading', resumed().read('10').set(open), '16:00', undefined],
    ['is the last narrow one at an unusual spread', wide(30).set(open), '16:01', '100 feed'],
    ['is the last narrow one before a wide close', wide(12).set(CLOSED).read(null), '21:00', '100 feed'],
    [
      'is the mid if both sides have left the last narrow one',
      trading()
        .read(...Array<string>(12).fill('89.7/90.3'))
        .set(open),
      '16:00',
      '90 feed',
    ],
    [
      'is the close if both sides have left the last narrow one',
      trading()
        .read(...Array<string>(12).fill('109/111'))
        .set(CLOSED)
        .read(null),
      '21:00',
      '110 close',
    ],
    ['is missing if the last narrow one is over an hour old', wide(30).set(open), '17:00', undefined],
    ['is the mid of a spread that is always wide', wide(15, new Tape()).set(open), '16:00', '96 feed'],
    ['is the mid of a spread that has become usual', wide(4_500).set(open), '17:15', '96 feed'],
    [
      'is not moved by a spread that widens step by step',
      wide(12, widening()).set(open),
      '16:01',
      '100 feed',
    ],
    ["is an operator's", trading().give('70').wait(7_200).read('90'), '18:00', '70 operator'],
  ])('%s', (_, tape, end, expected) => {
    const found = priceAtDayEnd(tape.symbol, at(end));
    expect(found && `${found.price} ${found.source}`).toBe(expected);
  });
});

describe('with a largest jump of 5 % and a doubt of a minute', () => {
  const limited = (tape = trading()) => Object.assign(tape, { maxJump: { percent: '5', doubtMs: 60_000 } });
  const jumped = () => limited().read('90', '90');
  const DOUBTFUL = { isDoubtful: true };
  const CERTAIN = { isDoubtful: false };

  test.each([
    [['95', '95'], CERTAIN],
    [['10', '100'], CERTAIN],
    [['94', '94'], { ...DOUBTFUL, price: '94', low: '94', high: '100' }],
    [['106', '106'], { ...DOUBTFUL, low: '100', high: '106' }],
    [['10', '10', '96', '96'], { ...CERTAIN, price: '96', high: '96' }],
  ])('the quotes %j after 100 give %j', (quotes, price) => {
    expect(limited().read(...quotes).price).toMatchObject(price);
  });

  test.each(['90', '50', null])('the minute runs from the first jump, also if %s follows', (next) => {
    const tape = jumped().read(next, next).wait(55).read('80', '80', '80', '80');
    expect(tape.price).toMatchObject(DOUBTFUL);
    expect(tape.read('80').price).toMatchObject({ ...CERTAIN, high: '80' });
  });

  test('a jump after a return has a minute of its own', () => {
    const tape = jumped().read('100', '100').wait(50).read('80', '80');
    expect(tape.wait(58).read('80', '80', '80').price).toMatchObject(DOUBTFUL);
    expect(tape.read('80').price).toMatchObject(CERTAIN);
  });

  test('a quote that only gets older ends no doubt, but any three fresh ones do', () => {
    const tape = jumped();
    for (let ageMs = 1_000; ageMs < 90_000; ageMs += 1_000) tape.aged('90', ageMs);
    expect(tape.read('80', '70').price).toMatchObject(DOUBTFUL);
    expect(tape.read('60').price).toMatchObject({ ...CERTAIN, price: '70' });
  });

  test('a day does not end at a jump whose feed has stopped', () => {
    const { symbol } = jumped().read(null).wait(75).read(null, null, null);
    expect(priceAtDayEnd(symbol, symbol.nowMs + 1)).toBeUndefined();
  });

  test('a market that keeps falling is certain for a minute before the next doubt', () => {
    const tape = jumped().wait(600).read('90', '90', '90');
    expect(tape.read('70', '70').price).toMatchObject(CERTAIN);
    expect(tape.wait(60).read('50', '50').price).toMatchObject(DOUBTFUL);
  });

  test.each(['100', '90', '70'])(
    'a halt keeps the price before the jump, and %s after it is no new doubt',
    (next) => {
      const tape = jumped().set(HALTED).wait(600).read('90');
      expect(tape.price).toMatchObject({ ...DOUBTFUL, high: '100' });
      expect(tape.wait(600).set({ isHalted: false }).read(next, next, next).price).toMatchObject({
        ...CERTAIN,
        price: next,
      });
    },
  );

  test('a close does not stand for the three fresh readings that end a doubt', () => {
    const tape = jumped().wait(600).read('90', '90').set(CLOSED).read(null);
    expect(tape.price).toMatchObject({ price: '90', source: 'close', isDoubtful: true });
  });

  test("an operator's price ends the doubt, and the feed can jump from it", () => {
    const tape = jumped().give('70');
    expect(tape.read(null).price).toMatchObject(CERTAIN);
    expect(tape.wait(50).read('90', '90').wait(50).read('90').price).toMatchObject(DOUBTFUL);
  });

  test('an old quote that is repeated once after a split is no start of a jump', () => {
    expect(limited(new Tape()).read('100', '10', '10').price).toMatchObject({ ...CERTAIN, price: '10' });
  });

  test('a close keeps the doubt until the next open has three readings', () => {
    const tape = jumped().read(...Array<string>(8).fill('90'));
    expect(tape.set(CLOSED).read(null).price).toMatchObject({ ...DOUBTFUL, price: '90' });
    expect(tape.wait(60).read('90', '90', '90').price).toMatchObject(DOUBTFUL);
    expect(tape.wait(50_000).set({ isClosed: false }).read('9', '9').price).toMatchObject(DOUBTFUL);
    expect(tape.read('9').price).toMatchObject(CERTAIN);
  });

  test('an open can be a jump', () => {
    const tape = limited().set(CLOSED).read(null).wait(50_000).set({ isClosed: false });
    expect(tape.read('9', '9', '9').price).toMatchObject(DOUBTFUL);
  });

  test('a day does not end at a jump, also if the price has only just returned', () => {
    const tape = jumped().read(...Array<string>(8).fill('90'));
    const closing = () => priceAtDayEnd(tape.symbol, tape.symbol.nowMs + 1)?.price;
    expect(closing()).toBeUndefined();
    tape.read('100', '100');
    expect(closing()).toBe('100');
  });
});
