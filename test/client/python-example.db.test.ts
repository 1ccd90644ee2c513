import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { packageRoot } from '../../src/platform/package-root';
import { codeBlocks, readPage } from '../support/documentation';
import { anOrder, startHttpApi, type HttpApi } from '../support/http-api';
import {
  answer,
  cutInside,
  problem,
  startScriptedServer,
  type ScriptedServer,
  type Step,
} from './scripted-server';

const EXAMPLE = 'docs/examples/place_order.py';

let api: HttpApi;
let gateway: ScriptedServer;
beforeAll(async () => {
  [api, gateway] = await Promise.all([startHttpApi(), startScriptedServer()]);
});
afterAll(() => Promise.all([api.stop(), gateway.stop()]));

async function run(id: string, key: string, url = `http://127.0.0.1:${api.port}`): Promise<string> {
  const options = { cwd: packageRoot(), env: { ...process.env, API: url, KEY: key }, timeout: 120_000 };
  return (await promisify(execFile)('python3', [EXAMPLE, id], options)).stdout;
}

test('the manual shows the Python example as it is', () => {
  const shown = codeBlocks().find(
    ({ place, info }) => place.startsWith('docs/client.md') && info === 'python',
  );
  expect(readPage(EXAMPLE)).toContain(shown!.text);
});

test('it places one order if it runs twice, and stops at a final error', async () => {
  const client = await api.client();
  expect(await run('first', client.key)).toBe('first PENDING_NEW\n');
  expect(await run('first', client.key)).toBe('first PENDING_NEW\n');
  expect((await client.get('/v1/orders')).json['orders']).toHaveLength(1);
  await client.submit(anOrder({ clientOrderId: 'taken', quantity: '11' }));
  await expect(run('taken', client.key)).rejects.toThrow('422 IDEMPOTENCY_KEY_REUSED');
});

const maintenancePage: Step = (response) => response.writeHead(502).end('<html>');

test.each([
  ['Tekil', [answer(202, { outcome: 'pending' }), problem(429, 'RATE_LIMITED'), problem(503, 'OVERLOADED')]],
  ['a gateway', [cutInside, maintenancePage, answer(408, { code: 'TIMEOUT' })]],
])('it sends the same request again while %s gives no final answer', async (_, faults) => {
  gateway.steps.push(...faults, answer(201, { clientOrderId: 'again', status: 'PENDING_NEW' }));
  expect(await run('again', 'key', gateway.url)).toBe('again PENDING_NEW\n');
  expect(new Set(gateway.requests.map(({ body }) => body)).size).toBe(1);
});
