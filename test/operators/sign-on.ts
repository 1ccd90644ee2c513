import { createServer } from 'node:http';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { loadConfig } from '../../src/config/config';
import { signOnSettingsOf } from '../../src/config/sign-on';
import { createConsole } from '../../src/http/console';
import { SignOn } from '../../src/http/operators/sign-on';
import { serve } from '../../src/platform/http-server';
import { packageRoot } from '../../src/platform/package-root';
import type { HttpApi } from '../support/http-api';
import { startService } from '../support/service-process';
import type { ProviderState } from './provider-process';

export const CLIENT_SECRET = 'secret-of-the-console';

export const signOnEnvironment = (issuer: string, port: number) => ({
  CONSOLE_URL: `http://127.0.0.1:${port}`,
  OIDC_ISSUER: issuer,
  OIDC_CLIENT_ID: 'tekil',
  OIDC_CLIENT_SECRET: CLIENT_SECRET,
  OIDC_OBSERVER_GROUPS: 'audit',
  OIDC_OPERATOR_GROUPS: 'desk, /desk',
  OIDC_FUNDS_GROUPS: 'treasury',
});

/** Starts a provider for the console at a port. It is on `localhost`, which is another site than 127.0.0.1. */
export async function startProvider(port: number) {
  const service = await startService('test/operators/provider-process.ts', {
    CALLBACK: `http://127.0.0.1:${port}/sign-on/callback`,
    SECRET: CLIENT_SECRET,
  });
  const issuer = `http://localhost:${service.adminPort}`;
  return {
    env: signOnEnvironment(issuer, port),
    async state(change: Partial<ProviderState> = {}): Promise<ProviderState> {
      const response = await fetch(`${issuer}/state`, { method: 'POST', body: JSON.stringify(change) });
      return (await response.json()) as ProviderState;
    },
    stop: () => service.stop(),
  };
}

/** Serves a console in this process. By default it waits patiently for the provider. */
export function serveConsole(
  { deps }: HttpApi,
  env: NodeJS.ProcessEnv,
  port = 0,
  limits: { readonly checkWaitMs?: number } = { checkWaitMs: 25_000 },
) {
  const servers = {
    DATABASE_URL: 'postgres://unused',
    TEMPORAL_ADDRESS: 'unused:0',
    KAFKA_BROKERS: 'unused:0',
  };
  const settings = signOnSettingsOf(loadConfig({ ...servers, ...env }))!;
  const app = createConsole({
    ...deps,
    signOn: new SignOn({ ...deps, ...limits, settings }),
    pages: join(packageRoot(), 'dist', 'console'),
    temporalUiUrl: undefined,
    temporalNamespace: 'default',
  });
  // Browsers keep unused connections open, so closing doesn't wait for any.
  return serve(createServer(app), { host: '127.0.0.1', port }, 0);
}

/** Fills in the provider's form, and waits until the browser is back. */
export async function logIn(page: Page, user: string): Promise<void> {
  await page.getByLabel('User').fill(user);
  await page.keyboard.press('Enter');
  await page.waitForURL(({ hostname }) => hostname === '127.0.0.1');
}

export async function haltTrading(page: Page): Promise<void> {
  const dialog = page.getByRole('dialog');
  await page.getByRole('button', { name: 'Halt trading' }).click();
  await dialog.getByLabel(/^Reason/).fill('bad prices');
  await dialog.locator('[type=submit]').click();
  await dialog.getByRole('alert').getByText('Halt?').waitFor();
  await dialog.locator('[type=submit]').click();
  await dialog.waitFor({ state: 'hidden' });
}

/** Lets time pass for all sessions. */
export async function passTime({ pool }: HttpApi, interval: string): Promise<void> {
  await pool.query(
    `update person_sessions
     set confirmed_at = confirmed_at - $1::interval, asked_at = asked_at - $1::interval, ends_at = ends_at - $1::interval`,
    [interval],
  );
}
