import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Tekil } from '../../src/client/tekil';
import { readRunningSystem } from '../../src/dev/running-system';
import { packageRoot } from '../../src/platform/package-root';
import { waitFor } from '../support/wait-for';
import { withLocalSystem } from '../venues/local-system';

/** Ends the demo while its TWAP runs and the API is down. */
async function interruptDemo(data: string): Promise<void> {
  const program = join(packageRoot(), 'dist', 'src', 'cli', 'main.js');
  const demo = spawn(process.execPath, [program, 'demo'], { env: { TEKIL_DATA: data } });
  demo.stdout.on('data', (lines: Buffer) => {
    if (lines.includes('The API is down')) demo.kill('SIGINT');
  });
  expect(await text(demo.stderr)).toMatch(/Interrupted.*has cancelled its open orders.*npm run demo/s);
  const { apiUrl, apiKeyFile } = readRunningSystem(`${data}-two`)!;
  const tekil = new Tekil({ url: apiUrl, apiKey: readFileSync(apiKeyFile, 'utf8').trim() });
  await waitFor('the TWAP and all orders to end', async () => {
    const groups = await tekil.request('GET', '/v1/order-groups');
    const open = await tekil.request('GET', '/v1/orders', { params: { query: { status: 'open' } } });
    return groups.data?.groups[0]?.status === 'CANCELLED' && open.data?.orders.length === 0;
  });
}

test('npm start -- --venue two runs two venues, and the demo shows one of them failing', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-two-'));
  const { DATABASE_URL, TEMPORAL_ADDRESS, KAFKA_BROKERS, ...others } = process.env;
  await withLocalSystem('two', { ...others, TEKIL_DATA: join(folder, 'data') }, async (_, tekil) => {
    await interruptDemo(join(folder, 'data'));
    const demo = await tekil('demo');
    expect(demo).toContain('✓ It is booked once');
    expect(demo).toContain('✓ b is down. The next order fails over to main, and is filled.');
    expect(demo).toContain('✓ b is back, and gets the next order.');
    expect(demo).toMatch(/✓ Nothing is closed\..*✓ Tekil has sent one closing order\./s);
    expect(await tekil('venues', 'show')).toMatch(/^b: +ACTIVE +health up /m);
  }).finally(() => {
    rmSync(folder, { recursive: true });
  });
});
