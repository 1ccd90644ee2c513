import { z } from 'zod';
import { decimal } from '../domain/decimal';
import { SETTLEMENTS } from '../domain/settlement';
import { isTimeZone } from '../domain/time-zone';
import { openMinutesOf, openMinutesOfDay } from '../domain/trading-hours';
import { expectedField } from './expected-values';
import {
  allowCloseOutField,
  choiceField,
  currencyField,
  dayField,
  quantityField,
  rateField,
  reasonField,
  symbolField,
} from './fields';

/** An empty column is the same as a missing one. */
function optionalText<T extends z.ZodType>(schema: T) {
  return z.preprocess((text) => (text === '' ? undefined : text), schema.optional());
}

const hoursField = z.string().refine((text) => openMinutesOf(text) !== undefined, {
  error: 'must be like "Sun 17:00-Fri 17:00" or "Mon 09:30-16:00, Tue 09:30-16:00"',
});

/** Offsets and abbreviations are left out: PostgreSQL reads `+05:30` as west of Greenwich, and `CET` without summer time. */
const timeZoneField = z
  .string()
  .refine((text) => text === 'UTC' || (text.includes('/') && isTimeZone(text)), {
    error: 'must be an IANA time zone, e.g. America/New_York',
  });

const CALENDAR_MESSAGE = 'must be 1 to 32 letters, digits, hyphens or underscores, such as "NYSE"';

const calendarField = z.string().regex(/^[A-Za-z0-9_-]{1,32}$/, CALENDAR_MESSAGE);

const stopOrdersField = z.enum(['stop', 'stop_limit', 'stop stop_limit'], {
  error: 'must be "stop", "stop_limit", "stop stop_limit" or empty',
});

const decimalsField = z.string().regex(/^(\d|1[0-8])$/, 'must be a whole number from 0 to 18');

/** One line of the file that `tekil instruments import` reads. The columns after `maxQuantity` can be left out. */
export const instrumentLine = z
  .strictObject({
    symbol: symbolField,
    baseCurrency: currencyField,
    quoteCurrency: currencyField,
    lotSize: quantityField,
    tickSize: quantityField,
    minQuantity: quantityField,
    maxQuantity: quantityField,
    tradingHours: optionalText(hoursField),
    timeZone: optionalText(timeZoneField).default('UTC'),
    venueSymbol: optionalText(symbolField),
    calendar: optionalText(calendarField),
    stopOrders: optionalText(stopOrdersField),
    multiplier: optionalText(quantityField),
    settlement: optionalText(choiceField(SETTLEMENTS)),
    moneyDecimals: optionalText(decimalsField),
    marginRate: optionalText(rateField),
    maintenanceRate: optionalText(rateField),
    minMargin: optionalText(quantityField),
  })
  .refine(({ marginRate, minMargin }) => marginRate !== undefined || minMargin === undefined, {
    path: ['marginRate'],
    error: 'is required with minMargin',
  })
  .refine(({ marginRate, maintenanceRate }) => marginRate !== undefined || maintenanceRate === undefined, {
    path: ['marginRate'],
    error: 'is required with maintenanceRate',
  })
  .refine(({ marginRate = '1', maintenanceRate = '0' }) => decimal(maintenanceRate).lte(marginRate), {
    path: ['maintenanceRate'],
    error: 'must be at most marginRate',
  })
  .refine(({ settlement = 'none', moneyDecimals }) => settlement === 'none' || moneyDecimals !== undefined, {
    path: ['moneyDecimals'],
    error: 'is required with a settlement: the decimal places of amounts in the quote currency, such as 2',
  })
  .refine(({ settlement, moneyDecimals }) => settlement !== undefined || moneyDecimals === undefined, {
    path: ['settlement'],
    error: 'is required with moneyDecimals',
  })
  .refine(
    ({ settlement, baseCurrency, quoteCurrency }) => settlement !== 'spot' || baseCurrency !== quoteCurrency,
    {
      path: ['baseCurrency'],
      error: 'must differ from quoteCurrency if the settlement is "spot"',
    },
  )
  .refine(({ calendar, tradingHours }) => calendar === undefined || tradingHours !== undefined, {
    path: ['calendar'],
    error: 'needs tradingHours; for a symbol that is always open they are Mon 00:00-Sun 24:00',
  });

export const instrumentDefinitionBody = instrumentLine
  .safeExtend({
    allowCloseOut: allowCloseOutField,
    expected: expectedField('instrument'),
    reason: reasonField,
  })
  .meta({ id: 'InstrumentDefinition', description: 'The members are the columns of a file of instruments.' });

export type Instrument = z.output<typeof instrumentLine>;

/** The columns that stay as they are if a file leaves them out. */
export const TERM_COLUMNS: readonly string[] = ['multiplier', 'settlement', 'moneyDecimals'];

/** These stay as they are, too. */
export const RATE_COLUMNS: readonly string[] = ['marginRate', 'maintenanceRate'];

/** The rates of a symbol in the audit log. */
export const marginRatesBody = z.object({
  marginRate: rateField,
  maintenanceRate: rateField,
  minMargin: quantityField.exactOptional(),
});

export type MarginRates = z.output<typeof marginRatesBody>;

/** The terms of a symbol in the audit log. */
export const moneyTermsBody = z.object({
  baseCurrency: currencyField,
  quoteCurrency: currencyField,
  multiplier: quantityField,
  settlement: z.enum(SETTLEMENTS),
  moneyDecimals: z.int().optional(),
});

const dayHoursField = z.string().refine((text) => openMinutesOfDay(text) !== undefined, {
  error: 'must be like "09:30-13:00", or empty if the day is closed',
});

/** One line of the file that `tekil holidays import` reads: a day on which other hours count than in other weeks. */
export const holidayLine = z.strictObject({
  calendar: calendarField,
  date: dayField,
  tradingHours: optionalText(dayHoursField),
});

export type Holiday = z.output<typeof holidayLine>;
