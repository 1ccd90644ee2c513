import { execFileSync } from 'node:child_process';
import type { Command } from 'commander';
import { programFor, tekilProgram } from '../../src/cli/program';
import { packageRoot } from '../../src/platform/package-root';

const NAMES = tekilProgram().commands.map((command) => command.name());

/** Returns what a command line prints instead of running an action, and its exit code. */
function answerOf(program: Command, words: readonly string[]) {
  let printed = '';
  const print = (text: string) => (printed += text);
  const capture = (command: Command): void => {
    command.exitOverride().configureOutput({ writeOut: print, writeErr: print });
    for (const below of command.commands) capture(below);
  };
  capture(program);
  try {
    program.parse(words, { from: 'user' });
  } catch (error) {
    return { printed, exitCode: (error as { exitCode: number }).exitCode };
  }
  throw new Error('an action has run');
}

test.each([
  '',
  '--help',
  '--version',
  'help',
  'ordr',
  'ordr status',
  'run nothing',
  'dedup status --help',
  'order show --nothing',
  '--help order',
  '-- order --help',
  ...NAMES.flatMap((name) => [`${name} --help`, `help ${name}`]),
])('"tekil %s" answers as it does with all commands loaded', (line) => {
  const words = line.split(' ').filter((word) => word !== '');
  const expected = answerOf(tekilProgram(), words);
  expect(expected.printed).not.toBe('');
  expect(answerOf(programFor(words), words)).toEqual(expected);
});

test.each([
  ['--help', []],
  ['order show', ['pg']],
  ['trading halt', ['pg']],
  ['status', ['pg', 'kafkajs', '@temporalio/client']],
])('of the large packages, "tekil %s" loads only %j', (line, expected) => {
  const code = `
    require('./dist/src/cli/program').programFor('${line}'.split(' '));
    console.log(Object.keys(require.cache).join());`;
  const loaded = execFileSync(process.execPath, ['--eval', code], { cwd: packageRoot() }).toString();
  const large = ['pg', 'express', 'kafkajs', '@temporalio/client'];
  expect(large.filter((name) => loaded.includes(`/node_modules/${name}/`))).toEqual(expected);
});
