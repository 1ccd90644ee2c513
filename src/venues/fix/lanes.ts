export interface LaneWork {
  /** Undefined for work that runs alone: after all earlier work, and before all later work. */
  readonly lane: string | undefined;
  readonly run: () => Promise<void>;
}

/** Runs the work of each lane in the sequence in which it was added, and different lanes side by side. */
export class Lanes {
  /** The end of the latest work in each busy lane. It never rejects. */
  readonly #ends = new Map<string, Promise<void>>();
  /** Resolves when the next work may take its place. */
  #entrance: Promise<unknown> = Promise.resolve();

  /** Adds work whose lane is still being looked up. Resolves when it is done. */
  async add(preparing: Promise<LaneWork>): Promise<void> {
    // It may fail before its turn.
    preparing.catch(() => undefined);
    const entered = this.#entrance.then(async () => this.#enter(await preparing));
    this.#entrance = entered.catch(() => undefined);
    await (
      await entered
    ).done;
  }

  async #enter({ lane, run }: LaneWork): Promise<{ readonly done?: Promise<void> }> {
    if (lane === undefined) {
      await Promise.all(this.#ends.values());
      await run();
      return {};
    }
    const done = (this.#ends.get(lane) ?? Promise.resolve()).then(run);
    const leave = (): void => {
      if (this.#ends.get(lane) === end) this.#ends.delete(lane);
    };
    const end = done.then(leave, leave);
    this.#ends.set(lane, end);
    return { done };
  }
}
