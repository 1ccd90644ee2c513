/** Many checks ask a process that is busy with what they wait for, so they become rarer the longer a wait takes. */
const PAUSE = { leastMs: 10, mostMs: 100, shareOfWait: 0.05 };
/** Only a fault or a very busy machine takes this long. */
const DEFAULT_TIMEOUT_MS = 90_000;

/**
 * Calls `check` until it returns something other than undefined or false, and returns that. Errors of `check` count as
 * "not yet".
 * @throws {Error} after `timeoutMs`, with the last error of `check` as its cause.
 * @throws {TypeError} if `check` returns a number or null, because 0 and null would end the wait by mistake.
 */
export async function waitFor<T extends object | string | boolean>(
  what: string,
  check: () => Promise<T | undefined | false> | T | undefined | false,
  timeoutMs = DEFAULT_TIMEOUT_MS,
): Promise<T> {
  const startedAt = performance.now();
  let lastError: unknown;
  for (;;) {
    let result: unknown;
    try {
      result = await check();
    } catch (error) {
      lastError = error;
    }
    if (typeof result === 'number' || result === null) {
      throw new TypeError(`the check for ${what} has returned ${String(result)}; compare it with something`);
    }
    if (result !== undefined && result !== false) return result as T;
    const waitedMs = performance.now() - startedAt;
    if (waitedMs > timeoutMs) {
      throw new Error(`waited ${timeoutMs} ms for ${what}`, { cause: lastError });
    }
    const pauseMs = Math.min(PAUSE.mostMs, Math.max(PAUSE.leastMs, waitedMs * PAUSE.shareOfWait));
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
