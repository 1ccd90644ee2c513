import { accountPath, decisionPath, groupPath, orderPath } from '../../domain/console-paths';
import { lowerCase } from '../../domain/letter-case';
import { ACCOUNT_ID, isClientOrderId } from '../../domain/order';
import { isGroupId } from '../../domain/order-groups/group';
import type { Order, Schemas } from '../api/schemas';
import { quantityText } from '../format/figures';
import { countText, plainWords, setAsideText, sideName, statusName } from '../format/words';

/** What the search asks for, and in which order it shows what it has found. */

export interface Hit {
  readonly path: string;
  /** The id by which it was found. */
  readonly id: string;
  readonly name: string;
  readonly about: string;
}

const MAX_HITS = 8;
/** As in the API. */
const MAX_TEXT_LENGTH = 128;
const EXECUTION_ID = /^[^\p{Cc}\p{Cs}]{1,256}$/u;

/** Reads the first page of one of the operators' lists. */
export type ReadList = <L extends keyof Lists>(list: L, query: Query) => Promise<Lists[L]>;

type Query = Readonly<Record<string, string | number>>;

interface Lists {
  readonly accounts: Schemas['AccountList'];
  readonly executions: { readonly executions: readonly Schemas['SetAsideExecution'][] };
  readonly orders: Schemas['FoundOrders'];
  readonly 'order-groups': { readonly groups: readonly Group[] };
  readonly plans: { readonly plans: readonly Schemas['Plan'][] };
}

type Group = Pick<Schemas['OrderGroup'], 'accountId' | 'groupId' | 'symbol' | 'status'>;

/** A part of an id finds only a few of many, so each list is also asked for the whole id, if the text can be one. */
export async function findHits(typed: string, read: ReadList): Promise<Hit[]> {
  const text = typed.trim();
  const isPart = text.length <= MAX_TEXT_LENGTH;
  const limit = MAX_HITS;
  const accounts = async (query: Query) =>
    (await read('accounts', { ...query, limit })).accounts.map(accountHit);
  const orders = async (query: Query) => (await read('orders', { ...query, limit })).orders.map(orderHit);
  const groups = async () => (await read('order-groups', { groupId: text, limit })).groups.map(groupHit);
  const plans = async () => namedLike(text, (await read('plans', {})).plans.map(planHit));
  const filled = async (executionId: string) =>
    (await orders({ executionId })).map((hit) => ({ ...hit, id: executionId }));
  const setAside = async (executionId: string) =>
    (await read('executions', { executionId, decided: 'true', limit })).executions.map(reportHit);
  // Only the id of an execution can begin or end with a space.
  const executionIds = [...new Set([typed, text])].filter((id) => EXECUTION_ID.test(id));
  const found = await Promise.all([
    ACCOUNT_ID.test(text) ? accounts({ accountId: text }) : [],
    isPart ? accounts({ text }) : [],
    isClientOrderId(text) ? orders({ clientOrderId: text }) : [],
    isGroupId(text) ? groups() : [],
    ...executionIds.map(filled),
    ...executionIds.map(setAside),
    plans(),
    isPart ? orders({ text }) : [],
  ]);
  return found.flat();
}

/** Adds the symbols, and puts an exact id first, and then one that differs only in case. */
export function rankHits(typed: string, found: readonly Hit[], symbols: readonly string[]): Hit[] {
  const text = typed.trim();
  const isAccount = ({ path }: Hit): boolean => path.startsWith('/accounts/');
  const hits = [
    ...found.filter(isAccount),
    ...namedLike(text, symbols.map(symbolHit)),
    ...found.filter((hit) => !isAccount(hit)),
  ];
  const ranked = closestFirst(typed, hits);
  return ranked.filter((hit, index) => ranked.findIndex((each) => keyOf(each) === keyOf(hit)) === index);
}

/** All plans have the same page. */
export function keyOf({ path, name }: Hit): string {
  return `${path} ${name}`;
}

function closestFirst(typed: string, hits: readonly Hit[]): Hit[] {
  const text = typed.trim();
  const rankOf = ({ id }: Hit): number =>
    [id === typed, id === text, lowerCase(id) === lowerCase(text), true].indexOf(true);
  return hits.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Makes `EUR/USD` find `EURUSD`. */
function namedLike(text: string, hits: readonly Hit[]): Hit[] {
  const plain = (name: string): string => lowerCase(name).replaceAll(/[^\p{L}\d]/gu, '');
  const wanted = plain(text);
  const fitting = hits.filter(({ id }) => wanted !== '' && plain(id).includes(wanted));
  return closestFirst(text, fitting).slice(0, MAX_HITS);
}

function accountHit({ accountId, displayName, openOrders }: Schemas['Account']): Hit {
  const about = `account ${accountId}, ${countText(openOrders, 'open order')}`;
  return { path: accountPath({ accountId }), id: accountId, name: displayName ?? accountId, about };
}

function symbolHit(symbol: string): Hit {
  return { path: `/orders?symbol=${encodeURIComponent(symbol)}`, id: symbol, name: symbol, about: 'symbol' };
}

function planHit({ plan }: Schemas['Plan']): Hit {
  return { path: '/plans', id: plan, name: plan, about: 'plan' };
}

function groupHit(group: Group): Hit {
  const { accountId, groupId, symbol, status } = group;
  const about = `${accountId} · group in ${symbol} · ${plainWords(status).toLowerCase()}`;
  return { path: groupPath(group), id: groupId, name: groupId, about };
}

function reportHit({ id, executionId, reason, decision }: Schemas['SetAsideExecution']): Hit {
  const about = `report ${id} · ${setAsideText(reason).toLowerCase()} · ${decision === null ? 'open' : 'decided'}`;
  return { path: decisionPath(id), id: executionId ?? '', name: executionId ?? id, about };
}

function orderHit(order: Order): Hit {
  const { accountId, clientOrderId, side, quantity, symbol, status } = order;
  const about = `${accountId} · ${sideName(side).toLowerCase()} ${quantityText(quantity)} ${symbol} · ${statusName(status).toLowerCase()}`;
  return { path: orderPath(order), id: clientOrderId, name: clientOrderId, about };
}
