import { instrumentDefinitionBody } from '../../contracts/instruments';
import { instrumentListBody } from '../../contracts/operator-views';
import { TermsRefusedError } from '../../db/positions/change-terms';
import {
  importInstruments,
  listInstrumentsWithTerms,
  listUnlistedSymbols,
  requireExpectedInstrument,
} from '../../db/trading/instruments';
import { authorOf } from '../authentication';
import { setNotes } from '../notes';
import { operation } from '../operation';
import { ProblemError } from '../responses';

const MAX_NOTED_SYMBOLS = 10;

const EXAMPLE = {
  symbol: 'EURUSD',
  baseCurrency: 'EUR',
  quoteCurrency: 'USD',
  lotSize: '1000',
  tickSize: '0.00001',
  minQuantity: '1000',
  maxQuantity: '50000000',
  reason: 'agreed with the venue',
};

export const INSTRUMENT_OPERATIONS = {
  defineInstrument: operation({
    route: 'POST /v1/operator/instruments',
    retry: 'key',
    permission: 'operate',
    summary: 'Add or replace an instrument',
    description:
      'Needs an API key that was created with `--operator --funds`, because the terms decide what fills post to balances. As soon as there is an instrument, orders for other symbols are refused.',
    body: { schema: instrumentDefinitionBody, example: EXAMPLE },
    answer: { description: 'All instruments', schema: instrumentListBody },
    errors: ['CHANGED_MEANWHILE', 'DECISION_IMPOSSIBLE'],
    async handle({ pool }, { body: { reason, allowCloseOut, expected, ...instrument }, response, once }) {
      const notes = await once
        .run(pool, async (connection) => {
          await requireExpectedInstrument(connection, instrument.symbol, expected);
          return importInstruments(connection, [instrument], authorOf(response, reason), { allowCloseOut });
        })
        .catch((error: unknown) => {
          if (!(error instanceof TermsRefusedError)) throw error;
          const detail =
            'this changes what past trades are worth, which only "tekil instruments import --restate" can do';
          throw new ProblemError('DECISION_IMPOSSIBLE', detail, { cause: error });
        });
      const unlisted = (await listUnlistedSymbols(pool)).slice(0, MAX_NOTED_SYMBOLS);
      setNotes(response, [
        ...unlisted.map(
          (symbol) => `${symbol} has positions or open orders but no instrument, so it can only be reduced`,
        ),
        ...notes,
      ]);
      return { instruments: await listInstrumentsWithTerms(pool) };
    },
  }),
};
