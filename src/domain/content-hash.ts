import { hash } from 'node:crypto';
import type { Execution } from './execution';
import type { OrderKey, OrderRequest } from './order';
import type { Linked } from './order-groups/group';
import { hashedValuesOf } from './request-fields';
import type { CommandName } from './venue-command';
import type { IdFormat } from './venue-ids';

/**
 * The hashes that tell a retry from a different request with the same idempotency key, and a duplicate from a conflict.
 * They are stored, so never reorder the hashed fields.
 *
 * This is the only file in src/domain that uses a Node builtin. Workflows must not import it, because the workflow
 * sandbox has no builtins.
 */

/**
 * SHA-256 of a request's fields, hexadecimal. Two requests with the same idempotency key are the same request if their
 * hashes are equal. The fields are hashed as a JSON array, in which they can't run into each other.
 */
export function requestHash(request: Linked<OrderRequest>): string {
  const { group, close, closeOut } = request;
  const values = [
    ...hashedValuesOf(request),
    ...(group === undefined ? [] : [{ groupId: group.request.groupId }]),
    ...(close === undefined ? [] : [{ closeId: close.request.closeId }]),
    ...(closeOut === true ? [{ closeOut }] : []),
  ];
  return sha256Hex(JSON.stringify(values));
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

/** Fields that came later. They are hashed only if present, so older hashes stay valid. */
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

interface CommandIdentity extends OrderKey {
  readonly command: CommandName;
  readonly attempt: number;
}

/** The id of a command at the venue. The same command always gets the same id, so that the venue can recognise it, too. */
export function commandId(
  { accountId, clientOrderId, command, attempt }: CommandIdentity,
  { length, alphabet }: IdFormat,
): string {
  const text = JSON.stringify([accountId, clientOrderId, command, attempt]);
  let rest = BigInt(`0x${sha256Hex(text)}`);
  let id = '';
  while (id.length < length) {
    // The first character is never the alphabet's first one: a venue that reads ids as numbers would drop a leading zero.
    const choices = id === '' ? alphabet.slice(1) : alphabet;
    const base = BigInt(choices.length);
    id += choices[Number(rest % base)];
    rest /= base;
  }
  return id;
}

function sha256Hex(text: string): string {
  return hash('sha256', text, 'hex');
}
