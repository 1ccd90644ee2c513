import { loadConfig } from '../../src/config/config';
import { signOnSettingsOf } from '../../src/config/sign-on';
import { accountFor, nameIn, rightsOf } from '../../src/domain/sign-on';

const settingsWith = (change: NodeJS.ProcessEnv) =>
  signOnSettingsOf(
    loadConfig({
      DATABASE_URL: 'postgres://unused',
      TEMPORAL_ADDRESS: 'unused:0',
      KAFKA_BROKERS: 'unused:0',
      CONSOLE_URL: 'https://tekil.example/',
      OIDC_ISSUER: 'https://id.example/realms/firm',
      OIDC_CLIENT_ID: 'tekil',
      OIDC_CLIENT_SECRET: 'secret',
      OIDC_OPERATOR_GROUPS: 'desk,',
      ...change,
    }),
  );

test('without an issuer, the other settings of sign-on are ignored', () => {
  expect(settingsWith({ OIDC_ISSUER: undefined, CONSOLE_URL: 'anything' })).toBeUndefined();
});

test.each([
  ['OIDC_ISSUER', 'http://id.example'],
  ['OIDC_ISSUER', 'http://localhost.example'],
  ['CONSOLE_URL', 'https://tekil.example/console'],
  ['CONSOLE_URL', undefined],
  ['OIDC_CLIENT_ID', undefined],
  ['OIDC_CLIENT_SECRET', ''],
  ['OIDC_OPERATOR_GROUPS', ' , '],
  ['OIDC_SCOPES', 'openid,profile'],
])('%s=%s is refused by its name', (name, value) => {
  expect(() => settingsWith({ [name]: value })).toThrow(name);
});

test.each([['Desk'], ['helpdesk'], [''], [['/desk']], [[['desk']]], [{ desk: true }], [null]])(
  'the groups %j give no rights',
  (groups) => {
    expect(rightsOf({ sub: 's', groups }, settingsWith({})!)).toBeUndefined();
  },
);

test.each([
  ['Café.Desk@firm.example', 'cafe-desk'],
  ['_<b>\u0000x', 'b-x'],
  ['Işık.Yılmaz@firm.example', 'isik-yilmaz'],
  ['交易', 'person'],
  ['taken', 'taken-3'],
  ['x'.repeat(300), 'x'.repeat(56)],
])('a name becomes a valid account that is free: %#', (name, account) => {
  expect(accountFor(name, new Set(['taken', 'taken-2']))).toBe(account);
});

test("a name loses what can't be stored or printed", () => {
  expect(nameIn({ sub: 's', preferred_username: 7, email: 'a\u0000\u001B\uD800\nb' })).toBe('ab');
});
