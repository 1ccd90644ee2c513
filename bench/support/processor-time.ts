import { readdirSync, readFileSync } from 'node:fs';

/** Linux counts processor time in hundredths of a second. */
const TICK_MS = 10;
const MAX_READINGS = 10;

/** Process ids by name. */
export type Processes = Readonly<Record<string, number>>;

interface ProcessTime {
  readonly pid: number;
  readonly parent: number;
  readonly ownMs: number;
  /** The time of its children that have ended, such as PostgreSQL's closed connections. */
  readonly endedMs: number;
}

/** The processor time that each process has used so far together with its descendants, in milliseconds. */
export function processorMs(processes: Processes): Record<string, number> {
  for (let reading = 0; reading < MAX_READINGS; reading += 1) {
    const all = readdirSync('/proc').flatMap((entry) => (/^\d+$/.test(entry) ? readTime(Number(entry)) : []));
    const treeOf = (root: number): ProcessTime[] => [
      ...all.filter(({ pid }) => pid === root),
      ...all.filter(({ parent }) => parent === root).flatMap(({ pid }) => treeOf(pid)),
    ];
    const trees = Object.entries(processes).map(([name, pid]) => [name, treeOf(pid)] as const);
    // A child that has ended during the reading was counted twice or not at all.
    const isStable = ({ pid, endedMs }: ProcessTime): boolean => readTime(pid)[0]?.endedMs === endedMs;
    if (trees.every(([, tree]) => tree.length > 0 && tree.every(isStable)))
      return Object.fromEntries(
        trees.map(([name, tree]) => [name, tree.reduce((sum, each) => sum + each.ownMs + each.endedMs, 0)]),
      );
  }
  throw new Error(`one of these processes has ended: ${Object.keys(processes).join(', ')}`);
}

/** The processor time of one process without its descendants; undefined if it has ended. */
export function ownProcessorMs(pid: number): number | undefined {
  return readTime(pid)[0]?.ownMs;
}

/** Returns nothing if the process has ended. */
function readTime(pid: number): ProcessTime[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The fields after the program's name, which may contain spaces.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const userAndKernelMs = (first: number): number =>
      (Number(fields[first]) + Number(fields[first + 1])) * TICK_MS;
    return [{ pid, parent: Number(fields[1]), ownMs: userAndKernelMs(11), endedMs: userAndKernelMs(13) }];
  } catch {
    return [];
  }
}
