import type { GroupRequest } from '../../src/domain/order-groups/group';
import { BRACKET, GroupModel, INCREMENTS, TWAP } from './model';

const STOP_MISSING = ['exit_missing', 'stop_missing'];

/** A bracket whose entry is at the venue. `news` returns the steps since it was last called. */
function setup(request = BRACKET) {
  const model = new GroupModel(request);
  model.settle();
  let told = model.steps.length;
  const news = (): string[] => model.steps.slice(told, (told = model.steps.length));
  const fill = (name: string, quantity?: number, ...silent: string[]): string[] => {
    model.fill(model.order(name), quantity);
    model.settle(...silent);
    return news();
  };
  return { model, news, fill };
}

function setupFilled(request = BRACKET) {
  const bracket = setup(request);
  bracket.fill('entry:1');
  return bracket;
}

describe('a bracket', () => {
  test('places its stop after the first fill, and its take profit after the acknowledgement of the stop', () => {
    const { model, news, fill } = setup();
    expect(model.plan.status).toBe('WAITING');
    expect(fill('entry:1', 100, 'sl:1')).toEqual(['place g:sl:1 100']);
    expect(model.plan).toMatchObject({ status: 'OPEN', openQuantity: '100', protectedQuantity: '0' });
    model.settle();
    expect(news()).toEqual(['place g:tp:1 100']);
    expect(model.plan).toMatchObject({ filledQuantity: '100', protectedQuantity: '100', attention: [] });
  });

  test('shows its stop as protection for five seconds after a cancel', () => {
    const { model } = setupFilled();
    Object.assign(model, { held: 0 }).advance();
    Object.assign(model, { nowMs: 4_999 }).advance();
    expect(model.plan).toMatchObject({ protectedQuantity: '100', wakeAtMs: 5_000 });
    Object.assign(model, { nowMs: 5_000 }).advance();
    expect(model.plan).toMatchObject({ protectedQuantity: '0', wakeAtMs: undefined });
  });

  test('has one unanswered replacement at a time', () => {
    const { model, fill } = setup();
    fill('entry:1', 10);
    fill('entry:1', 20, 'sl:1');
    expect(fill('entry:1', 70, 'sl:1')).toEqual(['replace g:tp:1 100']);
    model.settle();
    expect(model.steps.filter((step) => step.includes(':sl:'))).toEqual([
      'place g:sl:1 10',
      'replace g:sl:1 30',
      'replace g:sl:1 100',
    ]);
  });

  test('cancels its entry and its take profit when the stop fills', () => {
    const { model, fill } = setup();
    fill('entry:1', 40);
    expect(fill('sl:1')).toEqual(['cancel g:tp:1', 'cancel g:entry:1']);
    expect([model.plan.status, model.held]).toEqual(['DONE', 0]);
  });

  test('reduces its stop by what the take profit fills', () => {
    const { model, fill } = setupFilled();
    expect(fill('tp:1', 30)).toEqual(['replace g:sl:1 70']);
    expect(fill('sl:1')).toEqual(['cancel g:tp:1']);
    expect([model.plan.status, model.held]).toEqual(['DONE', 0]);
  });

  test('needs attention if both exits fill, and never trades back', () => {
    const { model, fill } = setupFilled();
    expect(fill('tp:1', 100, 'sl:1')).toEqual(['cancel g:sl:1']);
    expect(fill('sl:1')).toEqual([]);
    expect(model.plan).toMatchObject({ openQuantity: '-100', attention: ['overclosed'] });
  });

  test('follows fills and busts during a halt', () => {
    const { model, news, fill } = setup();
    model.isHalted = true;
    fill('entry:1', 60);
    expect(fill('entry:1', 40)).toEqual(['replace g:sl:1 100', 'replace g:tp:1 100']);
    model.bust(model.order('entry:1'), 40);
    model.settle();
    expect(news()).toEqual(['replace g:sl:1 60', 'replace g:tp:1 60']);
  });

  test('gives up what another order has closed, also if it is bought back', () => {
    const { model, news } = setupFilled();
    for (const held of [0, 100]) {
      model.held = held;
      model.settle();
    }
    expect(news()).toEqual(['cancel g:sl:1', 'cancel g:tp:1']);
    expect(model.plan).toMatchObject({ status: 'DONE', attention: [] });
  });

  test('shrinks to whole lots if a fee is taken out of the position', () => {
    const { model, news } = setupFilled();
    model.held = 99.9;
    model.settle();
    expect(news()).toEqual(['replace g:sl:1 99', 'replace g:tp:1 99']);
  });

  test('keeps its stop and needs attention if the venue rejects the take profit', () => {
    const { model, news, fill } = setup();
    fill('entry:1', 100, 'sl:1');
    model.settle('tp:1');
    model.habits.rejectsNew = true;
    model.settle();
    expect(news()).toEqual(['place g:tp:1 100']);
    expect(model.plan).toMatchObject({ protectedQuantity: '100', attention: ['exit_missing'] });
  });

  test.each([
    ['the venue', false, STOP_MISSING],
    ['the client', true, []],
  ])('cancels its entry when %s ends the stop', (_, isOnRequest, attention) => {
    const { model, news, fill } = setup();
    fill('entry:1', 40);
    model.order('sl:1').isCancelledOnRequest = isOnRequest;
    model.end(model.order('sl:1'));
    model.settle();
    expect(news()).toEqual(['cancel g:entry:1']);
    expect(model.plan).toMatchObject({ status: 'OPEN', protectedQuantity: '0', attention });
  });

  test('replaces a stop that the venue does not make smaller by a new order, once its total is known', () => {
    const { model, fill } = setupFilled();
    Object.assign(model.habits, { rejectsReplace: true, statesTotal: false });
    expect(fill('tp:1', 30)).toEqual(['replace g:sl:1 70', 'cancel g:sl:1', 'ask g:sl:1', 'place g:sl:2 70']);
  });

  test('keeps a stop that the venue does not enlarge, and adds one for the rest after three tries', () => {
    const { takeProfit, ...request } = BRACKET;
    const { model, news, fill } = setup(request);
    fill('entry:1', 10);
    model.habits.rejectsReplace = true;
    expect([fill('entry:1', 20), model.plan.wakeAtMs]).toEqual([['replace g:sl:1 30'], 5_000]);
    for (const nowMs of [5_000, 14_999, 15_000]) Object.assign(model, { nowMs }).settle();
    expect(news()).toEqual(['replace g:sl:1 30', 'replace g:sl:1 30', 'place g:sl:2 20']);
    expect(fill('entry:1', 70)).toEqual(['replace g:sl:2 90', 'place g:sl:3 70']);
    expect(model.plan).toMatchObject({ protectedQuantity: '100', attention: [] });
    model.held = 25;
    model.settle();
    expect(model.orders.map(({ unfilled }) => unfilled).filter(Boolean)).toEqual([25]);
  });

  test('shrinks the first part of a stop if the second one is too small to take its place', () => {
    const { takeProfit, ...request } = BRACKET;
    const { model, news, fill } = setup(request);
    fill('entry:1', 90);
    model.habits.rejectsReplace = true;
    fill('entry:1', 10);
    for (const nowMs of [5_000, 15_000]) Object.assign(model, { nowMs }).settle();
    expect(news().at(-1)).toBe('place g:sl:2 10');
    model.habits.rejectsReplace = false;
    Object.assign(model, { held: 70 }).settle();
    expect(news()).toEqual(['replace g:sl:1 70', 'cancel g:sl:2']);
  });

  test('places a rejected stop again at least once a minute, twenty times in all', () => {
    const { takeProfit, ...request } = BRACKET;
    const { model, fill } = setup(request);
    model.habits.rejectsNew = true;
    fill('entry:1');
    const pauses = [];
    for (
      let { wakeAtMs } = model.plan;
      wakeAtMs !== undefined && pauses.length < 50;
      { wakeAtMs } = model.plan
    ) {
      pauses.push((wakeAtMs - model.nowMs) / 1_000);
      Object.assign(model, { nowMs: wakeAtMs }).settle();
    }
    expect(pauses).toEqual([5, 10, 20, 40, ...Array.from({ length: 15 }, () => 60)]);
    expect(model.plan).toMatchObject({ status: 'OPEN', claimedQuantity: '0', attention: STOP_MISSING });
  });

  test.each<[Partial<GroupRequest>, boolean]>([
    [{ stopLoss: { stopPrice: '95', limitPrice: '95' } }, false],
    [{ side: 'sell', stopLoss: { stopPrice: '105', limitPrice: '106' } }, false],
    [{ side: 'sell', stopLoss: { stopPrice: '105', limitPrice: '104' } }, true],
    [{ stopLoss: { stopPrice: '0' } }, true],
  ])('with %j has a stop that cannot work: %s', (change, isUnworkable) => {
    const { model } = setup({ ...BRACKET, ...change });
    expect(model.plan.attention).toEqual(isUnworkable ? ['stop_unworkable'] : []);
  });

  test('places an exit again that did not reach the venue, with growing pauses', () => {
    const { model, news, fill } = setup();
    model.habits.losesNew = true;
    expect(fill('entry:1')).toEqual(['place g:sl:1 100', 'place g:sl:2 100']);
    expect(model.plan).toMatchObject({ wakeAtMs: 5_000, attention: STOP_MISSING });
    model.nowMs = 5_000;
    model.settle();
    expect(model.plan.wakeAtMs).toBe(15_000);
    Object.assign(model, { nowMs: 15_000, habits: { ...model.habits, losesNew: false } });
    model.settle();
    expect(news()).toEqual(['place g:sl:3 100', 'place g:sl:4 100', 'place g:tp:1 100']);
    expect(model.plan.attention).toEqual([]);
  });

  test('opens again after a bust, unless it was cancelled', () => {
    for (const isCancelRequested of [false, true]) {
      const { model, news, fill } = setupFilled();
      fill('tp:1');
      model.isCancelRequested = isCancelRequested;
      model.bust(model.order('tp:1'), 100);
      model.settle();
      expect(news()).toEqual(isCancelRequested ? [] : ['place g:sl:2 100']);
    }
  });

  test('waits for the minimum quantity only while its entry works', () => {
    const { model, news, fill } = setup();
    model.increments = { ...INCREMENTS, minQuantity: '10' };
    expect(fill('entry:1', 4)).toEqual([]);
    model.end(model.order('entry:1'), 'EXPIRED');
    model.settle();
    expect(news()).toEqual(['place g:sl:1 4', 'place g:tp:1 4']);
  });

  test('is cancelled by a split', () => {
    const { model, news } = setupFilled();
    model.isOutdated = true;
    model.settle();
    expect(news()).toEqual(['cancel g:sl:1', 'cancel g:tp:1']);
    expect(model.plan).toMatchObject({ status: 'CANCELLED', attention: ['group_outdated'] });
  });
});

describe('a trailing stop', () => {
  const trailing = { trailingDistance: '5', trailingStep: '1' };
  const long = { ...BRACKET, stopLoss: { stopPrice: '95', ...trailing } };
  const quoteAt = (model: GroupModel, ...prices: number[]): void => {
    for (const price of prices) {
      model.quote = model.request.side === 'buy' ? { bid: price, ask: 1_000 } : { bid: 1, ask: price };
      model.settle();
    }
  };

  test('moves by at least its step, and never back', () => {
    const { model, news } = setupFilled(long);
    quoteAt(model, 100.5, 102.379, 101, 103.2, 103.4);
    expect(news()).toEqual(['replace g:sl:1 97.37', 'replace g:sl:1 98.4']);
    expect(model.plan.wakePrice).toBe('104.4');
  });

  test('stays after a rejected move, until the next one is a step beyond it', () => {
    const { model, news } = setupFilled(long);
    model.habits.rejectsReplace = true;
    quoteAt(model, 102.37, 103.2);
    expect(model.order('sl:1').atVenue).toMatchObject({ status: 'LIVE', stopPrice: '95' });
    model.habits.rejectsReplace = false;
    quoteAt(model, 103.4);
    expect(news()).toEqual(['replace g:sl:1 97.37', 'replace g:sl:1 98.4']);
  });

  test('of a short position follows the ask down, by default in steps of a tenth of its distance', () => {
    const stopLoss = { stopPrice: '105', trailingDistance: '5' };
    const { model, news } = setupFilled({
      ...BRACKET,
      side: 'sell',
      stopLoss,
      takeProfit: { limitPrice: '90' },
    });
    quoteAt(model, 99.6, 99.491, 101);
    expect(news()).toEqual(['replace g:sl:1 104.5']);
    expect(model.plan.wakePrice).toBe('99');
  });

  test('does not move once it has a fill', () => {
    const { model, news, fill } = setupFilled(long);
    fill('sl:1', 10);
    quoteAt(model, 108);
    expect(news()).toEqual([]);
  });
});

describe('a TWAP', () => {
  /** Runs it for 700 s. The venue fills each slice, unless `each` has done something else. Returns `second: quantity`. */
  function run(
    request: GroupRequest,
    each: (model: GroupModel, second: number) => 'down' | 'handled' | undefined,
  ) {
    const model = new GroupModel(request);
    for (let second = 0; second <= 700; second += 1) {
      model.nowMs = second * 1_000;
      const turn = each(model, second);
      // Nothing but an event or the time that it has asked for wakes a group.
      const isDue = second === 0 || model.nowMs >= (model.plan.wakeAtMs ?? Infinity) || turn === 'handled';
      if (turn === 'down' || !isDue) continue;
      model.settle();
      for (const order of model.orders.filter(({ unfilled }) => unfilled > 0)) model.fill(order);
      model.settle();
    }
    const sent = model.orders.filter(({ progress }) => progress.status !== 'REFUSED');
    return { model, slices: sent.map(({ placedAtMs, terms }) => `${placedAtMs / 1_000}: ${terms.quantity}`) };
  }

  test('rounds each target up to the lot size', () => {
    const { model, slices } = run({ ...TWAP, twap: { slices: 3, intervalSeconds: 60 } }, () => undefined);
    expect(slices).toEqual(['0: 34', '60: 33', '120: 33']);
    expect(model.plan).toMatchObject({ status: 'DONE', filledQuantity: '100', openQuantity: '0' });
  });

  test('catches up after an outage with double slices, half an interval apart', () => {
    const { model, slices } = run(TWAP, (_, second) => (second >= 70 && second < 355 ? 'down' : undefined));
    expect(slices).toEqual(['0: 10', '60: 10', '355: 20', '385: 20', '420: 20', '480: 10', '540: 10']);
    expect(model.plan.status).toBe('DONE');
  });

  test('uses up its slots during a halt, and trades nothing after the last one', () => {
    const { model, slices } = run(
      TWAP,
      (each, second) => void (each.isHalted = second >= 100 && second < 500),
    );
    expect(slices).toEqual(['0: 10', '60: 10', '540: 20']);
    expect(model.orders).toHaveLength(10);
    expect(model.plan).toMatchObject({ status: 'EXPIRED', filledQuantity: '40' });
  });

  test.each([
    [true, '16', []],
    [false, '10', ['total_unknown']],
  ])(
    'counts a slice in full until its total is known (answered: %s)',
    (answersQuestions, second, attention) => {
      const { model } = setup(TWAP);
      Object.assign(model.habits, { statesTotal: false, answersQuestions });
      model.fill(model.order('slice:1'), 4, true);
      model.end(model.order('slice:1'));
      for (const nowMs of [1_000, 6_000, 60_000]) Object.assign(model, { nowMs }).settle();
      expect(model.order('slice:2').terms.quantity).toBe(second);
      expect(model.plan.attention).toEqual(attention);
    },
  );

  test('does not ask about a slice again while the answer may be waiting in a backlog', () => {
    const { model, news } = setup(TWAP);
    Object.assign(model.habits, { statesTotal: false, answersQuestions: false });
    model.areReportsWaiting = true;
    model.end(model.order('slice:1'));
    for (const nowMs of [1_000, 11_000, 30_000]) Object.assign(model, { nowMs }).settle();
    expect([news(), model.plan.attention, model.plan.wakeAtMs]).toEqual([['ask t:slice:1'], [], 40_000]);
  });

  test('places no slice while the one before is open', () => {
    const { model, news, fill } = setup(TWAP);
    fill('slice:1');
    for (const nowMs of [60_000, 120_000, 199_000]) Object.assign(model, { nowMs }).settle('slice:2');
    expect(news()).toEqual(['place t:slice:2 10']);
    Object.assign(model, { nowMs: 200_000 }).settle();
    expect(fill('slice:2')).toEqual(['place t:slice:3 20']);
  });

  test('places nothing after its cancel', () => {
    const { model, slices } = run(TWAP, (each, second) => {
      each.isCancelRequested = second >= 90;
      return second === 90 ? 'handled' : undefined;
    });
    expect(slices).toEqual(['0: 10', '60: 10']);
    expect(model.plan).toMatchObject({ status: 'CANCELLED', filledQuantity: '20' });
  });

  test('does not start again after a bust', () => {
    const { model, news, fill } = setup({ ...TWAP, twap: { slices: 2, intervalSeconds: 60 } });
    model.end(model.order('slice:1'));
    Object.assign(model, { nowMs: 60_000 }).settle();
    fill('slice:2');
    model.bust(model.order('slice:2'), 50);
    model.settle();
    expect([model.plan.status, news()]).toEqual(['DONE', []]);
  });
});
