import { commandId } from '../../domain/content-hash';
import { windowOf, type Precision } from '../../domain/content-matching';
import type { OrderKey } from '../../domain/order';
import { MAIN_VENUE } from '../../domain/venue';
import { DEFAULT_ID_FORMAT } from '../../domain/venue-ids';
import { valuesOf } from '../known-names';
import { isOpen } from '../order-status';
import type { PoolClient, Statement } from '../pool';
import { unixMs } from './known-trades';
import { pagesOf } from './pages';

/**
 * Finds orders by what a venue calls them. The ClOrdID of a command is a hash of its identity, so it is calculated again from Tekil's
 * own orders. That needs no journal, which belongs to its adapter, may be in another database, and forgets ended orders.
 */

/** The shortest ClOrdID of fix-adapter. A longer one begins with the same characters. */
const PREFIX_LENGTH = 12;
const DIGITS = '0123456789';
/** A file's times may be read in the wrong time zone. */
const OTHER_TIME_ZONE = '26 hours';
/** Between the clocks of a venue and of Tekil. */
const SKEW_MS = 60_000;

type Command = Parameters<typeof commandId>[0];

interface NamedOrder extends OrderKey {
  readonly acceptedAtMs: number;
  /** Null while it is open. */
  readonly changedAtMs: number | null;
  readonly venueOrderIds: readonly string[];
  readonly replacements: readonly number[];
  readonly cancels: readonly number[];
}

export interface NamingTrade {
  readonly name: string;
  readonly accountId: string | undefined;
  readonly atMs: number;
  readonly precision: Precision;
  readonly isCancellation: boolean;
}

export class OrderNames {
  readonly #connection: PoolClient;
  readonly #alphabet: string | undefined;
  readonly #orders = new Map<string, NamedOrder>();
  /** By OrderID and by Tekil's own id, of which neither is unique. */
  readonly #byName = new Map<string, NamedOrder[]>();
  /** By alphabet, and then by the beginning of the ClOrdID. */
  readonly #commands = new Map<string, Map<string, Command[]>>();

  /** @param alphabet that of the ClOrdIDs, unless it is the default or has only digits */
  constructor(connection: PoolClient, alphabet: string | undefined) {
    this.#connection = connection;
    this.#alphabet = alphabet;
  }

  /** True for the ClOrdID with which an order was entered. It needs no order to be added. */
  isEntryOf({ accountId, clientOrderId }: OrderKey, name: string): boolean {
    return this.#isIdOf({ accountId, clientOrderId, command: 'NEW_ORDER', attempt: 1 }, name);
  }

  /** True for any name of an order that was added. */
  isNameOf(key: OrderKey, name: string): boolean {
    const named = [...this.#senders(name), ...(this.#byName.get(name) ?? [])];
    return named.some((order) => textOf(order) === textOf(key));
  }

  /** The order of a trade, if only one can be meant. A venue uses an OrderID again, so that names an order that was live then. */
  find({ name, accountId, isCancellation, ...time }: NamingTrade): OrderKey | undefined {
    const [fromMs, beforeMs] = windowOf(time);
    const senders = this.#senders(name);
    const named = senders.length > 0 ? senders : (this.#byName.get(name) ?? []);
    const [order, other] = named.filter(
      ({ acceptedAtMs, changedAtMs, ...key }) =>
        (accountId ?? key.accountId) === key.accountId &&
        (senders.length === 1 ||
          (acceptedAtMs < beforeMs + SKEW_MS &&
            (isCancellation || (changedAtMs ?? Infinity) > fromMs - SKEW_MS))),
    );
    return order && other === undefined
      ? { accountId: order.accountId, clientOrderId: order.clientOrderId }
      : undefined;
  }

  async add(keys: readonly Readonly<Record<keyof OrderKey, string | null>>[]): Promise<void> {
    if (keys.length === 0) return;
    await this.#read({
      text: `
        select o.* from (select distinct * from unnest($1::text[], $2::text[])) as k (account, id),
        lateral (select * from orders where account_id = k.account and client_order_id = k.id offset 0) o`,
      values: [keys.map(({ accountId }) => accountId), keys.map(({ clientOrderId }) => clientOrderId)],
    });
  }

  /** Adds the orders that were live at the venue of a source between two times. */
  addLive(source: string, from: string, to: string): Promise<void> {
    return this.#read({
      text: `
        select * from (
          select * from orders where ${isOpen('orders')}
          union all
          select o.* from ${valuesOf('account_id', 'orders')} accounts, lateral (
            select * from orders
            where account_id = accounts.value and status in ('FILLED', 'REJECTED', 'CANCELLED', 'EXPIRED')
              and updated_at >= $2::timestamptz - $4::interval offset 0) o) live
        where accepted_at <= $3::timestamptz + $4::interval
          and coalesce(venue, $5::text) = coalesce((select venue from venue_sources where source = $1::text), $5::text)`,
      values: [source, from, to, OTHER_TIME_ZONE, MAIN_VENUE],
    });
  }

  async #read({ text, values = [] }: Statement): Promise<void> {
    const ofOrder = 'account_id = o.account_id and client_order_id = o.client_order_id';
    const pages = pagesOf<NamedOrder>(this.#connection, 'named_orders', {
      text: `
        select o.account_id as "accountId", o.client_order_id as "clientOrderId", ${unixMs('o.accepted_at')} as "acceptedAtMs",
               case when not ${isOpen('o')} then ${unixMs('o.updated_at')} end as "changedAtMs",
               to_json(array_remove(e.ids || o.venue_order_id, null)) as "venueOrderIds",
               to_json(array_remove(e.cancels || nullif(o.cancel_attempt, 0)::bigint, null)) as "cancels",
               to_json(array(select attempt from order_replacements where ${ofOrder} and attempt is not null)) as "replacements"
        from (${text}) o, lateral (
          select array_agg(detail ->> 'venueOrderId') as ids,
                 array_agg((detail ->> 'attempt')::bigint) filter (where type like 'CANCEL%') as cancels
          from order_events where ${ofOrder}) e`,
      values,
    });
    for await (const orders of pages) for (const order of orders) this.#keep(order);
  }

  #keep(order: NamedOrder): void {
    if (this.#orders.has(textOf(order))) return;
    this.#orders.set(textOf(order), order);
    for (const name of new Set([order.clientOrderId, ...order.venueOrderIds]))
      append(this.#byName, name, order);
    for (const [alphabet, commands] of this.#commands) addCommands(commands, order, alphabet);
  }

  /** The orders that have a command with this ClOrdID. Short ids can collide. */
  #senders(name: string): NamedOrder[] {
    return this.#alphabetsOf(name)
      .flatMap((alphabet) => this.#commandsIn(alphabet).get(name.slice(0, PREFIX_LENGTH)) ?? [])
      .filter((command) => this.#isIdOf(command, name))
      .flatMap((command) => this.#orders.get(textOf(command)) ?? []);
  }

  #commandsIn(alphabet: string): Map<string, Command[]> {
    const known = this.#commands.get(alphabet);
    if (known !== undefined) return known;
    const commands = new Map<string, Command[]>();
    for (const order of this.#orders.values()) addCommands(commands, order, alphabet);
    this.#commands.set(alphabet, commands);
    return commands;
  }

  #isIdOf(command: Command, name: string): boolean {
    return this.#alphabetsOf(name).some(
      (alphabet) => commandId(command, { length: name.length, alphabet }) === name,
    );
  }

  #alphabetsOf(name: string): string[] {
    if (name.length < PREFIX_LENGTH) return [];
    if (this.#alphabet !== undefined) return [this.#alphabet];
    if (/^\d+$/.test(name)) return [DIGITS, DEFAULT_ID_FORMAT.alphabet];
    return /^[\dA-Z]+$/.test(name) ? [DEFAULT_ID_FORMAT.alphabet] : [];
  }
}

function addCommands(commands: Map<string, Command[]>, order: NamedOrder, alphabet: string): void {
  const { accountId, clientOrderId, replacements, cancels } = order;
  const kinds = [
    ['NEW_ORDER', [1]],
    ['REPLACE', replacements],
    ['CANCEL', cancels],
  ] as const;
  for (const [kind, attempts] of kinds) {
    for (const attempt of new Set<number>(attempts)) {
      const command = { accountId, clientOrderId, command: kind, attempt };
      append(commands, commandId(command, { length: PREFIX_LENGTH, alphabet }), command);
    }
  }
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

function textOf({ accountId, clientOrderId }: OrderKey): string {
  return `${accountId} ${clientOrderId}`;
}
