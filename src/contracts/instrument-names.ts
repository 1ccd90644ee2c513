import { z } from 'zod';
import { foreignIdField, quantityField, reasonField, symbolField } from './fields';

/** How a source, such as a venue or a broker, counts an instrument. */
const measures = {
  unit: quantityField.optional().meta({
    description: 'The quantity that the source counts as 1, such as a lot of 100000. Default: 1.',
  }),
  quantityStep: quantityField.optional().meta({
    description: 'Quantities of orders there are multiples of it. Default: any quantity.',
  }),
  priceStep: quantityField.optional().meta({ description: 'Prices of orders there are multiples of it.' }),
};

/** What a source calls a symbol. */
export const instrumentName = z
  .strictObject({
    source: foreignIdField.optional().meta({
      description: 'The source whose name it is. Without one, the name counts at every source.',
    }),
    name: foreignIdField,
    symbol: symbolField,
    ...measures,
  })
  .meta({ id: 'InstrumentName' });

export type InstrumentName = z.output<typeof instrumentName>;

export const MAX_NAMES = 10_000;

/** Names to add or replace. A source has one name for a symbol, and one symbol for a name. */
const instrumentNames = z
  .array(instrumentName)
  .max(MAX_NAMES)
  .superRefine((names, context) => {
    for (const member of ['name', 'symbol'] as const) {
      const seen = new Set<string>();
      for (const [index, each] of names.entries()) {
        // Without a source, they are names of before and others, of which a symbol can have several.
        if (member === 'symbol' && each.source === undefined) continue;
        const key = JSON.stringify([each.source, each[member]]);
        if (seen.has(key))
          context.addIssue({ code: 'custom', path: [index, member], message: 'occurs twice for its source' });
        seen.add(key);
      }
    }
  });

/** One line of the file that `tekil instruments names import` reads. An empty column is the same as a missing one. */
export const instrumentNameLine = z.preprocess(
  (line) => Object.fromEntries(Object.entries(line as object).filter(([, text]) => text !== '')),
  instrumentName,
);

export const instrumentNameListBody = z
  .strictObject({ names: z.array(instrumentName) })
  .meta({ id: 'InstrumentNameList' });

export const instrumentNameChangeBody = z
  .strictObject({
    names: instrumentNames.default([]).meta({ description: 'Names to add or replace.' }),
    removed: z
      .array(instrumentName.pick({ source: true, name: true }))
      .max(MAX_NAMES)
      .default([])
      .meta({ description: 'Names to remove.' }),
    reason: reasonField,
  })
  .meta({ id: 'InstrumentNameChange' });

/** An instrument as one venue knows it. Later versions may say more about it. */
const venueInstrument = z.object({ name: foreignIdField, ...measures });

export type VenueInstrument = z.output<typeof venueInstrument>;

/** The header of a venue command with the names of its symbol, by source. Venue adapters that don't know it ignore it. */
export const INSTRUMENT_HEADER = 'instrument';

export const venueInstruments = z.record(z.string(), venueInstrument);

export type VenueInstruments = z.output<typeof venueInstruments>;

/** The header of a new order with the terms of its instrument. Venue adapters that don't know it ignore it. */
export const TERMS_HEADER = 'terms';

/** `multiplier` is absent if the instrument was defined without one and without a settlement. Later versions may say more. */
export const instrumentTerms = z.object({
  baseCurrency: z.string(),
  quoteCurrency: z.string(),
  multiplier: quantityField.optional(),
});

export type InstrumentTerms = z.output<typeof instrumentTerms>;
