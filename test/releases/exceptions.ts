/** A change that may break a program, because a result was wrong, or because an installation has to ask for it first. */
export interface Exception {
  /** The release that had the wrong result, e.g. `0.1.0`. */
  readonly release: string;
  /** As the failed test shows them, e.g. `api Order.averagePrice` and `it may now be null`. */
  readonly place: string;
  readonly what: string;
  /** Why the earlier result was wrong, or who has to ask for the new one. */
  readonly reason: string;
  /** True for behaviour that the record of a release can't show. */
  readonly isUnrecorded?: true;
}

const STOP_ORDERS = ['stop', 'stop_limit'].map((type) => ({
  place: 'topics venue-commands type',
  what: `it may now be \`${type}\``,
  reason: 'Only for symbols whose instrument says in `stopOrders` that the venue takes such orders.',
}));

const REPLICAS = {
  place: 'settings the environment KAFKA_REPLICATION_FACTOR',
  what: 'its default was "1" and is now not set',
  reason:
    'On a cluster, new topics got one replica and lost fills with one disk. Existing topics and single brokers are unaffected.',
};

const VENUE_REFUSALS = ['VENUE_UNAVAILABLE', 'VENUE_REQUIRED'].map((code) => ({
  place: 'api Problem.code',
  what: `it may now be \`${code}\``,
  reason: 'Only with VENUES or VENUE_HEALTH_URLS, or after an operator has restricted a venue.',
}));

const MONEY_REFUSALS = ['INSUFFICIENT_FUNDS', 'TRANSFER_ID_REUSED'].map((code) => ({
  place: 'api Problem.code',
  what: `it may now be \`${code}\``,
  reason: 'Only for transfers, and for accounts that an operator has given the cash check.',
}));

const STATEMENT_NAMES = ['statementTrade', 'statementPosition'].map((line) => ({
  place: `files ${line} symbol`,
  what: String.raw`its pattern was "^[A-Za-z0-9][A-Za-z0-9._/#-]{0,31}$" and is now "^[^\\u0000-\\u001f\\u007f-\\u009f\\ud800-\\udfff]{1,256}$"`,
  reason:
    'A name such as `FUT 06-26` was refused although it had been imported. Every earlier symbol still fits.',
}));

const STATEMENT_FIELDS = ['columns', 'constants', 'values'].flatMap((setting) =>
  'timeOfDay kind codes cancels closedAt closePrice fee feeCurrency financing amount currency balance'
    .split(' ')
    .map((field) => ({
      place: `api StatementFormat.${setting}[]`,
      what: `it may now be \`${field}\``,
      reason:
        'A preview only has such a key after an answer has used it, or for a file whose orders were taken for trades.',
    })),
);

const ON_A_TERMINAL = [
  {
    place: 'commands the lists that 0.4.0 had',
    what: 'a terminal gets plain text again, and a table only with --table or TEKIL_TABLES=on',
    reason: 'A script can have a terminal, and got a table where 0.4.0 had promised CSV or lines.',
  },
  {
    place: 'commands tekil reconcile import',
    what: 'it asks questions only with --confirm',
    reason: 'It took the next lines of a script for replies, and imported nothing.',
  },
].map((change) => ({ ...change, release: '0.5.0', isUnrecorded: true }) as const);

export const EXCEPTIONS: readonly Exception[] = [
  ...ON_A_TERMINAL,
  ...['0.2.0', '0.3.0'].flatMap((release) => STATEMENT_FIELDS.map((change) => ({ release, ...change }))),
  ...['0.1.0', '0.2.0', '0.3.0'].flatMap((release) =>
    STATEMENT_NAMES.map((change) => ({ release, ...change })),
  ),
  ...['0.2.0', '0.3.0'].flatMap((release) => MONEY_REFUSALS.map((change) => ({ release, ...change }))),
  ...['0.2.0', '0.3.0'].flatMap((release) => VENUE_REFUSALS.map((change) => ({ release, ...change }))),
  ...['0.1.0', '0.2.0'].flatMap((release) => STOP_ORDERS.map((change) => ({ release, ...change }))),
  ...['0.1.0', '0.2.0', '0.3.0'].map((release) => ({ release, ...REPLICAS })),
];
