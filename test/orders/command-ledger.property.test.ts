import { COMMAND_TABLE, type CommandEvent, type CommandState } from '../../src/domain/venue-command';
import * as fc from 'fast-check';
import { LedgerModel, type Chance, type OrderKind } from './ledger-model';

const MAX_STEPS = 300;

const limit = (timeInForce: OrderKind['timeInForce']): OrderKind => ({ type: 'limit', timeInForce });
/** The orders that the venue ends by itself. */
const ENDING: readonly OrderKind[] = [limit('day'), limit('ioc'), { type: 'market', timeInForce: 'gtc' }];
const KINDS = [limit('gtc'), limit('gtc'), limit('gtc'), limit('gtd'), ...ENDING];

/** Takes the choices from a list, and the first one when the list has ended. */
function chanceOf(choices: readonly number[]): Chance {
  let next = 0;
  return (count) => (choices[next++] ?? 0) % count;
}

interface Scenario {
  readonly kind: OrderKind;
  readonly choices: readonly number[];
  readonly isEndLost: boolean;
}

const scenario: fc.Arbitrary<Scenario> = fc.record({
  kind: fc.constantFrom(...KINDS),
  choices: fc.array(fc.nat(100_000), { maxLength: 120, size: 'max' }),
  isEndLost: fc.boolean(),
});

function play({ kind, choices }: Scenario): LedgerModel {
  const model = new LedgerModel(kind, chanceOf(choices));
  for (let step = 0; step < choices.length && !model.isOver; step += 1) model.next();
  return model;
}

function settle(model: LedgerModel): void {
  model.calmDown();
  let steps = 0;
  while (!model.isOver && model.next()) {
    steps += 1;
    if (steps > MAX_STEPS) throw new Error(`the ledger does not settle:\n${model.log.slice(-20).join('\n')}`);
  }
}

describe('the command ledger', () => {
  // LedgerModel checks in each step that no command is sent after its deadline, that an order is not sent after the
  // venue has reported something about it, and that Tekil ends only orders that certainly never left it.
  test('agrees with the venue about the order as soon as the venue answers', async () => {
    await fc.assert(
      fc.property(scenario, (given) => {
        const model = play(given);
        settle(model);
        const isLiveAtVenue = model.venue === 'LIVE';
        expect({ log: model.log, isLive: !model.isOver }).toEqual({ log: model.log, isLive: isLiveAtVenue });
      }),
      { numRuns: 3_000 },
    );
  });

  test('finds out that the venue has ended a market, ioc or day order without a report', async () => {
    await fc.assert(
      fc.property(scenario, fc.constantFrom(...ENDING), (given, kind) => {
        const model = play({ ...given, kind });
        settle(model);
        expect({ log: model.log, isOver: model.isOver }).toEqual({ log: model.log, isOver: true });
      }),
      { numRuns: 500 },
    );
  });

  test('ends an order that its client cancels, whatever happened before', async () => {
    await fc.assert(
      fc.property(scenario, (given) => {
        const model = play(given);
        settle(model);
        if (model.isOver) return;
        if (given.isEndLost) model.endSilently();
        model.requestCancel();
        settle(model);
        expect({ log: model.log, isOver: model.isOver }).toEqual({ log: model.log, isOver: true });
      }),
      { numRuns: 1_000 },
    );
  });

  test('forgets no cancel: the order ends, the venue refuses, or an operator is called', async () => {
    await fc.assert(
      fc.property(scenario, (given) => {
        const model = play(given);
        settle(model);
        const { cancelAttempt, cancelRejections, attention } = model.order;
        const isForgotten = cancelAttempt > 0 && !model.isOver && cancelRejections + attention.length === 0;
        expect({ log: model.log, isForgotten }).toEqual({ log: model.log, isForgotten: false });
      }),
      { numRuns: 1_000 },
    );
  });

  test('repeats a cancel that has reached the adapter too late', () => {
    const model = new LedgerModel(limit('gtc'), chanceOf([]));
    settle(model);
    model.requestCancel();
    model.readLate();
    settle(model);
    expect(model.order).toMatchObject({ status: 'CANCELLED', cancelAttempt: 2 });
  });

  test('has no state without an exit', () => {
    const states = Object.keys(COMMAND_TABLE) as CommandState[];
    const exits = (state: CommandState): CommandState[] => {
      const events = Object.keys(COMMAND_TABLE[state]) as CommandEvent[];
      return events.map((event) => COMMAND_TABLE[state][event]).filter((next) => next !== state);
    };
    for (const state of states) {
      const reached = new Set([state]);
      for (const each of reached) for (const next of exits(each)) reached.add(next);
      expect([state, reached.has('closed')]).toEqual([state, true]);
    }
  });
});
