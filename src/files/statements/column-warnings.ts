import { NO_COLUMN, type StatementField, type StatementQuestion } from '../../contracts/statements';
import { placeOf } from '../tables/table-rows';
import { references } from './column-questions';
import { canHave, isSimilar, type Column } from './column-rules';
import type { StatementTable } from './statement-tables';

/** Names that were believed although another column fits as well. The reading may be right, so these don't stop a script. */
export function columnWarnings(tables: readonly StatementTable[]): StatementQuestion[] {
  return tables
    .filter(({ isTrusted }) => !isTrusted)
    .flatMap((table) => [...symbolOrFlags(table), ...executionOrOrder(table)]);
}

const NO_IDS = ['price', 'quantity', 'amount', 'executedAt', 'fee'] as const;

/** Flags have one or two letters, or are a list. Beside a `Code` with other values, `Market` may be the exchange. */
function symbolOrFlags({ layout, header }: StatementTable): StatementQuestion[] {
  const [symbol, code] = [layout.column('symbol'), layout.column('codes')];
  if (symbol === undefined || code === undefined || layout.proofOf('symbol') !== 'elimination') return [];
  if (layout.proofOf('codes') === 'answer' || code.values.length < symbol.values.length) return [];
  if (code.values.every((value) => /^\p{L}{1,2}$|[;,]/u.test(value))) return [];
  const question = `Which column has the symbol, "${code.reference}" or "${symbol.reference}"? (${placeOf(header)})`;
  return [{ setting: 'columns.symbol', question, answers: references([code, symbol]) }];
}

/** A bare `Reference` doesn't say what it refers to. */
function executionOrOrder({ kind, layout, header }: StatementTable): StatementQuestion[] {
  const reference = layout.columns.find(({ key }) => /^ref(?:erence)?$/.test(key));
  if (kind !== 'trades' || reference === undefined) return [];
  const orders = layout
    .free()
    .filter((column) => column.key.includes('order') && column.values.some((value) => /\d/.test(value)))
    .filter((column) => !NO_IDS.some((field) => isSimilar(field, column)));
  if (orders.length === 0) return [];
  const isOrderId =
    layout.column('clientOrderId') === reference && layout.proofOf('clientOrderId') === 'name';
  const ask = (field: StatementField, noun: string, columns: readonly Column[]): StatementQuestion => ({
    setting: `columns.${field}`,
    question: `Which column has the ${noun}? (${placeOf(header)}) "${reference.reference}" may be that of the trade or of the order.`,
    answers: [...references(columns), NO_COLUMN],
  });
  const mayBeExecutionId =
    isOrderId && !layout.assigned.has('executionId') && canHave('executionId', reference);
  return [
    ...(mayBeExecutionId ? [ask('executionId', 'execution id', [reference])] : []),
    ...(isOrderId || !layout.assigned.has('clientOrderId')
      ? [ask('clientOrderId', 'order id', [...orders, reference])]
      : []),
  ];
}
