import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { packageRoot } from '../platform/package-root';

/** The local system belongs to the checkout or, if Tekil is installed as a package, to the working directory. */
function isInstalled(): boolean {
  return packageRoot().split(sep).includes('node_modules');
}

/** The folder in which Tekil writes files by itself. */
export function homeFolder(): string {
  return isInstalled() ? process.cwd() : packageRoot();
}

/** The folder and its parents up to the nearest one with a package.json. Outside a project, only the folder itself. */
export function foldersOfProject(start: string): string[] {
  const folders = [start];
  for (let folder = start; !existsSync(join(folder, 'package.json')); folder = dirname(folder)) {
    if (folder === dirname(folder)) return [start];
    folders.push(dirname(folder));
  }
  return folders;
}

/** Creates a folder that git ignores. One that the user has made and named may hold other files, and is left as it is. */
export function createIgnoredFolder(folder: string): void {
  const isOwn = !existsSync(folder) || basename(folder).startsWith('.tekil');
  mkdirSync(folder, { recursive: true });
  const file = join(folder, '.gitignore');
  if (isOwn && !existsSync(file)) writeFileSync(file, '*\n');
}

/** The venues that the local system can run with. `none` is for a venue adapter of the user's own; `two` are simulated. */
export const LOCAL_VENUES = ['simulated', 'fix', 'none', 'two', 'alpaca'] as const;
export type LocalVenue = (typeof LOCAL_VENUES)[number];

/** Contains the data of the local system. Each venue has its own, because no venue knows the orders of another one. */
export function dataFolder(venue: LocalVenue = 'simulated', home = homeFolder()): string {
  const folder = resolve(process.env['TEKIL_DATA'] ?? join(home, '.tekil-data'));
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
  'alpaca-check': ['npm run tekil -- alpaca-check', 'npx tekil alpaca-check'],
} as const;

/** What a user types to run a command here. */
export function commandText(command: keyof typeof COMMANDS): string {
  return COMMANDS[command][isInstalled() ? 1 : 0];
}
