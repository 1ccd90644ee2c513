import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { OPENAPI_FILE } from '../../src/cli/openapi';
import { ERROR_CODES } from '../../src/contracts/error-codes';
import { openApiDocument } from '../../src/http/openapi';
import { packageRoot } from '../../src/platform/package-root';

const LINT_TIMEOUT_MS = 60_000;

describe('docs/openapi.json', () => {
  test('is up to date; "npm run openapi" updates it', () => {
    const committed: unknown = JSON.parse(readFileSync(join(packageRoot(), OPENAPI_FILE), 'utf8'));
    expect(committed).toEqual(JSON.parse(JSON.stringify(openApiDocument())));
  });

  test('passes the linter', async () => {
    const linter = require.resolve('@redocly/cli/bin/cli.js');
    const { stderr } = await promisify(execFile)(process.execPath, [linter, 'lint', OPENAPI_FILE], {
      cwd: packageRoot(),
      timeout: LINT_TIMEOUT_MS,
      // Without these the linter connects to the internet.
      env: { PATH: process.env['PATH'], REDOCLY_TELEMETRY: 'off', REDOCLY_SUPPRESS_UPDATE_NOTICE: 'true' },
    });
    expect(stderr).toContain('Your API description is valid');
  });

  test('documents every error code of an operation', () => {
    const text = JSON.stringify(openApiDocument().paths);
    // These occur only for paths and methods that aren't operations.
    const others = ['NOT_FOUND', 'METHOD_NOT_ALLOWED'];
    for (const code of Object.keys(ERROR_CODES)) {
      if (!others.includes(code)) expect(text).toContain(`"${code}"`);
    }
  });

  test('has no boolean constant, because the generated Java would not compile', () => {
    expect(JSON.stringify(openApiDocument()).match(/.{0,80}"(const":|enum":\[)(true|false)/g)).toBeNull();
  });

  test('requires an API key for every operation', () => {
    expect(openApiDocument().security).toEqual([{ apiKey: [] }]);
  });
});
