/** The pin, for programs that have Tekil's settings. */
import type { ClientBase } from 'pg';
import type { Config, StandaloneConfig } from '../../config/config';
import type { Author } from '../../db/audit-log';
import { recordUnpin } from '../../db/operators/unpin';
import type { Pool } from '../../db/pool';
import { inTransaction } from '../../db/transaction';
import { MAIN_VENUE } from '../../domain/venue';
import { venuePrefix } from '../../kafka/topics';
import { failureText } from '../../platform/failure-text';
import {
  addressOf,
  covers,
  explainPin,
  PinError,
  refusalOf,
  type Pin,
  type Servers,
} from '../../platform/pin';
import {
  awaitsPin,
  findPin,
  identifyDatabase,
  listPinSchemas,
  refuseCopy,
  storePin,
  withDatabase,
} from '../../platform/stored-pin';

/** The SQLSTATE of a rejected connection, which counts as an outage. Any other error could fail a workflow of the original. */
const CONNECTION_REJECTED = '08004';

type Databases = Pick<Config, 'DATABASE_URL' | 'VENUE_DATABASE_URL'>;

/** A server without an address matches no pin. */
export function serversOf(config: StandaloneConfig): Required<Servers> {
  const { KAFKA_TOPIC_PREFIX: prefix, VENUES = [] } = config;
  return {
    brokers: config.KAFKA_BROKERS ?? [],
    topicPrefixes: [MAIN_VENUE, ...VENUES].map((venue) => venuePrefix(prefix, venue)),
    temporal: { address: config.TEMPORAL_ADDRESS ?? '', namespace: config.TEMPORAL_NAMESPACE },
  };
}

/** Returns why a process may not start, or undefined if it may. */
export async function findRefusal(database: ClientBase | Pool, config: Config): Promise<string | undefined> {
  if (await awaitsPin(database))
    return 'the database is not pinned, so a copy of it could trade at your venues; run "tekil bootstrap"';
  return refusalOf(await findPin(database), addressOf(config.DATABASE_URL), serversOf(config));
}

/**
 * Guards a command that uses Kafka or Temporal.
 * @param databaseUrl the database that it works on. A command without one also runs while DATABASE_URL is unset or doesn't answer
 * @throws {PinError}
 */
export async function guardCommand(config: StandaloneConfig, databaseUrl?: string): Promise<void> {
  const url = databaseUrl ?? config.DATABASE_URL;
  if (url === undefined) return;
  try {
    await refuseCopy(url, serversOf(config));
  } catch (error) {
    if (databaseUrl !== undefined || error instanceof PinError) throw error;
  }
}

/**
 * Guards a process, also one without a worker, which may start while PostgreSQL is away: none of its pools hands out a connection before the pin was read.
 * The first verdict is final, so neither a changed pin nor a restored one stops a running process.
 */
export class ProcessGuard {
  readonly #config: Config;
  #verdict: 'admitted' | PinError | undefined;
  #fail: ((error: unknown) => void) | undefined;

  constructor(config: Config) {
    this.#config = config;
  }

  async admit(connection: ClientBase, databaseUrl: string): Promise<void> {
    // A process only displays what it reads from the journals' database.
    if (databaseUrl !== this.#config.DATABASE_URL) return;
    if (this.#verdict === undefined) this.#decide(await findRefusal(connection, this.#config));
    if (this.#verdict instanceof PinError)
      throw Object.assign(new Error(this.#verdict.message), { code: CONNECTION_REJECTED });
  }

  /** Passes a later refusal to `fail`. @throws {PinError} if the process was refused already */
  enforce(fail: (error: unknown) => void): void {
    if (this.#verdict instanceof PinError) throw this.#verdict;
    this.#fail = fail;
  }

  #decide(refusal: string | undefined): void {
    if (this.#verdict !== undefined) return;
    this.#verdict = refusal === undefined ? 'admitted' : new PinError(refusal);
    if (refusal !== undefined) this.#fail?.(this.#verdict);
  }
}

/** Returns the stored pin with the addresses of the settings and the `named` ones added, and with the servers of the settings. */
export async function extendPin(config: Config, named: readonly string[]): Promise<Pin> {
  const earlier = await withDatabase(config.DATABASE_URL, findPin);
  const known = [...(earlier?.addresses ?? []), ...named];
  const address = addressOf(config.DATABASE_URL);
  // Otherwise an installation script that runs on a copy would remove the protection.
  if (earlier !== undefined && !known.includes(address))
    throw new PinError(explainPin(earlier, address, 'leave its pin as it is'));
  await refuseForeignDatabases(config, config.DATABASE_URL, { named });
  return { addresses: [...new Set([...known, ...urlsOf(config).map(addressOf)])], ...serversOf(config) };
}

interface ForeignSearch {
  /** Further addresses of this installation. */
  readonly named?: readonly string[];
  /** Stands in for the pins of a database that can't be read. By default it throws, because a later write could succeed. */
  readonly onUnread?: (name: string, address: string, cause: unknown) => Pin[];
}

function refuseUnread(name: string, address: string, cause: unknown): never {
  throw new Error(
    `the pin was not changed: ${name} leads to ${address}, whose own pin can't be read (${failureText(cause)}); check that setting, and run the command again`,
    { cause },
  );
}

/**
 * Guards a command that writes through several URLs: none may lead to a database that is pinned without the one at `mainUrl`.
 * @throws {PinError}
 */
export async function refuseForeignDatabases(
  config: Databases,
  mainUrl: string,
  { named = [], onUnread = refuseUnread }: ForeignSearch = {},
): Promise<void> {
  const main = addressOf(mainUrl);
  const own = await findOwnAddresses(mainUrl, named);
  for (const name of ['DATABASE_URL', 'VENUE_DATABASE_URL'] as const) {
    const url = config[name] ?? mainUrl;
    const address = addressOf(url);
    if (own.includes(address)) continue;
    const pins = await withDatabase(url, listPins).catch((cause: unknown) => onUnread(name, address, cause));
    if (
      pins.some(
        ({ addresses }) => addresses.includes(address) && !own.some((each) => addresses.includes(each)),
      )
    )
      throw new PinError(
        `${name} leads to ${address}, which belongs to another installation than ${main}. Give each its own three URLs: see docs/staging.md`,
      );
  }
}

async function findOwnAddresses(mainUrl: string, named: readonly string[]): Promise<string[]> {
  const main = addressOf(mainUrl);
  const pinned = [...((await withDatabase(mainUrl, findPin))?.addresses ?? []), ...named];
  // A copy has the addresses of its original.
  return pinned.includes(main) ? pinned : [main];
}

async function listPins(pool: Pool): Promise<Pin[]> {
  const pins = [];
  for (const schema of await listPinSchemas(pool, 'select')) pins.push(await findPin(pool, schema));
  return pins.filter((pin) => pin !== undefined);
}

/**
 * Pins the database to the addresses and servers of the settings, for `tekil bootstrap`. A copy that `guardCommand` has admitted keeps the
 * pin of its original, which keeps it away from the original's servers.
 * @throws {PinError} if another address of the settings leads to a copy, or to another installation
 */
export async function pinInstallation(config: Config, ownerUrl: string): Promise<void> {
  const earlier = await withDatabase(ownerUrl, findPin);
  if (earlier !== undefined && !earlier.addresses.includes(addressOf(ownerUrl))) return;
  await refuseForeignDatabases(config, ownerUrl);
  for (const url of urlsOf(config)) await refuseOtherCopy(url, ownerUrl);
  const addresses = [...(earlier?.addresses ?? []), ...[ownerUrl, ...urlsOf(config)].map(addressOf)];
  const pin = { addresses: [...new Set(addresses)], ...serversOf(config) };
  await replacePin({ ...config, DATABASE_URL: ownerUrl }, { pin }, () => undefined);
}

/** An address that a pin lacks is only added if it leads to the owner's own database, as a pooler's does. */
async function refuseOtherCopy(url: string, ownerUrl: string): Promise<void> {
  const address = addressOf(url);
  await withDatabase(url, async (pool) => {
    for (const pin of await listPins(pool)) {
      if (pin.addresses.includes(address)) continue;
      if ((await identifyDatabase(pool)) === (await withDatabase(ownerUrl, identifyDatabase))) return;
      throw new PinError(explainPin(pin, address, 'take it out of these settings'));
    }
  });
}

/**
 * Writes or removes the pin in Tekil's schema, and in each journal that the users of the settings may change.
 * @param onStored is called once Tekil's database has the change, which decides whether its processes start
 */
export async function replacePin(
  config: Databases,
  change: { readonly pin: Pin } | { readonly removedBy: Author },
  onStored: () => void,
): Promise<void> {
  const pin = 'pin' in change ? change.pin : undefined;
  const { DATABASE_URL: mainUrl, VENUE_DATABASE_URL: journalUrl = mainUrl } = config;
  await withDatabase(mainUrl, async (pool) => {
    const schemas = await listPinSchemas(pool, 'update');
    if (!schemas.includes('public'))
      throw new Error(`DATABASE_URL can't store a pin; run "tekil bootstrap" first`);
    await inTransaction(pool, async (connection) => {
      if ('removedBy' in change) await recordUnpin(connection, change.removedBy);
      for (const schema of schemas) await storePin(connection, schema, pin);
    });
  });
  onStored();
  if (journalUrl === mainUrl) return;
  await withDatabase(journalUrl, async (pool) => {
    for (const schema of await listPinSchemas(pool, 'update'))
      if (schema !== 'public') await storePin(pool, schema, pin);
  }).catch((cause: unknown) => {
    throw new Error(
      `Tekil's database has the change, but the journals at ${addressOf(journalUrl)} don't (${failureText(cause)}); check VENUE_DATABASE_URL, and run the command again`,
      { cause },
    );
  });
}

function urlsOf({ DATABASE_URL, VENUE_DATABASE_URL = DATABASE_URL }: Databases): string[] {
  return [...new Set([DATABASE_URL, VENUE_DATABASE_URL])];
}

/** Returns a note if a copy of this database, or of a journal, could use the servers of these settings. */
export async function noteMissingPin(pool: Pool, config: Config): Promise<string[]> {
  const gap = await findGap(pool, config);
  return gap === undefined
    ? []
    : [`${gap}, so a copy could trade at your venues; run "tekil installation pin"`];
}

async function findGap(pool: Pool, config: Config): Promise<string | undefined> {
  const pin = await findPin(pool);
  if (pin === undefined) return 'the database is not pinned';
  // A staging copy keeps the pin of its original.
  if (!pin.addresses.includes(addressOf(config.DATABASE_URL))) return undefined;
  if (!covers(pin, serversOf(config))) return 'the pin lacks some of these topics, or this namespace';
  if (config.VENUE_DATABASE_URL === undefined) return undefined;
  return withDatabase(config.VENUE_DATABASE_URL, async (journals) => {
    for (const schema of await listPinSchemas(journals, 'select'))
      if ((await findPin(journals, schema)) === undefined) return `the journal ${schema} is not pinned`;
    return undefined;
  });
}
