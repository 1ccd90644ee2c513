import type { Command } from 'commander';
import { registerAccounts } from './accounts';
import { registerAdapterCheck } from './adapter-check';
import { registerAlpacaCheck } from './alpaca-check';
import { registerApiKey } from './api-key';
import { registerBalances } from './balances';
import { registerBootstrap } from './bootstrap';
import { registerCommission } from './commission';
import { registerDedup } from './dedup';
import { emptyProgram } from './empty-program';
import { registerExecutions } from './executions';
import { registerFirm } from './firm';
import { registerFix } from './fix';
import { registerGroup } from './group';
import { registerHolidays } from './holidays';
import { registerInstallation } from './installation';
import { registerInstruments } from './instruments';
import { registerKafkaAcls } from './kafka-acls';
import { registerLocal } from './local';
import { registerMargin } from './margin';
import { registerMigrate } from './migrate';
import { registerNight, registerSwaps } from './night';
import { registerOpenapi } from './openapi';
import { registerOrder } from './order';
import { registerPlan } from './plan';
import { registerPositions } from './positions';
import { registerPrice } from './price';
import { registerReconcile } from './reconcile';
import { registerRecover } from './recover';
import { registerRun } from './run';
import { registerSamples } from './samples';
import { registerSchedules } from './schedules';
import { registerSchemas } from './schemas';
import { registerStatement } from './statement';
import { registerStatus } from './status';
import { registerTrading } from './trading';
import { registerCharge, registerTransfer } from './transfer';
import { registerVenues } from './venues';

/** The commands, under their headings in the help. */
const GROUPS: Readonly<Record<string, readonly ((program: Command) => void)[]>> = {
  'Try it:': [registerLocal, registerSamples],
  'Trading:': [
    registerOrder,
    registerGroup,
    registerExecutions,
    registerTrading,
    registerVenues,
    registerInstruments,
    registerHolidays,
  ],
  'Accounts and books:': [
    registerAccounts,
    registerPlan,
    registerApiKey,
    registerPositions,
    registerBalances,
    registerMargin,
    registerPrice,
    registerTransfer,
    registerCharge,
    registerCommission,
    registerSwaps,
    registerNight,
    registerStatement,
    registerReconcile,
    registerFirm,
  ],
  'Installation:': [
    registerMigrate,
    registerBootstrap,
    registerInstallation,
    registerRun,
    registerStatus,
    registerKafkaAcls,
    registerSchedules,
    registerDedup,
    registerRecover,
  ],
  'Integration:': [registerAdapterCheck, registerAlpacaCheck, registerFix, registerOpenapi, registerSchemas],
};

/** The command line of `tekil`. */
export function tekilProgram(): Command {
  const program = emptyProgram();
  for (const [heading, commands] of Object.entries(GROUPS)) {
    program.commandsGroup(heading);
    for (const register of commands) register(program);
  }
  program.commandsGroup('Help:').helpCommand(true);
  return program;
}
