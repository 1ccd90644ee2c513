import type { StatementField } from '../../contracts/statements';
import { readNumber } from '../tables/written-numbers';
import { readTime } from '../tables/written-times';
import { findProducts, type Product } from './column-arithmetic';
import type { Layout } from './column-layout';
import {
  ambiguousNames,
  canHave,
  DESCRIPTIVE,
  FX_RATE,
  hasAssetClasses,
  haveClocks,
  isAmbiguous,
  isContractTerm,
  isExact,
  isSimilar,
  ORDER_PRICE,
  PLURAL_FIELDS,
  SCALED,
  type Column,
  type ColumnRule,
} from './column-rules';
import { directionOf, phraseOf, splitUnit } from './statement-words';

/** The ways to prove that a column has a field. Each leaves alone what is already assigned. */

/** @param isTrusted the source was set up with these columns, so only a name that occurs twice is a doubt */
export function proveByNames(layout: Layout, rules: readonly ColumnRule[], isTrusted: boolean): void {
  for (const rule of rules) {
    const { field } = rule;
    if (layout.assigned.has(field) || (field === 'timeOfDay' && hasClock(layout))) continue;
    const free = layout.columns.filter((column) => layout.fieldsOf(column).length === 0);
    const named = exactColumns(rule, free);
    const [best] = named;
    if (best === undefined) continue;
    const rivals = PLURAL_FIELDS.has(field) ? [] : rivalsOf(best, rule, free, isTrusted);
    const filled = rivals.filter(
      (column) => FACTORS.some((each) => each === field) && column.key !== best.key && isExact(field, column),
    );
    if (rivals.length > 0) layout.suggest(field, [...filled, best, ...rivals]);
    else layout.assign(field, PLURAL_FIELDS.has(field) ? named : [best], 'name');
  }
}

function exactColumns(
  { field, exact, ambiguous = [], fits, mustFit }: ColumnRule,
  free: readonly Column[],
): Column[] {
  const named = exact.flatMap((name) =>
    // `Currency (Total)` is not the currency of the row.
    free.filter((column) => column.key === name && !(field === 'currency' && column.name.includes('('))),
  );
  const fitting = named
    .filter(({ values }) => fits(values))
    .toSorted((a, b) => Number(hasAssetClasses(a)) - Number(hasAssetClasses(b)));
  // `Instrument` may be a description, beside the `Contract`.
  if (
    fitting.length === 0 &&
    named.some(({ values }) => values.length > 0) &&
    free.some(({ key, values }) => ambiguous.includes(key) && fits(values))
  )
    return [];
  const others = named.filter(({ cells }) => mustFit !== true || cells.length === 0);
  return [...new Set([...fitting, ...others])];
}

function rivalsOf(
  best: Column,
  { field, rival, fits }: ColumnRule,
  free: readonly Column[],
  isTrusted: boolean,
): Column[] {
  // A name that is mostly empty is about something else, such as the currency pair of a conversion.
  const isFuller = (column: Column): boolean =>
    field === 'symbol' &&
    isSimilar(field, column) &&
    canHave(field, column) &&
    !DESCRIPTIVE.test(column.key) &&
    column.values.length > best.values.length * 2;
  const isRival = (column: Column): boolean =>
    column.key === best.key ||
    (!isTrusted && ((rival?.test(column.key) === true && !rival.test(best.key)) || isFuller(column)));
  return free.filter((column) => isRival(column) && fits(column.values) && !areEqual(column, best));
}

export function areEqual(a: Column, b: Column): boolean {
  const plain = (cell = ''): string => readNumber(cell, '.') ?? cell;
  return a.cells.every((cell, row) => plain(cell) === plain(b.cells[row]));
}

export function hasClock(layout: Layout): boolean {
  return layout.has('timeOfDay') || haveClocks(layout.column('executedAt')?.values ?? []);
}

/** A column with cells such as `Buy 3 @ 139.74` has three fields. */
export function proveByPhrases(layout: Layout): void {
  if (layout.assigned.has('price') || layout.assigned.has('quantity')) return;
  const columns = layout.columns.filter(({ values }) =>
    values.some((value) => phraseOf(value) !== undefined),
  );
  if (columns.length !== 1) return;
  for (const field of ['side', 'quantity', 'price'] as const) {
    if (!layout.assigned.has(field)) layout.assign(field, columns, 'values');
  }
}

/** A column of types that says `Buy` and `Sell` has the side. The units of `2 ETH` at `0.03 BTC` are the symbol. */
export function proveByValues(layout: Layout): void {
  const free = layout.free();
  const sides = free.filter(
    ({ key, values }) => /^typ|type$|^transaction$|^category$/.test(key) && values.some(isSideWord),
  );
  if (!layout.assigned.has('side') && sides.length === 1) layout.assign('side', sides, 'values');
  if (layout.assigned.has('symbol') || free.some((column) => isSimilar('symbol', column))) return;
  const units = [...layout.all('quantity'), ...layout.all('price')].filter(
    ({ values }) => values.length > 0 && values.every((value) => splitUnit(value).code !== undefined),
  );
  if (units.length === 2) layout.assign('symbol', units, 'values');
}

/**
 * Adds the row types of FIX that are digits. In FIX 4.2, only `ExecTransType` says that a fill is a bust or a correction. In
 * `ExecType`, 0, 4 and 8 are a new, a cancelled and a rejected order.
 */
export function proveTransactionType(layout: Layout): void {
  const proof = layout.proofOf('kind') ?? 'name';
  const hasOrders = ({ key, values }: Column): boolean =>
    proof !== 'answer' && key === 'exectype' && values.some((value) => /^[048]$/.test(value));
  const columns = layout.free().filter((column) => column.key === 'exectranstype' || hasOrders(column));
  if (columns.length === 0 || proof === 'suggestion' || (proof === 'answer' && !layout.has('kind'))) return;
  layout.assign('kind', [...layout.all('kind'), ...columns], proof);
}

const isSideWord = (value: string): boolean =>
  value.length > 2 && value !== 'BTC' && directionOf(value) !== undefined;

const FACTORS = ['quantity', 'price'] as const;

/** Quantity times price is a value. That also disproves a name: `Volume` and `Price` can be the money of a trade. */
export function proveByArithmetic(layout: Layout): void {
  const settled = (field: StatementField): readonly Column[] =>
    layout.proofOf(field) === 'suggestion' ? [] : layout.all(field);
  const candidates = (field: StatementField): readonly Column[] =>
    settled(field).length > 0 ? settled(field) : (layout.doubts.get(field) ?? layout.free());
  const find = (change: Partial<Record<keyof Product, readonly Column[]>>): Product[] =>
    findProducts(
      layout.columns,
      {
        quantity: candidates('quantity'),
        price: candidates('price'),
        value: [...layout.free(), ...layout.all('side')],
        ...change,
      },
      (product) => isOriented(product, settled('price')),
    );
  for (const field of FACTORS.filter((each) => layout.proofOf(each) === 'name')) {
    const value = layout.all(field).filter(({ key }) => !/qty|quantity/.test(key));
    const others = find({ [field]: layout.free(), value }).map((product) => product[field]);
    if (others.length > 0) layout.suggest(field, [...others, ...value]);
  }
  const open = FACTORS.filter((field) => settled(field).length === 0 && layout.proofOf(field) !== 'answer');
  const products = open.length === 0 ? [] : find({});
  for (const field of open) {
    const [first, ...others] = products.map((product) => product[field]);
    if (first !== undefined && others.every((other) => areEqual(other, first))) {
      layout.assign(field, [first], 'arithmetic');
    }
  }
}

/** Asks for a named quantity that counts in thousands, or if only another column gives the value of the trade. */
export function suspectQuantity(layout: Layout): void {
  const [named, price] = [layout.all('quantity'), layout.all('price')];
  if (layout.proofOf('quantity') !== 'name') return;
  const value = layout.free().filter((column) => isSimilar('amount', column));
  const fitting = (quantity: readonly Column[]): Column[] =>
    findProducts(layout.columns, { quantity, price, value }, (product) => isOriented(product, price)).map(
      (product) => product.quantity,
    );
  const others =
    fitting(named).length > 0 ? [] : fitting(layout.free().filter((column) => !value.includes(column)));
  if (others.length > 0 || named.some(({ name }) => SCALED.test(name)))
    layout.suggest('quantity', [...others, ...named]);
}

/** Asks for a named quantity or price that is the product of the other one and an unused column, whatever that is called. */
export function suspectValue(layout: Layout): void {
  const named = { quantity: layout.all('quantity'), price: layout.all('price') };
  const free = layout.free();
  if (FACTORS.some((field) => layout.doubts.has(field))) return;
  const find = (change: Partial<Record<keyof Product, readonly Column[]>>): Product[] =>
    findProducts(layout.columns, { ...named, value: free, ...change }, () => true);
  // The size of an inverse contract is its value times the price.
  const others = free.filter((column) => !isSimilar('amount', column) && !isSimilar('fee', column));
  for (const field of FACTORS.filter((each) => layout.proofOf(each) === 'name')) {
    const value = named[field].filter(({ key }) => !/qty|quantit|contracts|shares|units|lots/.test(key));
    const rivals = find({ [field]: others, value }).map((product) => product[field]);
    if (rivals.length > 0 && find({}).length === 0) layout.suggest(field, [...rivals, ...value]);
  }
}

/** A list of orders has their limits, and its `Id` may be that of an order. */
export function suspectOrderIds(layout: Layout): void {
  const id = layout.column('executionId');
  if (id?.key !== 'id' || layout.proofOf('executionId') !== 'name' || layout.has('clientOrderId')) return;
  if (layout.columns.some(({ key }) => ORDER_PRICE.test(key))) layout.suggest('executionId', [id]);
}

/** Joins the time with columns that have only its AM or PM, or its zone. */
export function completeClock(layout: Layout): void {
  const field = layout.has('timeOfDay') ? 'timeOfDay' : 'executedAt';
  const [clock, proof] = [layout.all(field), layout.proofOf(field)];
  if (proof === undefined || proof === 'suggestion') return;
  const free = layout.free().filter(({ values }) => values.length > 0);
  const halves = free.filter(({ key }) => /^(?:ampm|meridiem)$/.test(key));
  const zones = free.filter(
    ({ key }) => /^(?:timezone|tz|(?:utc|gmt)offset)$/.test(key) && clock[0]?.offset === undefined,
  );
  for (const part of [...halves, ...zones]) {
    const columns = [...layout.all(field), part];
    const fits = (cell: string, row: number): boolean =>
      cell === '' || readTime(columns.map(({ cells }) => cells[row]).join(' ')) !== undefined;
    if (part.cells.every(fits)) layout.assign(field, columns, proof);
  }
}

/** A product doesn't say which factor is the price, nor that it is the price of the trade. Names must say that. */
function isOriented({ quantity, price, value }: Product, settled: readonly Column[]): boolean {
  const isOtherMoney = /fee|comm|tax|mark|mtm|clos|strike|limit|order|basis/;
  if (isSimilar('fee', quantity)) return false;
  // If the limit gives it, a named price is the value of the trade.
  if (settled.includes(value) && price.key.includes('limit')) return true;
  if (settled.includes(price)) return isSimilar('quantity', quantity) || isSimilar('amount', value);
  return isSimilar('price', price) && !isOtherMoney.test(price.key) && !isSimilar('price', quantity);
}

/**
 * An ambiguous name is proved if no other column can have the field. Otherwise the field is asked for.
 * @param isTrusted the source was set up with these columns, so only similar names compete
 */
export function proveOrSuggest(layout: Layout, field: StatementField, isTrusted: boolean): void {
  if (layout.has(field)) return;
  const candidates = candidatesOf(layout, field);
  const [named] = ambiguousNames(field).flatMap((name) => candidates.filter(({ key }) => key === name));
  // `Rate` is the price beside `Amount`, unless the price has another column.
  const isOpenPrice = (column: Column): boolean =>
    field === 'quantity' && !layout.has('price') && isAmbiguous('price', column) && !FX_RATE.test(column.key);
  const competes = (column: Column): boolean =>
    isTrusted
      ? isTrustedRival(field, column, named)
      : !DESCRIPTIVE.test(column.key) && !isExact('executionId', column) && !isOpenPrice(column);
  const isAlone =
    named !== undefined &&
    // Only a list of executions is sure to have quantities, and not just their value.
    (field !== 'quantity' || layout.has('executionId')) &&
    (isTrusted || !FX_RATE.test(named.key)) &&
    candidates.every((column) => !competes(column) || areEqual(column, named));
  if (isAlone && layout.proofOf(field) !== 'answer') layout.assign(field, [named], 'elimination');
  else layout.suggest(field, [...candidates, ...(field === 'symbol' ? layout.all('codes') : [])]);
}

/** Quantities and prices of something else than the trade. */
const QUALIFIED =
  /amount|rate|notional|nominal|size|mark|clos|open|settle|ord|leaves|remain|cum|limit|stop|strike|bid|ask|mid/;

/** A column that shows an established reading to be doubtful: a plainer name, or symbols that tell more rows apart. */
function isTrustedRival(field: StatementField, column: Column, named: Column | undefined): boolean {
  if (!isSimilar(field, column) || isExact(field, column) || DESCRIPTIVE.test(column.key)) return false;
  if (field !== 'symbol') return !QUALIFIED.test(column.key);
  const isLonger =
    column.key === 'contract' && column.values.some((value) => value.startsWith(named?.values[0] ?? ''));
  return isLonger || new Set(column.values).size > new Set(named?.values).size;
}

/** The free columns whose values can be those of a field, the likeliest first. */
function candidatesOf(layout: Layout, field: StatementField): Column[] {
  const rank = (column: Column): number => {
    if ((field === 'executedAt' || field === 'fee') && /settle|rate|bps/.test(column.key)) return -1;
    if (!isSimilar(field, column) || DESCRIPTIVE.test(column.key) || column.values.length === 0) return 0;
    if (field === 'symbol') return 1 + new Set(column.values).size;
    return isAmbiguous(field, column) ? 1 : 2;
  };
  // Crypto exchanges call the traded coin a currency.
  const free = layout.free();
  const coins =
    field === 'symbol' && !free.some((column) => isSimilar(field, column)) ? layout.all('currency') : [];
  return [...coins, ...free].filter((column) => canHave(field, column)).toSorted((a, b) => rank(b) - rank(a));
}

type Suspicion = (column: Column) => boolean;

/** How an unused column looks that may have an optional field, without which the rows would mean something else. */
const SUSPICIONS = {
  side: (column) =>
    (isSimilar('side', column) && column.values.every((value) => !/\d[.,\d]/.test(value))) ||
    column.values.some(isSideWord) ||
    column.values.every((value) => /^[BS]$/.test(value)),
  timeOfDay: (column) =>
    haveClocks(column.values) &&
    (isSimilar('timeOfDay', column) || column.values.some((value) => value.includes(':'))),
  accountId: (column) =>
    isSimilar('accountId', column) &&
    !DESCRIPTIVE.test(column.key) &&
    !/amount|balance|value/.test(column.key),
  // Without a side, only a few repeated words may tell a purchase from a dividend.
  kind: (column) =>
    canHave('kind', column) &&
    !isSimilar('symbol', column) &&
    !DESCRIPTIVE.test(column.key) &&
    (/^typ|^tipo|trans|oper|art$/.test(column.key) || isFewWords(column.values)),
  executionId: (column) =>
    canHave('executionId', column) &&
    !/ord|position|cusip|sedol|conid|user/.test(column.key) &&
    !(['symbol', 'accountId', 'executedAt', 'amount'] as const).some((field) => isSimilar(field, column)) &&
    column.values.every(
      (value) => /^(?=.*\d)[A-Za-z\d][\w:.-]*$/.test(value) && !/^\d+[.-]\d+$/.test(value),
    ) &&
    (isSimilar('executionId', column) ||
      column.name === '#' ||
      column.values.every((value) => /^[A-Za-z]|^\w{5}/.test(value))),
} as const satisfies Partial<Record<StatementField, Suspicion>>;

/** In a log of orders every row has a side, but only some are fills. */
const namesEvents: Suspicion = (column) =>
  /^(?:update|event|execution|report|message|row)type$/.test(column.key) && canHave('kind', column);

function isFewWords(values: readonly string[]): boolean {
  const { size } = new Set(values);
  return size > 1 && size * 2 <= values.length && values.every((value) => /^\D*\p{Ll}\D*$/u.test(value));
}

/** Asks for optional fields that an unused column may have. */
export function suspect(layout: Layout, fields: readonly (keyof typeof SUSPICIONS)[]): void {
  for (const field of fields) {
    if (layout.assigned.has(field) || (field === 'timeOfDay' && hasClock(layout))) continue;
    const isSuspect = field === 'kind' && layout.has('side') ? namesEvents : SUSPICIONS[field];
    const suspects = layout.columns.filter(
      (column) => layout.fieldsOf(column).length === 0 && column.values.length > 0 && isSuspect(column),
    );
    if (suspects.length > 0) layout.suggest(field, suspects);
  }
}

/** `Instrument` may be the name, beside a symbol that only looks unusual, such as `ZNC:xmil`. */
export function suspectName(layout: Layout): void {
  const named = layout.column('symbol');
  if (named?.key !== 'instrument' || layout.proofOf('symbol') !== 'name') return;
  const symbols = layout
    .free()
    .filter(({ key, values }) => /^(?:instrument)?symbol$/.test(key) && values.length > 0);
  if (symbols.length > 0) layout.suggest('symbol', [...symbols, named]);
}

/** A symbol without digits beside an expiry or a strike is only the underlying. */
export function suspectContracts(layout: Layout): void {
  const symbol = layout.column('symbol');
  if (symbol === undefined || layout.proofOf('symbol') === 'answer' || layout.doubts.has('symbol')) return;
  const terms = missingTerms(layout, symbol);
  if (terms.length > 0) layout.suggest('symbol', [symbol, ...terms]);
}

/** The columns that make a contract of a symbol without digits. */
export function missingTerms(layout: Layout, symbol: Column): Column[] {
  const terms = layout.columns.filter((column) => column !== symbol && isContractTerm(column));
  const isBare = symbol.cells.some(
    (cell, row) => /^\D+$/.test(cell) && terms.some(({ cells }) => /[1-9]/.test(cells[row] ?? '')),
  );
  return isBare ? terms : [];
}

/** Asks for the fees if a column that may have some is left over. */
export function suspectFees(layout: Layout): void {
  if (layout.proofOf('fee') === 'answer') return;
  // `Currency conversion fee` describes nothing if it has amounts.
  const describes = ({ key, values }: Column): boolean =>
    DESCRIPTIVE.test(values.some((value) => /[1-9]/.test(value)) ? key.replace(/^currency/, '') : key);
  const suspects = candidatesOf(layout, 'fee').filter(
    (column) => isSimilar('fee', column) && !describes(column),
  );
  if (suspects.length > 0) layout.suggest('fee', [...layout.all('fee'), ...suspects]);
}
