import { randomUUID } from 'node:crypto';
import { Client as TemporalClient, Connection } from '@temporalio/client';
import { Kafka, logLevel } from 'kafkajs';
import { Client as PostgresClient, type ClientConfig } from 'pg';
import { FIRM } from './night-terms';

/** The checker reads the servers itself. It imports nothing from the product, so both can't make the same mistake. */

export interface Addresses {
  readonly database: ClientConfig;
  readonly temporal: string;
  readonly taskQueue: string;
  readonly brokers: readonly string[];
  readonly executions: string;
  readonly venueCommands: string;
  /** The prefix of the topics of the venue `b`, if it exists. Its commands get the member `venue`. */
  readonly prefixOfB?: string;
}

export type Message = Readonly<Record<string, string | undefined>> & {
  readonly accountId: string;
  readonly clientOrderId: string;
};

export interface Row {
  readonly [column: string]: string;
}

export interface Run {
  readonly workflowId: string;
  readonly status: string;
}

export interface Evidence {
  readonly orders: readonly Row[];
  readonly groups: readonly Row[];
  readonly keys: readonly Row[];
  readonly fills: readonly Row[];
  readonly amendments: readonly Row[];
  readonly closeOuts: readonly Row[];
  readonly adjustments: readonly Row[];
  readonly positions: readonly Row[];
  readonly balances: readonly Row[];
  readonly entries: readonly Row[];
  readonly fees: readonly Row[];
  readonly processed: readonly Row[];
  readonly quarantined: readonly Row[];
  readonly parked: readonly Row[];
  /** In the order of the topic, including repeated ones. */
  readonly executions: readonly Message[];
  readonly commands: readonly Message[];
  readonly runs: readonly Run[];
  /** When the broker has stored each of the executions. */
  readonly publishedMs?: ReadonlyMap<Message, number>;
}

export const millisecondsOf = (time: string): string => `floor(extract(epoch from ${time}) * 1000)::text`;

/** The failover drill begins with the schema of the last release, which lacks this column. */
const newColumn = (table: string, column: string, otherwise: string): string =>
  `coalesce(to_jsonb(${table}) ->> '${column}', '${otherwise}')`;

/** Every value is cast to text, so no number passes through a double. */
export const QUERIES = {
  orders: `select account_id || '/' || client_order_id as "order", status, quantity::text, cumulative_quantity::text as cumulative,
                  coalesce(to_jsonb(orders) #>> '{reasons,0}', ${newColumn('orders', 'attention', '')}) as attention,
                  coalesce(venue, '') as venue, coalesce(routed_by, '') as "routedBy",
                  coalesce(quote_evidence->>'verdict', '') as verdict,
                  coalesce(quote_evidence->>'decidedAt', '') as "decidedAt", id::text as number, account_id as account, symbol, side,
                  ${newColumn('orders', 'closes_out', 'false')} as "closesOut", ${millisecondsOf('accepted_at')} as "acceptedMs"
           from orders`,
  groups: `select account_id as account, status, request ->> 'quantity' as quantity, (request ? 'stopLoss')::text as "hasStop",
                  coalesce(progress #>> '{attention,0}', '') as attention
           from order_groups`,
  keys: `select account_id || '/' || client_order_id as "order", status_code::text as status, answer::text from idempotency_keys`,
  fills: `select source || ' ' || execution_id as id, account_id || '/' || client_order_id as "order",
                 account_id || '/' || symbol as position, side, quantity::text, price::text, position_sequence::text as sequence,
                 executed_at::text as at, ${millisecondsOf('booked_at')} as "bookedMs", ${newColumn('fills', 'commission', '0')} as commission
          from fills order by position_sequence`,
  amendments: `select source || ' ' || root_execution_id as id, coalesce(quantity, 0)::text as quantity, coalesce(price, 0)::text as price
               from fill_amendments`,
  closeOuts: `select replace(subject, ' ', '/') as "order", new_value::text as claim
              from audit_log where action = 'close out' and done_by = 'tekil'`,
  adjustments: `select adjustment_id as id, account_id || '/' || symbol as position, position_sequence::text as sequence, effective_at::text as at,
                       coalesce(quantity::text, '') as quantity, coalesce(price::text, '') as price, is_trade::text as "isTrade",
                       coalesce(new_units::text, '') as "newUnits", coalesce(old_units::text, '') as "oldUnits",
                       coalesce(lot_size::text, '') as "lotSize"
                from position_adjustments order by position_sequence, effective_at, number`,
  positions: `select account_id || '/' || symbol as position, quantity::text,
                     coalesce(average_price::text, '') as average, realised_profit::text as profit,
                     (select json_object_agg(v.venue, trim_scale(v.quantity)::text)::text
                      from venue_quantities(account_id, symbol) v) as "byVenue"
              from positions`,
  balances: `select account_id as account, currency, trim_scale(balance)::text as amount from balances`,
  entries: `select account_id as account, currency, kind, reference, trim_scale(amount)::text as amount, trim_scale(balance)::text as balance,
                   coalesce(source, '') as source, ${millisecondsOf('recorded_at')} as "recordedMs"
            from money_entries order by sequence`,
  // A correction has a fee even if its fill was never reported.
  fees: `select m.account_id || '/' || coalesce(t.client_order_id, m.movement_id) as "order", trim_scale(m.amount)::text as amount
         from current_movements m left join (
           select source, execution_id, client_order_id from fills
           union select source, root_execution_id, client_order_id from fill_amendments) t using (source, execution_id)
         where source <> '${FIRM}'`,
  processed: `select source || ' ' || event_type || ' ' || event_id as id from processed_events`,
  // Tekil discards a notice of missing fills when they arrive. It then excuses nothing, and needs no attention.
  quarantined: `select source || ' ' || event_type || ' ' || execution_id as id,
                       case when decision_id is null then account_id || '/' || client_order_id else '' end as "order", detail, payload
                from quarantined_events`,
  parked: `select source || ' ' || event_type || ' ' || execution_id as id from parked_executions`,
} as const;

const READ_TIMEOUT_MS = 30_000;

export async function collectEvidence(addresses: Addresses): Promise<Evidence> {
  const { brokers, prefixOfB } = addresses;
  const publishedMs = new Map<Message, number>();
  const readOfB = async (topic: string) =>
    prefixOfB === undefined ? [] : readTopic(brokers, prefixOfB + topic, publishedMs);
  // First, so that the books can have all of them. A `cancel-all` that the venue refuses keeps causing new ones.
  const [executions, executionsOfB] = await Promise.all([
    readTopic(addresses.brokers, addresses.executions, publishedMs),
    readOfB('executions'),
  ]);
  const [commands, commandsOfB] = await Promise.all([
    readTopic(addresses.brokers, addresses.venueCommands),
    readOfB('venue-commands'),
  ]);
  const [rows, runs] = await Promise.all([readRows(addresses.database), readRuns(addresses)]);
  return {
    ...rows,
    // The answer to a check is never booked, so it justifies nothing in the books.
    executions: [...executions, ...executionsOfB].filter(({ type }) => type !== 'CHECKED'),
    commands: [...commands, ...commandsOfB.map((command) => ({ ...command, venue: 'b' }))],
    runs,
    publishedMs,
  };
}

async function readRows(config: ClientConfig): Promise<Record<keyof typeof QUERIES, Row[]>> {
  const client = new PostgresClient({ ...config, query_timeout: READ_TIMEOUT_MS });
  await client.connect();
  try {
    // One snapshot for all tables.
    await client.query('begin isolation level repeatable read read only');
    const tables: [string, Row[]][] = [];
    for (const [name, text] of Object.entries(QUERIES)) {
      tables.push([name, (await client.query<Row>(text)).rows]);
    }
    return Object.fromEntries(tables) as Record<keyof typeof QUERIES, Row[]>;
  } finally {
    await client.end();
  }
}

export async function readTopic(
  brokers: readonly string[],
  topic: string,
  times?: Map<Message, number>,
): Promise<Message[]> {
  const kafka = new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING });
  const admin = kafka.admin();
  await admin.connect();
  const ends = await admin.fetchTopicOffsets(topic);
  await admin.disconnect();
  const missing = new Map(ends.map(({ partition, high }) => [partition, Number(high)]));
  for (const [partition, end] of missing) if (end === 0) missing.delete(partition);
  const messages: Message[] = [];
  const consumer = kafka.consumer({ groupId: `checker-${randomUUID()}`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const reading = new Promise<void>((resolve, reject) => {
    setTimeout(() => {
      reject(new Error(`${topic} could not be read within ${READ_TIMEOUT_MS} ms`));
    }, READ_TIMEOUT_MS).unref();
    if (missing.size === 0) resolve();
    consumer
      .run({
        eachMessage: ({ partition, message }) => {
          const value = JSON.parse(String(message.value)) as Message;
          messages.push(value);
          times?.set(value, Number(message.timestamp));
          if (Number(message.offset) + 1 >= (missing.get(partition) ?? Infinity)) missing.delete(partition);
          if (missing.size === 0) resolve();
          return Promise.resolve();
        },
      })
      .catch(reject);
  });
  try {
    await reading;
    return messages;
  } finally {
    await consumer.disconnect();
  }
}

async function readRuns({ temporal, taskQueue }: Addresses): Promise<Run[]> {
  const connection = await Connection.connect({ address: temporal });
  try {
    const { workflow } = new TemporalClient({ connection });
    const runs: Run[] = [];
    for await (const { workflowId, status } of workflow.list({
      query: `TaskQueue = '${taskQueue}'`,
    })) {
      runs.push({ workflowId, status: status.name });
    }
    return runs;
  } finally {
    await connection.close();
  }
}
