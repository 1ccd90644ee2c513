import { instrumentName, instrumentNameLine, type InstrumentName } from '../contracts/instrument-names';
import {
  holidayLine,
  instrumentLine,
  RATE_COLUMNS,
  type Holiday,
  type Instrument,
} from '../contracts/instruments';
import { decimal, roundDownTo } from '../domain/decimal';
import type { ListKind } from './tables/read-list';

/** The columns of the files of instruments, names and holidays. */

const SIZES = ['lotSize', 'tickSize', 'minQuantity', 'maxQuantity'];
const LOT_ADVICE = `lotSize is the step of an order's quantity, often called "Lot step"; the size of a contract is multiplier`;

export const INSTRUMENT_LIST: ListKind<Instrument> = {
  line: instrumentLine.superRefine(({ minQuantity, maxQuantity }, context) => {
    // A maximum that isn't positive has its own message.
    if (decimal(maxQuantity).lte('0') || decimal(minQuantity).lte(maxQuantity)) return;
    const message = `${minQuantity} is above maxQuantity ${maxQuantity}`;
    context.addIssue({ code: 'custom', path: ['minQuantity'], message });
  }),
  doubtOf: ({ lotSize, minQuantity, maxQuantity }) =>
    roundDownTo(decimal(maxQuantity), lotSize).lt(minQuantity)
      ? `no multiple of lotSize ${lotSize} lies between ${minQuantity} and ${maxQuantity}, so an order can only close a whole position. ${LOT_ADVICE}`
      : undefined,
  fields: Object.keys(instrumentLine.shape),
  needed: ['symbol', 'baseCurrency', 'quoteCurrency', ...SIZES],
  identifying: ['symbol'],
  // A broker's list can have such columns with another meaning, as in `Settlement: T+2`.
  onlyBeside: { multiplier: 'moneyDecimals', settlement: 'moneyDecimals' },
  numbers: [...SIZES, 'multiplier', 'moneyDecimals', 'minMargin'],
  rates: RATE_COLUMNS,
  hours: ['tradingHours'],
  otherNames: {
    symbol: ['instrument', 'ticker', 'pair'],
    baseCurrency: ['base', 'baseasset'],
    quoteCurrency: ['quote', 'quoteasset', 'termcurrency', 'currency'],
    lotSize: ['lot', 'lotstep', 'quantitystep', 'quantityincrement', 'stepsize'],
    tickSize: ['tick', 'pricestep', 'priceincrement', 'minpriceincrement'],
    minQuantity: ['minqty', 'minimumquantity', 'minlot', 'minvolume', 'minsize'],
    maxQuantity: ['maxqty', 'maximumquantity', 'maxlot', 'maxvolume', 'maxsize'],
    tradingHours: ['hours', 'sessions'],
    timeZone: ['timezone', 'tz'],
    venueSymbol: ['brokersymbol', 'externalsymbol'],
  },
  lookalikes: [
    {
      field: 'maintenanceRate',
      names: /maint/,
      otherwise: 'maintenanceRate is half of each marginRate in the file',
    },
    {
      field: 'minMargin',
      names: /^min(?:imum)?margin(?!rate)/,
      otherwise: 'a symbol keeps its minMargin, and a new one has none',
    },
    {
      field: 'marginRate',
      names: /margin|leverage/,
      otherwise: 'a symbol keeps its marginRate, and a new one has none',
    },
    {
      field: 'multiplier',
      names: /multiplier|contract(?:size|value|unit)|(?:point|lot)value|per(?:lot|contract|point)/,
      otherwise: 'a symbol keeps its multiplier, and a new one has 1',
    },
    { field: 'lotSize', names: /(?:lot|volume|quantity|qty)step|stepsize/, otherwise: 'lotSize is needed' },
  ],
  repeatsOf: ({ symbol }) => [`${symbol} occurs twice`],
};

export const NAME_LIST: ListKind<InstrumentName> = {
  line: instrumentNameLine,
  fields: Object.keys(instrumentName.shape),
  needed: ['name', 'symbol'],
  identifying: ['name', 'symbol'],
  numbers: ['unit', 'quantityStep', 'priceStep'],
  // Without a source, a symbol can have several names.
  repeatsOf: ({ source, name, symbol }) =>
    source === undefined
      ? [`${name} occurs twice`]
      : [`${source} ${name} occurs twice`, `symbol occurs twice for its source: ${symbol} at ${source}`],
};

export const HOLIDAY_LIST: ListKind<Holiday> = {
  line: holidayLine,
  fields: Object.keys(holidayLine.shape),
  needed: ['calendar', 'date'],
  identifying: ['calendar', 'date'],
  dates: ['date'],
  hours: ['tradingHours'],
  otherNames: { date: ['day'], tradingHours: ['hours', 'sessions'] },
  repeatsOf: ({ calendar, date }) => [`${calendar} ${date} occurs twice`],
};
