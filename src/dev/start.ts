import { join } from 'node:path';
import { decimal, decimalText } from '../domain/decimal';
import { MARGIN_ACCOUNT, MARGIN_SYMBOL } from './first-data';
import { commandText, dataFolder, type LocalVenue } from './home';
import type { RunningSystem } from './running-system';
import { TekilSystem, type StartedSystem } from './system';

const PARENT_POLL_INTERVAL_MS = 500;
/** npm forwards Ctrl-C to a process that has already received it from the terminal, so one Ctrl-C counts as two. */
const MAX_SIGNALS = 2;

/** Runs the whole system until Ctrl-C. Returns the exit code. */
export async function runTekil(venue: LocalVenue, environment: NodeJS.ProcessEnv): Promise<number> {
  const dataDir = dataFolder(venue);
  // npm forwards signals, but not when it is killed.
  const end = watchForEnd(['start', 'npx'].includes(environment['npm_lifecycle_event'] ?? ''));
  let failure: string | undefined;
  const fail = (cause: string): void => {
    if (end.hasBegun()) return;
    failure = cause;
    end.now(1);
  };
  const tekil = new TekilSystem({
    venue,
    dataDir,
    environment,
    say: (text) => {
      console.log(`tekil: ${text}`);
    },
    onGivenUp: fail,
  });
  tekil.start().then(
    (started) => {
      console.log(welcomeText(venue, started, join(dataDir, 'logs')));
    },
    (error: unknown) => {
      fail(`could not start: ${error instanceof Error ? error.message : String(error)}`);
    },
  );
  const code = await end.code;
  console.log('tekil: stopping');
  await tekil.stop();
  console.log('tekil: stopped');
  if (failure !== undefined) console.error(`tekil: ${failure}`);
  return code;
}

const DEMO_TEXT = `
"${commandText('demo')}" shows more: duplicate fills, a quote feed that stops, and processes that crash.`;

const FIRST_ORDER = { symbol: 'EURUSD', quantity: '10' };

/** Says who fills the first order. */
const FILLED_BY: Readonly<Record<LocalVenue, string>> = {
  simulated: 'from a simulated venue',
  two: 'from the first of two simulated venues',
  fix: 'from a venue that speaks FIX',
  alpaca: 'on your paper account at Alpaca',
  none: 'from the venue behind your venue adapter',
};

/** Printed when everything is running. The commands work as they are. */
function welcomeText(
  venue: LocalVenue,
  { system, apiKey, operatorKey, marginKey, paper }: StartedSystem,
  logFolder: string,
): string {
  const order = paper?.firstOrder ?? FIRST_ORDER;
  return `
Tekil is running.

  Console      ${system.consoleUrl}
  Sign in with ${operatorKey}

  API          ${system.apiUrl}
  API key      ${apiKey}
  Reference    ${system.consoleUrl}/docs/api/
  Temporal     ${system.temporalAddress}
  Temporal UI  ${system.temporalUiUrl ?? '(see your own Temporal server)'}
  Kafka        ${system.kafkaBrokers}
  Quote gate   ${system.gateUrl}${controlText(system)}
  Logs         ${logFolder}
  Manual       ${system.consoleUrl}/docs/
${venue === 'none' ? adapterText(system) : (paper?.notice ?? '')}
Open a second terminal and buy ${order.quantity} ${order.symbol} (${FILLED_BY[venue]}):

${firstOrderText(system.apiUrl, apiKey, order)}${marginOrderText(system.apiUrl, marginKey)}
${venue === 'simulated' || venue === 'two' ? DEMO_TEXT : ''}
Press Ctrl-C here to stop everything. Your data is kept for the next start.
`;
}

function buyText(apiUrl: string, apiKey: string, symbol: string, quantity: string): string {
  const order = {
    clientOrderId: `try-${Date.now().toString(36)}`,
    symbol,
    side: 'buy',
    quantity,
    type: 'market',
    timeInForce: 'gtc',
  };
  return `curl -i ${apiUrl}/v1/orders \\
  -H 'Authorization: Bearer ${apiKey}' \\
  -H 'Content-Type: application/json' \\
  -d '${JSON.stringify(order)}'`;
}

/** The commands that try the sample margin account, if there is one. */
export function marginOrderText(apiUrl: string, marginKey: string | undefined): string {
  if (marginKey === undefined) return '';
  return `

The account ${MARGIN_ACCOUNT} trades with leverage, and is closed out if it loses too much.
Buy 50 ${MARGIN_SYMBOL} for about twelve times its first deposit, and watch its margin:

${buyText(apiUrl, marginKey, MARGIN_SYMBOL, '50')}

curl ${apiUrl}/v1/margin \\
  -H 'Authorization: Bearer ${marginKey}'`;
}

/** The commands that send an order and show its position. */
export function firstOrderText(apiUrl: string, apiKey: string, { symbol, quantity } = FIRST_ORDER): string {
  return `${buyText(apiUrl, apiKey, symbol, quantity)}

Run the same command again, like a client whose connection broke. You get the same answer,
now with "Idempotency-Replayed: true". Your position has grown by ${quantity}, not by ${decimalText(decimal(quantity).times('2'))}:

curl ${apiUrl}/v1/positions \\
  -H 'Authorization: Bearer ${apiKey}'`;
}

/** The control APIs of the simulated venues. */
function controlText({ services, venueControlUrl, secondControlUrl }: RunningSystem): string {
  if (services['simulated-venue'] === undefined) return '';
  const second = secondControlUrl === undefined ? '' : `\n  Venue b      ${secondControlUrl}/v1/behaviour`;
  return `\n  Venue        ${venueControlUrl}/v1/behaviour${second}`;
}

function adapterText({ databaseUrl, kafkaBrokers }: RunningSystem): string {
  return `
No venue takes orders yet. Start your venue adapter with these addresses:

  PostgreSQL   ${databaseUrl}
  Kafka        ${kafkaBrokers}

Then test it with: ${commandText('adapter-check')} --brokers ${kafkaBrokers}
`;
}

/**
 * Ends the run on a signal, on a failure, or when the parent ends, because then nobody can press Ctrl-C any more. Further
 * signals end this process at once.
 */
function watchForEnd(endWithParent: boolean): {
  readonly code: Promise<number>;
  readonly now: (code: number) => void;
  readonly hasBegun: () => boolean;
} {
  let begun = false;
  let resolveCode: (code: number) => void = () => undefined;
  const code = new Promise<number>((resolvePromise) => {
    resolveCode = resolvePromise;
  });
  const now = (exitCode: number): void => {
    begun = true;
    resolveCode(exitCode);
  };
  let signals = 0;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      signals += 1;
      if (signals > MAX_SIGNALS) process.exit(130);
      now(0);
    });
  }
  if (endWithParent) {
    const parent = process.ppid;
    setInterval(() => {
      if (process.ppid !== parent) now(0);
    }, PARENT_POLL_INTERVAL_MS).unref();
  }
  return { code, now, hasBegun: () => begun };
}
