truncate orders, commands, reports, outgoing, progress;

insert into orders (id, account_id, client_order_id, symbol, side, is_open) overriding system value values
('7GT7WP6YSZOYNNK5O1EU', 'acme', 'unpublished', 'EURUSD', 'buy', true),
('C6YO9KCDK9CBXG57H3P9', 'acme', 'being-cancelled', 'EURUSD', 'buy', true),
('KOK2B80NKZJBU9F5WWAM', 'acme', 'filled', 'EURUSD', 'buy', true),
('OZJU5WFYRDH2F5DQF129', 'acme', 'unanswered', 'EURUSD', 'buy', true),
('RHBL9XK5SBS2P42FYBQV', 'acme', 'partly-filled', 'EURUSD', 'buy', true),
('WEUAXX4TO9XUZT49VK92', 'acme', 'resting', 'EURUSD', 'buy', true);

insert into commands (id, number, order_id, command, attempt, content, is_answered, received_at) overriding system value values
('7GT7WP6YSZOYNNK5O1EU', 7, '7GT7WP6YSZOYNNK5O1EU', 'NEW_ORDER', 1, '{"command":"NEW_ORDER","attempt":1,"sendBy":"2100-01-01T00:00:00Z","accountId":"acme","clientOrderId":"unpublished","symbol":"EURUSD","side":"buy","quantity":"10","type":"limit","limitPrice":"1.08","timeInForce":"day","sentAt":"2026-12-25T03:40:49.040Z"}', false, '2026-12-25 03:40:49.183327+00'),
('C6YO9KCDK9CBXG57H3P9', 2, 'C6YO9KCDK9CBXG57H3P9', 'NEW_ORDER', 1, '{"command":"NEW_ORDER","attempt":1,"sendBy":"2100-01-01T00:00:00Z","accountId":"acme","clientOrderId":"being-cancelled","symbol":"EURUSD","side":"buy","quantity":"10","type":"limit","limitPrice":"1.08","timeInForce":"day","sentAt":"2026-12-25T03:40:49.041Z"}', false, '2026-12-25 03:40:49.171987+00'),
('KOK2B80NKZJBU9F5WWAM', 1, 'KOK2B80NKZJBU9F5WWAM', 'NEW_ORDER', 1, '{"command":"NEW_ORDER","attempt":1,"sendBy":"2100-01-01T00:00:00Z","accountId":"acme","clientOrderId":"filled","symbol":"EURUSD","side":"buy","quantity":"10","type":"limit","limitPrice":"1.08","timeInForce":"day","sentAt":"2026-12-25T03:40:49.039Z"}', false, '2026-12-25 03:40:49.130601+00'),
('MZ0AJW96SXITEHGVZRI0', 3, 'C6YO9KCDK9CBXG57H3P9', 'CANCEL', 1, '{"command":"CANCEL","attempt":1,"sendBy":"2100-01-01T00:00:00Z","accountId":"acme","clientOrderId":"being-cancelled","symbol":"EURUSD","side":"buy","quantity":"10","type":"limit","limitPrice":"1.08","timeInForce":"day","sentAt":"2026-12-25T03:40:49.041Z"}', false, '2026-12-25 03:40:49.171987+00'),
('OZJU5WFYRDH2F5DQF129', 6, 'OZJU5WFYRDH2F5DQF129', 'NEW_ORDER', 1, '{"command":"NEW_ORDER","attempt":1,"sendBy":"2100-01-01T00:00:00Z","accountId":"acme","clientOrderId":"unanswered","symbol":"EURUSD","side":"buy","quantity":"10","type":"limit","limitPrice":"1.08","timeInForce":"day","sentAt":"2026-12-25T03:40:49.040Z"}', false, '2026-12-25 03:40:49.183327+00'),
('RHBL9XK5SBS2P42FYBQV', 5, 'RHBL9XK5SBS2P42FYBQV', 'NEW_ORDER', 1, '{"command":"NEW_ORDER","attempt":1,"sendBy":"2100-01-01T00:00:00Z","accountId":"acme","clientOrderId":"partly-filled","symbol":"EURUSD","side":"buy","quantity":"10","type":"limit","limitPrice":"1.08","timeInForce":"day","sentAt":"2026-12-25T03:40:49.040Z"}', false, '2026-12-25 03:40:49.183327+00'),
('WEUAXX4TO9XUZT49VK92', 4, 'WEUAXX4TO9XUZT49VK92', 'NEW_ORDER', 1, '{"command":"NEW_ORDER","attempt":1,"sendBy":"2100-01-01T00:00:00Z","accountId":"acme","clientOrderId":"resting","symbol":"EURUSD","side":"buy","quantity":"10","type":"limit","limitPrice":"1.08","timeInForce":"day","sentAt":"2026-12-25T03:40:49.040Z"}', false, '2026-12-25 03:40:49.183327+00');

insert into reports (number, order_id, digest, event, raw, fault, received_at, unclaimed) overriding system value values
(1, 'KOK2B80NKZJBU9F5WWAM', 'McttwGS06bd64KGOZpJYdHljaFS9T7TUpRdzmFcehSY', '{"source":"ACME","type":"NEW","executionId":"acme:filled:NEW","accountId":"acme","clientOrderId":"filled","symbol":"EURUSD","side":"buy","executedAt":"2026-12-25T03:40:49.137Z","venueOrderId":"V-filled"}', 'accepted', null, '2026-12-25 03:40:49.154137+00', null),
(2, 'KOK2B80NKZJBU9F5WWAM', 'ckH9Fqbj3OumuC11z2o8gu2DLGG1-i_-fkIrykmUVxo', '{"source":"ACME","type":"FILL","executionId":"F-filled","accountId":"acme","clientOrderId":"filled","symbol":"EURUSD","side":"buy","quantity":"10","price":"1.08","executedAt":"2026-12-25T03:40:49.158Z"}', null, null, '2026-12-25 03:40:49.161301+00', null),
(3, 'C6YO9KCDK9CBXG57H3P9', 'eK_DwmgGaBMG9kp8dYIVrsm0-gfqRZWxBXYoVBdXHfI', '{"source":"ACME","type":"NEW","executionId":"acme:being-cancelled:NEW","accountId":"acme","clientOrderId":"being-cancelled","symbol":"EURUSD","side":"buy","executedAt":"2026-12-25T03:40:49.173Z","venueOrderId":"V-being-cancelled"}', 'accepted', null, '2026-12-25 03:40:49.177752+00', null),
(4, 'WEUAXX4TO9XUZT49VK92', '0YcrYyN6vq7W3UX8KQBcu15t7CS2NRERwqhAw8rxUz4', '{"source":"ACME","type":"NEW","executionId":"acme:resting:NEW","accountId":"acme","clientOrderId":"resting","symbol":"EURUSD","side":"buy","executedAt":"2026-12-25T03:40:49.184Z","venueOrderId":"V-resting"}', 'accepted', null, '2026-12-25 03:40:49.187332+00', null),
(5, 'RHBL9XK5SBS2P42FYBQV', 'Gqow1NfCtl8mh2LzCAfIqvaAbjWB1o4kdnStkblrUfA', '{"source":"ACME","type":"NEW","executionId":"acme:partly-filled:NEW","accountId":"acme","clientOrderId":"partly-filled","symbol":"EURUSD","side":"buy","executedAt":"2026-12-25T03:40:49.184Z","venueOrderId":"V-partly-filled"}', 'accepted', null, '2026-12-25 03:40:49.187332+00', null),
(6, '7GT7WP6YSZOYNNK5O1EU', 'dIhSikTkC7BZFyBWzn39e68eUp5VGBeU9zjkKrIz590', '{"source":"ACME","type":"NEW","executionId":"acme:unpublished:NEW","accountId":"acme","clientOrderId":"unpublished","symbol":"EURUSD","side":"buy","executedAt":"2026-12-25T03:40:49.184Z","venueOrderId":"V-unpublished"}', 'accepted', null, '2026-12-25 03:40:49.187332+00', null),
(7, 'RHBL9XK5SBS2P42FYBQV', 'cGQzHVQMhRfJTBTesN-l64GcsMrNt60sKc6sgb9xEto', '{"source":"ACME","type":"FILL","executionId":"F-partly-filled","accountId":"acme","clientOrderId":"partly-filled","symbol":"EURUSD","side":"buy","quantity":"4","price":"1.08","executedAt":"2026-12-25T03:40:49.188Z"}', null, null, '2026-12-25 03:40:49.190887+00', null),
(8, '7GT7WP6YSZOYNNK5O1EU', '46YR4XAsn5Lz2vwZ2IWCoMJ0v_4RG1tGneN_dK2pqLU', '{"source":"ACME","type":"FILL","executionId":"F-unpublished","accountId":"acme","clientOrderId":"unpublished","symbol":"EURUSD","side":"buy","quantity":"10","price":"1.08","executedAt":"2026-12-25T03:40:49.793Z"}', null, null, '2026-12-25 03:40:49.799647+00', null),
(10, 'WEUAXX4TO9XUZT49VK92', null, null, '{"id":"WEUAXX4TO9XUZT49VK92","type":"FILL","executionId":"F-resting","quantity":"many","price":"1.08"}', 'quantity must be a decimal string such as "1.5": up to 20 digits before the point and 18 after it, no exponent, no leading zeros', '2026-12-25 03:40:49.799647+00', null);

insert into outgoing (number, event, queued_at) overriding system value values
(8, '{"source":"ACME","type":"FILL","executionId":"F-unpublished","accountId":"acme","clientOrderId":"unpublished","symbol":"EURUSD","side":"buy","quantity":"10","price":"1.08","executedAt":"2026-12-25T03:40:49.793Z"}', '2026-12-25 03:40:49.799647+00');

insert into progress (only_row, began_at, position) overriding system value values
(true, '2026-12-25 03:40:48.691185+00', '10');
insert into reports (number, order_id, digest, event, raw, fault, received_at, unclaimed) overriding system value values
(9, null, null, null, '{"id":"foreign","type":"FILL","executionId":"F-foreign","quantity":"1","price":"1.08"}', 'no command has the id "foreign"', '2026-12-25 03:40:49.799647+00', '{"id":"foreign","type":"FILL","executionId":"F-foreign","quantity":"1","price":"1.08","executedAt":"2026-12-25T03:40:49.793Z"}');

select setval(pg_get_serial_sequence('commands', 'number'), max(number)) from commands;
select setval(pg_get_serial_sequence('reports', 'number'), max(number)) from reports;
select setval(pg_get_serial_sequence('outgoing', 'number'), max(number)) from outgoing;
