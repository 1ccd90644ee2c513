import type { Answer, NoAnswer } from './outcome';
import { RESULT_MEMBERS } from './result-members';

type Members = Readonly<Record<string, unknown>>;

const STATEMENT_ROUTE = /^GET \/v1\/(operator\/)?(days|months)\//;
/** The beginning of a statement as a page or as CSV. A gateway's login page is HTML, too. */
const STATEMENT_TEXT = /^(<!doctype html>\s*<html [^>]*data-tekil="statement"|entry,day,symbol,)/;

/**
 * Tells Tekil's answers from those of a proxy or gateway, which say nothing about the request. It goes by the body: proxies
 * add and remove headers.
 * @param route such as `GET /v1/orders/{clientOrderId}`
 * @throws {Error} if the response was cut off
 */
export async function readAnswer(route: string, response: Response): Promise<Answer | NoAnswer> {
  const { status, headers, url } = response;
  const text = await response.text();
  const retryAfter = headers.get('retry-after');
  if (status === 200 && STATEMENT_ROUTE.test(route) && STATEMENT_TEXT.test(text))
    return { status, retryAfter, replayed: false, body: text };
  const body = parseObject(text);
  if (body !== undefined && (response.ok ? isResult(route, status, body) : isProblem(response, body))) {
    const notes = headers.get('tekil-notes')?.split(' | ') ?? [];
    return { status, retryAfter, notes, replayed: headers.get('idempotency-replayed') === 'true', body };
  }
  const location = headers.get('location');
  const what = location === null ? "but not like Tekil's API" : `a redirect to ${location}`;
  return { cause: new Error(`${url} answered ${status}, ${what}`), retryAfter };
}

function parseObject(text: string): Members | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? (value as Members) : undefined;
  } catch {
    return undefined;
  }
}

function isResult(route: string, status: number, body: Members): boolean {
  const members = RESULT_MEMBERS[`${route} ${status}`];
  if (members !== undefined) return members.every((name) => name in body);
  // A program without types can call a path that this client doesn't know.
  return !Object.keys(RESULT_MEMBERS).some((known) => known.startsWith(`${route} `));
}

function isProblem({ status, redirected, url }: Response, { code, type }: Members): boolean {
  // Tekil's 404 for a gateway's login page is not about the request.
  if (redirected && !new URL(url).pathname.includes('/v1/')) return false;
  return status >= 400 && typeof code === 'string' && type === `/docs/errors#${code.toLowerCase()}`;
}
