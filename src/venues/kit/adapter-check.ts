import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kafka } from 'kafkajs';
import type { VenueCommand } from '../../contracts/venue-command';
import { checkOrderId } from '../../domain/check-orders';
import type { Execution } from '../../domain/execution';
import { orderWorkflowId, type TimeInForce } from '../../domain/order';
import { keepConsumer, withAdmin } from '../../kafka/connections';
import { parseExecution } from '../../kafka/parse-execution';
import { silentLogger } from '../../platform/logger';
import { pollUntil } from '../../platform/repeat';
import { adapterDuties, cancelOrders, type AdapterProbe } from './adapter-duties';
import { connectToKafka, type AdapterKafka } from './adapter-kafka';
import { answerDuties, type RecordingProbe } from './answer-duties';

export interface AdapterCheckOptions {
  readonly kafka: AdapterKafka;
  /** The account of the test orders. Default: a new one. */
  readonly accountId?: string | undefined;
  readonly symbol?: string | undefined;
  readonly quantity?: string | undefined;
  /** A price at which the venue doesn't fill a buy order. */
  readonly restingPrice?: string | undefined;
  /** The time in force of the market orders and of the limit orders. Default: `gtc`. */
  readonly timesInForce?: { readonly market: TimeInForce; readonly limit: TimeInForce } | undefined;
  /** Time limit for each answer of the venue adapter. */
  readonly timeoutMs?: number | undefined;
  /** Time without an execution after which nothing more is expected. */
  readonly silenceMs?: number | undefined;
  /** Called at the end for each test order that could not be cancelled. Default: a warning of the process. */
  readonly onLeftOpen?: ((order: VenueCommand) => void) | undefined;
}

export interface DutyResult {
  readonly duty: string;
  /** The mistake of the venue adapter; undefined if it fulfils the duty. */
  readonly fault: string | undefined;
  /** Always absent: every mistake is a `fault`. */
  readonly warning?: string;
}

/** A probe that is connected to a venue adapter through Kafka. */
export interface ConnectedProbe extends AdapterProbe {
  /** The faults of the adapter's messages so far. */
  readonly faults: readonly string[];
  /** Cancels the orders that are still live, and disconnects. */
  readonly stop: () => Promise<void>;
}

const POLL_INTERVAL_MS = 20;
/** Enough for every venue to take the command as current. */
const SEND_WINDOW_MS = 60_000;

/**
 * Runs a venue adapter through its duties: publishes commands on the topic that it reads, and checks what it publishes.
 * Yields the result of each duty as soon as it is known, and cancels its orders at the end.
 */
export async function* checkAdapter(options: AdapterCheckOptions): AsyncGenerator<DutyResult> {
  const probe = await connectRecordingProbe(options);
  try {
    for (const [duty, check] of Object.entries(adapterDuties)) yield { duty, fault: await check(probe) };
    yield { duty: 'publishes valid messages under the key of their order', fault: probe.faults[0] };
    for (const [duty, check] of Object.entries(answerDuties)) yield { duty, fault: await check(probe) };
  } finally {
    await probe.stop();
  }
}

/** Connects to a venue adapter, for the functions in `adapterDuties`. */
export function connectProbe(options: AdapterCheckOptions): Promise<ConnectedProbe> {
  return connectRecordingProbe(options);
}

async function connectRecordingProbe({
  kafka: servers,
  accountId = `check-${randomUUID().slice(0, 8)}`,
  symbol = 'EURUSD',
  quantity = '1',
  restingPrice = '0.01',
  timesInForce = { market: 'gtc', limit: 'gtc' },
  timeoutMs = 10_000,
  silenceMs = 1_000,
  onLeftOpen = warnAbout,
}: AdapterCheckOptions): Promise<ConnectedProbe & RecordingProbe> {
  const { kafka, producer, commandTopic, executionTopic } = connectToKafka(
    servers,
    'tekil-adapter-check',
    silentLogger(),
  );
  const reader = await readExecutions(kafka, executionTopic, accountId);
  const sent: VenueCommand[] = [];
  const publish = (commands: readonly VenueCommand[]) => {
    sent.push(...commands);
    return producer.send(
      commandTopic,
      commands.map((command) => ({ key: orderWorkflowId(command), value: JSON.stringify(command) })),
    );
  };
  const orders = { accountId, symbol, quantity, restingPrice, timesInForce, timeoutMs, silenceMs };
  const probe = createProbe(orders, reader.executions, publish);
  return {
    ...probe,
    sent,
    faults: reader.faults,
    faultsOf: ({ clientOrderId }) =>
      reader.faults.filter((_, index) => reader.faultyOrders[index] === clientOrderId),
    stop: async () => {
      try {
        for (const order of await cancelOrders(probe, sent)) onLeftOpen(order);
      } finally {
        await reader.stop();
        await producer.close();
      }
    },
  };
}

function warnAbout({ side, quantity, symbol, type, clientOrderId }: VenueCommand): void {
  process.emitWarning(
    `a test order may still be live; cancel it at the venue: ${side} ${quantity} ${symbol} ${type} (${clientOrderId})`,
  );
}

type ProbeOrders = Required<{
  readonly [Name in Exclude<keyof AdapterCheckOptions, 'kafka' | 'onLeftOpen'>]: NonNullable<
    AdapterCheckOptions[Name]
  >;
}>;

function createProbe(
  { accountId, symbol, quantity, restingPrice, timesInForce, timeoutMs, silenceMs }: ProbeOrders,
  executions: readonly Execution[],
  send: (commands: readonly VenueCommand[]) => Promise<void>,
): AdapterProbe {
  const newOrder: AdapterProbe['newOrder'] = (change = {}) => ({
    command: 'NEW_ORDER',
    attempt: 1,
    sendBy: new Date(Date.now() + SEND_WINDOW_MS).toISOString(),
    accountId,
    clientOrderId: checkOrderId(randomUUID()),
    symbol,
    side: 'buy',
    quantity,
    type: 'market',
    timeInForce: timesInForce.market,
    ...change,
  });
  return {
    newOrder,
    newRestingOrder: () =>
      newOrder({ type: 'limit', limitPrice: restingPrice, timeInForce: timesInForce.limit }),
    send: (...commands) => send(commands),
    executionsOf: ({ clientOrderId }) => executions.filter((each) => each.clientOrderId === clientOrderId),
    waitFor: (check) => pollUntil(check, { timeoutMs, intervalMs: POLL_INTERVAL_MS }),
    waitForSilence: async () => {
      let count: number;
      do {
        count = executions.length;
        await sleep(silenceMs);
      } while (executions.length > count);
    },
  };
}

/** Collects the account's executions from now on. */
async function readExecutions(kafka: Kafka, topic: string, accountId: string) {
  const executions: Execution[] = [];
  const faults: string[] = [];
  const faultyOrders: (string | undefined)[] = [];
  const offsets = await withAdmin(kafka, (admin) => admin.fetchTopicOffsets(topic));
  const reader = keepConsumer(kafka, {
    groupId: `tekil-adapter-check-${randomUUID()}`,
    maxWaitTimeInMs: 100,
  });
  await reader.use(async (consumer) => {
    await consumer.subscribe({ topics: [topic], fromBeginning: false });
    await consumer.run({
      autoCommit: false,
      eachMessage: ({ message }) => {
        const parsed = parseExecution(message);
        if (parsed.kind === 'malformed') {
          if (parsed.fields.accountId !== accountId) return Promise.resolve();
          faults.push(parsed.fault);
          faultyOrders.push(parsed.fields.clientOrderId);
        } else if (parsed.kind === 'execution' && parsed.execution.accountId === accountId)
          executions.push(parsed.execution);
        return Promise.resolve();
      },
    });
    for (const { partition, high } of offsets) consumer.seek({ topic, partition, offset: high });
  });
  return { executions, faults, faultyOrders, stop: reader.close };
}
