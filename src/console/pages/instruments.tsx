import type { ReactElement } from 'react';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, dataOf, useMayMoveMoney } from '../api/api';
import { useHasRates, useInstrumentList, useQuotes } from '../api/books';
import { AllowCloseOut, Amount, Options, Text } from '../actions/fields';
import { Stored } from '../actions/stored';
import { startIn, textsOf, type Texts } from '../actions/stored-values';
import { quantityText } from '../format/figures';
import { useAwaited } from '../frame/known';
import { lacksQuote } from '../quotes/market';
import { Badge, Card, Data, FundsHint, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import { rateText } from '../trading/rules';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { fieldName } from '../format/words';

type Instrument = Schemas['InstrumentList']['instruments'][number];

const CURRENCIES = ['baseCurrency', 'quoteCurrency'] as const;
const SIZES = ['tickSize', 'lotSize', 'minQuantity', 'maxQuantity'] as const;
const RATES = ['marginRate', 'maintenanceRate'] as const;
const HINTS = {
  tradingHours: 'always open',
  timeZone: 'UTC',
  calendar: 'no holidays',
  venueSymbol: 'the same',
};
const OPTIONAL = Object.keys(HINTS) as (keyof typeof HINTS)[];

const COLUMNS: readonly Column<Instrument>[] = [
  { name: 'Symbol', text: ({ symbol }) => symbol, cell: ({ symbol }) => <SymbolName symbol={symbol} /> },
  { name: 'Currencies', text: ({ baseCurrency, quoteCurrency }) => `${baseCurrency}/${quoteCurrency}` },
  ...([...SIZES, 'multiplier'] as const).map((name): Column<Instrument> => ({
    name: fieldName(name),
    isNumber: true,
    isMinor: name !== 'tickSize' && name !== 'lotSize',
    text: (row) => row[name] ?? '1',
    cell: (row) => quantityText(row[name] ?? '1'),
  })),
  { name: 'Settlement', isMinor: true, text: ({ settlement }) => settlement ?? 'none' },
  { name: 'Stop orders', isMinor: true, text: ({ stopOrders }) => stopOrdersText(stopOrders ?? 'none') },
  {
    name: 'Trading hours',
    isMinor: true,
    text: ({ tradingHours, timeZone }) =>
      tradingHours === null ? HINTS.tradingHours : `${tradingHours} ${timeZone}`,
  },
];

const RATE_COLUMNS = RATES.map((name): Column<Instrument> => ({
  name: fieldName(name),
  isNumber: true,
  isMinor: true,
  text: (row) => row[name] ?? '',
  cell: (row) => rateIn(row, name),
}));

const MIN_MARGIN: Column<Instrument> = {
  name: fieldName('minMargin'),
  shortName: 'Min margin',
  isNumber: true,
  isMinor: true,
  text: ({ minMargin = '' }) => minMargin,
  cell: ({ minMargin }) => (minMargin === undefined ? '' : quantityText(minMargin)),
};

const ACTION: Column<Instrument> = {
  name: 'Action',
  text: () => '',
  acts: () => true,
  cell: (row) => <Define present={row} />,
};

function rateIn(instrument: Instrument, name: (typeof RATES)[number]): string {
  const rate = instrument[name];
  return rate === undefined ? '' : rateText(rate);
}

const VALUES = [
  ...CURRENCIES,
  ...SIZES,
  ...RATES,
  ...OPTIONAL,
  'multiplier',
  'stopOrders',
  'settlement',
  'moneyDecimals',
  'minMargin',
];

function textsOfInstrument(instrument: Partial<Instrument>): Texts {
  return { ...textsOf(instrument, VALUES), multiplier: instrument.multiplier ?? '1' };
}

async function readInstrument(symbol: string): Promise<Instrument | undefined> {
  const { instruments } = await dataOf(api.GET('/v1/operator/instruments'));
  return instruments.find((each) => each.symbol === symbol);
}

function definitionIn(form: FormData, symbol: string): object {
  const { expected } = startIn(form);
  return {
    symbol,
    expected,
    ...filledIn(form, [...CURRENCIES, ...OPTIONAL, 'stopOrders', 'settlement']),
    ...filledIn(form, [...SIZES, 'multiplier', 'moneyDecimals'], amountIn),
    // A rate that was cleared is removed.
    ...(expected['marginRate'] === null ? {} : { marginRate: '' }),
    ...filledIn(form, RATES),
    ...(expected['minMargin'] === null ? {} : { minMargin: '' }),
    ...filledIn(form, ['minMargin'], amountIn),
    ...(form.get('allowCloseOut') === null ? {} : { allowCloseOut: true }),
  };
}

const RESTATES =
  'This change also concerns past trades. If it is a sample, their P&L and balances are restated. Any other instrument that was traded refuses it.';

function restates(form: FormData, present: Instrument | undefined): boolean {
  const typed = filledIn(form, [...CURRENCIES, 'settlement', 'multiplier', 'moneyDecimals'], amountIn);
  const terms: Readonly<Record<string, unknown>> = { multiplier: '1', settlement: 'none', ...present };
  return present !== undefined && Object.entries(typed).some(([name, text]) => text !== String(terms[name]));
}

function SymbolName({ symbol }: { readonly symbol: string }): ReactElement {
  return (
    <>
      {symbol} {lacksQuote(useQuotes().data, symbol) ? <Badge text="no quote" tone="warn" /> : null}
    </>
  );
}

function stopOrdersText(kinds: string): string {
  return kinds.replace(' ', ', ').replace('_', '-');
}

export function InstrumentsPage(): ReactElement {
  const list = useInstrumentList();
  const hasMinimum = [...(useAwaited(list)?.values() ?? [])].some(({ minMargin }) => minMargin !== undefined);
  const columns = [
    ...COLUMNS,
    ...(useHasRates() ? RATE_COLUMNS : []),
    ...(hasMinimum ? [MIN_MARGIN] : []),
    ACTION,
  ];
  return (
    <>
      <Title>Instruments</Title>
      <Card title="Instruments" more={<Define />}>
        <FundsHint task="define an instrument" />
        <Data of={list}>
          {(instruments) => (
            <DataTable
              name="Instruments"
              noun="instrument"
              rows={[...instruments.values()]}
              keyOf={({ symbol }) => symbol}
              empty="No instrument is defined, so every symbol with quotes can be traded."
              columns={columns}
            />
          )}
        </Data>
      </Card>
    </>
  );
}

function Define({ present }: { readonly present?: Instrument }): ReactElement {
  const instruments = useAwaited(useInstrumentList());
  const quotes = useQuotes().data;
  const hasRates = useHasRates();
  const symbolIn = (form: FormData): string => present?.symbol ?? textIn(form, 'symbol');
  const shownIn = (form: FormData) => instruments?.get(symbolIn(form));
  const question = (form: FormData): string | undefined => {
    if (instruments?.size === 0)
      return 'With the first instrument, orders for all other symbols are refused. Add it?';
    return instruments?.has(symbolIn(form)) === true
      ? `This changes ${symbolIn(form)} for all accounts. Change it?`
      : undefined;
  };
  const quoteWarning = (form: FormData): string =>
    symbolIn(form) !== '' && lacksQuote(quotes, symbolIn(form))
      ? ` The feed has no quote for ${symbolIn(form)}, so its orders are refused until there is one.`
      : '';
  const define = (reason: string, form: FormData) => {
    const body = {
      ...definitionIn(form, symbolIn(form)),
      reason,
    } as Schemas['InstrumentDefinition'];
    return api.POST('/v1/operator/instruments', { body });
  };
  return (
    <Action
      name={present === undefined ? 'New instrument' : 'Change'}
      {...(present === undefined
        ? { verb: 'Add instrument', isMain: true }
        : { title: `Change ${present.symbol}`, verb: 'Save changes' })}
      isOffered={useMayMoveMoney()}
      effect={(form) =>
        `Defines how ${symbolIn(form) || 'a symbol'} is traded${restates(form, shownIn(form)) ? `. ${RESTATES}` : ', from the next order on.'} Without a settlement, its fills change no balance.${quoteWarning(form)}`
      }
      question={question}
      run={define}
    >
      {(form) => (
        <Stored
          names={VALUES}
          subject={symbolIn(form)}
          shown={shownIn(form)}
          read={shownIn(form) && (() => readInstrument(symbolIn(form)))}
          texts={textsOfInstrument}
        >
          <Fields isNew={present === undefined} />
          {hasRates ? <AllowCloseOut /> : null}
        </Stored>
      )}
    </Action>
  );
}

const field = (name: keyof Instrument) => ({ name, label: fieldName(name) });

function Fields({ isNew }: { readonly isNew: boolean }): ReactElement {
  return (
    <div className="filters">
      {isNew ? <Text {...field('symbol')} required /> : null}
      {CURRENCIES.map((name) => (
        <Text key={name} {...field(name)} required />
      ))}
      {SIZES.map((name) => (
        <Amount key={name} {...field(name)} required />
      ))}
      <Amount {...field('multiplier')} required />
      <Options
        {...field('stopOrders')}
        none="none"
        options={['stop', 'stop_limit', 'stop stop_limit']}
        nameOf={stopOrdersText}
      />
      <Options {...field('settlement')} none="choose" options={['none', 'full', 'spot', 'profit']} />
      <Amount {...field('moneyDecimals')} hint="such as 2" />
      <Text {...field('marginRate')} hint="none, or such as 4%" />
      <Text {...field('maintenanceRate')} hint="half of it" />
      <Amount {...field('minMargin')} hint="none" />
      {OPTIONAL.map((name) => (
        <Text key={name} {...field(name)} hint={HINTS[name]} />
      ))}
    </div>
  );
}
