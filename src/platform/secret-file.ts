import { readFileSync } from 'node:fs';
import { failureText } from './failure-text';
import { createLogger, type Logger } from './logger';

/** The parameter of a database's URL that names the file with its password. pg and the JDBC driver ignore it. */
const PASSWORD_FILE = 'password_file';

/** The last good content of each file, and whether the last attempt to read it has failed. */
const files = new Map<string, { readonly secret: string; readonly isFailing: boolean }>();
let processLogger: Logger | undefined;

/** Names the log for files that can no longer be read. */
export function logSecretFilesTo(logger: Logger): void {
  processLogger = logger;
}

/**
 * Reads the secret in a file. An agent that replaces the file may leave it missing or empty for a moment, so the last good value then
 * stays in use. Only the beginning and the end of such a fault are logged.
 * @throws {Error} if this process has never read a secret from the file
 */
export function readSecretFile(path: string): string {
  const last = files.get(path);
  try {
    const secret = secretIn(path);
    if (last?.isFailing === true) log().info({ path }, "a secret's file can be read again");
    files.set(path, { secret, isFailing: false });
    return secret;
  } catch (error) {
    if (last === undefined) throw error;
    if (!last.isFailing)
      log().warn(
        { path, reason: failureText(error) },
        "a secret's file is unusable; its last value stays in use",
      );
    files.set(path, { secret: last.secret, isFailing: true });
    return last.secret;
  }
}

function log(): Logger {
  return processLogger ?? createLogger('tekil', 'warn');
}

function secretIn(path: string): string {
  let bytes: Buffer;
  try {
    bytes = readFileSync(path);
  } catch (cause) {
    throw new Error(`the file ${path} can't be read (${(cause as NodeJS.ErrnoException).code})`, { cause });
  }
  // The decoder drops a byte-order mark, and turns bytes that aren't UTF-8 into U+FFFD.
  const secret = new TextDecoder().decode(bytes).replace(/[\r\n]+$/, '');
  if (secret.trim() === '') throw new Error(`the file ${path} is empty; it must contain the secret`);
  if (/[\r\n\0\uFFFD]/.test(secret))
    throw new Error(`the file ${path} must contain only the secret, as one line of UTF-8 text`);
  return secret;
}

/** Adds the file with the password to a database's URL. The password then goes wherever that URL goes, and to no other server. */
export function withPasswordFile(databaseUrl: string, path: string): string {
  return `${databaseUrl}${databaseUrl.includes('?') ? '&' : '?'}${PASSWORD_FILE}=${encodeURIComponent(path)}`;
}

/** Returns the file with the password of a database's URL, if it names one. */
export function passwordFileOf(databaseUrl: string): string | undefined {
  return parametersOf(databaseUrl).get(PASSWORD_FILE) ?? undefined;
}

/** Explains a refused login. A mounted Secret stays readable while it is out of date, so nothing else would name its file. */
export function staleFileHint(path: string): string {
  return `the password is from the file ${path}, which may not have the new one yet`;
}

/** True if a database's URL has a password, or names a file with one. */
export function hasPassword(databaseUrl: string): boolean {
  const parameters = parametersOf(databaseUrl);
  const hasLogin = /^\w+:\/\/[^/?#:]*:[^/?#]+@/.test(databaseUrl);
  return hasLogin || parameters.has('password') || parameters.has(PASSWORD_FILE);
}

/** `URL` refuses some addresses that pg accepts, such as postgres://user@/name?host=/run/postgresql. */
export function parametersOf(databaseUrl: string): URLSearchParams {
  return new URLSearchParams(/\?([^#]*)/.exec(databaseUrl)?.[1]);
}
