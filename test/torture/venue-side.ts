import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { request, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fixEngine } from '../venues/fix-venues';
import { freeTestPort } from '../support/ports';
import { startProgram, type Program, type ProgramOptions } from './program';
import { COMP_IDS } from './venue/fix-session';
import { traitsOf, type Protocol } from './venue/habits';
import type { Act, Ledger, Silence } from './venue/ledger';

type Env = Readonly<Record<string, string>>;

interface VenueOptions {
  readonly protocol: Protocol;
  readonly seed: number;
  /** Receives the logs of the venue and the adapter. */
  readonly folder: string;
  /** The readiness port of fix-adapter. Default: another one at each start. */
  readonly adminPort?: number;
}

/** The test venue, in a process that no fault reaches. */
export interface RunningVenue {
  readonly ledger: () => Promise<Ledger>;
  readonly endHabits: () => Promise<unknown>;
  /** Gives one of the instructions of `venue/main.ts`, and returns false if that does nothing. */
  readonly instruct: (
    ...words:
      | ['backdate', id: string, latestMs: number]
      | ['bust', id: string]
      | ['harmless']
      | ['lag', ms: number]
      | ['reach', id: string]
      | ['silence', id: string, silence: Silence]
      | ['act', id: string, act: Act]
  ) => Promise<boolean>;
  /** Starts the adapter for this venue, with the settings of a system. */
  readonly startAdapter: (env: Env) => Promise<Program>;
  /** What `startAdapter` runs. */
  readonly adapterProgram: (env: Env) => Promise<ProgramOptions>;
  readonly stop: () => Promise<void>;
}

const REQUEST_TIMEOUT_MS = 30_000;

/** Uses a new connection each time, because on a busy machine the server may close an idle one just as it is used again. */
async function call(port: number, path: string, method = 'GET'): Promise<{ ok: boolean; body: string }> {
  const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  const sent = request({ host: '127.0.0.1', port, path, method, signal, agent: false }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { ok: response.statusCode === 200, body: await text(response) };
}

export async function startVenue(options: VenueOptions): Promise<RunningVenue> {
  const { protocol, seed, folder } = options;
  const [port, controlPort] = [await freeTestPort(), await freeTestPort()];
  const venue = await startProgram({
    args: ['--require', 'tsx/cjs', 'test/torture/venue/main.ts', protocol, seed, port, controlPort].map(
      String,
    ),
    isReady: async () => (await call(controlPort, '/')).ok,
    logFile: join(folder, 'venue.log'),
  });
  const adapterProgram = (env: Env) =>
    Promise.resolve((protocol === 'fix' ? fixAdapter : exampleAdapter)(env, port, options));
  return {
    ledger: async () => JSON.parse((await call(controlPort, '/')).body) as Ledger,
    endHabits: () => call(controlPort, '/', 'POST'),
    instruct: async (...words) => (await call(controlPort, `/${words.join('/')}`, 'PUT')).ok,
    startAdapter: async (env) => startProgram(await adapterProgram(env)),
    adapterProgram,
    stop: () => venue.stop(),
  };
}

function exampleAdapter(env: Env, port: number, { folder }: VenueOptions): ProgramOptions {
  return {
    args: ['docs/examples/rest-adapter.mjs'],
    env: { ...env, ACME_URL: `http://127.0.0.1:${port}` },
    isReady: (output) => output.includes('the adapter is running'),
    logFile: join(folder, 'adapter.log'),
  };
}

async function fixAdapter(
  env: Env,
  port: number,
  { seed, folder, ...options }: VenueOptions,
): Promise<ProgramOptions> {
  const { forgetsEndedOrders, restartsNumbers } = traitsOf(seed, 'fix');
  const settingsFile = join(folder, 'fix.json');
  const settings = {
    ...{ host: '127.0.0.1', port, tls: false, senderCompId: COMP_IDS.client, targetCompId: COMP_IDS.venue },
    ...{ reconnectSeconds: 1, maxMessagesPerSecond: 500, numbers: restartsNumbers ? 'restart' : 'keep' },
    // The default must be safe at a venue that forgets.
    ...(forgetsEndedOrders ? {} : { remembersOrders: true }),
  };
  writeFileSync(settingsFile, JSON.stringify(settings));
  const [engine, adminPort] = await Promise.all([fixEngine(), options.adminPort ?? freeTestPort()]);
  return {
    args: ['dist/src/services/fix-adapter.js'],
    env: {
      ...env,
      ADMIN_PORT: String(adminPort),
      FIX_SETTINGS_FILE: settingsFile,
      FIX_GROUP_ID: `${env['KAFKA_TOPIC_PREFIX']}fix`,
      FIX_ENGINE_FOLDER: engine.folder,
      FIX_JAVA: engine.java,
    },
    isReady: async () => (await call(adminPort, '/readyz')).ok,
    logFile: join(folder, 'adapter.log'),
  };
}
