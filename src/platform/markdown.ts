import GithubSlugger from 'github-slugger';
import type { MarkedToken, Token, Tokens } from 'marked';

const BLOCKS = new Set(['paragraph', 'heading', 'code', 'list_item']);

/** Returns the text that a reader sees, without its markup. */
export function textOf(tokens: readonly Token[]): string {
  return tokens.map((token) => ownText(token as MarkedToken) + (BLOCKS.has(token.type) ? ' ' : '')).join('');
}

function ownText(token: MarkedToken): string {
  if (token.type === 'html') return '';
  if (token.type === 'list') return textOf(token.items);
  if (token.type === 'table')
    return token.rows
      .flat()
      .map((cell) => `${textOf(cell.tokens)} · `)
      .join('');
  if ('tokens' in token) return textOf(token.tokens);
  return 'text' in token ? token.text : ' ';
}

/** Returns a function that gives the headings of one page, in their order, the anchors that they have on GitHub. */
export function createAnchors(): (heading: Tokens.Heading) => string {
  const slugger = new GithubSlugger();
  return (heading) => slugger.slug(textOf(heading.tokens));
}
