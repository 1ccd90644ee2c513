import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { casesOf, type Violation } from './checker/check';
import { collectEvidence, type Addresses } from './checker/evidence';
import { checkExits } from './checker/exits';
import type { Arena } from './faults';
import type { Venues } from './two-venues';
import type { Protocol } from './venue/habits';
import type { Workload } from './workload';

const CHECK_INTERVAL_MS = 3_000;

interface Scene extends Pick<Arena, 'services'> {
  readonly protocol: Protocol | 'both';
  readonly venue: Venues;
  readonly workload: Workload;
  readonly restTimeoutMs: number;
  readonly folder: string;
  readonly signal: AbortSignal;
}

/** Lets the groups go on whose latest changes of exits the restore has lost, and judges their whole lives again. */
export async function changeAfterRestore(scene: Scene, addresses: Addresses): Promise<Violation[]> {
  // The restore also takes a FIX session's sequence numbers back, and only a person may set those.
  if (scene.protocol !== 'rest') return [];
  const { services, venue, workload, folder, signal } = scene;
  const { answers } = workload;
  await Promise.all([services.adapter.start(), services.mainAdapter?.start()]);
  await workload.exits.goOn();
  const endsAt = performance.now() + scene.restTimeoutMs;
  for (;;) {
    await sleep(CHECK_INTERVAL_MS, undefined, { signal });
    const evidence = await collectEvidence(addresses);
    const ledger = await venue.ledger();
    const violations = checkExits(casesOf(evidence, { ledger, answers }), answers);
    if (violations.length > 0 && performance.now() < endsAt) continue;
    writeFileSync(join(folder, 'books-restored.json'), JSON.stringify({ violations, ledger, ...evidence }));
    return violations.map((each) => ({ ...each, detail: `after the restore: ${each.detail}` }));
  }
}
