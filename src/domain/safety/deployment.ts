import { namesOf } from '../names-of';
import { noteIf, unsafeIf, type Finding } from './finding';

/** A connection that Tekil opens or accepts. */
export interface Link {
  /** The setting with its address. */
  readonly setting: string;
  /** Names or addresses, without a port. The host of a Unix socket is a path. */
  readonly hosts: readonly string[];
  readonly tls: 'on' | 'turned off' | 'undecided';
  /** How to decide. */
  readonly remedy: string;
}

/** A process that is connected to PostgreSQL. */
export interface Session {
  /** Such as `order-api`, or `venue adapter` and the schema of its journal. */
  readonly program: string;
  /** True if its user may change Tekil's schema. */
  readonly isOwner: boolean;
}

const LOCAL_HOST = /^(localhost|127(\.\d+){3}|::1|\[::1\]|\/.*)$/i;
/** Earlier releases ignore `priorityKey` by default. */
const MIN_TEMPORAL = { major: 1, minor: 31 } as const;

export function isLocalHost(host: string): boolean {
  return LOCAL_HOST.test(host);
}

export function judgeLink({ setting, hosts, tls, remedy }: Link): Finding[] {
  if (hosts.every(isLocalHost)) return [];
  return [
    ...unsafeIf(
      tls === 'undecided',
      'TLS',
      `the traffic of ${setting} crosses the network unencrypted; ${remedy}`,
    ),
    ...noteIf(tls === 'turned off', 'TLS', `the settings leave the traffic of ${setting} unprotected`),
  ];
}

export function judgeSessions(sessions: readonly Session[]): Finding[] {
  const owners = new Set(sessions.filter(({ isOwner }) => isOwner).map(({ program }) => program));
  return [
    ...unsafeIf(
      owners.size > 0,
      'processes',
      `these connect as the database's owner, and so can delete the books: ${namesOf([...owners].toSorted())}; put the owner into DATABASE_OWNER_URL and other users into DATABASE_URL and VENUE_DATABASE_URL, run "tekil bootstrap", and restart them`,
    ),
    ...unsafeIf(
      sessions.some(({ program }) => program.includes('simulated_venue')),
      'processes',
      'simulated-venue makes up fills; stop it, and start the adapter of your venue, such as "tekil run fix-adapter"',
    ),
  ];
}

/** @param version as the server states it. A hosted service may state none */
export function judgeTemporalVersion(version: string): Finding[] {
  const [major = NaN, minor = NaN] = version.split('.').map((part) => Number.parseInt(part, 10));
  return unsafeIf(
    major === MIN_TEMPORAL.major && minor < MIN_TEMPORAL.minor,
    'Temporal',
    `version ${version} lets stops and closes wait behind new orders; upgrade to ${MIN_TEMPORAL.major}.${MIN_TEMPORAL.minor} or later`,
  );
}

export function judgeQuoteSenders(senders: string | undefined): Finding[] {
  return noteIf(senders === 'any', 'quotes', 'QUOTE_FEED_SENDERS lets any machine send them');
}
