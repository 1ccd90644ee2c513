import { createHash } from 'node:crypto';
import { canShareProcess, mostlyWaits } from './suites.cjs';
import { expectedSeconds } from './test-times.mjs';

/** A process needs seconds to load Tekil's modules. With fewer than these, a core would be idle at the end. */
const SHARED_PROCESSES = 6;

/**
 * A job is one process of Jest.
 * @typedef {{ names: string[], seconds: number, waits: boolean }} Job
 */

/** Divides test files into jobs, longest first. A `seed` changes which files share a process, and their order. @returns {Job[]} */
export function jobsOf(names, seed) {
  const rank = (name) =>
    seed === undefined ? name : createHash('sha256').update(`${seed} ${name}`).digest('hex');
  const sharedSeconds = names.filter(canShareProcess).reduce((sum, name) => sum + expectedSeconds(name), 0);
  const jobs = [];
  let shared;
  for (const name of names.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1))) {
    const isShared = canShareProcess(name);
    const hasRoom = isShared && shared !== undefined && shared.seconds < sharedSeconds / SHARED_PROCESSES;
    const job = hasRoom ? shared : { names: [], seconds: 0, waits: mostlyWaits(name) };
    if (!hasRoom) jobs.push(job);
    if (isShared) shared = job;
    job.names.push(name);
    job.seconds += expectedSeconds(name);
  }
  return jobs.toSorted((a, b) => b.seconds - a.seconds);
}

/**
 * Runs jobs in their order. Those that mostly wait have slots of their own, beside those that compute. A slot for computing takes
 * a job that waits when it has nothing else left.
 * @param {readonly Job[]} jobs
 * @param {{ computing: number, waiting?: number }} slots
 * @param {(job: Job, slot: number) => Promise<void>} run
 */
export async function runJobs(jobs, { computing, waiting = 0 }, run) {
  const [waits, computes] = [true, false].map((wanted) => jobs.filter((job) => job.waits === wanted));
  const work = Array.from({ length: computing + waiting }, async (_, slot) => {
    const next = () => (slot < computing ? computes.shift() : undefined) ?? waits.shift();
    for (let job = next(); job !== undefined; job = next()) await run(job, slot);
  });
  // No job may still run when the servers stop.
  await Promise.allSettled(work);
  await Promise.all(work);
}
