import { userInfo } from 'node:os';
import { InvalidArgumentError, Option } from 'commander';
import type { z } from 'zod';
import { POSTGRES_URL } from '../config/secrets';
import { fieldFaults } from '../contracts/fields';
import { NO_REASON, type Author } from '../db/audit-log';
import { FieldRefusedError } from '../db/known-names';
import { formatOfAnswers } from '../files/statements/statement-answers';
import { createPool, type Pool } from '../db/pool';
import { ACCOUNT_ID } from '../domain/order';
import { createLogger } from '../platform/logger';

const CONNECT_TIMEOUT_MS = 5_000;
const STATEMENT_TIMEOUT_MS = 10_000;
const MAX_REASON_CHARACTERS = 1_000;

/** `--database-url`, for commands that need only the database. */
export function databaseUrlOption(): Option {
  return new Option('--database-url <url>', 'database, as postgres://user:password@host:port/name')
    .env('DATABASE_URL')
    .argParser((text) => {
      if (POSTGRES_URL.test(text)) return text;
      throw new InvalidArgumentError('It must start with postgres://');
    })
    .makeOptionMandatory();
}

/** `--gate-url`, for commands that ask for quotes. */
export function gateUrlOption(): Option {
  return new Option('--gate-url <url>', 'quote gate').env('QUOTE_GATE_URL').default('http://127.0.0.1:8090');
}

/** Parses an option like the field of a request. */
export function parseField<T>(field: z.ZodType<T>): (text: string) => T {
  return (text) => {
    const parsed = field.safeParse(text);
    if (parsed.success) return parsed.data;
    throw new InvalidArgumentError(`It ${parsed.error.issues[0]?.message}.`);
  };
}

export function accountOption(description: string): Option {
  return new Option('--account <account-id>', description).argParser((text) => {
    if (ACCOUNT_ID.test(text)) return text;
    throw new InvalidArgumentError(
      'It must be 1 to 64 letters, digits, hyphens or underscores, starting with a letter or digit.',
    );
  });
}

/** `--reason`, for decisions. */
export function reasonOption(): Option {
  return new Option('--reason <text>', 'explanation for the audit log')
    .makeOptionMandatory()
    .argParser((text) => {
      const reason = text.trim();
      if (reason.length >= 1 && reason.length <= MAX_REASON_CHARACTERS) return reason;
      throw new InvalidArgumentError(`It must have 1 to ${MAX_REASON_CHARACTERS} characters.`);
    });
}

/** `--reason`, for actions that work without one. */
export function optionalReasonOption(): Option {
  return reasonOption().makeOptionMandatory(false).default(NO_REASON);
}

/** The options of every command that changes something. */
export interface ActionOptions extends Author {
  readonly databaseUrl: string;
  readonly json?: boolean;
}

/** `--by`, for decisions. */
export function operatorOption(): Option {
  return new Option('--by <name>', 'who decides, for the audit log')
    .default(userInfo().username, 'the user name')
    .argParser(parseOperatorName);
}

function parseOperatorName(text: string): string {
  if (/^[^\p{Cc}\p{Cs}]{1,256}$/u.test(text)) return text;
  throw new InvalidArgumentError('It must have 1 to 256 characters and no control characters.');
}

export function allowCloseOutOption(): Option {
  return new Option('--allow-close-out', 'make the change even if it closes out margin accounts');
}

/** `--answer`, for what a file doesn't say. */
export function answerOption(): Option {
  return new Option(
    '--answer <setting=value>',
    'what the file does not say, e.g. timeZone=Europe/London',
  ).argParser((answer: string, earlier: readonly string[] | undefined) => {
    formatOfAnswers([answer]);
    return [...(earlier ?? []), answer];
  });
}

/**
 * Runs a command with a database connection and closes it afterwards. Work that runs in parallel needs a `size` to match, because
 * waiting for a free connection counts against the time to connect.
 */
export async function withPool(
  command: string,
  databaseUrl: string,
  work: (pool: Pool) => Promise<void>,
  { statementTimeoutMs = STATEMENT_TIMEOUT_MS, size = 1 } = {},
): Promise<void> {
  const pool = createPool(
    {
      connectionString: databaseUrl,
      size,
      statementTimeoutMs,
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      applicationName: `tekil ${command}`,
    },
    createLogger(command, 'warn'),
  );
  try {
    await work(pool);
  } catch (error) {
    if (!(error instanceof FieldRefusedError)) throw error;
    throw new Error(`nothing was changed: ${flagOf(error.field)} ${error.message}`, { cause: error });
  } finally {
    await pool.end();
  }
}

/** The option for a member of a request. */
export function flagOf(member: string): string {
  if (member === 'accountId') return '--account';
  if (member === 'symbols') return '--symbol';
  if (member === 'toAccountId') return '--to-account';
  return `--${member.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

/** Checks options with a schema of the API. Its error names the flags. */
export function parseFlags<T>(schema: z.ZodType<T>, members: object): T {
  const parsed = schema.safeParse(members);
  if (parsed.success) return parsed.data;
  const faults = fieldFaults(parsed.error).map(({ field, message }) => `${flagOf(field)} ${message}`);
  throw new Error(faults.join('\n'));
}

/** Prints warnings to standard error, so that scripts can read the output. */
export function printNotes(notes: readonly string[]): void {
  for (const note of notes) console.error(printable(`note: ${note}`));
}

/**
 * Escapes control and formatting characters like JSON does, so that text from outside cannot control the terminal. Line
 * breaks stay: formatted JSON needs them, and its strings never contain one unescaped.
 */
export function printable(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (character) =>
    character === '\n'
      ? character
      : [...Array(character.length).keys()]
          .map((at) => `\\u${character.charCodeAt(at).toString(16).padStart(4, '0')}`)
          .join(''),
  );
}
