import { idleRoundsOf } from './checker/margin-outcomes';
import { countLoneTicks } from './checker/readings';
import type { MarginRun } from './checker/valuation';

/** What the margin accounts have met. A run proves nothing about a kind of which it has none. */
export function marginCoverage(run: MarginRun): Record<string, number> {
  const { levels, claims, cancels, closings, present } = run.trace;
  const orders = present.flatMap((books) => books.orders);
  return {
    'lone ticks': countLoneTicks(run),
    halts: run.halts.length,
    'changes of level': levels.length,
    'claimed positions': new Set(claims.map(({ account, symbol }) => `${account}/${symbol}`)).size,
    cancels: cancels.length,
    'closing orders': closings.length,
    'rejected ones': orders.filter(({ closesOut, status }) => closesOut && status === 'REJECTED').length,
    'stops with attention': orders.filter(({ type, hasAttention }) => type === 'stop' && hasAttention).length,
    'most idle rounds': Math.max(0, ...idleRoundsOf(run).map(({ rounds }) => rounds)),
  };
}
