import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { RULE_TESTS, ruleTestsIn, type RuleTest } from '../repository/deployed-rules';

const RECORD = join(packageRoot(), 'test', 'releases', 'released-alerts.jsonl');

/** The cases with which alerts were released: series of the released scrape configuration, and the alert's labels. */
export function releasedAlertCases(): RuleTest[] {
  const lines = readFileSync(RECORD, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line) as RuleTest);
}

/** Adds the new cases in which an alert fires. */
export function recordAlertCases(): void {
  const known = new Set(releasedAlertCases().map(({ name }) => name));
  const added = RULE_TESTS.flatMap((file) => ruleTestsIn(file)).filter(
    ({ name }) => name.includes(' fires ') && !known.has(name),
  );
  appendFileSync(RECORD, added.map((each) => `${JSON.stringify(each)}\n`).join(''));
}
