import { runRounds, type Case, type Round } from './cases';
import { percentile } from './measurements';
import { withCleanup, type Env } from './processes';
import { startRig, type Rig, type Servers } from './rig';

/** Measures a halt beside the rules of many margin accounts, and beside ten. */

const SIZES = [100_000, 10];
const HALTS_PER_ROUND = 20;
const UNLIMITED = { API_KEY_REQUESTS_PER_SECOND: '100000', API_ACCOUNT_REQUESTS_PER_SECOND: '100000' };

type Call = (query: string, change?: object) => Promise<void>;

const WAYS: Readonly<Record<string, (call: Call) => Promise<void>>> = {
  'by the API, ms': (call) => call('', { state: 'HALTED' }),
  // It looks for somebody else's halt first, and then reads what its banner shows.
  'with the requests of the console, ms': async (call) => {
    await call('?only=own');
    await call('', { state: 'HALTED' });
    await call('?only=states');
  },
};

async function prepare({ pool, tekil, apiUrl, services }: Rig, size: number): Promise<Call> {
  // It would value the new accounts while both cases are measured.
  await services.get('order-worker')?.stop();
  await pool.query(
    `insert into trading_rules (account_id, margin_currency, close_out, reason, changed_by)
     select 'account-' || n, 'USD', true, 'a benchmark', 'bench' from generate_series(1, $1::integer) n`,
    [size],
  );
  await pool.query('vacuum analyze');
  const [key] =
    /tk_[\w-]{40,}/.exec(await tekil('api-key', 'create', '--account', 'desk', '--operator')) ?? [];
  return async (query, change) => {
    const response = await fetch(`${apiUrl}/v1/operator/trading-rules${query}`, {
      headers: {
        authorization: `Bearer ${key}`,
        'content-type': 'application/json',
        'idempotency-key': crypto.randomUUID(),
      },
      ...(change === undefined
        ? {}
        : { method: 'PATCH', body: JSON.stringify({ ...change, reason: 'a benchmark' }) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`the API answered ${text}`);
  };
}

async function measureRound(call: Call): Promise<Round> {
  const round: Record<string, number> = {};
  for (const [name, halt] of Object.entries(WAYS)) {
    const timesMs: number[] = [];
    while (timesMs.length < HALTS_PER_ROUND) {
      const startedAtMs = performance.now();
      await halt(call);
      timesMs.push(performance.now() - startedAtMs);
      await call('', { state: 'ACTIVE' });
    }
    round[name] = percentile(timesMs, 0.5);
  }
  return round;
}

/** Each build and size has an installation of its own. */
export function measureHalts(
  servers: Servers,
  builds: readonly Rig[],
  env: Env,
  rounds: number,
): Promise<unknown> {
  return withCleanup(async (defer) => {
    const cases: Case[] = [];
    for (const { id, root } of builds)
      for (const size of SIZES) {
        const rig = await startRig(defer, servers, {
          id: `${id}_${size}`,
          root,
          env: { ...env, ...UNLIMITED },
        });
        const call = await prepare(rig, size);
        await measureRound(call);
        cases.push({ name: `${id}, ${size} rules`, run: () => measureRound(call) });
      }
    return runRounds('a halt of all trading', cases, rounds);
  });
}
