import { Autocomplete } from '@base-ui/react/autocomplete';
import { Dialog } from '@base-ui/react/dialog';
import { keepPreviousData } from '@tanstack/react-query';
import { useEffect, useState, type KeyboardEvent as KeyEvent, type ReactElement } from 'react';
import { useLocation } from 'wouter';
import { api, dataOf, messageOf, useRead } from '../api/api';
import { useSymbols } from '../api/books';
import { capitalised } from '../format/words';
import { findHits, keyOf, rankHits, type Hit, type ReadList } from './hits';

const REFRESH_MS = 60_000;
const LABEL = 'Order, account, symbol or execution id';

/** Finds orders, accounts, symbols and plans by any part of their names, and groups and executions by their ids. The key "/" opens it on every page. */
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
  const [isEntered, setIsEntered] = useState(false);
  const [, navigate] = useLocation();
  const { hits, none, isCurrent } = useHits(text);
  const choose = ({ path }: Hit): void => {
    navigate(path);
    onChosen();
  };
  useEffect(() => {
    if (!isEntered || !isCurrent) return;
    setIsEntered(false);
    if (hits[0] !== undefined) choose(hits[0]);
  });
  // Until the answer is there, the list has the hits of an earlier text.
  const deferEnter = (event: KeyEvent): void => {
    if (event.key !== 'Enter' || isCurrent) return;
    event.stopPropagation();
    setIsEntered(true);
  };
  return (
    <Autocomplete.Root
      open
      inline
      items={hits}
      filter={null}
      autoHighlight="always"
      value={text}
      onValueChange={(typed) => {
        setText(typed);
        setIsEntered(false);
      }}
      itemToStringValue={({ name }: Hit) => name}
    >
      <Autocomplete.Input aria-label={LABEL} placeholder={LABEL} onKeyDownCapture={deferEnter} />
      <Autocomplete.Empty className="empty">{none}</Autocomplete.Empty>
      <Autocomplete.List className="hits" aria-busy={!isCurrent}>
        {(hit: Hit) => (
          <Autocomplete.Item
            key={keyOf(hit)}
            value={hit}
            onClick={() => {
              choose(hit);
            }}
          >
            {hit.name} <span className="quiet">{hit.about}</span>
          </Autocomplete.Item>
        )}
      </Autocomplete.List>
    </Autocomplete.Root>
  );
}

const readList = ((list, query) =>
  dataOf(api.GET(`/v1/operator/${list}` as '/v1/operator/orders', { params: { query } }))) as ReadList;

interface Found {
  readonly hits: readonly Hit[];
  /** The text for an empty list. */
  readonly none: string;
  /** True if the hits are those of this text. */
  readonly isCurrent: boolean;
}

function useHits(typed: string): Found {
  const isEmpty = typed.trim() === '';
  const symbols = useSymbols();
  const { data, error, isOutdated } = useRead({
    queryKey: ['search', typed],
    queryFn: () => findHits(typed, readList),
    enabled: !isEmpty,
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
    // An earlier search for this text may have come before its order.
    gcTime: 0,
  });
  if (isEmpty) return { hits: [], none: '', isCurrent: true };
  if (error !== null) return { hits: [], none: capitalised(messageOf(error)), isCurrent: true };
  const isCurrent = data !== undefined && isOutdated !== true;
  return {
    hits: rankHits(typed, data ?? [], symbols),
    none: isCurrent ? 'No matches.' : 'Loading',
    isCurrent,
  };
}
