/**
 * The advisory locks of Tekil's database, as SQL. No key ever changes, because the processes of two releases run side by side. The
 * functions in migrations/functions spell their keys out, and a test compares them with these. A venue adapter's locks are in its kit.
 */

const key = (text: string, kind: number): string => `hashtextextended(${text}, ${kind})`;

/**
 * A transaction that needs several of these takes them in this order. The argument of a function is SQL for a text.
 *
 * Two exceptions can meet in a deadlock, which PostgreSQL ends with a retryable error: a plan or a close-out holds `account` when it
 * learns the key of its new order, and a symbol change may have copied `terms` before it takes `account`.
 */
export const LOCKS = {
  /** The sample data of a new installation. */
  samples: key(`'samples'`, 8),
  /** The subject of an audit entry, so that the entry has the right old values. */
  subject: (subject: string) => key(subject, 39),
  /** The statements of a source, and their differences. */
  source: (source: string) => key(source, 5),
  /** The movements of some accounts. Its argument is SQL for a number; the lowest is taken first. */
  movements: (number: string) => `702453391, ${number}`,
  /** The acceptance of an account's groups. */
  groups: (accountId: string) => key(accountId, 6),
  /** An order that may have no row yet, and its early executions. */
  orderKey: (workflowId: string) => key(workflowId, 0),
  /** Trading rules and routing. Whatever they decide about shares it. */
  rules: key(`'trading rules'`, 2),
  /** The limits, cash and margin of an account. Several are taken in the order of their ids. */
  account: (accountId: string) => key(accountId, 3),
  /** The instruments' terms. A position that copies them shares it. */
  terms: key(`'instrument terms'`, 2),
  /** The symbol `traded` of `keep_one_price`, while it has no row that could be locked. */
  firstPrice: key('traded', 9),
} as const;

/** Work that one process does at a time. The others don't wait for these, so they have no order. */
export const TURNS = {
  eventNumbers: key(`'event numbers'`, 4),
  moneyNumbers: key(`'money numbers'`, 4),
  dayNumbers: key(`'day numbers'`, 4),
  publishedActions: key(`'published actions'`, 5),
  protection: key(`'protection'`, 7),
  marginLevels: key(`'margin levels'`, 7),
  recovery: key(`'recovery'`, 5),
  purge: '7024533874',
} as const;

/** One interval of a shared task, which nobody waits for either. Both arguments are SQL. */
export function intervalLock(task: string, interval: string): string {
  return key(`${task} || ' ' || ${interval}`, 9);
}

/** A migration takes it before anything else, and holds it for its session. */
export const MIGRATION_LOCK = 7_024_533_871n;

/** Takes a lock until the transaction ends. */
export const exclusive = (lock: string): string => `pg_advisory_xact_lock(${lock})`;

/** Like `exclusive`, but only waits for an exclusive holder. */
export const shared = (lock: string): string => `pg_advisory_xact_lock_shared(${lock})`;

/** True if the transaction has got the turn. */
export const takesTurn = (turn: string): string => `pg_try_advisory_xact_lock(${turn})`;

/** Takes the locks under which `check_order` decides about an account's order. */
export function checkLocks(accountId: string): string {
  return `${shared(LOCKS.rules)}, ${exclusive(LOCKS.account(accountId))}`;
}
