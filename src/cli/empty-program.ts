import { Command } from 'commander';
import { VERSION } from '../platform/version';
import { keepLogsOutOfJson } from './output';

/** `tekil` without its commands. */
export function emptyProgram(): Command {
  const program = new Command('tekil')
    .description('Run and operate Tekil, an order system that is safe to retry')
    .version(VERSION)
    .showHelpAfterError('(use --help for a list of commands and options)');
  keepLogsOutOfJson(program);
  return program;
}
