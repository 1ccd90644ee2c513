import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { offeredToday } from './offered';
import { writeRecord } from './records';
import { recordAlertCases } from './released-alerts';

/** `npm run record:offered`: records what the version in package.json offers. */

const { version } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as {
  version: string;
};
writeRecord(version, offeredToday());
recordAlertCases();

// The exceptions were those from the record that has just been replaced.
const exceptions = join(__dirname, 'exceptions.ts');
const [type] = readFileSync(exceptions, 'utf8').split(/(?<=^\}\n)/m);
writeFileSync(
  exceptions,
  `${type}\n/** A release empties this list. */\nexport const EXCEPTIONS: readonly Exception[] = [];\n`,
);
