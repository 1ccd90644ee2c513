import type { StatementField } from '../../contracts/statements';
import { SYMBOL } from '../../domain/order';
import { readingsOfNumber } from '../tables/written-numbers';
import { readTime } from '../tables/written-times';
import { accountOf, directionOf, splitUnit, words } from './statement-words';

/** A column of a table, with a sample of its values. */
export interface Column {
  readonly index: number;
  readonly name: string;
  /** The name as `columnKey` writes it. */
  readonly key: string;
  /** The name in answers: `#5` if the column has none, or shares it. */
  readonly reference: string;
  /** The offset from UTC that its name gives. */
  readonly offset: string | undefined;
  /** One for each row of the sample. */
  readonly cells: readonly string[];
  /** The cells that aren't empty. */
  readonly values: readonly string[];
}

/** How the column of a field is recognised. */
export interface ColumnRule {
  readonly field: StatementField;
  /** Names that mean nothing else, the best one first. */
  readonly exact: readonly string[];
  /** Names that brokers also use for other things. Such a column is proved if no other one can have the field. */
  readonly ambiguous?: readonly string[];
  /** Names that only make a suggestion. */
  readonly similar?: RegExp;
  /** Names that cast doubt on an exact one: beside `Avg Price`, `Price` may be the limit of an order. */
  readonly rival?: RegExp;
  readonly fits: (values: readonly string[]) => boolean;
  /** True if even an exact name needs values that fit. Otherwise they are reported as mistakes. */
  readonly mustFit?: true;
}

/** Half of the values are enough, because some rows are totals or no trades. */
const most =
  (isRight: (value: string) => boolean) =>
  (values: readonly string[]): boolean =>
    values.length > 0 && values.filter(isRight).length * 2 >= values.length;

export const isNumber = (value: string): boolean => readingsOfNumber(splitUnit(value).number).size > 0;
const hasDate = (value: string): boolean => (readTime(value)?.dates.length ?? 0) > 0;
export const areNumbers = most(isNumber);
export const haveClocks = most((value) => readTime(value)?.time !== undefined);
const haveDates = most(hasDate);
const areWords = most((value) => /\p{L}/u.test(value) && !isNumber(value) && !hasDate(value));
const areUnique = (values: readonly string[]): boolean =>
  values.length > 0 && new Set(values).size === values.length;
const always = (): boolean => true;

/** Columns that describe a trade without changing what it is. */
export const DESCRIPTIVE =
  /^(?:notes?|comments?|remarks?|memo|exchange|venue|profit|pl|pnl|pips)$|currency$|ccy$|^currency|(?:class|category|type)$/;
const CONTRACT_TERM =
  /^(?:exp|expir.*|maturity.*|strike.*|(?:contract|delivery)month|putcall|callput|right)$/;
export const isContractTerm = ({ key, values }: Column): boolean =>
  CONTRACT_TERM.test(key) || values.some((value) => /^(?:call|put)$/i.test(value));
/** Shorter names of classes, such as `BOND`, are also tickers. */
const ASSET_CLASS = /^(?:stocks?|shares?|equity|equities|options?|futures?|forex|crypto)$/i;
/** Under a heading such as `Symbol`, the name of a class is a ticker. */
export const hasAssetClasses = ({ key, values }: Column): boolean =>
  key === 'instrument' && values.filter((value) => ASSET_CLASS.test(value)).length * 2 > values.length;
export const ORDER_PRICE = /^(?:limit|stop)price$/;
export const MULTIPLIER = /multiplier|contractsize/;
/** A column that counts in thousands or millions, as in `Quantity (000s)`. */
export const SCALED = /\((?:in )?(?:[^)]*000'?s?|k|mm?|mn|mio\.?|thousands?|millions?)\)/i;
/** A rate of exchange is never taken for a price without an answer. */
export const FX_RATE = /exchangerate|fx|conversionrate|cambio|wechselkurs|wisselkoers|tauxdechange/;

/** Each of the first words joined with each of the second, as in `exitprice`. */
const compounds = (first: string, second: string): string[] =>
  words(second).flatMap((noun) => words(first).map((word) => word + noun));

const FILLED = 'fill filled exec execute executed execution traded dealt';
/** Names such as `Qty filled` and `Executed size`. */
const ofFills = (nouns: string): string[] => [
  ...new Set([...compounds(FILLED, nouns), ...compounds(nouns, FILLED)]),
];

const TIMES =
  words(`executedat executiontime exectime executiondatetime execdatetime executiontimestamp filltime filledat
  filledtime filldatetime transacttime tradetime tradedatetime tradetimestamp dealtime dealdatetime transactiontime
  transactiondatetime transactiondate tradedate executiondate dealdate filldate datetime timestamp time date createdat
  datum zeit datumzeit handelszeit fecha fechahora dateheure data dataora`);

/** Rules choose in this order. A field with two rules gets the second if the first finds nothing. */
export const RULES: readonly ColumnRule[] = [
  {
    field: 'executionId',
    exact:
      words(`executionid execid ibexecid executionno executionnumber executionref executionreference execution
      fillid dealid dealno dealnumber dealref dealreference deal tradeid tradeno tradenumber traderef tradereference
      tradeticket ticket ticketid ticketno ticketnumber matchid transactionid transactionno transactionnumber transactionref
      txid txnid uniquetransactionidentifier uti id`),
    similar: /(?:id|no|nr|number|nummer|ref)$/,
    fits: areUnique,
  },
  {
    field: 'cancels',
    exact: words('execrefid refexecutionid origexecid origtradeid originaltradeid cancels'),
    fits: always,
  },
  {
    field: 'clientOrderId',
    exact:
      words(`clientorderid clordid clientorderref clientorderreference customerorderid instructionid orderreference
      orderref clientreference clientref customerreference yourreference yourref externalreference externalid reference ref
      orderid orderno ordernumber ordertxid order`),
    fits: (values) => values.length > 0,
  },
  {
    field: 'accountId',
    exact:
      words(`accountid account accountno accountnumber accountcode clientaccountid clientaccount acct acctid acctno
      tradingaccount portfolio login clientid client konto kontonummer compte cuenta conto rekening`),
    similar: /account|acct|portfolio|customer|depot|^(?:book|fund|ac|acc|accno)$/,
    rival: /^(?:sub)?account$/,
    fits: most((value) => accountOf(value) !== undefined),
  },
  {
    field: 'symbol',
    exact: words(
      'symbol instrumentsymbol instrument instrumentid instrumentcode ticker pair currencypair ccypair',
    ),
    ambiguous: words(
      'product productid market security securityid contract item asset wertpapier symbole simbolo strumento valore isin',
    ),
    similar: /symbol|ticker|instrument|contract|produ[ck]t|pair|isin|security|coin|stock|asset/,
    rival: /^(?:contract|localsymbol)$/,
    fits: most((value) => SYMBOL.test(value)),
  },
  {
    field: 'executedAt',
    exact: TIMES,
    rival: /fill|exec|clos(?:e|ing)|^(?:trade|deal|transact)/,
    fits: (values) => haveDates(values) && haveClocks(values),
    mustFit: true,
  },
  {
    field: 'executedAt',
    exact:
      words(`tradedate executiondate execdate filldate dealdate transactiondate date datum handelstag fecha data
      executedat datetime executiontime tradetime timestamp time`),
    similar: /time|date|datum|traded|executed|filled|created|opened|closed/,
    fits: haveDates,
  },
  {
    field: 'timeOfDay',
    exact: words(
      'timeofday tradetime executiontime exectime filltime dealtime transactiontime time zeit uhrzeit hora heure ora tijd',
    ),
    similar: /time|zeit/,
    fits: haveClocks,
    mustFit: true,
  },
  {
    field: 'side',
    exact:
      words(`side buysell bs buyorsell direction action way tradeside dealside tradetype transactiontype type operation
      verb kaufverkauf sens sentido segno longshort`),
    fits: (values) =>
      values.some((value) => directionOf(value) !== undefined) ||
      most((value) => /^[12]$/.test(value))(values),
    mustFit: true,
  },
  {
    field: 'side',
    exact: words(
      'side buysell bs buyorsell direction way tradeside dealside kaufverkauf sens sentido segno dir',
    ),
    similar: /side|direction|buy|sell|long|short|^(?:ls|dir|dc|debitcredit)$/,
    fits: areWords,
  },
  {
    field: 'quantity',
    exact: [
      ...words(`lastqty lastshares fillqty filledqty fillquantity filledquantity execqty executedqty executedquantity
      executionquantity filled executed tradequantity tradeqty tradedquantity dealquantity dealsize quantity qty units shares
      contracts lots size volume vol menge stuck anzahl quantite cantidad quantita aantal sz`),
      ...ofFills('qty quantity size'),
    ],
    ambiguous: words('nominal notional amount baseamount'),
    similar: /^(?!.*price).*(?:quantit|qty|shares|units|contracts|lot|size|volume|amount)/,
    rival: /^(?!.*(?:price|px|id$|type$|time|value|fee|comm|unfilled)).*(?:fill|exec|last)/,
    fits: areNumbers,
  },
  {
    field: 'price',
    exact: [
      ...words(`lastpx fillprice filledprice execprice executionprice executedprice tradeprice tprice dealprice dealtprice
      price px averageprice avgprice avgfillprice dealrate kurs preis ausfuhrungskurs prix cours precio prezzo koers prijs`),
      ...ofFills('price px'),
    ],
    ambiguous: words('rate exchangerate'),
    similar: /price|px|preis|kurs|prix|precio|prezzo|rate|level|cost(?:per)?(?:share|unit)|unitcost/,
    rival: /^(?=.*(?:price|px)).*(?:avg|average|fill|exec|deal|last|^trade|per(?:unit|share)|^unit)/,
    fits: areNumbers,
  },
  {
    field: 'busted',
    exact: words('busted cancelled canceled iscancelled bust tradestatus status state'),
    fits: always,
  },
  { field: 'codes', exact: words('notescodes codes code'), fits: always },
  {
    field: 'position',
    exact: words(
      'position netposition openposition closingposition positionquantity netquantity eodposition',
    ),
    fits: areNumbers,
    mustFit: true,
  },
  {
    field: 'kind',
    exact:
      words(`kind type transactiontype tradetype activitytype recordtype exectype action operation activity event
      datadiscriminator levelofdetail`),
    fits: areWords,
    mustFit: true,
  },
  {
    field: 'fee',
    exact: words('fee fees commission commissions commfee feescomm ibcommission'),
    similar: /fee|comm(?!ent)|charge|brokerage|gebuhr|kosten|costs|costes|frais|courtage/,
    fits: areNumbers,
  },
  {
    field: 'feeCurrency',
    exact: words('feecurrency feecoin feeasset commissioncurrency commissionasset ibcommissioncurrency'),
    fits: always,
  },
  { field: 'financing', exact: words('financing swap'), fits: always },
  { field: 'balance', exact: words('balance cashbalance'), fits: always },
  { field: 'currency', exact: words('currency currencyprimary ccy'), fits: always },
  {
    field: 'amount',
    exact: words('netamount netcash amount total profit'),
    similar:
      /amount|total|value|valor|proceeds|money|cost|gross|net|consideration|funds|betrag|wert|montant|importe/,
    fits: areNumbers,
  },
];

const OPENING = 'open opening opened entry entered buy bought';
const CLOSING = 'close closing closed exit exited sell sold';
const TIME_NOUNS = 'datetime timestamp time at dt date timeutc dateutc';
const pricesOf = (leg: string): string[] =>
  compounds(leg, 'price rate level').flatMap((name) => [name, `avg${name}`, `average${name}`]);

/** The rules for a table whose rows are closed positions. They come before the others. */
export const CLOSING_RULES: readonly ColumnRule[] = [
  {
    field: 'closedAt',
    exact: [...compounds(CLOSING, TIME_NOUNS), ...words('close closed exit')],
    similar: /time|date/,
    fits: haveDates,
    mustFit: true,
  },
  {
    field: 'closePrice',
    exact: pricesOf(CLOSING),
    similar: /price|px|level|per(?:share|unit)/,
    fits: areNumbers,
  },
  {
    field: 'executedAt',
    exact: [...compounds(OPENING, TIME_NOUNS), ...words('open opened entry')],
    fits: haveDates,
    mustFit: true,
  },
  { field: 'price', exact: pricesOf(OPENING), fits: areNumbers },
  { field: 'side', exact: compounds('opening entry closing exit', 'direction side buysell'), fits: always },
  { field: 'quantity', exact: words('closingquantity'), fits: areNumbers },
];

/** Fields that can have several columns, as in `columns.fee=Commission+Clearing`. */
export const PLURAL_FIELDS: ReadonlySet<StatementField> = new Set(['kind', 'fee']);

const LAST_RULES = new Map([...CLOSING_RULES, ...RULES].map((rule) => [rule.field, rule]));

export function isSimilar(field: StatementField, column: Column): boolean {
  return isAmbiguous(field, column) || LAST_RULES.get(field)?.similar?.test(column.key) === true;
}

export function isAmbiguous(field: StatementField, { key }: Column): boolean {
  return ambiguousNames(field).includes(key);
}

export function ambiguousNames(field: StatementField): readonly string[] {
  return LAST_RULES.get(field)?.ambiguous ?? [];
}

export function isExact(field: StatementField, { key }: Column): boolean {
  return LAST_RULES.get(field)?.exact.includes(key) === true;
}

/** True if the values of a column can be those of the field. Symbols can be digits, but only under a name that says so. */
export function canHave(field: StatementField, column: Column): boolean {
  if (column.values.length === 0) return isSimilar(field, column);
  if (field === 'symbol') return areWords(column.values) || isAmbiguous(field, column);
  return LAST_RULES.get(field)?.fits(column.values) === true;
}

export const KNOWN_NAMES: ReadonlySet<string> = new Set(
  [...CLOSING_RULES, ...RULES].flatMap(({ exact, ambiguous = [] }) => [...exact, ...ambiguous]),
);
