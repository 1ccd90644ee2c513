import { instrumentNameChangeBody, instrumentNameListBody } from '../../contracts/instrument-names';
import { recordAction } from '../../db/audit-log';
import { changeInstrumentNames, listInstrumentNames } from '../../db/trading/instrument-names';
import { operatorOf } from '../authentication';
import { operation } from '../operation';

const EXAMPLE_NAME = { source: 'FIX', name: '4001', symbol: 'EURUSD', unit: '10000' };

const ALL_NAMES = {
  description: 'All names',
  schema: instrumentNameListBody,
  example: { names: [EXAMPLE_NAME] },
};

export const INSTRUMENT_NAME_OPERATIONS = {
  listInstrumentNames: operation({
    route: 'GET /v1/operator/instrument-names',
    permission: 'observe',
    summary: 'List what venues and brokers call the symbols',
    answer: ALL_NAMES,
    handle: async ({ pool }) => ({ names: await listInstrumentNames(pool) }),
  }),
  changeInstrumentNames: operation({
    route: 'PATCH /v1/operator/instrument-names',
    permission: 'operate',
    summary: 'Add, replace or remove names of symbols',
    description:
      'All changes are made, or none. A source has one name for a symbol, so a new one replaces it.',
    body: {
      schema: instrumentNameChangeBody,
      example: { names: [EXAMPLE_NAME], reason: 'the list of the venue' },
    },
    answer: ALL_NAMES,
    async handle({ pool }, { body: { reason, ...change }, response }) {
      await changeInstrumentNames(pool, change);
      const subject = `${change.names.length} added or replaced, ${change.removed.length} removed`;
      await recordAction(pool, {
        ...{ action: 'change names of symbols', subject, reason },
        by: operatorOf(response),
      });
      return { names: await listInstrumentNames(pool) };
    },
  }),
};
