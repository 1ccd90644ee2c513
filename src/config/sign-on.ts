import type { AdmissionRules } from '../domain/sign-on';
import { ConfigError, type Config } from './config';

export type SignOnSettings = AdmissionRules &
  Readonly<Record<'issuer' | 'consoleUrl' | 'clientId' | 'clientSecret' | 'scopes', string>>;

const SAFE_ADDRESS = /^(https:\/\/[^/?#@]+|http:\/\/(localhost|127(\.\d+){3}|\[::1\])(:\d+)?)(\/[^?#]*)?$/;

/**
 * Returns undefined without OIDC_ISSUER. Only the console checks these settings, so that no other process needs the secret.
 * @throws {ConfigError}
 */
export function signOnSettingsOf(config: Config): SignOnSettings | undefined {
  const { OIDC_ISSUER: issuer = '', CONSOLE_URL: consoleUrl = '', OIDC_SCOPES: scopes } = config;
  if (issuer === '') return undefined;
  const { OIDC_CLIENT_ID: clientId = '', OIDC_CLIENT_SECRET: clientSecret = '' } = config;
  const { OIDC_OBSERVER_GROUPS: observer, OIDC_OPERATOR_GROUPS: operator } = config;
  const isSafe = (address: string): boolean => SAFE_ADDRESS.test(address) && URL.canParse(address);
  const problems = Object.entries({
    'OIDC_ISSUER: must be an https:// address, or http:// on loopback': isSafe(issuer),
    'OIDC_ISSUER: must be the issuer itself, without /.well-known/…': !issuer.includes('/.well-known/'),
    'CONSOLE_URL: must be an https:// address without a path, or http:// on loopback':
      isSafe(consoleUrl) && new URL(consoleUrl).pathname === '/',
    'OIDC_ISSUER: needs OIDC_CLIENT_ID as well': clientId !== '',
    'OIDC_ISSUER: needs OIDC_CLIENT_SECRET as well': clientSecret !== '',
    'OIDC_ISSUER: needs OIDC_OBSERVER_GROUPS or OIDC_OPERATOR_GROUPS as well':
      observer.length + operator.length > 0,
    'OIDC_SCOPES: must be separated by spaces, and include openid': scopes.split(' ').includes('openid'),
  }).flatMap(([problem, isRight]) => (isRight ? [] : [`  ${problem}`]));
  if (problems.length > 0) throw new ConfigError(`Invalid configuration:\n${problems.join('\n')}`);
  return {
    issuer: new URL(issuer).href,
    consoleUrl: new URL(consoleUrl).origin,
    clientId,
    clientSecret,
    scopes,
    groupsClaim: config.OIDC_GROUPS_CLAIM,
    groups: { observer, operator, funds: config.OIDC_FUNDS_GROUPS },
    required: { amr: config.OIDC_REQUIRED_AMR, acr: config.OIDC_REQUIRED_ACR },
  };
}
