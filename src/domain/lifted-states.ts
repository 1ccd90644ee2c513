import { TRADING_STATES, type TradingState } from './trading-rules';

/** The retry of a halt gets the first answer, even if trading has been resumed since. A note says so. */

/** Programs recognise the note by its beginning. */
export const NOT_IN_FORCE = 'NOT IN FORCE:';

/** Returns the note for a retry whose state is stricter than the present one. */
export function noteLiftedState(
  requested: TradingState = 'ACTIVE',
  present: TradingState = 'ACTIVE',
): string[] {
  if (TRADING_STATES.indexOf(present) >= TRADING_STATES.indexOf(requested)) return [];
  return [
    `${NOT_IN_FORCE} ${requested} was lifted after the first attempt of this request, and the state is now ${present}. To set it again, send a new request`,
  ];
}

export const isLiftedNote = (note: string): boolean => note.startsWith(NOT_IN_FORCE);
