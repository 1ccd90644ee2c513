create table processed_events_default partition of processed_events DEFAULT;
create table processed_events_p20270109 partition of processed_events FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');
create table processed_events_p20270110 partition of processed_events FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');
create table processed_events_p20270111 partition of processed_events FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');
create table processed_events_p20270112 partition of processed_events FOR VALUES FROM ('2027-01-12 00:00:00+00') TO ('2027-01-13 00:00:00+00');
create table processed_events_p20270113 partition of processed_events FOR VALUES FROM ('2027-01-13 00:00:00+00') TO ('2027-01-14 00:00:00+00');
create table processed_events_p20270114 partition of processed_events FOR VALUES FROM ('2027-01-14 00:00:00+00') TO ('2027-01-15 00:00:00+00');
create table processed_events_p20270115 partition of processed_events FOR VALUES FROM ('2027-01-15 00:00:00+00') TO ('2027-01-16 00:00:00+00');
create table processed_events_p20270116 partition of processed_events FOR VALUES FROM ('2027-01-16 00:00:00+00') TO ('2027-01-17 00:00:00+00');
