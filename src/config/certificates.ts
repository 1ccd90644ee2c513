import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parametersOf } from '../platform/secret-file';
import type { StandaloneConfig } from './config';

const CERTIFICATE_SETTING = /_TLS_(CERT|CA)_FILE$/;
const AUTHORITY_SETTING = /_CA_|sslrootcert$/;
const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * Returns a function that lists when the certificates of each setting expire, in Unix seconds. It has the copies that the process
 * has loaded at its start. Only the files in a database's URL are read again, as pg does for each connection.
 */
export function certificateExpiries(
  config: StandaloneConfig,
  environment: NodeJS.ProcessEnv = process.env,
): () => Record<string, number> {
  const loaded = expiriesOf([
    ...Object.entries(config).flatMap(([name, text]) =>
      CERTIFICATE_SETTING.test(name) && typeof text === 'string' ? [[name, text] as const] : [],
    ),
    ['NODE_EXTRA_CA_CERTS', textOf(environment['NODE_EXTRA_CA_CERTS'])],
  ]);
  const inUrls = (['DATABASE_URL', 'VENUE_DATABASE_URL'] as const).flatMap((name) =>
    ['sslcert', 'sslrootcert'].map(
      (parameter) => [`${name} ${parameter}`, parametersOf(config[name] ?? '').get(parameter)] as const,
    ),
  );
  return () => ({ ...loaded, ...expiriesOf(inUrls.map(([name, path]) => [name, textOf(path)])) });
}

/** A chain ends with its first certificate. A file of authorities may keep old ones beside their successors, so it ends with its last. */
function expiriesOf(files: readonly (readonly [setting: string, text: string])[]): Record<string, number> {
  return Object.fromEntries(
    files.flatMap(([setting, text]) => {
      const ends = (text.match(PEM_CERTIFICATE) ?? []).flatMap(endOf);
      if (ends.length === 0) return [];
      return [[setting, AUTHORITY_SETTING.test(setting) ? Math.max(...ends) : Math.min(...ends)]];
    }),
  );
}

/** Whoever uses a broken certificate reports it. */
function endOf(pem: string): number[] {
  try {
    return [Date.parse(new X509Certificate(pem).validTo) / 1_000];
  } catch {
    return [];
  }
}

/** Whoever uses a missing file reports it. */
function textOf(path: string | null | undefined): string {
  try {
    return path ? readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}
