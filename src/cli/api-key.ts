import { isIP } from 'node:net';
import { InvalidArgumentError, Option, type Command } from 'commander';
import {
  createApiKey,
  limitAccount,
  listApiKeys,
  revokeApiKey,
  rotateApiKey,
  type ApiKeyRow,
} from '../db/operators/api-keys';
import { recordAction } from '../db/audit-log';
import { API_KEY_SCOPES, type ApiKeyScope } from '../domain/api-key-scopes';
import { accountOption, databaseUrlOption, operatorOption, reasonOption, withPool } from './shared';

const HOUR_MS = 3_600_000;

interface DatabaseOption {
  readonly databaseUrl: string;
}

interface CreateOptions extends DatabaseOption {
  readonly account: string;
  readonly scope: ApiKeyScope;
  readonly operator?: boolean;
  readonly days?: number;
  readonly address?: string[];
}

interface RevokeOptions extends DatabaseOption {
  readonly reason: string;
  readonly by: string;
}

interface RotateOptions extends DatabaseOption {
  readonly overlapHours: number;
}

interface LimitOptions extends DatabaseOption {
  readonly account: string;
  readonly requestsPerSecond?: number;
}

/** `tekil api-key create|list|rotate|revoke|limit` */
export function registerApiKey(program: Command): void {
  const group = program.command('api-key').description('create, list, rotate, revoke and limit API keys');
  group
    .command('create')
    .description('create a key and print it; it cannot be printed again')
    .addOption(accountOption('account that the key belongs to').makeOptionMandatory())
    .addOption(
      new Option('--scope <scope>', 'what the key may do; an observer sees all accounts and changes nothing')
        .choices(API_KEY_SCOPES)
        .default('trade'),
    )
    .option('--operator', 'the same as --scope operator: everything, in all accounts')
    .option('--days <days>', 'number of days after which the key expires', positiveNumber)
    .option('--address <network...>', 'only allow these addresses or networks, e.g. 10.1.0.0/16', network)
    .addOption(databaseUrlOption())
    .action(create);
  group
    .command('list')
    .description('list keys by id, including revoked ones')
    .addOption(accountOption('only keys of this account'))
    .addOption(databaseUrlOption())
    .action(({ databaseUrl, account }: DatabaseOption & { readonly account?: string }) =>
      withPool('api-key', databaseUrl, async (pool) => {
        for (const row of await listApiKeys(pool, account)) console.log(describeKey(row));
      }),
    );
  group
    .command('rotate')
    .description('create a key like an existing one, which stays valid for a while')
    .argument('<key-id>', 'the 16 characters between the underscores of the key')
    .option('--overlap-hours <hours>', 'how long the old key stays valid', positiveNumber, 24)
    .addOption(databaseUrlOption())
    .action(rotate);
  group
    .command('revoke')
    .description('revoke a key; all processes reject it within two seconds')
    .argument('<key-id>', 'the 16 characters between the underscores of the key')
    .addOption(reasonOption().makeOptionMandatory(false).default('no reason given'))
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .action((keyId: string, { databaseUrl, reason, by }: RevokeOptions) =>
      withPool('api-key', databaseUrl, async (pool) => {
        if (!(await revokeApiKey(pool, keyId))) throw new Error(`there is no key ${keyId}`);
        await recordAction(pool, { action: 'revoke API key', subject: keyId, reason, by });
        console.log(`revoked ${keyId}`);
      }),
    );
  group
    .command('limit')
    .description(
      'set how many requests an account may send; without a number, the general limit applies again',
    )
    .addOption(accountOption('account to limit').makeOptionMandatory())
    .option('--requests-per-second <number>', 'for each key and for the account', positiveNumber)
    .addOption(databaseUrlOption())
    .action(({ databaseUrl, account, requestsPerSecond }: LimitOptions) =>
      withPool('api-key', databaseUrl, async (pool) => {
        await limitAccount(pool, account, requestsPerSecond ?? null);
        console.log(`${account}: ${requestsPerSecond ?? 'the general limit of'} requests per second`);
      }),
    );
}

async function create(options: CreateOptions): Promise<void> {
  const { databaseUrl, account, operator = false, days, address } = options;
  await withPool('api-key', databaseUrl, async (pool) => {
    const created = await createApiKey(pool, account, operator ? 'operator' : options.scope, {
      expiresAt: days === undefined ? null : new Date(Date.now() + days * 24 * HOUR_MS),
      addresses: address ?? null,
    });
    printKey(created, `it belongs to account ${account}`);
  });
}

async function rotate(keyId: string, { databaseUrl, overlapHours }: RotateOptions): Promise<void> {
  await withPool('api-key', databaseUrl, async (pool) => {
    const created = await rotateApiKey(pool, keyId, overlapHours * HOUR_MS);
    if (created === undefined) throw new Error(`there is no valid key ${keyId}`);
    const { expiresAt } = created;
    const expiry = expiresAt === null ? '' : `, and expires ${expiresAt.toISOString()} itself`;
    printKey(created, `it replaces ${keyId}, which expires in ${overlapHours} hours${expiry}`);
  });
}

/** Only the key goes to standard output, so that a script can read it. */
function printKey({ key, keyId }: { readonly key: string; readonly keyId: string }, about: string): void {
  console.error(`key ${keyId}: ${about}. Store it now, because Tekil keeps only its hash:`);
  console.log(key);
}

function positiveNumber(text: string): number {
  if (/^[1-9]\d{0,6}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number above 0.');
}

function network(text: string, previous: string[] = []): string[] {
  const [address = '', bits, rest] = text.split('/');
  const maxBits = isIP(address) === 4 ? 32 : 128;
  const isNetwork = bits === undefined || (/^\d{1,3}$/.test(bits) && Number(bits) <= maxBits);
  if (isIP(address) !== 0 && isNetwork && rest === undefined) return [...previous, text];
  throw new InvalidArgumentError('It must be an IP address or a network such as 10.1.0.0/16.');
}

function describeKey({ keyId, accountId, scope, addresses, ...key }: ApiKeyRow): string {
  const facts = [
    keyId,
    accountId,
    ...(scope === 'trade' ? [] : [scope]),
    ...(addresses === null ? [] : [`from ${addresses.join(', ')}`]),
    `created ${key.createdAt.toISOString()}`,
    ...(key.expiresAt === null ? [] : [`expires ${key.expiresAt.toISOString()}`]),
    ...(key.revokedAt === null ? [] : [`revoked ${key.revokedAt.toISOString()}`]),
  ];
  return facts.join('  ');
}
