import { z } from 'zod';
import { choiceField, fieldFaults, foreignIdField } from '../../contracts/fields';
import type { VenueCommand } from '../../contracts/venue-command';
import { TIMES_IN_FORCE } from '../../domain/order';
import { VENUE_ORDER_TYPES } from '../../domain/venue-command';
import type { Logger } from '../../platform/logger';
import type { ProbeResult } from '../../platform/probe/findings';
import type { AdapterKafka } from './adapter-kafka';
import type { IdentifiedCommand } from './journal-commands';
import type { IdFormat } from './order-ids';
import type { VenueReport } from './venue-report';

/** Stores reports of the venue. `position` says how far the venue's reports have been read. */
export type Report = (reports: readonly VenueReport[], position?: string) => Promise<void>;

export interface VenueAdapterOptions {
  /** The `source` of the executions. */
  readonly source: string;
  /** The consumer group that reads the commands, after `kafka.topicPrefix`. It also names the schema of the journal, so never change it. */
  readonly groupId: string;
  /** The database of the journal. With `?password_file=PATH`, each new connection reads its password from that file. */
  readonly databaseUrl: string;
  readonly kafka: AdapterKafka;
  /**
   * Sends a command to the venue. It is called once for each command, in time, and for one order not again before it has
   * ended. If it throws a NotSentError, the command is tried again. After any other error nobody knows whether the venue has
   * the command, so Tekil asks for the order's status. A cancel or status request whose call didn't return can come again after
   * a restart.
   */
  readonly send: (command: IdentifiedCommand, report: Report) => Promise<void>;
  /** True if the venue refuses an id that it has seen, also while it enters that order and after its end. Default: false. */
  readonly refusesRepeatedIds?: boolean | undefined;
  /** True if the venue answers status requests about orders that have ended. Default: false. */
  readonly remembersEndedOrders?: boolean | undefined;
  /** False if the venue can't be asked about an order, so that `send` answers from the adapter's own records. Default: true. */
  readonly takesStatusRequests?: boolean | undefined;
  /** True if `fees` and `orderFees` of reports are meant for the kit, and not a venue's fields that are passed on. Default: false. */
  readonly reportsFees?: boolean | undefined;
  /** The longest time after its `sendBy` at which an order can still appear at the venue. Default: a minute. */
  readonly maxEntryDelayMs?: number | undefined;
  /** The order types that the adapter can send. Other orders are rejected. Default: all. */
  readonly orderTypes?: readonly VenueCommand['type'][] | undefined;
  /** The times in force that the adapter can send. Other orders are rejected. Default: all. */
  readonly timesInForce?: readonly VenueCommand['timeInForce'][] | undefined;
  /** False for adapters that divide the orders. By default, none starts beside another that takes the same commands. */
  readonly exclusive?: boolean | undefined;
  /** The time for which ended orders stay in the journal. Default: 90 days, or Infinity if 0.3.0 or earlier created it. */
  readonly keepEndedOrdersMs?: number | undefined;
  /** The ids that the venue accepts. Never change this either. */
  readonly ids?: IdFormat;
  /** Called for every command that arrives, also for one that is known. */
  readonly onReceived?: (command: VenueCommand, isNew: boolean) => void;
  /** Called if the adapter can't continue. The process should end and be started again. */
  readonly onFatal?: (error: unknown) => void;
  /** For monitoring. Called with each result of the probe of the journal's database. */
  readonly onProbe?: ((result: ProbeResult) => void) | undefined;
  /** For fix-adapter, whose line and admin server `tekil status` finds in the journal. `check` rejects while it can't send. */
  readonly reportedLine?:
    | { readonly check: () => Promise<void>; readonly adminUrl: () => string }
    | undefined;
  readonly logger?: Logger;
}

const DEFAULT_ENTRY_DELAY_MS = 60_000;
const DURATION_MESSAGE = 'must be a number of milliseconds, 0 or more';

const boolean = z.boolean({ error: 'must be true or false' });
const flag = boolean.default(false);
const duration = z.number({ error: DURATION_MESSAGE }).min(0, DURATION_MESSAGE);
const listOf = <const T extends readonly string[]>(values: T) =>
  z
    .array(choiceField(values), { error: 'must be an array' })
    .min(1, 'must not be empty')
    .default([...values]);

const declarations = z.object({
  source: foreignIdField,
  refusesRepeatedIds: flag,
  remembersEndedOrders: flag,
  takesStatusRequests: boolean.default(true),
  reportsFees: flag,
  maxEntryDelayMs: duration.default(DEFAULT_ENTRY_DELAY_MS),
  orderTypes: listOf(VENUE_ORDER_TYPES),
  timesInForce: listOf(TIMES_IN_FORCE),
  exclusive: boolean.default(true),
  keepEndedOrdersMs: z.union([duration, z.literal(Infinity)], { error: DURATION_MESSAGE }).optional(),
});

/** The options in which an adapter describes itself and its venue, with their defaults. */
export type Declarations = z.output<typeof declarations>;

/** @throws {TypeError} if an option is invalid. The text "false" of an environment variable must never count as true. */
export function declarationsOf(options: Partial<VenueAdapterOptions>): Declarations {
  const parsed = declarations.safeParse(options);
  if (parsed.success) return parsed.data;
  const faults = fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
  throw new TypeError(`the options of the venue adapter are invalid: ${faults.join('; ')}`);
}

/** The reason why the adapter can't send an order or a replacement; undefined if it can. */
export function unsupportedTerms(
  { type, timeInForce }: VenueCommand,
  { orderTypes, timesInForce }: Declarations,
): string | undefined {
  if (!orderTypes.includes(type))
    return `the venue takes no order of type ${type}, only ${orderTypes.join(', ')}`;
  if (timesInForce.includes(timeInForce)) return undefined;
  return `the venue takes no order with time in force ${timeInForce}, only ${timesInForce.join(', ')}`;
}
