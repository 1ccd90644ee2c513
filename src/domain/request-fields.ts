import type { OrderRequest } from './order';

/** How each field of an order's request is hashed and published. To add one, see docs/recipes.md. */

export type RequestField = keyof OrderRequest;

interface FieldRule {
  /**
   * - key: not at all, because the hash is stored under it.
   * - always: its value, or null.
   * - bare: its value, if it is set. A second such field could be taken for the first.
   * - named: its name and value, if it is set. Use this for a new field, so that stored hashes stay valid.
   */
  readonly hashed: 'key' | 'always' | 'bare' | 'named';
  /** Its place among the hashed fields, which never changes. */
  readonly place: number;
  /** The part of a NEW_ORDER in which a recovery finds it. Venue adapters skip a command with an unknown field, and ignore the header. */
  readonly travels: 'command' | 'header' | 'route';
}

/** In the order of a command that is built from a stored order. */
export const REQUEST_FIELDS = {
  accountId: { hashed: 'key', place: 0, travels: 'command' },
  clientOrderId: { hashed: 'key', place: 0, travels: 'command' },
  symbol: { hashed: 'always', place: 1, travels: 'command' },
  side: { hashed: 'always', place: 2, travels: 'command' },
  quantity: { hashed: 'always', place: 3, travels: 'command' },
  type: { hashed: 'always', place: 4, travels: 'command' },
  timeInForce: { hashed: 'always', place: 6, travels: 'command' },
  limitPrice: { hashed: 'always', place: 5, travels: 'command' },
  stopPrice: { hashed: 'bare', place: 8, travels: 'command' },
  expireAt: { hashed: 'always', place: 7, travels: 'command' },
  reduceOnly: { hashed: 'named', place: 10, travels: 'header' },
  venue: { hashed: 'named', place: 9, travels: 'route' },
} as const satisfies Record<RequestField, FieldRule>;

export type HeaderField = {
  [Field in RequestField]: (typeof REQUEST_FIELDS)[Field]['travels'] extends 'header' ? Field : never;
}[RequestField];

const FIELDS = Object.keys(REQUEST_FIELDS) as readonly RequestField[];

const HASHED_FIELDS = FIELDS.filter((field) => REQUEST_FIELDS[field].hashed !== 'key').sort(
  (one, other) => REQUEST_FIELDS[one].place - REQUEST_FIELDS[other].place,
);

export const HEADER_FIELDS = FIELDS.filter(
  (field): field is HeaderField => REQUEST_FIELDS[field].travels === 'header',
);

/** A field that is null or false equals one that is absent. */
function isSet(value: unknown): boolean {
  return (value ?? false) !== false;
}

function pickSetFields(
  values: Readonly<Partial<Record<RequestField, unknown>>>,
  fields: readonly RequestField[],
): Partial<OrderRequest> {
  return Object.fromEntries(
    fields.filter((field) => isSet(values[field])).map((field) => [field, values[field]]),
  );
}

/** Lists what the fields contribute to `requestHash`. */
export function hashedValuesOf(request: OrderRequest): unknown[] {
  const values: unknown[] = [];
  for (const field of HASHED_FIELDS) {
    const { hashed } = REQUEST_FIELDS[field];
    const value = request[field];
    if (hashed === 'always') values.push(value ?? null);
    else if (isSet(value)) values.push(hashed === 'bare' ? value : { [field]: value });
  }
  return values;
}

/** Names the fields in which two requests differ. */
export function differingFields(first: OrderRequest, second: OrderRequest): RequestField[] {
  return HASHED_FIELDS.filter((field) => (first[field] ?? false) !== (second[field] ?? false));
}

export function headerFieldsOf(request: Pick<OrderRequest, HeaderField>): Pick<OrderRequest, HeaderField> {
  return pickSetFields(request, HEADER_FIELDS);
}

/** Rebuilds a request from a row, which must have every field. */
export function requestFromRow(row: {
  readonly [Field in RequestField]: OrderRequest[Field] | null;
}): OrderRequest {
  return pickSetFields(row, FIELDS) as OrderRequest;
}
