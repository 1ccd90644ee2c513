import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

/** A statement that takes due rows under a lease belongs to a queue. These skip locked rows for another reason. */
const REASONS: Readonly<Record<string, string>> = {
  applyToOrder: 'a locked order is compared again in the next turn',
  cancelOpenGroups: 'the next sweep comes back for a locked group',
  endHandOvers: 'a locked row is handed over again, which is harmless',
  forgetShownChanges: 'a locked row is being deleted by a plan',
  lockAnswered: 'the answers stay locked until the transaction has compared them',
  lockRate: 'one process has the turn, for one transaction',
  markDoubtful: 'a later sample marks a locked row',
  plainReportsSql: "the report of a locked order goes to that order's workflow",
  publishNextEvents: 'one process publishes, for one transaction',
  recordCancels: 'its caller comes back for a locked order',
  repeatEarlyCancels: 'the next turn deletes a locked row',
  requestTotals: 'whoever needs the total of a locked order comes back',
  store_margin_levels: 'a locked account keeps its mark, and is judged again',
  screenChecks: 'it drops or promotes each row in one statement, so no lease is needed',
  storeCheckAnswers: 'fills must not wait, and the next check brings another answer',
  storeSample: 'another process is storing the sample of a locked symbol',
  takeCorrections: 'the rows are deleted in the statement that uses them',
  withoutHandled: 'the next turn deletes a locked row',
};

test('every statement that skips locked rows gets what is due from a queue, or has its reason here', () => {
  const definitions = ['src', 'migrations/functions']
    .map((folder) => join(packageRoot(), folder))
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((file) => join(folder, file)),
    )
    .filter((file) => /\.(ts|sql)$/.test(file))
    .flatMap((file) =>
      readFileSync(file, 'utf8')
        .split(/^(?:export )?(?:async |create or replace )?(?:function|const) /m)
        .slice(1),
    );
  const others = definitions.filter((text) => /[^`]skip locked/.test(text) && !/\.isDue\(|IS_DUE/.test(text));
  const unleased = definitions.filter(
    (text) => /(\.isDue\(|IS_DUE).*skip locked/s.test(text) && !text.includes('.renew('),
  );
  expect(unleased.map((text) => /\w+/.exec(text)![0])).toEqual(['forgetSettled']);
  expect(others.map((text) => /\w+/.exec(text)![0]).toSorted()).toEqual(Object.keys(REASONS).toSorted());
});
