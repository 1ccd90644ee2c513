import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Marked } from 'marked';
import { createAnchors } from './markdown';
import { packageRoot } from './package-root';

/** A page that loads nothing and runs nothing. */
export const ERROR_PAGE_HEADERS = {
  'content-type': 'text/html; charset=utf-8',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
};

/** The path to which the `type` of a problem document links, without its anchor. */
export const ERROR_PAGE_PATH = '/docs/errors';

/** Returns docs/errors.md as HTML. Each heading is the anchor that problem documents link to. */
export function readErrorPage(): string {
  const anchorOf = createAnchors();
  const html = new Marked({
    renderer: {
      heading(heading) {
        const { depth, tokens } = heading;
        return `<h${depth} id="${anchorOf(heading)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      // Only the console has the other pages, so a link to one of them becomes text.
      link({ href, tokens }) {
        return /^(#|https:)/.test(href) ? false : this.parser.parseInline(tokens);
      },
    },
  }).parse(readFileSync(join(packageRoot(), 'docs', 'errors.md'), 'utf8'), { async: false });
  return `<!doctype html>\n<html lang="en">\n<title>API errors</title>\n${html}</html>\n`;
}
