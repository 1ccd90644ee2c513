import { copyPlans } from '../../src/db/plans/members';
import { applyPlanEdit, setPlan } from '../../src/db/plans/plans';
import type { Pool } from '../../src/db/pool';
import { changeTradingRule, listTradingRules } from '../../src/db/trading/trading-rules';
import { inTransaction } from '../../src/db/transaction';
import { termsIn, type AccountTerms } from '../../src/domain/plans';
import { TESTER } from '../support/author';
import { seeded } from '../support/seeded';

const { by, reason } = TESTER;
const STOPS = [null, 'always'] as const;
const VALUES = {
  stopWithdrawals: STOPS,
  reservePercent: [null, '1', '5'],
  closeOut: [false, true],
  marginCheck: [null, 'strict'],
} as const;
const KINDS = { fx: { margin: 'USD' }, shares: { funds: 'cash' } } as const;
const PLANS = ['fx', 'shares'] as const;

type Term = keyof typeof VALUES;
type Plan = (typeof PLANS)[number];
type Terms = Partial<AccountTerms>;

interface Account {
  readonly accountId: string;
  plan: Plan | null;
  terms: AccountTerms;
  /** What an operator has chosen for it. */
  readonly own: Map<Term, unknown>;
}

/** Changes plans and accounts at random, in the database and in a model where each change reaches all accounts at once. */
export class RandomTerms {
  readonly #pool: Pool;
  readonly #random: () => number;
  readonly #plans = { fx: termsIn({ ...KINDS.fx, closeOut: true }), shares: termsIn(KINDS.shares) };
  readonly #accounts: Account[];
  readonly #steps: string[] = [];

  constructor(pool: Pool, seed: number) {
    this.#pool = pool;
    this.#random = seeded(seed);
    this.#accounts = ['ash', 'birch', 'cedar'].map((accountId) => ({
      accountId,
      plan: null,
      terms: termsIn(),
      own: new Map(),
    }));
  }

  async open(): Promise<void> {
    for (const plan of PLANS) await setPlan(this.#pool, { plan, ...KINDS[plan], reason }, by);
    for (const account of this.#accounts) await this.#join(account);
  }

  async run(steps: number): Promise<void> {
    for (let step = 0; step < steps; step += 1) {
      const account = this.#pick(this.#accounts);
      const draw = this.#random();
      if (draw < 0.45) await this.#changePlan(this.#pick(PLANS));
      else if (draw < 0.82) await this.#changeAccount(account);
      else if (draw < 0.96) await this.#join(account);
      else await this.#leave(account);
      if (this.#random() < 0.5) await this.check();
    }
    await this.check();
  }

  /** Finishes the copying, and compares. */
  async check(): Promise<void> {
    await copyPlans(this.#pool);
    const accountIds = this.#accounts.map(({ accountId }) => accountId);
    const rules = await listTradingRules(this.#pool, { accountIds, only: 'own' });
    const stored = rules.map((rule) => [rule.plan ?? null, termsIn(rule)]);
    const expected = this.#accounts.map(({ plan, terms }) => [plan, terms]);
    // The steps show with --expand.
    expect([this.#steps, stored]).toEqual([this.#steps, expected]);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random() * choices.length)]!;
  }

  #pickTerm({ margin }: AccountTerms): [Term, Terms] {
    const others: Term[] = margin === null ? ['reservePercent'] : ['closeOut', 'marginCheck'];
    const name = this.#pick<Term>(['stopWithdrawals', ...others]);
    return [name, { [name]: this.#pick<unknown>(VALUES[name]) }];
  }

  async #changePlan(plan: Plan): Promise<void> {
    const [name, change] = this.#pickTerm(this.#plans[plan]);
    const edit = { plan, ...(change as object), allowCloseOut: true };
    const isInterrupted = this.#random() < 0.4;
    this.#steps.push(JSON.stringify({ plan, ...change, isInterrupted }));
    if (isInterrupted) {
      if (name === 'stopWithdrawals') await copyPlans(this.#pool);
      await inTransaction(this.#pool, (connection) => applyPlanEdit(connection, edit, TESTER));
    } else await setPlan(this.#pool, { ...edit, reason }, by);
    if (change[name] === this.#plans[plan][name]) return;
    this.#plans[plan] = { ...this.#plans[plan], ...change };
    for (const account of this.#accounts.filter((each) => each.plan === plan)) {
      const value = account.own.has(name) ? account.own.get(name) : change[name];
      account.terms = { ...account.terms, [name]: value };
    }
  }

  async #changeAccount(account: Account): Promise<void> {
    const { plan, own, terms } = account;
    const [name, change] = this.#pickTerm(terms);
    const value = change[name];
    await this.#send(account, change);
    account.terms = { ...terms, ...change };
    const isOwn =
      name === 'stopWithdrawals' ? value !== null : plan === null || value !== this.#plans[plan][name];
    if (isOwn) own.set(name, value);
    else if (value !== terms[name]) own.delete(name);
  }

  async #join(account: Account): Promise<void> {
    const plan = this.#pick(PLANS);
    const { own, terms } = account;
    await copyPlans(this.#pool);
    await this.#send(account, { plan });
    for (const name of own.keys()) if (name !== 'stopWithdrawals') own.delete(name);
    account.plan = plan;
    account.terms = this.#plans[plan];
    const { stopWithdrawals } = terms;
    if (STOPS.indexOf(stopWithdrawals) <= STOPS.indexOf(account.terms.stopWithdrawals)) return;
    own.set('stopWithdrawals', stopWithdrawals);
    account.terms = { ...account.terms, stopWithdrawals };
  }

  async #leave(account: Account): Promise<void> {
    await copyPlans(this.#pool);
    await this.#send(account, { plan: null });
    account.plan = null;
    const { stopWithdrawals } = account.terms;
    if (stopWithdrawals !== null) account.own.set('stopWithdrawals', stopWithdrawals);
  }

  async #send({ accountId }: Account, change: Terms & { readonly plan?: Plan | null }): Promise<void> {
    this.#steps.push(JSON.stringify({ accountId, ...change }));
    await changeTradingRule(this.#pool, { accountId, ...change, reason }, by);
  }
}
