import { z } from 'zod';
import { dialectSettings, type ExtraFields } from './dialect';
import { withExtras, type FixFields } from './fix-message';
import { PROFILES } from './profiles';

/** Where the venue is, and the names of both sides. The venue gives all of them. */
export const sessionSettings = {
  host: z.string().min(1),
  port: z.number().int().min(1).max(65_535),
  tls: z.boolean().default(true),
  senderCompId: z.string().min(1),
  senderSubId: z.string().min(1).optional(),
  targetCompId: z.string().min(1),
  targetSubId: z.string().min(1).optional(),
};

const measure = z
  .string()
  .regex(/^(?=[0.]*[1-9])\d*\.?\d*(e-?\d+)?$/i, 'must be a number above 0, such as "0.01"');

const instrument = z.strictObject({
  name: z.string().min(1).optional(),
  unit: measure.default('1'),
  quantityStep: measure.optional(),
  priceStep: measure.optional(),
});

const fixSettings = z.strictObject({
  ...sessionSettings,
  ...dialectSettings,
  /** The venue's names of the symbols that differ from Tekil's, and the quantities that it counts as 1. */
  instruments: z.record(z.string(), instrument).default({}),
});

export type FixSettings = Readonly<z.output<typeof fixSettings>>;

/** Completes the content of a settings file with those of its profile. @throws {z.ZodError} */
export function readFixSettings(content: unknown): FixSettings {
  return fixSettings.parse(withProfile(PROFILES, content));
}

/** Adds the settings of the profile that the content names. @throws {z.ZodError} if there is no such profile */
export function withProfile(profiles: Readonly<Record<string, object>>, content: unknown): unknown {
  const names = Object.keys(profiles);
  const { profile, ...own } = z.looseObject({ profile: z.enum(names).default('standard') }).parse(content);
  return merged(profiles[profile], own);
}

function merged(base: unknown, changes: unknown): unknown {
  if (!isRecord(base) || !isRecord(changes)) return changes;
  const inner = Object.entries(changes).map(([key, value]) => [
    key,
    // Parts of two schedules would make a third one that nobody has asked for.
    key in base && key !== 'schedule' ? merged(base[key], value) : value,
  ]);
  return { ...base, ...Object.fromEntries(inner) };
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface Login {
  readonly username: string | undefined;
  readonly password: string | undefined;
}

/** The fields of the logon that the engine doesn't add by itself. */
export function logonFields({ username, password }: Login, extras: ExtraFields): FixFields {
  const fields: readonly (readonly [number, string | undefined])[] = [
    [553, username],
    [554, password],
  ];
  const present = fields.filter((field): field is readonly [number, string] => field[1] !== undefined);
  return withExtras(new Map(present), extras);
}

type EngineSettings = Pick<
  FixSettings,
  | 'numbers'
  | 'version'
  | 'heartbeatSeconds'
  | 'reconnectSeconds'
  | 'schedule'
  | 'senderCompId'
  | 'senderSubId'
  | 'targetCompId'
  | 'targetSubId'
>;

/** The settings of QuickFIX/J, in its own format. */
export function engineSettings(settings: EngineSettings, address: Address): string[] {
  const {
    startTime = '00:00:00',
    endTime = '00:00:00',
    startDay,
    endDay,
    timeZone = 'UTC',
  } = settings.schedule;
  const reset = settings.numbers === 'restart' ? 'Y' : 'N';
  const lines = {
    ConnectionType: 'initiator',
    SocketConnectHost: address.host,
    SocketConnectPort: String(address.port),
    ReconnectInterval: String(settings.reconnectSeconds),
    HeartBtInt: String(settings.heartbeatSeconds),
    // Equal times alone would mean a daily session, whose numbers restart at that time.
    NonStopSession: Object.keys(settings.schedule).length === 0 ? 'Y' : 'N',
    StartTime: startTime,
    EndTime: endTime,
    StartDay: startDay,
    EndDay: endDay,
    TimeZone: timeZone,
    // A reset forgets what was missed.
    ResetOnLogon: reset,
    ResetOnLogout: 'N',
    ResetOnDisconnect: 'N',
    // Venues send fields that no dictionary has, and a report that is refused is a lost trade.
    UseDataDictionary: 'N',
    CheckLatency: 'N',
    RequiresOrigSendingTime: 'N',
    JdbcStoreSessionsTableName: 'sessions',
    JdbcStoreMessagesTableName: 'messages',
    JdbcSessionIdDefaultPropertyValue: '-',
    BeginString: settings.version,
    SenderCompID: settings.senderCompId,
    SenderSubID: settings.senderSubId,
    TargetCompID: settings.targetCompId,
    TargetSubID: settings.targetSubId,
  };
  return [
    '[session]',
    ...Object.entries(lines).flatMap(([name, value]) => (value === undefined ? [] : [`${name}=${value}`])),
  ];
}

/** The database of the journal for the engine, as settings of HikariCP. Both drivers know the same parameters for TLS. */
export function storeSettings(databaseUrl: string, schema: string): string[] {
  const { hostname, port, pathname, username, password, search } = new URL(databaseUrl);
  return [
    `jdbcUrl=jdbc:postgresql://${hostname}:${port || '5432'}${pathname}${search}`,
    `username=${decodeURIComponent(username)}`,
    `password=${decodeURIComponent(password)}`,
    `schema=${schema}`,
    'maximumPoolSize=4',
    'connectionTimeout=5000',
  ];
}
