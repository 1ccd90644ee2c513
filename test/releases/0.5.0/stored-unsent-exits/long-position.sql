insert into api_keys (key_id, account_id, scope, key_hash, created_at, revoked_at, expires_at, addresses, planned_expiry, replaces, may_move_money) overriding system value values
('b88056e43bb546c0', 'fund', 'trade', '\x4cbd14b680a537fa86bd8f5678dcdc573ce89522ba3d204f7e3cf8342f5342b4', '2026-12-27 06:48:14.644736+00', null, null, null, null, null, false);

insert into audit_log (number, id, done_at, action, subject, reason, done_by, old_value, new_value, input, same_account, is_published, repeats) overriding system value values
(10, 'c693a0bc-bd19-4141-9b3e-aad076b3da37', '2026-12-27 06:48:14.644736+00', 'create API key', 'b88056e43bb546c0 of fund, trade', 'no reason given', 'root', null, '{"keyId": "b88056e43bb546c0", "scope": "trade", "accountId": "fund", "addresses": null, "expiresAt": null, "mayMoveMoney": false}', '{"keyId": "b88056e43bb546c0", "scope": "trade", "accountId": "fund", "addresses": null, "expiresAt": null, "mayMoveMoney": false}', false, true, null);

select setval(pg_get_serial_sequence('operator_decisions', 'id'), max(id)) from operator_decisions;
select setval(pg_get_serial_sequence('orders', 'id'), max(id)) from orders;
select setval(pg_get_serial_sequence('fill_amendments', 'sequence'), max(sequence)) from fill_amendments;
select setval(pg_get_serial_sequence('parked_executions', 'sequence'), max(sequence)) from parked_executions;
select setval(pg_get_serial_sequence('quarantined_events', 'id'), max(id)) from quarantined_events;
select setval(pg_get_serial_sequence('trading_rule_changes', 'id'), max(id)) from trading_rule_changes;
select setval(pg_get_serial_sequence('statements', 'id'), max(id)) from statements;
select setval(pg_get_serial_sequence('statement_differences', 'id'), max(id)) from statement_differences;
select setval(pg_get_serial_sequence('operator_actions', 'id'), max(id)) from operator_actions;
select setval(pg_get_serial_sequence('position_adjustments', 'number'), max(number)) from position_adjustments;
select setval(pg_get_serial_sequence('recoveries', 'id'), max(id)) from recoveries;
select setval(pg_get_serial_sequence('audit_log', 'number'), max(number)) from audit_log;
select setval(pg_get_serial_sequence('lost_actions', 'number'), max(number)) from lost_actions;
select setval(pg_get_serial_sequence('movements', 'id'), max(id)) from movements;
select setval(pg_get_serial_sequence('content_trades', 'id'), max(id)) from content_trades;
select setval(pg_get_serial_sequence('mass_cancels', 'id'), max(id)) from mass_cancels;
select setval(pg_get_serial_sequence('order_groups', 'id'), max(id)) from order_groups;
select setval(pg_get_serial_sequence('group_wakes', 'id'), max(id)) from group_wakes;
