/** Workers and consumers carry a mark of their installation, so that another one can tell them from its own. */

export interface Installation {
  /** Hexadecimal. It is the same under each address of the database, and after a failover, a restore or a move. */
  readonly id: string;
  /** The name of the database, for people. */
  readonly database: string;
}

export function markOf({ id, database }: Installation): string {
  return `tekil:${id}:${database}`;
}

/** Reads the mark at the end of a text. Processes of 0.8.0 have none, nor do those of 0.9.0 that started while PostgreSQL was away. */
export function parseMark(text: string): Installation | undefined {
  const [, id, database] = /tekil:([\da-f]+):(.+)$/.exec(text) ?? [];
  return id === undefined || database === undefined ? undefined : { id, database };
}
