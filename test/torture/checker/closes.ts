import type { LedgerOrder } from '../venue/ledger';
import type { ClientAnswer, Violation } from './check';
import { restingOf, textOf, tradedBy } from './groups';
import { mayLackTrades, type Case } from './judge';
import { unitsOf } from './positions';

/**
 * Judges closes by the ledger of the venue and by their answers. An account that closes has one position, and the purpose of each order
 * is in its id. The words are those of a long position.
 */

interface Account {
  readonly orders: readonly Case[];
  readonly answers: readonly ClientAnswer[];
}

interface Close {
  readonly closeId: string;
  readonly finals: readonly ClientAnswer[];
}

const ENTRY = /\/(entry|\w+:entry:1)$/;
const PURCHASES = /\/(entry|\w+:entry:1|again)$/;
const EXITS = /\/(stop|\w+:(sl|tp):\d+)$/;
const SALES = /^[^/]+\/close:\w+:\d+$/;
/** The venue trades parts of a lot, for which no stop is expected. */
const LOT = unitsOf('1');

export function checkCloses(cases: readonly Case[], answers: readonly ClientAnswer[]): Violation[] {
  const closing = answers.filter(({ close }) => close !== undefined).map(({ order }) => order);
  const sales = cases.map(({ row }) => row['order'] ?? '').filter((order) => SALES.test(order));
  const accountIds = new Set([...closing, ...sales].map((order) => order.split('/')[0]));
  return [...accountIds].flatMap((accountId) => {
    const isOwn = (order = ''): boolean => order.startsWith(`${accountId}/`);
    const account = {
      orders: cases.filter(({ row }) => isOwn(row['order'])),
      answers: answers.filter(({ order }) => isOwn(order)),
    };
    return Object.entries(CLOSE_RULES).flatMap(([rule, faultOf]) => {
      const fault = faultOf(account);
      const order = account.orders[0]?.row['order'] ?? '';
      return fault === undefined ? [] : [{ rule, detail: `the position of ${accountId}: ${fault}`, order }];
    });
  });
}

const named = ({ orders }: Account, pattern: RegExp): Case[] =>
  orders.filter(({ row }) => pattern.test(row['order'] ?? ''));
const entriesOf = (account: Account, pattern: RegExp): LedgerOrder[] =>
  named(account, pattern).flatMap(({ entries }) => entries);
const soldBy = (account: Account): bigint =>
  tradedBy([...entriesOf(account, EXITS), ...entriesOf(account, SALES)]);

/** The closes that were asked for, and those that have a sale. */
function closesOf(account: Account): Close[] {
  const ids = [
    ...account.answers.flatMap(({ close }) => close?.closeId ?? []),
    ...named(account, SALES).map(({ row }) => row['order']?.split(':')[1] ?? ''),
  ];
  const finals = account.answers.filter(({ status }) => status === 201 || status === 409);
  return [...new Set(ids)].map((closeId) => ({
    closeId,
    finals: finals.filter(({ close }) => close?.closeId === closeId),
  }));
}

/** The quantity that the client has asked for, or else that of the first answer. A refused close has none. */
function quantityOf({ finals: [first] }: Close): bigint {
  if (first?.status !== 201) return 0n;
  return unitsOf(first.close?.quantity ?? (JSON.parse(first.body ?? '') as { quantity: string }).quantity);
}

/** A venue that counts from 0 again lets a replaced exit trade more than Tekil has asked for. */
function isEnlarged({ ledger, entries }: Case): boolean {
  const isReplaced = entries.some(
    ({ terms, quantity = terms.quantity }) => unitsOf(quantity) !== unitsOf(terms.quantity),
  );
  return ledger.quirk === 'counts from 0 again' && isReplaced;
}

/** Each rule returns how an account breaks it, or undefined. */
const CLOSE_RULES: Readonly<Record<string, (account: Account) => string | undefined>> = {
  'a close is accepted or refused for good': (account) =>
    closesOf(account).find(({ finals }) => new Set(finals.map(({ status }) => status)).size > 1)?.closeId,

  'no close sells twice': (account) => {
    for (const close of closesOf(account)) {
      // A sale counts whatever the venue has made of it, because a close doesn't try again.
      const sales = entriesOf(account, new RegExp(`/close:${close.closeId}:`));
      const sold = sales.reduce((sum, { terms }) => sum + unitsOf(terms.quantity), 0n);
      if (sold > quantityOf(close))
        return `${close.closeId} has orders for ${textOf(sold)} of ${textOf(quantityOf(close))}`;
    }
    return undefined;
  },

  'no close reverses a position': (account) => {
    const isVenuesFault = named(account, EXITS).some((exit) => mayLackTrades(exit) || isEnlarged(exit));
    if (isVenuesFault || tradedBy(entriesOf(account, SALES)) === 0n) return undefined;
    // A purchase counts in full, because its bust can come after the sale.
    const bought = entriesOf(account, PURCHASES).reduce((sum, { traded }) => sum + unitsOf(traded), 0n);
    const sold = soldBy(account);
    return sold > bought ? `${textOf(bought)} were entered, and ${textOf(sold)} closed` : undefined;
  },

  'what a close leaves has its stop or needs attention': (account) => {
    const { orders, answers } = account;
    const isCancelled = answers.some(({ path, status = 500 }) => path.endsWith('/cancel') && status < 300);
    if (isCancelled || orders.some(({ row }) => row['attention'] !== '')) return undefined;
    const hasLostPlainStop = entriesOf(account, /\/stop$/).some(({ status }) => status === 'CANCELLED');
    if (named(account, /\/held:/).length === 0 && !hasLostPlainStop) return undefined;
    const left = tradedBy(entriesOf(account, ENTRY)) - soldBy(account);
    // A sale that follows the second purchase takes that first.
    const held = tradedBy(entriesOf(account, PURCHASES)) - soldBy(account);
    const resting = restingOf(entriesOf(account, /:sl:/));
    const isRight = left - resting < LOT && (resting === 0n || resting <= held);
    return isRight ? undefined : `${textOf(left)} is left, and ${textOf(resting)} has a stop`;
  },
};
