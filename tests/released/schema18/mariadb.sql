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
DROP TABLE IF EXISTS `effects`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `effects` (
  `effect` text DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `effects` WRITE;
/*!40000 ALTER TABLE `effects` DISABLE KEYS */;
INSERT INTO `effects` VALUES
('shipped taken'),
('undoing taken'),
('parent_to_refuse taken'),
('parent taken'),
('booking taken'),
('to_approve taken'),
('signalled taken'),
('undone taken'),
('to_refuse taken'),
('shipped shipped'),
('part taken'),
('undone untaken'),
('early taken'),
('late taken'),
('part shipped'),
('early shipped'),
('asleep taken');
/*!40000 ALTER TABLE `effects` ENABLE KEYS */;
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
) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `inbox_messages` WRITE;
/*!40000 ALTER TABLE `inbox_messages` DISABLE KEYS */;
INSERT INTO `inbox_messages` VALUES
(2,0x63726D,0x64656661756C741F776562686F6F6B,0x7365636F6E64,0xD7AFD90D6C4F72EB6798D48A40442F9715123F3BAB96C4856CFB125E416FC889,0x637573746F6D65722F31,-1,0,0x637573746F6D65722E6368616E676564,'',0x31323A636F6E74656E742D7479706531363A6170706C69636174696F6E2F6A736F6E32323A706F737472696465722D6167677265676174652D6964313A3132343A706F737472696465722D6167677265676174652D74797065383A637573746F6D657231323A706F737472696465722D6964363A7365636F6E6431343A706F737472696465722D7479706531363A637573746F6D65722E6368616E67656431303A776562686F6F6B2D6964363A7365636F6E6431373A776562686F6F6B2D74696D657374616D7031303A313739383532333832317C303A303A353A746F706963313A2F383A706F736974696F6E363A7365636F6E64363A64657461696C35323A54686520636F6D6D616E6420656E6465642077697468203120616E642077726F74652030206279746573206F66206F757470757431313A64657461696C5F636F6465363A657869745F3131353A70726F70657274793A62726F6B6572373A776562686F6F6B,0x227365636F6E6422,0x6661696C6564,1,0x657869745F31,'2026-12-29 05:57:02.338143','2026-12-29 05:57:01.589318'),
(3,0x63726D,0x64656661756C741F776562686F6F6B,0x7468697264,0x6BB49461DC5A2EE5CCF7E1B152B7446FCFF6BE376733A39D9BB7D8B35EE93049,0x637573746F6D65722F31,-1,0,0x637573746F6D65722E6368616E676564,'',0x31323A636F6E74656E742D7479706531363A6170706C69636174696F6E2F6A736F6E32323A706F737472696465722D6167677265676174652D6964313A3132343A706F737472696465722D6167677265676174652D74797065383A637573746F6D657231323A706F737472696465722D6964353A746869726431343A706F737472696465722D7479706531363A637573746F6D65722E6368616E67656431303A776562686F6F6B2D6964353A746869726431373A776562686F6F6B2D74696D657374616D7031303A313739383532333832317C303A303A353A746F706963313A2F383A706F736974696F6E353A746869726431313A64657461696C5F636F6465363A626568696E6431353A70726F70657274793A62726F6B6572373A776562686F6F6B,0x22746869726422,0x70656E64696E67,0,0x626568696E64,'2126-12-05 05:57:01.855590','2026-12-29 05:57:01.855590'),
(4,0x62696C6C696E67,0x73686F70,0x4231,0x91E3576F707909AC09EE04546D97F88BA7ED99F58785A847EAB502499F56C570,0x6F726465722F42,1,0,0x6F726465722E6368616E676564,'',0x32323A706F737472696465722D6167677265676174652D6964313A4232343A706F737472696465722D6167677265676174652D74797065353A6F7264657232373A706F737472696465722D6167677265676174652D76657273696F6E313A3131323A706F737472696465722D6964323A423131343A706F737472696465722D7479706531333A6F726465722E6368616E6765647C303A303A363A64657461696C373A4164642069742E31313A64657461696C5F636F6465393A6E6F745F666F756E6432303A70726F70657274793A64656C69766572795F696433363A30316132633036322D353137612D373738312D393661302D616636646338346138326464,0x4231,0x6661696C6564,1,0x6E6F745F666F756E64,'2026-12-29 05:59:58.738909','2026-12-29 05:59:58.738909'),
(5,0x62696C6C696E67,0x73686F70,0x4232,0xC21C5049A1A06F802F97F0BB1550E2F860ADA6081C187A2CC0DE6EA327CB991D,0x6F726465722F42,2,0,0x6F726465722E6368616E676564,'',0x32323A706F737472696465722D6167677265676174652D6964313A4232343A706F737472696465722D6167677265676174652D74797065353A6F7264657232373A706F737472696465722D6167677265676174652D76657273696F6E313A3231323A706F737472696465722D6964323A423231343A706F737472696465722D7479706531333A6F726465722E6368616E6765647C303A303A31313A64657461696C5F636F6465363A626568696E6432303A70726F70657274793A64656C69766572795F696433363A30316132633036322D353137612D373738322D616134332D393437623036376365383439,0x4232,0x70656E64696E67,0,0x626568696E64,'2126-12-05 05:59:58.753759','2026-12-29 05:59:58.753759'),
(6,0x62696C6C696E67,0x73686F70,0x4331,0xD8A79A5AC112D09CC541FE02A6B3EB561EBAF34B9D3EE736D662145E25BAEF37,0x6F726465722F43,1,0,0x6F726465722E6368616E676564,'',0x32323A706F737472696465722D6167677265676174652D6964313A4332343A706F737472696465722D6167677265676174652D74797065353A6F7264657232373A706F737472696465722D6167677265676174652D76657273696F6E313A3131323A706F737472696465722D6964323A433131343A706F737472696465722D7479706531333A6F726465722E6368616E6765647C303A303A363A64657461696C353A576169742E31313A64657461696C5F636F646531313A756E617661696C61626C6532303A70726F70657274793A64656C69766572795F696433363A30316132633036322D353137612D373738332D396663302D313131316239303762396565,0x4331,0x70656E64696E67,1,0x756E617661696C61626C65,'2026-12-29 06:59:58.779142','2026-12-29 05:59:58.779142');
/*!40000 ALTER TABLE `inbox_messages` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `inbox_parts`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `inbox_parts` (
  `inbox_id` bigint(20) NOT NULL,
  `number` int(11) NOT NULL,
  `field` varbinary(16) NOT NULL,
  `bytes` mediumblob NOT NULL,
  PRIMARY KEY (`inbox_id`,`number`),
  CONSTRAINT `inbox_parts_inbox_id_fkey` FOREIGN KEY (`inbox_id`) REFERENCES `inbox_messages` (`id`) ON DELETE CASCADE
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `inbox_parts` WRITE;
/*!40000 ALTER TABLE `inbox_parts` DISABLE KEYS */;
/*!40000 ALTER TABLE `inbox_parts` ENABLE KEYS */;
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
('billing','shop','A1',0x0828D0C1DA8C8E2673985821519AA5FD15FFB6848322F06D81D0C43C43D5B735,'2026-12-29 05:59:58.586594'),
('billing','shop','A2',0xC262AE00F1ACC831AA387942C51B7EF1ECC623681D8E1861EAF14C38AE57B084,'2026-12-29 05:59:58.635920'),
('billing','shop','A3',0xDFF2013242DBDEB8B3D061470FF8F144525367765E9F09EEE569AE02651104D3,'2026-12-29 05:59:58.690387'),
('crm','default','first',0xFA48E4B822FFBFFFE377CF873B82BD9C017E678CCB14802ADD303DDCAF5BE96F,'2026-12-29 05:57:01.932320'),
('postrider.sagas','trip','01a2c05f-a6f7-756f-8ac3-274809366a0c',0x4011572E4988F0F58B4EE4946BFED7260136BCAC1CFB370252F9920C1B7CE490,'2026-12-29 05:57:05.526358'),
('postrider.sagas','trip','01a2c05f-cf97-7529-a7c0-801c55d64e30',0x66AB63CC28936559135E5537BE14D4741BF61C19EBF262CDE0A65D2E7B3EB7C9,'2026-12-29 05:57:16.107730'),
('postrider.sagas','trip','01a2c05f-e649-7193-b036-9c6fb18b2a52',0xF2814C478F0F00BFF8113D24BA377EFA5C955C5615C73D079DC503584A00DCFF,'2026-12-29 05:57:21.811839'),
('postrider.sagas','trip','01a2c060-2775-7544-9529-7b6836992554',0xC63A26E7AC57D213C97133BF5961690A3D71EDD6FD557D2C20892153A14AD0C1,'2026-12-29 05:57:39.005318'),
('postrider.sagas','trip','01a2c060-6aee-75be-b303-a43c6bbc4c4b',0x4289ED749CE4DCF0FB9E67CD71CDDBABD6E48E572F95C574114125C8FE3A91C6,'2026-12-29 05:57:56.075691'),
('postrider.sagas','trip','01a2c060-a46e-76fd-a0d7-c8e9fe7bb25b',0x7C1F699BAD4D5D2E801B32D9115A70D91B2844330C7FCF23D35D0F1F0E64954C,'2026-12-29 05:58:10.206147'),
('postrider.sagas','trip','01a2c060-f28c-7142-8e9c-d83bdd5e6d37',0xBA4917E30C6A0A39195927E47D1016515395391252A211E0AC082E54B071F6CC,'2026-12-29 05:58:30.329292'),
('postrider.sagas','trip','01a2c061-4151-77f3-ab1c-0332280fc7b4',0x989EB8861777E054BDD6A7A7BE00EB5543B4584DD8F94E54E80C6604A308BFB4,'2026-12-29 05:58:50.814459'),
('postrider.sagas','trip','01a2c061-5e62-7339-be76-c16022b5d768',0x91DC4D4C1E8E00A7A2509DD3037A5F5AB094E2DE7FB47775B548528F0AEA4E52,'2026-12-29 05:58:57.862695'),
('postrider.sagas','trip','01a2c061-a41d-73d8-b55f-4441a488bd61',0x28E838A29BCC956B372B39B4890F011B8DA3CF89395BBC70E043C51444A2849E,'2026-12-29 05:59:15.449465');
/*!40000 ALTER TABLE `inbox_receipts` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `inbox_receivers`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `inbox_receivers` (
  `id` varchar(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `consumer` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `queue` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `process` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `state` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `since` datetime(6) NOT NULL,
  `undelivered` bigint(20) DEFAULT NULL,
  `processed` bigint(20) NOT NULL,
  `duplicates` bigint(20) NOT NULL,
  `failed` bigint(20) NOT NULL,
  `mean_duration_ms` bigint(20) DEFAULT NULL,
  `reported_at` datetime(6) NOT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `inbox_receivers` WRITE;
/*!40000 ALTER TABLE `inbox_receivers` DISABLE KEYS */;
/*!40000 ALTER TABLE `inbox_receivers` ENABLE KEYS */;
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
('01a2c05d-c147-714a-868b-14159638ef47',5,'01a2c05d-b8b2-73f8-bc36-157b4486a18b','',6057,NULL,'held',0,'[]',0,'halt',NULL,'2026-12-29 05:54:59.619459',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c147-7151-a63e-974e6334b297',2,'01900000-0000-7000-8000-000000000001','paused',10373,'order/1','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 05:54:59.745284',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c147-7152-9b09-05a451d059c8',3,'01900000-0000-7000-8000-000000000002','paused',5749,'order/2','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 05:54:59.745284',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c147-7153-9518-409cc3d06d04',4,'01900000-0000-7000-8000-000000000003','paused',11345,'order/3','pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 05:54:59.745284',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c1a4-7265-9dfe-3a0da2cd5639',2,'01900000-0000-7000-8000-000000000001','recorded',10373,'order/1','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c05d-c147-714e-85ca-231569c40bca','2026-12-29 05:54:59.745284',NULL,NULL,'2026-12-29 05:54:59.745284','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c1a4-7266-8861-5e2fa7dd55b3',3,'01900000-0000-7000-8000-000000000002','recorded',5749,'order/2','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c05d-c147-714f-b0ed-cf71e2f95799','2026-12-29 05:54:59.745284',NULL,NULL,'2026-12-29 05:54:59.745284','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c1a4-7267-8f17-19bfe396ca7f',4,'01900000-0000-7000-8000-000000000003','recorded',11345,'order/3','completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c05d-c147-7150-83f7-12f004d22058','2026-12-29 05:54:59.745284',NULL,NULL,'2026-12-29 05:54:59.745284','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c1b3-761d-ba7b-69f02c37bf63',2,'01900000-0000-7000-8000-000000000001','orders',10373,'order/1','discarded',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c05d-c147-714b-8003-e8de2581c250','2026-12-29 05:54:59.745284',NULL,NULL,'2026-12-29 05:55:01.101328','http_400','127.0.0.1:37859 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c1b3-761e-9be5-91e6c62216e2',3,'01900000-0000-7000-8000-000000000002','orders',5749,'order/2','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c05d-c147-714c-9df3-daaf400d0375','2026-12-29 05:54:59.745284',NULL,NULL,'2026-12-29 05:54:59.745284','http_400','127.0.0.1:37859 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-c1da-71e6-a11c-ff144ebdb4e0',4,'01900000-0000-7000-8000-000000000003','orders',11345,'order/3','failed',1,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c05d-c147-714d-b3db-51b2632c9ad8','2026-12-29 05:54:59.745284',NULL,NULL,'2026-12-29 05:54:59.745284','http_400','127.0.0.1:37859 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05d-cb61-714d-b252-96dd2f26e350',6,'01a2c05d-cb61-714e-aac4-a813a4c7448c','@enqueue',1842,NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05d-d4b1-72e1-8362-20070d738cad','2026-12-29 05:55:02.113412','2026-12-29 05:55:04.361397',NULL,'2026-12-29 05:55:04.809133','','',0,1,1,'job','ship','done','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c05d-d277-723d-b7fd-95c5adbe9c14',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05d-dcd6-704d-a706-70092ef99e1c',7,'01a2c05d-dcd6-704e-89b3-ec6c466cec98','@enqueue',2083,NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05d-ebad-723e-8dd9-7f48cedb9818','2026-12-29 05:55:06.565053','2026-12-29 05:55:10.190246',NULL,'2026-12-29 05:55:19.797978','worker_died','',0,1,1,'job','ship','crashed','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2c05d-e9ad-72e1-9161-85446802548f',NULL,NULL,NULL,NULL,'worker_died',NULL),
('01a2c05d-f871-705c-bb5d-80bcc88950ff',8,'01a2c05d-f871-705d-9aec-759e0e094879','@enqueue',3402,NULL,'discarded',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05e-118d-73fc-a6ee-1ef39a4a6fd0','2026-12-29 05:55:13.614767','2026-12-29 05:55:19.961329',NULL,'2026-12-29 05:55:24.737294','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','ship','failing','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c05e-0fd6-725b-b13d-43ebe51fd058',NULL,NULL,NULL,NULL,'fail:exit_1',NULL),
('01a2c05e-025c-74b3-85d5-084e82250b15',9,'01a2c05e-025c-74b4-970c-36cb9c81d320','@enqueue',9326,NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05e-11c2-733c-9588-cb31fdcefaf7','2026-12-29 05:55:16.187790','2026-12-29 05:55:19.961329',NULL,'2026-12-29 05:55:20.864765','exit_1','The command ended with 1 and wrote 0 bytes of output',0,1,1,'job','ship','failing','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c05e-0fd6-725b-b13d-43ebe51fd058',NULL,NULL,NULL,NULL,'fail:exit_1',NULL),
('01a2c05e-2dd3-748f-8644-3988590630e4',10,'01a2c05e-2dd3-7490-b461-5d5b2d4d09a0','@enqueue',4814,NULL,'cancelled',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-29 05:55:27.280029',NULL,NULL,'2026-12-29 05:55:29.369460','cancelled','',0,1,1,'job','ship','cancelled','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,'2026-12-29 05:55:29.369460',NULL,NULL,NULL,NULL,NULL),
('01a2c05e-3e9f-76cc-a1a6-fa22fe24c21f',11,'01a2c05e-3e9f-76cd-addb-8eb1a565091d','@enqueue',12152,NULL,'pending',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-29 05:55:31.594614',NULL,NULL,NULL,'','',0,1,1,'job','ship','waiting','database',-5,'customer-1','customer-1',1,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05e-755a-7c91-8541-66e825f1b3a3',12,'01a2c05e-755a-7c91-8541-66e825f1b3a3','@enqueue',11735,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-c8d7-76cd-ae84-8d85777a086e','2026-12-29 05:55:45.692789','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:19.457613','','',0,1,1,'job','saga.order','shop','database',0,'985c8762-2d8b-8d01-a689-4c278a5f2ee9',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-75fd-77f5-8bfc-eba647218217',13,'01a2c05e-75fd-77f5-8bfc-eba647218217','@enqueue',9306,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-c9ba-7363-92a8-476617eb0554','2026-12-29 05:55:45.838791','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:21.450824','','',0,1,1,'job','saga.order','shop','database',0,'5ee93cf9-35f5-80be-8c3d-897d8786bc14',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-7666-791b-b0ae-da37f249dd1b',14,'01a2c05e-7666-791b-b0ae-da37f249dd1b','@enqueue',15781,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-ca51-70f7-8ee7-916e43b7e655','2026-12-29 05:55:45.955650','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:18.895355','','',0,1,1,'job','saga.order','shop','database',0,'c9b16260-9736-8a7a-a86b-85a9c1de42de',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-76dc-7e8f-a7a7-9191f3cdcba8',15,'01a2c05e-76dc-7e8f-a7a7-9191f3cdcba8','@enqueue',13222,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-cb6f-749f-9888-bdd97fcea90f','2026-12-29 05:55:46.061264','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:18.895355','','',0,1,1,'job','saga.order','shop','database',0,'1ef10ca5-67a9-8e23-8a52-2a3174b6660b',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-772e-724d-b65e-a8aaa49a5b8d',16,'01a2c05e-772e-724d-b65e-a8aaa49a5b8d','@enqueue',6621,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-cbe5-75c1-aa21-f57a5d882f7c','2026-12-29 05:55:46.121339','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:18.552897','','',0,1,1,'job','saga.order','shop','database',0,'c8026c08-bd32-8f70-a841-55ac6f576554',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-7782-716c-ae65-ab7ca743d0e1',17,'01a2c05e-7782-716c-ae65-ab7ca743d0e1','@enqueue',5858,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-ccdd-7150-8866-c92859704e20','2026-12-29 05:55:46.216007','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:18.895355','','',0,1,1,'job','saga.order','shop','database',0,'7bc0fbd9-98b7-8311-aa60-29e1f76720ce',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-77c6-7e0f-80a7-d468f3b6388c',18,'01a2c05e-77c6-7e0f-80a7-d468f3b6388c','@enqueue',14174,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-cddd-7421-b5d8-06850bfa0f2c','2026-12-29 05:55:46.277793','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:18.552897','','',0,1,1,'job','saga.order','shop','database',0,'c0c728de-fdea-86f2-b2ba-8a40e4d7b242',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-7809-7c65-a793-48a8c5dd2130',19,'01a2c05e-7809-7c65-a793-48a8c5dd2130','@enqueue',47,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-ced7-71b7-8104-a38dc345f4e2','2026-12-29 05:55:46.349408','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:19.457613','','',0,1,1,'job','saga.order','shop','database',0,'16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-7850-7a7b-bebc-8a3dc6031710',20,'01a2c05e-7850-7a7b-bebc-8a3dc6031710','@enqueue',14195,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-cf9e-75a1-b6c8-3201c9a05110','2026-12-29 05:55:46.417429','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:18.895355','','',0,1,1,'job','saga.order','shop','database',0,'6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-8241-766b-bbb5-2d882108c276',21,'01a2c05e-8241-766c-873e-e418e5a6ab6b','@enqueue',12567,NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05e-cffb-73f2-b3ce-0859b6748bda','2026-12-29 05:55:48.927372','2026-12-29 05:56:06.850389',NULL,'2026-12-29 05:56:10.402964','','',0,1,1,'job','add','shop','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-8b69-70da-83f6-6721ee6834eb',22,'01a2c05e-8b69-70db-98b0-b82ead423f65','@enqueue',15890,NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05e-d745-7125-bdca-60af040015b3','2026-12-29 05:55:51.222622','2026-12-29 05:56:10.558767',NULL,'2026-12-29 05:56:10.955057','broken','',0,1,NULL,'job','add','shop','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'fail:broken',NULL),
('01a2c05e-9393-738e-8f57-e4779b0ed0c7',23,'01a2c05e-9393-738f-ac5a-186f24fdd5ca','@enqueue',390,NULL,'failed',1,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05e-d8c2-7265-857f-8d4ff3599392','2026-12-29 05:55:53.363758','2026-12-29 05:56:11.009792',NULL,'2026-12-29 05:56:11.385469','broken','',0,1,NULL,'job','add','shop','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'fail:broken',NULL),
('01a2c05e-f25b-7e80-831c-d9bd88ef5674',24,'01a2c05e-f25b-7e80-831c-d9bd88ef5674','@enqueue',4246,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-f7fd-764b-a108-c57219cb9085','2026-12-29 05:56:18.005337','2026-12-29 05:56:18.601345',NULL,'2026-12-29 05:56:23.935648','','',0,1,1,'job','saga.order','shop','database',0,'e3576e86-a4d1-8990-af02-92b253b182db',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-f29f-7cc2-b801-37945fa632d8',25,'01a2c05e-f29f-7cc2-b801-37945fa632d8','@enqueue',5338,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-fb28-75df-b10c-07d55ec320a8','2026-12-29 05:56:18.034520','2026-12-29 05:56:19.553789',NULL,'2026-12-29 05:56:24.287287','','',0,1,1,'job','saga.order','shop','database',0,'962f2d28-4464-823d-aa02-cd20c5e813b3',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05e-f4c5-7fd2-a074-1d9b89ca30de',28,'01a2c05e-f4c5-7fd2-a074-1d9b89ca30de','@enqueue',7617,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05e-fc8a-7216-8cbf-d1a8628ea9d0','2026-12-29 05:56:18.659772','2026-12-29 05:56:19.553789',NULL,'2026-12-29 05:56:24.166072','','',0,1,1,'job','saga.order','shop','database',0,'90eb7403-4c26-8b56-a99c-27329e9d49ad',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05f-08c2-78f4-bc26-0725dfbef024',29,'01a2c05f-08c2-78f4-bc26-0725dfbef024','@enqueue',6804,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05f-0c21-77f7-8941-44258e13f00b','2026-12-29 05:56:23.678074','2026-12-29 05:56:23.835634',NULL,'2026-12-29 05:56:25.254906','','',0,1,1,'job','saga.order','shop','database',0,'6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05f-2348-76a9-8b57-68b5fb1f5f56',30,'01a2c05f-2348-76a9-8b57-68b5fb1f5f56','@enqueue',4046,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05f-5c0e-7210-8601-fadc9db217c7','2026-12-29 05:56:30.169516','2026-12-29 05:56:44.598163',NULL,'2026-12-29 05:56:47.405360','','',0,1,1,'job','saga.order','shop','database',0,'c0c728de-fdea-86f2-b2ba-8a40e4d7b242',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05f-5b54-87a7-9f28-bb0e0cf3ae7c',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05f-361e-7b2a-a573-b70cd93effbe',31,'01a2c05f-361e-7b2a-a573-b70cd93effbe','@enqueue',4101,NULL,'completed',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip','01a2c05f-5c4a-77a5-bcd4-b0fb8f543ac2','2026-12-29 05:56:35.025355','2026-12-29 05:56:44.598163',NULL,'2026-12-29 05:56:47.909553','','',0,1,1,'job','saga.order','shop','database',0,'ade3fb92-8fde-84e6-9f65-38ea736cf818',NULL,1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,'01a2c05f-5b54-87a7-9f28-bb0e0cf3ae7c',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05f-3e20-75b0-a60c-36ec9069d200',22,'01a2c05e-8b69-70db-98b0-b82ead423f65','@enqueue',15890,NULL,'completed',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c05f-5c84-779a-aaae-d6ba631b64fb','2026-12-29 05:56:36.985303','2026-12-29 05:56:44.598163',NULL,'2026-12-29 05:56:45.049197','','',0,2,1,'job','add','shop','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,'01a2c05f-5b54-87a7-9f28-bb0e0cf3ae7c',NULL,NULL,NULL,NULL,'done',NULL),
('01a2c05f-67fe-72d8-9d62-9ff4b01b132d',33,'01a2c05f-67fe-72d8-9d62-9ff4b01b132d','@enqueue',13013,NULL,'pending',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip',NULL,'2026-12-29 05:58:47.832066',NULL,NULL,NULL,'','',0,1,1,'job','saga.order','shop','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'retry',64,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05f-80e7-7e8d-8c23-29b1b841315f',34,'01a2c05f-80e7-7e8d-8c23-29b1b841315f','@enqueue',9431,NULL,'pending',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip',NULL,'2026-12-29 05:56:54.156190',NULL,NULL,NULL,'','',0,1,1,'job','saga.order','shop','database',0,'c8026c08-bd32-8f70-a841-55ac6f576554','c8026c08-bd32-8f70-a841-55ac6f576554',1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05f-95f6-76ed-9e57-fa1158f35cf5',35,'01a2c05f-95f6-76ed-9e57-fa1158f35cf5','@enqueue',10424,NULL,'pending',0,'[1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,1000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000,30000]',600000,'skip',NULL,'2026-12-29 05:56:59.546377',NULL,NULL,NULL,'','',0,1,1,'job','saga.order','shop','database',0,'c3ebaaee-b1c3-823f-9e71-f714eb194cfb','c3ebaaee-b1c3-823f-9e71-f714eb194cfb',1,NULL,NULL,NULL,'retry',64,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05f-b5c4-70b9-b2c0-5e1cb3f6fc26',38,'01a2c05f-adfe-76bc-8388-f5476eae1c3a','sagas',562,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:57:05.718226',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05f-cccd-7532-abe7-c4bbadf0376c',41,'01a2c05f-c5a6-76bc-9f44-c523f42dbe43','sagas',16288,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c05f-d648-70b3-ba34-cbe94e82bd6f','2026-12-29 05:57:14.774901',NULL,NULL,'2026-12-29 05:57:16.174287','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05f-df05-76df-9851-3925180dee9b',45,'01a2c05f-d746-708e-bb97-ade29c6c64f0','sagas',9567,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:57:16.248511',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c05f-f42d-7421-a857-a2c9db3f22a7',49,'01a2c05f-ed45-7259-8659-6d7775d216ed','sagas',9049,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:57:21.939999',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-0e33-70f7-ad5e-7da52c5eef9d',52,'01a2c060-0585-7208-898c-15eaa31ccc2a','sagas',1472,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c060-19d0-7441-8c30-45d82de26a2b','2026-12-29 05:57:31.128322',NULL,NULL,'2026-12-29 05:57:33.457568','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-3929-765f-885f-a5c38cda3c46',57,'01a2c060-3079-73c0-aae1-316b027cf54a','sagas',94,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:57:39.110395',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-4dbf-779e-bd1d-e9fa4d455134',60,'01a2c060-4737-7159-b968-765d4cc104e4','sagas',12331,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c060-5a47-73d3-b8b5-46e9db07eed5','2026-12-29 05:57:47.971935',NULL,NULL,'2026-12-29 05:57:49.909435','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-79f9-72ad-903d-361b48efc226',67,'01a2c060-7326-7404-ae7a-a5fe70cb2f45','sagas',3364,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:57:56.180457',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-8df2-71d9-bcf5-6f2d5ca5d8f4',70,'01a2c060-876d-76cf-88f0-59d0e488ef62','sagas',4342,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c060-97dd-71b4-a810-f1c2b06c95d9','2026-12-29 05:58:04.432287',NULL,NULL,'2026-12-29 05:58:05.698723','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-9f55-7735-82fa-7f5433aa1350',74,'01a2c060-98a0-727d-95a6-3e554cc91675','sagas',4384,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:58:05.816107',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-aff2-76e6-a554-379b59d6a881',77,'01a2c060-aa47-760d-a429-bd8f1bb5caea','sagas',11224,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:58:10.293939',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-c73e-7220-a09f-c79d6dd103ea',80,'01a2c060-c065-777c-9155-8cb0e4adb0d7','sagas',878,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c060-d2b6-7494-9101-3885b797234f','2026-12-29 05:58:19.020261',NULL,NULL,'2026-12-29 05:58:20.778224','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c060-dc7d-70f0-bf3c-b46abe732fcc',84,'01a2c060-d3ac-76b0-9001-f30883818b25','sagas',15258,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:58:20.942741',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c061-00c9-76ca-8790-08371930dfbe',89,'01a2c060-f8fd-7748-b75a-e336ed2e6938','sagas',2583,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:58:30.464577',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c061-181d-76de-9e2d-96f6fbe7fe03',92,'01a2c061-11af-7040-9fcf-71cd542a47f4','sagas',3451,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c061-2197-77eb-b69e-eea860de4887','2026-12-29 05:58:39.787510',NULL,NULL,'2026-12-29 05:58:40.899453','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c061-2965-7669-9857-e16b541fdce7',96,'01a2c061-225d-71bb-9c54-d9dca543dfd6','sagas',13946,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:58:41.016554',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c061-5205-767a-b107-65fded8ce4c8',101,'01a2c061-490e-7110-8c84-80a07a7b84e6','sagas',798,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:58:50.923412',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c061-6b28-7481-b4c1-8a55a80dcb88',105,'01a2c061-64a5-7616-a871-aab08b7e7614','sagas',4033,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:58:57.945359',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c061-afca-7301-a880-de9dfae19f6a',111,'01a2c061-a94d-7235-b0d3-becdb0d506bc','sagas',15463,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:59:15.607280',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c061-c439-764c-b5e8-b040aa574abb',114,'01a2c061-bcca-729b-b968-6f5f3aafb4be','sagas',12898,NULL,'completed',0,'[1000,5000,30000,120000,600000]',30000,'halt','01a2c062-32fd-73c7-99fa-5b9e5f7812f7','2026-12-29 05:59:50.602293',NULL,NULL,'2026-12-29 05:59:51.275963','','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-1db0-73d9-8a36-19692891ecb9',118,'01900000-0000-7000-8000-000000000013','search',1587,NULL,'failed',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-1d65-718e-9335-7a54fc25419c','2026-12-29 05:59:45.478134',NULL,NULL,'2026-12-29 05:59:45.478134','http_400','127.0.0.1:36433 answered 400. Ask the owner of the endpoint if this repeats.',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-26f1-72eb-887c-954b303b8059',119,'01900000-0000-7000-8000-000000000018','search',5560,NULL,'failed',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-26c9-7573-a5ca-17a3070eeef0','2026-12-29 05:59:47.751444',NULL,NULL,'2026-12-29 05:59:47.751444','http_400','127.0.0.1:36433 answered 400. Ask the owner of the endpoint if this repeats.',0,1,NULL,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3611-7266-8366-e87d7f04f9a4',186,'01a2c062-3365-703d-a72e-1944dd75db55','sagas',11005,NULL,'pending',0,'[1000,5000,30000,120000,600000]',30000,'halt',NULL,'2026-12-29 06:00:21.091379',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-365c-7477-93e2-8bd91f5e464b',121,'01a2c062-2c3e-7448-b4e9-23d11458c8e8','throttled',14759,NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-7270-af91-f87c820357aa','2026-12-29 05:59:51.703379',NULL,NULL,NULL,'','',0,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3679-724f-9d3b-9b73cc6aa858',120,'01a2c062-2a3a-7d4b-a0d8-dcd5344915e5','down',13282,NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-7267-a850-5a8b80659fd6','2026-12-29 05:59:51.703379',NULL,NULL,NULL,'','',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-36b4-76f6-bbfc-8dcae35f2e58',122,'01a2c062-2e9a-7ad9-b8a3-5e73a59125e8','failing',2314,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-7268-920d-dac1b479b5c3','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-36b4-76f7-b71c-fed2389335a8',123,'01a2c062-2e9b-778b-b53b-1287f35b0e66','failing',6451,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-7269-bb3d-c3d498aebdfd','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-36b4-76f8-91c6-3c792d08cacb',124,'01a2c062-2e9b-788c-a47d-da9bbf3b8004','failing',2456,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-726a-92ff-b507c36f2b92','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-36b4-76f9-b526-a5f170f6a3e6',125,'01a2c062-2e9b-7de6-9474-f78c72ff7b4a','failing',4180,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-726b-a32a-0616863f0722','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-36b4-76fa-a421-25f0bfbeefcb',126,'01a2c062-2e9b-7d04-8990-00870c1e736e','failing',10675,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-726c-a6c2-e378406f2040','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-370e-77f0-8deb-402894356eb5',127,'01a2c062-2e9b-7bb4-96a7-531c92a004da','failing',8463,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-726d-997a-e778dae05edc','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-370e-77f1-8dac-02b3e8d05747',128,'01a2c062-2ebc-725b-b661-4804ad74732c','failing',10948,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-726e-b99d-433db0d7818c','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3751-748f-a8f1-e3e9568a430e',129,'01a2c062-2ebc-76bd-ae03-5309a78d12cd','failing',11923,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3611-726f-a887-5441c15080d2','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-37ba-738f-b584-5a7a05cc44c3',130,'01a2c062-2ebc-78bd-a626-c29e652ce8fd','failing',2324,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-36b4-76fb-975e-d44b36239e05','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-37ba-7390-9421-b69fceac218b',131,'01a2c062-2ebd-767e-bcc5-a217e8d5c25f','failing',15073,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-36b4-76fc-b84b-e7236c40400b','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-37ba-7391-b44b-4ed74bebec1c',132,'01a2c062-2ebd-70c8-8df4-cb947bf905f9','failing',1684,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-36b4-76fd-b32f-fcf8e3e4032e','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-37d1-7456-a64d-b036db4ad1a5',133,'01a2c062-2ebd-7bd7-98ce-b863756182cf','failing',3262,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-36b4-76fe-b96d-a3c46ef97877','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-37d1-7457-91c0-2a8888b3c0d7',134,'01a2c062-2ebd-7b17-9272-c261f2726fdf','failing',1365,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-36b4-76ff-a13b-9690c2387157','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-37d1-7458-bef4-4bb7621800ec',135,'01a2c062-2efc-7842-8503-828c5a0f8204','failing',11038,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-370e-77f2-9abb-43c0b635f100','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3817-75f3-ac9b-6c4b88a5b70c',136,'01a2c062-2f0b-7718-9729-7aeb24bdc4ec','failing',11473,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-370e-77f3-8615-00df444c3b05','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3817-75f4-afbd-087c6c415fb2',137,'01a2c062-2f0b-7989-b746-68af6ecd913d','failing',14619,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3751-7490-8d29-7e3d8eee5337','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3840-75dd-8318-3323b14159e8',138,'01a2c062-2f0c-7d11-909f-de6299143660','failing',5012,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-37ba-7392-9738-2b6bbabb9bdb','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3840-75de-a79a-306519d51636',139,'01a2c062-2f0c-7563-a19d-0438144e74ec','failing',12289,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-37ba-7393-87e1-a8bda51f968e','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3840-75df-98b6-7d26570b1d69',140,'01a2c062-2f0c-7b14-af5f-0fc7ce613b25','failing',5924,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-37ba-7394-9d7a-cbd421e0250d','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3882-7678-8943-9fed6e4e0fab',141,'01a2c062-2f0c-7dc1-a650-b6533836b83a','failing',11977,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-37d1-7459-aa7d-81a2125c4975','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-38af-70ee-9ad3-e3a8a7a355b4',142,'01a2c062-2f0c-7c19-a2a6-ef1271b3219e','failing',11504,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-37d1-745a-a18f-2b669bdec26e','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-38af-70ef-93e9-e7be2c0dc2d2',143,'01a2c062-2f0c-76b8-8a5e-6b62778dfe59','failing',12891,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-37d1-745b-b7da-77cac9068c07','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-38d6-705f-81b6-1e54509ba796',144,'01a2c062-2f0c-7617-9c30-9261b2434790','failing',10498,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3817-75f5-853e-ab86d3731f81','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-393f-70f5-978b-e06feaaaf816',145,'01a2c062-2f0d-7076-889d-d6b4952e37b9','failing',15892,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3817-75f6-aa59-bc979fe8b99d','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-393f-70f6-aee6-5eebce667d70',146,'01a2c062-2f0d-7a49-9cf2-bc2acc4928a4','failing',1262,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3840-75e0-9316-eabc4e30f78a','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3970-7250-a40b-f8c5d3469246',147,'01a2c062-2f51-7f8a-ad6f-71521dce7281','failing',849,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3840-75e1-abe3-5661923e5eba','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3978-7198-bcc8-579d69ba6c23',148,'01a2c062-2f51-7c2f-a80e-0c38af4bf02e','failing',13045,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3840-75e2-8ba0-6e4b32e27ae3','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3978-7199-ac87-8331780bde92',149,'01a2c062-2f51-7874-8b47-1670a83cae74','failing',3098,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3882-7679-87ff-784f5137570e','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-39b7-708c-b3a0-2136f5c51ba2',150,'01a2c062-2f52-7678-8a2a-0adc97c12d94','failing',8460,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-38af-70f0-9304-3ac114b68727','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-39b7-708d-91a3-42fcbd22451a',151,'01a2c062-2f52-7aea-8b0b-b7a2cc21623a','failing',210,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-38af-70f1-9801-be4199ab688b','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-39e5-7149-bff5-e5a7d746c446',152,'01a2c062-2f52-7d5f-bee8-c4a824e23749','failing',9446,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-38d6-7060-8cb6-aed9665f8546','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3a12-719a-9d1a-a48e743c3c61',153,'01a2c062-2f52-703e-a210-9adbc0c93393','failing',7588,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-393f-70f7-9f80-60eda9583ca7','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3a4f-724a-8b71-3f741d59f3cc',154,'01a2c062-2f52-7347-9bfd-15a7b2a0f5dc','failing',3294,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-393f-70f8-89c0-38ec453c0dd1','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3a4f-724b-8a24-f3da05f72768',155,'01a2c062-2f52-75fd-9693-34ed22dec385','failing',4262,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3970-7251-a72a-4acdc9cbc753','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3a4f-724c-975b-e6f10cb67c69',156,'01a2c062-2f9e-7347-85ea-fa82bd2dcdb8','failing',15929,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3978-719a-bd6d-8ee549a7c440','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3ac7-71af-a6bc-ca35fef60f91',157,'01a2c062-2f9e-787a-a4a3-08b700d82105','failing',5187,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3978-719b-96b2-47c729eeea98','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3ac8-755d-9938-b52b47aa4951',158,'01a2c062-2f9e-7880-bee2-8c1f31ead42a','failing',8975,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-39b7-708e-a7df-a13cc83b45cf','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3af4-7530-acb0-933530e7d1e7',160,'01a2c062-2f9e-79e3-b7a6-7f6150b7a7de','failing',10514,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-39e5-714a-855f-4c4cb6c0329b','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3af4-7531-bf43-3e878fe10d33',159,'01a2c062-2f9e-7178-af06-51626e82d309','failing',5342,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-39b7-708f-9386-86b40bc80e4d','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3b1d-769b-b0d3-3c6dd3c6afb4',161,'01a2c062-2f9e-7a1b-8e77-04e46952c22b','failing',4669,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3a12-719b-be4c-cf48fa1ab9b7','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3b1d-769c-b218-6e83e3cb28ca',162,'01a2c062-2f9e-7c40-90d0-5ccafeaf7204','failing',10388,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3a4f-724d-9484-d8911ff40ada','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3b99-778f-b642-70d98c7cd1e1',163,'01a2c062-2f9e-7d7c-ab5d-b71e3f259a09','failing',8378,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3a4f-724e-ba67-02324ca14f2a','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3bc5-7087-baf7-96330766fe34',164,'01a2c062-2f9e-7b55-8072-6baf619648bc','failing',7994,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3a4f-724f-a167-97e6b37c894f','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3bc5-7088-bc99-63fe6f29cdd5',165,'01a2c062-2f9e-7e21-95d9-6d36690ff291','failing',2647,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3ac7-71b0-bbe4-5b49b3a7e259','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3bf3-72ce-9cde-3f6708eb4c45',166,'01a2c062-2f9f-7788-9097-1a7762936ebb','failing',15010,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3ac8-755e-9f11-7184f05497e3','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3bf3-72cf-b2d5-16e9794f79fb',167,'01a2c062-2f9f-77d9-bb98-c42ab2a649ef','failing',15824,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3af4-7532-81c7-a408940d97b9','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3c1d-74d3-ba77-45b5ca2b639d',168,'01a2c062-2f9f-7722-bcab-77df2538bf7d','failing',7314,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3af4-7533-b4c2-7a82df129449','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3c49-7520-baf0-300c99a84201',169,'01a2c062-2f9f-78a2-b674-af08d1704c5b','failing',6856,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3b1d-769d-9f1b-252be69ab800','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3c51-76dc-a138-9f858819c30f',170,'01a2c062-2f9f-7a52-ac1b-dd8b27848427','failing',12089,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3b1d-769e-b23e-4eb88507e511','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3c79-757e-b516-69338ea0c7c3',171,'01a2c062-2f9f-7112-874a-df691be06868','failing',15469,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3b99-7790-89d8-6a20ae48222c','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3cde-768f-a36b-ce02b0768659',173,'01a2c062-2f9f-79b8-852a-f8bc86af44b3','failing',2333,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3bc5-708a-bf64-327a574c2483','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3cde-7690-b5f6-5de2e06e311f',172,'01a2c062-2f9f-73d8-9762-6eea75aaf524','failing',1534,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3bc5-7089-845c-4074fcd1b6f0','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3cde-7691-8463-1202576a7b68',174,'01a2c062-2f9f-72a0-b620-a99cdb0a0b69','failing',10830,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3bf3-72d0-9634-b24ec8105421','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3cec-700f-9832-c6519f3ea90a',175,'01a2c062-2f9f-774e-9a67-fbf582cd4c86','failing',3209,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3bf3-72d1-bd99-378e14b72843','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3cec-7010-8e63-81d4779afa6d',176,'01a2c062-2f9f-7893-886a-459a5d1c455a','failing',4461,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3c1d-74d4-bec0-711af9a53a50','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d05-7209-9c29-4a6564152dbc',177,'01a2c062-2f9f-7dd4-9ccb-d27b9be18342','failing',12113,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3c49-7521-bb55-fd0d5985d2fb','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d21-705a-a941-bca450a1c9b8',178,'01a2c062-2fa0-7847-9fc5-b6ff0ac574ed','failing',8269,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3c51-76dd-853f-22e8eebcd3e8','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d44-7618-8025-d53869ecfab6',179,'01a2c062-2fa0-7f12-a764-e0f6e49b2bb1','failing',607,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3c79-757f-8132-b0dc54a2c941','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d44-7619-9c0f-209511b1a0aa',180,'01a2c062-2fa0-77e6-ba1f-08b84e8f8426','failing',9953,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3cde-7692-b0d0-ef08b95d4a7e','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d44-761a-b41d-1605cf254a03',181,'01a2c062-2fa0-7fad-9e1c-a64121a4f2df','failing',3477,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3cde-7693-88e0-7e6c9f1eb3c4','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d4d-7127-87b6-2a1a5a4381b3',182,'01a2c062-2fa0-7eac-a4a8-fc644772e5ee','failing',5266,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3cde-7694-a51a-7a81e16d0545','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d66-73f7-9d2f-4128304f1b83',183,'01a2c062-2fa0-7881-a91e-cccc217cb2b0','failing',4293,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3ced-70ab-8b82-f391f73349c8','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d76-73e1-8ce6-e9dd9cdb1cc5',184,'01a2c062-2fa0-7061-b227-68c64ef0b35c','failing',11687,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3ced-70ac-8795-6ded2cb3c704','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-3d9c-7086-86ed-6d09e9780936',185,'01a2c062-2fa0-7559-a5fb-745258b58349','failing',10097,NULL,'pending',1,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt','01a2c062-3d05-720a-b42f-36b4f4d11e39','2026-12-29 05:59:56.075538',NULL,NULL,NULL,'http_500','127.0.0.1:38281 answered 500. Ask the owner of the endpoint if this repeats.',1,1,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-5590-7116-bea2-f52c251cf327',193,'01a2c062-5590-7117-a02c-21f60d45372d','@enqueue',6518,NULL,'dispatched',0,'[1000,5000,30000,120000,600000]',600000,'skip','01a2c062-58d5-710c-a3d6-6169be2255de','2026-12-29 05:59:59.632234','2026-12-29 06:00:00.411963','2026-12-29 06:10:00.411963',NULL,'','',0,1,1,'job','ship','running','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,1,0,0,'01a2c062-5831-7198-a21c-d90565667e93',NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-5e42-779f-8f12-9836cd228cd2',23,'01a2c05e-9393-738f-ac5a-186f24fdd5ca','@enqueue',390,NULL,'pending',0,'[1000,5000,30000,120000,600000]',600000,'skip',NULL,'2026-12-29 06:00:01.849367',NULL,NULL,NULL,'','',0,2,1,'job','add','shop','database',0,NULL,NULL,NULL,NULL,NULL,NULL,'fail',2,86400000,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL),
('01a2c062-60be-757e-b0e3-17e0c2ac3e8d',119,'01900000-0000-7000-8000-000000000018','search',5560,NULL,'pending',0,'[2000,2000,2000,2000,2000,2000,2000,2000,2000,2000]',30000,'halt',NULL,'2026-12-29 06:00:02.481457',NULL,NULL,NULL,'','',0,2,1,'publish',NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,NULL,0,0,0,NULL,NULL,NULL,NULL,NULL,NULL,NULL);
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
(2,'01900000-0000-7000-8000-000000000001','order','1',NULL,'order.placed','application/json',10373,NULL,'2026-12-29 05:54:54.098625','2026-12-29 05:54:59.745284','{\"trace\":\"a b\"}',0x7B22637573746F6D6572223A225A6FC3AB20E69DB1E4BAAC222C22746F74616C223A31323334353637383930313233343536373839307D,NULL),
(3,'01900000-0000-7000-8000-000000000002','order','2',NULL,'order.placed','application/xml',5749,NULL,'2026-12-29 05:54:55.094308','2026-12-29 05:54:59.745284',NULL,0x3C6F726465722F3E,NULL),
(4,'01900000-0000-7000-8000-000000000003','order','3',NULL,'order.placed','application/octet-stream',11345,NULL,'2026-12-29 05:54:56.028991','2026-12-29 05:54:59.745284',NULL,0x000102030405060708090A0B0C0D0E0F101112131415161718191A1B1C1D1E1F202122232425262728292A2B2C2D2E2F303132333435363738393A3B3C3D3E3F404142434445464748494A4B4C4D4E4F505152535455565758595A5B5C5D5E5F606162636465666768696A6B6C6D6E6F707172737475767778797A7B7C7D7E7F808182838485868788898A8B8C8D8E8F909192939495969798999A9B9C9D9E9FA0A1A2A3A4A5A6A7A8A9AAABACADAEAFB0B1B2B3B4B5B6B7B8B9BABBBCBDBEBFC0C1C2C3C4C5C6C7C8C9CACBCCCDCECFD0D1D2D3D4D5D6D7D8D9DADBDCDDDEDFE0E1E2E3E4E5E6E7E8E9EAEBECEDEEEFF0F1F2F3F4F5F6F7F8F9FAFBFCFDFEFF,NULL),
(5,'01a2c05d-b8b2-73f8-bc36-157b4486a18b',NULL,NULL,NULL,'unknown','application/json',6057,NULL,'2026-12-29 05:54:57.353278',NULL,NULL,'',NULL),
(6,'01a2c05d-cb61-714e-aac4-a813a4c7448c',NULL,NULL,NULL,'ship','application/json',1842,NULL,'2026-12-29 05:55:02.113930','2026-12-29 05:55:02.113412',NULL,0x22646F6E6522,NULL),
(7,'01a2c05d-dcd6-704e-89b3-ec6c466cec98',NULL,NULL,NULL,'ship','application/json',2083,NULL,'2026-12-29 05:55:06.582385','2026-12-29 05:55:06.565053',NULL,0x226372617368656422,NULL),
(8,'01a2c05d-f871-705d-9aec-759e0e094879',NULL,NULL,NULL,'ship','application/json',3402,NULL,'2026-12-29 05:55:13.649555','2026-12-29 05:55:13.614767',NULL,0x226661696C696E6722,NULL),
(9,'01a2c05e-025c-74b4-970c-36cb9c81d320',NULL,NULL,NULL,'ship','application/json',9326,NULL,'2026-12-29 05:55:16.188177','2026-12-29 05:55:16.187790',NULL,0x226661696C696E6722,NULL),
(10,'01a2c05e-2dd3-7490-b461-5d5b2d4d09a0',NULL,NULL,NULL,'ship','application/json',4814,NULL,'2026-12-29 05:55:27.316027','2026-12-29 05:55:27.280029',NULL,0x2263616E63656C6C656422,NULL),
(11,'01a2c05e-3e9f-76cd-addb-8eb1a565091d',NULL,NULL,NULL,'ship','application/json',12152,NULL,'2026-12-29 05:55:31.616029','2026-12-29 05:55:31.594614',NULL,0x2277616974696E6722,NULL),
(12,'01a2c05e-755a-7c91-8541-66e825f1b3a3',NULL,NULL,NULL,'saga.order','application/json',11735,NULL,'2026-12-29 05:55:45.645770','2026-12-29 05:55:45.645770',NULL,0x7B226964223A2239383563383736322D326438622D386430312D613638392D346332373861356632656539227D,NULL),
(13,'01a2c05e-75fd-77f5-8bfc-eba647218217',NULL,NULL,NULL,'saga.order','application/json',9306,NULL,'2026-12-29 05:55:45.826689','2026-12-29 05:55:45.826689',NULL,0x7B226964223A2235656539336366392D333566352D383062652D386333642D383937643837383662633134227D,NULL),
(14,'01a2c05e-7666-791b-b0ae-da37f249dd1b',NULL,NULL,NULL,'saga.order','application/json',15781,NULL,'2026-12-29 05:55:45.932631','2026-12-29 05:55:45.932631',NULL,0x7B226964223A2263396231363236302D393733362D386137612D613836622D383561396331646534326465227D,NULL),
(15,'01a2c05e-76dc-7e8f-a7a7-9191f3cdcba8',NULL,NULL,NULL,'saga.order','application/json',13222,NULL,'2026-12-29 05:55:46.043821','2026-12-29 05:55:46.043821',NULL,0x7B226964223A2231656631306361352D363761392D386532332D386135322D326133313734623636363062227D,NULL),
(16,'01a2c05e-772e-724d-b65e-a8aaa49a5b8d',NULL,NULL,NULL,'saga.order','application/json',6621,NULL,'2026-12-29 05:55:46.115778','2026-12-29 05:55:46.115778',NULL,0x7B226964223A2263383032366330382D626433322D386637302D613834312D353561633666353736353534227D,NULL),
(17,'01a2c05e-7782-716c-ae65-ab7ca743d0e1',NULL,NULL,NULL,'saga.order','application/json',5858,NULL,'2026-12-29 05:55:46.196022','2026-12-29 05:55:46.196022',NULL,0x7B226964223A2237626330666264392D393862372D383331312D616136302D323965316637363732306365227D,NULL),
(18,'01a2c05e-77c6-7e0f-80a7-d468f3b6388c',NULL,NULL,NULL,'saga.order','application/json',14174,NULL,'2026-12-29 05:55:46.258218','2026-12-29 05:55:46.258218',NULL,0x7B226964223A2263306337323864652D666465612D383666322D623262612D386134306534643762323432227D,NULL),
(19,'01a2c05e-7809-7c65-a793-48a8c5dd2130',NULL,NULL,NULL,'saga.order','application/json',47,NULL,'2026-12-29 05:55:46.335240','2026-12-29 05:55:46.335240',NULL,0x7B226964223A2231366462626634652D633930332D386165332D616538372D353961653265383432626436227D,NULL),
(20,'01a2c05e-7850-7a7b-bebc-8a3dc6031710',NULL,NULL,NULL,'saga.order','application/json',14195,NULL,'2026-12-29 05:55:46.394030','2026-12-29 05:55:46.394030',NULL,0x7B226964223A2236663831316234312D306661312D383039372D613261322D386132316334656461346331227D,NULL),
(21,'01a2c05e-8241-766c-873e-e418e5a6ab6b',NULL,NULL,NULL,'add','application/json',12567,NULL,'2026-12-29 05:55:48.937699','2026-12-29 05:55:48.927372',NULL,0x7B226E756D62657273223A205B312C20325D7D,NULL),
(22,'01a2c05e-8b69-70db-98b0-b82ead423f65',NULL,NULL,NULL,'add','application/json',15890,NULL,'2026-12-29 05:55:51.273486','2026-12-29 05:55:51.222622',NULL,0x7B226E756D62657273223A205B332C20345D2C20226E656564735F726570616972223A20747275657D,NULL),
(23,'01a2c05e-9393-738f-ac5a-186f24fdd5ca',NULL,NULL,NULL,'add','application/json',390,NULL,'2026-12-29 05:55:53.364034','2026-12-29 05:55:53.363758',NULL,0x7B226E756D62657273223A205B352C20365D2C20226E656564735F726570616972223A20747275657D,NULL),
(24,'01a2c05e-f25b-7e80-831c-d9bd88ef5674',NULL,NULL,NULL,'saga.order','application/json',4246,NULL,'2026-12-29 05:56:17.762491','2026-12-29 05:56:17.762491',NULL,0x7B226964223A2265333537366538362D613464312D383939302D616630322D393262323533623138326462227D,NULL),
(25,'01a2c05e-f29f-7cc2-b801-37945fa632d8',NULL,NULL,NULL,'saga.order','application/json',5338,NULL,'2026-12-29 05:56:17.844637','2026-12-29 05:56:17.844637',NULL,0x7B226964223A2239363266326432382D343436342D383233642D616130322D636432306335653831336233227D,NULL),
(26,'01a2c05e-f2f0-72f5-9fdb-ee5116091ba9',NULL,NULL,NULL,'hotel.book','application/json',7414,NULL,'2026-12-29 05:56:17.863814','2026-12-29 05:57:05.533988','{\"saga-id\":\"c0c728de-fdea-86f2-b2ba-8a40e4d7b242\",\"saga-step\":\"hotel\",\"saga-command-id\":\"13f9dcb1-e706-810c-8b59-90370ba567cf\",\"saga-round\":\"0\",\"saga-reply-type\":\"saga.order.reply\"}',0x7B7D,NULL),
(27,'01a2c05e-f389-7898-86d5-07186cffe817',NULL,NULL,NULL,'hotel.book','application/json',8567,NULL,'2026-12-29 05:56:17.975974','2026-12-29 05:57:05.533988','{\"saga-id\":\"7bc0fbd9-98b7-8311-aa60-29e1f76720ce\",\"saga-step\":\"hotel\",\"saga-command-id\":\"0d01dd8f-ca45-8838-ba2c-594185ae18ef\",\"saga-round\":\"0\",\"saga-reply-type\":\"saga.order.reply\"}',0x7B7D,NULL),
(28,'01a2c05e-f4c5-7fd2-a074-1d9b89ca30de',NULL,NULL,NULL,'saga.order','application/json',7617,NULL,'2026-12-29 05:56:18.478100','2026-12-29 05:56:18.478100',NULL,0x7B226964223A2239306562373430332D346332362D386235362D613939632D323733323965396434396164227D,NULL),
(29,'01a2c05f-08c2-78f4-bc26-0725dfbef024',NULL,NULL,NULL,'saga.order','application/json',6804,NULL,'2026-12-29 05:56:23.520002','2026-12-29 05:56:23.520002',NULL,0x7B226964223A2236663831316234312D306661312D383039372D613261322D386132316334656461346331227D,NULL),
(30,'01a2c05f-2348-76a9-8b57-68b5fb1f5f56',NULL,NULL,NULL,'saga.order','application/json',4046,NULL,'2026-12-29 05:56:30.152403','2026-12-29 05:56:30.152403',NULL,0x7B226964223A2263306337323864652D666465612D383666322D623262612D386134306534643762323432227D,NULL),
(31,'01a2c05f-361e-7b2a-a573-b70cd93effbe',NULL,NULL,NULL,'saga.order','application/json',4101,NULL,'2026-12-29 05:56:34.995431','2026-12-29 05:56:34.995431',NULL,0x7B226964223A2261646533666239322D386664652D383465362D396636352D333865613733366366383138227D,NULL),
(32,'01a2c05f-65d9-7548-b163-9bb4578ebad9',NULL,NULL,NULL,'hotel.cancel','application/json',13181,NULL,'2026-12-29 05:56:47.202077','2026-12-29 05:57:05.533988','{\"saga-id\":\"c0c728de-fdea-86f2-b2ba-8a40e4d7b242\",\"saga-step\":\"hotel\",\"saga-command-id\":\"0e30c984-ec36-8925-aa5f-d0eac4eb2f36\",\"saga-round\":\"0\",\"saga-reply-type\":\"saga.order.reply\"}',0x7B7D,NULL),
(33,'01a2c05f-67fe-72d8-9d62-9ff4b01b132d',NULL,NULL,NULL,'saga.order','application/json',13013,NULL,'2026-12-29 05:56:47.803952','2026-12-29 05:56:47.803952',NULL,0x7B226964223A2261646533666239322D386664652D383465362D396636352D333865613733366366383138222C2274696D6572223A367D,NULL),
(34,'01a2c05f-80e7-7e8d-8c23-29b1b841315f',NULL,NULL,NULL,'saga.order','application/json',9431,NULL,'2026-12-29 05:56:54.145264','2026-12-29 05:56:54.145264',NULL,0x7B226964223A2263383032366330382D626433322D386637302D613834312D353561633666353736353534227D,NULL),
(35,'01a2c05f-95f6-76ed-9e57-fa1158f35cf5',NULL,NULL,NULL,'saga.order','application/json',10424,NULL,'2026-12-29 05:56:59.523202','2026-12-29 05:56:59.523202',NULL,0x7B226964223A2263336562616165652D623163332D383233662D396537312D663731346562313934636662227D,NULL),
(36,'01a2c05f-a6f7-756f-8ac3-274809366a0c',NULL,NULL,NULL,'trip.planned','application/json',3575,NULL,'2026-12-29 05:57:03.863667','2026-12-29 05:57:05.686371',NULL,0x7B2274726970223A20226E656564735F6465636973696F6E227D,NULL),
(37,'01a2c05f-adfe-76bb-929e-1a672fcc4a54',NULL,NULL,NULL,'hotel.book','application/json',2082,NULL,'2026-12-29 05:57:05.672593','2026-12-29 05:57:07.709180','{\"saga-command-id\":\"54bb6f58-e3fb-8139-a717-37af799ac503\",\"saga-id\":\"01a2c05f-ada9-734d-b496-9fbbb5b27c9e\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A226E656564735F6465636973696F6E227D,NULL),
(38,'01a2c05f-adfe-76bc-8388-f5476eae1c3a',NULL,NULL,NULL,'saga.trip.timer','application/json',562,'2026-12-29 06:57:05.619420','2026-12-29 05:57:05.672593','2026-12-29 05:57:07.678226','{\"saga-id\":\"01a2c05f-ada9-734d-b496-9fbbb5b27c9e\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(39,'01a2c05f-bc77-716b-ae19-a2e522619d8c',NULL,NULL,NULL,'saga.trip.reply','application/json',12160,NULL,'2026-12-29 05:57:09.368033','2026-12-29 05:57:11.738599','{\"saga-answer\":\"ok\",\"saga-command-id\":\"54bb6f58-e3fb-8139-a717-37af799ac503\",\"saga-id\":\"01a2c05f-ada9-734d-b496-9fbbb5b27c9e\"}',0x7B7D,NULL),
(40,'01a2c05f-c5a6-76bb-ba7d-ad2761cc971a',NULL,NULL,NULL,'card.charge','application/json',6329,NULL,'2026-12-29 05:57:11.718204','2026-12-29 05:57:13.631365','{\"saga-command-id\":\"cb2552e8-0a3a-8207-afca-39d0223aa7ee\",\"saga-id\":\"01a2c05f-ada9-734d-b496-9fbbb5b27c9e\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A226E656564735F6465636973696F6E222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(41,'01a2c05f-c5a6-76bc-9f44-c523f42dbe43',NULL,NULL,NULL,'saga.trip.timer','application/json',16288,'2026-12-29 05:57:14.693842','2026-12-29 05:57:11.718204','2026-12-29 05:57:13.579901','{\"saga-id\":\"01a2c05f-ada9-734d-b496-9fbbb5b27c9e\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(42,'01a2c05f-cf97-7529-a7c0-801c55d64e30',NULL,NULL,NULL,'trip.planned','application/json',4236,NULL,'2026-12-29 05:57:14.265296','2026-12-29 05:57:16.252581',NULL,0x7B2274726970223A202272756E6E696E67227D,NULL),
(43,'01a2c05f-d6a2-71fa-a702-10632918d132',NULL,NULL,NULL,'saga.trip.timer','application/json',14559,NULL,'2026-12-29 05:57:16.066331','2026-12-29 05:57:18.338769','{\"saga-id\":\"01a2c05f-ada9-734d-b496-9fbbb5b27c9e\",\"saga-timer-generation\":\"2\",\"saga-timer-requeued\":\"true\"}',0x7B7D,NULL),
(44,'01a2c05f-d746-708d-a47b-e15702e7333d',NULL,NULL,NULL,'hotel.book','application/json',2700,NULL,'2026-12-29 05:57:16.230240','2026-12-29 05:57:18.338769','{\"saga-command-id\":\"f04d11f7-2e77-8ec9-ae9d-361b497d9ea3\",\"saga-id\":\"01a2c05f-d6d5-70a6-87ba-93c3e74d4057\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A2272756E6E696E67227D,NULL),
(45,'01a2c05f-d746-708e-bb97-ade29c6c64f0',NULL,NULL,NULL,'saga.trip.timer','application/json',9567,'2026-12-29 06:57:16.126761','2026-12-29 05:57:16.230240','2026-12-29 05:57:18.257511','{\"saga-id\":\"01a2c05f-d6d5-70a6-87ba-93c3e74d4057\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(46,'01a2c05f-df4d-76e0-baab-8a797a1f2822',NULL,NULL,NULL,'saga.trip.stuck','application/json',1029,NULL,'2026-12-29 05:57:18.285719','2026-12-29 05:57:21.847642','{\"saga-code\":\"pivot_unknown\",\"saga-id\":\"01a2c05f-ada9-734d-b496-9fbbb5b27c9e\"}',0x7B7D,NULL),
(47,'01a2c05f-e649-7193-b036-9c6fb18b2a52',NULL,NULL,NULL,'trip.planned','application/json',14644,NULL,'2026-12-29 05:57:20.073650','2026-12-29 05:57:21.885484',NULL,0x7B2274726970223A202277616974696E67227D,NULL),
(48,'01a2c05f-ed45-7258-bcde-d3d6d68bef51',NULL,NULL,NULL,'hotel.book','application/json',7125,NULL,'2026-12-29 05:57:21.861554','2026-12-29 05:57:23.698174','{\"saga-command-id\":\"bf5ef3d4-3b7a-8f9e-b13c-ebd4d9e725e5\",\"saga-id\":\"01a2c05f-ed17-7300-a2f0-b29eab6b7682\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A2277616974696E67227D,NULL),
(49,'01a2c05f-ed45-7259-8659-6d7775d216ed',NULL,NULL,NULL,'saga.trip.timer','application/json',9049,'2026-12-29 06:57:21.829779','2026-12-29 05:57:21.861554','2026-12-29 05:57:23.655999','{\"saga-id\":\"01a2c05f-ed17-7300-a2f0-b29eab6b7682\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(50,'01a2c05f-fdeb-75cc-9fcb-eb7b7bced851',NULL,NULL,NULL,'saga.trip.reply','application/json',3195,NULL,'2026-12-29 05:57:26.137464','2026-12-29 05:57:28.137283','{\"saga-answer\":\"ok\",\"saga-command-id\":\"bf5ef3d4-3b7a-8f9e-b13c-ebd4d9e725e5\",\"saga-id\":\"01a2c05f-ed17-7300-a2f0-b29eab6b7682\"}',0x7B7D,NULL),
(51,'01a2c060-0585-7207-a5d6-1ed72e6fe938',NULL,NULL,NULL,'card.charge','application/json',8268,NULL,'2026-12-29 05:57:28.070217','2026-12-29 05:57:30.310322','{\"saga-command-id\":\"448bd9f4-3a0d-8ced-8c39-91ca4309d149\",\"saga-id\":\"01a2c05f-ed17-7300-a2f0-b29eab6b7682\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A2277616974696E67222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(52,'01a2c060-0585-7208-898c-15eaa31ccc2a',NULL,NULL,NULL,'saga.trip.timer','application/json',1472,'2026-12-29 05:57:31.040377','2026-12-29 05:57:28.070217','2026-12-29 05:57:30.310322','{\"saga-id\":\"01a2c05f-ed17-7300-a2f0-b29eab6b7682\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(53,'01a2c060-1311-739e-b6fd-9444a19ea12f',NULL,NULL,NULL,'saga.trip.reply','application/json',15029,NULL,'2026-12-29 05:57:31.537766','2026-12-29 05:57:33.528431','{\"saga-answer\":\"ok\",\"saga-command-id\":\"448bd9f4-3a0d-8ced-8c39-91ca4309d149\",\"saga-id\":\"01a2c05f-ed17-7300-a2f0-b29eab6b7682\"}',0x7B7D,NULL),
(54,'01a2c060-1a10-7458-a244-07d590e3f81c',NULL,NULL,NULL,'saga.trip.timer','application/json',4668,NULL,'2026-12-29 05:57:33.345951','2026-12-29 05:57:35.575907','{\"saga-id\":\"01a2c05f-ed17-7300-a2f0-b29eab6b7682\",\"saga-timer-generation\":\"2\",\"saga-timer-requeued\":\"true\"}',0x7B7D,NULL),
(55,'01a2c060-2775-7544-9529-7b6836992554',NULL,NULL,NULL,'trip.planned','application/json',15020,NULL,'2026-12-29 05:57:36.759808','2026-12-29 05:57:39.087607',NULL,0x7B2274726970223A2022636F6D706C65746564227D,NULL),
(56,'01a2c060-3079-73bf-a987-98a6814c8fb3',NULL,NULL,NULL,'hotel.book','application/json',15767,NULL,'2026-12-29 05:57:39.065905','2026-12-29 05:57:41.313395','{\"saga-command-id\":\"b48297c1-5b1a-8659-9b4b-586423b7e3e2\",\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D706C65746564227D,NULL),
(57,'01a2c060-3079-73c0-aae1-316b027cf54a',NULL,NULL,NULL,'saga.trip.timer','application/json',94,'2026-12-29 06:57:39.022256','2026-12-29 05:57:39.065905','2026-12-29 05:57:41.313395','{\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(58,'01a2c060-412f-7332-a15b-da6085c4bfb7',NULL,NULL,NULL,'saga.trip.reply','application/json',3546,NULL,'2026-12-29 05:57:43.343727','2026-12-29 05:57:44.915390','{\"saga-answer\":\"ok\",\"saga-command-id\":\"b48297c1-5b1a-8659-9b4b-586423b7e3e2\",\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\"}',0x7B7D,NULL),
(59,'01a2c060-4737-7158-adc6-f7139cff10b0',NULL,NULL,NULL,'card.charge','application/json',4983,NULL,'2026-12-29 05:57:44.893361','2026-12-29 05:57:46.635797','{\"saga-command-id\":\"07b3ef18-3bf2-8b71-9888-18c066f00a12\",\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22636F6D706C65746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(60,'01a2c060-4737-7159-b968-765d4cc104e4',NULL,NULL,NULL,'saga.trip.timer','application/json',12331,'2026-12-29 05:57:47.874548','2026-12-29 05:57:44.893361','2026-12-29 05:57:46.584935','{\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(61,'01a2c060-52d5-735f-9196-b150cddcc0af',NULL,NULL,NULL,'saga.trip.reply','application/json',16059,NULL,'2026-12-29 05:57:47.867458','2026-12-29 05:57:49.943529','{\"saga-answer\":\"ok\",\"saga-command-id\":\"07b3ef18-3bf2-8b71-9888-18c066f00a12\",\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\"}',0x7B7D,NULL),
(62,'01a2c060-5a71-74f7-bfa1-3ce38da7353b',NULL,NULL,NULL,'saga.trip.timer','application/json',1485,NULL,'2026-12-29 05:57:49.829991','2026-12-29 05:57:51.902617','{\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\",\"saga-timer-generation\":\"2\",\"saga-timer-requeued\":\"true\"}',0x7B7D,NULL),
(63,'01a2c060-6769-712b-9c14-e26516aa90c5',NULL,NULL,NULL,'saga.trip.timer','application/json',7671,NULL,'2026-12-29 05:57:53.129846','2026-12-29 05:57:56.117994','{\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(64,'01a2c060-6aee-75be-b303-a43c6bbc4c4b',NULL,NULL,NULL,'trip.planned','application/json',9636,NULL,'2026-12-29 05:57:54.031107','2026-12-29 05:57:56.155480',NULL,0x7B2274726970223A2022636F6D70656E736174696E67227D,NULL),
(65,'01a2c060-72cc-7605-81f1-58e615f1da96',NULL,NULL,NULL,'saga.trip.completed','application/json',12912,NULL,'2026-12-29 05:57:56.049293','2026-12-29 05:57:57.913457','{\"saga-id\":\"01a2c060-304d-73ff-8fe7-9000a7d8c1d2\"}',0x7B2274726970223A22636F6D706C65746564222C22686F74656C5F7265706C79223A7B7D2C22636172645F7265706C79223A7B7D7D,NULL),
(66,'01a2c060-7326-7403-bc47-e9d29c083e6d',NULL,NULL,NULL,'hotel.book','application/json',9165,NULL,'2026-12-29 05:57:56.135453','2026-12-29 05:57:57.913457','{\"saga-command-id\":\"12316f0f-f256-8007-9517-67db2f7d2c05\",\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E736174696E67227D,NULL),
(67,'01a2c060-7326-7404-ae7a-a5fe70cb2f45',NULL,NULL,NULL,'saga.trip.timer','application/json',3364,'2026-12-29 06:57:56.091498','2026-12-29 05:57:56.135453','2026-12-29 05:57:57.913457','{\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(68,'01a2c060-816d-706b-8734-148e92229b7d',NULL,NULL,NULL,'saga.trip.reply','application/json',5593,NULL,'2026-12-29 05:57:59.791768','2026-12-29 05:58:01.345087','{\"saga-answer\":\"ok\",\"saga-command-id\":\"12316f0f-f256-8007-9517-67db2f7d2c05\",\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\"}',0x7B7D,NULL),
(69,'01a2c060-876d-76ce-a4fc-5e7e0fe0d5c9',NULL,NULL,NULL,'card.charge','application/json',1166,NULL,'2026-12-29 05:58:01.325575','2026-12-29 05:58:03.015287','{\"saga-command-id\":\"6a8a1c84-de4d-8b9d-bb53-157e40799d26\",\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22636F6D70656E736174696E67222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(70,'01a2c060-876d-76cf-88f0-59d0e488ef62',NULL,NULL,NULL,'saga.trip.timer','application/json',4342,'2026-12-29 05:58:04.305626','2026-12-29 05:58:01.325575','2026-12-29 05:58:03.015287','{\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(71,'01a2c060-9243-726e-b207-ee2d6f5b8c13',NULL,NULL,NULL,'saga.trip.reply','application/json',10192,NULL,'2026-12-29 05:58:04.109336','2026-12-29 05:58:05.766298','{\"saga-answer\":\"refused\",\"saga-command-id\":\"6a8a1c84-de4d-8b9d-bb53-157e40799d26\",\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\"}',0x7B7D,NULL),
(72,'01a2c060-980d-743a-9d8a-2b6ecc6e9fd3',NULL,NULL,NULL,'saga.trip.timer','application/json',13231,NULL,'2026-12-29 05:58:05.581736','2026-12-29 05:58:07.573307','{\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\",\"saga-timer-generation\":\"2\",\"saga-timer-requeued\":\"true\"}',0x7B7D,NULL),
(73,'01a2c060-98a0-727c-bf7f-3edc016b727d',NULL,NULL,NULL,'hotel.cancel','application/json',1223,NULL,'2026-12-29 05:58:05.732739','2026-12-29 05:58:07.524390','{\"saga-command-id\":\"f14899f4-f67e-858c-a5d1-41c611d05a81\",\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E736174696E67222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(74,'01a2c060-98a0-727d-95a6-3e554cc91675',NULL,NULL,NULL,'saga.trip.timer','application/json',4384,'2026-12-29 06:58:05.698309','2026-12-29 05:58:05.732739','2026-12-29 05:58:07.474107','{\"saga-id\":\"01a2c060-72fa-71ea-983e-812213bdf1ed\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(75,'01a2c060-a46e-76fd-a0d7-c8e9fe7bb25b',NULL,NULL,NULL,'trip.planned','application/json',14630,NULL,'2026-12-29 05:58:08.750640','2026-12-29 05:58:10.273985',NULL,0x7B2274726970223A2022636F6D70656E7361746564227D,NULL),
(76,'01a2c060-aa47-760c-9ca0-096463f75c85',NULL,NULL,NULL,'hotel.book','application/json',16017,NULL,'2026-12-29 05:58:10.249327','2026-12-29 05:58:11.719939','{\"saga-command-id\":\"c643852f-2750-8b00-a349-884d7e238907\",\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E7361746564227D,NULL),
(77,'01a2c060-aa47-760d-a429-bd8f1bb5caea',NULL,NULL,NULL,'saga.trip.timer','application/json',11224,'2026-12-29 06:58:10.215779','2026-12-29 05:58:10.249327','2026-12-29 05:58:11.719939','{\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(78,'01a2c060-b954-71df-aa83-268ad2ab69ae',NULL,NULL,NULL,'saga.trip.reply','application/json',11206,NULL,'2026-12-29 05:58:14.105350','2026-12-29 05:58:15.949529','{\"saga-answer\":\"ok\",\"saga-command-id\":\"c643852f-2750-8b00-a349-884d7e238907\",\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\"}',0x7B7D,NULL),
(79,'01a2c060-c065-777b-9379-c91b0285d1e1',NULL,NULL,NULL,'card.charge','application/json',6344,NULL,'2026-12-29 05:58:15.910076','2026-12-29 05:58:17.702261','{\"saga-command-id\":\"b43fadc5-8e55-8972-a52c-f95f73c81e1e\",\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(80,'01a2c060-c065-777c-9155-8cb0e4adb0d7',NULL,NULL,NULL,'saga.trip.timer','application/json',878,'2026-12-29 05:58:18.889442','2026-12-29 05:58:15.910076','2026-12-29 05:58:17.702261','{\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(81,'01a2c060-cc63-72fb-a46d-680ef35e176f',NULL,NULL,NULL,'saga.trip.reply','application/json',10826,NULL,'2026-12-29 05:58:18.979384','2026-12-29 05:58:20.888408','{\"saga-answer\":\"refused\",\"saga-command-id\":\"b43fadc5-8e55-8972-a52c-f95f73c81e1e\",\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\"}',0x7B7D,NULL),
(82,'01a2c060-d2e9-71ef-b368-dfc38e430523',NULL,NULL,NULL,'saga.trip.timer','application/json',6291,NULL,'2026-12-29 05:58:20.670637','2026-12-29 05:58:23.204322','{\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\",\"saga-timer-generation\":\"2\",\"saga-timer-requeued\":\"true\"}',0x7B7D,NULL),
(83,'01a2c060-d3ac-76af-8c38-ca759741082a',NULL,NULL,NULL,'hotel.cancel','application/json',197,NULL,'2026-12-29 05:58:20.844831','2026-12-29 05:58:23.149741','{\"saga-command-id\":\"1ddfe943-3e8e-8b74-98b9-61031d141d4f\",\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(84,'01a2c060-d3ac-76b0-9001-f30883818b25',NULL,NULL,NULL,'saga.trip.timer','application/json',15258,'2026-12-29 06:58:20.770069','2026-12-29 05:58:20.844831','2026-12-29 05:58:23.149741','{\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(85,'01a2c060-e09f-7535-bf9d-a0da1658ff40',NULL,NULL,NULL,'saga.trip.reply','application/json',11116,NULL,'2026-12-29 05:58:24.173469','2026-12-29 05:58:26.510000','{\"saga-answer\":\"ok\",\"saga-command-id\":\"1ddfe943-3e8e-8b74-98b9-61031d141d4f\",\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\"}',0x7B7D,NULL),
(86,'01a2c060-e9bf-76d9-8738-e0de4c342a20',NULL,NULL,NULL,'saga.trip.compensated','application/json',5902,NULL,'2026-12-29 05:58:26.495078','2026-12-29 05:58:27.705061','{\"saga-code\":\"refused\",\"saga-id\":\"01a2c060-aa1e-74f9-a7c0-ecccff8f33cc\"}',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(87,'01a2c060-f28c-7142-8e9c-d83bdd5e6d37',NULL,NULL,NULL,'trip.planned','application/json',5302,NULL,'2026-12-29 05:58:28.748968','2026-12-29 05:58:30.446522',NULL,0x7B2274726970223A2022756E646F5F6661696C6564227D,NULL),
(88,'01a2c060-f8fd-7747-bc44-3c57c01f99f4',NULL,NULL,NULL,'hotel.book','application/json',10675,NULL,'2026-12-29 05:58:30.401307','2026-12-29 05:58:32.411577','{\"saga-command-id\":\"000fe1f6-a240-8d66-a13d-067b27dec1ac\",\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22756E646F5F6661696C6564227D,NULL),
(89,'01a2c060-f8fd-7748-b75a-e336ed2e6938',NULL,NULL,NULL,'saga.trip.timer','application/json',2583,'2026-12-29 06:58:30.377576','2026-12-29 05:58:30.401307','2026-12-29 05:58:32.411577','{\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(90,'01a2c061-0ab9-76e9-9c50-1dce72dba7c7',NULL,NULL,NULL,'saga.trip.reply','application/json',11230,NULL,'2026-12-29 05:58:34.947297','2026-12-29 05:58:36.744347','{\"saga-answer\":\"ok\",\"saga-command-id\":\"000fe1f6-a240-8d66-a13d-067b27dec1ac\",\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\"}',0x7B7D,NULL),
(91,'01a2c061-11af-703f-ba89-7ceb4854311f',NULL,NULL,NULL,'card.charge','application/json',1338,NULL,'2026-12-29 05:58:36.719548','2026-12-29 05:58:38.420634','{\"saga-command-id\":\"61f3b949-3e80-8f3d-b271-64a830d4ff93\",\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"card\"}',0x7B2274726970223A22756E646F5F6661696C6564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(92,'01a2c061-11af-7040-9fcf-71cd542a47f4',NULL,NULL,NULL,'saga.trip.timer','application/json',3451,'2026-12-29 05:58:39.698302','2026-12-29 05:58:36.719548','2026-12-29 05:58:38.391510','{\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(93,'01a2c061-1c2b-70a0-9147-2fac19cad990',NULL,NULL,NULL,'saga.trip.reply','application/json',13364,NULL,'2026-12-29 05:58:39.409298','2026-12-29 05:58:41.011942','{\"saga-answer\":\"refused\",\"saga-command-id\":\"61f3b949-3e80-8f3d-b271-64a830d4ff93\",\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\"}',0x7B7D,NULL),
(94,'01a2c061-21be-7054-8f5f-e46556b174f3',NULL,NULL,NULL,'saga.trip.timer','application/json',4152,NULL,'2026-12-29 05:58:40.833563','2026-12-29 05:58:42.890160','{\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\",\"saga-timer-generation\":\"2\",\"saga-timer-requeued\":\"true\"}',0x7B7D,NULL),
(95,'01a2c061-225d-71ba-bcc3-e99c34f5c4bc',NULL,NULL,NULL,'hotel.cancel','application/json',2925,NULL,'2026-12-29 05:58:40.990510','2026-12-29 05:58:42.825554','{\"saga-command-id\":\"a12ea347-da50-8b99-9b27-cdce9ada78ed\",\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A22756E646F5F6661696C6564222C22686F74656C5F7265706C79223A7B7D7D,NULL),
(96,'01a2c061-225d-71bb-9c54-d9dca543dfd6',NULL,NULL,NULL,'saga.trip.timer','application/json',13946,'2026-12-29 06:58:40.911905','2026-12-29 05:58:40.990510','2026-12-29 05:58:42.825554','{\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(97,'01a2c061-2db9-77a9-8562-05e2619a80f7',NULL,NULL,NULL,'saga.trip.reply','application/json',9446,NULL,'2026-12-29 05:58:43.897814','2026-12-29 05:58:45.629482','{\"saga-answer\":\"refused\",\"saga-command-id\":\"a12ea347-da50-8b99-9b27-cdce9ada78ed\",\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\"}',0x7B7D,NULL),
(98,'01a2c061-3465-7372-b3c3-f4ccf6051ce0',NULL,NULL,NULL,'saga.trip.stuck','application/json',1256,NULL,'2026-12-29 05:58:45.606025','2026-12-29 05:58:47.673343','{\"saga-code\":\"undo_failed\",\"saga-id\":\"01a2c060-f8d3-7510-b8b5-e58bd7c96dca\"}',0x7B7D,NULL),
(99,'01a2c061-4151-77f3-ab1c-0332280fc7b4',NULL,NULL,NULL,'trip.planned','application/json',15119,NULL,'2026-12-29 05:58:48.914074','2026-12-29 05:58:50.917856',NULL,0x7B2274726970223A20226162616E646F6E6564227D,NULL),
(100,'01a2c061-490e-710f-bee5-20d535dd5e15',NULL,NULL,NULL,'hotel.book','application/json',3768,NULL,'2026-12-29 05:58:50.901356','2026-12-29 05:58:53.202412','{\"saga-command-id\":\"cea847fe-36ad-89b0-8c79-6b451a81d276\",\"saga-id\":\"01a2c061-48cb-73d6-97e4-95c58edb4ffb\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A226162616E646F6E6564227D,NULL),
(101,'01a2c061-490e-7110-8c84-80a07a7b84e6',NULL,NULL,NULL,'saga.trip.timer','application/json',798,'2026-12-29 06:58:50.828024','2026-12-29 05:58:50.901356','2026-12-29 05:58:53.202412','{\"saga-id\":\"01a2c061-48cb-73d6-97e4-95c58edb4ffb\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(102,'01a2c061-5a5a-764b-ac9d-fc62fee7ae84',NULL,NULL,NULL,'saga.trip.abandoned','application/json',3685,NULL,'2026-12-29 05:58:55.322555','2026-12-29 05:58:57.905278','{\"saga-id\":\"01a2c061-48cb-73d6-97e4-95c58edb4ffb\"}',0x7B2274726970223A226162616E646F6E6564227D,NULL),
(103,'01a2c061-5e62-7339-be76-c16022b5d768',NULL,NULL,NULL,'trip.planned','application/json',1640,NULL,'2026-12-29 05:58:56.354100','2026-12-29 05:58:57.986226',NULL,0x7B2274726970223A202263616E63656C6C6564227D,NULL),
(104,'01a2c061-64a5-7615-a7eb-1aad7ce64ad3',NULL,NULL,NULL,'hotel.book','application/json',6161,NULL,'2026-12-29 05:58:57.958206','2026-12-29 05:58:59.670993','{\"saga-command-id\":\"4075e5e1-9dc3-8a53-a4a3-911a52e8aa38\",\"saga-id\":\"01a2c061-6451-76b3-b673-3a6a5a8d181c\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A2263616E63656C6C6564227D,NULL),
(105,'01a2c061-64a5-7616-a871-aab08b7e7614',NULL,NULL,NULL,'saga.trip.timer','application/json',4033,'2026-12-29 06:58:57.873809','2026-12-29 05:58:57.958206','2026-12-29 05:58:59.650359','{\"saga-id\":\"01a2c061-6451-76b3-b673-3a6a5a8d181c\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(106,'01a2c061-728b-762a-a8c8-8005b4da9cd7',NULL,NULL,NULL,'saga.trip.timer','application/json',8478,NULL,'2026-12-29 05:59:01.515712','2026-12-29 05:59:02.892161','{\"saga-id\":\"01a2c061-6451-76b3-b673-3a6a5a8d181c\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(107,'01a2c061-81d7-7710-9530-7963b3e29a73',NULL,NULL,NULL,'saga.trip.reply','application/json',11556,NULL,'2026-12-29 05:59:05.431532','2026-12-29 05:59:06.974095','{\"saga-answer\":\"refused\",\"saga-command-id\":\"4075e5e1-9dc3-8a53-a4a3-911a52e8aa38\",\"saga-id\":\"01a2c061-6451-76b3-b673-3a6a5a8d181c\"}',0x7B7D,NULL),
(108,'01a2c061-87c5-7405-8939-27fead6071b3',NULL,NULL,NULL,'saga.trip.cancelled','application/json',16233,NULL,'2026-12-29 05:59:06.949981','2026-12-29 05:59:08.498039','{\"saga-code\":\"cancelled\",\"saga-id\":\"01a2c061-6451-76b3-b673-3a6a5a8d181c\"}',0x7B2274726970223A2263616E63656C6C6564227D,NULL),
(109,'01a2c061-a41d-73d8-b55f-4441a488bd61',NULL,NULL,NULL,'trip.planned','application/json',10014,NULL,'2026-12-29 05:59:14.205511','2026-12-29 05:59:15.560394',NULL,0x7B2274726970223A20226E656564735F76657273696F6E227D,NULL),
(110,'01a2c061-a94d-7234-bff9-21b328e6519f',NULL,NULL,NULL,'hotel.book','application/json',12431,NULL,'2026-12-29 05:59:15.534043','2026-12-29 05:59:17.241280','{\"saga-command-id\":\"b3db43e9-9e82-806b-9be3-f0016ca5304d\",\"saga-id\":\"01a2c061-a901-77e8-b043-80be33c38ba5\",\"saga-reply-type\":\"saga.trip.reply\",\"saga-round\":\"0\",\"saga-step\":\"hotel\"}',0x7B2274726970223A226E656564735F76657273696F6E227D,NULL),
(111,'01a2c061-a94d-7235-b0d3-becdb0d506bc',NULL,NULL,NULL,'saga.trip.timer','application/json',15463,'2026-12-29 06:59:15.493318','2026-12-29 05:59:15.534043','2026-12-29 05:59:17.241280','{\"saga-id\":\"01a2c061-a901-77e8-b043-80be33c38ba5\",\"saga-timer-generation\":\"1\"}',0x7B7D,NULL),
(112,'01a2c061-b6bd-74a2-8274-c07ce8d052cb',NULL,NULL,NULL,'saga.trip.reply','application/json',7613,NULL,'2026-12-29 05:59:18.977278','2026-12-29 05:59:20.545076','{\"saga-answer\":\"ok\",\"saga-command-id\":\"b3db43e9-9e82-806b-9be3-f0016ca5304d\",\"saga-id\":\"01a2c061-a901-77e8-b043-80be33c38ba5\"}',0x7B7D,NULL),
(113,'01a2c061-bcc9-7333-8216-747da19bcd9b',NULL,NULL,NULL,'saga.trip.stuck','application/json',3098,NULL,'2026-12-29 05:59:20.522093','2026-12-29 05:59:22.437293','{\"saga-code\":\"unknown_version\",\"saga-id\":\"01a2c061-a901-77e8-b043-80be33c38ba5\"}',0x7B7D,NULL),
(114,'01a2c061-bcca-729b-b968-6f5f3aafb4be',NULL,NULL,NULL,'saga.trip.timer','application/json',12898,'2026-12-29 05:59:50.513845','2026-12-29 05:59:20.522093','2026-12-29 05:59:22.437293','{\"saga-id\":\"01a2c061-a901-77e8-b043-80be33c38ba5\",\"saga-timer-generation\":\"2\"}',0x7B7D,NULL),
(115,'02a4686b-034d-11f2-ae77-02fc00000001',NULL,NULL,NULL,'search.changed','application/json',13891,NULL,'2026-12-29 05:59:29.333290','2026-12-29 05:59:33.551659',NULL,0x22747269676765726564203322,NULL),
(116,'d5adfb7f-e27a-8035-8125-fb5d312faf04',NULL,NULL,NULL,'search.changed','application/json',6740,NULL,'2026-12-29 05:59:31.851268','2026-12-29 05:59:33.551659',NULL,0x226D61726B6564203322,NULL),
(117,'b5f81680-c621-85d1-ad38-187fe9de9499',NULL,NULL,NULL,'search.changed','application/json',12836,NULL,'2026-12-29 05:59:31.884489','2026-12-29 05:59:33.551659',NULL,0x2264656C65746564203322,NULL),
(118,'01900000-0000-7000-8000-000000000013',NULL,NULL,NULL,'search.refused','application/json',1587,NULL,'2026-12-29 05:59:44.572530','2026-12-29 05:59:45.478134',NULL,'',NULL),
(119,'01900000-0000-7000-8000-000000000018',NULL,NULL,NULL,'search.retried','application/json',5560,NULL,'2026-12-29 05:59:47.475575','2026-12-29 05:59:47.751444',NULL,0x72657472696564,NULL),
(120,'01a2c062-2a3a-7d4b-a0d8-dcd5344915e5',NULL,NULL,NULL,'down.x','application/json',13282,NULL,'2026-12-29 05:59:48.538154','2026-12-29 05:59:51.703379',NULL,0x31,NULL),
(121,'01a2c062-2c3e-7448-b4e9-23d11458c8e8',NULL,NULL,NULL,'throttled.x','application/json',14759,NULL,'2026-12-29 05:59:49.054426','2026-12-29 05:59:51.703379',NULL,0x31,NULL),
(122,'01a2c062-2e9a-7ad9-b8a3-5e73a59125e8',NULL,NULL,NULL,'failing.x','application/json',2314,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(123,'01a2c062-2e9b-778b-b53b-1287f35b0e66',NULL,NULL,NULL,'failing.x','application/json',6451,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(124,'01a2c062-2e9b-788c-a47d-da9bbf3b8004',NULL,NULL,NULL,'failing.x','application/json',2456,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(125,'01a2c062-2e9b-7de6-9474-f78c72ff7b4a',NULL,NULL,NULL,'failing.x','application/json',4180,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(126,'01a2c062-2e9b-7d04-8990-00870c1e736e',NULL,NULL,NULL,'failing.x','application/json',10675,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(127,'01a2c062-2e9b-7bb4-96a7-531c92a004da',NULL,NULL,NULL,'failing.x','application/json',8463,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(128,'01a2c062-2ebc-725b-b661-4804ad74732c',NULL,NULL,NULL,'failing.x','application/json',10948,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(129,'01a2c062-2ebc-76bd-ae03-5309a78d12cd',NULL,NULL,NULL,'failing.x','application/json',11923,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(130,'01a2c062-2ebc-78bd-a626-c29e652ce8fd',NULL,NULL,NULL,'failing.x','application/json',2324,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(131,'01a2c062-2ebd-767e-bcc5-a217e8d5c25f',NULL,NULL,NULL,'failing.x','application/json',15073,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(132,'01a2c062-2ebd-70c8-8df4-cb947bf905f9',NULL,NULL,NULL,'failing.x','application/json',1684,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(133,'01a2c062-2ebd-7bd7-98ce-b863756182cf',NULL,NULL,NULL,'failing.x','application/json',3262,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(134,'01a2c062-2ebd-7b17-9272-c261f2726fdf',NULL,NULL,NULL,'failing.x','application/json',1365,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(135,'01a2c062-2efc-7842-8503-828c5a0f8204',NULL,NULL,NULL,'failing.x','application/json',11038,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(136,'01a2c062-2f0b-7718-9729-7aeb24bdc4ec',NULL,NULL,NULL,'failing.x','application/json',11473,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(137,'01a2c062-2f0b-7989-b746-68af6ecd913d',NULL,NULL,NULL,'failing.x','application/json',14619,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(138,'01a2c062-2f0c-7d11-909f-de6299143660',NULL,NULL,NULL,'failing.x','application/json',5012,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(139,'01a2c062-2f0c-7563-a19d-0438144e74ec',NULL,NULL,NULL,'failing.x','application/json',12289,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(140,'01a2c062-2f0c-7b14-af5f-0fc7ce613b25',NULL,NULL,NULL,'failing.x','application/json',5924,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(141,'01a2c062-2f0c-7dc1-a650-b6533836b83a',NULL,NULL,NULL,'failing.x','application/json',11977,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(142,'01a2c062-2f0c-7c19-a2a6-ef1271b3219e',NULL,NULL,NULL,'failing.x','application/json',11504,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(143,'01a2c062-2f0c-76b8-8a5e-6b62778dfe59',NULL,NULL,NULL,'failing.x','application/json',12891,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(144,'01a2c062-2f0c-7617-9c30-9261b2434790',NULL,NULL,NULL,'failing.x','application/json',10498,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(145,'01a2c062-2f0d-7076-889d-d6b4952e37b9',NULL,NULL,NULL,'failing.x','application/json',15892,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(146,'01a2c062-2f0d-7a49-9cf2-bc2acc4928a4',NULL,NULL,NULL,'failing.x','application/json',1262,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(147,'01a2c062-2f51-7f8a-ad6f-71521dce7281',NULL,NULL,NULL,'failing.x','application/json',849,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(148,'01a2c062-2f51-7c2f-a80e-0c38af4bf02e',NULL,NULL,NULL,'failing.x','application/json',13045,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(149,'01a2c062-2f51-7874-8b47-1670a83cae74',NULL,NULL,NULL,'failing.x','application/json',3098,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(150,'01a2c062-2f52-7678-8a2a-0adc97c12d94',NULL,NULL,NULL,'failing.x','application/json',8460,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(151,'01a2c062-2f52-7aea-8b0b-b7a2cc21623a',NULL,NULL,NULL,'failing.x','application/json',210,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(152,'01a2c062-2f52-7d5f-bee8-c4a824e23749',NULL,NULL,NULL,'failing.x','application/json',9446,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(153,'01a2c062-2f52-703e-a210-9adbc0c93393',NULL,NULL,NULL,'failing.x','application/json',7588,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(154,'01a2c062-2f52-7347-9bfd-15a7b2a0f5dc',NULL,NULL,NULL,'failing.x','application/json',3294,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(155,'01a2c062-2f52-75fd-9693-34ed22dec385',NULL,NULL,NULL,'failing.x','application/json',4262,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(156,'01a2c062-2f9e-7347-85ea-fa82bd2dcdb8',NULL,NULL,NULL,'failing.x','application/json',15929,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(157,'01a2c062-2f9e-787a-a4a3-08b700d82105',NULL,NULL,NULL,'failing.x','application/json',5187,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(158,'01a2c062-2f9e-7880-bee2-8c1f31ead42a',NULL,NULL,NULL,'failing.x','application/json',8975,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(159,'01a2c062-2f9e-7178-af06-51626e82d309',NULL,NULL,NULL,'failing.x','application/json',5342,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(160,'01a2c062-2f9e-79e3-b7a6-7f6150b7a7de',NULL,NULL,NULL,'failing.x','application/json',10514,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(161,'01a2c062-2f9e-7a1b-8e77-04e46952c22b',NULL,NULL,NULL,'failing.x','application/json',4669,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(162,'01a2c062-2f9e-7c40-90d0-5ccafeaf7204',NULL,NULL,NULL,'failing.x','application/json',10388,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(163,'01a2c062-2f9e-7d7c-ab5d-b71e3f259a09',NULL,NULL,NULL,'failing.x','application/json',8378,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(164,'01a2c062-2f9e-7b55-8072-6baf619648bc',NULL,NULL,NULL,'failing.x','application/json',7994,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(165,'01a2c062-2f9e-7e21-95d9-6d36690ff291',NULL,NULL,NULL,'failing.x','application/json',2647,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(166,'01a2c062-2f9f-7788-9097-1a7762936ebb',NULL,NULL,NULL,'failing.x','application/json',15010,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(167,'01a2c062-2f9f-77d9-bb98-c42ab2a649ef',NULL,NULL,NULL,'failing.x','application/json',15824,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(168,'01a2c062-2f9f-7722-bcab-77df2538bf7d',NULL,NULL,NULL,'failing.x','application/json',7314,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(169,'01a2c062-2f9f-78a2-b674-af08d1704c5b',NULL,NULL,NULL,'failing.x','application/json',6856,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(170,'01a2c062-2f9f-7a52-ac1b-dd8b27848427',NULL,NULL,NULL,'failing.x','application/json',12089,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(171,'01a2c062-2f9f-7112-874a-df691be06868',NULL,NULL,NULL,'failing.x','application/json',15469,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(172,'01a2c062-2f9f-73d8-9762-6eea75aaf524',NULL,NULL,NULL,'failing.x','application/json',1534,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(173,'01a2c062-2f9f-79b8-852a-f8bc86af44b3',NULL,NULL,NULL,'failing.x','application/json',2333,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(174,'01a2c062-2f9f-72a0-b620-a99cdb0a0b69',NULL,NULL,NULL,'failing.x','application/json',10830,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(175,'01a2c062-2f9f-774e-9a67-fbf582cd4c86',NULL,NULL,NULL,'failing.x','application/json',3209,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(176,'01a2c062-2f9f-7893-886a-459a5d1c455a',NULL,NULL,NULL,'failing.x','application/json',4461,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(177,'01a2c062-2f9f-7dd4-9ccb-d27b9be18342',NULL,NULL,NULL,'failing.x','application/json',12113,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(178,'01a2c062-2fa0-7847-9fc5-b6ff0ac574ed',NULL,NULL,NULL,'failing.x','application/json',8269,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(179,'01a2c062-2fa0-7f12-a764-e0f6e49b2bb1',NULL,NULL,NULL,'failing.x','application/json',607,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(180,'01a2c062-2fa0-77e6-ba1f-08b84e8f8426',NULL,NULL,NULL,'failing.x','application/json',9953,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(181,'01a2c062-2fa0-7fad-9e1c-a64121a4f2df',NULL,NULL,NULL,'failing.x','application/json',3477,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(182,'01a2c062-2fa0-7eac-a4a8-fc644772e5ee',NULL,NULL,NULL,'failing.x','application/json',5266,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(183,'01a2c062-2fa0-7881-a91e-cccc217cb2b0',NULL,NULL,NULL,'failing.x','application/json',4293,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(184,'01a2c062-2fa0-7061-b227-68c64ef0b35c',NULL,NULL,NULL,'failing.x','application/json',11687,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(185,'01a2c062-2fa0-7559-a5fb-745258b58349',NULL,NULL,NULL,'failing.x','application/json',10097,NULL,'2026-12-29 05:59:49.658239','2026-12-29 05:59:54.075538',NULL,0x31,NULL),
(186,'01a2c062-3365-703d-a72e-1944dd75db55',NULL,NULL,NULL,'saga.trip.timer','application/json',11005,'2026-12-29 06:00:20.812834','2026-12-29 05:59:50.885417','2026-12-29 05:59:51.703379','{\"saga-id\":\"01a2c061-a901-77e8-b043-80be33c38ba5\",\"saga-timer-generation\":\"3\"}',0x7B7D,NULL),
(187,'139988cb-034d-11f2-ae77-02fc00000001',NULL,NULL,NULL,'search.changed','application/json',13501,NULL,'2026-12-29 05:59:57.809391',NULL,NULL,0x22747269676765726564203422,NULL),
(188,'01a2c062-50a9-709d-b90a-1065db056e09',NULL,NULL,NULL,'report.due','application/json',12663,NULL,'2026-12-29 05:59:58.378122',NULL,'{\"postrider-schedule\":\"leap\",\"postrider-slot\":\"2026-12-29T05:59:58.348982Z\"}',0x7B7D,NULL),
(189,'01a2c062-5196-701b-b3a6-d11d3a213653',NULL,NULL,NULL,'participant.reply','application/json',15877,NULL,'2026-12-29 05:59:58.614353',NULL,'{\"saga-answer\":\"ok\",\"saga-command-id\":\"01900000-0000-7000-8000-000000000002\",\"saga-id\":\"01900000-0000-7000-8000-000000000001\"}',0x7B7D,NULL),
(190,'01a2c062-51dc-7632-8c4a-52acbdf30dea',NULL,NULL,NULL,'participant.reply','application/json',4740,NULL,'2026-12-29 05:59:58.684722',NULL,'{\"saga-answer\":\"refused\",\"saga-command-id\":\"01900000-0000-7000-8000-000000000002\",\"saga-id\":\"01900000-0000-7000-8000-000000000001\"}',0x7B7D,NULL),
(191,'01a2c062-51fe-7248-a4e6-aeab820a9916',NULL,NULL,NULL,'participant.reply','application/json',188,NULL,'2026-12-29 05:59:58.721279',NULL,'{\"saga-answer\":\"ok\",\"saga-command-id\":\"01900000-0000-7000-8000-000000000002\",\"saga-id\":\"01900000-0000-7000-8000-000000000001\"}',0x7B7D,NULL),
(192,'01a2c062-542a-76a1-8fb2-ab36b16aca62','order','9',NULL,'order.unread','application/json',12625,NULL,'2026-12-29 05:59:59.274583',NULL,NULL,0x756E72656164,NULL),
(193,'01a2c062-5590-7117-a02c-21f60d45372d',NULL,NULL,NULL,'ship','application/json',6518,NULL,'2026-12-29 05:59:59.632658','2026-12-29 05:59:59.632234',NULL,0x2272756E6E696E6722,NULL);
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
(118,'search','01900000-0000-7000-8000-000000000013','2026-12-29 05:59:45.419751','http_400','no room'),
(119,'search','01900000-0000-7000-8000-000000000018','2026-12-29 05:59:47.692201','http_400','no room');
/*!40000 ALTER TABLE `outbox_excerpts` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_housekeeping`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_housekeeping` (
  `id` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `process` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `name` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `dead_after_ms` bigint(20) NOT NULL,
  `events_ms` bigint(20) DEFAULT NULL,
  `keys_ms` bigint(20) DEFAULT NULL,
  `receipts_ms` bigint(20) DEFAULT NULL,
  `workers_ms` bigint(20) DEFAULT NULL,
  `archives` bigint(20) NOT NULL,
  `schedules` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `live_until` datetime(6) NOT NULL,
  `recovers_until` datetime(6) DEFAULT NULL,
  `fires_until` datetime(6) DEFAULT NULL,
  `purger` varchar(64) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `purges_until` datetime(6) DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_housekeeping` WRITE;
/*!40000 ALTER TABLE `outbox_housekeeping` DISABLE KEYS */;
INSERT INTO `outbox_housekeeping` VALUES
('50cbd27f3d9383c4caa891257578d76416bda440bd2e12b09fb69a66bff9f59d','relay','',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 05:59:54.699978',NULL,NULL,'',NULL),
('5bbc9f0b0e2662e99d0d0bbc04bc99e245e413e504b8d9e25bc7c413c6561259','worker','done',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 05:55:05.286502',NULL,NULL,'',NULL),
('74033317854db37d962dc82b7c586d968a82ce1dccbe7250eebf935b5bd53296','worker','shop',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 05:56:48.609749',NULL,NULL,'',NULL),
('791cdbd53afcf50f707653b3c8252625f0da4bc49d05cda87fe1f47d5a53d7de','worker','running',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 06:00:45.145456','2026-12-29 06:00:45.145456','2026-12-29 06:00:45.145456','3904213806002253328','2026-12-29 06:00:45.145456'),
('c075246afd0c186dcfbcd2f2000a6bf8c14328d63fed44dee5ee4a7a5a79cf0b','receiver','crm',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 05:57:03.005510',NULL,NULL,'',NULL),
('dc2db94af17889a77f74f4fab0e2508d85e1f73fa4a60a3adbad5f1f38990639','worker','crashed',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 05:55:56.283230','2026-12-29 05:55:56.283230','2026-12-29 05:55:56.283230','7863319620128901783','2026-12-29 05:55:56.283230'),
('f5308228aa1806db0a753e02fed551412e1889f8adf3c9057411c7595e1ecb99','worker','failing',30000,NULL,NULL,NULL,NULL,0,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 05:55:22.238742',NULL,NULL,'',NULL);
/*!40000 ALTER TABLE `outbox_housekeeping` ENABLE KEYS */;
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
('01a2c05d-dcd6-704d-a706-70092ef99e1c','01a2c05d-ebad-723e-8dd9-7f48cedb9818',1,'2026-12-29 05:55:19.797978','worker_died','','01a2c05d-e9ad-72e1-9161-85446802548f'),
('01a2c05d-f871-705c-bb5d-80bcc88950ff','01a2c05e-118d-73fc-a6ee-1ef39a4a6fd0',1,'2026-12-29 05:55:20.697384','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2c05e-0fd6-725b-b13d-43ebe51fd058'),
('01a2c05e-025c-74b3-85d5-084e82250b15','01a2c05e-11c2-733c-9588-cb31fdcefaf7',1,'2026-12-29 05:55:20.864765','exit_1','The command ended with 1 and wrote 0 bytes of output','01a2c05e-0fd6-725b-b13d-43ebe51fd058'),
('01a2c05e-8b69-70da-83f6-6721ee6834eb','01a2c05e-d745-7125-bdca-60af040015b3',1,'2026-12-29 05:56:10.955057','broken','','01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb'),
('01a2c05e-9393-738e-8f57-e4779b0ed0c7','01a2c05e-d8c2-7265-857f-8d4ff3599392',1,'2026-12-29 05:56:11.385469','broken','','01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb');
/*!40000 ALTER TABLE `outbox_job_failures` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_job_results`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_job_results` (
  `delivery_id` char(36) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  `result` mediumtext CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL,
  PRIMARY KEY (`delivery_id`),
  CONSTRAINT `outbox_job_results_delivery_id_fkey` FOREIGN KEY (`delivery_id`) REFERENCES `outbox_deliveries` (`id`) ON DELETE CASCADE
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_job_results` WRITE;
/*!40000 ALTER TABLE `outbox_job_results` DISABLE KEYS */;
INSERT INTO `outbox_job_results` VALUES
('01a2c05e-8241-766b-bbb5-2d882108c276','{\"sum\":3}'),
('01a2c05f-3e20-75b0-a60c-36ec9069d200','{\"sum\":7}');
/*!40000 ALTER TABLE `outbox_job_results` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_job_schedules`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_job_schedules` (
  `name` varchar(255) NOT NULL,
  `cron` varchar(256) NOT NULL,
  `time_zone` varchar(255) NOT NULL,
  `job` varchar(255) NOT NULL,
  `queue` varchar(255) NOT NULL,
  `options` mediumtext NOT NULL,
  `payload` mediumtext NOT NULL,
  `decided_until` datetime(6) NOT NULL,
  `next_at` datetime(6) NOT NULL,
  `declared_until` datetime(6) DEFAULT NULL,
  `paused_at` datetime(6) DEFAULT NULL,
  `last_slot_at` datetime(6) DEFAULT NULL,
  `last_job_id` varchar(36) DEFAULT NULL,
  `problem` text DEFAULT NULL,
  PRIMARY KEY (`name`),
  KEY `outbox_job_schedules_next_idx` (`next_at`),
  CONSTRAINT `name_is_not_empty` CHECK (`name` <> ''),
  CONSTRAINT `options_have_at_most_64_kib` CHECK (octet_length(`options`) <= 65536),
  CONSTRAINT `payload_has_at_most_64_kib` CHECK (octet_length(`payload`) <= 65536)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_nopad_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_job_schedules` WRITE;
/*!40000 ALTER TABLE `outbox_job_schedules` DISABLE KEYS */;
INSERT INTO `outbox_job_schedules` VALUES
('declared','0 0 29 2 *','Europe/Berlin','add','shop','{\"max_deaths\":2,\"on_worker_death\":\"retry\",\"priority\":0,\"retry_delays\":[1000,5000,30000,120000,600000],\"timeout_limit_ms\":86400000,\"timeout_ms\":600000}','{\"numbers\":[2,29]}','2026-12-29 05:56:05.781275','2028-02-28 23:00:00.000000','2026-12-29 05:57:24.373965',NULL,NULL,NULL,NULL),
('minutely','* * * * *','UTC','add','shop','{\"max_deaths\":2,\"on_worker_death\":\"retry\",\"priority\":0,\"retry_delays\":[1000,5000,30000,120000,600000],\"timeout_limit_ms\":86400000,\"timeout_ms\":600000}','{\"numbers\": [60]}','2026-12-29 06:00:03.139882','2026-12-29 06:00:03.139882',NULL,NULL,NULL,NULL,NULL),
('paused','* * * * *','UTC','add','shop','{\"max_deaths\":2,\"on_worker_death\":\"retry\",\"priority\":0,\"retry_delays\":[1000,5000,30000,120000,600000],\"timeout_limit_ms\":86400000,\"timeout_ms\":600000}','{\"numbers\": [61]}','2026-12-29 06:00:03.842308','2026-12-29 06:00:03.842308',NULL,'2026-12-29 06:00:04.577273',NULL,NULL,NULL);
/*!40000 ALTER TABLE `outbox_job_schedules` ENABLE KEYS */;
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
('shop','13','01900000-0000-7000-8000-000000000013',0x4056C21F4474DCB5CF5B8D395508BCE8A293FA2C9C029035F2A991D2CED1562F,'2026-12-29 05:59:44.497282');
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
(0,NULL,57,NULL,'186',0,0,NULL,NULL),
(1,NULL,57,NULL,'186',0,0,NULL,NULL),
(2,NULL,57,NULL,'186',0,0,NULL,NULL),
(3,NULL,57,NULL,'186',0,0,NULL,NULL),
(4,NULL,57,NULL,'186',0,0,NULL,NULL),
(5,NULL,57,NULL,'186',1,0,NULL,NULL),
(6,NULL,57,NULL,'186',1,0,NULL,NULL),
(7,NULL,57,NULL,'186',0,0,NULL,NULL),
(8,NULL,57,NULL,'186',0,0,NULL,NULL),
(9,NULL,57,NULL,'186',0,0,NULL,NULL),
(10,NULL,57,NULL,'186',1,0,NULL,NULL),
(11,NULL,57,NULL,'186',0,0,NULL,NULL),
(12,NULL,57,NULL,'186',0,0,NULL,NULL),
(13,NULL,57,NULL,'186',0,0,NULL,NULL),
(14,NULL,57,NULL,'186',0,0,NULL,NULL),
(15,NULL,57,NULL,'186',0,0,NULL,NULL),
(16,NULL,57,NULL,'186',0,0,NULL,NULL),
(17,NULL,57,NULL,'186',0,0,NULL,NULL),
(18,NULL,57,NULL,'186',1,0,NULL,NULL),
(19,NULL,57,NULL,'186',0,0,NULL,NULL),
(20,NULL,57,NULL,'186',0,0,NULL,NULL),
(21,NULL,57,NULL,'186',0,0,NULL,NULL),
(22,NULL,57,NULL,'186',0,0,NULL,NULL),
(23,NULL,57,NULL,'186',0,0,NULL,NULL),
(24,NULL,57,NULL,'186',0,0,NULL,NULL),
(25,NULL,57,NULL,'186',0,0,NULL,NULL),
(26,NULL,57,NULL,'186',0,0,NULL,NULL),
(27,NULL,57,NULL,'186',0,0,NULL,NULL),
(28,NULL,57,NULL,'186',0,0,NULL,NULL),
(29,NULL,57,NULL,'186',0,0,NULL,NULL),
(30,NULL,57,NULL,'186',0,0,NULL,NULL),
(31,NULL,57,NULL,'186',0,0,NULL,NULL),
(32,NULL,57,NULL,'186',0,0,NULL,NULL),
(33,NULL,57,NULL,'186',0,0,NULL,NULL),
(34,NULL,57,NULL,'186',0,0,NULL,NULL),
(35,NULL,57,NULL,'186',0,0,NULL,NULL),
(36,NULL,57,NULL,'186',0,0,NULL,NULL),
(37,NULL,57,NULL,'186',0,0,NULL,NULL),
(38,NULL,57,NULL,'186',0,0,NULL,NULL),
(39,NULL,57,NULL,'186',0,0,NULL,NULL),
(40,NULL,57,NULL,'186',0,0,NULL,NULL),
(41,NULL,57,NULL,'186',0,0,NULL,NULL),
(42,NULL,57,NULL,'186',0,0,NULL,NULL),
(43,NULL,57,NULL,'186',0,0,NULL,NULL),
(44,NULL,57,NULL,'186',0,0,NULL,NULL),
(45,NULL,57,NULL,'186',0,0,NULL,NULL),
(46,NULL,57,NULL,'186',0,0,NULL,NULL),
(47,NULL,57,NULL,'186',0,0,NULL,NULL),
(48,NULL,57,NULL,'186',0,0,NULL,NULL),
(49,NULL,57,NULL,'186',0,0,NULL,NULL),
(50,NULL,57,NULL,'186',0,0,NULL,NULL),
(51,NULL,57,NULL,'186',0,0,NULL,NULL),
(52,NULL,57,NULL,'186',0,0,NULL,NULL),
(53,NULL,57,NULL,'186',0,0,NULL,NULL),
(54,NULL,57,NULL,'186',0,0,NULL,NULL),
(55,NULL,57,NULL,'186',0,0,NULL,NULL),
(56,NULL,57,NULL,'186',1,0,NULL,NULL),
(57,NULL,57,NULL,'186',0,0,NULL,NULL),
(58,NULL,57,NULL,'186',0,0,NULL,NULL),
(59,NULL,57,NULL,'186',0,0,NULL,NULL),
(60,NULL,57,NULL,'186',0,0,NULL,NULL),
(61,NULL,57,NULL,'186',0,0,NULL,NULL),
(62,NULL,57,NULL,'186',0,0,NULL,NULL),
(63,NULL,57,NULL,'186',0,0,NULL,NULL);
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
('waiting','2026-12-29 05:55:33.374503','ops','',NULL,NULL,0,NULL);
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
(1,'search','completed','2026-12-29 04:59:34.644362','2026-12-29 05:59:34.644556','','','',0,0,0,0,1000,117,117,3,3,0,'','relay',1,'2026-12-29 05:59:35.729517','ops','','2026-12-29 05:59:34.779082','2026-12-29 05:59:35.763957'),
(2,'search','failed','2026-12-29 04:59:38.427666','2026-12-29 05:59:38.464424','','','',0,0,0,0,1000,114,117,3,0,0,'Event 02a4686b-034d-11f2-ae77-02fc00000001 could not be delivered (http_400: 127.0.0.1:36433 answered 400. Ask the owner of the endpoint if this repeats.).','relay',1,'2026-12-29 05:59:39.549373','ops','','2026-12-29 05:59:38.921448','2026-12-29 05:59:39.630165'),
(3,'search','cancelled','2026-12-29 04:59:55.328543','2026-12-29 05:59:55.351986','','','',0,0,0,0,1000,114,117,3,0,0,'','',0,'2026-12-29 05:59:55.541267','ops','','2026-12-29 05:59:55.541267','2026-12-29 05:59:56.386617'),
(4,'search','running','2026-12-29 04:59:56.823956','2026-12-29 05:59:56.824208','','','',0,0,0,0,1000,114,117,3,0,0,'','',0,'2026-12-29 05:59:56.975159','ops','','2026-12-29 05:59:56.975159','2026-12-29 05:59:56.975159');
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
('down','down','http_503','127.0.0.1:35427 answered 503. Ask the owner of the endpoint if this repeats.','http://127.0.0.1:35427/hook','relay','2026-12-29 05:59:51.665587','2026-12-29 05:59:53.309586','2026-12-29 05:59:53.749280'),
('failing','failing','route_suspect','','http://127.0.0.1:38281/hook','relay','2026-12-29 05:59:53.500082',NULL,'2026-12-29 05:59:53.758443'),
('throttled','throttled','throttled','','http://127.0.0.1:40299/hook','relay','2026-12-29 05:59:51.644724','2026-12-29 05:59:57.260667','2026-12-29 05:59:54.385849');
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
('2026-12-29 05:54:50.185000','relay','[{\"name\":\"orders\",\"to\":\"http://127.0.0.1:37859/hook\",\"job\":false,\"events\":[\"order.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"recorded\",\"to\":\"file:recorded.jsonl\",\"job\":false,\"events\":[\"order.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"paused\",\"to\":\"file:paused.jsonl\",\"job\":false,\"events\":[\"order.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"sagas\",\"to\":\"sagas:sagas.toml\",\"job\":false,\"events\":[\"trip.*\",\"saga.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"commands\",\"to\":\"file:commands.jsonl\",\"job\":false,\"events\":[\"hotel.*\",\"card.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"search\",\"to\":\"http://127.0.0.1:36433/hook\",\"job\":false,\"events\":[\"search.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"down\",\"to\":\"http://127.0.0.1:35427/hook\",\"job\":false,\"events\":[\"down.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"failing\",\"to\":\"http://127.0.0.1:38281/hook\",\"job\":false,\"events\":[\"failing.*\"],\"aggregate_types\":[],\"match_headers\":[]},{\"name\":\"throttled\",\"to\":\"http://127.0.0.1:40299/hook\",\"job\":false,\"events\":[\"throttled.*\"],\"aggregate_types\":[],\"match_headers\":[]}]');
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
('paused','paused','ops','maintenance','2026-12-29 05:54:53.028138');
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
('leap','0 0 29 2 *','UTC','report.due','one',10,'93baf737b75f6bd33ac968e4865006f8f1c70ef004c01823f561782bde9052b4','2026-12-29 05:54:49.863249','2026-12-29 05:59:58.348982','01a2c062-50a9-709d-b90a-1065db056e09',NULL,NULL,'','2026-12-29 05:54:49.863249');
/*!40000 ALTER TABLE `outbox_schedules` ENABLE KEYS */;
UNLOCK TABLES;
DROP TABLE IF EXISTS `outbox_service_failures`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `outbox_service_failures` (
  `service` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `relay` varchar(255) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin NOT NULL,
  `detail` text CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci NOT NULL,
  `needs_operator` bigint(20) NOT NULL,
  `since` datetime(6) NOT NULL,
  `reported_at` datetime(6) NOT NULL,
  PRIMARY KEY (`service`,`relay`)
) ENGINE=InnoDB DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `outbox_service_failures` WRITE;
/*!40000 ALTER TABLE `outbox_service_failures` DISABLE KEYS */;
/*!40000 ALTER TABLE `outbox_service_failures` ENABLE KEYS */;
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
('throttled','2026-12-29 05:59:56.703379');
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
('01a2c05d-d277-723d-b7fd-95c5adbe9c14','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',19987,'0.2.0','[\"done\"]','stopped','2026-12-29 05:55:04.309310','2026-12-29 05:55:05.156264'),
('01a2c05d-e9ad-72e1-9161-85446802548f','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',20108,'0.2.0','[\"crashed\"]','dead','2026-12-29 05:55:10.046597','2026-12-29 05:55:10.046597'),
('01a2c05e-0fd6-725b-b13d-43ebe51fd058','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',20418,'0.2.0','[\"failing\"]','stopped','2026-12-29 05:55:19.685841','2026-12-29 05:55:21.878094'),
('01a2c05e-c6b2-8270-9de0-5abf8fdcc5bb','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',21552,'0.2.0','[\"shop\"]','stopped','2026-12-29 05:56:06.650395','2026-12-29 05:56:26.269931'),
('01a2c05f-5b54-87a7-9f28-bb0e0cf3ae7c','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',22522,'0.2.0','[\"shop\"]','stopped','2026-12-29 05:56:44.565170','2026-12-29 05:56:48.449709'),
('01a2c062-5831-7198-a21c-d90565667e93','worker','vm/5e864a29-02fa-4104-aae3-1714b27cea44/4026531836',27878,'0.2.0','[\"running\"]','running','2026-12-29 06:00:00.316672','2026-12-29 06:00:00.316672');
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
) ENGINE=InnoDB AUTO_INCREMENT=34 DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

LOCK TABLES `postrider_audit` WRITE;
/*!40000 ALTER TABLE `postrider_audit` DISABLE KEYS */;
INSERT INTO `postrider_audit` VALUES
(1,'2026-12-29 05:54:47.936712','uid 0','migrate','schema','','from 0 to 18'),
(2,'2026-12-29 05:54:51.596967','ops','purge','events','','1 events, archived'),
(3,'2026-12-29 05:54:53.028138','ops','route_pause','paused','maintenance',''),
(4,'2026-12-29 05:55:01.101328','ops','dead_discard','01a2c05d-c1b3-761d-ba7b-69f02c37bf63','',''),
(5,'2026-12-29 05:55:01.101328','ops','dead_discard','route=orders limit=1','','1 dead letters'),
(6,'2026-12-29 05:55:02.113412','uid 0','job_enqueue','01a2c05d-cb61-714d-b252-96dd2f26e350','','done ship'),
(7,'2026-12-29 05:55:06.565053','uid 0','job_enqueue','01a2c05d-dcd6-704d-a706-70092ef99e1c','','crashed ship'),
(8,'2026-12-29 05:55:13.614767','uid 0','job_enqueue','01a2c05d-f871-705c-bb5d-80bcc88950ff','','failing ship'),
(9,'2026-12-29 05:55:16.187790','uid 0','job_enqueue','01a2c05e-025c-74b3-85d5-084e82250b15','','failing ship'),
(10,'2026-12-29 05:55:24.737294','ops','dead_discard','01a2c05d-f871-705c-bb5d-80bcc88950ff','',''),
(11,'2026-12-29 05:55:27.280029','uid 0','job_enqueue','01a2c05e-2dd3-748f-8644-3988590630e4','','cancelled ship'),
(12,'2026-12-29 05:55:29.369460','ops','job_cancel','01a2c05e-2dd3-748f-8644-3988590630e4','',''),
(13,'2026-12-29 05:55:31.594614','uid 0','job_enqueue','01a2c05e-3e9f-76cc-a1a6-fa22fe24c21f','','waiting ship'),
(14,'2026-12-29 05:55:33.374503','ops','queue_pause','waiting','',''),
(15,'2026-12-29 05:55:48.927372','uid 0','job_enqueue','01a2c05e-8241-766b-bbb5-2d882108c276','','shop add'),
(16,'2026-12-29 05:55:51.222622','uid 0','job_enqueue','01a2c05e-8b69-70da-83f6-6721ee6834eb','','shop add'),
(17,'2026-12-29 05:55:53.363758','uid 0','job_enqueue','01a2c05e-9393-738e-8f57-e4779b0ed0c7','','shop add'),
(18,'2026-12-29 05:56:36.985303','ops','dead_retry','01a2c05e-8b69-70da-83f6-6721ee6834eb','','01a2c05f-3e20-75b0-a60c-36ec9069d200'),
(19,'2026-12-29 05:59:24.437297','uid 0','adopt','marked','','method mark, columns key=id,id=id,type=event_type,payload=payload,sent=sent'),
(20,'2026-12-29 05:59:26.607637','uid 0','adopt','deleted','','method delete, columns key=id,id=id,type=event_type,payload=payload'),
(21,'2026-12-29 05:59:28.901550','uid 0','adopt','triggered','','method trigger, columns key=id,id=id,type=event_type,payload=payload'),
(22,'2026-12-29 05:59:34.805339','ops','replay','search','','replay 1: 3 events written from 2026-12-29T04:59:34.644362Z until 2026-12-29T05:59:34.644556Z'),
(23,'2026-12-29 05:59:38.975794','ops','replay','search','','replay 2: 3 events written from 2026-12-29T04:59:38.427666Z until 2026-12-29T05:59:38.464424Z'),
(24,'2026-12-29 05:59:55.565571','ops','replay','search','','replay 3: 3 events written from 2026-12-29T04:59:55.328543Z until 2026-12-29T05:59:55.351986Z'),
(25,'2026-12-29 05:59:56.389783','ops','replay_cancel','search','','replay 3: 0 of 3 events sent'),
(26,'2026-12-29 05:59:56.991403','ops','replay','search','','replay 4: 3 events written from 2026-12-29T04:59:56.823956Z until 2026-12-29T05:59:56.824208Z'),
(27,'2026-12-29 05:59:58.348982','ops','schedule_run','leap','','01a2c062-50a9-709d-b90a-1065db056e09'),
(28,'2026-12-29 05:59:59.632234','uid 0','job_enqueue','01a2c062-5590-7116-bea2-f52c251cf327','','running ship'),
(29,'2026-12-29 06:00:01.849367','ops','dead_retry','01a2c05e-9393-738e-8f57-e4779b0ed0c7','','01a2c062-5e42-779f-8f12-9836cd228cd2'),
(30,'2026-12-29 06:00:02.481457','ops','dead_retry','01a2c062-26f1-72eb-887c-954b303b8059','','01a2c062-60be-757e-b0e3-17e0c2ac3e8d'),
(31,'2026-12-29 06:00:03.141061','ops','schedule_set','minutely','','add * * * * * UTC'),
(32,'2026-12-29 06:00:03.853965','ops','schedule_set','paused','','add * * * * * UTC'),
(33,'2026-12-29 06:00:04.592008','ops','schedule_pause','paused','','');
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
(1,'create_outbox','2026-12-29 05:54:43.757529'),
(2,'create_outbox_keys','2026-12-29 05:54:43.918716'),
(3,'create_inbox','2026-12-29 05:54:44.062008'),
(4,'create_jobs','2026-12-29 05:54:44.386190'),
(5,'create_schedules','2026-12-29 05:54:44.578093'),
(6,'create_inbox_messages','2026-12-29 05:54:44.843349'),
(7,'create_sagas','2026-12-29 05:54:45.193562'),
(8,'update_insert_trigger','2026-12-29 05:54:45.410284'),
(9,'create_excerpts','2026-12-29 05:54:45.647972'),
(10,'create_route_health','2026-12-29 05:54:45.965550'),
(11,'create_adoptions','2026-12-29 05:54:46.237302'),
(12,'create_replays','2026-12-29 05:54:46.453290'),
(13,'speed_up_writing','2026-12-29 05:54:46.641976'),
(14,'create_service_failures','2026-12-29 05:54:46.895139'),
(15,'create_housekeeping','2026-12-29 05:54:47.131476'),
(16,'create_receivers','2026-12-29 05:54:47.373351'),
(17,'create_job_results_and_schedules','2026-12-29 05:54:47.609386'),
(18,'speed_up_jobs','2026-12-29 05:54:47.835587');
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
('01900000-0000-7000-8000-000000000001','step_1','done',0,'',0x7B7D,'2026-12-29 05:59:58.613329'),
('01900000-0000-7000-8000-000000000001','step_2','refused',0,'',0x7B7D,'2026-12-29 05:59:58.666507'),
('01900000-0000-7000-8000-000000000001','step_3','undone',0,'',0x7B7D,'2026-12-29 05:59:58.703793'),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2235613436353031622D653761622D383466362D393962642D32383331383839653333653922,'2026-12-29 05:56:15.575161'),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','local/step/parts','open',0,0x7B226E223A332C226B696E64223A226368696C6472656E222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A302C2273616761223A226F72646572222C226368696C6472656E223A327D,0x6E756C6C,'2026-12-29 05:56:19.014558'),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:14.691260'),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','local/step/approved','open',0,0x7B226E223A332C226B696E64223A2277616974222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22222C22617474656D707473223A302C22726F756E64223A307D,0x6E756C6C,'2026-12-29 05:56:18.209460'),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2262383635343438642D386130642D386136312D383063392D32316534653462396435373222,'2026-12-29 05:56:16.086206'),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:14.488589'),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14','local/step/charge','undone',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22646F6E65222C22617474656D707473223A302C22726F756E64223A307D,0x2239633264613338352D346162622D386462342D393761332D36303432626438626433663322,'2026-12-29 05:56:16.250817'),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14','local/step/stock','undone',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22646F6E65222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:13.874145'),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/approved','open',0,0x7B226E223A342C226B696E64223A2277616974222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22222C22617474656D707473223A302C22726F756E64223A307D,0x6E756C6C,'2026-12-29 05:56:25.145323'),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2232646338333232332D623765352D386661662D383533342D31653736393434373930336222,'2026-12-29 05:56:15.558684'),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/parts','done',0,0x7B226E223A332C226B696E64223A226368696C6472656E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A302C2273616761223A226F72646572222C226368696C6472656E223A317D,0x5B2270617274225D,'2026-12-29 05:56:18.418067'),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:13.893290'),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2262643833636265642D323566372D383538662D623362332D31303730616163356537376622,'2026-12-29 05:56:15.860064'),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','local/step/hotel','open',0,0x7B226E223A332C226B696E64223A2263616C6C222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x6E756C6C,'2026-12-29 05:56:18.375075'),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:14.691637'),
('90eb7403-4c26-8b56-a99c-27329e9d49ad','local/step/approved','open',0,0x7B226E223A332C226B696E64223A2277616974222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22222C22617474656D707473223A302C22726F756E64223A307D,0x6E756C6C,'2026-12-29 05:56:23.912030'),
('90eb7403-4c26-8b56-a99c-27329e9d49ad','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2239356132646462622D393939312D383365362D613063302D63313136663931363631656322,'2026-12-29 05:56:22.601427'),
('90eb7403-4c26-8b56-a99c-27329e9d49ad','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:21.589771'),
('962f2d28-4464-823d-aa02-cd20c5e813b3','local/result','done',0,'',0x226561726C7922,'2026-12-29 05:56:23.973677'),
('962f2d28-4464-823d-aa02-cd20c5e813b3','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2265336561373762362D663530362D383935352D623436302D64633262663033663965626622,'2026-12-29 05:56:22.380390'),
('962f2d28-4464-823d-aa02-cd20c5e813b3','local/step/ship','done',0,0x7B226E223A332C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x227368697070656422,'2026-12-29 05:56:23.465985'),
('962f2d28-4464-823d-aa02-cd20c5e813b3','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:21.390350'),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/result','done',0,'',0x227368697070656422,'2026-12-29 05:56:19.014393'),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2232373136356436612D663733382D383838652D393032322D33333063353663643766623422,'2026-12-29 05:56:15.621827'),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/step/ship','done',0,0x7B226E223A332C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x227368697070656422,'2026-12-29 05:56:17.832295'),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:13.813599'),
('ade3fb92-8fde-84e6-9f65-38ea736cf818','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2266646165386137332D656237652D383461392D623632662D62303934353531653837323022,'2026-12-29 05:56:47.145845'),
('ade3fb92-8fde-84e6-9f65-38ea736cf818','local/step/pause','open',0,0x7B226E223A332C226B696E64223A22736C656570222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22222C22617474656D707473223A302C22726F756E64223A307D,0x6E756C6C,'2026-12-29 05:56:47.663782'),
('ade3fb92-8fde-84e6-9f65-38ea736cf818','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:46.646208'),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/reply/13f9dcb1-e706-810c-8b59-90370ba567cf','done',0,'',0x7B7D,'2026-12-29 05:56:30.151255'),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2266363066373865332D623565372D383331652D623336302D32323632613431636632626522,'2026-12-29 05:56:15.687822'),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/step/hotel','done',0,0x7B226E223A332C226B696E64223A2263616C6C222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A2273746172746564222C22617474656D707473223A302C22726F756E64223A307D,0x7B7D,'2026-12-29 05:56:18.109188'),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:13.829563'),
('c8026c08-bd32-8f70-a841-55ac6f576554','local/signal/approved/01a2c05f-80c1-79a4-82f4-df397a1a42e0','open',0,0x617070726F766564,0x74727565,'2026-12-29 05:56:54.116046'),
('c8026c08-bd32-8f70-a841-55ac6f576554','local/step/approved','open',0,0x7B226E223A332C226B696E64223A2277616974222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22222C22617474656D707473223A302C22726F756E64223A307D,0x6E756C6C,'2026-12-29 05:56:18.196599'),
('c8026c08-bd32-8f70-a841-55ac6f576554','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2234333934336238382D303137612D386164662D383533322D37653531643965393730653522,'2026-12-29 05:56:16.030573'),
('c8026c08-bd32-8f70-a841-55ac6f576554','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:14.645136'),
('c9b16260-9736-8a7a-a86b-85a9c1de42de','local/step/approved','open',0,0x7B226E223A332C226B696E64223A2277616974222C22737461747573223A2273746172746564222C22636F6465223A22222C22756E646F223A22222C22617474656D707473223A302C22726F756E64223A307D,0x6E756C6C,'2026-12-29 05:56:18.353273'),
('c9b16260-9736-8a7a-a86b-85a9c1de42de','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2238643934326336372D393763312D386635352D623536382D61376533346535343631643322,'2026-12-29 05:56:16.086987'),
('c9b16260-9736-8a7a-a86b-85a9c1de42de','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:14.707416'),
('e3576e86-a4d1-8990-af02-92b253b182db','local/result','done',0,'',0x227061727422,'2026-12-29 05:56:23.218416'),
('e3576e86-a4d1-8990-af02-92b253b182db','local/step/charge','done',0,0x7B226E223A322C226B696E64223A2273746570222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2265303238626566312D306663352D383930662D613964662D65343236663538353032333522,'2026-12-29 05:56:20.969695'),
('e3576e86-a4d1-8990-af02-92b253b182db','local/step/ship','done',0,0x7B226E223A332C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x227368697070656422,'2026-12-29 05:56:22.457418'),
('e3576e86-a4d1-8990-af02-92b253b182db','local/step/stock','done',0,0x7B226E223A312C226B696E64223A227472616E73616374696F6E222C22737461747573223A226F6B222C22636F6465223A22222C22756E646F223A22647565222C22617474656D707473223A302C22726F756E64223A307D,0x2274616B656E22,'2026-12-29 05:56:20.094750');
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
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e',1,'2026-12-29 05:57:05.619420','started','',0x76657273696F6E2031,''),
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e',2,'2026-12-29 05:57:05.619420','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e',3,'2026-12-29 05:57:11.693842','reply','hotel',0x6F6B,''),
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e',4,'2026-12-29 05:57:11.693842','sent','card',0x636172642E636861726765,''),
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e',5,'2026-12-29 05:57:18.242629','timer','card',0x74696D656F7574,''),
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e',6,'2026-12-29 05:57:18.242629','state','',0x72756E6E696E67202D3E206E656564735F6465636973696F6E,''),
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e',7,'2026-12-29 05:57:18.242629','stuck','',0x7069766F745F756E6B6E6F776E,''),
('01a2c05f-d6d5-70a6-87ba-93c3e74d4057',1,'2026-12-29 05:57:16.126761','started','',0x76657273696F6E2031,''),
('01a2c05f-d6d5-70a6-87ba-93c3e74d4057',2,'2026-12-29 05:57:16.126761','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c05f-ed17-7300-a2f0-b29eab6b7682',1,'2026-12-29 05:57:21.829779','started','',0x76657273696F6E2031,''),
('01a2c05f-ed17-7300-a2f0-b29eab6b7682',2,'2026-12-29 05:57:21.829779','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c05f-ed17-7300-a2f0-b29eab6b7682',3,'2026-12-29 05:57:28.040377','reply','hotel',0x6F6B,''),
('01a2c05f-ed17-7300-a2f0-b29eab6b7682',4,'2026-12-29 05:57:28.040377','sent','card',0x636172642E636861726765,''),
('01a2c05f-ed17-7300-a2f0-b29eab6b7682',5,'2026-12-29 05:57:33.440132','reply','card',0x6F6B,''),
('01a2c05f-ed17-7300-a2f0-b29eab6b7682',6,'2026-12-29 05:57:33.440132','state','',0x72756E6E696E67202D3E2077616974696E67,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',1,'2026-12-29 05:57:39.022256','started','',0x76657273696F6E2031,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',2,'2026-12-29 05:57:39.022256','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',3,'2026-12-29 05:57:44.874548','reply','hotel',0x6F6B,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',4,'2026-12-29 05:57:44.874548','sent','card',0x636172642E636861726765,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',5,'2026-12-29 05:57:49.894964','reply','card',0x6F6B,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',6,'2026-12-29 05:57:49.894964','state','',0x72756E6E696E67202D3E2077616974696E67,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',7,'2026-12-29 05:57:53.105315','operator','journey',0x7369676E616C,0x6F7073),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',8,'2026-12-29 05:57:53.105315','state','',0x77616974696E67202D3E2072756E6E696E67,''),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2',9,'2026-12-29 05:57:56.022390','state','',0x72756E6E696E67202D3E20636F6D706C65746564,''),
('01a2c060-72fa-71ea-983e-812213bdf1ed',1,'2026-12-29 05:57:56.091498','started','',0x76657273696F6E2031,''),
('01a2c060-72fa-71ea-983e-812213bdf1ed',2,'2026-12-29 05:57:56.091498','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c060-72fa-71ea-983e-812213bdf1ed',3,'2026-12-29 05:58:01.305626','reply','hotel',0x6F6B,''),
('01a2c060-72fa-71ea-983e-812213bdf1ed',4,'2026-12-29 05:58:01.305626','sent','card',0x636172642E636861726765,''),
('01a2c060-72fa-71ea-983e-812213bdf1ed',5,'2026-12-29 05:58:05.698309','reply','card',0x72656675736564,''),
('01a2c060-72fa-71ea-983e-812213bdf1ed',6,'2026-12-29 05:58:05.698309','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2c060-72fa-71ea-983e-812213bdf1ed',7,'2026-12-29 05:58:05.698309','sent','hotel',0x686F74656C2E63616E63656C,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',1,'2026-12-29 05:58:10.215779','started','',0x76657273696F6E2031,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',2,'2026-12-29 05:58:10.215779','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',3,'2026-12-29 05:58:15.889442','reply','hotel',0x6F6B,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',4,'2026-12-29 05:58:15.889442','sent','card',0x636172642E636861726765,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',5,'2026-12-29 05:58:20.770069','reply','card',0x72656675736564,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',6,'2026-12-29 05:58:20.770069','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',7,'2026-12-29 05:58:20.770069','sent','hotel',0x686F74656C2E63616E63656C,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',8,'2026-12-29 05:58:26.494045','reply','hotel',0x6F6B,''),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc',9,'2026-12-29 05:58:26.494045','state','',0x636F6D70656E736174696E67202D3E20636F6D70656E7361746564,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',1,'2026-12-29 05:58:30.377576','started','',0x76657273696F6E2031,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',2,'2026-12-29 05:58:30.377576','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',3,'2026-12-29 05:58:36.698302','reply','hotel',0x6F6B,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',4,'2026-12-29 05:58:36.698302','sent','card',0x636172642E636861726765,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',5,'2026-12-29 05:58:40.911905','reply','card',0x72656675736564,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',6,'2026-12-29 05:58:40.911905','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',7,'2026-12-29 05:58:40.911905','sent','hotel',0x686F74656C2E63616E63656C,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',8,'2026-12-29 05:58:45.587750','reply','hotel',0x72656675736564,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',9,'2026-12-29 05:58:45.587750','state','',0x636F6D70656E736174696E67202D3E20756E646F5F6661696C6564,''),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca',10,'2026-12-29 05:58:45.587750','stuck','',0x756E646F5F6661696C6564,''),
('01a2c061-48cb-73d6-97e4-95c58edb4ffb',1,'2026-12-29 05:58:50.828024','started','',0x76657273696F6E2031,''),
('01a2c061-48cb-73d6-97e4-95c58edb4ffb',2,'2026-12-29 05:58:50.828024','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c061-48cb-73d6-97e4-95c58edb4ffb',3,'2026-12-29 05:58:55.305984','operator','',0x6162616E646F6E3A206475706C6963617465,0x6F7073),
('01a2c061-48cb-73d6-97e4-95c58edb4ffb',4,'2026-12-29 05:58:55.305984','state','',0x72756E6E696E67202D3E206162616E646F6E6564,''),
('01a2c061-6451-76b3-b673-3a6a5a8d181c',1,'2026-12-29 05:58:57.873809','started','',0x76657273696F6E2031,''),
('01a2c061-6451-76b3-b673-3a6a5a8d181c',2,'2026-12-29 05:58:57.873809','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c061-6451-76b3-b673-3a6a5a8d181c',3,'2026-12-29 05:59:01.506162','operator','',0x63616E63656C,0x6F7073),
('01a2c061-6451-76b3-b673-3a6a5a8d181c',4,'2026-12-29 05:59:01.506162','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('01a2c061-6451-76b3-b673-3a6a5a8d181c',5,'2026-12-29 05:59:06.909915','reply','hotel',0x72656675736564,''),
('01a2c061-6451-76b3-b673-3a6a5a8d181c',6,'2026-12-29 05:59:06.909915','state','',0x636F6D70656E736174696E67202D3E2063616E63656C6C6564,''),
('01a2c061-a901-77e8-b043-80be33c38ba5',1,'2026-12-29 05:59:15.493318','started','',0x76657273696F6E2031,''),
('01a2c061-a901-77e8-b043-80be33c38ba5',2,'2026-12-29 05:59:15.493318','sent','hotel',0x686F74656C2E626F6F6B,''),
('01a2c061-a901-77e8-b043-80be33c38ba5',3,'2026-12-29 05:59:20.513845','state','',0x72756E6E696E67202D3E206E656564735F76657273696F6E,''),
('01a2c061-a901-77e8-b043-80be33c38ba5',4,'2026-12-29 05:59:20.513845','stuck','',0x756E6B6E6F776E5F76657273696F6E,''),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',1,'2026-12-29 05:56:14.758538','started','',0x76657273696F6E2031,''),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',2,'2026-12-29 05:56:15.101814','ok','stock',0x7472616E73616374696F6E,''),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',3,'2026-12-29 05:56:15.603229','began','charge',0x73746570,''),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',4,'2026-12-29 05:56:16.905354','ok','charge',0x73746570,''),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6',5,'2026-12-29 05:56:19.197865','began','parts',0x6368696C6472656E,''),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',1,'2026-12-29 05:56:14.881522','started','',0x76657273696F6E2031,''),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',2,'2026-12-29 05:56:15.342293','ok','stock',0x7472616E73616374696F6E,''),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',3,'2026-12-29 05:56:16.225337','began','charge',0x73746570,''),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',4,'2026-12-29 05:56:17.325632','ok','charge',0x73746570,''),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b',5,'2026-12-29 05:56:18.376366','began','approved',0x77616974,''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',1,'2026-12-29 05:56:14.487800','started','',0x76657273696F6E2031,''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',2,'2026-12-29 05:56:15.352172','ok','stock',0x7472616E73616374696F6E,''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',3,'2026-12-29 05:56:16.494979','began','charge',0x73746570,''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',4,'2026-12-29 05:56:17.475736','ok','charge',0x73746570,''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',5,'2026-12-29 05:56:18.288200','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',6,'2026-12-29 05:56:19.179557','undo_began','charge',0x73746570,''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',7,'2026-12-29 05:56:19.880606','undone','charge','',''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',8,'2026-12-29 05:56:20.601073','undone','stock','',''),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14',9,'2026-12-29 05:56:21.283214','state','',0x636F6D70656E736174696E67202D3E20636F6D70656E7361746564,''),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',1,'2026-12-29 05:56:14.487185','started','',0x76657273696F6E2031,''),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',2,'2026-12-29 05:56:14.914127','ok','stock',0x7472616E73616374696F6E,''),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',3,'2026-12-29 05:56:15.576055','began','charge',0x73746570,''),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',4,'2026-12-29 05:56:16.737329','ok','charge',0x73746570,''),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',5,'2026-12-29 05:56:18.524660','began','parts',0x6368696C6472656E,''),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',6,'2026-12-29 05:56:25.016205','ok','parts',0x6368696C6472656E,''),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1',7,'2026-12-29 05:56:25.186438','began','approved',0x77616974,''),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',1,'2026-12-29 05:56:14.758260','started','',0x76657273696F6E2031,''),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',2,'2026-12-29 05:56:15.141272','ok','stock',0x7472616E73616374696F6E,''),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',3,'2026-12-29 05:56:15.993043','began','charge',0x73746570,''),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',4,'2026-12-29 05:56:17.278343','ok','charge',0x73746570,''),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',5,'2026-12-29 05:56:18.503849','began','hotel',0x63616C6C,''),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce',6,'2026-12-29 05:56:18.503849','sent','hotel',0x686F74656C2E626F6F6B,''),
('90eb7403-4c26-8b56-a99c-27329e9d49ad',1,'2026-12-29 05:56:21.608042','started','',0x76657273696F6E2031,''),
('90eb7403-4c26-8b56-a99c-27329e9d49ad',2,'2026-12-29 05:56:22.041309','ok','stock',0x7472616E73616374696F6E,''),
('90eb7403-4c26-8b56-a99c-27329e9d49ad',3,'2026-12-29 05:56:22.626192','began','charge',0x73746570,''),
('90eb7403-4c26-8b56-a99c-27329e9d49ad',4,'2026-12-29 05:56:23.290256','ok','charge',0x73746570,''),
('90eb7403-4c26-8b56-a99c-27329e9d49ad',5,'2026-12-29 05:56:24.013330','began','approved',0x77616974,''),
('962f2d28-4464-823d-aa02-cd20c5e813b3',1,'2026-12-29 05:56:21.549885','started','',0x76657273696F6E2031,''),
('962f2d28-4464-823d-aa02-cd20c5e813b3',2,'2026-12-29 05:56:21.793318','ok','stock',0x7472616E73616374696F6E,''),
('962f2d28-4464-823d-aa02-cd20c5e813b3',3,'2026-12-29 05:56:22.406400','began','charge',0x73746570,''),
('962f2d28-4464-823d-aa02-cd20c5e813b3',4,'2026-12-29 05:56:23.098360','ok','charge',0x73746570,''),
('962f2d28-4464-823d-aa02-cd20c5e813b3',5,'2026-12-29 05:56:23.566327','ok','ship',0x7472616E73616374696F6E,''),
('962f2d28-4464-823d-aa02-cd20c5e813b3',6,'2026-12-29 05:56:23.985756','state','',0x72756E6E696E67202D3E20636F6D706C65746564,''),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9',1,'2026-12-29 05:56:13.847044','started','',0x76657273696F6E2031,''),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9',2,'2026-12-29 05:56:14.888109','ok','stock',0x7472616E73616374696F6E,''),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9',3,'2026-12-29 05:56:15.827483','began','charge',0x73746570,''),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9',4,'2026-12-29 05:56:17.146018','ok','charge',0x73746570,''),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9',5,'2026-12-29 05:56:18.387523','ok','ship',0x7472616E73616374696F6E,''),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9',6,'2026-12-29 05:56:19.185585','state','',0x72756E6E696E67202D3E20636F6D706C65746564,''),
('ade3fb92-8fde-84e6-9f65-38ea736cf818',1,'2026-12-29 05:56:46.662283','started','',0x76657273696F6E2031,''),
('ade3fb92-8fde-84e6-9f65-38ea736cf818',2,'2026-12-29 05:56:46.885121','ok','stock',0x7472616E73616374696F6E,''),
('ade3fb92-8fde-84e6-9f65-38ea736cf818',3,'2026-12-29 05:56:47.155987','began','charge',0x73746570,''),
('ade3fb92-8fde-84e6-9f65-38ea736cf818',4,'2026-12-29 05:56:47.414059','ok','charge',0x73746570,''),
('ade3fb92-8fde-84e6-9f65-38ea736cf818',5,'2026-12-29 05:56:47.720838','began','pause',0x736C656570,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',1,'2026-12-29 05:56:14.138269','started','',0x76657273696F6E2031,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',2,'2026-12-29 05:56:14.973567','ok','stock',0x7472616E73616374696F6E,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',3,'2026-12-29 05:56:15.785335','began','charge',0x73746570,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',4,'2026-12-29 05:56:17.000564','ok','charge',0x73746570,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',5,'2026-12-29 05:56:18.218896','began','hotel',0x63616C6C,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',6,'2026-12-29 05:56:18.218896','sent','hotel',0x686F74656C2E626F6F6B,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',7,'2026-12-29 05:56:46.767698','ok','hotel',0x63616C6C,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',8,'2026-12-29 05:56:46.997379','state','',0x72756E6E696E67202D3E20636F6D70656E736174696E67,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',9,'2026-12-29 05:56:47.289439','undo_began','hotel',0x63616C6C,''),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242',10,'2026-12-29 05:56:47.289439','sent','hotel',0x686F74656C2E63616E63656C,''),
('c8026c08-bd32-8f70-a841-55ac6f576554',1,'2026-12-29 05:56:14.758669','started','',0x76657273696F6E2031,''),
('c8026c08-bd32-8f70-a841-55ac6f576554',2,'2026-12-29 05:56:15.214188','ok','stock',0x7472616E73616374696F6E,''),
('c8026c08-bd32-8f70-a841-55ac6f576554',3,'2026-12-29 05:56:16.144452','began','charge',0x73746570,''),
('c8026c08-bd32-8f70-a841-55ac6f576554',4,'2026-12-29 05:56:17.252530','ok','charge',0x73746570,''),
('c8026c08-bd32-8f70-a841-55ac6f576554',5,'2026-12-29 05:56:18.304543','began','approved',0x77616974,''),
('c9b16260-9736-8a7a-a86b-85a9c1de42de',1,'2026-12-29 05:56:14.798829','started','',0x76657273696F6E2031,''),
('c9b16260-9736-8a7a-a86b-85a9c1de42de',2,'2026-12-29 05:56:15.217338','ok','stock',0x7472616E73616374696F6E,''),
('c9b16260-9736-8a7a-a86b-85a9c1de42de',3,'2026-12-29 05:56:16.192849','began','charge',0x73746570,''),
('c9b16260-9736-8a7a-a86b-85a9c1de42de',4,'2026-12-29 05:56:17.415514','ok','charge',0x73746570,''),
('c9b16260-9736-8a7a-a86b-85a9c1de42de',5,'2026-12-29 05:56:18.491372','began','approved',0x77616974,''),
('e3576e86-a4d1-8990-af02-92b253b182db',1,'2026-12-29 05:56:20.162066','started','',0x76657273696F6E2031,''),
('e3576e86-a4d1-8990-af02-92b253b182db',2,'2026-12-29 05:56:20.505869','ok','stock',0x7472616E73616374696F6E,''),
('e3576e86-a4d1-8990-af02-92b253b182db',3,'2026-12-29 05:56:21.122325','began','charge',0x73746570,''),
('e3576e86-a4d1-8990-af02-92b253b182db',4,'2026-12-29 05:56:21.817442','ok','charge',0x73746570,''),
('e3576e86-a4d1-8990-af02-92b253b182db',5,'2026-12-29 05:56:22.830180','ok','ship',0x7472616E73616374696F6E,''),
('e3576e86-a4d1-8990-af02-92b253b182db',6,'2026-12-29 05:56:23.219358','state','',0x72756E6E696E67202D3E20636F6D706C65746564,'');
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
('01a2c05f-ada9-734d-b496-9fbbb5b27c9e','trip',1,'1c20e6ef89c8c733',0x6E656564735F6465636973696F6E,NULL,'needs_decision',0x7B2274726970223A226E656564735F6465636973696F6E222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A31312E3639333834325A227D2C7B227374617465223A22756E64656369646564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A2274696D656F7574222C2273696E6365223A22323032362D31322D32395430353A35373A31382E3234323632395A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A322C22686973746F72795F73697A65223A372C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','pivot_unknown',3,'2026-12-29 05:57:05.619420','2026-12-29 05:57:18.242629',NULL,NULL),
('01a2c05f-d6d5-70a6-87ba-93c3e74d4057','trip',1,'1c20e6ef89c8c733',0x72756E6E696E67,NULL,'running',0x7B2274726970223A2272756E6E696E67227D,0x7B227374657073223A5B7B227374617465223A2273656E74222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A31362E3132363736315A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B7B226B696E64223A2274696D656F7574222C2273746570223A22686F74656C222C2267656E65726174696F6E223A312C226475655F6174223A22323032362D31322D32395430363A35373A31362E3132363736315A227D5D2C226C6173745F67656E65726174696F6E223A312C22686973746F72795F73697A65223A322C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',1,'2026-12-29 05:57:16.126761','2026-12-29 05:57:16.126761','2026-12-29 06:57:16.126761',NULL),
('01a2c05f-ed17-7300-a2f0-b29eab6b7682','trip',1,'1c20e6ef89c8c733',0x77616974696E67,NULL,'waiting',0x7B2274726970223A2277616974696E67222C22686F74656C5F7265706C79223A7B7D2C22636172645F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A32382E3034303337375A227D2C7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A33332E3434303133325A227D2C7B227374617465223A2277616974696E67222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A33332E3434303133325A227D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A322C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',3,'2026-12-29 05:57:21.829779','2026-12-29 05:57:33.440132',NULL,NULL),
('01a2c060-304d-73ff-8fe7-9000a7d8c1d2','trip',1,'1c20e6ef89c8c733',0x636F6D706C65746564,NULL,'completed',0x7B2274726970223A22636F6D706C65746564222C22686F74656C5F7265706C79223A7B7D2C22636172645F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A34342E3837343534385A227D2C7B227374617465223A226F6B222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A34392E3839343936345A227D2C7B227374617465223A226F6B222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35373A35332E3130353331355A227D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A392C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',5,'2026-12-29 05:57:39.022256','2026-12-29 05:57:56.022390',NULL,'2026-12-29 05:57:56.022390'),
('01a2c060-72fa-71ea-983e-812213bdf1ed','trip',1,'1c20e6ef89c8c733',0x636F6D70656E736174696E67,NULL,'compensating',0x7B2274726970223A22636F6D70656E736174696E67222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A22756E646F696E67222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35383A30352E3639383330395A227D2C7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35383A30352E3639383330395A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B7B226B696E64223A2274696D656F7574222C2273746570223A22686F74656C222C2267656E65726174696F6E223A332C226475655F6174223A22323032362D31322D32395430363A35383A30352E3639383330395A227D5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A372C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x72656675736564,'',3,'2026-12-29 05:57:56.091498','2026-12-29 05:58:05.698309','2026-12-29 06:58:05.698309',NULL),
('01a2c060-aa1e-74f9-a7c0-ecccff8f33cc','trip',1,'1c20e6ef89c8c733',0x636F6D70656E7361746564,NULL,'compensated',0x7B2274726970223A22636F6D70656E7361746564222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A22756E646F6E65222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35383A32362E3439343034355A227D2C7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35383A32302E3737303036395A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A392C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x72656675736564,'',4,'2026-12-29 05:58:10.215779','2026-12-29 05:58:26.494045',NULL,'2026-12-29 05:58:26.494045'),
('01a2c060-f8d3-7510-b8b5-e58bd7c96dca','trip',1,'1c20e6ef89c8c733',0x756E646F5F6661696C6564,NULL,'undo_failed',0x7B2274726970223A22756E646F5F6661696C6564222C22686F74656C5F7265706C79223A7B7D7D,0x7B227374657073223A5B7B227374617465223A22756E646F5F6661696C6564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35383A34352E3538373735305A227D2C7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35383A34302E3931313930355A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A31302C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x72656675736564,'undo_failed',4,'2026-12-29 05:58:30.377576','2026-12-29 05:58:45.587750',NULL,NULL),
('01a2c061-48cb-73d6-97e4-95c58edb4ffb','trip',1,'1c20e6ef89c8c733',0x6162616E646F6E6564,NULL,'abandoned',0x7B2274726970223A226162616E646F6E6564227D,0x7B227374657073223A5B7B227374617465223A2273656E74222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35383A35302E3832383032345A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A312C22686973746F72795F73697A65223A342C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','',2,'2026-12-29 05:58:50.828024','2026-12-29 05:58:55.305984',NULL,'2026-12-29 05:58:55.305984'),
('01a2c061-6451-76b3-b673-3a6a5a8d181c','trip',1,'1c20e6ef89c8c733',0x63616E63656C6C6564,NULL,'cancelled',0x7B2274726970223A2263616E63656C6C6564227D,0x7B227374657073223A5B7B227374617465223A2272656675736564222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35393A30362E3930393931355A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A322C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A747275652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,0x63616E63656C6C6564,'',4,'2026-12-29 05:58:57.873809','2026-12-29 05:59:06.909915',NULL,'2026-12-29 05:59:06.909915'),
('01a2c061-a901-77e8-b043-80be33c38ba5','trip',1,'1c20e6ef89c8c733',0x6E656564735F76657273696F6E,NULL,'needs_version',0x7B2274726970223A226E656564735F76657273696F6E227D,0x7B227374657073223A5B7B227374617465223A2273656E74222C22617474656D707473223A312C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A22323032362D31322D32395430353A35393A31352E3439333331385A227D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D2C7B227374617465223A22706C616E6E6564222C22617474656D707473223A302C22726F756E64223A302C2273656E645F647565223A66616C73652C227369676E616C6C6564223A66616C73652C22636F6465223A22222C2273696E6365223A6E756C6C7D5D2C2274696D657273223A5B7B226B696E64223A2274696D656F7574222C2273746570223A22686F74656C222C2267656E65726174696F6E223A312C226475655F6174223A22323032362D31322D32395430363A35393A31352E3439333331385A227D2C7B226B696E64223A22726573756D65222C2273746570223A22222C2267656E65726174696F6E223A332C226475655F6174223A22323032362D31322D32395430363A30303A32302E3831323833345A227D5D2C226C6173745F67656E65726174696F6E223A332C22686973746F72795F73697A65223A342C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22756E6B6E6F776E5F76657273696F6E222C2268656C64223A5B7B226B696E64223A227265706C79222C227375626A656374223A2262336462343365392D396538322D383036622D396265332D663030313663613533303464222C22636F6E74656E74223A7B22616E73776572223A226F6B222C22636F6465223A22222C227061796C6F6164223A227B7D227D7D5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73657D,'','unknown_version',3,'2026-12-29 05:59:15.493318','2026-12-29 05:59:20.513845','2026-12-29 06:00:20.812834',NULL),
('16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','order',1,'code',0x706172656E74,NULL,'running',0x7B226E616D65223A22706172656E74222C22617070726F766564223A747275652C227061727473223A5B7B226E616D65223A226561726C79222C22617070726F766564223A747275657D2C7B226E616D65223A226C617465227D5D7D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A352C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A227061727473222C22666F72223A226368696C6472656E222C226368696C64223A2239306562373430332D346332362D386235362D613939632D323733323965396434396164227D7D,'','',6,'2026-12-29 05:55:46.307494','2026-12-29 05:56:24.113540',NULL,NULL),
('1ef10ca5-67a9-8e23-8a52-2a3174b6660b','order',1,'code',0x746F5F726566757365,NULL,'waiting',0x7B226E616D65223A22746F5F726566757365227D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A352C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A22617070726F766564222C22666F72223A227369676E616C222C227369676E616C73223A5B22617070726F766564225D7D7D,'','',6,'2026-12-29 05:55:46.011863','2026-12-29 05:56:18.069593',NULL,NULL),
('5ee93cf9-35f5-80be-8c3d-897d8786bc14','order',1,'code',0x756E646F6E65,NULL,'compensated',0x7B226E616D65223A22756E646F6E65222C22617070726F766564223A66616C73657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A392C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A327D,0x6E6F745F617070726F766564,'',11,'2026-12-29 05:55:45.765581','2026-12-29 05:56:21.081577',NULL,'2026-12-29 05:56:21.081577'),
('6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','order',1,'code',0x706172656E745F746F5F726566757365,NULL,'waiting',0x7B226E616D65223A22706172656E745F746F5F726566757365222C227061727473223A5B7B226E616D65223A2270617274222C22617070726F766564223A747275657D5D7D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A372C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A342C2277616974223A7B2273746570223A22617070726F766564222C22666F72223A227369676E616C222C227369676E616C73223A5B22617070726F766564225D7D7D,'','',8,'2026-12-29 05:55:46.383685','2026-12-29 05:56:25.142272',NULL,NULL),
('7bc0fbd9-98b7-8311-aa60-29e1f76720ce','order',1,'code',0x626F6F6B696E67,NULL,'running',0x7B226E616D65223A22626F6F6B696E67222C22686F74656C223A747275652C22617070726F766564223A747275657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A22686F74656C222C22666F72223A227265706C79222C22636F6D6D616E64223A2230643031646438662D636134352D383833382D626132632D353934313835616531386566227D7D,'','',6,'2026-12-29 05:55:46.176947','2026-12-29 05:56:18.196157',NULL,NULL),
('90eb7403-4c26-8b56-a99c-27329e9d49ad','order',1,'code',0x31366462626634652D633930332D386165332D616538372D3539616532653834326264362F70617274732F31,'16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','waiting',0x7B226E616D65223A226C617465227D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A352C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A22617070726F766564222C22666F72223A227369676E616C222C227369676E616C73223A5B22617070726F766564225D7D7D,'','',6,'2026-12-29 05:56:18.205431','2026-12-29 05:56:23.805568',NULL,NULL),
('962f2d28-4464-823d-aa02-cd20c5e813b3','order',1,'code',0x31366462626634652D633930332D386165332D616538372D3539616532653834326264362F70617274732F30,'16dbbf4e-c903-8ae3-ae87-59ae2e842bd6','completed',0x7B226E616D65223A226561726C79222C22617070726F766564223A747275657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A337D,'','',8,'2026-12-29 05:56:17.643886','2026-12-29 05:56:23.921443',NULL,'2026-12-29 05:56:23.921443'),
('985c8762-2d8b-8d01-a689-4c278a5f2ee9','order',1,'code',0x73686970706564,NULL,'completed',0x7B226E616D65223A2273686970706564222C22617070726F766564223A747275657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A337D,'','',8,'2026-12-29 05:55:45.608717','2026-12-29 05:56:18.895676',NULL,'2026-12-29 05:56:18.895676'),
('ade3fb92-8fde-84e6-9f65-38ea736cf818','order',1,'code',0x61736C656570,NULL,'waiting',0x7B226E616D65223A2261736C656570222C22736C656570223A3132302C22617070726F766564223A747275657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A352C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A227061757365222C22666F72223A22736C656570222C2274696D6572223A367D7D,'','',6,'2026-12-29 05:56:34.963674','2026-12-29 05:56:47.649356','2026-12-29 05:58:47.649356',NULL),
('c0c728de-fdea-86f2-b2ba-8a40e4d7b242','order',1,'code',0x756E646F696E67,NULL,'compensating',0x7B226E616D65223A22756E646F696E67222C22686F74656C223A747275652C22617070726F766564223A66616C73657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A31302C227475726E65645F6261636B223A747275652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A22686F74656C222C22666F72223A227265706C79222C22636F6D6D616E64223A2230653330633938342D656333362D383932352D616135662D643065616334656232663336222C22756E646F223A747275657D7D,0x6E6F745F617070726F766564,'',9,'2026-12-29 05:55:46.245905','2026-12-29 05:56:47.245547',NULL,NULL),
('c3ebaaee-b1c3-823f-9e71-f714eb194cfb','order',0,'code',0x6E6577,NULL,'running',0x7B226E616D65223A226E6577222C22617070726F766564223A747275657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A302C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A307D,'','',1,'2026-12-29 05:56:59.502139','2026-12-29 05:56:59.502139','2026-12-29 05:56:59.502139',NULL),
('c8026c08-bd32-8f70-a841-55ac6f576554','order',1,'code',0x7369676E616C6C6564,NULL,'waiting',0x7B226E616D65223A227369676E616C6C6564227D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A352C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A22617070726F766564222C22666F72223A227369676E616C222C227369676E616C73223A5B22617070726F766564225D7D7D,'','',6,'2026-12-29 05:55:46.075640','2026-12-29 05:56:18.057399',NULL,NULL),
('c9b16260-9736-8a7a-a86b-85a9c1de42de','order',1,'code',0x746F5F617070726F7665,NULL,'waiting',0x7B226E616D65223A22746F5F617070726F7665227D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A352C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A332C2277616974223A7B2273746570223A22617070726F766564222C22666F72223A227369676E616C222C227369676E616C73223A5B22617070726F766564225D7D7D,'','',6,'2026-12-29 05:55:45.893381','2026-12-29 05:56:18.231816',NULL,NULL),
('e3576e86-a4d1-8990-af02-92b253b182db','order',1,'code',0x36663831316234312D306661312D383039372D613261322D3861323163346564613463312F70617274732F30,'6f811b41-0fa1-8097-a2a2-8a21c4eda4c1','completed',0x7B226E616D65223A2270617274222C22617070726F766564223A747275657D,0x7B227374657073223A5B5D2C2274696D657273223A5B5D2C226C6173745F67656E65726174696F6E223A302C22686973746F72795F73697A65223A362C227475726E65645F6261636B223A66616C73652C2263616E63656C6C6564223A66616C73652C226F766572647565223A66616C73652C227061726B6564223A22222C2268656C64223A5B5D2C226C6F636B73223A5B5D2C22706172656E745F756E646F6573223A66616C73652C227175657565223A2273686F70222C22656E7472696573223A337D,'','',8,'2026-12-29 05:56:17.509352','2026-12-29 05:56:23.181945',NULL,'2026-12-29 05:56:23.181945');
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
('trip',0x6162616E646F6E6564,'01a2c061-48cb-73d6-97e4-95c58edb4ffb'),
('trip',0x63616E63656C6C6564,'01a2c061-6451-76b3-b673-3a6a5a8d181c'),
('trip',0x636F6D70656E7361746564,'01a2c060-aa1e-74f9-a7c0-ecccff8f33cc'),
('trip',0x636F6D70656E736174696E67,'01a2c060-72fa-71ea-983e-812213bdf1ed'),
('trip',0x636F6D706C65746564,'01a2c060-304d-73ff-8fe7-9000a7d8c1d2'),
('trip',0x6E656564735F6465636973696F6E,'01a2c05f-ada9-734d-b496-9fbbb5b27c9e'),
('trip',0x6E656564735F76657273696F6E,'01a2c061-a901-77e8-b043-80be33c38ba5'),
('trip',0x72756E6E696E67,'01a2c05f-d6d5-70a6-87ba-93c3e74d4057'),
('trip',0x756E646F5F6661696C6564,'01a2c060-f8d3-7510-b8b5-e58bd7c96dca'),
('trip',0x77616974696E67,'01a2c05f-ed17-7300-a2f0-b29eab6b7682');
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
  nullif(nullif(nullif(CAST(NULL AS CHAR CHARACTER SET utf8mb4), ''), 'null'), '[]'),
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

