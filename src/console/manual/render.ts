import { posix } from 'node:path';
import { Marked, Renderer, type MarkedToken, type RendererObject, type Token, type Tokens } from 'marked';
import { escapeHtml } from '../../platform/html';
import { createAnchors, textOf } from '../../platform/markdown';
import { addressOf } from './contents';

/** Code of this length fits a phone's line, so it needn't break, for example after the dashes of an option. */
const MAX_UNBROKEN_CODE_LENGTH = 32;

/** A heading, and the text up to the next one. */
export interface Section {
  readonly anchor: string;
  readonly depth: number;
  readonly heading: string;
  readonly text: string;
}

export interface Page {
  readonly file: string;
  readonly title: string;
  readonly html: string;
  readonly sections: readonly Section[];
  /** The files of the repository that it shows or links to. */
  readonly linked: readonly string[];
}

/** Returns code as HTML, or undefined for an unknown language. */
export type Highlight = (code: string, language: string) => string | undefined;

export function renderPage(file: string, markdown: string, highlight?: Highlight): Page {
  const anchors = new Map<Token, string>();
  const marked = new Marked({ renderer: rendererWith(anchors, highlight) });
  const tokens = marked.lexer(markdown);
  const anchorOf = createAnchors();
  const linked: string[] = [];
  void marked.walkTokens(tokens, (each) => {
    const token = each as MarkedToken;
    if (token.type === 'heading') anchors.set(token, anchorOf(token));
    if ((token.type !== 'link' && token.type !== 'image') || /^([#/]|[a-z]+:)/.test(token.href)) return;
    token.href = token.href.replace(/^[^#]+/, (path) => {
      const target = posix.join(posix.dirname(file), path).replace(/\/$/, '');
      linked.push(target);
      return addressOf(target);
    });
  });
  const sections = sectionsOf(tokens, anchors);
  return { file, title: sections[0]?.heading ?? file, html: marked.parser(tokens), sections, linked };
}

function sectionsOf(tokens: readonly Token[], anchors: ReadonlyMap<Token, string>): Section[] {
  const starts = tokens.flatMap(({ type }, index) => (type === 'heading' ? [index] : []));
  return starts.map((start, index) => {
    const heading = tokens[start] as Tokens.Heading;
    const text = textOf(tokens.slice(start + 1, starts[index + 1]));
    return {
      anchor: anchors.get(heading) ?? '',
      depth: heading.depth,
      heading: textOf(heading.tokens),
      text: text.replaceAll(/\s+/g, ' ').trim(),
    };
  });
}

/** Code and tables can scroll sideways, so the keyboard must be able to reach them. */
function rendererWith(anchors: ReadonlyMap<Token, string>, highlight?: Highlight): RendererObject {
  const standard = new Renderer();
  return {
    heading(heading) {
      const { depth, tokens } = heading;
      const anchor = anchors.get(heading) ?? '';
      const link = `<a class="anchor" href="#${anchor}" aria-hidden="true" tabindex="-1"></a>`;
      return `<h${depth} id="${anchor}">${this.parser.parseInline(tokens)}${link}</h${depth}>\n`;
    },
    code({ text, lang = '' }) {
      const [language = ''] = lang.split(' ');
      const html = highlight?.(text, language) ?? escapeHtml(text);
      // A session also has prompts and output, which nobody wants to paste.
      const kind = language === 'console' ? 'code session' : 'code';
      return `<div class="${kind}"><pre tabindex="0"><code>${html}</code></pre></div>\n`;
    },
    table(table) {
      const names = table.header.map(({ tokens }) => escapeHtml(textOf(tokens)));
      let cell = 0;
      const html = standard.table
        .call(this, table)
        .replaceAll('<td', () => `<td data-column="${names[cell++ % names.length] ?? ''}"`);
      return `<div class="table columns-${names.length}" tabindex="0">${html}</div>\n`;
    },
    codespan({ text }) {
      return text.length <= MAX_UNBROKEN_CODE_LENGTH && `<code class="short">${escapeHtml(text)}</code>`;
    },
    image(image) {
      return `<a href="${escapeHtml(image.href)}">${standard.image.call(this, image)}</a>`;
    },
  };
}
