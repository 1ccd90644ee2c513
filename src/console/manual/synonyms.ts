/**
 * Words and phrases that the search treats as the same: the trade's terms, and the manual's. Endings such as -s and -ing don't matter.
 * A word belongs to one row only.
 */
export const SYNONYMS: readonly (readonly string[])[] = [
  ['latency', 'response time', 'p99', 'how fast'],
  ['throughput', 'orders per second', 'orders a second', 'capacity', 'TPS'],
  ['mTLS', 'mutual TLS', 'client certificate'],
  ['TLS', 'SSL'],
  ['failover', 'fail over', 'high availability', 'HA'],
  ['outage', 'is down', 'goes down'],
  ['kill switch', 'halt', 'stop trading', 'stop all trading', 'emergency'],
  ['upgrade', 'new version'],
  ['PostgreSQL', 'Postgres'],
  ['duplicate', 'idempotent', 'idempotency', 'exactly once', 'safe to retry'],
  ['timeout', 'time out', 'time limit'],
  ['P&L', 'PnL', 'profit'],
  ['four-eyes', 'maker-checker', 'dual control', 'second operator'],
  ['OCO', 'one cancels the other', 'bracket'],
  ['rate limit', 'throttle'],
  ['end of day', 'EOD', 'close the day', 'close a day'],
];
