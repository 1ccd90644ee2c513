import { Argument, type Command } from 'commander';
import { runTogether } from './run-together';

/** Each process is loaded on demand, so that other commands don't pay for it. */
const PROCESSES = {
  'order-api': async () => (await import('../services/order-api.js')).runOrderApi(),
  'order-worker': async () => (await import('../services/order-worker.js')).runOrderWorker(),
  'fill-bridge': async () => (await import('../services/fill-bridge.js')).runFillBridge(),
  'fill-relay': async () => (await import('../services/fill-relay.js')).runFillRelay(),
  'quote-health': async () => (await import('../services/quote-health.js')).runQuoteHealth(),
  console: async () => (await import('../services/console.js')).runConsole(),
  'fix-adapter': async () => (await import('../services/fix-adapter.js')).runFixAdapter(),
  'alpaca-adapter': async () => (await import('../services/alpaca-adapter.js')).runAlpacaAdapter(),
  'codec-server': async () => (await import('../services/codec-server.js')).runCodecServer(),
  'simulated-venue': async () => (await import('../services/simulated-venue.js')).runSimulatedVenue(),
  'simulated-feed': async () => (await import('../services/simulated-feed.js')).runSimulatedFeed(),
};

type Name = keyof typeof PROCESSES;

/** `tekil run`. For one process it starts no child, so a supervisor's signals reach the process itself, even SIGKILL. */
export function registerRun(program: Command): void {
  program
    .command('run')
    .addArgument(
      new Argument('<process...>', 'one process, or several that start and end together').choices(
        Object.keys(PROCESSES),
      ),
    )
    .action((names: readonly [Name, ...Name[]]) => {
      if (names.length > 1) return runTogether(names);
      return PROCESSES[names[0]]();
    });
}
