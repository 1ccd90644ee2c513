import { OPERATOR_PREFIX, type Operation } from './operation';

/**
 * Whatever raises what an account can spend or withdraw needs an API key with `--funds`. A halt never does. A backend's key has
 * rights instead.
 */

/** `sometimes`: it depends on the request, so the handler decides. */
export type FundsNeed = 'always' | 'sometimes' | 'never';

/** The operators' changes by their `operationId`. A dry run needs the same as its change. */
export const CHANGES_BY_NEED: Readonly<Record<FundsNeed, readonly string[]>> = {
  always: [
    // They book money or positions.
    'transferMoney',
    'chargeAccount',
    'runNight',
    'bookAdjustment',
    'adoptExecution',
    'replayExecution',
    // They release what is reserved for a fill that may be real.
    'discardExecution',
    'endOrder',
    // They decide what a trade costs and what a position is worth. A name also says what the venue trades, and in which unit.
    'defineInstrument',
    'changeInstrumentNames',
    'setCommissionSchedule',
    'removeCommissionSchedule',
    'importSwapRates',
    'setClosingPrices',
    'setPrice',
    'setConvertingInstrument',
    // They decide who trades, and on which terms.
    'setPlan',
    'setDefaultPlan',
    'openAccount',
    'closeAccount',
    'reopenAccount',
  ],
  sometimes: [
    'changeTradingRule',
    'adoptDifference',
    'adoptDifferences',
    'createApiKey',
    'decideLostAction',
    'markOrderSeen',
  ],
  never: [
    // They restrict, or end a restriction. The account's terms and limits still apply.
    'changeVenue',
    'cancelAll',
    'withdrawMassCancel',
    'revokeApiKey',
    // The account could do the same, and the same checks apply.
    'submitOrderAsOperator',
    'replaceOrderAsOperator',
    'cancelOrderAsOperator',
    'submitOrderGroupAsOperator',
    'changeExitsAsOperator',
    'cancelOrderGroupAsOperator',
    'closePositionAsOperator',
    // They change no balance, position or reservation on an operator's word.
    'askVenue',
    'proposeAdjustment',
    'discardAdjustment',
    'importStatement',
    'previewStatement',
    'withdrawStatement',
    'acceptDifference',
    'acceptDifferences',
    'closeDay',
    'nameAccount',
    'finishRecovery',
  ],
};

/** Undefined for a read, and for a client's operation. An operator's change that isn't listed needs `--funds`. */
export function fundsNeedOf(
  id: string,
  { method, path, permission }: Operation<never>,
): FundsNeed | undefined {
  if (method === 'get' || !path.startsWith(OPERATOR_PREFIX)) return undefined;
  if (permission === 'observe') return 'never';
  const change = id.replace(/DryRun$/, '');
  return (['never', 'sometimes'] as const).find((need) => CHANGES_BY_NEED[need].includes(change)) ?? 'always';
}
