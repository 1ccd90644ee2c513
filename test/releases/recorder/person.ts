import type { startProvider } from '../../operators/sign-on';
import { CALLED, PERSON } from '../installations';
import type { RunningRelease } from './running-release';

const MAX_REDIRECTS = 10;
const TIMEOUT_MS = 20_000;

/** Somebody signs on to the console, and names an account. */
export async function storePerson(
  release: RunningRelease,
  provider: Awaited<ReturnType<typeof startProvider>>,
): Promise<void> {
  const { consoleUrl } = release.system;
  await provider.state({
    nextUser: PERSON,
    people: { [PERSON]: { preferred_username: PERSON, groups: ['desk'] } },
  });
  const cookies = new Map<string, string>();
  const send = async (url: URL, request: RequestInit = {}): Promise<Response> => {
    const cookie = [...cookies.values()].join('; ');
    const headers = {
      cookie,
      'x-tekil-console': '1',
      'content-type': 'application/json',
      'idempotency-key': 'name',
    };
    const response = await fetch(url, {
      ...request,
      headers,
      redirect: 'manual',
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (response.status >= 400)
      throw new Error(`${url.pathname} returned ${response.status}: ${await response.text()}`);
    for (const line of response.headers.getSetCookie()) cookies.set(line.split('=')[0]!, line.split(';')[0]!);
    return response;
  };
  let url = new URL('/sign-on', consoleUrl);
  for (let count = 0; count < MAX_REDIRECTS; count += 1) {
    const location = (await send(url)).headers.get('location');
    if (location === null) break;
    url = new URL(location, url);
  }
  const body = JSON.stringify({ displayName: 'Called Ltd', reason: 'a new client' });
  await send(new URL(`/v1/operator/accounts/${CALLED}`, consoleUrl), { method: 'PATCH', body });
  for (const path of [`log?by=${PERSON}`, `api-keys?accountId=${PERSON}`, 'accounts?text=Ltd'])
    await release.record('operator', 'GET', `/v1/operator/${path}`);
}
