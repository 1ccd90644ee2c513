import { z } from 'zod';

/** Shortens the log of a process or a server to what a person needs in the terminal. */

const MAX_LINES = 5;
const MAX_LINE_CHARS = 300;
const FATAL_LEVEL = 60;
/** Empty lines, the stack frames of Node.js and Java, and the last line of an uncaught error. */
const NOISE = /^\s*$|^\s+(at |\.\.\. \d+ )|^Node\.js v/;
const FAILURE = /ERROR|FATAL|PANIC|^panic|(Error|Exception)\b/;

/** A line of one of Tekil's processes. */
const logEntry = z.object({
  level: z.number(),
  msg: z.string(),
  err: z.object({ message: z.string() }).optional(),
});

/** The latest message; undefined if there is none. */
export function lastMessage(log: string): string | undefined {
  return linesOf(log).slice(-1).flatMap(readable).at(0);
}

/** The lines that best say why a program has ended. */
export function causeOfEnd(log: string): string[] {
  const lines = linesOf(log);
  // A process logs the stop of each of its parts after the cause.
  const fatal = lines.find((line) => entryOf(line)?.level === FATAL_LEVEL);
  if (fatal !== undefined) return readable(fatal).slice(0, MAX_LINES);
  const failure = lines.findLastIndex((line) => FAILURE.test(line) && entryOf(line) === undefined);
  const start = Math.max(0, Math.min(failure === -1 ? Infinity : failure, lines.length - MAX_LINES));
  return lines.slice(start, start + MAX_LINES).flatMap((line) => readable(line).slice(0, 1));
}

function linesOf(log: string): string[] {
  return log.split('\n').filter((line) => !NOISE.test(line));
}

function entryOf(line: string): z.output<typeof logEntry> | undefined {
  try {
    return logEntry.parse(JSON.parse(line));
  } catch {
    return undefined;
  }
}

function readable(line: string): string[] {
  const { msg = line, err } = entryOf(line) ?? {};
  return linesOf(err === undefined ? msg : `${msg}: ${err.message}`).map((text) =>
    text.length > MAX_LINE_CHARS ? `${text.slice(0, MAX_LINE_CHARS)}…` : text,
  );
}
