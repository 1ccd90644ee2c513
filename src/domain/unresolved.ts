import { withThousands } from './money-text';
import { nounFor } from './noun-for';

/** What an operator should look at before a day is closed, in the console and on the command line. */

const NOUNS = {
  breaks: ['open break', ''],
  reports: ['report', ' in quarantine or without an order'],
  adjustments: ['adjustment', ' awaiting approval'],
  orders: ['order', ' needing attention'],
} as const;

type Kind = keyof typeof NOUNS;

/** The counts of one account. What names no account may belong to any. */
type Unresolved = Readonly<Record<Kind, number>> & { readonly accountId: string | null };

/** Keeps what may concern an account, or everything if none is named. */
export function unresolvedOf<T extends Unresolved>(
  all: readonly T[],
  only: string | undefined,
): readonly T[] {
  return all.filter(({ accountId }) => only === undefined || [null, only].includes(accountId));
}

export function unresolvedAccount({ accountId }: Unresolved): string {
  return accountId ?? 'an unknown account';
}

/** Such as `1 open break, 2 orders needing attention`. */
export function unresolvedText(counts: Unresolved): string {
  return (Object.keys(NOUNS) as Kind[])
    .filter((kind) => counts[kind] > 0)
    .map((kind) => {
      const [noun, rest] = NOUNS[kind];
      return `${withThousands(String(counts[kind]))} ${nounFor(counts[kind], noun)}${rest}`;
    })
    .join(', ');
}
