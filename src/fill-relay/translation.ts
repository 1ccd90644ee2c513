import { z } from 'zod';
import { executionEvent } from '../contracts/execution-event';
import { accountIdField, clientOrderIdField, fieldFaults, foreignIdField } from '../contracts/fields';
import { movementEvent } from '../contracts/movement-event';
import { orderWorkflowId, type OrderKey } from '../domain/order';

export interface Outgoing {
  readonly key: string;
  readonly value: string;
}

/** The reason why a message, or a part of it, is set aside. */
export interface Unread {
  readonly fault: string;
  readonly executionId?: string | undefined;
  readonly order?: OrderKey | undefined;
}

/** One message of the firm in Tekil's contract. */
export interface Translation {
  readonly executions: readonly Outgoing[];
  readonly movements: readonly Outgoing[];
  readonly unread: readonly Unread[];
  readonly skip?: string;
}

/** The reason for skipping a message before FILL_START. */
export const BEFORE_START = 'before_start';

const MAX_SKIP_CHARACTERS = 64;
const reports = z.array(z.unknown()).default([]);
const decodedFills = z.union([
  z.strictObject({ executions: reports, movements: reports }),
  z.strictObject({ skip: z.string().min(1).max(MAX_SKIP_CHARACTERS) }),
  z.strictObject({ unread: z.string() }),
]);
const SHAPE_FAULT = `the decoder must return the lists "executions" and "movements", or "skip" with 1 to ${MAX_SKIP_CHARACTERS} characters, or "unread" with a text`;
const orderKey = z.object({ accountId: accountIdField, clientOrderId: clientOrderIdField });

export function skipped(skip: string): Translation {
  return { executions: [], movements: [], unread: [], skip };
}

export function unreadable(fault: string): Translation {
  return { executions: [], movements: [], unread: [{ fault }] };
}

/** Checks a decoder's result, and adds source and keys. An invalid report doesn't hold back the others of its message. */
export function translate(result: unknown, source: string): Translation {
  const decoded = decodedFills.safeParse(result).data;
  if (decoded === undefined) return unreadable(SHAPE_FAULT);
  if ('skip' in decoded) return skipped(decoded.skip);
  if ('unread' in decoded) return unreadable(`the decoder could not read it: ${decoded.unread}`);
  if (decoded.executions.length + decoded.movements.length === 0)
    return unreadable('the decoder has returned no report; it must return "skip" to ignore a message');

  const unread: Unread[] = [];
  const check = <T>(
    list: keyof typeof decoded,
    contract: z.ZodType<T>,
    keyOf: (event: T) => string,
  ): Outgoing[] =>
    decoded[list].flatMap((report, index) => {
      const fields: Record<string, unknown> = { source, ...(report as object) };
      const { data, error } = contract.safeParse(fields);
      if (data !== undefined && fields['source'] === source)
        return [{ key: keyOf(data), value: JSON.stringify(data) }];
      unread.push({
        fault: `${list}[${index}]: ${error === undefined ? 'source must be left out' : describe(error)}`,
        executionId: foreignIdField.safeParse(fields['movementId'] ?? fields['executionId']).data,
        order: orderKey.safeParse(fields).data,
      });
      return [];
    });
  return {
    executions: check('executions', executionEvent, orderWorkflowId),
    movements: check('movements', movementEvent, ({ accountId }) => accountId),
    unread,
  };
}

function describe(error: z.ZodError): string {
  return fieldFaults(error)
    .map(({ field, message }) => `${field} ${message}`)
    .join('; ');
}
