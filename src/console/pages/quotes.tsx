import type { ReactElement } from 'react';
import { useFilter } from '../frame/address';
import { useInstruments, useQuotes, type Quote } from '../api/books';
import { useNow } from '../api/clock';
import { roundedPrice } from '../format/figures';
import { TextFilter } from '../tables/filters';
import { priceTimeOf } from '../quotes/market';
import { Badge, Card, Data, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import { DataTable } from '../tables/table';
import { durationText } from '../format/times';
import { refusalText } from '../format/words';
import { Closures } from './closures';
import { QuotePrices } from './quote-prices';

export function QuotesPage(): ReactElement {
  const [{ filter = '' }] = useFilter();
  const quotes = useQuotes(filter);
  const instrumentOf = useInstruments();
  const price = (name: 'bid' | 'ask', label: string): Column<Quote> => ({
    name: label,
    isNumber: true,
    text: (quote) => String(quote[name] ?? ''),
    cell: (quote) => {
      const value = quote[name];
      return value === null ? 'none' : roundedPrice(value, instrumentOf(quote.symbol));
    },
  });
  return (
    <>
      <Title>Quotes</Title>
      <Card
        title="Quotes, as the gate sees them"
        more={<TextFilter label="Symbol contains" name="filter" maxLength={32} />}
      >
        <Data of={quotes}>
          {({ symbols, matching }) => (
            <DataTable
              name="Quotes"
              noun="symbol"
              rows={symbols}
              total={matching}
              keyOf={({ symbol }) => symbol}
              empty={filter === '' ? 'The feed has sent no quote yet.' : 'No symbol matches.'}
              columns={[
                { name: 'Symbol', text: ({ symbol }) => symbol },
                {
                  name: 'Orders',
                  text: ({ verdict }) => verdict,
                  cell: ({ verdict, code }) =>
                    verdict === 'open' ? (
                      <Badge text="accepted" tone="done" />
                    ) : (
                      <Badge text={code === 'NO_QUOTE' ? 'no quote' : 'refused'} tone="warn" />
                    ),
                },
                price('bid', 'Bid'),
                price('ask', 'Ask'),
                {
                  name: 'Quote time',
                  text: ({ sourceAgeMs }) => String(sourceAgeMs ?? ''),
                  cell: (quote) => <Since quote={quote} />,
                },
                {
                  name: 'Why',
                  text: ({ code, reason }) =>
                    code === undefined ? '' : `${refusalText(code)} (${reason ?? ''})`,
                },
              ]}
            />
          )}
        </Data>
      </Card>
      <QuotePrices />
      <Closures />
    </>
  );
}

/** The age goes on while nothing new arrives. */
function Since({ quote }: { readonly quote: Quote }): ReactElement {
  const now = useNow();
  const at = priceTimeOf(quote);
  if (at === undefined) return <>none</>;
  return (
    <time dateTime={new Date(at).toISOString()}>
      {new Date(at).toISOString().slice(11, 19)}, {durationText(now - at)} ago
    </time>
  );
}
