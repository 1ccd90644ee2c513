import { Command } from 'commander';
import { logToStandardError } from '../platform/logger';
import { VERSION } from '../platform/version';
import { COMMAND_LIST, type ListedCommand } from './command-list';
import type { OutputOptions } from './output';

const nameOf = ({ term }: ListedCommand): string => term.replace(/ .*/, '');

/** The command line of `tekil`, with all commands. */
export function tekilProgram(): Command {
  return buildProgram(() => true);
}

/** The command line for these arguments. It loads only the first command that they name; the others have just their help line. */
export function programFor(words: readonly string[]): Command {
  const names = new Set(Object.values(COMMAND_LIST).flat().map(nameOf));
  const wanted = words.find((word) => names.has(word));
  return buildProgram((name) => name === wanted);
}

function buildProgram(isNeeded: (name: string) => boolean): Command {
  const program = new Command('tekil')
    .description('Run and operate Tekil, an order system that is safe to retry')
    .version(VERSION)
    .showHelpAfterError('(use --help for a list of commands and options)')
    .hook('preAction', keepLogsOutOfJson);
  for (const [heading, commands] of Object.entries(COMMAND_LIST)) {
    program.commandsGroup(heading);
    for (const listed of commands) {
      if (isNeeded(nameOf(listed))) listed.load()(program);
      else program.command(listed.term);
      program.commands.at(-1)?.description(listed.description);
    }
  }
  program.commandsGroup('Help:').helpCommand(true);
  return program;
}

/** With `--json`, log lines go to standard error, so that standard output is one document. */
function keepLogsOutOfJson(_: Command, command: Command): void {
  if (command.optsWithGlobals<OutputOptions>().json === true) logToStandardError();
}
