import { createHash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { canShareProcess, canShareRuntime, loadOf } from './suites.cjs';
import { expectedSeconds } from './test-times.mjs';

const MIN_JOBS = 3;
/** Each job needs memory, and all of them use the same servers. */
const MAX_JOBS = 8;
const CONNECTIONS_PER_JOB = 70;
const MIN_SYSTEMS = 2;
const MAX_SYSTEMS = 6;
const CONNECTIONS_PER_SYSTEM = 100;

/** Returns how much `npm test` does at once on a machine. */
export function capacityOf(cores = availableParallelism()) {
  // Tests with servers wait much, so there is one more job than there are cores.
  const jobs = Math.min(Math.max(cores + 1, MIN_JOBS), MAX_JOBS);
  // A process needs seconds to load Tekil's modules. With fewer than two for each job, a core would be idle at the end.
  return { jobs, sharedProcesses: 2 * jobs, connections: CONNECTIONS_PER_JOB * jobs };
}

/** Returns the same for `test:system`. A whole system needs a core: with three on two, little time is left for the tests. */
export function systemCapacityOf(cores = availableParallelism()) {
  const computing = Math.min(Math.max(cores, MIN_SYSTEMS), MAX_SYSTEMS);
  // Of the files that every landing runs, those that mostly wait take half of the time.
  const waiting = Math.floor(computing / 2) + 1;
  return { slots: { computing, waiting }, connections: CONNECTIONS_PER_SYSTEM * (computing + 1) };
}

/** A job is one process of Jest. @typedef {{ names: string[], load: 'alone' | 'computing' | 'waiting' }} Job */

export const jobOf = (name) => ({ names: [name], load: loadOf(name) });

const secondsOf = (names) => names.reduce((sum, name) => sum + expectedSeconds(name), 0);

/**
 * Returns one of several parts of the files, which take about the same time and are the same on every machine.
 * @param {string} shard such as `1/2`
 */
export function shardOf(names, shard) {
  const [, number, count] = /^([1-9]\d*)\/([1-9]\d*)$/.exec(shard)?.map(Number) ?? [];
  if (count === undefined || number > count || count > names.length)
    throw new Error(`--shard must be like 1/2, with at most ${names.length} parts, but is "${shard}"`);
  const parts = Array.from({ length: count }, () => []);
  // Each load has its own slots, so each is spread evenly.
  const sorted = names.toSorted(
    (a, b) => loadOf(a).localeCompare(loadOf(b), 'en') || expectedSeconds(b) - expectedSeconds(a),
  );
  for (const name of sorted) parts.toSorted((a, b) => secondsOf(a) - secondsOf(b))[0].push(name);
  return parts[number - 1];
}

/**
 * Divides test files into jobs: first those that run alone, then the longest. A `seed` changes which files share a process, and
 * their order.
 * @returns {Job[]}
 */
export function jobsOf(names, seed) {
  const rank = (name) =>
    seed === undefined ? name : createHash('sha256').update(`${seed} ${name}`).digest('hex');
  const ranked = names.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
  const shared = ranked.filter(canShareProcess);
  const mostSeconds = secondsOf(shared) / capacityOf().sharedProcesses;
  const jobs = [];
  for (const name of shared) {
    if (jobs.length > 0 && secondsOf(jobs.at(-1).names) < mostSeconds) jobs.at(-1).names.push(name);
    else jobs.push(jobOf(name));
  }
  const workflows = ranked.filter(canShareRuntime);
  if (workflows.length > 0) jobs.push({ names: workflows, load: 'computing' });
  jobs.push(...names.filter((name) => !shared.includes(name) && !workflows.includes(name)).map(jobOf));
  const isAlone = (job) => Number(job.load === 'alone');
  return jobs.toSorted((a, b) => isAlone(b) - isAlone(a) || secondsOf(b.names) - secondsOf(a.names));
}

/**
 * Runs jobs in their order. Those that mostly wait have slots of their own, beside those that compute. A slot for computing takes
 * a job that waits when it has nothing else left.
 * @param {readonly Job[]} jobs
 * @param {{ computing: number, waiting?: number }} slots
 * @param {(job: Job, slot: number) => Promise<void>} run
 */
export async function runJobs(jobs, { computing, waiting = 0 }, run) {
  const [waits, computes] = [true, false].map((wanted) =>
    jobs.filter((job) => (job.load === 'waiting') === wanted),
  );
  const started = [];
  let lastAlone;
  const work = Array.from({ length: computing + waiting }, async (_, slot) => {
    const next = () => (slot < computing ? computes.shift() : undefined) ?? waits.shift();
    for (let job = next(); job !== undefined; job = next()) {
      const ended = Promise.allSettled(job.load === 'alone' ? started : [lastAlone]).then(() =>
        run(job, slot),
      );
      started.push(ended);
      if (job.load === 'alone') lastAlone = ended;
      await ended;
    }
  });
  // No job may still run when the servers stop.
  await Promise.allSettled(work);
  await Promise.all(work);
}
