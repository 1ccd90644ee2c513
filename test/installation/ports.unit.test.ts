import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, stablePorts } from '../../src/dev/ports';

const TRANSPORTS = { api: 'tcp', feed: 'udp' } as const;

let folder: string;
let file: string;
let occupant: Server | undefined;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tekil-ports-'));
  file = join(folder, 'ports.json');
});
afterEach(() => {
  occupant?.close();
  rmSync(folder, { recursive: true, force: true });
});

async function occupy(port: number): Promise<void> {
  const server = createServer();
  occupant = server;
  await new Promise<void>((resolve) => {
    server.listen(port, '127.0.0.1', resolve);
  });
}

describe('the ports of npm start', () => {
  test('stay the same at the next start', async () => {
    const first = await stablePorts(file, TRANSPORTS);
    expect(new Set(Object.values(first)).size).toBe(2);
    expect(await stablePorts(file, TRANSPORTS)).toEqual(first);
  });

  test('change only where another program has taken one', async () => {
    const first = await stablePorts(file, TRANSPORTS);
    await occupy(first.api);
    const second = await stablePorts(file, TRANSPORTS);
    expect(second.api).not.toBe(first.api);
    expect(second.feed).toBe(first.feed);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(second);
  });

  test('are chosen again if the file is damaged', async () => {
    writeFileSync(file, '{"api":');
    expect(Object.keys(await stablePorts(file, TRANSPORTS))).toEqual(['api', 'feed']);
  });
});

test('a port is not chosen twice, even if its server has not started yet', async () => {
  const random = jest.spyOn(Math, 'random').mockReturnValueOnce(0.5).mockReturnValueOnce(0.5);
  const ports = [await freePort(), await freePort()];
  random.mockRestore();
  expect(new Set(ports).size).toBe(2);
});
