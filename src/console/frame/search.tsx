import { Autocomplete } from '@base-ui/react/autocomplete';
import { Dialog } from '@base-ui/react/dialog';
import { keepPreviousData } from '@tanstack/react-query';
import { useEffect, useState, type ReactElement } from 'react';
import { useLocation } from 'wouter';
import { lowerCase } from '../../domain/letter-case';
import { orderPath } from './address';
import { api, dataOf, messageOf, useRead } from '../api/api';
import { useSymbols } from '../api/books';
import type { Order, Schemas } from '../api/schemas';
import { quantityText } from '../format/figures';
import { capitalised, countText, sideName, statusName } from '../format/words';

interface Hit {
  readonly path: string;
  readonly name: string;
  readonly about: string;
}

const MAX_HITS = 8;
const REFRESH_MS = 60_000;

/** Finds orders, accounts, symbols and executions by any part of their names. The key "/" opens it on every page. */
export function Search(): ReactElement {
  const [isOpen, setIsOpen] = useState(false);
  useEffect(() => {
    const open = (event: KeyboardEvent): void => {
      if (event.key !== '/' || isTyping(event.target)) return;
      event.preventDefault();
      setIsOpen(true);
    };
    document.addEventListener('keydown', open);
    return () => {
      document.removeEventListener('keydown', open);
    };
  }, []);
  return (
    <Dialog.Root open={isOpen} onOpenChange={setIsOpen}>
      <Dialog.Trigger className="link quiet">
        Search <kbd>/</kbd>
      </Dialog.Trigger>
      <Dialog.Portal>
        <Dialog.Backdrop className="backdrop" />
        <Dialog.Popup className="dialog search" aria-label="Search">
          <Hits
            onChosen={() => {
              setIsOpen(false);
            }}
          />
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && target.matches('input, select, textarea');
}

function Hits({ onChosen }: { readonly onChosen: () => void }): ReactElement {
  const [text, setText] = useState('');
  const [, navigate] = useLocation();
  const { hits, none } = useHits(text.trim());
  return (
    <Autocomplete.Root
      open
      inline
      items={hits}
      filter={null}
      autoHighlight="always"
      value={text}
      onValueChange={setText}
      itemToStringValue={({ name }: Hit) => name}
    >
      <Autocomplete.Input
        aria-label="Order, account, symbol or execution id"
        placeholder="Order, account, symbol or execution id"
      />
      <Autocomplete.Empty className="empty">{none}</Autocomplete.Empty>
      <Autocomplete.List className="hits">
        {(hit: Hit) => (
          <Autocomplete.Item
            key={hit.path}
            value={hit}
            onClick={() => {
              navigate(hit.path);
              onChosen();
            }}
          >
            {hit.name} <span className="quiet">{hit.about}</span>
          </Autocomplete.Item>
        )}
      </Autocomplete.List>
    </Autocomplete.Root>
  );
}

/** `none` is the text for an empty list. */
function useHits(text: string): { readonly hits: readonly Hit[]; readonly none: string } {
  const params = { query: { text, limit: MAX_HITS } };
  const symbols = useSymbols();
  const {
    data: found,
    error,
    isOutdated,
  } = useRead({
    queryKey: ['search', text],
    queryFn: () => Promise.all([dataOf(api.GET('/v1/operator/accounts', { params })), findOrders(text)]),
    enabled: text !== '',
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  if (text === '') return { hits: [], none: '' };
  const wanted = plain(text);
  const fits = (name: string): boolean => wanted !== '' && plain(name).includes(wanted);
  const hits = [
    ...(found?.[0].accounts ?? []).map(accountHit),
    ...symbols.filter(fits).slice(0, MAX_HITS).map(symbolHit),
    ...(found?.[1] ?? []).map(orderHit),
  ];
  if (error !== null) return { hits, none: capitalised(messageOf(error)) };
  return { hits, none: found === undefined || isOutdated === true ? 'Loading' : 'No matches.' };
}

/** Makes `EUR/USD` find `EURUSD`. */
function plain(name: string): string {
  return lowerCase(name).replaceAll(/[^\p{L}\d]/gu, '');
}

async function findOrders(text: string): Promise<readonly Order[]> {
  const find = async (query: { readonly text: string } | { readonly executionId: string }) =>
    (await dataOf(api.GET('/v1/operator/orders', { params: { query: { ...query, limit: MAX_HITS } } })))
      .orders;
  const [named, filled] = await Promise.all([find({ text }), find({ executionId: text })]);
  return [
    ...filled,
    ...named.filter((order) => !filled.some((each) => orderPath(each) === orderPath(order))),
  ];
}

function accountHit({ accountId, displayName, openOrders }: Schemas['Account']): Hit {
  const about = `account ${accountId}, ${countText(openOrders, 'open order')}`;
  return { path: `/accounts/${accountId}`, name: displayName ?? accountId, about };
}

function symbolHit(symbol: string): Hit {
  return { path: `/orders?symbol=${encodeURIComponent(symbol)}`, name: symbol, about: 'symbol' };
}

function orderHit(order: Order): Hit {
  const { accountId, side, quantity, symbol, status } = order;
  const about = `${accountId} · ${sideName(side).toLowerCase()} ${quantityText(quantity)} ${symbol} · ${statusName(status).toLowerCase()}`;
  return { path: orderPath(order), name: order.clientOrderId, about };
}
