import { ZodError } from 'zod';
import { ConfigError, type StandaloneConfig } from '../../config/config';
import { fieldFaults } from '../../contracts/fields';
import { provideFixEngine, type FixEngineProgram } from '../../dev/programs/fix-engine';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Address, Login } from '../../fix/session-settings';
import { openTlsTunnel } from '../../fix/tls-tunnel';

/** What a FIX session needs from the configuration, for orders and for quotes. */

/** Parses the content of a settings file. @throws {ConfigError} if it is missing or wrong */
export function readFixFile<Settings>(
  config: StandaloneConfig,
  variable: 'FIX_SETTINGS_FILE' | 'QUOTE_FIX_SETTINGS_FILE',
  read: (content: unknown) => Settings,
): Settings {
  const text = required(config, variable);
  try {
    return read(JSON.parse(text));
  } catch (error) {
    if (!(error instanceof ZodError || error instanceof SyntaxError)) throw error;
    const faults =
      error instanceof SyntaxError
        ? [`is not JSON: ${error.message}`]
        : fieldFaults(error).map(({ field, message }) => `${field} ${message}`);
    const lines = faults.map((fault) => `\n  ${variable}: ${fault}`).join('');
    throw new ConfigError(`Invalid configuration:${lines}`, { cause: error });
  }
}

/** Without FIX_ENGINE_FOLDER, it is the engine of `tekil fix install`, which is built first if it is missing. */
export async function fixEngineOf(
  { FIX_JAVA: java, FIX_ENGINE_FOLDER: folder }: StandaloneConfig,
  logger: Logger,
): Promise<FixEngineProgram> {
  if (folder !== undefined) return { java, folder };
  const built = await provideFixEngine({
    say: (text) => {
      logger.info(text);
    },
  });
  return { java: java === 'java' ? built.java : java, folder: built.folder };
}

export function fixLoginOf({ FIX_USERNAME: username, FIX_PASSWORD: password }: StandaloneConfig): Login {
  return { username, password };
}

/** The address that leads to the venue, over TLS if it wants that. */
export async function openFixAddress(
  lifecycle: Lifecycle,
  config: StandaloneConfig,
  { host, port, tls }: Address & { readonly tls: boolean },
  logger: Logger,
): Promise<Address> {
  if (!tls) return { host, port };
  const { FIX_TLS_CA_FILE: ca, FIX_TLS_CERT_FILE: cert, FIX_TLS_KEY_FILE: key } = config;
  const tunnel = await openTlsTunnel({ host, port, ca, cert, key }, logger);
  lifecycle.started('TLS tunnel', tunnel.close);
  return tunnel.address;
}

function required(
  config: StandaloneConfig,
  variable: 'FIX_SETTINGS_FILE' | 'QUOTE_FIX_SETTINGS_FILE',
): string {
  const value = config[variable];
  if (value !== undefined) return value;
  throw new ConfigError(`Invalid configuration:\n  ${variable}: not set, see docs/fix.md`);
}
