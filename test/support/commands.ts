import type { Command } from 'commander';

/** A group with options, such as `tekil margin`, is also a command of its own. */
export function isRunnable({ commands, options, parent }: Command): boolean {
  return commands.length === 0 || (parent !== null && options.length > 0);
}

/** Lists what can be run, with its words. */
export function commandsOf(group: Command, words: readonly string[] = []): [string, Command][] {
  const below = group.commands.flatMap((command) => commandsOf(command, [...words, command.name()]));
  return isRunnable(group) ? [[words.join(' '), group], ...below] : below;
}
