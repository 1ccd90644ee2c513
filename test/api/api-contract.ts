import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { provide } from '../../src/dev/programs/program';
import type { ApiKeyScope } from '../../src/domain/api-key-scopes';
import { packageRoot } from '../../src/platform/package-root';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { schemathesis } from '../support/programs/schemathesis';

/** It only ends a run that hangs. */
const TIMEOUT_MS = 900_000;
const DOCUMENT = join(packageRoot(), 'docs', 'openapi.json');
/** Everything that a client can rely on: status, content type, headers and body are as documented, and there is no 500. */
const CHECKS = [
  'not_a_server_error',
  'status_code_conformance',
  'content_type_conformance',
  'response_headers_conformance',
  'response_schema_conformance',
];

/** The paths that a key of each kind is for. The answers of event streams never end; `orders/event-streams.db` tests them. */
const PATHS = {
  trade: /^\/v1\/(?!operator\/|(money\/)?events$|quote-stream$)/,
  operator: /^\/v1\/operator\/(?!(money\/)?events$)/,
} satisfies Partial<Record<ApiKeyScope, RegExp>>;

/** Runs Schemathesis. Returns undefined if it succeeds, otherwise what it printed. */
async function outputOfFailure(args: readonly string[], cwd: string): Promise<string | undefined> {
  const modules = await provide(schemathesis);
  const env = { ...process.env, PYTHONPATH: modules };
  try {
    await promisify(execFile)('python3', [join(modules, 'bin', 'schemathesis'), ...args], {
      cwd,
      env,
      timeout: TIMEOUT_MS,
      maxBuffer: 100_000_000,
    });
    return undefined;
  } catch (error) {
    return (error as { readonly stdout: string }).stdout;
  }
}

/**
 * Sends generated requests to every operation, and checks the answers against the OpenAPI document.
 * @param examples for each operation and each way to generate requests
 */
export function testGeneratedRequests(examples: number): void {
  describe('generated requests', () => {
    let api: HttpApi;
    const folder = mkdtempSync(join(tmpdir(), 'tekil-contract-'));
    beforeAll(async () => {
      // Nobody publishes the decisions about money, so their answers stay pending.
      api = await startHttpApi({ answerDeadlineMs: 500 });
    });
    afterAll(async () => {
      await api.stop();
      rmSync(folder, { recursive: true });
    });

    const runWith = async (scope: keyof typeof PATHS): Promise<unknown> => {
      const { key } = await api.client('acme', scope, { mayMoveMoney: scope === 'operator' });
      const report = join(folder, `${scope}.json`);
      const options = {
        url: `http://127.0.0.1:${api.port}`,
        header: `Authorization: Bearer ${key}`,
        checks: CHECKS.join(','),
        phases: 'examples,fuzzing',
        seed: '1',
        'max-examples': String(examples),
        'include-path-regex': PATHS[scope].source,
        'generation-database': 'none',
        'report-json-path': report,
      };
      const words = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
      const output = await outputOfFailure(['run', DOCUMENT, '--no-color', ...words], folder);
      expect(output).toBeUndefined();
      return JSON.parse(readFileSync(report, 'utf8'));
    };

    test(
      'reach every operation and get only documented answers',
      async () => {
        const { paths } = JSON.parse(readFileSync(DOCUMENT, 'utf8')) as {
          readonly paths: Readonly<Record<string, object>>;
        };
        const operationsOf = (scope: keyof typeof PATHS): number =>
          Object.entries(paths)
            .filter(([path]) => PATHS[scope].test(path))
            .flatMap(([, methods]) => Object.keys(methods)).length;
        const reports = await Promise.all([runWith('trade'), runWith('operator')]);
        expect(reports).toMatchObject([
          { operations: { tested: operationsOf('trade'), errored: 0 } },
          { operations: { tested: operationsOf('operator'), errored: 0 } },
        ]);
      },
      TIMEOUT_MS,
    );
  });
}
