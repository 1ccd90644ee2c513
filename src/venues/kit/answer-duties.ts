import type { VenueCommand } from '../../contracts/venue-command';
import { decimal } from '../../domain/decimal';
import { find, findWhere, type AdapterProbe } from './adapter-duties';

/** The duties of status answers that need to know what the check has sent so far. They run after all others. */

export interface RecordingProbe extends AdapterProbe {
  /** The commands so far. */
  readonly sent: readonly VenueCommand[];
  /** The faults of the messages about an order. */
  faultsOf(order: VenueCommand): readonly string[];
}

/** The adapter kit holds a suspicious fill for up to two seconds before it reports that. */
const SILENCES_FOR_HELD_FILL = 3;
/** The other duties use the lower ones. */
const ATTEMPT = 3;

/** Each returns what the adapter does wrong, or undefined. */
export const answerDuties: Readonly<Record<string, (probe: RecordingProbe) => Promise<string | undefined>>> =
  {
    'asks about a replaced order by its present id': async (probe) => {
      const order = probe.newRestingOrder();
      await probe.send(order);
      if ((await find(probe, order, 'NEW')) === undefined) return 'a limit order got no NEW';
      const replaced = { ...order, quantity: decimal(order.quantity).times('2').toFixed() };
      await probe.send({ ...replaced, command: 'REPLACE' });
      const answer = await findWhere(
        probe,
        order,
        ({ type }) => type === 'REPLACED' || type === 'REPLACE_REJECTED',
      );
      if (answer?.type !== 'REPLACED') return undefined;
      await probe.send({ ...replaced, command: 'STATUS_REQUEST' });
      const status = (await find(probe, order, 'STATUS', 1))?.orderStatus ?? 'missing';
      // After a wrong status, the order would pass for ended and stay at the venue.
      await probe.send({ ...replaced, command: 'CANCEL' });
      return status === 'LIVE'
        ? undefined
        : `the STATUS of a live order is ${status} after its replacement; ask by the id that the venue has confirmed last`;
    },

    'gives a fill the same id in a status answer as in the stream': async (probe) => {
      const idsOf = (order: VenueCommand): Set<string> =>
        new Set(
          probe.executionsOf(order).flatMap(({ type, executionId }) => (type === 'FILL' ? executionId : [])),
        );
      const orders = new Map(
        probe.sent.filter((each) => idsOf(each).size > 0).map((each) => [each.clientOrderId, each]),
      );
      // The other duties haven't asked about the first one.
      const [order] = orders.values();
      if (order === undefined) return 'no order was filled';
      const [streamed, { sendBy }] = [idsOf(order), probe.newOrder()];
      await probe.send({ ...order, command: 'STATUS_REQUEST', attempt: ATTEMPT, sendBy });
      await find(probe, order, 'STATUS', ATTEMPT);
      for (let count = 0; count < SILENCES_FOR_HELD_FILL; count += 1) await probe.waitForSilence();
      const other = [...idsOf(order)].find((id) => !streamed.has(id));
      return other === undefined
        ? probe.faultsOf(order)[0]
        : `the stream has the fill as ${[...streamed].join(', ')}, and the answer as ${other}; it would be booked twice`;
    },
  };
