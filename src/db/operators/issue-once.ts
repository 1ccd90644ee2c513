import type { Once } from '../once';
import type { Pool, PoolClient } from '../pool';

/** An earlier attempt has created an API key, and only its answer had the secret. */
export class AlreadyIssuedError extends Error {
  override readonly name = 'AlreadyIssuedError';
  readonly keyId: string;

  constructor(keyId: string) {
    super(
      `this request has already created the API key ${keyId}, whose secret is not stored. If you don't have it, revoke that key, and ask again with a new idempotency key`,
    );
    this.keyId = keyId;
  }
}

/**
 * Creates an API key once. The receipt has only its id. A retry gets no new secret, because a late attempt would then void the one in use.
 * @throws {AlreadyIssuedError}
 */
export async function issueOnce<Issued extends { readonly keyId: string }>(
  pool: Pool,
  once: Once,
  issue: (connection: PoolClient) => Promise<Issued>,
): Promise<Issued> {
  let issued: Issued | undefined;
  const keyId = await once.run(pool, async (connection) => {
    issued = await issue(connection);
    return issued.keyId;
  });
  if (issued?.keyId !== keyId) throw new AlreadyIssuedError(keyId);
  return issued;
}
