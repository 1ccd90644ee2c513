const moved = (table: string, columns: string, place: string): Record<string, string> =>
  Object.fromEntries(columns.split(' ').map((column) => [`${table}.${column}`, place]));

/**
 * The columns that a migration has dropped or emptied, as `table.column`. Each says where its values went, or why nothing needs
 * them. Every other column must keep all the values that a release has stored in it.
 */
export const DROPPED_COLUMNS: Readonly<Record<string, string>> = {
  ...moved(
    'operator_actions',
    'id action subject reason done_by done_at',
    'Each row is an entry of `audit_log`.',
  ),
  ...moved(
    'trading_rule_changes',
    'id account_id symbol rule reason changed_by changed_at',
    'Each row is an entry of `audit_log`.',
  ),
  'event_publication.actions_until': 'Each copied entry of audit_log has is_published instead.',
  ...moved('cancelled_orders', 'order_id tell_at', 'Each row is an ENDED in `venue_commands`.'),
  ...moved(
    'group_commands',
    'order_id command attempt send_by stored_in publish_at tries claims published_at hand_over_at hand_overs is_topic_down',
    'The table is renamed to `venue_commands`.',
  ),
  ...moved(
    'pending_cancels',
    'order_id attempt publish_at published_at answer_by tell_at',
    'Each row is a CANCEL in `venue_commands`.',
  ),
  'close_out_guard.is_only_row': 'The table held only the copy of a setting.',
  'close_out_guard.is_strict': 'It was a copy of a setting. The guard is always strict.',
  'margin_levels.below_since': 'It counted the samples of the last ten seconds for the judge of 0.6.0.',
  'margin_levels.below_until': 'It was the end of that count.',
  'order_checks.is_urgent':
    'It followed from the role of the order. order-worker derives `rank` from that instead.',
  'order_repairs.fails_replay': 'A failed replay also counted as three failures, which `failures` has.',
  'orders.attention': 'Its sentence is the first code in `reasons`.',
  'orders.further_attention': 'Its sentences are the other codes in `reasons`.',
  'position_closes.has_begun': 'It is an empty `waits_at`. A settled close needs neither.',
  'position_closes.asked_at': 'It only paced status requests. Without it, the next one leaves at once.',
  'margin_levels.asked_at': 'It only paced status requests. Without it, the next one leaves at once.',
};
