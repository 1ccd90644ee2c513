import { readFileSync } from 'node:fs';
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
