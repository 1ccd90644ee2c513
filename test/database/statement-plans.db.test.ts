// runs: system
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';
import { findPublicationState } from '../../src/db/books';
import { acceptClose } from '../../src/db/closes/accept-close';
import { advanceClose } from '../../src/db/closes/advance-close';
import { takeDueCloses } from '../../src/db/closes/closes';
import { findDueWork } from '../../src/db/due-work';
import { applyAcknowledgements } from '../../src/db/executions/acknowledgements';
import { recordHeartbeat } from '../../src/db/executions/booking-heartbeats';
import { applyCancelConfirmations } from '../../src/db/executions/cancel-confirmations';
import { applyMoveConfirmations, CONFIRM_MOVES } from '../../src/db/executions/move-confirmations';
import { bookPlainReports } from '../../src/db/executions/plain-reports';
import { findLoadSigns } from '../../src/db/load';
import { takeDueSlices } from '../../src/db/order-groups/slice-turns';
import { findLateOrders } from '../../src/db/orders/late-orders';
import { BookingQueue } from '../../src/db/executions/booking-queue';
import { findAlreadyHandled } from '../../src/db/executions/dedup';
import { findCopiedMovements } from '../../src/db/executions/copies';
import { bookMovements } from '../../src/db/executions/movements';
import { findAccountSnapshot } from '../../src/db/margin/account-snapshot';
import { findMargin, findOrderCost } from '../../src/db/margin/accounts';
import { checkAftermath } from '../../src/db/margin/aftermath';
import { findCloseOutPrice } from '../../src/db/margin/close-out-price';
import { postEntries } from '../../src/db/money/entries';
import { numberMoneyEntries } from '../../src/db/money/money-events';
import { createApiKey, findClient, findKeyHolder } from '../../src/db/operators/api-keys';
import { findSession } from '../../src/db/operators/console-sessions';
import { storeCheckAnswers } from '../../src/db/order-checks/answers';
import { listCheckedOrders } from '../../src/db/order-checks/checked-orders';
import { takeCheckTurn } from '../../src/db/order-checks/turn';
import { acceptGroup } from '../../src/db/order-groups/accept-group';
import { advanceDueGroup } from '../../src/db/order-groups/advance-group';
import { recordPublications } from '../../src/db/orders/order-steps';
import { claimCommands, markPublished } from '../../src/db/orders/outbox';
import { areGroupsBehind, endHandOvers, forgetSettled, takeHandOvers } from '../../src/db/hand-overs';
import { checkProtection } from '../../src/db/order-groups/protection';
import { isStopUnfunded } from '../../src/db/order-groups/unfunded';
import { wakeByCorrections } from '../../src/db/order-groups/share-wakes';
import {
  forgetShownChanges,
  listTrailingSymbols,
  takeDueGroups,
  takeUnshownGroups,
  wakeByFunds,
  wakeByPositions,
} from '../../src/db/order-groups/wakes';
import { recordCancels, repeatEarlyCancels } from '../../src/db/orders/cancels';
import { listExpiredOrders } from '../../src/db/orders/expired-orders';
import { DuplicateLog } from '../../src/db/orders/duplicates';
import { listAccountsWithNews, numberEvents, publishNextEvents } from '../../src/db/orders/event-stream';
import { countUnfinished } from '../../src/db/orders/failing-runs';
import { takeMassCancels } from '../../src/db/orders/mass-cancels';
import { findOrder } from '../../src/db/orders/orders';
import { findResumableOrder } from '../../src/db/orders/resumable-orders';
import { requireWritable } from '../../src/db/pool';
import { listLaterChanges } from '../../src/db/positions/fees-in-kind';
import { findPosition } from '../../src/db/positions/positions';
import { readOffsetsOf } from '../../src/db/recovery/read-offsets';
import { inTransaction } from '../../src/db/transaction';
import { claimTurn } from '../../src/db/turns';
import { addVenueQuantity } from '../../src/db/positions/venue-positions';
import { listTroubled } from '../../src/db/valuation/dangers';
import { listValuedSymbols } from '../../src/db/valuation/prices';
import { findSourceVenues } from '../../src/db/venues/venue-sources';
import { listVenueNames, recordVenueHealth } from '../../src/db/venues/venues';
import { hashExecution } from '../../src/domain/content-hash';
import { fixedPoint } from '../../src/domain/decimal';
import { silentLogger } from '../../src/platform/logger';
import { packageRoot } from '../../src/platform/package-root';
import { awaitedWork } from '../../src/services/tasks/start-task';
import { Market } from '../margin/market';
import { aFee } from '../money/movements';
import {
  anAcceptedOrder,
  anExecutionOf,
  anOrderCommand,
  applyTo,
  DEADLINE_RULES,
  keyOf,
} from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

interface PlanNode {
  readonly 'Node Type': string;
  readonly 'Relation Name'?: string;
  readonly 'Index Name'?: string;
  readonly 'Index Cond'?: string;
  readonly Filter?: string;
  readonly Plans?: readonly PlanNode[];
}

/** The statements of the hot paths are exactly those that have a name, because only they are prepared. */
const SOURCES = join(packageRoot(), 'src', 'db');
const NAMES = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .flatMap((file) => [...readFileSync(join(SOURCES, file), 'utf8').matchAll(/\bname: '([a-z-]+)',\s+text/g)])
  .map(([, name]) => name!)
  .toSorted();

/** These have a row for each venue or source, and don't grow with trading. */
const READ_WHOLE = / on (venues|venue_sources|venue_checks|booking_heartbeats)(_pkey)?$/;

/** What the statements of background tasks read whole on purpose: open work, small tables, or the last entry of an index. */
const SWEPT: Readonly<Record<string, RegExp>> = {
  'count-unfinished-repairs': / on order_repairs(_unfinished_idx)?$/,
  'find-copied-movements': /^Index Only Scan on movements$/,
  'find-late-orders': / on waiting_executions\w*$/,
  'find-load-signs': / on waiting_executions\w*$/,
  'find-publication-state': /^Index Scan on order_events$| on recoveries$/,
  'find-unknown-accounts': / on lost_actions$/,
  'find-unsettled-close': /^Index Only Scan on position_closes$| on position_closes_unsettled$/,
  'list-aftermath-changes': /^Index Scan on close_out_watches$/,
  'list-early-cancels': / on early_cancels(_pkey)?$/,
  'list-shrunk-positions': / on (order_groups_live|open_brackets)$/,
  'list-trailing-symbols': / on order_groups_live$/,
  'list-valued-symbols':
    / on (instrument\w+|commission_schedules|plan_commissions)$|^Index.* on (balances|trading_rules)$/,
  'lock-event-publication': / on event_publication$/,
  'record-published-events': / on event_publication$/,
  'number-money-entries': /^Index Only Scan on money_entries$| on money_entries_unnumbered$/,
  'read-protected-positions': / on (open_brackets|position_adjustments_splits|adjustments)$/,
  'record-heartbeat': / on waiting_executions$/,
  'take-due-close-outs': / on (margin_levels_\w+|close_out_claims(_pkey)?)$/,
  'wake-by-funds': / on (order_groups_live|group_wakes(_plans)?)$/,
  'wake-by-positions':
    /^Index Only Scan on orders$| on (order_groups_live|position_closes_unsettled|position_adjustments_splits|adjustments|instrument_terms)$/,
};

describe('no statement of a hot path scans a table:', () => {
  let database: TestDatabase;
  const texts = new Map<string, string>();
  beforeAll(async () => {
    database = await createTestDatabase();
    // What the server learns about small tables in the background would change the plans.
    await database.pool.query(`
      do $$ declare "table" regclass; begin
        for "table" in select oid from pg_class where relkind = 'r' and relnamespace = 'public'::regnamespace loop
          execute format('alter table %s set (autovacuum_enabled = false)', "table");
        end loop;
      end $$`);
    const query = jest.spyOn(Client.prototype, 'query');
    await runCloses();
    await runHotPaths();
    await runGroup();
    await runChecks();
    await runIdleSecond();
    for (const [statement] of query.mock.calls as unknown as [string | { name?: string; text: string }][]) {
      if (typeof statement === 'object' && statement.name !== undefined)
        texts.set(statement.name, statement.text);
    }
    query.mockRestore();
    // With only a few open orders or instruments, reading all of them would be the fastest plan.
    await database.pool.query(`
      insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force,
                          status, accepted_at)
      select 'a' || n % 100, 'o' || n, sha256(n::text::bytea), 'EURUSD', 'buy', 'market', 1, 'day', 'PENDING_NEW', now()
      from generate_series(1, 20000) n`);
    await database.pool.query(`
      insert into instrument_terms (symbol, base_currency, quote_currency, multiplier, settlement, money_decimals)
      select 'S' || n, 'S', 'USD', 1, 'full', 2 from generate_series(1, 20000) n`);
    await database.pool.query('analyze orders, instrument_terms');
  });
  afterAll(async () => {
    await database.drop();
  });

  const runIdleSecond = async (): Promise<void> => {
    const { pool } = database;
    await findDueWork(pool, awaitedWork('order-api'));
    await claimTurn(pool, 'protection', 1);
    await findPublicationState(pool);
    await wakeByPositions(pool);
    await checkProtection(pool, 1);
    await wakeByCorrections(pool);
    await wakeByFunds(pool);
    await checkAftermath(pool, 1);
    await listTrailingSymbols(pool);
    await repeatEarlyCancels(pool);
    await countUnfinished(pool);
    await recordHeartbeat(pool, 'main');
    await takeDueCloses(pool, 1);
    await takeHandOvers(pool, 'ends', 1, DEADLINE_RULES);
  };

  const runChecks = async (): Promise<void> => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool);
    await applyTo(pool, order, anExecutionOf(order, 'NEW'));
    const checked = { venue: 'main', perMinute: 60, intervalMs: 0 };
    await listCheckedOrders(pool, checked);
    await pool.query(`update venue_checks set spent_until = 'epoch'`);
    const [check] = (await takeCheckTurn(pool, checked)).checks;
    await storeCheckAnswers(pool, [{ ...check!, source: 'TEST', type: 'CHECKED', orderStatus: 'LIVE' }]);
    await takeCheckTurn(pool, checked);
    await readOffsetsOf(pool, 'complete').pass(
      { clusterId: 'c', topic: 't' },
      { partition: 0, from: 0, end: 1 },
    );
  };

  const runHotPaths = async (): Promise<void> => {
    const { pool } = database;
    const order = await anAcceptedOrder(pool);
    const { key } = await createApiKey(pool, order.request.accountId);
    await findKeyHolder(pool, key);
    await findClient(pool, 'acme');
    await findSession(pool, Buffer.alloc(32));
    await anAcceptedOrder(pool, order.request);
    await findOrder(pool, order.request);
    const acknowledgement = hashExecution(anExecutionOf(order, 'NEW'));
    await applyAcknowledgements(pool, [acknowledgement]);
    await findAlreadyHandled(pool, [acknowledgement]);
    await applyCancelConfirmations(pool, [
      hashExecution(anExecutionOf(order, 'CANCELLED', { cumulativeQuantity: '0' })),
    ]);
    const move = hashExecution(anExecutionOf(order, 'REPLACED', { attempt: 1 }));
    await applyMoveConfirmations(pool, [move]);
    await bookPlainReports(pool, CONFIRM_MOVES, [move], () => ({ reports: {} }));
    await findLateOrders(pool, 1);
    await pool.query('update orders set commission = $1', [
      { perUnit: '1', percent: '0', minimum: '0', multiplier: '1', currency: 'USD', decimals: 2 },
    ]);
    const fills = Array.from({ length: 300 }, () => anExecutionOf(order, 'FILL', { quantity: '0.01' }));
    const bookings = new BookingQueue(pool);
    await Promise.all(
      [fills.slice(2), fills.slice(0, 1), fills.slice(1, 2)].map((executions) =>
        bookings.apply({ ...keyOf(order), executions }),
      ),
    );
    await applyTo(pool, order, fills[0]!);
    await applyTo(pool, order, anExecutionOf(order, 'BUST', { refExecutionId: fills[0]!.executionId }));
    const missing = anOrderCommand();
    await applyTo(pool, missing, anExecutionOf(missing, 'FILL'));
    const duplicates = new DuplicateLog(pool, silentLogger());
    duplicates.add({ ...keyOf(order), type: 'RETRY' });
    await duplicates.close();
    await findDueWork(pool, awaitedWork('order-worker'));
    await numberEvents(pool);
    await publishNextEvents(pool, 1, () => Promise.resolve(1));
    await listExpiredOrders(pool);
    await takeMassCancels(pool);
    await recordCancels(pool, ['0']);
    await takeHandOvers(pool, 'cancels', 1, DEADLINE_RULES);
    await requireWritable(pool);
    await listAccountsWithNews(pool, 0);
    await findPosition(pool, { accountId: order.request.accountId, symbol: order.request.symbol });
    await inTransaction(pool, (connection) =>
      postEntries(connection, [
        { accountId: 'a', currency: 'USD', amount: '1', kind: 'FILL', reference: 'E1' },
      ]),
    );
    const movement = aFee(order.request.accountId);
    await inTransaction(pool, (connection) => bookMovements(connection, [movement]));
    await findCopiedMovements(pool, [movement]);
    await numberMoneyEntries(pool);
    await findMargin(pool, order.request.accountId);
    await findOrderCost(pool, { accountId: 'a', symbol: 'EURUSD', side: 'buy', quantity: '1' });
    for (const assumed of [{ prices: {} }, { prices: {}, changes: new Map() }])
      await inTransaction(pool, (connection) => listTroubled(connection, [], assumed));
    await listLaterChanges(pool, []);
    await listVenueNames(pool);
    await findSourceVenues(pool, ['SIM']);
    await recordVenueHealth(pool, 'main', true);
    await inTransaction(pool, (connection) =>
      addVenueQuantity(connection, order.request, 'b', fixedPoint('1')),
    );
  };

  const runGroup = async (): Promise<void> => {
    const { pool } = database;
    const parts = {
      pool,
      rules: DEADLINE_RULES,
      maxOpenGroups: 1,
      askGate: (symbol: string) => Promise.resolve(aVerdict(symbol)),
    };
    const key = { accountId: 'a', groupId: 't' };
    await acceptGroup(parts, {
      ...key,
      symbol: 'EURUSD',
      side: 'buy',
      quantity: '10',
      twap: { slices: 2, intervalSeconds: 60 },
    });
    await takeDueGroups(pool, 1);
    await advanceDueGroup(parts, key);
    const commands = await claimCommands(pool, 'plans', { sendableMs: 1, timeoutMs: 1 });
    await markPublished(pool, commands, 1);
    await recordPublications(pool, []);
    await findResumableOrder(pool, commands[0]!.order);
    await forgetSettled(pool, 'plans', DEADLINE_RULES);
    await takeHandOvers(pool, 'plans', 1, DEADLINE_RULES);
    await endHandOvers(pool, commands);
    await takeUnshownGroups(pool, 1);
    await forgetShownChanges(pool, [{ wakeIds: [] }]);
    await areGroupsBehind(pool, 'a');
    await takeDueSlices(pool, 1);
    await findLoadSigns(pool);
    await isStopUnfunded(pool, key);
  };

  const runCloses = async (): Promise<void> => {
    // Its instruments would refuse the other orders.
    const own = await createTestDatabase();
    const market = await Market.open(own.pool);
    const account = await market.accountA();
    const { accountId } = await market.accountA('100000');
    const close = { accountId, closeId: 'c', symbol: 'EURUSD' };
    const outcome = await acceptClose(market.parts, close, { keyId: 'k', requestId: '1' });
    expect(outcome).toMatchObject({ kind: 'accepted' });
    await advanceClose(market.parts, close);
    await findAccountSnapshot(own.pool, accountId);
    await market.hold({ EURUSD: '1.07' });
    await listValuedSymbols(own.pool);
    await market.closeOut();
    expect(await account.closingOrders()).toHaveLength(1);
    await findCloseOutPrice(own.pool, account.accountId, 'EURUSD');
    await own.drop();
  };

  // A busy machine answers the poll for work late, and then these tasks ask ten times a second.
  test.each([
    ['closes', takeDueCloses],
    ['groups', takeDueGroups],
  ])('a look for %s that finds none is prepared', async (_, take) => {
    const query = jest.spyOn(database.pool, 'query');
    await take(database.pool, 1);
    expect(query.mock.calls).toEqual([[expect.objectContaining({ name: expect.any(String) as string })]]);
    query.mockRestore();
  });

  test.each(NAMES)('%s', async (name) => {
    const text = texts.get(name);
    expect(text).toBeDefined();
    const connection = await database.pool.connect();
    try {
      // The test's tables are small, so the planner would prefer to scan them.
      await connection.query('set enable_seqscan = off');
      const { rows } = await connection.query<{ 'QUERY PLAN': [{ Plan: PlanNode }] }>(
        `explain (generic_plan, format json) ${text}`,
      );
      const scans = scansIn(rows[0]!['QUERY PLAN'][0].Plan, name.startsWith('find-due-work'));
      expect(scans.filter((scan) => !READ_WHOLE.test(scan) && SWEPT[name]?.test(scan) !== true)).toEqual([]);
    } finally {
      connection.release(true);
    }
  });
});

/**
 * The nodes of a plan that read a whole table or a whole index.
 * @param asksExistence true if each scan ends at its first row. Without a filter, that is the first entry of its index
 */
function scansIn(node: PlanNode, asksExistence: boolean): string[] {
  const reads = /^(Seq|Index|Index Only|Bitmap Index) Scan$/.test(node['Node Type']);
  const readsOne = asksExistence && node['Node Type'].startsWith('Index') && node.Filter === undefined;
  const isScan = reads && !readsOne && node['Index Cond'] === undefined;
  return [
    ...(isScan ? [`${node['Node Type']} on ${node['Relation Name'] ?? node['Index Name']}`] : []),
    ...(node.Plans ?? []).flatMap((child) => scansIn(child, asksExistence)),
  ];
}
