import type { components, paths } from '../../dist/api';

type Generated = components['schemas'];
type OrderResult = Generated['OrderResults']['results'][number];

/**
 * The error codes, also those that an installation has to enable. CHANGED_MEANWHILE only answers an operator's request with `expected`:
 * recognise it by the refusal's `changes`.
 */
export type ErrorCode = Exclude<Generated['Problem']['code'], 'CHANGED_MEANWHILE'>;

/** Leaves the latter out of the type of `code`, so that a program which handles each of its values keeps compiling. */
type WithStableCodes<T> = T extends Generated['Problem']
  ? T & {
      code: Exclude<
        ErrorCode,
        'VENUE_UNAVAILABLE' | 'VENUE_REQUIRED' | 'TRANSFER_ID_REUSED' | 'INSUFFICIENT_FUNDS'
      >;
    }
  : T extends Generated['OrderResults']
    ? { results: (Omit<OrderResult, 'body'> & { body: WithStableCodes<OrderResult['body']> })[] }
    : T;

/** The types of the API, generated from its OpenAPI document. */
export type Schemas = { [Name in keyof Generated]: WithStableCodes<Generated[Name]> };

/** An order to submit. Without a `clientOrderId`, it gets a new one. */
export type NewOrder = Omit<Schemas['OrderRequest'], 'clientOrderId'> & { readonly clientOrderId?: string };

/** A `NewOrder` whose members the compiler checks against each other: write `{ … } satisfies StrictOrder`. */
export type StrictOrder = NewOrder &
  (
    | { readonly type: 'limit'; readonly limitPrice: string }
    | { readonly type: 'market'; readonly limitPrice?: never }
  ) &
  (
    | { readonly timeInForce: 'gtd'; readonly expireAt: string }
    | { readonly timeInForce: Exclude<NewOrder['timeInForce'], 'gtd'>; readonly expireAt?: never }
  );

export type Method = 'GET' | 'POST' | 'PATCH';

type Operation<M extends Method, P extends keyof paths> = paths[P][Lowercase<M> & keyof paths[P]];

/** The paths that have an operation with this method. */
export type PathOf<M extends Method> = {
  [P in keyof paths]: Operation<M, P> extends undefined ? never : P;
}[keyof paths];

type JsonOf<Part> = Part extends { readonly content: { readonly 'application/json': infer Value } }
  ? Value
  : never;

type ParametersOf<O> = O extends { readonly parameters: infer All }
  ? Pick<All, Extract<'path' | 'query', keyof All>>
  : never;

/** The parameters and the body of a request. */
export type Input<M extends Method, P extends PathOf<M>> = (object extends ParametersOf<Operation<M, P>>
  ? { readonly params?: ParametersOf<Operation<M, P>> }
  : { readonly params: ParametersOf<Operation<M, P>> }) &
  (Operation<M, P> extends { readonly requestBody: infer Body }
    ? { readonly body: JsonOf<Body> }
    : { readonly body?: never });

export interface CallOptions {
  /** How long a request is repeated while its outcome is unknown. Default: 30 seconds. */
  readonly timeoutMs?: number;
  /**
   * Calls of one operation with the same key have at most one effect. It is also the id of an order, a replacement, a change of
   * exits or a `cancelAll` that has none. Default: a new key, where one is required.
   */
  readonly idempotencyKey?: string | undefined;
}

export interface RequestOptions extends CallOptions {
  /** Gets the warnings that come with an answer to an operator, such as for an unknown account. */
  readonly onNotes?: (notes: readonly string[]) => void;
}

/** The arguments after the path. The input can be left out if nothing in it is required. */
export type Rest<M extends Method, P extends PathOf<M>> =
  object extends Input<M, P>
    ? [input?: Input<M, P>, options?: RequestOptions]
    : [input: Input<M, P>, options?: RequestOptions];

type SuccessOf<Responses> = JsonOf<Responses[Extract<200 | 201 | 202, keyof Responses>]>;

/** The body of the final answer if nothing was refused. */
export type Output<M extends Method, P extends PathOf<M>> =
  Operation<M, P> extends { readonly responses: infer Responses }
    ? Exclude<
        WithStableCodes<SuccessOf<Responses>>,
        Schemas['PendingOrder' | 'PendingTransfer' | 'PendingCharge' | 'PendingAccount']
      >
    : never;

export interface AnyInput {
  readonly params?: {
    readonly path?: Readonly<Record<string, unknown>>;
    readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  };
  readonly body?: unknown;
}

/** Fills in the parameters of a path such as `/v1/orders/{clientOrderId}`. */
export function pathOf(template: string, { params: { path = {}, query = {} } = {} }: AnyInput): string {
  const filled = template.replaceAll(/\{(\w+)\}/g, (_, name: string) =>
    encodeURIComponent(String(path[name])),
  );
  const given = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) if (value !== undefined) given.set(name, String(value));
  const text = given.toString();
  return text === '' ? filled : `${filled}?${text}`;
}

/** The query of a list, without what belongs to its pages. */
export type Filter<P extends PathOf<'GET'>> = Omit<
  NonNullable<NonNullable<Input<'GET', P>['params']>['query']>,
  'cursor' | 'limit'
>;
