import type { Downloader } from './downloads';

/** A program that the local system needs. `Found` says how to run it. */
export interface Program<Found = unknown> {
  readonly name: string;
  /** Continues the sentence "NAME is missing: ". */
  readonly remedy: string;
  /** In order of preference. Nothing is downloaded if one of them has the program already. */
  readonly sources: readonly Source<Found>[];
  /** A worse program of the machine, for when no source can serve. */
  readonly substitute?: Source<Found>;
}

export interface Source<Found> {
  /** Returns the program if it is on this machine. */
  readonly find: () => Promise<Found | undefined> | Found | undefined;
  readonly download?: Download;
  /** Printed at each start with this source, after the program's name. */
  readonly warning?: string;
}

interface Download {
  /** Continues the sentence "downloading NAME ". */
  readonly origin: string;
  /** The programs that download it. */
  readonly needs: readonly Program[];
  readonly run: (downloader: Downloader) => Promise<unknown>;
}

const PROGRESS_INTERVAL_S = 10;
const SILENT: Downloader = { say: () => undefined };

/** By name, so that each program is looked for and downloaded once. */
const provided = new Map<string, Promise<unknown>>();

/**
 * Provides programs. Downloads nothing unless the machine has the tools to get all of them.
 * @throws {Error} that says what to install
 */
export async function provideAll(programs: readonly Program[], downloader: Downloader): Promise<void> {
  await requireObtainable(programs);
  await allOrFail(programs.map((program) => provide(program, downloader)));
}

/** Returns a program. Downloads it if the machine has none. @throws {Error} that says how to get it */
export function provide<Found>(program: Program<Found>, downloader = SILENT): Promise<Found> {
  const found = provided.get(program.name) ?? obtain(program, downloader);
  provided.set(program.name, found);
  return found as Promise<Found>;
}

/** Names the package of this platform's package manager, for a remedy. */
export function packageHint({ apt, brew }: Readonly<Record<'apt' | 'brew', string>>): string {
  return process.platform === 'darwin' ? `brew: ${brew}` : `apt: ${apt}`;
}

/** Names one tool to install, however many downloads need it. */
async function requireObtainable(programs: readonly Program[]): Promise<void> {
  const lacking = await Promise.all(programs.map(lackingFor));
  const tool = lacking.find((each) => each !== undefined);
  if (tool === undefined) return;
  const waiting = programs.filter((program, index) => program !== tool && lacking[index] === tool);
  const names = new Intl.ListFormat('en-GB').format(waiting.map(({ name }) => name));
  throw new Error(waiting.length === 0 ? missing(tool) : `${missing(tool)} It downloads ${names}.`);
}

/** Returns what the user has to install for the program's preferred download, or undefined if any source can serve. */
async function lackingFor(program: Program): Promise<Program | undefined> {
  const { sources, substitute } = program;
  if ((await findIn(program, [...sources, substitute], SILENT)) !== undefined) return undefined;
  let preferred: Program | undefined;
  for (const { needs } of downloadsOf(program)) {
    const tool = (await Promise.all(needs.map(lackingFor))).find((each) => each !== undefined);
    if (tool === undefined) return undefined;
    preferred ??= tool;
  }
  return preferred ?? program;
}

async function obtain<Found>(program: Program<Found>, downloader: Downloader): Promise<Found> {
  const { name, sources, substitute } = program;
  let found = await findIn(program, sources, downloader);
  for (const download of downloadsOf(program)) {
    if (found !== undefined) break;
    await runDownload(name, download, downloader).catch((error: unknown) => {
      downloader.signal?.throwIfAborted();
      downloader.say(`could not download ${name} ${download.origin}:${indented((error as Error).message)}`);
    });
    found = await findIn(program, sources, downloader);
  }
  found ??= await findIn(program, [substitute], downloader);
  if (found === undefined) throw new Error(missing(program));
  return found;
}

async function findIn<Found>(
  { name }: Program,
  sources: readonly (Source<Found> | undefined)[],
  { say }: Downloader,
): Promise<Found | undefined> {
  for (const source of sources) {
    const found = await source?.find();
    if (found === undefined) continue;
    if (source?.warning !== undefined) say(`${name} ${source.warning}`);
    return found;
  }
  return undefined;
}

async function runDownload(
  name: string,
  { origin, needs, run }: Download,
  downloader: Downloader,
): Promise<void> {
  const { say } = downloader;
  await allOrFail(needs.map((tool) => provide(tool, downloader)));
  say(`downloading ${name} ${origin}`);
  let seconds = 0;
  const progress = setInterval(() => {
    seconds += PROGRESS_INTERVAL_S;
    say(`still downloading ${name} (${seconds} s)`);
  }, PROGRESS_INTERVAL_S * 1_000);
  try {
    await run(downloader);
  } finally {
    clearInterval(progress);
  }
  say(`downloaded ${name}`);
}

function downloadsOf({ sources }: Program): Download[] {
  return sources.flatMap(({ download }) => download ?? []);
}

function missing({ name, remedy }: Program): string {
  return `${name} is missing: ${remedy}.`;
}

function indented(text: string): string {
  return `\n${text}`.replaceAll('\n', '\n    ');
}

/** Waits for all, so that nothing is still running when the error is printed. */
async function allOrFail(work: readonly Promise<unknown>[]): Promise<void> {
  const failures = await failuresOf(work);
  if (failures.length > 0) throw new Error(failures.join('\n'));
}

async function failuresOf(work: readonly Promise<unknown>[]): Promise<string[]> {
  const outcomes = await Promise.allSettled(work);
  return outcomes.flatMap((outcome) =>
    outcome.status === 'rejected' ? (outcome.reason as Error).message : [],
  );
}
