/** Gathers what the rules of src/domain/safety judge. */
import { Client as PostgresClient } from 'pg';
import type { Config } from '../../config/config';
import { givenText } from '../../config/given';
import { findChoice } from '../../db/closing-days/auto-close';
import { listMarkets, listSessions, readTermFacts } from '../../db/operators/safety-facts';
import type { Pool } from '../../db/pool';
import { listVenues } from '../../db/venues/venues';
import { judgeLink, judgeQuoteSenders, judgeSessions, type Link } from '../../domain/safety/deployment';
import { noteIf, type Finding } from '../../domain/safety/finding';
import { judgeQuotes, judgeVenue } from '../../domain/safety/market';
import { judgeTerms } from '../../domain/safety/terms';
import { venueTopics } from '../../kafka/topics';
import type { NamedResult } from '../../platform/check-result';
import { isLineReported } from '../../venues/kit/readiness';
import { checkAdapter } from './adapter-checks';
import { readAllQuotes } from './gate-board';

export type StatusLine = NamedResult | Finding;

/** Judges the settings alone. */
export function judgeSettings(config: Config, given = givenText): Finding[] {
  return [...linksOf(config, given).flatMap(judgeLink), ...judgeQuoteSenders(given('QUOTE_FEED_SENDERS'))];
}

/**
 * Judges what is stored and what runs. If the gate or the journals' database doesn't answer, their own lines say so.
 * @param gateTimeoutMs that of the gate's own check. With less, a slow gate would pass it and hide what is unsafe
 */
export async function judgeInstallation(
  config: Config,
  pool: Pool,
  journals: Pool,
  gateTimeoutMs?: number,
): Promise<StatusLine[]> {
  const [terms, markets, venues, sessions, adapters, quotes] = await Promise.all([
    readTermFacts(pool),
    listMarkets(pool),
    judgeVenues(config, pool, journals),
    listSessions(pool),
    journals === pool ? [] : listSessions(journals).catch(() => []),
    readAllQuotes(config, gateTimeoutMs).catch(() => ({ feeds: [], symbols: [] })),
  ]);
  return [
    ...judgeTerms(terms),
    ...noteIf(
      (await findChoice(pool)) === undefined,
      'days',
      'none closes by itself; "tekil statement auto-close --after 2h --reason TEXT" turns that on',
    ),
    ...judgeQuotes(markets, quotes),
    ...venues,
    ...judgeSessions([...sessions, ...adapters]),
  ];
}

/** A venue whose health order-worker doesn't check is judged by what its adapter has stored. */
async function judgeVenues(config: Config, pool: Pool, journals: Pool): Promise<StatusLine[]> {
  const { VENUE_CHECKS: rates = [], VENUE_HEALTH_URLS: addresses = [] } = config;
  const lines: StatusLine[] = [];
  for (const each of await listVenues(pool)) {
    const { venueCommands } = venueTopics(config.KAFKA_TOPIC_PREFIX, each.name);
    const readiness = await checkAdapter(config, journals, each);
    if (readiness !== undefined) lines.push({ name: 'adapter', ...readiness });
    // If the journals can't be read, that line has failed already.
    const isReported = await isLineReported(journals, venueCommands).catch(() => true);
    lines.push(
      ...judgeVenue({
        ...each,
        hasChecksOff: rates.some(({ venue, perMinute }) => venue === each.name && perMinute === 0),
        hasHealthUrl: addresses.some(({ venue }) => venue === each.name),
        isReported,
      }),
    );
  }
  return lines;
}

function linksOf(config: Config, given: typeof givenText): Link[] {
  const client = (
    setting: string,
    addresses: readonly string[],
    name: 'KAFKA_TLS' | 'TEMPORAL_TLS',
  ): Link => ({
    setting,
    hosts: addresses.map((address) => address.replace(/:\d+$/, '')),
    tls: config[name] ? 'on' : given(name) === undefined ? 'undecided' : 'turned off',
    remedy: `set ${name}=on, or ${name}=off on a network that you trust`,
  });
  const server = (of: 'API' | 'CONSOLE'): Link => ({
    setting: `${of}_HOST`,
    hosts: [config[`${of}_HOST`]],
    tls:
      config[`${of}_TLS_CERT_FILE`] !== undefined || config.API_TRUSTED_PROXIES.length > 0
        ? 'on'
        : 'undecided',
    remedy: `set ${of}_TLS_CERT_FILE and ${of}_TLS_KEY_FILE, or name the proxy that serves HTTPS in API_TRUSTED_PROXIES`,
  });
  const plainGates = config.QUOTE_GATE_URL.split(',').flatMap(
    (url) => /^http:\/\/(\[.*\]|[^:/]*)/.exec(url.trim())?.[1] ?? [],
  );
  return [
    ...(['DATABASE_URL', 'VENUE_DATABASE_URL'] as const).flatMap((name) => databaseLink(name, config[name])),
    client('KAFKA_BROKERS', config.KAFKA_BROKERS, 'KAFKA_TLS'),
    client('TEMPORAL_ADDRESS', [config.TEMPORAL_ADDRESS], 'TEMPORAL_TLS'),
    server('API'),
    server('CONSOLE'),
    { setting: 'QUOTE_GATE_URL', hosts: plainGates, tls: 'turned off', remedy: 'use https://' },
  ];
}

function databaseLink(setting: string, connectionString: string | undefined): Link[] {
  if (connectionString === undefined) return [];
  const { host, ssl } = new PostgresClient({ connectionString });
  const isTurnedOff = /[?&]sslmode=(disable|no-verify)(&|$)/.test(connectionString);
  const tls = isTurnedOff ? 'turned off' : ssl ? 'on' : 'undecided';
  const remedy = 'add sslmode=verify-full to it, or sslmode=disable on a network that you trust';
  return [{ setting, hosts: [host], tls, remedy }];
}
