import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Argument, Command, Option } from 'commander';
import { tekilProgram } from '../../src/cli/program';
import { packageRoot } from '../../src/platform/package-root';
import { commandsOf, isRunnable } from '../support/commands';

export const COMMANDS_PAGE = join('docs', 'commands.md');

/** The page explains these options once. A command repeats one only if it describes it differently. */
const COMMON_OPTIONS = ['--database-url', '--json', '--table', '--by', '--idempotency-key', '--dry-run'];

const INTRODUCTION = `# Commands

This page lists every command of \`tekil\` with its options. It is generated from the help texts, which \`--help\` prints after any
command. In a clone, read \`tekil\` as \`npm run tekil --\`, and in [your own project](installation.md) as \`npx tekil\`.`;

/** Returns the text of docs/commands.md. */
export function commandReference(): string {
  const program = tekilProgram();
  const options = commandsOf(program).flatMap(([, command]) => command.options);
  const common = COMMON_OPTIONS.map((flag) => optionRow(options.find(({ long }) => long === flag)!));
  const groups = [...new Set(program.commands.map((command) => command.helpGroup()))].flatMap((group) => {
    const commands = program.commands.filter((command) => command.helpGroup() === group);
    return [
      `## ${group.replace(/:$/, '')}`,
      overview(commands),
      ...commands.flatMap((command) => sections(command, common)),
    ];
  });
  return `${[INTRODUCTION, '## Common options', table('option', common), ...groups].join('\n\n')}\n`;
}

/** Returns the paragraphs for a command, and for all commands below it. */
function sections(command: Command, common: readonly string[]): string[] {
  return [
    `### ${fullName(command)}`,
    `${prose(command.description()).replace(/^./, (letter) => letter.toUpperCase())}.`,
    ...(isRunnable(command) ? details(command, common) : []),
    ...(command.commands.length > 0 ? [overview(command.commands)] : []),
    ...command.commands.flatMap((below) => sections(below, common)),
  ];
}

function details(command: Command, common: readonly string[]): string[] {
  const options = command.options.filter(({ hidden }) => !hidden);
  const shared = options.filter((option) => common.includes(optionRow(option)));
  const own = options.filter((option) => !shared.includes(option));
  const usage = [
    fullName(command),
    ...command.registeredArguments.map(placeholder),
    ...own.filter(isRequired).map(({ flags }) => flags),
  ];
  const explained = command.registeredArguments.filter(({ description }) => description !== '');
  const rows = [...explained.map((each) => row(code(placeholder(each)), facts(each))), ...own.map(optionRow)];
  const flags = shared.map((option) => code(`--${option.name()}`));
  return [
    `\`\`\`text\n${usage.join(' ')}\n\`\`\``,
    ...(rows.length > 0 ? [table(explained.length > 0 ? 'argument or option' : 'option', rows)] : []),
    ...(flags.length > 0 ? [`[Common options](#common-options): ${flags.join(', ')}.`] : []),
  ];
}

function overview(commands: readonly Command[]): string {
  return `Commands: ${commands.map(link).join(', ')}.`;
}

function optionRow(option: Option): string {
  const variable = option.envVar === undefined ? [] : [`or set ${code(option.envVar)}`];
  const name = `${code(option.flags)}${isRequired(option) ? ' (required)' : ''}`;
  return row(name, [...facts(option), ...variable]);
}

/** Prefers the description of a default to its value, which can depend on the machine. */
function facts(input: Argument | Option): string[] {
  const value: unknown = input.defaultValue;
  const shown = ['string', 'number'].includes(typeof value) && value !== '' ? code(String(value)) : undefined;
  const fallback = input.defaultValueDescription ?? shown;
  return [
    prose(input.description),
    input.argChoices === undefined ? '' : `one of ${input.argChoices.map(code).join(', ')}`,
    fallback === undefined ? '' : `default: ${fallback}`,
  ].filter((fact) => fact !== '');
}

function isRequired(option: Option): boolean {
  return option.mandatory && option.defaultValue === undefined;
}

function placeholder(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}

function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}

function link(command: Command): string {
  return `[${command.name()}](#${fullName(command).replaceAll(' ', '-')})`;
}

/** Turns a help text into Markdown: options, settings and addresses become code, and pages become links. */
function prose(text: string): string {
  return text
    .replaceAll(/[<*]/g, '\\$&')
    .replaceAll(/--[a-z-]+|\b[A-Z]+_[A-Z_]+(?:=\w+)?|\w+:\/\/\S+/g, code)
    .replaceAll(/docs\/([\w-]+)\.md/g, 'see [$1]($1.md)');
}

function table(heading: string, rows: readonly string[]): string {
  return [`| ${heading} | meaning |`, '| --- | --- |', ...rows].join('\n');
}

function row(name: string, meanings: readonly string[]): string {
  const cells = [name, meanings.join('; ')].map((cell) => cell.replaceAll('|', '\\|'));
  return `| ${cells.join(' | ')} |`;
}

function code(text: string): string {
  return `\`${text}\``;
}

if (require.main === module) writeFileSync(join(packageRoot(), COMMANDS_PAGE), commandReference());
