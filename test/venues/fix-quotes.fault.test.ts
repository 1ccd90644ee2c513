import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { openFixFeed } from '../../src/quotes/fix/feed';
import { readQuoteSettings } from '../../src/quotes/fix/quote-settings';
import { fixEngine, startStandIn } from './fix-venues';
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
  const thresholds = { ...THRESHOLDS, maxSourceAgeMs: 600_000, maxSilenceMs: 600_000 };
  const options = { feed: 'fix', settings, address, engine: { java, folder }, login, thresholds };
  const feed = openFixFeed({ ...options, maxClockDriftMs: 100 }, createMetrics(), silentLogger());
  // The gate is closed only until the next logon, so each change is recorded when it happens.
  const { source } = feed;
  const states: string[] = [];
  const record = (): void => {
    const { code, verdict } = source.look('EURUSD');
    const state = code ?? verdict;
    if (state !== states.at(-1) && (state === 'open' || states.length > 0)) states.push(state);
  };
  const [receive, disconnected] = [source.receive.bind(source), source.disconnected.bind(source)];
  source.receive = (message) => {
    const isRead = receive(message);
    record();
    return isRead;
  };
  source.disconnected = () => {
    disconnected();
    record();
  };
  const awaitOpening = (count: number) =>
    waitFor(`opening ${count}`, () => states.filter((state) => state === 'open').length === count);
  try {
    await awaitOpening(1);
    for (const [index, disturb] of [venue.cut, venue.skip].entries()) {
      disturb();
      price('4001');
      await awaitOpening(index + 2);
    }
    expect(states).toEqual(['open', 'SUSPECT_QUOTE', 'open', 'SUSPECT_QUOTE', 'open']);
    expect(venue.logons).toHaveLength(3);
  } finally {
    await feed.close();
    await venue.stop();
  }
});
