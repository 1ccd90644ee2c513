import type { AppDeps } from './dependencies';
import { DRY_RUN_OPERATIONS } from './dry-runs';
import type { Operations } from './operation';
import { EXECUTION_OPERATIONS } from './executions/execution-routes';
import { MARGIN_OPERATIONS, OPERATOR_MARGIN_OPERATIONS } from './margin/margin-routes';
import { PRICE_OPERATIONS } from './margin/price-routes';
import { BALANCE_OPERATIONS, OPERATOR_BALANCE_OPERATIONS } from './money/balance-routes';
import { COMMISSION_OPERATIONS } from './money/commission-routes';
import { FIRM_OPERATIONS } from './money/firm-routes';
import { NIGHT_OPERATIONS } from './money/night-routes';
import { TRANSFER_OPERATIONS } from './money/transfer-routes';
import { ACCOUNT_OPERATIONS } from './operators/account-routes';
import { OWN_KEY_OPERATIONS, API_KEY_OPERATIONS } from './operators/api-key-routes';
import { OPERATOR_VIEW_OPERATIONS } from './operators/operator-view-routes';
import { RISK_OPERATIONS } from './operators/risk-routes';
import { SYSTEM_OPERATIONS } from './operators/system-routes';
import { BATCH_OPERATIONS } from './orders/batch-routes';
import { EVENT_OPERATIONS, OPERATOR_EVENT_OPERATIONS } from './orders/event-routes';
import { EXIT_OPERATIONS, OPERATOR_EXIT_OPERATIONS } from './orders/exit-routes';
import { GROUP_OPERATIONS, OPERATOR_GROUP_OPERATIONS } from './orders/group-routes';
import { MASS_CANCEL_OPERATIONS, OPERATOR_MASS_CANCEL_OPERATIONS } from './orders/mass-cancel-routes';
import { OPERATOR_ORDER_OPERATIONS } from './orders/operator-order-routes';
import { ORDER_OPERATIONS } from './orders/order-routes';
import { ADJUSTMENT_OPERATIONS } from './positions/adjustment-routes';
import { CLOSE_OPERATIONS, OPERATOR_CLOSE_OPERATIONS } from './positions/close-routes';
import { FILL_OPERATIONS } from './positions/fill-routes';
import { OPERATOR_POSITION_OPERATIONS } from './positions/operator-position-routes';
import { POSITION_OPERATIONS } from './positions/position-routes';
import { CLIENT_REPORT_OPERATIONS, DAY_REPORT_OPERATIONS } from './reconciliation/day-report-routes';
import { DIFFERENCE_OPERATIONS } from './reconciliation/difference-routes';
import { STATEMENT_OPERATIONS } from './reconciliation/statement-routes';
import { INSTRUMENT_NAME_OPERATIONS } from './trading/instrument-name-routes';
import { INSTRUMENT_OPERATIONS } from './trading/instrument-routes';
import { MARKET_OPERATIONS } from './trading/market-routes';
import { PLAN_OPERATIONS } from './trading/plan-routes';
import { QUOTE_OPERATIONS } from './trading/quote-routes';
import { TRADING_OPERATIONS } from './trading/trading-routes';
import { VENUE_OPERATIONS } from './trading/venue-routes';

/** All operations of the public API, by their tag in the OpenAPI document. */
export const API = {
  Orders: [
    ORDER_OPERATIONS,
    BATCH_OPERATIONS,
    GROUP_OPERATIONS,
    EXIT_OPERATIONS,
    MASS_CANCEL_OPERATIONS,
    EVENT_OPERATIONS,
  ],
  Positions: [POSITION_OPERATIONS, CLOSE_OPERATIONS, FILL_OPERATIONS],
  Money: [BALANCE_OPERATIONS, MARGIN_OPERATIONS, CLIENT_REPORT_OPERATIONS],
  Market: [MARKET_OPERATIONS],
  Access: [OWN_KEY_OPERATIONS],
  Operator: [
    OPERATOR_EVENT_OPERATIONS,
    EXECUTION_OPERATIONS,
    OPERATOR_MASS_CANCEL_OPERATIONS,
    TRADING_OPERATIONS,
    PLAN_OPERATIONS,
    VENUE_OPERATIONS,
    INSTRUMENT_OPERATIONS,
    INSTRUMENT_NAME_OPERATIONS,
    STATEMENT_OPERATIONS,
    DIFFERENCE_OPERATIONS,
    ADJUSTMENT_OPERATIONS,
    OPERATOR_BALANCE_OPERATIONS,
    OPERATOR_MARGIN_OPERATIONS,
    PRICE_OPERATIONS,
    TRANSFER_OPERATIONS,
    FIRM_OPERATIONS,
    COMMISSION_OPERATIONS,
    NIGHT_OPERATIONS,
    DAY_REPORT_OPERATIONS,
    OPERATOR_ORDER_OPERATIONS,
    OPERATOR_GROUP_OPERATIONS,
    OPERATOR_EXIT_OPERATIONS,
    OPERATOR_POSITION_OPERATIONS,
    OPERATOR_CLOSE_OPERATIONS,
    OPERATOR_VIEW_OPERATIONS,
    RISK_OPERATIONS,
    ACCOUNT_OPERATIONS,
    QUOTE_OPERATIONS,
    SYSTEM_OPERATIONS,
    API_KEY_OPERATIONS,
    DRY_RUN_OPERATIONS,
  ],
} as const;

export const SUBJECTS: readonly Operations<AppDeps>[] = Object.values(API).flat();
