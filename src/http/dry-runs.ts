import { dryRunBody } from '../contracts/dry-run';
import { dryRun } from '../db/dry-run';
import type { ApiDeps, OperatorDeps } from './dependencies';
import { EXECUTION_OPERATIONS } from './executions/execution-routes';
import { PRICE_OPERATIONS } from './margin/price-routes';
import { NIGHT_OPERATIONS } from './money/night-routes';
import { TRANSFER_OPERATIONS } from './money/transfer-routes';
import { setNotes } from './notes';
import type { Operation, Operations } from './operation';
import { ADJUSTMENT_OPERATIONS } from './positions/adjustment-routes';
import { DIFFERENCE_OPERATIONS } from './reconciliation/difference-routes';
import { sendJson } from './responses';
import { INSTRUMENT_OPERATIONS } from './trading/instrument-routes';
import { PLAN_OPERATIONS } from './trading/plan-routes';
import { TRADING_OPERATIONS } from './trading/trading-routes';
import { VENUE_OPERATIONS } from './trading/venue-routes';

/** A dry run has a path of its own, so a process that lacks it answers 404 instead of making the change. */

type Deps = ApiDeps & OperatorDeps;

/** The handlers must make their whole change through `once`. */
function dryRunsOf<Id extends string>(
  subject: Readonly<Record<Id, Operation<Deps>>>,
  ...ids: NoInfer<Id>[]
): Operations<Deps> {
  return Object.fromEntries(ids.map((id) => [`${id}DryRun`, dryRunOf(subject[id])]));
}

function dryRunOf({ otherAnswer, backend, idMember, ...change }: Operation<Deps>): Operation<Deps> {
  return {
    ...change,
    route: `${change.route}/dry-run`,
    path: `${change.path}/dry-run`,
    retry: 'harmless',
    summary: `${change.summary} (dry run)`,
    description: `Changes nothing. It takes the request of \`${change.route}\`, and answers with its refusal or its notes.`,
    answer: { description: 'The notes', schema: dryRunBody },
    async run(deps, exchange) {
      const notes = await dryRun((once) => change.run(deps, exchange, once));
      setNotes(exchange.response, notes);
      sendJson(exchange.response, 200, { notes });
    },
  };
}

export const DRY_RUN_OPERATIONS = {
  ...dryRunsOf(TRADING_OPERATIONS, 'changeTradingRule'),
  ...dryRunsOf(VENUE_OPERATIONS, 'changeVenue'),
  ...dryRunsOf(PLAN_OPERATIONS, 'setPlan', 'setDefaultPlan'),
  ...dryRunsOf(INSTRUMENT_OPERATIONS, 'defineInstrument'),
  ...dryRunsOf(PRICE_OPERATIONS, 'setPrice', 'setConvertingInstrument'),
  ...dryRunsOf(NIGHT_OPERATIONS, 'importSwapRates', 'setClosingPrices'),
  ...dryRunsOf(TRANSFER_OPERATIONS, 'transferMoney', 'chargeAccount'),
  ...dryRunsOf(ADJUSTMENT_OPERATIONS, 'bookAdjustment'),
  ...dryRunsOf(DIFFERENCE_OPERATIONS, 'adoptDifference'),
  ...dryRunsOf(EXECUTION_OPERATIONS, 'replayExecution', 'adoptExecution'),
};
