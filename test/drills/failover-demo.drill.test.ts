import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withLocalSystem } from '../venues/local-system';

test('npm start -- --venue two runs two venues, and the demo shows one of them failing', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-two-'));
  const { DATABASE_URL, TEMPORAL_ADDRESS, KAFKA_BROKERS, ...others } = process.env;
  await withLocalSystem('two', { ...others, TEKIL_DATA: join(folder, 'data') }, async (_, tekil) => {
    const demo = await tekil('demo');
    expect(demo).toContain('✓ b is down. The next order fails over to main, and is filled.');
    expect(demo).toContain('✓ b is back, and gets the next order.');
    expect(await tekil('venues', 'show')).toMatch(/^b: +ACTIVE +health up /m);
  }).finally(() => {
    rmSync(folder, { recursive: true });
  });
});
