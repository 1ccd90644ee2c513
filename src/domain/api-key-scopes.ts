/** What an API key can allow: in the account that it belongs to, and in all accounts (`observe`, `operate`). */
export const PERMISSIONS = ['read', 'cancel', 'trade', 'observe', 'operate'] as const;
type ScopePermission = (typeof PERMISSIONS)[number];

/** `funds` is the right to move the money of all accounts. No scope includes it: a key is given it beside its scope. */
export type Permission = ScopePermission | 'funds';

/** An observer sees what an operator sees, and changes nothing. */
export const API_KEY_SCOPES = ['read', 'cancel', 'trade', 'observer', 'operator'] as const;
export type ApiKeyScope = (typeof API_KEY_SCOPES)[number];

export const PERMISSIONS_OF: Readonly<Record<ApiKeyScope, readonly ScopePermission[]>> = {
  read: ['read'],
  cancel: ['read', 'cancel'],
  trade: ['read', 'cancel', 'trade'],
  observer: ['read', 'observe'],
  operator: PERMISSIONS,
};

/** What the key of a firm's backend can allow. Each operation that it may call needs one of them. */
export const BACKEND_RIGHTS = ['trade', 'accounts', 'payments', 'events'] as const;
export type BackendRight = (typeof BACKEND_RIGHTS)[number];
