import { randomUUID } from 'node:crypto';
import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import { corridorOf, doubtOf, judgeAccount, levelChanges, slackOf } from '../../domain/margin/level';
import { databaseFault } from '../errors';
import { isolateBatch, isolateInTurn } from '../isolation';
import { firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { listDueAccounts, valuePage, type DueAccount, type ValuedPage } from './due-accounts';

/** The rows of `margin_levels`. Whatever writes is one statement, so a process that freezes holds no lock. */

export const PAGE_ACCOUNTS = 250;
const MAX_TURNS = 10_000;
const BY_KEY = { readsByKey: true };
const OUTDATED = 'the figures were outdated before their levels could be stored';

/**
 * Judges the accounts that are due, unless another process is doing it. Each turn chooses the most urgent ones anew.
 * @returns true if some are left after `maxTurns`
 */
export async function judgeLevels(
  pool: Pool,
  maxTurns = MAX_TURNS,
  pageSize = PAGE_ACCOUNTS,
): Promise<boolean> {
  let outcome: Outcome = 'more';
  for (let turns = 0; turns < maxTurns && outcome !== 'done'; turns += 1) {
    const turn = randomUUID();
    if (!(await takeTurn(pool, turn))) return false;
    try {
      outcome = await judgeTurn(pool, turn, pageSize);
    } finally {
      await endTurn(pool, turn);
    }
  }
  if (outcome === 'late') throw new Error(OUTDATED);
  return outcome === 'more';
}

type Outcome = 'done' | 'more' | 'late';

/** Accounts that have failed before come last, each by itself. */
async function judgeTurn(pool: Pool, turn: string, pageSize: number): Promise<Outcome> {
  const { accountIds, retried, hasMore } = await inTransaction(pool, listDueAccounts, BY_KEY);
  let stored = 0;
  let cutShort: Outcome | undefined;
  const judge = async (ids: readonly string[], isAlone: boolean): Promise<'stop' | undefined> => {
    if (cutShort !== undefined) return 'stop';
    const page = await inTransaction(pool, (connection) => valuePage(connection, ids), BY_KEY);
    const count = await storePage(pool, turn, page);
    if (count !== null) {
      stored += count;
      return undefined;
    }
    // The caller makes late pages smaller. An account that is too slow even alone has failed.
    cutShort = isAlone ? 'more' : 'late';
    if (isAlone) throw new Error(OUTDATED);
    return 'stop';
  };
  for (let start = 0; start < accountIds.length; start += pageSize) {
    const page = accountIds.slice(start, start + pageSize);
    await isolateBatch(pool, 'margin_levels', page, (ids) => judge(ids, pageSize === 1));
  }
  await isolateInTurn(pool, 'margin_levels', retried, (accountId) =>
    judge([accountId], true).catch((error: unknown) => {
      // The sound accounts wait for one time limit, and not for that of each slow account.
      if (databaseFault(error) === 'retryable') cutShort = 'more';
      throw error;
    }),
  );
  return cutShort ?? (hasMore && stored > 0 ? 'more' : 'done');
}

/** It writes nothing in an installation without margin. */
async function takeTurn(queryable: Queryable, turn: string): Promise<boolean> {
  const row = await firstRow<{ isTaken: boolean }>(queryable, {
    name: 'take-margin-turn',
    text: `
      select hold_margin_turn($1::uuid, true) as "isTaken"
      where (select min(account_id) from margin_levels where account_id > '') is not null
         or (select min(id) from margin_marks where id > 0) is not null`,
    values: [turn],
  });
  return row?.isTaken === true;
}

async function endTurn(queryable: Queryable, turn: string): Promise<void> {
  await queryable.query({
    name: 'end-margin-turn',
    text: 'update margin_judge set turn = null where only_row and turn = $1::uuid',
    values: [turn],
  });
}

async function storePage(
  queryable: Queryable,
  turn: string,
  { accounts, bases }: ValuedPage,
): Promise<number | null> {
  const row = await firstRow<{ count: number | null }>(queryable, {
    name: 'store-margin-levels',
    text: 'select store_margin_levels($1::uuid, $2::jsonb) as "count"',
    values: [
      turn,
      JSON.stringify(Object.fromEntries(accounts.map((each) => [each.accountId, judgementOf(each, bases)]))),
    ],
  });
  return row?.count ?? null;
}

/** The form that `store_margin_levels` takes. */
function judgementOf(account: DueAccount, bases: ValuedPage['bases']): object {
  const { currency, marks, cover } = account;
  if (currency === null) return { marks };
  const { figures, ...judgement } = judgeAccount(account);
  const { equity = null, initialMargin = null, maintenanceMargin = null } = figures ?? {};
  const slack = slackOf(account, judgement.level);
  return {
    ...judgement,
    marks,
    cover,
    doubt: doubtOf(account, judgement),
    slack: decimalText(slack),
    corridors: account.symbols.map((symbol) => {
      const { price = null, basis } = bases[symbol] ?? {};
      const width = slack.times(account.narrowing?.[symbol] ?? '1');
      return { symbol, basis, ...(price !== null && corridorOf(price, width)) };
    }),
    changes: levelChanges(account.before.level, judgement.level).map((change) => ({
      ...change,
      currency,
      equity,
      initialMargin,
      maintenanceMargin,
    })),
    reason:
      account.isFlat || equity === null
        ? 'it has no position'
        : `its equity is ${account.atPrice === null ? 'at best ' : ''}${decimal(equity).toFixed(2)} ${currency}`,
  };
}

export interface LevelCounts {
  readonly byLevel: Readonly<Record<'MARGIN_CALL' | 'CLOSE_OUT' | 'UNKNOWN', number>>;
  /** The longest time for which an account has been unknown, unjudged, saved by a doubt or at `CLOSE_OUT`; 0 if none is. */
  readonly troubledSeconds: number;
  readonly negative: number;
}

const FAILING_SINCE = `(select min(since) from task_failures where task = 'margin_levels')`;

export async function countLevels(queryable: Queryable): Promise<LevelCounts> {
  const row = await firstRow<LevelCounts>(queryable, {
    text: `
      select json_build_object(
               'MARGIN_CALL', count(*) filter (where level = 'MARGIN_CALL' and not is_unknown),
               'CLOSE_OUT', count(*) filter (where level = 'CLOSE_OUT' and not is_unknown),
               'UNKNOWN', count(*) filter (where is_unknown)) as "byLevel",
             coalesce(extract(epoch from now() - least(min(troubled_since), ${FAILING_SINCE})), 0)::float8 as "troubledSeconds",
             count(*) filter (where is_negative)::integer as "negative"
      from margin_levels where level <> 'OK' or is_unknown or is_negative or doubt is not null`,
  });
  assert(row !== undefined, 'an aggregate has one row');
  return row;
}
