const PAGE_SIZE = 200;

interface Page {
  readonly limit: number;
  readonly cursor?: string;
}

/** Yields the items of all pages of a list. */
export async function* pages<T>(
  read: (page: Page) => Promise<readonly [items: readonly T[], nextCursor: string | null]>,
): AsyncGenerator<T, void, undefined> {
  let page: Page | undefined = { limit: PAGE_SIZE };
  while (page !== undefined) {
    const [items, nextCursor]: readonly [readonly T[], string | null] = await read(page);
    yield* items;
    page = nextCursor === null ? undefined : { limit: PAGE_SIZE, cursor: nextCursor };
  }
}
