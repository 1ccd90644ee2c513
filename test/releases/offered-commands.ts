import type { Argument, Command, Option } from 'commander';
import { tekilProgram } from '../../src/cli/program';
import { STATEMENT_COLUMNS } from '../../src/cli/statement';
import { instrumentLine } from '../../src/contracts/instruments';
import { statementPosition, statementTrade } from '../../src/contracts/statement-lines';
import { statementFormat } from '../../src/contracts/statements';
import { commandsOf } from '../support/commands';
import type { Offers } from './offered';
import { schemasOf, type Schema } from './schema';

/** The arguments, options and exit codes of each command of `tekil`. */
export function offeredCommands(): Offers {
  const commands = commandsOf(tekilProgram(), ['tekil']);
  const exits = commands.flatMap(([path, command]) => {
    const [exit] = /exits with .*/.exec(command.description()) ?? [];
    return exit === undefined ? [] : [[path, exit] as const];
  });
  return {
    sent: Object.fromEntries(commands.map(([path, command]) => [path, optionsOf(command)])),
    known: Object.fromEntries(exits),
  };
}

function optionsOf({ options, registeredArguments }: Command): Schema {
  const words = [
    ...registeredArguments.map((argument, index) => ({
      names: [`argument ${index + 1}`],
      required: argument.required,
      schema: valueOf(argument),
    })),
    ...options.map((option) => ({
      names: [option.short, option.long].filter((name) => name !== undefined),
      required: option.mandatory && option.defaultValue === undefined,
      schema: option.isBoolean() ? { type: 'boolean' } : { ...valueOf(option), ...environmentOf(option) },
    })),
  ];
  return {
    properties: Object.fromEntries(words.flatMap(({ names, schema }) => names.map((name) => [name, schema]))),
    required: words.filter(({ required }) => required).flatMap(({ names }) => names.slice(-1)),
  };
}

function valueOf({ argChoices, variadic, ...value }: Argument | Option): Schema {
  const text = { type: 'string', ...(argChoices === undefined ? {} : { enum: argChoices }) };
  const initial: unknown = value.defaultValueDescription ?? value.defaultValue;
  return {
    ...(variadic ? { type: 'array', items: text } : text),
    ...(initial === undefined ? {} : { default: initial }),
  };
}

function environmentOf({ envVar }: Option): Schema {
  return envVar === undefined ? {} : { environment: envVar };
}

/** The files that commands read, and the columns of those that they print. */
export function offeredFiles(): Offers {
  const columns = (names: readonly string[]): string[] => names.map((name, index) => `${index + 1}. ${name}`);
  const lines = { instrumentLine, statementTrade, statementPosition, statementFormat };
  const { schemas, definitions } = schemasOf(lines, 'input');
  return {
    sent: schemas,
    definitions,
    known: Object.fromEntries(
      Object.entries(STATEMENT_COLUMNS).map(([name, names]) => [`tekil statement ${name}`, columns(names)]),
    ),
  };
}
