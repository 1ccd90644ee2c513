import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { WorkflowBundleOption } from '@temporalio/worker';
import { packageRoot } from '../../src/platform/package-root';
import { workflowBundlePath } from '../../src/temporal/worker';

/** The workflow code with another value for one of its constants. */
function withConstant(name: string, change: (value: number) => number): string {
  const constant = new RegExp(String.raw`(?<=const ${name} = )[\d_]+`);
  const code = readFileSync(workflowBundlePath(), 'utf8');
  if (!constant.test(code)) throw new Error(`the workflows have no constant ${name}`);
  return code.replace(constant, (digits) => String(change(Number(digits.replaceAll('_', '')))));
}

/**
 * The workflow code with a share of the rounds that `yieldToOthers` waits. If a history doesn't replay with half of them, the workflow
 * is close to needing more than it has.
 */
export function withYieldRounds(share: number): WorkflowBundleOption {
  return { code: withConstant('YIELD_ROUNDS', (rounds) => rounds * share) };
}

/**
 * Writes the workflow code in which only the time limit of a task bounds its local activities, and returns its path. A task of up
 * to 5 s has the same limits as in production.
 */
export function patientBundlePath(): string {
  const path = join(packageRoot(), '.tekil', 'patient-bundle.js');
  mkdirSync(dirname(path), { recursive: true });
  // Tests in other processes may be reading it.
  writeFileSync(
    `${path}.${process.pid}`,
    withConstant('LOCAL_TIMEOUT_MS', () => Infinity),
  );
  renameSync(`${path}.${process.pid}`, path);
  return path;
}
