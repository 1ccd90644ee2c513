import { fixExecutor, provideFixEngine } from '../../../src/dev/programs/fix-engine';
import { provideAll } from '../../../src/dev/programs/program';
import { javaClientLibraries, javaGenerator, pythonGenerator } from './client-generators';
import { standInProgram } from '../../venues/fix-venues';
import { confluentKafka } from './librdkafka';
import { OUTSIDE, OUTSIDE_FOR_DRILLS } from '../outside';
import { pythonSdk } from './python-sdk';
import { schemathesis } from './schemathesis';

/** Says what the system tests lack on this machine, and downloads their other programs, so that no test waits for one. */

function say(line: string): void {
  process.stdout.write(`set-up: ${line}\n`);
}

const needs = process.argv.includes('drills') ? OUTSIDE_FOR_DRILLS : OUTSIDE;
const lacking = Object.entries(needs).filter(([, { isPresent }]) => !isPresent());
for (const [name, { remedy }] of lacking) say(`missing: ${name} (${remedy})`);
say(
  lacking.length === 0 ? 'all outside programs are installed' : 'the tests that need these will be skipped',
);

Promise.all([
  provideFixEngine({ say }),
  standInProgram({ say }),
  provideAll([fixExecutor, schemathesis, pythonSdk, confluentKafka], { say }),
  provideAll(needs === OUTSIDE ? [] : [pythonGenerator, javaGenerator, javaClientLibraries], { say }),
]).catch((error: unknown) => {
  say((error as Error).message);
  process.exitCode = 1;
});
