import { TLSSocket } from 'node:tls';
import type { Client } from 'pg';
import { DatabaseClient } from '../database-client';
import { wasDiskFull } from '../connection-failures';
import { settleWithin } from '../deadline';
import { faultOf, faultOfError, type Fault, type ProbeResult } from './findings';
import { noticeOf, parseNotices } from './notices';
import {
  commitNothing,
  listBlockers,
  PROBE_NAME,
  prolongNotice,
  readServerState,
  showNotice,
  waitsForStandby,
} from './statements';

const CLOSE_TIMEOUT_MS = 500;
/** Under load, Tekil's transactions wait for each other without any fault. */
const OWN_BLOCKER_AGE_MS = 10_000;

export interface ProbeOptions {
  readonly connectionString: string | undefined;
  /** The time limit of each step. */
  readonly timeoutMs: number;
  /** Undefined for a single look, which doesn't report its own clock. */
  readonly process?: string;
  /** The age from which a transaction of Tekil itself counts as blocking. */
  readonly ownBlockerAgeMs?: number;
}

/**
 * Does what an order needs: it opens a new connection, compares the clocks, and commits. Only one run at a time.
 *
 * It writes no row, so it needs no grant. It therefore sees a full disk or a lock only after other work has met it.
 */
export class Probe {
  readonly #options: ProbeOptions;
  readonly #clients = new Set<Client>();
  /** The connection that stays open until the end of the next run. */
  #notice: Client | undefined;
  #fault: Fault | undefined;

  constructor(options: ProbeOptions) {
    this.#options = options;
  }

  /** Never rejects. */
  async run(): Promise<ProbeResult> {
    const earlier = this.#notice;
    const result = await this.#examine().catch((error: unknown) => ({
      fault: this.#explain(error),
      blockingSessions: [],
      clockOffsetSeconds: {},
      certificateEndsAtMs: undefined,
    }));
    this.#fault = result.fault;
    if (this.#notice === earlier) this.#notice = undefined;
    await this.#disconnect(this.#notice);
    return result;
  }

  /** Removes the notice, and makes a run in progress fail. */
  close(): Promise<void> {
    return this.#disconnect();
  }

  /** Like `close`, but the notice stays until the probes of other processes have seen it. */
  handOver(): Promise<void> {
    if (this.#notice !== undefined) prolongNotice(this.#notice);
    return this.close();
  }

  async #examine(): Promise<ProbeResult & { readonly fault: Fault | undefined }> {
    const { connectionString, process, ownBlockerAgeMs = OWN_BLOCKER_AGE_MS } = this.#options;
    const client = await this.#connect();
    const certificateEndsAtMs = certificateEndOf(client);
    const state = await readServerState(client);
    const known = parseNotices(state.applicationNames);
    const mayBeBlocked = state.hasLockWaits || known.blockerIds.length > 0;
    const blockers = mayBeBlocked ? await listBlockers(client, known.blockerIds, ownBlockerAgeMs) : [];
    const clocks = process === undefined ? {} : { [process]: state.clockOffsetSeconds };
    const facts = { clockOffsetSeconds: { ...known.clocks, ...clocks }, certificateEndsAtMs };

    const fault = state.isReadOnly ? faultOf('read_only') : await this.#commit(client);
    // Commits that hang keep their locks, but are not the cause.
    if (fault !== undefined) return { ...facts, fault, blockingSessions: [] };
    const isDiskFull = wasDiskFull(connectionString);
    await this.#show(client, noticeOf({ clocks, isDiskFull, blockerIds: blockers.map(({ id }) => id) }));
    const blockingSessions = blockers.map(({ name }) => name);
    return {
      ...facts,
      fault: partialFault(isDiskFull || known.isDiskFull, blockingSessions),
      blockingSessions,
    };
  }

  async #commit(client: Client): Promise<Fault | undefined> {
    const fault = await commitNothing(client, this.#options.timeoutMs).then(() => undefined, faultOfError);
    if (fault?.cause !== 'slow') return fault;
    await this.#disconnect();
    return (await waitsForStandby(await this.#connect())) ? faultOf('standby') : fault;
  }

  async #show(client: Client, notice: string | undefined): Promise<void> {
    if (notice === undefined) return;
    await showNotice(client, notice);
    this.#notice = client;
  }

  /** The hanging commits of orders use up the connections after a while. The standby is still what has to be repaired. */
  #explain(error: unknown): Fault {
    const fault = faultOfError(error);
    const isConsequence = fault.cause === 'connections' && this.#fault?.cause === 'standby';
    return isConsequence ? faultOf('standby', 'by now, no connection is free') : fault;
  }

  async #connect(): Promise<Client> {
    const { connectionString, timeoutMs } = this.#options;
    const client = new DatabaseClient({
      connectionString,
      connectionTimeoutMillis: timeoutMs,
      query_timeout: timeoutMs,
      application_name: PROBE_NAME,
    });
    // The next statement reports a broken connection. Without a listener, the process would end.
    this.#clients.add(client.on('error', () => undefined));
    await client.connect();
    return client;
  }

  async #disconnect(kept?: Client): Promise<void> {
    const clients = [...this.#clients].filter((client) => client !== kept);
    await Promise.all(
      clients.map(async (client) => {
        this.#clients.delete(client);
        await settleWithin(client.end(), CLOSE_TIMEOUT_MS, () => client.connection.stream.destroy());
      }),
    );
  }
}

export async function probeOnce(options: ProbeOptions): Promise<ProbeResult> {
  const probe = new Probe(options);
  const result = await probe.run();
  await probe.close();
  return result;
}

/** These faults stop only some transactions, so the probe's own commit succeeds. */
function partialFault(isDiskFull: boolean, blockingSessions: readonly string[]): Fault | undefined {
  if (isDiskFull) return faultOf('disk_full');
  return blockingSessions.length === 0 ? undefined : faultOf('lock', blockingSessions.join(', '));
}

function certificateEndOf({ connection: { stream } }: Client): number | undefined {
  return stream instanceof TLSSocket ? Date.parse(stream.getPeerCertificate().valid_to) : undefined;
}
