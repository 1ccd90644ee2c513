import {
  instrumentListBody,
  operatorLogBody,
  operatorLogQuery,
  overviewBody,
  sourceListBody,
} from '../../contracts/operator-views';
import { lightListBody } from '../../contracts/system-state';
import { listActions } from '../../db/audit-log';
import { listMarginWarnings } from '../../db/margin/accounts';
import { readTradingStates } from '../../db/operators/lights';
import { checkVenues, listTasks, readLastHour } from '../../db/operators/overview';
import { checkProcesses } from '../../db/operators/processes';
import { checkRecovery } from '../../db/recovery/recovery-runs';
import { listSources } from '../../db/positions/fill-list';
import { listInstrumentsWithTerms } from '../../db/trading/instruments';
import { lightsOf } from '../../domain/lights';
import type { NamedResult } from '../../platform/check-result';
import type { OperatorDeps } from '../dependencies';
import { operation } from '../operation';
import { decodeCursor, pageOf } from '../paging';

export const OPERATOR_VIEW_OPERATIONS = {
  getOverview: operation({
    route: 'GET /v1/operator/overview',
    permission: 'observe',
    summary: 'What needs attention, the state of the system, and the last hour',
    answer: { schema: overviewBody },
    async handle(deps) {
      const { pool } = deps;
      const [tasks, lastHour, results, margin] = await Promise.all([
        listTasks(pool),
        readLastHour(pool),
        runChecks(deps),
        listMarginWarnings(pool),
      ]);
      return {
        tasks,
        checks: results.map(({ name, state, detail }) => ({ name, isGood: state === 'ok', detail })),
        ...lastHour,
        ...(margin === undefined ? {} : { margin }),
      };
    },
  }),
  listLights: operation({
    route: 'GET /v1/operator/lights',
    permission: 'observe',
    summary: "The lights of the console's header, as `tekil status` prints them",
    answer: { schema: lightListBody },
    async handle(deps) {
      const checks = await runChecks(deps);
      // Only now, so that a halt during the checks is shown.
      return { lights: lightsOf(checks, await readTradingStates(deps.pool)) };
    },
  }),
  listSources: operation({
    route: 'GET /v1/operator/sources',
    permission: 'observe',
    summary: 'List the sources that have reported fills',
    answer: { schema: sourceListBody },
    handle: async ({ pool }) => ({ sources: await listSources(pool) }),
  }),
  listInstruments: operation({
    route: 'GET /v1/operator/instruments',
    permission: 'observe',
    summary: 'List the instruments with their tick sizes and currencies',
    answer: { schema: instrumentListBody },
    handle: async ({ pool }) => ({ instruments: await listInstrumentsWithTerms(pool) }),
  }),
  listOperatorLog: operation({
    route: 'GET /v1/operator/log',
    permission: 'observe',
    summary: 'What operators have done, newest first',
    query: operatorLogQuery,
    answer: { schema: operatorLogBody },
    async handle({ pool }, { query: { cursor, limit, ...filter } }) {
      const place =
        cursor === undefined ? [] : decodeCursor(cursor, /^\d{4}-[\d:T.-]{16,22}Z( \d{1,9})?$/).split(' ');
      const [before, listed] = [place[0], Number(place[1] ?? 0)];
      const rows = await listActions(pool, limit + 1, { ...filter, before, listed });
      const { items, nextCursor } = pageOf(rows, limit, ({ at }) => {
        if (rows[limit]?.at !== at) return at;
        const here = rows.slice(0, limit).filter((row) => row.at === at).length;
        return `${at} ${here + (at === before ? listed : 0)}`;
      });
      return { entries: items, nextCursor };
    },
  }),
};

async function runChecks({ pool, checkSystem }: OperatorDeps): Promise<NamedResult[]> {
  const [recovery, checks, venues, processes] = await Promise.all([
    checkRecovery(pool),
    checkSystem(),
    checkVenues(pool),
    checkProcesses(pool),
  ]);
  return [
    { name: 'recovery', ...recovery },
    ...checks,
    { name: 'venues', ...venues },
    { name: 'processes', ...processes },
  ];
}
