/*M!999999\- enable the sandbox mode */ 
-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB, for debian-linux-gnu (x86_64)
--
-- Host: localhost    Database: openfire
-- ------------------------------------------------------
-- Server version	10.11.19-MariaDB-0+deb12u1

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

--
-- Table structure for table `ofExtComponentConf`
--

DROP TABLE IF EXISTS `ofExtComponentConf`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofExtComponentConf` (
  `subdomain` varchar(255) NOT NULL,
  `wildcard` int(11) NOT NULL,
  `secret` varchar(255) DEFAULT NULL,
  `permission` varchar(10) NOT NULL,
  PRIMARY KEY (`subdomain`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofExtComponentConf`
--

LOCK TABLES `ofExtComponentConf` WRITE;
/*!40000 ALTER TABLE `ofExtComponentConf` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofExtComponentConf` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofGroup`
--

DROP TABLE IF EXISTS `ofGroup`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofGroup` (
  `groupname` varchar(50) NOT NULL,
  `description` varchar(255) DEFAULT NULL,
  PRIMARY KEY (`groupname`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofGroup`
--

LOCK TABLES `ofGroup` WRITE;
/*!40000 ALTER TABLE `ofGroup` DISABLE KEYS */;
INSERT INTO `ofGroup` VALUES
('Support','A shared group');
/*!40000 ALTER TABLE `ofGroup` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofGroupProp`
--

DROP TABLE IF EXISTS `ofGroupProp`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofGroupProp` (
  `groupname` varchar(50) NOT NULL,
  `name` varchar(100) NOT NULL,
  `propvalue` text NOT NULL,
  PRIMARY KEY (`groupname`,`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofGroupProp`
--

LOCK TABLES `ofGroupProp` WRITE;
/*!40000 ALTER TABLE `ofGroupProp` DISABLE KEYS */;
INSERT INTO `ofGroupProp` VALUES
('Support','sharedRoster.displayName','Support team'),
('Support','sharedRoster.groupList',''),
('Support','sharedRoster.showInRoster','onlyGroup');
/*!40000 ALTER TABLE `ofGroupProp` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofGroupUser`
--

DROP TABLE IF EXISTS `ofGroupUser`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofGroupUser` (
  `groupname` varchar(50) NOT NULL,
  `username` varchar(100) NOT NULL,
  `administrator` int(11) NOT NULL,
  PRIMARY KEY (`groupname`,`username`,`administrator`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofGroupUser`
--

LOCK TABLES `ofGroupUser` WRITE;
/*!40000 ALTER TABLE `ofGroupUser` DISABLE KEYS */;
INSERT INTO `ofGroupUser` VALUES
('Support','bob',0),
('Support','carol',0),
('Support','erin',0);
/*!40000 ALTER TABLE `ofGroupUser` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofID`
--

DROP TABLE IF EXISTS `ofID`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofID` (
  `idtype` int(11) NOT NULL,
  `id` bigint(20) NOT NULL,
  PRIMARY KEY (`idtype`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofID`
--

LOCK TABLES `ofID` WRITE;
/*!40000 ALTER TABLE `ofID` DISABLE KEYS */;
INSERT INTO `ofID` VALUES
(18,6),
(19,6),
(23,6),
(26,2),
(27,51);
/*!40000 ALTER TABLE `ofID` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMessageArchive`
--

DROP TABLE IF EXISTS `ofMessageArchive`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMessageArchive` (
  `messageID` bigint(20) DEFAULT NULL,
  `conversationID` bigint(20) NOT NULL,
  `fromJID` varchar(255) NOT NULL,
  `fromJIDResource` varchar(100) DEFAULT NULL,
  `toJID` varchar(255) NOT NULL,
  `toJIDResource` varchar(100) DEFAULT NULL,
  `sentDate` bigint(20) NOT NULL,
  `stanza` text DEFAULT NULL,
  `body` text DEFAULT NULL,
  `isPMforJID` varchar(255) DEFAULT NULL,
  KEY `ofMessageArchive_con_idx` (`conversationID`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMessageArchive`
--

LOCK TABLES `ofMessageArchive` WRITE;
/*!40000 ALTER TABLE `ofMessageArchive` DISABLE KEYS */;
INSERT INTO `ofMessageArchive` VALUES
(1,1,'alice@delta.example','r0950','bob@delta.example',NULL,1798265251000,'<message to=\"bob@delta.example\" type=\"chat\" id=\"c1\" from=\"alice@delta.example/r0950\"><body>it\'s \"C:\\new\";	\\N\n\\.\n-- ü 🌹</body></message>','it\'s \"C:\\new\";	\\N\n\\.\n-- ü 🌹',NULL),
(2,2,'alice@delta.example','r0950','lounge@conference.delta.example','a',1798265256073,'','first in the room',NULL);
/*!40000 ALTER TABLE `ofMessageArchive` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMucAffiliation`
--

DROP TABLE IF EXISTS `ofMucAffiliation`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMucAffiliation` (
  `roomid` bigint(20) NOT NULL,
  `jid` varchar(255) NOT NULL,
  `affiliation` int(11) NOT NULL,
  PRIMARY KEY (`roomid`,`jid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMucAffiliation`
--

LOCK TABLES `ofMucAffiliation` WRITE;
/*!40000 ALTER TABLE `ofMucAffiliation` DISABLE KEYS */;
INSERT INTO `ofMucAffiliation` VALUES
(1,'alice@delta.example',10),
(1,'bob@delta.example',20),
(1,'dave@delta.example',40);
/*!40000 ALTER TABLE `ofMucAffiliation` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMucConversationLog`
--

DROP TABLE IF EXISTS `ofMucConversationLog`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMucConversationLog` (
  `roomid` bigint(20) NOT NULL,
  `messageid` bigint(20) NOT NULL,
  `sender` varchar(255) NOT NULL,
  `nickname` varchar(255) DEFAULT NULL,
  `logtime` char(15) NOT NULL,
  `subject` varchar(255) DEFAULT NULL,
  `body` text DEFAULT NULL,
  `stanza` text DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMucConversationLog`
--

LOCK TABLES `ofMucConversationLog` WRITE;
/*!40000 ALTER TABLE `ofMucConversationLog` DISABLE KEYS */;
INSERT INTO `ofMucConversationLog` VALUES
(1,1,'alice@delta.example/r0950','a','001798265255779','Welcome',NULL,'<message to=\"lounge@conference.delta.example\" type=\"groupchat\" from=\"lounge@conference.delta.example/a\"><subject>Welcome</subject><stanza-id xmlns=\"urn:xmpp:sid:0\" id=\"2e4ee42d-4c91-45db-8541-66d03bf33171\" by=\"lounge@conference.delta.example\"/></message>'),
(1,2,'alice@delta.example/r0950','a','001798265256071',NULL,'first in the room','<message to=\"lounge@conference.delta.example\" type=\"groupchat\" id=\"g0\" from=\"lounge@conference.delta.example/a\"><body>first in the room</body><stanza-id xmlns=\"urn:xmpp:sid:0\" id=\"3b235686-dc94-4303-b334-24c8ebadbf2e\" by=\"lounge@conference.delta.example\"/><addresses xmlns=\"http://jabber.org/protocol/address\"><address type=\"ofrom\" jid=\"alice@delta.example\"/></addresses></message>'),
(1,3,'alice@delta.example/r0950','a','001798265256374',NULL,'second, with a \' quote','<message to=\"lounge@conference.delta.example\" type=\"groupchat\" id=\"g1\" from=\"lounge@conference.delta.example/a\"><body>second, with a \' quote</body><stanza-id xmlns=\"urn:xmpp:sid:0\" id=\"050e90f6-ae42-4cbd-b7be-cb7db5dd080e\" by=\"lounge@conference.delta.example\"/><addresses xmlns=\"http://jabber.org/protocol/address\"><address type=\"ofrom\" jid=\"alice@delta.example\"/></addresses></message>');
/*!40000 ALTER TABLE `ofMucConversationLog` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMucMember`
--

DROP TABLE IF EXISTS `ofMucMember`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMucMember` (
  `roomid` bigint(20) NOT NULL,
  `jid` varchar(255) NOT NULL,
  `nickname` varchar(255) DEFAULT NULL,
  `firstname` varchar(100) DEFAULT NULL,
  `lastname` varchar(100) DEFAULT NULL,
  `url` varchar(100) DEFAULT NULL,
  `email` varchar(100) DEFAULT NULL,
  `faqentry` varchar(100) DEFAULT NULL,
  PRIMARY KEY (`roomid`,`jid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMucMember`
--

LOCK TABLES `ofMucMember` WRITE;
/*!40000 ALTER TABLE `ofMucMember` DISABLE KEYS */;
INSERT INTO `ofMucMember` VALUES
(1,'carol@delta.example',NULL,NULL,NULL,NULL,NULL,NULL);
/*!40000 ALTER TABLE `ofMucMember` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMucRoom`
--

DROP TABLE IF EXISTS `ofMucRoom`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMucRoom` (
  `serviceid` bigint(20) NOT NULL,
  `roomid` bigint(20) NOT NULL,
  `creationdate` char(15) NOT NULL,
  `modificationdate` char(15) NOT NULL,
  `name` varchar(50) NOT NULL,
  `naturalname` varchar(255) NOT NULL,
  `description` varchar(255) DEFAULT NULL,
  `lockeddate` char(15) NOT NULL,
  `emptydate` char(15) DEFAULT NULL,
  `canchangesubject` int(11) NOT NULL,
  `maxusers` int(11) NOT NULL,
  `publicroom` int(11) NOT NULL,
  `moderated` int(11) NOT NULL,
  `membersonly` int(11) NOT NULL,
  `caninvite` int(11) NOT NULL,
  `roompassword` varchar(50) DEFAULT NULL,
  `candiscoverjid` int(11) NOT NULL,
  `logenabled` int(11) NOT NULL,
  `subject` varchar(100) DEFAULT NULL,
  `rolestobroadcast` int(11) NOT NULL,
  `usereservednick` int(11) NOT NULL,
  `canchangenick` int(11) NOT NULL,
  `canregister` int(11) NOT NULL,
  `allowpm` int(11) DEFAULT NULL,
  `fmucenabled` int(11) DEFAULT NULL,
  `fmucoutboundnode` varchar(255) DEFAULT NULL,
  `fmucoutboundmode` int(11) DEFAULT NULL,
  `fmucinboundnodes` text DEFAULT NULL,
  PRIMARY KEY (`serviceid`,`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMucRoom`
--

LOCK TABLES `ofMucRoom` WRITE;
/*!40000 ALTER TABLE `ofMucRoom` DISABLE KEYS */;
INSERT INTO `ofMucRoom` VALUES
(1,1,'001798265254315','001798265255125','lounge','The Lounge','lounge','000000000000000','001798265258297',0,30,0,0,1,0,NULL,1,1,'Welcome',7,0,1,1,0,0,NULL,NULL,NULL);
/*!40000 ALTER TABLE `ofMucRoom` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMucRoomProp`
--

DROP TABLE IF EXISTS `ofMucRoomProp`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMucRoomProp` (
  `roomid` bigint(20) NOT NULL,
  `name` varchar(100) NOT NULL,
  `propvalue` text NOT NULL,
  PRIMARY KEY (`roomid`,`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMucRoomProp`
--

LOCK TABLES `ofMucRoomProp` WRITE;
/*!40000 ALTER TABLE `ofMucRoomProp` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofMucRoomProp` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMucService`
--

DROP TABLE IF EXISTS `ofMucService`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMucService` (
  `serviceid` bigint(20) NOT NULL,
  `subdomain` varchar(255) NOT NULL,
  `description` varchar(255) DEFAULT NULL,
  `ishidden` int(11) NOT NULL,
  PRIMARY KEY (`subdomain`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMucService`
--

LOCK TABLES `ofMucService` WRITE;
/*!40000 ALTER TABLE `ofMucService` DISABLE KEYS */;
INSERT INTO `ofMucService` VALUES
(1,'conference',NULL,0);
/*!40000 ALTER TABLE `ofMucService` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofMucServiceProp`
--

DROP TABLE IF EXISTS `ofMucServiceProp`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofMucServiceProp` (
  `serviceid` bigint(20) NOT NULL,
  `name` varchar(100) NOT NULL,
  `propvalue` text NOT NULL,
  PRIMARY KEY (`serviceid`,`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofMucServiceProp`
--

LOCK TABLES `ofMucServiceProp` WRITE;
/*!40000 ALTER TABLE `ofMucServiceProp` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofMucServiceProp` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofOffline`
--

DROP TABLE IF EXISTS `ofOffline`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofOffline` (
  `username` varchar(64) NOT NULL,
  `messageid` bigint(20) NOT NULL,
  `creationdate` char(15) NOT NULL,
  `messagesize` int(11) NOT NULL,
  `stanza` text NOT NULL,
  PRIMARY KEY (`username`,`messageid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofOffline`
--

LOCK TABLES `ofOffline` WRITE;
/*!40000 ALTER TABLE `ofOffline` DISABLE KEYS */;
INSERT INTO `ofOffline` VALUES
('carol',1,'001798265257689',124,'<message to=\"carol@delta.example\" type=\"chat\" id=\"o0\" from=\"bob@delta.example/r4287\"><body>first while away</body></message>'),
('carol',2,'001798265257894',125,'<message to=\"carol@delta.example\" type=\"chat\" id=\"o1\" from=\"bob@delta.example/r4287\"><body>second while away</body></message>'),
('carol',3,'001798265258096',124,'<message to=\"carol@delta.example\" type=\"chat\" id=\"o2\" from=\"bob@delta.example/r4287\"><body>third while away</body></message>');
/*!40000 ALTER TABLE `ofOffline` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPresence`
--

DROP TABLE IF EXISTS `ofPresence`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPresence` (
  `username` varchar(64) NOT NULL,
  `offlinepresence` text DEFAULT NULL,
  `offlinedate` char(15) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPresence`
--

LOCK TABLES `ofPresence` WRITE;
/*!40000 ALTER TABLE `ofPresence` DISABLE KEYS */;
INSERT INTO `ofPresence` VALUES
('admin',NULL,'001798265258303'),
('alice',NULL,'001798265258298'),
('bob',NULL,'001798265258310'),
('carol',NULL,'001798265257091'),
('dave',NULL,'001798265258302'),
('erin',NULL,'001798265258299');
/*!40000 ALTER TABLE `ofPresence` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPrivacyList`
--

DROP TABLE IF EXISTS `ofPrivacyList`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPrivacyList` (
  `username` varchar(64) NOT NULL,
  `name` varchar(100) NOT NULL,
  `isdefault` int(11) NOT NULL,
  `list` text NOT NULL,
  PRIMARY KEY (`username`,`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPrivacyList`
--

LOCK TABLES `ofPrivacyList` WRITE;
/*!40000 ALTER TABLE `ofPrivacyList` DISABLE KEYS */;
INSERT INTO `ofPrivacyList` VALUES
('bob','blocklist',1,'<list xmlns=\"jabber:iq:privacy\" name=\"blocklist\"><item xmlns=\"\" type=\"jid\" value=\"dave@delta.example\" action=\"deny\" order=\"0\"/><item xmlns=\"\" type=\"jid\" value=\"spam.example\" action=\"deny\" order=\"1\"/></list>'),
('dave','quiet',0,'<list xmlns=\"jabber:iq:privacy\" name=\"quiet\"><item type=\"subscription\" value=\"none\" action=\"deny\" order=\"1\"><message/></item><item action=\"allow\" order=\"2\"/></list>');
/*!40000 ALTER TABLE `ofPrivacyList` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofProperty`
--

DROP TABLE IF EXISTS `ofProperty`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofProperty` (
  `name` varchar(100) NOT NULL,
  `propvalue` text NOT NULL,
  `encrypted` int(11) DEFAULT NULL,
  `iv` char(24) DEFAULT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofProperty`
--

LOCK TABLES `ofProperty` WRITE;
/*!40000 ALTER TABLE `ofProperty` DISABLE KEYS */;
INSERT INTO `ofProperty` VALUES
('cache.MUCService\'conference\'Rooms.maxLifetime','-1',0,NULL),
('cache.MUCService\'conference\'Rooms.size','-1',0,NULL),
('cache.MUCService\'conference\'RoomStatistics.maxLifetime','-1',0,NULL),
('cache.MUCService\'conference\'RoomStatistics.size','-1',0,NULL),
('httpbind.enabled','false',0,NULL),
('passwordKey','6NK75dQZvWOk2mZ',0,NULL),
('provider.admin.className','org.jivesoftware.openfire.admin.DefaultAdminProvider',0,NULL),
('provider.auth.className','org.jivesoftware.openfire.auth.DefaultAuthProvider',0,NULL),
('provider.group.className','org.jivesoftware.openfire.group.DefaultGroupProvider',0,NULL),
('provider.lockout.className','org.jivesoftware.openfire.lockout.DefaultLockOutProvider',0,NULL),
('provider.securityAudit.className','org.jivesoftware.openfire.security.DefaultSecurityAuditProvider',0,NULL),
('provider.user.className','org.jivesoftware.openfire.user.DefaultUserProvider',0,NULL),
('provider.vcard.className','org.jivesoftware.openfire.vcard.DefaultVCardProvider',0,NULL),
('rss.enabled','false',0,NULL),
('update.service-enabled','false',0,NULL),
('user.scramHashedPasswordOnly','false',0,NULL),
('xmpp.auth.anonymous','false',0,NULL),
('xmpp.component.socket.active','false',0,NULL),
('xmpp.domain','delta.example',0,NULL),
('xmpp.proxy.enabled','false',0,NULL),
('xmpp.server.socket.active','false',0,NULL),
('xmpp.socket.plain.port','26700',0,NULL),
('xmpp.socket.ssl.active','true',0,NULL),
('xmpp.socket.ssl.port','26701',0,NULL);
/*!40000 ALTER TABLE `ofProperty` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPubsubAffiliation`
--

DROP TABLE IF EXISTS `ofPubsubAffiliation`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPubsubAffiliation` (
  `serviceid` varchar(100) NOT NULL,
  `nodeid` varchar(100) NOT NULL,
  `jid` varchar(255) NOT NULL,
  `affiliation` varchar(10) NOT NULL,
  PRIMARY KEY (`serviceid`,`nodeid`,`jid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPubsubAffiliation`
--

LOCK TABLES `ofPubsubAffiliation` WRITE;
/*!40000 ALTER TABLE `ofPubsubAffiliation` DISABLE KEYS */;
INSERT INTO `ofPubsubAffiliation` VALUES
('alice@delta.example','alice@delta.example','alice@delta.example','owner'),
('alice@delta.example','alice@delta.example','bob@delta.example','none'),
('alice@delta.example','eu.siacs.conversations.axolotl.devicelist','alice@delta.example','owner'),
('alice@delta.example','urn:example:posts','alice@delta.example','owner'),
('alice@delta.example','urn:example:prefs','alice@delta.example','owner'),
('bob@delta.example','bob@delta.example','alice@delta.example','none'),
('bob@delta.example','bob@delta.example','bob@delta.example','owner'),
('bob@delta.example','storage:bookmarks','bob@delta.example','owner'),
('pubsub','','delta.example','owner');
/*!40000 ALTER TABLE `ofPubsubAffiliation` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPubsubDefaultConf`
--

DROP TABLE IF EXISTS `ofPubsubDefaultConf`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPubsubDefaultConf` (
  `serviceid` varchar(100) NOT NULL,
  `leaf` int(11) NOT NULL,
  `deliverpayloads` int(11) NOT NULL,
  `maxpayloadsize` int(11) NOT NULL,
  `persistitems` int(11) NOT NULL,
  `maxitems` int(11) NOT NULL,
  `notifyconfigchanges` int(11) NOT NULL,
  `notifydelete` int(11) NOT NULL,
  `notifyretract` int(11) NOT NULL,
  `presencebased` int(11) NOT NULL,
  `senditemsubscribe` int(11) NOT NULL,
  `publishermodel` char(15) NOT NULL,
  `subscriptionenabled` int(11) NOT NULL,
  `accessmodel` varchar(10) NOT NULL,
  `language` varchar(255) DEFAULT NULL,
  `replypolicy` char(15) DEFAULT NULL,
  `associationpolicy` char(15) NOT NULL,
  `maxleafnodes` int(11) NOT NULL,
  PRIMARY KEY (`serviceid`,`leaf`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPubsubDefaultConf`
--

LOCK TABLES `ofPubsubDefaultConf` WRITE;
/*!40000 ALTER TABLE `ofPubsubDefaultConf` DISABLE KEYS */;
INSERT INTO `ofPubsubDefaultConf` VALUES
('alice@delta.example',0,0,0,0,0,1,1,1,0,0,'publishers',1,'presence','English',NULL,'all',-1),
('alice@delta.example',1,1,10485760,1,1,1,1,1,0,1,'publishers',1,'presence','English',NULL,'all',-1),
('bob@delta.example',0,0,0,0,0,1,1,1,0,0,'publishers',1,'presence','English',NULL,'all',-1),
('bob@delta.example',1,1,10485760,1,1,1,1,1,0,1,'publishers',1,'presence','English',NULL,'all',-1),
('pubsub',0,0,0,0,0,1,1,1,0,0,'publishers',1,'open','English',NULL,'all',-1),
('pubsub',1,1,10485760,0,1,1,1,1,0,1,'publishers',1,'open','English',NULL,'all',-1);
/*!40000 ALTER TABLE `ofPubsubDefaultConf` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPubsubItem`
--

DROP TABLE IF EXISTS `ofPubsubItem`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPubsubItem` (
  `serviceid` varchar(100) NOT NULL,
  `nodeid` varchar(100) NOT NULL,
  `id` varchar(100) NOT NULL,
  `jid` varchar(255) NOT NULL,
  `creationdate` char(15) NOT NULL,
  `payload` mediumtext DEFAULT NULL,
  PRIMARY KEY (`serviceid`,`nodeid`,`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPubsubItem`
--

LOCK TABLES `ofPubsubItem` WRITE;
/*!40000 ALTER TABLE `ofPubsubItem` DISABLE KEYS */;
INSERT INTO `ofPubsubItem` VALUES
('alice@delta.example','eu.siacs.conversations.axolotl.devicelist','current','alice@delta.example/r0950','001798265253517','<list xmlns=\"eu.siacs.conversations.axolotl\"><device id=\"4711\"/></list>'),
('alice@delta.example','urn:example:posts','p1','alice@delta.example/r0950','001798265253844','<post xmlns=\"urn:example:posts\">post 1</post>'),
('alice@delta.example','urn:example:posts','p2','alice@delta.example/r0950','001798265254006','<post xmlns=\"urn:example:posts\">post 2</post>'),
('alice@delta.example','urn:example:posts','p3','alice@delta.example/r0950','001798265254158','<post xmlns=\"urn:example:posts\">post 3</post>'),
('alice@delta.example','urn:example:prefs','current','alice@delta.example','001798265252830','<prefs xmlns=\"urn:example:prefs\" theme=\"dark\">line 1\nline 2 ü 🌹</prefs>'),
('bob@delta.example','storage:bookmarks','current','bob@delta.example','001798265253028','<storage xmlns=\"storage:bookmarks\"><conference jid=\"lounge@conference.delta.example\" name=\"The Lounge\" autojoin=\"true\"><nick>b</nick></conference></storage>');
/*!40000 ALTER TABLE `ofPubsubItem` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPubsubNode`
--

DROP TABLE IF EXISTS `ofPubsubNode`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPubsubNode` (
  `serviceid` varchar(100) NOT NULL,
  `nodeid` varchar(100) NOT NULL,
  `leaf` int(11) NOT NULL,
  `creationdate` char(15) NOT NULL,
  `modificationdate` char(15) NOT NULL,
  `parent` varchar(100) DEFAULT NULL,
  `deliverpayloads` int(11) NOT NULL,
  `maxpayloadsize` int(11) DEFAULT NULL,
  `persistitems` int(11) DEFAULT NULL,
  `maxitems` int(11) DEFAULT NULL,
  `notifyconfigchanges` int(11) NOT NULL,
  `notifydelete` int(11) NOT NULL,
  `notifyretract` int(11) NOT NULL,
  `presencebased` int(11) NOT NULL,
  `senditemsubscribe` int(11) NOT NULL,
  `publishermodel` char(15) NOT NULL,
  `subscriptionenabled` int(11) NOT NULL,
  `configsubscription` int(11) NOT NULL,
  `accessmodel` varchar(10) NOT NULL,
  `payloadtype` varchar(100) DEFAULT NULL,
  `bodyxslt` varchar(100) DEFAULT NULL,
  `dataformxslt` varchar(100) DEFAULT NULL,
  `creator` varchar(255) NOT NULL,
  `description` varchar(255) DEFAULT NULL,
  `language` varchar(255) DEFAULT NULL,
  `name` varchar(50) DEFAULT NULL,
  `replypolicy` char(15) DEFAULT NULL,
  `associationpolicy` char(15) DEFAULT NULL,
  `maxleafnodes` int(11) DEFAULT NULL,
  PRIMARY KEY (`serviceid`,`nodeid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPubsubNode`
--

LOCK TABLES `ofPubsubNode` WRITE;
/*!40000 ALTER TABLE `ofPubsubNode` DISABLE KEYS */;
INSERT INTO `ofPubsubNode` VALUES
('alice@delta.example','alice@delta.example',0,'001798265252816','001798265252816',NULL,0,0,0,0,1,1,1,0,0,'publishers',1,0,'presence','','','','alice@delta.example','','English','',NULL,'all',-1),
('alice@delta.example','eu.siacs.conversations.axolotl.devicelist',1,'001798265253514','001798265253514','alice@delta.example',1,10485760,1,1,1,1,1,0,1,'publishers',1,0,'open','','','','alice@delta.example/r0950','','English','',NULL,NULL,0),
('alice@delta.example','urn:example:posts',1,'001798265253677','001798265253677','alice@delta.example',1,10485760,1,10,1,1,1,0,1,'publishers',1,0,'presence','','','','alice@delta.example/r0950','','English','',NULL,NULL,0),
('alice@delta.example','urn:example:prefs',1,'001798265252818','001798265252818','alice@delta.example',1,10485760,1,1,1,1,1,0,1,'publishers',1,0,'whitelist','','','','alice@delta.example','','English','',NULL,NULL,0),
('bob@delta.example','bob@delta.example',0,'001798265253000','001798265253000',NULL,0,0,0,0,1,1,1,0,0,'publishers',1,0,'presence','','','','bob@delta.example','','English','',NULL,'all',-1),
('bob@delta.example','storage:bookmarks',1,'001798265253006','001798265253006','bob@delta.example',1,10485760,1,1,1,1,1,0,1,'publishers',1,0,'whitelist','','','','bob@delta.example','','English','',NULL,NULL,0),
('pubsub','',0,'001798265246233','001798265246233',NULL,0,0,0,0,1,1,1,0,0,'publishers',1,0,'open','','','','delta.example','','English','',NULL,'all',-1);
/*!40000 ALTER TABLE `ofPubsubNode` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPubsubNodeGroups`
--

DROP TABLE IF EXISTS `ofPubsubNodeGroups`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPubsubNodeGroups` (
  `serviceid` varchar(100) NOT NULL,
  `nodeid` varchar(100) NOT NULL,
  `rostergroup` varchar(100) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPubsubNodeGroups`
--

LOCK TABLES `ofPubsubNodeGroups` WRITE;
/*!40000 ALTER TABLE `ofPubsubNodeGroups` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofPubsubNodeGroups` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPubsubNodeJIDs`
--

DROP TABLE IF EXISTS `ofPubsubNodeJIDs`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPubsubNodeJIDs` (
  `serviceid` varchar(100) NOT NULL,
  `nodeid` varchar(100) NOT NULL,
  `jid` varchar(255) NOT NULL,
  `associationtype` varchar(20) NOT NULL,
  PRIMARY KEY (`serviceid`,`nodeid`,`jid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPubsubNodeJIDs`
--

LOCK TABLES `ofPubsubNodeJIDs` WRITE;
/*!40000 ALTER TABLE `ofPubsubNodeJIDs` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofPubsubNodeJIDs` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofPubsubSubscription`
--

DROP TABLE IF EXISTS `ofPubsubSubscription`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofPubsubSubscription` (
  `serviceid` varchar(100) NOT NULL,
  `nodeid` varchar(100) NOT NULL,
  `id` varchar(100) NOT NULL,
  `jid` varchar(255) NOT NULL,
  `owner` varchar(255) NOT NULL,
  `state` char(15) NOT NULL,
  `deliver` int(11) NOT NULL,
  `digest` int(11) NOT NULL,
  `digest_frequency` int(11) NOT NULL,
  `expire` char(15) DEFAULT NULL,
  `includebody` int(11) NOT NULL,
  `showvalues` varchar(30) NOT NULL,
  `subscriptiontype` varchar(10) NOT NULL,
  `subscriptiondepth` int(11) NOT NULL,
  `keyword` varchar(200) DEFAULT NULL,
  PRIMARY KEY (`serviceid`,`nodeid`,`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofPubsubSubscription`
--

LOCK TABLES `ofPubsubSubscription` WRITE;
/*!40000 ALTER TABLE `ofPubsubSubscription` DISABLE KEYS */;
INSERT INTO `ofPubsubSubscription` VALUES
('alice@delta.example','alice@delta.example','UWxoL9ckNyMRtkxmU2FFxyooLcQytlMZ7ClaMBa5','bob@delta.example','bob@delta.example','subscribed',1,0,86400000,NULL,0,' ','items',0,NULL),
('bob@delta.example','bob@delta.example','jXQqjshNIx3Lv33CI2s4UtcPBV6BCQ6X5lZbLSSX','alice@delta.example','alice@delta.example','subscribed',1,0,86400000,NULL,0,' ','items',0,NULL);
/*!40000 ALTER TABLE `ofPubsubSubscription` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofRRDs`
--

DROP TABLE IF EXISTS `ofRRDs`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofRRDs` (
  `id` varchar(100) NOT NULL,
  `updatedDate` bigint(20) NOT NULL,
  `bytes` mediumblob DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofRRDs`
--

LOCK TABLES `ofRRDs` WRITE;
/*!40000 ALTER TABLE `ofRRDs` DISABLE KEYS */;
INSERT INTO `ofRRDs` VALUES
('sessions',1798265258000,'\0�\'\\\n\Z);�');
/*!40000 ALTER TABLE `ofRRDs` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofRemoteServerConf`
--

DROP TABLE IF EXISTS `ofRemoteServerConf`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofRemoteServerConf` (
  `xmppdomain` varchar(255) NOT NULL,
  `remoteport` int(11) DEFAULT NULL,
  `permission` varchar(10) NOT NULL,
  PRIMARY KEY (`xmppdomain`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofRemoteServerConf`
--

LOCK TABLES `ofRemoteServerConf` WRITE;
/*!40000 ALTER TABLE `ofRemoteServerConf` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofRemoteServerConf` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofRoster`
--

DROP TABLE IF EXISTS `ofRoster`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofRoster` (
  `rosterid` bigint(20) NOT NULL,
  `username` varchar(64) NOT NULL,
  `jid` varchar(255) NOT NULL,
  `sub` int(11) NOT NULL,
  `ask` int(11) NOT NULL,
  `recv` int(11) NOT NULL,
  `nick` varchar(255) DEFAULT NULL,
  `stanza` text DEFAULT NULL,
  PRIMARY KEY (`rosterid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofRoster`
--

LOCK TABLES `ofRoster` WRITE;
/*!40000 ALTER TABLE `ofRoster` DISABLE KEYS */;
INSERT INTO `ofRoster` VALUES
(1,'alice','bob@delta.example',3,-1,-1,'Bob & Co',NULL),
(2,'alice','far@elsewhere.example',0,-1,-1,'Far',NULL),
(3,'bob','alice@delta.example',3,-1,-1,NULL,NULL),
(4,'dave','alice@delta.example',0,0,-1,NULL,NULL),
(5,'alice','dave@delta.example',0,-1,1,NULL,'<presence to=\"alice@delta.example\" type=\"subscribe\" from=\"dave@delta.example\"><status>Please add me</status></presence>');
/*!40000 ALTER TABLE `ofRoster` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofRosterGroups`
--

DROP TABLE IF EXISTS `ofRosterGroups`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofRosterGroups` (
  `rosterid` bigint(20) NOT NULL,
  `rank` int(11) NOT NULL,
  `groupname` varchar(255) NOT NULL,
  PRIMARY KEY (`rosterid`,`rank`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofRosterGroups`
--

LOCK TABLES `ofRosterGroups` WRITE;
/*!40000 ALTER TABLE `ofRosterGroups` DISABLE KEYS */;
INSERT INTO `ofRosterGroups` VALUES
(1,0,'Friends'),
(1,1,'Work');
/*!40000 ALTER TABLE `ofRosterGroups` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofSASLAuthorized`
--

DROP TABLE IF EXISTS `ofSASLAuthorized`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofSASLAuthorized` (
  `username` varchar(64) NOT NULL,
  `principal` text NOT NULL,
  PRIMARY KEY (`username`,`principal`(200))
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofSASLAuthorized`
--

LOCK TABLES `ofSASLAuthorized` WRITE;
/*!40000 ALTER TABLE `ofSASLAuthorized` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofSASLAuthorized` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofSecurityAuditLog`
--

DROP TABLE IF EXISTS `ofSecurityAuditLog`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofSecurityAuditLog` (
  `msgid` bigint(20) NOT NULL,
  `username` varchar(64) NOT NULL,
  `entrystamp` bigint(20) NOT NULL,
  `summary` varchar(255) NOT NULL,
  `node` varchar(255) NOT NULL,
  `details` text DEFAULT NULL,
  PRIMARY KEY (`msgid`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofSecurityAuditLog`
--

LOCK TABLES `ofSecurityAuditLog` WRITE;
/*!40000 ALTER TABLE `ofSecurityAuditLog` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofSecurityAuditLog` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofUser`
--

DROP TABLE IF EXISTS `ofUser`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofUser` (
  `username` varchar(64) NOT NULL,
  `storedkey` varchar(32) DEFAULT NULL,
  `serverkey` varchar(32) DEFAULT NULL,
  `salt` varchar(32) DEFAULT NULL,
  `iterations` int(11) DEFAULT NULL,
  `plainpassword` varchar(32) DEFAULT NULL,
  `encryptedpassword` varchar(255) DEFAULT NULL,
  `name` varchar(100) DEFAULT NULL,
  `email` varchar(100) DEFAULT NULL,
  `creationdate` char(15) NOT NULL,
  `modificationdate` char(15) NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofUser`
--

LOCK TABLES `ofUser` WRITE;
/*!40000 ALTER TABLE `ofUser` DISABLE KEYS */;
INSERT INTO `ofUser` VALUES
('admin','o3kFWR6cMyEr2o3Aknzz36u0SNk=','nmAyGTGbHlDNxcc3lnUXu34G0QQ=','N+cUep/pzvDBRPAS4J+ums/Nh1c1/lCz',4096,NULL,NULL,'Administrator','admin@example.com','001798265244950','0'),
('alice','uF9AyK3he0NBiOaTh9XRQv1lZfw=','B//GoB5klr75aMe9fQ2d973y3GY=','Es9ihbWf4dQQKwwhIkX19RCqvGNVQPKn',4096,NULL,'cdce7318827ca4af52c5777b2e45306408155c7e619d76912e7ef68dcbe2a57c1c3631b13e7951a3',NULL,NULL,'001798265250486','001798265250486'),
('bob',NULL,NULL,NULL,NULL,NULL,'e6cec4220f6d1de2a25194723e65ddb6ec6da277d6ef8f09378682e5a691f2ccb7c866aef6014206714921de595dd3ad',NULL,NULL,'001798265250585','001798265250585'),
('carol','ugMxEgHH+6tIUXOjxMp8Bt5yQZU=','axZwON6vXQhvlQMOStWq0zQ6aZQ=','1ixgV/6kxjina4R66Nb/6TcIsUDD6TEA',4096,NULL,'f8a4009a45fe618b74c1f06323e5cb7b2d65a7fde10c111caaa78bee55a889bcba712d8ee3470b27',NULL,NULL,'001798265250632','001798265250632'),
('dave','iICSUzRVKrwTM8cqXZJPkApSVfE=','sjD8gn+GWhD6sYJiJzKA3JhsZDw=','fY6P0atuo/FRnFYOUlymYMl0ATDnRg1w',4096,NULL,'4831f2e5da6bf087b9d276125425c336b665c108d865c1333177ccf9b19870d1',NULL,NULL,'001798265250685','001798265250685'),
('erin','CBjgFkD3E/jB/KFqkq4f40tE64o=','fYk2Uor2bFJygdRatslz03A38p0=','mF5ffquoEX+IQrTFOtWYLuj4M65j2wyR',4096,NULL,'b34b87fb20b0d09737cc3bcb9fe9c8a3df7cf71e65372d74ae17087fd078c4c0',NULL,NULL,'001798265250752','001798265250752');
/*!40000 ALTER TABLE `ofUser` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofUserFlag`
--

DROP TABLE IF EXISTS `ofUserFlag`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofUserFlag` (
  `username` varchar(64) NOT NULL,
  `name` varchar(100) NOT NULL,
  `starttime` char(15) DEFAULT NULL,
  `endtime` char(15) DEFAULT NULL,
  PRIMARY KEY (`username`,`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofUserFlag`
--

LOCK TABLES `ofUserFlag` WRITE;
/*!40000 ALTER TABLE `ofUserFlag` DISABLE KEYS */;
INSERT INTO `ofUserFlag` VALUES
('erin','lockout',NULL,NULL);
/*!40000 ALTER TABLE `ofUserFlag` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofUserProp`
--

DROP TABLE IF EXISTS `ofUserProp`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofUserProp` (
  `username` varchar(64) NOT NULL,
  `name` varchar(100) NOT NULL,
  `propvalue` text NOT NULL,
  PRIMARY KEY (`username`,`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofUserProp`
--

LOCK TABLES `ofUserProp` WRITE;
/*!40000 ALTER TABLE `ofUserProp` DISABLE KEYS */;
/*!40000 ALTER TABLE `ofUserProp` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofVCard`
--

DROP TABLE IF EXISTS `ofVCard`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofVCard` (
  `username` varchar(64) NOT NULL,
  `vcard` text NOT NULL,
  PRIMARY KEY (`username`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofVCard`
--

LOCK TABLES `ofVCard` WRITE;
/*!40000 ALTER TABLE `ofVCard` DISABLE KEYS */;
INSERT INTO `ofVCard` VALUES
('alice','<vCard xmlns=\"vcard-temp\"><FN>Alice Example</FN><DESC>line 1\nline 2 ü 🌹</DESC><PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==</BINVAL></PHOTO></vCard>');
/*!40000 ALTER TABLE `ofVCard` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `ofVersion`
--

DROP TABLE IF EXISTS `ofVersion`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `ofVersion` (
  `name` varchar(50) NOT NULL,
  `version` int(11) NOT NULL,
  PRIMARY KEY (`name`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `ofVersion`
--

LOCK TABLES `ofVersion` WRITE;
/*!40000 ALTER TABLE `ofVersion` DISABLE KEYS */;
INSERT INTO `ofVersion` VALUES
('openfire',34);
/*!40000 ALTER TABLE `ofVersion` ENABLE KEYS */;
UNLOCK TABLES;
/*!40103 SET TIME_ZONE=@OLD_TIME_ZONE */;

/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
/*!40014 SET FOREIGN_KEY_CHECKS=@OLD_FOREIGN_KEY_CHECKS */;
/*!40014 SET UNIQUE_CHECKS=@OLD_UNIQUE_CHECKS */;
/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;
/*!40101 SET CHARACTER_SET_RESULTS=@OLD_CHARACTER_SET_RESULTS */;
/*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION */;
/*!40111 SET SQL_NOTES=@OLD_SQL_NOTES */;

-- Dump completed on 2026-12-27  9:11:57
