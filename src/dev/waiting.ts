/** How long each step of a start may take. A busy machine or a late server is no reason to give up sooner. */
export const START_TIMEOUT_MS = 600_000;

/** The first notice comes later than the end of a usual step. */
const NOTICE = { firstMs: 15_000, everyMs: 60_000 } as const;

/** The terminal in which somebody waits for the start. */
export interface Terminal {
  readonly say: (text: string) => void;
  /** Fires when the start is abandoned, as on Ctrl-C. */
  readonly signal: AbortSignal;
}

/** Returns the result of `work`. While that takes unusually long, the terminal shows what `awaited` returns. */
export async function withNotices<T>(
  work: Promise<T>,
  awaited: () => string,
  terminal: Terminal | undefined,
): Promise<T> {
  if (terminal === undefined) return work;
  const notify = (): void => {
    if (terminal.signal.aborted) return;
    terminal.say(`still waiting for ${awaited()}`);
    timer = setTimeout(notify, NOTICE.everyMs);
  };
  let timer = setTimeout(notify, NOTICE.firstMs);
  try {
    return await work;
  } finally {
    clearTimeout(timer);
  }
}

export function durationText(ms: number): string {
  return ms < 120_000 ? `${ms / 1_000} s` : `${Math.round(ms / 60_000)} minutes`;
}
