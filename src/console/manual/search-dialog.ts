import { create, find } from './elements';
import {
  createSearch,
  excerptOf,
  splitAtTerms,
  summaryOf,
  type Entry,
  type Result,
  type Search,
} from './search';

const LOAD_TIMEOUT_MS = 60_000;

const dialog = find('dialog', HTMLDialogElement);
const input = find('dialog input', HTMLInputElement);
const list = find('#Results', HTMLElement);
const status = find('dialog [role=status]', HTMLElement);

let loading: Promise<Search> | undefined;
let shown = Promise.resolve();
let selected = 0;

export function startSearch(): void {
  find('.open-search', HTMLElement).addEventListener('click', open);
  document.addEventListener('keydown', (event) => {
    const isShortcut = event.key === (event.ctrlKey || event.metaKey ? 'k' : '/');
    if (!isShortcut || dialog.open) return;
    event.preventDefault();
    open();
  });
  input.addEventListener('input', () => {
    shown = showResults();
  });
  input.addEventListener('keydown', (event) => {
    if (event.isComposing || !['ArrowDown', 'ArrowUp', 'Enter'].includes(event.key)) return;
    event.preventDefault();
    // Whoever pastes a name can press Enter before the index has arrived.
    if (event.key === 'Enter') void shown.then(() => list.querySelectorAll('a')[selected]?.click());
    else select(selected + (event.key === 'ArrowDown' ? 1 : -1));
  });
  // The dialog itself is the target of a click beside it. A result on the same page loads nothing, which would close it.
  dialog.addEventListener('click', ({ target }) => {
    if (target === dialog || (target as Element).closest('a') !== null) dialog.close();
  });
}

function open(): void {
  dialog.showModal();
  input.select();
  shown = showResults();
}

async function load(): Promise<Search> {
  status.textContent = 'Loading';
  const response = await fetch('/docs/search.json', { signal: AbortSignal.timeout(LOAD_TIMEOUT_MS) });
  return createSearch((await response.json()) as Entry[]);
}

async function showResults(): Promise<void> {
  loading ??= load();
  const search = await loading.catch(() => undefined);
  if (search === undefined) {
    loading = undefined;
    status.textContent = 'The search could not be loaded from the console. Type to try again.';
    return;
  }
  const results = search(input.value);
  list.replaceChildren(...results.map(optionOf));
  input.ariaExpanded = String(results.length > 0);
  status.textContent = summaryOf(input.value.trim(), results);
  select(0);
}

function optionOf(result: Result, index: number): HTMLElement {
  const marked = (text: string): (Node | string)[] =>
    splitAtTerms(text, result.terms).map((part, place) => (place % 2 === 0 ? part : create('mark', part)));
  const option = create(
    'a',
    create('small', ...marked([result.place, ...result.alerts].join(' · '))),
    create('b', ...marked(result.heading)),
    create('span', ...marked(excerptOf(result, input.value))),
  );
  return Object.assign(option, { href: result.address, id: `Result-${index}`, role: 'option' });
}

function select(index: number): void {
  const options = [...list.children];
  selected = Math.max(0, Math.min(index, options.length - 1));
  for (const option of options) option.ariaSelected = String(option === options[selected]);
  input.setAttribute('aria-activedescendant', options[selected]?.id ?? '');
  options[selected]?.scrollIntoView({ block: 'nearest' });
}
