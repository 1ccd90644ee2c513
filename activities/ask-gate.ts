import type { GateVerdict } from '../src/domain/quote-gate';
import { KIND, substep } from '../src/platform/tracing';
import type { ActivityDependencies } from './dependencies';
import { runNamed } from './failures';

/** Asks the quote gate and measures the answer. Fails if there is none in time, because only a verdict can open the gate. */
export async function askGate(deps: ActivityDependencies, symbol: string): Promise<GateVerdict> {
  const stopTimer = deps.metrics.gateRequestSeconds.startTimer();
  const verdict = await runNamed(`asking the quote gate about ${symbol}`, async () => {
    try {
      const attributes = { ...KIND.client, 'peer.service': 'tekil-quote-health' };
      return await substep('ask quote gate', () => deps.askGate(symbol), attributes);
    } catch (error) {
      deps.metrics.gateRequests.inc({ verdict: 'none', code: 'UNAVAILABLE' });
      throw error;
    } finally {
      stopTimer();
    }
  });
  deps.metrics.gateRequests.inc({ verdict: verdict.verdict, code: verdict.code ?? 'OPEN' });
  return verdict;
}
