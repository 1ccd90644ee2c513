import { NO_COLUMN, type StatementFormat, type StatementQuestion } from '../../contracts/statements';
import { placeOf } from '../tables/table-rows';
import { references, wordsFor } from './column-questions';
import { canHave, PLURAL_FIELDS } from './column-rules';
import { BARE_REFERENCE, hasRivalry, rivalColumns } from './rival-columns';
import { FIELDS, MONEY_FIELDS, NEEDED, type StatementTable } from './statement-tables';

/** Names that were believed although another column fits as well. The reading may be right, so these don't stop a script. */
export function columnWarnings(
  tables: readonly StatementTable[],
  format: StatementFormat,
): StatementQuestion[] {
  return tables
    .filter(({ isTrusted, kind }) => !isTrusted && (kind !== 'cash' || format.compareMoney === true))
    .flatMap((table) => [
      ...symbolOrFlags(table),
      ...executionOrOrder(table),
      ...unusedRivals(table, format),
    ]);
}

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
  if (kind !== 'trades' || layout.assigned.has('executionId')) return [];
  const reference = layout.column('clientOrderId');
  if (reference === undefined || !BARE_REFERENCE.test(reference.key)) return [];
  if (!canHave('executionId', reference) || rivalColumns(layout, 'clientOrderId').length === 0) return [];
  const question = `Which column has the execution id? (${placeOf(header)}) "${reference.reference}" may be that of the trade or of the order.`;
  return [{ setting: 'columns.executionId', question, answers: [reference.reference, NO_COLUMN] }];
}

function unusedRivals(
  { kind, layout, header }: StatementTable,
  format: StatementFormat,
): StatementQuestion[] {
  const fields = FIELDS[kind]
    .filter((field) => format.compareMoney === true || !MONEY_FIELDS.includes(field))
    .filter((field) => (format.columns?.[field] ?? format.constants?.[field]) === undefined);
  return fields.filter(hasRivalry).flatMap((field) => {
    const [rivals, chosen] = [references(rivalColumns(layout, field)), references(layout.all(field))];
    if (rivals.length === 0) return [];
    const current = chosen.length === 0 ? NO_COLUMN : chosen.join('+');
    const reading = chosen.length === 0 ? 'None is used' : `"${current}" is used`;
    const others = PLURAL_FIELDS.has(field) ? [[...chosen, ...rivals].join('+')] : rivals;
    return {
      setting: `columns.${field}`,
      question: `Which column has the ${wordsFor(field)}? (${placeOf(header)}) ${reading}, but "${rivals.join('" or "')}" may have it.`,
      answers: [...new Set([...others, current, ...(NEEDED[kind].includes(field) ? [] : [NO_COLUMN])])],
    };
  });
}
