import { randomUUID } from 'node:crypto';
import type { ApplyExecutionsCommand } from '../../src/contracts/order-messages';
import { isLockTimeout } from '../../src/db/errors';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { BookingQueue } from '../../src/db/executions/booking-queue';
import { listEntries } from '../../src/db/money/entries';
import type { Execution } from '../../src/domain/execution';
import { anExecutionOf, keyOf } from '../support/orders';
import { seeded } from '../support/seeded';
import { createTestDatabase } from '../support/test-database';
import { FundedAccount } from './funded-account';
import { textOf, toCents } from './model/arithmetic';
import { walk } from './model/walk';
import { World } from './model/world';
import { pool } from './market';

const FATES = [[], [], ['BUST'], ['CORRECT'], ['CORRECT', 'CORRECT'], ['CORRECT', 'BUST']] as const;
const MULTIPLIERS = { ACME: 1, CALL: 100, BTCUSDT: 1, ES: 50 };

/** What happens to an account, and the balances that must result. */
class Story {
  readonly steps: (() => Promise<unknown>)[] = [];
  readonly balances = { USD: 0, USDT: 0, BTC: 0 };
  readonly #account: FundedAccount;
  readonly #random: () => number;
  readonly #queue = new BookingQueue(pool);

  constructor(account: FundedAccount, seed: number) {
    this.#account = account;
    this.#random = seeded(seed);
  }

  #upTo(most: number): number {
    return 1 + Math.floor(this.#random() * most);
  }

  /** Adds a fill, which may be corrected and busted. Returns the signed quantity that counts in the end. */
  async trade(symbol: keyof typeof MULTIPLIERS, closing?: number): Promise<number> {
    const sign = Math.sign(closing ?? this.#upTo(2) - 1.5);
    const order = await this.#account.accepted({ symbol, side: sign > 0 ? 'buy' : 'sell', quantity: '1000' });
    const fate = closing === undefined ? FATES[this.#upTo(FATES.length) - 1]! : [];
    const executions: Execution[] = [];
    let [quantity, price] = [0, 0];
    for (const type of ['FILL', ...fate] as const) {
      [quantity, price] =
        type === 'BUST' ? [0, 0] : [Math.abs(closing ?? this.#upTo(9)), 25_000 + 5 * this.#upTo(20_000)];
      const execution = anExecutionOf(order, type, {
        executedAt: `2026-03-14T09:00:0${executions.length}Z`,
        ...(type === 'BUST' ? {} : { quantity: String(quantity), price: textOf(price) }),
        ...(type === 'FILL' ? {} : { refExecutionId: executions[0]!.executionId }),
      });
      executions.push(execution);
    }
    for (const batch of [...executions.map((each) => [each]), executions.slice(-2)])
      this.steps.push(() => this.#book({ ...keyOf(order), executions: batch }));
    this.#pay(symbol, sign * quantity, price);
    return sign * quantity;
  }

  /** On a busy machine, a position may count as blocked. */
  async #book(command: ApplyExecutionsCommand): Promise<void> {
    try {
      await this.#queue.apply(command);
    } catch (error) {
      if (!isLockTimeout(error)) throw error;
      await bookExecutions(pool, command);
    }
  }

  #pay(symbol: keyof typeof MULTIPLIERS, quantity: number, price: number): void {
    this.balances[symbol === 'BTCUSDT' ? 'USDT' : 'USD'] -= toCents(quantity * price * MULTIPLIERS[symbol]);
    if (symbol === 'BTCUSDT') this.balances.BTC += quantity * 1_000;
  }

  /** An account that owes coins or shares pays nothing out. */
  async avoidDebts(): Promise<void> {
    for (const currency of ['USDT', 'BTC'] as const) {
      await this.#account.transfer('DEPOSIT', textOf(CAPITAL), { currency });
      this.balances[currency] += CAPITAL;
    }
    for (const symbol of ['ACME', 'CALL'] as const) {
      await this.#account.trade(symbol, '100', '100');
      this.#pay(symbol, 100, 100_000);
    }
  }

  fee(): void {
    const movementId = randomUUID();
    const last = this.#upTo(3);
    for (let revision = 1; revision <= last; revision += 1) {
      const amount = 500 - this.#upTo(3_000);
      const currency = (['USD', 'USDT', 'BTC'] as const)[this.#upTo(3) - 1]!;
      this.steps.push(() => this.#account.report(textOf(amount), { movementId, revision, currency }));
      if (revision === last) this.balances[currency] += amount;
    }
  }

  transfers(other: FundedAccount): void {
    const own = this.#account;
    for (const [sender, kind, sign, change] of [
      [own, 'DEPOSIT', 1, {}],
      [own, 'CORRECTION', 1, {}],
      [own, 'WITHDRAWAL', -1, {}],
      [own, 'TRANSFER', -1, { toAccountId: other.accountId }],
      [other, 'TRANSFER', 1, { toAccountId: own.accountId }],
    ] as const) {
      const [transferId, amount] = [randomUUID(), 10 * this.#upTo(90_000)];
      this.steps.push(() => sender.transfer(kind, textOf(amount), { transferId, ...change }));
      this.balances.USD += sign * amount;
    }
  }

  /** Runs each step twice, in a random order and some at the same time. */
  async run(): Promise<void> {
    const left = [...this.steps, ...this.steps];
    while (left.length > 0) {
      const together = Array.from({ length: this.#upTo(8) }, () =>
        left.splice(this.#upTo(left.length) - 1, 1),
      );
      await Promise.all(together.flat().map((step) => step()));
    }
  }
}

/** Enough that no withdrawal is refused, whenever it comes. */
const CAPITAL = 1e12;

export function testStories(seeds: readonly number[]): void {
  test.each(seeds)(
    'any order of repeated executions, fees and transfers gives the balances of the model (seed %i)',
    async (seed) => {
      const [account, other] = [await FundedAccount.open(pool), await FundedAccount.open(pool)];
      const story = new Story(account, seed);
      for (const each of [account, other]) await each.transfer('DEPOSIT', textOf(CAPITAL));
      story.balances.USD = CAPITAL;
      await story.avoidDebts();
      let futures = 0;
      for (let round = 0; round < 4; round += 1) {
        for (const symbol of ['ACME', 'CALL', 'BTCUSDT'] as const) await story.trade(symbol);
        futures += await story.trade('ES');
        story.fee();
      }
      // What an open position has realised depends on the order of its fills. A flat one has realised its sales less its purchases.
      if (futures !== 0) await story.trade('ES', -futures);
      story.transfers(other);
      await story.run();

      const expected = Object.entries(story.balances).map(([currency, sum]) => [currency, textOf(sum)]);
      expect({ USDT: '0', BTC: '0', ...(await account.balances()) }).toEqual(Object.fromEntries(expected));
      const entries = await listEntries(
        pool,
        { accountId: account.accountId, currency: 'USD' },
        { limit: 1_000 },
      );
      let running = 0;
      for (const [index, { sequence, amount, balance }] of entries.toReversed().entries()) {
        running += Math.round(Number(amount) * 1_000);
        expect([sequence, balance]).toEqual([index + 1, textOf(running)]);
      }
    },
  );
}

export function testTwoVenues(cases: readonly [seed: number, isChecked: boolean][]): void {
  test.each(cases)(
    'orders at two venues get the answers and balances of the model, whatever happens between them (seed %i, cash check %s)',
    async (seed, isChecked) => {
      const own = await createTestDatabase();
      try {
        await walk(await World.open(own.pool, seed, isChecked), 160);
      } finally {
        await own.drop();
      }
    },
  );
}
