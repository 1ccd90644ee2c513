import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { openFixFeed } from '../../src/quotes/fix/feed';
import { readQuoteSettings } from '../../src/quotes/fix/quote-settings';
import { fixEngine, startStandIn } from '../support/fix-venues';
import { THRESHOLDS } from '../support/quote-source';
import { waitFor } from '../support/wait-for';

test('a session for quotes subscribes after each logon, and a gap or a lost line closes the gate', async () => {
  const { java, folder } = await fixEngine();
  const price = (instrument: string): void => {
    venue.send('W', `48=${instrument}|22=8|268=2|269=0|270=1.0844|269=1|270=1.0846`);
  };
  const venue = await startStandIn('restart', (message) => {
    if (message.get(35) === 'V') price(message.get(48) ?? '');
  });
  const address = { host: '127.0.0.1', port: venue.port };
  const session = { ...address, tls: false, senderCompId: 'US', targetCompId: 'VENUE', reconnectSeconds: 1 };
  const settings = readQuoteSettings({
    profile: 'lmax',
    ...session,
    instruments: { EURUSD: { name: '4001' } },
  });
  const login = { username: 'user', password: 'a secret' };
  const thresholds = { ...THRESHOLDS, maxSourceAgeMs: 600_000, maxSilenceMs: 5_000 };
  const options = { feed: 'fix', settings, address, engine: { java, folder }, login, thresholds };
  const feed = openFixFeed({ ...options, maxClockDriftMs: 100 }, createMetrics(), silentLogger());
  const gateIs = (wanted: string) =>
    waitFor(wanted, () =>
      [feed.source.look('EURUSD').code, feed.source.look('EURUSD').verdict].includes(wanted as never),
    );
  try {
    await gateIs('open');
    for (const disturb of [venue.cut, venue.skip]) {
      disturb();
      price('4001');
      await gateIs('SUSPECT_QUOTE');
      await gateIs('open');
    }
    expect(venue.logons).toHaveLength(3);
  } finally {
    await feed.close();
    await venue.stop();
  }
});
