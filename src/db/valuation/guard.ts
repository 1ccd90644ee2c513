import type { PriceSnapshot } from '../../domain/margin/valuation';
import { namesOf } from '../../domain/names-of';
import { isInDryRun } from '../dry-run';
import { isDataException } from '../errors';
import { FieldRefusedError } from '../known-names';
import type { PoolClient } from '../pool';
import { atomically } from '../transaction';
import { listTroubled, PAGE_SIZE, type Assumed, type Troubled } from './dangers';
import type { PriceViews } from './price-views';

/** The guard behind `allowCloseOut`. It names the accounts that a change endangers, in a refusal or else in notes. */

const MAX_NAMED_ACCOUNTS = 100;
/** Notes travel in a header, which proxies limit. */
const MAX_NOTED_ACCOUNTS = 25;
const MAX_NOTES = 10;
/** A check that can't refuse anything must not make its change miss the deadline of a request. */
const MAX_NOTING_MS = 3_000;

export interface Consent {
  readonly allowCloseOut?: boolean | undefined;
}

interface Policy extends Consent {
  /** True if new terms come with a halt. Only a close-out refuses them, because it can't be undone. A halt alone isn't judged. */
  readonly halts?: boolean;
}

/** An account's troubles in one view. A change is blamed for what is new in any of them. */
interface Viewed extends Troubled {
  readonly view: keyof PriceViews;
}

const keyOf = ({ view, accountId }: Viewed): string => `${view} ${accountId}`;

export interface Comparison {
  readonly after: Assumed;
  /** Lists the troubles that some of the accounts have without the change. */
  readonly before: (accountIds: readonly string[]) => Promise<readonly Viewed[]>;
  /** True if the change can release close-outs that were due before. They are noted, but refuse nothing. */
  readonly releases?: boolean;
  readonly pageSize?: number;
}

interface Danger {
  readonly has: (account: Troubled) => boolean;
  /** What follows "this would". */
  readonly effect: (names: string, first: Troubled) => string;
}

const CLOSE_OUT: Danger = { has: ({ fails }) => fails, effect: (names) => `close out ${names}` };
const CANCELS: Danger = {
  has: ({ losesOrders }) => losesOrders,
  effect: (names) => `cancel open orders of ${names}`,
};
const UNKNOWN: Danger = {
  has: ({ missing }) => missing !== null,
  effect: (names, { missing }) => `make the equity of ${names} unknown, without ${missing}`,
};

function refusedBy({ allowCloseOut, halts }: Policy): Danger[] {
  if (allowCloseOut === true) return [];
  return halts === true ? [CLOSE_OUT] : [CLOSE_OUT, CANCELS, UNKNOWN];
}

/** Returns notes. @throws {FieldRefusedError} */
export async function judge(
  connection: PoolClient,
  accounts: readonly string[],
  policy: Policy,
  { before, after, releases, pageSize = PAGE_SIZE }: Comparison,
): Promise<string[]> {
  if (accounts.length === 0) return [];
  const refused = refusedBy(policy);
  const untilMs = refused.length > 0 || isInDryRun() ? Infinity : performance.now() + MAX_NOTING_MS;
  const { troubled, left } = await valuePages(connection, accounts, after, { pageSize, untilMs });
  const dangers = [CLOSE_OUT, CANCELS, ...refused];
  const suspects = troubled.filter((each) => dangers.some(({ has }) => has(each)));
  const earlier = new Map(
    (suspects.length === 0 ? [] : await before(idsOf(suspects))).map((each) => [keyOf(each), each]),
  );
  const isNew = ({ has }: Danger, account: Viewed): boolean => {
    const was = earlier.get(keyOf(account));
    return has(account) && (was === undefined || !has(was));
  };
  const blamed = suspects.filter((each) => dangers.some((danger) => isNew(danger, each)));
  // A deposit or a close-out may have saved an account between the two valuations.
  const confirmed =
    refused.length === 0
      ? blamed
      : (await valuePages(connection, idsOf(blamed), after, { pageSize })).troubled;
  const victimsOf = (danger: Danger): Troubled[] => confirmed.filter((each) => isNew(danger, each));
  refuse(refused, victimsOf);
  const released = troubled.filter(({ view, fails }) => releases === true && view === 'present' && fails);
  return [
    ...noteOf(
      [...victimsOf(CLOSE_OUT), ...released],
      (names) => `with this change, a close-out is due for ${names}. A halt of the account stops it`,
    ),
    ...noteOf(
      victimsOf(CANCELS),
      (names) => `with this change, Tekil cancels open orders of ${names}, for lack of margin`,
    ),
    ...noteUnknown(troubled),
    ...(left > 0 ? [`there was no time to check ${left} more accounts; "tekil margin" lists the worst`] : []),
  ];
}

/** @throws {FieldRefusedError} */
function refuse(dangers: readonly Danger[], victimsOf: (danger: Danger) => readonly Troubled[]): void {
  const effects = dangers.flatMap((danger) => {
    const victims = victimsOf(danger);
    return victims[0] === undefined
      ? []
      : danger.effect(namesOf(idsOf(victims), MAX_NAMED_ACCOUNTS), victims[0]);
  });
  if (effects.length > 0)
    throw new FieldRefusedError('allowCloseOut', `is needed, because this would ${effects.join(', and ')}`);
}

/** Values at least one page, and counts the accounts that are left at `untilMs`. */
export async function valuePages(
  connection: PoolClient,
  accounts: readonly string[],
  assumed: Assumed,
  { pageSize = PAGE_SIZE, untilMs = Infinity } = {},
): Promise<{ troubled: Viewed[]; left: number }> {
  const troubled: Viewed[] = [];
  for (let start = 0; start < accounts.length; start += pageSize) {
    if (start > 0 && performance.now() > untilMs) return { troubled, left: accounts.length - start };
    troubled.push(...(await viewPage(connection, accounts.slice(start, start + pageSize), assumed)));
  }
  return { troubled, left: 0 };
}

async function viewPage(
  connection: PoolClient,
  accounts: readonly string[],
  assumed: Assumed,
): Promise<Viewed[]> {
  const valueIn = async (view: Viewed['view'], ids: readonly string[]): Promise<Viewed[]> => {
    const prices = assumed.prices[view];
    if (prices === undefined || ids.length === 0) return [];
    const troubled = await valuePage(connection, ids, { ...assumed, prices });
    // A doubt that leaves an equity unknown is not the fault of a change.
    return troubled.map((each) => ({ ...each, view, missing: view === 'confirmed' ? each.missing : null }));
  };
  const confirmed = await valueIn('confirmed', accounts);
  // Bands and doubts only improve the best case.
  const endangered = idsOf(confirmed.filter(({ fails, losesOrders }) => fails || losesOrders));
  return [...confirmed, ...(await valueIn('present', endangered)), ...(await valueIn('returned', accounts))];
}

/** An account whose valuation fails counts as unknown. Otherwise it would prevent a change for all others, and its own repair. */
async function valuePage(
  connection: PoolClient,
  accounts: readonly string[],
  assumed: Assumed<PriceSnapshot>,
): Promise<Troubled[]> {
  try {
    return await atomically(connection, () => listTroubled(connection, accounts, assumed));
  } catch (error) {
    if (!isDataException(error)) throw error;
    const half = Math.floor(accounts.length / 2);
    if (half > 0)
      return [
        ...(await valuePage(connection, accounts.slice(0, half), assumed)),
        ...(await valuePage(connection, accounts.slice(half), assumed)),
      ];
    const missing = `a valuation (${error.message})`;
    return accounts.map((accountId) => ({
      accountId,
      missing,
      isFlat: false,
      fails: false,
      losesOrders: false,
    }));
  }
}

function noteUnknown(troubled: readonly Troubled[]): string[] {
  const causes = [...new Set(troubled.flatMap(({ missing }) => missing ?? []))].toSorted();
  return causes.slice(0, MAX_NOTES).flatMap((cause) => {
    const unknown = troubled.filter(({ missing }) => missing === cause);
    return [
      ...noteOf(
        unknown.filter(({ isFlat }) => !isFlat),
        (names) =>
          `the margin level of ${names} is UNKNOWN without ${cause}. A margin call or a close-out may follow once it is known`,
      ),
      ...noteOf(
        unknown.filter(({ isFlat }) => isFlat),
        (names) => `the equity of ${names} is unknown without ${cause}`,
      ),
    ];
  });
}

function idsOf(accounts: readonly Troubled[]): string[] {
  return [...new Set(accounts.map(({ accountId }) => accountId))];
}

function noteOf(accounts: readonly Troubled[], say: (names: string) => string): string[] {
  return accounts.length === 0 ? [] : [say(namesOf(idsOf(accounts), MAX_NOTED_ACCOUNTS))];
}
