import { codeBlocks } from '../support/documentation';

/** A line, with its continuations and its here-document. */
const COMMAND = /^(?:.*\\\n)*(?:.*<<'END'\n[^]*?^END|.+)$/gm;

const PAGES = { install: 'docs/production.md', upgrade: 'docs/upgrading.md' } as const;

/** The code blocks that are marked with this word, on its page. */
export function stepsOf(word: keyof typeof PAGES): string[] {
  return codeBlocks()
    .filter(({ place, info }) => place.startsWith(PAGES[word]) && info === `sh ${word}`)
    .map(({ text }) => text);
}

/** The commands that go from the packed file to the first trade. */
export const COMMANDS: readonly string[] = stepsOf('install').join('').match(COMMAND) ?? [];

/** The names of the variables that they export. */
export const SETTINGS: readonly string[] = COMMANDS.filter((command) => /\bexport\b/.test(command)).flatMap(
  (command) => command.match(/(?<=\s)[A-Z_]+(?==)/g) ?? [],
);

/** @throws {Error} unless exactly one command has this text */
export function commandWith(text: string): string {
  const [found, other] = COMMANDS.filter((command) => command.includes(text));
  if (found === undefined || other !== undefined) throw new Error(`not exactly one command has "${text}"`);
  return found;
}
