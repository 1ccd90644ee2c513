import { Context } from '@temporalio/activity';
import type { Client } from '@temporalio/client';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { readHistory, type RunId } from '../../src/temporal/run-history';

interface Publication extends RunId {
  /** Each execution of an activity has a context of its own. */
  readonly context: Context;
  readonly accountId: string;
  /** The command and its attempt, such as `CANCEL 2`. */
  readonly name: string;
}

/** A run accepts once, but as a local activity first, and then as a regular one with another id. */
function stepOf({ context: { info } }: Publication): string {
  return info.activityType === 'acceptOrder' ? info.activityType : info.activityId;
}

/** Stands in for Kafka, and keeps the commands that activities publish, without status requests. */
export function recordPublications(client: Client) {
  const published: Publication[] = [];
  const asked = new Set<string>();

  const hasTimedOut = async (publication: Publication): Promise<boolean> => {
    const events = await readHistory(client, publication);
    const scheduled = events.find(
      (event) =>
        event.activityTaskScheduledEventAttributes?.activityId === publication.context.info.activityId,
    );
    return events.some((event) =>
      event.activityTaskTimedOutEventAttributes?.scheduledEventId?.equals(scheduled?.eventId ?? -1),
    );
  };

  const areOneStep = async (one: Publication, other: Publication): Promise<boolean> =>
    one.context !== other.context &&
    (stepOf(one) === stepOf(other) || (await hasTimedOut(one)) || hasTimedOut(other));

  return {
    publishCommand: ({ accountId, command, attempt }: VenueCommand): Promise<void> => {
      const context = Context.current();
      if (command === 'STATUS_REQUEST') asked.add(accountId);
      else
        published.push({
          ...context.info.workflowExecution!,
          context,
          accountId,
          name: `${command} ${attempt}`,
        });
      return Promise.resolve();
    },
    wasAsked: ({ request }: AcceptOrderCommand): boolean => asked.has(request.accountId),
    /**
     * The commands of an order. On a busy machine an activity or its task times out after it has published, and its run must then publish
     * again. Only such a repeat is left out.
     */
    commandsOf: async ({ request }: AcceptOrderCommand): Promise<string[]> => {
      const all = published.filter(({ accountId }) => accountId === request.accountId);
      const names: string[] = [];
      for (const [index, publication] of all.entries()) {
        const { runId, name } = publication;
        const last = all.slice(0, index).findLast((each) => each.runId === runId && each.name === name);
        if (last === undefined || !(await areOneStep(last, publication))) names.push(name);
      }
      return names;
    },
  };
}
