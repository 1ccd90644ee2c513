import type { Express, Request, Response } from 'express';
import {
  allPositionsQuery,
  allProfitsQuery,
  operatorLogQuery,
  positionFillQuery,
} from '../../contracts/operator-views';
import { checkProcesses } from '../../db/operators/processes';
import { listInstruments } from '../../db/trading/instruments';
import { listActions } from '../../db/audit-log';
import { checkVenues, findSlowAnswerMs, listMinutes, listTasks } from '../../db/operators/overview';
import { checkRecovery } from '../../db/operators/recovery-runs';
import { listAccounts } from '../../db/orders/open-orders';
import { listFills, listSources } from '../../db/positions/fill-list';
import {
  findPosition,
  listAllPositions,
  listPositionChanges,
  type PositionKey,
} from '../../db/positions/positions';
import { listPeriodProfits } from '../../db/positions/profits';
import { ACCOUNT_ID, SYMBOL } from '../../domain/order';
import type { OperatorDeps } from '../dependencies';
import { decodeCursor, pageOf } from '../paging';
import { parseQuery, refuseQuery } from '../parse-request';
import { onlyMethods, ProblemError, sendJson } from '../responses';
import { sendFills } from '../positions/fill-routes';

const SHOWN_ROWS = 200;

/** Adds the routes that show operators the whole system. The scope of the key was checked before. */
export function addOperatorViewRoutes(app: Express, deps: OperatorDeps): void {
  const { pool } = deps;
  const get = (path: string, handle: (request: Request, response: Response) => Promise<void>): void => {
    app.route(`/v1/operator/${path}`).get(handle).all(onlyMethods('GET', 'HEAD'));
  };
  get('overview', async (request, response) => {
    refuseQuery(request);
    const [tasks, minutes, slowAnswerMs, recovery, venues, processes, checks] = await Promise.all([
      listTasks(pool),
      listMinutes(pool),
      findSlowAnswerMs(pool),
      checkRecovery(pool),
      checkVenues(pool),
      checkProcesses(pool),
      deps.checkSystem(),
    ]);
    sendJson(response, 200, {
      tasks,
      checks: [recovery, ...checks, venues, processes],
      minutes,
      slowAnswerMs,
    });
  });
  get('log', async (request, response) => {
    const { cursor, limit } = parseQuery(operatorLogQuery, request);
    const place = cursor === undefined ? {} : { before: decodeCursor(cursor, /^\d{4}-[\d:T.-]{16,22}Z$/) };
    const { items, nextCursor } = pageOf(await listActions(pool, limit + 1, place), limit, ({ at }) => at);
    sendJson(response, 200, { entries: items, nextCursor });
  });
  get('positions', (request, response) => listPositions(deps, request, response));
  get('positions/:accountId/:symbol', (request, response) => showPosition(deps, request, response));
  get('positions/:accountId/:symbol/fills', async (request, response) => {
    const filter = parseQuery(positionFillQuery, request);
    await sendFills(pool, { ...filter, ...positionKeyOf(request) }, response);
  });
  get('profits', (request, response) => listProfits(deps, request, response));
  get('accounts', async (request, response) => {
    refuseQuery(request);
    sendJson(response, 200, { accounts: await listAccounts(pool) });
  });
  get('sources', async (request, response) => {
    refuseQuery(request);
    sendJson(response, 200, { sources: await listSources(pool) });
  });
  get('instruments', async (request, response) => {
    refuseQuery(request);
    sendJson(response, 200, { instruments: await listInstruments(pool) });
  });
}

async function listPositions({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { accountId, cursor, limit } = parseQuery(allPositionsQuery, request);
  const rows = await listAllPositions(pool, { accountId, ...placeOf(cursor), limit: limit + 1 });
  const { items, nextCursor } = pageOf(rows, limit, placeText);
  sendJson(response, 200, { positions: items, nextCursor });
}

async function listProfits({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { cursor, limit, ...filter } = parseQuery(allProfitsQuery, request);
  const rows = await listPeriodProfits(pool, { ...filter, ...placeOf(cursor), limit: limit + 1 });
  const { items, nextCursor } = pageOf(rows, limit, placeText);
  sendJson(response, 200, { profits: items, nextCursor });
}

/** The place in a list that is ordered by account and symbol. */
function placeText({ accountId, symbol }: PositionKey): string {
  return `${accountId} ${symbol}`;
}

function placeOf(cursor: string | undefined): {
  readonly afterAccount?: string;
  readonly afterSymbol?: string;
} {
  if (cursor === undefined) return {};
  const [afterAccount = '', afterSymbol = ''] = decodeCursor(cursor, /^[\w-]{1,64} \S{1,32}$/).split(' ');
  return { afterAccount, afterSymbol };
}

/** @throws {ProblemError} if the path can't be that of a position */
function positionKeyOf({ params }: Request): PositionKey {
  const key = { accountId: String(params['accountId']), symbol: String(params['symbol']) };
  if (ACCOUNT_ID.test(key.accountId) && SYMBOL.test(key.symbol)) return key;
  throw positionNotFound();
}

function positionNotFound(): ProblemError {
  return new ProblemError('POSITION_NOT_FOUND', 'the account has never traded this symbol');
}

async function showPosition({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const key = positionKeyOf(request);
  const position = await findPosition(pool, key);
  if (position === undefined) throw positionNotFound();
  const [changes, fills] = await Promise.all([
    listPositionChanges(pool, key, { limit: SHOWN_ROWS }),
    listFills(pool, { ...key, limit: SHOWN_ROWS }),
  ]);
  sendJson(response, 200, { position, changes, fills });
}
