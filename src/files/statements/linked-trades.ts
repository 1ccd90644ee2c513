import type { StatementFormat } from '../../contracts/statements';
import { idsOf, kindOf, referenceOf, type TradeKind } from './row-kinds';
import type { CancellingRow } from './statement-cancellations';
import { MAX_NOTES } from './statement-references';
import { StatementRow } from './statement-row';
import type { PlacedRow } from './statement-sections';

interface Naming {
  readonly referringRows: readonly CancellingRow[];
  readonly namedByTrades: ReadonlySet<string>;
}

/** True for a row that stays a trade if no other row has to do with it. */
export function isPlainTrade({ is, says }: TradeKind): boolean {
  return is === 'trade' && says === 'trade';
}

/** Finds the plain trades that name an id and have to do with another row of the file, and a few others for the notes. */
export async function findLinkedTrades(
  { referringRows, namedByTrades }: Naming,
  rows: () => AsyncIterable<PlacedRow>,
  format: StatementFormat,
): Promise<CancellingRow[]> {
  if (namedByTrades.size === 0) return [];
  const shared = new Set(referringRows.flatMap(({ row }) => [referenceOf(row), ...idsOf(row)]));
  for await (const row of recordsOf(rows(), format)) {
    for (const id of idsOf(row).filter((each) => namedByTrades.has(each))) shared.add(id);
  }
  const trades: CancellingRow[] = [];
  for await (const row of recordsOf(rows(), format)) {
    const reference = referenceOf(row);
    const isNeeded = trades.length < MAX_NOTES || [reference, ...idsOf(row)].some((id) => shared.has(id));
    if (reference === '' || !isNeeded) continue;
    const kind = kindOf(row);
    if ('busted' in kind && isPlainTrade(kind)) trades.push({ row, kind });
  }
  return trades;
}

async function* recordsOf(
  rows: AsyncIterable<PlacedRow>,
  format: StatementFormat,
): AsyncGenerator<StatementRow> {
  for await (const placed of rows) {
    if (!('unused' in placed) && !placed.isHeader) yield new StatementRow(placed.row, placed.table, format);
  }
}
