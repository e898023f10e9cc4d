PRAGMA journal_mode = WAL;
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE postrider_schema (
  number INTEGER NOT NULL PRIMARY KEY,
  name TEXT NOT NULL,
  applied_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z')
) STRICT;
INSERT INTO postrider_schema VALUES(1,'create_outbox','2026-12-29T05:21:38.500000Z');
INSERT INTO postrider_schema VALUES(2,'create_outbox_keys','2026-12-29T05:21:38.515000Z');
INSERT INTO postrider_schema VALUES(3,'create_inbox','2026-12-29T05:21:38.520000Z');
INSERT INTO postrider_schema VALUES(4,'create_jobs','2026-12-29T05:21:38.633000Z');
INSERT INTO postrider_schema VALUES(5,'create_schedules','2026-12-29T05:21:38.636000Z');
INSERT INTO postrider_schema VALUES(6,'create_inbox_messages','2026-12-29T05:21:38.649000Z');
INSERT INTO postrider_schema VALUES(7,'create_sagas','2026-12-29T05:21:38.662000Z');
INSERT INTO postrider_schema VALUES(8,'update_insert_trigger','2026-12-29T05:21:38.670000Z');
INSERT INTO postrider_schema VALUES(9,'create_excerpts','2026-12-29T05:21:38.678000Z');
INSERT INTO postrider_schema VALUES(10,'create_route_health','2026-12-29T05:21:38.687000Z');
INSERT INTO postrider_schema VALUES(11,'create_adoptions','2026-12-29T05:21:38.706000Z');
INSERT INTO postrider_schema VALUES(12,'create_replays','2026-12-29T05:21:38.708000Z');
INSERT INTO postrider_schema VALUES(13,'speed_up_writing','2026-12-29T05:21:38.723000Z');
INSERT INTO postrider_schema VALUES(14,'create_service_failures','2026-12-29T05:21:38.727000Z');
INSERT INTO postrider_schema VALUES(15,'create_housekeeping','2026-12-29T05:21:38.744000Z');
INSERT INTO postrider_schema VALUES(16,'create_receivers','2026-12-29T05:21:38.756000Z');
INSERT INTO postrider_schema VALUES(17,'create_job_results_and_schedules','2026-12-29T05:21:38.780000Z');
INSERT INTO postrider_schema VALUES(18,'speed_up_jobs','2026-12-29T05:21:38.806000Z');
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
INSERT INTO outbox_events VALUES(2,'01900000-0000-7000-8000-000000000001','order','1',NULL,'order.placed','application/json',NULL,'2026-12-29T05:21:40.430000Z','2026-12-29T05:21:41.605000Z','{"trace":"a b"}','{"customer":"Zoë 東京","total":12345678901234567890}',NULL);
INSERT INTO outbox_events VALUES(3,'01900000-0000-7000-8000-000000000002','order','2',NULL,'order.placed','application/xml',NULL,'2026-12-29T05:21:40.622000Z','2026-12-29T05:21:41.605000Z',NULL,'<order/>',NULL);
INSERT INTO outbox_events VALUES(4,'01900000-0000-7000-8000-000000000003','order','3',NULL,'order.placed','application/octet-stream',NULL,'2026-12-29T05:21:40.855000Z','2026-12-29T05:21:41.605000Z',NULL,NULL,X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff');
INSERT INTO outbox_events VALUES(5,'01a2c03f-4305-75ff-813d-2211115f26e4',NULL,NULL,NULL,'unknown','application/json',NULL,'2026-12-29T05:21:41.126000Z',NULL,NULL,'',NULL);
INSERT INTO outbox_events VALUES(6,'01a2c03f-47b1-72b0-b6b8-2b77690b04d3',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-29T05:21:42.321000Z','2026-12-29T05:21:42.321000Z',NULL,'"done"',NULL);
INSERT INTO outbox_events VALUES(7,'01a2c03f-4b60-7593-987c-231ad66ff8ea',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-29T05:21:43.264000Z','2026-12-29T05:21:43.264000Z',NULL,'"crashed"',NULL);
INSERT INTO outbox_events VALUES(8,'01a2c03f-4d95-771f-b750-839eb3ceeb3c',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-29T05:21:43.830000Z','2026-12-29T05:21:43.829000Z',NULL,'"failing"',NULL);
INSERT INTO outbox_events VALUES(9,'01a2c03f-4e71-7088-8476-ae6099d9347e',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-29T05:21:44.049000Z','2026-12-29T05:21:44.049000Z',NULL,'"failing"',NULL);
INSERT INTO outbox_events VALUES(10,'01a2c03f-5296-7424-83d2-849cb90e24b3',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-29T05:21:45.111000Z','2026-12-29T05:21:45.110000Z',NULL,'"cancelled"',NULL);
INSERT INTO outbox_events VALUES(11,'01a2c03f-54b1-73c4-b6f9-968b8b4ecc14',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-29T05:21:45.650000Z','2026-12-29T05:21:45.649000Z',NULL,'"waiting"',NULL);
INSERT INTO outbox_events VALUES(12,'01a2c03f-5738-7434-b700-07a9dfb97da1',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:21:46.309000Z','2026-12-29T05:21:46.832000Z',NULL,'{"trip": "needs_decision"}',NULL);
INSERT INTO outbox_events VALUES(13,'01a2c03f-5941-730b-8476-28478d1a9484',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:21:46.818000Z','2026-12-29T05:21:47.346000Z','{"saga-command-id":"a6a5548f-d393-87c7-ab60-e9b7b83e14a8","saga-id":"01a2c03f-5934-71b0-acf5-227392c0442a","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"needs_decision"}',NULL);
INSERT INTO outbox_events VALUES(14,'01a2c03f-5941-730c-8b3a-172788489c22',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:21:46.804000Z','2026-12-29T05:21:46.818000Z','2026-12-29T05:21:47.346000Z','{"saga-id":"01a2c03f-5934-71b0-acf5-227392c0442a","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(15,'01a2c03f-5dde-7468-9bcd-997a1e9c53e9',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:21:47.998000Z','2026-12-29T05:21:48.269000Z','{"saga-answer":"ok","saga-command-id":"a6a5548f-d393-87c7-ab60-e9b7b83e14a8","saga-id":"01a2c03f-5934-71b0-acf5-227392c0442a"}','{}',NULL);
INSERT INTO outbox_events VALUES(16,'01a2c03f-5eeb-7750-bfe3-fa3cf8fbe49f',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-29T05:21:48.267000Z','2026-12-29T05:21:48.837000Z','{"saga-command-id":"1295f3d3-fe51-84e2-a08d-073929e15e0d","saga-id":"01a2c03f-5934-71b0-acf5-227392c0442a","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"needs_decision","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(17,'01a2c03f-5eeb-7751-804e-f9091a7ab111',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T05:21:51.266000Z','2026-12-29T05:21:48.267000Z','2026-12-29T05:21:48.837000Z','{"saga-id":"01a2c03f-5934-71b0-acf5-227392c0442a","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(18,'01a2c03f-62fb-7732-8a8d-063c10163500',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:21:49.307000Z','2026-12-29T05:21:49.647000Z',NULL,'{"trip": "running"}',NULL);
INSERT INTO outbox_events VALUES(19,'01a2c03f-644e-70b1-b6d9-3f87391f6854',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:21:49.646000Z','2026-12-29T05:21:50.014000Z','{"saga-command-id":"dbc33d85-fba6-8e6c-ac74-43fabf28b1cb","saga-id":"01a2c03f-644d-7703-bf35-53a259f9f93d","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"running"}',NULL);
INSERT INTO outbox_events VALUES(20,'01a2c03f-644e-70b2-9425-5c270ef5e1cd',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:21:49.645000Z','2026-12-29T05:21:49.646000Z','2026-12-29T05:21:50.014000Z','{"saga-id":"01a2c03f-644d-7703-bf35-53a259f9f93d","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(21,'01a2c03f-6840-7532-9e87-279084b6e8c1',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:21:50.656000Z','2026-12-29T05:21:51.106000Z',NULL,'{"trip": "waiting"}',NULL);
INSERT INTO outbox_events VALUES(22,'01a2c03f-69f6-703f-9a34-17d9d7b3fd75',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:21:51.095000Z','2026-12-29T05:21:51.649000Z','{"saga-command-id":"a72e2d7e-2c16-8bb9-a97d-9dafdd0d22bc","saga-id":"01a2c03f-69f6-765a-b0ca-0a01e54df3ca","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"waiting"}',NULL);
INSERT INTO outbox_events VALUES(23,'01a2c03f-69f6-7040-8e5b-c2abf3f63921',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:21:51.094000Z','2026-12-29T05:21:51.095000Z','2026-12-29T05:21:51.649000Z','{"saga-id":"01a2c03f-69f6-765a-b0ca-0a01e54df3ca","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(24,'01a2c03f-6c04-72e4-9dd0-d3de5575015c',NULL,NULL,NULL,'saga.trip.timer','application/json',NULL,'2026-12-29T05:21:51.633000Z','2026-12-29T05:21:52.905000Z','{"saga-id":"01a2c03f-5934-71b0-acf5-227392c0442a","saga-timer-generation":"2","saga-timer-requeued":"true"}','{}',NULL);
INSERT INTO outbox_events VALUES(25,'01a2c03f-6f06-7297-a94a-814b814b7737',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:21:52.391000Z','2026-12-29T05:21:52.905000Z','{"saga-answer":"ok","saga-command-id":"a72e2d7e-2c16-8bb9-a97d-9dafdd0d22bc","saga-id":"01a2c03f-69f6-765a-b0ca-0a01e54df3ca"}','{}',NULL);
INSERT INTO outbox_events VALUES(26,'01a2c03f-70e3-7454-8d85-2694fbd0581c',NULL,NULL,NULL,'saga.trip.stuck','application/json',NULL,'2026-12-29T05:21:52.878000Z','2026-12-29T05:21:53.656000Z','{"saga-code":"pivot_unknown","saga-id":"01a2c03f-5934-71b0-acf5-227392c0442a"}','{}',NULL);
INSERT INTO outbox_events VALUES(27,'01a2c03f-70f9-7189-beef-f8d63bb6a58c',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-29T05:21:52.889000Z','2026-12-29T05:21:53.650000Z','{"saga-command-id":"3ebfea81-9854-8e21-a3f5-3a3f90383c7c","saga-id":"01a2c03f-69f6-765a-b0ca-0a01e54df3ca","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"waiting","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(28,'01a2c03f-70f9-718a-a55d-b12c1ebeaef9',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T05:21:55.889000Z','2026-12-29T05:21:52.889000Z','2026-12-29T05:21:53.650000Z','{"saga-id":"01a2c03f-69f6-765a-b0ca-0a01e54df3ca","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(29,'01a2c03f-7575-774d-aec9-3800fe591afb',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:21:54.037000Z','2026-12-29T05:21:54.409000Z','{"saga-answer":"ok","saga-command-id":"3ebfea81-9854-8e21-a3f5-3a3f90383c7c","saga-id":"01a2c03f-69f6-765a-b0ca-0a01e54df3ca"}','{}',NULL);
INSERT INTO outbox_events VALUES(30,'01a2c03f-79a3-7568-afb1-6ece80b09f4c',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:21:55.108000Z','2026-12-29T05:21:55.479000Z',NULL,'{"trip": "completed"}',NULL);
INSERT INTO outbox_events VALUES(31,'01a2c03f-7b15-7296-b824-17e00c976920',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:21:55.477000Z','2026-12-29T05:21:55.973000Z','{"saga-command-id":"c6466826-6b8b-8155-b0dc-69e08e869b08","saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"completed"}',NULL);
INSERT INTO outbox_events VALUES(32,'01a2c03f-7b15-7297-a254-00ed0da86b3b',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:21:55.476000Z','2026-12-29T05:21:55.477000Z','2026-12-29T05:21:55.973000Z','{"saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(33,'01a2c03f-7f30-7620-a9d8-65d0e3e82ece',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:21:56.537000Z','2026-12-29T05:21:56.896000Z','{"saga-answer":"ok","saga-command-id":"c6466826-6b8b-8155-b0dc-69e08e869b08","saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b"}','{}',NULL);
INSERT INTO outbox_events VALUES(34,'01a2c03f-8077-713b-9f88-da7796978bc6',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-29T05:21:56.855000Z','2026-12-29T05:21:57.511000Z','{"saga-command-id":"4bba2412-78ea-861d-93d7-13d4633b85ab","saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"completed","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(35,'01a2c03f-8077-713c-9ba1-0d9a2b07feed',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T05:21:59.854000Z','2026-12-29T05:21:56.855000Z','2026-12-29T05:21:57.511000Z','{"saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(36,'01a2c03f-854b-7171-a143-b29547438151',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:21:58.092000Z','2026-12-29T05:21:58.749000Z','{"saga-answer":"ok","saga-command-id":"4bba2412-78ea-861d-93d7-13d4633b85ab","saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b"}','{}',NULL);
INSERT INTO outbox_events VALUES(37,'01a2c03f-8b90-71bf-9265-6f4c0f3d0855',NULL,NULL,NULL,'saga.trip.timer','application/json',NULL,'2026-12-29T05:21:59.715000Z','2026-12-29T05:22:00.308000Z','{"saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(38,'01a2c03f-8c7f-702f-8758-64eaa3ba1441',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:21:59.935000Z','2026-12-29T05:22:00.320000Z',NULL,'{"trip": "compensating"}',NULL);
INSERT INTO outbox_events VALUES(39,'01a2c03f-8dd6-75a1-bf5a-cfcdec1d18c1',NULL,NULL,NULL,'saga.trip.completed','application/json',NULL,'2026-12-29T05:22:00.279000Z','2026-12-29T05:22:00.796000Z','{"saga-id":"01a2c03f-7b09-73d6-a82f-5c2dbe351a0b"}','{"trip":"completed","hotel_reply":{},"card_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(40,'01a2c03f-8deb-7498-9683-9548afb48764',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:00.299000Z','2026-12-29T05:22:00.772000Z','{"saga-command-id":"9ae91fd4-3263-844f-b7bb-df07d93a6717","saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensating"}',NULL);
INSERT INTO outbox_events VALUES(41,'01a2c03f-8deb-7499-af37-c5177eae2af4',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:00.298000Z','2026-12-29T05:22:00.299000Z','2026-12-29T05:22:00.772000Z','{"saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(42,'01a2c03f-9202-7334-a14d-108f1f5fbeee',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:01.346000Z','2026-12-29T05:22:01.825000Z','{"saga-answer":"ok","saga-command-id":"9ae91fd4-3263-844f-b7bb-df07d93a6717","saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e"}','{}',NULL);
INSERT INTO outbox_events VALUES(43,'01a2c03f-93d1-748e-827d-684a9d603d15',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-29T05:22:01.810000Z','2026-12-29T05:22:02.239000Z','{"saga-command-id":"90777368-1934-8bd4-8708-1ddf1e61f332","saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"compensating","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(44,'01a2c03f-93d1-748f-8176-ace319c55abe',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T05:22:04.795000Z','2026-12-29T05:22:01.810000Z','2026-12-29T05:22:02.239000Z','{"saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(45,'01a2c03f-970e-7206-881f-875a588865b7',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:02.649000Z','2026-12-29T05:22:03.081000Z','{"saga-answer":"refused","saga-command-id":"90777368-1934-8bd4-8708-1ddf1e61f332","saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e"}','{}',NULL);
INSERT INTO outbox_events VALUES(46,'01a2c03f-98b3-7179-b2ce-6626d69190df',NULL,NULL,NULL,'hotel.cancel','application/json',NULL,'2026-12-29T05:22:03.059000Z','2026-12-29T05:22:03.682000Z','{"saga-command-id":"bed78e01-08cb-81c4-85ad-af5cb1312eef","saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensating","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(47,'01a2c03f-98b3-717a-ade1-f0de8b9b6e79',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:03.058000Z','2026-12-29T05:22:03.059000Z','2026-12-29T05:22:03.682000Z','{"saga-id":"01a2c03f-8dea-7743-ac13-d97a848d1c1e","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(48,'01a2c03f-9c84-7013-9f94-9f461814fb85',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:22:04.052000Z','2026-12-29T05:22:04.465000Z',NULL,'{"trip": "compensated"}',NULL);
INSERT INTO outbox_events VALUES(49,'01a2c03f-9e1f-72e9-b163-187cba05a354',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:04.448000Z','2026-12-29T05:22:05.255000Z','{"saga-command-id":"2648bd4b-8c28-80ec-a070-74fda97a9503","saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensated"}',NULL);
INSERT INTO outbox_events VALUES(50,'01a2c03f-9e1f-72ea-9382-8ea6e6f1b68f',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:04.446000Z','2026-12-29T05:22:04.448000Z','2026-12-29T05:22:05.255000Z','{"saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(51,'01a2c03f-a431-7564-8db5-efb7fcdc9970',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:06.009000Z','2026-12-29T05:22:06.486000Z','{"saga-answer":"ok","saga-command-id":"2648bd4b-8c28-80ec-a070-74fda97a9503","saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e"}','{}',NULL);
INSERT INTO outbox_events VALUES(52,'01a2c03f-a603-7514-9426-969296685514',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-29T05:22:06.467000Z','2026-12-29T05:22:06.907000Z','{"saga-command-id":"327a9819-6873-81b9-b257-4c28e7d7972d","saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"compensated","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(53,'01a2c03f-a603-7515-9925-c76430751bcb',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T05:22:09.466000Z','2026-12-29T05:22:06.468000Z','2026-12-29T05:22:06.907000Z','{"saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(54,'01a2c03f-a8de-7517-a6df-41e6cdb2e057',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:07.199000Z','2026-12-29T05:22:07.536000Z','{"saga-answer":"refused","saga-command-id":"327a9819-6873-81b9-b257-4c28e7d7972d","saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e"}','{}',NULL);
INSERT INTO outbox_events VALUES(55,'01a2c03f-aa24-7555-9f29-3566dfe8ff32',NULL,NULL,NULL,'hotel.cancel','application/json',NULL,'2026-12-29T05:22:07.524000Z','2026-12-29T05:22:07.854000Z','{"saga-command-id":"bfa55108-c119-84c0-bd56-3a9f2183b23d","saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"compensated","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(56,'01a2c03f-aa24-7556-8af6-54e6dfea5e0c',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:07.523000Z','2026-12-29T05:22:07.524000Z','2026-12-29T05:22:07.854000Z','{"saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(57,'01a2c03f-ad13-71f3-ac38-b4a33add22b6',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:08.276000Z','2026-12-29T05:22:08.593000Z','{"saga-answer":"ok","saga-command-id":"bfa55108-c119-84c0-bd56-3a9f2183b23d","saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e"}','{}',NULL);
INSERT INTO outbox_events VALUES(58,'01a2c03f-ae44-7259-9535-5983a504101c',NULL,NULL,NULL,'saga.trip.compensated','application/json',NULL,'2026-12-29T05:22:08.580000Z','2026-12-29T05:22:08.957000Z','{"saga-code":"refused","saga-id":"01a2c03f-9e1e-70a0-895e-50047bb8095e"}','{"trip":"compensated","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(59,'01a2c03f-b0b7-7777-8af3-6b8be4da1dc0',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:22:09.208000Z','2026-12-29T05:22:09.585000Z',NULL,'{"trip": "undo_failed"}',NULL);
INSERT INTO outbox_events VALUES(60,'01a2c03f-b226-7518-8c90-fa99a56531b9',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:09.575000Z','2026-12-29T05:22:10.122000Z','{"saga-command-id":"04c02413-b057-8f16-a0bc-7c4309abbfb4","saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"undo_failed"}',NULL);
INSERT INTO outbox_events VALUES(61,'01a2c03f-b226-7519-9233-9b2a568dde79',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:09.573000Z','2026-12-29T05:22:09.575000Z','2026-12-29T05:22:10.122000Z','{"saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(62,'01a2c03f-b7cf-732a-9fc3-30f468c7d564',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:11.024000Z','2026-12-29T05:22:11.509000Z','{"saga-answer":"ok","saga-command-id":"04c02413-b057-8f16-a0bc-7c4309abbfb4","saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1"}','{}',NULL);
INSERT INTO outbox_events VALUES(63,'01a2c03f-b99c-734a-84f2-e18f1a42c935',NULL,NULL,NULL,'card.charge','application/json',NULL,'2026-12-29T05:22:11.489000Z','2026-12-29T05:22:12.082000Z','{"saga-command-id":"434fcd3b-6304-89b7-9723-a1a4d141755d","saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"card"}','{"trip":"undo_failed","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(64,'01a2c03f-b99c-734b-9e46-182b8079fbb5',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T05:22:14.483000Z','2026-12-29T05:22:11.489000Z','2026-12-29T05:22:12.082000Z','{"saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(65,'01a2c03f-bcc4-7115-a71d-fbcd2853a6cd',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:12.292000Z','2026-12-29T05:22:12.741000Z','{"saga-answer":"refused","saga-command-id":"434fcd3b-6304-89b7-9723-a1a4d141755d","saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1"}','{}',NULL);
INSERT INTO outbox_events VALUES(66,'01a2c03f-be7b-7279-b6f8-924a0a7721e9',NULL,NULL,NULL,'hotel.cancel','application/json',NULL,'2026-12-29T05:22:12.732000Z','2026-12-29T05:22:13.087000Z','{"saga-command-id":"9772c1ca-8b90-8044-b4f7-8257338ced86","saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"undo_failed","hotel_reply":{}}',NULL);
INSERT INTO outbox_events VALUES(67,'01a2c03f-be7b-727a-bd85-90461a660682',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:12.731000Z','2026-12-29T05:22:12.732000Z','2026-12-29T05:22:13.087000Z','{"saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1","saga-timer-generation":"3"}','{}',NULL);
INSERT INTO outbox_events VALUES(68,'01a2c03f-c102-7560-9fef-c0307c269b56',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:13.378000Z','2026-12-29T05:22:13.740000Z','{"saga-answer":"refused","saga-command-id":"9772c1ca-8b90-8044-b4f7-8257338ced86","saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1"}','{}',NULL);
INSERT INTO outbox_events VALUES(69,'01a2c03f-c25d-734b-af83-b052e15cf4a0',NULL,NULL,NULL,'saga.trip.stuck','application/json',NULL,'2026-12-29T05:22:13.726000Z','2026-12-29T05:22:14.153000Z','{"saga-code":"undo_failed","saga-id":"01a2c03f-b225-7005-886c-e9b3e7eb68e1"}','{}',NULL);
INSERT INTO outbox_events VALUES(70,'01a2c03f-c50e-7545-a828-91096da214e5',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:22:14.414000Z','2026-12-29T05:22:14.781000Z',NULL,'{"trip": "abandoned"}',NULL);
INSERT INTO outbox_events VALUES(71,'01a2c03f-c66e-76fc-98a5-43cb332ba4b8',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:14.766000Z','2026-12-29T05:22:15.193000Z','{"saga-command-id":"9a9229ec-df75-829d-978c-832ea74097e8","saga-id":"01a2c03f-c66d-7531-baee-98e179e4a924","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"abandoned"}',NULL);
INSERT INTO outbox_events VALUES(72,'01a2c03f-c66e-76fd-ae5b-d21f7501ee46',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:14.766000Z','2026-12-29T05:22:14.767000Z','2026-12-29T05:22:15.193000Z','{"saga-id":"01a2c03f-c66d-7531-baee-98e179e4a924","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(73,'01a2c03f-caeb-73b6-abed-2aa99577c7f0',NULL,NULL,NULL,'saga.trip.abandoned','application/json',NULL,'2026-12-29T05:22:15.915000Z','2026-12-29T05:22:16.809000Z','{"saga-id":"01a2c03f-c66d-7531-baee-98e179e4a924"}','{"trip":"abandoned"}',NULL);
INSERT INTO outbox_events VALUES(74,'01a2c03f-cbc9-75c1-9fe0-294dc4b09e3d',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:22:16.138000Z','2026-12-29T05:22:16.809000Z',NULL,'{"trip": "cancelled"}',NULL);
INSERT INTO outbox_events VALUES(75,'01a2c03f-ce65-775c-84e0-572e281d92f4',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:16.806000Z','2026-12-29T05:22:17.382000Z','{"saga-command-id":"06441a97-e4ad-852a-a996-e12b27b9f790","saga-id":"01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"cancelled"}',NULL);
INSERT INTO outbox_events VALUES(76,'01a2c03f-ce65-775d-8636-e5cd59e1b89a',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:16.799000Z','2026-12-29T05:22:16.807000Z','2026-12-29T05:22:17.382000Z','{"saga-id":"01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(77,'01a2c03f-d336-7095-8ef3-9ab6c0099686',NULL,NULL,NULL,'saga.trip.timer','application/json',NULL,'2026-12-29T05:22:18.038000Z','2026-12-29T05:22:18.453000Z','{"saga-id":"01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(78,'01a2c03f-d710-70d2-a71c-83d97161b5ef',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:19.025000Z','2026-12-29T05:22:19.628000Z','{"saga-answer":"refused","saga-command-id":"06441a97-e4ad-852a-a996-e12b27b9f790","saga-id":"01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3"}','{}',NULL);
INSERT INTO outbox_events VALUES(79,'01a2c03f-d948-7697-83e8-f7ef7ea7f23a',NULL,NULL,NULL,'saga.trip.cancelled','application/json',NULL,'2026-12-29T05:22:19.592000Z','2026-12-29T05:22:20.029000Z','{"saga-code":"cancelled","saga-id":"01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3"}','{"trip":"cancelled"}',NULL);
INSERT INTO outbox_events VALUES(80,'01a2c03f-ebad-765b-8000-42274d17cbd1',NULL,NULL,NULL,'trip.planned','application/json',NULL,'2026-12-29T05:22:24.302000Z','2026-12-29T05:22:24.807000Z',NULL,'{"trip": "needs_version"}',NULL);
INSERT INTO outbox_events VALUES(81,'01a2c03f-eda1-7408-8b7e-a4b1a6ce3221',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:24.802000Z','2026-12-29T05:22:25.227000Z','{"saga-command-id":"077e7cf7-3f55-8f47-9c05-290e96f360c2","saga-id":"01a2c03f-ed9c-7397-9e83-49299823ffef","saga-reply-type":"saga.trip.reply","saga-round":"0","saga-step":"hotel"}','{"trip":"needs_version"}',NULL);
INSERT INTO outbox_events VALUES(82,'01a2c03f-eda1-7409-85c1-e770b4b06aaf',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T06:22:24.796000Z','2026-12-29T05:22:24.802000Z','2026-12-29T05:22:25.227000Z','{"saga-id":"01a2c03f-ed9c-7397-9e83-49299823ffef","saga-timer-generation":"1"}','{}',NULL);
INSERT INTO outbox_events VALUES(83,'01a2c03f-f248-7018-b9db-8ada7a102261',NULL,NULL,NULL,'saga.trip.reply','application/json',NULL,'2026-12-29T05:22:25.993000Z','2026-12-29T05:22:26.609000Z','{"saga-answer":"ok","saga-command-id":"077e7cf7-3f55-8f47-9c05-290e96f360c2","saga-id":"01a2c03f-ed9c-7397-9e83-49299823ffef"}','{}',NULL);
INSERT INTO outbox_events VALUES(84,'01a2c03f-f4a5-7790-b5a0-a27d6d852f70',NULL,NULL,NULL,'saga.trip.stuck','application/json',NULL,'2026-12-29T05:22:26.597000Z','2026-12-29T05:22:27.061000Z','{"saga-code":"unknown_version","saga-id":"01a2c03f-ed9c-7397-9e83-49299823ffef"}','{}',NULL);
INSERT INTO outbox_events VALUES(85,'01a2c03f-f4a5-7791-9078-9b896e4aa347',NULL,NULL,NULL,'saga.trip.timer','application/json','2026-12-29T05:22:56.596000Z','2026-12-29T05:22:26.597000Z','2026-12-29T05:22:27.055000Z','{"saga-id":"01a2c03f-ed9c-7397-9e83-49299823ffef","saga-timer-generation":"2"}','{}',NULL);
INSERT INTO outbox_events VALUES(86,'01a2c03f-fcd5-7ba1-ad77-8cbf5ad2d976',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.694000Z','2026-12-29T05:22:28.694000Z',NULL,'{"id":"985c8762-2d8b-8d01-a689-4c278a5f2ee9"}',NULL);
INSERT INTO outbox_events VALUES(87,'01a2c03f-fcd7-78a5-b8a6-8a2184ccbb15',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.695000Z','2026-12-29T05:22:28.695000Z',NULL,'{"id":"5ee93cf9-35f5-80be-8c3d-897d8786bc14"}',NULL);
INSERT INTO outbox_events VALUES(88,'01a2c03f-fcd8-7382-90d6-8561e075bd6b',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.696000Z','2026-12-29T05:22:28.696000Z',NULL,'{"id":"c9b16260-9736-8a7a-a86b-85a9c1de42de"}',NULL);
INSERT INTO outbox_events VALUES(89,'01a2c03f-fcd8-7d8c-9c54-f2a3ccb26999',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.696000Z','2026-12-29T05:22:28.696000Z',NULL,'{"id":"1ef10ca5-67a9-8e23-8a52-2a3174b6660b"}',NULL);
INSERT INTO outbox_events VALUES(90,'01a2c03f-fcef-75eb-b919-2359edc41039',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.719000Z','2026-12-29T05:22:28.719000Z',NULL,'{"id":"c8026c08-bd32-8f70-a841-55ac6f576554"}',NULL);
INSERT INTO outbox_events VALUES(91,'01a2c03f-fcf0-7369-bea7-fca3c1f0b3f0',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.720000Z','2026-12-29T05:22:28.720000Z',NULL,'{"id":"7bc0fbd9-98b7-8311-aa60-29e1f76720ce"}',NULL);
INSERT INTO outbox_events VALUES(92,'01a2c03f-fcf0-7dc1-9daf-923b8ad2d79c',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.720000Z','2026-12-29T05:22:28.720000Z',NULL,'{"id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242"}',NULL);
INSERT INTO outbox_events VALUES(93,'01a2c03f-fcf8-7c71-9e9d-418ecf3e2afe',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.728000Z','2026-12-29T05:22:28.728000Z',NULL,'{"id":"16dbbf4e-c903-8ae3-ae87-59ae2e842bd6"}',NULL);
INSERT INTO outbox_events VALUES(94,'01a2c03f-fcfb-71e4-9e17-e5fbaaae66f1',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:28.731000Z','2026-12-29T05:22:28.731000Z',NULL,'{"id":"6f811b41-0fa1-8097-a2a2-8a21c4eda4c1"}',NULL);
INSERT INTO outbox_events VALUES(95,'01a2c03f-ffa0-7257-9bd1-977ea716dc2d',NULL,NULL,NULL,'add','application/json',NULL,'2026-12-29T05:22:29.411000Z','2026-12-29T05:22:29.408000Z',NULL,'{"numbers": [1, 2]}',NULL);
INSERT INTO outbox_events VALUES(96,'01a2c040-01f6-7193-8096-6516355f8b5d',NULL,NULL,NULL,'add','application/json',NULL,'2026-12-29T05:22:30.007000Z','2026-12-29T05:22:30.006000Z',NULL,'{"numbers": [3, 4], "needs_repair": true}',NULL);
INSERT INTO outbox_events VALUES(97,'01a2c040-02fb-7755-b6be-d799acdbc234',NULL,NULL,NULL,'add','application/json',NULL,'2026-12-29T05:22:30.267000Z','2026-12-29T05:22:30.267000Z',NULL,'{"numbers": [5, 6], "needs_repair": true}',NULL);
INSERT INTO outbox_events VALUES(98,'01a2c040-0b56-794c-81d9-ab05592fdd4a',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:32.407000Z','2026-12-29T05:22:44.990000Z','{"saga-id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242","saga-step":"hotel","saga-command-id":"13f9dcb1-e706-810c-8b59-90370ba567cf","saga-round":"0","saga-reply-type":"saga.order.reply"}','{}',NULL);
INSERT INTO outbox_events VALUES(99,'01a2c040-0cd1-72f9-9b05-1c6ee087becc',NULL,NULL,NULL,'hotel.book','application/json',NULL,'2026-12-29T05:22:32.785000Z','2026-12-29T05:22:44.990000Z','{"saga-id":"7bc0fbd9-98b7-8311-aa60-29e1f76720ce","saga-step":"hotel","saga-command-id":"0d01dd8f-ca45-8838-ba2c-594185ae18ef","saga-round":"0","saga-reply-type":"saga.order.reply"}','{}',NULL);
INSERT INTO outbox_events VALUES(100,'01a2c040-0d27-79e5-860e-64e457db9cdb',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:32.872000Z','2026-12-29T05:22:32.872000Z',NULL,'{"id":"e3576e86-a4d1-8990-af02-92b253b182db"}',NULL);
INSERT INTO outbox_events VALUES(101,'01a2c040-0df5-7a81-a822-ff7f7ad9bda6',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:33.079000Z','2026-12-29T05:22:33.079000Z',NULL,'{"id":"962f2d28-4464-823d-aa02-cd20c5e813b3"}',NULL);
INSERT INTO outbox_events VALUES(102,'01a2c040-0df8-7453-874a-239576afc634',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:33.080000Z','2026-12-29T05:22:33.080000Z',NULL,'{"id":"90eb7403-4c26-8b56-a99c-27329e9d49ad"}',NULL);
INSERT INTO outbox_events VALUES(103,'01a2c040-0e1a-78a1-8f1f-91dc782f96c6',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:33.115000Z','2026-12-29T05:22:33.115000Z',NULL,'{"id":"6f811b41-0fa1-8097-a2a2-8a21c4eda4c1"}',NULL);
INSERT INTO outbox_events VALUES(104,'01a2c040-1219-72f5-b336-608c0762e60e',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:34.138000Z','2026-12-29T05:22:34.138000Z',NULL,'{"id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242"}',NULL);
INSERT INTO outbox_events VALUES(105,'01a2c040-1770-7c2d-9405-a2d1c0461fc8',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:35.520000Z','2026-12-29T05:22:35.520000Z',NULL,'{"id":"ade3fb92-8fde-84e6-9f65-38ea736cf818"}',NULL);
INSERT INTO outbox_events VALUES(106,'01a2c040-2303-7b05-8778-39e175788372',NULL,NULL,NULL,'hotel.cancel','application/json',NULL,'2026-12-29T05:22:38.473000Z','2026-12-29T05:22:44.990000Z','{"saga-id":"c0c728de-fdea-86f2-b2ba-8a40e4d7b242","saga-step":"hotel","saga-command-id":"0e30c984-ec36-8925-aa5f-d0eac4eb2f36","saga-round":"0","saga-reply-type":"saga.order.reply"}','{}',NULL);
INSERT INTO outbox_events VALUES(107,'01a2c040-235c-7e07-99a7-1f3239bfd022',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:38.565000Z','2026-12-29T05:22:38.565000Z',NULL,'{"id":"ade3fb92-8fde-84e6-9f65-38ea736cf818","timer":6}',NULL);
INSERT INTO outbox_events VALUES(108,'01a2c040-2a1e-70ca-b719-6016dc7c4ae6',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:40.286000Z','2026-12-29T05:22:40.286000Z',NULL,'{"id":"c8026c08-bd32-8f70-a841-55ac6f576554"}',NULL);
INSERT INTO outbox_events VALUES(109,'01a2c040-2f2c-7af1-a072-cf50fcbfeef8',NULL,NULL,NULL,'saga.order','application/json',NULL,'2026-12-29T05:22:41.591000Z','2026-12-29T05:22:41.591000Z',NULL,'{"id":"c3ebaaee-b1c3-823f-9e71-f714eb194cfb"}',NULL);
INSERT INTO outbox_events VALUES(110,'01a2c040-39e2-779b-b9cd-9ac2cd37e345',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-29T05:22:44.322000Z','2026-12-29T05:22:44.990000Z',NULL,'"triggered 3"',NULL);
INSERT INTO outbox_events VALUES(111,'d5adfb7f-e27a-8035-8125-fb5d312faf04',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-29T05:22:44.943000Z','2026-12-29T05:22:45.057000Z',NULL,'"marked 3"',NULL);
INSERT INTO outbox_events VALUES(112,'b5f81680-c621-85d1-ad38-187fe9de9499',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-29T05:22:45.027000Z','2026-12-29T05:22:45.081000Z',NULL,'"deleted 3"',NULL);
INSERT INTO outbox_events VALUES(113,'01900000-0000-7000-8000-000000000013',NULL,NULL,NULL,'search.refused','application/json',NULL,'2026-12-29T05:22:46.549000Z','2026-12-29T05:22:46.622000Z',NULL,'',NULL);
INSERT INTO outbox_events VALUES(114,'01900000-0000-7000-8000-000000000018',NULL,NULL,NULL,'search.retried','application/json',NULL,'2026-12-29T05:22:47.118000Z','2026-12-29T05:22:47.185000Z',NULL,'retried',NULL);
INSERT INTO outbox_events VALUES(115,'01a2c040-4606-7182-bf38-ad35b4280315',NULL,NULL,NULL,'down.x','application/json',NULL,'2026-12-29T05:22:47.430000Z','2026-12-29T05:22:47.467000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(116,'01a2c040-4655-717a-bdd0-3b871e6d8dff',NULL,NULL,NULL,'throttled.x','application/json',NULL,'2026-12-29T05:22:47.509000Z','2026-12-29T05:22:47.573000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(117,'01a2c040-4677-77ce-8fd0-14a1b28dfb11',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(118,'01a2c040-4677-713b-8af2-cec0ae549300',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(119,'01a2c040-4677-74e0-9e5e-7764f506a800',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(120,'01a2c040-4677-7220-b082-53c781f91354',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(121,'01a2c040-4677-7a1a-a173-fbc9d1d966be',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(122,'01a2c040-4677-7342-b3e7-ed64728bff1b',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(123,'01a2c040-4677-77e8-85a1-5c1310b7826d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(124,'01a2c040-4677-76e8-9506-6064bea4983b',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(125,'01a2c040-4677-733c-9f3a-ffe13ebc9ebb',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(126,'01a2c040-4677-7c10-ae69-1310d0090b55',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(127,'01a2c040-4677-7675-a868-835ff620eef7',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(128,'01a2c040-4677-7883-8184-d30e0f8ea29d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(129,'01a2c040-4677-76e9-8b59-53252f364079',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.666000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(130,'01a2c040-4677-7f8c-b1d3-0d910efbf2ba',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(131,'01a2c040-4677-78d8-b095-54834bfacd64',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(132,'01a2c040-4677-763e-a14f-72cca36f55ff',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(133,'01a2c040-4677-7434-9353-b69fc161149f',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(134,'01a2c040-4677-72a2-90b3-20122769279b',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(135,'01a2c040-4677-79bd-9b10-b9e5c1151606',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(136,'01a2c040-4677-7d08-b5ea-be67c534002d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(137,'01a2c040-4677-76b6-90df-06b2edfa12ec',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(138,'01a2c040-4677-70e4-825b-d075465cca9b',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(139,'01a2c040-4677-7c68-830d-d715c61be91b',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.708000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(140,'01a2c040-4677-79af-85f3-d9cd4d4d3990',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(141,'01a2c040-4677-7f23-86ea-c91d93ed5d5c',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(142,'01a2c040-4677-7fe0-a6af-363626712902',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(143,'01a2c040-4677-76af-95fc-8f2fd590f8cf',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(144,'01a2c040-4677-787a-9965-b65686298d60',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(145,'01a2c040-4677-7d03-a701-a13689a15044',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(146,'01a2c040-4677-722b-b5f9-764a04960868',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(147,'01a2c040-4677-70ef-90cb-8f551c618a16',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(148,'01a2c040-4677-7958-a5e1-26efe8dbdeba',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.762000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(149,'01a2c040-4677-723b-83c2-a460327c569d',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.797000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(150,'01a2c040-4677-76ce-9af1-5934280ffff4',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.797000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(151,'01a2c040-4677-78c2-90a5-c85d1c39be04',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.797000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(152,'01a2c040-4677-76d0-917e-f9ed0171110f',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.797000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(153,'01a2c040-4677-7914-8723-a068dccc5c68',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(154,'01a2c040-4677-7947-8d98-ea0128995be6',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(155,'01a2c040-4677-7ce1-a8fe-8c3013b3fb25',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(156,'01a2c040-4677-73e1-8569-7922037422ca',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(157,'01a2c040-4677-70bb-87f5-d88b5cb6cb5e',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(158,'01a2c040-4677-7090-bb43-333547765706',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(159,'01a2c040-4677-70d0-9b2b-8c0f0992cd6e',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(160,'01a2c040-4677-7367-a96a-b1bfdc5370ad',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.846000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(161,'01a2c040-4677-7b0e-860b-c25b663a68a5',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.878000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(162,'01a2c040-4677-7ed3-996a-09c7a76a8d73',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.878000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(163,'01a2c040-4677-7316-bf0e-cb223c6ad290',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.878000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(164,'01a2c040-4677-7a90-909d-6553fbb1bacc',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.878000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(165,'01a2c040-4677-700e-a486-4c8e2bb653cd',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.878000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(166,'01a2c040-4677-7dfe-b45c-1e1356738c35',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.878000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(167,'01a2c040-4677-7594-b410-b87fac6eee46',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.918000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(168,'01a2c040-4677-7421-be0c-eea77b624782',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.918000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(169,'01a2c040-4677-779f-b258-0976c8fd49d2',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.918000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(170,'01a2c040-4677-749d-946a-6a79ea899b44',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.918000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(171,'01a2c040-4677-7735-a69f-d87b9ebe41c8',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.918000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(172,'01a2c040-4677-77d8-a09d-8cf1e298bc01',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.952000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(173,'01a2c040-4677-737f-acf3-ac7d28044696',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.952000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(174,'01a2c040-4677-7436-bda3-ec70ceb2f276',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.952000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(175,'01a2c040-4677-7c5a-a671-9109fc05ce9c',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.952000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(176,'01a2c040-4677-7c20-98e4-0a12378d69f2',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.952000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(177,'01a2c040-4677-7cc5-a6a2-4e1fa948fcc6',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.952000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(178,'01a2c040-4677-71f5-b6b7-471b1bcf24c8',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.952000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(179,'01a2c040-4677-795f-8620-d242afc23bd2',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.968000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(180,'01a2c040-4677-7b35-a7d1-42e014b22dc2',NULL,NULL,NULL,'failing.x','application/json',NULL,'2026-12-29T05:22:47.543000Z','2026-12-29T05:22:47.968000Z',NULL,'1',NULL);
INSERT INTO outbox_events VALUES(181,'01a2c040-4ca4-7ab2-8d47-6052dcb8a7f4',NULL,NULL,NULL,'search.changed','application/json',NULL,'2026-12-29T05:22:49.125000Z',NULL,NULL,'"triggered 4"',NULL);
INSERT INTO outbox_events VALUES(182,'01a2c040-4de2-74f4-a72a-491381fc1ff0',NULL,NULL,NULL,'report.due','application/json',NULL,'2026-12-29T05:22:49.443000Z',NULL,'{"postrider-schedule":"leap","postrider-slot":"2026-12-29T05:22:49.426000Z"}','{}',NULL);
INSERT INTO outbox_events VALUES(183,'01a2c040-4e6f-72b6-9a19-ce630c68897d',NULL,NULL,NULL,'participant.reply','application/json',NULL,'2026-12-29T05:22:49.583000Z',NULL,'{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}','{}',NULL);
INSERT INTO outbox_events VALUES(184,'01a2c040-4e7e-77de-bbde-878712482972',NULL,NULL,NULL,'participant.reply','application/json',NULL,'2026-12-29T05:22:49.598000Z',NULL,'{"saga-answer":"refused","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}','{}',NULL);
INSERT INTO outbox_events VALUES(185,'01a2c040-4e88-72ec-8f83-e69c3bcb7862',NULL,NULL,NULL,'participant.reply','application/json',NULL,'2026-12-29T05:22:49.608000Z',NULL,'{"saga-answer":"ok","saga-command-id":"01900000-0000-7000-8000-000000000002","saga-id":"01900000-0000-7000-8000-000000000001"}','{}',NULL);
INSERT INTO outbox_events VALUES(186,'01a2c040-4fb6-773d-bb81-944b3901040c','order','9',NULL,'order.unread','application/json',NULL,'2026-12-29T05:22:49.910000Z',NULL,NULL,'unread',NULL);
INSERT INTO outbox_events VALUES(187,'01a2c040-509c-71c5-9742-c0d4e66531b8',NULL,NULL,NULL,'ship','application/json',NULL,'2026-12-29T05:22:50.151000Z','2026-12-29T05:22:50.140000Z',NULL,'"running"',NULL);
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
INSERT INTO outbox_deliveries VALUES('01a2c03f-44b9-70d1-9e64-6bb0ad8b9a03',5,'01a2c03f-4305-75ff-813d-2211115f26e4','',NULL,'held',0,'[]',0,'halt',NULL,'2026-12-29T05:21:41.596000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44b9-70d8-85de-c9d5ac2830d1',2,'01900000-0000-7000-8000-000000000001','paused','order/1','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T05:21:41.605000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44c9-755f-8c72-3e694d73a72d',2,'01900000-0000-7000-8000-000000000001','orders','order/1','discarded',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-44b9-70d2-a986-843666cdd3a5','2026-12-29T05:21:41.605000Z',NULL,NULL,'2026-12-29T05:21:42.054000Z','http_400','127.0.0.1:35183 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44df-7453-9080-6d13b55cb59a',2,'01900000-0000-7000-8000-000000000001','recorded','order/1','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-44b9-70d5-930a-694a58f40401','2026-12-29T05:21:41.605000Z',NULL,NULL,'2026-12-29T05:21:41.605000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44b9-70d9-823c-923e70cbcfac',3,'01900000-0000-7000-8000-000000000002','paused','order/2','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T05:21:41.605000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44c9-7560-ae94-0a798053d736',3,'01900000-0000-7000-8000-000000000002','orders','order/2','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-44b9-70d3-9a64-ceaae037ad33','2026-12-29T05:21:41.605000Z',NULL,NULL,'2026-12-29T05:21:41.605000Z','http_400','127.0.0.1:35183 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44df-7454-b09c-3cdfe23d2a28',3,'01900000-0000-7000-8000-000000000002','recorded','order/2','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-44b9-70d6-aaf0-0fbe22e085ac','2026-12-29T05:21:41.605000Z',NULL,NULL,'2026-12-29T05:21:41.605000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44b9-70da-a2a1-dc6490f41f58',4,'01900000-0000-7000-8000-000000000003','paused','order/3','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T05:21:41.605000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44df-7455-aa9c-f03e859ebd9a',4,'01900000-0000-7000-8000-000000000003','recorded','order/3','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-44b9-70d7-ae62-bc0fd9f1fbe6','2026-12-29T05:21:41.605000Z',NULL,NULL,'2026-12-29T05:21:41.605000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-44e4-71e1-a159-30bbefafd1dd',4,'01900000-0000-7000-8000-000000000003','orders','order/3','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-44b9-70d4-a659-7b9ad6cf422a','2026-12-29T05:21:41.605000Z',NULL,NULL,'2026-12-29T05:21:41.605000Z','http_400','127.0.0.1:35183 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-47b1-72af-b797-418daabc63d6',6,'01a2c03f-47b1-72b0-b6b8-2b77690b04d3','@enqueue',NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c03f-492b-7654-82cd-0a5bbded9db5','2026-12-29T05:21:42.321000Z','2026-12-29T05:21:42.699000Z',NULL,'2026-12-29T05:21:42.757000Z','','',0,1,1,'job','done','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c03f-48e7-724e-848c-f2f98ea6bbca',NULL,NULL,NULL,NULL,'done',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2c03f-4b60-7592-bd32-ec94fc58c10b',7,'01a2c03f-4b60-7593-987c-231ad66ff8ea','@enqueue',NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c03f-4c98-745b-a1d2-630cec0b32c0','2026-12-29T05:21:43.264000Z','2026-12-29T05:21:43.576000Z',NULL,'2026-12-29T05:21:44.441000Z','worker_died','',0,1,1,'job','crashed','database',0,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2c03f-4c60-7669-99ff-8064b85d2176',NULL,NULL,NULL,NULL,'worker_died',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2c03f-4d95-771e-968b-9679b6ef3f0e',8,'01a2c03f-4d95-771f-b750-839eb3ceeb3c','@enqueue',NULL,'discarded',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c03f-4fd1-7341-9652-ddcf5318038b','2026-12-29T05:21:43.829000Z','2026-12-29T05:21:44.401000Z',NULL,'2026-12-29T05:21:44.882000Z','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','failing','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c03f-4fab-749e-81b2-a35614a5865d',NULL,NULL,NULL,NULL,'fail:exit_1',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2c03f-4e71-7087-b088-0ecbbd80f97e',9,'01a2c03f-4e71-7088-8476-ae6099d9347e','@enqueue',NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c03f-4fd2-7036-b326-499de4a86e5c','2026-12-29T05:21:44.049000Z','2026-12-29T05:21:44.401000Z',NULL,'2026-12-29T05:21:44.460000Z','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','failing','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c03f-4fab-749e-81b2-a35614a5865d',NULL,NULL,NULL,NULL,'fail:exit_1',NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2c03f-5296-7423-9267-1b378c6dd7a3',10,'01a2c03f-5296-7424-83d2-849cb90e24b3','@enqueue',NULL,'cancelled',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-29T05:21:45.110000Z',NULL,NULL,'2026-12-29T05:21:45.334000Z','cancelled','',0,1,1,'job','cancelled','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,'2026-12-29T05:21:45.334000Z',NULL,NULL,NULL,NULL,NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2c03f-54b1-73c3-ab00-ce68cc9b095e',11,'01a2c03f-54b1-73c4-b6f9-968b8b4ecc14','@enqueue',NULL,'pending',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-29T05:21:45.649000Z',NULL,NULL,NULL,'','',0,1,1,'job','waiting','database',-5,'customer-1',1,NULL,'fail',2,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2c03f-5b4f-7640-8807-fe17c1169b68',14,'01a2c03f-5941-730c-8b3a-172788489c22','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:21:46.808000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-6116-7059-abc8-f588c3d80b92',17,'01a2c03f-5eeb-7751-804e-f9091a7ab111','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-6bee-710b-944e-b2f6763b4750','2026-12-29T05:21:51.281000Z',NULL,NULL,'2026-12-29T05:21:51.665000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-65b9-7582-a58e-f81eedad17e4',20,'01a2c03f-644e-70b2-9425-5c270ef5e1cd','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:21:49.654000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-6bf5-71ae-9aff-e8c8bbb0f17a',23,'01a2c03f-69f6-7040-8e5b-c2abf3f63921','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:21:51.145000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-73d3-7590-8a2b-54e0d02d82bf',28,'01a2c03f-70f9-718a-a55d-b12c1ebeaef9','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-7cf9-76c9-9115-af17f20323f3','2026-12-29T05:21:55.923000Z',NULL,NULL,'2026-12-29T05:21:55.973000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-7cfa-71f9-8af1-bb0ef604194c',32,'01a2c03f-7b15-7297-a254-00ed0da86b3b','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:21:55.488000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-8306-7334-9401-d6f120293555',35,'01a2c03f-8077-713c-9ba1-0d9a2b07feed','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-8db8-7649-b750-e3312289e3a0','2026-12-29T05:21:59.856000Z',NULL,NULL,'2026-12-29T05:22:00.308000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-8faa-706c-98f3-9cfad1e05b92',41,'01a2c03f-8deb-7499-af37-c5177eae2af4','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:00.325000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-9571-7452-b498-f19a93e4f992',44,'01a2c03f-93d1-748f-8176-ace319c55abe','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-a129-75a3-bc5b-3b59474aabd4','2026-12-29T05:22:04.812000Z',NULL,NULL,'2026-12-29T05:22:05.280000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-9b21-7315-b5d8-fdb291217d10',47,'01a2c03f-98b3-717a-ade1-f0de8b9b6e79','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:03.059000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-a12d-7036-b216-b6ff4a291783',50,'01a2c03f-9e1f-72ea-9382-8ea6e6f1b68f','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:04.476000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-a7ba-77cd-845a-2b9988c30d77',53,'01a2c03f-a603-7515-9925-c76430751bcb','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-b20b-7058-9308-b58b225bcbd4','2026-12-29T05:22:09.467000Z',NULL,NULL,'2026-12-29T05:22:09.558000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-ab6d-713f-95c5-9207e6d48dd5',56,'01a2c03f-aa24-7556-8af6-54e6dfea5e0c','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:07.527000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-b449-77cd-ae69-c7acc471b80e',61,'01a2c03f-b226-7519-9233-9b2a568dde79','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:09.579000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-bbf2-703e-8d8b-6aeb0cc6ee63',64,'01a2c03f-b99c-734b-9e46-182b8079fbb5','sagas',NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c03f-c666-719e-9480-0b4bd0d9945e','2026-12-29T05:22:14.484000Z',NULL,NULL,'2026-12-29T05:22:14.781000Z','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-bfde-76b2-b8ad-c3f445ab804b',67,'01a2c03f-be7b-727a-bd85-90461a660682','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:12.733000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-c811-763c-a555-036b52d5064f',72,'01a2c03f-c66e-76fd-ae5b-d21f7501ee46','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:14.785000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-d0a5-7600-90ec-52e26f83eaa1',76,'01a2c03f-ce65-775d-8636-e5cd59e1b89a','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:16.805000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-ef4a-7490-a597-4d94a5c321a0',82,'01a2c03f-eda1-7409-85c1-e770b4b06aaf','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T06:22:24.818000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-f64d-7399-bb2f-966d95956b07',85,'01a2c03f-f4a5-7791-9078-9b896e4aa347','sagas',NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29T05:22:56.633000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcd5-7ba1-ad77-8cbf5ad2d976',86,'01a2c03f-fcd5-7ba1-ad77-8cbf5ad2d976','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a1f-7300-845d-ce715f1690b8','2026-12-29T05:22:28.694000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:32.834000Z','','',0,1,1,'job','shop','database',0,'985c8762-2d8b-8d01-a689-4c278a5f2ee9',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcd7-78a5-b8a6-8a2184ccbb15',87,'01a2c03f-fcd7-78a5-b8a6-8a2184ccbb15','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-7514-9083-90c479a5cfcc','2026-12-29T05:22:28.695000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:33.134000Z','','',0,1,1,'job','shop','database',0,'5ee93cf9-35f5-80be-8c3d-897d8786bc14',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcd8-7382-90d6-8561e075bd6b',88,'01a2c03f-fcd8-7382-90d6-8561e075bd6b','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-7515-b6d6-a3f0094c1018','2026-12-29T05:22:28.696000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:33.134000Z','','',0,1,1,'job','shop','database',0,'c9b16260-9736-8a7a-a86b-85a9c1de42de',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcd8-7d8c-9c54-f2a3ccb26999',89,'01a2c03f-fcd8-7d8c-9c54-f2a3ccb26999','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-7516-bb1a-3f608601a0b4','2026-12-29T05:22:28.697000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:33.134000Z','','',0,1,1,'job','shop','database',0,'1ef10ca5-67a9-8e23-8a52-2a3174b6660b',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcef-75eb-b919-2359edc41039',90,'01a2c03f-fcef-75eb-b919-2359edc41039','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-7517-8d13-302b395ee697','2026-12-29T05:22:28.719000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:33.134000Z','','',0,1,1,'job','shop','database',0,'c8026c08-bd32-8f70-a841-55ac6f576554',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcf0-7369-bea7-fca3c1f0b3f0',91,'01a2c03f-fcf0-7369-bea7-fca3c1f0b3f0','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-7518-983e-76171718793b','2026-12-29T05:22:28.720000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:32.834000Z','','',0,1,1,'job','shop','database',0,'7bc0fbd9-98b7-8311-aa60-29e1f76720ce',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcf0-7dc1-9daf-923b8ad2d79c',92,'01a2c03f-fcf0-7dc1-9daf-923b8ad2d79c','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-7519-a4ff-49c3c7b6dce2','2026-12-29T05:22:28.721000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:32.433000Z','','',0,1,1,'job','shop','database',0,'c0c728de-fdea-86f2-b2ba-8a40e4d7b242',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcf8-7c71-9e9d-418ecf3e2afe',93,'01a2c03f-fcf8-7c71-9e9d-418ecf3e2afe','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-751a-9085-3cdccd642fc3','2026-12-29T05:22:28.729000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:33.134000Z','','',0,1,1,'job','shop','database',0,'16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-fcfb-71e4-9e17-e5fbaaae66f1',94,'01a2c03f-fcfb-71e4-9e17-e5fbaaae66f1','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0a20-751b-8145-e508a796bc2e','2026-12-29T05:22:28.731000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:32.931000Z','','',0,1,1,'job','shop','database',0,'6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c03f-ffa0-7256-93a2-63bdef73b6cd',95,'01a2c03f-ffa0-7257-9bd1-977ea716dc2d','@enqueue',NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c040-0a20-751c-8ade-1fc024aaba96','2026-12-29T05:22:29.408000Z','2026-12-29T05:22:32.094000Z',NULL,'2026-12-29T05:22:32.190000Z','','',0,1,1,'job','shop','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'add');
INSERT INTO outbox_deliveries VALUES('01a2c040-01f6-7192-a3b0-e41302f48c02',96,'01a2c040-01f6-7193-8096-6516355f8b5d','@enqueue',NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c040-0a96-731c-8791-17536b503901','2026-12-29T05:22:30.006000Z','2026-12-29T05:22:32.214000Z',NULL,'2026-12-29T05:22:32.234000Z','broken','',0,1,0,'job','shop','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'fail:broken',NULL,NULL,'add');
INSERT INTO outbox_deliveries VALUES('01a2c040-02fb-7754-a679-7341bdb49e75',97,'01a2c040-02fb-7755-b6be-d799acdbc234','@enqueue',NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c040-0ab1-7225-a3f0-51a6323e9e7c','2026-12-29T05:22:30.267000Z','2026-12-29T05:22:32.241000Z',NULL,'2026-12-29T05:22:32.252000Z','broken','',0,1,0,'job','shop','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'fail:broken',NULL,NULL,'add');
INSERT INTO outbox_deliveries VALUES('01a2c040-0d27-79e5-860e-64e457db9cdb',100,'01a2c040-0d27-79e5-860e-64e457db9cdb','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0d3b-7242-a5c4-e1f42295cccd','2026-12-29T05:22:32.872000Z','2026-12-29T05:22:32.891000Z',NULL,'2026-12-29T05:22:33.145000Z','','',0,1,1,'job','shop','database',0,'e3576e86-a4d1-8990-af02-92b253b182db',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-0df5-7a81-a822-ff7f7ad9bda6',101,'01a2c040-0df5-7a81-a822-ff7f7ad9bda6','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0e13-777c-b279-110a2e14efbf','2026-12-29T05:22:33.079000Z','2026-12-29T05:22:33.106000Z',NULL,'2026-12-29T05:22:33.249000Z','','',0,1,1,'job','shop','database',0,'962f2d28-4464-823d-aa02-cd20c5e813b3',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-0df8-7453-874a-239576afc634',102,'01a2c040-0df8-7453-874a-239576afc634','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0e13-777d-984c-a9a23ea3129c','2026-12-29T05:22:33.080000Z','2026-12-29T05:22:33.106000Z',NULL,'2026-12-29T05:22:33.300000Z','','',0,1,1,'job','shop','database',0,'90eb7403-4c26-8b56-a99c-27329e9d49ad',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-0e1a-78a1-8f1f-91dc782f96c6',103,'01a2c040-0e1a-78a1-8f1f-91dc782f96c6','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-0e32-74e0-b66c-247e96d3bd5d','2026-12-29T05:22:33.115000Z','2026-12-29T05:22:33.138000Z',NULL,'2026-12-29T05:22:33.296000Z','','',0,1,1,'job','shop','database',0,'6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-09ce-8383-835d-7a2e99ddcd3d',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-1219-72f5-b336-608c0762e60e',104,'01a2c040-1219-72f5-b336-608c0762e60e','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-2292-73e9-89f8-39e014c412d8','2026-12-29T05:22:34.138000Z','2026-12-29T05:22:38.353000Z',NULL,'2026-12-29T05:22:38.584000Z','','',0,1,1,'job','shop','database',0,'c0c728de-fdea-86f2-b2ba-8a40e4d7b242',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-225a-84a1-b36e-57d2d8ab5ba9',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-1770-7c2d-9405-a2d1c0461fc8',105,'01a2c040-1770-7c2d-9405-a2d1c0461fc8','@enqueue',NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c040-229d-702d-8df4-496487775293','2026-12-29T05:22:35.521000Z','2026-12-29T05:22:38.353000Z',NULL,'2026-12-29T05:22:38.593000Z','','',0,1,1,'job','shop','database',0,'ade3fb92-8fde-84e6-9f65-38ea736cf818',1,NULL,'retry',64,86400000,0,0,0,'01a2c040-225a-84a1-b36e-57d2d8ab5ba9',NULL,NULL,NULL,NULL,'done',NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-19ab-72a2-9947-55fe1be5e95d',96,'01a2c040-01f6-7193-8096-6516355f8b5d','@enqueue',NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c040-229e-758c-b927-5ddc569869d9','2026-12-29T05:22:36.074000Z','2026-12-29T05:22:38.353000Z',NULL,'2026-12-29T05:22:38.438000Z','','',0,2,1,'job','shop','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c040-225a-84a1-b36e-57d2d8ab5ba9',NULL,NULL,NULL,NULL,'done',NULL,NULL,'add');
INSERT INTO outbox_deliveries VALUES('01a2c040-235c-7e07-99a7-1f3239bfd022',107,'01a2c040-235c-7e07-99a7-1f3239bfd022','@enqueue',NULL,'pending',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip',NULL,'2026-12-29T05:24:38.566000Z',NULL,NULL,NULL,'','',0,1,1,'job','shop','database',0,NULL,NULL,NULL,'retry',64,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-2a1e-70ca-b719-6016dc7c4ae6',108,'01a2c040-2a1e-70ca-b719-6016dc7c4ae6','@enqueue',NULL,'pending',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip',NULL,'2026-12-29T05:22:40.287000Z',NULL,NULL,NULL,'','',0,1,1,'job','shop','database',0,'c8026c08-bd32-8f70-a841-55ac6f576554',1,NULL,'retry',64,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-2f2c-7af1-a072-cf50fcbfeef8',109,'01a2c040-2f2c-7af1-a072-cf50fcbfeef8','@enqueue',NULL,'pending',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip',NULL,'2026-12-29T05:22:41.591000Z',NULL,NULL,NULL,'','',0,1,1,'job','shop','database',0,'c3ebaaee-b1c3-823f-9e71-f714eb194cfb',1,NULL,'retry',64,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'saga.order');
INSERT INTO outbox_deliveries VALUES('01a2c040-42bb-767c-a178-9d42495ebe87',113,'01900000-0000-7000-8000-000000000013','search',NULL,'failed',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-42a9-7406-8e82-2366f89bfc56','2026-12-29T05:22:46.622000Z',NULL,NULL,'2026-12-29T05:22:46.622000Z','http_400','127.0.0.1:43747 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4511-72c4-8d6e-4a2155ba4abe',114,'01900000-0000-7000-8000-000000000018','search',NULL,'failed',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4509-7132-9101-6507df3b191f','2026-12-29T05:22:47.185000Z',NULL,NULL,'2026-12-29T05:22:47.185000Z','http_400','127.0.0.1:43747 answered 400. Ask the owner of the endpoint if this repeats.',0,1,0,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4629-772a-963e-48813096c936',115,'01a2c040-4606-7182-bf38-ad35b4280315','down',NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4621-705f-9cf0-81276a6d22c5','2026-12-29T05:22:47.467000Z',NULL,NULL,NULL,'','',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4695-7197-8eeb-723bf9e30fea',116,'01a2c040-4655-717a-bdd0-3b871e6d8dff','throttled',NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4689-741a-a1b3-56b18a4673f5','2026-12-29T05:22:47.573000Z',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46d6-74a0-9095-67f3de5353b5',117,'01a2c040-4677-77ce-8fd0-14a1b28dfb11','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d1-877e-e53c5387e20d','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46d6-74a1-8577-90b8d171a808',118,'01a2c040-4677-713b-8af2-cec0ae549300','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d2-93c3-b0979e0b189c','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46d6-74a2-b984-799290550f01',119,'01a2c040-4677-74e0-9e5e-7764f506a800','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d3-bafc-8376068ae9da','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46d9-7008-807b-d3eb58c6cdf0',120,'01a2c040-4677-7220-b082-53c781f91354','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d4-b0ed-b47580afdbce','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46d9-7009-96ef-6ee426c85a75',121,'01a2c040-4677-7a1a-a173-fbc9d1d966be','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d5-bcb0-26fbee132f1e','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46d9-700a-86fc-0145be087659',122,'01a2c040-4677-7342-b3e7-ed64728bff1b','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d6-a8a9-d3bf943fc0ff','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46d9-700b-a229-deb5a9fd533b',123,'01a2c040-4677-77e8-85a1-5c1310b7826d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d7-bcf4-40bd647de2d5','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46ea-71b6-8a5b-f2390f953448',124,'01a2c040-4677-76e8-9506-6064bea4983b','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46c6-71d8-aaaa-cb491a3e495f','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46ea-71b7-99ea-68ae2503b795',125,'01a2c040-4677-733c-9f3a-ffe13ebc9ebb','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46d6-74a3-a2fa-0362336d4a65','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46ea-71b8-8729-0bfa9044561b',126,'01a2c040-4677-7c10-ae69-1310d0090b55','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46d6-74a4-b656-4672c3af24a0','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46ea-71b9-8b96-57c97634703e',127,'01a2c040-4677-7675-a868-835ff620eef7','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46d6-74a5-8fcb-711b8a12ba33','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46ea-71ba-847a-2b1af5b2c108',128,'01a2c040-4677-7883-8184-d30e0f8ea29d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46d9-700c-bed7-7b68a2fbe0bc','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46f1-7132-b291-255dd2f3fa9c',129,'01a2c040-4677-76e9-8b59-53252f364079','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46d9-700d-8659-87e2df285c0f','2026-12-29T05:22:49.666000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46f8-718c-b026-f46472dd7b6e',130,'01a2c040-4677-7f8c-b1d3-0d910efbf2ba','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46d9-700e-9844-45f5faada8ab','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46f8-718d-b756-4ceb90e175e3',131,'01a2c040-4677-78d8-b095-54834bfacd64','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46d9-700f-aa44-c51f6e331b8b','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-46fe-72ca-aebc-4db620bbf71c',132,'01a2c040-4677-763e-a14f-72cca36f55ff','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46ea-71bb-ab4e-1d464fa50a17','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-470f-719e-ad6a-1e17c810e10f',133,'01a2c040-4677-7434-9353-b69fc161149f','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46ea-71bc-928b-519a9587bd8a','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-470f-719f-9167-4437da33ec56',134,'01a2c040-4677-72a2-90b3-20122769279b','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46ea-71bd-aa9a-db3f228469fc','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-470f-71a0-b8df-781ee984eb0d',135,'01a2c040-4677-79bd-9b10-b9e5c1151606','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46ea-71be-b5ba-2b8c3168cfb7','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-470f-71a1-9a99-5673daadbd9b',136,'01a2c040-4677-7d08-b5ea-be67c534002d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46ea-71bf-863f-59fc36859649','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-470f-71a2-b0ed-2d44728e6a47',137,'01a2c040-4677-76b6-90df-06b2edfa12ec','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46f1-7133-9104-6a02f1e69bcb','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-471c-7032-894f-7341fe379ad0',138,'01a2c040-4677-70e4-825b-d075465cca9b','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46f8-718e-91e0-62dfa9627c12','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-471c-7033-a235-95a48774818a',139,'01a2c040-4677-7c68-830d-d715c61be91b','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46f8-718f-ad5e-7166081aae91','2026-12-29T05:22:49.708000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4721-773f-8538-eb5131729d11',140,'01a2c040-4677-79af-85f3-d9cd4d4d3990','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-46fe-72cb-a946-58f2956731ac','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4721-7740-b102-588ca3b70fa5',141,'01a2c040-4677-7f23-86ea-c91d93ed5d5c','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-470f-71a3-904b-1c15c013d93a','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4731-71bd-90d6-7438b6a2db87',142,'01a2c040-4677-7fe0-a6af-363626712902','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-470f-71a4-acb2-25217e0de2ba','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4733-7270-93f9-f8bcbf5e94a8',143,'01a2c040-4677-76af-95fc-8f2fd590f8cf','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-470f-71a5-a5c4-4375c72e7be3','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4744-701b-8db4-cf4933976821',144,'01a2c040-4677-787a-9965-b65686298d60','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-470f-71a6-b062-65dbf2ecdc70','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4744-701c-88b3-c2ff30a846ba',145,'01a2c040-4677-7d03-a701-a13689a15044','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-470f-71a7-90db-7cc4407d70ff','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4744-701d-947f-7d3bb4887c0e',146,'01a2c040-4677-722b-b5f9-764a04960868','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-471c-7034-9c92-1a2f528e56ef','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4744-701e-854b-e67bceeef35e',147,'01a2c040-4677-70ef-90cb-8f551c618a16','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-471c-7035-9763-e9fd2899580e','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4749-7542-af59-862a93b64956',148,'01a2c040-4677-7958-a5e1-26efe8dbdeba','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4721-7741-b8ae-de03edb67209','2026-12-29T05:22:49.762000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4759-7497-ad13-20ee5c0dcd12',149,'01a2c040-4677-723b-83c2-a460327c569d','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4721-7742-8346-9ced82fc6d4b','2026-12-29T05:22:49.797000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4759-7498-b6d3-3f53d021068b',150,'01a2c040-4677-76ce-9af1-5934280ffff4','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4731-71be-b1ce-ced471944a8d','2026-12-29T05:22:49.797000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4765-76e4-8b59-6013f7ec7574',151,'01a2c040-4677-78c2-90a5-c85d1c39be04','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4733-7271-b05a-bc1424b2e45d','2026-12-29T05:22:49.797000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-476e-7366-b48f-2e58b91c7b0f',152,'01a2c040-4677-76d0-917e-f9ed0171110f','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4744-701f-82c8-e21d73092c29','2026-12-29T05:22:49.797000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4776-709c-bf74-38284202c231',153,'01a2c040-4677-7914-8723-a068dccc5c68','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4744-7020-94b1-c41cf972cc70','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4780-77ba-b58e-a44afaac12a0',154,'01a2c040-4677-7947-8d98-ea0128995be6','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4744-7021-98eb-6a233445acec','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4781-76db-a8f3-5f5036651387',155,'01a2c040-4677-7ce1-a8fe-8c3013b3fb25','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4744-7022-953b-9c4e0b460190','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4798-7468-8a97-aef409a9b004',156,'01a2c040-4677-73e1-8569-7922037422ca','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4749-7543-a999-1c5d2f672b46','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4798-7469-9080-d3edf810943a',157,'01a2c040-4677-70bb-87f5-d88b5cb6cb5e','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4759-7499-aa78-df47218f46ca','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4798-746a-a41d-a5bc3b6801c2',158,'01a2c040-4677-7090-bb43-333547765706','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4759-749a-846d-7428377cd035','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4798-746b-9290-93a17ccea43b',159,'01a2c040-4677-70d0-9b2b-8c0f0992cd6e','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4765-76e5-a630-ff3628b351c4','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47a1-75ce-be40-23613f433587',160,'01a2c040-4677-7367-a96a-b1bfdc5370ad','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-476e-7367-8b13-db2064933a34','2026-12-29T05:22:49.846000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47a6-75d8-8e19-72efb0497587',161,'01a2c040-4677-7b0e-860b-c25b663a68a5','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4776-709d-bf52-3f87f33dafb8','2026-12-29T05:22:49.878000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47a9-735d-832f-81a0768b6aff',162,'01a2c040-4677-7ed3-996a-09c7a76a8d73','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4780-77bb-93f4-97c891cfa0bd','2026-12-29T05:22:49.878000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47a9-735e-bf20-9df2184aa539',163,'01a2c040-4677-7316-bf0e-cb223c6ad290','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4782-73f4-8059-35193a12fd99','2026-12-29T05:22:49.878000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47c6-72a0-b5ee-113ee0add206',164,'01a2c040-4677-7a90-909d-6553fbb1bacc','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4798-746c-aa0a-c222139582ad','2026-12-29T05:22:49.878000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47c6-72a1-9d9d-7d8548e540fb',165,'01a2c040-4677-700e-a486-4c8e2bb653cd','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4798-746d-bdfe-1ed295cd26e6','2026-12-29T05:22:49.878000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47c6-72a2-842b-a1127abc3277',166,'01a2c040-4677-7dfe-b45c-1e1356738c35','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4798-746e-a614-c20b178361b2','2026-12-29T05:22:49.878000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47d2-727f-9c04-47c0ab970288',167,'01a2c040-4677-7594-b410-b87fac6eee46','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-4798-746f-8eae-d5958c91ce4a','2026-12-29T05:22:49.918000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47d2-7280-b9c2-20f9fd1c2c2f',168,'01a2c040-4677-7421-be0c-eea77b624782','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47a1-75cf-8578-656292df9940','2026-12-29T05:22:49.918000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47d3-7068-bc2e-e7e913519a46',169,'01a2c040-4677-779f-b258-0976c8fd49d2','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47a6-75d9-8b73-9ec702602369','2026-12-29T05:22:49.918000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47dd-76b2-8a1e-be0e4250c8b0',170,'01a2c040-4677-749d-946a-6a79ea899b44','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47a9-735f-a8d2-23261a13c665','2026-12-29T05:22:49.918000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47ee-76e0-b371-39a67dce794b',171,'01a2c040-4677-7735-a69f-d87b9ebe41c8','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47a9-7360-bbe5-72c7024729ad','2026-12-29T05:22:49.918000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47f3-76fb-b0f7-badf8703ca5e',172,'01a2c040-4677-77d8-a09d-8cf1e298bc01','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47c6-72a3-b1b2-0881ac28cfaf','2026-12-29T05:22:49.952000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47f3-76fc-86af-be141d389a1b',173,'01a2c040-4677-737f-acf3-ac7d28044696','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47c6-72a4-acbb-e0ba34b96d31','2026-12-29T05:22:49.952000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47f9-7473-9f81-1e643c497ca4',174,'01a2c040-4677-7436-bda3-ec70ceb2f276','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47c6-72a5-b83c-cca076503117','2026-12-29T05:22:49.952000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-47fe-7540-a742-0575f9cf61d7',175,'01a2c040-4677-7c5a-a671-9109fc05ce9c','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47d2-7281-aa4b-f37c5d90ba55','2026-12-29T05:22:49.952000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4805-704d-aea5-cca219076803',176,'01a2c040-4677-7c20-98e4-0a12378d69f2','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47d2-7282-89ce-d3c4eac7e261','2026-12-29T05:22:49.952000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-480e-7307-8b67-6b69c170cad8',177,'01a2c040-4677-7cc5-a6a2-4e1fa948fcc6','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47d3-7069-b1e8-d8d982796e3d','2026-12-29T05:22:49.952000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-480e-7308-8ef0-930bb904240f',178,'01a2c040-4677-71f5-b6b7-471b1bcf24c8','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47dd-76b3-80b0-e1f41b01db11','2026-12-29T05:22:49.952000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4810-713e-a2b1-1a2a1100902c',180,'01a2c040-4677-7b35-a7d1-42e014b22dc2','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47f3-76fd-a72b-6ed5da7c0b2d','2026-12-29T05:22:49.968000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-4810-713f-b06e-341aefab72db',179,'01a2c040-4677-795f-8620-d242afc23bd2','failing',NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c040-47ee-76e1-9d23-425972ab3230','2026-12-29T05:22:49.968000Z',NULL,NULL,NULL,'http_500','127.0.0.1:42323 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_deliveries VALUES('01a2c040-509c-71c4-b6b8-5070c0100aa4',187,'01a2c040-509c-71c5-9742-c0d4e66531b8','@enqueue',NULL,'dispatched',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c040-523e-7756-98ac-de8f8f2ad071','2026-12-29T05:22:50.140000Z','2026-12-29T05:22:50.557000Z','2026-12-29T05:32:50.557000Z',NULL,'','',0,1,1,'job','running','database',0,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2c040-5200-736c-9822-a06ff23fd399',NULL,NULL,NULL,NULL,NULL,NULL,NULL,'ship');
INSERT INTO outbox_deliveries VALUES('01a2c040-548e-718f-b0d2-15869212ce73',97,'01a2c040-02fb-7755-b6be-d799acdbc234','@enqueue',NULL,'pending',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-29T05:22:51.150000Z',NULL,NULL,NULL,'','',0,2,1,'job','shop','database',0,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,'add');
INSERT INTO outbox_deliveries VALUES('01a2c040-55b6-7624-b8b8-3df87c756527',114,'01900000-0000-7000-8000-000000000018','search',NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt',NULL,'2026-12-29T05:22:51.445000Z',NULL,NULL,NULL,'','',0,2,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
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
INSERT INTO outbox_partitions VALUES(0,NULL,57,NULL,'180',6,0,NULL);
CREATE TABLE outbox_routes (
  route TEXT NOT NULL PRIMARY KEY
    CONSTRAINT route_is_not_empty CHECK (route <> ''),
  kind TEXT NOT NULL
    CONSTRAINT kind_is_known CHECK (kind IN ('paused', 'stopped')),
  paused_by TEXT NOT NULL,
  reason TEXT NOT NULL,
  paused_at TEXT NOT NULL
) STRICT;
INSERT INTO outbox_routes VALUES('paused','paused','ops','maintenance','2026-12-29T05:21:40.074000Z');
CREATE TABLE outbox_throttles (
  route TEXT NOT NULL,
  throttled_until TEXT NOT NULL,
  PRIMARY KEY (route)
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_throttles VALUES('throttled','2026-12-29T05:22:52.573000Z');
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
INSERT INTO postrider_audit VALUES(1,'2026-12-29T05:21:38.830000Z','uid 0','migrate','schema','','from 0 to 18');
INSERT INTO postrider_audit VALUES(2,'2026-12-29T05:21:39.870000Z','ops','purge','events','','1 events, archived');
INSERT INTO postrider_audit VALUES(3,'2026-12-29T05:21:40.074000Z','ops','route_pause','paused','maintenance','');
INSERT INTO postrider_audit VALUES(4,'2026-12-29T05:21:42.054000Z','ops','dead_discard','01a2c03f-44c9-755f-8c72-3e694d73a72d','','');
INSERT INTO postrider_audit VALUES(5,'2026-12-29T05:21:42.054000Z','ops','dead_discard','route=orders limit=1','','1 dead letters');
INSERT INTO postrider_audit VALUES(6,'2026-12-29T05:21:42.321000Z','uid 0','job_enqueue','01a2c03f-47b1-72af-b797-418daabc63d6','','done ship');
INSERT INTO postrider_audit VALUES(7,'2026-12-29T05:21:43.264000Z','uid 0','job_enqueue','01a2c03f-4b60-7592-bd32-ec94fc58c10b','','crashed ship');
INSERT INTO postrider_audit VALUES(8,'2026-12-29T05:21:43.829000Z','uid 0','job_enqueue','01a2c03f-4d95-771e-968b-9679b6ef3f0e','','failing ship');
INSERT INTO postrider_audit VALUES(9,'2026-12-29T05:21:44.049000Z','uid 0','job_enqueue','01a2c03f-4e71-7087-b088-0ecbbd80f97e','','failing ship');
INSERT INTO postrider_audit VALUES(10,'2026-12-29T05:21:44.882000Z','ops','dead_discard','01a2c03f-4d95-771e-968b-9679b6ef3f0e','','');
INSERT INTO postrider_audit VALUES(11,'2026-12-29T05:21:45.110000Z','uid 0','job_enqueue','01a2c03f-5296-7423-9267-1b378c6dd7a3','','cancelled ship');
INSERT INTO postrider_audit VALUES(12,'2026-12-29T05:21:45.334000Z','ops','job_cancel','01a2c03f-5296-7423-9267-1b378c6dd7a3','','');
INSERT INTO postrider_audit VALUES(13,'2026-12-29T05:21:45.649000Z','uid 0','job_enqueue','01a2c03f-54b1-73c3-ab00-ce68cc9b095e','','waiting ship');
INSERT INTO postrider_audit VALUES(14,'2026-12-29T05:21:45.956000Z','ops','queue_pause','waiting','','');
INSERT INTO postrider_audit VALUES(15,'2026-12-29T05:22:29.408000Z','uid 0','job_enqueue','01a2c03f-ffa0-7256-93a2-63bdef73b6cd','','shop add');
INSERT INTO postrider_audit VALUES(16,'2026-12-29T05:22:30.006000Z','uid 0','job_enqueue','01a2c040-01f6-7192-a3b0-e41302f48c02','','shop add');
INSERT INTO postrider_audit VALUES(17,'2026-12-29T05:22:30.267000Z','uid 0','job_enqueue','01a2c040-02fb-7754-a679-7341bdb49e75','','shop add');
INSERT INTO postrider_audit VALUES(18,'2026-12-29T05:22:36.074000Z','ops','dead_retry','01a2c040-01f6-7192-a3b0-e41302f48c02','','01a2c040-19ab-72a2-9947-55fe1be5e95d');
INSERT INTO postrider_audit VALUES(19,'2026-12-29T05:22:43.085000Z','uid 0','adopt','marked','','method mark, columns key=id,id=id,type=event_type,payload=payload,sent=sent');
INSERT INTO postrider_audit VALUES(20,'2026-12-29T05:22:43.562000Z','uid 0','adopt','deleted','','method delete, columns key=id,id=id,type=event_type,payload=payload');
INSERT INTO postrider_audit VALUES(21,'2026-12-29T05:22:44.216000Z','uid 0','adopt','triggered','','method trigger, columns key=id,id=id,type=event_type,payload=payload');
INSERT INTO postrider_audit VALUES(22,'2026-12-29T05:22:45.359000Z','ops','replay','search','','replay 1: 3 events written from 2026-12-29T04:22:45.336943Z until 2026-12-29T05:22:45.336949Z');
INSERT INTO postrider_audit VALUES(23,'2026-12-29T05:22:46.004000Z','ops','replay','search','','replay 2: 3 events written from 2026-12-29T04:22:45.980236Z until 2026-12-29T05:22:45.980241Z');
INSERT INTO postrider_audit VALUES(24,'2026-12-29T05:22:48.445000Z','ops','replay','search','','replay 3: 3 events written from 2026-12-29T04:22:48.415798Z until 2026-12-29T05:22:48.415803Z');
INSERT INTO postrider_audit VALUES(25,'2026-12-29T05:22:48.734000Z','ops','replay_cancel','search','','replay 3: 0 of 3 events sent');
INSERT INTO postrider_audit VALUES(26,'2026-12-29T05:22:48.962000Z','ops','replay','search','','replay 4: 3 events written from 2026-12-29T04:22:48.950030Z until 2026-12-29T05:22:48.950035Z');
INSERT INTO postrider_audit VALUES(27,'2026-12-29T05:22:49.426000Z','ops','schedule_run','leap','','01a2c040-4de2-74f4-a72a-491381fc1ff0');
INSERT INTO postrider_audit VALUES(28,'2026-12-29T05:22:50.140000Z','uid 0','job_enqueue','01a2c040-509c-71c4-b6b8-5070c0100aa4','','running ship');
INSERT INTO postrider_audit VALUES(29,'2026-12-29T05:22:51.150000Z','ops','dead_retry','01a2c040-02fb-7754-a679-7341bdb49e75','','01a2c040-548e-718f-b0d2-15869212ce73');
INSERT INTO postrider_audit VALUES(30,'2026-12-29T05:22:51.445000Z','ops','dead_retry','01a2c040-4511-72c4-8d6e-4a2155ba4abe','','01a2c040-55b6-7624-b8b8-3df87c756527');
INSERT INTO postrider_audit VALUES(31,'2026-12-29T05:22:51.667000Z','ops','schedule_set','minutely','','add * * * * * UTC');
INSERT INTO postrider_audit VALUES(32,'2026-12-29T05:22:51.959000Z','ops','schedule_set','paused','','add * * * * * UTC');
INSERT INTO postrider_audit VALUES(33,'2026-12-29T05:22:52.218000Z','ops','schedule_pause','paused','','');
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
INSERT INTO outbox_keys VALUES('shop','13','01900000-0000-7000-8000-000000000013',X'4056c21f4474dcb5cf5b8d395508bce8a293fa2c9c029035f2a991d2ced1562f','2026-12-29T05:22:46.544000Z');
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
INSERT INTO inbox_receipts VALUES('billing','shop','A1',X'0828d0c1da8c8e2673985821519aa5fd15ffb6848322f06d81d0c43c43d5b735','2026-12-29T05:22:49.582000Z');
INSERT INTO inbox_receipts VALUES('billing','shop','A2',X'c262ae00f1acc831aa387942c51b7ef1ecc623681d8e1861eaf14c38ae57b084','2026-12-29T05:22:49.593000Z');
INSERT INTO inbox_receipts VALUES('billing','shop','A3',X'dff2013242dbdeb8b3d061470ff8f144525367765e9f09eee569ae02651104d3','2026-12-29T05:22:49.608000Z');
INSERT INTO inbox_receipts VALUES('crm','default','first',X'fa48e4b822ffbfffe377cf873b82bd9c017e678ccb14802add303ddcaf5be96f','2026-12-29T05:22:42.334000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-5738-7434-b700-07a9dfb97da1',X'4011572e4988f0f58b4ee4946bfed7260136bcac1cfb370252f9920c1b7ce490','2026-12-29T05:21:46.804000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-62fb-7732-8a8d-063c10163500',X'66ab63cc28936559135e5537be14d4741bf61c19ebf262cde0a65d2e7b3eb7c9','2026-12-29T05:21:49.629000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-6840-7532-9e87-279084b6e8c1',X'f2814c478f0f00bff8113d24ba377efa5c955c5615c73d079dc503584a00dcff','2026-12-29T05:21:51.093000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-79a3-7568-afb1-6ece80b09f4c',X'c63a26e7ac57d213c97133bf5961690a3d71edd6fd557d2c20892153a14ad0c1','2026-12-29T05:21:55.465000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-8c7f-702f-8758-64eaa3ba1441',X'4289ed749ce4dcf0fb9e67cd71cddbabd6e48e572f95c574114125c8fe3a91c6','2026-12-29T05:22:00.298000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-9c84-7013-9f94-9f461814fb85',X'7c1f699bad4d5d2e801b32d9115a70d91b2844330c7fcf23d35d0f1f0e64954c','2026-12-29T05:22:04.446000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-b0b7-7777-8af3-6b8be4da1dc0',X'ba4917e30c6a0a39195927e47d1016515395391252a211e0ac082e54b071f6cc','2026-12-29T05:22:09.573000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-c50e-7545-a828-91096da214e5',X'989eb8861777e054bdd6a7a7be00eb5543b4584dd8f94e54e80c6604a308bfb4','2026-12-29T05:22:14.765000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-cbc9-75c1-9fe0-294dc4b09e3d',X'91dc4d4c1e8e00a7a2509dd3037a5f5ab094e2de7fb47775b548528f0aea4e52','2026-12-29T05:22:16.799000Z');
INSERT INTO inbox_receipts VALUES('postrider.sagas','trip','01a2c03f-ebad-765b-8000-42274d17cbd1',X'28e838a29bcc956b372b39b4890f011b8da3cf89395bbc70e043c51444a2849e','2026-12-29T05:22:24.796000Z');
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
INSERT INTO outbox_job_failures VALUES('01a2c03f-4b60-7592-bd32-ec94fc58c10b','01a2c03f-4c98-745b-a1d2-630cec0b32c0',1,'2026-12-29T05:21:44.441000Z','worker_died','','01a2c03f-4c60-7669-99ff-8064b85d2176');
INSERT INTO outbox_job_failures VALUES('01a2c03f-4d95-771e-968b-9679b6ef3f0e','01a2c03f-4fd1-7341-9652-ddcf5318038b',1,'2026-12-29T05:21:44.460000Z','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2c03f-4fab-749e-81b2-a35614a5865d');
INSERT INTO outbox_job_failures VALUES('01a2c03f-4e71-7087-b088-0ecbbd80f97e','01a2c03f-4fd2-7036-b326-499de4a86e5c',1,'2026-12-29T05:21:44.460000Z','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2c03f-4fab-749e-81b2-a35614a5865d');
INSERT INTO outbox_job_failures VALUES('01a2c040-01f6-7192-a3b0-e41302f48c02','01a2c040-0a96-731c-8791-17536b503901',1,'2026-12-29T05:22:32.234000Z','broken','','01a2c040-09ce-8383-835d-7a2e99ddcd3d');
INSERT INTO outbox_job_failures VALUES('01a2c040-02fb-7754-a679-7341bdb49e75','01a2c040-0ab1-7225-a3f0-51a6323e9e7c',1,'2026-12-29T05:22:32.252000Z','broken','','01a2c040-09ce-8383-835d-7a2e99ddcd3d');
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
INSERT INTO outbox_workers VALUES('01a2c03f-48e7-724e-848c-f2f98ea6bbca','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',23909,'0.2.0','["done"]','stopped','2026-12-29T05:21:42.686000Z','2026-12-29T05:21:42.871000Z');
INSERT INTO outbox_workers VALUES('01a2c03f-4c60-7669-99ff-8064b85d2176','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',23974,'0.2.0','["crashed"]','dead','2026-12-29T05:21:43.565000Z','2026-12-29T05:21:43.565000Z');
INSERT INTO outbox_workers VALUES('01a2c03f-4fab-749e-81b2-a35614a5865d','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',24026,'0.2.0','["failing"]','stopped','2026-12-29T05:21:44.393000Z','2026-12-29T05:21:44.497000Z');
INSERT INTO outbox_workers VALUES('01a2c040-09ce-8383-835d-7a2e99ddcd3d','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',26027,'0.2.0','["shop"]','stopped','2026-12-29T05:22:32.083000Z','2026-12-29T05:22:33.449000Z');
INSERT INTO outbox_workers VALUES('01a2c040-225a-84a1-b36e-57d2d8ab5ba9','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',26131,'0.2.0','["shop"]','stopped','2026-12-29T05:22:38.331000Z','2026-12-29T05:22:38.781000Z');
INSERT INTO outbox_workers VALUES('01a2c040-5200-736c-9822-a06ff23fd399','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',26525,'0.2.0','["running"]','running','2026-12-29T05:22:50.551000Z','2026-12-29T05:22:50.551000Z');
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
INSERT INTO outbox_queues VALUES('waiting','2026-12-29T05:21:45.956000Z','ops','',NULL,NULL,0.0,NULL);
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
INSERT INTO outbox_schedules VALUES('leap','0 0 29 2 *','UTC','report.due','one',10,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:21:39.587000Z','2026-12-29T05:22:49.426000Z','01a2c040-4de2-74f4-a72a-491381fc1ff0',NULL,NULL,'','2026-12-29T05:21:39.587000Z');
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
INSERT INTO inbox_messages VALUES(2,'crm','defaultwebhook','second',X'd7afd90d6c4f72eb6798d48a40442f9715123f3bab96c4856cfb125e416fc889','customer/1',-1,0,'customer.changed',X'',X'31323a636f6e74656e742d7479706531363a6170706c69636174696f6e2f6a736f6e32323a706f737472696465722d6167677265676174652d6964313a3132343a706f737472696465722d6167677265676174652d74797065383a637573746f6d657231323a706f737472696465722d6964363a7365636f6e6431343a706f737472696465722d7479706531363a637573746f6d65722e6368616e67656431303a776562686f6f6b2d6964363a7365636f6e6431373a776562686f6f6b2d74696d657374616d7031303a313739383532313736327c303a303a353a746f706963313a2f383a706f736974696f6e363a7365636f6e64363a64657461696c35323a54686520636f6d6d616e6420656e6465642077697468203120616e642077726f74652030206279746573206f66206f757470757431313a64657461696c5f636f6465363a657869745f3131353a70726f70657274793a62726f6b6572373a776562686f6f6b',X'227365636f6e6422','failed',1,'exit_1','2026-12-29T05:22:42.417000Z','2026-12-29T05:22:42.280000Z');
INSERT INTO inbox_messages VALUES(3,'crm','defaultwebhook','third',X'6bb49461dc5a2ee5ccf7e1b152b7446fcff6be376733a39d9bb7d8b35ee93049','customer/1',-1,0,'customer.changed',X'',X'31323a636f6e74656e742d7479706531363a6170706c69636174696f6e2f6a736f6e32323a706f737472696465722d6167677265676174652d6964313a3132343a706f737472696465722d6167677265676174652d74797065383a637573746f6d657231323a706f737472696465722d6964353a746869726431343a706f737472696465722d7479706531363a637573746f6d65722e6368616e67656431303a776562686f6f6b2d6964353a746869726431373a776562686f6f6b2d74696d657374616d7031303a313739383532313736327c303a303a353a746f706963313a2f383a706f736974696f6e353a746869726431313a64657461696c5f636f6465363a626568696e6431353a70726f70657274793a62726f6b6572373a776562686f6f6b',X'22746869726422','pending',0,'behind','2126-12-05T05:22:42.431000Z','2026-12-29T05:22:42.431000Z');
INSERT INTO inbox_messages VALUES(4,'billing','shop','B1',X'91e3576f707909ac09ee04546d97f88ba7ed99f58785a847eab502499f56c570','order/B',1,0,'order.changed',X'',X'32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a423131343a706f737472696465722d7479706531333a6f726465722e6368616e6765647c303a303a363a64657461696c373a4164642069742e31313a64657461696c5f636f6465393a6e6f745f666f756e6432303a70726f70657274793a64656c69766572795f696433363a30316132633034302d346536652d373134652d613564392d393537653332333964613931',X'4231','failed',1,'not_found','2026-12-29T05:22:49.622000Z','2026-12-29T05:22:49.622000Z');
INSERT INTO inbox_messages VALUES(5,'billing','shop','B2',X'c21c5049a1a06f802f97f0bb1550e2f860ada6081c187a2cc0de6ea327cb991d','order/B',2,0,'order.changed',X'',X'32323a706f737472696465722d6167677265676174652d6964313a4232343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3231323a706f737472696465722d6964323a423231343a706f737472696465722d7479706531333a6f726465722e6368616e6765647c303a303a31313a64657461696c5f636f6465363a626568696e6432303a70726f70657274793a64656c69766572795f696433363a30316132633034302d346536652d373134662d613661332d653538383762363438366365',X'4232','pending',0,'behind','2126-12-05T05:22:49.627000Z','2026-12-29T05:22:49.627000Z');
INSERT INTO inbox_messages VALUES(6,'billing','shop','C1',X'd8a79a5ac112d09cc541fe02a6b3eb561ebaf34b9d3ee736d662145e25baef37','order/C',1,0,'order.changed',X'',X'32323a706f737472696465722d6167677265676174652d6964313a4332343a706f737472696465722d6167677265676174652d74797065353a6f7264657232373a706f737472696465722d6167677265676174652d76657273696f6e313a3131323a706f737472696465722d6964323a433131343a706f737472696465722d7479706531333a6f726465722e6368616e6765647c303a303a363a64657461696c353a576169742e31313a64657461696c5f636f646531313a756e617661696c61626c6532303a70726f70657274793a64656c69766572795f696433363a30316132633034302d346536652d373135302d616334382d336239333162613335653964',X'4331','pending',1,'unavailable','2026-12-29T06:22:49.635000Z','2026-12-29T05:22:49.635000Z');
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
INSERT INTO saga_instances VALUES('01a2c03f-5934-71b0-acf5-227392c0442a','trip',1,'1c20e6ef89c8c733','needs_decision',NULL,'needs_decision','{"trip":"needs_decision","hotel_reply":{}}','{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:48.266000Z"},{"state":"undecided","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"timeout","since":"2026-12-29T05:21:52.866000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":7,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','pivot_unknown',3,'2026-12-29T05:21:46.804000Z','2026-12-29T05:21:52.866000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('01a2c03f-644d-7703-bf35-53a259f9f93d','trip',1,'1c20e6ef89c8c733','running',NULL,'running','{"trip":"running"}','{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:49.645000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-29T06:21:49.645000Z"}],"last_generation":1,"history_size":2,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',1,'2026-12-29T05:21:49.645000Z','2026-12-29T05:21:49.645000Z','2026-12-29T06:21:49.645000Z',NULL);
INSERT INTO saga_instances VALUES('01a2c03f-69f6-765a-b0ca-0a01e54df3ca','trip',1,'1c20e6ef89c8c733','waiting',NULL,'waiting','{"trip":"waiting","hotel_reply":{},"card_reply":{}}','{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:52.889000Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:54.402000Z"},{"state":"waiting","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:54.402000Z"}],"timers":[],"last_generation":2,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',3,'2026-12-29T05:21:51.094000Z','2026-12-29T05:21:54.402000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b','trip',1,'1c20e6ef89c8c733','completed',NULL,'completed','{"trip":"completed","hotel_reply":{},"card_reply":{}}','{"steps":[{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:56.854000Z"},{"state":"ok","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:58.718000Z"},{"state":"ok","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:21:59.696000Z"}],"timers":[],"last_generation":3,"history_size":9,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',5,'2026-12-29T05:21:55.476000Z','2026-12-29T05:22:00.278000Z',NULL,'2026-12-29T05:22:00.278000Z');
INSERT INTO saga_instances VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e','trip',1,'1c20e6ef89c8c733','compensating',NULL,'compensating','{"trip":"compensating","hotel_reply":{}}','{"steps":[{"state":"undoing","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:03.058000Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:03.058000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":3,"due_at":"2026-12-29T06:22:03.058000Z"}],"last_generation":3,"history_size":7,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','refused','',3,'2026-12-29T05:22:00.298000Z','2026-12-29T05:22:03.058000Z','2026-12-29T06:22:03.058000Z',NULL);
INSERT INTO saga_instances VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e','trip',1,'1c20e6ef89c8c733','compensated',NULL,'compensated','{"trip":"compensated","hotel_reply":{}}','{"steps":[{"state":"undone","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:08.579000Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:07.523000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":9,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','refused','',4,'2026-12-29T05:22:04.446000Z','2026-12-29T05:22:08.579000Z',NULL,'2026-12-29T05:22:08.579000Z');
INSERT INTO saga_instances VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1','trip',1,'1c20e6ef89c8c733','undo_failed',NULL,'undo_failed','{"trip":"undo_failed","hotel_reply":{}}','{"steps":[{"state":"undo_failed","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:13.716000Z"},{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:12.731000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":3,"history_size":10,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','refused','undo_failed',4,'2026-12-29T05:22:09.573000Z','2026-12-29T05:22:13.716000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('01a2c03f-c66d-7531-baee-98e179e4a924','trip',1,'1c20e6ef89c8c733','abandoned',NULL,'abandoned','{"trip":"abandoned"}','{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:14.766000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":1,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','','',2,'2026-12-29T05:22:14.766000Z','2026-12-29T05:22:15.914000Z',NULL,'2026-12-29T05:22:15.914000Z');
INSERT INTO saga_instances VALUES('01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3','trip',1,'1c20e6ef89c8c733','cancelled',NULL,'cancelled','{"trip":"cancelled"}','{"steps":[{"state":"refused","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:19.591000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[],"last_generation":2,"history_size":6,"turned_back":true,"cancelled":true,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false}','cancelled','',4,'2026-12-29T05:22:16.799000Z','2026-12-29T05:22:19.591000Z',NULL,'2026-12-29T05:22:19.591000Z');
INSERT INTO saga_instances VALUES('01a2c03f-ed9c-7397-9e83-49299823ffef','trip',1,'1c20e6ef89c8c733','needs_version',NULL,'needs_version','{"trip":"needs_version"}','{"steps":[{"state":"sent","attempts":1,"round":0,"send_due":false,"signalled":false,"code":"","since":"2026-12-29T05:22:24.796000Z"},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null},{"state":"planned","attempts":0,"round":0,"send_due":false,"signalled":false,"code":"","since":null}],"timers":[{"kind":"timeout","step":"hotel","generation":1,"due_at":"2026-12-29T06:22:24.796000Z"},{"kind":"resume","step":"","generation":2,"due_at":"2026-12-29T05:22:56.596000Z"}],"last_generation":2,"history_size":4,"turned_back":false,"cancelled":false,"overdue":false,"parked":"unknown_version","held":[{"kind":"reply","subject":"077e7cf7-3f55-8f47-9c05-290e96f360c2","content":{"answer":"ok","code":"","payload":"{}"}}],"locks":[],"parent_undoes":false}','','unknown_version',2,'2026-12-29T05:22:24.796000Z','2026-12-29T05:22:26.596000Z','2026-12-29T05:22:56.596000Z',NULL);
INSERT INTO saga_instances VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9','order',1,'code','shipped',NULL,'completed','{"name":"shipped","approved":true}','{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3}','','',8,'2026-12-29T05:22:28.677000Z','2026-12-29T05:22:32.759000Z',NULL,'2026-12-29T05:22:32.759000Z');
INSERT INTO saga_instances VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14','order',1,'code','undone',NULL,'compensated','{"name":"undone","approved":false}','{"steps":[],"timers":[],"last_generation":0,"history_size":9,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":2}','not_approved','',11,'2026-12-29T05:22:28.695000Z','2026-12-29T05:22:33.097000Z',NULL,'2026-12-29T05:22:33.097000Z');
INSERT INTO saga_instances VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de','order',1,'code','to_approve',NULL,'waiting','{"name":"to_approve"}','{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}','','',6,'2026-12-29T05:22:28.695000Z','2026-12-29T05:22:32.947000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','order',1,'code','to_refuse',NULL,'waiting','{"name":"to_refuse"}','{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}','','',6,'2026-12-29T05:22:28.696000Z','2026-12-29T05:22:33.104000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('c8026c08-bd32-8f70-a841-55ac6f576554','order',1,'code','signalled',NULL,'waiting','{"name":"signalled"}','{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}','','',6,'2026-12-29T05:22:28.697000Z','2026-12-29T05:22:32.977000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','order',1,'code','booking',NULL,'running','{"name":"booking","hotel":true,"approved":true}','{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"hotel","for":"reply","command":"0d01dd8f-ca45-8838-ba2c-594185ae18ef"}}','','',6,'2026-12-29T05:22:28.719000Z','2026-12-29T05:22:32.786000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','order',1,'code','undoing',NULL,'compensating','{"name":"undoing","hotel":true,"approved":false}','{"steps":[],"timers":[],"last_generation":0,"history_size":10,"turned_back":true,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"hotel","for":"reply","command":"0e30c984-ec36-8925-aa5f-d0eac4eb2f36","undo":true}}','not_approved','',9,'2026-12-29T05:22:28.720000Z','2026-12-29T05:22:38.474000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','order',1,'code','parent',NULL,'running','{"name":"parent","approved":true,"parts":[{"name":"early","approved":true},{"name":"late"}]}','{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"parts","for":"children","child":"90eb7403-4c26-8b56-a99c-27329e9d49ad"}}','','',6,'2026-12-29T05:22:28.728000Z','2026-12-29T05:22:33.234000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','order',1,'code','parent_to_refuse',NULL,'waiting','{"name":"parent_to_refuse","parts":[{"name":"part","approved":true}]}','{"steps":[],"timers":[],"last_generation":0,"history_size":7,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":4,"wait":{"step":"approved","for":"signal","signals":["approved"]}}','','',8,'2026-12-29T05:22:28.729000Z','2026-12-29T05:22:33.257000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('e3576e86-a4d1-8990-af02-92b253b182db','order',1,'code','6f811b41-0fa1-8097-a2a2-8a21c4eda4c1/parts/0','6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','completed','{"name":"part","approved":true}','{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3}','','',8,'2026-12-29T05:22:32.871000Z','2026-12-29T05:22:33.114000Z',NULL,'2026-12-29T05:22:33.114000Z');
INSERT INTO saga_instances VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3','order',1,'code','16dbbf4e-c903-8ae3-ae87-59ae2e842bd6/parts/0','16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','completed','{"name":"early","approved":true}','{"steps":[],"timers":[],"last_generation":0,"history_size":6,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3}','','',8,'2026-12-29T05:22:33.077000Z','2026-12-29T05:22:33.234000Z',NULL,'2026-12-29T05:22:33.234000Z');
INSERT INTO saga_instances VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad','order',1,'code','16dbbf4e-c903-8ae3-ae87-59ae2e842bd6/parts/1','16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','waiting','{"name":"late"}','{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"approved","for":"signal","signals":["approved"]}}','','',6,'2026-12-29T05:22:33.079000Z','2026-12-29T05:22:33.286000Z',NULL,NULL);
INSERT INTO saga_instances VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818','order',1,'code','asleep',NULL,'waiting','{"name":"asleep","sleep":120,"approved":true}','{"steps":[],"timers":[],"last_generation":0,"history_size":5,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":3,"wait":{"step":"pause","for":"sleep","timer":6}}','','',6,'2026-12-29T05:22:35.504000Z','2026-12-29T05:22:38.556000Z','2026-12-29T05:24:38.556000Z',NULL);
INSERT INTO saga_instances VALUES('c3ebaaee-b1c3-823f-9e71-f714eb194cfb','order',0,'code','new',NULL,'running','{"name":"new","approved":true}','{"steps":[],"timers":[],"last_generation":0,"history_size":0,"turned_back":false,"cancelled":false,"overdue":false,"parked":"","held":[],"locks":[],"parent_undoes":false,"queue":"shop","entries":0}','','',1,'2026-12-29T05:22:41.580000Z','2026-12-29T05:22:41.580000Z','2026-12-29T05:22:41.580000Z',NULL);
CREATE TABLE saga_keys (
  saga TEXT NOT NULL,
  saga_key TEXT NOT NULL,
  instance_id TEXT NOT NULL,
  PRIMARY KEY (saga, saga_key)
);
INSERT INTO saga_keys VALUES('trip','needs_decision','01a2c03f-5934-71b0-acf5-227392c0442a');
INSERT INTO saga_keys VALUES('trip','running','01a2c03f-644d-7703-bf35-53a259f9f93d');
INSERT INTO saga_keys VALUES('trip','waiting','01a2c03f-69f6-765a-b0ca-0a01e54df3ca');
INSERT INTO saga_keys VALUES('trip','completed','01a2c03f-7b09-73d6-a82f-5c2dbe351a0b');
INSERT INTO saga_keys VALUES('trip','compensating','01a2c03f-8dea-7743-ac13-d97a848d1c1e');
INSERT INTO saga_keys VALUES('trip','compensated','01a2c03f-9e1e-70a0-895e-50047bb8095e');
INSERT INTO saga_keys VALUES('trip','undo_failed','01a2c03f-b225-7005-886c-e9b3e7eb68e1');
INSERT INTO saga_keys VALUES('trip','abandoned','01a2c03f-c66d-7531-baee-98e179e4a924');
INSERT INTO saga_keys VALUES('trip','cancelled','01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3');
INSERT INTO saga_keys VALUES('trip','needs_version','01a2c03f-ed9c-7397-9e83-49299823ffef');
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
INSERT INTO saga_history VALUES('01a2c03f-5934-71b0-acf5-227392c0442a',1,'2026-12-29T05:21:46.804000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-5934-71b0-acf5-227392c0442a',2,'2026-12-29T05:21:46.804000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-5934-71b0-acf5-227392c0442a',3,'2026-12-29T05:21:48.266000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2c03f-5934-71b0-acf5-227392c0442a',4,'2026-12-29T05:21:48.266000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2c03f-644d-7703-bf35-53a259f9f93d',1,'2026-12-29T05:21:49.645000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-644d-7703-bf35-53a259f9f93d',2,'2026-12-29T05:21:49.645000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-69f6-765a-b0ca-0a01e54df3ca',1,'2026-12-29T05:21:51.094000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-69f6-765a-b0ca-0a01e54df3ca',2,'2026-12-29T05:21:51.094000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-5934-71b0-acf5-227392c0442a',5,'2026-12-29T05:21:52.866000Z','timer','card','timeout','');
INSERT INTO saga_history VALUES('01a2c03f-5934-71b0-acf5-227392c0442a',6,'2026-12-29T05:21:52.866000Z','state','','running -> needs_decision','');
INSERT INTO saga_history VALUES('01a2c03f-5934-71b0-acf5-227392c0442a',7,'2026-12-29T05:21:52.866000Z','stuck','','pivot_unknown','');
INSERT INTO saga_history VALUES('01a2c03f-69f6-765a-b0ca-0a01e54df3ca',3,'2026-12-29T05:21:52.889000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2c03f-69f6-765a-b0ca-0a01e54df3ca',4,'2026-12-29T05:21:52.889000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2c03f-69f6-765a-b0ca-0a01e54df3ca',5,'2026-12-29T05:21:54.402000Z','reply','card','ok','');
INSERT INTO saga_history VALUES('01a2c03f-69f6-765a-b0ca-0a01e54df3ca',6,'2026-12-29T05:21:54.402000Z','state','','running -> waiting','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',1,'2026-12-29T05:21:55.476000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',2,'2026-12-29T05:21:55.476000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',3,'2026-12-29T05:21:56.854000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',4,'2026-12-29T05:21:56.854000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',5,'2026-12-29T05:21:58.718000Z','reply','card','ok','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',6,'2026-12-29T05:21:58.718000Z','state','','running -> waiting','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',7,'2026-12-29T05:21:59.696000Z','operator','journey','signal','ops');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',8,'2026-12-29T05:21:59.696000Z','state','','waiting -> running','');
INSERT INTO saga_history VALUES('01a2c03f-7b09-73d6-a82f-5c2dbe351a0b',9,'2026-12-29T05:22:00.278000Z','state','','running -> completed','');
INSERT INTO saga_history VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e',1,'2026-12-29T05:22:00.298000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e',2,'2026-12-29T05:22:00.298000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e',3,'2026-12-29T05:22:01.795000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e',4,'2026-12-29T05:22:01.795000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e',5,'2026-12-29T05:22:03.058000Z','reply','card','refused','');
INSERT INTO saga_history VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e',6,'2026-12-29T05:22:03.058000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2c03f-8dea-7743-ac13-d97a848d1c1e',7,'2026-12-29T05:22:03.058000Z','sent','hotel','hotel.cancel','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',1,'2026-12-29T05:22:04.446000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',2,'2026-12-29T05:22:04.446000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',3,'2026-12-29T05:22:06.466000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',4,'2026-12-29T05:22:06.466000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',5,'2026-12-29T05:22:07.523000Z','reply','card','refused','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',6,'2026-12-29T05:22:07.523000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',7,'2026-12-29T05:22:07.523000Z','sent','hotel','hotel.cancel','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',8,'2026-12-29T05:22:08.579000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2c03f-9e1e-70a0-895e-50047bb8095e',9,'2026-12-29T05:22:08.579000Z','state','','compensating -> compensated','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',1,'2026-12-29T05:22:09.573000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',2,'2026-12-29T05:22:09.573000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',3,'2026-12-29T05:22:11.483000Z','reply','hotel','ok','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',4,'2026-12-29T05:22:11.483000Z','sent','card','card.charge','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',5,'2026-12-29T05:22:12.731000Z','reply','card','refused','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',6,'2026-12-29T05:22:12.731000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',7,'2026-12-29T05:22:12.731000Z','sent','hotel','hotel.cancel','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',8,'2026-12-29T05:22:13.716000Z','reply','hotel','refused','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',9,'2026-12-29T05:22:13.716000Z','state','','compensating -> undo_failed','');
INSERT INTO saga_history VALUES('01a2c03f-b225-7005-886c-e9b3e7eb68e1',10,'2026-12-29T05:22:13.716000Z','stuck','','undo_failed','');
INSERT INTO saga_history VALUES('01a2c03f-c66d-7531-baee-98e179e4a924',1,'2026-12-29T05:22:14.766000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-c66d-7531-baee-98e179e4a924',2,'2026-12-29T05:22:14.766000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-c66d-7531-baee-98e179e4a924',3,'2026-12-29T05:22:15.914000Z','operator','','abandon: duplicate','ops');
INSERT INTO saga_history VALUES('01a2c03f-c66d-7531-baee-98e179e4a924',4,'2026-12-29T05:22:15.914000Z','state','','running -> abandoned','');
INSERT INTO saga_history VALUES('01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3',1,'2026-12-29T05:22:16.799000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3',2,'2026-12-29T05:22:16.799000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3',3,'2026-12-29T05:22:18.037000Z','operator','','cancel','ops');
INSERT INTO saga_history VALUES('01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3',4,'2026-12-29T05:22:18.037000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3',5,'2026-12-29T05:22:19.591000Z','reply','hotel','refused','');
INSERT INTO saga_history VALUES('01a2c03f-ce5f-7358-8b13-9c2a2cd2f5e3',6,'2026-12-29T05:22:19.591000Z','state','','compensating -> cancelled','');
INSERT INTO saga_history VALUES('01a2c03f-ed9c-7397-9e83-49299823ffef',1,'2026-12-29T05:22:24.796000Z','started','','version 1','');
INSERT INTO saga_history VALUES('01a2c03f-ed9c-7397-9e83-49299823ffef',2,'2026-12-29T05:22:24.796000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('01a2c03f-ed9c-7397-9e83-49299823ffef',3,'2026-12-29T05:22:26.596000Z','state','','running -> needs_version','');
INSERT INTO saga_history VALUES('01a2c03f-ed9c-7397-9e83-49299823ffef',4,'2026-12-29T05:22:26.596000Z','stuck','','unknown_version','');
INSERT INTO saga_history VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9',1,'2026-12-29T05:22:32.175000Z','started','','version 1','');
INSERT INTO saga_history VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9',2,'2026-12-29T05:22:32.176000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9',3,'2026-12-29T05:22:32.193000Z','began','charge','step','');
INSERT INTO saga_history VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9',4,'2026-12-29T05:22:32.211000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',1,'2026-12-29T05:22:32.265000Z','started','','version 1','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',2,'2026-12-29T05:22:32.266000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',3,'2026-12-29T05:22:32.267000Z','began','charge','step','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',4,'2026-12-29T05:22:32.286000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',5,'2026-12-29T05:22:32.295000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',1,'2026-12-29T05:22:32.314000Z','started','','version 1','');
INSERT INTO saga_history VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',2,'2026-12-29T05:22:32.315000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',1,'2026-12-29T05:22:32.328000Z','started','','version 1','');
INSERT INTO saga_history VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',2,'2026-12-29T05:22:32.341000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',3,'2026-12-29T05:22:32.345000Z','began','charge','step','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',1,'2026-12-29T05:22:32.350000Z','started','','version 1','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',2,'2026-12-29T05:22:32.350000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',3,'2026-12-29T05:22:32.373000Z','began','charge','step','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',4,'2026-12-29T05:22:32.391000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',5,'2026-12-29T05:22:32.408000Z','began','hotel','call','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',6,'2026-12-29T05:22:32.408000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',6,'2026-12-29T05:22:32.430000Z','undo_began','charge','step','');
INSERT INTO saga_history VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9',5,'2026-12-29T05:22:32.438000Z','ok','ship','transaction','');
INSERT INTO saga_history VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',3,'2026-12-29T05:22:32.446000Z','began','charge','step','');
INSERT INTO saga_history VALUES('c8026c08-bd32-8f70-a841-55ac6f576554',1,'2026-12-29T05:22:32.461000Z','started','','version 1','');
INSERT INTO saga_history VALUES('c8026c08-bd32-8f70-a841-55ac6f576554',2,'2026-12-29T05:22:32.462000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('c8026c08-bd32-8f70-a841-55ac6f576554',3,'2026-12-29T05:22:32.698000Z','began','charge','step','');
INSERT INTO saga_history VALUES('c8026c08-bd32-8f70-a841-55ac6f576554',4,'2026-12-29T05:22:32.738000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',1,'2026-12-29T05:22:32.746000Z','started','','version 1','');
INSERT INTO saga_history VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',2,'2026-12-29T05:22:32.746000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',3,'2026-12-29T05:22:32.749000Z','began','charge','step','');
INSERT INTO saga_history VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9',6,'2026-12-29T05:22:32.760000Z','state','','running -> completed','');
INSERT INTO saga_history VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',4,'2026-12-29T05:22:32.767000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',5,'2026-12-29T05:22:32.800000Z','began','hotel','call','');
INSERT INTO saga_history VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',6,'2026-12-29T05:22:32.800000Z','sent','hotel','hotel.book','');
INSERT INTO saga_history VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de',1,'2026-12-29T05:22:32.815000Z','started','','version 1','');
INSERT INTO saga_history VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de',2,'2026-12-29T05:22:32.815000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de',3,'2026-12-29T05:22:32.823000Z','began','charge','step','');
INSERT INTO saga_history VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',4,'2026-12-29T05:22:32.844000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',5,'2026-12-29T05:22:32.884000Z','began','parts','children','');
INSERT INTO saga_history VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',1,'2026-12-29T05:22:32.894000Z','started','','version 1','');
INSERT INTO saga_history VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',2,'2026-12-29T05:22:32.897000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',3,'2026-12-29T05:22:32.906000Z','began','charge','step','');
INSERT INTO saga_history VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',4,'2026-12-29T05:22:32.912000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de',4,'2026-12-29T05:22:32.938000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de',5,'2026-12-29T05:22:32.947000Z','began','approved','wait','');
INSERT INTO saga_history VALUES('c8026c08-bd32-8f70-a841-55ac6f576554',5,'2026-12-29T05:22:32.977000Z','began','approved','wait','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',7,'2026-12-29T05:22:32.991000Z','undone','charge','','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',8,'2026-12-29T05:22:33.007000Z','undone','stock','','');
INSERT INTO saga_history VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',4,'2026-12-29T05:22:33.018000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('e3576e86-a4d1-8990-af02-92b253b182db',1,'2026-12-29T05:22:33.024000Z','started','','version 1','');
INSERT INTO saga_history VALUES('e3576e86-a4d1-8990-af02-92b253b182db',2,'2026-12-29T05:22:33.027000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('e3576e86-a4d1-8990-af02-92b253b182db',3,'2026-12-29T05:22:33.047000Z','began','charge','step','');
INSERT INTO saga_history VALUES('e3576e86-a4d1-8990-af02-92b253b182db',4,'2026-12-29T05:22:33.069000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('e3576e86-a4d1-8990-af02-92b253b182db',5,'2026-12-29T05:22:33.071000Z','ok','ship','transaction','');
INSERT INTO saga_history VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',5,'2026-12-29T05:22:33.080000Z','began','parts','children','');
INSERT INTO saga_history VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14',9,'2026-12-29T05:22:33.097000Z','state','','compensating -> compensated','');
INSERT INTO saga_history VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',5,'2026-12-29T05:22:33.104000Z','began','approved','wait','');
INSERT INTO saga_history VALUES('e3576e86-a4d1-8990-af02-92b253b182db',6,'2026-12-29T05:22:33.114000Z','state','','running -> completed','');
INSERT INTO saga_history VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3',1,'2026-12-29T05:22:33.168000Z','started','','version 1','');
INSERT INTO saga_history VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3',2,'2026-12-29T05:22:33.168000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3',3,'2026-12-29T05:22:33.182000Z','began','charge','step','');
INSERT INTO saga_history VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3',4,'2026-12-29T05:22:33.196000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3',5,'2026-12-29T05:22:33.217000Z','ok','ship','transaction','');
INSERT INTO saga_history VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad',1,'2026-12-29T05:22:33.222000Z','started','','version 1','');
INSERT INTO saga_history VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad',2,'2026-12-29T05:22:33.222000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad',3,'2026-12-29T05:22:33.229000Z','began','charge','step','');
INSERT INTO saga_history VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3',6,'2026-12-29T05:22:33.234000Z','state','','running -> completed','');
INSERT INTO saga_history VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',6,'2026-12-29T05:22:33.243000Z','ok','parts','children','');
INSERT INTO saga_history VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',7,'2026-12-29T05:22:33.257000Z','began','approved','wait','');
INSERT INTO saga_history VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad',4,'2026-12-29T05:22:33.275000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad',5,'2026-12-29T05:22:33.286000Z','began','approved','wait','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',7,'2026-12-29T05:22:38.423000Z','ok','hotel','call','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',8,'2026-12-29T05:22:38.466000Z','state','','running -> compensating','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',9,'2026-12-29T05:22:38.474000Z','undo_began','hotel','call','');
INSERT INTO saga_history VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',10,'2026-12-29T05:22:38.474000Z','sent','hotel','hotel.cancel','');
INSERT INTO saga_history VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818',1,'2026-12-29T05:22:38.498000Z','started','','version 1','');
INSERT INTO saga_history VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818',2,'2026-12-29T05:22:38.499000Z','ok','stock','transaction','');
INSERT INTO saga_history VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818',3,'2026-12-29T05:22:38.510000Z','began','charge','step','');
INSERT INTO saga_history VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818',4,'2026-12-29T05:22:38.539000Z','ok','charge','step','');
INSERT INTO saga_history VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818',5,'2026-12-29T05:22:38.556000Z','began','pause','sleep','');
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
INSERT INTO saga_barrier VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.175000Z');
INSERT INTO saga_barrier VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"27165d6a-f738-888e-9022-330c56cd7fb4"','2026-12-29T05:22:32.193000Z');
INSERT INTO saga_barrier VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14','local/step/stock','undone',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"done","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.265000Z');
INSERT INTO saga_barrier VALUES('5ee93cf9-35f5-80be-8c3d-897d8786bc14','local/step/charge','undone',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"done","attempts":0,"round":0}','"9c2da385-4abb-8db4-97a3-6042bd8bd3f3"','2026-12-29T05:22:32.267000Z');
INSERT INTO saga_barrier VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.314000Z');
INSERT INTO saga_barrier VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.328000Z');
INSERT INTO saga_barrier VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"b865448d-8a0d-8a61-80c9-21e4e4b9d572"','2026-12-29T05:22:32.345000Z');
INSERT INTO saga_barrier VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.349000Z');
INSERT INTO saga_barrier VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"f60f78e3-b5e7-831e-b360-2262a41cf2be"','2026-12-29T05:22:32.373000Z');
INSERT INTO saga_barrier VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/step/hotel','done',0,'{"n":3,"kind":"call","status":"ok","code":"","undo":"started","attempts":0,"round":0}','{}','2026-12-29T05:22:32.408000Z');
INSERT INTO saga_barrier VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/step/ship','done',0,'{"n":3,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"shipped"','2026-12-29T05:22:32.437000Z');
INSERT INTO saga_barrier VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"bd83cbed-25f7-858f-b3b3-1070aac5e77f"','2026-12-29T05:22:32.446000Z');
INSERT INTO saga_barrier VALUES('c8026c08-bd32-8f70-a841-55ac6f576554','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.461000Z');
INSERT INTO saga_barrier VALUES('c8026c08-bd32-8f70-a841-55ac6f576554','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"43943b88-017a-8adf-8532-7e51d9e970e5"','2026-12-29T05:22:32.698000Z');
INSERT INTO saga_barrier VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.746000Z');
INSERT INTO saga_barrier VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"2dc83223-b7e5-8faf-8534-1e769447903b"','2026-12-29T05:22:32.749000Z');
INSERT INTO saga_barrier VALUES('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/result','done',0,'','"shipped"','2026-12-29T05:22:32.760000Z');
INSERT INTO saga_barrier VALUES('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','local/step/hotel','open',0,'{"n":3,"kind":"call","status":"started","code":"","undo":"due","attempts":0,"round":0}','null','2026-12-29T05:22:32.786000Z');
INSERT INTO saga_barrier VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.815000Z');
INSERT INTO saga_barrier VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"8d942c67-97c1-8f55-b568-a7e34e5461d3"','2026-12-29T05:22:32.823000Z');
INSERT INTO saga_barrier VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/parts','done',0,'{"n":3,"kind":"children","status":"ok","code":"","undo":"due","attempts":0,"round":0,"saga":"order","children":1}','["part"]','2026-12-29T05:22:32.884000Z');
INSERT INTO saga_barrier VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:32.894000Z');
INSERT INTO saga_barrier VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"5a46501b-e7ab-84f6-99bd-2831889e33e9"','2026-12-29T05:22:32.906000Z');
INSERT INTO saga_barrier VALUES('c9b16260-9736-8a7a-a86b-85a9c1de42de','local/step/approved','open',0,'{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}','null','2026-12-29T05:22:32.947000Z');
INSERT INTO saga_barrier VALUES('c8026c08-bd32-8f70-a841-55ac6f576554','local/step/approved','open',0,'{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}','null','2026-12-29T05:22:32.977000Z');
INSERT INTO saga_barrier VALUES('e3576e86-a4d1-8990-af02-92b253b182db','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:33.024000Z');
INSERT INTO saga_barrier VALUES('e3576e86-a4d1-8990-af02-92b253b182db','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"e028bef1-0fc5-890f-a9df-e426f5850235"','2026-12-29T05:22:33.047000Z');
INSERT INTO saga_barrier VALUES('e3576e86-a4d1-8990-af02-92b253b182db','local/step/ship','done',0,'{"n":3,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"shipped"','2026-12-29T05:22:33.071000Z');
INSERT INTO saga_barrier VALUES('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','local/step/parts','open',0,'{"n":3,"kind":"children","status":"started","code":"","undo":"due","attempts":0,"round":0,"saga":"order","children":2}','null','2026-12-29T05:22:33.080000Z');
INSERT INTO saga_barrier VALUES('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','local/step/approved','open',0,'{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}','null','2026-12-29T05:22:33.104000Z');
INSERT INTO saga_barrier VALUES('e3576e86-a4d1-8990-af02-92b253b182db','local/result','done',0,'','"part"','2026-12-29T05:22:33.114000Z');
INSERT INTO saga_barrier VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:33.168000Z');
INSERT INTO saga_barrier VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"e3ea77b6-f506-8955-b460-dc2bf03f9ebf"','2026-12-29T05:22:33.182000Z');
INSERT INTO saga_barrier VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3','local/step/ship','done',0,'{"n":3,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"shipped"','2026-12-29T05:22:33.213000Z');
INSERT INTO saga_barrier VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:33.221000Z');
INSERT INTO saga_barrier VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"95a2ddbb-9991-83e6-a0c0-c116f91661ec"','2026-12-29T05:22:33.229000Z');
INSERT INTO saga_barrier VALUES('962f2d28-4464-823d-aa02-cd20c5e813b3','local/result','done',0,'','"early"','2026-12-29T05:22:33.234000Z');
INSERT INTO saga_barrier VALUES('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/approved','open',0,'{"n":4,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}','null','2026-12-29T05:22:33.257000Z');
INSERT INTO saga_barrier VALUES('90eb7403-4c26-8b56-a99c-27329e9d49ad','local/step/approved','open',0,'{"n":3,"kind":"wait","status":"started","code":"","undo":"","attempts":0,"round":0}','null','2026-12-29T05:22:33.286000Z');
INSERT INTO saga_barrier VALUES('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/reply/13f9dcb1-e706-810c-8b59-90370ba567cf','done',0,'','{}','2026-12-29T05:22:34.127000Z');
INSERT INTO saga_barrier VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818','local/step/stock','done',0,'{"n":1,"kind":"transaction","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"taken"','2026-12-29T05:22:38.498000Z');
INSERT INTO saga_barrier VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818','local/step/charge','done',0,'{"n":2,"kind":"step","status":"ok","code":"","undo":"due","attempts":0,"round":0}','"fdae8a73-eb7e-84a9-b62f-b094551e8720"','2026-12-29T05:22:38.510000Z');
INSERT INTO saga_barrier VALUES('ade3fb92-8fde-84e6-9f65-38ea736cf818','local/step/pause','open',0,'{"n":3,"kind":"sleep","status":"started","code":"","undo":"","attempts":0,"round":0}','null','2026-12-29T05:22:38.556000Z');
INSERT INTO saga_barrier VALUES('c8026c08-bd32-8f70-a841-55ac6f576554','local/signal/approved/01a2c040-2a17-7812-88f0-fd0444ac637a','open',0,'approved','true','2026-12-29T05:22:40.285000Z');
INSERT INTO saga_barrier VALUES('01900000-0000-7000-8000-000000000001','step_1','done',0,'','{}','2026-12-29T05:22:49.582000Z');
INSERT INTO saga_barrier VALUES('01900000-0000-7000-8000-000000000001','step_2','refused',0,'','{}','2026-12-29T05:22:49.593000Z');
INSERT INTO saga_barrier VALUES('01900000-0000-7000-8000-000000000001','step_3','undone',0,'','{}','2026-12-29T05:22:49.608000Z');
CREATE TABLE outbox_excerpts (
  event_seq INTEGER NOT NULL,
  route TEXT NOT NULL,
  event_id TEXT NOT NULL,
  failed_at TEXT NOT NULL,
  code TEXT NOT NULL,
  excerpt TEXT NOT NULL,
  PRIMARY KEY (event_seq, route)
) STRICT;
INSERT INTO outbox_excerpts VALUES(113,'search','01900000-0000-7000-8000-000000000013','2026-12-29T05:22:46.587000Z','http_400','no room');
INSERT INTO outbox_excerpts VALUES(114,'search','01900000-0000-7000-8000-000000000018','2026-12-29T05:22:47.189000Z','http_400','no room');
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
INSERT INTO outbox_route_health VALUES('down','down','http_503','127.0.0.1:37913 answered 503. Ask the owner of the endpoint if this repeats.','http://127.0.0.1:37913/hook','relay','2026-12-29T05:22:47.465129Z','2026-12-29T05:22:48.148084Z','2026-12-29T05:22:48.016076Z');
INSERT INTO outbox_route_health VALUES('failing','failing','route_suspect','','http://127.0.0.1:42323/hook','relay','2026-12-29T05:22:47.952116Z',NULL,'2026-12-29T05:22:48.016202Z');
INSERT INTO outbox_route_health VALUES('throttled','throttled','throttled','','http://127.0.0.1:33017/hook','relay','2026-12-29T05:22:47.573183Z','2026-12-29T05:22:52.579751Z','2026-12-29T05:22:48.016266Z');
CREATE TABLE outbox_route_history (
  started_at TEXT NOT NULL,
  relay TEXT NOT NULL,
  routes TEXT NOT NULL,
  PRIMARY KEY (started_at, relay)
) STRICT, WITHOUT ROWID;
INSERT INTO outbox_route_history VALUES('2026-12-29T05:21:39.607000Z','relay','[{"name":"orders","to":"http://127.0.0.1:35183/hook","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"recorded","to":"file:recorded.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"paused","to":"file:paused.jsonl","job":false,"events":["order.*"],"aggregate_types":[],"match_headers":[]},{"name":"sagas","to":"sagas:sagas.toml","job":false,"events":["trip.*","saga.*"],"aggregate_types":[],"match_headers":[]},{"name":"commands","to":"file:commands.jsonl","job":false,"events":["hotel.*","card.*"],"aggregate_types":[],"match_headers":[]},{"name":"search","to":"http://127.0.0.1:43747/hook","job":false,"events":["search.*"],"aggregate_types":[],"match_headers":[]},{"name":"down","to":"http://127.0.0.1:37913/hook","job":false,"events":["down.*"],"aggregate_types":[],"match_headers":[]},{"name":"failing","to":"http://127.0.0.1:42323/hook","job":false,"events":["failing.*"],"aggregate_types":[],"match_headers":[]},{"name":"throttled","to":"http://127.0.0.1:33017/hook","job":false,"events":["throttled.*"],"aggregate_types":[],"match_headers":[]}]');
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
INSERT INTO outbox_replays VALUES(1,'search','completed','2026-12-29T04:22:45.336943Z','2026-12-29T05:22:45.336949Z','','','',0,0,0,0,1000,112,112,3,3,0,'','relay',1,'2026-12-29T05:22:45.660000Z','ops','','2026-12-29T05:22:45.359000Z','2026-12-29T05:22:45.660000Z');
INSERT INTO outbox_replays VALUES(2,'search','failed','2026-12-29T04:22:45.980236Z','2026-12-29T05:22:45.980241Z','','','',0,0,0,0,1000,109,112,3,0,0,'Event 01a2c040-39e2-779b-b9cd-9ac2cd37e345 could not be delivered (http_400: 127.0.0.1:43747 answered 400. Ask the owner of the endpoint if this repeats.).','relay',1,'2026-12-29T05:22:46.171000Z','ops','','2026-12-29T05:22:46.004000Z','2026-12-29T05:22:46.171000Z');
INSERT INTO outbox_replays VALUES(3,'search','cancelled','2026-12-29T04:22:48.415798Z','2026-12-29T05:22:48.415803Z','','','',0,0,0,0,1000,109,112,3,0,0,'','',0,'2026-12-29T05:22:48.444000Z','ops','','2026-12-29T05:22:48.444000Z','2026-12-29T05:22:48.734000Z');
INSERT INTO outbox_replays VALUES(4,'search','running','2026-12-29T04:22:48.950030Z','2026-12-29T05:22:48.950035Z','','','',0,0,0,0,1000,109,112,3,0,0,'','',0,'2026-12-29T05:22:48.962000Z','ops','','2026-12-29T05:22:48.962000Z','2026-12-29T05:22:48.962000Z');
CREATE TABLE outbox_service_failures (
  service TEXT NOT NULL,
  relay TEXT NOT NULL,
  detail TEXT NOT NULL,
  needs_operator INTEGER NOT NULL,
  since TEXT NOT NULL,
  reported_at TEXT NOT NULL,
  PRIMARY KEY (service, relay)
) STRICT, WITHOUT ROWID;
CREATE TABLE outbox_housekeeping (
  id TEXT NOT NULL,
  process TEXT NOT NULL,
  name TEXT NOT NULL,
  dead_after_ms INTEGER NOT NULL,
  events_ms INTEGER,
  keys_ms INTEGER,
  receipts_ms INTEGER,
  workers_ms INTEGER,
  archives INTEGER NOT NULL,
  schedules TEXT NOT NULL,
  live_until TEXT NOT NULL,
  recovers_until TEXT,
  fires_until TEXT,
  purger TEXT NOT NULL,
  purges_until TEXT,
  PRIMARY KEY (id)
) STRICT;
INSERT INTO outbox_housekeeping VALUES('5bbc9f0b0e2662e99d0d0bbc04bc99e245e413e504b8d9e25bc7c413c6561259','worker','done',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:21:42.892000Z',NULL,NULL,'',NULL);
INSERT INTO outbox_housekeeping VALUES('dc2db94af17889a77f74f4fab0e2508d85e1f73fa4a60a3adbad5f1f38990639','worker','crashed',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:22:28.530000Z','2026-12-29T05:22:28.530000Z','2026-12-29T05:22:28.530000Z','9334419696913987321','2026-12-29T05:22:28.530000Z');
INSERT INTO outbox_housekeeping VALUES('f5308228aa1806db0a753e02fed551412e1889f8adf3c9057411c7595e1ecb99','worker','failing',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:21:44.507000Z',NULL,NULL,'',NULL);
INSERT INTO outbox_housekeeping VALUES('74033317854db37d962dc82b7c586d968a82ce1dccbe7250eebf935b5bd53296','worker','shop',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:22:38.785000Z',NULL,NULL,'',NULL);
INSERT INTO outbox_housekeeping VALUES('c075246afd0c186dcfbcd2f2000a6bf8c14328d63fed44dee5ee4a7a5a79cf0b','receiver','crm',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:22:42.512000Z',NULL,NULL,'',NULL);
INSERT INTO outbox_housekeeping VALUES('50cbd27f3d9383c4caa891257578d76416bda440bd2e12b09fb69a66bff9f59d','relay','',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:22:48.162000Z',NULL,NULL,'',NULL);
INSERT INTO outbox_housekeeping VALUES('791cdbd53afcf50f707653b3c8252625f0da4bc49d05cda87fe1f47d5a53d7de','worker','running',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29T05:23:35.525000Z','2026-12-29T05:23:35.525000Z','2026-12-29T05:23:35.525000Z','5208626658749140943','2026-12-29T05:23:35.525000Z');
CREATE TABLE inbox_receivers (
  id TEXT NOT NULL,
  consumer TEXT NOT NULL,
  queue TEXT NOT NULL,
  process TEXT NOT NULL,
  state TEXT NOT NULL,
  detail TEXT NOT NULL,
  since TEXT NOT NULL,
  undelivered INTEGER,
  processed INTEGER NOT NULL,
  duplicates INTEGER NOT NULL,
  failed INTEGER NOT NULL,
  mean_duration_ms INTEGER,
  reported_at TEXT NOT NULL,
  PRIMARY KEY (id)
) STRICT, WITHOUT ROWID;
CREATE TABLE outbox_job_results (
  delivery_id TEXT NOT NULL PRIMARY KEY
    REFERENCES outbox_deliveries (id) ON DELETE CASCADE,
  result TEXT NOT NULL
) STRICT;
INSERT INTO outbox_job_results VALUES('01a2c03f-ffa0-7256-93a2-63bdef73b6cd','{"sum":3}');
INSERT INTO outbox_job_results VALUES('01a2c040-19ab-72a2-9947-55fe1be5e95d','{"sum":7}');
CREATE TABLE outbox_job_schedules (
  name TEXT NOT NULL PRIMARY KEY
    CONSTRAINT name_is_not_empty CHECK (name <> ''),
  cron TEXT NOT NULL,
  time_zone TEXT NOT NULL,
  job TEXT NOT NULL,
  queue TEXT NOT NULL,
  options TEXT NOT NULL
    CONSTRAINT options_have_at_most_64_kib CHECK (length(CAST(options AS BLOB)) <= 65536),
  payload TEXT NOT NULL
    CONSTRAINT payload_has_at_most_64_kib CHECK (length(CAST(payload AS BLOB)) <= 65536),
  decided_until TEXT NOT NULL,
  next_at TEXT NOT NULL,
  declared_until TEXT,
  paused_at TEXT,
  last_slot_at TEXT,
  last_job_id TEXT,
  problem TEXT
) STRICT;
INSERT INTO outbox_job_schedules VALUES('declared','0 0 29 2 *','Europe/Berlin','add','shop','{"max_deaths":2,"on_worker_death":"retry","priority":0,"retry_delays":[1000,5000,30000,120000,600000],"timeout_limit_ms":86400000,"timeout_ms":600000}','{"numbers":[2,29]}','2026-12-29T05:22:31.961000Z','2028-02-28T23:00:00.000000Z','2026-12-29T05:23:18.265000Z',NULL,NULL,NULL,NULL);
INSERT INTO outbox_job_schedules VALUES('minutely','* * * * *','UTC','add','shop','{"max_deaths":2,"on_worker_death":"retry","priority":0,"retry_delays":[1000,5000,30000,120000,600000],"timeout_limit_ms":86400000,"timeout_ms":600000}','{"numbers": [60]}','2026-12-29T05:22:51.667000Z','2026-12-29T05:22:51.667000Z',NULL,NULL,NULL,NULL,NULL);
INSERT INTO outbox_job_schedules VALUES('paused','* * * * *','UTC','add','shop','{"max_deaths":2,"on_worker_death":"retry","priority":0,"retry_delays":[1000,5000,30000,120000,600000],"timeout_limit_ms":86400000,"timeout_ms":600000}','{"numbers": [61]}','2026-12-29T05:22:51.959000Z','2026-12-29T05:22:51.959000Z',NULL,'2026-12-29T05:22:52.218000Z',NULL,NULL,NULL);
CREATE TABLE effects (effect text);
INSERT INTO effects VALUES('shipped taken');
INSERT INTO effects VALUES('undone taken');
INSERT INTO effects VALUES('booking taken');
INSERT INTO effects VALUES('to_refuse taken');
INSERT INTO effects VALUES('undoing taken');
INSERT INTO effects VALUES('shipped shipped');
INSERT INTO effects VALUES('signalled taken');
INSERT INTO effects VALUES('parent_to_refuse taken');
INSERT INTO effects VALUES('to_approve taken');
INSERT INTO effects VALUES('parent taken');
INSERT INTO effects VALUES('undone untaken');
INSERT INTO effects VALUES('part taken');
INSERT INTO effects VALUES('part shipped');
INSERT INTO effects VALUES('early taken');
INSERT INTO effects VALUES('early shipped');
INSERT INTO effects VALUES('late taken');
INSERT INTO effects VALUES('asleep taken');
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
INSERT INTO sqlite_sequence VALUES('postrider_audit',33);
INSERT INTO sqlite_sequence VALUES('outbox_events',187);
INSERT INTO sqlite_sequence VALUES('inbox_messages',6);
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
CREATE INDEX outbox_job_schedules_next
  ON outbox_job_schedules (next_at);
CREATE TRIGGER postrider_forward_7c1bdcf7 AFTER INSERT ON `triggered` FOR EACH ROW
BEGIN
SELECT RAISE(ABORT, 'outbox_events already has an event with the id of this row')
FROM outbox_events AS e WHERE e.id = coalesce((SELECT printf('%s-%s-%s-%s-%s', substr(d, 1, 8), substr(d, 9, 4), substr(d, 13, 4), substr(d, 17, 4), substr(d, 21)) FROM (SELECT lower(replace(CAST(NEW.`id` AS text), '-', '')) AS d) WHERE length(d) = 32 AND d NOT GLOB '*[^0-9a-f]*'), NULL) AND 1 = 1;
INSERT INTO outbox_events
  (id, aggregate_type, aggregate_id, type, payload, content_type, headers, available_at)
SELECT
  coalesce((SELECT printf('%s-%s-%s-%s-%s', substr(d, 1, 8), substr(d, 9, 4), substr(d, 13, 4), substr(d, 17, 4), substr(d, 21)) FROM (SELECT lower(replace(CAST(NEW.`id` AS text), '-', '')) AS d) WHERE length(d) = 32 AND d NOT GLOB '*[^0-9a-f]*'), printf('%08x-%04x-7%03x-%04x-%012x', CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER) >> 16, CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER) & 65535, random() & 4095, 32768 + (random() & 16383), random() & 281474976710655)),
  CASE WHEN nullif(CAST(NULL AS text), '') IS NOT NULL THEN coalesce(nullif(CAST(NULL AS text), ''), 'triggered') END,
  nullif(CAST(NULL AS text), ''),
  CAST(NEW.`event_type` AS text),
  CAST(NEW.`payload` AS text),
  coalesce(nullif(CAST(NULL AS text), ''), 'application/json'),
  nullif(nullif(nullif(CAST(NULL AS text), ''), 'null'), '[]'),
  NULL
WHERE 1 = 1;
SELECT RAISE(ABORT, 'this row is not a valid event. Insert it without OR IGNORE to see why')
WHERE changes() = 0 AND 1 = 1;
END;
COMMIT;
