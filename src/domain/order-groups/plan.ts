import { REASONS, withReasons } from '../attention';
import { isDue, nextTry, type Reminder } from '../reminder';
import { planBracket } from './bracket';
import { isFinal, isOpen } from './children';
import { exitOrder } from './exits';
import { firstProgress, isLive, type GroupRequest } from './group';
import {
  cancelling,
  earliest,
  type Increments,
  type Placement,
  type Plan,
  type Situation,
} from './situation';
import { firstSlice, planTwap } from './twap';

/** The order with which a group is accepted. */
export function firstPlacement(request: GroupRequest, increments: Increments): Placement {
  const { side, quantity, entry, twap, stopLoss } = request;
  if (twap !== undefined) return firstSlice(request, twap, increments);
  if (entry !== undefined) return { do: 'place', role: 'entry', terms: { side, quantity, ...entry } };
  return exitOrder(request, stopLoss === undefined ? 'takeProfit' : 'stopLoss', quantity);
}

/** Decides what a group does next. Once its steps are stored, planning again changes nothing. */
export function planGroup(situation: Situation): Plan {
  const { request, children, before, isCancelRequested, isOutdated } = situation;
  if (children[0]?.status === 'REFUSED')
    return { ...firstProgress(request), status: 'REFUSED', openQuantity: '0', steps: [] };
  const plan = request.twap === undefined ? planBracket(situation) : planTwap(situation, request.twap);
  const interruption =
    before.state.interruption ??
    (isOutdated && isLive(plan.status) && !isCancelRequested ? REASONS.group_outdated : undefined);
  const isCancelled = isCancelRequested || interruption !== undefined;
  return withQuestions(situation, isCancelled ? cancelled(situation, plan, interruption) : plan);
}

/** A cancelled group places nothing any more, and leaves its position as it is. */
function cancelled({ children, before }: Situation, plan: Plan, interruption: string | undefined): Plan {
  const { filledQuantity, openQuantity, protectedQuantity } = plan;
  const hasEnded = !children.some(isOpen) || before.status === 'CANCELLED';
  const liveStatus = plan.status === 'WAITING' ? 'WAITING' : 'OPEN';
  const overclosed = plan.attention.filter((reason) => reason === REASONS.overclosed);
  return {
    ...{ filledQuantity, openQuantity, protectedQuantity },
    status: hasEnded ? 'CANCELLED' : liveStatus,
    attention: interruption === undefined ? overclosed : [interruption, ...overclosed],
    state: { ...plan.state, ...(interruption === undefined ? {} : { interruption }) },
    steps: cancelling(children),
    nextStep: hasEnded ? undefined : 'wait until the venue has cancelled the open orders',
  };
}

/** A person is called with this status request, and there are no further ones after the last. */
const QUESTIONS = { untilAttention: 3, most: 10 };

/** Asks the venue about the children that have ended and aren't final. */
function withQuestions({ children, before, nowMs }: Situation, plan: Plan): Plan {
  const doubtful = children.filter((child) => !isOpen(child) && !isFinal(child));
  const questions: Record<string, Reminder> = {};
  const steps = [...plan.steps];
  for (const { clientOrderId } of doubtful) {
    const question = before.state.questions[clientOrderId] ?? { atMs: nowMs, tries: 0 };
    const asks = question.tries < QUESTIONS.most && isDue(question, nowMs);
    if (asks) steps.push({ do: 'ask', clientOrderId });
    questions[clientOrderId] = asks ? nextTry(question, nowMs) : question;
  }
  const all = Object.values(questions);
  const isUnanswered = all.some(({ tries }) => tries >= QUESTIONS.untilAttention);
  const times = all.filter(({ tries }) => tries < QUESTIONS.most).map(({ atMs }) => atMs);
  return {
    ...plan,
    attention: isUnanswered ? withReasons(plan.attention, REASONS.total_unknown) : plan.attention,
    state: { ...plan.state, questions },
    steps,
    wakeAtMs: earliest([plan.wakeAtMs, ...times]),
  };
}
