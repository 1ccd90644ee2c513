/**
 * A pin ties an installation's topics and namespace to the addresses of its database. A copy of the database has the same pin, but is
 * reached under another address. Only settings are compared, so no failover or restore in place can cause a refusal.
 */
import { Client } from 'pg';

/** The topics and the namespace that a program uses. */
export interface Servers {
  readonly brokers: readonly string[];
  /** One for each venue. */
  readonly topicPrefixes: readonly string[];
  /** A venue adapter has none. */
  readonly temporal?: { readonly address: string; readonly namespace: string };
}

export interface Pin extends Required<Servers> {
  /** Results of `addressOf`. */
  readonly addresses: readonly string[];
}

export class PinError extends Error {
  override readonly name = 'PinError';
}

/** Returns `host:port/database` as pg reads them from a URL. The user and other parameters don't count. */
export function addressOf(databaseUrl: string): string {
  const { host, port, database } = new Client({ connectionString: databaseUrl });
  const name = host.includes(':') && !host.startsWith('[') ? `[${host}]` : host;
  // The host of a Unix socket is a path.
  return `${canonical(`${name.replaceAll('/', '%2f')}:${port}`)}/${database}`;
}

function canonical(hostAndPort: string): string {
  return hostAndPort.toLowerCase().replace(/^(localhost|\[::1\]):/, '127.0.0.1:');
}

/** Returns why a program may not use these servers with the database at `address`, or undefined if it may. */
export function refusalOf(pin: Pin | undefined, address: string, servers: Servers): string | undefined {
  if (pin === undefined) return undefined;
  if (pin.addresses.includes(address)) return explainOtherNames(pin, servers);
  const shared = [
    ...(servers.topicPrefixes.some((prefix) => hasTopics(pin, servers, prefix))
      ? ['KAFKA_TOPIC_PREFIX']
      : []),
    ...(hasNamespace(pin, servers) ? ['TEMPORAL_NAMESPACE'] : []),
  ];
  if (shared.length === 0) return undefined;
  return explainPin(pin, address, `give it its own ${shared.join(' and ')}`);
}

/** On the pinned servers, another prefix or namespace may be another installation's. A setting that was left out is enough for that. */
function explainOtherNames(pin: Pin, servers: Servers): string | undefined {
  const [prefix = ''] = servers.topicPrefixes;
  const [pinnedPrefix = ''] = pin.topicPrefixes;
  const differences = [
    ...(hasBroker(pin, servers) && !pin.topicPrefixes.includes(prefix)
      ? [`KAFKA_TOPIC_PREFIX "${pinnedPrefix}", not "${prefix}"`]
      : []),
    ...(hasTemporal(pin, servers) && !hasNamespace(pin, servers)
      ? [`TEMPORAL_NAMESPACE ${pin.temporal.namespace}, not ${servers.temporal?.namespace}`]
      : []),
  ];
  if (differences.length === 0) return undefined;
  return (
    `the database is pinned to ${differences.join(', and to ')}. Give every program the settings of its installation. ` +
    'If you have changed these on purpose, or added a venue, run "tekil installation pin" with the new settings'
  );
}

export function explainPin({ addresses }: Pin, address: string, remedyForCopy: string): string {
  return (
    `the database is pinned to ${addresses.join(', ')}, but was reached at ${address}. ` +
    `If it is a copy, ${remedyForCopy}: see docs/staging.md#a-staging-copy. ` +
    `If it is the original or has replaced it, run "tekil installation pin --address ${address}"`
  );
}

/** True if the pin keeps a copy away from all of these servers. */
export function covers(pin: Pin, servers: Servers): boolean {
  return (
    hasNamespace(pin, servers) && servers.topicPrefixes.every((prefix) => hasTopics(pin, servers, prefix))
  );
}

function hasBroker(pin: Pin, { brokers }: Servers): boolean {
  const pinned = new Set(pin.brokers.map(canonical));
  return brokers.some((broker) => pinned.has(canonical(broker)));
}

function hasTopics(pin: Pin, servers: Servers, prefix: string): boolean {
  return pin.topicPrefixes.includes(prefix) && hasBroker(pin, servers);
}

function hasTemporal({ temporal: pinned }: Pin, { temporal }: Servers): boolean {
  return temporal !== undefined && canonical(temporal.address) === canonical(pinned.address);
}

function hasNamespace(pin: Pin, servers: Servers): boolean {
  return hasTemporal(pin, servers) && servers.temporal?.namespace === pin.temporal.namespace;
}
