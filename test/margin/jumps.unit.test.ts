import type { JumpTerms } from '../../src/domain/margin/jumps';
import { priceAtDayEnd } from '../../src/domain/margin/readings';
import { Tape } from './tape';

const CLOSED = { isClosed: true };
const HALTED = { isHalted: true };

/** It has traded at one price for 15 s, up to 15:59:45. */
const trading = (price = '100', jumpTerms: JumpTerms = {}) =>
  new Tape().set({ jumpTerms }).read(...Array<string>(15).fill(price));

describe('without a setting', () => {
  test.each([
    [{ marginRate: '0.04' }, '100', '96', '95.99'],
    [{ marginRate: '0.002' }, '100', '102', '102.01'],
    [{ marginRate: '1' }, '100', '80', '79.99'],
    [{}, '100', '120', '120.01'],
    [{}, '-10', '-12', '-12.01'],
    [{ tickSize: '0.01' }, '0.03', '0.05', '0.06'],
    [{ marginRate: '0.1', minMargin: '8' }, '0.5', '-7.5', '-7.51'],
  ])('a symbol with %j goes from %s to %s, but jumps to %s', (terms, from, near, far) => {
    const isDoubtful = (to: string) => trading(from, terms).read(to, to).price?.isDoubtful;
    expect([isDoubtful(near), isDoubtful(far)]).toEqual([false, true]);
  });

  test('a market that trades on both sides of zero is measured by its recent range', () => {
    const tape = trading('10');
    for (const price of ['8', '6.5', '5.2', '4.2', '3.4']) tape.read(price, price);
    tape.read('-0.1', '-0.1').fill('-0.1').read('-0.1', '-0.1');
    expect(tape.read('0', '0', '1.5', '1.5').price).toMatchObject({ price: '1.5', isDoubtful: false });
    expect(tape.read('9', '9').price).toMatchObject({ isDoubtful: true });
  });

  test('a doubt lasts five minutes', () => {
    const tape = trading().read('50', '50').wait(295).read('50', '50', '50');
    expect(tape.price?.isDoubtful).toBe(true);
    expect(tape.read('50', '50', '50', '50').price?.isDoubtful).toBe(false);
  });
});

describe('a gap from 100 to 85, at a rate of 4 %,', () => {
  const calm = () => trading('100', { marginRate: '0.04' });

  test.each([
    ['85', '85', false],
    ['82', '85', false],
    ['88.5', '85', false],
    ['80.5', '80/90', false],
    ['89', '85', true],
    ['99', '70/100', true],
    ['100', '85', true],
    ['8.5', '85', true],
  ])('with a fill at %s and the quote %s is doubtful: %s', (price, quote, isDoubtful) => {
    const fillFirst = calm().fill(price).read('100', '100', quote, quote, quote);
    const quoteFirst = calm().read(quote, quote, quote).wait(100).fill(price).read(quote);
    expect([fillFirst.price?.isDoubtful, quoteFirst.price?.isDoubtful]).toEqual([isDoubtful, isDoubtful]);
  });

  test('is confirmed by a fill from while the feed was down, unless that is long ago', () => {
    const after = (seconds: number) => calm().wait(5).fill('85').wait(seconds).read('85', '85', '85').price;
    expect([after(120)?.isDoubtful, after(600)?.isDoubtful]).toEqual([false, true]);
  });

  test('is not confirmed by a fill after which the feed has been elsewhere for long', () => {
    const tape = calm().fill('85').wait(15).read('100', '100', '100');
    expect(tape.read('85', '85', '85').price?.isDoubtful).toBe(true);
  });

  test('is not taken back by a feed that shows the old price again, at which orders have just filled', () => {
    const tape = calm().fill('100').read('85').fill('85').read('85', '85');
    expect(tape.price?.isDoubtful).toBe(false);
    expect(tape.read('100', '100', '100').price?.isDoubtful).toBe(true);
  });
});

test('a small jump is not confirmed by a fill that is nearer to the old price', () => {
  const tape = trading('100', { marginRate: '0.04' }).read('95', '95').fill('98');
  expect(tape.read('95').price?.isDoubtful).toBe(true);
});

describe('with the settings 5 % and a minute', () => {
  const limited = (tape = trading()) => Object.assign(tape, { jumps: { percent: '5', doubtMs: 60_000 } });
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
