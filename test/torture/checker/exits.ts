import type { LedgerOrder, OrderState } from '../venue/ledger';
import type { ClientAnswer, Violation } from './check';
import { restingOf, textOf, tradedBy } from './groups';
import { mayLackTrades, type Case } from './judge';
import { unitsOf } from './positions';

/**
 * Judges changes of exits by each state that the orders have had at the venue. An account that changes exits has one group, which is
 * never cancelled. Its client waits for the answer to a change before it sends the next, names no price twice, and closes only parts. The
 * words are those of a long position.
 */

/** The exits of a group, or a change of them. Null removes one. */
export interface Exits {
  readonly changeId?: string;
  readonly stopLoss?: { readonly stopPrice: string } | null;
  readonly takeProfit?: { readonly limitPrice: string } | null;
}

interface Account {
  readonly orders: readonly Case[];
  readonly answers: readonly ClientAnswer[];
}

const ROLES = { stopLoss: /:sl:\d+$/, takeProfit: /:tp:\d+$/ };
type Role = keyof typeof ROLES;
const BOTH = Object.keys(ROLES) as Role[];
const ENTRY = /:entry:1$/;
const SALES = /\/close:/;
/** The venue trades parts of a lot, for which no exit is expected. */
const LOT = unitsOf('1');

export function checkExits(cases: readonly Case[], answers: readonly ClientAnswer[]): Violation[] {
  const changing = answers.filter(({ exits }) => exits?.changeId !== undefined);
  return [...new Set(changing.map(({ order }) => order.split('/')[0]))].flatMap((accountId) => {
    const isOwn = (order = ''): boolean => order.startsWith(`${accountId}/`);
    const account = {
      orders: cases.filter(({ row }) => isOwn(row['order'])),
      answers: answers.filter(({ order }) => isOwn(order)),
    };
    return Object.entries(EXIT_RULES).flatMap(([rule, faultOf]) => {
      const fault = faultOf(account);
      const order = `${accountId}/`;
      return fault === undefined ? [] : [{ rule, detail: `the exits of ${accountId}: ${fault}`, order }];
    });
  });
}

const entriesOf = ({ orders }: Account, pattern: RegExp): LedgerOrder[] =>
  orders.filter(({ row }) => pattern.test(row['order'] ?? '')).flatMap(({ entries }) => entries);
const sellersOf = (account: Account): LedgerOrder[] =>
  [ROLES.stopLoss, ROLES.takeProfit, SALES].flatMap((pattern) => entriesOf(account, pattern));
const isAccepted = ({ status = 500 }: ClientAnswer): boolean => status < 300;
const timeText = (atMs: number): string => new Date(atMs).toISOString();

function sumAt(entries: readonly LedgerOrder[], atMs: number, member: 'resting' | 'traded'): bigint {
  return entries.reduce(
    (sum, { states = [] }) => sum + unitsOf(states.findLast((each) => each.atMs <= atMs)?.[member] ?? '0'),
    0n,
  );
}

function momentsOf(entries: readonly LedgerOrder[]): number[] {
  return entries.flatMap(({ states = [] }) => states.map(({ atMs }) => atMs)).toSorted((a, b) => a - b);
}

/** The prices that Tekil has accepted for an exit, in their order. Undefined where it was removed. */
function acceptedPrices({ answers }: Account, role: Role): (string | undefined)[] {
  const accepted = answers.filter(isAccepted).flatMap(({ exits }) => exits ?? []);
  return [...new Map(accepted.map((exits) => [exits.changeId, exits[role]])).values()]
    .filter((exit) => exit !== undefined)
    .map((exit) => (exit === null ? undefined : Object.values(exit)[0]));
}

const priceOf = ({ stopPrice, limitPrice }: OrderState): string => stopPrice ?? limitPrice ?? '';
const isSame = (one: string, other: string | undefined): boolean =>
  other !== undefined && unitsOf(one) === unitsOf(other);

/** The prices that the orders of an exit have been given at the venue, in their order. */
function givenPrices(account: Account, role: Role): string[] {
  return entriesOf(account, ROLES[role])
    .flatMap(({ states = [] }) =>
      states.filter((state, index) => index === 0 || priceOf(state) !== priceOf(states[index - 1]!)),
    )
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(priceOf);
}

/** The requests that the client has sent by a time, each once, without those that were refused. */
function sentBy({ answers }: Account, atMs: number): ClientAnswer[] {
  const refused = new Set(answers.filter(({ status }) => status === 409).map(idOf));
  const sent = answers.filter((each) => (each.sentMs ?? 0) <= atMs && !refused.has(idOf(each)));
  return [...new Map(sent.map((each) => [idOf(each), each])).values()];
}

function idOf({ path, exits, close }: ClientAnswer): string {
  return exits?.changeId ?? close?.closeId ?? path;
}

/** Each rule returns how an account breaks it, or undefined. */
const EXIT_RULES: Readonly<Record<string, (account: Account) => string | undefined>> = {
  'a position whose exits are changed is never without its stop': (account) => {
    const stops = entriesOf(account, ROLES.stopLoss);
    const exits = [...stops, ...entriesOf(account, ROLES.takeProfit)];
    // A bust has no time in the ledger, so it counts from the start.
    const bought = tradedBy(entriesOf(account, ENTRY));
    let [covered, removals] = [0n, 0];
    for (const atMs of momentsOf(stops)) {
      const [resting, sent] = [sumAt(stops, atMs, 'resting'), sentBy(account, atMs)];
      if (resting > covered) covered = resting < bought ? resting : bought;
      const closing = sent.reduce((sum, { close }) => sum + unitsOf(close?.quantity ?? '0'), 0n);
      const needed = covered - sumAt(exits, atMs, 'traded') - closing;
      if (needed - resting < LOT) continue;
      // Each removal of the stop excuses one gap.
      [covered, removals] = [resting, removals + 1];
      if (removals > sent.filter((each) => each.exits?.stopLoss === null).length)
        return `at ${timeText(atMs)}, ${textOf(resting)} of at least ${textOf(needed)} has a stop`;
    }
    return undefined;
  },

  'a position never has stops for more than it holds': (account) => {
    // A venue that counts from 0 again makes an order larger by itself.
    if (account.orders.some((each) => mayLackTrades(each) || each.ledger.quirk === 'counts from 0 again'))
      return undefined;
    const stops = entriesOf(account, ROLES.stopLoss);
    // A stop can only follow the fill of a take profit, so that one counts at rest. A close waits for the stop.
    const sellers = [...stops, ...entriesOf(account, SALES)];
    const busted = sumAt(sellers, Infinity, 'traded') - tradedBy(sellers);
    for (const atMs of momentsOf(sellers)) {
      const bought = sumAt(entriesOf(account, ENTRY), atMs, 'traded');
      const held = bought - sumAt(sellers, atMs, 'traded') + busted;
      const resting = sumAt(stops, atMs, 'resting');
      if (resting > held) return `at ${timeText(atMs)}, ${textOf(held)} has stops for ${textOf(resting)}`;
    }
    return undefined;
  },

  'a change of exits is accepted or refused for good': ({ answers }) => {
    const changes = answers.filter(({ exits }) => exits?.changeId !== undefined);
    const accepted = new Set(changes.filter(isAccepted).map(idOf));
    const denied = changes.filter(({ status }) => status === 404 || status === 409 || status === 422);
    return denied.map(idOf).find((changeId) => accepted.has(changeId));
  },

  'each change of exits counts once': (account) => {
    for (const role of BOTH) {
      const [accepted, given] = [acceptedPrices(account, role), givenPrices(account, role)];
      const places = given.map((price) => accepted.findIndex((each) => isSame(price, each)));
      if (places.some((place, index) => place < (places[index - 1] ?? 0)))
        return `the ${role} was at ${given.join(', ')}, and the client has asked for ${accepted.join(', ')}`;
    }
    return undefined;
  },

  'the exits rest as they were last changed, or need attention': (account) => {
    if (account.orders.some(({ row }) => row['attention'] !== '')) return undefined;
    const held = tradedBy(entriesOf(account, ENTRY)) - tradedBy(sellersOf(account));
    for (const role of BOTH) {
      const price = acceptedPrices(account, role).at(-1);
      const live = entriesOf(account, ROLES[role]).filter(({ status }) => status === 'LIVE');
      const prices = live.flatMap(({ states = [] }) => states.slice(-1).map(priceOf));
      const [wanted, resting] = [price === undefined || held < 0n ? 0n : held, restingOf(live)];
      if (resting > wanted || wanted - resting >= LOT || !prices.every((each) => isSame(each, price)))
        return `the ${role} is for ${textOf(resting)} at ${prices.join(', ')}, not for ${textOf(wanted)} at ${price}`;
    }
    return undefined;
  },
};
