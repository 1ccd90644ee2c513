import { endsAtOnce, type OrderRequest } from './order';

/** What the ledger needs to know about an order, and doesn't change during its life. */
export interface CommandRules {
  /** Time within which a replacement must be sent. */
  readonly sendWindowMs: number;
  /** Time within which the venue must answer. */
  readonly answerTimeoutMs: number;
  /** When the API received the order. */
  readonly receivedMs: number;
  /** True if a venue doesn't let the order rest. */
  readonly endsAtOnce: boolean;
}

export function commandRules(request: OrderRequest, others: Omit<CommandRules, 'endsAtOnce'>): CommandRules {
  return {
    ...others,
    endsAtOnce: endsAtOnce(request),
  };
}
