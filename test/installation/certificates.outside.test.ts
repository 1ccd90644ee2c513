import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { certificateExpiries } from '../../src/config/certificates';
import { loadStandaloneConfig } from '../../src/config/config';
import { describeWith } from '../support/outside';

const SECONDS_PER_DAY = 86_400;

describeWith('openssl')('the expiry of certificates', () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-expiry-'));
  const file = join(folder, 'certificates.pem');
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  function write(...lifetimesInDays: readonly number[]): void {
    const create = 'req -x509 -newkey ed25519 -nodes -keyout key.pem -subj /CN=test -days'.split(' ');
    const certificates = lifetimesInDays.map((days) =>
      execFileSync('openssl', [...create, String(days)], { cwd: folder, stdio: 'pipe' }),
    );
    writeFileSync(file, Buffer.concat(certificates));
  }

  /** Returns a function that lists the days that are left. */
  function setup(): () => Record<string, number> {
    const settings = {
      API_TLS_CERT_FILE: file,
      API_TLS_KEY_FILE: join(folder, 'key.pem'),
      FIX_TLS_CA_FILE: file,
      NODE_EXTRA_CA_CERTS: file,
      DATABASE_URL: `postgres://localhost/tekil?sslcert=${file}`,
      VENUE_DATABASE_URL: `postgres://localhost/tekil?sslrootcert=${file}&sslcert=${file}.missing`,
    };
    const read = certificateExpiries(loadStandaloneConfig(settings), settings);
    const daysUntil = (seconds: number): number =>
      Math.round((seconds - Date.now() / 1_000) / SECONDS_PER_DAY);
    return () => Object.fromEntries(Object.entries(read()).map(([name, end]) => [name, daysUntil(end)]));
  }

  test('is the earliest of a chain, and the latest of several authorities', () => {
    write(20, 10, 30, 25);
    expect(setup()()).toEqual({
      API_TLS_CERT_FILE: 10,
      FIX_TLS_CA_FILE: 30,
      NODE_EXTRA_CA_CERTS: 30,
      'DATABASE_URL sslcert': 10,
      'VENUE_DATABASE_URL sslrootcert': 30,
    });
  });

  test('follows a renewed file only if new connections read it', () => {
    write(10);
    const daysLeft = setup();
    write(90);
    expect(daysLeft()).toMatchObject({
      API_TLS_CERT_FILE: 10,
      NODE_EXTRA_CA_CERTS: 10,
      'DATABASE_URL sslcert': 90,
    });
  });

  test('is unknown for a broken certificate', () => {
    write(10);
    writeFileSync(file, '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');
    expect(setup()()).toEqual({});
  });
});
