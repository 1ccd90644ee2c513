import { instrumentNameChangeBody, instrumentNameListBody } from '../../contracts/instrument-names';
import { changeInstrumentNames, listInstrumentNames } from '../../db/trading/instrument-names';
import { authorOf } from '../authentication';
import { setNotes } from '../notes';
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
    retry: 'key',
    permission: 'operate',
    summary: 'Add, replace or remove names of symbols',
    description:
      'All changes are made, or none. A source has one name for a symbol, so a new one replaces it.',
    body: {
      schema: instrumentNameChangeBody,
      example: { names: [EXAMPLE_NAME], reason: 'the list of the venue' },
    },
    answer: ALL_NAMES,
    async handle({ pool }, { body: { reason, ...change }, response, once }) {
      setNotes(
        response,
        await once.run(pool, (connection) =>
          changeInstrumentNames(connection, change, authorOf(response, reason)),
        ),
      );
      return { names: await listInstrumentNames(pool) };
    },
  }),
};
