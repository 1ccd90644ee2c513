import { join } from 'node:path';
import { majorVersionOf, which } from './commands';
import { fromCondaForge } from './conda-forge';
import { packageHint, type Program } from './program';

export interface JavaProgram {
  readonly path: string;
  /** Its JAVA_HOME; absent for the machine's own Java. */
  readonly downloadedHome?: string;
}

const OLDEST_MAJOR = 25;

export const java: Program<JavaProgram> = {
  name: 'Java',
  remedy: `install Java ${OLDEST_MAJOR} or later (${packageHint({ apt: `openjdk-${OLDEST_MAJOR}-jre-headless`, brew: 'temurin' })})`,
  sources: [
    { find: onMachine },
    fromCondaForge({ name: 'openjdk', version: '25.0.2', megabytes: 240 }, (folder) => {
      const downloadedHome = join(folder, 'lib', 'jvm');
      return { path: join(downloadedHome, 'bin', 'java'), downloadedHome };
    }),
  ],
};

async function onMachine(): Promise<JavaProgram | undefined> {
  const home = process.env['JAVA_HOME'];
  const path = home === undefined || home === '' ? which('java') : join(home, 'bin', 'java');
  return path !== undefined && (await majorVersionOf(path)) >= OLDEST_MAJOR ? { path } : undefined;
}
