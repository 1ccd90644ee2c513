import { isIP } from 'node:net';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { noteUnknownNames } from '../db/known-names';
import type { Once } from '../db/once';
import {
  issueApiKey,
  limitAccount,
  listApiKeys,
  revokeApiKey,
  rotateApiKey,
  type ApiKeyRow,
} from '../db/operators/api-keys';
import { issueOnce } from '../db/operators/issue-once';
import {
  API_KEY_SCOPES,
  BACKEND_RIGHTS,
  type ApiKeyScope,
  type BackendRight,
} from '../domain/api-key-scopes';
import { jsonOption, printList, printOne, tableOption, type OutputOptions, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  accountOption,
  allowCloseOutOption,
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  printNotes,
  withPool,
  type ActionOptions,
} from './shared';
import type { Cells } from './table';

const HOUR_MS = 3_600_000;

interface CreateOptions extends ActionOptions {
  readonly account: string;
  readonly scope: ApiKeyScope;
  readonly operator?: boolean;
  readonly funds?: boolean;
  readonly backend?: readonly BackendRight[];
  readonly plan?: string;
  readonly allowCloseOut?: boolean;
  readonly days?: number;
  readonly address?: string[];
}

interface RotateOptions extends ActionOptions {
  readonly overlapHours: number;
}

interface LimitOptions extends ActionOptions {
  readonly account: string;
  readonly requestsPerSecond?: number;
}

/** `tekil api-key create|list|rotate|revoke|limit` */
export function registerApiKey(program: Command): void {
  const group = program.command('api-key');
  addCreate(group);
  group
    .command('list')
    .description('list keys by id, including revoked ones')
    .addOption(accountOption('only keys of this account'))
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(list);
  group
    .command('rotate')
    .description('create a key like an existing one, which stays valid for a while')
    .argument('<key-id>', 'the 16 characters between the underscores of the key', keyIdOf)
    .option('--overlap-hours <hours>', 'how long the old key stays valid', positiveNumber, 24)
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(rotate));
  group
    .command('revoke')
    .description('revoke a key; all processes reject it within two seconds')
    .argument('<key-id>', 'the 16 characters between the underscores of the key', keyIdOf)
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(revoke);
  group
    .command('limit')
    .description(
      'set how many requests an account may send; without a number, the general limit applies again',
    )
    .addOption(accountOption('account to limit').makeOptionMandatory())
    .option('--requests-per-second <number>', 'for each key and for the account', positiveNumber)
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(limit));
}

function addCreate(group: Command): void {
  group
    .command('create')
    .description('create a key and print it; it cannot be printed again')
    .addOption(accountOption('account that the key belongs to').makeOptionMandatory())
    .addOption(
      new Option('--scope <scope>', 'what the key may do; an observer sees all accounts and changes nothing')
        .choices(API_KEY_SCOPES)
        .default('trade'),
    )
    .option(
      '--operator',
      'the same as --scope operator: everything in all accounts, except what needs --funds',
    )
    .addOption(
      new Option(
        '--funds',
        'may also move money, and raise what any account can spend; the default scope is then read',
      ).implies({ scope: 'read' }),
    )
    .addOption(backendOption())
    .option('--plan <plan>', 'the plan that the account joins, instead of the default')
    .addOption(allowCloseOutOption())
    .option('--days <days>', 'number of days after which the key expires', positiveNumber)
    .option('--address <network...>', 'only allow these addresses or networks, e.g. 10.1.0.0/16', network)
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(create));
}

function backendOption(): Option {
  return new Option('--backend <rights>', `a key for your own backend, with any of ${BACKEND_RIGHTS.join()}`)
    .argParser(backendRights)
    .conflicts(['scope', 'operator', 'funds', 'plan']);
}

function backendRights(text: string, previous: readonly BackendRight[] = []): BackendRight[] {
  const names = new Set([...previous, ...text.split(',').map((name) => name.trim())]);
  const rights = BACKEND_RIGHTS.filter((right) => names.has(right));
  if (rights.length === names.size) return rights;
  throw new InvalidArgumentError(`It must be one or more of ${BACKEND_RIGHTS.join()}, separated by commas.`);
}

async function create(options: CreateOptions, once: Once): Promise<void> {
  const { databaseUrl, account, operator = false, days, address, by, reason } = options;
  const scope = operator ? 'operator' : options.scope;
  const key = {
    accountId: account,
    scope: options.backend === undefined ? scope : 'read',
    backend: options.backend,
    expiresAt: days === undefined ? null : new Date(Date.now() + days * 24 * HOUR_MS),
    plan: options.plan,
    allowCloseOut: options.allowCloseOut,
    addresses: address ?? null,
    mayMoveMoney: options.funds === true,
  };
  await withPool('api-key', databaseUrl, async (pool) => {
    const created = await issueOnce(pool, once, (connection) => issueApiKey(connection, key, { by, reason }));
    printNotes(created.notes);
    printKey(options, created, `it belongs to account ${account}`);
  });
}

async function list({
  databaseUrl,
  account,
  json,
  table,
}: ReadOptions & { readonly account?: string }): Promise<void> {
  await withPool('api-key', databaseUrl, async (pool) => {
    printNotes(await noteUnknownNames(pool, { accountId: account }));
    await printList({ json, table }, await listApiKeys(pool, account), describeKey, cellsOfKey);
  });
}

/** Also takes a whole key, so that no message repeats its secret. */
function keyIdOf(text: string): string {
  return /^t[kb]_([^_]*)_/.exec(text.trim())?.[1] ?? text;
}

async function revoke(keyId: string, { databaseUrl, json, ...author }: ActionOptions): Promise<void> {
  await withPool('api-key', databaseUrl, async (pool) => {
    if (!(await revokeApiKey(pool, keyId, author))) throw new Error(`there is no key ${keyId}`);
    printOne({ json }, { keyId, revoked: true }, () => `revoked ${keyId}`);
  });
}

async function limit(
  { databaseUrl, json, account, requestsPerSecond, ...author }: LimitOptions,
  once: Once,
): Promise<void> {
  await withPool('api-key', databaseUrl, async (pool) => {
    printNotes(
      await once.run(pool, (connection) =>
        limitAccount(connection, account, requestsPerSecond ?? null, author),
      ),
    );
    printOne(
      { json },
      { accountId: account, requestsPerSecond: requestsPerSecond ?? null },
      () => `${account}: ${requestsPerSecond ?? 'the general limit of'} requests per second`,
    );
  });
}

async function rotate(
  keyId: string,
  { databaseUrl, json, overlapHours, ...author }: RotateOptions,
  once: Once,
): Promise<void> {
  await withPool('api-key', databaseUrl, async (pool) => {
    const created = await issueOnce(pool, once, async (connection) => {
      const rotated = await rotateApiKey(connection, keyId, overlapHours * HOUR_MS, author);
      if (rotated === undefined) throw new Error(`there is no valid key ${keyId}`);
      return rotated;
    });
    const { expiresAt } = created;
    const expiry = expiresAt === null ? '' : `, and expires ${expiresAt.toISOString()} itself`;
    printKey({ json }, created, `it replaces ${keyId}, which expires in ${overlapHours} hours${expiry}`);
  });
}

/** Only the key goes to standard output, so that a script can read it. */
function printKey(
  options: OutputOptions,
  { key, keyId }: { readonly key: string; readonly keyId: string },
  about: string,
): void {
  console.error(`key ${keyId}: ${about}. Store it now, because Tekil keeps only its hash:`);
  printOne(options, { keyId, key }, () => key);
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

function scopeOf({ scope, backend }: Pick<ApiKeyRow, 'scope' | 'backend'>): string {
  return backend === undefined ? scope : `backend ${backend.join()}`;
}

function describeKey({ keyId, accountId, addresses, ...key }: ApiKeyRow): string {
  const facts = [
    keyId,
    accountId,
    ...(key.person === undefined ? [] : [`person ${key.person.name}`]),
    ...(key.scope === 'trade' ? [] : [scopeOf(key)]),
    ...(key.mayMoveMoney ? ['funds'] : []),
    ...(addresses === null ? [] : [`from ${addresses.join(', ')}`]),
    `created ${key.createdAt.toISOString()}`,
    ...(key.expiresAt === null ? [] : [`expires ${key.expiresAt.toISOString()}`]),
    ...(key.revokedAt === null ? [] : [`revoked ${key.revokedAt.toISOString()}`]),
  ];
  return facts.join('  ');
}

function cellsOfKey(key: ApiKeyRow): Cells {
  return {
    id: key.keyId,
    account: key.accountId,
    scope: key.mayMoveMoney ? [key.scope, 'funds'] : scopeOf(key),
    addresses: key.addresses,
    created: key.createdAt,
    expires: key.expiresAt,
    revoked: key.revokedAt,
    person: key.person?.name,
  };
}
