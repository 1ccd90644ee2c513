import type { ApiKeyScope } from './api-key-scopes';
import { lowerCase } from './letter-case';

/** What the provider says about a person. */
export type Claims = Readonly<Record<string, unknown>> & { readonly sub: string };

/** The issuer and the subject identify a person. The name can change, and can pass to somebody else. */
export type Person = Readonly<Record<'issuer' | 'subject' | 'name', string>>;

export interface Rights {
  readonly scope: ApiKeyScope;
  readonly mayMoveMoney: boolean;
}

export interface AdmissionRules {
  readonly groupsClaim: string;
  readonly groups: Readonly<Record<'observer' | 'operator' | 'funds', readonly string[]>>;
  /** An empty list requires nothing. */
  readonly required: Readonly<Record<'amr' | 'acr', readonly string[]>>;
}

/** Returns undefined for somebody who is neither an observer nor an operator. */
export function rightsOf(claims: Claims, { groupsClaim, groups }: AdmissionRules): Rights | undefined {
  const scope = (['operator', 'observer'] as const).find((each) =>
    hasOneOf(claims[groupsClaim], groups[each]),
  );
  return scope === undefined
    ? undefined
    : { scope, mayMoveMoney: hasOneOf(claims[groupsClaim], groups.funds) };
}

export function areSameRights(one: Rights, other: Rights | undefined): boolean {
  return one.scope === other?.scope && one.mayMoveMoney === other.mayMoveMoney;
}

export function explainNoRights(claims: Claims, { groupsClaim }: AdmissionRules): string {
  if (claims[groupsClaim] !== undefined)
    return 'You are in no group of OIDC_OBSERVER_GROUPS or OIDC_OPERATOR_GROUPS.';
  return claims['_claim_names'] === undefined
    ? `The provider has sent no claim "${groupsClaim}". Either you are in no group, or OIDC_GROUPS_CLAIM or OIDC_SCOPES is wrong.`
    : 'You are in more groups than the provider sends. Use app roles, with OIDC_GROUPS_CLAIM=roles.';
}

/** Says which required proof, such as a second factor, an ID token lacks. */
export function explainMissingProof(idToken: Claims, { required }: AdmissionRules): string | undefined {
  const claim = (['amr', 'acr'] as const).find(
    (each) => required[each].length > 0 && !hasOneOf(idToken[each], required[each]),
  );
  if (claim === undefined) return undefined;
  return `Sign on with a second factor: the provider's claim "${claim}" must have ${required[claim].join(' or ')}.`;
}

/** A claim is a list or one text. */
function hasOneOf(claim: unknown, wanted: readonly string[]): boolean {
  return wanted.some((value) => [claim].flat().includes(value));
}

const MAX_NAME_LENGTH = 200;
/** Leaves room for a number. */
const MAX_ACCOUNT_LENGTH = 56;

/** The person's name, without characters that control a terminal or that PostgreSQL can't store. */
export function nameIn(claims: Claims): string {
  const names = [claims['preferred_username'], claims['email'], claims['name']];
  const name = names.find((each): each is string => typeof each === 'string' && each !== '') ?? claims.sub;
  return name.slice(0, MAX_NAME_LENGTH).replaceAll(/\p{C}/gu, '');
}

/** The name before the `@` as a valid account, with a number if that is taken. */
export function accountFor(name: string, taken: ReadonlySet<string>): string {
  const words = lowerCase(name)
    .normalize('NFKD')
    .replaceAll(/@.*|\p{M}/gsu, '')
    .toLowerCase()
    .match(/[a-z0-9]+/g);
  const plain = words?.join('-').slice(0, MAX_ACCOUNT_LENGTH) ?? 'person';
  let account = plain;
  for (let number = 2; taken.has(account); number += 1) account = `${plain}-${number}`;
  return account;
}
