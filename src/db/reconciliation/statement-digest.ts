import { createHash } from 'node:crypto';
import { StatementError, type ReadLine } from '../../files/statements/statement-file';
import type { StatementPosition } from '../../contracts/statement-lines';

/** The facts about a statement that are needed before its trades are stored. */
export interface StatementDigest {
  /** The hash of all trades and positions. It is the same however the statement was saved. */
  readonly hash: string;
  readonly positions: readonly StatementPosition[];
  /** When the first and the last trade were executed; undefined if there are none. */
  readonly firstAt: string | undefined;
  readonly lastAt: string | undefined;
  /** The accounts that trades and positions name. */
  readonly accounts: readonly string[];
  /** True if a trade doesn't name its account. */
  readonly hasUnnamedAccounts: boolean;
}

/**
 * Reads a statement once, without keeping its trades.
 * @throws {StatementError} if it has mistakes or is empty
 */
export async function digestStatement(lines: AsyncIterable<ReadLine>): Promise<StatementDigest> {
  const hash = createHash('sha256').update('{"trades":[');
  const positions: StatementPosition[] = [];
  const accounts = new Set<string>();
  let [firstAt, lastAt]: (string | undefined)[] = [];
  let hasUnnamedAccounts = false;
  for await (const line of lines) {
    if ('position' in line) {
      positions.push(line.position);
      accounts.add(line.position.accountId);
    }
    if (!('trade' in line)) continue;
    const { trade } = line;
    hash.update(`${firstAt === undefined ? '' : ','}${JSON.stringify(trade)}`);
    if (trade.accountId === undefined) hasUnnamedAccounts = true;
    else accounts.add(trade.accountId);
    firstAt = earlier(firstAt ?? trade.executedAt, trade.executedAt);
    lastAt = later(lastAt ?? trade.executedAt, trade.executedAt);
  }
  if (firstAt === undefined && positions.length === 0) throw new StatementError('the statement is empty');
  hash.update(`],"positions":${JSON.stringify(positions)}}`);
  return {
    hash: hash.digest('hex'),
    positions,
    firstAt,
    lastAt,
    accounts: [...accounts],
    hasUnnamedAccounts,
  };
}

function earlier(a: string, b: string): string {
  return isEarlier(a, b) ? a : b;
}

function later(a: string, b: string): string {
  return isEarlier(a, b) ? b : a;
}

/** Compares canonical timestamps. Without the Z, a second comes before its fractions. */
function isEarlier(a: string, b: string): boolean {
  return a.slice(0, -1) < b.slice(0, -1);
}
