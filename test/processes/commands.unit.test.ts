import { run } from '../../src/dev/programs/commands';

test.each([
  ['is ended by the signal', ''],
  ['handles the signal, as Java does', 'trap "exit 143" TERM;'],
])('a command that takes too long and %s has timed out', async (_, trap) => {
  const running = run('sh', ['-c', `${trap} while :; do sleep 0.05; done`], {
    name: 'formatting',
    timeoutMs: 200,
  });
  await expect(running).rejects.toThrow('formatting: timed out after 0.2 s');
});

test('a command that fails has its exit code and its output in the error', async () => {
  const running = run('sh', ['-c', 'echo no space; exit 3'], { timeoutMs: 60_000 });
  await expect(running).rejects.toThrow('sh: exit code 3\nno space');
});
