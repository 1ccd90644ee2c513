import { hash } from 'node:crypto';
import type { Execution } from './execution';
import type { OrderRequest } from './order';
import type { Linked } from './order-groups/group';

/**
 * The hashes that tell a retry from a different request with the same idempotency key, and a duplicate from a conflict.
 * They are stored, so never reorder the hashed fields.
 *
 * This is the only file in src/domain that uses a Node builtin. Workflows must not import it, because the workflow
 * sandbox has no builtins.
 */

const REQUEST_FIELDS = [
  'symbol',
  'side',
  'quantity',
  'type',
  'limitPrice',
  'timeInForce',
  'expireAt',
] as const satisfies readonly (keyof OrderRequest)[];

/** Fields that came later. They are hashed only if present, so older hashes stay valid. */
const LATER_REQUEST_FIELDS = ['stopPrice'] as const satisfies readonly (keyof OrderRequest)[];

const ALL_REQUEST_FIELDS = [...REQUEST_FIELDS, ...LATER_REQUEST_FIELDS, 'venue', 'reduceOnly'] as const;

export type HashedField = (typeof ALL_REQUEST_FIELDS)[number];

/**
 * SHA-256 of a request's fields, hexadecimal. Two requests with the same idempotency key are the same request if their
 * hashes are equal. The fields are hashed as a JSON array, in which they can't run into each other.
 */
export function requestHash(request: Linked<OrderRequest>): string {
  const later = LATER_REQUEST_FIELDS.map((field) => request[field]).filter((value) => value !== undefined);
  const { venue, reduceOnly, group, close, closeOut } = request;
  // With their names, so that one can't be taken for another optional field.
  const named = [
    ...(venue === undefined ? [] : [{ venue }]),
    ...(reduceOnly === true ? [{ reduceOnly }] : []),
    ...(group === undefined ? [] : [{ groupId: group.request.groupId }]),
    ...(close === undefined ? [] : [{ closeId: close.request.closeId }]),
    ...(closeOut === true ? [{ closeOut }] : []),
  ];
  return sha256Hex(
    JSON.stringify([...REQUEST_FIELDS.map((field) => request[field] ?? null), ...later, ...named]),
  );
}

type HashedValues = Readonly<Partial<Record<HashedField, string | boolean | null>>>;

/** The names of the fields in which two requests differ. A field that is null or false equals one that is absent. */
export function differingFields(first: HashedValues, second: HashedValues): HashedField[] {
  return ALL_REQUEST_FIELDS.filter((field) => (first[field] ?? false) !== (second[field] ?? false));
}

/** An execution with its content hash, so that the hash is computed once and then passed along. */
export interface HashedExecution {
  readonly execution: Execution;
  /** See `executionContentHash`. */
  readonly contentHash: string;
}

export function hashExecution(execution: Execution): HashedExecution {
  return { execution, contentHash: executionContentHash(execution) };
}

const EXECUTION_FIELDS = [
  'accountId',
  'clientOrderId',
  'refExecutionId',
  'symbol',
  'side',
  'quantity',
  'price',
  'executedAt',
  'venueOrderId',
  'reason',
] as const satisfies readonly (keyof Execution)[];

/** As with requests. */
const LATER_EXECUTION_FIELDS = ['attempt', 'orderStatus'] as const satisfies readonly (keyof Execution)[];

/**
 * SHA-256 of the normalised content, in hexadecimal. The same identity with a different hash is a conflict. `cumulativeQuantity`
 * isn't hashed, because a venue adapter may begin to send it with executions that it sends again.
 */
export function executionContentHash(execution: Execution): string {
  const values: (string | number | null)[] = [];
  for (const field of EXECUTION_FIELDS) values.push(execution[field] ?? null);
  for (const field of LATER_EXECUTION_FIELDS) {
    const value = execution[field];
    if (value !== undefined) values.push(value);
  }
  return sha256Hex(JSON.stringify(values));
}

function sha256Hex(text: string): string {
  return hash('sha256', text, 'hex');
}
