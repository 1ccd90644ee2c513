import { findChangedValues, type ChangedValue, type Values } from '../domain/expected-values';

/** The values that a request expects are no longer stored. */
export class ChangedMeanwhileError extends Error {
  override readonly name = 'ChangedMeanwhileError';
  readonly changes: readonly ChangedValue[];

  constructor(changes: readonly ChangedValue[], done = 'nothing was done') {
    super(`the values were changed meanwhile, so ${done}; check the new ones, and send the change again`);
    this.changes = changes;
  }
}

/**
 * Refuses a change that is based on outdated values. Call it in the transaction of the change.
 * @param read must run under the lock that every change of these values takes; undefined if nothing is stored
 * @param done what earlier steps of the request have changed, if anything
 * @throws {ChangedMeanwhileError}
 */
export async function requireExpected(
  expected: Values | undefined,
  read: () => Promise<object | undefined>,
  done?: string,
): Promise<void> {
  if (expected === undefined) return;
  const changes = findChangedValues(expected, await read());
  if (changes.length > 0) throw new ChangedMeanwhileError(changes, done);
}
