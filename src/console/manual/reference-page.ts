import { version } from '../../../package.json';
import { entriesOf, findEntries, groupBySubject, type ApiDocument, type Entry } from './reference';

/** The script of public/reference: Swagger UI, with a search and a menu. */

const LOAD_TIMEOUT_MS = 120_000;
const ALL_SUBJECTS = 'All subjects';

interface SwaggerUi {
  readonly layoutActions: { updateFilter(operationIds: string): void };
}

/** The methods that we use of Swagger UI's immutable maps and lists. */
interface Collection {
  readonly size: number;
  get(key: string): Collection;
  getIn(keys: readonly string[]): unknown;
  update(key: string, change: (value: Collection) => Collection): Collection;
  map(change: (value: Collection) => Collection): Collection;
  filter(keep: (value: Collection) => boolean): Collection;
}

declare function SwaggerUIBundle(options: object): SwaggerUi;

const search = document.querySelector('#search') as HTMLInputElement;
const count = document.querySelector('#count') as HTMLElement;
const menu = document.querySelector('#subjects') as HTMLElement;

async function loadDocument(): Promise<ApiDocument> {
  const response = await fetch('openapi.json', { signal: AbortSignal.timeout(LOAD_TIMEOUT_MS) });
  if (!response.ok) throw new Error(`openapi.json has the status ${response.status}`);
  return (await response.json()) as ApiDocument;
}

/** Replaces Swagger UI's filter. The ids are separated by spaces. */
function opsFilter(subjects: Collection, operationIds: string): Collection {
  const ids = new Set<unknown>(operationIds.split(' '));
  const isFound = (each: Collection): boolean => ids.has(each.getIn(['operation', 'operationId']));
  return subjects
    .map((subject) => subject.update('operations', (operations) => operations.filter(isFound)))
    .filter((subject) => subject.get('operations').size > 0);
}

function startSwaggerUi(api: ApiDocument): SwaggerUi {
  return SwaggerUIBundle({
    dom_id: '#reference',
    // The document's own version is the same in every release.
    spec: { ...api, info: { ...api.info, version } },
    plugins: [() => ({ fn: { opsFilter }, components: { FilterContainer: () => null } })],
    deepLinking: true,
    displayOperationId: true,
    showExtensions: true,
    defaultModelExpandDepth: 3,
    defaultModelsExpandDepth: 0,
    // The page is only for reading. A request from it would carry the session of the operator who is signed in.
    supportedSubmitMethods: [],
    validatorUrl: null,
  });
}

/** Corrects the subject in a link to an operation, so that bookmarks survive a change of the subjects. */
function correctAddress(entries: readonly Entry[]): void {
  const entry = entries.find(({ operationId }) => location.hash.endsWith(`/${operationId}`));
  if (entry !== undefined)
    history.replaceState(null, '', `#/${encodeURIComponent(entry.subject)}/${entry.operationId}`);
}

function showOnly(ui: SwaggerUi, shown: readonly Entry[], total: number): void {
  count.textContent = `${shown.length} of ${total} operations`;
  document.body.classList.toggle('searching', shown.length < total);
  document.body.classList.toggle('nothing-found', shown.length === 0);
  ui.layoutActions.updateFilter(shown.map(({ operationId }) => operationId).join(' '));
  // Swagger UI draws only the visible rows of a long list, and has to measure again where that begins.
  dispatchEvent(new Event('resize'));
}

function menuButton(name: string, choose: () => void): HTMLButtonElement {
  const button = document.createElement('button');
  button.textContent = name;
  button.ariaCurrent = String(name === ALL_SUBJECTS);
  button.addEventListener('click', () => {
    for (const each of menu.children) each.ariaCurrent = String(each === button);
    choose();
    scrollTo(0, 0);
  });
  return button;
}

async function showReference(): Promise<void> {
  const api = groupBySubject(await loadDocument());
  const entries = entriesOf(api);
  const subjects = [ALL_SUBJECTS, ...api.tags.map(({ name }) => name)];
  correctAddress(entries);
  const ui = startSwaggerUi(api);
  const showResults = (): void => {
    const found = findEntries(entries, search.value);
    menu.replaceChildren();
    for (const name of subjects) {
      const shown = found.filter(({ subject }) => name === ALL_SUBJECTS || name === subject);
      const choose = (): void => {
        showOnly(ui, shown, entries.length);
      };
      if (shown.length > 0) menu.append(menuButton(name, choose));
    }
    showOnly(ui, found, entries.length);
  };
  showResults();
  search.addEventListener('input', () => {
    showResults();
    scrollTo(0, 0);
  });
}

showReference().catch((error: unknown) => {
  count.textContent = `The reference could not be loaded. Reload the page. ${String(error)}`;
});
