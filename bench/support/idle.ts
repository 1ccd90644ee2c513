import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { programFolder } from '../../src/dev/home';
import { pollUntil } from '../../src/platform/repeat';
import { runRounds, type Case } from './cases';
import { startLocalSystem, type Defer } from './processes';
import { processorMs } from './processor-time';

const START_LIMITS = { timeoutMs: 600_000, intervalMs: 500 };
/** The processes compile their code and collect the garbage of their start meanwhile. */
const SETTLE_MS = 60_000;

/** Measures what `npm start` of each build uses without any order, with its servers. */
export async function measureIdle(
  defer: Defer,
  roots: Readonly<Record<string, string>>,
  { seconds, rounds }: { readonly seconds: number; readonly rounds: number },
): Promise<void> {
  const cases: Case[] = [];
  for (const [name, root] of Object.entries(roots)) {
    const data = mkdtempSync(join(tmpdir(), 'tekil-bench-'));
    defer(() => {
      rmSync(data, { recursive: true, force: true });
    });
    const { pid, stop } = startLocalSystem(root, { TEKIL_DATA: data, TEKIL_HOME: programFolder() });
    defer(stop);
    const isRunning = await pollUntil(
      () => existsSync(join(data, 'running.json')) || undefined,
      START_LIMITS,
    );
    if (isRunning !== true) throw new Error(`the system of ${root} did not start`);
    const usedMs = (): number => processorMs({ pid })['pid'] ?? NaN;
    const run: Case['run'] = async () => {
      const beforeMs = usedMs();
      await pause(seconds * 1_000);
      return { 'processor time in a second, ms': (usedMs() - beforeMs) / seconds };
    };
    cases.push({ name, run });
  }
  await pause(SETTLE_MS);
  await runRounds('an idle local system', cases, rounds);
}
