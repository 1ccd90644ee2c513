import type { StoredAnswer } from '../../contracts/order-messages';
import type { BooksState } from '../../contracts/system-state';
import { assert } from '../../domain/assert';
import type { OrderKey } from '../../domain/order';
import { booksState } from '../books';
import { allRows, firstRow, type Queryable } from '../pool';
import { isBookingLate } from './late-orders';
import { routeOf, type OrderRow } from './orders';

/** What is stored under an idempotency key. Every retry reads it, so it contains only what most retries need. */
export interface Submission {
  /** RFC 3339 with milliseconds. `acceptBy` is measured by the database's clock. */
  readonly databaseTime: string;
  /** The first answer. Absent for a new key and after the key's row was purged. */
  readonly answer?: StoredAnswer;
  /** Absent for a new key only: orders are never deleted. */
  readonly order?: Pick<OrderRow, 'requestHash' | 'status' | 'refusalCode' | 'route' | 'commission'>;
  /** True if executions arrived before their order and are still parked. */
  readonly parkedExecutions: boolean;
  /** True if the database can't store a new order, e.g. because it is a standby. */
  readonly isReadOnly: boolean;
  readonly books: BooksState;
  /** True if the key is new, and the reports of a venue or of its account are booked late. */
  readonly isLate: boolean;
}

/** The columns of a key or of an order are null together, if there is no such row. */
type RawSubmission = Omit<Submission, 'answer' | 'order'> &
  (NonNullable<Submission['order']> | { readonly requestHash: null }) &
  Omit<StoredAnswer, 'requestHash'> & { readonly answerHash: string | null };

/** @param keys rows named `wanted`, with an `account_id` and a `client_order_id` */
function selectSubmissions(keys: string): string {
  return `
    select to_char(clock_timestamp() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') as "databaseTime",
           encode(k.request_hash, 'hex') as "answerHash", k.request_id as "requestId",
           k.status_code as "statusCode", k.answer::text as "body", ${routeOf('o')} as "route", o.commission as "commission",
           encode(o.request_hash, 'hex') as "requestHash", o.status as "status", o.refusal_code as "refusalCode",
           exists (select from parked_executions p
                   where p.account_id = o.account_id and p.client_order_id = o.client_order_id) as "parkedExecutions",
           current_setting('transaction_read_only')::boolean as "isReadOnly",
           (select ${booksState('event_publication')} from event_publication where only_row) as "books",
           o.id is null and ${isBookingLate('wanted.account_id')} as "isLate"
    from ${keys}
    left join orders o using (account_id, client_order_id)
    left join idempotency_keys k using (account_id, client_order_id)`;
}

const OF_ONE_KEY = selectSubmissions('(select $1::text as account_id, $2::text as client_order_id) wanted');
const OF_MANY_KEYS = selectSubmissions(
  'unnest($1::text[], $2::text[]) with ordinality wanted (account_id, client_order_id, place)',
);

/** Looks up an idempotency key: its stored answer and its order, read in one snapshot. */
export async function findSubmission(queryable: Queryable, key: OrderKey): Promise<Submission> {
  const row = await firstRow<RawSubmission>(queryable, {
    name: 'find-submission',
    text: OF_ONE_KEY,
    values: [key.accountId, key.clientOrderId],
  });
  assert(row !== undefined, 'the query returns one row for any key');
  return submissionOf(row);
}

/** The same for several keys, in their sequence. */
export async function findSubmissions(
  queryable: Queryable,
  keys: readonly OrderKey[],
): Promise<Submission[]> {
  // The statement for one key is prepared. The other is planned for each number of keys.
  if (keys.length <= 1) return Promise.all(keys.map((key) => findSubmission(queryable, key)));
  const rows = await allRows<RawSubmission>(queryable, {
    text: `${OF_MANY_KEYS} order by wanted.place`,
    values: [keys.map(({ accountId }) => accountId), keys.map(({ clientOrderId }) => clientOrderId)],
  });
  return rows.map(submissionOf);
}

function submissionOf(row: RawSubmission): Submission {
  const { databaseTime, parkedExecutions, isReadOnly, books, isLate, ...stored } = row;
  const { answerHash, requestId, statusCode, body, ...order } = stored;
  return {
    databaseTime,
    parkedExecutions,
    isReadOnly,
    books,
    isLate,
    ...(answerHash === null ? {} : { answer: { requestHash: answerHash, requestId, statusCode, body } }),
    ...(order.requestHash === null ? {} : { order }),
  };
}
