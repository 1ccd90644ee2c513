// runs: waiting
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import pino from 'pino';
import { FixEngine } from '../../src/fix/fix-engine';
import { engineSettings, storeSettings } from '../../src/fix/session-settings';
import { readFixSettings } from '../../src/venues/fix';
import { startTcpRelay } from '../support/tcp-relay';
import { createEmptyDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import { COMP_IDS, FixSession } from '../torture/venue/fix-session';
import { fixEngine } from './fix-venues';

/** Longer than a later login may take. */
const LOGIN_MS = 7_000;
const ignore = (): void => undefined;

test('the FIX engine logs on although its first login to PostgreSQL is slow', async () => {
  const [program, database] = await Promise.all([fixEngine(), createEmptyDatabase()]);
  const venue = new FixSession(ignore);
  await once(venue.server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (venue.server.address() as AddressInfo).port };
  const names = { senderCompId: COMP_IDS.client, targetCompId: COMP_IDS.venue };
  const settings = engineSettings(readFixSettings({ ...address, ...names, tls: false }), address);
  const url = new URL(database.url);
  const relay = await startTcpRelay(Number(url.port), LOGIN_MS);
  Object.assign(url, { port: relay.port, search: 'sslmode=disable' });

  const seen: string[] = [];
  const engine = new FixEngine(
    { ...program, settings, logonFields: new Map(), store: storeSettings(url.href, 'public') },
    {
      onUp: () => seen.push('up'),
      onDown: () => seen.push('down'),
      onMessage: () => Promise.resolve(),
      onRefused: ignore,
      onLogout: ignore,
      onEvent: ignore,
    },
    pino({ level: 'warn' }),
  );
  try {
    expect(await waitFor('the logon', () => seen[0])).toBe('up');
  } finally {
    await engine.stop();
    venue.cut();
    venue.server.close();
    await relay.stop();
    await database.drop();
  }
});
