/*M!999999\- enable the sandbox mode */ 

/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;
/*!40101 SET @OLD_CHARACTER_SET_RESULTS=@@CHARACTER_SET_RESULTS */;
/*!40101 SET @OLD_COLLATION_CONNECTION=@@COLLATION_CONNECTION */;
/*!40101 SET NAMES utf8mb4 */;
/*!40103 SET @OLD_TIME_ZONE=@@TIME_ZONE */;
/*!40103 SET TIME_ZONE='+00:00' */;
/*!40014 SET @OLD_UNIQUE_CHECKS=@@UNIQUE_CHECKS, UNIQUE_CHECKS=0 */;
/*!40014 SET @OLD_FOREIGN_KEY_CHECKS=@@FOREIGN_KEY_CHECKS, FOREIGN_KEY_CHECKS=0 */;
/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
/*!40111 SET @OLD_SQL_NOTES=@@SQL_NOTES, SQL_NOTES=0 */;
DROP SEQUENCE IF EXISTS `outbox_events_seq`;
CREATE SEQUENCE `outbox_events_seq` start with 1 minvalue 1 maxvalue 9223372036854775806 increment by 1 cache 1000 nocycle ENGINE=InnoDB;
DO SETVAL(`outbox_events_seq`, 1001, 0);
DROP TABLE IF EXISTS `deleted`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `deleted` (
  `id` bigint(20) NOT NULL,
  `event_type` text DEFAULT NULL,
  `payload` text DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `deleted` WRITE;
/*!40000 ALTER TABLE `deleted` DISABLE KEYS */;
INSERT INTO `deleted` VALUES
(4,'search.changed','\"deleted 4\"');
/*!40000 ALTER TABLE `deleted` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `inbox_messages`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `inbox_messages` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `consumer` varbinary(255) NOT NULL,
  `source` varbinary(255) NOT NULL,
  `message_id` varbinary(255) NOT NULL,
  `content_hash` binary(32) NOT NULL,
  `ordering_key` varbinary(511) NOT NULL,
  `version` bigint(20) NOT NULL,
  `version_waived` tinyint(1) NOT NULL DEFAULT 0,
  `type` varbinary(255) NOT NULL,
  `partition_key` longblob NOT NULL,
  `headers` longblob NOT NULL,
  `body` longblob NOT NULL,
  `status` varbinary(16) NOT NULL,
  `attempts` int(11) NOT NULL,
  `failure_code` varbinary(255) NOT NULL,
  `available_at` datetime(6) NOT NULL,
  `received_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `inbox_messages_identity_idx` (`consumer`,`source`,`message_id`,`content_hash`),
  KEY `inbox_messages_line_idx` (`consumer`,`source`,`ordering_key`,`version`,`id`),
  KEY `inbox_messages_due_idx` (`consumer`,`source`,`status`,`available_at`),
  CONSTRAINT `status_is_known` CHECK (`status` in ('pending','failed')),
  CONSTRAINT `attempts_are_not_negative` CHECK (`attempts` >= 0),
  CONSTRAINT `a_failure_has_its_code` CHECK (`status` <> 'failed' or `failure_code` <> '')
) ENGINE=InnoDB AUTO_INCREMENT=4 DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `inbox_messages` WRITE;
/*!40000 ALTER TABLE `inbox_messages` DISABLE KEYS */;
INSERT INTO `inbox_messages` VALUES
(1,0x62696C6C696E67,0x73686F70,0x4231,0x91E3576F707909AC09EE04546D97F88BA7ED99F58785A847EAB502499F56C570,0x6F726465722F42,1,0,0x6F726465722E6368616E676564,'',0x32323A706F737472696465722D6167677265676174652D6964313A4232343A706F737472696465722D6167677265676174652D74797065353A6F7264657232373A706F737472696465722D6167677265676174652D76657273696F6E313A3131323A706F737472696465722D6964323A423131343A706F737472696465722D7479706531333A6F726465722E6368616E676564,0x4231,0x6661696C6564,1,0x6E6F745F666F756E64,'2026-12-26 21:08:51.365847','2026-12-26 21:08:51.365847'),
(2,0x62696C6C696E67,0x73686F70,0x4232,0xC21C5049A1A06F802F97F0BB1550E2F860ADA6081C187A2CC0DE6EA327CB991D,0x6F726465722F42,2,0,0x6F726465722E6368616E676564,'',0x32323A706F737472696465722D6167677265676174652D6964313A4232343A706F737472696465722D6167677265676174652D74797065353A6F7264657232373A706F737472696465722D6167677265676174652D76657273696F6E313A3231323A706F737472696465722D6964323A423231343A706F737472696465722D7479706531333A6F726465722E6368616E676564,0x4232,0x70656E64696E67,0,0x626568696E64,'2026-12-26 21:08:51.375484','2026-12-26 21:08:51.375484'),
(3,0x62696C6C696E67,0x73686F70,0x4331,0xD8A79A5AC112D09CC541FE02A6B3EB561EBAF34B9D3EE736D662145E25BAEF37,0x6F726465722F43,1,0,0x6F726465722E6368616E676564,'',0x32323A706F737472696465722D6167677265676174652D6964313A4332343A706F737472696465722D6167677265676174652D74797065353A6F7264657232373A706F737472696465722D6167677265676174652D76657273696F6E313A3131323A706F737472696465722D6964323A433131343A706F737472696465722D7479706531333A6F726465722E6368616E676564,0x4331,0x70656E64696E67,1,0x756E617661696C61626C65,'2026-12-26 22:08:51.378501','2026-12-26 21:08:51.378501');
/*!40000 ALTER TABLE `inbox_messages` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `inbox_receipts`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `inbox_receipts` (
  `consumer` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `source` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `message_id` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `content_hash` binary(32) NOT NULL,
  `received_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  PRIMARY KEY (`consumer`,`source`,`message_id`),
  KEY `inbox_receipts_age_idx` (`received_at`),
  CONSTRAINT `consumer_has_1_to_255_bytes` CHECK (octet_length(`consumer`) between 1 and 255),
  CONSTRAINT `source_has_1_to_255_bytes` CHECK (octet_length(`source`) between 1 and 255),
  CONSTRAINT `message_id_has_1_to_255_bytes` CHECK (octet_length(`message_id`) between 1 and 255)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `inbox_receipts` WRITE;
/*!40000 ALTER TABLE `inbox_receipts` DISABLE KEYS */;
INSERT INTO `inbox_receipts` VALUES
('billing','shop','A1',0x0828D0C1DA8C8E2673985821519AA5FD15FFB6848322F06D81D0C43C43D5B735,'2026-12-26 21:08:51.352212'),
('billing','shop','A2',0xC262AE00F1ACC831AA387942C51B7EF1ECC623681D8E1861EAF14C38AE57B084,'2026-12-26 21:08:51.356044'),
('billing','shop','A3',0xDFF2013242DBDEB8B3D061470FF8F144525367765E9F09EEE569AE02651104D3,'2026-12-26 21:08:51.361642'),
('postrider.sagas','trip','01a2b42e-f5cd-739a-ada1-30b4cf7edbc6',0x4011572E4988F0F58B4EE4946BFED7260136BCAC1CFB370252F9920C1B7CE490,'2026-12-26 21:08:26.437870'),
('postrider.sagas','trip','01a2b42e-fbeb-753c-9a61-5f1363ad87ca',0x66AB63CC28936559135E5537BE14D4741BF61C19EBF262CDE0A65D2E7B3EB7C9,'2026-12-26 21:08:27.976096'),
('postrider.sagas','trip','01a2b42e-ff87-746d-92f7-07a48ce65f92',0xF2814C478F0F00BFF8113D24BA377EFA5C955C5615C73D079DC503584A00DCFF,'2026-12-26 21:08:28.958410'),
('postrider.sagas','trip','01a2b42f-09f4-7324-82ac-f5d29ba8deac',0xC63A26E7AC57D213C97133BF5961690A3D71EDD6FD557D2C20892153A14AD0C1,'2026-12-26 21:08:31.584721'),
('postrider.sagas','trip','01a2b42f-16c9-759c-a3eb-3c850f908134',0x4289ED749CE4DCF0FB9E67CD71CDDBABD6E48E572F95C574114125C8FE3A91C6,'2026-12-26 21:08:35.070288'),
('postrider.sagas','trip','01a2b42f-22f7-74d8-9ec6-3f5489e63b4a',0x7C1F699BAD4D5D2E801B32D9115A70D91B2844330C7FCF23D35D0F1F0E64954C,'2026-12-26 21:08:38.126371'),
('postrider.sagas','trip','01a2b42f-2c9d-7030-8b20-ff4cb876fdfb',0xBA4917E30C6A0A39195927E47D1016515395391252A211E0AC082E54B071F6CC,'2026-12-26 21:08:40.368008'),
('postrider.sagas','trip','01a2b42f-324e-76a5-b308-783af83e4847',0x989EB8861777E054BDD6A7A7BE00EB5543B4584DD8F94E54E80C6604A308BFB4,'2026-12-26 21:08:41.765637'),
('postrider.sagas','trip','01a2b42f-33da-714e-aa7e-7dff6b7407f4',0x91DC4D4C1E8E00A7A2509DD3037A5F5AB094E2DE7FB47775B548528F0AEA4E52,'2026-12-26 21:08:42.167402'),
('postrider.sagas','trip','01a2b42f-44d7-7343-8f2a-d91d17d18b8c',0x28E838A29BCC956B372B39B4890F011B8DA3CF89395BBC70E043C51444A2849E,'2026-12-26 21:08:46.578167');
/*!40000 ALTER TABLE `inbox_receipts` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `inbox_versions`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `inbox_versions` (
  `consumer` varbinary(255) NOT NULL,
  `source` varbinary(255) NOT NULL,
  `ordering_key` varbinary(511) NOT NULL,
  `version` bigint(20) NOT NULL,
  PRIMARY KEY (`consumer`,`source`,`ordering_key`),
  CONSTRAINT `version_is_not_negative` CHECK (`version` >= 0)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `inbox_versions` WRITE;
/*!40000 ALTER TABLE `inbox_versions` DISABLE KEYS */;
INSERT INTO `inbox_versions` VALUES
(0x62696C6C696E67,0x73686F70,0x6F726465722F41,3);
/*!40000 ALTER TABLE `inbox_versions` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `marked`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `marked` (
  `id` bigint(20) NOT NULL,
  `event_type` text DEFAULT NULL,
  `payload` text DEFAULT NULL,
  `sent` tinyint(1) NOT NULL DEFAULT 0,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `marked` WRITE;
/*!40000 ALTER TABLE `marked` DISABLE KEYS */;
INSERT INTO `marked` VALUES
(1,'search.changed','\"marked 1\"',0),
(2,NULL,'\"marked 2\"',0),
(3,'search.changed','\"marked 3\"',1),
(4,'search.changed','\"marked 4\"',0);
/*!40000 ALTER TABLE `marked` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox`;
/*!50001 DROP VIEW IF EXISTS `outbox`*/;
SET @saved_cs_client     = @@character_set_client;
SET character_set_client = utf8mb4;
/*!50001 CREATE VIEW `outbox` AS SELECT
 NULL AS `id`,
 NULL AS `event_type`,
 NULL AS `payload`,
 NULL AS `created_at`,
 NULL AS `sent_at` */;
SET character_set_client = @saved_cs_client;
DROP TABLE IF EXISTS `outbox_adoption_skips`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_adoption_skips` (
  `table_name` varchar(64) NOT NULL,
  `row_key` varbinary(2048) NOT NULL,
  `problem` text DEFAULT NULL,
  PRIMARY KEY (`table_name`,`row_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_adoption_skips` WRITE;
/*!40000 ALTER TABLE `outbox_adoption_skips` DISABLE KEYS */;
INSERT INTO `outbox_adoption_skips` VALUES
('marked',0x31,NULL),
('marked',0x32,'type is empty. Give it a name.');
/*!40000 ALTER TABLE `outbox_adoption_skips` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_adoptions`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_adoptions` (
  `table_name` varchar(64) NOT NULL,
  `method` varchar(16) NOT NULL,
  `mapping` text NOT NULL,
  PRIMARY KEY (`table_name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_adoptions` WRITE;
/*!40000 ALTER TABLE `outbox_adoptions` DISABLE KEYS */;
INSERT INTO `outbox_adoptions` VALUES
('deleted','delete','key=id,id=id,type=event_type,payload=payload'),
('marked','mark','key=id,id=id,type=event_type,payload=payload,sent=sent'),
('triggered','trigger','key=id,id=id,type=event_type,payload=payload');
/*!40000 ALTER TABLE `outbox_adoptions` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_aggregates`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_aggregates` (
  `aggregate_hash` binary(16) NOT NULL,
  PRIMARY KEY (`aggregate_hash`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_aggregates` WRITE;
/*!40000 ALTER TABLE `outbox_aggregates` DISABLE KEYS */;
INSERT INTO `outbox_aggregates` VALUES
(0x59D5582060881AD0BDD537F75733F91E),
(0xA216C748AAEDF1413EBA2031CC6BFFB6),
(0xB144C7385D9144CCA5844138514ADCFA),
(0xC54769620E880477513086BF1230AF8B),
(0xF04D5CA66B05DA0262EB189CE0212F49);
/*!40000 ALTER TABLE `outbox_aggregates` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_deliveries`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_deliveries` (
  `id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `event_seq` bigint(20) NOT NULL,
  `event_id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `route` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `slot` smallint(6) NOT NULL DEFAULT 0,
  `ordering_key` varchar(511) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `status` varchar(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `attempts` int(11) NOT NULL DEFAULT 0,
  `retry_delays` text CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `timeout_ms` bigint(20) NOT NULL DEFAULT 0,
  `on_failed` varchar(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL DEFAULT 'halt',
  `dispatch_id` char(36) CHARACTER SET ascii COLLATE ascii_bin DEFAULT NULL,
  `available_at` datetime(6) NOT NULL,
  `dispatched_at` datetime(6) DEFAULT NULL,
  `delivery_timeout_at` datetime(6) DEFAULT NULL,
  `finished_at` datetime(6) DEFAULT NULL,
  `failure_code` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL DEFAULT '',
  `failure_detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL DEFAULT '',
  `ambiguous` tinyint(4) NOT NULL DEFAULT 0,
  `generation` int(11) NOT NULL DEFAULT 1,
  `current` tinyint(4) DEFAULT 1,
  `kind` varchar(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL DEFAULT 'publish',
  `job` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `queue` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `transport` varchar(10) CHARACTER SET ascii COLLATE ascii_bin DEFAULT NULL,
  `priority` smallint(6) DEFAULT NULL,
  `serial_key` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `open_serial_key` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin GENERATED ALWAYS AS (if(`status` in ('pending','dispatched'),`serial_key`,NULL)) VIRTUAL,
  `serial_limit` smallint(6) DEFAULT NULL,
  `serial_slot` smallint(6) DEFAULT NULL,
  `unique_key` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `open_unique_key` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin GENERATED ALWAYS AS (if(`status` in ('pending','dispatched'),`unique_key`,NULL)) VIRTUAL,
  `on_worker_death` varchar(10) CHARACTER SET ascii COLLATE ascii_bin DEFAULT NULL,
  `max_deaths` smallint(6) DEFAULT NULL,
  `timeout_limit_ms` bigint(20) DEFAULT NULL,
  `deaths` int(11) NOT NULL DEFAULT 0,
  `snoozes` int(11) NOT NULL DEFAULT 0,
  `interruptions` int(11) NOT NULL DEFAULT 0,
  `worker` char(36) CHARACTER SET ascii COLLATE ascii_bin DEFAULT NULL,
  `cancel_requested_at` datetime(6) DEFAULT NULL,
  `percent` smallint(6) DEFAULT NULL,
  `note` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci DEFAULT NULL,
  `checkpoint` mediumblob DEFAULT NULL,
  `result` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci DEFAULT NULL,
  `hooks` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci DEFAULT NULL,
  PRIMARY KEY (`id`),
  UNIQUE KEY `outbox_deliveries_generation_key` (`event_seq`,`route`,`generation`),
  UNIQUE KEY `outbox_deliveries_current_key` (`event_seq`,`route`,`current`),
  UNIQUE KEY `outbox_jobs_event_key` (`event_seq`,`job`,`queue`,`generation`),
  UNIQUE KEY `outbox_jobs_unique_key` (`job`,`open_unique_key`),
  UNIQUE KEY `outbox_jobs_serial_slot_key` (`queue`,`serial_key`,`serial_slot`),
  KEY `outbox_deliveries_heads_idx` (`ordering_key`,`status`,`event_seq`),
  KEY `outbox_deliveries_status_idx` (`status`,`event_seq`,`available_at`),
  KEY `outbox_deliveries_timeout_idx` (`status`,`delivery_timeout_at`),
  KEY `outbox_jobs_take_idx` (`queue`,`transport`,`status`,`priority`,`available_at`,`id`),
  KEY `outbox_jobs_hand_out_idx` (`transport`,`route`,`status`,`available_at`,`id`),
  KEY `outbox_jobs_serial_idx` (`queue`,`open_serial_key`,`event_seq`,`id`),
  KEY `outbox_jobs_worker_idx` (`status`,`worker`),
  CONSTRAINT `outbox_deliveries_event_seq_fkey` FOREIGN KEY (`event_seq`) REFERENCES `outbox_events` (`seq`),
  CONSTRAINT `delivery_id_is_a_lower_case_uuid` CHECK (`id` regexp '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$'),
  CONSTRAINT `status_is_known` CHECK (`status` in ('held','pending','dispatched','completed','failed','discarded','cancelled')),
  CONSTRAINT `retry_delays_are_a_json_array` CHECK (json_valid(`retry_delays`) and json_type(`retry_delays`) = 'ARRAY'),
  CONSTRAINT `attempts_fit_the_delays` CHECK (`attempts` between 0 and json_length(`retry_delays`) + 1),
  CONSTRAINT `timeout_is_not_negative` CHECK (`timeout_ms` >= 0),
  CONSTRAINT `on_failed_is_known` CHECK (`on_failed` in ('halt','skip','stop')),
  CONSTRAINT `ambiguous_is_0_or_1` CHECK (`ambiguous` in (0,1)),
  CONSTRAINT `generation_is_positive` CHECK (`generation` > 0),
  CONSTRAINT `current_is_1_or_null` CHECK (`current` is null or `current` = 1),
  CONSTRAINT `route_is_empty_exactly_while_held` CHECK (`route` = '' = (`status` = 'held')),
  CONSTRAINT `finished_at_is_set_exactly_when_final` CHECK (`finished_at` is not null = `status` in ('completed','failed','discarded','cancelled')),
  CONSTRAINT `dispatched_rows_have_a_dispatch_and_a_deadline` CHECK (`status` = 'dispatched' = (`delivery_timeout_at` is not null) and (`status` <> 'dispatched' or `dispatch_id` is not null and `dispatched_at` is not null)),
  CONSTRAINT `only_failed_rows_become_history` CHECK (`current` is not null or `status` = 'failed'),
  CONSTRAINT `kind_is_known` CHECK (`kind` in ('publish','job')),
  CONSTRAINT `jobs_are_whole` CHECK (case `kind` when 'job' then `job` <> '' and `job` is not null and `queue` <> '' and `queue` is not null and `transport` in ('database','broker') and `transport` is not null and `priority` between -100 and 100 and `priority` is not null and `on_worker_death` in ('fail','retry') and `on_worker_death` is not null and `max_deaths` between 0 and 100 and `max_deaths` is not null and `timeout_limit_ms` >= `timeout_ms` and `timeout_limit_ms` is not null and `ordering_key` is null else coalesce(`job`,`queue`,convert(`transport` using utf8mb4),`priority`,`serial_key`,`unique_key`,convert(`on_worker_death` using utf8mb4),`max_deaths`,`timeout_limit_ms`,convert(`worker` using utf8mb4),`cancel_requested_at`,`hooks`) is null end),
  CONSTRAINT `serial_jobs_have_a_key_and_a_limit` CHECK (`serial_key` is null = (`serial_limit` is null) and (`serial_limit` is null or `serial_limit` between 1 and 1000)),
  CONSTRAINT `serial_jobs_run_in_a_slot` CHECK (`serial_slot` is not null = (`serial_key` is not null and `status` = 'dispatched') and (`serial_slot` is null or `serial_slot` between 0 and `serial_limit` - 1)),
  CONSTRAINT `jobs_count_from_0` CHECK (`deaths` >= 0 and `snoozes` >= 0 and `interruptions` >= 0),
  CONSTRAINT `percent_is_up_to_100` CHECK (`percent` between 0 and 100),
  CONSTRAINT `checkpoint_has_at_most_64_kib` CHECK (octet_length(`checkpoint`) <= 65536)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci ROW_FORMAT=DYNAMIC;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_deliveries` WRITE;
/*!40000 ALTER TABLE `outbox_deliveries` DISABLE KEYS */;
INSERT INTO `outbox_deliveries` VALUES
('01a2b42e-eba6-71ba-8bc4-0c1c9a5fa3b2',5,'01a2b42e-ead7-76a7-a744-335e630b1e20','',10108,NULL,'held',0,'[]',0,'halt',NULL,'2026-12-26 21:08:23.613014',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-eba6-71c1-9397-d350b6755395',2,'01900000-0000-7000-8000-000000000001','paused',10373,'order/1','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 21:08:23.613014',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-eba6-71c2-803f-c288c995663b',3,'01900000-0000-7000-8000-000000000002','paused',5749,'order/2','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 21:08:23.613014',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-eba6-71c3-8b3c-753847fc8eb5',4,'01900000-0000-7000-8000-000000000003','paused',11345,'order/3','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 21:08:23.613014',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-ebb2-71a0-b4d7-549eac53a976',2,'01900000-0000-7000-8000-000000000001','recorded',10373,'order/1','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42e-eba6-71be-b5a7-285194881e88','2026-12-26 21:08:23.613014',NULL,NULL,'2026-12-26 21:08:23.613014','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-ebb2-71a1-a32e-d9e2a8745ba0',3,'01900000-0000-7000-8000-000000000002','recorded',5749,'order/2','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42e-eba6-71bf-964d-79da1b31d443','2026-12-26 21:08:23.613014',NULL,NULL,'2026-12-26 21:08:23.613014','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-ebb2-71a2-b720-07d24e2a56da',4,'01900000-0000-7000-8000-000000000003','recorded',11345,'order/3','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42e-eba6-71c0-993d-3e039833a7a6','2026-12-26 21:08:23.613014',NULL,NULL,'2026-12-26 21:08:23.613014','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-ebbb-73ea-8c42-e0a2700d72f5',2,'01900000-0000-7000-8000-000000000001','orders',10373,'order/1','discarded',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42e-eba6-71bb-89da-7994b839b554','2026-12-26 21:08:23.613014',NULL,NULL,'2026-12-26 21:08:23.796797','http_400','127.0.0.1:33307 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-ebbb-73eb-99aa-4fabd45c995c',3,'01900000-0000-7000-8000-000000000002','orders',5749,'order/2','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42e-eba6-71bc-a785-29a23517370e','2026-12-26 21:08:23.613014',NULL,NULL,'2026-12-26 21:08:23.613014','http_400','127.0.0.1:33307 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-ebbb-73ec-a8bb-5c665d733cfa',4,'01900000-0000-7000-8000-000000000003','orders',11345,'order/3','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42e-eba6-71bd-9e33-3bebd071e15e','2026-12-26 21:08:23.613014',NULL,NULL,'2026-12-26 21:08:23.613014','http_400','127.0.0.1:33307 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-ed03-733a-bfd1-fe857d20aa6c',6,'01a2b42e-ed03-733b-aa2e-7e1d14d5a280','@enqueue',6464,NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42e-edb9-7743-9d33-85605430ffc4','2026-12-26 21:08:23.939145','2026-12-26 21:08:24.114102',NULL,'2026-12-26 21:08:24.141003','','',0,1,1,'job','ship','done','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2b42e-eda7-7709-9f82-81f38d0afc4c',NULL,NULL,NULL,NULL,'done',NULL),
('01a2b42e-ee60-769d-ad71-77c0e5ee87df',7,'01a2b42e-ee60-769e-bec5-cd16f533ca59','@enqueue',6510,NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42e-eedc-7112-bc6e-3f8875c9b585','2026-12-26 21:08:24.286195','2026-12-26 21:08:24.411938',NULL,'2026-12-26 21:08:48.314597','worker_died','',0,1,1,'job','ship','crashed','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2b42e-eed5-71ef-918c-4b14a753b232',NULL,NULL,NULL,NULL,'worker_died',NULL),
('01a2b42e-ef7b-73e0-96cc-f399f292c27a',8,'01a2b42e-ef7b-73e1-96c1-6b33b7d58ebe','@enqueue',4828,NULL,'discarded',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42e-f147-75b6-8f6c-d8513fbbaf4c','2026-12-26 21:08:24.571601','2026-12-26 21:08:25.016189',NULL,'2026-12-26 21:08:25.276109','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','ship','failing','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2b42e-f11c-7766-80f3-a009ec00fdc5',NULL,NULL,NULL,NULL,'fail:exit_1',NULL),
('01a2b42e-f035-760e-9ac3-983aa26e7688',9,'01a2b42e-f035-760f-b677-65894920035f','@enqueue',5601,NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42e-f14d-713d-ac9f-7ab601cfd9fe','2026-12-26 21:08:24.756828','2026-12-26 21:08:25.016189',NULL,'2026-12-26 21:08:25.080304','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','ship','failing','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2b42e-f11c-7766-80f3-a009ec00fdc5',NULL,NULL,NULL,NULL,'fail:exit_1',NULL),
('01a2b42e-f2e0-7436-ae51-78b268bbda8b',10,'01a2b42e-f2e0-7437-9d53-8e9da7691cf6','@enqueue',3376,NULL,'cancelled',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-26 21:08:25.439700',NULL,NULL,'2026-12-26 21:08:25.616740','cancelled','',0,1,1,'job','ship','cancelled','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,'2026-12-26 21:08:25.616740',NULL,NULL,NULL,NULL,NULL),
('01a2b42e-f457-72e0-b2dc-6233951799b5',11,'01a2b42e-f457-72e1-a4ad-85e150d8ee3c','@enqueue',12861,NULL,'pending',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-26 21:08:25.815136',NULL,NULL,NULL,'','',0,1,1,'job','ship','waiting','database',-5,'customer-1','customer-1',1,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-f7bc-73c2-940d-74c54222441f',14,'01a2b42e-f6c8-775a-a23e-c1969641bf76','sagas',12114,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:26.449818',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-fb10-7406-b467-6087c4fc2428',17,'01a2b42e-fa23-75c8-bc17-3b13d98e654e','sagas',11237,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42f-0644-775a-8cc3-d5457e6de483','2026-12-26 21:08:30.309603',NULL,NULL,'2026-12-26 21:08:30.423634','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42e-fe35-77ff-a516-b1cdcc457015',20,'01a2b42e-fcd7-7131-acdb-7cf9b1ce7aae','sagas',4167,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:27.994582',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-01f5-7767-9854-9780083d4e45',23,'01a2b42f-00a9-716c-9147-3d92b418f359','sagas',14564,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:28.997649',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-0655-7783-8750-e3201cea2f3f',26,'01a2b42f-050d-77f9-852a-0d2190d5d5c7','sagas',248,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42f-1374-7195-9c33-d16a876690c3','2026-12-26 21:08:33.110843',NULL,NULL,'2026-12-26 21:08:33.807093','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-0c2d-7012-bbfd-871a4a7e67e0',32,'01a2b42f-0ae5-71e8-ba0a-63f963baac23','sagas',14345,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:31.609820',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-1097-70ad-8960-7b8e9785ae33',35,'01a2b42f-0f10-7748-94b2-e0645295fdb7','sagas',2677,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42f-1d5f-73cb-bea5-8c5e555573b3','2026-12-26 21:08:35.666109',NULL,NULL,'2026-12-26 21:08:36.354471','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-1a75-712c-83eb-966194b6e6ce',41,'01a2b42f-18b8-765e-8b68-ee79c456ecfb','sagas',13105,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:35.099134',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-1eb9-74df-9142-d25ad55a1b95',44,'01a2b42f-1d7f-7260-91df-764881e326ec','sagas',10226,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42f-2953-769a-87ca-9fb145c45ab0','2026-12-26 21:08:39.358121',NULL,NULL,'2026-12-26 21:08:39.407180','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-21f2-761f-9ec8-2b3cfbc1c410',47,'01a2b42f-20ae-74e5-a209-d8fa97701133','sagas',5270,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:37.170212',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-25ca-76c7-83f0-0a155dc268c3',50,'01a2b42f-2479-70be-a673-b3b1c53aec22','sagas',4513,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:38.147404',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-284b-71fc-8637-9c75f0973801',53,'01a2b42f-2795-74a7-9202-c8210f140aa1','sagas',13859,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42f-3431-777a-8747-c73acd043b77','2026-12-26 21:08:41.939174',NULL,NULL,'2026-12-26 21:08:42.171158','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-2a5d-713d-b72e-dbeafeba58c1',56,'01a2b42f-296d-77db-948e-5b688245d823','sagas',6633,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:39.410162',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-2e04-73aa-beea-812b2aef1df4',61,'01a2b42f-2d32-74ed-96fc-03dfc8922af3','sagas',6324,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:40.382587',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-2fb6-73fd-a233-3d6b62ca66a8',64,'01a2b42f-2f51-7359-ba07-63f569770d65','sagas',4520,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2b42f-4366-7565-be66-d3aae5172194','2026-12-26 21:08:43.918618',NULL,NULL,'2026-12-26 21:08:46.064579','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-30fa-72ca-a642-9649043ed769',67,'01a2b42f-308b-7731-8ad6-70336c1e9512','sagas',3033,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:41.231320',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-3312-7203-94bd-eae58cef02ce',72,'01a2b42f-32a7-70bc-aded-5286ce238708','sagas',3070,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:41.772593',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-34a5-7754-b9ce-646670082166',76,'01a2b42f-3439-73bd-8669-3a80740c9dd2','sagas',7340,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:42.173008',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-4651-7387-8319-b0aa23257c05',82,'01a2b42f-4578-7521-82fc-941f58b3769d','sagas',12992,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 22:08:46.595396',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-4922-7105-b29b-3a03de926db5',85,'01a2b42f-482e-76dd-a89f-173ab43bf1ef','sagas',2897,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-26 21:09:17.287028',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5191-751e-8be3-0c0824302b53',89,'01900000-0000-7000-8000-000000000013','search',1587,NULL,'failed',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-518c-76f9-b3a2-75cca13119e8','2026-12-26 21:08:49.683007',NULL,NULL,'2026-12-26 21:08:49.683007','http_400','127.0.0.1:34787 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52aa-748a-bef7-5e17a01c0df2',91,'01a2b42f-528c-7d45-a78d-d93a18865a86','throttled',10626,NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52a2-7323-bd83-23dd577ee9fe','2026-12-26 21:08:49.976955',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52b3-7097-b2ce-0cb9e3b1a2ba',90,'01a2b42f-526d-76c9-b36f-e21bb4fc1d7d','down',10261,NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52a2-7322-8283-7321c120d79c','2026-12-26 21:08:49.976955',NULL,NULL,NULL,'','',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52e6-7292-9c6e-4f0510fba799',92,'01a2b42f-52ae-7367-be13-39995a5a1390','failing',4920,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-7563-9d54-590bd2123a6a','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52e6-7293-9d9c-afd992ac28dc',93,'01a2b42f-52ae-7a17-8f5a-c51b333f42bf','failing',14084,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-7564-b8da-f1b78b1b49aa','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52eb-753b-a51e-c07c2ac4f9b6',94,'01a2b42f-52af-7141-870d-e80f08fda586','failing',13478,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-7565-9f1e-a49623b02303','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52ec-73a3-9e3c-bdf2a1b2983f',95,'01a2b42f-52af-7fd3-b0b4-e042f85139d9','failing',8511,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-7566-a549-5a1b0bd78626','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52ed-72ae-8b24-0806783295d4',97,'01a2b42f-52af-7a4b-83c4-44f0c3d241fa','failing',2121,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-7568-bdac-bc8c17f58fd6','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52ef-706c-b8f0-e61efcee8449',96,'01a2b42f-52af-70e0-8c0b-ab8c1bcfa65a','failing',12982,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-7567-92ed-231e4064ae8f','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52f2-7705-9311-187972bbe06c',98,'01a2b42f-52af-760f-b70c-71433422f741','failing',11272,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-7569-8c31-6f1df01fc3f6','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52f3-73db-bfc5-ff27b4bdc026',99,'01a2b42f-52af-759d-868c-4b074b54129b','failing',11201,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52de-756a-a4b9-776070152fff','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52f4-75c0-9f51-39d62da78b8f',101,'01a2b42f-52af-717e-9b5e-c0c0221ca5e6','failing',5575,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52e6-7295-a58e-87c40c1d485c','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52f7-71b6-a504-f25cb3bb237d',100,'01a2b42f-52af-7861-98f7-c58695665c45','failing',10148,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52e6-7294-998d-d8647fa797e7','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52f7-71b7-90fd-10dd932e61e7',102,'01a2b42f-52af-7565-8869-0ac054d4d240','failing',101,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52eb-753c-8f5b-efdc30056010','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52f7-71ba-b0bf-f27bbfc769d0',103,'01a2b42f-52af-70bd-abd6-29294c209cd0','failing',2105,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52ec-73a4-93da-51c2cc44682b','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52fb-7390-8e72-3beefd2bfda4',104,'01a2b42f-52af-76af-9109-bb1d47cdf15f','failing',6054,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52ed-72af-ac74-d1ea10e2ba54','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52fc-7434-b0d7-2b57bbb5dcdb',105,'01a2b42f-52af-77f0-9d0f-a5f886c50327','failing',9336,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52ef-706d-a566-8fa1362890d6','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52fc-7435-b3bb-0e35db5d90de',106,'01a2b42f-52af-7797-894e-ede6365655a8','failing',3692,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52f2-7706-9fb2-cc1c1a48b378','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-52fd-77ac-bdc3-42123ca4921d',107,'01a2b42f-52b0-77bf-8de2-b47c464c6c8a','failing',13525,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52f3-73dc-893f-d15b0ae4ed11','2026-12-26 21:08:52.051020',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5301-7328-b5de-b47dc0f8e4df',108,'01a2b42f-52b0-7d08-bee7-309ae9f4d5f3','failing',1545,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52f4-75c1-a3a6-3f26e51605c5','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5302-70b0-b935-3cb136d445c9',109,'01a2b42f-52b0-70e8-9e86-d4c240c776e0','failing',960,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52f7-71b8-b0b5-2d8a579e47d4','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5304-76cc-aa8b-b72411370b83',110,'01a2b42f-52b0-7327-83aa-af05e0fc2af6','failing',2780,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52f7-71b9-9987-c452f89ae514','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5305-7115-a169-e4c1fcf289e0',111,'01a2b42f-52b0-701a-b03a-d6659360c617','failing',14465,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52f7-71bb-af29-29a2e2fd3def','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5308-77d3-bb0a-2e0dbc7bb692',112,'01a2b42f-52b0-7877-a70a-323d8cfaa2e9','failing',8863,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52fb-7391-8184-e56f16cc4905','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-530a-722c-b98b-220d2ef37d0a',113,'01a2b42f-52b0-76a1-803a-1d71f4d8730e','failing',14094,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52fc-7436-9cc1-5181bb1faa19','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5313-7004-ae66-82a45a48e5f5',114,'01a2b42f-52b0-74cd-bb15-87daa2943d76','failing',10611,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52fc-7437-a1a5-5e7f8649f1d6','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5314-75ce-8f91-64de045a145a',115,'01a2b42f-52b0-7b7c-91b6-50938ae03c1a','failing',6896,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-52fd-77ad-90a9-b41bce9f6daa','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-531e-7363-882e-578f7beba488',116,'01a2b42f-52b1-7c38-953a-0319370d3f28','failing',3818,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5301-7329-bc1e-5af6be094c13','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-531e-7364-908d-41c06e48744e',117,'01a2b42f-52b1-765e-896e-9778ce63ce8a','failing',13263,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5302-70b1-bd04-2ce56ccead36','2026-12-26 21:08:52.087574',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5323-7484-ba72-b358d9098c82',118,'01a2b42f-52b1-739b-8418-bebe72a5e0a9','failing',12500,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5304-76cd-96b4-00b748ec1bd0','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5324-73c8-971b-95a4b5359a86',119,'01a2b42f-52b1-7862-a975-c53144cb71dd','failing',2414,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5305-7116-a725-18a220922bbe','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5325-70b9-9018-08b846fe833a',120,'01a2b42f-52b1-7112-8853-164d7f50b0f8','failing',4453,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5308-77d4-9cb7-4736ae2de142','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5326-734f-9488-b8e07ea0a114',121,'01a2b42f-52b1-789f-a80c-370db5764a35','failing',6357,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-530a-722d-9d02-65a20a0f6abd','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-532a-7552-b617-6d0a71229104',122,'01a2b42f-52b1-7d56-8f89-859c9e0d1711','failing',878,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5313-7005-a6f4-7cf75d9fead6','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-532a-7553-9aeb-f1b0e259090c',123,'01a2b42f-52b1-70cd-b129-bd26b3c94cb0','failing',2272,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5314-75cf-b079-2cc5e69765f7','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-532a-7554-86bc-0ab57d2d2933',124,'01a2b42f-52b2-7f2a-8d26-e5807408c1c5','failing',8954,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-531e-7365-aa06-383f92bfca1f','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-532f-7236-bc96-1a6e7ba46d2a',125,'01a2b42f-52b2-7c6d-9c0c-864d51c51e7c','failing',13490,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-531e-7366-8a1a-4cb171bbd008','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5330-713d-bf2f-01c2480b5578',126,'01a2b42f-52b2-72b2-955d-70f83fd04a20','failing',14127,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5323-7485-9e7d-f4d012666f33','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5330-713e-a056-0320c543d5f1',127,'01a2b42f-52b2-7300-8229-6017f92aee65','failing',3133,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5324-73c9-9b12-f27fc2a51405','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5335-71e5-b59b-1b9ed7538614',128,'01a2b42f-52b2-7da3-b4fc-ac784456b678','failing',10319,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5325-70ba-b309-b9f44d8b9e59','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5337-77a6-bf46-e365e4c8b401',129,'01a2b42f-52b2-7b32-be8e-9c29f227f43d','failing',9960,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5326-7350-828c-87db28bfbcfe','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5337-77a7-8058-b1071e9161be',130,'01a2b42f-52b2-7320-ad2c-ab7a983e5d98','failing',16276,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-532a-7555-b77a-b195709f2be4','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5343-7217-a462-79e6a979b16e',131,'01a2b42f-52b2-7450-ac07-14062706c9a3','failing',5836,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-532a-7556-ba68-2156e5494735','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5345-7704-ab97-db23249738ba',132,'01a2b42f-52b2-7411-9f66-0a4fe9bc7e51','failing',13993,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-532a-7557-8a0c-6f603d25e2a2','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5345-7705-9b08-8ff1af1d8262',133,'01a2b42f-52b4-70cf-a1fe-7ba7760fbfc8','failing',15559,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-532f-7237-808c-dbc8944b0277','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5345-7706-b114-938cf417941c',134,'01a2b42f-52b4-7211-8931-54f4a25142d5','failing',9329,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5330-713f-8dab-1bfb557fc0cd','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5345-7707-9e79-953a3bb5527d',135,'01a2b42f-52b4-7bf5-935b-2856381909df','failing',8042,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5330-7140-a266-5a0d26c60e61','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5345-7708-87c5-674bfbf2c315',136,'01a2b42f-52b4-79ef-b723-6b309e76db6c','failing',5867,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5335-71e6-a9a8-f906f049e5a5','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5345-7709-b912-3f790c47f6e9',137,'01a2b42f-52b4-77fe-ba5a-e7ba343cac9f','failing',5707,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5337-77a8-bf66-8ed569673569','2026-12-26 21:08:52.119822',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5346-70f0-9a06-78b682b3b809',138,'01a2b42f-52b4-7289-b961-1a503e6df652','failing',3919,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5337-77a9-b150-152102455f6c','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-534e-779f-8152-6b71185c0f42',139,'01a2b42f-52b4-71bb-8c53-8b2444fb5192','failing',7206,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5345-770a-a3ad-d368cd9d4911','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-534e-77a0-b21f-aec4c8591349',140,'01a2b42f-52b4-71d4-be26-dff07a5472be','failing',1714,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5345-770b-a7e6-37449616133f','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5353-7065-a1cb-c286bb7396fb',141,'01a2b42f-52b4-754c-acdb-e6697cac2d77','failing',3709,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5345-770c-a91b-1ab882ed4df7','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5359-71ed-bb09-476ae45da5b5',142,'01a2b42f-52b4-7c58-8d03-6405dae62dc3','failing',11021,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5345-770d-9397-56bed7c1905a','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-535b-7715-92e9-4b157c4f071e',143,'01a2b42f-52b4-73a9-89d5-2e7e123417ed','failing',8807,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5345-770e-bc9e-aaa52dac42f0','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5360-7190-b1fb-eddc162bda71',144,'01a2b42f-52b5-75cb-a1ee-a73a1853ec92','failing',13580,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5345-770f-850f-2a391767e205','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5360-7191-acab-8b3db285c394',145,'01a2b42f-52b5-71ac-8115-9512262a2455','failing',8085,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5345-7710-8f82-265f9ef6ec65','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5361-761e-b045-a90b86d05a0d',147,'01a2b42f-52b5-7bd7-9d15-e6b988903a05','failing',5281,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-534e-77a1-b51a-422f49b5838e','2026-12-26 21:08:52.151494',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5367-7456-8d53-2b149fcefafc',146,'01a2b42f-52b5-7f55-86c8-e59831957ff1','failing',4640,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5346-70f1-9482-e5ce8c4622be','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-536a-75d4-8e83-5770a1bae78f',148,'01a2b42f-52b7-7819-b0d2-bd5c41423eee','failing',8592,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-534e-77a2-b15d-11ed897f0797','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-536a-75d5-89ad-a09485e3c8b8',149,'01a2b42f-52b7-70df-963b-206c0cb3daa6','failing',9616,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5353-7066-876a-abe71695deff','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-536f-71b0-9ab5-0128c5e7157a',150,'01a2b42f-52b7-76df-b169-90f27ef5562b','failing',8475,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5359-71ee-9261-751f279ee9fb','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5371-7266-b95d-ffcba9eb91e0',151,'01a2b42f-52b7-771f-bbef-64e805777121','failing',1678,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-535b-7716-82e2-c1418287a105','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5374-7303-a08c-2c2894b40f88',152,'01a2b42f-52b7-7ae3-a752-96eab2241c22','failing',3596,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5360-7192-a7f0-92f88b19ef9e','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5376-7023-9851-f9a0fe21f677',153,'01a2b42f-52b7-75fd-a6ee-f8b09d9f4793','failing',347,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5360-7193-b15b-b6dcee4d57f6','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-537e-7712-9521-2f513820c61f',154,'01a2b42f-52b8-7afc-9306-579695f27447','failing',13028,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5361-761f-9e36-20ff9648d803','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-5383-77df-96e5-558eaedd56f3',155,'01a2b42f-52b8-73a6-ae37-19192b77537b','failing',5396,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2b42f-5367-7457-8799-a2037880a641','2026-12-26 21:08:52.180488',NULL,NULL,NULL,'http_500','127.0.0.1:44569 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2b42f-58e9-724b-a700-ac1d8ccd367a',162,'01a2b42f-58e9-724c-83c3-66dc5b5b5486','@enqueue',11522,NULL,'dispatched',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2b42f-596b-76b2-b07e-51b61cffc61d','2026-12-26 21:08:51.560262','2026-12-26 21:08:51.689811','2026-12-26 21:18:51.689811',NULL,'','',0,1,1,'job','ship','running','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2b42f-5963-719f-a507-e679b4a2bb57',NULL,NULL,NULL,NULL,NULL,NULL);
/*!40000 ALTER TABLE `outbox_deliveries` ENABLE KEYS */;
UNLOCK TABLES;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER outbox_deliveries_before_insert
BEFORE INSERT ON outbox_deliveries
FOR EACH ROW
BEGIN
  SET NEW.slot = coalesce(
    (SELECT e.slot FROM outbox_events AS e WHERE e.seq = NEW.event_seq), NEW.slot);
END 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER outbox_deliveries_before_update
BEFORE UPDATE ON outbox_deliveries
FOR EACH ROW
BEGIN
  IF OLD.status IN ('completed', 'failed', 'discarded', 'cancelled') AND NEW.status <> OLD.status
    AND NOT (OLD.current <=> 1 AND OLD.status = 'failed' AND NEW.status = 'discarded')
  THEN
    SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
      MESSAGE_TEXT = 'a final delivery does not change: use postrider dead retry or discard';
  END IF;
END 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
DROP TABLE IF EXISTS `outbox_events`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_events` (
  `seq` bigint(20) NOT NULL DEFAULT 0,
  `id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL DEFAULT lcase(concat(insert(lpad(convert(hex(cast(unix_timestamp(sysdate(3)) * 1000 as unsigned)) using ascii),12,_ascii'0'),9,0,_ascii'-'),_ascii'-7',substr(convert(hex(random_bytes(2)) using ascii),2),_ascii'-',substr(_ascii'89ab',1 + floor(rand() * 4),1),substr(convert(hex(random_bytes(2)) using ascii),2),_ascii'-',convert(hex(random_bytes(6)) using ascii))),
  `aggregate_type` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `aggregate_id` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `aggregate_version` bigint(20) DEFAULT NULL,
  `type` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `content_type` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL DEFAULT 'application/json',
  `slot` smallint(6) NOT NULL DEFAULT 0,
  `available_at` datetime(6) DEFAULT NULL,
  `created_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  `routed_at` datetime(6) DEFAULT NULL,
  `headers` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,
  `payload` longblob DEFAULT NULL,
  `payload_bytes` longblob DEFAULT NULL,
  PRIMARY KEY (`seq`),
  UNIQUE KEY `outbox_events_id_key` (`id`),
  UNIQUE KEY `outbox_events_version_key` (`aggregate_type`,`aggregate_id`,`aggregate_version`),
  KEY `outbox_events_unrouted_idx` (`routed_at`,`seq`),
  CONSTRAINT `seq_is_positive` CHECK (`seq` > 0),
  CONSTRAINT `id_is_a_lower_case_uuid` CHECK (`id` regexp '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$'),
  CONSTRAINT `slot_has_14_bits` CHECK (`slot` between 0 and 16383),
  CONSTRAINT `aggregate_has_type_and_id_or_neither` CHECK (`aggregate_type` is null = (`aggregate_id` is null)),
  CONSTRAINT `aggregate_version_needs_an_aggregate` CHECK (`aggregate_version` is null or `aggregate_type` is not null),
  CONSTRAINT `aggregate_type_has_1_to_255_bytes` CHECK (octet_length(`aggregate_type`) between 1 and 255),
  CONSTRAINT `aggregate_id_has_1_to_255_bytes` CHECK (octet_length(`aggregate_id`) between 1 and 255),
  CONSTRAINT `type_has_1_to_255_bytes` CHECK (octet_length(`type`) between 1 and 255),
  CONSTRAINT `content_type_has_1_to_255_bytes` CHECK (octet_length(`content_type`) between 1 and 255),
  CONSTRAINT `aggregate_type_has_no_control_characters` CHECK (!(convert(hex(`aggregate_type`) using ascii) regexp _ascii'^(..)*([01].|7F)')),
  CONSTRAINT `aggregate_id_has_no_control_characters` CHECK (!(convert(hex(`aggregate_id`) using ascii) regexp _ascii'^(..)*([01].|7F)')),
  CONSTRAINT `type_has_no_control_characters` CHECK (!(convert(hex(`type`) using ascii) regexp _ascii'^(..)*([01].|7F)')),
  CONSTRAINT `content_type_has_no_control_characters` CHECK (!(convert(hex(`content_type`) using ascii) regexp _ascii'^(..)*([01].|7F)')),
  CONSTRAINT `payload_stands_in_one_column` CHECK (`payload` is null or `payload_bytes` is null),
  CONSTRAINT `payload_has_at_most_64_mib` CHECK (coalesce(octet_length(`payload`),octet_length(`payload_bytes`),0) <= 67108864),
  CONSTRAINT `headers_are_a_json_object` CHECK (`headers` is null or json_valid(`headers`) and convert(json_type(`headers`) using ascii) = _ascii'OBJECT')
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci ROW_FORMAT=DYNAMIC;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_events` WRITE;
/*!40000 ALTER TABLE `outbox_events` DISABLE KEYS */;
INSERT INTO `outbox_events` VALUES
(2,'01900000-0000-7000-8000-000000000001','order','1',NULL,'order.placed','application/json',10373,NULL,'2026-12-26 21:08:22.943018','2026-12-26 21:08:23.613014','{\"trace\":\"a b\"}',0x7B22637573746F6D6572223A225A6FC3AB20E69DB1E4BAAC222C22746F74616C223A31323334353637383930313233343536373839307D,NULL),
(3,'01900000-0000-7000-8000-000000000002','order','2',NULL,'order.placed','application/xml',5749,NULL,'2026-12-26 21:08:23.086530','2026-12-26 21:08:23.613014',NULL,0x3C6F726465722F3E,NULL),
(4,'01900000-0000-7000-8000-000000000003','order','3',NULL,'order.placed','application/octet-stream',11345,NULL,'2026-12-26 21:08:23.232991','2026-12-26 21:08:23.613014',NULL,0x000102030405060708090A0B0C0D0E0F101112131415161718191A1B1C1D1E1F202122232425262728292A2B2C2D2E2F303132333435363738393A3B3C3D3E3F404142434445464748494A4B4C4D4E4F505152535455565758595A5B5C5D5E5F606162636465666768696A6B6C6D6E6F707172737475767778797A7B7C7D7E7F808182838485868788898A8B8C8D8E8F909192939495969798999A9B9C9D9E9FA0A1A2A3A4A5A6A7A8A9AAABACADAEAFB0B1B2B3B4B5B6B7B8B9BABBBCBDBEBFC0C1C2C3C4C5C6C7C8C9CACBCCCDCECFD0D1D2D3D4D5D6D7D8D9DADBDCDDDEDFE0E1E2E3E4E5E6E7E8E9EAEBECEDEEEFF0F1F2F3F4F5F6F7F8F9FAFBFCFDFEFF,NULL),
(5,'01a2b42e-ead7-76a7-a744-335e630b1e20',NULL,NULL,NULL,'unknown','application/json',10108,NULL,'2026-12-26 21:08:23.383858',NULL,NULL,'',NULL),
(6,'01a2b42e-ed03-733b-aa2e-7e1d14d5a280',NULL,NULL,NULL,'ship','application/json',6464,NULL,'2026-12-26 21:08:23.943107','2026-12-26 21:08:23.939145',NULL,0x22646F6E6522,NULL),
(7,'01a2b42e-ee60-769e-bec5-cd16f533ca59',NULL,NULL,NULL,'ship','application/json',6510,NULL,'2026-12-26 21:08:24.288164','2026-12-26 21:08:24.286195',NULL,0x226372617368656422,NULL),
(8,'01a2b42e-ef7b-73e1-96c1-6b33b7d58ebe',NULL,NULL,NULL,'ship','application/json',4828,NULL,'2026-12-26 21:08:24.571986','2026-12-26 21:08:24.571601',NULL,0x226661696C696E6722,NULL),
(9,'01a2b42e-f035-760f-b677-65894920035f',NULL,NULL,NULL,'ship','application/json',5601,NULL,'2026-12-26 21:08:24.757202','2026-12-26 21:08:24.756828',NULL,0x226661696C696E6722,NULL),
(10,'01a2b42e-f2e0-7437-9d53-8e9da7691cf6',NULL,NULL,NULL,'ship','application/json',3376,NULL,'2026-12-26 21:08:25.440147','2026-12-26 21:08:25.439700',NULL,0x2263616E63656C6C656422,NULL),
(11,'01a2b42e-f457-72e1-a4ad-85e150d8ee3c',NULL,NULL,NULL,'ship','application/json',12861,NULL,'2026-12-26 21:08:25.815647','2026-12-26 21:08:25.815136',NULL,0x2277616974696E6722,NULL),
(12,'01a2b42e-f5cd-739a-ada1-30b4cf7edbc6',NULL,NULL,NULL,'trip.planned','application/json',4074,NULL,'2026-12-26 21:08:26.189867','2026-12-26 21:08:26.443216',NULL,0x7B2274726970223A20226E656564735F6465636973696F6E227D,NULL),
(13,'01a2b42e-f6c8-7759-b099-b0011fc2ceac',NULL,NULL,NULL,'hotel.book','application/json',2480,NULL,'2026-12-26 21:08:26.441069','2026-12-26 21:08:26.687818','{\"saga-command-id\":\"8d64f4b1-e38c-8466-9bf8-83ef9e3cede7\",\"saga-id\":\"01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A226E656564735F6465636973696F6E227D,NULL),
(14,'01a2b42e-f6c8-775a-a23e-c1969641bf76',NULL,NULL,NULL,'saga.trip.timer','application/json',12114,'2026-12-26 22:08:26.438427','2026-12-26 21:08:26.441069','2026-12-26 21:08:26.687818','{\"saga-id\":\"01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(15,'01a2b42e-f933-7709-9bc0-bd1f93c80835',NULL,NULL,NULL,'saga.trip.reply','application/json',7983,NULL,'2026-12-26 21:08:27.059748','2026-12-26 21:08:27.307143','{\"saga-answer\":\"ok\",\"saga-command-id\":\"8d64f4b1-e38c-8466-9bf8-83ef9e3cede7\",\"saga-id\":\"01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168\"}',0x7B7D,NULL),
(16,'01a2b42e-fa23-75c7-8cf0-da0732af1718',NULL,NULL,NULL,'card.charge','application/json',11826,NULL,'2026-12-26 21:08:27.299990','2026-12-26 21:08:27.545603','{\"saga-command-id\":\"df47910d-b793-8a1e-b633-d17a4926bc4f\",\"saga-id\":\"01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A226E656564735F6465636973696F6E222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(17,'01a2b42e-fa23-75c8-bc17-3b13d98e654e',NULL,NULL,NULL,'saga.trip.timer','application/json',11237,'2026-12-26 21:08:30.295367','2026-12-26 21:08:27.299990','2026-12-26 21:08:27.545603','{\"saga-id\":\"01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(18,'01a2b42e-fbeb-753c-9a61-5f1363ad87ca',NULL,NULL,NULL,'trip.planned','application/json',14892,NULL,'2026-12-26 21:08:27.756060','2026-12-26 21:08:27.997736',NULL,0x7B2274726970223A202272756E6E696E67227D,NULL),
(19,'01a2b42e-fcd7-7130-bfda-a9d5abe3e12a',NULL,NULL,NULL,'hotel.book','application/json',7918,NULL,'2026-12-26 21:08:27.994512','2026-12-26 21:08:28.347582','{\"saga-command-id\":\"8b70a46d-bb4e-86b1-aa59-1b39fc16062a\",\"saga-id\":\"01a2b42e-fccf-708f-bb2a-abfac12c518b\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A2272756E6E696E67227D,NULL),
(20,'01a2b42e-fcd7-7131-acdb-7cf9b1ce7aae',NULL,NULL,NULL,'saga.trip.timer','application/json',4167,'2026-12-26 22:08:27.983432','2026-12-26 21:08:27.994512','2026-12-26 21:08:28.347582','{\"saga-id\":\"01a2b42e-fccf-708f-bb2a-abfac12c518b\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(21,'01a2b42e-ff87-746d-92f7-07a48ce65f92',NULL,NULL,NULL,'trip.planned','application/json',15208,NULL,'2026-12-26 21:08:28.679280','2026-12-26 21:08:28.974222',NULL,0x7B2274726970223A202277616974696E67227D,NULL),
(22,'01a2b42f-00a9-716b-b6ba-f0e583726875',NULL,NULL,NULL,'hotel.book','application/json',14751,NULL,'2026-12-26 21:08:28.970142','2026-12-26 21:08:29.311649','{\"saga-command-id\":\"3c4dd5d6-b471-81cb-a3b7-a2fa2a58b32f\",\"saga-id\":\"01a2b42f-009f-77a5-a629-b0deabc3dedc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A2277616974696E67227D,NULL),
(23,'01a2b42f-00a9-716c-9147-3d92b418f359',NULL,NULL,NULL,'saga.trip.timer','application/json',14564,'2026-12-26 22:08:28.963470','2026-12-26 21:08:28.970142','2026-12-26 21:08:29.311649','{\"saga-id\":\"01a2b42f-009f-77a5-a629-b0deabc3dedc\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(24,'01a2b42f-038d-74c0-8583-870487981d2a',NULL,NULL,NULL,'saga.trip.reply','application/json',9853,NULL,'2026-12-26 21:08:29.709233','2026-12-26 21:08:30.103588','{\"saga-answer\":\"ok\",\"saga-command-id\":\"3c4dd5d6-b471-81cb-a3b7-a2fa2a58b32f\",\"saga-id\":\"01a2b42f-009f-77a5-a629-b0deabc3dedc\"}',0x7B7D,NULL),
(25,'01a2b42f-050d-77f8-a0af-1ce144b02bdd',NULL,NULL,NULL,'card.charge','application/json',10061,NULL,'2026-12-26 21:08:30.094217','2026-12-26 21:08:30.427843','{\"saga-command-id\":\"0c04374c-59b9-8995-bd5c-d50bcf5bb9fc\",\"saga-id\":\"01a2b42f-009f-77a5-a629-b0deabc3dedc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A2277616974696E67222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(26,'01a2b42f-050d-77f9-852a-0d2190d5d5c7',NULL,NULL,NULL,'saga.trip.timer','application/json',248,'2026-12-26 21:08:33.087912','2026-12-26 21:08:30.094217','2026-12-26 21:08:30.427843','{\"saga-id\":\"01a2b42f-009f-77a5-a629-b0deabc3dedc\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(27,'01a2b42f-0651-759d-8b91-802c19f64136',NULL,NULL,NULL,'saga.trip.timer','application/json',6040,NULL,'2026-12-26 21:08:30.419848','2026-12-26 21:08:30.867563','{\"saga-id\":\"01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168\",\"saga-timer-generation\":\"2\",\"saga-timer-requeued\":\"true\"}',0x7B7D,NULL),
(28,'01a2b42f-0739-7793-9864-17042daba818',NULL,NULL,NULL,'saga.trip.reply','application/json',1394,NULL,'2026-12-26 21:08:30.649733','2026-12-26 21:08:30.867563','{\"saga-answer\":\"ok\",\"saga-command-id\":\"0c04374c-59b9-8995-bd5c-d50bcf5bb9fc\",\"saga-id\":\"01a2b42f-009f-77a5-a629-b0deabc3dedc\"}',0x7B7D,NULL),
(29,'01a2b42f-080b-7519-b0c4-ee381c22b0a3',NULL,NULL,NULL,'saga.trip.stuck','application/json',9666,NULL,'2026-12-26 21:08:30.859521','2026-12-26 21:08:31.089518','{\"saga-code\":\"pivot_unknown\",\"saga-id\":\"01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168\"}',0x7B7D,NULL),
(30,'01a2b42f-09f4-7324-82ac-f5d29ba8deac',NULL,NULL,NULL,'trip.planned','application/json',14231,NULL,'2026-12-26 21:08:31.348371','2026-12-26 21:08:31.603213',NULL,0x7B2274726970223A2022636F6D706C65746564227D,NULL),
(31,'01a2b42f-0ae5-71e7-8770-7c8840c882fa',NULL,NULL,NULL,'hotel.book','application/json',5558,NULL,'2026-12-26 21:08:31.589690','2026-12-26 21:08:31.929820','{\"saga-command-id\":\"7efe07f1-1ad7-8ab2-b4f5-3cde0f8093e9\",\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D706C65746564227D,NULL),
(32,'01a2b42f-0ae5-71e8-ba0a-63f963baac23',NULL,NULL,NULL,'saga.trip.timer','application/json',14345,'2026-12-26 22:08:31.587183','2026-12-26 21:08:31.589690','2026-12-26 21:08:31.929820','{\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(33,'01a2b42f-0d94-7672-9f34-7d8782ee7817',NULL,NULL,NULL,'saga.trip.reply','application/json',12235,NULL,'2026-12-26 21:08:32.276301','2026-12-26 21:08:32.660911','{\"saga-answer\":\"ok\",\"saga-command-id\":\"7efe07f1-1ad7-8ab2-b4f5-3cde0f8093e9\",\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\"}',0x7B7D,NULL),
(34,'01a2b42f-0f10-7747-a6ca-abea9d5ddea8',NULL,NULL,NULL,'card.charge','application/json',1922,NULL,'2026-12-26 21:08:32.657044','2026-12-26 21:08:33.051109','{\"saga-command-id\":\"70686f08-ba24-862b-9d9d-d4eafd58c11b\",\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22636F6D706C65746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(35,'01a2b42f-0f10-7748-94b2-e0645295fdb7',NULL,NULL,NULL,'saga.trip.timer','application/json',2677,'2026-12-26 21:08:35.655295','2026-12-26 21:08:32.657044','2026-12-26 21:08:33.051109','{\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(36,'01a2b42f-125c-71f7-ba0f-71343449d148',NULL,NULL,NULL,'saga.trip.reply','application/json',11963,NULL,'2026-12-26 21:08:33.500483','2026-12-26 21:08:33.817093','{\"saga-answer\":\"ok\",\"saga-command-id\":\"70686f08-ba24-862b-9d9d-d4eafd58c11b\",\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\"}',0x7B7D,NULL),
(37,'01a2b42f-1615-77b1-b353-3ad1ef228815',NULL,NULL,NULL,'saga.trip.timer','application/json',4120,NULL,'2026-12-26 21:08:34.454110','2026-12-26 21:08:35.112624','{\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(38,'01a2b42f-16c9-759c-a3eb-3c850f908134',NULL,NULL,NULL,'trip.planned','application/json',14637,NULL,'2026-12-26 21:08:34.633736','2026-12-26 21:08:35.149881',NULL,0x7B2274726970223A2022636F6D70656E736174696E67227D,NULL),
(39,'01a2b42f-1846-762a-a965-e6a1d4deab8e',NULL,NULL,NULL,'saga.trip.completed','application/json',4735,NULL,'2026-12-26 21:08:35.019136','2026-12-26 21:08:35.587134','{\"saga-id\":\"01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66\"}',0x7B2274726970223A22636F6D706C65746564222C22686F74656C5F7265706C79223A7B7D2C22636172645F7265706C79223A7B7D7D,NULL),
(40,'01a2b42f-18b8-765d-890b-2d094d632545',NULL,NULL,NULL,'hotel.book','application/json',1944,NULL,'2026-12-26 21:08:35.129769','2026-12-26 21:08:35.587134','{\"saga-command-id\":\"814ad639-3afa-8486-ad30-725eb71b3287\",\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E736174696E67227D,NULL),
(41,'01a2b42f-18b8-765e-8b68-ee79c456ecfb',NULL,NULL,NULL,'saga.trip.timer','application/json',13105,'2026-12-26 22:08:35.074615','2026-12-26 21:08:35.129769','2026-12-26 21:08:35.587134','{\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(42,'01a2b42f-1c69-716c-8e94-3fedd8aa2b59',NULL,NULL,NULL,'saga.trip.reply','application/json',7744,NULL,'2026-12-26 21:08:36.073919','2026-12-26 21:08:36.354471','{\"saga-answer\":\"ok\",\"saga-command-id\":\"814ad639-3afa-8486-ad30-725eb71b3287\",\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\"}',0x7B7D,NULL),
(43,'01a2b42f-1d7f-725f-b302-d0439fd5cbcc',NULL,NULL,NULL,'card.charge','application/json',8454,NULL,'2026-12-26 21:08:36.351639','2026-12-26 21:08:36.671121','{\"saga-command-id\":\"227da61b-0221-8e7c-bbeb-31c5823b612a\",\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22636F6D70656E736174696E67222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(44,'01a2b42f-1d7f-7260-91df-764881e326ec',NULL,NULL,NULL,'saga.trip.timer','application/json',10226,'2026-12-26 21:08:39.345742','2026-12-26 21:08:36.351639','2026-12-26 21:08:36.671121','{\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(45,'01a2b42f-1f9e-73ce-9c3c-569667564519',NULL,NULL,NULL,'saga.trip.reply','application/json',4515,NULL,'2026-12-26 21:08:36.894326','2026-12-26 21:08:37.172364','{\"saga-answer\":\"refused\",\"saga-command-id\":\"227da61b-0221-8e7c-bbeb-31c5823b612a\",\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\"}',0x7B7D,NULL),
(46,'01a2b42f-20ae-74e4-81ed-5d7964474884',NULL,NULL,NULL,'hotel.cancel','application/json',5745,NULL,'2026-12-26 21:08:37.167200','2026-12-26 21:08:37.499212','{\"saga-command-id\":\"e21e9287-a6f9-8804-9106-dc310a190f08\",\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E736174696E67222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(47,'01a2b42f-20ae-74e5-a209-d8fa97701133',NULL,NULL,NULL,'saga.trip.timer','application/json',5270,'2026-12-26 22:08:37.153762','2026-12-26 21:08:37.167200','2026-12-26 21:08:37.499212','{\"saga-id\":\"01a2b42f-187e-75f6-815e-da06fcf947fc\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(48,'01a2b42f-22f7-74d8-9ec6-3f5489e63b4a',NULL,NULL,NULL,'trip.planned','application/json',15203,NULL,'2026-12-26 21:08:37.751800','2026-12-26 21:08:38.141025',NULL,0x7B2274726970223A2022636F6D70656E7361746564227D,NULL),
(49,'01a2b42f-2479-70bd-a169-d973df848263',NULL,NULL,NULL,'hotel.book','application/json',12169,NULL,'2026-12-26 21:08:38.137788','2026-12-26 21:08:38.480404','{\"saga-command-id\":\"42e5de0f-51f3-8367-88e1-28a724909905\",\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E7361746564227D,NULL),
(50,'01a2b42f-2479-70be-a673-b3b1c53aec22',NULL,NULL,NULL,'saga.trip.timer','application/json',4513,'2026-12-26 22:08:38.126807','2026-12-26 21:08:38.137788','2026-12-26 21:08:38.480404','{\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(51,'01a2b42f-2717-76bf-9046-22a03b877f44',NULL,NULL,NULL,'saga.trip.reply','application/json',13012,NULL,'2026-12-26 21:08:38.807630','2026-12-26 21:08:38.940919','{\"saga-answer\":\"ok\",\"saga-command-id\":\"42e5de0f-51f3-8367-88e1-28a724909905\",\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\"}',0x7B7D,NULL),
(52,'01a2b42f-2795-74a6-a26f-1a023c4bb6a1',NULL,NULL,NULL,'card.charge','application/json',13893,NULL,'2026-12-26 21:08:38.934192','2026-12-26 21:08:39.119174','{\"saga-command-id\":\"f72b8dbd-ee11-8d27-9ca1-9fe742201902\",\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(53,'01a2b42f-2795-74a7-9202-c8210f140aa1',NULL,NULL,NULL,'saga.trip.timer','application/json',13859,'2026-12-26 21:08:41.932016','2026-12-26 21:08:38.934192','2026-12-26 21:08:39.119174','{\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(54,'01a2b42f-28e1-7764-9c53-a4f752cde8c7',NULL,NULL,NULL,'saga.trip.reply','application/json',5222,NULL,'2026-12-26 21:08:39.266079','2026-12-26 21:08:39.407180','{\"saga-answer\":\"refused\",\"saga-command-id\":\"f72b8dbd-ee11-8d27-9ca1-9fe742201902\",\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\"}',0x7B7D,NULL),
(55,'01a2b42f-296d-77da-b2de-ae45e8dd8507',NULL,NULL,NULL,'hotel.cancel','application/json',2219,NULL,'2026-12-26 21:08:39.405354','2026-12-26 21:08:39.652162','{\"saga-command-id\":\"9d5d00f5-d45d-8004-9411-c0bffad58961\",\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(56,'01a2b42f-296d-77db-948e-5b688245d823',NULL,NULL,NULL,'saga.trip.timer','application/json',6633,'2026-12-26 22:08:39.400491','2026-12-26 21:08:39.405354','2026-12-26 21:08:39.652162','{\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(57,'01a2b42f-2ae2-7021-867b-c3259fb15eae',NULL,NULL,NULL,'saga.trip.reply','application/json',8575,NULL,'2026-12-26 21:08:39.778642','2026-12-26 21:08:39.924126','{\"saga-answer\":\"ok\",\"saga-command-id\":\"9d5d00f5-d45d-8004-9411-c0bffad58961\",\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\"}',0x7B7D,NULL),
(58,'01a2b42f-2b72-732e-8990-cd1c2373d420',NULL,NULL,NULL,'saga.trip.compensated','application/json',11528,NULL,'2026-12-26 21:08:39.922232','2026-12-26 21:08:40.105013','{\"saga-code\":\"refused\",\"saga-id\":\"01a2b42f-246e-71ea-89a2-26eb0b1de57f\"}',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(59,'01a2b42f-2c9d-7030-8b20-ff4cb876fdfb',NULL,NULL,NULL,'trip.planned','application/json',12016,NULL,'2026-12-26 21:08:40.221371','2026-12-26 21:08:40.372359',NULL,0x7B2274726970223A2022756E646F5F6661696C6564227D,NULL),
(60,'01a2b42f-2d32-74ec-a612-e28855714d3c',NULL,NULL,NULL,'hotel.book','application/json',5577,NULL,'2026-12-26 21:08:40.370564','2026-12-26 21:08:40.588587','{\"saga-command-id\":\"70f8b790-1490-83da-89d2-395d067b9fb3\",\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22756E646F5F6661696C6564227D,NULL),
(61,'01a2b42f-2d32-74ed-96fc-03dfc8922af3',NULL,NULL,NULL,'saga.trip.timer','application/json',6324,'2026-12-26 22:08:40.368405','2026-12-26 21:08:40.370564','2026-12-26 21:08:40.588587','{\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(62,'01a2b42f-2ef2-7272-b380-95ecc82b7c25',NULL,NULL,NULL,'saga.trip.reply','application/json',8280,NULL,'2026-12-26 21:08:40.818393','2026-12-26 21:08:40.914946','{\"saga-answer\":\"ok\",\"saga-command-id\":\"70f8b790-1490-83da-89d2-395d067b9fb3\",\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\"}',0x7B7D,NULL),
(63,'01a2b42f-2f51-7358-b7cc-73dd32cd6b13',NULL,NULL,NULL,'card.charge','application/json',7601,NULL,'2026-12-26 21:08:40.913361','2026-12-26 21:08:41.017618','{\"saga-command-id\":\"c47f4f4f-af09-8c1d-a8bc-a99fbb6a24ef\",\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22756E646F5F6661696C6564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(64,'01a2b42f-2f51-7359-ba07-63f569770d65',NULL,NULL,NULL,'saga.trip.timer','application/json',4520,'2026-12-26 21:08:43.911941','2026-12-26 21:08:40.913361','2026-12-26 21:08:41.017618','{\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(65,'01a2b42f-3010-77de-8fb6-652c49528202',NULL,NULL,NULL,'saga.trip.reply','application/json',4190,NULL,'2026-12-26 21:08:41.104887','2026-12-26 21:08:41.228983','{\"saga-answer\":\"refused\",\"saga-command-id\":\"c47f4f4f-af09-8c1d-a8bc-a99fbb6a24ef\",\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\"}',0x7B7D,NULL),
(66,'01a2b42f-308b-7730-bbff-204d2af8bef7',NULL,NULL,NULL,'hotel.cancel','application/json',14079,NULL,'2026-12-26 21:08:41.227330','2026-12-26 21:08:41.340320','{\"saga-command-id\":\"0396b9f7-0fe0-8a9f-8d45-56141f315733\",\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22756E646F5F6661696C6564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(67,'01a2b42f-308b-7731-8ad6-70336c1e9512',NULL,NULL,NULL,'saga.trip.timer','application/json',3033,'2026-12-26 22:08:41.225330','2026-12-26 21:08:41.227330','2026-12-26 21:08:41.340320','{\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(68,'01a2b42f-3147-760a-9c81-f7058da84fa9',NULL,NULL,NULL,'saga.trip.reply','application/json',16367,NULL,'2026-12-26 21:08:41.415315','2026-12-26 21:08:41.499966','{\"saga-answer\":\"refused\",\"saga-command-id\":\"0396b9f7-0fe0-8a9f-8d45-56141f315733\",\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\"}',0x7B7D,NULL),
(69,'01a2b42f-3199-7314-8539-33d97ee58666',NULL,NULL,NULL,'saga.trip.stuck','application/json',766,NULL,'2026-12-26 21:08:41.497929','2026-12-26 21:08:41.605480','{\"saga-code\":\"undo_failed\",\"saga-id\":\"01a2b42f-2d30-75f5-b2d1-80575b6748bc\"}',0x7B7D,NULL),
(70,'01a2b42f-324e-76a5-b308-783af83e4847',NULL,NULL,NULL,'trip.planned','application/json',2245,NULL,'2026-12-26 21:08:41.678746','2026-12-26 21:08:41.769180',NULL,0x7B2274726970223A20226162616E646F6E6564227D,NULL),
(71,'01a2b42f-32a7-70bb-a6c0-9861596f284c',NULL,NULL,NULL,'hotel.book','application/json',172,NULL,'2026-12-26 21:08:41.767704','2026-12-26 21:08:41.876593','{\"saga-command-id\":\"1b1d5117-f8bd-8c78-ad9e-61624cbbbcbb\",\"saga-id\":\"01a2b42f-32a5-7333-8b44-7a4738bb0be6\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A226162616E646F6E6564227D,NULL),
(72,'01a2b42f-32a7-70bc-aded-5286ce238708',NULL,NULL,NULL,'saga.trip.timer','application/json',3070,'2026-12-26 22:08:41.765905','2026-12-26 21:08:41.767704','2026-12-26 21:08:41.876593','{\"saga-id\":\"01a2b42f-32a5-7333-8b44-7a4738bb0be6\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(73,'01a2b42f-33a5-73b2-a838-63c52a6ba515',NULL,NULL,NULL,'saga.trip.abandoned','application/json',7954,NULL,'2026-12-26 21:08:42.021421','2026-12-26 21:08:42.171158','{\"saga-id\":\"01a2b42f-32a5-7333-8b44-7a4738bb0be6\"}',0x7B2274726970223A226162616E646F6E6564227D,NULL),
(74,'01a2b42f-33da-714e-aa7e-7dff6b7407f4',NULL,NULL,NULL,'trip.planned','application/json',944,NULL,'2026-12-26 21:08:42.075102','2026-12-26 21:08:42.171158',NULL,0x7B2274726970223A202263616E63656C6C6564227D,NULL),
(75,'01a2b42f-3439-73bc-be8c-3f36e580bd53',NULL,NULL,NULL,'hotel.book','application/json',14006,NULL,'2026-12-26 21:08:42.169331','2026-12-26 21:08:42.280008','{\"saga-command-id\":\"f69a9acb-7e10-86dd-83e8-d1ab266a4b99\",\"saga-id\":\"01a2b42f-3437-767e-ae33-50315be9c448\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A2263616E63656C6C6564227D,NULL),
(76,'01a2b42f-3439-73bd-8669-3a80740c9dd2',NULL,NULL,NULL,'saga.trip.timer','application/json',7340,'2026-12-26 22:08:42.167643','2026-12-26 21:08:42.169331','2026-12-26 21:08:42.280008','{\"saga-id\":\"01a2b42f-3437-767e-ae33-50315be9c448\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(77,'01a2b42f-3536-71b6-8190-97cd7139f3e6',NULL,NULL,NULL,'saga.trip.timer','application/json',14322,NULL,'2026-12-26 21:08:42.422161','2026-12-26 21:08:42.509756','{\"saga-id\":\"01a2b42f-3437-767e-ae33-50315be9c448\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(78,'01a2b42f-3640-72f8-b96f-92cf3c46eaea',NULL,NULL,NULL,'saga.trip.reply','application/json',578,NULL,'2026-12-26 21:08:42.688821','2026-12-26 21:08:42.778235','{\"saga-answer\":\"refused\",\"saga-command-id\":\"f69a9acb-7e10-86dd-83e8-d1ab266a4b99\",\"saga-id\":\"01a2b42f-3437-767e-ae33-50315be9c448\"}',0x7B7D,NULL),
(79,'01a2b42f-3698-71de-8d0d-8c4451f5058c',NULL,NULL,NULL,'saga.trip.cancelled','application/json',5000,NULL,'2026-12-26 21:08:42.776151','2026-12-26 21:08:42.884473','{\"saga-code\":\"cancelled\",\"saga-id\":\"01a2b42f-3437-767e-ae33-50315be9c448\"}',0x7B2274726970223A2263616E63656C6C6564227D,NULL),
(80,'01a2b42f-44d7-7343-8f2a-d91d17d18b8c',NULL,NULL,NULL,'trip.planned','application/json',5986,NULL,'2026-12-26 21:08:46.423796','2026-12-26 21:08:46.592317',NULL,0x7B2274726970223A20226E656564735F76657273696F6E227D,NULL),
(81,'01a2b42f-4578-7520-aeb9-258def95970f',NULL,NULL,NULL,'hotel.book','application/json',9166,NULL,'2026-12-26 21:08:46.584515','2026-12-26 21:08:46.808396','{\"saga-command-id\":\"35150384-c2c6-8883-a8f8-a2ac8a2084f9\",\"saga-id\":\"01a2b42f-4572-72f1-b724-dc939c9bc138\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A226E656564735F76657273696F6E227D,NULL),
(82,'01a2b42f-4578-7521-82fc-941f58b3769d',NULL,NULL,NULL,'saga.trip.timer','application/json',12992,'2026-12-26 22:08:46.578529','2026-12-26 21:08:46.584515','2026-12-26 21:08:46.808396','{\"saga-id\":\"01a2b42f-4572-72f1-b724-dc939c9bc138\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(83,'01a2b42f-4778-75d9-a1fd-afae3e147ff1',NULL,NULL,NULL,'saga.trip.reply','application/json',6279,NULL,'2026-12-26 21:08:47.096615','2026-12-26 21:08:47.284829','{\"saga-answer\":\"ok\",\"saga-command-id\":\"35150384-c2c6-8883-a8f8-a2ac8a2084f9\",\"saga-id\":\"01a2b42f-4572-72f1-b724-dc939c9bc138\"}',0x7B7D,NULL),
(84,'01a2b42f-482e-76dc-b4e5-4b184228890a',NULL,NULL,NULL,'saga.trip.stuck','application/json',11023,NULL,'2026-12-26 21:08:47.278232','2026-12-26 21:08:47.525028','{\"saga-code\":\"unknown_version\",\"saga-id\":\"01a2b42f-4572-72f1-b724-dc939c9bc138\"}',0x7B7D,NULL),
(85,'01a2b42f-482e-76dd-a89f-173ab43bf1ef',NULL,NULL,NULL,'saga.trip.timer','application/json',2897,'2026-12-26 21:09:17.273689','2026-12-26 21:08:47.278232','2026-12-26 21:08:47.525028','{\"saga-id\":\"01a2b42f-4572-72f1-b724-dc939c9bc138\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(86,'8afacc6a-0170-11f2-a6e4-02fc00000001',NULL,NULL,NULL,'search.changed','application/json',4959,NULL,'2026-12-26 21:08:48.155318','2026-12-26 21:08:48.389368',NULL,0x22747269676765726564203322,NULL),
(87,'b5f81680-c621-85d1-ad38-187fe9de9499',NULL,NULL,NULL,'search.changed','application/json',12836,NULL,'2026-12-26 21:08:48.348723','2026-12-26 21:08:48.431832',NULL,0x2264656C65746564203322,NULL),
(88,'d5adfb7f-e27a-8035-8125-fb5d312faf04',NULL,NULL,NULL,'search.changed','application/json',6740,NULL,'2026-12-26 21:08:48.383817','2026-12-26 21:08:48.431832',NULL,0x226D61726B6564203322,NULL),
(89,'01900000-0000-7000-8000-000000000013',NULL,NULL,NULL,'search.refused','application/json',1587,NULL,'2026-12-26 21:08:49.618548','2026-12-26 21:08:49.683007',NULL,'',NULL),
(90,'01a2b42f-526d-76c9-b36f-e21bb4fc1d7d',NULL,NULL,NULL,'down.x','application/json',10261,NULL,'2026-12-26 21:08:49.901331','2026-12-26 21:08:49.976955',NULL,0x31,NULL),
(91,'01a2b42f-528c-7d45-a78d-d93a18865a86',NULL,NULL,NULL,'throttled.x','application/json',10626,NULL,'2026-12-26 21:08:49.932427','2026-12-26 21:08:49.976955',NULL,0x31,NULL),
(92,'01a2b42f-52ae-7367-be13-39995a5a1390',NULL,NULL,NULL,'failing.x','application/json',4920,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(93,'01a2b42f-52ae-7a17-8f5a-c51b333f42bf',NULL,NULL,NULL,'failing.x','application/json',14084,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(94,'01a2b42f-52af-7141-870d-e80f08fda586',NULL,NULL,NULL,'failing.x','application/json',13478,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(95,'01a2b42f-52af-7fd3-b0b4-e042f85139d9',NULL,NULL,NULL,'failing.x','application/json',8511,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(96,'01a2b42f-52af-70e0-8c0b-ab8c1bcfa65a',NULL,NULL,NULL,'failing.x','application/json',12982,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(97,'01a2b42f-52af-7a4b-83c4-44f0c3d241fa',NULL,NULL,NULL,'failing.x','application/json',2121,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(98,'01a2b42f-52af-760f-b70c-71433422f741',NULL,NULL,NULL,'failing.x','application/json',11272,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(99,'01a2b42f-52af-759d-868c-4b074b54129b',NULL,NULL,NULL,'failing.x','application/json',11201,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(100,'01a2b42f-52af-7861-98f7-c58695665c45',NULL,NULL,NULL,'failing.x','application/json',10148,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(101,'01a2b42f-52af-717e-9b5e-c0c0221ca5e6',NULL,NULL,NULL,'failing.x','application/json',5575,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(102,'01a2b42f-52af-7565-8869-0ac054d4d240',NULL,NULL,NULL,'failing.x','application/json',101,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(103,'01a2b42f-52af-70bd-abd6-29294c209cd0',NULL,NULL,NULL,'failing.x','application/json',2105,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(104,'01a2b42f-52af-76af-9109-bb1d47cdf15f',NULL,NULL,NULL,'failing.x','application/json',6054,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(105,'01a2b42f-52af-77f0-9d0f-a5f886c50327',NULL,NULL,NULL,'failing.x','application/json',9336,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(106,'01a2b42f-52af-7797-894e-ede6365655a8',NULL,NULL,NULL,'failing.x','application/json',3692,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(107,'01a2b42f-52b0-77bf-8de2-b47c464c6c8a',NULL,NULL,NULL,'failing.x','application/json',13525,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.051020',NULL,0x31,NULL),
(108,'01a2b42f-52b0-7d08-bee7-309ae9f4d5f3',NULL,NULL,NULL,'failing.x','application/json',1545,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(109,'01a2b42f-52b0-70e8-9e86-d4c240c776e0',NULL,NULL,NULL,'failing.x','application/json',960,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(110,'01a2b42f-52b0-7327-83aa-af05e0fc2af6',NULL,NULL,NULL,'failing.x','application/json',2780,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(111,'01a2b42f-52b0-701a-b03a-d6659360c617',NULL,NULL,NULL,'failing.x','application/json',14465,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(112,'01a2b42f-52b0-7877-a70a-323d8cfaa2e9',NULL,NULL,NULL,'failing.x','application/json',8863,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(113,'01a2b42f-52b0-76a1-803a-1d71f4d8730e',NULL,NULL,NULL,'failing.x','application/json',14094,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(114,'01a2b42f-52b0-74cd-bb15-87daa2943d76',NULL,NULL,NULL,'failing.x','application/json',10611,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(115,'01a2b42f-52b0-7b7c-91b6-50938ae03c1a',NULL,NULL,NULL,'failing.x','application/json',6896,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(116,'01a2b42f-52b1-7c38-953a-0319370d3f28',NULL,NULL,NULL,'failing.x','application/json',3818,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(117,'01a2b42f-52b1-765e-896e-9778ce63ce8a',NULL,NULL,NULL,'failing.x','application/json',13263,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.087574',NULL,0x31,NULL),
(118,'01a2b42f-52b1-739b-8418-bebe72a5e0a9',NULL,NULL,NULL,'failing.x','application/json',12500,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(119,'01a2b42f-52b1-7862-a975-c53144cb71dd',NULL,NULL,NULL,'failing.x','application/json',2414,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(120,'01a2b42f-52b1-7112-8853-164d7f50b0f8',NULL,NULL,NULL,'failing.x','application/json',4453,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(121,'01a2b42f-52b1-789f-a80c-370db5764a35',NULL,NULL,NULL,'failing.x','application/json',6357,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(122,'01a2b42f-52b1-7d56-8f89-859c9e0d1711',NULL,NULL,NULL,'failing.x','application/json',878,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(123,'01a2b42f-52b1-70cd-b129-bd26b3c94cb0',NULL,NULL,NULL,'failing.x','application/json',2272,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(124,'01a2b42f-52b2-7f2a-8d26-e5807408c1c5',NULL,NULL,NULL,'failing.x','application/json',8954,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(125,'01a2b42f-52b2-7c6d-9c0c-864d51c51e7c',NULL,NULL,NULL,'failing.x','application/json',13490,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(126,'01a2b42f-52b2-72b2-955d-70f83fd04a20',NULL,NULL,NULL,'failing.x','application/json',14127,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(127,'01a2b42f-52b2-7300-8229-6017f92aee65',NULL,NULL,NULL,'failing.x','application/json',3133,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(128,'01a2b42f-52b2-7da3-b4fc-ac784456b678',NULL,NULL,NULL,'failing.x','application/json',10319,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(129,'01a2b42f-52b2-7b32-be8e-9c29f227f43d',NULL,NULL,NULL,'failing.x','application/json',9960,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(130,'01a2b42f-52b2-7320-ad2c-ab7a983e5d98',NULL,NULL,NULL,'failing.x','application/json',16276,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(131,'01a2b42f-52b2-7450-ac07-14062706c9a3',NULL,NULL,NULL,'failing.x','application/json',5836,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(132,'01a2b42f-52b2-7411-9f66-0a4fe9bc7e51',NULL,NULL,NULL,'failing.x','application/json',13993,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(133,'01a2b42f-52b4-70cf-a1fe-7ba7760fbfc8',NULL,NULL,NULL,'failing.x','application/json',15559,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(134,'01a2b42f-52b4-7211-8931-54f4a25142d5',NULL,NULL,NULL,'failing.x','application/json',9329,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(135,'01a2b42f-52b4-7bf5-935b-2856381909df',NULL,NULL,NULL,'failing.x','application/json',8042,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(136,'01a2b42f-52b4-79ef-b723-6b309e76db6c',NULL,NULL,NULL,'failing.x','application/json',5867,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(137,'01a2b42f-52b4-77fe-ba5a-e7ba343cac9f',NULL,NULL,NULL,'failing.x','application/json',5707,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.119822',NULL,0x31,NULL),
(138,'01a2b42f-52b4-7289-b961-1a503e6df652',NULL,NULL,NULL,'failing.x','application/json',3919,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(139,'01a2b42f-52b4-71bb-8c53-8b2444fb5192',NULL,NULL,NULL,'failing.x','application/json',7206,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(140,'01a2b42f-52b4-71d4-be26-dff07a5472be',NULL,NULL,NULL,'failing.x','application/json',1714,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(141,'01a2b42f-52b4-754c-acdb-e6697cac2d77',NULL,NULL,NULL,'failing.x','application/json',3709,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(142,'01a2b42f-52b4-7c58-8d03-6405dae62dc3',NULL,NULL,NULL,'failing.x','application/json',11021,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(143,'01a2b42f-52b4-73a9-89d5-2e7e123417ed',NULL,NULL,NULL,'failing.x','application/json',8807,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(144,'01a2b42f-52b5-75cb-a1ee-a73a1853ec92',NULL,NULL,NULL,'failing.x','application/json',13580,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(145,'01a2b42f-52b5-71ac-8115-9512262a2455',NULL,NULL,NULL,'failing.x','application/json',8085,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(146,'01a2b42f-52b5-7f55-86c8-e59831957ff1',NULL,NULL,NULL,'failing.x','application/json',4640,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(147,'01a2b42f-52b5-7bd7-9d15-e6b988903a05',NULL,NULL,NULL,'failing.x','application/json',5281,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.151494',NULL,0x31,NULL),
(148,'01a2b42f-52b7-7819-b0d2-bd5c41423eee',NULL,NULL,NULL,'failing.x','application/json',8592,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(149,'01a2b42f-52b7-70df-963b-206c0cb3daa6',NULL,NULL,NULL,'failing.x','application/json',9616,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(150,'01a2b42f-52b7-76df-b169-90f27ef5562b',NULL,NULL,NULL,'failing.x','application/json',8475,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(151,'01a2b42f-52b7-771f-bbef-64e805777121',NULL,NULL,NULL,'failing.x','application/json',1678,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(152,'01a2b42f-52b7-7ae3-a752-96eab2241c22',NULL,NULL,NULL,'failing.x','application/json',3596,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(153,'01a2b42f-52b7-75fd-a6ee-f8b09d9f4793',NULL,NULL,NULL,'failing.x','application/json',347,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(154,'01a2b42f-52b8-7afc-9306-579695f27447',NULL,NULL,NULL,'failing.x','application/json',13028,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(155,'01a2b42f-52b8-73a6-ae37-19192b77537b',NULL,NULL,NULL,'failing.x','application/json',5396,NULL,'2026-12-26 21:08:49.965999','2026-12-26 21:08:50.180488',NULL,0x31,NULL),
(156,'8ccb7b45-0170-11f2-a6e4-02fc00000001',NULL,NULL,NULL,'search.changed','application/json',10778,NULL,'2026-12-26 21:08:51.201145',NULL,NULL,0x22747269676765726564203422,NULL),
(157,'01a2b42f-57ec-75c7-b48f-f1d27794186a',NULL,NULL,NULL,'report.due','application/json',9831,NULL,'2026-12-26 21:08:51.309553',NULL,'{\"postrider-schedule\":\"leap\",\"postrider-slot\":\"2026-12-26T21:08:51.307111Z\"}',0x7B7D,NULL),
(158,'01a2b42f-581a-76a5-a709-bdfe502daabf',NULL,NULL,NULL,'participant.reply','application/json',5411,NULL,'2026-12-26 21:08:51.354994',NULL,'{\"saga-answer\":\"ok\",\"saga-command-id\":\"01900000-0000-7000-8000-000000000002\",\"saga-id\":\"01900000-0000-7000-8000-000000000001\"}',0x7B7D,NULL),
(159,'01a2b42f-5820-76be-9b27-6f630110468a',NULL,NULL,NULL,'participant.reply','application/json',9624,NULL,'2026-12-26 21:08:51.360754',NULL,'{\"saga-answer\":\"refused\",\"saga-command-id\":\"01900000-0000-7000-8000-000000000002\",\"saga-id\":\"01900000-0000-7000-8000-000000000001\"}',0x7B7D,NULL),
(160,'01a2b42f-5823-76d9-9b3a-4a06c016552e',NULL,NULL,NULL,'participant.reply','application/json',7660,NULL,'2026-12-26 21:08:51.363325',NULL,'{\"saga-answer\":\"ok\",\"saga-command-id\":\"01900000-0000-7000-8000-000000000002\",\"saga-id\":\"01900000-0000-7000-8000-000000000001\"}',0x7B7D,NULL),
(161,'01a2b42f-5880-733e-a5cc-311aeac6f607','order','9',NULL,'order.unread','application/json',12625,NULL,'2026-12-26 21:08:51.456177',NULL,NULL,0x756E72656164,NULL),
(162,'01a2b42f-58e9-724c-83c3-66dc5b5b5486',NULL,NULL,NULL,'ship','application/json',11522,NULL,'2026-12-26 21:08:51.561611','2026-12-26 21:08:51.560262',NULL,0x2272756E6E696E6722,NULL);
/*!40000 ALTER TABLE `outbox_events` ENABLE KEYS */;
UNLOCK TABLES;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER outbox_events_normalize
BEFORE INSERT ON outbox_events
FOR EACH ROW
SET
  NEW.id = lower(CASE
    WHEN NEW.id IS NULL THEN concat(
      insert(lpad(hex(cast(unix_timestamp(sysdate(3)) * 1000 AS UNSIGNED)), 12, '0'), 9, 0, '-'),
      '-7', substr(hex(random_bytes(2)), 2), '-', hex(8 + floor(rand() * 4)),
      substr(hex(random_bytes(2)), 2), '-', hex(random_bytes(6)))
    WHEN length(NEW.id) = 32 THEN
      insert(insert(insert(insert(NEW.id, 21, 0, '-'), 17, 0, '-'), 13, 0, '-'), 9, 0, '-')
    ELSE NEW.id
  END),
  NEW.content_type = coalesce(NEW.content_type, 'application/json'),
  NEW.created_at = coalesce(NEW.created_at, utc_timestamp(6)) 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER outbox_events_before_insert
BEFORE INSERT ON outbox_events
FOR EACH ROW
BEGIN
  DECLARE name VARBINARY(600) DEFAULT NEW.id;
  DECLARE hash BINARY(32);
  DECLARE supplied_slot BIGINT DEFAULT NEW.slot;
  DECLARE drawn, period BIGINT;
  IF NEW.aggregate_type IS NOT NULL AND NEW.aggregate_id IS NOT NULL THEN
    SET name = concat(cast(NEW.aggregate_type AS BINARY), '/', cast(NEW.aggregate_id AS BINARY));
    IF NOT @postrider_ordering <=> 'off' THEN
      SET hash = md5(name);
      IF @postrider_queue IS NOT NULL THEN
        DO release_lock(@postrider_queue_before), release_lock(@postrider_queue);
        SET @postrider_queue = NULL;
      END IF;
      IF coalesce(locate(hash, @postrider_aggregates), 0) = 0 THEN
        SET period = unix_timestamp(sysdate()) DIV 5,
          @postrider_queue = concat('postrider ', md5(concat(database(), '.', hash)), ' '),
          @postrider_queue_before = concat(@postrider_queue, period - 1),
          @postrider_queue = concat(@postrider_queue, period),
          @postrider_aggregates = left(concat_ws(',', hash, @postrider_aggregates), 4224);
        DO get_lock(@postrider_queue_before, least(5, @@innodb_lock_wait_timeout))
          AND get_lock(@postrider_queue, least(5, @@innodb_lock_wait_timeout));
      END IF;
      INSERT INTO outbox_aggregates (aggregate_hash)
      VALUES (unhex(hash))
      ON DUPLICATE KEY UPDATE aggregate_hash = VALUES(aggregate_hash);
      IF @postrider_queue IS NOT NULL THEN
        DO release_lock(@postrider_queue_before), release_lock(@postrider_queue);
        SET @postrider_queue = NULL;
      END IF;
    END IF;
  END IF;
  SET NEW.slot = conv(left(md5(name), 4), 16, 10) >> 2;
  IF NOT @postrider_import <=> 'on' OR NEW.seq = 0 THEN
    SET drawn = NEXTVAL(outbox_events_seq);
    IF coalesce(NEW.seq, 0) < 1 OR NOT supplied_slot <=> NEW.slot OR @@foreign_key_checks THEN
      SET NEW.seq = drawn;
    ELSEIF NEW.seq > drawn THEN
      DO benchmark(NEW.seq - drawn, NEXTVAL(outbox_events_seq));
    END IF;
  ELSEIF NEW.seq >= (SELECT next_not_cached_value FROM outbox_events_seq) THEN
    SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
      MESSAGE_TEXT = 'this number may be drawn later: raise the sequence with SETVAL first';
  END IF;
END 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER outbox_events_before_update
BEFORE UPDATE ON outbox_events
FOR EACH ROW
BEGIN
  DECLARE routed BOOLEAN DEFAULT OLD.routed_at IS NULL AND NEW.routed_at IS NOT NULL
    AND NEW.headers <=> OLD.headers AND NEW.payload <=> OLD.payload
    AND NEW.payload_bytes <=> OLD.payload_bytes;
  DECLARE erased BOOLEAN DEFAULT OLD.routed_at IS NOT NULL AND NEW.routed_at <=> OLD.routed_at
    AND NEW.headers IS NULL AND NEW.payload IS NULL AND NEW.payload_bytes IS NULL;
  IF NOT (routed OR erased)
    OR NOT (NEW.seq <=> OLD.seq AND NEW.id <=> OLD.id AND NEW.aggregate_type <=> OLD.aggregate_type
      AND NEW.aggregate_id <=> OLD.aggregate_id AND NEW.type <=> OLD.type
      AND NEW.aggregate_version <=> OLD.aggregate_version
      AND NEW.content_type <=> OLD.content_type AND NEW.slot <=> OLD.slot
      AND NEW.available_at <=> OLD.available_at AND NEW.created_at <=> OLD.created_at)
  THEN
    SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
      MESSAGE_TEXT = 'events are immutable and routed once: write a new event instead';
  END IF;
END 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
DROP TABLE IF EXISTS `outbox_excerpts`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_excerpts` (
  `event_seq` bigint(20) NOT NULL,
  `route` varchar(255) NOT NULL,
  `event_id` char(36) NOT NULL,
  `failed_at` datetime(6) NOT NULL,
  `code` text NOT NULL,
  `excerpt` text NOT NULL,
  PRIMARY KEY (`event_seq`,`route`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_excerpts` WRITE;
/*!40000 ALTER TABLE `outbox_excerpts` DISABLE KEYS */;
INSERT INTO `outbox_excerpts` VALUES
(89,'search','01900000-0000-7000-8000-000000000013','2026-12-26 21:08:49.683441','http_400','no room');
/*!40000 ALTER TABLE `outbox_excerpts` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_job_failures`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_job_failures` (
  `delivery_id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `dispatch_id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `attempt` int(11) NOT NULL,
  `failed_at` datetime(6) NOT NULL,
  `code` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `worker` char(36) CHARACTER SET ascii COLLATE ascii_bin DEFAULT NULL,
  PRIMARY KEY (`delivery_id`,`dispatch_id`),
  CONSTRAINT `outbox_job_failures_delivery_id_fkey` FOREIGN KEY (`delivery_id`) REFERENCES `outbox_deliveries` (`id`) ON DELETE CASCADE,
  CONSTRAINT `attempts_count_from_1` CHECK (`attempt` > 0)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_job_failures` WRITE;
/*!40000 ALTER TABLE `outbox_job_failures` DISABLE KEYS */;
INSERT INTO `outbox_job_failures` VALUES
('01a2b42e-ee60-769d-ad71-77c0e5ee87df','01a2b42e-eedc-7112-bc6e-3f8875c9b585',1,'2026-12-26 21:08:48.314597','worker_died','','01a2b42e-eed5-71ef-918c-4b14a753b232'),
('01a2b42e-ef7b-73e0-96cc-f399f292c27a','01a2b42e-f147-75b6-8f6c-d8513fbbaf4c',1,'2026-12-26 21:08:25.071177','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2b42e-f11c-7766-80f3-a009ec00fdc5'),
('01a2b42e-f035-760e-9ac3-983aa26e7688','01a2b42e-f14d-713d-ac9f-7ab601cfd9fe',1,'2026-12-26 21:08:25.080304','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2b42e-f11c-7766-80f3-a009ec00fdc5');
/*!40000 ALTER TABLE `outbox_job_failures` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_keys`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_keys` (
  `scope` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `key` varchar(256) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `event_id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `content_hash` binary(32) NOT NULL,
  `created_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  PRIMARY KEY (`scope`,`key`),
  KEY `outbox_keys_age_idx` (`created_at`),
  CONSTRAINT `scope_has_1_to_255_bytes` CHECK (octet_length(`scope`) between 1 and 255),
  CONSTRAINT `key_has_1_to_255_bytes` CHECK (octet_length(`key`) between 1 and 255)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_keys` WRITE;
/*!40000 ALTER TABLE `outbox_keys` DISABLE KEYS */;
INSERT INTO `outbox_keys` VALUES
('shop','13','01900000-0000-7000-8000-000000000013',0x4056C21F4474DCB5CF5B8D395508BCE8A293FA2C9C029035F2A991D2CED1562F,'2026-12-26 21:08:49.617741');
/*!40000 ALTER TABLE `outbox_keys` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_partitions`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_partitions` (
  `partition` int(11) NOT NULL,
  `owner` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `token` bigint(20) NOT NULL DEFAULT 0,
  `leased_until` datetime(6) DEFAULT NULL,
  `mark` mediumtext CHARACTER SET ascii COLLATE ascii_bin NOT NULL DEFAULT '',
  `generation` bigint(20) NOT NULL DEFAULT 0,
  `crashes` int(11) NOT NULL DEFAULT 0,
  `probe_seq` bigint(20) DEFAULT NULL,
  `session_lock` int(11) DEFAULT NULL,
  PRIMARY KEY (`partition`),
  CONSTRAINT `partition_is_not_negative` CHECK (`partition` >= 0),
  CONSTRAINT `owner_and_end_of_lease_come_together` CHECK (`owner` is null = (`leased_until` is null)),
  CONSTRAINT `crashes_are_counted_from_0` CHECK (`crashes` >= 0),
  CONSTRAINT `session_lock_is_an_owners` CHECK (`session_lock` is null or `owner` is not null)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_partitions` WRITE;
/*!40000 ALTER TABLE `outbox_partitions` DISABLE KEYS */;
INSERT INTO `outbox_partitions` VALUES
(0,NULL,57,NULL,'155',0,0,NULL,NULL),
(1,NULL,57,NULL,'155',0,0,NULL,NULL),
(2,NULL,57,NULL,'155',0,0,NULL,NULL),
(3,NULL,57,NULL,'155',0,0,NULL,NULL),
(4,NULL,57,NULL,'155',0,0,NULL,NULL),
(5,NULL,57,NULL,'155',1,0,NULL,NULL),
(6,NULL,57,NULL,'155',0,0,NULL,NULL),
(7,NULL,57,NULL,'155',0,0,NULL,NULL),
(8,NULL,57,NULL,'155',0,0,NULL,NULL),
(9,NULL,57,NULL,'155',0,0,NULL,NULL),
(10,NULL,57,NULL,'155',0,0,NULL,NULL),
(11,NULL,57,NULL,'155',0,0,NULL,NULL),
(12,NULL,57,NULL,'155',0,0,NULL,NULL),
(13,NULL,57,NULL,'155',0,0,NULL,NULL),
(14,NULL,57,NULL,'155',0,0,NULL,NULL),
(15,NULL,57,NULL,'155',0,0,NULL,NULL),
(16,NULL,57,NULL,'155',0,0,NULL,NULL),
(17,NULL,57,NULL,'155',0,0,NULL,NULL),
(18,NULL,57,NULL,'155',0,0,NULL,NULL),
(19,NULL,57,NULL,'155',0,0,NULL,NULL),
(20,NULL,57,NULL,'155',0,0,NULL,NULL),
(21,NULL,57,NULL,'155',0,0,NULL,NULL),
(22,NULL,57,NULL,'155',0,0,NULL,NULL),
(23,NULL,57,NULL,'155',0,0,NULL,NULL),
(24,NULL,57,NULL,'155',0,0,NULL,NULL),
(25,NULL,57,NULL,'155',0,0,NULL,NULL),
(26,NULL,57,NULL,'155',0,0,NULL,NULL),
(27,NULL,57,NULL,'155',0,0,NULL,NULL),
(28,NULL,57,NULL,'155',1,0,NULL,NULL),
(29,NULL,57,NULL,'155',0,0,NULL,NULL),
(30,NULL,57,NULL,'155',0,0,NULL,NULL),
(31,NULL,57,NULL,'155',0,0,NULL,NULL),
(32,NULL,57,NULL,'155',0,0,NULL,NULL),
(33,NULL,57,NULL,'155',0,0,NULL,NULL),
(34,NULL,57,NULL,'155',0,0,NULL,NULL),
(35,NULL,57,NULL,'155',0,0,NULL,NULL),
(36,NULL,57,NULL,'155',0,0,NULL,NULL),
(37,NULL,57,NULL,'155',0,0,NULL,NULL),
(38,NULL,57,NULL,'155',0,0,NULL,NULL),
(39,NULL,57,NULL,'155',0,0,NULL,NULL),
(40,NULL,57,NULL,'155',0,0,NULL,NULL),
(41,NULL,57,NULL,'155',0,0,NULL,NULL),
(42,NULL,57,NULL,'155',0,0,NULL,NULL),
(43,NULL,57,NULL,'155',0,0,NULL,NULL),
(44,NULL,57,NULL,'155',0,0,NULL,NULL),
(45,NULL,57,NULL,'155',0,0,NULL,NULL),
(46,NULL,57,NULL,'155',0,0,NULL,NULL),
(47,NULL,57,NULL,'155',0,0,NULL,NULL),
(48,NULL,57,NULL,'155',0,0,NULL,NULL),
(49,NULL,57,NULL,'155',0,0,NULL,NULL),
(50,NULL,57,NULL,'155',0,0,NULL,NULL),
(51,NULL,57,NULL,'155',0,0,NULL,NULL),
(52,NULL,57,NULL,'155',0,0,NULL,NULL),
(53,NULL,57,NULL,'155',0,0,NULL,NULL),
(54,NULL,57,NULL,'155',0,0,NULL,NULL),
(55,NULL,57,NULL,'155',0,0,NULL,NULL),
(56,NULL,57,NULL,'155',0,0,NULL,NULL),
(57,NULL,57,NULL,'155',0,0,NULL,NULL),
(58,NULL,57,NULL,'155',0,0,NULL,NULL),
(59,NULL,57,NULL,'155',0,0,NULL,NULL),
(60,NULL,57,NULL,'155',0,0,NULL,NULL),
(61,NULL,57,NULL,'155',0,0,NULL,NULL),
(62,NULL,57,NULL,'155',0,0,NULL,NULL),
(63,NULL,57,NULL,'155',0,0,NULL,NULL);
/*!40000 ALTER TABLE `outbox_partitions` ENABLE KEYS */;
UNLOCK TABLES;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER outbox_partitions_before_update
BEFORE UPDATE ON outbox_partitions
FOR EACH ROW
BEGIN
  IF NEW.token < OLD.token OR NEW.generation < OLD.generation THEN
    SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
      MESSAGE_TEXT = 'the token and the generation of a partition never go back';
  END IF;
END 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
DROP TABLE IF EXISTS `outbox_queues`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_queues` (
  `queue` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `paused_at` datetime(6) DEFAULT NULL,
  `paused_by` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci DEFAULT NULL,
  `reason` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL DEFAULT '',
  `rate_limit` bigint(20) DEFAULT NULL,
  `rate_period_ms` bigint(20) DEFAULT NULL,
  `tokens` double NOT NULL DEFAULT 0,
  `refilled_at` datetime(6) DEFAULT NULL,
  PRIMARY KEY (`queue`),
  CONSTRAINT `queue_is_not_empty` CHECK (`queue` <> ''),
  CONSTRAINT `somebody_paused_it` CHECK (`paused_at` is null = (`paused_by` is null)),
  CONSTRAINT `a_rate_is_whole` CHECK (`rate_limit` is null = (`rate_period_ms` is null) and (`rate_limit` is null or `rate_limit` > 0 and `rate_period_ms` > 0))
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_queues` WRITE;
/*!40000 ALTER TABLE `outbox_queues` DISABLE KEYS */;
INSERT INTO `outbox_queues` VALUES
('waiting','2026-12-26 21:08:26.019459','ops','',NULL,NULL,0,NULL);
/*!40000 ALTER TABLE `outbox_queues` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_replays`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_replays` (
  `id` bigint(20) NOT NULL,
  `route` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `state` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `since_at` datetime(6) NOT NULL,
  `until_at` datetime(6) NOT NULL,
  `type` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `aggregate_type` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `aggregate_id` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `with_archive` bigint(20) NOT NULL,
  `with_discarded` bigint(20) NOT NULL,
  `with_empty` bigint(20) NOT NULL,
  `skip_failed` bigint(20) NOT NULL,
  `rate` bigint(20) NOT NULL,
  `done_seq` bigint(20) NOT NULL,
  `last_seq` bigint(20) NOT NULL,
  `total` bigint(20) NOT NULL,
  `sent` bigint(20) NOT NULL,
  `failed` bigint(20) NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `relay` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `token` bigint(20) NOT NULL,
  `leased_until` datetime(6) NOT NULL,
  `created_by` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `reason` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `created_at` datetime(6) NOT NULL,
  `updated_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  CONSTRAINT `replay_state_is_known` CHECK (`state` in ('running','completed','failed','cancelled')),
  CONSTRAINT `replay_rate_is_positive` CHECK (`rate` > 0)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_replays` WRITE;
/*!40000 ALTER TABLE `outbox_replays` DISABLE KEYS */;
INSERT INTO `outbox_replays` VALUES
(1,'search','completed','2026-12-26 20:08:48.560076','2026-12-26 21:08:48.560579','','','',0,0,0,0,1000,88,88,3,3,0,'','relay',1,'2026-12-26 21:08:48.839780','ops','','2026-12-26 21:08:48.585090','2026-12-26 21:08:48.840990'),
(2,'search','failed','2026-12-26 20:08:49.145471','2026-12-26 21:08:49.145854','','','',0,0,0,0,1000,85,88,3,0,0,'Event 8afacc6a-0170-11f2-a6e4-02fc00000001 could not be delivered (http_400: 127.0.0.1:34787 answered 400. Ask the owner of the endpoint if this repeats.).','relay',1,'2026-12-26 21:08:49.362208','ops','','2026-12-26 21:08:49.172434','2026-12-26 21:08:49.363976'),
(3,'search','cancelled','2026-12-26 20:08:50.854415','2026-12-26 21:08:50.854758','','','',0,0,0,0,1000,85,88,3,0,0,'','',0,'2026-12-26 21:08:50.869309','ops','','2026-12-26 21:08:50.869309','2026-12-26 21:08:50.980715'),
(4,'search','running','2026-12-26 20:08:51.069596','2026-12-26 21:08:51.069849','','','',0,0,0,0,1000,85,88,3,0,0,'','',0,'2026-12-26 21:08:51.080560','ops','','2026-12-26 21:08:51.080560','2026-12-26 21:08:51.080560');
/*!40000 ALTER TABLE `outbox_replays` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_route_health`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_route_health` (
  `route` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `state` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `code` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `address` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `relay` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `since` datetime(6) NOT NULL,
  `next_probe_at` datetime(6) DEFAULT NULL,
  `reported_at` datetime(6) NOT NULL,
  PRIMARY KEY (`route`),
  CONSTRAINT `route_health_state_is_known` CHECK (`state` in ('down','failing','throttled'))
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_route_health` WRITE;
/*!40000 ALTER TABLE `outbox_route_health` DISABLE KEYS */;
INSERT INTO `outbox_route_health` VALUES
('down','down','http_503','127.0.0.1:44761 answered 503. Ask the owner of the endpoint if this repeats.','http://127.0.0.1:44761/hook','relay','2026-12-26 21:08:49.972002','2026-12-26 21:08:50.812484','2026-12-26 21:08:50.747108'),
('failing','failing','route_suspect','','http://127.0.0.1:44569/hook','relay','2026-12-26 21:08:50.179544',NULL,'2026-12-26 21:08:50.482754'),
('throttled','throttled','throttled','','http://127.0.0.1:38757/hook','relay','2026-12-26 21:08:49.962628','2026-12-26 21:08:54.980975','2026-12-26 21:08:50.487529');
/*!40000 ALTER TABLE `outbox_route_health` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_route_history`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_route_history` (
  `started_at` datetime(6) NOT NULL,
  `relay` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `routes` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  PRIMARY KEY (`started_at`,`relay`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_route_history` WRITE;
/*!40000 ALTER TABLE `outbox_route_history` DISABLE KEYS */;
INSERT INTO `outbox_route_history` VALUES
('2026-12-26 21:08:22.393000','relay','[{\"name\":\"orders\",\"to\":\"http://127.0.0.1:33307/hook\",\"job\":false,\"events\":[\"order.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"recorded\",\"to\":\"file:recorded.jsonl\",\"job\":false,\"events\":[\"order.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"paused\",\"to\":\"file:paused.jsonl\",\"job\":false,\"events\":[\"order.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"sagas\",\"to\":\"sagas:sagas.toml\",\"job\":false,\"events\":[\"trip.*\",\"saga.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"commands\",\"to\":\"file:commands.jsonl\",\"job\":false,\"events\":[\"hotel.*\",\"card.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"search\",\"to\":\"http://127.0.0.1:34787/hook\",\"job\":false,\"events\":[\"search.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"down\",\"to\":\"http://127.0.0.1:44761/hook\",\"job\":false,\"events\":[\"down.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"failing\",\"to\":\"http://127.0.0.1:44569/hook\",\"job\":false,\"events\":[\"failing.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"throttled\",\"to\":\"http://127.0.0.1:38757/hook\",\"job\":false,\"events\":[\"throttled.*\"],\"aggregate_types\":[],\"match_headers\":[]}]');
/*!40000 ALTER TABLE `outbox_route_history` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_routes`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_routes` (
  `route` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `kind` varchar(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `paused_by` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `reason` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `paused_at` datetime(6) NOT NULL,
  PRIMARY KEY (`route`),
  CONSTRAINT `route_is_not_empty` CHECK (`route` <> ''),
  CONSTRAINT `kind_is_known` CHECK (`kind` in ('paused','stopped'))
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_routes` WRITE;
/*!40000 ALTER TABLE `outbox_routes` DISABLE KEYS */;
INSERT INTO `outbox_routes` VALUES
('paused','paused','ops','maintenance','2026-12-26 21:08:22.786881');
/*!40000 ALTER TABLE `outbox_routes` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_schedule_slots`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_schedule_slots` (
  `schedule` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `slot_at` datetime(6) NOT NULL,
  `event_id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `fired_at` datetime(6) NOT NULL,
  PRIMARY KEY (`schedule`,`slot_at`),
  CONSTRAINT `outbox_schedule_slots_schedule_fkey` FOREIGN KEY (`schedule`) REFERENCES `outbox_schedules` (`name`) ON DELETE CASCADE
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_schedule_slots` WRITE;
/*!40000 ALTER TABLE `outbox_schedule_slots` DISABLE KEYS */;
/*!40000 ALTER TABLE `outbox_schedule_slots` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_schedules`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_schedules` (
  `name` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `cron` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `time_zone` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `type` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `missed` varchar(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `most_missed` smallint(6) NOT NULL,
  `definition_hash` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `decided_until` datetime(6) NOT NULL,
  `last_slot_at` datetime(6) DEFAULT NULL,
  `last_event_id` char(36) CHARACTER SET ascii COLLATE ascii_bin DEFAULT NULL,
  `paused_at` datetime(6) DEFAULT NULL,
  `paused_by` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin DEFAULT NULL,
  `reason` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL DEFAULT '',
  `created_at` datetime(6) NOT NULL,
  PRIMARY KEY (`name`),
  CONSTRAINT `name_is_not_empty` CHECK (`name` <> ''),
  CONSTRAINT `missed_is_known` CHECK (`missed` in ('skip','one','all')),
  CONSTRAINT `most_missed_is_1_to_100` CHECK (`most_missed` between 1 and 100),
  CONSTRAINT `a_run_has_its_event` CHECK (`last_slot_at` is null = (`last_event_id` is null)),
  CONSTRAINT `somebody_paused_it` CHECK (`paused_at` is null = (`paused_by` is null))
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_schedules` WRITE;
/*!40000 ALTER TABLE `outbox_schedules` DISABLE KEYS */;
INSERT INTO `outbox_schedules` VALUES
('leap','0 0 29 2 *','UTC','report.due','one',10,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-26 21:08:22.379115','2026-12-26 21:08:51.307111','01a2b42f-57ec-75c7-b48f-f1d27794186a',NULL,NULL,'','2026-12-26 21:08:22.379115');
/*!40000 ALTER TABLE `outbox_schedules` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_targets`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_targets` (
  `destination` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `target` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `state` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `reason` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `event_id` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `moved_to` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `throttled_until` datetime(6) DEFAULT NULL,
  `since` datetime(6) NOT NULL,
  PRIMARY KEY (`destination`,`target`),
  CONSTRAINT `state_is_known` CHECK (`state` in ('dead','moved','throttled')),
  CONSTRAINT `moved_to_is_set_exactly_when_moved` CHECK (`moved_to` <> '' = (`state` = 'moved')),
  CONSTRAINT `only_a_throttle_ends` CHECK (`throttled_until` is not null = (`state` = 'throttled'))
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_targets` WRITE;
/*!40000 ALTER TABLE `outbox_targets` DISABLE KEYS */;
/*!40000 ALTER TABLE `outbox_targets` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_throttles`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_throttles` (
  `route` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `throttled_until` datetime(6) NOT NULL,
  PRIMARY KEY (`route`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_throttles` WRITE;
/*!40000 ALTER TABLE `outbox_throttles` DISABLE KEYS */;
INSERT INTO `outbox_throttles` VALUES
('throttled','2026-12-26 21:08:54.976955');
/*!40000 ALTER TABLE `outbox_throttles` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_workers`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_workers` (
  `id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `name` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `host` text CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `pid` bigint(20) NOT NULL,
  `version` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `queues` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `state` varchar(10) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `started_at` datetime(6) NOT NULL,
  `last_seen_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`),
  KEY `outbox_workers_state_idx` (`state`,`last_seen_at`),
  CONSTRAINT `queues_are_a_json_array` CHECK (json_valid(`queues`) and json_type(`queues`) = 'ARRAY'),
  CONSTRAINT `state_is_known` CHECK (`state` in ('running','quiet','stopping','stopped','dead'))
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_workers` WRITE;
/*!40000 ALTER TABLE `outbox_workers` DISABLE KEYS */;
INSERT INTO `outbox_workers` VALUES
('01a2b42e-eda7-7709-9f82-81f38d0afc4c','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',19740,'0.1.0','[\"done\"]','stopped','2026-12-26 21:08:24.107645','2026-12-26 21:08:24.177383'),
('01a2b42e-eed5-71ef-918c-4b14a753b232','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',19773,'0.1.0','[\"crashed\"]','dead','2026-12-26 21:08:24.408199','2026-12-26 21:08:24.408199'),
('01a2b42e-f11c-7766-80f3-a009ec00fdc5','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',19800,'0.1.0','[\"failing\"]','stopped','2026-12-26 21:08:24.992131','2026-12-26 21:08:25.107539'),
('01a2b42f-5963-719f-a507-e679b4a2bb57','worker','vm/2c0cd695-7479-416c-8eaf-aaf03cc0584e/4026531836',21403,'0.1.0','[\"running\"]','running','2026-12-26 21:08:51.687795','2026-12-26 21:08:51.687795');
/*!40000 ALTER TABLE `outbox_workers` ENABLE KEYS */;
UNLOCK TABLES;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER outbox_workers_before_update
BEFORE UPDATE ON outbox_workers
FOR EACH ROW
BEGIN
  IF OLD.state IN ('stopped', 'dead') AND NEW.state <> OLD.state THEN
    SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
      MESSAGE_TEXT = 'a worker that has ended does not come back: start it anew';
  END IF;
END 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
DROP TABLE IF EXISTS `postrider_audit`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `postrider_audit` (
  `id` bigint(20) NOT NULL AUTO_INCREMENT,
  `at` datetime(6) NOT NULL,
  `who` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `action` varchar(64) CHARACTER SET ascii COLLATE ascii_general_ci NOT NULL,
  `object` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `reason` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL DEFAULT '',
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=21 DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `postrider_audit` WRITE;
/*!40000 ALTER TABLE `postrider_audit` DISABLE KEYS */;
INSERT INTO `postrider_audit` VALUES
(1,'2026-12-26 21:08:22.636141','ops','purge','events','','1 events, archived'),
(2,'2026-12-26 21:08:22.786881','ops','route_pause','paused','maintenance',''),
(3,'2026-12-26 21:08:23.796797','ops','dead_discard','01a2b42e-ebbb-73ea-8c42-e0a2700d72f5','',''),
(4,'2026-12-26 21:08:23.796797','ops','dead_discard','route=orders limit=1','','1 dead letters'),
(5,'2026-12-26 21:08:23.939145','uid 0','job_enqueue','01a2b42e-ed03-733a-bfd1-fe857d20aa6c','','done ship'),
(6,'2026-12-26 21:08:24.286195','uid 0','job_enqueue','01a2b42e-ee60-769d-ad71-77c0e5ee87df','','crashed ship'),
(7,'2026-12-26 21:08:24.571601','uid 0','job_enqueue','01a2b42e-ef7b-73e0-96cc-f399f292c27a','','failing ship'),
(8,'2026-12-26 21:08:24.756828','uid 0','job_enqueue','01a2b42e-f035-760e-9ac3-983aa26e7688','','failing ship'),
(9,'2026-12-26 21:08:25.276109','ops','dead_discard','01a2b42e-ef7b-73e0-96cc-f399f292c27a','',''),
(10,'2026-12-26 21:08:25.439700','uid 0','job_enqueue','01a2b42e-f2e0-7436-ae51-78b268bbda8b','','cancelled ship'),
(11,'2026-12-26 21:08:25.616740','ops','job_cancel','01a2b42e-f2e0-7436-ae51-78b268bbda8b','',''),
(12,'2026-12-26 21:08:25.815136','uid 0','job_enqueue','01a2b42e-f457-72e0-b2dc-6233951799b5','','waiting ship'),
(13,'2026-12-26 21:08:26.019459','ops','queue_pause','waiting','',''),
(14,'2026-12-26 21:08:48.587795','ops','replay','search','','replay 1: 3 events written from 2026-12-26T20:08:48.560076Z until 2026-12-26T21:08:48.560579Z'),
(15,'2026-12-26 21:08:49.173885','ops','replay','search','','replay 2: 3 events written from 2026-12-26T20:08:49.145471Z until 2026-12-26T21:08:49.145854Z'),
(16,'2026-12-26 21:08:50.870277','ops','replay','search','','replay 3: 3 events written from 2026-12-26T20:08:50.854415Z until 2026-12-26T21:08:50.854758Z'),
(17,'2026-12-26 21:08:50.981238','ops','replay_cancel','search','','replay 3: 0 of 3 events sent'),
(18,'2026-12-26 21:08:51.081368','ops','replay','search','','replay 4: 3 events written from 2026-12-26T20:08:51.069596Z until 2026-12-26T21:08:51.069849Z'),
(19,'2026-12-26 21:08:51.307111','ops','schedule_run','leap','','01a2b42f-57ec-75c7-b48f-f1d27794186a'),
(20,'2026-12-26 21:08:51.560262','uid 0','job_enqueue','01a2b42f-58e9-724b-a700-ac1d8ccd367a','','running ship');
/*!40000 ALTER TABLE `postrider_audit` ENABLE KEYS */;
UNLOCK TABLES;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER postrider_audit_before_update
BEFORE UPDATE ON postrider_audit
FOR EACH ROW
BEGIN
  SIGNAL SQLSTATE '45000' SET MYSQL_ERRNO = 1644,
    MESSAGE_TEXT = 'the audit is not changed: it only grows';
END 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
DROP TABLE IF EXISTS `postrider_schema`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `postrider_schema` (
  `number` int(11) NOT NULL,
  `name` varchar(100) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `applied_at` datetime(6) NOT NULL DEFAULT utc_timestamp(6),
  PRIMARY KEY (`number`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `postrider_schema` WRITE;
/*!40000 ALTER TABLE `postrider_schema` DISABLE KEYS */;
INSERT INTO `postrider_schema` VALUES
(1,'create_outbox','2026-12-26 21:08:21.629171'),
(2,'create_outbox_keys','2026-12-26 21:08:21.643323'),
(3,'create_inbox','2026-12-26 21:08:21.658927'),
(4,'create_jobs','2026-12-26 21:08:21.713768'),
(5,'create_schedules','2026-12-26 21:08:21.742010'),
(6,'create_inbox_messages','2026-12-26 21:08:21.772648'),
(7,'create_sagas','2026-12-26 21:08:21.811455'),
(8,'update_insert_trigger','2026-12-26 21:08:21.844195'),
(9,'create_excerpts','2026-12-26 21:08:21.868908'),
(10,'create_route_health','2026-12-26 21:08:21.899287'),
(11,'create_adoptions','2026-12-26 21:08:21.935312'),
(12,'create_replays','2026-12-26 21:08:21.965226'),
(13,'speed_up_writing','2026-12-26 21:08:21.996710');
/*!40000 ALTER TABLE `postrider_schema` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `saga_barrier`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `saga_barrier` (
  `saga_id` varchar(255) NOT NULL,
  `step` varchar(255) NOT NULL,
  `state` varchar(255) NOT NULL,
  `round_no` bigint(20) NOT NULL,
  `code` longblob NOT NULL,
  `reply` longblob NOT NULL,
  `created_at` datetime(6) NOT NULL,
  PRIMARY KEY (`saga_id`,`step`),
  CONSTRAINT `barrier_state_is_known` CHECK (`state` in ('open','done','refused','undone'))
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `saga_barrier` WRITE;
/*!40000 ALTER TABLE `saga_barrier` DISABLE KEYS */;
INSERT INTO `saga_barrier` VALUES
('01900000-0000-7000-8000-000000000001','step_1','done',0,'',0x7B7D,'2026-12-26 21:08:51.353972'),
('01900000-0000-7000-8000-000000000001','step_2','refused',0,'',0x7B7D,'2026-12-26 21:08:51.359558'),
('01900000-0000-7000-8000-000000000001','step_3','undone',0,'',0x7B7D,'2026-12-26 21:08:51.362661');
/*!40000 ALTER TABLE `saga_barrier` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `saga_definitions`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `saga_definitions` (
  `fingerprint` varchar(255) NOT NULL,
  `saga` varchar(255) NOT NULL,
  `version` bigint(20) NOT NULL,
  `graph` longblob NOT NULL,
  PRIMARY KEY (`fingerprint`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `saga_definitions` WRITE;
/*!40000 ALTER TABLE `saga_definitions` DISABLE KEYS */;
INSERT INTO `saga_definitions` VALUES
('1c20e6ef89c8c733','trip',1,0x7B226E616D65223A2274726970222C2276657273696F6E223A312C22737461727465645F6279223A22747269702E706C616E6E6564222C22646561646C696E65223A302C2272657573655F6B6579223A66616C73652C22636F6E74696E75655F756E646F223A66616C73652C2269665F6D697373696E67223A2277616974222C227374657073223A5B7B226E616D65223A22686F74656C222C226B696E64223A22636F6D70656E73617461626C65222C22706172616C6C656C223A66616C73652C22636F6E646974696F6E616C223A66616C73652C22636F6D6D616E64223A22686F74656C2E626F6F6B222C22756E646F223A22686F74656C2E63616E63656C222C2261736B223A22222C227369676E616C223A22222C2274696D656F7574223A333630303030302C2272657472795F64656C617973223A5B313030302C353030302C33303030305D2C22756E646F5F72657472795F64656C617973223A5B5D7D2C7B226E616D65223A2263617264222C226B696E64223A227069766F74222C22706172616C6C656C223A66616C73652C22636F6E646974696F6E616C223A66616C73652C22636F6D6D616E64223A22636172642E636861726765222C22756E646F223A22222C2261736B223A22222C227369676E616C223A22222C2274696D656F7574223A333030302C2272657472795F64656C617973223A5B5D2C22756E646F5F72657472795F64656C617973223A5B353030302C33303030302C3132303030302C3630303030305D7D2C7B226E616D65223A226A6F75726E6579222C226B696E64223A22726574726961626C65222C22706172616C6C656C223A66616C73652C22636F6E646974696F6E616C223A66616C73652C22636F6D6D616E64223A22222C22756E646F223A22222C2261736B223A22222C227369676E616C223A22747269702E656E646564222C2274696D656F7574223A302C2272657472795F64656C617973223A5B313030302C353030302C33303030305D2C22756E646F5F72657472795F64656C617973223A5B353030302C33303030302C3132303030302C3630303030305D7D5D7D);
/*!40000 ALTER TABLE `saga_definitions` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `saga_history`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `saga_history` (
  `instance_id` varchar(255) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `recorded_at` datetime(6) NOT NULL,
  `what` varchar(255) NOT NULL,
  `step` varchar(255) NOT NULL,
  `note` longblob NOT NULL,
  `actor` varbinary(255) NOT NULL,
  PRIMARY KEY (`instance_id`,`seq`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `saga_history` WRITE;
/*!40000 ALTER TABLE `saga_history` DISABLE KEYS */;
INSERT INTO `saga_history` VALUES
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168',1,'2026-12-26 21:08:26.438427','started','',0x76657273696F6E2031,''),
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168',2,'2026-12-26 21:08:26.438427','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168',3,'2026-12-26 21:08:27.295367','reply','hotel',0x6F6B,''),
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168',4,'2026-12-26 21:08:27.295367','sent','card',0x636172642E636861726765,''),
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168',5,'2026-12-26 21:08:30.855880','timer','card',0x74696D656F7574,''),
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168',6,'2026-12-26 21:08:30.855880','state','',0x72756E6E696E67202D3E206E656564735F6465636973696F6E,''),
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168',7,'2026-12-26 21:08:30.855880','stuck','',0x7069766F745F756E6B6E6F776E,''),
('01a2b42e-fccf-708f-bb2a-abfac12c518b',1,'2026-12-26 21:08:27.983432','started','',0x76657273696F6E2031,''),
('01a2b42e-fccf-708f-bb2a-abfac12c518b',2,'2026-12-26 21:08:27.983432','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-009f-77a5-a629-b0deabc3dedc',1,'2026-12-26 21:08:28.963470','started','',0x76657273696F6E2031,''),
('01a2b42f-009f-77a5-a629-b0deabc3dedc',2,'2026-12-26 21:08:28.963470','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-009f-77a5-a629-b0deabc3dedc',3,'2026-12-26 21:08:30.087912','reply','hotel',0x6F6B,''),
('01a2b42f-009f-77a5-a629-b0deabc3dedc',4,'2026-12-26 21:08:30.087912','sent','card',0x636172642E636861726765,''),
('01a2b42f-009f-77a5-a629-b0deabc3dedc',5,'2026-12-26 21:08:30.864601','reply','card',0x6F6B,''),
('01a2b42f-009f-77a5-a629-b0deabc3dedc',6,'2026-12-26 21:08:30.864601','state','',0x72756E6E696E67202D3E2077616974696E67,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',1,'2026-12-26 21:08:31.587183','started','',0x76657273696F6E2031,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',2,'2026-12-26 21:08:31.587183','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',3,'2026-12-26 21:08:32.655295','reply','hotel',0x6F6B,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',4,'2026-12-26 21:08:32.655295','sent','card',0x636172642E636861726765,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',5,'2026-12-26 21:08:33.804855','reply','card',0x6F6B,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',6,'2026-12-26 21:08:33.804855','state','',0x72756E6E696E67202D3E2077616974696E67,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',7,'2026-12-26 21:08:34.451897','operator','journey',0x7369676E616C,0x6F7073),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',8,'2026-12-26 21:08:34.451897','state','',0x77616974696E67202D3E2072756E6E696E67,''),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66',9,'2026-12-26 21:08:35.007474','state','',0x72756E6E696E67202D3E20636F6D706C65746564,''),
('01a2b42f-187e-75f6-815e-da06fcf947fc',1,'2026-12-26 21:08:35.074615','started','',0x76657273696F6E2031,''),
('01a2b42f-187e-75f6-815e-da06fcf947fc',2,'2026-12-26 21:08:35.074615','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-187e-75f6-815e-da06fcf947fc',3,'2026-12-26 21:08:36.345742','reply','hotel',0x6F6B,''),
('01a2b42f-187e-75f6-815e-da06fcf947fc',4,'2026-12-26 21:08:36.345742','sent','card',0x636172642E636861726765,''),
('01a2b42f-187e-75f6-815e-da06fcf947fc',5,'2026-12-26 21:08:37.153762','reply','card',0x72656675736564,''),
('01a2b42f-187e-75f6-815e-da06fcf947fc',6,'2026-12-26 21:08:37.153762','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2b42f-187e-75f6-815e-da06fcf947fc',7,'2026-12-26 21:08:37.153762','sent','hotel',0x686F74656C2E63616E63656C,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',1,'2026-12-26 21:08:38.126807','started','',0x76657273696F6E2031,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',2,'2026-12-26 21:08:38.126807','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',3,'2026-12-26 21:08:38.932016','reply','hotel',0x6F6B,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',4,'2026-12-26 21:08:38.932016','sent','card',0x636172642E636861726765,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',5,'2026-12-26 21:08:39.400491','reply','card',0x72656675736564,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',6,'2026-12-26 21:08:39.400491','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',7,'2026-12-26 21:08:39.400491','sent','hotel',0x686F74656C2E63616E63656C,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',8,'2026-12-26 21:08:39.920720','reply','hotel',0x6F6B,''),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f',9,'2026-12-26 21:08:39.920720','state','',0x636F6D70656E736174696E67202D3E20636F6D70656E7361746564,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',1,'2026-12-26 21:08:40.368405','started','',0x76657273696F6E2031,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',2,'2026-12-26 21:08:40.368405','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',3,'2026-12-26 21:08:40.911941','reply','hotel',0x6F6B,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',4,'2026-12-26 21:08:40.911941','sent','card',0x636172642E636861726765,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',5,'2026-12-26 21:08:41.225330','reply','card',0x72656675736564,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',6,'2026-12-26 21:08:41.225330','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',7,'2026-12-26 21:08:41.225330','sent','hotel',0x686F74656C2E63616E63656C,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',8,'2026-12-26 21:08:41.496576','reply','hotel',0x72656675736564,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',9,'2026-12-26 21:08:41.496576','state','',0x636F6D70656E736174696E67202D3E20756E646F5F6661696C6564,''),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc',10,'2026-12-26 21:08:41.496576','stuck','',0x756E646F5F6661696C6564,''),
('01a2b42f-32a5-7333-8b44-7a4738bb0be6',1,'2026-12-26 21:08:41.765905','started','',0x76657273696F6E2031,''),
('01a2b42f-32a5-7333-8b44-7a4738bb0be6',2,'2026-12-26 21:08:41.765905','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-32a5-7333-8b44-7a4738bb0be6',3,'2026-12-26 21:08:42.019950','operator','',0x6162616E646F6E3A206475706C6963617465,0x6F7073),
('01a2b42f-32a5-7333-8b44-7a4738bb0be6',4,'2026-12-26 21:08:42.019950','state','',0x72756E6E696E67202D3E206162616E646F6E6564,''),
('01a2b42f-3437-767e-ae33-50315be9c448',1,'2026-12-26 21:08:42.167643','started','',0x76657273696F6E2031,''),
('01a2b42f-3437-767e-ae33-50315be9c448',2,'2026-12-26 21:08:42.167643','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-3437-767e-ae33-50315be9c448',3,'2026-12-26 21:08:42.420862','operator','',0x63616E63656C,0x6F7073),
('01a2b42f-3437-767e-ae33-50315be9c448',4,'2026-12-26 21:08:42.420862','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2b42f-3437-767e-ae33-50315be9c448',5,'2026-12-26 21:08:42.774132','reply','hotel',0x72656675736564,''),
('01a2b42f-3437-767e-ae33-50315be9c448',6,'2026-12-26 21:08:42.774132','state','',0x636F6D70656E736174696E67202D3E2063616E63656C6C6564,''),
('01a2b42f-4572-72f1-b724-dc939c9bc138',1,'2026-12-26 21:08:46.578529','started','',0x76657273696F6E2031,''),
('01a2b42f-4572-72f1-b724-dc939c9bc138',2,'2026-12-26 21:08:46.578529','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2b42f-4572-72f1-b724-dc939c9bc138',3,'2026-12-26 21:08:47.273689','state','',0x72756E6E696E67202D3E206E656564735F76657273696F6E,''),
('01a2b42f-4572-72f1-b724-dc939c9bc138',4,'2026-12-26 21:08:47.273689','stuck','',0x756E6B6E6F776E5F76657273696F6E,'');
/*!40000 ALTER TABLE `saga_history` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `saga_instances`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `saga_instances` (
  `id` varchar(255) NOT NULL,
  `saga` varchar(255) NOT NULL,
  `version` bigint(20) NOT NULL,
  `fingerprint` varchar(255) NOT NULL,
  `saga_key` varbinary(255) NOT NULL,
  `parent_id` varchar(255) DEFAULT NULL,
  `state` varchar(255) NOT NULL,
  `saga_data` longblob NOT NULL,
  `progress` longblob NOT NULL,
  `failure_code` varbinary(255) NOT NULL,
  `stuck_reason` varchar(255) NOT NULL,
  `row_version` bigint(20) NOT NULL,
  `started_at` datetime(6) NOT NULL,
  `updated_at` datetime(6) NOT NULL,
  `next_timer_at` datetime(6) DEFAULT NULL,
  `finished_at` datetime(6) DEFAULT NULL,
  PRIMARY KEY (`id`),
  KEY `saga_instances_started_idx` (`started_at`,`id`),
  KEY `saga_instances_finished_idx` (`finished_at`),
  CONSTRAINT `saga_state_is_known` CHECK (`state` in ('running','waiting','compensating','completed','compensated','undo_failed','needs_decision','needs_version','cancelled','abandoned')),
  CONSTRAINT `a_finished_saga_has_its_time` CHECK (`state` in ('completed','compensated','cancelled','abandoned') = (`finished_at` is not null)),
  CONSTRAINT `a_finished_saga_has_no_timer` CHECK (`finished_at` is null or `next_timer_at` is null)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `saga_instances` WRITE;
/*!40000 ALTER TABLE `saga_instances` DISABLE KEYS */;
INSERT INTO `saga_instances` VALUES
('01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168','trip',1,'1c20e6ef89c8c733',0x6E656564735F6465636973696F6E,NULL,'needs_decision',0x7B2274726970223A226E656564735F6465636973696F6E222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A32372E3239353336375A227D2C7B227374617465223A22756E64656369646564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A2274696D656F7574222C2273696E6365223A22323032362D31322D32365432313A30383A33302E3835353838305A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A322C22686973746F72795F73697A65223A372C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','pivot_unknown',3,'2026-12-26 21:08:26.438427','2026-12-26 21:08:30.855880',NULL,NULL),
('01a2b42e-fccf-708f-bb2a-abfac12c518b','trip',1,'1c20e6ef89c8c733',0x72756E6E696E67,NULL,'running',0x7B2274726970223A2272756E6E696E67227D,0x7B227374657073223A5B7B227374617465223A2273656E74222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A32372E3938333433325A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B7B226B696E64223A2274696D656F7574222C2273746570223A22686F74656C222C2267656E65726174696F6E223A312C226475655F6174223A22323032362D31322D32365432323A30383A32372E3938333433325A227D5D2C226C6173745F67656E65726174696F6E223A312C22686973746F72795F73697A65223A322C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',1,'2026-12-26 21:08:27.983432','2026-12-26 21:08:27.983432','2026-12-26 22:08:27.983432',NULL),
('01a2b42f-009f-77a5-a629-b0deabc3dedc','trip',1,'1c20e6ef89c8c733',0x77616974696E67,NULL,'waiting',0x7B2274726970223A2277616974696E67222C22686F74656C5F7265706C79223A7B7D2C22636172645F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33302E3038373931325A227D2C7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33302E3836343630315A227D2C7B227374617465223A2277616974696E67222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33302E3836343630315A227D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A322C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',3,'2026-12-26 21:08:28.963470','2026-12-26 21:08:30.864601',NULL,NULL),
('01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66','trip',1,'1c20e6ef89c8c733',0x636F6D706C65746564,NULL,'completed',0x7B2274726970223A22636F6D706C65746564222C22686F74656C5F7265706C79223A7B7D2C22636172645F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33322E3635353239355A227D2C7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33332E3830343835355A227D2C7B227374617465223A226F6B222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33342E3435313839375A227D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A392C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',5,'2026-12-26 21:08:31.587183','2026-12-26 21:08:35.007474',NULL,'2026-12-26 21:08:35.007474'),
('01a2b42f-187e-75f6-815e-da06fcf947fc','trip',1,'1c20e6ef89c8c733',0x636F6D70656E736174696E67,NULL,'compensating',0x7B2274726970223A22636F6D70656E736174696E67222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A22756E646F696E67222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33372E3135333736325A227D2C7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33372E3135333736325A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B7B226B696E64223A2274696D656F7574222C2273746570223A22686F74656C222C2267656E65726174696F6E223A332C226475655F6174223A22323032362D31322D32365432323A30383A33372E3135333736325A227D5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A372C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x72656675736564,'',3,'2026-12-26 21:08:35.074615','2026-12-26 21:08:37.153762','2026-12-26 22:08:37.153762',NULL),
('01a2b42f-246e-71ea-89a2-26eb0b1de57f','trip',1,'1c20e6ef89c8c733',0x636F6D70656E7361746564,NULL,'compensated',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A22756E646F6E65222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33392E3932303732305A227D2C7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A33392E3430303439315A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A392C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x72656675736564,'',4,'2026-12-26 21:08:38.126807','2026-12-26 21:08:39.920720',NULL,'2026-12-26 21:08:39.920720'),
('01a2b42f-2d30-75f5-b2d1-80575b6748bc','trip',1,'1c20e6ef89c8c733',0x756E646F5F6661696C6564,NULL,'undo_failed',0x7B2274726970223A22756E646F5F6661696C6564222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A22756E646F5F6661696C6564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A34312E3439363537365A227D2C7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A34312E3232353333305A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A31302C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x72656675736564,'undo_failed',4,'2026-12-26 21:08:40.368405','2026-12-26 21:08:41.496576',NULL,NULL),
('01a2b42f-32a5-7333-8b44-7a4738bb0be6','trip',1,'1c20e6ef89c8c733',0x6162616E646F6E6564,NULL,'abandoned',0x7B2274726970223A226162616E646F6E6564227D,0x7B227374657073223A5B7B227374617465223A2273656E74222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A34312E3736353930355A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A312C22686973746F72795F73697A65223A342C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',2,'2026-12-26 21:08:41.765905','2026-12-26 21:08:42.019950',NULL,'2026-12-26 21:08:42.019950'),
('01a2b42f-3437-767e-ae33-50315be9c448','trip',1,'1c20e6ef89c8c733',0x63616E63656C6C6564,NULL,'cancelled',0x7B2274726970223A2263616E63656C6C6564227D,0x7B227374657073223A5B7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A34322E3737343133325A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A322C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A747275652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x63616E63656C6C6564,'',4,'2026-12-26 21:08:42.167643','2026-12-26 21:08:42.774132',NULL,'2026-12-26 21:08:42.774132'),
('01a2b42f-4572-72f1-b724-dc939c9bc138','trip',1,'1c20e6ef89c8c733',0x6E656564735F76657273696F6E,NULL,'needs_version',0x7B2274726970223A226E656564735F76657273696F6E227D,0x7B227374657073223A5B7B227374617465223A2273656E74222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32365432313A30383A34362E3537383532395A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B7B226B696E64223A2274696D656F7574222C2273746570223A22686F74656C222C2267656E65726174696F6E223A312C226475655F6174223A22323032362D31322D32365432323A30383A34362E3537383532395A227D2C7B226B696E64223A22726573756D65222C2273746570223A22222C2267656E65726174696F6E223A322C226475655F6174223A22323032362D31322D32365432313A30393A31372E3237333638395A227D5D2C226C6173745F67656E65726174696F6E223A322C22686973746F72795F73697A65223A342C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22756E6B6E6F776E5F76657273696F6E222C2268656C64223A5B7B226B696E64223A227265706C79222C227375626A656374223A2233353135303338342D633263362D383838332D613866382D613261633861323038346639222C22636F6E74656E74223A7B22616E73776572223A226F6B222C22636F6465223A22222C227061796C6F6164223A227B7D227D7D5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','unknown_version',2,'2026-12-26 21:08:46.578529','2026-12-26 21:08:47.273689','2026-12-26 21:09:17.273689',NULL);
/*!40000 ALTER TABLE `saga_instances` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `saga_keys`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `saga_keys` (
  `saga` varchar(255) NOT NULL,
  `saga_key` varbinary(255) NOT NULL,
  `instance_id` varchar(255) NOT NULL,
  PRIMARY KEY (`saga`,`saga_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `saga_keys` WRITE;
/*!40000 ALTER TABLE `saga_keys` DISABLE KEYS */;
INSERT INTO `saga_keys` VALUES
('trip',0x6162616E646F6E6564,'01a2b42f-32a5-7333-8b44-7a4738bb0be6'),
('trip',0x63616E63656C6C6564,'01a2b42f-3437-767e-ae33-50315be9c448'),
('trip',0x636F6D70656E7361746564,'01a2b42f-246e-71ea-89a2-26eb0b1de57f'),
('trip',0x636F6D70656E736174696E67,'01a2b42f-187e-75f6-815e-da06fcf947fc'),
('trip',0x636F6D706C65746564,'01a2b42f-0ae3-7412-8cb3-35d8e0fd5c66'),
('trip',0x6E656564735F6465636973696F6E,'01a2b42e-f6c6-71eb-9bd2-10a0dcdd7168'),
('trip',0x6E656564735F76657273696F6E,'01a2b42f-4572-72f1-b724-dc939c9bc138'),
('trip',0x72756E6E696E67,'01a2b42e-fccf-708f-bb2a-abfac12c518b'),
('trip',0x756E646F5F6661696C6564,'01a2b42f-2d30-75f5-b2d1-80575b6748bc'),
('trip',0x77616974696E67,'01a2b42f-009f-77a5-a629-b0deabc3dedc');
/*!40000 ALTER TABLE `saga_keys` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `saga_locks`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `saga_locks` (
  `resource` varbinary(255) NOT NULL,
  `instance_id` varchar(255) NOT NULL,
  `since` datetime(6) NOT NULL,
  PRIMARY KEY (`resource`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `saga_locks` WRITE;
/*!40000 ALTER TABLE `saga_locks` DISABLE KEYS */;
/*!40000 ALTER TABLE `saga_locks` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `triggered`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `triggered` (
  `id` bigint(20) NOT NULL,
  `event_type` text DEFAULT NULL,
  `payload` text DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `triggered` WRITE;
/*!40000 ALTER TABLE `triggered` DISABLE KEYS */;
INSERT INTO `triggered` VALUES
(3,'search.changed','\"triggered 3\"'),
(4,'search.changed','\"triggered 4\"');
/*!40000 ALTER TABLE `triggered` ENABLE KEYS */;
UNLOCK TABLES;
/*!50003 SET @saved_cs_client      = @@character_set_client */ ;
/*!50003 SET @saved_cs_results     = @@character_set_results */ ;
/*!50003 SET @saved_col_connection = @@collation_connection */ ;
/*!50003 SET character_set_client  = utf8mb4 */ ;
/*!50003 SET character_set_results = utf8mb4 */ ;
/*!50003 SET collation_connection  = utf8mb4_general_ci */ ;
/*!50003 SET @saved_sql_mode       = @@sql_mode */ ;
/*!50003 SET sql_mode              = 'STRICT_ALL_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION' */ ;
DELIMITER ;;
/*!50003 CREATE*/ /*!50017 DEFINER=`tester`@`127.0.0.1`*/ /*!50003 TRIGGER postrider_forward_7c1bdcf7 AFTER INSERT ON `triggered` FOR EACH ROW
INSERT INTO outbox_events
  (id, aggregate_type, aggregate_id, type, payload, content_type, headers, available_at)
SELECT
  CASE WHEN lower(replace(CAST(NEW.`id` AS CHAR CHARACTER SET utf8mb4), '-', '')) REGEXP '^[0-9a-f]{32}$' THEN insert(insert(insert(insert(lower(replace(CAST(NEW.`id` AS CHAR CHARACTER SET utf8mb4), '-', '')), 21, 0, '-'), 17, 0, '-'), 13, 0, '-'), 9, 0, '-') ELSE concat(uuid()) END,
  CASE WHEN nullif(CAST(NULL AS CHAR CHARACTER SET utf8mb4), '') IS NOT NULL THEN coalesce(nullif(CAST(NULL AS CHAR CHARACTER SET utf8mb4), ''), 'triggered') END,
  nullif(CAST(NULL AS CHAR CHARACTER SET utf8mb4), ''),
  CAST(NEW.`event_type` AS CHAR CHARACTER SET utf8mb4),
  CAST(NEW.`payload` AS CHAR CHARACTER SET utf8mb4),
  coalesce(nullif(CAST(NULL AS CHAR CHARACTER SET utf8mb4), ''), 'application/json'),
  nullif(nullif(CAST(NULL AS CHAR CHARACTER SET utf8mb4), ''), 'null'),
  NULL 
*/;;
DELIMITER ;
/*!50003 SET sql_mode              = @saved_sql_mode */ ;
/*!50003 SET character_set_client  = @saved_cs_client */ ;
/*!50003 SET character_set_results = @saved_cs_results */ ;
/*!50003 SET collation_connection  = @saved_col_connection */ ;
/*!50001 DROP VIEW IF EXISTS `outbox`*/;
/*!50001 SET @saved_cs_client          = @@character_set_client */;
/*!50001 SET @saved_cs_results         = @@character_set_results */;
/*!50001 SET @saved_col_connection     = @@collation_connection */;
/*!50001 SET character_set_client      = utf8mb4 */;
/*!50001 SET character_set_results     = utf8mb4 */;
/*!50001 SET collation_connection      = utf8mb4_general_ci */;
/*!50001 CREATE ALGORITHM=UNDEFINED */
/*!50013 DEFINER=`tester`@`127.0.0.1` SQL SECURITY DEFINER */
/*!50001 VIEW `outbox` AS select `outbox_events`.`seq` AS `id`,`outbox_events`.`type` AS `event_type`,`outbox_events`.`payload` AS `payload`,`outbox_events`.`created_at` AS `created_at`,`outbox_events`.`routed_at` AS `sent_at` from `outbox_events` */;
/*!50001 SET character_set_client      = @saved_cs_client */;
/*!50001 SET character_set_results     = @saved_cs_results */;
/*!50001 SET collation_connection      = @saved_col_connection */;
/*!40103 SET TIME_ZONE=@OLD_TIME_ZONE */;

/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
/*!40014 SET FOREIGN_KEY_CHECKS=@OLD_FOREIGN_KEY_CHECKS */;
/*!40014 SET UNIQUE_CHECKS=@OLD_UNIQUE_CHECKS */;
/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;
/*!40101 SET CHARACTER_SET_RESULTS=@OLD_CHARACTER_SET_RESULTS */;
/*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION */;
/*!40111 SET SQL_NOTES=@OLD_SQL_NOTES */;

