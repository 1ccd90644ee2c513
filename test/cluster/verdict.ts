import { topicNames } from '../../src/kafka/topics';
import { pollUntil } from '../../src/platform/repeat';
import { check, type Violation } from '../torture/checker/check';
import { collectEvidence, type Evidence } from '../torture/checker/evidence';
import type { Ledger } from '../torture/venue/ledger';
import type { Installation } from './installation';
import type { SentOrder } from './traffic';

export const ACCOUNT = 'drill';

/** Long enough for Tekil to ask the venue about an order whose outcome it doesn't know. */
const REST_LIMITS = { timeoutMs: 150_000, intervalMs: 3_000 };
/** An adapter ends with this message when it wakes up and finds that its standby is trading. */
const TAKEN_OVER = 'another process has taken over the journal';

interface Verdict {
  readonly evidence: Evidence;
  readonly ledger: Ledger;
  readonly violations: readonly Violation[];
}

/** Compares Tekil's books with the venue's ledger and the client's answers, until they agree or the time is over. */
export async function judge(installation: Installation, orders: readonly SentOrder[]): Promise<Verdict> {
  const agreed = await pollUntil(async () => {
    const verdict = await compare(installation, orders);
    return verdict.violations.length === 0 ? verdict : undefined;
  }, REST_LIMITS);
  return agreed ?? compare(installation, orders);
}

async function compare(
  { env, postgres, kafka, venue, deaths }: Installation,
  orders: readonly SentOrder[],
): Promise<Verdict> {
  const evidence = await collectEvidence({
    ...topicNames(env.KAFKA_TOPIC_PREFIX),
    database: { connectionString: postgres.url },
    temporal: env.TEMPORAL_ADDRESS,
    taskQueue: env.TEMPORAL_TASK_QUEUE,
    brokers: kafka.brokers,
  });
  const ledger = await venue.ledger();
  const violations = check(evidence, {
    ledger,
    deaths: deaths().filter((death) => !death.includes(TAKEN_OVER)),
    // tekil/client doesn't show its requests. Its results are compared below.
    ...{ answers: [], closedGate: [], documentedErrors: new Set() },
  });
  const statuses = new Map(evidence.orders.map(({ order, status }) => [order, status]));
  for (const { clientOrderId, answer = '' } of orders) {
    const order = `${ACCOUNT}/${clientOrderId}`;
    const status = statuses.get(order) ?? 'REFUSED';
    const isRight = status === 'REFUSED' ? /^[A-Z_]+$/.test(answer) : answer === 'accepted';
    if (!isRight)
      violations.push({ rule: 'the client learns the outcome', detail: `${answer}, but ${status}`, order });
  }
  return { evidence, ledger, violations };
}
