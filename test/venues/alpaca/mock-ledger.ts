import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ALPACA_MOCK } from '../../support/outside';
import { freeTestPort } from '../../support/ports';
import { waitFor } from '../../support/wait-for';
import { NOT_FOUND } from './answers';
import type { Fields, Reply } from './documents';
import { LEDGER_PATHS } from './front';
import { ok, REPEATED, TOO_LATE, type Ledger } from './ledger';

const HEADERS = {
  'apca-api-key-id': 'drill',
  'apca-api-secret-key': 'drill',
  'content-type': 'application/json',
};

/** Starts alpaca-mock. It gets neither Redis nor keys for market data, so it connects to nothing. */
export async function startMockLedger(): Promise<Ledger> {
  const address = `127.0.0.1:${await freeTestPort()}`;
  // It reads the nearest .env above its folder, which could have such keys.
  const cwd = mkdtempSync(join(tmpdir(), 'tekil-alpaca-mock-'));
  writeFileSync(join(cwd, '.env'), '');
  const child = spawn(ALPACA_MOCK, {
    cwd,
    env: { ALPACA_MOCK_LISTEN_ADDR: address, REDIS_URL: '' },
    stdio: 'ignore',
  });
  const exited = once(child, 'exit');
  const send = async (method: string, path: string, body?: Fields): Promise<Reply> => {
    const response = await fetch(`http://${address}${path}`, {
      method,
      headers: HEADERS,
      body: body ? JSON.stringify(body) : null,
    });
    return { status: response.status, body: response.status === 204 ? undefined : await response.json() };
  };
  await waitFor('alpaca-mock', () => send('GET', '/health'));
  return {
    answer: async ({ method, path, query, body }) => {
      expect(path).toMatch(LEDGER_PATHS);
      const reply = await send(method, `${path}?${new URLSearchParams(query).toString()}`, body);
      if (reply.status >= 400) return inWordsOfAlpaca(reply);
      // It ignores this filter.
      const id = query['order_id'];
      return id === undefined
        ? reply
        : ok((reply.body as Fields[]).filter((each) => each['order_id'] === id));
    },
    setPrice: async (symbol, price) => {
      expect(await send('POST', `/admin/market-data/stocks/${symbol}`, { price })).toMatchObject({
        status: 200,
      });
    },
    stop: async () => {
      child.kill();
      await exited;
      rmSync(cwd, { recursive: true });
    },
  };
}

function inWordsOfAlpaca({ body }: Reply): Reply {
  const { message = '' } = body as Fields;
  if (message.endsWith('was not found')) return NOT_FOUND;
  if (message.endsWith('already exists')) return REPEATED;
  if (message.endsWith('no longer cancelable')) return TOO_LATE;
  throw new Error(`alpaca-mock says: ${message}`);
}
