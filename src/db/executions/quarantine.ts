import type { MalformedMessage } from '../../contracts/malformed-message';
import type { HashedExecution } from '../../domain/content-hash';
import type { Queryable } from '../pool';

/** An execution that must not be applied. */
export interface RefusedExecution extends HashedExecution {
  /**
   * `conflict`: the identity is known with different content. `wrong_order`: it contradicts the order that it names.
   */
  readonly reason: 'conflict' | 'wrong_order';
  /** One sentence for an operator. */
  readonly detail: string;
  /** The content that was processed first, for a conflict. */
  readonly otherPayload?: string;
}

/** A message that can't be read, or a movement that must not be booked. */
export interface QuarantinedMessage extends Omit<MalformedMessage, 'reason'> {
  readonly reason: 'malformed' | 'conflict';
}

type QuarantinedEvent = RefusedExecution | QuarantinedMessage;

/**
 * Quarantines events until an operator decides about them. If the same content arrives again, `times_seen` increases.
 * It doesn't increase if the same message is read again, for example after a crash or in a replay.
 * @returns the events that were not quarantined before.
 */
export async function insertQuarantined<E extends QuarantinedEvent>(
  queryable: Queryable,
  events: readonly E[],
): Promise<Set<E>> {
  if (events.length === 0) return new Set();
  const rows = mergeDuplicates(events.map(rowOf));
  const result = await queryable.query<{ identity: string }>({
    text: `
      insert into quarantined_events as q
        (reason, detail, source, event_type, execution_id, account_id, client_order_id, content_hash, payload,
         other_payload, topic, topic_partition, topic_offset, times_seen)
      select e.reason, e.detail, e.source, e.event_type, e.execution_id, e.account_id, e.client_order_id,
             decode(e.content_hash, 'hex'), e.payload, e.other_payload, e.topic, e.topic_partition, e.topic_offset,
             e.times_seen
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::text[], $8::text[],
                  $9::text[], $10::text[], $11::text[], $12::integer[], $13::bigint[], $14::integer[])
        as e (reason, detail, source, event_type, execution_id, account_id, client_order_id, content_hash, payload,
              other_payload, topic, topic_partition, topic_offset, times_seen)
      on conflict (reason, coalesce(source, ''), coalesce(event_type, ''), coalesce(execution_id, ''), content_hash)
      do update set times_seen = q.times_seen + excluded.times_seen, topic = excluded.topic,
                    topic_partition = excluded.topic_partition, topic_offset = excluded.topic_offset
      where excluded.topic is null
         or (q.topic, q.topic_partition) is distinct from (excluded.topic, excluded.topic_partition)
         or excluded.topic_offset > q.topic_offset
      returning case when xmax = 0 then jsonb_build_array(
        q.reason, coalesce(q.source, ''), coalesce(q.event_type, ''), coalesce(q.execution_id, ''),
        encode(q.content_hash, 'hex')) end as "identity"`,
    values: COLUMNS.map((column) => rows.map((row) => row[column])),
  });
  // `xmax` is 0 for rows that this statement inserted, and not for rows that it updated.
  const inserted = new Set(result.rows.map((row) => JSON.stringify(row.identity)));
  return new Set(events.filter((event) => inserted.has(identityOf(rowOf(event)))));
}

/** The columns of the unique index. */
function identityOf(row: Row): string {
  return JSON.stringify([
    row.reason,
    row.source ?? '',
    row.type ?? '',
    row.executionId ?? '',
    row.contentHash,
  ]);
}

interface Row {
  readonly reason: string;
  readonly detail: string;
  readonly source: string | null;
  readonly type: string | null;
  readonly executionId: string | null;
  readonly accountId: string | null;
  readonly clientOrderId: string | null;
  readonly contentHash: string;
  readonly payload: string;
  readonly otherPayload: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly offset: string | null;
  readonly timesSeen: number;
}

/** In the order of the statement's parameters. */
const COLUMNS = [
  'reason',
  'detail',
  'source',
  'type',
  'executionId',
  'accountId',
  'clientOrderId',
  'contentHash',
  'payload',
  'otherPayload',
  'topic',
  'partition',
  'offset',
  'timesSeen',
] as const satisfies readonly (keyof Row)[];

function rowOf(event: QuarantinedEvent): Row {
  const fields = 'fields' in event ? event.fields : event.execution;
  const common = {
    reason: event.reason,
    detail: postgresText(event.detail),
    source: postgresTextOrNull(fields.source),
    type: postgresTextOrNull(fields.type),
    executionId: postgresTextOrNull(fields.executionId),
    accountId: postgresTextOrNull(fields.accountId),
    clientOrderId: postgresTextOrNull(fields.clientOrderId),
    contentHash: event.contentHash,
    timesSeen: 1,
  };
  if ('fields' in event) {
    return { ...common, payload: event.payload, otherPayload: null, ...event.origin };
  }
  return {
    ...common,
    payload: JSON.stringify(event.execution),
    otherPayload: event.otherPayload ?? null,
    topic: null,
    partition: null,
    offset: null,
  };
}

/** Merges rows with the same identity, because `on conflict do update` can't change a row twice in one statement. */
function mergeDuplicates(rows: readonly Row[]): Row[] {
  const merged = new Map<string, Row>();
  for (const row of rows) {
    const key = identityOf(row);
    const timesSeen = (merged.get(key)?.timesSeen ?? 0) + 1;
    merged.set(key, { ...row, timesSeen });
  }
  return [...merged.values()];
}

/** Replaces U+0000 and unpaired surrogates, which PostgreSQL can't store and a hostile event may contain. */
export function postgresText(text: string): string {
  return text.replaceAll(/[\0\p{Cs}]/gu, '\ufffd');
}

export function postgresTextOrNull(text: string | undefined): string | null {
  return text === undefined ? null : postgresText(text);
}
