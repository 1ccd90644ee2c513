import { join, resolve, sep } from 'node:path';
import { packageRoot } from '../platform/package-root';

/** The local system belongs to the checkout or, if Tekil is installed as a package, to the working directory. */
function isInstalled(): boolean {
  return packageRoot().split(sep).includes('node_modules');
}

/** The folder in which Tekil writes files by itself. */
export function homeFolder(): string {
  return isInstalled() ? process.cwd() : packageRoot();
}

/** The venues that the local system can run with. `none` is for a venue adapter of the user's own; `two` are simulated. */
export const LOCAL_VENUES = ['simulated', 'fix', 'none', 'two'] as const;
export type LocalVenue = (typeof LOCAL_VENUES)[number];

/** Contains the data of the local system. Each venue has its own, because no venue knows the orders of another one. */
export function dataFolder(venue: LocalVenue = 'simulated'): string {
  const folder = resolve(process.env['TEKIL_DATA'] ?? join(homeFolder(), '.tekil-data'));
  return venue === 'simulated' ? folder : `${folder}-${venue}`;
}

/** Contains the downloaded programs. It can be deleted at any time, and several systems can share it. */
export function programFolder(): string {
  return resolve(process.env['TEKIL_HOME'] ?? join(homeFolder(), '.tekil'));
}

const COMMANDS = {
  start: ['npm start', 'npx tekil start'],
  demo: ['npm run demo', 'npx tekil demo'],
  'adapter-check': ['npm run tekil -- adapter-check', 'npx tekil adapter-check'],
} as const;

/** What a user types to run a command here. */
export function commandText(command: keyof typeof COMMANDS): string {
  return COMMANDS[command][isInstalled() ? 1 : 0];
}
