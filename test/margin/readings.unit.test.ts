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
    expect(trading().read(quote, quote).price).toMatchObject({ price, lowMid: price });
    expect(trading().read(quote, quote).fill(price).read(quote).price).toMatchObject({
      price,
      lowMid: price,
      highMid: price,
    });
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

  test.each([90, 3_500])('whose feed has ended %d s before has no good price until it opens', (seconds) => {
    const tape = trading().wait(seconds).read(null).set(CLOSED).read(null).wait(200_000).read(null);
    expect(tape.price).toMatchObject({ ...NARROW, price: '100', source: 'feed', isGood: false });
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
    ['is not from before a halt', resumed().read('85', '85').set(open), '16:00', '85 feed'],
    ['is no close from before a halt', resumed().set(CLOSED).read(null), '21:00', undefined],
    ['is the close after a halt', resumed().read('85', '85').set(CLOSED).read(null), '21:00', '85 close'],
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
