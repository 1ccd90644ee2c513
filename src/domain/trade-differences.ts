/** What differs between a trade of a statement and its fill. Decimals are canonical text. */

/** Stands for the account of an omnibus position, also in `compare_positions`. No account can have this name. */
export const ALL_CLIENTS = '*';

/** A correction changes these. */
export const CORRECTABLE_FIELDS = ['quantity', 'price'] as const;

/** A fill keeps these for good. */
const FIXED_FIELDS = ['accountId', 'clientOrderId', 'symbol', 'side'] as const;

export type TradeField = (typeof CORRECTABLE_FIELDS | typeof FIXED_FIELDS)[number];

type Compared = Readonly<Partial<Record<TradeField | 'venueOrderId', string | undefined>>>;

interface Break {
  readonly kind: string;
  readonly accountId?: string | null;
  readonly theirs: Compared | null;
  readonly ours: Compared | null;
}

export const FIELD_NOUNS: Readonly<Record<TradeField, string>> = {
  quantity: 'quantity',
  price: 'price',
  accountId: 'account',
  clientOrderId: 'order',
  symbol: 'symbol',
  side: 'side',
};

/** A field that the statement leaves out doesn't differ, nor does an order that it names by the venue's id. */
export function listDifferingFields({ kind, theirs, ours }: Break): TradeField[] {
  if (kind !== 'DIFFERENT' || theirs === null || ours === null) return [];
  const booked = { ...ours, clientOrderId: ours.venueOrderId ?? ours.clientOrderId };
  return [...CORRECTABLE_FIELDS, ...FIXED_FIELDS].filter(
    (field) => theirs[field] !== undefined && booked[field] !== undefined && theirs[field] !== booked[field],
  );
}

/** Says why no correction can end a break; undefined if one would change the books. */
export function findUncorrectable(found: Break): string | undefined {
  if (found.kind === 'POSITION' && found.accountId === null)
    return "the omnibus account's position is that of all clients. Adopt the missing trades, adjust the position of the client concerned, or accept the break";
  const fields = listDifferingFields(found);
  if (fields.length === 0 || CORRECTABLE_FIELDS.some((field) => fields.includes(field))) return undefined;
  const differences = fields.map(
    (field) => `the ${FIELD_NOUNS[field]} ${found.theirs?.[field]} instead of ${found.ours?.[field]}`,
  );
  return `the statement has ${differences.join(' and ')}, and adopting only corrects a quantity or a price. Accept the break, or have the venue bust the trade and report it again`;
}
