import { Client, type ClientConfig } from 'pg';
import { readPasswordFileOf } from './secret-file';

/** Every connection to PostgreSQL. If its URL names a file with the password, each new connection reads that file. */
export class DatabaseClient extends Client {
  constructor(config: ClientConfig) {
    super(config);
    const password = readPasswordFileOf(config.connectionString ?? '');
    // pg would overwrite the option `password` with that of the URL, even if the URL has none.
    if (password !== undefined) this.password = password;
  }
}
