import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

export interface CodeBlock {
  /** The path of the page and the number of the line above the block. */
  readonly place: string;
  /** The language. A second word says what is needed to run it, e.g. `kubernetes`. */
  readonly info: string;
  readonly text: string;
}

export interface DocumentedCommand {
  readonly place: string;
  readonly text: string;
  /** What the page says that it prints; empty if it doesn't say. */
  readonly output: readonly string[];
}

export function documentationPages(): string[] {
  const pagesIn = (folder: string): string[] =>
    readdirSync(join(packageRoot(), folder))
      .filter((file) => file.endsWith('.md'))
      .map((file) => join(folder, file));
  return [...pagesIn('.'), ...pagesIn('docs')];
}

export function readPage(page: string): string {
  return readFileSync(join(packageRoot(), page), 'utf8');
}

export function codeBlocks(): CodeBlock[] {
  return documentationPages().flatMap((page) => {
    const text = readPage(page);
    return [...text.matchAll(/^```(\w.*)?\n([\s\S]*?)^```$/gm)].map((match) => ({
      place: `${page}:${text.slice(0, match.index).split('\n').length}`,
      info: match[1] ?? '',
      text: match[2] ?? '',
    }));
  });
}

/** The commands of shell scripts (`sh`), and those of sessions (`console`) with what they print. */
export function documentedCommands(): DocumentedCommand[] {
  return codeBlocks().flatMap((block) => {
    const { place, info, text } = block;
    if (info === 'sh')
      return joinLines(text)
        .split('\n')
        .slice(0, -1)
        .map((line) => ({ place, text: line, output: [] }));
    return info === 'console' ? commandsOfSession(block) : [];
  });
}

export function commandsOfSession({ place, text }: CodeBlock): DocumentedCommand[] {
  return joinLines(text)
    .split(/^\$ /m)
    .slice(1)
    .map((part) => {
      const [command = '', ...output] = part.trimEnd().split('\n');
      return { place, text: command, output };
    });
}

/** A command continues on the next line after a backslash. */
function joinLines(text: string): string {
  return text.replaceAll('\\\n', '');
}

/** Splits a command into words like a shell, without what follows: a comment, a pipe or a redirection. */
export function wordsOf(command: string): string[] {
  const [own = ''] = command.split(/ +(?:#|\||>) ?/, 1);
  return [...own.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)].map(
    ([, single, double, plain]) => single ?? double ?? plain ?? '',
  );
}

/** The anchors of a page's headings, as GitHub makes them. `<a id>` in a heading keeps an anchor that was released. */
export function anchorsOf(page: string): string[] {
  const headings = readPage(page)
    .replaceAll(/^```[\s\S]*?^```$/gm, '')
    .matchAll(/^#+ (.+)$/gm);
  return [...headings].flatMap(([, heading = '']) => [
    ...(heading.match(/(?<=<a id=")[^"]+/g) ?? []),
    heading
      .replaceAll(/<[^>]+>/g, '')
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  ]);
}
