/** A change that may break a program which follows the latest release's manual. Its step is in the changelog, under _Upgrading_. */
export interface Exception {
  /** As the failed test shows them, e.g. `api Order.averagePrice` and `it may now be null`. */
  readonly place: string;
  readonly what: string;
  /** What users gain by it. */
  readonly reason: string;
}

const NEED_A_KEY = [
  'PATCH /v1/operator/accounts/{accountId}',
  'PATCH /v1/operator/instrument-names',
  'POST /v1/operator/accounts/{accountId}/close',
  'POST /v1/operator/accounts/{accountId}/reopen',
  'POST /v1/operator/api-keys',
  'POST /v1/operator/commissions',
  'POST /v1/operator/commissions/remove',
  'POST /v1/operator/differences/accept',
  'POST /v1/operator/differences/adopt',
  'POST /v1/operator/differences/{differenceId}/accept',
  'POST /v1/operator/differences/{differenceId}/adopt',
  'POST /v1/operator/instruments',
  'POST /v1/operator/nights/{day}',
  'POST /v1/operator/orders/{accountId}/{clientOrderId}/end',
  'POST /v1/operator/orders/{accountId}/{clientOrderId}/seen',
  'POST /v1/operator/plans',
  'POST /v1/operator/plans/default',
  'POST /v1/operator/prices',
  'POST /v1/operator/prices/pair',
  'POST /v1/operator/recovery/seen',
  'POST /v1/operator/statements',
  'POST /v1/operator/statements/{statementId}/withdraw',
  'POST /v1/operator/swaps',
];

/** A release empties this list. */
export const EXCEPTIONS: readonly Exception[] = [
  ...['api Problem.code', 'workflows submitOrder body.code', 'workflows submitOrderGroup body.code'].map(
    (place) => ({
      place,
      what: 'it may now be `CHANGED_MEANWHILE`',
      reason:
        "A change no longer undoes a colleague's. Only a request with the new member `expected` gets this code.",
    }),
  ),
  ...NEED_A_KEY.map((route) => ({
    place: `api ${route} Idempotency-Key`,
    what: 'it is now required',
    reason: "A retry without a key could undo another operator's change.",
  })),
  ...[
    'POST /v1/orders/{clientOrderId}/cancel',
    'POST /v1/operator/cancel-all',
    'POST /v1/operator/orders/{accountId}/{clientOrderId}/cancel',
  ].map((route) => ({
    place: `api ${route} TEMPORAL_UNAVAILABLE`,
    what: 'it is gone',
    reason: "The document listed an error that is never answered, because a cancel doesn't need Temporal.",
  })),
  {
    place: 'commands tekil run argument 1',
    what: 'it may no longer be of type string',
    reason: 'It takes several processes. One name works as before.',
  },
  {
    place: 'settings the environment QUOTE_SOURCE',
    what: 'its default was "udp" and is now not set',
    reason: 'A FIX session for quotes is used once it is described. Without one, the default is still udp.',
  },
  {
    place: 'settings the environment STRICT_CLOSE_OUT_GUARD',
    what: 'it is gone',
    reason: 'The guard is always strict, so a typo closes nobody out.',
  },
  {
    place: 'settings the environment API_ADJUSTMENTS_NEED_FUNDS',
    what: 'it is gone',
    reason: 'Whatever raises what an account can spend or withdraw always needs --funds.',
  },
  {
    place: 'settings the environment API_MARGIN_NEEDS_FUNDS',
    what: 'it is gone',
    reason: 'Whatever raises what an account can spend or withdraw always needs --funds.',
  },
  {
    place: 'commands tekil adapter-check --topic-prefix',
    what: 'it is gone',
    reason: "The check follows KAFKA_TOPIC_PREFIX, so staging's test orders don't reach production's venue.",
  },
  {
    place: 'commands tekil status',
    what: 'it was "exits with 1 if a check fails, else with 2 if a setting is unsafe" and is now "exits with 1 if a check fails, else with 2 if a safeguard is missing"',
    reason: 'The exit code 0 means that it is safe to trade.',
  },
];
