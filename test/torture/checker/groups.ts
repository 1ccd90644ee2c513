import type { LedgerOrder } from '../venue/ledger';
import type { ClientAnswer, Violation } from './check';
import type { Evidence, Row } from './evidence';
import { mayLackTrades, type Case } from './judge';
import { unitsOf } from './positions';

/** Judges order groups by the ledger of the venue. Each has an account of its own, and the role of an order is in its id. */

interface Group {
  readonly row: Row;
  readonly orders: readonly Case[];
  readonly answers: readonly ClientAnswer[];
}

export function checkGroups(
  { groups }: Evidence,
  cases: readonly Case[],
  answers: readonly ClientAnswer[],
): Violation[] {
  return groups.flatMap((row) => {
    const isOwn = (order = ''): boolean => order.startsWith(`${row['account']}/`);
    const group = {
      row,
      orders: cases.filter((each) => isOwn(each.row['order'])),
      answers: answers.filter(({ order }) => isOwn(order)),
    };
    return Object.entries(GROUP_RULES).flatMap(([rule, faultOf]) => {
      const fault = faultOf(group);
      const order = group.orders[0]?.row['order'] ?? '';
      return fault === undefined ? [] : [{ rule, detail: `the group of ${row['account']}: ${fault}`, order }];
    });
  });
}

const entriesOf = ({ orders }: Group, role: string): LedgerOrder[] =>
  orders.filter(({ row }) => row['order']?.includes(`:${role}:`)).flatMap(({ entries }) => entries);
export const tradedBy = (entries: readonly LedgerOrder[]): bigint =>
  entries.flatMap(({ trades }) => trades).reduce((sum, { quantity }) => sum + unitsOf(quantity), 0n);
export const restingOf = (entries: readonly LedgerOrder[]): bigint =>
  entries
    .filter(({ status }) => status === 'LIVE')
    .reduce(
      (sum, { terms, quantity = terms.quantity, traded }) => sum + unitsOf(quantity) - unitsOf(traded),
      0n,
    );
export const textOf = (units: bigint): string => String(Number(`${units}e-18`));
const callsPerson = ({ row, orders }: Group): boolean =>
  [row, ...orders.map((order) => order.row)].some(({ attention }) => attention !== '');
const hasChangedExits = ({ answers }: Group): boolean =>
  answers.some(({ exits }) => exits?.changeId !== undefined);

/** Each rule returns how a group breaks it, or undefined. */
const GROUP_RULES: Readonly<Record<string, (group: Group) => string | undefined>> = {
  'every request for a group gets the same answer': ({ answers }) => {
    const finals = answers.filter(
      ({ path, status }) => path === '/v1/order-groups' && (status === 201 || status === 409),
    );
    const texts = [...new Set(finals.map(({ status, body }) => `${status} ${body}`))];
    return texts.length === 1 ? undefined : texts.join(' | ');
  },

  'no role trades more than its group': (group) => {
    // A venue that counts from 0 again makes an order larger by itself.
    const isVenuesFault = group.orders.some(
      (order) => mayLackTrades(order) || order.ledger.quirk === 'counts from 0 again',
    );
    if (isVenuesFault && callsPerson(group)) return undefined;
    for (const role of ['entry', 'sl', 'tp', 'slice']) {
      const entries = entriesOf(group, role);
      const most = tradedBy(entries) + restingOf(entries);
      if (most > unitsOf(group.row['quantity'] ?? '')) return `${role} trades ${textOf(most)}`;
    }
    return undefined;
  },

  'no order follows the confirmed cancel of its group': ({ orders, answers }) => {
    const confirmed = answers.find(({ path, status }) => path.endsWith('/cancel') && status === 200)?.body;
    const later = orders.find(
      ({ row, entries }) =>
        entries.length > 0 && confirmed?.includes(`"${row['order']?.split('/')[1]}"`) === false,
    );
    return later?.row['order'];
  },

  'a position has its stop or needs attention': (group) => {
    const { row, answers } = group;
    // The rules for closes and for changes judge that stop.
    if (answers.some(({ close }) => close !== undefined) || hasChangedExits(group)) return undefined;
    const isCancelled = answers.some(({ path, status = 0 }) => path.endsWith('/cancel') && status < 300);
    if (row['hasStop'] !== 'true' || isCancelled || callsPerson(group)) return undefined;
    const [entries, stops, profits] = ['entry', 'sl', 'tp'].map((role) => entriesOf(group, role)) as [
      LedgerOrder[],
      LedgerOrder[],
      LedgerOrder[],
    ];
    const open = tradedBy(entries) - tradedBy([...stops, ...profits]);
    const resting = restingOf(stops);
    return resting === open ? undefined : `${textOf(open)} is open, and ${textOf(resting)} has a stop`;
  },

  'a TWAP ends': (group) => {
    if (hasChangedExits(group)) return undefined;
    const { hasStop, status } = group.row;
    return hasStop === 'false' && status === 'OPEN' && !callsPerson(group) ? 'it is OPEN' : undefined;
  },
};
