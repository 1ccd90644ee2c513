import { setTimeout as sleep } from 'node:timers/promises';
import type { VenueCommand } from '../../src/contracts/venue-command';
import type { Execution } from '../../src/domain/execution';
import { answerDuties } from '../../src/venues/kit/answer-duties';
import { adapterDuties, cancelOrders, type AdapterProbe } from '../../src/venues/kit/adapter-duties';
import { aCommand } from './venue-commands';

/** Duties that the model of a venue adapter below can break. */
interface Faults {
  readonly ignoresDeadlines?: boolean;
  readonly sendsCopies?: boolean;
  readonly answersOnce?: boolean;
  readonly usesOwnClock?: boolean;
  readonly forgetsUnknownOrders?: boolean;
  readonly ignoresCancels?: boolean;
  readonly ignoresReplacements?: boolean;
  readonly dropsTimeInForce?: boolean;
  readonly dropsStopPrice?: boolean;
  /** The venue replaces by cancelling, and the adapter asks by this id. */
  readonly asksBy?: 'first' | 'last';
  readonly listsOtherIds?: boolean;
  /** Not a fault. */
  readonly rejectsIocAndStops?: boolean;
  /** Not a fault either: the manual and the kit of 0.5.0 answer like this. */
  readonly rejectsUnknownOrders?: boolean;
}

/** A venue adapter without a venue: market orders are filled at once, limit orders rest. */
function createModel(faults: Faults): AdapterProbe {
  const published: Execution[] = [];
  /** What is published only after the STATUS. */
  const late: Execution[] = [];
  const histories = new Map<string, Execution[]>();
  const seen = new Set<string>();
  let ids = 0;
  let clock = Date.UTC(2026, 2, 14);

  const event = (command: VenueCommand, type: Execution['type'], more: Partial<Execution> = {}) => {
    const { accountId, clientOrderId, symbol, side } = command;
    const own = {
      source: 'MODEL',
      type,
      executionId: `${(ids += 1)}`,
      accountId,
      clientOrderId,
      symbol,
      side,
    };
    return { ...own, executedAt: new Date((clock += 1)).toISOString(), ...more };
  };
  const publish = (events: readonly Execution[]): void => {
    published.push(
      ...events.map((each) =>
        faults.usesOwnClock ? { ...each, executedAt: new Date((clock += 1)).toISOString() } : each,
      ),
    );
  };
  const happen = (command: VenueCommand, ...events: readonly Execution[]): void => {
    histories.set(command.clientOrderId, [...(histories.get(command.clientOrderId) ?? []), ...events]);
    publish(events);
  };
  const open = (command: VenueCommand): void => {
    if (histories.has(command.clientOrderId) && !faults.sendsCopies) return;
    const isLate = Date.parse(command.sendBy) < Date.now() && !faults.ignoresDeadlines;
    const isSpecial = command.type === 'stop' || command.timeInForce === 'ioc';
    if (isLate) happen(command, event(command, 'EXPIRED'));
    else if (isSpecial && faults.rejectsIocAndStops) happen(command, event(command, 'REJECTED'));
    else work(command);
  };
  const work = (command: VenueCommand): void => {
    happen(command, event(command, 'NEW'));
    if (command.type === 'market' || (command.type === 'stop' && faults.dropsStopPrice)) {
      happen(command, event(command, 'FILL', { quantity: command.quantity, price: '1' }));
    } else if (command.timeInForce === 'ioc' && !faults.dropsTimeInForce) {
      happen(command, event(command, 'CANCELLED'));
    }
  };
  const answerStatus = (command: VenueCommand): void => {
    const { attempt } = command;
    if (faults.answersOnce && attempt > 1) return;
    const known = histories.get(command.clientOrderId);
    if (known === undefined && !faults.forgetsUnknownOrders) histories.set(command.clientOrderId, []);
    const ofUnknown = faults.rejectsUnknownOrders ? 'REJECTED' : 'EXPIRED';
    publish([
      ...(known ?? []),
      event(command, 'STATUS', { attempt, orderStatus: known ? statusOf(known) : ofUnknown }),
    ]);
    if (faults.listsOtherIds) listAgain(known);
  };
  const listAgain = (known: readonly Execution[] = []) =>
    late.push(
      ...known.filter(({ type }) => type === 'FILL').map((fill) => ({ ...fill, executionId: 'listed' })),
    );
  const statusOf = (known: readonly Execution[]) =>
    faults.asksBy === 'first' && known.some(({ type }) => type === 'REPLACED') ? 'CANCELLED' : 'LIVE';
  const replace = (command: VenueCommand): void => {
    happen(
      command,
      event(command, faults.asksBy ? 'REPLACED' : 'REPLACE_REJECTED', { attempt: command.attempt }),
    );
  };
  const receive = (command: VenueCommand): void => {
    const identity = `${command.command} ${command.attempt} ${command.clientOrderId}`;
    if (seen.has(identity) && !faults.sendsCopies) return;
    seen.add(identity);
    if (command.command === 'NEW_ORDER') open(command);
    if (command.command === 'STATUS_REQUEST') answerStatus(command);
    if (command.command === 'CANCEL' && !faults.ignoresCancels) happen(command, event(command, 'CANCELLED'));
    if (command.command === 'REPLACE' && !faults.ignoresReplacements) replace(command);
  };

  let orders = 0;
  const newOrder: AdapterProbe['newOrder'] = (change = {}) => {
    const { limitPrice: _, ...market } = aCommand({ type: 'market', clientOrderId: `${(orders += 1)}` });
    return { ...market, ...change };
  };
  return {
    newOrder,
    newRestingOrder: () => newOrder({ type: 'limit', limitPrice: '0.5' }),
    send: (...commands) => {
      for (const command of commands) receive(command);
      return Promise.resolve();
    },
    executionsOf: ({ clientOrderId }) => published.filter((each) => each.clientOrderId === clientOrderId),
    waitFor: (check) => Promise.resolve(check()),
    waitForSilence: async () => {
      await sleep(0);
      publish(late.splice(0));
    },
  };
}

/** The duties that the adapter breaks, and how. */
async function brokenDuties(faults: Faults): Promise<string[]> {
  const broken: string[] = [];
  for (const [duty, check] of Object.entries(adapterDuties)) {
    const fault = await check(createModel(faults));
    if (fault !== undefined) broken.push(`${duty}: ${fault}`);
  }
  return broken;
}

describe('the duties of a venue adapter', () => {
  test('find no fault in an adapter that fulfils them', async () => {
    expect(await brokenDuties({})).toEqual([]);
    expect(await brokenDuties({ rejectsIocAndStops: true })).toEqual([]);
    expect(await brokenDuties({ rejectsUnknownOrders: true })).toEqual([]);
  });

  test.each<[keyof Faults, RegExp]>([
    ['ignoresDeadlines', /after its sendBy.*: it published NEW/],
    ['sendsCopies', /repeated command once: 30 was filled of an order of 10/],
    ['answersOnce', /also the second one: the STATUS_REQUEST with attempt 2/],
    ['usesOwnClock', /same content: it repeated a/],
    ['forgetsUnknownOrders', /reported as unknown: it published NEW/],
    ['ignoresCancels', /cancels a live order/],
    ['ignoresReplacements', /answers a replacement/],
    ['dropsTimeInForce', /an ioc limit order did not end/],
    ['dropsStopPrice', /a sell stop at 0.5 was filled at once/],
  ])('find an adapter that %s', async (fault, duty) => {
    expect(await brokenDuties({ [fault]: true })).toContainEqual(expect.stringMatching(duty));
  });
});

test.each([
  { missed: 0, attempts: [2], left: 0 },
  { missed: 2, attempts: [2, 3, 4], left: 0 },
  { missed: 3, attempts: [2, 3, 4], left: 1 },
])(
  'if the venue misses $missed cancels of the check, $left orders are left open',
  async ({ missed, attempts, left }) => {
    const model = createModel({});
    const [filled, resting] = [model.newOrder(), model.newRestingOrder()];
    await model.send(filled, resting);
    const cancels: VenueCommand[] = [];
    const send: AdapterProbe['send'] = (...commands) =>
      cancels.push(...commands) > missed ? model.send(...commands) : Promise.resolve();
    const sent = [filled, resting, { ...resting, command: 'CANCEL' as const }];
    expect(await cancelOrders({ ...model, send }, sent)).toHaveLength(left);
    expect(cancels).toEqual(attempts.map((attempt) => ({ ...resting, command: 'CANCEL', attempt })));
  },
);

test.each<[Faults, string[]]>([
  [{}, []],
  [{ asksBy: 'last' }, []],
  [{ asksBy: 'first' }, ['the STATUS of a live order is CANCELLED after its replacement']],
  [{ listsOtherIds: true }, ['and the answer as listed; it would be booked twice']],
])('the answers of an adapter with %j have the faults %j', async (faults, expected) => {
  const model = createModel(faults);
  const sent = [model.newOrder()];
  await model.send(...sent);
  const found: (string | undefined)[] = [];
  for (const check of Object.values(answerDuties))
    found.push(await check({ ...model, sent, faultsOf: () => [] }));
  expect(found.filter(Boolean)).toEqual(expected.map((text) => expect.stringContaining(text) as string));
  expect(await brokenDuties(faults)).toEqual([]);
});
