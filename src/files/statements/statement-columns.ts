import { ACCOUNT_ID, SYMBOL, type Side } from '../../domain/order';
import { STATEMENT_FIELDS, type StatementField, type StatementFormat } from '../../contracts/statements';
import { findColumns, findNamedColumns, most, type ColumnRule, type Columns } from '../tables/table-columns';
import type { Table } from '../tables/table-records';
import type { TableRow } from '../tables/table-rows';
import { readingsOfNumber } from '../tables/written-numbers';
import { readTime } from '../tables/written-times';

/**
 * The columns of a statement: its fields, a date and a time of day that make up `executedAt` together, and codes of which one
 * says that a trade is busted.
 */
export type StatementColumn = StatementField | 'date' | 'timeOfDay' | 'codes';

export interface StatementTable extends Table {
  readonly kind: 'trades' | 'positions';
  readonly columns: Columns<StatementColumn>;
  /** Fields for which several columns have the same name. */
  readonly unclear: readonly StatementColumn[];
  /** Present if the name of a column says that its times are in UTC. */
  readonly timeZone?: 'UTC';
  /** True if the columns have the documented names, or those of the format. Other columns then have no meaning. */
  readonly isDocumented: boolean;
}

const words = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '');

const isNumber = (value: string): boolean => readingsOfNumber(value).size > 0;
const hasDate = (value: string): boolean => (readTime(value)?.dates.length ?? 0) > 0;
const hasTime = (value: string): boolean => readTime(value)?.time !== undefined;

/**
 * The names that brokers give to the columns of their statements. `columnKey` has removed spaces and signs. Rules come in the order in
 * which they choose, and names in the order of preference.
 */
const RULES: readonly ColumnRule<StatementColumn>[] = [
  {
    field: 'executionId',
    names:
      words(`executionid execid ibexecid executionno executionnumber executionref executionreference execution
      fillid dealid dealno dealnumber dealref dealreference deal tradeid tradeno tradenumber traderef tradereference
      tradeticket ticket ticketid ticketno ticketnumber matchid transactionid transactionno transactionnumber transactionref
      txid txnid uniquetransactionidentifier uti id`),
    fits: (values) => values.length > 0 && new Set(values).size === values.length,
  },
  {
    field: 'clientOrderId',
    names:
      words(`clientorderid clordid clientorderref clientorderreference customerorderid instructionid orderreference
      orderref clientreference clientref customerreference yourreference yourref externalreference externalid reference ref
      orderid orderno ordernumber ordertxid order`),
    fits: (values) => values.length > 0,
  },
  {
    field: 'accountId',
    names:
      words(`accountid account accountno accountnumber accountcode clientaccountid clientaccount acct acctid acctno
      tradingaccount portfolio login clientid client konto kontonummer compte cuenta conto rekening`),
    fits: (values) => most(values, (value) => accountOf(value) !== undefined),
  },
  {
    field: 'symbol',
    names:
      words(`symbol instrumentsymbol instrument instrumentid instrumentcode ticker pair currencypair ccypair product
      productid market security securityid contract item asset wertpapier symbole simbolo strumento valore`),
    fits: (values) => most(values, (value) => SYMBOL.test(value)),
  },
  {
    field: 'executedAt',
    names:
      words(`executedat executiontime exectime executiondatetime execdatetime executiontimestamp filltime filledat
      filldatetime transacttime tradetime tradedatetime tradetimestamp dealtime dealdatetime transactiontime
      transactiondatetime transactiondate tradedate executiondate dealdate filldate datetime timestamp time date createdat
      datum zeit datumzeit handelszeit fecha fechahora dateheure data dataora`),
    fits: (values) => most(values, (value) => hasDate(value) && hasTime(value)),
    mustFit: true,
  },
  {
    field: 'date',
    names:
      words(`tradedate executiondate execdate filldate dealdate transactiondate date datum handelstag fecha data
      executedat datetime executiontime tradetime timestamp time`),
    fits: (values) => most(values, hasDate),
  },
  {
    field: 'timeOfDay',
    names: words(
      `tradetime executiontime exectime filltime dealtime transactiontime time zeit uhrzeit hora heure ora tijd`,
    ),
    fits: (values) => most(values, hasTime),
    mustFit: true,
  },
  {
    field: 'side',
    names:
      words(`side buysell bs buyorsell direction action way tradeside dealside tradetype transactiontype type operation
      verb kaufverkauf sens sentido segno`),
    fits: (values) => most(values, (value) => sideOf(value) !== undefined),
  },
  {
    field: 'quantity',
    names:
      words(`lastqty lastshares fillqty filledqty fillquantity filledquantity execqty executedqty executedquantity
      executionquantity filled executed tradequantity tradeqty tradedquantity dealquantity dealsize quantity qty units shares
      contracts lots size volume vol nominal notional amount baseamount menge stuck anzahl quantite cantidad quantita aantal`),
    fits: (values) => most(values, isNumber),
  },
  {
    field: 'price',
    names:
      words(`lastpx fillprice filledprice execprice executionprice executedprice tradeprice tprice dealprice dealtprice
      price px averageprice avgprice avgfillprice rate dealrate exchangerate kurs preis ausfuhrungskurs prix cours precio
      prezzo koers prijs`),
    fits: (values) => most(values, (value) => isNumber(value.replace(CURRENCY_SIGN, ''))),
  },
  {
    field: 'busted',
    names: words(`busted cancelled canceled iscancelled bust tradestatus status state`),
    fits: () => true,
  },
  { field: 'codes', names: words('notescodes codes code'), fits: () => true },
  {
    field: 'position',
    names: words(
      `position netposition openposition closingposition positionquantity netquantity eodposition`,
    ),
    fits: (values) => most(values, isNumber),
    mustFit: true,
  },
];

export const CURRENCY_SIGN = /^\s*[$€£¥]\s*|\s*[$€£¥]\s*$/gu;

const SIDES: Readonly<Record<Side, readonly string[]>> = {
  buy: words(`buy b bought bot purchase purchased buytoopen buytoclose buytocover bto btc marketbuy limitbuy kauf achat compra acquisto
    koop 1`),
  sell: words(`sell s sold sld sale sellshort shortsell soldshort selltoopen selltoclose sto stc marketsell limitsell verkauf vente
    venta vendita verkoop 2`),
};

/** Reads a side in the words of brokers; 1 and 2 are those of FIX. */
export function sideOf(text: string): Side | undefined {
  const word = text.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '');
  return (['buy', 'sell'] as const).find((side) => SIDES[side].includes(word));
}

/** Reads an account id that may have the account's name behind it, as in `acme - Margin`. */
export function accountOf(text: string): string | undefined {
  const id = text.replace(/(?:\s+[-–|/:]|\s*\().*$/u, '').trim();
  return ACCOUNT_ID.test(id) ? id : undefined;
}

const NEEDED = {
  trades: ['executionId', 'symbol', 'quantity', 'price', 'executedAt'],
  positions: ['symbol', 'position'],
} as const;

const KINDS = ['trades', 'positions'] as const;

/** The columns that a row lacks to be the header of trades. */
export interface IncompleteHeader {
  readonly missing: readonly StatementColumn[];
  /** The names of columns that have no meaning yet. */
  readonly unknown: readonly string[];
}

/** Recognises the header of trades or positions. */
export function findStatementTable(
  header: TableRow,
  below: readonly TableRow[],
  { columns: names = {}, constants = {} }: StatementFormat,
): StatementTable | IncompleteHeader {
  const missingIn = (columns: Columns<StatementColumn>, kind: StatementTable['kind']): StatementColumn[] =>
    NEEDED[kind].filter((field) => {
      const isThere = columns.has(field) || (field === 'executedAt' && columns.has('date'));
      return !isThere && constants[field] === undefined;
    });
  const named = findNamedColumns<StatementColumn>(header.cells, STATEMENT_FIELDS, names);
  const documented = KINDS.find((kind) => missingIn(named, kind).length === 0);
  if (documented !== undefined) {
    return tableOf({ kind: documented, header, columns: named, unclear: [], isDocumented: true });
  }
  const given = findNamedColumns(header.cells, Object.keys(names) as StatementColumn[], names);
  const found = withoutSpareColumns(findColumns(header.cells, below, RULES, given));
  const kind = KINDS.find((each) => missingIn(found.columns, each).length === 0);
  if (kind === undefined) {
    const used = new Set(found.columns.values());
    const unknown = header.cells.filter((cell, index) => cell !== '' && !used.has(index));
    return { missing: missingIn(found.columns, 'trades'), unknown };
  }
  return tableOf({ kind, header, ...found, isDocumented: false });
}

/** A column with date and time needs no other beside it. */
function withoutSpareColumns<T extends { readonly columns: Columns<StatementColumn> }>(found: T): T {
  if (!found.columns.has('executedAt')) return found;
  const isSpare = (column: StatementColumn): boolean => column === 'date' || column === 'timeOfDay';
  return { ...found, columns: new Map([...found.columns].filter(([column]) => !isSpare(column))) };
}

function tableOf(table: Omit<StatementTable, 'isRecord' | 'isReadable' | 'timeZone'>): StatementTable {
  const { kind, header, columns } = table;
  const cellOf = (cells: readonly string[], column: StatementColumn): string =>
    cells[columns.get(column) ?? -1] ?? '';
  const main = (kind === 'trades' ? ['executedAt', 'date'] : ['position']) as StatementColumn[];
  const value = kind === 'trades' ? 'price' : 'position';
  const isUtc = (['executedAt', 'date', 'timeOfDay'] as const).some((column) =>
    /\b(?:UTC|GMT)\b/i.test(cellOf(header.cells, column)),
  );
  return {
    ...table,
    ...(isUtc ? { timeZone: 'UTC' } : {}),
    isRecord: (cells) =>
      cellOf(cells, 'symbol') !== '' || main.some((column) => /\d/.test(cellOf(cells, column))),
    isReadable: (cells) => isNumber(cellOf(cells, value)) && cellOf(cells, 'symbol') !== '',
  };
}
