import { createHash, randomUUID } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { Option, type Command } from 'commander';
import type { z } from 'zod';
import { decimalField, rateField, timestampField } from '../contracts/fields';
import { databaseFault } from '../db/errors';
import { KeyReusedError, Once } from '../db/once';
import { isLiftedNote, NOT_IN_FORCE } from '../domain/lifted-states';
import { withDryRun } from './dry-runs';
import { printNotes } from './shared';

/** Options that don't say what is changed. */
const NO_CONTENT = new Set(['idempotencyKey', 'databaseUrl', 'gateUrl', 'json', 'confirm', 'yes']);
/** The arguments and options that name a file. Its content counts instead of its path. */
const FILES = new Set(['file', 'format']);
/** The values that can be written in several ways, by the name of their argument or their option's placeholder. */
const CANONICAL: Readonly<Record<string, z.ZodType<string>>> = {
  amount: decimalField,
  number: decimalField,
  percent: decimalField,
  price: decimalField,
  rate: rateField,
  time: timestampField,
};
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** `--idempotency-key`, for a command whose action is `keyed`. */
export function keyOption(): Option {
  return new Option('--idempotency-key <key>', 'a retry with the same key changes nothing');
}

/** Calls an action with its arguments, its other options, and the `Once` through which it makes its change. */
export function keyed(action: (...given: never[]) => Promise<void>): (this: Command) => Promise<void> {
  return async function () {
    if (this.getOptionValue('dryRun') === true) return withDryRun(action).call(this);
    const { idempotencyKey = '', ...options } = this.opts<{ idempotencyKey?: string; by: string }>();
    const isMadeUp = idempotencyKey === '';
    const key = isMadeUp ? randomUUID() : idempotencyKey;
    const content = await contentOf(this, isMadeUp);
    const once = new Once({
      key,
      isMadeUp,
      sender: '',
      target: nameOf(this),
      content,
      meaning: meaningOf(this, content),
      by: options.by,
    });
    const given = [...(this.processedArgs as unknown[]), options, once] as never[];
    try {
      await namingKey(key, () => action(...given));
    } catch (error) {
      if (!(error instanceof KeyReusedError)) throw error;
      throw new Error(`nothing was changed: --idempotency-key ${error.message}`, { cause: error });
    } finally {
      printNotes(once.notes);
    }
  };
}

/** Marks the line of a halt's first result, if that halt has been lifted. */
export function markLifted(line: string, notes: readonly string[]): string {
  return notes.some(isLiftedNote) ? `${NOT_IN_FORCE} ${line}` : line;
}

/** Prints the key if the command ends without knowing its outcome. */
async function namingKey(key: string, run: () => Promise<void>): Promise<void> {
  const note = `the outcome is unknown. It is safe to repeat the command with --idempotency-key ${key}`;
  const onSignal = (signal: NodeJS.Signals): void => {
    printNotes([note]);
    process.kill(process.pid, signal);
  };
  for (const signal of SIGNALS) process.once(signal, onSignal);
  try {
    await run();
  } catch (error) {
    if (databaseFault(error) !== 'permanent') printNotes([note]);
    throw error;
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
  }
}

function nameOf(command: Command): string {
  return command.parent === null ? 'tekil' : `${nameOf(command.parent)} ${command.name()}`;
}

/** Leaves out defaults, which a later release may add to. The author always counts, because an approval needs two. */
async function contentOf(command: Command, isMadeUp: boolean): Promise<object> {
  const values: unknown[] = command.processedArgs;
  const given = [
    ...command.registeredArguments.map((argument, index) => [argument.name(), values[index]] as const),
    ...Object.entries<unknown>(command.opts()).filter(
      ([name]) => name === 'by' || (!NO_CONTENT.has(name) && command.getOptionValueSource(name) === 'cli'),
    ),
  ];
  const content: Record<string, unknown> = {};
  for (const [name, value] of given)
    content[name] = FILES.has(name) ? await hashFile(String(value), isMadeUp) : value;
  return content;
}

/** The content with the defaults, and with each value in its canonical form. */
function meaningOf(command: Command, content: object): object {
  const meaning: Record<string, unknown> = { ...command.opts(), ...content };
  const kinds = [
    ...command.registeredArguments.map((argument) => [argument.name(), argument.name()] as const),
    ...command.options.map((option) => [option.attributeName(), /<(\w+)>/.exec(option.flags)?.[1]] as const),
  ];
  for (const [name, kind = ''] of kinds) {
    const value = meaning[name];
    meaning[name] = NO_CONTENT.has(name) ? undefined : (CANONICAL[kind]?.safeParse(value).data ?? value);
  }
  return meaning;
}

/** Without a given key, the command itself says what is wrong with its file. */
async function hashFile(path: string, isMadeUp: boolean): Promise<string | undefined> {
  try {
    // A pipe can be read only once.
    if (!statSync(path).isFile())
      throw new Error(`--idempotency-key needs a regular file, and ${path} is none`);
    const hash = createHash('sha256');
    for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
    return hash.digest('hex');
  } catch (error) {
    if (isMadeUp) return undefined;
    throw error;
  }
}
