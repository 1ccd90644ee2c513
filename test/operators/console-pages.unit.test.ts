import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createStartingConsole } from '../../src/http/console-pages';
import { serve } from '../../src/platform/http-server';

test.each([
  [{ range: 'bytes=100-' }, 416],
  [{ 'if-match': '"other"' }, 412],
])('a file that is refused because of %j shows no stack trace', async (headers, status) => {
  const pages = mkdtempSync(join(tmpdir(), 'tekil-pages-'));
  mkdirSync(join(pages, 'manual'));
  writeFileSync(join(pages, 'manual', 'search.json'), '[]');
  const server = await serve(createServer(createStartingConsole(pages)), { host: '127.0.0.1', port: 0 });
  try {
    const response = await fetch(`http://127.0.0.1:${server.port}/docs/search.json`, { headers });
    expect(response.status).toBe(status);
    expect(await response.text()).not.toContain('node_modules');
  } finally {
    await server.close();
    rmSync(pages, { recursive: true });
  }
});
