-- Written by "npm run generate". Do not edit: change it with a migration.

create table account_limits (
  account_id text not null,
  requests_per_second integer not null,
  constraint account_limits_pkey PRIMARY KEY (account_id),
  constraint account_limits_account_id_check CHECK ((account_id ~ '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$'::text)),
  constraint account_limits_requests_per_second_check CHECK (((requests_per_second >= 1) AND (requests_per_second <= 1000000)))
);
comment on table account_limits is 'Accounts whose limit differs from API_ACCOUNT_REQUESTS_PER_SECOND';

create table adjustments (
  id text not null,
  account_id text not null,
  symbol text not null,
  kind text not null,
  terms jsonb not null,
  source text,
  effective_at timestamp with time zone,
  reason text not null,
  proposed_by text not null,
  proposed_at timestamp with time zone not null default now(),
  decision jsonb,
  constraint adjustments_pkey PRIMARY KEY (id),
  constraint adjustments_kind_check CHECK ((kind = ANY (ARRAY['OPENING_BALANCE'::text, 'TRANSFER'::text, 'FEE'::text, 'SPLIT'::text, 'RENAMING'::text, 'OTHER'::text]))),
  constraint adjustments_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000)))
);
CREATE INDEX adjustments_account ON public.adjustments USING btree (account_id, effective_at);
CREATE INDEX adjustments_open ON public.adjustments USING btree (proposed_at) WHERE (decision IS NULL);
CREATE INDEX adjustments_renamings ON public.adjustments USING btree (account_id, effective_at) WHERE ((kind = 'RENAMING'::text) AND ((decision ->> 'isBooked'::text))::boolean);
comment on table adjustments is 'What two operators have agreed to change in a position. One of them proposes, the other one decides';
comment on column adjustments.terms is 'What depends on the kind: quantity, price, ratio, lotSize, newSymbol';
comment on column adjustments.source is 'The source whose statements contain it. Null: those of all sources';
comment on column adjustments.effective_at is 'When it takes effect. Null until it is booked, if that is the time';
comment on column adjustments.decision is '{booked, by, reason, at}. Null while the second operator has not decided';

create table api_keys (
  key_id text not null,
  account_id text not null,
  scope text not null default 'trade'::text,
  key_hash bytea not null,
  created_at timestamp with time zone not null default now(),
  revoked_at timestamp with time zone,
  expires_at timestamp with time zone,
  addresses cidr[],
  planned_expiry timestamp with time zone,
  replaces text,
  may_move_money boolean not null default false,
  person jsonb,
  backend text[],
  constraint api_keys_pkey PRIMARY KEY (key_id),
  constraint api_keys_account_id_check CHECK ((account_id ~ '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$'::text)),
  constraint api_keys_addresses_check CHECK ((cardinality(addresses) > 0)),
  constraint api_keys_backend_check CHECK (((backend IS NULL) OR ((cardinality(backend) > 0) AND (scope = 'read'::text) AND (NOT may_move_money)))),
  constraint api_keys_check CHECK ((revoked_at >= created_at)),
  constraint api_keys_check1 CHECK ((expires_at > created_at)),
  constraint api_keys_key_hash_check CHECK ((octet_length(key_hash) = 32)),
  constraint api_keys_key_id_check CHECK ((key_id ~ '^[0-9a-f]{16}$'::text)),
  constraint api_keys_scope_check CHECK ((scope = ANY (ARRAY['read'::text, 'cancel'::text, 'trade'::text, 'observer'::text, 'operator'::text])))
);
CREATE INDEX api_keys_account_id ON public.api_keys USING btree (account_id);
CREATE INDEX api_keys_backends ON public.api_keys USING btree (created_at) WHERE (backend IS NOT NULL);
CREATE UNIQUE INDEX api_keys_person ON public.api_keys USING btree (((person ->> 'issuer'::text)), ((person ->> 'subject'::text))) WHERE ((person IS NOT NULL) AND (revoked_at IS NULL));
CREATE INDEX api_keys_spelling ON public.api_keys USING btree (translate(lower((account_id COLLATE "C")), '_-'::text, ''::text));
CREATE INDEX api_keys_staff ON public.api_keys USING btree (created_at) WHERE ((scope = ANY (ARRAY['observer'::text, 'operator'::text])) OR may_move_money);
comment on table api_keys is 'API keys. A key reads and writes only the data of its own account';
comment on column api_keys.key_id is 'Public part of the key, used to look it up';
comment on column api_keys.scope is 'read: only read; cancel: also cancel orders; trade: everything in its own account; observer: read everything of all accounts; operator: everything';
comment on column api_keys.key_hash is 'SHA-256 of the whole key. A key has 256 random bits, so a slow hash is not needed';
comment on column api_keys.addresses is 'Networks that the key may be used from; null allows all';
comment on column api_keys.planned_expiry is 'When the key would have expired if it hadn''t been replaced; infinity: never. Null if it wasn''t replaced';
comment on column api_keys.replaces is 'The key that was rotated to create this one. For four-eyes approval, both are one person';
comment on column api_keys.person is 'The issuer, subject and name of somebody who signs on. Nobody has the secret of such a key';
comment on column api_keys.backend is 'The rights of a backend''s key. Its text begins with tb_';

create table audit_log (
  number bigint not null generated always as identity,
  id uuid not null default gen_random_uuid(),
  done_at timestamp with time zone not null default now(),
  action text not null,
  subject text not null,
  reason text not null,
  done_by text not null,
  old_value jsonb,
  new_value jsonb,
  input jsonb not null,
  same_account boolean not null default false,
  is_published boolean not null default false,
  repeats text default NULLIF(current_setting('tekil.repeats'::text, true), ''::text),
  constraint audit_log_pkey PRIMARY KEY (number),
  constraint audit_log_id_key UNIQUE (id)
);
CREATE INDEX audit_log_action ON public.audit_log USING btree (action COLLATE "C", done_at);
CREATE INDEX audit_log_done_at ON public.audit_log USING btree (done_at);
CREATE INDEX audit_log_levels ON public.audit_log USING btree (number) WHERE (action = 'change margin level'::text);
CREATE INDEX audit_log_margin_history ON public.audit_log USING btree (split_part(subject, ' '::text, 1), number) WHERE (action = ANY (ARRAY['change margin level'::text, 'close out'::text]));
CREATE INDEX audit_log_names ON public.audit_log USING gin (audit_names(subject, input)) WITH (fastupdate=off);
CREATE INDEX audit_log_subject ON public.audit_log USING hash (subject);
CREATE INDEX audit_log_unpublished ON public.audit_log USING btree (number) WHERE (NOT is_published);
comment on table audit_log is 'One row for each action of an operator, written in its transaction. Only is_published ever changes';
comment on column audit_log.number is 'Orders the changes of one subject. A restored database uses numbers again; id stays unique';
comment on column audit_log.done_at is 'Start of the transaction. Other tables store the same time for the same action';
comment on column audit_log.input is 'What is needed to apply the action again after a restore. Never an API key or its hash';
comment on column audit_log.same_account is 'True for a four-eyes approval with two API keys of one account';
comment on column audit_log.repeats is 'Set if a recovery has written the entry: the id of the lost action that it repeats, or "restrictions"';

create table auto_close (
  is_only_row boolean not null default true,
  after_minutes integer,
  awaits text[] not null default '{}'::text[],
  first_day date,
  begun_day date,
  seen text not null default ''::text,
  constraint auto_close_pkey PRIMARY KEY (is_only_row),
  constraint auto_close_after_minutes_check CHECK ((after_minutes >= 0)),
  constraint auto_close_check CHECK (((after_minutes IS NULL) = (first_day IS NULL))),
  constraint auto_close_is_only_row_check CHECK (is_only_row)
);
comment on table auto_close is 'The choice of "tekil statement auto-close", and how far its schedule has got';
comment on column auto_close.after_minutes is 'Null if it is off';
comment on column auto_close.awaits is 'The sources whose statements the accounts wait for';
comment on column auto_close.begun_day is 'The last day whose accounts were put into due_closings';
comment on column auto_close.seen is 'Changes when a night is revised, a statement is imported or the awaited sources change';

create table balances (
  account_id text not null,
  currency text not null,
  balance numeric not null,
  fees numeric not null,
  income numeric not null,
  entry_count bigint not null,
  updated_at timestamp with time zone not null,
  commissions numeric,
  constraint balances_pkey PRIMARY KEY (account_id, currency)
);
CREATE INDEX balances_currency ON public.balances USING btree (currency);
CREATE INDEX balances_spelling ON public.balances USING btree (translate(lower((account_id COLLATE "C")), '_-'::text, ''::text));
CREATE TRIGGER balances_mark_margin AFTER INSERT OR UPDATE ON public.balances FOR EACH ROW EXECUTE FUNCTION mark_margin_account();
comment on table balances is 'The sums of money_entries';
comment on column balances.fees is 'The part of the balance that comes from fees and rebates';
comment on column balances.income is 'The part of the balance that comes from financing, dividends, taxes and OTHER';
comment on column balances.commissions is 'The part of the fees that the firm has charged. Null if it never has';

create table booking_heartbeats (
  venue text not null,
  beat_at timestamp with time zone not null,
  answer_ms integer,
  answer_measured_at timestamp with time zone,
  constraint booking_heartbeats_pkey PRIMARY KEY (venue)
);
comment on table booking_heartbeats is 'Up to when fill-bridge has found the reports of a venue booked';
comment on column booking_heartbeats.answer_ms is 'The median time from a cancel or replacement in Kafka to its confirmation there';

create table charges (
  account_id text not null,
  charge_id text not null,
  currency text not null,
  amount numeric not null,
  charged_at timestamp with time zone not null,
  audit_id uuid not null,
  constraint charges_pkey PRIMARY KEY (account_id, charge_id),
  constraint charges_amount_check CHECK ((amount <> (0)::numeric))
);
CREATE INDEX charges_by_time ON public.charges USING btree (charged_at);
comment on column charges.amount is 'Positive if the account has received it';

create table close_out_claims (
  account_id text not null,
  symbol text not null,
  side text not null,
  claimed_at timestamp with time zone not null default clock_timestamp(),
  cancelled text[] not null default '{}'::text[],
  constraint close_out_claims_pkey PRIMARY KEY (account_id, symbol),
  constraint close_out_claims_side_check CHECK ((side = ANY (ARRAY['buy'::text, 'sell'::text])))
);
comment on table close_out_claims is 'Positions that are being closed out. Their closing side takes no order that could rest';
comment on column close_out_claims.cancelled is 'The orders that were cancelled since, for the audit entry of the closing order';

create table close_out_watches (
  order_id bigint not null,
  account_id text not null,
  state text not null default 'watched'::text,
  since timestamp with time zone not null default clock_timestamp(),
  constraint close_out_watches_pkey PRIMARY KEY (order_id),
  constraint close_out_watches_state_check CHECK ((state = ANY (ARRAY['watched'::text, 'raised'::text, 'settled'::text])))
);
CREATE INDEX close_out_watches_account ON public.close_out_watches USING btree (account_id);
CREATE INDEX close_out_watches_unsettled ON public.close_out_watches USING btree (order_id) WHERE (state <> 'settled'::text);
comment on table close_out_watches is 'Stops that a close-out has cancelled, and closing orders after a bust or correction. They may need attention';
comment on column close_out_watches.since is 'When the watch began, or when it was settled';

create table commission_schedules (
  account_id text not null,
  symbol text not null,
  per_unit numeric not null,
  percent numeric not null,
  minimum numeric not null,
  currency text,
  decimals integer,
  reason text not null,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  constraint commission_schedules_pkey PRIMARY KEY (account_id, symbol),
  constraint commission_schedules_currency_check CHECK ((((currency IS NULL) = (decimals IS NULL)) AND ((currency IS NULL) OR (percent = (0)::numeric)))),
  constraint commission_schedules_decimals_check CHECK (((decimals >= 0) AND (decimals <= 18))),
  constraint commission_schedules_minimum_check CHECK ((minimum >= (0)::numeric)),
  constraint commission_schedules_per_unit_check CHECK ((per_unit >= (0)::numeric)),
  constraint commission_schedules_percent_check CHECK (((percent >= (0)::numeric) AND (percent <= (100)::numeric)))
);
comment on table commission_schedules is 'An empty account or symbol stands for all. The most specific row counts';
comment on column commission_schedules.currency is 'Null: the quote currency of each symbol, rounded to its money_decimals';

create table console_sessions (
  id_hash bytea not null,
  sealed_key bytea not null,
  ends_at timestamp with time zone not null,
  constraint console_sessions_pkey PRIMARY KEY (id_hash),
  constraint console_sessions_id_hash_check CHECK ((octet_length(id_hash) = 32))
);
comment on table console_sessions is 'The sessions of operators in the console. A few, which are deleted after their end';
comment on column console_sessions.id_hash is 'SHA-256 of the id, which only the browser has';
comment on column console_sessions.sealed_key is 'The API key with which the browser signed in, encrypted with the id';

create table content_trades (
  id bigint not null generated always as identity,
  source text not null,
  statement_id bigint not null,
  content_key text not null,
  ordinal integer not null,
  execution_id text,
  account_id text,
  client_order_id text,
  symbol text not null,
  side text not null,
  quantity numeric not null,
  price numeric not null,
  busted boolean not null,
  executed_at timestamp with time zone not null,
  time_precision text not null,
  is_cancellation boolean not null,
  fees jsonb,
  exec_id text,
  constraint content_trades_pkey PRIMARY KEY (id),
  constraint content_trades_once UNIQUE (content_key, statement_id, ordinal),
  constraint content_trades_time_precision_check CHECK ((time_precision = ANY (ARRAY['second'::text, 'minute'::text, 'day'::text, 'repeated_second'::text, 'repeated_minute'::text, 'short_day'::text, 'long_day'::text]))) NOT VALID
);
CREATE INDEX content_trades_exec_id ON public.content_trades USING btree (exec_id) WHERE (exec_id IS NOT NULL);
CREATE INDEX content_trades_execution ON public.content_trades USING btree (execution_id) WHERE (execution_id IS NOT NULL);
CREATE INDEX content_trades_provisional ON public.content_trades USING btree (source) WHERE (execution_id ~~ 'adopted-%'::text);
CREATE INDEX content_trades_time ON public.content_trades USING btree (statement_id, executed_at);
comment on table content_trades is 'The trades of statements that have no execution id';
comment on column content_trades.ordinal is 'Counts the equal trades of one statement';
comment on column content_trades.execution_id is 'Its id in statement_trades: that of its fill, or one made of content_key and ordinal';
comment on column content_trades.exec_id is 'The ExecID in the file of a FIX venue. It can repeat on another day';

create table corrected_accounts (
  id bigint not null generated always as identity,
  account_id text not null,
  since timestamp with time zone not null,
  constraint corrected_accounts_pkey PRIMARY KEY (id)
);
comment on table corrected_accounts is 'The brackets that have ended since then go back into open_brackets. Triggers add rows';

create table currency_pairs (
  symbol text not null,
  base_currency text not null,
  quote_currency text not null,
  chosen_at timestamp with time zone,
  constraint currency_pairs_pkey PRIMARY KEY (symbol)
);
CREATE UNIQUE INDEX currency_pairs_currencies ON public.currency_pairs USING btree (LEAST(base_currency, quote_currency), GREATEST(base_currency, quote_currency));
comment on table currency_pairs is 'The instrument that converts between two currencies, in either direction';
comment on column currency_pairs.chosen_at is 'The start of the transaction that has chosen it. Null if an operator has';

create table day_events (
  account_id text not null,
  day date not null,
  statement_id text not null,
  month text,
  is_reissued boolean not null,
  number bigint not null default 0,
  constraint day_events_pkey PRIMARY KEY (account_id, day),
  constraint day_events_account_id_day_fkey FOREIGN KEY (account_id, day) REFERENCES day_reports(account_id, day) ON DELETE CASCADE
);
CREATE INDEX day_events_number ON public.day_events USING btree (number);
comment on table day_events is 'One row for each stored report, written in its transaction';
comment on column day_events.number is 'Place in the stream; 0 until order-worker has given it one';

create table day_prices (
  day date not null,
  symbol text not null,
  price numeric not null,
  source text not null,
  priced_at timestamp with time zone not null,
  is_doubtful boolean not null default false,
  constraint day_prices_pkey PRIMARY KEY (day, symbol)
);
comment on table day_prices is 'The price of a symbol at the end of a trading day. One that had none has no row';
comment on column day_prices.is_doubtful is 'True if it was put in doubt after the end of its day. Its night then waits for an operator''s price';

create table day_reports (
  account_id text not null,
  day date not null,
  report jsonb not null,
  places jsonb not null,
  closed_by text not null,
  reason text not null,
  closed_at timestamp with time zone not null default now(),
  constraint day_reports_pkey PRIMARY KEY (account_id, day),
  constraint day_reports_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000)))
);
comment on table day_reports is 'Reports of closed days. Rows are only ever inserted. What arrives later is in the next report';
comment on column day_reports.places is 'By symbol: the last fill and the last change of the position that the report knows';

create table display_names (
  account_id text not null,
  display_name text,
  constraint display_names_pkey PRIMARY KEY (account_id)
);
comment on column display_names.display_name is 'Null after it was removed';

create table due_closings (
  account_id text not null,
  day date not null,
  due_at timestamp with time zone not null default '-infinity'::timestamp with time zone,
  reason text,
  source text,
  waits_since timestamp with time zone,
  constraint due_closings_pkey PRIMARY KEY (account_id)
);
CREATE INDEX due_closings_due ON public.due_closings USING btree (due_at, day, account_id);
comment on table due_closings is 'The first day that the schedule still has to close for an account';
comment on column due_closings.reason is 'Why it waits. Null until it has been tried';
comment on column due_closings.source is 'The source whose statement it waits for';

create table duplicates (
  account_id text not null,
  client_order_id text not null,
  minute timestamp with time zone not null,
  source text not null,
  type text not null,
  execution_id text not null,
  count integer not null,
  last_at timestamp with time zone not null default now(),
  constraint duplicates_pkey PRIMARY KEY (account_id, client_order_id, minute, source, type, execution_id),
  constraint duplicates_count_check CHECK ((count > 0))
);
CREATE INDEX duplicates_minute ON public.duplicates USING btree (minute);
comment on table duplicates is 'What operators see of duplicates. Nothing else reads it, and it may be incomplete. Rows are deleted with the order''s idempotency key';
comment on column duplicates.source is 'The source of an execution; empty for a request of the client';
comment on column duplicates.type is 'The type of an execution; RETRY or KEY_REUSED for a request';
comment on column duplicates.execution_id is 'Empty for a request';

create table early_cancels (
  order_id bigint not null,
  attempt integer not null,
  sent_by jsonb not null,
  requested_at timestamp with time zone not null default clock_timestamp(),
  constraint early_cancels_pkey PRIMARY KEY (order_id)
);
comment on table early_cancels is 'Cancels that were requested before the venue had answered their order or its replacement. One that the venue refuses is repeated after that answer';
comment on column early_cancels.attempt is 'The first attempt of the request';

create table event_publication (
  only_row boolean not null default true,
  last_number bigint not null default 0,
  topic_end bigint,
  recovery_from timestamp with time zone,
  checked_database text,
  doubted_number bigint,
  actions_end bigint,
  constraint event_publication_pkey PRIMARY KEY (only_row),
  constraint event_publication_last_number_check CHECK ((last_number >= 0)),
  constraint event_publication_only_row_check CHECK (only_row),
  constraint event_publication_topic_end_check CHECK ((topic_end >= 0))
);
comment on table event_publication is 'The last event that was published to Kafka. The process that has locked the row is publishing';
comment on column event_publication.topic_end is 'Number of messages on the topic after the last publication. If the topic has more, PostgreSQL was restored from a backup; if it has fewer, Kafka has lost messages';
comment on column event_publication.recovery_from is 'The time from which a recovery reads the topics again; null if PostgreSQL lacks nothing. Until it is done, new orders wait and no event gets a number';
comment on column event_publication.checked_database is 'The running database that was last compared with the topics. New orders wait while this is another one';
comment on column event_publication.doubted_number is 'The last event that was published before the topic had fewer messages than topic_end. A mirror of the topic has it';
comment on column event_publication.actions_end is 'Number of messages on the topic of actions after the last publication';

create table exit_changes (
  account_id text not null,
  group_id text not null,
  change_id text not null,
  decision jsonb not null,
  client_order_id text not null,
  last_sequence integer,
  constraint exit_changes_pkey PRIMARY KEY (account_id, group_id, change_id)
);
comment on table exit_changes is 'Each accepted or refused change of the exits of a group, for its retries. Rows are never deleted';
comment on column exit_changes.client_order_id is 'The first order of the group, which has its events';
comment on column exit_changes.last_sequence is 'The last event of the change. Null if a recovery has read it from Kafka';

create table fill_amendments (
  source text not null,
  execution_id text not null,
  event_type text not null,
  ref_execution_id text not null,
  root_execution_id text not null,
  account_id text not null,
  client_order_id text not null,
  quantity numeric,
  price numeric,
  executed_at timestamp with time zone not null,
  sequence bigint not null generated always as identity,
  constraint fill_amendments_pkey PRIMARY KEY (source, event_type, execution_id),
  constraint fill_amendments_content_check CHECK (((event_type = 'CORRECT'::text) = ((quantity IS NOT NULL) AND (price IS NOT NULL)))),
  constraint fill_amendments_event_type_check CHECK ((event_type = ANY (ARRAY['BUST'::text, 'CORRECT'::text]))),
  constraint fill_amendments_quantity_check CHECK ((quantity > (0)::numeric))
);
CREATE INDEX fill_amendments_account ON public.fill_amendments USING btree (account_id);
CREATE INDEX fill_amendments_root ON public.fill_amendments USING btree (source, root_execution_id, sequence);
comment on table fill_amendments is 'Busts and corrections, including those that arrived before their fill';
comment on column fill_amendments.root_execution_id is 'The fill itself, even if ref_execution_id names an earlier correction';

create table fill_blocks (
  account_id text not null,
  symbol text not null,
  position_sequence bigint not null,
  trades text not null,
  constraint fill_blocks_pkey PRIMARY KEY (account_id, symbol, position_sequence),
  constraint fill_blocks_position FOREIGN KEY (account_id, symbol) REFERENCES positions(account_id, symbol),
  constraint fill_blocks_position_sequence_check CHECK (((position_sequence > 0) AND ((position_sequence % (256)::bigint) = 0)))
);
comment on table fill_blocks is 'Effective quantities and prices of 256 fills in one row, copied from fills. A cache: deleting rows is safe';
comment on column fill_blocks.position_sequence is 'Last fill included; a multiple of 256';
comment on column fill_blocks.trades is 'Signed quantity and price of each fill that still counts, in the order they were applied: "10@1.1 -4@1.2"';

create table fills (
  source text not null,
  execution_id text not null,
  account_id text not null,
  client_order_id text not null,
  symbol text not null,
  side text not null,
  quantity numeric not null,
  price numeric not null,
  effective_quantity numeric not null,
  effective_price numeric not null,
  amended_by text,
  executed_at timestamp with time zone not null,
  booked_at timestamp with time zone not null default now(),
  position_sequence bigint not null,
  counts_after bigint,
  counts_at timestamp with time zone,
  commission numeric,
  commission_currency text,
  conversion jsonb,
  constraint fills_execution_unique UNIQUE (source, execution_id),
  constraint fills_position_sequence_unique UNIQUE (account_id, symbol, position_sequence),
  constraint fills_order FOREIGN KEY (account_id, client_order_id) REFERENCES orders(account_id, client_order_id),
  constraint fills_amended_check CHECK (((amended_by IS NOT NULL) OR ((effective_quantity = quantity) AND (effective_price = price)))),
  constraint fills_effective_places CHECK (((min_scale(effective_quantity) <= 18) AND (min_scale(effective_price) <= 18))),
  constraint fills_effective_quantity_check CHECK ((effective_quantity >= (0)::numeric)),
  constraint fills_execution_id_check CHECK (((length(execution_id) >= 1) AND (length(execution_id) <= 256))),
  constraint fills_position_sequence_check CHECK ((position_sequence > 0)),
  constraint fills_quantity_check CHECK ((quantity > (0)::numeric)),
  constraint fills_side_check CHECK ((side = ANY (ARRAY['buy'::text, 'sell'::text])))
);
CREATE INDEX fills_account_time ON public.fills USING btree (account_id, executed_at, source, execution_id);
CREATE INDEX fills_before_split ON public.fills USING btree (account_id, symbol, counts_after) WHERE (counts_after IS NOT NULL);
CREATE INDEX fills_booked_at ON public.fills USING brin (booked_at) WITH (autosummarize='on');
CREATE INDEX fills_order ON public.fills USING btree (account_id, client_order_id);
CREATE INDEX fills_source_time ON public.fills USING btree (source, executed_at);
CREATE INDEX fills_symbol ON public.fills USING btree (symbol COLLATE "C", executed_at);
CREATE TRIGGER fills_check_amended_write_off AFTER UPDATE OF effective_quantity, effective_price, executed_at ON public.fills FOR EACH ROW WHEN (((new.effective_quantity <> old.effective_quantity) OR (new.effective_price <> old.effective_price) OR (new.executed_at <> old.executed_at))) EXECUTE FUNCTION check_write_off();
CREATE TRIGGER fills_check_write_off AFTER INSERT ON public.fills FOR EACH ROW EXECUTE FUNCTION check_write_off('fill');
CREATE TRIGGER fills_forget_block AFTER DELETE OR UPDATE OF account_id, symbol, side, effective_quantity, effective_price, position_sequence, counts_after ON public.fills FOR EACH ROW EXECUTE FUNCTION forget_fill_block();
CREATE TRIGGER fills_list_corrected AFTER UPDATE OF effective_quantity ON public.fills FOR EACH ROW WHEN ((new.effective_quantity <> old.effective_quantity)) EXECUTE FUNCTION list_corrected_account();
CREATE TRIGGER fills_list_late AFTER INSERT ON public.fills FOR EACH ROW EXECUTE FUNCTION list_corrected_account('fill');
CREATE TRIGGER fills_watch_amended AFTER UPDATE OF effective_quantity ON public.fills FOR EACH ROW WHEN ((new.effective_quantity <> old.effective_quantity)) EXECUTE FUNCTION watch_amended_fill();
comment on table fills is 'All fills. fills_execution_unique still detects a duplicate after its dedup row was deleted';
comment on column fills.quantity is 'As first reported; never changed';
comment on column fills.effective_quantity is 'Quantity that counts: zero after a bust, the corrected quantity after a correction';
comment on column fills.amended_by is 'Execution id of the latest bust or correction';
comment on column fills.position_sequence is 'Order in which fills are applied to the position. A corrected fill keeps its number';
comment on column fills.counts_after is 'For a trade from before a split that arrived after it, or of an order from before a symbol change: the fill that it follows';
comment on column fills.counts_at is 'Orders it among the steps that follow the same fill. Null: executed_at does';
comment on column fills.commission is 'What the fill adds to the commission of its order, after those that were executed before it. Negative, as it is posted';
comment on column fills.conversion is 'The price that converted its quote currency into that of its account when it was booked. Only for display. Null if it needs none, or there was none';

create table forgotten_events (
  number bigint not null,
  account_id text not null,
  client_order_id text not null,
  identity jsonb not null,
  constraint forgotten_events_pkey PRIMARY KEY (number)
);
CREATE INDEX forgotten_events_order ON public.forgotten_events USING btree (account_id, client_order_id);
comment on table forgotten_events is 'Events that were published and then lost in a restore. If one is recorded again, it gets its number back and is not published again';

create table group_wakes (
  id bigint not null generated always as identity,
  account_id text not null,
  group_id text not null,
  cause text not null,
  due_at timestamp with time zone not null default clock_timestamp(),
  signals integer not null default 0,
  written_in xid8 not null default pg_current_xact_id(),
  constraint group_wakes_pkey PRIMARY KEY (id),
  constraint group_wakes_cause_check CHECK ((cause = ANY (ARRAY['order'::text, 'request'::text, 'time'::text, 'market'::text, 'workflow'::text, 'position'::text, 'slice'::text])))
);
CREATE INDEX group_wakes_due ON public.group_wakes USING btree (due_at);
CREATE INDEX group_wakes_group ON public.group_wakes USING btree (account_id, group_id);
CREATE INDEX group_wakes_plans ON public.group_wakes USING btree (due_at) WHERE (cause <> ALL (ARRAY['workflow'::text, 'slice'::text]));
CREATE INDEX group_wakes_slices ON public.group_wakes USING btree (due_at) WHERE (cause = 'slice'::text);
comment on table group_wakes is 'Reasons to plan a group again. The plan deletes them, so a lost signal or workflow loses nothing';
comment on column group_wakes.cause is 'A row with "workflow" needs no plan: the workflow of the group has to show a change. "market" and a taken "slice" are turns from the budget';
comment on column group_wakes.signals is 'How often the row was taken';
comment on column group_wakes.written_in is 'A plan also deletes the rows that its own changes have caused';

create table holidays (
  calendar text not null,
  day date not null,
  trading_hours text,
  open_minutes int4multirange not null,
  constraint holidays_pkey PRIMARY KEY (calendar, day),
  constraint holidays_calendar_check CHECK (((length(calendar) >= 1) AND (length(calendar) <= 32)))
);
comment on table holidays is 'Days on which other trading hours count than those of the week';
comment on column holidays.trading_hours is 'Null if the symbol can''t be traded on this day';
comment on column holidays.open_minutes is 'The trading hours as minutes of the day';

create table idempotency_keys (
  account_id text not null,
  client_order_id text not null,
  request_hash bytea not null,
  request_id text not null,
  status_code integer not null,
  answer json not null,
  created_at timestamp with time zone not null default now(),
  received_at timestamp with time zone,
  constraint idempotency_keys_pkey PRIMARY KEY (account_id, client_order_id),
  constraint idempotency_keys_request_hash_check CHECK ((octet_length(request_hash) = 32)),
  constraint idempotency_keys_status_code_check CHECK ((status_code = ANY (ARRAY[201, 409])))
);
CREATE INDEX idempotency_keys_created_at ON public.idempotency_keys USING btree (created_at);
comment on table idempotency_keys is 'One row per order: the answer to the first request, replayed to every retry';
comment on column idempotency_keys.request_hash is 'SHA-256 of the normalised request. The same key with a different hash is an error';
comment on column idempotency_keys.request_id is 'Id of the first HTTP request; every later one is a retry';
comment on column idempotency_keys.answer is 'json instead of jsonb, because it keeps the text byte for byte';
comment on column idempotency_keys.received_at is 'When the first request was received, by the database clock';

create table impossible_fills (
  source text not null,
  execution_id text not null,
  price numeric not null,
  account_id text not null,
  client_order_id text not null,
  found_at timestamp with time zone not null default now(),
  accepted_at timestamp with time zone,
  constraint impossible_fills_pkey PRIMARY KEY (source, execution_id, price)
);
CREATE INDEX impossible_fills_open ON public.impossible_fills USING btree (account_id, client_order_id) WHERE (accepted_at IS NULL);
CREATE TRIGGER impossible_fills_mark_margin AFTER INSERT OR DELETE OR UPDATE ON public.impossible_fills FOR EACH ROW EXECUTE FUNCTION mark_margin_account();
comment on table impossible_fills is 'Fills that count at a price which they cannot have had. A bust or correction deletes the row';
comment on column impossible_fills.accepted_at is 'When an operator or the quote feed has confirmed the price';

create table installation_pin (
  only_row boolean not null default true,
  pin jsonb,
  constraint installation_pin_pkey PRIMARY KEY (only_row),
  constraint installation_pin_only_row_check CHECK (only_row)
);
comment on column installation_pin.pin is 'The addresses of this database, with its Kafka and Temporal. Null after "tekil installation unpin"';

create table instrument_names (
  source text not null default ''::text,
  name text not null,
  symbol text not null,
  unit numeric,
  quantity_step numeric,
  price_step numeric,
  changed_at timestamp with time zone not null default now(),
  constraint instrument_names_pkey PRIMARY KEY (source, name),
  constraint instrument_names_name_check CHECK (((length(name) >= 1) AND (length(name) <= 256))),
  constraint instrument_names_price_step_check CHECK ((price_step > (0)::numeric)),
  constraint instrument_names_quantity_step_check CHECK ((quantity_step > (0)::numeric)),
  constraint instrument_names_source_check CHECK ((length(source) <= 256)),
  constraint instrument_names_symbol_check CHECK (((length(symbol) >= 1) AND (length(symbol) <= 32))),
  constraint instrument_names_unit_check CHECK ((unit > (0)::numeric))
);
CREATE UNIQUE INDEX instrument_names_symbol ON public.instrument_names USING btree (source, symbol) WHERE (source <> ''::text);
comment on table instrument_names is 'Names of symbols by source. instruments.venue_symbol is a name at every source, too';
comment on column instrument_names.source is 'Empty: the name counts at every source, such as that of before a renaming';
comment on column instrument_names.unit is 'The quantity that the source counts as 1. Null: 1';
comment on column instrument_names.quantity_step is 'Quantities of orders there are multiples of it. Null: the unit';
comment on column instrument_names.price_step is 'Prices of orders there are multiples of it';

create table instrument_terms (
  symbol text not null,
  base_currency text not null,
  quote_currency text not null,
  multiplier numeric not null,
  settlement text,
  money_decimals integer,
  is_sample boolean not null default false,
  margin_rate numeric,
  maintenance_rate numeric,
  min_margin numeric,
  constraint instrument_terms_pkey PRIMARY KEY (symbol),
  constraint instrument_terms_maintenance_rate_check CHECK ((((margin_rate IS NULL) = (maintenance_rate IS NULL)) AND (maintenance_rate > (0)::numeric) AND (maintenance_rate <= margin_rate))),
  constraint instrument_terms_margin_rate_check CHECK ((margin_rate <= (1)::numeric)),
  constraint instrument_terms_min_margin_check CHECK ((min_margin > (0)::numeric)),
  constraint instrument_terms_money_decimals_check CHECK (((money_decimals >= 0) AND (money_decimals <= 18))),
  constraint instrument_terms_multiplier_check CHECK ((multiplier > (0)::numeric)),
  constraint instrument_terms_rounding_check CHECK (((settlement IS NULL) = (money_decimals IS NULL))),
  constraint instrument_terms_settlement_check CHECK ((settlement = ANY (ARRAY['full'::text, 'spot'::text, 'profit'::text])))
);
CREATE TRIGGER instrument_terms_choose_currency_pairs AFTER INSERT OR UPDATE OF multiplier ON public.instrument_terms FOR EACH STATEMENT EXECUTE FUNCTION choose_currency_pairs();
comment on table instrument_terms is 'What trades in a symbol are worth. A row outlives its instrument, because fills can. Without one, the multiplier is 1';
comment on column instrument_terms.settlement is 'Null if trades move no money';
comment on column instrument_terms.is_sample is 'True if no user has stated them. They give way to an import or a renaming';
comment on column instrument_terms.min_margin is 'The least initial margin of one unit of quantity, in the quote currency';

create table instruments (
  symbol text not null,
  base_currency text not null,
  quote_currency text not null,
  lot_size numeric not null,
  tick_size numeric not null,
  min_quantity numeric not null,
  max_quantity numeric not null,
  changed_at timestamp with time zone not null default now(),
  trading_hours text,
  time_zone text,
  open_minutes int4multirange,
  venue_symbol text,
  calendar text,
  stop_orders text,
  is_sample boolean not null default false,
  constraint instruments_pkey PRIMARY KEY (symbol),
  constraint instruments_venue_symbol_key UNIQUE (venue_symbol),
  constraint instruments_calendar_check CHECK (((length(calendar) >= 1) AND (length(calendar) <= 32))),
  constraint instruments_calendar_hours_check CHECK (((calendar IS NULL) OR (trading_hours IS NOT NULL))),
  constraint instruments_check CHECK ((max_quantity >= min_quantity)),
  constraint instruments_hours_check CHECK ((((trading_hours IS NULL) = (open_minutes IS NULL)) AND ((trading_hours IS NULL) = (time_zone IS NULL)))),
  constraint instruments_lot_size_check CHECK ((lot_size > (0)::numeric)),
  constraint instruments_min_quantity_check CHECK ((min_quantity > (0)::numeric)),
  constraint instruments_stop_orders_check CHECK ((stop_orders = ANY (ARRAY['stop'::text, 'stop_limit'::text, 'stop stop_limit'::text]))),
  constraint instruments_symbol_check CHECK (((length(symbol) >= 1) AND (length(symbol) <= 32))),
  constraint instruments_tick_size_check CHECK ((tick_size > (0)::numeric)),
  constraint instruments_venue_symbol_check CHECK (((length(venue_symbol) >= 1) AND (length(venue_symbol) <= 32)))
);
CREATE INDEX instruments_pair ON public.instruments USING btree (base_currency, quote_currency);
CREATE TRIGGER instruments_choose_currency_pairs AFTER INSERT OR DELETE OR UPDATE OF base_currency, quote_currency ON public.instruments FOR EACH STATEMENT EXECUTE FUNCTION choose_currency_pairs();
comment on table instruments is 'Symbols that can be traded. If there are none, every symbol is accepted';
comment on column instruments.lot_size is 'Quantities are multiples of it';
comment on column instruments.tick_size is 'Limit prices are multiples of it';
comment on column instruments.trading_hours is 'Null if the symbol can always be traded';
comment on column instruments.open_minutes is 'The trading hours as minutes of the week, counted from Monday 00:00 in the time zone';
comment on column instruments.venue_symbol is 'The name in the statements of brokers, if it differs';
comment on column instruments.calendar is 'The holidays that count, in the time zone of the trading hours';
comment on column instruments.stop_orders is 'The stop orders that the venue takes. Null if it takes none, or if nobody knows';
comment on column instruments.is_sample is 'True if it only describes its symbol. It refuses no order, also none in another symbol';

create table lost_actions (
  number bigint not null generated always as identity,
  id text not null,
  done_at timestamp with time zone not null,
  action text not null,
  entry json not null,
  description text not null,
  can_be_applied boolean not null,
  state text not null,
  constraint lost_actions_pkey PRIMARY KEY (number),
  constraint lost_actions_id_key UNIQUE (id),
  constraint lost_actions_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'settled'::text, 'applied'::text, 'dismissed'::text])))
);
CREATE INDEX lost_actions_done_at ON public.lost_actions USING btree (done_at);
CREATE INDEX lost_actions_state ON public.lost_actions USING btree (state);
comment on table lost_actions is 'Actions of operators that were published and then lost in a restore, in their order';
comment on column lost_actions.id is 'The id of the audit entry, or its time if version 0.3.0 or earlier has published it';

create table margin_corridors (
  account_id text not null,
  symbol text not null,
  basis bigint not null,
  low numeric,
  high numeric,
  constraint margin_corridors_pkey PRIMARY KEY (account_id, symbol)
);
CREATE INDEX margin_corridors_high ON public.margin_corridors USING btree (symbol, basis, high);
CREATE INDEX margin_corridors_low ON public.margin_corridors USING btree (symbol, basis, low);
comment on table margin_corridors is 'The prices between which a stored level holds. An account that needs none, or lacks one, has the symbol ''''';
comment on column margin_corridors.basis is 'It holds only while margin_bases returns this';

create table margin_judge (
  only_row boolean not null default true,
  turn uuid,
  renewed_at timestamp with time zone not null default '-infinity'::timestamp with time zone,
  constraint margin_judge_pkey PRIMARY KEY (only_row),
  constraint margin_judge_only_row_check CHECK (only_row)
);
comment on table margin_judge is 'The lease of the process that stores levels';

create table margin_levels (
  account_id text not null,
  level text not null,
  is_unknown boolean not null,
  is_negative boolean not null,
  troubled_since timestamp with time zone,
  cover numeric,
  round_at timestamp with time zone,
  obstacle text,
  has_uncovered_orders boolean not null default false,
  slack numeric,
  due_at timestamp with time zone,
  doubt text,
  constraint margin_levels_pkey PRIMARY KEY (account_id),
  constraint margin_levels_level_check CHECK ((level = ANY (ARRAY['OK'::text, 'MARGIN_CALL'::text, 'CLOSE_OUT'::text])))
);
CREATE INDEX margin_levels_doubted ON public.margin_levels USING btree (account_id) WHERE (doubt IS NOT NULL);
CREATE INDEX margin_levels_due ON public.margin_levels USING btree (due_at) WHERE (slack > (0)::numeric);
CREATE INDEX margin_levels_level ON public.margin_levels USING btree (level);
CREATE INDEX margin_levels_obstacle ON public.margin_levels USING btree (account_id) WHERE (obstacle IS NOT NULL);
CREATE INDEX margin_levels_tight ON public.margin_levels USING btree (due_at) WHERE (slack = (0)::numeric);
CREATE INDEX margin_levels_troubled ON public.margin_levels USING btree (account_id) WHERE ((level <> 'OK'::text) OR is_unknown OR is_negative);
CREATE INDEX margin_levels_uncovered ON public.margin_levels USING btree (account_id) WHERE has_uncovered_orders;
comment on table margin_levels is 'The last known level of margin accounts. One without a row is OK';
comment on column margin_levels.troubled_since is 'Since then, it has been unknown or at CLOSE_OUT';
comment on column margin_levels.cover is 'Equity divided by maintenance margin, at its last valuation';
comment on column margin_levels.round_at is 'When the next round of its close-out is due. Null: at once';
comment on column margin_levels.obstacle is 'What its close-out waits for, for operators';
comment on column margin_levels.has_uncovered_orders is 'Its best case does not cover the maintenance margin with its open orders';
comment on column margin_levels.slack is 'The share by which all its prices can move without changing this row. 0: valued after each sample';
comment on column margin_levels.due_at is 'When it is valued again, even if nothing has changed';
comment on column margin_levels.doubt is 'What saves an account that fails where its positions can be closed';

create table margin_marks (
  id bigint not null generated always as identity,
  account_id text not null,
  constraint margin_marks_pkey PRIMARY KEY (id)
);
CREATE INDEX margin_marks_account ON public.margin_marks USING btree (account_id);
comment on table margin_marks is 'Margin accounts that have changed. Triggers append, and a valuation deletes the rows that it has seen';

create table margin_prices (
  symbol text not null,
  price numeric,
  sampled_at timestamp with time zone not null,
  good_until timestamp with time zone,
  kept_from timestamp with time zone,
  awaits_open boolean not null default false,
  low numeric,
  high numeric,
  low_mid numeric,
  high_mid numeric,
  bid numeric,
  ask numeric,
  band_until timestamp with time zone,
  is_doubtful boolean not null default false,
  priced_at timestamp with time zone,
  source text,
  history json,
  unsplit_low numeric,
  unsplit_high numeric,
  unsplit_at timestamp with time zone,
  split_ratio text,
  split_at timestamp with time zone,
  generation integer not null default 0,
  generation_samples smallint not null default 0,
  constraint margin_prices_pkey PRIMARY KEY (symbol, generation)
);
CREATE TRIGGER margin_prices_keep_one BEFORE INSERT ON public.margin_prices FOR EACH ROW EXECUTE FUNCTION keep_one_price();
comment on table margin_prices is 'The prices at which accounts are valued: one row for each symbol. Read it with stored_price or stored_prices';
comment on column margin_prices.price is 'The mid of the median reading';
comment on column margin_prices.good_until is 'Null if the price values no account';
comment on column margin_prices.kept_from is 'Null if the price is from present trading. Otherwise the time of its last reading';
comment on column margin_prices.awaits_open is 'It has been split, and its market has not been open since';
comment on column margin_prices.low is 'With high: the band, or what else may be true';
comment on column margin_prices.low_mid is 'With high_mid: the mids of the worst case';
comment on column margin_prices.bid is 'With ask: the last reading';
comment on column margin_prices.band_until is 'The band can be in force while the price is not good. Null before the first sample';
comment on column margin_prices.is_doubtful is 'The price may be good, but nothing is done against a client because of it';
comment on column margin_prices.priced_at is 'The time of the last reading';
comment on column margin_prices.source is 'Where the price is from: feed, close, afterHours or operator';
comment on column margin_prices.history is 'The readings, from which the sampler derives the other columns';
comment on column margin_prices.unsplit_low is 'With unsplit_high: the quote that a split has cleared. It bounds gains until there is a price';
comment on column margin_prices.unsplit_at is 'The time of that quote';
comment on column margin_prices.split_ratio is 'With split_at: the last split that has cleared the price';
comment on column margin_prices.generation is 'It rises after a few samples, which leaves the old versions of the row under other keys';

create table mass_cancels (
  id bigint not null generated always as identity,
  scope jsonb not null,
  cancel_id text,
  sent_by jsonb not null,
  order_ids bigint[] not null default '{}'::bigint[],
  round integer not null default 0,
  repeat_at timestamp with time zone not null default clock_timestamp(),
  sweep_at timestamp with time zone not null,
  requested_at timestamp with time zone not null default clock_timestamp(),
  ended_at timestamp with time zone,
  withdrawn_by text,
  constraint mass_cancels_pkey PRIMARY KEY (id)
);
CREATE INDEX mass_cancels_ended_idx ON public.mass_cancels USING btree (ended_at);
CREATE UNIQUE INDEX mass_cancels_key_idx ON public.mass_cancels USING btree (((scope ->> 'accountId'::text)), cancel_id) WHERE (cancel_id IS NOT NULL);
CREATE UNIQUE INDEX mass_cancels_scope_idx ON public.mass_cancels USING btree (scope) WHERE ((cancel_id IS NULL) AND (ended_at IS NULL));
comment on table mass_cancels is 'Requests to cancel all open orders in a scope';
comment on column mass_cancels.cancel_id is 'The idempotency key of a client. Null if an operator has sent the request';
comment on column mass_cancels.order_ids is 'The orders whose cancel it has requested';
comment on column mass_cancels.repeat_at is 'When the next round asks again for the cancels that the venue has refused';
comment on column mass_cancels.sweep_at is 'When a process looks for open orders again';
comment on column mass_cancels.withdrawn_by is 'The operator who has ended the request before its orders had ended';

create table measurements (
  release text not null,
  taken_by uuid not null,
  taken_at timestamp with time zone not null,
  samples json not null,
  constraint measurements_pkey PRIMARY KEY (release)
);
comment on table measurements is 'A cache of the latest gauges that describe the whole installation';
comment on column measurements.release is 'The version of Tekil, because each has its own gauges';
comment on column measurements.taken_by is 'A random id of the process';

create table money_entries (
  account_id text not null,
  currency text not null,
  sequence bigint not null,
  amount numeric not null,
  balance numeric not null,
  kind text not null,
  source text,
  reference text not null,
  symbol text,
  occurred_at timestamp with time zone not null,
  recorded_at timestamp with time zone not null,
  number bigint default 0,
  constraint money_entries_pkey PRIMARY KEY (account_id, currency, sequence),
  constraint money_entries_amount_check CHECK ((amount <> (0)::numeric))
);
CREATE UNIQUE INDEX money_entries_by_number ON public.money_entries USING btree (number) WHERE (number > 0);
CREATE INDEX money_entries_by_time ON public.money_entries USING btree (account_id, currency, occurred_at);
CREATE INDEX money_entries_commissions ON public.money_entries USING btree (occurred_at) INCLUDE (currency, amount) WHERE (source = 'tekil-commission'::text);
CREATE INDEX money_entries_stream ON public.money_entries USING btree (account_id, number) WHERE (number > 0);
CREATE INDEX money_entries_unnumbered ON public.money_entries USING btree (recorded_at, sequence) WHERE (number = 0);
CREATE TRIGGER money_entries_check_write_off AFTER INSERT ON public.money_entries FOR EACH ROW WHEN (((new.kind <> 'CORRECTION'::text) OR (new.source IS NULL))) EXECUTE FUNCTION check_write_off('entry');
CREATE TRIGGER money_entries_list_corrected AFTER INSERT ON public.money_entries FOR EACH ROW WHEN (((new.kind = 'FEE'::text) AND (new.amount > (0)::numeric) AND (new.source IS DISTINCT FROM 'tekil-commission'::text))) EXECUTE FUNCTION list_corrected_account();
comment on table money_entries is 'Each change of a balance, with its cause. Only the number of a row is ever updated';
comment on column money_entries.sequence is 'Counts from 1 within a balance, without gaps';
comment on column money_entries.balance is 'The balance after this entry';
comment on column money_entries.reference is 'The id of the execution, adjustment, movement or transfer';
comment on column money_entries.recorded_at is 'Never decreases within a balance';
comment on column money_entries.number is 'The place in the stream. 0 until order-worker has numbered it; null if it is older than the stream';

create table movement_offsets (
  topic text not null,
  partition integer not null,
  next_offset bigint not null,
  constraint movement_offsets_pkey PRIMARY KEY (topic, partition)
);
comment on table movement_offsets is 'Each message before next_offset is booked or in quarantine. Later ones may be, too';

create table movements (
  id bigint not null generated always as identity,
  source text not null,
  account_id text not null,
  kind text not null,
  movement_id text not null,
  revision integer not null,
  adoption integer not null,
  currency text not null,
  amount numeric not null,
  execution_id text,
  symbol text,
  occurred_at timestamp with time zone not null,
  booked_at timestamp with time zone not null default now(),
  constraint movements_pkey PRIMARY KEY (id),
  constraint movements_once UNIQUE (account_id, source, kind, movement_id, revision, adoption),
  constraint movements_adoption_check CHECK ((adoption >= 0)),
  constraint movements_revision_check CHECK ((revision >= 0))
);
CREATE INDEX movements_by_time ON public.movements USING btree (source, occurred_at);
CREATE INDEX movements_of_execution ON public.movements USING btree (source, execution_id) WHERE (execution_id IS NOT NULL);
CREATE INDEX movements_write_offs ON public.movements USING btree (occurred_at) WHERE (kind = 'CORRECTION'::text);
comment on table movements is 'Each version of each movement. Rows are only ever inserted';
comment on column movements.revision is '0 if the venue had not reported the movement when an amount was adopted';
comment on column movements.adoption is '0 for the report of the venue. Counts the versions that have replaced it within its revision';

create table night_marks (
  account_id text not null,
  version bigint not null,
  revision bigint not null,
  changes jsonb not null,
  entries jsonb not null,
  waits jsonb,
  missed_from date,
  missed_on date,
  spent_from date,
  constraint night_marks_pkey PRIMARY KEY (account_id)
);
CREATE INDEX night_marks_missed ON public.night_marks USING btree (missed_on) WHERE (missed_on IS NOT NULL);
CREATE INDEX night_marks_waiting ON public.night_marks USING btree ((((waits -> 0) ->> 'day'::text))) WHERE (waits IS NOT NULL);
comment on table night_marks is 'What the last booking of an account''s nights has seen';
comment on column night_marks.changes is 'The change_count of each position';
comment on column night_marks.entries is 'The entry_count of each balance';
comment on column night_marks.waits is 'The days and symbols whose closing prices an amount lacks';
comment on column night_marks.missed_from is 'The earliest night that has changed when it was too old to be revised';
comment on column night_marks.missed_on is 'The last night that has found such a change';
comment on column night_marks.spent_from is 'The first night whose conversion has left out money that was paid out after its end';

create table night_revisions (
  number bigint not null generated always as identity,
  from_day date not null,
  entry_id uuid,
  failure text,
  created_at timestamp with time zone not null default now(),
  booked_to text default ''::text,
  constraint night_revisions_pkey PRIMARY KEY (number)
);
CREATE INDEX night_revisions_unbooked ON public.night_revisions USING btree (number) WHERE (booked_to IS NOT NULL);
comment on table night_revisions is 'Each new night, and each change of what nights are made of';
comment on column night_revisions.entry_id is 'Nothing is booked until this audit entry is published';
comment on column night_revisions.booked_to is 'The last account that the schedule has booked. Null once it has booked all';

create table night_symbols (
  day date not null,
  symbol text not null,
  terms jsonb not null,
  converts boolean not null,
  price numeric,
  source text,
  priced_at timestamp with time zone,
  constraint night_symbols_pkey PRIMARY KEY (day, symbol),
  constraint night_symbols_day_fkey FOREIGN KEY (day) REFERENCES nights(day)
);
CREATE INDEX night_symbols_pairs ON public.night_symbols USING btree (day) WHERE converts;
comment on table night_symbols is 'The closing prices and the instruments'' terms with which a night is booked and revised';
comment on column night_symbols.converts is 'True if it is the pair of its two currencies';

create table night_totals (
  day date not null,
  currency text not null,
  swaps numeric not null,
  conversion_fees numeric not null,
  converted numeric not null,
  constraint night_totals_pkey PRIMARY KEY (day, currency)
);
comment on table night_totals is 'The sums of a night''s entries, negated: positive if the firm has received them';

create table nights (
  day date not null,
  ends_at timestamp with time zone not null,
  currency_decimals jsonb,
  constraint nights_pkey PRIMARY KEY (day)
);
CREATE INDEX nights_ends_at ON public.nights USING btree (ends_at);
comment on column nights.currency_decimals is 'The decimals that a plan needs to convert into each currency. Null if 0.7.0 has opened the night';

create table open_brackets (
  id bigint not null generated always as identity,
  account_id text not null,
  group_id text not null,
  settled_at timestamp with time zone,
  constraint open_brackets_pkey PRIMARY KEY (id)
);
comment on table open_brackets is 'Brackets that may have a position. Triggers add rows, and only the check of stops deletes them';
comment on column open_brackets.settled_at is 'When the check found that only a correction can give the ended bracket a position again';

create table operator_decisions (
  id bigint not null generated always as identity,
  decision text not null,
  reason text not null,
  decided_by text not null,
  outcome text not null,
  account_id text,
  client_order_id text,
  decided_at timestamp with time zone not null default now(),
  constraint operator_decisions_pkey PRIMARY KEY (id),
  constraint operator_decisions_decided_by_check CHECK (((length(decided_by) >= 1) AND (length(decided_by) <= 256))),
  constraint operator_decisions_decision_check CHECK ((decision = ANY (ARRAY['replay'::text, 'adopt'::text, 'discard'::text]))),
  constraint operator_decisions_discard_check CHECK (((decision = 'discard'::text) = (outcome = 'discarded'::text))),
  constraint operator_decisions_order_check CHECK ((((decision = 'discard'::text) = (account_id IS NULL)) AND ((account_id IS NOT NULL) OR (client_order_id IS NULL)))) NOT VALID,
  constraint operator_decisions_outcome_check CHECK ((outcome = ANY (ARRAY['applied'::text, 'duplicate'::text, 'outside_window'::text, 'parked'::text, 'discarded'::text]))),
  constraint operator_decisions_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000)))
);
comment on table operator_decisions is 'One row per decision. Rows are never changed or deleted';
comment on column operator_decisions.outcome is 'Result of applying the execution, or discarded';
comment on column operator_decisions.account_id is 'Account of the order the execution was applied to; null after a discard';

create table order_checks (
  order_id bigint not null,
  venue text not null,
  sent_at timestamp with time zone not null,
  attempt integer,
  awaited_at timestamp with time zone not null default now(),
  answer jsonb,
  asked_at timestamp with time zone,
  from_records boolean not null default false,
  confirmed_at timestamp with time zone,
  difference jsonb,
  judge_at timestamp with time zone,
  rank integer not null default 3,
  constraint order_checks_pkey PRIMARY KEY (order_id)
);
CREATE INDEX order_checks_to_judge ON public.order_checks USING btree (venue, judge_at) WHERE (judge_at IS NOT NULL);
CREATE INDEX order_checks_turns ON public.order_checks USING btree (venue, rank, sent_at);
comment on table order_checks is 'The latest check of each acknowledged open order. A row with a difference or a notice outlasts its order';
comment on column order_checks.sent_at is 'The time of the latest check, or of the acceptance before the first';
comment on column order_checks.awaited_at is 'No answer has come since then, although the market was open';
comment on column order_checks.asked_at is 'The time of the check that has got the answer';
comment on column order_checks.from_records is 'True if the venue can''t be asked, or states no total for the live order';
comment on column order_checks.difference is 'What the venue has stated and the books lack: see src/domain/order-checks.ts';
comment on column order_checks.rank is 'A lower rank gets more turns: see src/domain/order-checks.ts';

create table order_events (
  account_id text not null,
  client_order_id text not null,
  sequence integer not null,
  type text not null,
  detail jsonb not null default '{}'::jsonb,
  recorded_at timestamp with time zone not null default now(),
  number bigint,
  inserted_at timestamp with time zone default clock_timestamp(),
  constraint order_events_pkey PRIMARY KEY (account_id, client_order_id, sequence),
  constraint order_events_order FOREIGN KEY (account_id, client_order_id) REFERENCES orders(account_id, client_order_id),
  constraint order_events_number_check CHECK ((number > 0)),
  constraint order_events_sequence_check CHECK ((sequence > 0)),
  constraint order_events_type_check CHECK (((length(type) >= 1) AND (length(type) <= 64)))
);
CREATE INDEX order_events_account_number ON public.order_events USING btree (account_id, number) WHERE (number IS NOT NULL);
CREATE UNIQUE INDEX order_events_number ON public.order_events USING btree (number) WHERE (number IS NOT NULL);
CREATE INDEX order_events_request ON public.order_events USING btree (((detail ->> 'requestId'::text))) WHERE ((detail ->> 'requestId'::text) IS NOT NULL);
CREATE INDEX order_events_unnumbered ON public.order_events USING btree (account_id, client_order_id, sequence) WHERE (number IS NULL);
CREATE INDEX order_events_waiting ON public.order_events USING btree (COALESCE(inserted_at, recorded_at)) WHERE (number IS NULL);
comment on table order_events is 'Timeline of each order, one row per event';
comment on column order_events.number is 'Place in the stream of all events. It is given after the commit, so a reader that has seen a number has missed no lower one';
comment on column order_events.inserted_at is 'Decides the number. Unlike recorded_at, it is taken under the locks of the order and its position';

create table order_groups (
  id bigint not null generated always as identity,
  account_id text not null,
  group_id text not null,
  symbol text not null,
  side text not null,
  venue text not null,
  request jsonb not null,
  accepted_at timestamp with time zone not null,
  cancel_requested_at timestamp with time zone,
  status text not null,
  progress jsonb not null,
  revision integer not null default 0,
  next_step text,
  claimed_quantity numeric not null default 0,
  wake_price numeric,
  updated_at timestamp with time zone not null default clock_timestamp(),
  first_request jsonb,
  constraint order_groups_pkey PRIMARY KEY (account_id, group_id),
  constraint order_groups_claimed_quantity_check CHECK ((claimed_quantity >= (0)::numeric)),
  constraint order_groups_status_check CHECK ((status = ANY (ARRAY['WAITING'::text, 'OPEN'::text, 'DONE'::text, 'CANCELLED'::text, 'EXPIRED'::text, 'REJECTED'::text, 'REFUSED'::text])))
);
CREATE INDEX order_groups_account_id ON public.order_groups USING btree (account_id, id DESC);
CREATE INDEX order_groups_ended ON public.order_groups USING btree (account_id, symbol, updated_at) WHERE (status = ANY (ARRAY['DONE'::text, 'CANCELLED'::text]));
CREATE UNIQUE INDEX order_groups_id ON public.order_groups USING btree (id);
CREATE INDEX order_groups_left ON public.order_groups USING btree (updated_at) WHERE ((status = ANY (ARRAY['DONE'::text, 'CANCELLED'::text])) AND (((progress ->> 'openQuantity'::text) <> '0'::text) OR ((progress #>> '{state,released}'::text[]) <> '0'::text)));
CREATE INDEX order_groups_left_of_position ON public.order_groups USING btree (account_id, symbol, updated_at) WHERE ((status = ANY (ARRAY['DONE'::text, 'CANCELLED'::text])) AND (((progress ->> 'openQuantity'::text) <> '0'::text) OR ((progress #>> '{state,released}'::text[]) <> '0'::text)));
CREATE INDEX order_groups_live ON public.order_groups USING btree (account_id, symbol) WHERE (status = ANY (ARRAY['WAITING'::text, 'OPEN'::text]));
CREATE INDEX order_groups_only_exits ON public.order_groups USING btree (account_id, symbol, accepted_at) WHERE ((request ?| '{stopLoss,takeProfit}'::text[]) AND (NOT (request ? 'entry'::text)));
CREATE INDEX order_groups_rare_status ON public.order_groups USING btree (status, id) WHERE (status = ANY (ARRAY['CANCELLED'::text, 'REJECTED'::text, 'EXPIRED'::text, 'REFUSED'::text]));
CREATE INDEX order_groups_symbol ON public.order_groups USING btree (symbol COLLATE "C", id);
CREATE TRIGGER order_groups_list_open_bracket AFTER INSERT ON public.order_groups FOR EACH ROW WHEN ((new.request ?| '{stopLoss,takeProfit}'::text[])) EXECUTE FUNCTION list_open_bracket();
comment on table order_groups is 'Brackets and TWAPs, each with its latest plan. Rows are never deleted';
comment on column order_groups.venue is 'The venue of the first order. The exits of a bracket go there as well';
comment on column order_groups.request is 'With the exits of its latest changes';
comment on column order_groups.progress is 'The detail of the latest GROUP_CHANGED event, without its revision, and with codes as its reasons';
comment on column order_groups.claimed_quantity is 'The part of the position that the exits of a live bracket are to close';
comment on column order_groups.wake_price is 'The quote from which a trailing stop moves';
comment on column order_groups.first_request is 'The request as it was accepted. Null unless its exits were changed since';

create table order_repairs (
  run_id text not null,
  state text not null default 'failing'::text,
  failures integer not null,
  cause text not null,
  failed_at timestamp with time zone not null default clock_timestamp(),
  workflow_id text,
  account_id text,
  client_order_id text,
  inspected_at timestamp with time zone,
  has_executions boolean not null default false,
  begun_at timestamp with time zone,
  is_in_timeline boolean not null default false,
  takeovers integer not null default 0,
  is_settled boolean not null default false,
  constraint order_repairs_pkey PRIMARY KEY (run_id),
  constraint order_repairs_begun_check CHECK (((state = ANY (ARRAY['begun'::text, 'done'::text])) = (begun_at IS NOT NULL))),
  constraint order_repairs_state_check CHECK ((state = ANY (ARRAY['failing'::text, 'stopped'::text, 'exhausted'::text, 'unreadable'::text, 'begun'::text, 'done'::text]))),
  constraint order_repairs_workflow_check CHECK (((state = 'failing'::text) OR (workflow_id IS NOT NULL)))
);
CREATE INDEX order_repairs_begun_idx ON public.order_repairs USING btree (begun_at);
CREATE INDEX order_repairs_unfinished_idx ON public.order_repairs USING btree (state) WHERE (state <> 'done'::text);
CREATE INDEX order_repairs_workflow_idx ON public.order_repairs USING btree (workflow_id);
comment on table order_repairs is 'One row for each run whose task has failed. It is deleted if the run goes on by itself';
comment on column order_repairs.workflow_id is 'Null at first: a worker knows only the id of the run';
comment on column order_repairs.has_executions is 'True if the run has received executions that are not booked';
comment on column order_repairs.begun_at is 'When a process last began the repair. Another one takes it over after some time';
comment on column order_repairs.takeovers is 'How often a process has taken the repair over. The pause before the next time doubles';
comment on column order_repairs.is_settled is 'True if the order had no open question to its venue at the last inspection';

create table order_replacements (
  account_id text not null,
  client_order_id text not null,
  replace_id text not null,
  attempt integer,
  quantity numeric,
  limit_price numeric,
  status text not null,
  reason text,
  created_at timestamp with time zone not null default now(),
  updated_at timestamp with time zone not null default now(),
  sent_quantity numeric,
  sent_limit_price numeric,
  stop_price numeric,
  sent_stop_price numeric,
  quote_price numeric,
  earlier_limit_price numeric,
  earlier_stop_price numeric,
  adds_risk boolean not null default false,
  constraint order_replacements_pkey PRIMARY KEY (account_id, client_order_id, replace_id),
  constraint order_replacements_attempt UNIQUE (account_id, client_order_id, attempt),
  constraint order_replacements_order FOREIGN KEY (account_id, client_order_id) REFERENCES orders(account_id, client_order_id),
  constraint order_replacements_attempt_check CHECK ((attempt > 0)),
  constraint order_replacements_change_check CHECK ((num_nonnulls(quantity, limit_price, stop_price) > 0)) NOT VALID,
  constraint order_replacements_quantity_check CHECK ((quantity > (0)::numeric)),
  constraint order_replacements_refusal_check CHECK (((status = 'REFUSED'::text) = (attempt IS NULL))),
  constraint order_replacements_replace_id_check CHECK (((length(replace_id) >= 1) AND (length(replace_id) <= 128))),
  constraint order_replacements_sent_quantity_check CHECK ((sent_quantity > (0)::numeric)),
  constraint order_replacements_status_check CHECK ((status = ANY (ARRAY['REFUSED'::text, 'PENDING'::text, 'REPLACED'::text, 'REJECTED'::text, 'UNSENT'::text, 'UNANSWERED'::text])))
);
CREATE INDEX order_replacements_adding_risk ON public.order_replacements USING btree (created_at) WHERE adds_risk;
CREATE INDEX order_replacements_pending_idx ON public.order_replacements USING btree (created_at) WHERE (status = 'PENDING'::text);
comment on table order_replacements is 'Requests to replace an order. The first answer follows from the columns that never change, so every retry gets the same';
comment on column order_replacements.attempt is 'The attempt of the REPLACE command; null if Tekil refused the request';
comment on column order_replacements.quantity is 'The requested total quantity, or null to keep it';
comment on column order_replacements.limit_price is 'The requested limit price, or null to keep it';
comment on column order_replacements.status is 'UNSENT: never sent to the venue. UNANSWERED: sent, but the venue has not answered yet';
comment on column order_replacements.reason is 'Why Tekil refused the request, or the venue rejected the replacement';
comment on column order_replacements.sent_quantity is 'The total quantity in the REPLACE command, which contains the whole order. Null until an order of version 0.1.0 changes';
comment on column order_replacements.sent_limit_price is 'The limit price in the REPLACE command';
comment on column order_replacements.stop_price is 'The requested stop price, or null to keep it';
comment on column order_replacements.sent_stop_price is 'The stop price in the REPLACE command';
comment on column order_replacements.quote_price is 'The price at which a market order would have traded when the order was last checked';
comment on column order_replacements.earlier_limit_price is 'The limit of the order when the venue confirmed the replacement';
comment on column order_replacements.earlier_stop_price is 'The stop price of the order at that time';
comment on column order_replacements.adds_risk is 'True if it counts like a new order while fills are booked late';

create table orders (
  id bigint not null generated always as identity,
  account_id text not null,
  client_order_id text not null,
  request_hash bytea not null,
  symbol text not null,
  side text not null,
  order_type text not null,
  quantity numeric not null,
  limit_price numeric,
  time_in_force text not null,
  expire_at timestamp with time zone,
  status text not null,
  refusal_code text,
  cumulative_quantity numeric not null default 0,
  cumulative_cost numeric not null default 0,
  overfilled boolean not null default false,
  cancel_requested_at timestamp with time zone,
  cancel_rejections integer not null default 0,
  venue_order_id text,
  quote_evidence jsonb,
  last_event_sequence integer not null default 0,
  accepted_at timestamp with time zone not null,
  updated_at timestamp with time zone not null default now(),
  cancel_attempt integer not null default 0,
  end_reason text,
  venue_reports jsonb not null default '{}'::jsonb,
  reported_through integer not null default 1,
  requested_quantity numeric,
  missing_quantity numeric,
  stop_price numeric,
  reasons text[] not null default '{}'::text[],
  unanswered_cancels integer not null default 0,
  venue text,
  routed_by text,
  requested_venue text,
  has_provisional_fills boolean not null default false,
  group_id text,
  group_role text,
  reduce_only boolean not null default false,
  commission jsonb,
  closes_out boolean not null default false,
  total_requests integer not null default 0,
  total_requested_at timestamp with time zone,
  constraint orders_watch_closing_fill TRIGGER DEFERRABLE INITIALLY DEFERRED,
  constraint orders_pkey PRIMARY KEY (id),
  constraint orders_key_unique UNIQUE (account_id, client_order_id),
  constraint orders_account_id_check CHECK ((account_id ~ '^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$'::text)),
  constraint orders_cancel_attempt_check CHECK ((cancel_attempt >= 0)),
  constraint orders_cancel_rejections_check CHECK ((cancel_rejections >= 0)),
  constraint orders_client_order_id_check CHECK (((length(client_order_id) >= 1) AND (length(client_order_id) <= 128))),
  constraint orders_cumulative_quantity_check CHECK ((cumulative_quantity >= (0)::numeric)),
  constraint orders_group_check CHECK ((((group_id IS NULL) = (group_role IS NULL)) AND (group_role = ANY (ARRAY['entry'::text, 'stopLoss'::text, 'takeProfit'::text, 'slice'::text])))) NOT VALID,
  constraint orders_gtd_check CHECK (((time_in_force = 'gtd'::text) = (expire_at IS NOT NULL))),
  constraint orders_last_event_sequence_check CHECK ((last_event_sequence >= 0)),
  constraint orders_limit_check CHECK (((order_type = 'limit'::text) = (limit_price IS NOT NULL))),
  constraint orders_missing_quantity_check CHECK ((missing_quantity > (0)::numeric)),
  constraint orders_order_type_check CHECK ((order_type = ANY (ARRAY['market'::text, 'limit'::text]))),
  constraint orders_quantity_check CHECK ((quantity > (0)::numeric)),
  constraint orders_refusal_check CHECK (((status = 'REFUSED'::text) = (refusal_code IS NOT NULL))),
  constraint orders_reported_through_check CHECK ((reported_through > 0)),
  constraint orders_request_hash_check CHECK ((octet_length(request_hash) = 32)),
  constraint orders_requested_quantity_check CHECK ((requested_quantity > (0)::numeric)),
  constraint orders_side_check CHECK ((side = ANY (ARRAY['buy'::text, 'sell'::text]))),
  constraint orders_status_check CHECK ((status = ANY (ARRAY['PENDING_NEW'::text, 'NEW'::text, 'UNACKNOWLEDGED'::text, 'PARTIALLY_FILLED'::text, 'FILLED'::text, 'CANCELLED'::text, 'REJECTED'::text, 'EXPIRED'::text, 'REFUSED'::text]))),
  constraint orders_symbol_check CHECK (((length(symbol) >= 1) AND (length(symbol) <= 32))),
  constraint orders_time_in_force_check CHECK ((time_in_force = ANY (ARRAY['gtc'::text, 'day'::text, 'ioc'::text, 'fok'::text, 'gtd'::text])))
);
CREATE INDEX orders_accepted_at ON public.orders USING btree (accepted_at) INCLUDE (id);
CREATE INDEX orders_account_id_id ON public.orders USING btree (account_id, id DESC);
CREATE INDEX orders_account_status ON public.orders USING btree (account_id, status, id DESC);
CREATE INDEX orders_close_outs ON public.orders USING btree (account_id, id DESC) WHERE closes_out;
CREATE INDEX orders_ended ON public.orders USING btree (account_id, updated_at, accepted_at) WHERE (status = ANY (ARRAY['FILLED'::text, 'REJECTED'::text, 'CANCELLED'::text, 'EXPIRED'::text]));
CREATE INDEX orders_expiry ON public.orders USING btree (expire_at) WHERE ((expire_at IS NOT NULL) AND (cancel_requested_at IS NULL) AND (status = ANY (ARRAY['PENDING_NEW'::text, 'NEW'::text, 'UNACKNOWLEDGED'::text, 'PARTIALLY_FILLED'::text])));
CREATE INDEX orders_group ON public.orders USING btree (account_id, group_id) WHERE (group_id IS NOT NULL);
CREATE INDEX orders_missing_fills ON public.orders USING btree (account_id) WHERE (missing_quantity IS NOT NULL);
CREATE INDEX orders_open ON public.orders USING btree (account_id, client_order_id) WHERE (status = ANY (ARRAY['PENDING_NEW'::text, 'NEW'::text, 'UNACKNOWLEDGED'::text, 'PARTIALLY_FILLED'::text]));
CREATE INDEX orders_rare_status ON public.orders USING btree (status, id) WHERE (status = ANY (ARRAY['REJECTED'::text, 'EXPIRED'::text, 'REFUSED'::text]));
CREATE INDEX orders_refusal_code ON public.orders USING btree (refusal_code, id) WHERE (refusal_code IS NOT NULL);
CREATE INDEX orders_spelling ON public.orders USING btree (translate(lower((account_id COLLATE "C")), '_-'::text, ''::text)) WHERE ((status = ANY (ARRAY['PENDING_NEW'::text, 'NEW'::text, 'UNACKNOWLEDGED'::text, 'PARTIALLY_FILLED'::text])) AND (translate(lower((account_id COLLATE "C")), '_-'::text, ''::text) <> ''::text));
CREATE INDEX orders_symbol ON public.orders USING btree (symbol COLLATE "C", id);
CREATE INDEX orders_unacknowledged ON public.orders USING btree (updated_at) WHERE (status = 'UNACKNOWLEDGED'::text);
CREATE INDEX orders_waiting ON public.orders USING btree (updated_at) WHERE ((status = ANY (ARRAY['PENDING_NEW'::text, 'UNACKNOWLEDGED'::text])) OR ((status = ANY (ARRAY['NEW'::text, 'PARTIALLY_FILLED'::text])) AND ((cancel_requested_at IS NOT NULL) OR ((stop_price IS NULL) AND ((order_type = 'market'::text) OR (time_in_force = ANY (ARRAY['ioc'::text, 'fok'::text])))))));
CREATE INDEX orders_with_reasons ON public.orders USING btree (id DESC) WHERE (reasons <> '{}'::text[]);
CREATE INDEX orders_without_total ON public.orders USING btree (account_id, updated_at) WHERE ((status = ANY (ARRAY['CANCELLED'::text, 'EXPIRED'::text])) AND (NOT (venue_reports ? 'filledQuantity'::text)));
CREATE TRIGGER orders_list_open_bracket AFTER UPDATE OF cumulative_quantity ON public.orders FOR EACH ROW WHEN ((((new.group_role = 'entry'::text) AND (new.cumulative_quantity > old.cumulative_quantity)) OR ((new.group_role = ANY (ARRAY['stopLoss'::text, 'takeProfit'::text])) AND (new.cumulative_quantity < old.cumulative_quantity)))) EXECUTE FUNCTION list_open_bracket();
CREATE TRIGGER orders_mark_margin AFTER INSERT OR UPDATE OF status, quantity, cumulative_quantity, requested_quantity, missing_quantity, limit_price, stop_price ON public.orders FOR EACH ROW WHEN ((new.status <> 'REFUSED'::text)) EXECUTE FUNCTION mark_margin_account();
CREATE TRIGGER orders_wake_group AFTER UPDATE ON public.orders FOR EACH ROW WHEN (((new.group_id IS NOT NULL) AND ((((old.last_event_sequence IS DISTINCT FROM new.last_event_sequence) OR (old.status IS DISTINCT FROM new.status)) OR (old.venue_reports IS DISTINCT FROM new.venue_reports)) OR (old.requested_quantity IS DISTINCT FROM new.requested_quantity)))) EXECUTE FUNCTION wake_group();
CREATE CONSTRAINT TRIGGER orders_watch_closing_fill AFTER UPDATE OF cumulative_quantity ON public.orders DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((new.closes_out AND (new.cumulative_quantity > old.cumulative_quantity))) EXECUTE FUNCTION watch_closing_fill();
comment on table orders is 'All orders, accepted or refused. orders_key_unique still detects a retry after its idempotency key was deleted';
comment on column orders.id is 'Used only for paging; an order is identified by account_id and client_order_id';
comment on column orders.quantity is 'The ordered quantity, after the replacements that the venue has confirmed';
comment on column orders.status is 'Follows from venue_reports and the quantities';
comment on column orders.refusal_code is 'Why the order was refused. Set if and only if status is REFUSED';
comment on column orders.cumulative_quantity is 'Sum of the effective quantities of the fills';
comment on column orders.cumulative_cost is 'Exact sum of quantity times price over the fills. The average price is calculated from it when the order is read';
comment on column orders.overfilled is 'More was filled than ordered. The fills are booked anyway';
comment on column orders.cancel_rejections is 'Number of cancels the venue has rejected';
comment on column orders.quote_evidence is 'The quote gate''s verdict when the order was accepted or refused, with the data behind it';
comment on column orders.accepted_at is 'When the order was accepted or refused, by the database clock';
comment on column orders.cancel_attempt is 'The latest cancel that was requested. cancel_requested_at is set while the venue has not answered it';
comment on column orders.end_reason is 'Why the order ended, in the words of the venue or of Tekil';
comment on column orders.venue_reports is 'Summary of the executions besides trades. With the filled quantity it decides the status, the terms and the venue''s order id';
comment on column orders.reported_through is 'The event up to which venue_reports is complete. Version 0.1.0 adds events without updating it';
comment on column orders.requested_quantity is 'The largest quantity among the replacements that the venue may still carry out, or null';
comment on column orders.missing_quantity is 'What the venue has filled according to its last report, and hasn''t reported as fills yet. Null if nothing is missing';
comment on column orders.stop_price is 'The order waits until the market reaches this price. Null if it doesn''t wait';
comment on column orders.reasons is 'Why an operator should look at the order, as codes: see src/domain/attention.ts';
comment on column orders.unanswered_cancels is 'How many attempts of the latest cancel request got no answer';
comment on column orders.venue is 'Set at acceptance and never changed. Null if the order was refused, or main was the only venue';
comment on column orders.routed_by is 'Why this venue was chosen: request, position, rule or failover';
comment on column orders.requested_venue is 'The venue that the client asked for, if any';
comment on column orders.has_provisional_fills is 'True once a trade without an execution id was adopted. A later fill may replace it';
comment on column orders.commission is 'The CommissionTerms at its acceptance, or at that of its group. Null: it is free';
comment on column orders.total_requests is 'The status requests of groups, closes and close-outs for its total, since it got its status';

create table overdue_orders (
  account_id text not null,
  client_order_id text not null,
  needs_step boolean not null,
  found_at timestamp with time zone not null default now(),
  look_at timestamp with time zone not null,
  looks integer not null default 0,
  remedies integer not null default 0,
  is_stuck boolean not null default false,
  constraint overdue_orders_pkey PRIMARY KEY (account_id, client_order_id)
);
comment on table overdue_orders is 'One row for each order that is overdue. It is deleted when the order goes on';
comment on column overdue_orders.needs_step is 'False if the order only waits for the venue, which its workflow keeps asking';
comment on column overdue_orders.remedies is 'How often Tekil has tried to get the order going';
comment on column overdue_orders.is_stuck is 'True if a person was called';

create table parked_executions (
  source text not null,
  event_type text not null,
  execution_id text not null,
  account_id text not null,
  client_order_id text not null,
  content_hash bytea not null,
  execution jsonb not null,
  sequence bigint not null generated always as identity,
  parked_at timestamp with time zone not null default now(),
  decision_id bigint,
  constraint parked_executions_pkey PRIMARY KEY (source, event_type, execution_id, content_hash),
  constraint parked_executions_decision_id_fkey FOREIGN KEY (decision_id) REFERENCES operator_decisions(id),
  constraint parked_executions_content_hash_check CHECK ((octet_length(content_hash) = 32))
);
CREATE INDEX parked_executions_order ON public.parked_executions USING btree (account_id, client_order_id, sequence);
CREATE UNIQUE INDEX parked_executions_sequence ON public.parked_executions USING btree (sequence);
CREATE TRIGGER parked_executions_mark_margin AFTER INSERT OR DELETE OR UPDATE OF decision_id ON public.parked_executions FOR EACH ROW EXECUTE FUNCTION mark_margin_account();
comment on table parked_executions is 'Executions whose order does not exist yet. They are applied when the order is accepted, or when an operator adopts them';
comment on column parked_executions.decision_id is 'Null until an operator decides. A row with a decision is never applied automatically; it stays to detect duplicates';

create table person_sessions (
  id_hash bytea not null,
  key_id text not null,
  sealed_token bytea not null,
  ends_at timestamp with time zone not null,
  confirmed_at timestamp with time zone not null default now(),
  asked_at timestamp with time zone not null default now(),
  is_asking boolean not null default false,
  constraint person_sessions_pkey PRIMARY KEY (id_hash)
);
comment on table person_sessions is 'The sessions of people in the console. A few, which are deleted after their end';
comment on column person_sessions.id_hash is 'SHA-256 of the id, which only the browser has';
comment on column person_sessions.sealed_token is 'A nonce, and the refresh token encrypted with the id';
comment on column person_sessions.confirmed_at is 'When the provider last confirmed the person and their rights';
comment on column person_sessions.asked_at is 'When the last check began';

create table plan_commissions (
  plan text not null,
  symbol text not null,
  per_unit numeric not null,
  percent numeric not null,
  minimum numeric not null,
  currency text,
  decimals integer,
  reason text not null,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  constraint plan_commissions_pkey PRIMARY KEY (plan, symbol),
  constraint commission_schedules_currency_check CHECK ((((currency IS NULL) = (decimals IS NULL)) AND ((currency IS NULL) OR (percent = (0)::numeric)))),
  constraint commission_schedules_decimals_check CHECK (((decimals >= 0) AND (decimals <= 18))),
  constraint commission_schedules_minimum_check CHECK ((minimum >= (0)::numeric)),
  constraint commission_schedules_per_unit_check CHECK ((per_unit >= (0)::numeric)),
  constraint commission_schedules_percent_check CHECK (((percent >= (0)::numeric) AND (percent <= (100)::numeric)))
);
comment on table plan_commissions is 'They count after the schedules of an account, and before the general ones';

create table plan_conversions (
  plan text not null,
  set_at timestamp with time zone not null default now(),
  currency text not null,
  fee_percent numeric,
  decimals integer not null,
  constraint plan_conversions_pkey PRIMARY KEY (plan, set_at),
  constraint plan_conversions_fee_percent_check CHECK (((fee_percent >= (0)::numeric) AND (fee_percent < (100)::numeric)))
);
comment on table plan_conversions is 'Each change of how a plan converts. A night goes by the last one before its end';
comment on column plan_conversions.fee_percent is 'Null if the plan no longer converts';

create table plan_limits (
  plan text not null,
  symbol text not null,
  rule jsonb not null,
  constraint plan_limits_pkey PRIMARY KEY (plan, symbol)
);
comment on column plan_limits.rule is 'A row of trading_rules without an account. An empty symbol stands for all';

create table plan_margin_rates (
  symbol text not null,
  plan text not null,
  min_margin_rate numeric not null,
  constraint plan_margin_rates_pkey PRIMARY KEY (symbol, plan),
  constraint plan_margin_rates_min_margin_rate_check CHECK (((min_margin_rate > (0)::numeric) AND (min_margin_rate <= (1)::numeric)))
);
comment on table plan_margin_rates is 'The row of a symbol counts, or else the one with an empty symbol';

create table plan_members (
  account_id text not null,
  joined_at timestamp with time zone not null default now(),
  plan text not null,
  constraint plan_members_pkey PRIMARY KEY (account_id, joined_at)
);
comment on table plan_members is 'Each change of an account''s plan. A night goes by the last one before its end';
comment on column plan_members.plan is 'Empty if it has left its plan';

create table plan_write_offs (
  plan text not null,
  set_at timestamp with time zone not null,
  is_on boolean not null,
  constraint plan_write_offs_pkey PRIMARY KEY (plan, set_at)
);
comment on table plan_write_offs is 'Each change of a plan''s negative balance protection. A debt goes by the last one before its trade';

create table plans (
  name text not null,
  created_at timestamp with time zone not null default now(),
  terms jsonb not null,
  copied_to text,
  reason text not null,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  constraint plans_pkey PRIMARY KEY (name)
);
CREATE INDEX plans_copying ON public.plans USING btree (name) WHERE (copied_to IS NOT NULL);
comment on table plans is 'The built-in plan "unchecked" has no row';
comment on column plans.terms is 'The AccountTerms that are copied into the rules of its accounts';
comment on column plans.copied_to is 'The last account that its last change has reached. Null once it has reached all';

create table position_adjustments (
  number bigint not null generated always as identity,
  adjustment_id text not null,
  account_id text not null,
  symbol text not null,
  position_sequence bigint not null,
  effective_at timestamp with time zone not null,
  quantity numeric,
  price numeric,
  is_trade boolean not null default false,
  new_units numeric,
  old_units numeric,
  lot_size numeric,
  splits_base boolean not null default false,
  counts_at timestamp with time zone,
  venue_lot_size numeric,
  constraint position_adjustments_pkey PRIMARY KEY (number),
  constraint position_adjustments_adjustment_id_fkey FOREIGN KEY (adjustment_id) REFERENCES adjustments(id),
  constraint position_adjustments_effect CHECK (((num_nonnulls(quantity, new_units, lot_size) = 1) AND ((new_units IS NULL) = (old_units IS NULL)))),
  constraint position_adjustments_lot_size_check CHECK ((lot_size > (0)::numeric)),
  constraint position_adjustments_new_units_check CHECK ((new_units > (0)::numeric)),
  constraint position_adjustments_old_units_check CHECK ((old_units > (0)::numeric)),
  constraint position_adjustments_position_sequence_check CHECK ((position_sequence >= 0)),
  constraint position_adjustments_venue_lot_size_check CHECK ((venue_lot_size > (0)::numeric))
);
CREATE INDEX position_adjustments_place ON public.position_adjustments USING btree (account_id, symbol, position_sequence, effective_at, number);
CREATE INDEX position_adjustments_splits ON public.position_adjustments USING btree (account_id, symbol, effective_at, number) WHERE (new_units IS NOT NULL);
CREATE TRIGGER position_adjustments_check_write_off AFTER INSERT ON public.position_adjustments FOR EACH ROW EXECUTE FUNCTION check_write_off();
CREATE TRIGGER position_adjustments_forget_block AFTER INSERT ON public.position_adjustments FOR EACH ROW EXECUTE FUNCTION forget_adjusted_block();
CREATE TRIGGER position_adjustments_list_corrected AFTER INSERT ON public.position_adjustments FOR EACH ROW EXECUTE FUNCTION list_corrected_account();
comment on table position_adjustments is 'The steps of booked adjustments, each with its place among the fills. Those of a renaming and the rest of a split change with earlier trades';
comment on column position_adjustments.position_sequence is 'The fill that it follows; 0: it comes before the first fill';
comment on column position_adjustments.quantity is 'Added to the position';
comment on column position_adjustments.price is 'At which the quantity counts. Null: at the average price';
comment on column position_adjustments.is_trade is 'True if what it closes realises profit';
comment on column position_adjustments.new_units is 'Split: old_units become so many';
comment on column position_adjustments.lot_size is 'Rounds the position towards zero to a multiple, after a split';
comment on column position_adjustments.splits_base is 'True for the steps of a split that also changes the base currency of a spot position. Earlier versions have left that to a transfer';
comment on column position_adjustments.counts_at is 'Orders it among the steps that follow the same fill. Null: effective_at does';
comment on column position_adjustments.venue_lot_size is 'For a split with several venues, and the step with its rest: each venue rounds towards zero to a multiple';

create table position_changes (
  account_id text not null,
  symbol text not null,
  sequence bigint not null,
  source text not null,
  event_type text not null,
  execution_id text not null,
  client_order_id text not null,
  quantity numeric not null,
  average_price numeric,
  realised_profit numeric not null,
  recorded_at timestamp with time zone not null default now(),
  constraint position_changes_pkey PRIMARY KEY (account_id, symbol, sequence),
  constraint position_changes_position FOREIGN KEY (account_id, symbol) REFERENCES positions(account_id, symbol),
  constraint position_changes_event_type_check CHECK ((event_type = ANY (ARRAY['FILL'::text, 'BUST'::text, 'CORRECT'::text]))),
  constraint position_changes_flat_check CHECK (((quantity = (0)::numeric) = (average_price IS NULL))),
  constraint position_changes_sequence_check CHECK ((sequence > 0))
);
comment on table position_changes is 'The position after each execution that changed it, as known at that time. Rows are only ever inserted';
comment on column position_changes.sequence is 'Counts from 1 within a position, without gaps';

create table position_checkpoints (
  account_id text not null,
  symbol text not null,
  position_sequence bigint not null,
  quantity numeric not null,
  average_price numeric,
  realised_profit numeric not null,
  constraint position_checkpoints_pkey PRIMARY KEY (account_id, symbol, position_sequence),
  constraint position_checkpoints_position FOREIGN KEY (account_id, symbol) REFERENCES positions(account_id, symbol),
  constraint position_checkpoints_flat_check CHECK (((quantity = (0)::numeric) = (average_price IS NULL))),
  constraint position_checkpoints_position_sequence_check CHECK ((position_sequence > 0))
);
comment on table position_checkpoints is 'The position after every 256th fill, updated when an earlier fill is amended. A cache: deleting rows is safe';
comment on column position_checkpoints.position_sequence is 'Last fill included; a multiple of 256';

create table position_closes (
  account_id text not null,
  close_id text not null,
  symbol text not null,
  request jsonb not null,
  status text not null,
  refusal json,
  side text,
  holdings jsonb not null default '[]'::jsonb,
  cancelled text[] not null default '{}'::text[],
  cancelled_groups text[] not null default '{}'::text[],
  sales text[] not null default '{}'::text[],
  reason text,
  sent_by jsonb,
  stored_in text,
  redefinitions integer,
  is_overdue boolean not null default false,
  accepted_at timestamp with time zone not null default now(),
  sell_by timestamp with time zone not null default now(),
  lapses_at timestamp with time zone not null default now(),
  round_at timestamp with time zone not null default now(),
  stop_venues text[] not null default '{}'::text[],
  waits_at text[],
  is_settled boolean not null default false,
  constraint position_closes_pkey PRIMARY KEY (account_id, close_id),
  constraint position_closes_refusal_check CHECK (((status = 'REFUSED'::text) = (refusal IS NOT NULL))),
  constraint position_closes_status_check CHECK ((status = ANY (ARRAY['OPEN'::text, 'DONE'::text, 'INCOMPLETE'::text, 'REFUSED'::text])))
);
CREATE INDEX position_closes_not_done ON public.position_closes USING btree (account_id, symbol, accepted_at) WHERE (status = ANY (ARRAY['OPEN'::text, 'INCOMPLETE'::text]));
CREATE INDEX position_closes_open ON public.position_closes USING btree (account_id, symbol) WHERE (status = 'OPEN'::text);
CREATE INDEX position_closes_unsettled ON public.position_closes USING btree (account_id, symbol) WHERE ((status = 'OPEN'::text) OR (is_overdue AND (NOT is_settled)));
CREATE INDEX position_closes_with_stops ON public.position_closes USING btree (accepted_at) WHERE (stop_venues <> '{}'::text[]);
comment on table position_closes is 'Requests to close a position. An open one reserves its quantity: see reserved_for_closes';
comment on column position_closes.side is 'The side of its sales, which are purchases for a short position';
comment on column position_closes.holdings is 'For each venue, the quantity to close and what is to stay';
comment on column position_closes.sales is 'The client_order_id of each of its orders';
comment on column position_closes.reason is 'Why it stores no further sale';
comment on column position_closes.stored_in is 'The run of the database that has accepted it. No other one sells';
comment on column position_closes.redefinitions is 'The number of splits and symbol changes of the position at its acceptance';
comment on column position_closes.is_overdue is 'True once its unfinished sales were cancelled and got attention';
comment on column position_closes.lapses_at is 'From then on, only open sales and announced fills are reserved, even if no round runs';
comment on column position_closes.stop_venues is 'The venues at which a stop has to make room for it';
comment on column position_closes.waits_at is 'Those at which it leaves the stops alone so far. Null before its first round, which means all';
comment on column position_closes.is_settled is 'True once it has ended, and the total of each of its orders is known';

create table positions (
  account_id text not null,
  symbol text not null,
  quantity numeric not null,
  average_price numeric,
  realised_profit numeric not null default 0,
  last_sequence bigint not null default 0,
  change_count bigint not null default 0,
  updated_at timestamp with time zone not null default now(),
  settled jsonb,
  constraint positions_pkey PRIMARY KEY (account_id, symbol),
  constraint positions_change_count_check CHECK ((change_count >= 0)),
  constraint positions_flat_check CHECK (((quantity = (0)::numeric) = (average_price IS NULL))),
  constraint positions_last_sequence_check CHECK ((last_sequence >= 0))
);
CREATE INDEX positions_spelling ON public.positions USING btree (translate(lower((account_id COLLATE "C")), '_-'::text, ''::text));
CREATE INDEX positions_symbol ON public.positions USING btree (symbol);
CREATE TRIGGER positions_mark_margin AFTER INSERT OR UPDATE ON public.positions FOR EACH ROW EXECUTE FUNCTION mark_margin_account();
comment on table positions is 'Net position per account and symbol, calculated from its fills in the order they were applied';
comment on column positions.quantity is 'Positive when long, negative when short';
comment on column positions.average_price is 'The only rounded value: 18 decimal places, half to even. Null if and only if the position is flat';
comment on column positions.realised_profit is 'Without the multiplier';
comment on column positions.last_sequence is 'Highest position_sequence of the fills';
comment on column positions.change_count is 'Number of rows in position_changes for this position';
comment on column positions.settled is 'The terms of the symbol, and what was posted for the position by them. Null without terms';

create table processed_events (
  source text not null,
  event_type text not null,
  event_id text not null,
  content_hash bytea not null,
  event_time timestamp with time zone not null,
  processed_at timestamp with time zone not null default now(),
  constraint processed_events_pkey PRIMARY KEY (source, event_type, event_id),
  constraint processed_events_content_hash_check CHECK ((octet_length(content_hash) = 32)),
  constraint processed_events_event_id_check CHECK (((length(event_id) >= 1) AND (length(event_id) <= 256))),
  constraint processed_events_event_type_check CHECK ((event_type = ANY (ARRAY['NEW'::text, 'FILL'::text, 'CANCELLED'::text, 'CANCEL_REJECTED'::text, 'REPLACED'::text, 'REPLACE_REJECTED'::text, 'REJECTED'::text, 'EXPIRED'::text, 'BUST'::text, 'CORRECT'::text, 'STATUS'::text]))) NOT VALID
);
CREATE INDEX processed_events_processed_at ON public.processed_events USING btree (processed_at);
comment on table processed_events is 'The dedup table: one row per processed execution. Rows older than the dedup window are deleted';
comment on column processed_events.content_hash is 'SHA-256 of the normalised content. The same identity with a different hash is a conflict, not a duplicate';
comment on column processed_events.event_time is 'Timestamp set by the venue; identical each time it sends the execution';

create table protection_gaps (
  account_id text not null,
  group_id text not null,
  quantity numeric not null,
  covered numeric not null,
  since timestamp with time zone not null default clock_timestamp(),
  is_raised boolean not null default false,
  constraint protection_gaps_pkey PRIMARY KEY (account_id, group_id)
);
comment on table protection_gaps is 'Brackets whose position is larger than the stops that the venue has confirmed';
comment on column protection_gaps.quantity is 'What has no stop. 0 if the gap has closed, and its reason for attention is still to be removed';
comment on column protection_gaps.covered is 'The confirmed stops of the bracket';
comment on column protection_gaps.is_raised is 'True once the first order of the bracket has got the reason for attention';

create table publications (
  order_id bigint not null,
  published_at timestamp with time zone not null,
  attempt integer not null,
  command text not null,
  constraint publications_pkey PRIMARY KEY (order_id, attempt, command)
);
CREATE INDEX publications_published_at ON public.publications USING btree (published_at);
comment on table publications is 'Only for the steps of an order. Rows are written in batches afterwards, so one may be missing';
comment on column publications.published_at is 'By the clock of the process that published the command';

create table quarantined_events (
  id bigint not null generated always as identity,
  reason text not null,
  detail text not null,
  source text,
  event_type text,
  execution_id text,
  account_id text,
  client_order_id text,
  content_hash bytea not null,
  payload text not null,
  other_payload text,
  topic text,
  topic_partition integer,
  topic_offset bigint,
  times_seen integer not null default 1,
  quarantined_at timestamp with time zone not null default now(),
  decision_id bigint,
  constraint quarantined_events_pkey PRIMARY KEY (id),
  constraint quarantined_events_decision_id_fkey FOREIGN KEY (decision_id) REFERENCES operator_decisions(id),
  constraint quarantined_events_content_hash_check CHECK ((octet_length(content_hash) = 32)),
  constraint quarantined_events_reason_check CHECK ((reason = ANY (ARRAY['malformed'::text, 'conflict'::text, 'wrong_order'::text]))),
  constraint quarantined_events_times_seen_check CHECK ((times_seen > 0))
);
CREATE UNIQUE INDEX quarantined_events_once ON public.quarantined_events USING btree (reason, COALESCE(source, ''::text), COALESCE(event_type, ''::text), COALESCE(execution_id, ''::text), content_hash);
CREATE INDEX quarantined_events_open ON public.quarantined_events USING btree (quarantined_at DESC, id DESC) WHERE (decision_id IS NULL);
CREATE INDEX quarantined_events_order ON public.quarantined_events USING btree (account_id, client_order_id, id) WHERE (decision_id IS NULL);
CREATE TRIGGER quarantined_events_mark_margin AFTER INSERT OR UPDATE OF decision_id ON public.quarantined_events FOR EACH ROW EXECUTE FUNCTION mark_margin_account();
comment on table quarantined_events is 'Executions that must not be applied until an operator decides';
comment on column quarantined_events.reason is 'malformed: unreadable; conflict: known identity with different content; wrong_order: contradicts its order';
comment on column quarantined_events.payload is 'The message as received. Bytes that are not valid UTF-8 are stored as base64 with the prefix base64:';
comment on column quarantined_events.other_payload is 'For a conflict, the content hash that was processed first';
comment on column quarantined_events.decision_id is 'Null until an operator decides. The row stays afterwards to detect duplicates';

create table quote_minutes (
  minute timestamp with time zone not null,
  symbol text not null,
  bid numeric,
  ask numeric,
  lowest_bid numeric,
  highest_ask numeric,
  closures jsonb not null default '[]'::jsonb,
  constraint quote_minutes_pkey PRIMARY KEY (symbol, minute),
  constraint quote_minutes_closures_check CHECK ((jsonb_typeof(closures) = 'array'::text))
);
CREATE INDEX quote_minutes_closed ON public.quote_minutes USING btree (minute) WHERE (closures <> '[]'::jsonb);
CREATE INDEX quote_minutes_minute ON public.quote_minutes USING btree (minute);
comment on table quote_minutes is 'Prices of the open gate, and when it was closed. One row for each minute and symbol, which is never updated';
comment on column quote_minutes.bid is 'The last one of the minute. Null if the gate was closed all the time';
comment on column quote_minutes.closures is 'Array of {code, from, to}. A closure that is longer than its minute continues in the next row';

create table read_gaps (
  id bigint not null generated always as identity,
  topic text not null,
  partition integer not null,
  next_offset bigint not null,
  low_offset bigint not null,
  found_at timestamp with time zone not null default now(),
  closed_at timestamp with time zone,
  constraint read_gaps_pkey PRIMARY KEY (id)
);
comment on table read_gaps is 'A partition no longer had the offset that was to be read next. A recovery closes the gap';
comment on column read_gaps.low_offset is 'The first offset that it had. Below next_offset if the partition has lost its end';

create table read_offsets (
  cluster_id text not null,
  topic text not null,
  partition integer not null,
  next_offset bigint not null,
  constraint read_offsets_pkey PRIMARY KEY (cluster_id, topic, partition)
);
comment on table read_offsets is 'next_offset only passes messages that were read, or that are in read_gaps';

create table recoveries (
  id bigint not null generated always as identity,
  started_at timestamp with time zone not null default now(),
  ended_at timestamp with time zone,
  progress text[] not null default '{}'::text[],
  left_over text[] not null default '{}'::text[],
  seen_at timestamp with time zone,
  constraint recoveries_pkey PRIMARY KEY (id)
);
comment on table recoveries is 'One row for each run of "tekil recover"';
comment on column recoveries.ended_at is 'Null if it is running or was interrupted';
comment on column recoveries.left_over is 'What it could not do itself';
comment on column recoveries.seen_at is 'When an operator has said that this is done';

create table statement_amounts (
  subject text not null,
  statement_id bigint not null,
  account_id text not null,
  currency text not null,
  money jsonb not null,
  amount numeric not null,
  at timestamp with time zone not null,
  tolerance numeric not null,
  constraint statement_amounts_pkey PRIMARY KEY (subject, statement_id)
);
CREATE INDEX statement_amounts_days ON public.statement_amounts USING btree (account_id) WHERE (money ? 'from'::text);
CREATE INDEX statement_amounts_statement ON public.statement_amounts USING btree (statement_id);
comment on table statement_amounts is 'The cash rows and closing balances of each statement. The one that was imported last counts';

create table statement_differences (
  id bigint not null generated always as identity,
  source text not null,
  subject text not null,
  kind text not null,
  execution_id text,
  account_id text,
  client_order_id text,
  symbol text not null,
  theirs jsonb,
  ours jsonb,
  found_at timestamp with time zone not null default now(),
  proposal jsonb,
  decision jsonb,
  settled_at timestamp with time zone,
  money jsonb,
  constraint statement_differences_pkey PRIMARY KEY (id),
  constraint statement_differences_decision_check CHECK (((decision IS NULL) OR (proposal IS NOT NULL))),
  constraint statement_differences_kind_check CHECK ((kind = ANY (ARRAY['MISSING_HERE'::text, 'MISSING_THERE'::text, 'BUSTED_THERE'::text, 'DIFFERENT'::text, 'POSITION'::text])))
);
CREATE INDEX statement_differences_account ON public.statement_differences USING btree (account_id, id) WHERE (settled_at IS NULL);
CREATE UNIQUE INDEX statement_differences_subject ON public.statement_differences USING btree (source, subject) WHERE (settled_at IS NULL);
comment on table statement_differences is 'Differences between the latest statements and the fills. A row is settled when the difference has gone or changed';
comment on column statement_differences.subject is 'The trade or the position';
comment on column statement_differences.proposal is 'What one operator wants to do about it, and why';
comment on column statement_differences.decision is 'The proposal, with the operator who has agreed to it';
comment on column statement_differences.money is 'Which amount differs, as a MoneySubject. Its currency is in symbol';

create table statement_positions (
  source text not null,
  account_id text not null,
  symbol text not null,
  quantity numeric not null,
  at timestamp with time zone not null,
  statement_id bigint not null,
  constraint statement_positions_pkey PRIMARY KEY (source, account_id, symbol, statement_id),
  constraint statement_positions_statement_id_fkey FOREIGN KEY (statement_id) REFERENCES statements(id)
);
CREATE INDEX statement_positions_account ON public.statement_positions USING btree (account_id, at);
comment on table statement_positions is 'The positions of each statement. The statement that was imported last decides what counts';
comment on column statement_positions.account_id is '"*" for the omnibus account, which holds the positions of all clients';

create table statement_sources (
  source text not null,
  answers jsonb not null default '{}'::jsonb,
  learned jsonb not null default '{}'::jsonb,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  constraint statement_sources_pkey PRIMARY KEY (source)
);
comment on table statement_sources is 'How to read the statements of a source, as far as they don''t say it themselves';
comment on column statement_sources.answers is 'What people have answered, as a StatementFormat';
comment on column statement_sources.learned is 'How earlier statements have written dates and numbers. A later one may be unclear by itself';

create table statement_trades (
  source text not null,
  execution_id text not null,
  account_id text,
  client_order_id text,
  symbol text not null,
  side text not null,
  quantity numeric not null,
  price numeric not null,
  busted boolean not null,
  executed_at timestamp with time zone not null,
  statement_id bigint not null,
  fees jsonb,
  constraint statement_trades_pkey PRIMARY KEY (source, execution_id, statement_id),
  constraint statement_trades_statement_id_fkey FOREIGN KEY (statement_id) REFERENCES statements(id),
  constraint statement_trades_side_check CHECK ((side = ANY (ARRAY['buy'::text, 'sell'::text])))
);
CREATE INDEX statement_trades_time ON public.statement_trades USING btree (executed_at);
comment on table statement_trades is 'The trades of each statement. The statement that was imported last decides what counts';
comment on column statement_trades.fees is 'The amount in each currency. Null if fees are not compared';

create table statements (
  id bigint not null generated always as identity,
  source text not null,
  name text not null,
  content_hash bytea not null,
  trades integer not null,
  positions integer not null,
  covers_from timestamp with time zone,
  covers_to timestamp with time zone,
  imported_by text not null,
  imported_at timestamp with time zone not null default now(),
  accounts text[],
  withdrawal jsonb,
  compares_money boolean not null default false,
  constraint statements_pkey PRIMARY KEY (id),
  constraint statements_content_unique UNIQUE (source, content_hash),
  constraint statements_accounts_check CHECK ((cardinality(accounts) > 0)),
  constraint statements_content_hash_check CHECK ((octet_length(content_hash) = 32)),
  constraint statements_name_check CHECK (((length(name) >= 1) AND (length(name) <= 256))),
  constraint statements_positions_check CHECK ((positions >= 0)),
  constraint statements_time_check CHECK ((((covers_from IS NULL) = (covers_to IS NULL)) AND (covers_from <= covers_to))),
  constraint statements_trades_check CHECK ((trades >= 0))
);
CREATE INDEX statements_source ON public.statements USING btree (source, imported_at);
comment on table statements is 'Statements that were imported, one row for each content';
comment on column statements.covers_from is 'Fills after this time, up to covers_to, must be in the statement. Null if it contains no trades';
comment on column statements.imported_at is 'When it was imported last';
comment on column statements.accounts is 'The accounts that it covers. Null if it covers all accounts of its source';
comment on column statements.withdrawal is 'Who withdrew it, when and why. It counts for nothing then';

create table swap_rates (
  plan text not null,
  symbol text not null,
  from_day date not null,
  long numeric not null,
  short numeric not null,
  point_size numeric,
  days_per_year integer,
  triple_day text,
  constraint swap_rates_pkey PRIMARY KEY (plan, symbol, from_day),
  constraint swap_rates_days_per_year_check CHECK ((days_per_year > 0)),
  constraint swap_rates_point_size_check CHECK ((point_size > (0)::numeric))
);
CREATE INDEX swap_rates_from_day ON public.swap_rates USING btree (from_day);
CREATE INDEX swap_rates_symbol ON public.swap_rates USING btree (symbol, from_day);
comment on table swap_rates is 'An empty plan or symbol means all';

create table task_failures (
  task text not null,
  account_id text not null,
  item text not null,
  cause text not null,
  tries integer not null default 1,
  since timestamp with time zone not null default now(),
  failed_at timestamp with time zone not null default now(),
  retry_at timestamp with time zone not null,
  lapses_at timestamp with time zone not null,
  constraint task_failures_pkey PRIMARY KEY (task, account_id, item)
);
CREATE INDEX task_failures_lapse ON public.task_failures USING btree (lapses_at);
comment on table task_failures is 'Work that has failed for one account while the others went on. A success deletes the row';
comment on column task_failures.item is 'The order, group or step. Empty if the work is for the whole account';
comment on column task_failures.retry_at is 'The end of the pause, for tasks whose own rows have none';
comment on column task_failures.lapses_at is 'Without a further failure, the work counts as no longer due from then on';

create table trading_day_end (
  is_only_row boolean not null default true,
  minute_of_day integer not null,
  time_zone text not null,
  constraint trading_day_end_pkey PRIMARY KEY (is_only_row),
  constraint trading_day_end_is_only_row_check CHECK (is_only_row),
  constraint trading_day_end_minute_of_day_check CHECK (((minute_of_day >= 0) AND (minute_of_day <= 1439)))
);
comment on table trading_day_end is 'TRADING_DAY_END of order-worker, which stores it again after a restore';

create table trading_rules (
  account_id text not null default ''::text,
  symbol text not null default ''::text,
  state text not null default 'ACTIVE'::text,
  max_order_quantity numeric,
  max_order_value numeric,
  max_price_distance numeric,
  max_position numeric,
  max_open_quantity numeric,
  max_open_orders integer,
  reason text not null,
  changed_by text not null,
  changed_at timestamp with time zone not null default now(),
  state_reason text,
  max_price_difference numeric,
  value_currency text,
  exceptions text[] not null default '{}'::text[],
  venues text[],
  note text,
  funds text,
  reserve_percent numeric,
  stop_withdrawals text,
  margin_currency text,
  close_out boolean,
  margin_price text,
  margin_rate numeric,
  min_margin_rate numeric,
  margin_check text,
  plan text,
  plan_terms jsonb,
  default_plan text,
  opened_at timestamp with time zone,
  closed_at timestamp with time zone,
  constraint trading_rules_pkey PRIMARY KEY (account_id, symbol),
  constraint trading_rules_account_id_check CHECK ((account_id ~ '^([A-Za-z0-9][A-Za-z0-9_-]{0,63})?$'::text)),
  constraint trading_rules_check CHECK (((margin_currency IS NULL) OR ((account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_check1 CHECK (((close_out IS NULL) OR (close_out AND (account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_check2 CHECK (((margin_price IS NULL) OR ((margin_price = 'higher'::text) AND (account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_check3 CHECK (((margin_check IS NULL) OR ((margin_check = 'strict'::text) AND (account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_closed_at_check CHECK (((closed_at IS NULL) OR ((account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_default_plan_check CHECK (((default_plan IS NULL) OR ((account_id = ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_funds_check CHECK (((funds IS NULL) OR ((funds = 'cash'::text) AND (account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_margin_rate_check CHECK (((margin_rate > (0)::numeric) AND (margin_rate <= (1)::numeric))),
  constraint trading_rules_max_open_orders_check CHECK ((max_open_orders > 0)),
  constraint trading_rules_max_open_quantity_check CHECK ((max_open_quantity > (0)::numeric)),
  constraint trading_rules_max_order_quantity_check CHECK ((max_order_quantity > (0)::numeric)),
  constraint trading_rules_max_order_value_check CHECK ((max_order_value > (0)::numeric)),
  constraint trading_rules_max_position_check CHECK ((max_position > (0)::numeric)),
  constraint trading_rules_max_price_difference_check CHECK ((max_price_difference > (0)::numeric)),
  constraint trading_rules_max_price_distance_check CHECK ((max_price_distance > (0)::numeric)),
  constraint trading_rules_min_margin_rate_check CHECK (((min_margin_rate > (0)::numeric) AND (min_margin_rate <= (1)::numeric))),
  constraint trading_rules_opened_at_check CHECK (((opened_at IS NULL) OR ((account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_plan_check CHECK (((plan IS NULL) OR ((account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_reason_check CHECK (((length(reason) >= 1) AND (length(reason) <= 1000))),
  constraint trading_rules_reserve_percent_check CHECK (((reserve_percent >= (0)::numeric) AND (reserve_percent <= (100)::numeric))),
  constraint trading_rules_state_check CHECK ((state = ANY (ARRAY['ACTIVE'::text, 'REDUCE_ONLY'::text, 'HALTED'::text]))),
  constraint trading_rules_stop_withdrawals_check CHECK (((stop_withdrawals IS NULL) OR ((stop_withdrawals = 'always'::text) AND (account_id <> ''::text) AND (symbol = ''::text)))),
  constraint trading_rules_symbol_check CHECK ((length(symbol) <= 32))
);
CREATE INDEX trading_rules_changed_at ON public.trading_rules USING btree (changed_at);
CREATE INDEX trading_rules_closed ON public.trading_rules USING btree (account_id) WHERE (closed_at IS NOT NULL);
CREATE INDEX trading_rules_limits ON public.trading_rules USING btree (account_id, symbol) WHERE ((exceptions <> '{}'::text[]) OR (max_order_quantity IS NOT NULL) OR (max_order_value IS NOT NULL) OR (max_price_distance IS NOT NULL) OR (max_price_difference IS NOT NULL) OR (max_open_quantity IS NOT NULL) OR (max_position IS NOT NULL) OR (max_open_orders IS NOT NULL));
CREATE INDEX trading_rules_margin_accounts ON public.trading_rules USING btree (account_id) WHERE (margin_currency IS NOT NULL);
CREATE INDEX trading_rules_margin_currency ON public.trading_rules USING btree (margin_currency);
CREATE INDEX trading_rules_margin_floors ON public.trading_rules USING btree (account_id, symbol) WHERE (min_margin_rate IS NOT NULL);
CREATE INDEX trading_rules_margin_rates ON public.trading_rules USING btree (account_id, symbol) WHERE (margin_rate IS NOT NULL);
CREATE INDEX trading_rules_opened ON public.trading_rules USING btree (account_id) WHERE (opened_at IS NOT NULL);
CREATE INDEX trading_rules_plans ON public.trading_rules USING btree (plan, account_id) WHERE (plan IS NOT NULL);
CREATE INDEX trading_rules_spelling ON public.trading_rules USING btree (translate(lower((account_id COLLATE "C")), '_-'::text, ''::text)) WHERE (opened_at IS NOT NULL);
CREATE INDEX trading_rules_states ON public.trading_rules USING btree (account_id, symbol) WHERE ((state <> 'ACTIVE'::text) OR ('state'::text = ANY (exceptions)) OR ((account_id = ''::text) AND (symbol = ''::text)));
CREATE INDEX trading_rules_with_cash ON public.trading_rules USING btree (account_id) WHERE (funds = 'cash'::text);
CREATE INDEX trading_rules_with_close_out ON public.trading_rules USING btree (account_id) WHERE close_out;
CREATE TRIGGER trading_rules_mark_former_margin AFTER DELETE OR UPDATE ON public.trading_rules FOR EACH ROW WHEN ((old.margin_currency IS NOT NULL)) EXECUTE FUNCTION mark_margin_account('former');
CREATE TRIGGER trading_rules_mark_margin AFTER INSERT OR DELETE OR UPDATE ON public.trading_rules FOR EACH ROW EXECUTE FUNCTION mark_margin_account();
comment on table trading_rules is 'Limits and trading states. All rules that match an order apply to it, so the strictest counts, except for exceptions';
comment on column trading_rules.account_id is 'Empty: all accounts';
comment on column trading_rules.symbol is 'Empty: all symbols';
comment on column trading_rules.max_order_value is 'Quantity times price';
comment on column trading_rules.max_price_distance is 'How far a limit price may be from the current quote, in percent of the quote';
comment on column trading_rules.max_position is 'Largest position of one account in one symbol, long or short, if all its open orders were filled';
comment on column trading_rules.max_open_quantity is 'Largest unfilled quantity of one account in one symbol';
comment on column trading_rules.max_open_orders is 'Largest number of open orders of one account, or of one account in the symbol';
comment on column trading_rules.state_reason is 'Why the state was set last. Null if it was never changed';
comment on column trading_rules.max_price_difference is 'The same as a difference of prices. Where it is set, max_price_distance doesn''t count';
comment on column trading_rules.value_currency is 'The currency of max_order_value. Null: the quote currency of each symbol';
comment on column trading_rules.exceptions is 'The state and limits of this rule that count instead of those of more general rules';
comment on column trading_rules.venues is 'The venues for new orders, the preferred one first. Null: the list of a more general rule, or main';
comment on column trading_rules.funds is 'cash: the account must be able to pay for its orders. Null: no check';
comment on column trading_rules.reserve_percent is 'What the cash check adds to the price for fees and slippage';
comment on column trading_rules.stop_withdrawals is 'Always, if an operator lets no money leave the account';
comment on column trading_rules.margin_currency is 'Makes it a margin account. A restore can leave it beside funds, and then both checks apply';
comment on column trading_rules.margin_rate is 'Replaces the rate of instruments that have one. The most specific rule counts';
comment on column trading_rules.min_margin_rate is 'No rule and no instrument undercuts it';
comment on column trading_rules.plan_terms is 'For each term, "own" or the value of the plan when it was last copied. See Sources in src/domain/plans.ts';
comment on column trading_rules.opened_at is 'Set if a backend''s key may act for the account. It stays when the account is closed';
comment on column trading_rules.closed_at is 'Set while the account is closed';

create table transfers (
  account_id text not null,
  transfer_id text not null,
  kind text not null,
  to_account_id text,
  currency text not null,
  amount numeric not null,
  refused_available numeric,
  audit_id uuid not null,
  constraint transfers_pkey PRIMARY KEY (account_id, transfer_id),
  constraint transfers_audit_id_fkey FOREIGN KEY (audit_id) REFERENCES audit_log(id),
  constraint transfers_amount_check CHECK (((amount > (0)::numeric) OR ((amount < (0)::numeric) AND (kind = 'CORRECTION'::text)))),
  constraint transfers_kind_check CHECK ((kind = ANY (ARRAY['DEPOSIT'::text, 'WITHDRAWAL'::text, 'TRANSFER'::text, 'CORRECTION'::text]))),
  constraint transfers_receiver_check CHECK ((((kind = 'TRANSFER'::text) = (to_account_id IS NOT NULL)) AND (to_account_id <> account_id)))
);
CREATE INDEX transfers_corrections ON public.transfers USING btree (audit_id) WHERE (kind = 'CORRECTION'::text);
CREATE INDEX transfers_receiver ON public.transfers USING btree (to_account_id) WHERE (to_account_id IS NOT NULL);
CREATE INDEX transfers_reference ON public.transfers USING btree (transfer_id COLLATE "C");
comment on table transfers is 'The decision about each transfer id. Rows are only ever inserted';
comment on column transfers.refused_available is 'What was available when it was refused. Null if it was booked';
comment on column transfers.audit_id is 'Has the author, reason and time. The caller learns the decision once this entry is published';

create table venue_backlogs (
  venue text not null,
  since timestamp with time zone not null,
  checked_at timestamp with time zone not null,
  constraint venue_backlogs_pkey PRIMARY KEY (venue)
);
comment on table venue_backlogs is 'The venues whose reports wait in Kafka for fill-bridge';
comment on column venue_backlogs.since is 'A report that was there at this time is still unread';

create table venue_checks (
  venue text not null,
  per_minute integer not null,
  spent_until timestamp with time zone not null default now(),
  turn integer not null default 0,
  renewed_at timestamp with time zone not null default now(),
  constraint venue_checks_pkey PRIMARY KEY (venue)
);
comment on table venue_checks is 'The rate of checks at a venue, which all order-workers share';
comment on column venue_checks.spent_until is 'The rate is used up to this time';
comment on column venue_checks.renewed_at is 'When an order-worker last checked the venue';

create table venue_commands (
  order_id bigint not null,
  command text not null,
  attempt integer not null,
  send_by timestamp with time zone,
  stored_in text,
  publish_at timestamp with time zone,
  tries integer not null default 0,
  claims integer not null default 0,
  published_at timestamp with time zone,
  hand_over_at timestamp with time zone,
  hand_overs integer not null default 0,
  is_topic_down boolean not null default false,
  answer_by timestamp with time zone,
  lane text not null generated always as (
CASE command
    WHEN 'CANCEL'::text THEN 'cancels'::text
    WHEN 'ENDED'::text THEN 'ends'::text
    ELSE 'plans'::text
END) stored,
  constraint venue_commands_pkey PRIMARY KEY (order_id, command, attempt),
  constraint venue_commands_claims_check CHECK (((claims >= 0) AND (claims <= tries))),
  constraint venue_commands_command_check CHECK ((command = ANY (ARRAY['NEW_ORDER'::text, 'REPLACE'::text, 'STATUS_REQUEST'::text, 'CANCEL'::text, 'ENDED'::text]))),
  constraint venue_commands_plan_check CHECK (((command = ANY (ARRAY['CANCEL'::text, 'ENDED'::text])) OR ((send_by IS NOT NULL) AND (stored_in IS NOT NULL))))
);
CREATE INDEX venue_commands_hand_over ON public.venue_commands USING btree (lane, hand_over_at) WHERE (hand_over_at IS NOT NULL);
CREATE INDEX venue_commands_publish ON public.venue_commands USING btree (lane, publish_at) WHERE (publish_at IS NOT NULL);
comment on table venue_commands is 'The outbox: commands that wait for their publication, their answer or the workflow of their order';
comment on column venue_commands.command is 'ENDED is never published: the order has ended without its workflow, which is still to be told';
comment on column venue_commands.stored_in is 'Names the running database. Another one may have forgotten a claim';
comment on column venue_commands.publish_at is 'When it can be claimed. Null once it is published, or will never be claimed again';
comment on column venue_commands.claims is 'The number of tries that may have reached Kafka. Each is committed before it begins';
comment on column venue_commands.published_at is 'When Kafka had the command. Null if a workflow has published it';
comment on column venue_commands.hand_over_at is 'When the workflow of the order is told, or told again';
comment on column venue_commands.is_topic_down is 'True if no partition of its topic worked when it last failed';
comment on column venue_commands.answer_by is 'When the answer of the venue is overdue. Null until Kafka has the command';

create table venue_positions (
  account_id text not null,
  symbol text not null,
  venue text not null,
  quantity numeric not null,
  constraint venue_positions_pkey PRIMARY KEY (account_id, symbol, venue),
  constraint venue_positions_venue_check CHECK ((venue <> 'main'::text))
);
comment on table venue_positions is 'The part of a position at each further venue; main holds the rest. Changed under the lock of the position';

create table venue_sources (
  source text not null,
  venue text not null,
  constraint venue_sources_pkey PRIMARY KEY (source)
);
comment on table venue_sources is 'The venue on whose topic a source first reported. A source without a row counts as one of main';

create table venues (
  name text not null,
  state text not null default 'ACTIVE'::text,
  state_reason text,
  takes_stop_orders boolean not null default false,
  is_up boolean,
  checked_at timestamp with time zone,
  note text,
  constraint venues_pkey PRIMARY KEY (name),
  constraint venues_state_check CHECK ((state = ANY (ARRAY['ACTIVE'::text, 'REDUCE_ONLY'::text, 'HALTED'::text])))
);
comment on table venues is 'main, and the venues that VENUES named at the last bootstrap';
comment on column venues.is_up is 'The result of the health checks at checked_at. Read it with venue_health';

create table waiting_executions (
  source text not null,
  event_type text not null,
  execution_id text not null,
  content_hash bytea not null,
  account_id text not null,
  client_order_id text not null,
  execution text not null,
  id bigint not null generated always as identity,
  noticed_at timestamp with time zone not null default now(),
  constraint waiting_executions_pkey PRIMARY KEY (id),
  constraint waiting_executions_unique UNIQUE (source, event_type, execution_id, content_hash)
);
CREATE INDEX waiting_executions_order_idx ON public.waiting_executions USING btree (account_id, client_order_id);
comment on table waiting_executions is 'Executions that a workflow has got and has not booked within seconds. The order may be unknown';
comment on column waiting_executions.execution is 'JSON. It is text, so that an execution that PostgreSQL refuses to book can be stored';

create table write_off_checks (
  id bigint not null generated always as identity,
  account_id text not null,
  since timestamp with time zone,
  check_at timestamp with time zone not null default now(),
  tries integer not null default 0,
  is_checked boolean not null default false,
  waits_for text,
  constraint write_off_checks_pkey PRIMARY KEY (id)
);
CREATE INDEX write_off_checks_account ON public.write_off_checks USING btree (account_id);
CREATE INDEX write_off_checks_due ON public.write_off_checks USING btree (check_at);
comment on table write_off_checks is 'Accounts whose write-offs may have changed. Triggers append, and a check deletes the rows that it has seen';
comment on column write_off_checks.since is 'The time of the change. Null once the whole history has to be read';
comment on column write_off_checks.is_checked is 'True if nothing has changed, but the last check has waited or has used a present price';

create view current_movements as
 SELECT id,
    source,
    account_id,
    kind,
    movement_id,
    revision,
    adoption,
    currency,
    amount,
    execution_id,
    symbol,
    occurred_at,
    booked_at
   FROM movements m
  WHERE (NOT (EXISTS ( SELECT
           FROM movements later
          WHERE (((later.account_id = m.account_id) AND (later.source = m.source) AND (later.kind = m.kind) AND (later.movement_id = m.movement_id)) AND (ROW(later.revision, later.adoption) > ROW(m.revision, m.adoption))))));
