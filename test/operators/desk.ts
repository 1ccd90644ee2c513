import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { tekilProgram } from '../../src/cli/program';
import { flagOf } from '../../src/cli/shared';
import { API } from '../../src/http/api';
import type { Operation } from '../../src/http/operation';
import { commandsOf } from '../support/commands';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import type { TestDatabase } from '../support/test-database';

/** The members of a request. They become path, query and body, or arguments and options. */
export type Fields = Readonly<Record<string, unknown>>;

interface Outcome {
  readonly refusal: string | undefined;
  readonly notes: string;
}

/** An operator with both ways in. */
export interface Desk {
  readonly api: HttpApi;
  /** The operator's name in the audit log. */
  readonly by: string;
  /** Runs an operation such as `cancelAll`, or a command such as `trading cancel-all`. */
  run(way: string, fields: Fields): Promise<Outcome>;
  stop(): Promise<void>;
}

export const COMMANDS = new Map(commandsOf(tekilProgram()));
export const OPERATIONS = new Map(API.Operator.flatMap((each) => Object.entries<Operation<never>>(each)));

export function hasOption(command: string, flag: string): boolean {
  return COMMANDS.get(command)!.options.some(({ long }) => long === flag);
}

export async function openDesk(database?: TestDatabase): Promise<Desk> {
  const api = await startHttpApi({}, database);
  const client = await api.client('desk', 'operator', { mayMoveMoney: true });
  const by = `api-key:${client.key.split('_')[1]}`;
  const folder = mkdtempSync(join(tmpdir(), 'tekil-desk-'));
  const environment = jest.replaceProperty(process, 'env', {
    ...process.env,
    DATABASE_URL: api.pool.options.connectionString,
    // It doesn't answer as a quote gate.
    QUOTE_GATE_URL: `http://127.0.0.1:${api.port}`,
  });
  return {
    api,
    by,
    run: (way, fields) =>
      COMMANDS.has(way)
        ? runCommand(way, hasOption(way, '--by') ? { by, ...fields } : fields, folder)
        : callOperation(client, OPERATIONS.get(way)!, fields),
    async stop() {
      environment.restore();
      rmSync(folder, { recursive: true });
      await api.stop();
    },
  };
}

async function callOperation(
  client: HttpClient,
  { method, path }: Operation<never>,
  { idempotencyKey, ...fields }: Fields,
): Promise<Outcome> {
  const url = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => encodeURIComponent(String(fields[name])));
  const rest = Object.fromEntries(Object.entries(fields).filter(([name]) => !path.includes(`{${name}}`)));
  const headers = {
    'content-type': 'application/json',
    ...(typeof idempotencyKey === 'string' && { 'idempotency-key': idempotencyKey }),
  };
  const answer = await (method === 'get'
    ? client.get(`${url}?${new URLSearchParams(rest as Record<string, string>).toString()}`)
    : client.call(method.toUpperCase(), url, { headers, body: JSON.stringify(rest) }));
  const { detail, refusals } = answer.json as { detail?: string; refusals?: { detail: string }[] };
  return {
    refusal: answer.status >= 400 ? String(detail) : refusals?.[0]?.detail,
    notes: String(answer.headers['tekil-notes'] ?? ''),
  };
}

/** `content` becomes a file, and a field without an option an argument. */
async function runCommand(
  way: string,
  { content, name = 'list.csv', ...fields }: Fields,
  folder: string,
): Promise<Outcome> {
  const words = Object.entries(fields).flatMap(([member, value]) => {
    if (!hasOption(way, flagOf(member))) return [String(value)];
    return value === true ? [flagOf(member)] : [flagOf(member), String(value)];
  });
  if (typeof content === 'string') {
    const file = join(folder, String(name));
    writeFileSync(file, content);
    words.push(file);
  }
  const files = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    const { err } = await runTekil(registerAll, [...way.split(' '), ...words]);
    return { refusal: undefined, notes: err };
  } catch (error) {
    return { refusal: (error as Error).message, notes: '' };
  } finally {
    files.mockRestore();
  }
}

export function registerAll(program: Command): void {
  for (const group of tekilProgram().commands) program.addCommand(group);
  for (const [, command] of commandsOf(program)) command.copyInheritedSettings(program);
}
