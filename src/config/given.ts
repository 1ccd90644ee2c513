import type { Config } from './config';

/** Returns a setting as the operator has written it, or undefined if it has its default. */
export function givenText(name: keyof Config): string | undefined {
  return process.env[name];
}
