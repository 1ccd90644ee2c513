import type { StatementField } from '../../contracts/statements';
import type { Layout } from './column-layout';
import { areEqual } from './column-proofs';
import { canHave, DESCRIPTIVE, isExact, isSimilar, type Column } from './column-rules';
import { CANCELLED_WORD, directionOf } from './statement-words';

/** Finds the unused columns that fit a field as well as its own column does, or fit a field that has none. */

interface Rivalry {
  /** Abbreviations and translations of the field's exact names. They prove nothing. */
  readonly names: RegExp;
  /** Names that say more than the others, as `Fill Price` does beside `Price`. */
  readonly precise?: RegExp;
  /** A condition on the values, beyond that of the field's rule. */
  readonly fits?: (column: Column) => boolean;
}

const ID =
  'id|no|nr|n|num|number|nummer|numero|code|codice|codigo|ref|reference|referenz|referencia|rif|riferimento|referentie';
const REFERENCE = 'ref|reference|referenz|referencia|rif|riferimento|referentie';
const ORDER = 'ord|order|auftrags?|ordre|orden|ordine|opdracht';
const CLIENT =
  'cl|cli|clnt|cliente?|cust|customer|kunden?|klant|your|ihre|votre|su|vostro|vs|uw|ext|external';
const EXECUTION = 'exec|execution|fill|ausfuhrungs?|ejecucion|esecuzione|uitvoerings?';
const TRADE = `${EXECUTION}|trd|trade|deal|txn?|trans|transaction|transaktions?|geschafts?|operation|operacion|operazione|transactie`;
const ACCOUNT = 'acc|acct|account|konto|depot|compte|cuenta|conto|rekening';

/** Matches two words in either order, as in `Order No` and `N° d'ordre`. */
const pair = (a: string, b: string): string => `(?:${a})(?:${b})|(?:${b})(?:d|de|del|di|du)?(?:${a})`;
const whole = (...patterns: readonly string[]): RegExp => new RegExp(`^(?:${patterns.join('|')})$`);

export const BARE_REFERENCE = whole(REFERENCE);

const NO_IDS = ['price', 'quantity', 'amount', 'executedAt', 'fee'] as const;
const hasIds = (column: Column): boolean =>
  column.values.some((value) => /\d/.test(value)) && !NO_IDS.some((field) => isSimilar(field, column));
const FILLED = /fill|exec|last|trade|deal|^tprice/;

const RIVALRIES = {
  executionId: { names: whole(pair(TRADE, ID)), precise: new RegExp(EXECUTION), fits: hasIds },
  clientOrderId: {
    names: whole(
      '(?!internal).*order.*',
      ORDER,
      REFERENCE,
      pair(`(?:${CLIENT})?(?:${ORDER})`, ID),
      pair(CLIENT, REFERENCE),
    ),
    precise: new RegExp(`^(?:${CLIENT}|instruction)|(?:client|cliente)$`),
    fits: hasIds,
  },
  accountId: { names: whole(ACCOUNT, pair(ACCOUNT, ID)), precise: new RegExp(ACCOUNT) },
  symbol: {
    names: whole('sym|symb|tkr|tickersymbol|instr|kurzel|symbole|simbolo|symbool'),
    precise: /sym|simbolo|ticker|tkr|kurzel/,
  },
  side: {
    names: whole('achatvente|compraventa|acquistovendita|koopverkoop|richtung'),
    fits: ({ values }) => values.some((value) => directionOf(value) !== undefined),
  },
  quantity: { names: whole('qnty|stk|stuckzahl|qte|cant|qta'), precise: FILLED },
  price: { names: whole('prc|prz'), precise: FILLED },
  busted: {
    names: whole('stat|sts|cxl|storno|storniert|statut|estado|stato'),
    fits: ({ values }) => values.some((value) => CANCELLED_WORD.test(value)),
  },
  fee: { names: whole('provision(?:en)?|spesen?|comision(?:es)?|gastos|provisie') },
  currency: {
    names: whole('curr?|wahrung|whg|devise|divisa|moneda|valuta|munt'),
    fits: ({ values }) => values.every((value) => /^[A-Z]{3,5}$/.test(value)),
  },
} as const satisfies Partial<Record<StatementField, Rivalry>>;

export type RivalledField = keyof typeof RIVALRIES;

export function hasRivalry(field: StatementField): field is RivalledField {
  return field in RIVALRIES;
}

/** A field has no rivals if more than a name has decided it, such as an answer or arithmetic. */
export function rivalColumns(layout: Layout, field: RivalledField): Column[] {
  const isNamed = layout.has(field) && layout.proofOf(field) === 'name';
  if (layout.assigned.has(field) && !isNamed) return [];
  const { names, precise, fits = () => true }: Rivalry = RIVALRIES[field];
  const chosen = layout.column(field);
  const rank = ({ key }: Column): number => Number(precise?.test(key) === true);
  return layout
    .free()
    .filter((column) => (isExact(field, column) || names.test(column.key)) && !DESCRIPTIVE.test(column.key))
    .filter((column) => column.values.length > 0 && canHave(field, column) && fits(column))
    .filter((column) => chosen === undefined || (rank(column) >= rank(chosen) && !areEqual(column, chosen)))
    .toSorted((a, b) => rank(b) - rank(a));
}
