import '@fontsource-variable/inter';
import '../styles/theme.css';
import './frame.css';
import './article.css';
import './search.css';
import { create, find } from './elements';
import { startSearch } from './search-dialog';

const COPIED_MS = 1_500;
/** A heading counts as read from this distance to the window's top. */
const READING_LINE_PX = 120;

function addCopyButton(block: Element): void {
  const code = block.textContent;
  const button = create('button', 'Copy');
  const show = (text: string) => (): void => {
    button.textContent = text;
  };
  button.addEventListener('click', () => {
    navigator.clipboard.writeText(code).then(show('Copied'), show('Not allowed'));
    setTimeout(show('Copy'), COPIED_MS);
  });
  block.append(button);
}

/** Scrolls only the list. `scrollIntoView` would also move the page, and where the Tab key begins. */
function reveal(link: HTMLElement | null | undefined): void {
  const list = link?.parentElement;
  if (!link || !list) return;
  const top = link.offsetTop - list.scrollTop;
  if (top < 0 || top + link.offsetHeight > list.clientHeight)
    list.scrollTop = link.offsetTop - list.clientHeight / 2;
}

function markSection(): void {
  const links = [...document.querySelectorAll<HTMLAnchorElement>('nav.outline a')];
  const current = links.findLast(({ hash }) => {
    const heading = document.getElementById(decodeURIComponent(hash.slice(1)));
    return heading !== null && heading.getBoundingClientRect().top < READING_LINE_PX;
  });
  for (const link of links) link.ariaCurrent = link === current ? 'location' : null;
  reveal(current);
}

function revealPage(): void {
  reveal(document.querySelector<HTMLElement>('.menu [aria-current]'));
}

startSearch();
// Plain HTTP has no clipboard.
if (window.isSecureContext) document.querySelectorAll('.code:not(.session)').forEach(addCopyButton);
revealPage();
find('.menu', HTMLElement).addEventListener('toggle', revealPage);
markSection();
document.addEventListener('scroll', markSection);
