import { CASH_KINDS } from '../../contracts/statement-lines';
import { ACCOUNT_ID, type Side } from '../../domain/order';

/** The words in the cells of statements. One that isn't known here becomes a question. */

export type CashKind = (typeof CASH_KINDS)[number];

const ROW_MEANINGS = ['buy', 'sell', 'trade', 'busted', 'cancellation', 'correction', 'ignore'] as const;

/** What an answer can say about the rows that have a word. */
export type Meaning = (typeof ROW_MEANINGS)[number] | CashKind;

/** A known word can also name an order, a change of the balance in either direction, or a detail such as the order type. */
export type WordMeaning = Meaning | 'order' | 'balance' | 'detail';

const MAX_CACHED_WORDS = 1_000;
const MIN_NAME_WORDS = 4;

export const words = (text: string): string[] => text.split(/\s+/).filter((word) => word !== '');
const anyOf = (list: string): RegExp => new RegExp(`\\b(?:${words(list).join('|')})\\b`);
const onlyOf = (list: string): RegExp => new RegExp(`^(?:(?:${words(list).join('|')})(?: |$))+$`);

/** `TradeCancel`, `TRADE_CANCEL` and `Trade (cancel)` all become `trade cancel`. */
function spaced(text: string): string {
  return text
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .replaceAll(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()
    .toLowerCase();
}

/** A few words fill all rows of a column. */
function cached<T>(read: (word: string) => T): (text: string) => T {
  const known = new Map<string, { readonly value: T }>();
  return (text) => {
    if (known.size >= MAX_CACHED_WORDS) known.clear();
    const found = known.get(text) ?? { value: read(spaced(text)) };
    known.set(text, found);
    return found.value;
  };
}

const SIDES: Readonly<Record<Side, readonly string[]>> = {
  buy: words(`buy b bought bot purchase purchased buytoopen buytoclose buytocover bto btc marketbuy limitbuy kauf achat compra acquisto
    koop kop kjøp køb`),
  sell: words(`sell s sold sld sale sellshort shortsell soldshort selltoopen selltoclose sto stc marketsell limitsell verkauf vente
    venta vendita verkoop salj salg`),
};

/** Reads a side in the words of brokers, also with the order type or the asset class, as in `Stop sell` and `Buy fund`. */
export const sideOf = cached((word): Side | undefined => {
  const bare = word
    .replaceAll(
      /^(?:(?:stop|limit|instant|quick|advanced|trade) )+| (?:ca|market|trade|stocks?|shares|funds?|fondsen|aandelen)$/g,
      '',
    )
    .replaceAll(' ', '');
  return (['buy', 'sell'] as const).find((side) => SIDES[side].includes(bare));
});

/** Reads the side of a position. Beside a trade, `Long` doesn't say if it opened or closed one. */
export function directionOf(text: string): Side | undefined {
  if (/^(?:long|l)$/i.test(text)) return 'buy';
  return /^short$/i.test(text) ? 'sell' : sideOf(text);
}

/** Reads a side such as `Close Long`, which sells. */
export const sideOfEffect = cached((word): Side | undefined => {
  if (word === 'open long' || word === 'close short') return 'buy';
  return word === 'open short' || word === 'close long' ? 'sell' : undefined;
});

const CANCELLED =
  'cancel\\w* tradecancel bust busted void voided reversal reversed storn\\w* annul\\w* anulad\\w*';

/** The first that fits counts. */
const MEANINGS: readonly (readonly [RegExp, WordMeaning])[] = [
  [onlyOf('order fills? filled trade trades exch book frac share execution deal'), 'trade'],
  [anyOf('closed.?lot sub.?total total summary wash.?sale accruals?'), 'ignore'],
  [/\border\b|^(?:buy|sell) (?:limit|stop)/, 'order'],
  [/\b(?:or|till?|until|rest|remainder) cancel|\bone cancels\b|\b(?:risk|position) reversal/, 'detail'],
  [anyOf(`${CANCELLED} buy.ca sell.ca`), 'cancellation'],
  // These change a holding without a trade.
  [
    anyOf(
      'split merger spin.?off name.change stock.di[sv]\\w* journaled send receive staking rewards? airdrop',
    ),
    'ignore',
  ],
  [anyOf('tax taxes withholding'), 'TAX'],
  [anyOf('fees? commissions?'), 'FEE'],
  [anyOf('dividend\\w* div utdelning utbytte udbytte'), 'DIVIDEND'],
  [anyOf('financing interest swap rollover funding'), 'FINANCING'],
  [/^balance$|\bdeposits? (?:and )?withdrawals?\b|\btransfer funds\b/, 'balance'],
  [anyOf('deposits? top.up'), 'DEPOSIT'],
  [anyOf('withdraw\\w*'), 'WITHDRAWAL'],
  [anyOf('transfers? wire'), 'TRANSFER'],
  [
    onlyOf(`limit market stop loss take profit lmt mkt stp maker taker open close in out by entry exit spot margin cash exchange
      stocks? stk equity etf fund bond futures? options? call put cfd forex fx crypto`),
    'detail',
  ],
];

export const meaningOfWord = cached((word): WordMeaning | undefined => {
  if (word === '') return 'detail';
  if (word === 'order') return 'order';
  // In `Sold 8 High Dividend Fund`, the rest is a name.
  const [verb] = /^(?:bought|sold)(?= \d)|(?<=^you )(?:bought|sold)\b/.exec(word) ?? [];
  if (verb !== undefined) return anyOf(CANCELLED).test(word) ? 'cancellation' : sideOf(verb);
  return MEANINGS.find(([pattern]) => pattern.test(word))?.[1] ?? sideOf(word);
});

/** The codes of FIX, by the name of their column. */
const FIX_CODES: ReadonlyMap<string, WordMeaning> = new Map([
  ['exectype 1', 'trade'],
  ['exectype 2', 'trade'],
  ['exectype f', 'trade'],
  ['exectype g', 'correction'],
  ['exectype h', 'cancellation'],
  ['exectranstype 0', 'detail'],
  ['exectranstype new', 'detail'],
  ['exectranstype 1', 'cancellation'],
  ['exectranstype 2', 'correction'],
  ['exectranstype 3', 'ignore'],
  ['exectranstype status', 'ignore'],
]);

const CORRECTED = anyOf('(?:trade)?correct\\w* amend\\w* korrektur');
export const isCorrection = cached((word) => CORRECTED.test(word));

/** Some programs save the whole numbers of a column with empty cells as `17.0`. */
export const withoutPointZero = (text: string): string => text.replace(/^(\d+)\.0$/, '$1');

/** Reads a row type. @param columnKey the name of its column */
export function meaningOfKind(text: string, columnKey = ''): WordMeaning | undefined {
  const word = withoutPointZero(text).toLowerCase();
  if (word === 'ignore') return word;
  const known = FIX_CODES.get(`${columnKey} ${word}`) ?? meaningOfWord(text);
  return known ?? (isCorrection(text) ? 'correction' : undefined);
}

/** The names of a column with the status of a trade. */
export const TRADE_STATUS = /^(?:trade|exec|execution|fill)?(?:status|state)$/;

/** A type or a status that says that nothing was traded. */
export const NOT_TRADED =
  /^(?:(?:order|trade).?)?(?:reject(?:ed)?|refused|declined|failed|unfilled|deleted|broken)$/i;

/** A status that an unfilled order can have, but also a trade that isn't settled, or a partial fill. */
export const UNFINISHED = /^(?:new|open|pending|working|submitted|accepted|expired)$/i;

/** Cuts `REINVESTMENT ACME DIVIDEND FUND (ADF)` before the security's name, which another cell of the row has. */
export function withoutSecurity(text: string, symbol: string, cells: readonly string[]): string {
  const end = text.indexOf(` (${symbol})`);
  if (end === -1) return symbol === '' ? text : withoutLongName(text, cells);
  if (anyOf(CANCELLED).test(spaced(text))) return text;
  const names = cells.filter((cell) => /^\p{L}.* /u.test(cell));
  const starts = names.map((name) => text.indexOf(` ${words(name).slice(0, 2).join(' ')}`));
  return text.slice(0, Math.min(end, ...starts.filter((start) => start > 0)));
}

/** Without its symbol, only a long name after a word of cash is one: `Withholding Tax` may describe a dividend's row. */
function withoutLongName(text: string, cells: readonly string[]): string {
  const name = cells.find((cell) => text.endsWith(` ${cell}`) && words(cell).length >= MIN_NAME_WORDS);
  const rest = name === undefined ? '' : text.slice(0, -name.length - 1);
  return isCash(meaningOfWord(rest)) && isCash(meaningOfWord(text)) ? rest : text;
}

/** True if a long text begins with another kind of cash than it is read as: `INTEREST ELM CITY FUEL TAX NOTE`. */
export function mayEndInName(text: string): boolean {
  const first = meaningOfWord(words(text).slice(0, 2).join(' '));
  return words(text).length > MIN_NAME_WORDS && isCash(first) && first !== meaningOfWord(text);
}

export function meaningOfAnswer(answer: string): Meaning | undefined {
  const isMeant = (meaning: string): boolean => meaning.toLowerCase() === answer.toLowerCase();
  return ROW_MEANINGS.find(isMeant) ?? CASH_KINDS.find(isMeant) ?? sideOf(answer);
}

export function isCash(meaning: string | undefined): meaning is CashKind | 'balance' {
  return meaning === 'balance' || CASH_KINDS.some((kind) => kind === meaning);
}

const BUSTED = words(
  'true yes y cancelled canceled cancel busted bust broken void voided reversed deleted tradecancel ca h',
);
const VALID = words(
  'false no n ok filled fill executed done complete completed confirmed settled matched valid exchtrade f',
);

/** Reads a status. Returns undefined if it isn't known. */
export const isBusted = cached((word): boolean | undefined => {
  const letters = word.replaceAll(/[^\p{L}]/gu, '');
  if (BUSTED.includes(letters)) return true;
  return VALID.includes(letters) ? false : undefined;
});

/** A cell, or the name of a column, that speaks of a cancelled trade. */
export const CANCELLED_WORD = new RegExp(`^(?:is.?|trade.?)?(?:${words(CANCELLED).join('|')})\\b`, 'i');

/** Reads an account id that may have the account's name behind it, as in `acme - Margin`. */
export function accountOf(text: string): string | undefined {
  const id = text.replace(/(?:\s+[-–|/:]|\s*\().*$/u, '').trim();
  return ACCOUNT_ID.test(id) ? id : undefined;
}

const PHRASE = /^(?<side>\p{L}+) (?<quantity>[+-]?[\d.,]+) ?@ ?(?<price>[\d.,]+(?: [A-Z]{3})?)$/u;
/** `CLOSE BUY 3/10 @ 9.5` fills 3 of 10. Both words are its side, which is asked for: it may have sold what was bought. */
const POSITION_PHRASE =
  /^(?<side>(?:open|close) \p{L}+) (?<quantity>[\d.,]+)(?:\/[\d.,]+)? ?@ ?(?<price>[\d.,]+)$/iu;

/** Splits a trade in one cell, such as `Buy 3 @ 139.74 USD`. */
export function phraseOf(text: string): Readonly<Partial<Record<string, string>>> | undefined {
  return (PHRASE.exec(text) ?? POSITION_PHRASE.exec(text))?.groups;
}

const CURRENCY_SIGN = /[$€£¥]\s*/u;
const UNIT_WORD = /\s*(?:lots?|shares?|units?|contracts?|pcs|stk)\.?$/i;
/** Letters that change the size or the sign of a number. */
const NO_CODE = words('MM MN BN MIO MIL MLN MRD TSD CR DR DB LONG SHORT BUY SELL');

/** Separates a number from its unit: `0.25 Lots`, `-$1.50`, `(0.5BTC)`. Only a code names a currency; `$` can be many. */
export function splitUnit(text: string): { readonly number: string; readonly code?: string } {
  if (/^[\d.,-]*$/.test(text)) return { number: text };
  const [, inBrackets] = /^\(([^()]+)\)$/.exec(text) ?? [];
  if (inBrackets !== undefined) {
    const inner = splitUnit(inBrackets);
    return { ...inner, number: `(${inner.number})` };
  }
  const bare = text.replace(CURRENCY_SIGN, '').replace(UNIT_WORD, '');
  const [, before, number = '', after] = /^(?:([A-Z]{3}) )?([^A-Z]*\d\)?)\s*([A-Z]{2,10})?$/.exec(bare) ?? [];
  const code = after ?? before;
  return code === undefined || NO_CODE.includes(code) ? { number: bare } : { number, code };
}

/** True if a written number has a minus sign or brackets. */
export function isNegative(text: string): boolean {
  return /^[-(\u2212].*\d|\d-$/.test(splitUnit(text).number);
}
