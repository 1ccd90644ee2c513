import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import type { Activities } from '../../activities';
import { createLimiter } from '../platform/limiter';

/** A booking takes no slot, because it would hold it while it waits for its position. `BookingQueue` limits those that run. */
const BOOKING: keyof Activities = 'applyExecutions';

/**
 * Runs at most `slots` local activities at once. The SDK can do that too, but it doesn't count the wait for a slot towards an
 * activity's time limit. While the database is slow, activities would wait for several workflow tasks; see `workflows/local-first.ts`.
 */
export function limitLocalActivities(slots: number): ActivityInterceptorsFactory {
  const inTurn = createLimiter(slots);
  return (context) => {
    if (!context.info.isLocal || context.info.activityType === BOOKING) return {};
    return {
      inbound: {
        execute: async (input, next) => {
          const { result } = await inTurn(async () => {
            // An activity whose time is over is cancelled. It doesn't begin, or frees its slot.
            context.cancellationSignal.throwIfAborted();
            const running = next(input);
            await Promise.race([running, context.cancelled]).catch(() => undefined);
            return { result: running };
          });
          return result;
        },
      },
    };
  };
}
