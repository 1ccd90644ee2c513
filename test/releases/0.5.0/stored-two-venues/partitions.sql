create table processed_events_default partition of processed_events DEFAULT;
create table processed_events_p20261226 partition of processed_events FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');
create table processed_events_p20261227 partition of processed_events FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');
create table processed_events_p20261228 partition of processed_events FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');
create table processed_events_p20261229 partition of processed_events FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');
create table processed_events_p20261230 partition of processed_events FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');
create table processed_events_p20261231 partition of processed_events FOR VALUES FROM ('2026-12-31 00:00:00+00') TO ('2027-01-01 00:00:00+00');
create table processed_events_p20270101 partition of processed_events FOR VALUES FROM ('2027-01-01 00:00:00+00') TO ('2027-01-02 00:00:00+00');
create table processed_events_p20270102 partition of processed_events FOR VALUES FROM ('2027-01-02 00:00:00+00') TO ('2027-01-03 00:00:00+00');
