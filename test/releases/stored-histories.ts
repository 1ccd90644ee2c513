import { workflowBundlePath } from '../../src/temporal/worker';
import { replayHistories } from '../../src/temporal/worker-failures';
import { historiesOf, UNSENT_EXITS_RECORD } from './stored';

export function testStoredHistories(releases: readonly string[]): void {
  test.each(releases)(
    'the workflows of the orders of release %s replay under the current code',
    async (release) => {
      const options = { workflowBundle: { codePath: workflowBundlePath() } };
      const histories = historiesOf(release).map(({ name, history }) => ({ workflowId: name, history }));
      expect(histories.length).toBeGreaterThan(release === UNSENT_EXITS_RECORD ? 4 : 20);
      const faults: string[] = [];
      for (const { workflowId, error } of await replayHistories(options, histories)) {
        if (error !== undefined) faults.push(`${workflowId}: ${error.message}`);
      }
      expect(faults).toEqual([]);
    },
  );
}
