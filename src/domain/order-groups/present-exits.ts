import type { Values } from '../expected-values';
import { isOpen } from './children';
import { awaitsMove, isSuperseded } from './exit-changes';
import { exitsOf } from './exits';
import type { ExitRole } from './group';
import type { Situation } from './situation';

type Terms = Partial<Record<'stopPrice' | 'limitPrice' | 'trailingDistance' | 'trailingStep', string | null>>;

/** The terms that a change of exits can expect. A change that the venue has yet to confirm counts, so that no other one undoes it unseen. */
export function presentExits(situation: Situation): Values {
  const [stop, profit] = [termsOf(situation, 'stopLoss'), termsOf(situation, 'takeProfit')];
  return {
    stopLoss: stop.stopPrice,
    stopLimit: stop.limitPrice,
    trailingDistance: stop.trailingDistance,
    trailingStep: stop.trailingStep,
    takeProfit: profit.limitPrice,
  };
}

function termsOf(situation: Situation, role: ExitRole): Terms {
  const [asked, exit] = [situation.request[role], exitsOf(situation).find((each) => each.role === role)];
  if (asked === undefined || exit === undefined) return {};
  const open = exit.orders.findLast(isOpen);
  if (open === undefined && exit.end === 'cancelled') return {};
  const order = open ?? exit.orders.at(-1);
  if (order === undefined || isSuperseded(order, exit.change) || awaitsMove(order, exit.change)) return asked;
  return { ...asked, stopPrice: order.stopPrice, limitPrice: order.limitPrice };
}
