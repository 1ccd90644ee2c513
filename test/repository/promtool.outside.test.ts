import { spawnSync } from 'node:child_process';
import { PROMETHEUS_FOLDER, RULE_TESTS } from '../support/deployed-rules';
import { testWith } from '../support/outside';

const PROMTOOL_TIMEOUT_MS = 300_000;

describe('promtool', () => {
  const run = (...args: string[]) => {
    const { status, stdout, stderr } = spawnSync('promtool', args, {
      cwd: PROMETHEUS_FOLDER,
      encoding: 'utf8',
      timeout: PROMTOOL_TIMEOUT_MS,
    });
    return { status, output: `${stdout}${stderr}` };
  };

  testWith('promtool').each([
    ['accepts the configuration and the rules', ['check', 'config', 'prometheus.yml']],
    ['passes the rule tests', ['test', 'rules', ...RULE_TESTS]],
  ])('%s', (_, args) => {
    expect(run(...args)).toMatchObject({ status: 0 });
  });
});
