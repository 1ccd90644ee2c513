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

/** Reads the mark at the end of a text. Other programs, such as a firm's own adapter or worker, have none. */
export function parseMark(text: string): Installation | undefined {
  const [, id, database] = /tekil:([\da-f]+):(.+)$/.exec(text) ?? [];
  return id === undefined || database === undefined ? undefined : { id, database };
}
