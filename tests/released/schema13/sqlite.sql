PRAGMA journal_mode = WAL;
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE postrider_schema (
  number INTEGER NOT NULL PRIMARY KEY,
  name TEXT NOT NULL,
  applied_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z')
) STRICT;
INSERT INTO postrider_schema VALUES(1,'create_outbox','2026-12-26T21:04:04.254000Z');
INSERT INTO postrider_schema VALUES(2,'create_outbox_keys','2026-12-26T21:04:04.269000Z');
INSERT INTO postrider_schema VALUES(3,'create_inbox','2026-12-26T21:04:04.277000Z');
INSERT INTO postrider_schema VALUES(4,'create_jobs','2026-12-26T21:04:04.313000Z');
INSERT INTO postrider_schema VALUES(5,'create_schedules','2026-12-26T21:04:04.321000Z');
INSERT INTO postrider_schema VALUES(6,'create_inbox_messages','2026-12-26T21:04:04.329000Z');
INSERT INTO postrider_schema VALUES(7,'create_sagas','2026-12-26T21:04:04.338000Z');
INSERT INTO postrider_schema VALUES(8,'update_insert_trigger','2026-12-26T21:04:04.348000Z');
INSERT INTO postrider_schema VALUES(9,'create_excerpts','2026-12-26T21:04:04.355000Z');
INSERT INTO postrider_schema VALUES(10,'create_route_health','2026-12-26T21:04:04.362000Z');
INSERT INTO postrider_schema VALUES(11,'create_adoptions','2026-12-26T21:04:04.371000Z');
INSERT INTO postrider_schema VALUES(12,'create_replays','2026-12-26T21:04:04.378000Z');
INSERT INTO postrider_schema VALUES(13,'speed_up_writing','2026-12-26T21:04:04.386000Z');
CREATE TABLE outbox_events (
  seq INTEGER PRIMARY KEY AUTOINCREMENT
    CONSTRAINT seq_is_positive CHECK (seq > 0),
  id TEXT NOT NULL UNIQUE DEFAULT (
      printf('%s-%s-7%s-%s%s-%s',
        substr(printf('%012x', CAST(strftime('%s', 'now') AS INTEGER) * 1000
          + CAST(substr(strftime('%f', 'now'), 4) AS INTEGER)), 1, 8),
        substr(printf('%012x', CAST(strftime('%s', 'now') AS INTEGER) * 1000
          + CAST(substr(strftime('%f', 'now'), 4) AS INTEGER)), 9, 4),
        substr(lower(hex(randomblob(2))), 1, 3),
        substr('89ab', 1 + (random() & 3), 1),
        substr(lower(hex(randomblob(2))), 1, 3),
        lower(hex(randomblob(6)))))
    CONSTRAINT id_is_a_lower_case_uuid CHECK (
      id GLOB '????????-????-????-????-????????????'
      AND replace(id, '-', '') NOT GLOB '*[^0-9a-f]*'
      AND length(replace(id, '-', '')) = 32),
  aggregate_type TEXT
    CONSTRAINT aggregate_type_has_1_to_255_bytes CHECK (
      length(CAST(aggregate_type AS BLOB)) BETWEEN 1 AND 255)
    CONSTRAINT aggregate_type_has_no_control_characters CHECK (
      aggregate_type NOT GLOB '*[' || char(1, 45, 31, 127) || ']*'
      AND instr(aggregate_type, char(0)) = 0),
  aggregate_id TEXT
    CONSTRAINT aggregate_id_has_1_to_255_bytes CHECK (
      length(CAST(aggregate_id AS BLOB)) BETWEEN 1 AND 255)
    CONSTRAINT aggregate_id_has_no_control_characters CHECK (
      aggregate_id NOT GLOB '*[' || char(1, 45, 31, 127) || ']*'
      AND instr(aggregate_id, char(0)) = 0),
  aggregate_version INTEGER
    CONSTRAINT aggregate_version_needs_an_aggregate CHECK (
      aggregate_version IS NULL OR aggregate_type IS NOT NULL),
  type TEXT NOT NULL
    CONSTRAINT type_has_1_to_255_bytes CHECK (length(CAST(type AS BLOB)) BETWEEN 1 AND 255)
    CONSTRAINT type_has_no_control_characters CHECK (
      type NOT GLOB '*[' || char(1, 45, 31, 127) || ']*'
      AND instr(type, char(0)) = 0),
  content_type TEXT NOT NULL DEFAULT 'application/json'
    CONSTRAINT content_type_has_1_to_255_bytes CHECK (
      length(CAST(content_type AS BLOB)) BETWEEN 1 AND 255)
    CONSTRAINT content_type_has_no_control_characters CHECK (
      content_type NOT GLOB '*[' || char(1, 45, 31, 127) || ']*'
      AND instr(content_type, char(0)) = 0),
  available_at TEXT
    CONSTRAINT available_at_is_a_time CHECK (
      available_at IS NULL OR julianday(available_at) IS NOT NULL),
  created_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z')
    CONSTRAINT created_at_is_utc_with_microseconds CHECK (
      created_at GLOB '[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9]:[0-9][0-9]:[0-9][0-9].[0-9][0-9][0-9][0-9][0-9][0-9]Z'),
  routed_at TEXT
    CONSTRAINT routed_at_is_utc_with_microseconds CHECK (
      routed_at IS NULL
      OR routed_at GLOB '[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9]:[0-9][0-9]:[0-9][0-9].[0-9][0-9][0-9][0-9][0-9][0-9]Z'),
  headers TEXT
    CONSTRAINT headers_are_a_json_object CHECK (
      headers IS NULL
      OR CASE WHEN json_valid(headers) THEN json_type(headers) = 'object' ELSE 0 END),
  payload ANY
    CONSTRAINT payload_is_text_or_blob CHECK (typeof(payload) IN ('null', 'text', 'blob'))
    CONSTRAINT payload_has_at_most_64_mib CHECK (
      payload IS NULL OR length(CAST(payload AS BLOB)) <= 67108864),
  payload_bytes BLOB
    CONSTRAINT payload_bytes_has_at_most_64_mib CHECK (
      payload_bytes IS NULL OR length(payload_bytes) <= 67108864),
  CONSTRAINT aggregate_has_type_and_id_or_neither CHECK (
    (aggregate_type IS NULL) = (aggregate_id IS NULL)),
  CONSTRAINT payload_stands_in_one_column CHECK (
    payload IS NULL OR payload_bytes IS NULL)
) STRICT;
INSERT INTO outbox_events VALUES(2,'01900000-0000-7000-8000-000000000001','order','1',NULL,'order.placed','application/json',NULL,'2026-12-26T21:04:04.999000Z','2026-12-26T21:04:05.573000Z','{"trace":"a b"}','{"customer":"Zoë 東京","total":12345678901234567890}',NULL);
INSERT INTO outbox_events VALUES(3,'01900000-0000-7000-8000-000000000002','order','2',NULL,'order.placed','application/xml',NULL,'2026-12-26T21:04:05.105000Z','2026-12-26T21:04:05.573000Z',NULL,'<order/>',NULL);
INSERT INTO outbox_events VALUES(4,'01900000-0000-7000-8000-000000000003','order','3',NULL,'order.placed','application/octet-stream',NULL,'2026-12-26T21:04:05.270000Z','2026-12-26T21:04:05.573000Z',NULL,NULL,X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff');
INSERT INTO outbox_events VALUES(5,'01a2b42a-fb11-70ec-89de-39b714b47da4',NULL,NULL,NULL,'unknown','application/json',NULL,'2026-12-26T21:04:05.394000Z',NULL,NULL,'',NULL);
INSERT INTO outbox_events VALUES(6,'01a2b42a-fd0c-7368-ae9f-b58024ae286d',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-26T21:04:05.901000Z','2026-12-26T21:04:05.900000Z',NULL,'"done"',NULL);
INSERT INTO outbox_events VALUES(7,'01a2b42a-feef-7271-80f4-71f23e981071',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-26T21:04:06.384000Z','2026-12-26T21:04:06.383000Z',NULL,'"crashed"',NULL);
INSERT INTO outbox_events VALUES(8,'01a2b42b-0095-762f-851e-55ea7f39d793',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-26T21:04:06.806000Z','2026-12-26T21:04:06.804000Z',NULL,'"failing"',NULL);
INSERT INTO outbox_events VALUES(9,'01a2b42b-014e-70ab-a268-2f94e62f9600',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-26T21:04:06.995000Z','2026-12-26T21:04:06.990000Z',NULL,'"failing"',NULL);
INSERT INTO outbox_events VALUES(10,'01a2b42b-03cc-728b-8e4e-d856b2cec9f5',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-26T21:04:07.628000Z','2026-12-26T21:04:07.628000Z',NULL,'"cancelled"',NULL);
INSERT INTO outbox_events VALUES(11,'01a2b42b-0503-71cc-af9a-ecf09d9abfc4',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-26T21:04:07.940000Z','2026-12-26T21:04:07.939000Z',NULL,'"waiting"',NULL);
INSERT INTO outbox_events VALUES(12,'01a2b42b-064c-7034-8316-70555f3e26cf',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:08.268000Z','2026-12-26T21:04:08.511000Z',NULL,'{"trip": "needs_decision"}',NULL);
INSERT INTO outbox_events VALUES(13,'01a2b42b-0731-74ec-a8ae-5309693c642a',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:08.497000Z','2026-12-26T21:04:08.755000Z','{"saga-command-id":"fb3b40da-cd3b-8c3d-916e-1619d7cb4682","saga-id":"01a2b42b-072f-758a-9543-88da7e2dd71a","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"needs_decision"}',NULL);
INSERT INTO outbox_events VALUES(14,'01a2b42b-0731-74ed-b048-ae972401f42c',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:08.495000Z','2026-12-26T21:04:08.497000Z','2026-12-26T21:04:08.755000Z','{"saga-id":"01a2b42b-072f-758a-9543-88da7e2dd71a","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(15,'01a2b42b-097d-72dd-a7b3-a33d84f548a5',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:09.086000Z','2026-12-26T21:04:09.323000Z','{"saga-answer":"ok","saga-command-id":"fb3b40da-cd3b-8c3d-916e-1619d7cb4682","saga-id":"01a2b42b-072f-758a-9543-88da7e2dd71a"}','{}',NULL);
INSERT INTO outbox_events VALUES(16,'01a2b42b-0a66-70cb-b359-a3a58cda3d58',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-26T21:04:09.319000Z','2026-12-26T21:04:09.571000Z','{"saga-command-id":"c0b3d6fd-4300-8dea-9939-9b070f212f28","saga-id":"01a2b42b-072f-758a-9543-88da7e2dd71a","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"needs_decision","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(17,'01a2b42b-0a66-70cc-99c7-21033a11cdaa',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T21:04:12.316000Z','2026-12-26T21:04:09.319000Z','2026-12-26T21:04:09.571000Z','{"saga-id":"01a2b42b-072f-758a-9543-88da7e2dd71a","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(18,'01a2b42b-0c10-74e2-b1a6-5ab662ad915d',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:09.744000Z','2026-12-26T21:04:09.999000Z',NULL,'{"trip": "running"}',NULL);
INSERT INTO outbox_events VALUES(19,'01a2b42b-0d04-76b7-995d-b18304233e34',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:09.989000Z','2026-12-26T21:04:10.276000Z','{"saga-command-id":"bebe77f2-9706-8769-b33b-d073f5e69312","saga-id":"01a2b42b-0cfe-73b7-bd43-163c3eef0d0a","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"running"}',NULL);
INSERT INTO outbox_events VALUES(20,'01a2b42b-0d04-76b8-aa0e-d934c092623d',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:09.982000Z','2026-12-26T21:04:09.989000Z','2026-12-26T21:04:10.276000Z','{"saga-id":"01a2b42b-0cfe-73b7-bd43-163c3eef0d0a","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(21,'01a2b42b-0f54-7364-8fec-e4c98a1e1dea',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:10.580000Z','2026-12-26T21:04:10.819000Z',NULL,'{"trip": "waiting"}',NULL);
INSERT INTO outbox_events VALUES(22,'01a2b42b-1040-7437-80c4-92942fea0cda',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:10.817000Z','2026-12-26T21:04:11.111000Z','{"saga-command-id":"91d02402-8e36-8c5d-a942-e7b535184c9a","saga-id":"01a2b42b-1032-73f1-9eb4-136762dc32ba","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"waiting"}',NULL);
INSERT INTO outbox_events VALUES(23,'01a2b42b-1040-7438-873f-65fd3716b966',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:10.815000Z','2026-12-26T21:04:10.817000Z','2026-12-26T21:04:11.111000Z','{"saga-id":"01a2b42b-1032-73f1-9eb4-136762dc32ba","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(24,'01a2b42b-12c2-73d1-9280-0fa80924296c',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:11.459000Z','2026-12-26T21:04:11.771000Z','{"saga-answer":"ok","saga-command-id":"91d02402-8e36-8c5d-a942-e7b535184c9a","saga-id":"01a2b42b-1032-73f1-9eb4-136762dc32ba"}','{}',NULL);
INSERT INTO outbox_events VALUES(25,'01a2b42b-13f0-7216-95f5-33bd65c0ee05',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-26T21:04:11.761000Z','2026-12-26T21:04:12.039000Z','{"saga-command-id":"8997d591-6ccf-8fcc-84f5-1cfedc5f91e7","saga-id":"01a2b42b-1032-73f1-9eb4-136762dc32ba","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"waiting","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(26,'01a2b42b-13f0-7217-b8e9-3005873ede51',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T21:04:14.754000Z','2026-12-26T21:04:11.761000Z','2026-12-26T21:04:12.039000Z','{"saga-id":"01a2b42b-1032-73f1-9eb4-136762dc32ba","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(27,'01a2b42b-15d4-7126-afff-5d4e9854d261',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:12.245000Z','2026-12-26T21:04:12.481000Z','{"saga-answer":"ok","saga-command-id":"8997d591-6ccf-8fcc-84f5-1cfedc5f91e7","saga-id":"01a2b42b-1032-73f1-9eb4-136762dc32ba"}','{}',NULL);
INSERT INTO outbox_events VALUES(28,'01a2b42b-16b0-75a6-89bd-e2b62106aad4',NULL,NULL,NULL,'saga.trip.timer','application/json',NULL,'2026-12-26T21:04:12.465000Z','2026-12-26T21:04:12.762000Z','{"saga-id":"01a2b42b-072f-758a-9543-88da7e2dd71a","saga-timer-generation":"2","saga-timer-requeued":"true"}','{}',NULL);
INSERT INTO outbox_events VALUES(29,'01a2b42b-17ce-7084-98b6-41616f46c269',NULL,NULL,NULL,'saga.trip.stuck','application/json',NULL,'2026-12-26T21:04:12.750000Z','2026-12-26T21:04:13.443000Z','{"saga-code":"pivot_unknown","saga-id":"01a2b42b-072f-758a-9543-88da7e2dd71a"}','{}',NULL);
INSERT INTO outbox_events VALUES(30,'01a2b42b-18ca-75f8-bb50-be923d7af840',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:13.015000Z','2026-12-26T21:04:13.443000Z',NULL,'{"trip": "completed"}',NULL);
INSERT INTO outbox_events VALUES(31,'01a2b42b-1a76-72ae-bde8-091bf59261ae',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:13.430000Z','2026-12-26T21:04:13.758000Z','{"saga-command-id":"1d35949c-05c0-8b7e-9fa5-5f158bdd5235","saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"completed"}',NULL);
INSERT INTO outbox_events VALUES(32,'01a2b42b-1a76-72af-8428-35934c40ec87',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:13.428000Z','2026-12-26T21:04:13.430000Z','2026-12-26T21:04:13.758000Z','{"saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(33,'01a2b42b-1cff-7440-9f4e-7757956f843a',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:14.082000Z','2026-12-26T21:04:14.261000Z','{"saga-answer":"ok","saga-command-id":"1d35949c-05c0-8b7e-9fa5-5f158bdd5235","saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875"}','{}',NULL);
INSERT INTO outbox_events VALUES(34,'01a2b42b-1dac-709c-8ac7-267d70fabcd0',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-26T21:04:14.252000Z','2026-12-26T21:04:14.519000Z','{"saga-command-id":"f460da20-6c62-8cbe-9053-a036168c698a","saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"completed","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(35,'01a2b42b-1dac-709d-b07c-2ef7d548d3c8',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T21:04:17.251000Z','2026-12-26T21:04:14.252000Z','2026-12-26T21:04:14.519000Z','{"saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(36,'01a2b42b-1f3a-75f8-9788-b365d618fe6a',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:14.655000Z','2026-12-26T21:04:14.995000Z','{"saga-answer":"ok","saga-command-id":"f460da20-6c62-8cbe-9053-a036168c698a","saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875"}','{}',NULL);
INSERT INTO outbox_events VALUES(37,'01a2b42b-219b-7583-9142-ecf16f485597',NULL,NULL,NULL,'saga.trip.timer','application/json',NULL,'2026-12-26T21:04:15.259000Z','2026-12-26T21:04:15.522000Z','{"saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(38,'01a2b42b-2205-70bc-b980-0df038baeb2c',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:15.365000Z','2026-12-26T21:04:15.522000Z',NULL,'{"trip": "compensating"}',NULL);
INSERT INTO outbox_events VALUES(39,'01a2b42b-2291-7217-886e-b14353fbdf87',NULL,NULL,NULL,'saga.trip.completed','application/json',NULL,'2026-12-26T21:04:15.505000Z','2026-12-26T21:04:15.693000Z','{"saga-id":"01a2b42b-1a74-71bc-828c-25a6c2001875"}','{"trip":"completed","hotel_reply":{},"card_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(40,'01a2b42b-229c-72b0-82dc-91e0f1771f98',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:15.516000Z','2026-12-26T21:04:15.693000Z','{"saga-command-id":"4bff46a7-0ddd-80bd-a8c8-b7a811cfcb4e","saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensating"}',NULL);
INSERT INTO outbox_events VALUES(41,'01a2b42b-229c-72b1-9a70-7f45f7216ff0',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:15.515000Z','2026-12-26T21:04:15.516000Z','2026-12-26T21:04:15.693000Z','{"saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(42,'01a2b42b-2424-7476-810a-40166940150e',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:15.909000Z','2026-12-26T21:04:16.075000Z','{"saga-answer":"ok","saga-command-id":"4bff46a7-0ddd-80bd-a8c8-b7a811cfcb4e","saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf"}','{}',NULL);
INSERT INTO outbox_events VALUES(43,'01a2b42b-24be-760e-bce4-29742380c88b',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-26T21:04:16.066000Z','2026-12-26T21:04:16.276000Z','{"saga-command-id":"d6eed07f-cb0a-8c90-8552-7775aaef086b","saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"compensating","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(44,'01a2b42b-24be-760f-9ab9-26cb93de9f2b',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T21:04:19.061000Z','2026-12-26T21:04:16.066000Z','2026-12-26T21:04:16.276000Z','{"saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(45,'01a2b42b-261d-7353-b057-3fd35e4af832',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:16.413000Z','2026-12-26T21:04:16.607000Z','{"saga-answer":"refused","saga-command-id":"d6eed07f-cb0a-8c90-8552-7775aaef086b","saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf"}','{}',NULL);
INSERT INTO outbox_events VALUES(46,'01a2b42b-26d6-77b0-b6cb-88e14e9bf248',NULL,NULL,NULL,'hotel.cancel','application/json',NULL,'2026-12-26T21:04:16.598000Z','2026-12-26T21:04:16.796000Z','{"saga-command-id":"7d382421-b5f4-847b-8f06-05750ffc491b","saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensating","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(47,'01a2b42b-26d6-77b1-870a-483d80a9ac30',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:16.596000Z','2026-12-26T21:04:16.598000Z','2026-12-26T21:04:16.796000Z','{"saga-id":"01a2b42b-229b-725a-8530-60fa5e260dcf","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(48,'01a2b42b-2821-7121-ae2b-a4139f6f18d7',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:16.930000Z','2026-12-26T21:04:17.111000Z',NULL,'{"trip": "compensated"}',NULL);
INSERT INTO outbox_events VALUES(49,'01a2b42b-28c9-7256-987e-bd1749ce048e',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:17.097000Z','2026-12-26T21:04:17.315000Z','{"saga-command-id":"ff8a3148-4ed7-89da-ace0-39180472f3a9","saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensated"}',NULL);
INSERT INTO outbox_events VALUES(50,'01a2b42b-28c9-7257-b0f5-cabb30c73b1f',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:17.095000Z','2026-12-26T21:04:17.097000Z','2026-12-26T21:04:17.315000Z','{"saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(51,'01a2b42b-2a81-7727-a38c-359c9286969b',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:17.538000Z','2026-12-26T21:04:17.695000Z','{"saga-answer":"ok","saga-command-id":"ff8a3148-4ed7-89da-ace0-39180472f3a9","saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee"}','{}',NULL);
INSERT INTO outbox_events VALUES(52,'01a2b42b-2b11-706a-a383-8a556f55a4be',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-26T21:04:17.681000Z','2026-12-26T21:04:17.873000Z','{"saga-command-id":"d058f4fb-9add-8549-817c-34249976e246","saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"compensated","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(53,'01a2b42b-2b11-706b-95d1-71a5e7c6fe2e',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T21:04:20.680000Z','2026-12-26T21:04:17.682000Z','2026-12-26T21:04:17.873000Z','{"saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(54,'01a2b42b-2c52-714b-af11-3fddc5df8172',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:18.003000Z','2026-12-26T21:04:18.179000Z','{"saga-answer":"refused","saga-command-id":"d058f4fb-9add-8549-817c-34249976e246","saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee"}','{}',NULL);
INSERT INTO outbox_events VALUES(55,'01a2b42b-2cfd-720b-a2b0-63b67e983bf4',NULL,NULL,NULL,'hotel.cancel','application/json',NULL,'2026-12-26T21:04:18.173000Z','2026-12-26T21:04:18.350000Z','{"saga-command-id":"9ef0999f-f857-89e4-9fea-76078bd6ff89","saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensated","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(56,'01a2b42b-2cfd-720c-a8e3-1fb1b09bd2a9',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:18.172000Z','2026-12-26T21:04:18.173000Z','2026-12-26T21:04:18.350000Z','{"saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(57,'01a2b42b-2e43-7581-b09e-9700f98d3e45',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:18.500000Z','2026-12-26T21:04:18.659000Z','{"saga-answer":"ok","saga-command-id":"9ef0999f-f857-89e4-9fea-76078bd6ff89","saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee"}','{}',NULL);
INSERT INTO outbox_events VALUES(58,'01a2b42b-2ed4-70df-ad0d-70c658c2eb4c',NULL,NULL,NULL,'saga.trip.compensated','application/json',NULL,'2026-12-26T21:04:18.645000Z','2026-12-26T21:04:18.839000Z','{"saga-code":"refused","saga-id":"01a2b42b-28c7-75a6-b933-bdaf410168ee"}','{"trip":"compensated","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(59,'01a2b42b-301e-70af-9406-5282ab484716',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:18.977000Z','2026-12-26T21:04:19.147000Z',NULL,'{"trip": "undo_failed"}',NULL);
INSERT INTO outbox_events VALUES(60,'01a2b42b-30c0-71f1-89ad-a3c4fdac5fed',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:19.136000Z','2026-12-26T21:04:19.318000Z','{"saga-command-id":"db0bf272-7bdb-849b-91ac-39455edb3937","saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"undo_failed"}',NULL);
INSERT INTO outbox_events VALUES(61,'01a2b42b-30c0-71f2-a028-178ee1160f4e',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:19.135000Z','2026-12-26T21:04:19.137000Z','2026-12-26T21:04:19.318000Z','{"saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(62,'01a2b42b-3244-708f-b108-a5be6aa6f837',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:19.524000Z','2026-12-26T21:04:19.675000Z','{"saga-answer":"ok","saga-command-id":"db0bf272-7bdb-849b-91ac-39455edb3937","saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32"}','{}',NULL);
INSERT INTO outbox_events VALUES(63,'01a2b42b-32d2-77b6-a65f-e844e4266e2e',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-26T21:04:19.666000Z','2026-12-26T21:04:19.859000Z','{"saga-command-id":"bf45850d-6da3-88d5-b6d6-c0601f249e54","saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"undo_failed","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(64,'01a2b42b-32d2-77b7-bf3a-fe8f9e7f383e',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T21:04:22.665000Z','2026-12-26T21:04:19.666000Z','2026-12-26T21:04:19.859000Z','{"saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(65,'01a2b42b-3416-76f1-bb80-e708fe580e68',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:19.995000Z','2026-12-26T21:04:20.160000Z','{"saga-answer":"refused","saga-command-id":"bf45850d-6da3-88d5-b6d6-c0601f249e54","saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32"}','{}',NULL);
INSERT INTO outbox_events VALUES(66,'01a2b42b-34b0-73bc-bf72-0d0aee2194f8',NULL,NULL,NULL,'hotel.cancel','application/json',NULL,'2026-12-26T21:04:20.144000Z','2026-12-26T21:04:20.475000Z','{"saga-command-id":"5b794193-23cb-8f3d-8075-f0520fc42ce1","saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"undo_failed","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(67,'01a2b42b-34b0-73bd-908d-254a3732e9de',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:20.143000Z','2026-12-26T21:04:20.144000Z','2026-12-26T21:04:20.475000Z','{"saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(68,'01a2b42b-3681-7230-92b4-675aa13ce717',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:20.609000Z','2026-12-26T21:04:20.786000Z','{"saga-answer":"refused","saga-command-id":"5b794193-23cb-8f3d-8075-f0520fc42ce1","saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32"}','{}',NULL);
INSERT INTO outbox_events VALUES(69,'01a2b42b-372c-75f8-9501-8835f7aadf8f',NULL,NULL,NULL,'saga.trip.stuck','application/json',NULL,'2026-12-26T21:04:20.781000Z','2026-12-26T21:04:20.987000Z','{"saga-code":"undo_failed","saga-id":"01a2b42b-30bf-7487-a79c-b0bd971f1a32"}','{}',NULL);
INSERT INTO outbox_events VALUES(70,'01a2b42b-3871-7337-bc09-edf39b5c32d1',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:21.105000Z','2026-12-26T21:04:21.376000Z',NULL,'{"trip": "abandoned"}',NULL);
INSERT INTO outbox_events VALUES(71,'01a2b42b-3977-77cc-92d8-dc0186d17862',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:21.368000Z','2026-12-26T21:04:21.646000Z','{"saga-command-id":"447efbff-e1f3-8016-9ecd-29ca920ff3b4","saga-id":"01a2b42b-3975-712d-82dd-c2e3c264dadb","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"abandoned"}',NULL);
INSERT INTO outbox_events VALUES(72,'01a2b42b-3977-77cd-9835-0d7a0e41506e',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:21.365000Z','2026-12-26T21:04:21.368000Z','2026-12-26T21:04:21.646000Z','{"saga-id":"01a2b42b-3975-712d-82dd-c2e3c264dadb","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(73,'01a2b42b-3b72-72b4-9965-35d31508a050',NULL,NULL,NULL,'saga.trip.abandoned','application/json',NULL,'2026-12-26T21:04:21.879000Z','2026-12-26T21:04:22.404000Z','{"saga-id":"01a2b42b-3975-712d-82dd-c2e3c264dadb"}','{"trip":"abandoned"}',NULL);
INSERT INTO outbox_events VALUES(74,'01a2b42b-3bd7-777a-b316-677c72af2e9a',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:21.975000Z','2026-12-26T21:04:22.415000Z',NULL,'{"trip": "cancelled"}',NULL);
INSERT INTO outbox_events VALUES(75,'01a2b42b-3d1e-71ca-967a-93f2e47dae4d',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:22.302000Z','2026-12-26T21:04:22.727000Z','{"saga-command-id":"850b0c31-0b5a-89c9-8161-de57fb995be0","saga-id":"01a2b42b-3d1c-76cf-9a87-e940d81cf53e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"cancelled"}',NULL);
INSERT INTO outbox_events VALUES(76,'01a2b42b-3d1e-71cb-957b-2679d5126e0b',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:22.300000Z','2026-12-26T21:04:22.302000Z','2026-12-26T21:04:22.727000Z','{"saga-id":"01a2b42b-3d1c-76cf-9a87-e940d81cf53e","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(77,'01a2b42b-3f71-71c2-bbcb-f3efaa0a16e9',NULL,NULL,NULL,'saga.trip.timer','application/json',NULL,'2026-12-26T21:04:22.898000Z','2026-12-26T21:04:23.135000Z','{"saga-id":"01a2b42b-3d1c-76cf-9a87-e940d81cf53e","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(78,'01a2b42b-41d4-72e3-a086-6635f2c54229',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:23.508000Z','2026-12-26T21:04:23.765000Z','{"saga-answer":"refused","saga-command-id":"850b0c31-0b5a-89c9-8161-de57fb995be0","saga-id":"01a2b42b-3d1c-76cf-9a87-e940d81cf53e"}','{}',NULL);
INSERT INTO outbox_events VALUES(79,'01a2b42b-42cc-7243-8e75-64975cbd2a11',NULL,NULL,NULL,'saga.trip.cancelled','application/json',NULL,'2026-12-26T21:04:23.759000Z','2026-12-26T21:04:24.043000Z','{"saga-code":"cancelled","saga-id":"01a2b42b-3d1c-76cf-9a87-e940d81cf53e"}','{"trip":"cancelled"}',NULL);
INSERT INTO outbox_events VALUES(80,'01a2b42b-5195-70c8-87d1-46956d0facfb',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-26T21:04:27.542000Z','2026-12-26T21:04:27.733000Z',NULL,'{"trip": "needs_version"}',NULL);
INSERT INTO outbox_events VALUES(81,'01a2b42b-524d-7507-b6c4-ab177da5bc70',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-26T21:04:27.725000Z','2026-12-26T21:04:27.951000Z','{"saga-command-id":"9df3036e-b72d-8ca2-b2cf-b7dcb0b70269","saga-id":"01a2b42b-524c-7198-805b-e9163b8ff5d1","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"needs_version"}',NULL);
INSERT INTO outbox_events VALUES(82,'01a2b42b-524d-7508-9b84-43ea774f8ef0',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T22:04:27.724000Z','2026-12-26T21:04:27.726000Z','2026-12-26T21:04:27.951000Z','{"saga-id":"01a2b42b-524c-7198-805b-e9163b8ff5d1","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(83,'01a2b42b-5435-75ab-b033-0584eeec09e1',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-26T21:04:28.213000Z','2026-12-26T21:04:28.427000Z','{"saga-answer":"ok","saga-command-id":"9df3036e-b72d-8ca2-b2cf-b7dcb0b70269","saga-id":"01a2b42b-524c-7198-805b-e9163b8ff5d1"}','{}',NULL);
INSERT INTO outbox_events VALUES(84,'01a2b42b-5503-7621-8363-22343d7be33a',NULL,NULL,NULL,'saga.trip.stuck','application/json',NULL,'2026-12-26T21:04:28.420000Z','2026-12-26T21:04:28.643000Z','{"saga-code":"unknown_version","saga-id":"01a2b42b-524c-7198-805b-e9163b8ff5d1"}','{}',NULL);
INSERT INTO outbox_events VALUES(85,'01a2b42b-5503-7622-9add-84da69545f6a',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-26T21:04:58.414000Z','2026-12-26T21:04:28.420000Z','2026-12-26T21:04:28.643000Z','{"saga-id":"01a2b42b-524c-7198-805b-e9163b8ff5d1","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(86,'01a2b42b-581e-72b5-9d6c-09fdbf5c003c',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-26T21:04:29.214000Z','2026-12-26T21:04:29.431000Z',NULL,'"triggered 3"',NULL);
INSERT INTO outbox_events VALUES(87,'b5f81680-c621-85d1-ad38-187fe9de9499',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-26T21:04:29.454000Z','2026-12-26T21:04:29.477000Z',NULL,'"deleted 3"',NULL);
INSERT INTO outbox_events VALUES(88,'d5adfb7f-e27a-8035-8125-fb5d312faf04',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-26T21:04:29.470000Z','2026-12-26T21:04:29.531000Z',NULL,'"marked 3"',NULL);
INSERT INTO outbox_events VALUES(89,'01900000-0000-7000-8000-000000000013',NULL,NULL,NULL,'search.refused','application/json',NULL,'2026-12-26T21:04:30.300000Z','2026-12-26T21:04:30.311000Z',NULL,'',NULL);
INSERT INTO outbox_events VALUES(90,'01a2b42b-5c80-7144-a17e-ad37e13c08ce',NULL,NULL,NULL,'down.x','application/json',NULL,'2026-12-26T21:04:30.336000Z','2026-12-26T21:04:30.387000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(91,'01a2b42b-5c93-75dc-b8c2-981345c5a229',NULL,NULL,NULL,'throttled.x','application/json',NULL,'2026-12-26T21:04:30.355000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(92,'01a2b42b-5ca6-7318-8a5a-f81cd3168d2d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(93,'01a2b42b-5ca6-70ce-8365-29a8d03aac55',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(94,'01a2b42b-5ca6-75a0-af32-91bf2f307e91',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(95,'01a2b42b-5ca6-77fb-8886-4d570c100947',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(96,'01a2b42b-5ca6-71ca-9541-444ef7c9499a',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(97,'01a2b42b-5ca6-74c8-bc74-ee0024b309e4',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(98,'01a2b42b-5ca6-7f40-8685-0bcb2d8182b0',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(99,'01a2b42b-5ca6-73b6-8e7a-69519c512202',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(100,'01a2b42b-5ca6-713a-a7f0-5b613cfd6fd1',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(101,'01a2b42b-5ca6-7cc1-9736-378058fa7009',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(102,'01a2b42b-5ca6-7dc6-8483-e1d10e26a9ba',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(103,'01a2b42b-5ca6-7d08-b9dc-f8d46d3159c4',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(104,'01a2b42b-5ca6-7c30-bb2f-f03cff6938da',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(105,'01a2b42b-5ca6-7fda-8c6a-7e171722d38b',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(106,'01a2b42b-5ca6-7275-8a60-e66d82be6df0',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(107,'01a2b42b-5ca6-74b4-a4ca-cd8919a73dcf',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(108,'01a2b42b-5ca6-706c-9e59-7af27d4256b6',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.444000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(109,'01a2b42b-5ca6-7095-a495-6e1ad09a5cba',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(110,'01a2b42b-5ca6-7f41-895c-88abd344d36c',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(111,'01a2b42b-5ca6-71a8-ba8d-bdc350a9d5eb',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(112,'01a2b42b-5ca6-7fbc-8de8-2d173d3b5ce8',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(113,'01a2b42b-5ca6-7541-83ec-6ed9ca942ebc',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(114,'01a2b42b-5ca6-7456-88bf-4755e7f966a9',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(115,'01a2b42b-5ca6-74b4-9d70-ebb6bf2985b0',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(116,'01a2b42b-5ca6-7b6c-990f-33f3942f30b6',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(117,'01a2b42b-5ca6-7686-aca1-06ca6b339e27',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(118,'01a2b42b-5ca6-741d-b0a1-5ebeaf85463f',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(119,'01a2b42b-5ca6-7f7d-be92-1e44ec17c5e9',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(120,'01a2b42b-5ca6-7b74-beec-adbca119ae4d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(121,'01a2b42b-5ca6-782b-a298-f05cfd6230ed',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(122,'01a2b42b-5ca6-7a89-b0d9-16b4c12ec5e2',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(123,'01a2b42b-5ca6-79d7-9e3e-4e157ab12120',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(124,'01a2b42b-5ca6-71b6-adc4-8e39c1129781',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(125,'01a2b42b-5ca6-7d78-bf9b-9c2c8a2782dc',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(126,'01a2b42b-5ca6-7c41-8a1d-e611806c1def',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(127,'01a2b42b-5ca6-7344-bd51-c8969995bc01',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(128,'01a2b42b-5ca6-75ff-89f5-e6b54a7726b1',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(129,'01a2b42b-5ca6-71eb-8801-e507528b5799',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(130,'01a2b42b-5ca6-7f2b-95a3-30f102fa6af4',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(131,'01a2b42b-5ca6-7b72-a6f5-d78f3d7f0b83',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.477000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(132,'01a2b42b-5ca6-793f-8ef9-c6d8c54cd3ff',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(133,'01a2b42b-5ca6-727d-8b7d-143791780e0c',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(134,'01a2b42b-5ca6-768c-a671-e47e89a3e7cd',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(135,'01a2b42b-5ca6-7e01-b8b8-2f263f8e5276',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(136,'01a2b42b-5ca6-7296-a885-2ea5b2ba22de',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(137,'01a2b42b-5ca6-7d4a-b209-fd48a941644f',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(138,'01a2b42b-5ca6-7519-a794-f8913d00339f',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(139,'01a2b42b-5ca6-7078-822a-edbcc02e70b1',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(140,'01a2b42b-5ca6-7345-8070-7895c7a5f63d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(141,'01a2b42b-5ca6-7ef5-bfb8-46353321f83a',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(142,'01a2b42b-5ca6-78d6-bd79-163496b0b8bc',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(143,'01a2b42b-5ca6-762d-bb9e-a0e21ee52d9d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(144,'01a2b42b-5ca6-7867-8d40-edb1e439ffd7',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(145,'01a2b42b-5ca6-75a8-9c3f-ee60cdf33884',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(146,'01a2b42b-5ca6-7ca0-9158-853fe0530e1e',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(147,'01a2b42b-5ca6-7047-8931-f47ec16fae08',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(148,'01a2b42b-5ca6-7ffd-b77e-5426a1c8238e',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.503000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(149,'01a2b42b-5ca6-7c2b-b36d-9e5918cc4440',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.523000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(150,'01a2b42b-5ca6-7230-b266-b2a6d5fc51e7',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.523000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(151,'01a2b42b-5ca6-79e3-8684-cd28d2ede1bf',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.523000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(152,'01a2b42b-5ca6-776e-a798-fee4f98d8e50',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.523000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(153,'01a2b42b-5ca6-7fbc-a8c5-0cf95781a3f0',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.523000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(154,'01a2b42b-5ca6-7146-87af-aac7de5c2d16',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.523000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(155,'01a2b42b-5ca6-75e0-8afd-ee69349b7368',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-26T21:04:30.374000Z','2026-12-26T21:04:30.523000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(156,'01a2b42b-6110-7a2f-8735-404d50274862',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-26T21:04:31.504000Z',NULL,NULL,'"triggered 4"',NULL);
INSERT INTO outbox_events VALUES(157,'01a2b42b-617d-72f5-8a44-2128287c24b8',NULL,NULL,NULL,'report.due','application/json',NULL,'2026-12-26T21:04:31.613000Z',NULL,'{"postrider-schedule":"leap","postrider-slot":"2026-12-26T21:04:31.611000Z"}','{}',NULL);
INSERT INTO outbox_events VALUES(158,'01a2b42b-61e6-76e2-a3d9-0443d182a039',NULL,NULL,NULL,'participant.reply','application/json',NULL,'2026-12-26T21:04:31.719000Z',NULL,'{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}','{}',NULL);
INSERT INTO outbox_events VALUES(159,'01a2b42b-61f1-7783-9b30-db542aa63a72',NULL,NULL,NULL,'participant.reply','application/json',NULL,'2026-12-26T21:04:31.730000Z',NULL,'{"saga-answer":"refused","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}','{}',NULL);
INSERT INTO outbox_events VALUES(160,'01a2b42b-61f9-727b-a5ac-ada7332f4bf5',NULL,NULL,NULL,'participant.reply','application/json',NULL,'2026-12-26T21:04:31.737000Z',NULL,'{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}','{}',NULL);
INSERT INTO outbox_events VALUES(161,'01a2b42b-626f-77db-860f-e22c95e15d1c','order','9',NULL,'order.unread','application/json',NULL,'2026-12-26T21:04:31.856000Z',NULL,NULL,'unread',NULL);
INSERT INTO outbox_events VALUES(162,'01a2b42b-631a-730b-ae2d-383a5c4fb699',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-26T21:04:32.031000Z','2026-12-26T21:04:32.026000Z',NULL,'"running"',NULL);
CREATE TABLE outbox_deliveries (
  id TEXT NOT NULL PRIMARY KEY
    CONSTRAINT id_is_a_lower_case_uuid CHECK (
      id GLOB '????????-????-????-????-????????????'
      AND replace(id, '-', '') NOT GLOB '*[^0-9a-f]*'
      AND length(replace(id, '-', '')) = 32),
  event_seq INTEGER NOT NULL REFERENCES outbox_events (seq),
  event_id TEXT NOT NULL,
  route TEXT NOT NULL,
  ordering_key TEXT,
  status TEXT NOT NULL
    CONSTRAINT status_is_known CHECK (status IN (
      'held', 'pending', 'dispatched', 'completed', 'failed', 'discarded', 'cancelled')),
  attempts INTEGER NOT NULL DEFAULT 0,
  retry_delays TEXT NOT NULL DEFAULT '[]'
    CONSTRAINT retry_delays_are_a_json_array CHECK (
      CASE WHEN json_valid(retry_delays) THEN json_type(retry_delays) = 'array' ELSE 0 END),
  timeout_ms INTEGER NOT NULL DEFAULT 0
    CONSTRAINT timeout_is_not_negative CHECK (timeout_ms >= 0),
  on_failed TEXT NOT NULL DEFAULT 'halt'
    CONSTRAINT on_failed_is_known CHECK (on_failed IN ('halt', 'skip', 'stop')),
  dispatch_id TEXT
    CONSTRAINT dispatch_id_is_a_lower_case_uuid CHECK (
      dispatch_id IS NULL
      OR (dispatch_id GLOB '????????-????-????-????-????????????'
        AND replace(dispatch_id, '-', '') NOT GLOB '*[^0-9a-f]*'
        AND length(replace(dispatch_id, '-', '')) = 32)),
  available_at TEXT NOT NULL,
  dispatched_at TEXT,
  delivery_timeout_at TEXT,
  finished_at TEXT,
  failure_code TEXT NOT NULL DEFAULT '',
  failure_detail TEXT NOT NULL DEFAULT '',
  ambiguous INTEGER NOT NULL DEFAULT 0
    CONSTRAINT ambiguous_is_0_or_1 CHECK (ambiguous IN (0, 1)),
  generation INTEGER NOT NULL DEFAULT 1
    CONSTRAINT generation_is_positive CHECK (generation > 0),
  current INTEGER NOT NULL DEFAULT 1
    CONSTRAINT current_is_0_or_1 CHECK (current IN (0, 1)), kind TEXT NOT NULL DEFAULT 'publish'
  CONSTRAINT kind_is_known CHECK (kind IN ('publish', 'job')), queue TEXT, transport TEXT
  CONSTRAINT transport_is_known CHECK (transport IN ('database', 'broker')), priority INTEGER
  CONSTRAINT priority_is_known CHECK (priority BETWEEN -100 AND 100), serial_key TEXT, serial_limit INTEGER
  CONSTRAINT serial_limit_is_1_to_1000 CHECK (serial_limit BETWEEN 1 AND 1000), unique_key TEXT, on_worker_death TEXT
  CONSTRAINT on_worker_death_is_known CHECK (on_worker_death IN ('fail', 'retry')), max_deaths INTEGER
  CONSTRAINT max_deaths_is_0_to_100 CHECK (max_deaths BETWEEN 0 AND 100), timeout_limit_ms INTEGER, deaths INTEGER NOT NULL DEFAULT 0
  CONSTRAINT deaths_count_from_0 CHECK (deaths >= 0), snoozes INTEGER NOT NULL DEFAULT 0
  CONSTRAINT snoozes_count_from_0 CHECK (snoozes >= 0), interruptions INTEGER NOT NULL DEFAULT 0
  CONSTRAINT interruptions_count_from_0 CHECK (interruptions >= 0), worker TEXT, cancel_requested_at TEXT, percent INTEGER
  CONSTRAINT percent_is_up_to_100 CHECK (percent BETWEEN 0 AND 100), note TEXT, checkpoint BLOB
  CONSTRAINT checkpoint_has_at_most_64_kib CHECK (length(checkpoint) <= 65536), result TEXT, hooks TEXT
  CONSTRAINT hooks_are_a_json_object CHECK (
    CASE WHEN json_valid(hooks) THEN json_type(hooks) = 'object' ELSE hooks IS NULL END), serial_slot INTEGER
  CONSTRAINT serial_jobs_run_in_a_slot CHECK (
    (serial_slot IS NOT NULL) = (serial_key IS NOT NULL AND status = 'dispatched')
    AND (serial_slot IS NULL OR serial_slot BETWEEN 0 AND serial_limit - 1)), job TEXT
  CONSTRAINT jobs_are_whole CHECK (
    CASE kind
      WHEN 'job' THEN job <> '' AND job IS NOT NULL
        AND queue <> '' AND queue IS NOT NULL
        AND transport IS NOT NULL
        AND priority IS NOT NULL
        AND on_worker_death IS NOT NULL
        AND max_deaths IS NOT NULL
        AND timeout_limit_ms >= timeout_ms AND timeout_limit_ms IS NOT NULL
        AND ordering_key IS NULL
        AND (serial_key IS NULL) = (serial_limit IS NULL)
      ELSE coalesce(job, queue, transport, priority, serial_key, serial_limit, unique_key,
        on_worker_death, max_deaths, timeout_limit_ms, worker, cancel_requested_at, hooks) IS NULL
    END),
  CONSTRAINT attempts_fit_the_delays CHECK (
    attempts BETWEEN 0 AND json_array_length(retry_delays) + 1),
  CONSTRAINT route_is_empty_exactly_while_held CHECK ((route = '') = (status = 'held')),
  CONSTRAINT finished_at_is_set_exactly_when_final CHECK (
    (finished_at IS NOT NULL) = (status IN ('completed', 'failed', 'discarded', 'cancelled'))),
  CONSTRAINT dispatched_rows_have_a_dispatch_and_a_deadline CHECK (
    status <> 'dispatched'
    OR (dispatch_id IS NOT NULL AND dispatched_at IS NOT NULL
      AND delivery_timeout_at IS NOT NULL)),
  CONSTRAINT pending_rows_have_no_deadline CHECK (
    status <> 'pending' OR (dispatched_at IS NULL AND delivery_timeout_at IS NULL)),
  CONSTRAINT only_failed_rows_become_history CHECK (current = 1 OR status = 'failed'),
  CONSTRAINT event_route_generation_is_unique UNIQUE (event_seq, route, generation)
) STRICT;
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbb8-726c-adff-05cf6eea728b',5,'01a2b42a-fb11-70ec-89de-39b714b47da4','',NULL,'held',0,'[]',0,'halt',NULL,'2026-12-26T21:04:05.573000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbb8-7273-8bf1-70c0a86d67cf',2,'01900000-0000-7000-8000-000000000001','paused','order/1','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T21:04:05.573000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbbd-7130-a1bb-d559fc93b09c',2,'01900000-0000-7000-8000-000000000001','recorded','order/1','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42a-fbb8-7270-a21e-ba0272c07b8b','2026-12-26T21:04:05.573000Z',NULL,NULL,'2026-12-26T21:04:05.573000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbc0-75d2-9f8a-a12412d4763f',2,'01900000-0000-7000-8000-000000000001','orders','order/1','discarded',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42a-fbb8-726d-a6aa-0a781e93d258','2026-12-26T21:04:05.573000Z',NULL,NULL,'2026-12-26T21:04:05.740000Z','http_400','127.0.0.1:36413 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbb8-7274-885e-c2a415e54a9f',3,'01900000-0000-7000-8000-000000000002','paused','order/2','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T21:04:05.573000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbbd-7131-882a-cea0cf7e5a1d',3,'01900000-0000-7000-8000-000000000002','recorded','order/2','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42a-fbb8-7271-ab28-803a7f6d22e5','2026-12-26T21:04:05.573000Z',NULL,NULL,'2026-12-26T21:04:05.573000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbc4-70f1-ae7d-e87630318462',3,'01900000-0000-7000-8000-000000000002','orders','order/2','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42a-fbb8-726e-95f3-07044b651408','2026-12-26T21:04:05.573000Z',NULL,NULL,'2026-12-26T21:04:05.573000Z','http_400','127.0.0.1:36413 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbb8-7275-84cf-ba0d1c7bd719',4,'01900000-0000-7000-8000-000000000003','paused','order/3','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T21:04:05.573000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbbd-7132-8315-773ae1d44f4e',4,'01900000-0000-7000-8000-000000000003','recorded','order/3','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42a-fbb8-7272-a21c-1f93bdca8123','2026-12-26T21:04:05.573000Z',NULL,NULL,'2026-12-26T21:04:05.573000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fbc5-7638-9533-c3a07cf2ce38',4,'01900000-0000-7000-8000-000000000003','orders','order/3','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42a-fbb8-726f-b143-3ff035be1af0','2026-12-26T21:04:05.573000Z',NULL,NULL,'2026-12-26T21:04:05.573000Z','http_400','127.0.0.1:36413 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42a-fd0c-7367-87e8-a616f6c22140',6,'01a2b42a-fd0c-7368-ae9f-b58024ae286d','@enqueue',NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42a-fdee-73c5-8fb8-521b160d8c0d','2026-12-26T21:04:05.900000Z','2026-12-26T21:04:06.125000Z',NULL,'2026-12-26T21:04:06.147000Z','','',0,1,1,'job','done','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2b42a-fdcb-7211-865b-0253e69dfd3e',NULL,NULL,NULL,NULL,'done',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2b42a-feef-7270-b277-4f6c90d847aa',7,'01a2b42a-feef-7271-80f4-71f23e981071','@enqueue',NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42a-ffe0-7089-b1bc-8a01003756af','2026-12-26T21:04:06.383000Z','2026-12-26T21:04:06.623000Z',NULL,'2026-12-26T21:04:29.414000Z','worker_died','',0,1,1,'job','crashed','database',0,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2b42a-ffc5-77e8-8a5c-81fe0ace4dfb',NULL,NULL,NULL,NULL,'worker_died',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2b42b-0095-762e-98c8-9da1d79e903c',8,'01a2b42b-0095-762f-851e-55ea7f39d793','@enqueue',NULL,'discarded',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42b-0250-7613-9421-75d68fb24c99','2026-12-26T21:04:06.804000Z','2026-12-26T21:04:07.247000Z',NULL,'2026-12-26T21:04:07.541000Z','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','failing','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2b42b-0234-7286-b3f7-3fdd7b13aae8',NULL,NULL,NULL,NULL,'fail:exit_1',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2b42b-014e-70aa-90f5-a4ef4aac9515',9,'01a2b42b-014e-70ab-a268-2f94e62f9600','@enqueue',NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42b-0251-7478-8f98-22e98a19fbd8','2026-12-26T21:04:06.990000Z','2026-12-26T21:04:07.247000Z',NULL,'2026-12-26T21:04:07.288000Z','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','failing','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2b42b-0234-7286-b3f7-3fdd7b13aae8',NULL,NULL,NULL,NULL,'fail:exit_1',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2b42b-03cc-728a-a29f-9209e9e7dd88',10,'01a2b42b-03cc-728b-8e4e-d856b2cec9f5','@enqueue',NULL,'cancelled',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-26T21:04:07.628000Z',NULL,NULL,'2026-12-26T21:04:07.777000Z','cancelled','',0,1,1,'job','cancelled','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,'2026-12-26T21:04:07.777000Z',NULL,NULL,NULL,NULL,NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2b42b-0503-71cb-8066-7d816f411df7',11,'01a2b42b-0503-71cc-af9a-ecf09d9abfc4','@enqueue',NULL,'pending',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-26T21:04:07.939000Z',NULL,NULL,NULL,'','',0,1,1,'job','waiting','database',-5,'customer-1',1,NULL,'fail',2,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2b42b-0831-71c7-ac95-1f4c55da1b4e',14,'01a2b42b-0731-74ed-b048-ae972401f42c','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:08.498000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-0b5b-70b7-a962-371284aa8763',17,'01a2b42b-0a66-70cc-99c7-21033a11cdaa','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42b-16a1-70aa-9cac-bd1d90dea25a','2026-12-26T21:04:12.326000Z',NULL,NULL,'2026-12-26T21:04:12.481000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-0e1f-7764-a7bf-7f1f23edd34b',20,'01a2b42b-0d04-76b8-aa0e-d934c092623d','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:09.993000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-115c-71d7-9d63-28b2dd6ae239',23,'01a2b42b-1040-7438-873f-65fd3716b966','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:10.827000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-14f7-75b8-be2f-69761eb4ea98',26,'01a2b42b-13f0-7217-b8e9-3005873ede51','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42b-203f-726b-bb5e-e0eb69005052','2026-12-26T21:04:14.774000Z',NULL,NULL,'2026-12-26T21:04:14.959000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-1bb4-775c-b8f2-1e77578d48a0',32,'01a2b42b-1a76-72af-8428-35934c40ec87','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:13.440000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-1eb1-72a4-8853-2ac2f725fe0d',35,'01a2b42b-1dac-709d-b07c-2ef7d548d3c8','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42b-299b-750d-9874-2197de89b291','2026-12-26T21:04:17.258000Z',NULL,NULL,'2026-12-26T21:04:17.315000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-2346-72c1-a347-025b80edbf52',41,'01a2b42b-229c-72b1-9a70-7f45f7216ff0','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:15.524000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-2589-7715-9af2-94db78f55079',44,'01a2b42b-24be-760f-9ab9-26cb93de9f2b','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42b-30b8-74f7-8b4d-e40f1850fcf5','2026-12-26T21:04:19.072000Z',NULL,NULL,'2026-12-26T21:04:19.147000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-2794-7557-ab3c-2b571fe8b1ef',47,'01a2b42b-26d6-77b1-870a-483d80a9ac30','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:16.605000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-299c-7020-95d3-75e5f5131966',50,'01a2b42b-28c9-7257-b0f5-cabb30c73b1f','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:17.103000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-2bd0-766b-afd9-a81e81047b14',53,'01a2b42b-2b11-706b-95d1-71a5e7c6fe2e','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42b-3728-774b-83f2-5f9bddee9207','2026-12-26T21:04:20.681000Z',NULL,NULL,'2026-12-26T21:04:20.786000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-2dac-7406-a47f-deddeef1479e',56,'01a2b42b-2cfd-720c-a8e3-1fb1b09bd2a9','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:18.174000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-3174-728a-a3a1-1db4d2216ad7',61,'01a2b42b-30c0-71f2-a028-178ee1160f4e','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:19.138000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-3391-77b2-a07a-8a9b6273340e',64,'01a2b42b-32d2-77b7-bf3a-fe8f9e7f383e','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42b-3eba-73ca-b5d9-e60ae388c79e','2026-12-26T21:04:22.668000Z',NULL,NULL,'2026-12-26T21:04:22.727000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-35f8-74dd-bc3c-b39813400b31',67,'01a2b42b-34b0-73bd-908d-254a3732e9de','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:20.147000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-3a88-77c3-b4cf-b86d69236a19',72,'01a2b42b-3977-77cd-9835-0d7a0e41506e','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:21.371000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-3ec1-7272-b58b-49b6a1567fbd',76,'01a2b42b-3d1e-71cb-957b-2679d5126e0b','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:22.308000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-532c-7492-9c52-151df3509d4a',82,'01a2b42b-524d-7508-9b84-43ea774f8ef0','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T22:04:27.728000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-55dc-74de-9117-2415f9d3ae6a',85,'01a2b42b-5503-7622-9add-84da69545f6a','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26T21:04:58.422000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5c67-730a-bc3c-5db271d653e6',89,'01900000-0000-7000-8000-000000000013','search',NULL,'failed',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5c64-7296-9620-7d67f69c1e66','2026-12-26T21:04:30.311000Z',NULL,NULL,'2026-12-26T21:04:30.311000Z','http_400','127.0.0.1:42249 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5c9a-77f2-87a3-1b41c17d60ba',90,'01a2b42b-5c80-7144-a17e-ad37e13c08ce','down',NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5c98-71c4-946b-4c6ed2356c1a','2026-12-26T21:04:30.387000Z',NULL,NULL,NULL,'','',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cd0-73f8-b9a5-9de3cdb04353',91,'01a2b42b-5c93-75dc-b8c2-981345c5a229','throttled',NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-7451-8d6b-aee2a73ac678','2026-12-26T21:04:30.444000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cd4-7248-a467-3c980d50ebd2',92,'01a2b42b-5ca6-7318-8a5a-f81cd3168d2d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-7449-bb7c-a5a7b490a715','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cd4-7249-b4b0-580808d16d5b',93,'01a2b42b-5ca6-70ce-8365-29a8d03aac55','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-744a-9fec-c7512813ed88','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cd5-74b1-b7ee-4bb45f00385c',94,'01a2b42b-5ca6-75a0-af32-91bf2f307e91','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-744b-9764-9a2bd900b605','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cd5-74b2-afca-810e910cb911',95,'01a2b42b-5ca6-77fb-8886-4d570c100947','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-744c-804c-e6c6a68a59bd','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cd7-7798-870f-7d66f7ee603f',96,'01a2b42b-5ca6-71ca-9541-444ef7c9499a','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-744d-a40e-7fa54e81666c','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cda-7560-a9b7-8a5823b2709f',97,'01a2b42b-5ca6-74c8-bc74-ee0024b309e4','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-744e-a5ef-14f8ecaef43f','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cdb-7121-80a7-cc4f2a70467b',98,'01a2b42b-5ca6-7f40-8685-0bcb2d8182b0','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-744f-9754-e703f1c388db','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cdb-7123-805f-deffbc896c7a',99,'01a2b42b-5ca6-73b6-8e7a-69519c512202','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ccd-7450-91ed-a42c1d384b3c','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cdf-71da-a649-f609b2fb7bcb',100,'01a2b42b-5ca6-713a-a7f0-5b613cfd6fd1','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cd4-724a-90bd-bce696c4caa7','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ce0-773d-ad79-5d15ac50f2a3',101,'01a2b42b-5ca6-7cc1-9736-378058fa7009','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cd4-724b-afcf-2009f9a69664','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ce2-76a4-82a0-c85590a4f1e2',102,'01a2b42b-5ca6-7dc6-8483-e1d10e26a9ba','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cd5-74b3-8acc-95edb33e47ab','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ce2-76a5-bab7-af66ac9e7230',103,'01a2b42b-5ca6-7d08-b9dc-f8d46d3159c4','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cd5-74b4-99df-eb302a4cfb42','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ce4-74fb-a8a2-c61c9de67897',104,'01a2b42b-5ca6-7c30-bb2f-f03cff6938da','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cd7-7799-bc46-ce3ed924dfef','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ce4-74fd-8337-8c8096f55d89',105,'01a2b42b-5ca6-7fda-8c6a-7e171722d38b','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cda-7561-b1ed-895cbe9a4c3e','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ce7-759a-b3fc-7f0a5f9b361b',106,'01a2b42b-5ca6-7275-8a60-e66d82be6df0','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cdb-7122-a738-440fcfb511f5','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ce8-74cc-a707-e1f2cd866436',107,'01a2b42b-5ca6-74b4-a4ca-cd8919a73dcf','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cdb-7124-a580-8b99fcc44a41','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5ceb-75e9-8099-cdb3643171d2',108,'01a2b42b-5ca6-706c-9e59-7af27d4256b6','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cdf-71db-b50d-60b188860e29','2026-12-26T21:04:32.444000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72b4-a37b-b93515d56bdb',109,'01a2b42b-5ca6-7095-a495-6e1ad09a5cba','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ce0-773e-83fb-4153fcf6d997','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72b5-91cf-5a883dc1ac8d',110,'01a2b42b-5ca6-7f41-895c-88abd344d36c','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ce2-76a6-8836-b25bb1a72ad0','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72b6-b803-887c937a7d8b',111,'01a2b42b-5ca6-71a8-ba8d-bdc350a9d5eb','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ce2-76a7-af78-790481c061df','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72b7-9004-cdbb7b8b6e21',112,'01a2b42b-5ca6-7fbc-8de8-2d173d3b5ce8','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ce4-74fc-baa0-5ba7b12ff1b4','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72b8-b0eb-f16bcb68d5af',113,'01a2b42b-5ca6-7541-83ec-6ed9ca942ebc','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ce4-74fe-9864-a832a95e8a03','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72b9-b065-9cc951da1528',114,'01a2b42b-5ca6-7456-88bf-4755e7f966a9','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ce7-759b-8de2-cc8418139a0b','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72ba-8713-d562861ef8a2',115,'01a2b42b-5ca6-74b4-9d70-ebb6bf2985b0','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ce8-74cd-8ab6-61f89fb9c1bf','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf3-72bb-8dd0-6571f29cdb7c',116,'01a2b42b-5ca6-7b6c-990f-33f3942f30b6','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5ceb-75ea-9844-83dcb5c6ebe0','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cf7-764f-8fa4-e165f8060649',117,'01a2b42b-5ca6-7686-aca1-06ca6b339e27','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72bc-80b6-6efdc27827d9','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cff-70b1-801e-ae709c50ea28',118,'01a2b42b-5ca6-741d-b0a1-5ebeaf85463f','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72bd-9f01-8a69ae1dba3e','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cff-70b2-b850-c251ab377448',119,'01a2b42b-5ca6-7f7d-be92-1e44ec17c5e9','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72be-a549-c301195e7afa','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cff-70b3-9acf-c826ef216809',120,'01a2b42b-5ca6-7b74-beec-adbca119ae4d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72bf-a7fe-bdf628f52197','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5cff-70b4-bc8e-d4731317a463',121,'01a2b42b-5ca6-782b-a298-f05cfd6230ed','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72c0-a73d-d578affa83e0','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d03-7234-af7f-3e889638d217',122,'01a2b42b-5ca6-7a89-b0d9-16b4c12ec5e2','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72c1-ac6b-67c2f5953825','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d03-7235-9f31-9988e5680086',123,'01a2b42b-5ca6-79d7-9e3e-4e157ab12120','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72c2-9a0f-c4fb17897862','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d03-7238-9491-4f6232d1f9d4',124,'01a2b42b-5ca6-71b6-adc4-8e39c1129781','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf3-72c3-8af2-4b7aa1711130','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d03-7239-9045-70cbbeed9357',125,'01a2b42b-5ca6-7d78-bf9b-9c2c8a2782dc','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cf7-7650-9a04-5b5b89229486','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d07-7208-af9d-bdf0dc136222',126,'01a2b42b-5ca6-7c41-8a1d-e611806c1def','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cff-70b5-83b4-c6ce06249afc','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d07-7209-bc27-1b5690610c1a',127,'01a2b42b-5ca6-7344-bd51-c8969995bc01','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cff-70b6-991f-b9f2dfae5ecd','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d07-720a-bdaa-d3067498a25c',128,'01a2b42b-5ca6-75ff-89f5-e6b54a7726b1','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cff-70b7-a955-a85fe11d7656','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d07-720b-ba1a-c97208d44526',129,'01a2b42b-5ca6-71eb-8801-e507528b5799','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5cff-70b8-b503-750ef4b11b67','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d0b-7250-9977-2c5ae8c70c12',130,'01a2b42b-5ca6-7f2b-95a3-30f102fa6af4','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d03-7236-b8c5-0644b814d808','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d0b-7251-87e9-b33ca6c0b9e1',131,'01a2b42b-5ca6-7b72-a6f5-d78f3d7f0b83','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d03-7237-b3d9-38545ed01992','2026-12-26T21:04:32.477000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d0e-7316-8094-083008b2c656',132,'01a2b42b-5ca6-793f-8ef9-c6d8c54cd3ff','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d03-723a-91ab-424e49b36c41','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d0e-7317-b74c-360269d103de',133,'01a2b42b-5ca6-727d-8b7d-143791780e0c','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d03-723b-84f9-07476c5b5fd2','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d0e-7318-aacb-6c6ac3949ac3',134,'01a2b42b-5ca6-768c-a671-e47e89a3e7cd','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d07-720c-a9ba-41c58d87dc14','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d16-724d-bf65-8c158be34131',135,'01a2b42b-5ca6-7e01-b8b8-2f263f8e5276','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d07-720d-92e8-9530bd20b1a4','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d16-724e-be50-eb8bc3238290',136,'01a2b42b-5ca6-7296-a885-2ea5b2ba22de','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d07-720e-98eb-b7c878e9b02f','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d17-76dc-ba30-6760a1d1994c',137,'01a2b42b-5ca6-7d4a-b209-fd48a941644f','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d07-720f-96e0-1922b3653ef7','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d17-76dd-bd75-a238e773f3a8',138,'01a2b42b-5ca6-7519-a794-f8913d00339f','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d0b-7252-8dcd-b2900fdd1133','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d17-76de-8751-0ed64d3795b1',139,'01a2b42b-5ca6-7078-822a-edbcc02e70b1','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d0b-7253-bb62-2bbd3c55b8ff','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d18-70bf-9ae9-eb943373bfb2',140,'01a2b42b-5ca6-7345-8070-7895c7a5f63d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d0e-7319-892a-c8834152511f','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d24-736b-bef9-1bead936e58b',141,'01a2b42b-5ca6-7ef5-bfb8-46353321f83a','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d0e-731a-abc4-3b1da0a7990e','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d24-736c-ac04-67de49792a45',142,'01a2b42b-5ca6-78d6-bd79-163496b0b8bc','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d0e-731b-a5d8-8ab2b3536888','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d24-736d-8ef8-29d4979debba',143,'01a2b42b-5ca6-762d-bb9e-a0e21ee52d9d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d16-724f-9e97-535bd8be4927','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d24-736e-b448-7deadc4e4d21',144,'01a2b42b-5ca6-7867-8d40-edb1e439ffd7','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d16-7250-b9d1-6d3312a43465','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d24-736f-873f-9b5521dcfc0f',145,'01a2b42b-5ca6-75a8-9c3f-ee60cdf33884','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d17-76df-986a-52c5d6124534','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d24-7370-9189-34077a227726',146,'01a2b42b-5ca6-7ca0-9158-853fe0530e1e','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d17-76e0-8802-79899eaad192','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d24-7371-9c83-e3c422473cca',147,'01a2b42b-5ca6-7047-8931-f47ec16fae08','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d17-76e1-80f2-2186a50a489c','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d27-72b8-a17b-4d8529657da1',148,'01a2b42b-5ca6-7ffd-b77e-5426a1c8238e','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d18-70c0-8839-ba2b8eceff64','2026-12-26T21:04:32.503000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d30-7150-b6cc-fd6433b8f48a',149,'01a2b42b-5ca6-7c2b-b36d-9e5918cc4440','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d24-7372-a5b3-0b3d865341c2','2026-12-26T21:04:32.523000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d34-7025-a12f-1b81a9d4a0b5',150,'01a2b42b-5ca6-7230-b266-b2a6d5fc51e7','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d24-7373-aca2-a777ad034d7e','2026-12-26T21:04:32.523000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d34-7026-8548-97a93577f8d9',151,'01a2b42b-5ca6-79e3-8684-cd28d2ede1bf','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d24-7374-a640-d51113271270','2026-12-26T21:04:32.523000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d35-754b-9f11-2e060f50fbfe',152,'01a2b42b-5ca6-776e-a798-fee4f98d8e50','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d24-7375-8142-400d477027a2','2026-12-26T21:04:32.523000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d37-77d2-b2fd-6f5e501d6f3e',153,'01a2b42b-5ca6-7fbc-a8c5-0cf95781a3f0','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d24-7376-954b-fd65f7d754a1','2026-12-26T21:04:32.523000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d38-7040-a160-90785c169823',154,'01a2b42b-5ca6-7146-87af-aac7de5c2d16','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d24-7377-b072-b045fe3ee64b','2026-12-26T21:04:32.523000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-5d38-7041-b818-9707617936ea',155,'01a2b42b-5ca6-75e0-8afd-ee69349b7368','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42b-5d24-7378-b51b-a47f4f011e7c','2026-12-26T21:04:32.523000Z',NULL,NULL,NULL,'http_500','127.0.0.1:37515 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2b42b-631a-730a-aa48-648803a5ab05',162,'01a2b42b-631a-730b-ae2d-383a5c4fb699','@enqueue',NULL,'dispatched',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42b-640e-71fa-8055-c546e53201b6','2026-12-26T21:04:32.026000Z','2026-12-26T21:04:32.269000Z','2026-12-26T21:14:32.269000Z',NULL,'','',0,1,1,'job','running','database',0,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2b42b-63e3-775f-814a-582694723234',NULL,NULL,NULL,NULL,NULL,NULL,NULL,'ship');
CREATE TABLE outbox_partitions (
  partition INTEGER NOT NULL PRIMARY KEY
    CONSTRAINT there_is_one_partition CHECK (partition = 0),
  owner TEXT,
  token INTEGER NOT NULL DEFAULT 0,
  leased_until TEXT,
  mark TEXT NOT NULL DEFAULT '',
  generation INTEGER NOT NULL DEFAULT 0,
  crashes INTEGER NOT NULL DEFAULT 0
    CONSTRAINT crashes_are_counted_from_0 CHECK (crashes >= 0),
  probe_seq INTEGER,
  CONSTRAINT owner_and_end_of_lease_come_together CHECK (
    (owner IS NULL) = (leased_until IS NULL))
) STRICT;
INSERT INTO outbox_partitions VALUES(0,NULL,57,NULL,'155',3,0,NULL);
CREATE TABLE outbox_routes (
  route TEXT NOT NULL PRIMARY KEY
    CONSTRAINT route_is_not_empty CHECK (route <> ''),
  kind TEXT NOT NULL
    CONSTRAINT kind_is_known CHECK (kind IN ('paused', 'stopped')),
  paused_by TEXT NOT NULL,
  reason TEXT NOT NULL,
  paused_at TEXT NOT NULL
) STRICT;
INSERT INTO outbox_routes VALUES('paused','paused','ops','maintenance','2026-12-26T21:04:04.884000Z');
CREATE TABLE outbox_throttles (
  route TEXT NOT NULL,
  throttled_until TEXT NOT NULL,
  PRIMARY KEY (route)
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_throttles VALUES('throttled','2026-12-26T21:04:35.444000Z');
CREATE TABLE outbox_targets (
  destination TEXT NOT NULL,
  target TEXT NOT NULL,
  state TEXT NOT NULL,
  reason TEXT NOT NULL,
  event_id TEXT NOT NULL,
  moved_to TEXT NOT NULL,
  throttled_until TEXT,
  since TEXT NOT NULL,
  PRIMARY KEY (destination, target),
  CONSTRAINT state_is_known CHECK (state IN ('dead', 'moved', 'throttled')),
  CONSTRAINT moved_to_is_set_exactly_when_moved CHECK ((moved_to <> '') = (state = 'moved')),
  CONSTRAINT only_a_throttle_ends CHECK ((throttled_until IS NOT NULL) = (state = 'throttled'))
) STRICT, WITHOUT ROWID;
CREATE TABLE postrider_audit (
  id INTEGER PRIMARY KEY AUTOINCREMENT,
  at TEXT NOT NULL,
  who TEXT NOT NULL,
  action TEXT NOT NULL,
  object TEXT NOT NULL,
  reason TEXT NOT NULL,
  detail TEXT NOT NULL DEFAULT ''
) STRICT;
INSERT INTO postrider_audit VALUES(1,'2026-12-26T21:04:04.771000Z','ops','purge','events','','1 events, archived');
INSERT INTO postrider_audit VALUES(2,'2026-12-26T21:04:04.884000Z','ops','route_pause','paused','maintenance','');
INSERT INTO postrider_audit VALUES(3,'2026-12-26T21:04:05.740000Z','ops','dead_discard','01a2b42a-fbc0-75d2-9f8a-a12412d4763f','','');
INSERT INTO postrider_audit VALUES(4,'2026-12-26T21:04:05.740000Z','ops','dead_discard','route=orders limit=1','','1 dead letters');
INSERT INTO postrider_audit VALUES(5,'2026-12-26T21:04:05.900000Z','uid 0','job_enqueue','01a2b42a-fd0c-7367-87e8-a616f6c22140','','done ship');
INSERT INTO postrider_audit VALUES(6,'2026-12-26T21:04:06.383000Z','uid 0','job_enqueue','01a2b42a-feef-7270-b277-4f6c90d847aa','','crashed ship');
INSERT INTO postrider_audit VALUES(7,'2026-12-26T21:04:06.804000Z','uid 0','job_enqueue','01a2b42b-0095-762e-98c8-9da1d79e903c','','failing ship');
INSERT INTO postrider_audit VALUES(8,'2026-12-26T21:04:06.990000Z','uid 0','job_enqueue','01a2b42b-014e-70aa-90f5-a4ef4aac9515','','failing ship');
INSERT INTO postrider_audit VALUES(9,'2026-12-26T21:04:07.541000Z','ops','dead_discard','01a2b42b-0095-762e-98c8-9da1d79e903c','','');
INSERT INTO postrider_audit VALUES(10,'2026-12-26T21:04:07.628000Z','uid 0','job_enqueue','01a2b42b-03cc-728a-a29f-9209e9e7dd88','','cancelled ship');
INSERT INTO postrider_audit VALUES(11,'2026-12-26T21:04:07.777000Z','ops','job_cancel','01a2b42b-03cc-728a-a29f-9209e9e7dd88','','');
INSERT INTO postrider_audit VALUES(12,'2026-12-26T21:04:07.939000Z','uid 0','job_enqueue','01a2b42b-0503-71cb-8066-7d816f411df7','','waiting ship');
INSERT INTO postrider_audit VALUES(13,'2026-12-26T21:04:08.118000Z','ops','queue_pause','waiting','','');
INSERT INTO postrider_audit VALUES(14,'2026-12-26T21:04:29.641000Z','ops','replay','search','','replay 1: 3 events written from 2026-12-26T20:04:29.628198Z until 2026-12-26T21:04:29.628212Z');
INSERT INTO postrider_audit VALUES(15,'2026-12-26T21:04:29.843000Z','ops','replay','search','','replay 2: 3 events written from 2026-12-26T20:04:29.837433Z until 2026-12-26T21:04:29.837449Z');
INSERT INTO postrider_audit VALUES(16,'2026-12-26T21:04:31.159000Z','ops','replay','search','','replay 3: 3 events written from 2026-12-26T20:04:31.147160Z until 2026-12-26T21:04:31.147177Z');
INSERT INTO postrider_audit VALUES(17,'2026-12-26T21:04:31.299000Z','ops','replay_cancel','search','','replay 3: 0 of 3 events sent');
INSERT INTO postrider_audit VALUES(18,'2026-12-26T21:04:31.403000Z','ops','replay','search','','replay 4: 3 events written from 2026-12-26T20:04:31.393543Z until 2026-12-26T21:04:31.393564Z');
INSERT INTO postrider_audit VALUES(19,'2026-12-26T21:04:31.611000Z','ops','schedule_run','leap','','01a2b42b-617d-72f5-8a44-2128287c24b8');
INSERT INTO postrider_audit VALUES(20,'2026-12-26T21:04:32.026000Z','uid 0','job_enqueue','01a2b42b-631a-730a-aa48-648803a5ab05','','running ship');
CREATE TABLE outbox_keys (
  scope TEXT NOT NULL
    CONSTRAINT scope_has_1_to_255_bytes CHECK (length(CAST(scope AS BLOB)) BETWEEN 1 AND 255),
  key TEXT NOT NULL
    CONSTRAINT key_has_1_to_255_bytes CHECK (length(CAST(key AS BLOB)) BETWEEN 1 AND 255),
  event_id TEXT NOT NULL
    CONSTRAINT event_id_is_a_lower_case_uuid CHECK (
      event_id GLOB '????????-????-????-????-????????????'
      AND replace(event_id, '-', '') NOT GLOB '*[^0-9a-f]*'
      AND length(replace(event_id, '-', '')) = 32),
  content_hash BLOB NOT NULL
    CONSTRAINT content_hash_has_32_bytes CHECK (length(content_hash) = 32),
  created_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z')
    CONSTRAINT created_at_is_utc_with_microseconds CHECK (
      created_at GLOB '[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9]:[0-9][0-9]:[0-9][0-9].[0-9][0-9][0-9][0-9][0-9][0-9]Z'),
  PRIMARY KEY (scope, key)
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_keys VALUES('shop','13','01900000-0000-7000-8000-000000000013',X'4056c21f4474dcb5cf5b8d395508bce8a293fa2c9c029035f2a991d2ced1562f','2026-12-26T21:04:30.299000Z');
CREATE TABLE inbox_receipts (
  consumer TEXT NOT NULL
    CONSTRAINT consumer_has_1_to_255_bytes CHECK (
      length(CAST(consumer AS BLOB)) BETWEEN 1 AND 255),
  source TEXT NOT NULL
    CONSTRAINT source_has_1_to_255_bytes CHECK (length(CAST(source AS BLOB)) BETWEEN 1 AND 255),
  message_id TEXT NOT NULL
    CONSTRAINT message_id_has_1_to_255_bytes CHECK (
      length(CAST(message_id AS BLOB)) BETWEEN 1 AND 255),
  content_hash BLOB NOT NULL
    CONSTRAINT content_hash_has_32_bytes CHECK (length(content_hash) = 32),
  received_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z')
    CONSTRAINT received_at_is_utc_with_microseconds CHECK (
      received_at GLOB '[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9]:[0-9][0-9]:[0-9][0-9].[0-9][0-9][0-9][0-9][0-9][0-9]Z'),
  PRIMARY KEY (consumer, source, message_id)
) STRICT, WITHOUT ROWID;
INSERT INTO inbox_receipts VALUES('billing','shop','A1',X'0828d0c1da8c8e2673985821519aa5fd15ffb6848322f06d81d0c43c43d5b735','2026-12-26T21:04:31.713000Z');
INSERT INTO inbox_receipts VALUES('billing','shop','A2',X'c262ae00f1acc831aa387942c51b7ef1ecc623681d8e1861eaf14c38ae57b084','2026-12-26T21:04:31.729000Z');
INSERT INTO inbox_receipts VALUES('billing','shop','A3',X'dff2013242dbdeb8b3d061470ff8f144525367765e9f09eee569ae02651104d3','2026-12-26T21:04:31.736000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-064c-7034-8316-70555f3e26cf',X'4011572e4988f0f58b4ee4946bfed7260136bcac1cfb370252f9920c1b7ce490','2026-12-26T21:04:08.495000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-0c10-74e2-b1a6-5ab662ad915d',X'66ab63cc28936559135e5537be14d4741bf61c19ebf262cde0a65d2e7b3eb7c9','2026-12-26T21:04:09.982000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-0f54-7364-8fec-e4c98a1e1dea',X'f2814c478f0f00bff8113d24ba377efa5c955c5615c73d079dc503584a00dcff','2026-12-26T21:04:10.802000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-18ca-75f8-bb50-be923d7af840',X'c63a26e7ac57d213c97133bf5961690a3d71edd6fd557d2c20892153a14ad0c1','2026-12-26T21:04:13.427000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-2205-70bc-b980-0df038baeb2c',X'4289ed749ce4dcf0fb9e67cd71cddbabd6e48e572f95c574114125c8fe3a91c6','2026-12-26T21:04:15.515000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-2821-7121-ae2b-a4139f6f18d7',X'7c1f699bad4d5d2e801b32d9115a70d91b2844330c7fcf23d35d0f1f0e64954c','2026-12-26T21:04:17.095000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-301e-70af-9406-5282ab484716',X'ba4917e30c6a0a39195927e47d1016515395391252a211e0ac082e54b071f6cc','2026-12-26T21:04:19.135000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-3871-7337-bc09-edf39b5c32d1',X'989eb8861777e054bdd6a7a7be00eb5543b4584dd8f94e54e80c6604a308bfb4','2026-12-26T21:04:21.365000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-3bd7-777a-b316-677c72af2e9a',X'91dc4d4c1e8e00a7a2509dd3037a5f5ab094e2de7fb47775b548528f0aea4e52','2026-12-26T21:04:22.300000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2b42b-5195-70c8-87d1-46956d0facfb',X'28e838a29bcc956b372b39b4890f011b8da3cf89395bbc70e043c51444a2849e','2026-12-26T21:04:27.724000Z');
CREATE TABLE outbox_job_failures (
  delivery_id TEXT NOT NULL
    REFERENCES outbox_deliveries (id) ON DELETE CASCADE,
  dispatch_id TEXT NOT NULL,
  attempt INTEGER NOT NULL
    CONSTRAINT attempts_count_from_1 CHECK (attempt > 0),
  failed_at TEXT NOT NULL,
  code TEXT NOT NULL,
  detail TEXT NOT NULL,
  worker TEXT,
  PRIMARY KEY (delivery_id, dispatch_id)
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_job_failures VALUES('01a2b42a-feef-7270-b277-4f6c90d847aa','01a2b42a-ffe0-7089-b1bc-8a01003756af',1,'2026-12-26T21:04:29.414000Z','worker_died','','01a2b42a-ffc5-77e8-8a5c-81fe0ace4dfb');
INSERT INTO outbox_job_failures VALUES('01a2b42b-0095-762e-98c8-9da1d79e903c','01a2b42b-0250-7613-9421-75d68fb24c99',1,'2026-12-26T21:04:07.288000Z','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2b42b-0234-7286-b3f7-3fdd7b13aae8');
INSERT INTO outbox_job_failures VALUES('01a2b42b-014e-70aa-90f5-a4ef4aac9515','01a2b42b-0251-7478-8f98-22e98a19fbd8',1,'2026-12-26T21:04:07.288000Z','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2b42b-0234-7286-b3f7-3fdd7b13aae8');
CREATE TABLE outbox_workers (
  id TEXT NOT NULL PRIMARY KEY,
  name TEXT NOT NULL,
  host TEXT NOT NULL,
  pid INTEGER NOT NULL,
  version TEXT NOT NULL,
  queues TEXT NOT NULL
    CONSTRAINT queues_are_a_json_array CHECK (
      CASE WHEN json_valid(queues) THEN json_type(queues) = 'array' ELSE 0 END),
  state TEXT NOT NULL
    CONSTRAINT state_is_known CHECK (state IN (
      'running', 'quiet', 'stopping', 'stopped', 'dead')),
  started_at TEXT NOT NULL,
  last_seen_at TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_workers VALUES('01a2b42a-fdcb-7211-865b-0253e69dfd3e','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',7671,'0.1.0','["done"]','stopped','2026-12-26T21:04:06.106000Z','2026-12-26T21:04:06.178000Z');
INSERT INTO outbox_workers VALUES('01a2b42a-ffc5-77e8-8a5c-81fe0ace4dfb','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',7698,'0.1.0','["crashed"]','dead','2026-12-26T21:04:06.611000Z','2026-12-26T21:04:06.611000Z');
INSERT INTO outbox_workers VALUES('01a2b42b-0234-7286-b3f7-3fdd7b13aae8','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',7718,'0.1.0','["failing"]','stopped','2026-12-26T21:04:07.234000Z','2026-12-26T21:04:07.341000Z');
INSERT INTO outbox_workers VALUES('01a2b42b-63e3-775f-814a-582694723234','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',9127,'0.1.0','["running"]','running','2026-12-26T21:04:32.253000Z','2026-12-26T21:04:32.253000Z');
CREATE TABLE outbox_queues (
  queue TEXT NOT NULL PRIMARY KEY
    CONSTRAINT queue_is_not_empty CHECK (queue <> ''),
  paused_at TEXT,
  paused_by TEXT,
  reason TEXT NOT NULL DEFAULT '',
  rate_limit INTEGER,
  rate_period_ms INTEGER,
  tokens REAL NOT NULL DEFAULT 0,
  refilled_at TEXT,
  CONSTRAINT somebody_paused_it CHECK ((paused_at IS NULL) = (paused_by IS NULL)),
  CONSTRAINT a_rate_is_whole CHECK (
    (rate_limit IS NULL) = (rate_period_ms IS NULL)
    AND (rate_limit IS NULL OR (rate_limit > 0 AND rate_period_ms > 0)))
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_queues VALUES('waiting','2026-12-26T21:04:08.118000Z','ops','',NULL,NULL,0.0,NULL);
CREATE TABLE outbox_schedules (
  name TEXT NOT NULL PRIMARY KEY
    CONSTRAINT name_is_not_empty CHECK (name <> ''),
  cron TEXT NOT NULL,
  time_zone TEXT NOT NULL,
  type TEXT NOT NULL,
  missed TEXT NOT NULL
    CONSTRAINT missed_is_known CHECK (missed IN ('skip', 'one', 'all')),
  most_missed INTEGER NOT NULL
    CONSTRAINT most_missed_is_1_to_100 CHECK (most_missed BETWEEN 1 AND 100),
  definition_hash TEXT NOT NULL,
  decided_until TEXT NOT NULL,
  last_slot_at TEXT,
  last_event_id TEXT,
  paused_at TEXT,
  paused_by TEXT,
  reason TEXT NOT NULL DEFAULT '',
  created_at TEXT NOT NULL,
  CONSTRAINT a_run_has_its_event CHECK ((last_slot_at IS NULL) = (last_event_id IS NULL)),
  CONSTRAINT somebody_paused_it CHECK ((paused_at IS NULL) = (paused_by IS NULL))
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_schedules VALUES('leap','0 0 29 2 *','UTC','report.due','one',10,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-26T21:04:04.622000Z','2026-12-26T21:04:31.611000Z','01a2b42b-617d-72f5-8a44-2128287c24b8',NULL,NULL,'','2026-12-26T21:04:04.622000Z');
CREATE TABLE outbox_schedule_slots (
  schedule TEXT NOT NULL
    REFERENCES outbox_schedules (name) ON DELETE CASCADE,
  slot_at TEXT NOT NULL,
  event_id TEXT NOT NULL,
  fired_at TEXT NOT NULL,
  PRIMARY KEY (schedule, slot_at)
) STRICT, WITHOUT ROWID;
CREATE TABLE inbox_messages (
  id INTEGER PRIMARY KEY AUTOINCREMENT,
  consumer TEXT NOT NULL,
  source TEXT NOT NULL,
  message_id TEXT NOT NULL,
  content_hash BLOB NOT NULL,
  ordering_key TEXT NOT NULL,
  version INTEGER NOT NULL,
  version_waived INTEGER NOT NULL DEFAULT FALSE,
  type TEXT NOT NULL,
  partition_key BLOB NOT NULL,
  headers BLOB NOT NULL,
  body BLOB NOT NULL,
  status TEXT NOT NULL,
  attempts INTEGER NOT NULL,
  failure_code TEXT NOT NULL,
  available_at TEXT NOT NULL,
  received_at TEXT NOT NULL,
  CONSTRAINT status_is_known CHECK (status IN ('pending', 'failed')),
  CONSTRAINT attempts_are_not_negative CHECK (attempts >= 0),
  CONSTRAINT a_failure_has_its_code CHECK (status <> 'failed' OR failure_code <> '')
) STRICT;
INSERT INTO inbox_messages VALUES(1,'billing','shop','B1',X'91e3576f707909ac09ee04546d97f88ba7ed99f58785a847eab502499f56c570','order/B',1,0,'order.changed',X'',X'32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a423131343a706f737472696465722d7479706531333a6f726465722e6368616e676564',X'4231','failed',1,'not_found','2026-12-26T21:04:31.743000Z','2026-12-26T21:04:31.743000Z');
INSERT INTO inbox_messages VALUES(2,'billing','shop','B2',X'c21c5049a1a06f802f97f0bb1550e2f860ada6081c187a2cc0de6ea327cb991d','order/B',2,0,'order.changed',X'',X'32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3231323a706f737472696465722d6964323a423231343a706f737472696465722d7479706531333a6f726465722e6368616e676564',X'4232','pending',0,'behind','2026-12-26T21:04:31.747000Z','2026-12-26T21:04:31.747000Z');
INSERT INTO inbox_messages VALUES(3,'billing','shop','C1',X'd8a79a5ac112d09cc541fe02a6b3eb561ebaf34b9d3ee736d662145e25baef37','order/C',1,0,'order.changed',X'',X'32323a706f737472696465722d6167677265676174652d6964313a4332343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a433131343a706f737472696465722d7479706531333a6f726465722e6368616e676564',X'4331','pending',1,'unavailable','2026-12-26T22:04:31.749000Z','2026-12-26T21:04:31.749000Z');
CREATE TABLE inbox_versions (
  consumer TEXT NOT NULL,
  source TEXT NOT NULL,
  ordering_key TEXT NOT NULL,
  version INTEGER NOT NULL,
  PRIMARY KEY (consumer, source, ordering_key),
  CONSTRAINT version_is_not_negative CHECK (version >= 0)
) STRICT, WITHOUT ROWID;
INSERT INTO inbox_versions VALUES('billing','shop','order/A',3);
CREATE TABLE saga_definitions (
  fingerprint TEXT NOT NULL,
  saga TEXT NOT NULL,
  version INTEGER NOT NULL,
  graph TEXT NOT NULL,
  PRIMARY KEY (fingerprint)
);
INSERT INTO saga_definitions VALUES('1c20e6ef89c8c733','trip',1,'{"name":"trip","version":1,"started_by":"trip.planned","deadline":0,"reuse_key":false,"continue_undo":false,"if_missing":"wait","steps":[{"name":"hotel","kind":"compensatable","parallel":false,"conditional":false,"command":"hotel.book","undo":"hotel.cancel","ask":"","signal":"","timeout":3600000,"retry_delays":[1000,5000,30000],"undo_retry_delays":[]},{"name":"card","kind":"pivot","parallel":false,"conditional":false,"command":"card.charge","undo":"","ask":"","signal":"","timeout":3000,"retry_delays":[],"undo_retry_delays":[5000,30000,120000,600000]},{"name":"journey","kind":"retriable","parallel":false,"conditional":false,"command":"","undo":"","ask":"","signal":"trip.ended","timeout":0,"retry_delays":[1000,5000,30000],"undo_retry_delays":[5000,30000,120000,600000]}]}');
CREATE TABLE saga_instances (
  id TEXT NOT NULL,
  saga TEXT NOT NULL,
  version INTEGER NOT NULL,
  fingerprint TEXT NOT NULL,
  saga_key TEXT NOT NULL,
  parent_id TEXT,
  state TEXT NOT NULL,
  saga_data TEXT NOT NULL,
  progress TEXT NOT NULL,
  failure_code TEXT NOT NULL,
  stuck_reason TEXT NOT NULL,
  row_version INTEGER NOT NULL,
  started_at TEXT NOT NULL,
  updated_at TEXT NOT NULL,
  next_timer_at TEXT,
  finished_at TEXT,
  PRIMARY KEY (id),
  CONSTRAINT saga_state_is_known CHECK (state IN (
    'running', 'waiting', 'compensating', 'completed', 'compensated', 'undo_failed',
    'needs_decision', 'needs_version', 'cancelled', 'abandoned')),
  CONSTRAINT a_finished_saga_has_its_time CHECK (
    (state IN ('completed', 'compensated', 'cancelled', 'abandoned')) = (finished_at IS NOT NULL)),
  CONSTRAINT a_finished_saga_has_no_timer CHECK (finished_at IS NULL OR next_timer_at IS NULL)
);
INSERT INTO saga_instances VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a','trip',1,'1c20e6ef89c8c733','needs_decision',NULL,'needs_decision','{"trip":"needs_decision","hotel_reply":{}}','{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:09.316000Z"},{"state":"undecided","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"timeout","since":"2026-12-26T21:04:12.749000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":7,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','pivot_unknown',3,'2026-12-26T21:04:08.495000Z','2026-12-26T21:04:12.749000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('01a2b42b-0cfe-73b7-bd43-163c3eef0d0a','trip',1,'1c20e6ef89c8c733','running',NULL,'running','{"trip":"running"}','{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:09.982000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-26T22:04:09.982000Z"}],"last_generation":1,"history_size":2,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',1,'2026-12-26T21:04:09.982000Z','2026-12-26T21:04:09.982000Z','2026-12-26T22:04:09.982000Z',NULL);
INSERT INTO saga_instances VALUES('01a2b42b-1032-73f1-9eb4-136762dc32ba','trip',1,'1c20e6ef89c8c733','waiting',NULL,'waiting','{"trip":"waiting","hotel_reply":{},"card_reply":{}}','{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:11.754000Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:12.476000Z"},{"state":"waiting","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:12.476000Z"}],"timers":[],"last_generation":2,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',3,'2026-12-26T21:04:10.815000Z','2026-12-26T21:04:12.476000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875','trip',1,'1c20e6ef89c8c733','completed',NULL,'completed','{"trip":"completed","hotel_reply":{},"card_reply":{}}','{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:14.251000Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:14.925000Z"},{"state":"ok","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:15.258000Z"}],"timers":[],"last_generation":3,"history_size":9,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',5,'2026-12-26T21:04:13.428000Z','2026-12-26T21:04:15.504000Z',NULL,'2026-12-26T21:04:15.504000Z');
INSERT INTO saga_instances VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf','trip',1,'1c20e6ef89c8c733','compensating',NULL,'compensating','{"trip":"compensating","hotel_reply":{}}','{"steps":[{"state":"undoing","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:16.596000Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:16.596000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":3,"due_at":"2026-12-26T22:04:16.596000Z"}],"last_generation":3,"history_size":7,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','refused','',3,'2026-12-26T21:04:15.515000Z','2026-12-26T21:04:16.596000Z','2026-12-26T22:04:16.596000Z',NULL);
INSERT INTO saga_instances VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee','trip',1,'1c20e6ef89c8c733','compensated',NULL,'compensated','{"trip":"compensated","hotel_reply":{}}','{"steps":[{"state":"undone","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:18.644000Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:18.172000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":9,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','refused','',4,'2026-12-26T21:04:17.095000Z','2026-12-26T21:04:18.644000Z',NULL,'2026-12-26T21:04:18.644000Z');
INSERT INTO saga_instances VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32','trip',1,'1c20e6ef89c8c733','undo_failed',NULL,'undo_failed','{"trip":"undo_failed","hotel_reply":{}}','{"steps":[{"state":"undo_failed","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:20.780000Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:20.143000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":10,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','refused','undo_failed',4,'2026-12-26T21:04:19.135000Z','2026-12-26T21:04:20.780000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('01a2b42b-3975-712d-82dd-c2e3c264dadb','trip',1,'1c20e6ef89c8c733','abandoned',NULL,'abandoned','{"trip":"abandoned"}','{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:21.365000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":1,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',2,'2026-12-26T21:04:21.365000Z','2026-12-26T21:04:21.873000Z',NULL,'2026-12-26T21:04:21.873000Z');
INSERT INTO saga_instances VALUES('01a2b42b-3d1c-76cf-9a87-e940d81cf53e','trip',1,'1c20e6ef89c8c733','cancelled',NULL,'cancelled','{"trip":"cancelled"}','{"steps":[{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:23.755000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":6,"turned_back":true,"cancelled":true,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','cancelled','',4,'2026-12-26T21:04:22.300000Z','2026-12-26T21:04:23.755000Z',NULL,'2026-12-26T21:04:23.755000Z');
INSERT INTO saga_instances VALUES('01a2b42b-524c-7198-805b-e9163b8ff5d1','trip',1,'1c20e6ef89c8c733','needs_version',NULL,'needs_version','{"trip":"needs_version"}','{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-26T21:04:27.724000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-26T22:04:27.724000Z"},{"kind":"resume","step":"","generation":2,"due_at":"2026-12-26T21:04:58.414000Z"}],"last_generation":2,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"unknown_version","held":[{"kind":"reply","subject":"9df3036e-b72d-8ca2-b2cf-b7dcb0b70269","content":{"answer":"ok","code":"","payload":"{}"}}],"locks":[],"parent_undoes":false}','','unknown_version',2,'2026-12-26T21:04:27.724000Z','2026-12-26T21:04:28.414000Z','2026-12-26T21:04:58.414000Z',NULL);
CREATE TABLE saga_keys (
  saga TEXT NOT NULL,
  saga_key TEXT NOT NULL,
  instance_id TEXT NOT NULL,
  PRIMARY KEY (saga, saga_key)
);
INSERT INTO saga_keys VALUES('trip','needs_decision','01a2b42b-072f-758a-9543-88da7e2dd71a');
INSERT INTO saga_keys VALUES('trip','running','01a2b42b-0cfe-73b7-bd43-163c3eef0d0a');
INSERT INTO saga_keys VALUES('trip','waiting','01a2b42b-1032-73f1-9eb4-136762dc32ba');
INSERT INTO saga_keys VALUES('trip','completed','01a2b42b-1a74-71bc-828c-25a6c2001875');
INSERT INTO saga_keys VALUES('trip','compensating','01a2b42b-229b-725a-8530-60fa5e260dcf');
INSERT INTO saga_keys VALUES('trip','compensated','01a2b42b-28c7-75a6-b933-bdaf410168ee');
INSERT INTO saga_keys VALUES('trip','undo_failed','01a2b42b-30bf-7487-a79c-b0bd971f1a32');
INSERT INTO saga_keys VALUES('trip','abandoned','01a2b42b-3975-712d-82dd-c2e3c264dadb');
INSERT INTO saga_keys VALUES('trip','cancelled','01a2b42b-3d1c-76cf-9a87-e940d81cf53e');
INSERT INTO saga_keys VALUES('trip','needs_version','01a2b42b-524c-7198-805b-e9163b8ff5d1');
CREATE TABLE saga_history (
  instance_id TEXT NOT NULL,
  seq INTEGER NOT NULL,
  recorded_at TEXT NOT NULL,
  what TEXT NOT NULL,
  step TEXT NOT NULL,
  note TEXT NOT NULL,
  actor TEXT NOT NULL,
  PRIMARY KEY (instance_id, seq)
);
INSERT INTO saga_history VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a',1,'2026-12-26T21:04:08.495000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a',2,'2026-12-26T21:04:08.495000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a',3,'2026-12-26T21:04:09.316000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a',4,'2026-12-26T21:04:09.316000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2b42b-0cfe-73b7-bd43-163c3eef0d0a',1,'2026-12-26T21:04:09.982000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-0cfe-73b7-bd43-163c3eef0d0a',2,'2026-12-26T21:04:09.982000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-1032-73f1-9eb4-136762dc32ba',1,'2026-12-26T21:04:10.815000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-1032-73f1-9eb4-136762dc32ba',2,'2026-12-26T21:04:10.815000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-1032-73f1-9eb4-136762dc32ba',3,'2026-12-26T21:04:11.754000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2b42b-1032-73f1-9eb4-136762dc32ba',4,'2026-12-26T21:04:11.754000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2b42b-1032-73f1-9eb4-136762dc32ba',5,'2026-12-26T21:04:12.476000Z','reply','card','ok','');
INSERT INTO saga_history VALUES('01a2b42b-1032-73f1-9eb4-136762dc32ba',6,'2026-12-26T21:04:12.476000Z','state','','running -> waiting','');
INSERT INTO saga_history VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a',5,'2026-12-26T21:04:12.749000Z','timer','card','timeout','');
INSERT INTO saga_history VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a',6,'2026-12-26T21:04:12.749000Z','state','','running -> needs_decision','');
INSERT INTO saga_history VALUES('01a2b42b-072f-758a-9543-88da7e2dd71a',7,'2026-12-26T21:04:12.749000Z','stuck','','pivot_unknown','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',1,'2026-12-26T21:04:13.428000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',2,'2026-12-26T21:04:13.428000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',3,'2026-12-26T21:04:14.251000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',4,'2026-12-26T21:04:14.251000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',5,'2026-12-26T21:04:14.925000Z','reply','card','ok','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',6,'2026-12-26T21:04:14.925000Z','state','','running -> waiting','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',7,'2026-12-26T21:04:15.258000Z','operator','journey','signal','ops');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',8,'2026-12-26T21:04:15.258000Z','state','','waiting -> running','');
INSERT INTO saga_history VALUES('01a2b42b-1a74-71bc-828c-25a6c2001875',9,'2026-12-26T21:04:15.504000Z','state','','running -> completed','');
INSERT INTO saga_history VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf',1,'2026-12-26T21:04:15.515000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf',2,'2026-12-26T21:04:15.515000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf',3,'2026-12-26T21:04:16.061000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf',4,'2026-12-26T21:04:16.061000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf',5,'2026-12-26T21:04:16.596000Z','reply','card','refused','');
INSERT INTO saga_history VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf',6,'2026-12-26T21:04:16.596000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2b42b-229b-725a-8530-60fa5e260dcf',7,'2026-12-26T21:04:16.596000Z','sent','hotel','hotel.cancel','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',1,'2026-12-26T21:04:17.095000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',2,'2026-12-26T21:04:17.095000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',3,'2026-12-26T21:04:17.680000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',4,'2026-12-26T21:04:17.680000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',5,'2026-12-26T21:04:18.172000Z','reply','card','refused','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',6,'2026-12-26T21:04:18.172000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',7,'2026-12-26T21:04:18.172000Z','sent','hotel','hotel.cancel','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',8,'2026-12-26T21:04:18.644000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2b42b-28c7-75a6-b933-bdaf410168ee',9,'2026-12-26T21:04:18.644000Z','state','','compensating -> compensated','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',1,'2026-12-26T21:04:19.135000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',2,'2026-12-26T21:04:19.135000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',3,'2026-12-26T21:04:19.665000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',4,'2026-12-26T21:04:19.665000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',5,'2026-12-26T21:04:20.143000Z','reply','card','refused','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',6,'2026-12-26T21:04:20.143000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',7,'2026-12-26T21:04:20.143000Z','sent','hotel','hotel.cancel','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',8,'2026-12-26T21:04:20.780000Z','reply','hotel','refused','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',9,'2026-12-26T21:04:20.780000Z','state','','compensating -> undo_failed','');
INSERT INTO saga_history VALUES('01a2b42b-30bf-7487-a79c-b0bd971f1a32',10,'2026-12-26T21:04:20.780000Z','stuck','','undo_failed','');
INSERT INTO saga_history VALUES('01a2b42b-3975-712d-82dd-c2e3c264dadb',1,'2026-12-26T21:04:21.365000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-3975-712d-82dd-c2e3c264dadb',2,'2026-12-26T21:04:21.365000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-3975-712d-82dd-c2e3c264dadb',3,'2026-12-26T21:04:21.873000Z','operator','','abandon: duplicate','ops');
INSERT INTO saga_history VALUES('01a2b42b-3975-712d-82dd-c2e3c264dadb',4,'2026-12-26T21:04:21.873000Z','state','','running -> abandoned','');
INSERT INTO saga_history VALUES('01a2b42b-3d1c-76cf-9a87-e940d81cf53e',1,'2026-12-26T21:04:22.300000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-3d1c-76cf-9a87-e940d81cf53e',2,'2026-12-26T21:04:22.300000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-3d1c-76cf-9a87-e940d81cf53e',3,'2026-12-26T21:04:22.897000Z','operator','','cancel','ops');
INSERT INTO saga_history VALUES('01a2b42b-3d1c-76cf-9a87-e940d81cf53e',4,'2026-12-26T21:04:22.897000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2b42b-3d1c-76cf-9a87-e940d81cf53e',5,'2026-12-26T21:04:23.755000Z','reply','hotel','refused','');
INSERT INTO saga_history VALUES('01a2b42b-3d1c-76cf-9a87-e940d81cf53e',6,'2026-12-26T21:04:23.755000Z','state','','compensating -> cancelled','');
INSERT INTO saga_history VALUES('01a2b42b-524c-7198-805b-e9163b8ff5d1',1,'2026-12-26T21:04:27.724000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2b42b-524c-7198-805b-e9163b8ff5d1',2,'2026-12-26T21:04:27.724000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2b42b-524c-7198-805b-e9163b8ff5d1',3,'2026-12-26T21:04:28.414000Z','state','','running -> needs_version','');
INSERT INTO saga_history VALUES('01a2b42b-524c-7198-805b-e9163b8ff5d1',4,'2026-12-26T21:04:28.414000Z','stuck','','unknown_version','');
CREATE TABLE saga_locks (
  resource TEXT NOT NULL,
  instance_id TEXT NOT NULL,
  since TEXT NOT NULL,
  PRIMARY KEY (resource)
);
CREATE TABLE saga_barrier (
  saga_id TEXT NOT NULL,
  step TEXT NOT NULL,
  state TEXT NOT NULL,
  round_no INTEGER NOT NULL,
  code TEXT NOT NULL,
  reply TEXT NOT NULL,
  created_at TEXT NOT NULL,
  PRIMARY KEY (saga_id, step),
  CONSTRAINT barrier_state_is_known CHECK (state IN ('open', 'done', 'refused', 'undone'))
);
INSERT INTO saga_barrier VALUES('01900000-0000-7000-8000-000000000001','step_1','done',0,'','{}','2026-12-26T21:04:31.716000Z');
INSERT INTO saga_barrier VALUES('01900000-0000-7000-8000-000000000001','step_2','refused',0,'','{}','2026-12-26T21:04:31.729000Z');
INSERT INTO saga_barrier VALUES('01900000-0000-7000-8000-000000000001','step_3','undone',0,'','{}','2026-12-26T21:04:31.736000Z');
CREATE TABLE outbox_excerpts (
  event_seq INTEGER NOT NULL,
  route TEXT NOT NULL,
  event_id TEXT NOT NULL,
  failed_at TEXT NOT NULL,
  code TEXT NOT NULL,
  excerpt TEXT NOT NULL,
  PRIMARY KEY (event_seq, route)
) STRICT;
INSERT INTO outbox_excerpts VALUES(89,'search','01900000-0000-7000-8000-000000000013','2026-12-26T21:04:30.319000Z','http_400','no room');
CREATE TABLE outbox_route_health (
  route TEXT NOT NULL,
  state TEXT NOT NULL,
  code TEXT NOT NULL,
  detail TEXT NOT NULL,
  address TEXT NOT NULL,
  relay TEXT NOT NULL,
  since TEXT NOT NULL,
  next_probe_at TEXT,
  reported_at TEXT NOT NULL,
  PRIMARY KEY (route),
  CONSTRAINT route_health_state_is_known CHECK (state IN ('down', 'failing', 'throttled'))
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_route_health VALUES('down','down','http_503','127.0.0.1:40323 answered 503. Ask the owner of the endpoint if this repeats.','http://127.0.0.1:40323/hook','relay','2026-12-26T21:04:30.362761Z','2026-12-26T21:04:31.170279Z','2026-12-26T21:04:31.043857Z');
INSERT INTO outbox_route_health VALUES('failing','failing','route_suspect','','http://127.0.0.1:37515/hook','relay','2026-12-26T21:04:30.521054Z',NULL,'2026-12-26T21:04:30.875893Z');
INSERT INTO outbox_route_health VALUES('throttled','throttled','throttled','','http://127.0.0.1:34331/hook','relay','2026-12-26T21:04:30.417147Z','2026-12-26T21:04:35.417147Z','2026-12-26T21:04:30.875986Z');
CREATE TABLE outbox_route_history (
  started_at TEXT NOT NULL,
  relay TEXT NOT NULL,
  routes TEXT NOT NULL,
  PRIMARY KEY (started_at, relay)
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_route_history VALUES('2026-12-26T21:04:04.639000Z','relay','[{"name":"orders","to":"http://127.0.0.1:36413/hook","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"recorded","to":"file:recorded.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"paused","to":"file:paused.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"sagas","to":"sagas:sagas.toml","job":false,"events":["trip.*","saga.*"],"aggregate_types":[],"match_headers":[]},{"name":"commands","to":"file:commands.jsonl","job":false,"events":["hotel.*","card.*"],"aggregate_types":[],"match_headers":[]},{"name":"search","to":"http://127.0.0.1:42249/hook","job":false,"events":["search.*"],"aggregate_types":[],"match_headers":[]},{"name":"down","to":"http://127.0.0.1:40323/hook","job":false,"events":["down.*"],"aggregate_types":[],"match_headers":[]},{"name":"failing","to":"http://127.0.0.1:37515/hook","job":false,"events":["failing.*"],"aggregate_types":[],"match_headers":[]},{"name":"throttled","to":"http://127.0.0.1:34331/hook","job":false,"events":["throttled.*"],"aggregate_types":[],"match_headers":[]}]');
CREATE TABLE outbox_adoptions (
  table_name TEXT NOT NULL PRIMARY KEY,
  method TEXT NOT NULL,
  mapping TEXT NOT NULL
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_adoptions VALUES('deleted','delete','key=id,id=id,type=event_type,payload=payload');
INSERT INTO outbox_adoptions VALUES('marked','mark','key=id,id=id,type=event_type,payload=payload,sent=sent');
INSERT INTO outbox_adoptions VALUES('triggered','trigger','key=id,id=id,type=event_type,payload=payload');
CREATE TABLE outbox_adoption_skips (
  table_name TEXT NOT NULL,
  row_key TEXT NOT NULL,
  problem TEXT,
  PRIMARY KEY (table_name, row_key)
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_adoption_skips VALUES('marked','1',NULL);
INSERT INTO outbox_adoption_skips VALUES('marked','2','type is empty. Give it a name.');
CREATE TABLE outbox_replays (
  id INTEGER NOT NULL,
  route TEXT NOT NULL,
  state TEXT NOT NULL,
  since_at TEXT NOT NULL,
  until_at TEXT NOT NULL,
  type TEXT NOT NULL,
  aggregate_type TEXT NOT NULL,
  aggregate_id TEXT NOT NULL,
  with_archive INTEGER NOT NULL,
  with_discarded INTEGER NOT NULL,
  with_empty INTEGER NOT NULL,
  skip_failed INTEGER NOT NULL,
  rate INTEGER NOT NULL,
  done_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  total INTEGER NOT NULL,
  sent INTEGER NOT NULL,
  failed INTEGER NOT NULL,
  detail TEXT NOT NULL,
  relay TEXT NOT NULL,
  token INTEGER NOT NULL,
  leased_until TEXT NOT NULL,
  created_by TEXT NOT NULL,
  reason TEXT NOT NULL,
  created_at TEXT NOT NULL,
  updated_at TEXT NOT NULL,
  PRIMARY KEY (id),
  CONSTRAINT replay_state_is_known CHECK (state IN ('running', 'completed', 'failed', 'cancelled')),
  CONSTRAINT replay_rate_is_positive CHECK (rate > 0)
) STRICT;
INSERT INTO outbox_replays VALUES(1,'search','completed','2026-12-26T20:04:29.628198Z','2026-12-26T21:04:29.628212Z','','','',0,0,0,0,1000,88,88,3,3,0,'','relay',1,'2026-12-26T21:04:29.712000Z','ops','','2026-12-26T21:04:29.640000Z','2026-12-26T21:04:29.712000Z');
INSERT INTO outbox_replays VALUES(2,'search','failed','2026-12-26T20:04:29.837433Z','2026-12-26T21:04:29.837449Z','','','',0,0,0,0,1000,85,88,3,0,0,'Event 01a2b42b-581e-72b5-9d6c-09fdbf5c003c could not be delivered (http_400: 127.0.0.1:42249 answered 400. Ask the owner of the endpoint if this repeats.).','relay',1,'2026-12-26T21:04:29.955000Z','ops','','2026-12-26T21:04:29.843000Z','2026-12-26T21:04:29.956000Z');
INSERT INTO outbox_replays VALUES(3,'search','cancelled','2026-12-26T20:04:31.147160Z','2026-12-26T21:04:31.147177Z','','','',0,0,0,0,1000,85,88,3,0,0,'','',0,'2026-12-26T21:04:31.158000Z','ops','','2026-12-26T21:04:31.158000Z','2026-12-26T21:04:31.297000Z');
INSERT INTO outbox_replays VALUES(4,'search','running','2026-12-26T20:04:31.393543Z','2026-12-26T21:04:31.393564Z','','','',0,0,0,0,1000,85,88,3,0,0,'','',0,'2026-12-26T21:04:31.403000Z','ops','','2026-12-26T21:04:31.403000Z','2026-12-26T21:04:31.403000Z');
CREATE TABLE marked (id bigint PRIMARY KEY, event_type text, payload text, sent boolean NOT NULL DEFAULT false);
INSERT INTO marked VALUES(1,'search.changed','"marked 1"',0);
INSERT INTO marked VALUES(3,'search.changed','"marked 3"',1);
INSERT INTO marked VALUES(2,NULL,'"marked 2"',0);
INSERT INTO marked VALUES(4,'search.changed','"marked 4"',0);
CREATE TABLE deleted (id bigint PRIMARY KEY, event_type text, payload text);
INSERT INTO deleted VALUES(4,'search.changed','"deleted 4"');
CREATE TABLE triggered (id bigint PRIMARY KEY, event_type text, payload text);
INSERT INTO triggered VALUES(3,'search.changed','"triggered 3"');
INSERT INTO triggered VALUES(4,'search.changed','"triggered 4"');
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('outbox_events',162);
INSERT INTO sqlite_sequence VALUES('postrider_audit',20);
INSERT INTO sqlite_sequence VALUES('inbox_messages',3);
CREATE UNIQUE INDEX outbox_events_version
  ON outbox_events (aggregate_type, aggregate_id, aggregate_version)
  WHERE aggregate_version IS NOT NULL;
CREATE INDEX outbox_events_unrouted
  ON outbox_events (seq)
  WHERE routed_at IS NULL;
CREATE TRIGGER outbox_events_seq_ascends
BEFORE INSERT ON outbox_events
WHEN NEW.seq > 0
  AND NEW.seq <= (SELECT s.seq FROM sqlite_sequence AS s WHERE s.name = 'outbox_events')
BEGIN
  SELECT RAISE(ABORT, 'seq has to ascend: leave it out and it is made');
END;
CREATE TRIGGER outbox_events_are_immutable
BEFORE UPDATE OF seq, id, aggregate_type, aggregate_id, aggregate_version, type, payload,
  payload_bytes, content_type, headers, available_at, created_at
ON outbox_events
WHEN OLD.routed_at IS NULL
  OR coalesce(NEW.payload, NEW.payload_bytes, NEW.headers) IS NOT NULL
  OR (NEW.id, NEW.aggregate_type, NEW.aggregate_id, NEW.aggregate_version, NEW.type,
      NEW.content_type, NEW.available_at, NEW.created_at)
    IS NOT (OLD.id, OLD.aggregate_type, OLD.aggregate_id, OLD.aggregate_version, OLD.type,
      OLD.content_type, OLD.available_at, OLD.created_at)
BEGIN
  SELECT RAISE(ABORT, 'events are immutable: write a new event instead');
END;
CREATE TRIGGER outbox_events_are_routed_once
BEFORE UPDATE ON outbox_events
WHEN (OLD.routed_at IS NOT NULL AND NEW.routed_at IS NOT OLD.routed_at) OR NEW.seq IS NOT OLD.seq
BEGIN
  SELECT RAISE(ABORT, 'events are immutable and routed once: write a new event instead');
END;
CREATE UNIQUE INDEX outbox_deliveries_current
  ON outbox_deliveries (event_seq, route)
  WHERE current = 1;
CREATE INDEX outbox_deliveries_dispatched
  ON outbox_deliveries (route, delivery_timeout_at)
  WHERE status = 'dispatched';
CREATE INDEX outbox_deliveries_held
  ON outbox_deliveries (event_seq)
  WHERE status = 'held';
CREATE INDEX outbox_deliveries_dead
  ON outbox_deliveries (event_seq, route)
  WHERE status = 'failed' AND current = 1;
CREATE TRIGGER outbox_deliveries_final_stays_final
BEFORE UPDATE OF status ON outbox_deliveries
WHEN OLD.status IN ('completed', 'failed', 'discarded', 'cancelled')
  AND NEW.status <> OLD.status
  AND NOT (OLD.status = 'failed' AND NEW.status = 'discarded')
BEGIN
  SELECT RAISE(ABORT, 'a final delivery does not change: use postrider dead retry or discard');
END;
CREATE TRIGGER outbox_partitions_token_ascends
BEFORE UPDATE OF token, generation ON outbox_partitions
WHEN NEW.token < OLD.token OR NEW.generation < OLD.generation
BEGIN
  SELECT RAISE(ABORT, 'the token and the generation of a partition never go back');
END;
CREATE TRIGGER postrider_audit_is_not_changed
BEFORE UPDATE ON postrider_audit
BEGIN
  SELECT RAISE(ABORT, 'the audit is not changed: it only grows');
END;
CREATE VIEW outbox (id, event_type, payload, created_at, sent_at) AS
SELECT seq, type, coalesce(payload, payload_bytes), created_at, routed_at
FROM outbox_events;
CREATE TRIGGER outbox_insert
INSTEAD OF INSERT ON outbox
BEGIN
  INSERT INTO outbox_events (type, payload)
  VALUES (NEW.event_type, NEW.payload);
END;
CREATE INDEX outbox_keys_age
  ON outbox_keys (created_at);
CREATE INDEX inbox_receipts_age
  ON inbox_receipts (received_at);
CREATE INDEX outbox_deliveries_pending
  ON outbox_deliveries (route, event_seq, available_at, ordering_key, status, kind)
  WHERE status = 'pending' AND kind = 'publish';
CREATE INDEX outbox_deliveries_blocking
  ON outbox_deliveries (route, ordering_key, event_seq)
  WHERE current = 1
    AND (status IN ('pending', 'dispatched') OR (status = 'failed' AND on_failed = 'halt'))
    AND kind = 'publish';
CREATE UNIQUE INDEX outbox_jobs_event
  ON outbox_deliveries (event_seq, job, queue, generation)
  WHERE kind = 'job';
CREATE UNIQUE INDEX outbox_jobs_unique
  ON outbox_deliveries (job, unique_key)
  WHERE unique_key IS NOT NULL AND status IN ('pending', 'dispatched');
CREATE INDEX outbox_jobs_take
  ON outbox_deliveries (queue, priority, available_at, id)
  WHERE status = 'pending' AND transport = 'database';
CREATE INDEX outbox_jobs_hand_out
  ON outbox_deliveries (route, available_at, id)
  WHERE status = 'pending' AND transport = 'broker';
CREATE INDEX outbox_jobs_serial
  ON outbox_deliveries (queue, serial_key, event_seq, id)
  WHERE serial_key IS NOT NULL AND status IN ('pending', 'dispatched');
CREATE UNIQUE INDEX outbox_jobs_serial_slot
  ON outbox_deliveries (queue, serial_key, serial_slot)
  WHERE serial_slot IS NOT NULL;
CREATE INDEX outbox_jobs_worker
  ON outbox_deliveries (worker)
  WHERE status = 'dispatched' AND worker IS NOT NULL;
CREATE INDEX outbox_jobs_timeout
  ON outbox_deliveries (delivery_timeout_at)
  WHERE status = 'dispatched' AND kind = 'job';
CREATE INDEX outbox_workers_alive
  ON outbox_workers (last_seen_at)
  WHERE state IN ('running', 'quiet', 'stopping');
CREATE INDEX outbox_workers_ended
  ON outbox_workers (last_seen_at)
  WHERE state IN ('stopped', 'dead');
CREATE TRIGGER outbox_workers_end_once
BEFORE UPDATE OF state ON outbox_workers
WHEN OLD.state IN ('stopped', 'dead') AND NEW.state <> OLD.state
BEGIN
  SELECT RAISE(ABORT, 'a worker that has ended does not come back: start it anew');
END;
CREATE UNIQUE INDEX inbox_messages_identity
  ON inbox_messages (consumer, source, message_id, content_hash);
CREATE INDEX inbox_messages_line
  ON inbox_messages (consumer, source, ordering_key, version, id);
CREATE INDEX inbox_messages_due
  ON inbox_messages (consumer, source, status, available_at);
CREATE INDEX saga_instances_started_idx
  ON saga_instances (started_at, id);
CREATE INDEX saga_instances_finished_idx
  ON saga_instances (finished_at)
  WHERE finished_at IS NOT NULL;
CREATE TRIGGER outbox_events_normalize
BEFORE INSERT ON outbox_events
WHEN NEW.id IS NULL OR NEW.content_type IS NULL OR NEW.created_at IS NULL
  OR length(NEW.id) = 32 OR NEW.id <> lower(NEW.id)
  OR (NEW.created_at NOT GLOB '????-??-??T??:??:??.??????Z'
    AND (julianday(NEW.created_at) IS NOT NULL OR CAST(NEW.created_at AS REAL) >= 1e9))
  OR CAST(NEW.available_at AS REAL) >= 1e9
BEGIN
  INSERT INTO outbox_events (
    seq, id, aggregate_type, aggregate_id, aggregate_version, type, content_type, available_at,
    created_at, routed_at, headers, payload, payload_bytes)
  SELECT
    nullif(NEW.seq, -1),
    lower(CASE length(given.id)
      WHEN 32 THEN printf('%s-%s-%s-%s-%s', substr(given.id, 1, 8), substr(given.id, 9, 4),
        substr(given.id, 13, 4), substr(given.id, 17, 4), substr(given.id, 21))
      ELSE given.id
    END),
    NEW.aggregate_type, NEW.aggregate_id, NEW.aggregate_version, NEW.type,
    coalesce(NEW.content_type, 'application/json'),
    CASE
      WHEN given.available >= 1e9 THEN coalesce(
        strftime('%Y-%m-%dT%H:%M:%f000Z',
          given.available / iif(given.available >= 1e11, 1000, 1), 'unixepoch'),
        'out of range')
      ELSE NEW.available_at
    END,
    CASE
      WHEN NEW.created_at GLOB '????-??-??T??:??:??.??????Z' THEN NEW.created_at
      WHEN given.created >= 1e9 THEN coalesce(
        strftime('%Y-%m-%dT%H:%M:%f000Z',
          given.created / iif(given.created >= 1e11, 1000, 1), 'unixepoch'),
        'out of range')
      ELSE coalesce(
        strftime('%Y-%m-%dT%H:%M:%f000Z', coalesce(NEW.created_at, 'now')), NEW.created_at)
    END,
    NEW.routed_at, NEW.headers, NEW.payload, NEW.payload_bytes
  FROM (
    SELECT
      coalesce(NEW.id, printf('%012x7%03x%x%03x%012x',
        CAST(strftime('%s', 'now') AS INTEGER) * 1000
          + CAST(substr(strftime('%f', 'now'), 4) AS INTEGER),
        random() & 4095, 8 + (random() & 3), random() & 4095, random() & 281474976710655)) AS id,
      CAST(NEW.created_at AS REAL) AS created,
      CAST(NEW.available_at AS REAL) AS available) AS given;
  SELECT RAISE(IGNORE);
END;
CREATE TRIGGER postrider_forward_7c1bdcf7 AFTER INSERT ON `triggered` FOR EACH ROW
BEGIN
INSERT INTO outbox_events
  (id, aggregate_type, aggregate_id, type, payload, content_type, headers, available_at)
SELECT
  CASE WHEN length(lower(replace(CAST(NEW.`id` AS text), '-', ''))) = 32 AND lower(replace(CAST(NEW.`id` AS text), '-', '')) NOT GLOB '*[^0-9a-f]*' THEN lower(replace(CAST(NEW.`id` AS text), '-', '')) END,
  CASE WHEN nullif(CAST(NULL AS text), '') IS NOT NULL THEN coalesce(nullif(CAST(NULL AS text), ''), 'triggered') END,
  nullif(CAST(NULL AS text), ''),
  CAST(NEW.`event_type` AS text),
  CAST(NEW.`payload` AS text),
  coalesce(nullif(CAST(NULL AS text), ''), 'application/json'),
  nullif(nullif(CAST(NULL AS text), ''), 'null'),
  NULL;
END;
COMMIT;
