-- An order keeps every reason for attention, and counts the cancels that the venue has not answered.

-- Up Migration

alter table orders
  add column further_attention text[] not null default '{}',
  add column unanswered_cancels integer not null default 0;

comment on column orders.further_attention is 'The reasons for attention besides the oldest one, which is in attention';
comment on column orders.unanswered_cancels is 'How many attempts of the latest cancel request got no answer';

-- Reasons that the first one has hidden. One quarantined execution is enough: the decision about it brings up the next one.
update orders o
set further_attention = array(
  select q.detail from quarantined_events q
  where q.account_id = o.account_id and q.client_order_id = o.client_order_id and q.decision_id is null
    and q.reason <> 'malformed' and q.detail <> o.attention
  order by q.id limit 1)
  || array(select reason from (values ('more was filled than ordered')) r (reason) where o.overfilled and reason <> o.attention)
where o.attention is not null;
