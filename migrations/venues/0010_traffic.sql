-- What an adapter has sent to its venue, and which reports it has got again, for "tekil order show". Earlier versions ignore both.

-- Up Migration

create table sent_messages (
  command_id text not null references commands on delete cascade,
  sent_at timestamptz not null,
  raw text not null,
  primary key (command_id, sent_at)
);

comment on table sent_messages is 'Orders, changes and cancels as they went to the venue. Written afterwards, so a missing one may have been sent';

create table repeated_reports (
  report_number bigint primary key references reports on delete cascade,
  count bigint not null,
  last_at timestamptz not null
);

comment on table repeated_reports is 'How often the venue has sent a stored report again by itself';
