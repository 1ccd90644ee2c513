import {
  hashKey,
  keepPreviousData,
  useInfiniteQuery,
  useQuery,
  useQueryClient,
  type QueryClient,
  type QueryKey,
  type UseQueryOptions,
  type UseQueryResult,
} from '@tanstack/react-query';
import { repeatFor, send } from '../../client/connection';
import type { AnyInput, Output, RequestOptions } from '../../client/operations';
import { Outcome } from '../../client/outcome';
import {
  OutcomeUnknownError,
  Tekil,
  type Answered,
  type Method,
  type PathOf,
  type Rest,
} from '../../client/tekil';
import type { TradingDayEnd } from '../../domain/deadlines';
import { reasonInDetail } from '../../domain/outage-detail';
import { recordAnswer, recordDayEnd, recordTime } from './clock';
import { recordNotes } from './notes';
import type { Change } from '../actions/sender';
import type { Schemas } from './schemas';
import { recordSignOn } from '../frame/sign-on';
import { problemText } from '../format/words';

/** An operator should soon see that the console doesn't answer. */
const TIMEOUT_MS = 5_000;
/** Longer than the server's own deadline, so that a silent database can be told from a silent console. */
const SESSION_TIMEOUT_MS = 20_000;
const REFRESH_INTERVAL_MS = 3_000;
/** The server refuses requests with a session that lack this header. */
const HEADERS = { 'x-tekil-console': '1' };
export const CONNECTION = { url: '', headers: HEADERS };

const tekil = new Tekil({ headers: HEADERS, timeoutMs: TIMEOUT_MS });

const DATABASE = 'the database';
const SERVERS: Readonly<Record<string, string>> = {
  DATABASE_UNAVAILABLE: DATABASE,
  TEMPORAL_UNAVAILABLE: 'Temporal',
  GATE_UNAVAILABLE: 'the quote gate',
};

/** A server that the request needed doesn't answer. */
class OutageError extends Error {
  override readonly name = 'OutageError';

  constructor(server: string, problem?: Schemas['Problem']) {
    super(reasonInDetail(problem?.detail) ?? `${server} does not answer`);
  }
}

/** Unlike `Tekil.request`, it gives up as soon as it knows which server is down. The pages ask again by themselves. */
async function read<T>(
  path: string,
  input: AnyInput | undefined,
  { timeoutMs = TIMEOUT_MS, onNotes }: RequestOptions,
): Promise<Answer<T>> {
  const outcome = new Outcome<T>();
  await repeatFor(timeoutMs, async (leftMs) => {
    const answer = await send(CONNECTION, { ...input, method: 'GET', path }, leftMs);
    if ('cause' in answer) return outcome.take(answer);
    const server = answer.status >= 500 ? SERVERS[(answer.body as Schemas['Problem']).code] : undefined;
    if (server !== undefined) throw new OutageError(server, answer.body as Schemas['Problem']);
    onNotes?.(answer.notes ?? []);
    return outcome.take(answer);
  });
  return outcome.result();
}

function notesOf(method: Method, path: string, input: AnyInput | undefined) {
  const origin = {
    request: JSON.stringify([method, path, input]),
    page: method === 'GET' ? window.location.href : undefined,
  };
  return (notes: readonly string[]): void => {
    recordNotes(notes, origin, input?.body);
  };
}

async function get<P extends PathOf<'GET'>>(path: P, ...[input, options]: Rest<'GET', P>) {
  const onNotes = notesOf('GET', path, input);
  // After a click, the browser draws the page first.
  await new Promise((resolve) => setTimeout(resolve));
  const answer = await read<Output<'GET', P>>(path, input, { ...options, onNotes });
  recordAnswer();
  return answer;
}

function changes<M extends Method>(method: M) {
  return <P extends PathOf<M>>(path: P, ...[input, options]: Rest<M, P>): Change<Output<M, P>> => ({
    message: { ...(input as AnyInput), method, path },
    timeoutMs: TIMEOUT_MS,
    ...options,
    onNotes: notesOf(method, path, input),
  });
}

/** The events of all orders as they happen. */
export function allEvents(signal: AbortSignal): AsyncIterable<Schemas['StreamedEvent']> {
  return tekil.events({ allAccounts: true, signal });
}

/** The operations of the operators' API. `POST` and `PATCH` only describe a change, which its action sends. */
export const api = { GET: get, POST: changes('POST'), PATCH: changes('PATCH') };

export type Answer<T> = Answered<'data', T>;

/** The API has refused a request. The message is meant for people. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly problem: Schemas['Problem'];

  constructor(problem: Schemas['Problem']) {
    super(problemText(problem));
    this.problem = problem;
  }
}

export function isSignedOut(error: unknown): boolean {
  return error instanceof ApiError && error.problem.code === 'UNAUTHENTICATED';
}

/** What went wrong, for people. */
export function messageOf(error: unknown): string {
  if (error instanceof OutcomeUnknownError)
    return reasonInDetail(error.cause) ?? 'there was no answer in time';
  return error instanceof Error ? error.message : String(error);
}

/** True if nobody knows whether a request had an effect. */
export function isUnanswered(error: unknown): boolean {
  return error instanceof OutcomeUnknownError || error instanceof OutageError;
}

/** @throws {ApiError} */
export async function dataOf<T>(answer: Promise<Answer<T>>): Promise<T> {
  const { data, refusal } = await answer;
  if (refusal !== undefined) throw new ApiError(refusal);
  return data;
}

/** What is known of an answer. Show it with `Data` or `useAwaited`. */
export interface Reading<T> {
  readonly data: T | undefined;
  readonly error: Error | null;
  /** True if the data answers an earlier filter. */
  readonly isOutdated?: boolean;
}

/** A query without data forgets its error whenever it asks again. */
const lastErrors = new WeakMap<object, Error>();

/** Remembers why a query has failed, and asks about the session if it may have ended or a server may be down. */
export function recordFailure(client: QueryClient, query: object, error: Error): void {
  lastErrors.set(query, error);
  const { status } = client.getQueryState(SESSION_KEY) ?? {};
  if ((isSignedOut(error) || isUnanswered(error)) && status === 'success')
    void client.invalidateQueries({ queryKey: SESSION_KEY }, { cancelRefetch: false });
}

function useReading<T>(
  key: QueryKey,
  { data, error, isPlaceholderData }: Pick<UseQueryResult<T>, 'data' | 'error' | 'isPlaceholderData'>,
): Reading<T> {
  const client = useQueryClient();
  if (data !== undefined && !isPlaceholderData) return { data, error };
  const last = error ?? lastErrors.get(client.getQueryCache().get(hashKey(key)) ?? {});
  return last === undefined
    ? { data, error, isOutdated: isPlaceholderData }
    : { data: undefined, error: last };
}

/** Reads anything, e.g. what takes several requests. While a server is down, it asks again soon, because a page may wait for it. */
export function useRead<T>({
  refetchInterval: intervalMs = REFRESH_INTERVAL_MS,
  ...options
}: Omit<UseQueryOptions<T>, 'refetchInterval'> & { readonly refetchInterval?: number }): Reading<T> {
  const query = useQuery({
    ...options,
    refetchInterval: ({ state }) =>
      isUnanswered(state.error) ? Math.min(intervalMs, REFRESH_INTERVAL_MS) : intervalMs,
  });
  return useReading(options.queryKey, query);
}

interface LiveOptions {
  readonly refetchInterval?: number;
  /** `keepPreviousData` for a list whose filter changes while somebody types. */
  readonly placeholderData?: typeof keepPreviousData;
}

/** Reads data and keeps it current while the page is visible. */
export function useLive<T>(
  key: readonly unknown[],
  request: () => Promise<Answer<T>>,
  options: LiveOptions = {},
): Reading<T> {
  return useRead({ queryKey: key, queryFn: () => dataOf(request()), ...options });
}

/** How many pages of a list are read at most. */
const MAX_PAGES = 500;

/** Reads a list to its end. @throws if it is too long, because a page would take its beginning for the whole */
export async function readAll<P extends Page, Row>(
  readPage: ReadPage<P>,
  rowsOf: (page: P) => readonly Row[],
  maxPages = MAX_PAGES,
): Promise<readonly Row[]> {
  const rows: Row[] = [];
  let cursor: string | null = '';
  for (let page = 0; page < maxPages && cursor !== null; page += 1) {
    const answer: P = await dataOf(readPage({ limit: PAGE_SIZE, ...(cursor === '' ? {} : { cursor }) }));
    rows.push(...rowsOf(answer));
    cursor = answer.nextCursor ?? null;
  }
  if (cursor !== null)
    throw new Error(`this list has more than ${rows.length} rows; read it through the API`);
  return rows;
}

interface Page {
  readonly nextCursor?: string | null;
}

type ReadPage<P> = (page: { readonly limit: number; readonly cursor?: string }) => Promise<Answer<P>>;

export const PAGE_SIZE = 200;
/** Valuing an account takes a millisecond or two. */
export const VALUED_PAGE_SIZE = 50;

/** A list that is read page by page, as far as somebody scrolls. */
export function usePages<P extends Page, Row>(
  key: readonly unknown[],
  readPage: ReadPage<P>,
  rowsOf: (page: P) => readonly Row[],
): Reading<readonly Row[]> & {
  readonly paging: {
    readonly hasMore: boolean;
    readonly onEnd: () => void;
    readonly readRows: () => Promise<readonly Row[]>;
  };
} {
  const query = useInfiniteQuery({
    queryKey: key,
    queryFn: ({ pageParam }) =>
      dataOf(readPage({ limit: PAGE_SIZE, ...(pageParam === '' ? {} : { cursor: pageParam }) })),
    initialPageParam: '',
    getNextPageParam: ({ nextCursor }: P) => nextCursor,
    // A long list is read again as a whole, so it is read less often.
    refetchInterval: ({ state }) => REFRESH_INTERVAL_MS * Math.max(1, state.data?.pages.length ?? 1),
    placeholderData: keepPreviousData,
  });
  const reading = useReading(key, query);
  return {
    ...reading,
    data: reading.data?.pages.flatMap(rowsOf),
    paging: {
      hasMore: query.hasNextPage,
      onEnd: () => {
        if (query.hasNextPage && !query.isFetching) void query.fetchNextPage();
      },
      readRows: () => readAll(readPage, rowsOf, Infinity),
    },
  };
}

/** Returns a function that reads everything on the page again, because something was changed. */
export function useRefresh(): () => Promise<void> {
  const client = useQueryClient();
  return () => client.invalidateQueries();
}

export interface Session {
  readonly keyId: string;
  readonly permissions: readonly string[];
  readonly mayMoveMoney: boolean;
  /** Undefined after signing in with a key. */
  readonly person?: { readonly name: string; readonly areFundsSuspended: boolean };
  readonly tradingDayEnd: TradingDayEnd;
  /** RFC 3339. */
  readonly endsAt?: string;
  readonly temporalUiUrl?: string;
  readonly temporalNamespace: string;
  readonly firmName?: string;
}

/** Reads, begins, renews or ends the session. Only the console has this path, so it isn't in the API's description. */
export async function callSession(method: 'GET' | 'POST' | 'DELETE', key?: string): Promise<Session> {
  const response = await fetch('/v1/operator/session', {
    method,
    headers: { ...HEADERS, ...(key === undefined ? {} : { authorization: `Bearer ${key}` }) },
    signal: AbortSignal.timeout(SESSION_TIMEOUT_MS),
  }).catch(() => undefined);
  const body: unknown = await response?.json().catch(() => undefined);
  if (response === undefined || body === undefined) throw new OutageError('the console');
  recordSignOn(response);
  if (!response.ok) throw sessionError(body as Schemas['Problem']);
  recordTime(response);
  const session = body as Session;
  recordDayEnd(session.tradingDayEnd);
  return session;
}

/** A session needs nothing but the database, so that is what takes too long. */
function sessionError(problem: Schemas['Problem']): Error {
  const isDown = ['DATABASE_UNAVAILABLE', 'DEADLINE_EXCEEDED'].includes(problem.code);
  return isDown ? new OutageError(DATABASE, problem) : new ApiError(problem);
}

export const SESSION_KEY = ['session'] as const;

/** The session of this browser. */
export function useSession(): Session | undefined {
  return useQueryClient().getQueryData<Session>(SESSION_KEY);
}

/** False for a key that may only read. */
export function useMayAct(): boolean {
  return useSession()?.permissions.includes('operate') === true;
}

/** True for a key with `--funds`, which can also create clients' keys and define instruments. */
export function useMayMoveMoney(): boolean {
  return useSession()?.mayMoveMoney === true;
}
