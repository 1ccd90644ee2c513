import { assert } from '../domain/assert';
import type { Statement } from './pool';

/** Matches a parameter, and the places in which `@name` is none: a string, a quoted name and a comment. */
const TOKEN = /'[^']*'|"[^"]*"|--.*|\$\d|(?<![<@])@([a-z][A-Za-z0-9]*)/g;

/**
 * Turns the parameters of a long statement, written as `@accountId`, into numbered ones. Call it when the module loads.
 * @returns a function that gives the statement its values. It needs exactly one for each name; undefined becomes null.
 */
export function withNamedParameters(
  statement: Omit<Statement, 'values'>,
): (values: Readonly<Record<string, unknown>>) => Statement & { readonly values: unknown[] } {
  const names: string[] = [];
  const text = statement.text.replaceAll(TOKEN, (token, name: string | undefined) => {
    assert(!token.startsWith('$'), 'a statement with named parameters must have no numbered one');
    if (name === undefined) return token;
    if (!names.includes(name)) names.push(name);
    return `$${names.indexOf(name) + 1}`;
  });
  return (values) => {
    const missing = names.find((name) => !Object.hasOwn(values, name));
    assert(missing === undefined, () => `@${missing} needs a value`);
    const given = Object.keys(values);
    assert(
      given.length === names.length,
      () => `the statement has no @${given.find((name) => !names.includes(name))}`,
    );
    return { ...statement, text, values: names.map((name) => values[name]) };
  };
}
