/** `tekil/fill-decoder`: everything that a decoder of fill-relay needs. See docs/fill-relay.md. */
import type { z } from 'zod';
import type { ExecutionEvent } from '../contracts/execution-event';
import type { movementEvent } from '../contracts/movement-event';

export { parseExactJson, plainDecimal } from '../domain/exact-json';

/** A message of the firm's topic. It has neither time nor offset, because those of a repeat differ. */
export interface FillMessage {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  /** The last value of each header. */
  readonly headers: Readonly<Record<string, Buffer | null>>;
}

export type DecodedExecution = Omit<ExecutionEvent, 'source'>;
export type DecodedMovement = Omit<z.input<typeof movementEvent>, 'source'>;

export type DecodedFills =
  | { readonly executions?: readonly DecodedExecution[]; readonly movements?: readonly DecodedMovement[] }
  /** The message doesn't concern Tekil. The reason is the label of a metric, such as `other_desk`. */
  | { readonly skip: string }
  /** The message can't be read, and is quarantined with this reason. */
  | { readonly unread: string };

/** The export `decoder` of the module in FILL_DECODER. */
export interface FillDecoder {
  /** Must give the same result for the same bytes. If it throws or takes too long, it gets the message again. */
  readonly decode: (message: FillMessage) => DecodedFills | Promise<DecodedFills>;
}
