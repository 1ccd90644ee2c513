import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeBlocks, commandsOfSession } from '../support/documentation';
import { describeWith } from '../support/outside';
import { pasteInto, type Shell } from './shell';

/** No program runs here: these only print their arguments. test/installation/start.e2e runs the real ones. */
const STAND_INS = ['curl', 'date', 'node', 'npm', 'npx', 'sleep', 'tekil'].map(
  (name) => `${name}() { printf '[%s]' ${name} "$@"; echo; }`,
);

async function callsIn(shell: Shell, commands: readonly string[]): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'tekil-shell-'));
  const lines = ['PATH=$PWD', ...STAND_INS, ...commands, 'true'].join('\n');
  try {
    return await pasteInto(shell, lines, { cwd, env: process.env });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

function commandsOf(page: string): string[] {
  return codeBlocks()
    .filter(({ place, info }) => place.startsWith(`${page}:`) && /^(sh|console)\b/.test(info))
    .flatMap<{ readonly text: string }>((block) =>
      block.info.startsWith('sh') ? [block] : commandsOfSession(block),
    )
    .map(({ text }) => text);
}

describeWith('zsh')('an interactive zsh', () => {
  test.each(['README.md', 'docs/tutorial.md'])('makes the same calls as bash for %s', async (page) => {
    const calls = await callsIn('zsh', commandsOf(page));
    expect(calls).toContain('[npm][start]\n');
    expect(calls).toBe(await callsIn('bash', commandsOf(page)));
  });

  test.each(['npm start # a comment', 'curl /v1/profits?by=trade', 'tekil "done!now"'])(
    'differs for %s',
    async (command) => {
      expect(await callsIn('zsh', [command])).not.toBe(await callsIn('bash', [command]));
    },
  );
});
