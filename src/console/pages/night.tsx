import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { Action, amountIn } from '../actions/action';
import { api, useLive, useMayMoveMoney } from '../api/api';
import { useInstruments, useNightState } from '../api/books';
import { moneyColumn, NoPrice } from '../tables/columns';
import { Amount, closeOutConsent, Consent } from '../actions/fields';
import { Stored } from '../actions/stored';
import { startIn } from '../actions/stored-values';
import { priceText } from '../format/figures';
import { DayFilter, useDay } from '../tables/filters';
import { useAwaited } from '../frame/known';
import { Card, Data, FundsHint, Title } from '../frame/parts';
import { ShortTable } from '../tables/rows';
import { DataTable } from '../tables/table';
import { nightTasks } from '../trading/tasks';
import type { Schemas } from '../api/schemas';
import { namesText } from '../format/words';

export function NightPage(): ReactElement | null {
  const state = useAwaited(useNightState());
  const day = useDay('day', state?.lastDay ?? '');
  if (state === undefined) return null;
  const { lastDay, waitingSince } = state;
  return (
    <>
      <Title>Night</Title>
      <Card
        title="Swaps and conversions"
        more={lastDay !== null && <DayFilter label="Night of" name="day" initial={lastDay} last={lastDay} />}
      >
        {waitingSince !== null ? null : lastDay === null ? (
          <p className="empty">Nights begin with the first plan or swap rate.</p>
        ) : (
          <p className="dot">All nights up to {lastDay} are booked.</p>
        )}
        {nightTasks(state).map(({ path, title, about }) => (
          <Link key={about} href={path} className="task">
            <strong>{title}</strong>
            <span>{about}</span>
          </Link>
        ))}
        <FundsHint task="set a closing price" />
      </Card>
      {lastDay === null ? null : <Night day={day} />}
    </>
  );
}

function Unpriced(): ReactElement {
  return useNightState().data?.waitingSince === null ? (
    <span className="quiet">not needed</span>
  ) : (
    <NoPrice />
  );
}

function Remarks({
  withoutRate,
  financedTwice,
  unrevised,
  unconverted = [],
  doubtfulPrices = [],
}: Omit<Schemas['Night'], 'prices' | 'totals'>): ReactElement {
  return (
    <>
      {Object.entries({
        'Held without a swap rate': withoutRate.map((symbol) => ({ symbol })),
        'Doubtful closing prices': doubtfulPrices,
        'Financed by a venue as well': financedTwice,
        'Changed too late to be revised': unrevised,
        'Plans that convert nothing': unconverted.map(({ plan, neededDecimals }) => ({
          plan,
          cause: `(needs ${neededDecimals} decimals)`,
        })),
      }).map(
        ([text, rows]) =>
          rows.length > 0 && (
            <p key={text} className="late">
              {text}: {namesText(rows.map((row) => Object.values(row).join(' ')))}.
            </p>
          ),
      )}
    </>
  );
}

function Night({ day }: { readonly day: string }): ReactElement {
  const night = useLive(
    ['night', day],
    () => api.GET('/v1/operator/nights/{day}', { params: { path: { day } } }),
    { refetchInterval: 15_000 },
  );
  const instrumentOf = useInstruments();

  return (
    <Data of={night}>
      {({ prices, totals, ...remarks }) => (
        <>
          <Card title={`Closing prices of ${day}`} size={7}>
            <DataTable
              name="Closing prices"
              noun="price"
              rows={prices.toSorted((a, b) => Number(b.price === null) - Number(a.price === null))}
              keyOf={({ symbol }) => symbol}
              empty="This night needs no price."
              columns={[
                { name: 'Symbol', text: ({ symbol }) => symbol },
                {
                  name: 'Price',
                  isNumber: true,
                  text: ({ price }) => price ?? '',
                  cell: ({ symbol, price }) =>
                    price === null ? <Unpriced /> : priceText(price, instrumentOf(symbol)),
                },
                { name: 'Source', text: ({ source }) => source ?? '' },
                {
                  name: 'Action',
                  isNumber: true,
                  text: () => '',
                  cell: (row) => <SetPrice day={day} shown={row} />,
                },
              ]}
            />
          </Card>
          <Card title="What the firm has received" size={5}>
            <ShortTable
              name="Totals"
              rows={totals}
              keyOf={({ currency }) => currency}
              empty="Nothing was booked."
              columns={[
                { name: 'Currency', text: ({ currency }) => currency },
                ...(['swaps', 'conversionFees', 'converted'] as const).map((part) => moneyColumn(part)),
              ]}
            />
            <Remarks {...remarks} />
          </Card>
        </>
      )}
    </Data>
  );
}

function SetPrice({
  day,
  shown,
}: {
  readonly day: string;
  readonly shown: Schemas['Night']['prices'][number];
}): ReactElement {
  const { symbol } = shown;
  return (
    <Action
      name="Set price"
      title={`Closing price of ${symbol} on ${day}`}
      isOffered={useMayMoveMoney()}
      effect="Within five minutes, the swaps and conversions that need this price are booked or revised for all accounts."
      run={(reason, form) =>
        api.POST('/v1/operator/nights/{day}', {
          params: { path: { day } },
          body: {
            prices: [{ symbol, price: amountIn(form, 'price') }],
            allowFar: form.has('allowFar'),
            ...closeOutConsent(form),
            expected: startIn(form).expected,
            reason,
          },
        })
      }
    >
      <Stored names={['price']} shown={shown}>
        <Amount label="Price" name="price" required />
      </Stored>
      <Consent name="allowFar">Allow a far price, which differs much from the known ones</Consent>
    </Action>
  );
}
