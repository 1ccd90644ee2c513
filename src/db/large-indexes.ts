import type { Indexes } from '../platform/concurrent-indexes';

/**
 * The indexes on tables that grow with trading. A migration would lock its table while it builds one, so these are built concurrently
 * after the migrations. No result may depend on them, and a changed definition needs a new name.
 */
export const LARGE_INDEXES: Indexes = {
  order_events_waiting: 'order_events (coalesce(inserted_at, recorded_at)) where number is null',
  order_replacements_adding_risk: 'order_replacements (created_at) where adds_risk',
  position_closes_unsettled: `position_closes (account_id, symbol) where status = 'OPEN' or is_overdue and not is_settled`,
  position_closes_with_stops: `position_closes (accepted_at) where stop_venues <> '{}'`,
  position_closes_not_done: `position_closes (account_id, symbol, accepted_at) where status in ('OPEN', 'INCOMPLETE')`,
  publications_published_at: 'publications (published_at)',
  orders_ended: `orders (account_id, updated_at, accepted_at) where status in ('FILLED', 'REJECTED', 'CANCELLED', 'EXPIRED')`,
  orders_accepted_at: 'orders (accepted_at) include (id)',
  orders_with_reasons: `orders (id desc) where reasons <> '{}'`,
  orders_refusal_code: 'orders (refusal_code, id) where refusal_code is not null',
  orders_rare_status: `orders (status, id) where status in ('REJECTED', 'EXPIRED', 'REFUSED')`,
  order_groups_rare_status: `order_groups (status, id) where status in ('CANCELLED', 'REJECTED', 'EXPIRED', 'REFUSED')`,
  // Only the lists name this collation. So no plan for one position, which may be made while a table is small, can choose these.
  orders_symbol: 'orders (symbol collate "C", id)',
  order_groups_symbol: 'order_groups (symbol collate "C", id)',
  fills_symbol: 'fills (symbol collate "C", executed_at)',
  content_trades_exec_id: 'content_trades (exec_id) where exec_id is not null',
  transfers_reference: 'transfers (transfer_id collate "C")',
  movements_write_offs: `movements (occurred_at) where kind = 'CORRECTION'`,
  audit_log_action: 'audit_log (action collate "C", done_at)',
};
