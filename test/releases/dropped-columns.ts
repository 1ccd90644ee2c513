/**
 * The columns that a migration has dropped or emptied, as `table.column`. Each says where its values went, or why nothing needs
 * them. Every other column must keep all the values that a release has stored in it.
 */
export const DROPPED_COLUMNS: Readonly<Record<string, string>> = {
  'close_out_guard.is_only_row': 'The table held only the copy of a setting.',
  'close_out_guard.is_strict': 'It was a copy of a setting. The guard is always strict.',
  'margin_levels.below_since': 'It counted the samples of the last ten seconds for the judge of 0.6.0.',
  'margin_levels.below_until': 'It was the end of that count.',
  'order_checks.is_urgent':
    'It followed from the role of the order. order-worker derives `rank` from that instead.',
  'order_repairs.fails_replay': 'A failed replay also counted as three failures, which `failures` has.',
  'orders.attention': 'Its sentence is the first code in `reasons`.',
  'orders.further_attention': 'Its sentences are the other codes in `reasons`.',
};
