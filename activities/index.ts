import { cancellationSignal } from '@temporalio/activity';
import type { Publication } from '../src/domain/venue-command';
import type {
  ApplyExecutionsCommand,
  ApplyExecutionsResult,
  AcceptOrderCommand,
  AcceptOrderResult,
  GivenUpCommand,
  GivenUpResult,
  OrderStatusResult,
  ReplaceOrderCommand,
  ReplaceOrderResult,
  RequestCancelCommand,
  RequestCancelResult,
  UnsentOrder,
} from '../src/contracts/order-messages';
import type {
  ImportedFiles,
  PurgeResult,
  Redelivery,
  VerifyPage,
  VerifyProgress,
} from '../src/contracts/maintenance';
import type { CancelAllRequest, CancelRound } from '../src/contracts/trading';
import type { VenueCommand } from '../src/contracts/venue-command';
import { BookingQueue } from '../src/db/executions/booking-queue';
import { acceptOrder } from './accept-order';
import { applyExecutions } from './apply-executions';
import { cancelOpenOrders, type CancelDependencies } from './cancel-open-orders';
import { createCloseDaysActivities, type CloseDaysActivities } from './close-days';
import type { ActivityDependencies } from './dependencies';
import {
  endUnsentOrder,
  giveUpCommand,
  requestCancel,
  requestReplacement,
  sendToVenue,
} from './order-lifecycle';
import { importStatements, type StatementDependencies } from './import-statements';
import { createNightActivities, type NightActivities, type NightDependencies } from './nights';
import { purgeDedupRows, type PurgeDependencies } from './purge-dedup-rows';
import { redeliverExecutions, type RedeliveryDependencies } from './redeliver-executions';
import { verifyPositions, type VerifyDependencies } from './verify-positions';

export type { ActivityDependencies } from './dependencies';
export { createGroupActivities, type GroupActivities, type GroupDependencies } from './order-groups';
export {
  createSubmissionActivities,
  type SubmissionActivities,
  type SubmissionDependencies,
} from './submissions';

/** The activities of an order's workflows. All are idempotent. */
export interface Activities {
  readonly acceptOrder: (command: AcceptOrderCommand) => Promise<AcceptOrderResult>;
  readonly sendToVenue: (command: VenueCommand) => Promise<Publication>;
  readonly applyExecutions: (command: ApplyExecutionsCommand) => Promise<ApplyExecutionsResult>;
  readonly requestCancel: (command: RequestCancelCommand) => Promise<RequestCancelResult>;
  readonly requestReplacement: (command: ReplaceOrderCommand) => Promise<ReplaceOrderResult>;
  readonly giveUpCommand: (given: GivenUpCommand) => Promise<GivenUpResult>;
  readonly endUnsentOrder: (end: UnsentOrder) => Promise<OrderStatusResult>;
}

export function createActivities(deps: ActivityDependencies): Activities {
  const bookings = new BookingQueue(deps.pool, deps.applyExecutionsHooks);
  return {
    acceptOrder: (command) => acceptOrder(deps, command),
    sendToVenue: (command) => sendToVenue(deps, command),
    applyExecutions: (command) => applyExecutions(deps, bookings, command, cancellationSignal()),
    requestCancel: (command) => requestCancel(deps, command),
    requestReplacement: (command) => requestReplacement(deps, command),
    giveUpCommand: (given) => giveUpCommand(deps, given),
    endUnsentOrder: (end) => endUnsentOrder(deps, end),
  };
}

export type MaintenanceDependencies = PurgeDependencies &
  VerifyDependencies &
  CancelDependencies &
  RedeliveryDependencies &
  StatementDependencies &
  NightDependencies;

/** Activities that concern more than one order. They run on their own task queue. */
export interface MaintenanceActivities extends NightActivities, CloseDaysActivities {
  readonly purgeDedupRows: () => Promise<PurgeResult>;
  readonly verifyPositions: (soFar: VerifyProgress) => Promise<VerifyPage>;
  readonly cancelOpenOrders: (request: CancelAllRequest) => Promise<CancelRound>;
  readonly importStatements: () => Promise<ImportedFiles>;
  readonly redeliverExecutions: (through: string | undefined) => Promise<Redelivery>;
}

export function createMaintenanceActivities(deps: MaintenanceDependencies): MaintenanceActivities {
  return {
    ...createNightActivities(deps),
    ...createCloseDaysActivities(deps),
    purgeDedupRows: () => purgeDedupRows(deps),
    verifyPositions: (soFar) => verifyPositions(deps, soFar),
    cancelOpenOrders: (request) => cancelOpenOrders(deps, request),
    importStatements: () => importStatements(deps),
    redeliverExecutions: (through) => redeliverExecutions(deps, through),
  };
}
