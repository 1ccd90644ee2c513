import type { ActionCase } from '../operators/action-cases';

export const CLOSE_CASES: readonly ActionCase[] = [
  {
    action: 'close position',
    ways: ['closePositionAsOperator'],
    given: ({ accountId }) => ({ accountId, symbol: 'EURUSD', closeId: 'c-1' }),
    refused: [{ accountId: 'cobaltt' }, 'does not exist; did you mean cobalt?'],
    values: ['null', 'closeId:c-1'],
  },
];
