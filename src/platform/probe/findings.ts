/** The results of the probe, and their texts. */

/** Each reason why PostgreSQL can't take an order. These texts name no user or address, so they need no sign-in. */
export const CAUSES = {
  password: 'PostgreSQL refuses the password or the user',
  certificate: 'a certificate or TLS setting for PostgreSQL is wrong',
  connections: 'PostgreSQL has no free connection',
  file_descriptors: 'the process has no free file descriptor',
  unreachable: "PostgreSQL can't be reached",
  read_only: 'PostgreSQL is read-only',
  disk_full: "PostgreSQL's disk is full",
  standby: 'commits wait for a synchronous standby',
  slow: 'PostgreSQL does not answer or commit in time',
  lock: 'a session holds a lock that Tekil needs',
  other: 'PostgreSQL reports an error',
} as const;

export type Cause = keyof typeof CAUSES;

export interface Fault {
  readonly cause: Cause;
  readonly detail: string;
}

export interface ProbeResult {
  /** Undefined if a new connection has committed, and no session blocks Tekil. Later releases may add causes. */
  readonly fault: { readonly cause: string; readonly detail: string } | undefined;
  readonly blockingSessions: readonly string[];
  /** How far a clock is ahead of PostgreSQL's, by process: this one's, and those of others that are wrong. */
  readonly clockOffsetSeconds: Readonly<Record<string, number>>;
  /** When the server's certificate expires; undefined without TLS. */
  readonly certificateEndsAtMs: number | undefined;
}

const MAX_CLOCK_OFFSET_SECONDS = 2;

/** The first match of `CODE message` counts. PgBouncer has one code for all its errors, and pg has none. */
const SIGNS: readonly (readonly [Cause, RegExp])[] = [
  ['file_descriptors', /^E[MN]FILE /],
  ['certificate', /^(28000|08P01)? .*certificate/],
  [
    'password',
    /^28... |^08P01 .*(authentication failed|no such user)|^ (SASL|PostgreSQL asks for a password)/,
  ],
  ['certificate', /^\w*(CERT|SSL|TLS|SIGNATURE)|^E\w+ .*, open '|^(08P01)? .*SSL/],
  ['connections', /^53300 |^08P01 (no more connections|query_wait_timeout)/],
  ['disk_full', /^53100 /],
  ['read_only', /^25006 /],
  ['slow', /^(57014|55P03) |^ Query read timeout/],
  ['unreachable', /^(E\w+|08...|57P..|3D000|55000)? /],
];

export function faultOf(cause: Cause, evidence?: string): Fault {
  return { cause, detail: evidence === undefined ? CAUSES[cause] : `${CAUSES[cause]}: ${evidence}` };
}

/** Classifies the error of a connection or a statement. */
export function faultOfError(error: unknown): Fault {
  const { code = '', message, errors } = error as Error & { code?: string; errors?: readonly Error[] };
  // A host with several addresses has an error for each.
  if (errors?.[0] !== undefined) return faultOfError(errors[0]);
  return faultOf(SIGNS.find(([, sign]) => sign.test(`${code} ${message}`))?.[0] ?? 'other', message);
}

/** The smallest offset that fits a reading of the server's clock. A slow answer therefore never looks like a wrong clock. */
export function clockOffsetOf(askedAtMs: number, serverMs: number, answeredAtMs: number): number {
  return Math.round(Math.max(askedAtMs - serverMs, 0) + Math.min(answeredAtMs - serverMs, 0)) / 1_000;
}

export function isWrongClock(offsetSeconds: number): boolean {
  return Math.abs(offsetSeconds) > MAX_CLOCK_OFFSET_SECONDS;
}

/** Lists the fault and the wrong clocks. */
export function findingsOf({ fault, clockOffsetSeconds }: ProbeResult): NonNullable<ProbeResult['fault']>[] {
  const clocks = Object.entries(clockOffsetSeconds)
    .filter(([, seconds]) => isWrongClock(seconds))
    .map(([name, seconds]) => ({
      cause: 'clock',
      detail: `${name} is ${Math.round(Math.abs(seconds))} s ${seconds > 0 ? 'ahead of' : 'behind'} PostgreSQL`,
    }));
  return fault === undefined ? clocks : [fault, ...clocks];
}
