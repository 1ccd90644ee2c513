import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { STANDARD, startMarket } from '../../test/venues/fix-market';
import { fixEngine } from '../../test/venues/fix-venues';
import type { Defer } from './processes';
import { startRig, type Rig, type RigOptions, type Servers } from './rig';

/** An installation whose orders go through fix-adapter to the tests' FIX venue. It lets limit orders rest, and has no rate limit. */
export async function startFixRig(defer: Defer, servers: Servers, options: RigOptions): Promise<Rig> {
  const [market, engine] = await Promise.all([startMarket(STANDARD), fixEngine()]);
  defer(market.stop);
  const folder = mkdtempSync(join(tmpdir(), 'tekil-bench-fix-'));
  defer(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  const session = {
    host: '127.0.0.1',
    port: market.port,
    tls: false,
    senderCompId: 'TEKIL',
    targetCompId: 'VENUE',
  };
  writeFileSync(join(folder, 'fix.json'), JSON.stringify({ ...session, maxMessagesPerSecond: 100_000 }));
  const env = {
    ...options.env,
    FIX_SETTINGS_FILE: join(folder, 'fix.json'),
    FIX_ENGINE_FOLDER: engine.folder,
    FIX_JAVA: engine.java,
  };
  const venue = ['simulated-feed', 'fix-adapter'];
  return {
    ...(await startRig(defer, servers, { ...options, id: 'fix', env, venue })),
    setVenueBehaviour: () => Promise.resolve(),
    countCommands: () => Promise.resolve(market.received.length),
  };
}
