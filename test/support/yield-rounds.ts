import { readFileSync } from 'node:fs';
import type { WorkflowBundleOption } from '@temporalio/worker';
import { workflowBundlePath } from '../../src/temporal/worker';

/**
 * The workflow code with a share of the rounds that `yieldToOthers` waits. If a history doesn't replay with half of them, the workflow
 * is close to needing more than it has.
 */
export function withYieldRounds(share: number): WorkflowBundleOption {
  const rounds = /(?<=const YIELD_ROUNDS = )\d+/;
  const code = readFileSync(workflowBundlePath(), 'utf8');
  expect(rounds.test(code)).toBe(true);
  return { code: code.replace(rounds, (number) => String(Number(number) * share)) };
}
