import { topicNames } from '../../src/kafka/topics';
import { pollUntil } from '../../src/platform/repeat';
import { check, type ClientAnswer, type Violation } from '../torture/checker/check';
import { collectEvidence, type Evidence } from '../torture/checker/evidence';
import type { Ledger } from '../torture/venue/ledger';
import type { Installation } from './installation';
import type { Sent } from './traffic';

/** Long enough for Tekil to ask the venue about an order whose outcome it doesn't know. */
const REST_LIMITS = { timeoutMs: 150_000, intervalMs: 1_500 };
/** An adapter ends with this message when it wakes up and finds that its standby is trading. */
const TAKEN_OVER = 'another process has taken over the journal';

export interface Verdict {
  readonly evidence: Evidence;
  readonly ledger: Ledger;
  readonly violations: readonly Violation[];
}

/** Compares Tekil's books with the venue's ledger and the client's answers, until they agree or the time is over. */
export async function judge(installation: Installation, requests: readonly Sent[]): Promise<Verdict> {
  const agreed = await pollUntil(async () => {
    const verdict = await compare(installation, requests);
    return verdict.violations.length === 0 ? verdict : undefined;
  }, REST_LIMITS);
  return agreed ?? compare(installation, requests);
}

async function compare(
  { env, postgres, kafka, venue, deaths }: Installation,
  requests: readonly Sent[],
): Promise<Verdict> {
  const evidence = await collectEvidence({
    ...topicNames(env.KAFKA_TOPIC_PREFIX),
    database: { connectionString: postgres.url },
    temporal: env.TEMPORAL_ADDRESS,
    taskQueue: env.TEMPORAL_TASK_QUEUE,
    brokers: kafka.brokers,
  });
  const unexpected = deaths().filter((death) => !death.includes(TAKEN_OVER));
  return verdictOf(evidence, await venue.ledger(), requests, unexpected);
}

export function verdictOf(
  evidence: Evidence,
  ledger: Ledger,
  requests: readonly Sent[],
  deaths: readonly string[],
): Verdict {
  const violations = check(evidence, {
    ledger,
    deaths,
    ...{ answers: requests.flatMap(asAnswer), closedGate: [], documentedErrors: new Set() },
  });
  return {
    evidence,
    ledger,
    violations: [...violations, ...checkOutcomes(evidence, requests), ...checkEnds(evidence)],
  };
}

/** tekil/client doesn't show its requests. The checker only learns that a group was answered, and that a cancel was accepted. */
function asAnswer({ kind, order, answer }: Sent): ClientAnswer[] {
  const common = { method: 'POST', order, isDifferent: false };
  if (kind === 'bracket' || kind === 'twap') return [{ ...common, path: '/v1/order-groups', status: 201 }];
  return kind === 'cancel' && answer === 'accepted' ? [{ ...common, path: '/cancel', status: 202 }] : [];
}

function checkOutcomes({ orders }: Evidence, requests: readonly Sent[]): Violation[] {
  const statuses = new Map(orders.map(({ order, status }) => [order, status]));
  return requests.flatMap(({ kind, order, answer = '' }) => {
    const status = statuses.get(order) ?? 'REFUSED';
    // The cancel of an order that has expired is refused.
    const mayBeRefused = status === 'REFUSED' || (kind === 'cancel' && status === 'EXPIRED');
    const isRight = answer === 'accepted' ? status !== 'REFUSED' : mayBeRefused && /^[A-Z_]+$/.test(answer);
    return isRight
      ? []
      : [{ rule: 'the client learns the outcome', detail: `${kind}: ${answer}, but ${status}`, order }];
  });
}

function checkEnds({ orders, groups, commands }: Evidence): Violation[] {
  const sent = new Set(
    commands
      .filter(({ command }) => command === 'NEW_ORDER')
      .map((each) => `${each.accountId}/${each.clientOrderId}`),
  );
  return [
    ...orders
      .filter(({ order = '', status }) => status === 'REJECTED' && !sent.has(order))
      .map(({ order = '' }) => ({
        rule: 'only the venue rejects an order',
        detail: 'it was never sent',
        order,
      })),
    ...groups
      .filter(({ status }) => status === 'WAITING' || status === 'OPEN')
      .map(({ account, status }) => ({
        rule: 'every group ends',
        detail: `the group of ${account} is ${status}`,
      })),
  ];
}
