import { findLoadSigns } from '../../db/load';
import {
  afterCall,
  firstAllowance,
  judgeLoad,
  mayGrow,
  PACES,
  refill,
  spend,
  turnsLeft,
  type Allowance,
  type LoadSigns,
  type Work,
} from '../../domain/budget';
import { perLifecycle } from '../../platform/lifecycle';
import { TemporalUnavailableError } from '../../temporal/interfaces';
import { poolOf } from '../shared/process-resources';
import type { ProcessParts } from './task';

/** The tasks of a process share one look at the load for this long. */
const LOOK_LASTS_MS = 500;

/** The turns of the work that can wait. Each process counts its own, and all judge by the same rows. */
export interface Budget {
  /** The number of turns that the work may take now. */
  readonly left: (work: Work) => Promise<number>;
  readonly spend: (work: Work, turns: number) => void;
  /** Reports how long Temporal has taken for some upkeep; infinite if it hasn't answered. */
  readonly noteCall: (tookMs: number) => void;
}

export const budgetOf = perLifecycle((parts: ProcessParts) =>
  createBudget(() => findLoadSigns(poolOf(parts, 'groups'))),
);

export function createBudget(findSigns: () => Promise<LoadSigns>): Budget {
  const allowances = new Map<Work, Allowance>();
  const allowanceOf = (work: Work): Allowance => allowances.get(work) ?? firstAllowance(PACES[work]);
  let look: { readonly signs: Promise<LoadSigns>; readonly untilMs: number } | undefined;
  return {
    left: async (work) => {
      if (look === undefined || performance.now() >= look.untilMs)
        look = { signs: findSigns(), untilMs: performance.now() + LOOK_LASTS_MS };
      const signs = await look.signs;
      const [load, grows] = [judgeLoad(signs), mayGrow(work, signs)];
      allowances.set(work, refill(allowanceOf(work), PACES[work], load, performance.now(), grows));
      return turnsLeft(allowanceOf(work));
    },
    spend: (work, turns) => {
      allowances.set(work, spend(allowanceOf(work), turns));
    },
    noteCall: (tookMs) => {
      allowances.set('upkeep', afterCall(allowanceOf('upkeep'), PACES.upkeep, tookMs, performance.now()));
    },
  };
}

/** Makes a call to Temporal as upkeep. A failure that concerns a single workflow counts only with its time. */
export async function timed<T>(budget: Budget, call: () => Promise<T>): Promise<T> {
  const begunAtMs = performance.now();
  try {
    return await call();
  } catch (error) {
    if (error instanceof TemporalUnavailableError) budget.noteCall(Infinity);
    throw error;
  } finally {
    budget.noteCall(performance.now() - begunAtMs);
  }
}
