import { z } from 'zod';
import { ORDER_STATUSES } from '../domain/order';
import { PARTIES } from '../domain/order-steps';
import { utcField } from './fields';

const orderStepBody = z
  .strictObject({
    name: z.string().meta({ examples: ['Booking the fill'] }),
    parties: z.array(z.enum(PARTIES)).meta({
      description:
        'Who took the time. Several if the stored times cannot tell them apart. `tekil` includes Temporal, Kafka and PostgreSQL.',
    }),
    startedAt: utcField,
    durationMs: z.int(),
    isLongest: z.boolean().exactOptional(),
    isOpen: z
      .boolean()
      .exactOptional()
      .meta({ description: 'The step has not ended, and counts up to now.' }),
  })
  .meta({ id: 'OrderStep' });

export const orderStepListBody = z
  .strictObject({
    steps: z.array(orderStepBody),
    total: z
      .strictObject({ status: z.enum(ORDER_STATUSES), durationMs: z.int() })
      .exactOptional()
      .meta({
        description: 'The time from the request until the end was booked. Left out while the order is open.',
      }),
    traceId: z
      .string()
      .meta({ description: 'The id of its OpenTelemetry trace, which exists if the order was traced' }),
  })
  .meta({
    id: 'OrderStepList',
    description:
      'The time of an order, up to its 500th event. Each step begins where the one before it ends.',
  });
