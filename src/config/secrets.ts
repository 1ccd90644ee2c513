/** Secrets from files. Each command loads this file, so it doesn't import the schema of the settings. */
import { resolve } from 'node:path';
import { hasPassword, readSecretFile, withPasswordFile } from '../platform/secret-file';
import { ConfigError } from './config-error';

export const POSTGRES_URL = /^postgres(ql)?:\/\//;

/** The addresses of databases, and the setting with the file for the password of each. */
const PASSWORD_FILES: Readonly<Record<string, string>> = {
  DATABASE_URL: 'DATABASE_PASSWORD_FILE',
  VENUE_DATABASE_URL: 'VENUE_DATABASE_PASSWORD_FILE',
};

export const DATABASE_URLS: readonly string[] = Object.keys(PASSWORD_FILES);

/** A secret that is read only where it is asked for by name, so the processes need no access to its file. */
export const OWNER_URL = 'DATABASE_OWNER_URL';

/** Each of these settings may be given as NAME_FILE instead. */
export const SECRETS: readonly string[] = [
  ...DATABASE_URLS,
  'TEMPORAL_API_KEY',
  'KAFKA_SASL_PASSWORD',
  'OIDC_CLIENT_SECRET',
  'FIX_PASSWORD',
  'ALPACA_KEY_ID',
  'ALPACA_SECRET_KEY',
  'OTEL_EXPORTER_OTLP_HEADERS',
];

/** A template or a Compose file leaves a variable empty if it has no value for it. */
function valueOf(source: NodeJS.ProcessEnv, name: string): string | undefined {
  return source[name] === '' ? undefined : source[name];
}

/** Returns the values of these secrets, with those from files. @throws {ConfigError} */
export function readSecrets(source: NodeJS.ProcessEnv, names: readonly string[]): NodeJS.ProcessEnv {
  const problems: string[] = [];
  const secrets: NodeJS.ProcessEnv = {};
  for (const name of names) {
    try {
      const secret = addPasswordFile(source, name, readSecret(source, name));
      if (secret !== undefined) secrets[name] = secret;
    } catch (error) {
      problems.push(`  ${(error as Error).message}`);
    }
  }
  if (problems.length > 0) throw new ConfigError(`Invalid configuration:\n${problems.join('\n')}`);
  return secrets;
}

/** Replaces the settings for the databases' files with the URLs that result, for code that reads only those. @throws {ConfigError} */
export function resolveDatabaseUrls(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const urls = readSecrets(environment, DATABASE_URLS);
  // A password file without its URL goes, too, or it would apply to a URL that is filled in later.
  for (const used of [...DATABASE_URLS.map((name) => `${name}_FILE`), ...Object.values(PASSWORD_FILES)])
    Reflect.deleteProperty(environment, used);
  return Object.assign(environment, urls);
}

/** Lets DATABASE_URL name the owner with its password for one command, while DATABASE_PASSWORD_FILE has that of the processes. */
export function preferPasswordInUrl(environment: NodeJS.ProcessEnv): void {
  if (hasPassword(environment['DATABASE_URL'] ?? ''))
    Reflect.deleteProperty(environment, 'DATABASE_PASSWORD_FILE');
}

function readSecret(source: NodeJS.ProcessEnv, name: string): string | undefined {
  const setting = `${name}_FILE`;
  const path = valueOf(source, setting);
  if (path === undefined) return source[name];
  if (valueOf(source, name) !== undefined)
    throw new Error(`${setting}: ${name} is set as well; give only one of them`);
  const secret = readFileOf(setting, path);
  // A command would print a wrong URL, which may be the password itself.
  if ([...DATABASE_URLS, OWNER_URL].includes(name) && !POSTGRES_URL.test(secret))
    throw new Error(`${setting}: the file ${path} must contain a URL that starts with postgres://`);
  return secret;
}

function addPasswordFile(source: NodeJS.ProcessEnv, name: string, url?: string): string | undefined {
  const setting = PASSWORD_FILES[name];
  const path = setting === undefined ? undefined : valueOf(source, setting);
  if (setting === undefined || path === undefined) return url;
  if (url === undefined || url === '') {
    // A process without a database may share its settings with the others. An adapter would silently use DATABASE_URL.
    if (name === 'DATABASE_URL') return url;
    throw new Error(`${setting}: needs ${name} as well`);
  }
  if (hasPassword(url)) throw new Error(`${setting}: ${name} has a password as well; give only one of them`);
  readFileOf(setting, resolve(path));
  return withPasswordFile(url, resolve(path));
}

function readFileOf(setting: string, path: string): string {
  try {
    return readSecretFile(path);
  } catch (cause) {
    throw new Error(`${setting}: ${(cause as Error).message}`, { cause });
  }
}
