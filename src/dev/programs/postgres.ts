import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isProgram, majorVersionOf, which } from './commands';
import { fromCondaForge } from './conda-forge';
import { packageHint, type Program } from './program';

/** The folder that contains `postgres` and `initdb`. */
export type PostgresProgram = Program<string>;

const MAJOR = 18;
const VERSION = '18.6';
export const OLDEST_MAJOR = 15;
const DEBIAN_FOLDER = '/usr/lib/postgresql';

/** @param dataMajor the major version of an existing cluster, which no other one can open */
export function postgres(dataMajor?: number): PostgresProgram {
  const major = dataMajor ?? MAJOR;
  const version = major === MAJOR ? VERSION : String(major);
  const hint = packageHint({ apt: `postgresql-${major}`, brew: `postgresql@${major}` });
  const program = {
    name: `PostgreSQL ${major}`,
    remedy: `install it (${hint}), or set DATABASE_URL to the address of a running server`,
    sources: [
      { find: () => onMachine((found) => found === major) },
      fromCondaForge({ name: 'postgresql', version, megabytes: 40 }, (folder) => join(folder, 'bin')),
    ],
  };
  if (dataMajor !== undefined) return program;
  const find = () => onMachine((found) => found >= OLDEST_MAJOR);
  return { ...program, substitute: { find, warning: "is missing; using the machine's own version" } };
}

async function onMachine(isWanted: (major: number) => boolean): Promise<string | undefined> {
  const onPath = which('postgres');
  const versions = existsSync(DEBIAN_FOLDER) ? readdirSync(DEBIAN_FOLDER) : [];
  const folders = versions
    .toSorted((a, b) => Number(b) - Number(a))
    .map((version) => join(DEBIAN_FOLDER, version, 'bin'));
  for (const folder of onPath === undefined ? folders : [dirname(onPath), ...folders]) {
    if (isProgram(join(folder, 'initdb')) && isWanted(await majorVersionOf(join(folder, 'postgres'))))
      return folder;
  }
  return undefined;
}
