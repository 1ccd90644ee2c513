import { z } from 'zod';
import { orderWorkflowId, type OrderKey } from '../domain/order';
import { accountIdField, clientOrderIdField, foreignIdField } from './fields';

const MAX_FAULT_CHARACTERS = 1_000;
/** Even with every character escaped, the message stays far below what a broker accepts. */
const MAX_RAW_CHARACTERS = 16_384;

const FAULT_MESSAGE = `must be 1 to ${MAX_FAULT_CHARACTERS} characters that say why the report was set aside`;
const RAW_MESSAGE = `must be the venue's message as a string of at most ${MAX_RAW_CHARACTERS} characters`;

/**
 * A message of the topic `executions` about a report that a venue adapter could not read, match or reconcile. Tekil quarantines
 * it. See docs/executions.md.
 */
export const setAsideReport = z
  .strictObject({
    source: foreignIdField,
    type: z.literal('SET_ASIDE'),
    fault: z.string({ error: FAULT_MESSAGE }).min(1, FAULT_MESSAGE).max(MAX_FAULT_CHARACTERS, FAULT_MESSAGE),
    raw: z.string({ error: RAW_MESSAGE }).max(MAX_RAW_CHARACTERS, RAW_MESSAGE),
    executionId: foreignIdField.optional(),
    accountId: accountIdField.optional(),
    clientOrderId: clientOrderIdField.optional(),
  })
  .meta({ id: 'SetAsideReport' });

export type SetAsideReport = z.input<typeof setAsideReport>;

/** The member of `raw` by which the kit says that only fills are missing, up to this total. */
export const AWAITED_TOTAL = 'awaitedTotal';
/** The member of `raw` by which the kit says that a check can settle the matter, once the fills have reached this total. */
export const CHECKED_TOTAL = 'checkedTotal';

/** Builds a valid message from any texts, which PostgreSQL can store as well. An id that isn't valid is left out. */
export function setAsideReportOf(report: {
  readonly source: string;
  readonly fault: string;
  readonly raw: string;
  readonly executionId?: unknown;
  readonly order?: OrderKey | undefined;
}): SetAsideReport {
  const { source, fault, raw, order } = report;
  const executionId = foreignIdField.safeParse(report.executionId).data;
  return {
    source,
    type: 'SET_ASIDE',
    fault: storableText(fault === '' ? 'no reason was given' : fault, MAX_FAULT_CHARACTERS),
    raw: storableText(raw, MAX_RAW_CHARACTERS),
    ...(executionId === undefined ? {} : { executionId }),
    ...(order === undefined ? {} : { accountId: order.accountId, clientOrderId: order.clientOrderId }),
  };
}

/** The message key: the order's, so that the report keeps its place among the order's executions, or else the source. */
export function setAsideKey({ source, accountId, clientOrderId }: SetAsideReport): string {
  if (accountId === undefined || clientOrderId === undefined) return `source:${source}`;
  return orderWorkflowId({ accountId, clientOrderId });
}

function storableText(text: string, maxCharacters: number): string {
  return text.slice(0, maxCharacters).replaceAll(/[\0\p{Cs}]/gu, '\ufffd');
}
