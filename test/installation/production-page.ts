import { codeBlocks } from '../support/documentation';

/** A line, with its continuations and its here-document. */
const COMMAND = /^(?:.*\\\n)*(?:.*<<'END'\n[^]*?^END|.+)$/gm;

/** The code blocks of docs/production.md that are marked with this word. */
export function stepsOf(word: 'install' | 'upgrade'): string[] {
  return codeBlocks()
    .filter(({ place, info }) => place.startsWith('docs/production.md') && info === `sh ${word}`)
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
