/** Names who has done something: the account of an API key instead of its id. Anybody else keeps their name. */
export function personOf(
  by: string,
  keys: readonly { readonly keyId: string; readonly accountId: string; readonly person?: object }[],
): string {
  const key = keys.find(({ keyId }) => by === `api-key:${keyId}`);
  if (key === undefined) return by;
  const isOnly = keys.filter(({ accountId }) => accountId === key.accountId).length === 1;
  return isOnly || key.person !== undefined
    ? key.accountId
    : `${key.accountId} (key ${key.keyId.slice(0, 4)})`;
}
