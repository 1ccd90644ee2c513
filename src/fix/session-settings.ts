import { z } from 'zod';
import { withExtras, type ExtraFields, type FixFields } from './fix-message';
import { DatabaseClient } from '../platform/database-client';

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

/** Without any of these the session never ends. */
const schedule = z.strictObject({
  /** As in QuickFIX/J: a session begins at `startTime` and ends at `endTime`, on each day or once a week. */
  startTime: z
    .string()
    .regex(/^\d\d:\d\d:\d\d$/)
    .optional(),
  endTime: z
    .string()
    .regex(/^\d\d:\d\d:\d\d$/)
    .optional(),
  startDay: z.string().optional(),
  endDay: z.string().optional(),
  timeZone: z.string().optional(),
});

/** The settings of every session, for orders and for quotes. */
export const lineSettings = {
  version: z.enum(['FIX.4.2', 'FIX.4.3', 'FIX.4.4']).default('FIX.4.4'),
  heartbeatSeconds: z.number().int().min(1).max(300).default(30),
  /** The pause before the next logon after the line was lost. */
  reconnectSeconds: z.number().int().min(1).max(600).default(5),
  schedule: schedule.prefault({}),
  /** The tag with the venue's name of the instrument. */
  instrumentTag: z.enum(['48', '55']).default('55'),
};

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

type EngineSettings = z.output<z.ZodObject<typeof sessionSettings & typeof lineSettings>> & {
  readonly numbers: 'keep' | 'restart';
};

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

export interface StoreSettings {
  readonly lines: readonly string[];
  /** Returns the present password, which a file can change at any time. */
  readonly readPassword: () => string;
}

/**
 * The database of the journal for the engine.
 * @param databaseUrl from `openEngineDatabase`
 */
export function storeSettings(databaseUrl: string, schema: string): StoreSettings {
  const { hostname, port, pathname, username, search } = new URL(databaseUrl);
  const lines = [
    `jdbcUrl=jdbc:postgresql://${hostname}:${port || '5432'}${pathname}${search}`,
    `username=${decodeURIComponent(username)}`,
    `schema=${schema}`,
  ];
  return { lines, readPassword: () => new DatabaseClient({ connectionString: databaseUrl }).password ?? '' };
}
