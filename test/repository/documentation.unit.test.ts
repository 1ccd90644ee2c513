import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseSync } from '@swc/core';
import type { Command } from 'commander';
import { tekilProgram } from '../../src/cli/program';
import { CONFIG_VARIABLES } from '../../src/config/config';
import { CONTRIBUTOR_PAGES, MENU } from '../../src/console/manual/contents';
import { ERROR_CODES } from '../../src/contracts/error-codes';
import { packageRoot } from '../../src/platform/package-root';
import { commandReference, COMMANDS_PAGE } from './command-reference';
import { isRunnable } from '../support/commands';
import {
  anchorsOf,
  codeBlocks,
  commandsOfSession,
  documentationPages,
  documentedCommands,
  readPage,
  wordsOf,
} from '../support/documentation';

const pages = documentationPages();
const blocks = codeBlocks();
const commands = documentedCommands();
const tekilCommands = commands.filter(({ text }) => /^(npx )?tekil /.test(text));

/** What stands between backticks in the text of a page, outside of code blocks. */
function codeIn(page: string): string[] {
  const text = readPage(page).replaceAll(/^```[\s\S]*?^```$/gm, '');
  return [...text.matchAll(/`([^`\n]+)`/g)].map(([, code = '']) => code);
}

/** Makes a program that only checks how it is called. */
function withoutActions(command: Command): Command {
  command.exitOverride().configureOutput({ writeErr: () => undefined });
  if (isRunnable(command)) command.action(() => undefined);
  command.commands.forEach(withoutActions);
  return command;
}

/** Values for the placeholders that a command would refuse. */
const SAMPLES: Readonly<Record<string, string>> = {
  DAY: '2026-03-14',
  NAME: 'retail',
  'HOST:PORT/DATABASE': 'postgres.example.com:5432/tekil',
};

/** Returns the command that the first words name, and the other words. */
function findCommand(command: Command, words: readonly string[]): [Command, readonly string[]] {
  const below = command.commands.find((each) => each.name() === words[0]);
  return below === undefined ? [command, words] : findCommand(below, words.slice(1));
}

const root = tekilProgram();

/**
 * Checks code in a page's text. A command with `tekil` and an option must be complete, unless it is only mentioned. Any other
 * must name a command and options that exist.
 */
function faultOfInline(code: string, isMention = false): string | undefined {
  const call = /^(?:npx )?tekil ([a-z].*)/.exec(code)?.[1];
  const words = wordsOf(call ?? code);
  const [command, rest] = findCommand(root, words);
  if (call === undefined && !isRunnable(command)) return undefined;
  const flags = rest.filter((word) => word.startsWith('--'));
  const unknown = flags.find((flag) => !command.options.some(({ long }) => long === flag));
  if (unknown !== undefined) return `unknown option ${unknown}`;
  return call === undefined ? undefined : faultOfCall(words, !isMention && flags.length > 0);
}

function faultOfCall(words: readonly string[], isComplete: boolean): string | undefined {
  const [command, [next = '--']] = findCommand(root, words);
  if (command.commands.length > 0 && !next.startsWith('--')) return `unknown command ${next}`;
  if (!isComplete) return undefined;
  const args = words.map((word) => SAMPLES[word] ?? word);
  try {
    withoutActions(tekilProgram()).parse(args, { from: 'user' });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

describe('the documentation', () => {
  beforeAll(() => {
    // Commands that need a database refuse to be called without its address.
    process.env['DATABASE_URL'] ??= 'postgres://127.0.0.1/tekil';
  });

  test.each(pages)('%s: every link leads to a page and a heading', (page) => {
    const links = [...readPage(page).matchAll(/\]\((?!https?:)([^)#\s]*)#?([^)\s]*)\)/g)];
    const broken = links.filter(([, path = '', anchor = '']) => {
      const target = path === '' ? page : join(dirname(page), path);
      if (!existsSync(join(packageRoot(), target))) return true;
      return anchor !== '' && !anchorsOf(target).includes(anchor);
    });
    expect(broken.map(([link]) => link)).toEqual([]);
  });

  test("has the menu's six parts in the README, with the same pages in the same order", () => {
    const rows = readPage('README.md')
      .split('## The manual')[1]!
      .matchAll(/^\| (.+?) +\| (\[.+)$/gm);
    const parts = [...rows].map(([, part, links]) => [part, links!.match(/(?<=\]\()[^)]+/g)]);
    expect(parts).toHaveLength(6);
    expect(parts).toEqual(
      Object.entries(MENU).map(([part, names]) => [
        part,
        Object.keys(names).filter((file) => file !== 'README.md'),
      ]),
    );
  });

  test('has a link from CONTRIBUTING.md to every other page for contributors', () => {
    const text = readPage('CONTRIBUTING.md');
    expect(CONTRIBUTOR_PAGES.filter((page) => !text.includes(`(${page})`))).toEqual(['CONTRIBUTING.md']);
  });

  test.each([
    { part: 'README.md', maxWords: 1_000 },
    { part: 'CONTRIBUTING.md', maxWords: 1_100 },
    { part: 'ARCHITECTURE.md', maxWords: 3_000 },
  ])('$part stays short enough to be read', ({ part, maxWords }) => {
    const text = pages
      .filter((page) => page.startsWith(part))
      .map(readPage)
      .join('');
    expect(text.match(/\S+/g)!.length).toBeLessThanOrEqual(maxWords);
  });

  test('names only files that exist', () => {
    const folders = ['src', 'test', 'workflows', 'activities', 'migrations', 'deploy'];
    const files = [
      ...readdirSync(packageRoot()),
      ...folders.flatMap((folder) =>
        readdirSync(join(packageRoot(), folder), { recursive: true }).map((file) =>
          join(folder, String(file)),
        ),
      ),
    ];
    const isFile = (name: string): boolean =>
      files.some((file) => [name, `${name}.test.ts`].some((end) => `/${file}`.endsWith(`/${end}`)));
    const named = pages.flatMap((page) =>
      codeIn(page)
        .filter((code) =>
          /^(?:(?:src|test|deploy|migrations)\/)?(?:[\w-]+\/)*[\w-]+\.(ts|sql|yml|yaml|(unit|property|db|kafka|workflow|e2e|fault|outside|drill))$/.test(
            code,
          ),
        )
        .map((code) => `${page}: ${code}`),
    );
    expect(named.length).toBeGreaterThan(100);
    expect(named.filter((name) => !isFile(name.split(': ')[1] ?? ''))).toEqual([]);
  });

  test('names only settings that exist', () => {
    const groups = new Set(CONFIG_VARIABLES.map((name) => name.split('_')[0]));
    // The last two name the folders of servers on this machine.
    const known = new Set<string>([
      ...CONFIG_VARIABLES,
      ...Object.keys(ERROR_CODES),
      'MARGIN_CALL',
      'MARGIN_CHANGED',
      // OpenTelemetry's own.
      'OTEL_BSP_MAX_QUEUE_SIZE',
      'OTEL_LOG_LEVEL',
      'OTEL_RESOURCE_ATTRIBUTES',
      'OTEL_TRACES_EXPORTER',
      'TEMPORAL_SERVER_BIN',
      'KAFKA_HOME',
    ]);
    // The changelog also names those that were removed.
    const manual = pages.filter((page) => page !== 'CHANGELOG.md');
    const unknown = manual.flatMap((page) =>
      codeIn(page)
        .map((code) => /^([A-Z]+)_[A-Z_]*[A-Z](?==|$)/.exec(code))
        .filter((match) => match !== null && groups.has(match[1]) && !known.has(match[0]))
        .map((match) => `${page}: ${match?.[0]}`),
    );
    expect(unknown).toEqual([]);
  });

  test.each(tekilCommands)('$place: $text', async ({ text }) => {
    const words = wordsOf(text.replace(/^npx /, '')).slice(1);
    const program = withoutActions(tekilProgram());
    await program.parseAsync([...words], { from: 'user' });
  });

  test.each(pages)('%s: the commands in its text work as written', (page) => {
    const faults = codeIn(page).flatMap((code) => {
      // The changelog names what is new in a command.
      const fault = faultOfInline(code, page === 'CHANGELOG.md' || code.endsWith('…'));
      return fault === undefined ? [] : [`${code}: ${fault}`];
    });
    expect(faults).toEqual([]);
  });

  test.each([
    ['tekil plan set retail --margin USD --close-out on', "required option '--reason"],
    ['tekil plan set --margin USD --reason TEXT', "missing required argument 'plan'"],
    ['tekil trading set --state PAUSED --reason TEXT', "'PAUSED' is invalid"],
    ['tekil plan set --leverage …', 'unknown option --leverage'],
    ['plan set --leverage', 'unknown option --leverage'],
    ['tekil plan create', 'unknown command create'],
  ])('would not pass with `%s` in its text', (code, fault) => {
    expect(faultOfInline(code)).toContain(fault);
  });

  test('has the current reference of the commands; "npm run generate" updates it', () => {
    expect(readPage(COMMANDS_PAGE)).toBe(commandReference());
  });

  test('names only npm scripts that exist', () => {
    const { scripts } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as {
      readonly scripts: Readonly<Record<string, string>>;
    };
    const named = pages.flatMap((page) => [
      ...readPage(page).matchAll(/\bnpm (?:run )?(?:--silent )?([a-z]+(?::[a-z]+)*)\b/g),
    ]);
    const ownCommands = ['ci', 'install', 'pack', 'package', 'sbom'];
    const unknown = named.filter(([, name = '']) => !(name in scripts) && !ownCommands.includes(name));
    expect(unknown.map(([text]) => text)).toEqual([]);
  });

  test.each(blocks.filter(({ info }) => ['json', 'js'].includes(info)))(
    'the $info at $place is valid',
    ({ info, text }) => {
      if (info === 'json') JSON.parse(text);
      else parseSync(text, { syntax: 'ecmascript' });
    },
  );

  test('has no comment in a command, which an interactive zsh would take for arguments', () => {
    const pasted = [
      ...blocks.filter(({ info }) => /^(sh|shell|bash|zsh)\b/.test(info)),
      ...blocks.filter(({ info }) => info.startsWith('console')).flatMap(commandsOfSession),
    ];
    expect(pasted.filter(({ text }) => /(^|\s)#/.test(text)).map(({ place }) => place)).toEqual([]);
  });

  test('has only commands that a shell understands', () => {
    const scripts = blocks.filter(({ info }) => info.startsWith('sh')).map(({ text }) => text);
    const input = [...scripts, ...commands.map(({ text }) => text)].join('\n');
    expect(spawnSync('bash', ['-n'], { input, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
  });
});
