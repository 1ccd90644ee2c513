import {
  ACCOUNT_ID,
  isClientOrderId,
  ORDER_STATUSES,
  ORDER_TYPES,
  orderWorkflowId,
  SIDES,
  SYMBOL,
  TIMES_IN_FORCE,
  type OrderKey,
} from './order';

/**
 * Recognises an input of an order's workflow that Tekil can't have written. Every input of every release must pass, so unknown
 * fields are allowed. zod isn't used, because each workflow would have to load it.
 */

/** The type of the failure with which such a run ends. */
export const INVALID_INPUT = 'InvalidInput';

const ADVICE =
  'Only Tekil starts this workflow: place an order with POST /v1/orders, or with the workflow submitOrder.';

type Fields = Readonly<Record<string, unknown>>;

/** Returns what is wrong with a value, if anything. `parent` is the object that contains it. */
type Rule = (value: unknown, field: string, parent: Fields) => string | undefined;

const must =
  (expected: string, isValid: (value: unknown) => boolean): Rule =>
  (value, field) =>
    isValid(value) ? undefined : `${field} must be ${expected}`;

const text = (expected: string, isValid: (value: string) => boolean): Rule =>
  must(expected, (value) => typeof value === 'string' && isValid(value));

const matching = (expected: string, pattern: RegExp): Rule => text(expected, (value) => pattern.test(value));

const oneOf = (choices: readonly string[]): Rule =>
  text(`one of ${choices.join(', ')}`, (value) => choices.includes(value));

const optional =
  (rule: Rule): Rule =>
  (value, field, parent) =>
    value === undefined ? undefined : rule(value, field, parent);

/** The field is required if its neighbour has this value, and forbidden otherwise. */
const onlyIf =
  (neighbour: string, expected: string, rule: Rule): Rule =>
  (value, field, parent) => {
    if (parent[neighbour] === expected) return rule(value, field, parent);
    return value === undefined ? undefined : `${field} must be left out unless ${neighbour} is ${expected}`;
  };

const object =
  (rules: Readonly<Record<string, Rule>>): Rule =>
  (value, field) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      return `${field} must be an object`;
    for (const [name, rule] of Object.entries(rules)) {
      const fault = rule((value as Fields)[name], `${field}.${name}`, value as Fields);
      if (fault !== undefined) return fault;
    }
    return undefined;
  };

const price = matching('a decimal string', /^-?\d+(\.\d+)?$/);
const count = must('a number', (value) => typeof value === 'number');
/** Version 0.5.0 wrote a deadline after the year 9999 as `+010000-…`. */
const timestamp = text(
  'an RFC 3339 timestamp',
  (value) => /^(\d{4}|\+010000)-\d\d-\d\dT/.test(value) && !Number.isNaN(Date.parse(value)),
);

const COMMAND = object({
  request: object({
    accountId: matching('an account id', ACCOUNT_ID),
    clientOrderId: text('a client order id', isClientOrderId),
    symbol: matching('a symbol', SYMBOL),
    side: oneOf(SIDES),
    quantity: matching('a decimal string above zero', /^(?=.*[1-9])\d+(\.\d+)?$/),
    type: oneOf(ORDER_TYPES),
    limitPrice: onlyIf('type', 'limit', price),
    stopPrice: optional(price),
    timeInForce: oneOf(TIMES_IN_FORCE),
    expireAt: onlyIf('timeInForce', 'gtd', timestamp),
  }),
  requestHash: matching('64 hexadecimal digits', /^[\da-f]{64}$/i),
  requestId: text('a string', () => true),
  receivedAt: optional(timestamp),
  acceptBy: timestamp,
  sendBy: timestamp,
  expiresAt: optional(timestamp),
});

const INPUT = object({
  command: COMMAND,
  sendWindowMs: count,
  answerTimeoutMs: count,
  maxSignalsPerRun: count,
  carried: optional(
    object({
      accepted: object({}),
      status: oneOf(ORDER_STATUSES),
      ledger: object({}),
      queue: must('an array', Array.isArray),
    }),
  ),
});

/** Returns the message of the failure, or undefined if the input is valid. It contains no value, which may be confidential. */
export function findInputFault(input: unknown, workflowId: string): string | undefined {
  const fault = INPUT(input, 'input', {}) ?? keyFault(input, workflowId);
  return fault === undefined ? undefined : `${fault}. ${ADVICE}`;
}

/** Executions and cancels are sent to the id of the order's key, so no other workflow would get them. */
function keyFault(input: unknown, workflowId: string): string | undefined {
  const { request } = (input as { command: { request: OrderKey } }).command;
  if (orderWorkflowId(request) === workflowId) return undefined;
  return 'input.command.request must have the key in the workflow id, order:{accountId}:{clientOrderId}';
}
