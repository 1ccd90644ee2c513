import { Readable } from 'node:stream';
import type { ReadLine } from '../../src/files/statements/statement-file';
import type { StatementContent, StatementEntry, StatementTrade } from '../../src/contracts/statement-lines';
import type { StatementBody } from '../../src/contracts/statements';
import type { DifferenceBody } from '../../src/contracts/differences';
import type { PublishedAction } from '../../src/contracts/published';
import { firstRow } from '../../src/db/pool';
import { compareOpenDifferences } from '../../src/db/reconciliation/compare-statements';
import { replayOf, type ReplayParts } from '../../src/db/recovery/replays';
import { inTransaction } from '../../src/db/transaction';
import type { OrderKey } from '../../src/domain/order';
import { decideDifference, listDifferences } from '../../src/db/reconciliation/differences';
import { withdrawStatement, type ImportedStatement } from '../../src/db/reconciliation/statements';
import type { Execution } from '../../src/domain/execution';
import { importStatement } from './import-statement';
import { seeded } from '../support/seeded';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

export let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(async () => {
  await database.drop();
});

export const PERIOD = {
  from: '2020-01-01T00:00:00Z',
  to: `${new Date().getUTCFullYear() + 3}-01-01T00:00:00Z`,
};

export const importContent = (
  { trades, positions = [] }: Partial<StatementContent>,
  change: Partial<ImportedStatement> & Pick<ImportedStatement, 'source'>,
): Promise<StatementBody> => {
  const lines = [
    ...(trades ?? []).map((trade, index) => ({ trade, place: `line ${index + 1}` })),
    ...positions.map((position) => ({ position, place: 'at the end' })),
  ];
  return importStatement(database.pool, {
    name: 'a test',
    importedBy: 'test',
    lines: () => Readable.from(lines) as AsyncIterable<ReadLine>,
    ...change,
  });
};

export const importLines = (
  source: string,
  lines: readonly StatementEntry[],
  change: Partial<ImportedStatement> = {},
): Promise<StatementBody> =>
  importContent(
    {},
    {
      source,
      lines: () => Readable.from(lines.map((line, index) => ({ ...line, place: `line ${index + 1}` }))),
      ...change,
    },
  );

/** The open differences after comparing them again, oldest first. */
export async function recheck(source: string): Promise<DifferenceBody[]> {
  await inTransaction(database.pool, (connection) => compareOpenDifferences(connection, source));
  return (await listDifferences(database.pool, { source, closed: false, limit: 100 })).toReversed();
}

export async function adoptByTwo(
  { id }: DifferenceBody,
  order?: OrderKey,
): ReturnType<typeof decideDifference> {
  const command = { id, decision: 'adopt', reason: 'a test', order } as const;
  await decideDifference(database.pool, { ...command, by: 'ann' });
  return decideDifference(database.pool, { ...command, by: 'bob' });
}

/** One operator withdraws a statement, and another accepts the differences that this leaves. */
export async function withdrawByTwo(id: string): ReturnType<typeof withdrawStatement> {
  const reason = 'a test';
  const withdrawn = await withdrawStatement(database.pool, { id, reason, by: 'ann' });
  for (const each of await listDifferences(database.pool, {
    source: withdrawn!.source,
    closed: false,
    limit: 100,
  }))
    if (each.proposal?.superseded === true)
      await decideDifference(database.pool, { id: each.id, decision: 'accept', reason, by: 'bob' });
  return withdrawn;
}

/** Adopts a difference and loses that, as a restore does. The result applies the audit entry again. */
export async function loseAdoption(
  { id }: DifferenceBody,
  order?: OrderKey,
): Promise<() => Promise<unknown>> {
  let entry: PublishedAction | undefined;
  const lost = inTransaction(database.pool, async (connection) => {
    for (const by of ['ann', 'bob'])
      await decideDifference(connection, { id, decision: 'adopt', reason: 'a test', order, by });
    entry = await firstRow(connection, {
      text: 'select id, action, input, reason, done_by as by from audit_log order by number desc limit 1',
    });
    throw new Error('restored');
  });
  await expect(lost).rejects.toThrow('restored');
  const parts = { executions: { deliver: () => Promise.resolve() } } as unknown as ReplayParts;
  return () => inTransaction(database.pool, (connection) => replayOf(entry!)!(connection, parts));
}

export const statement = (source: string, trades: readonly StatementTrade[]): Promise<StatementBody> =>
  importContent({ trades }, { source, ...PERIOD });

export const openDifferences = async (source: string): Promise<[string, string | null][]> => {
  const rows = await listDifferences(database.pool, { source, closed: false, limit: 10_000 });
  return rows.map(({ kind, executionId }): [string, string | null] => [kind, executionId]).toSorted();
};

export const tradeOf = ({
  executionId,
  symbol,
  side,
  quantity,
  price,
  executedAt,
}: Execution): StatementTrade & Pick<Execution, 'executionId'> => ({
  ...{ executionId, symbol, side, quantity: quantity!, price: price!, executedAt, busted: false },
});

/** Imports statements of these fills with random changes, and expects exactly these changes as differences. */
export async function compareWithRandomChanges(
  source: string,
  fills: readonly Execution[],
  rounds: number,
): Promise<void> {
  const trades = fills.map(tradeOf);
  expect(trades.length).toBeGreaterThan(20);
  for (let seed = 1; seed <= rounds; seed += 1) {
    const random = seeded(seed);
    const expected: [string, string][] = [];
    const changed = trades.flatMap((trade, index): StatementTrade[] => {
      const { executionId, quantity } = trade;
      switch (Math.floor(random() * 12)) {
        case 0:
          expected.push(['MISSING_THERE', executionId]);
          return [];
        case 1:
          expected.push(['DIFFERENT', executionId]);
          return [{ ...trade, quantity: `${quantity}.5` }];
        case 2:
          expected.push(['DIFFERENT', executionId]);
          return [{ ...trade, price: '0.01' }];
        case 3:
          expected.push(['BUSTED_THERE', executionId]);
          return [{ ...trade, busted: true }];
        case 4:
          expected.push(['MISSING_HERE', `${seed}-${index}`]);
          return [trade, { ...trade, executionId: `${seed}-${index}` }];
        default:
          return [trade];
      }
    });
    await statement(source, changed);
    expect(await openDifferences(source)).toEqual(expected.toSorted());
  }
  await statement(source, trades);
  expect(await openDifferences(source)).toEqual([]);
}
