/** The environment is incomplete or wrong. The message lists all problems. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
}
