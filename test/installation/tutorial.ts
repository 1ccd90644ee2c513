import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import {
  codeBlocks,
  commandsOfSession,
  documentedCommands,
  type DocumentedCommand,
} from '../support/documentation';
import { openShell, type Shell } from '../repository/shell';
import { waitFor } from '../support/wait-for';

const END = 'the command has ended with';
/** Longer than the tutorial's pause of a minute. */
const COMMAND_TIMEOUT_MS = 120_000;
/** Commands that only read. A reader runs them a moment later, so the test repeats them until they match. */
const READS = /^(?:api \S+$|curl -s "|tekil \S+ (?:show|list) )/;
/** The answer of a busy machine. The manual says to send the same request again. */
const PENDING = '"outcome":"pending"';
const MAX_RETRIES = 5;
/** Makes `tekil` print what a reader sees in a terminal. */
const AS_TERMINAL = '--import=data:text/javascript,process.stdout.isTTY=true';

/** The commands of a page that are meant for the tutorial's terminal. */
export function tutorialCommands(page: string): DocumentedCommand[] {
  return codeBlocks()
    .filter(({ place, info }) => place.startsWith(`${page}:`) && info === 'console tutorial')
    .flatMap(commandsOfSession);
}

/** The README's first command that begins with these words, with all that follows on its line. */
export function readmeCommand(start: string): string {
  const found = documentedCommands().find(
    ({ place, text }) => place.startsWith('README.md:') && text.startsWith(start),
  );
  if (found === undefined) throw new Error(`no block of the README has "${start}"`);
  return found.text;
}

/** The second terminal of docs/tutorial.md: one shell, in the folder of a project that has installed Tekil. */
export class TutorialTerminal {
  readonly #shell: ChildProcessWithoutNullStreams;
  #printed = '';

  /** @param welcome what `tekil start` has printed */
  constructor(shell: Shell, folder: string, environment: NodeJS.ProcessEnv, welcome: string) {
    const program = codeBlocks().find(({ info }) => info === 'js fill.mjs')!;
    writeFileSync(join(folder, 'fill.mjs'), program.text);
    const env = {
      ...environment,
      PATH: [join(folder, 'node_modules', '.bin'), environment['PATH']].join(delimiter),
      NODE_OPTIONS: AS_TERMINAL,
      TEKIL_TABLES: 'on',
      API: /API +(http\S+)/.exec(welcome)?.[1],
      VENUE: /Venue +(http:\/\/[^/]+)/.exec(welcome)?.[1],
    };
    this.#shell = openShell(shell, { cwd: folder, env });
    this.#shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#printed += text;
    });
  }

  /** Returns what a command prints. @throws if it fails */
  async run(command: string): Promise<string> {
    this.#printed = '';
    // After an error of its own, zsh drops the rest of the line.
    this.#shell.stdin.write(`{ ${command}\n} 2>&1 </dev/null\necho "${END} $?"\n`);
    const ending = new RegExp(`^(.*)${END} (\\d+)\n$`, 's');
    const hasEnded = () => ending.exec(this.#printed) ?? false;
    const [, printed = '', code] = await waitFor(command, hasEnded, COMMAND_TIMEOUT_MS);
    if (code !== '0') throw new Error(`${command}\nexits with ${code}:\n${printed}`);
    return printed.replaceAll('\r', '').trimEnd();
  }

  /** Runs the commands, and throws at the first that doesn't print what its page shows. */
  async follow(commands: readonly DocumentedCommand[]): Promise<void> {
    for (const { place, text, output } of commands) {
      const check = async (): Promise<true> => {
        let printed = await this.run(text);
        for (let retry = 0; retry < MAX_RETRIES && printed.includes(PENDING); retry += 1)
          printed = await this.run(text);
        if (patternOf(output).test(`${printed}\n`)) return true;
        throw new Error(`${place}: ${text}\nshould print\n${output.join('\n')}\nbut prints\n${printed}`);
      };
      await (READS.test(text) ? waitFor(text, check) : check());
    }
  }

  close(): void {
    this.#shell.kill('SIGHUP');
  }
}

/** The whole output must match, numbers too. `…` stands for a part of its line or, alone, for any number of lines. */
function patternOf(output: readonly string[]): RegExp {
  const literal = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);
  const lines = output.map((line) =>
    line === '…' ? '(?:.*\n)*' : `${line.split('…').map(literal).join('.*')}\n`,
  );
  return new RegExp(`^${lines.join('') || '\n'}$`);
}
