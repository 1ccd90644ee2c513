import type { PositionDifference } from '../../contracts/maintenance';
import type { Position } from '../../domain/position';
import { BEFORE_FIRST_FILL } from '../../domain/position-steps';
import { findMoneyDifferences, orUnverified, verifyBalances } from './verify-balances';
import { allRows, firstRow, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { findVenueDifferences } from './venue-positions';
import { positionText, type PositionKey, type PositionText } from './positions';
import { findDifferingFillBlocks, foldFills } from './recompute-position';

/** Positions per page when all are verified in one call. */
const PAGE_POSITIONS = 500;

/** Selects positions in the order of account and symbol. */
export interface PositionPage {
  readonly accountId?: string | undefined;
  /** The last position of the previous page. */
  readonly after?: PositionKey | undefined;
  readonly limit: number;
}

/**
 * Recomputes every position from all its fills, without checkpoints, then every balance, and reports each stored value that differs.
 * Nothing is changed. Each position is read in one snapshot, so fills can be booked at the same time.
 * @param accountId limits the check to one account
 * @returns the number of positions
 */
export async function verifyPositions(
  pool: Pool,
  accountId: string | undefined,
  onDifference: (difference: PositionDifference) => void,
): Promise<number> {
  let count = 0;
  let after: PositionKey | undefined;
  do {
    const page: PositionPage = { accountId, after, limit: PAGE_POSITIONS };
    after = await verifyPositionPage(pool, page, (differences) => {
      count += 1;
      differences.forEach(onDifference);
    });
  } while (after !== undefined);
  await verifyBalances(pool, accountId, (differences) => {
    differences.forEach(onDifference);
  });
  return count;
}

/**
 * Verifies one page of positions.
 * @param onVerified is called after each position with its differences
 * @returns the last position of the page, or undefined if there are no more pages
 */
export async function verifyPositionPage(
  pool: Pool,
  page: PositionPage,
  onVerified: (differences: readonly PositionDifference[], key: PositionKey) => void,
): Promise<PositionKey | undefined> {
  const keys = await listKeys(pool, page);
  for (const key of keys) onVerified(await orUnverified(key, verifyPosition(pool, key)), key);
  return keys.length < page.limit ? undefined : keys.at(-1);
}

/**
 * Lists the accounts and symbols of positions and of fills, because the row of a position may have been deleted. The
 * recursive query jumps from one account and symbol to the next in the index of `fills`, so its cost grows with the
 * number of positions and not with that of fills.
 */
async function listKeys(
  queryable: Queryable,
  { accountId, after, limit }: PositionPage,
): Promise<PositionKey[]> {
  return allRows<{ accountId: string; symbol: string }>(queryable, {
    text: `
      with recursive filled (account_id, symbol) as (
        (select f.account_id, f.symbol from fills f
         where (f.account_id, f.symbol) > ($2::text, $3::text) and ($1::text is null or f.account_id = $1::text)
         order by f.account_id, f.symbol limit 1)
        union all
        (select next.account_id, next.symbol from filled
         cross join lateral (
           select f.account_id, f.symbol from fills f
           where (f.account_id, f.symbol) > (filled.account_id, filled.symbol)
             and ($1::text is null or f.account_id = $1::text)
           order by f.account_id, f.symbol limit 1) next)
      )
      select account_id as "accountId", symbol as "symbol" from (
        (select account_id, symbol from positions
         where (account_id, symbol) > ($2::text, $3::text) and ($1::text is null or account_id = $1::text)
         order by account_id, symbol limit $4::integer)
        union
        (select account_id, symbol from filled limit $4::integer)
      ) keys
      order by account_id, symbol limit $4::integer`,
    values: [accountId ?? null, after?.accountId ?? '', after?.symbol ?? '', limit],
  });
}

async function verifyPosition(pool: Pool, key: PositionKey): Promise<PositionDifference[]> {
  return inTransaction(pool, async (connection) => {
    await connection.query('set transaction isolation level repeatable read, read only');
    const stored = await readStored(connection, key);
    const checkpoints = new Map<bigint, Position>();
    const range = { start: BEFORE_FIRST_FILL, end: stored.lastSequence };
    const { position } = await foldFills(connection, key, range, (page) => {
      for (const checkpoint of page) checkpoints.set(checkpoint.sequence, checkpoint.position);
      return Promise.resolve();
    });
    const ofVenues = await findVenueDifferences(connection, key);
    const ofMoney = await findMoneyDifferences(connection, key, position);
    return [...differencesOf(stored, position, checkpoints), ...ofVenues, ...ofMoney].map((difference) => ({
      ...key,
      ...difference,
    }));
  });
}

type Difference = Omit<PositionDifference, keyof PositionKey>;

function differencesOf(
  stored: StoredPosition,
  recomputed: Position,
  checkpoints: ReadonlyMap<bigint, Position>,
): Difference[] {
  const { position, latestChange } = stored;
  return [
    ...compare('position', position, recomputed),
    ...(latestChange === undefined ? [] : compare('latest change', latestChange, recomputed)),
    ...stored.checkpoints.flatMap((checkpoint) =>
      compare(`checkpoint ${checkpoint.sequence}`, checkpoint, checkpoints.get(BigInt(checkpoint.sequence))),
    ),
    ...stored.differingBlocks.map((sequence) => ({
      where: `block of fills ${sequence.toString()}`,
      stored: 'other fills',
      recomputed: 'the fills as booked',
    })),
  ];
}

function compare(
  where: string,
  stored: PositionText | undefined,
  recomputed: Position | undefined,
): Difference[] {
  const difference = {
    where,
    stored: describe(stored),
    recomputed: describe(recomputed === undefined ? undefined : positionText(recomputed)),
  };
  return difference.stored === difference.recomputed ? [] : [difference];
}

function describe(position: PositionText | undefined): string {
  if (position === undefined) return 'none';
  const { quantity, averagePrice, realisedProfit } = position;
  return `quantity ${quantity}, average ${averagePrice ?? 'none'}, realised ${realisedProfit}`;
}

/** Numbers stay text here, because a tampered value may not be a valid position. */
interface StoredPosition {
  readonly position: PositionText | undefined;
  readonly latestChange: PositionText | undefined;
  /** Oldest first. */
  readonly checkpoints: readonly (PositionText & { readonly sequence: string })[];
  readonly differingBlocks: readonly bigint[];
  /** The number of the last fill, according to the fills or to the position, whichever is greater. */
  readonly lastSequence: bigint;
}

const POSITION_TEXT_COLUMNS = `
  trim_scale(quantity)::text as "quantity", trim_scale(average_price)::text as "averagePrice",
  trim_scale(realised_profit)::text as "realisedProfit"`;

async function readStored(connection: Queryable, key: PositionKey): Promise<StoredPosition> {
  const values = [key.accountId, key.symbol];
  const position = await firstRow<PositionText & { readonly lastSequence: string }>(connection, {
    text: `
      select ${POSITION_TEXT_COLUMNS}, last_sequence::text as "lastSequence"
      from positions where account_id = $1::text and symbol = $2::text`,
    values,
  });
  const latestChange = await firstRow<PositionText>(connection, {
    text: `
      select ${POSITION_TEXT_COLUMNS}
      from position_changes where account_id = $1::text and symbol = $2::text order by sequence desc limit 1`,
    values,
  });
  const checkpoints = await allRows<PositionText & { readonly sequence: string }>(connection, {
    text: `
      select ${POSITION_TEXT_COLUMNS}, position_sequence::text as "sequence"
      from position_checkpoints where account_id = $1::text and symbol = $2::text order by position_sequence`,
    values,
  });
  const lastFill = await firstRow<{ readonly sequence: string }>(connection, {
    text: `
      select coalesce(max(position_sequence), 0)::text as "sequence"
      from fills where account_id = $1::text and symbol = $2::text`,
    values,
  });
  const sequences = [BigInt(lastFill?.sequence ?? 0), BigInt(position?.lastSequence ?? 0)] as const;
  return {
    position,
    latestChange,
    checkpoints,
    differingBlocks: await findDifferingFillBlocks(connection, key),
    lastSequence: sequences[0] > sequences[1] ? sequences[0] : sequences[1],
  };
}
