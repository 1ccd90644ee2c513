import { instrumentName, instrumentNameLine, type InstrumentName } from '../contracts/instrument-names';
import {
  holidayLine,
  instrumentLine,
  RATE_COLUMNS,
  type Holiday,
  type Instrument,
} from '../contracts/instruments';
import type { ListKind } from './tables/read-list';

/** The columns of the files of instruments, names and holidays. */

const SIZES = ['lotSize', 'tickSize', 'minQuantity', 'maxQuantity'];

export const INSTRUMENT_LIST: ListKind<Instrument> = {
  line: instrumentLine,
  fields: Object.keys(instrumentLine.shape),
  needed: ['symbol', 'baseCurrency', 'quoteCurrency', ...SIZES],
  identifying: ['symbol'],
  // Files that were written for 0.3.0 can have such columns with another meaning, as in `Settlement: T+2`.
  onlyBeside: { multiplier: 'moneyDecimals', settlement: 'moneyDecimals' },
  numbers: [...SIZES, 'multiplier', 'moneyDecimals'],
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
