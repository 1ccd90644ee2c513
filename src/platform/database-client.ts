import { Client, type ClientConfig } from 'pg';
import { passwordFileOf, readSecretFile, staleFileHint } from './secret-file';

const INVALID_PASSWORD = '28P01';
const NO_PASSWORD =
  'PostgreSQL asks for a password, and the URL has none; put it into the URL, or name a file with it in DATABASE_PASSWORD_FILE or VENUE_DATABASE_PASSWORD_FILE';

/** Every connection to PostgreSQL. If its URL names a file with the password, each new connection reads that file. */
export class DatabaseClient extends Client {
  constructor(config: ClientConfig) {
    super(config);
    const file = passwordFileOf(config.connectionString ?? '');
    // pg would overwrite the option `password` with that of the URL, even if the URL has none.
    if (file !== undefined) this.password = readSecretFile(file);
    // These listeners come before pg's own, which pass the error on.
    this.connection.on('errorMessage', (error: Error & { readonly code?: string }) => {
      if (error.code !== INVALID_PASSWORD) return;
      error.message += `; ${file === undefined ? 'if the user is new, run "tekil bootstrap" with the owner in DATABASE_OWNER_URL' : staleFileHint(file)}`;
    });
    this.connection.on('error', (error: Error) => {
      if (error.message.includes('client password must be')) error.message = NO_PASSWORD;
    });
  }
}
