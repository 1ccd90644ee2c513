create table processed_events_default partition of processed_events DEFAULT;
create table processed_events_p20270105 partition of processed_events FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');
create table processed_events_p20270106 partition of processed_events FOR VALUES FROM ('2027-01-06 00:00:00+00') TO ('2027-01-07 00:00:00+00');
create table processed_events_p20270107 partition of processed_events FOR VALUES FROM ('2027-01-07 00:00:00+00') TO ('2027-01-08 00:00:00+00');
create table processed_events_p20270108 partition of processed_events FOR VALUES FROM ('2027-01-08 00:00:00+00') TO ('2027-01-09 00:00:00+00');
create table processed_events_p20270109 partition of processed_events FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');
create table processed_events_p20270110 partition of processed_events FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');
create table processed_events_p20270111 partition of processed_events FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');
create table processed_events_p20270112 partition of processed_events FOR VALUES FROM ('2027-01-12 00:00:00+00') TO ('2027-01-13 00:00:00+00');
