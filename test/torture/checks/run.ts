import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seeded } from '../../support/seeded';
import { check, type Violation } from '../checker/check';
import { collectEvidence } from '../checker/evidence';
import {
  checkCalm,
  checkConfirmations,
  checkCoverage,
  checkHarm,
  checkLosses,
  checkTakeProfits,
  describeOutcome,
  isDecided,
  outcomeOf,
  withoutPaged,
  type Loss,
  type LossRun,
} from '../checker/losses';
import type { LogLine } from '../log';
import { runUntil } from '../run-until';
import { addressesOf, readDocumentedErrors } from '../torture';
import { Clients } from './clients';
import { act, loseInPassing, loseUnread, planTargets, prepareBusts, prepareDrops, type Target } from './hops';
import { SAMPLE_MS, startStage, type Stage, type StageOptions } from './stage';

/**
 * The torture run for lost reports. It has no mass cancel, expiry, recovery or restart of the adapter, because each of them
 * asks the venue, and would find a loss that Tekil has missed.
 */

const PACES = {
  losses: { perMinute: 300, intervalMs: 10_000 },
  frequent: { perMinute: 3_000, intervalMs: 1_000 },
  calm: { perMinute: 30, intervalMs: 30_000 },
} as const;

/** `frequent` has the same orders and trades, and loses nothing. `calm` also has no outage, no lag and the default pace. */
export type CheckMode = keyof typeof PACES;

export interface CheckOptions extends StageOptions {
  readonly mode: CheckMode;
}

interface CheckResult {
  readonly violations: readonly Violation[];
  readonly summary: readonly string[];
  readonly log: readonly LogLine[];
}

interface Scene extends Stage, CheckOptions {
  readonly clients: Clients;
  readonly losses: Loss[];
}

/** Some reports get lost before the first check of their order, and the others after it. */
const SPREAD_MS = 15_000;
const MIN_TRADING_MS = 70_000;
const REST_TIMEOUT_MS = 60_000;
const REST_PAUSE_MS = 5_000;
/** Time for a further check of each order, which must change nothing for the worse. */
const AFTERMATH_MS = 20_000;

export function tortureChecks(options: CheckOptions): Promise<CheckResult> {
  return runUntil(options.signal, async (lifecycle) => {
    const stage = await startStage(
      options,
      options.mode === 'calm' ? undefined : PACES[options.mode],
      lifecycle,
    );
    const over = new AbortController();
    const signal = AbortSignal.any([options.signal, over.signal]);
    const scene = { ...options, ...stage, signal, clients: new Clients(stage.system, stage.log), losses: [] };
    const playing = play(scene).finally(() => {
      over.abort();
    });
    const [result] = await Promise.all([playing, stage.watch(signal)]);
    return result;
  });
}

async function play(scene: Scene): Promise<CheckResult> {
  const { clients, venue, seed, signal } = scene;
  if (scene.mode === 'losses') await prepareDrops(scene.system);
  const targets: Target[] = [];
  for (const { accountId, isStop, ...planned } of planTargets(seed, scene.protocol))
    targets.push({
      ...planned,
      order: await (isStop ? clients.restStop(accountId) : clients.rest(accountId)),
    });
  await prepareBusts(scene.system, venue, targets);
  await clients.restReplaced('replaced');
  const finishing = new AbortController();
  const actBesideTraders = async (): Promise<void> => {
    await Promise.all([actInPassing(scene, targets), sleep(MIN_TRADING_MS, undefined, { signal })]);
    finishing.abort();
  };
  await Promise.all([
    actBesideTraders(),
    clients.trade(venue, seed, AbortSignal.any([signal, finishing.signal])),
  ]);
  await actUnread(scene, 'offsets', targets);
  // The comparison reads the whole topic, so nothing is deleted before it.
  const differences = await awaitRest(scene);
  await actUnread(scene, 'retention', targets);
  await sleep(AFTERMATH_MS, undefined, { signal });
  return judge(scene, differences);
}

async function actInPassing(scene: Scene, targets: readonly Target[]): Promise<void> {
  const { system, venue } = scene;
  const random = seeded(scene.seed);
  const own = targets.filter(({ hop }) => hop !== 'offsets' && hop !== 'retention');
  await Promise.all(
    own.map(async (target) => {
      await sleep(random() * SPREAD_MS);
      if (scene.mode === 'losses') record(scene, await loseInPassing(system, venue, target));
      else await act(venue, target);
    }),
  );
  await awaitVerdicts(scene);
}

/** The venue acts while fill-bridge is down. */
async function actUnread(
  scene: Scene,
  hop: 'offsets' | 'retention',
  targets: readonly Target[],
): Promise<void> {
  const { system, venue } = scene;
  const own = targets.filter((target) => target.hop === hop);
  if (scene.mode !== 'losses') {
    const actAll = () => Promise.all(own.map((target) => act(venue, target)));
    await (scene.mode === 'calm' ? actAll() : scene.withoutBridge(actAll));
    return;
  }
  await scene.withoutBridge(async () => {
    const atMs = Date.now();
    const isDropped = await loseUnread(system, venue, hop, own);
    // A gap can show before its deletion is confirmed. Skipped reports can't be read before fill-bridge starts.
    for (const target of own)
      record(scene, { ...target, isDropped, atMs: hop === 'offsets' ? Date.now() : atMs });
  });
  await awaitVerdicts(scene);
}

function record({ losses, log }: Scene, loss: Loss): void {
  losses.push(loss);
  log.write('fault', `${loss.hop}: the ${loss.act} is lost`, loss.order);
}

async function runOf({ mode, losses, samples, venue }: Scene): Promise<LossRun> {
  return { pace: PACES[mode], losses, samples: [...samples], ledger: await venue.ledger() };
}

/** Waits until each loss is noticed, or its promised time is over. */
async function awaitVerdicts(scene: Scene): Promise<void> {
  for (;;) {
    const run = await runOf(scene);
    if (run.losses.every((loss) => isDecided(loss, run))) return;
    await sleep(SAMPLE_MS, undefined, { signal: scene.signal });
  }
}

/** Applies the rules of every torture run, until they hold or the time is over. */
async function awaitRest(scene: Scene): Promise<Violation[]> {
  const { system, clients, folder, signal } = scene;
  const endsAt = performance.now() + REST_TIMEOUT_MS;
  const seen = {
    answers: clients.answers,
    deaths: [],
    closedGate: [],
    documentedErrors: readDocumentedErrors(),
  };
  for (;;) {
    const evidence = await collectEvidence(addressesOf(system, system.topics.names.executions));
    const run = await runOf(scene);
    const { ledger } = run;
    const violations = withoutPaged(check(evidence, { ...seen, ledger }), run);
    writeFileSync(join(folder, 'books.json'), JSON.stringify({ violations, ledger, ...evidence }));
    if (violations.length === 0 || performance.now() > endsAt) return violations;
    await sleep(REST_PAUSE_MS, undefined, { signal });
  }
}

async function judge(scene: Scene, differences: readonly Violation[]): Promise<CheckResult> {
  const run = await runOf(scene);
  const { orders } = run.ledger;
  const counts = {
    ...(await scene.countChecks()),
    cancels: orders.filter(({ cancelsReceived }) => cancelsReceived > 0).length,
    laggingAnswers: run.ledger.habits['answers with the cancelled half of a replaced order'] ?? 0,
    replacements: orders.filter(({ quantity, terms }) => quantity !== terms.quantity).length,
  };
  return {
    violations: [
      ...(scene.mode === 'losses' ? checkLosses(run) : []),
      ...(scene.mode === 'calm' ? checkCalm(run) : []),
      ...checkHarm(run, scene.clients.cancelled),
      ...checkConfirmations(run),
      ...checkTakeProfits(run),
      ...checkCoverage(run.pace, counts, scene.mode === 'calm'),
      ...differences,
      ...scene.deaths().map((detail) => ({ rule: 'no process ends by itself', detail })),
    ],
    summary: [
      ...run.losses.map((loss) => `${loss.order}: ${describeOutcome(outcomeOf(loss, run))}`).toSorted(),
      `checks: ${counts.sent} sent, ${counts.answered} answered, ${counts.requested} followed by a status request`,
      `${orders.length} orders, ${counts.replacements} replaced, ${counts.cancels} cancelled, ${counts.laggingAnswers} lagging answers`,
    ],
    log: scene.log.lines,
  };
}
