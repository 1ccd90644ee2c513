import { withReasons, type Reason } from '../attention';
import { isDue, nextTry, type Reminder } from '../reminder';
import { isFinal, isOpen } from './children';
import { firstProgress, isLive, type GroupRequest } from './group';
import type { GroupFault, Market } from './group-faults';
import { kindOf } from './kinds';
import {
  cancelling,
  earliest,
  type Increments,
  type Placement,
  type Plan,
  type Situation,
} from './situation';

export function firstPlacement(request: GroupRequest, increments: Increments): Placement {
  return kindOf(request).firstPlacement(request, increments);
}

export function findGroupFaults(request: GroupRequest, market: Market): GroupFault[] {
  return kindOf(request).findFaults(request, market);
}

/** Decides what a group does next. Once its steps are stored, planning again changes nothing. */
export function planGroup(situation: Situation): Plan {
  const { request, children, before, isCancelRequested } = situation;
  if (children[0]?.status === 'REFUSED')
    return { ...firstProgress(request), status: 'REFUSED', openQuantity: '0', steps: [] };
  const plan = kindOf(request).plan(situation);
  const interruption = before.state.interruption ?? findInterruption(situation, plan);
  const isCancelled = isCancelRequested || interruption !== undefined;
  return withQuestions(situation, isCancelled ? cancelled(situation, plan, interruption) : plan);
}

function findInterruption(situation: Situation, { status }: Plan): Reason | undefined {
  const { isOutdated, isCancelRequested, wasToReturn = false } = situation;
  return isOutdated && (isLive(status) || wasToReturn) && !isCancelRequested ? 'group_outdated' : undefined;
}

/** A cancelled group places nothing any more, and leaves its position as it is. One that was done stays so, even after a bust. */
function cancelled({ children, before }: Situation, plan: Plan, interruption: Reason | undefined): Plan {
  const { filledQuantity, openQuantity, protectedQuantity, protectedUntilMs } = plan;
  const wasDone = before.status === 'DONE' && interruption === undefined;
  const hasEnded = !children.some(isOpen) || before.status === 'CANCELLED' || wasDone;
  const endStatus = wasDone ? 'DONE' : 'CANCELLED';
  const liveStatus = plan.status === 'WAITING' ? 'WAITING' : 'OPEN';
  const overclosed = plan.attention.filter((reason) => reason === 'overclosed');
  return {
    ...{ filledQuantity, openQuantity, protectedQuantity, protectedUntilMs },
    status: hasEnded ? endStatus : liveStatus,
    attention: interruption === undefined ? overclosed : [interruption, ...overclosed],
    state: { ...plan.state, ...(interruption === undefined ? {} : { interruption }) },
    steps: cancelling(children),
    nextStep: hasEnded ? undefined : 'wait until the venue has cancelled the open orders',
  };
}

/** A person is called with this status request, and there are no further ones after the last. */
const QUESTIONS = { untilAttention: 3, most: 10 };
/** No request is repeated while its answer may be waiting in Tekil's own backlog. */
const BACKLOG_PAUSE_MS = 10_000;

/** Asks the venue about the children that have ended and aren't final. */
function withQuestions({ children, before, nowMs, areReportsWaiting }: Situation, plan: Plan): Plan {
  const doubtful = children.filter((child) => !isOpen(child) && !isFinal(child));
  const questions: Record<string, Reminder> = {};
  const steps = [...plan.steps];
  for (const { clientOrderId } of doubtful) {
    const question = before.state.questions[clientOrderId] ?? { atMs: nowMs, tries: 0 };
    const mayRepeat = question.tries < QUESTIONS.most && !areReportsWaiting;
    const asks = question.tries === 0 || (mayRepeat && isDue(question, nowMs));
    if (asks) steps.push({ do: 'ask', clientOrderId });
    questions[clientOrderId] = asks ? nextTry(question, nowMs) : question;
  }
  const all = Object.values(questions);
  const isUnanswered = all.some(({ tries }) => tries >= QUESTIONS.untilAttention);
  const times = all
    .filter(({ tries }) => tries < QUESTIONS.most)
    .map(({ atMs }) => (areReportsWaiting ? Math.max(atMs, nowMs + BACKLOG_PAUSE_MS) : atMs));
  return {
    ...plan,
    attention: isUnanswered ? withReasons(plan.attention, 'total_unknown') : plan.attention,
    state: { ...plan.state, questions },
    steps,
    wakeAtMs: earliest([plan.wakeAtMs, plan.protectedUntilMs, ...times]),
  };
}
