import { useMemo, type ReactElement } from 'react';
import { CAUSE_NAMES } from '../../domain/fill-outcome';
import { roundedMoney } from '../../domain/money-text';
import { accountColumn } from '../tables/account-column';
import { orderPath } from '../frame/address';
import { useInstruments } from '../api/books';
import { currencyOf, exactMoney, priceText, quantityText, type Instrument } from '../format/figures';
import { Clock, Id, Money, Side } from '../frame/parts';
import type { Column } from '../tables/rows';
import type { Schemas } from '../api/schemas';

/** The columns of the tables of fills. */

type InstrumentOf = (symbol: string) => Instrument | undefined;
type AccountFill = Schemas['AccountFill'];
type Charged = Pick<Schemas['Fill'], 'fees'>;

export function Fees({ fees }: Charged): ReactElement {
  if (fees === undefined) return <span className="quiet">not reported</span>;
  return <>{fees.map(({ amount, currency }) => `${exactMoney(amount, currency)} ${currency}`).join(', ')}</>;
}

/** The currency comes first, because a spreadsheet takes a text that begins with a minus for a formula. */
export const FEES: Column<Charged> = {
  name: 'Fees',
  isNumber: true,
  text: ({ fees = [] }) => fees.map(({ amount, currency }) => `${currency} ${amount}`).join('; '),
  cell: (row) => <Fees {...row} />,
};

export function commissionText({ commission }: Pick<Schemas['Fill'], 'commission'>): string {
  return commission === undefined
    ? ''
    : `${exactMoney(commission.amount, commission.currency)} ${commission.currency}`;
}

const COMMISSION: Column<Schemas['Fill']> = {
  name: 'Commission',
  isNumber: true,
  isLastInFiles: true,
  text: ({ commission }) => (commission === undefined ? '' : `${commission.currency} ${commission.amount}`),
  cell: commissionText,
};

/** The file of a position's fills was released with the amount first. */
const POSITION_FEES: Column<Charged> = {
  ...FEES,
  text: ({ fees = [] }) => fees.map(({ amount, currency }) => `${amount} ${currency}`).join(', '),
};

/** The fills of all accounts, or of one order. */
export function useFillColumns(
  of: 'accounts' | 'order',
  fills: readonly AccountFill[],
): readonly Column<AccountFill>[] {
  const instrumentOf = useInstruments();
  const hasCommissions = fills.some(({ commission }) => commission !== undefined);
  const hasAmended = fills.some(({ amendedBy }) => amendedBy != null);
  return useMemo(() => {
    const all = accountFillColumns(instrumentOf, of).filter(
      ({ name }) => hasCommissions || name !== COMMISSION.name,
    );
    const own = of === 'accounts' ? all : all.filter(({ name }) => !OF_THE_ORDER.has(name));
    return [...own, { ...AMENDED_BY, isOnlyInFiles: !hasAmended }];
  }, [instrumentOf, of, hasCommissions, hasAmended]);
}

const OF_THE_ORDER = new Set(['Account', 'Order', 'Symbol', 'Side']);

function accountFillColumns(
  instrumentOf: InstrumentOf,
  of: 'accounts' | 'order',
): readonly Column<AccountFill>[] {
  const currencyIn = ({ symbol, currency }: AccountFill): string => currency ?? currencyOf(symbol);
  return [
    { ...EXECUTED, under: 'Account', isMinor: true },
    accountColumn(),
    { ...orderColumn((fill: AccountFill) => fill.accountId), under: 'Account' },
    { name: 'Symbol', text: ({ symbol }) => symbol },
    ...tradeColumns(instrumentOf),
    ...OUTCOME.map((column) => ({ ...column, rankInFiles: 1 })),
    {
      name: 'Notional',
      isNumber: true,
      isMinor: true,
      text: ({ notional }) => notional,
      cell: (fill) => `${quantityText(roundedMoney(fill.notional, currencyIn(fill)))} ${currencyIn(fill)}`,
    },
    { name: 'Currency', isOnlyInFiles: true, text: currencyIn },
    { ...FEES, isMinor: of === 'accounts' },
    { ...COMMISSION, isMinor: true },
    ...REFERENCES,
  ];
}

const EXECUTED: Column<Schemas['Fill']> = {
  name: 'Executed',
  text: ({ executedAt }) => executedAt,
  cell: ({ executedAt }) => <Clock at={executedAt} />,
};

const OUTCOME: readonly Column<Schemas['Fill']>[] = [
  {
    name: 'Cause',
    under: 'Quantity',
    isLastInFiles: true,
    text: ({ cause }) => (cause === undefined ? '' : CAUSE_NAMES[cause]),
  },
  {
    name: 'Realised P&L',
    shortName: 'P&L',
    under: 'Price',
    isNumber: true,
    isLastInFiles: true,
    text: ({ realisedProfit = '' }) => realisedProfit,
    cell: ({ realisedProfit, profitCurrency = '' }) =>
      realisedProfit === undefined ? null : <Money amount={realisedProfit} currency={profitCurrency} />,
  },
];

const REFERENCES: readonly Column<Schemas['Fill']>[] = [
  { name: 'Source', isMinor: true, text: ({ source }) => source },
  {
    name: 'Execution',
    isMinor: true,
    text: ({ executionId }) => executionId,
    cell: ({ executionId }) => <Id id={executionId} />,
  },
];

const AMENDED_BY: Column<Schemas['Fill']> = {
  name: 'Amended by',
  isMinor: true,
  text: ({ amendedBy }) => amendedBy ?? '',
};

function orderColumn<Fill extends Schemas['Fill']>(accountOf: (fill: Fill) => string): Column<Fill> {
  return {
    name: 'Order',
    text: ({ clientOrderId }) => clientOrderId,
    cell: (fill) => <Id id={fill.clientOrderId} href={orderPath({ ...fill, accountId: accountOf(fill) })} />,
  };
}

function tradeColumns(instrumentOf: InstrumentOf): readonly Column<Schemas['Fill']>[] {
  return [
    { name: 'Side', under: 'Symbol', text: ({ side }) => side, cell: ({ side }) => <Side side={side} /> },
    {
      name: 'Quantity',
      isNumber: true,
      text: ({ effectiveQuantity }) => effectiveQuantity,
      cell: ({ effectiveQuantity }) => quantityText(effectiveQuantity),
    },
    {
      name: 'Price',
      isNumber: true,
      text: ({ effectivePrice }) => effectivePrice,
      cell: ({ symbol, effectivePrice }) => priceText(effectivePrice, instrumentOf(symbol)),
    },
  ];
}

/** The fills of an account. */
export function fillColumns(
  accountId: string,
  instrumentOf: InstrumentOf,
  hasFees = false,
): readonly Column<Schemas['Fill']>[] {
  return [
    EXECUTED,
    { ...orderColumn(() => accountId), under: 'Executed' },
    { name: 'Symbol', text: ({ symbol }) => symbol },
    ...tradeColumns(instrumentOf),
    ...OUTCOME,
    { name: 'Currency', isOnlyInFiles: true, isLastInFiles: true, text: (fill) => fill.profitCurrency ?? '' },
    ...(hasFees ? [POSITION_FEES] : []),
    ...REFERENCES,
    AMENDED_BY,
  ];
}
