import { checkCancelAll, checkCommitments, checkFunds, checkPositions, verifyPositions } from './checks';
import { reportFees } from './fee-steps';
import { checkDays, closeEarlierDay, endDay, restateFuture, restateOption, tradeFuture } from './day-steps';
import { reportCoinFee, reportFinancing, reviseFee, splitTooEarly, stateCoins } from './movement-steps';
import { changeSymbol, haltOrResume, split } from './operator-steps';
import { explainOrder, placeOrder, replaceOrder, takeProfit, withdraw } from './order-steps';
import { answerReplacement, bustTrade, cancelOrder, fillOrder } from './venue-steps';
import type { Step, World } from './world';

/** Each step with its weight. To extend the model, add a step or a check here, and its facts to `Books`. */
const STEPS: readonly (readonly [Step, number])[] = [
  [placeOrder, 12],
  [replaceOrder, 4],
  [takeProfit, 3],
  [explainOrder, 3],
  [withdraw, 1],
  [fillOrder, 7],
  [cancelOrder, 3],
  [answerReplacement, 3],
  [bustTrade, 1],
  [reportFees, 4],
  [split, 2],
  [changeSymbol, 2],
  [haltOrResume, 2],
  [tradeFuture, 4],
  [restateOption, 1],
  [restateFuture, 1],
  [reportFinancing, 1],
  [reviseFee, 2],
  [splitTooEarly, 1],
  [reportCoinFee, 2],
  [stateCoins, 1],
  [endDay, 3],
  [closeEarlierDay, 3],
];

const AFTER_EACH_STEP: readonly Step[] = [checkFunds, checkPositions, checkCommitments, checkCancelAll];
const AT_THE_END: readonly Step[] = [checkDays, verifyPositions];

/** Takes random steps. A failure names those that have led to it. */
export async function walk(world: World, length: number): Promise<void> {
  const choices = STEPS.flatMap(([step, weight]) => Array.from({ length: weight }, () => step));
  const taken: string[] = [];
  try {
    while (taken.length < length) {
      const step = world.pick(choices)!;
      taken.push(step.name);
      for (const each of [step, ...AFTER_EACH_STEP]) await each(world);
    }
    for (const check of AT_THE_END) await check(world);
  } catch (error) {
    throw new Error(`after ${taken.length} steps: ${taken.join(', ')}`, { cause: error });
  }
}
