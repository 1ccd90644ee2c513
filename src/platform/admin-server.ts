import type { ServerResponse } from 'node:http';
import { settleWithin } from './deadline';
import { createServer, serve, type Listening } from './http-server';
import type { Logger } from './logger';
import type { Metrics } from './metrics';
import { repeat, type Repetition } from './repeat';
import { VERSION } from './version';

const CHECK_TIMEOUT_MS = 2_000;
/** Longer than `CHECK_TIMEOUT_MS`, so that requests in progress are answered before the server closes. */
const CLOSE_TIMEOUT_MS = 3_000;
const WATCH_INTERVAL_MS = 5_000;

/** Checks by name. A failing check rejects with the reason. */
export type Checks = Readonly<Record<string, () => Promise<void>>>;

/** The header with which order-worker asks if an adapter can send orders now. */
export const TRADING_CHECK_HEADER = 'tekil-trading-check';

export interface AdminServerOptions {
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
  readonly metrics: Metrics;
  /** The readiness checks. */
  readonly checks: Checks;
  /** Further ones for a request with `TRADING_CHECK_HEADER`. */
  readonly tradingChecks?: Checks;
  readonly logger: Logger;
}

/**
 * Serves `/healthz` (the process is alive), `/readyz` (200 if all checks pass, otherwise 503 with the failing ones) and
 * `/metrics`. It has its own port, so it isn't published together with the API by accident.
 */
export async function startAdminServer(options: AdminServerOptions): Promise<Listening> {
  const server = createServer({}, undefined, (request, response) => {
    const checks = {
      ...options.checks,
      ...(TRADING_CHECK_HEADER in request.headers ? options.tradingChecks : {}),
    };
    answer(request.url ?? '/', response, { ...options, checks }).catch((error: unknown) => {
      options.logger.error({ err: error }, 'the admin server could not answer a request');
      response.destroy();
    });
  });
  return serve(server, options, CLOSE_TIMEOUT_MS);
}

async function answer(url: string, response: ServerResponse, options: AdminServerOptions): Promise<void> {
  const path = url.replace(/\?.*/, '');
  switch (path) {
    case '/healthz':
      send(response, 200, 'text/plain', 'ok\n');
      return;
    case '/readyz': {
      const failing = await failingChecks(options.checks);
      const ready = Object.keys(failing).length === 0;
      send(
        response,
        ready ? 200 : 503,
        'application/json',
        `${JSON.stringify({ ready, version: VERSION, failing })}\n`,
      );
      return;
    }
    case '/metrics': {
      const { registry } = options.metrics;
      send(response, 200, registry.contentType, await registry.metrics());
      return;
    }
    default:
      send(response, 404, 'text/plain', 'the paths are /healthz, /readyz and /metrics\n');
  }
}

/** Repeats checks, shows their results in the metrics, and logs the reason when one begins to fail. */
export function watchChecks(checks: Checks, metrics: Metrics, logger: Logger): Repetition {
  let before: Record<string, string> = {};
  return repeat(async () => {
    const failing = await failingChecks(checks);
    for (const check of Object.keys(checks)) {
      metrics.checkFailing.set({ check }, check in failing ? 1 : 0);
      if (check in failing && !(check in before))
        logger.warn({ check, reason: failing[check] }, 'a check fails');
    }
    before = failing;
  }, WATCH_INTERVAL_MS);
}

/** Runs all checks and returns the reasons of those that fail. */
async function failingChecks(checks: Checks): Promise<Record<string, string>> {
  const results = await Promise.all(
    Object.entries(checks).map(async ([name, check]) => [name, await failureOf(check)] as const),
  );
  return Object.fromEntries(
    results.flatMap(([name, reason]) => (reason === undefined ? [] : [[name, reason]])),
  );
}

/** Returns the reason if a check fails or takes too long. */
export async function failureOf(check: () => Promise<void>): Promise<string | undefined> {
  const passed = check().then(() => undefined);
  try {
    return await settleWithin(passed, CHECK_TIMEOUT_MS, () => `did not answer within ${CHECK_TIMEOUT_MS} ms`);
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function send(response: ServerResponse, status: number, contentType: string, body: string): void {
  response.writeHead(status, { 'content-type': contentType });
  response.end(body);
}
