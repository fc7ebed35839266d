--
-- PostgreSQL database dump
--

\restrict 4VK2Q4xF1t1iYbxcZVhitGnWsOqSmfCPcrzX7oQvZ0BQBheNNdOFaohjLvGVYTX

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: ofextcomponentconf; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofextcomponentconf (
    subdomain character varying(255) NOT NULL,
    wildcard integer NOT NULL,
    secret character varying(255),
    permission character varying(10) NOT NULL
);


--
-- Name: ofgroup; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofgroup (
    groupname character varying(50) NOT NULL,
    description character varying(255)
);


--
-- Name: ofgroupprop; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofgroupprop (
    groupname character varying(50) NOT NULL,
    name character varying(100) NOT NULL,
    propvalue text NOT NULL
);


--
-- Name: ofgroupuser; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofgroupuser (
    groupname character varying(50) NOT NULL,
    username character varying(100) NOT NULL,
    administrator integer NOT NULL
);


--
-- Name: ofid; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofid (
    idtype integer NOT NULL,
    id integer NOT NULL
);


--
-- Name: ofmessagearchive; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmessagearchive (
    messageid bigint,
    conversationid bigint NOT NULL,
    fromjid character varying(255) NOT NULL,
    fromjidresource character varying(100),
    tojid character varying(255) NOT NULL,
    tojidresource character varying(100),
    sentdate bigint NOT NULL,
    stanza text,
    body text,
    ispmforjid character varying(255)
);


--
-- Name: ofmucaffiliation; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmucaffiliation (
    roomid integer NOT NULL,
    jid character varying(1024) NOT NULL,
    affiliation integer NOT NULL
);


--
-- Name: ofmucconversationlog; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmucconversationlog (
    roomid integer NOT NULL,
    messageid integer NOT NULL,
    sender character varying(1024) NOT NULL,
    nickname character varying(255),
    logtime character(15) NOT NULL,
    subject character varying(255),
    body text,
    stanza text
);


--
-- Name: ofmucmember; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmucmember (
    roomid integer NOT NULL,
    jid character varying(1024) NOT NULL,
    nickname character varying(255),
    firstname character varying(100),
    lastname character varying(100),
    url character varying(100),
    email character varying(100),
    faqentry character varying(100)
);


--
-- Name: ofmucroom; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmucroom (
    serviceid integer NOT NULL,
    roomid integer NOT NULL,
    creationdate character(15) NOT NULL,
    modificationdate character(15) NOT NULL,
    name character varying(50) NOT NULL,
    naturalname character varying(255) NOT NULL,
    description character varying(255),
    lockeddate character(15) NOT NULL,
    emptydate character(15),
    canchangesubject integer NOT NULL,
    maxusers integer NOT NULL,
    publicroom integer NOT NULL,
    moderated integer NOT NULL,
    membersonly integer NOT NULL,
    caninvite integer NOT NULL,
    roompassword character varying(50),
    candiscoverjid integer NOT NULL,
    logenabled integer NOT NULL,
    subject character varying(100),
    rolestobroadcast integer NOT NULL,
    usereservednick integer NOT NULL,
    canchangenick integer NOT NULL,
    canregister integer NOT NULL,
    allowpm integer,
    fmucenabled integer,
    fmucoutboundnode text,
    fmucoutboundmode integer,
    fmucinboundnodes text
);


--
-- Name: ofmucroomprop; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmucroomprop (
    roomid integer NOT NULL,
    name character varying(100) NOT NULL,
    propvalue text NOT NULL
);


--
-- Name: ofmucservice; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmucservice (
    serviceid integer NOT NULL,
    subdomain character varying(255) NOT NULL,
    description character varying(255),
    ishidden integer NOT NULL
);


--
-- Name: ofmucserviceprop; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofmucserviceprop (
    serviceid integer NOT NULL,
    name character varying(100) NOT NULL,
    propvalue text NOT NULL
);


--
-- Name: ofoffline; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofoffline (
    username character varying(64) NOT NULL,
    messageid integer NOT NULL,
    creationdate character(15) NOT NULL,
    messagesize integer NOT NULL,
    stanza text NOT NULL
);


--
-- Name: ofpresence; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpresence (
    username character varying(64) NOT NULL,
    offlinepresence text,
    offlinedate character varying(15) NOT NULL
);


--
-- Name: ofprivacylist; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofprivacylist (
    username character varying(64) NOT NULL,
    name character varying(100) NOT NULL,
    isdefault integer NOT NULL,
    list text NOT NULL
);


--
-- Name: ofproperty; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofproperty (
    name character varying(100) NOT NULL,
    propvalue character varying(4000) NOT NULL,
    encrypted integer,
    iv character(24)
);


--
-- Name: ofpubsubaffiliation; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpubsubaffiliation (
    serviceid character varying(100) NOT NULL,
    nodeid character varying(100) NOT NULL,
    jid character varying(1024) NOT NULL,
    affiliation character varying(10) NOT NULL
);


--
-- Name: ofpubsubdefaultconf; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpubsubdefaultconf (
    serviceid character varying(100) NOT NULL,
    leaf integer NOT NULL,
    deliverpayloads integer NOT NULL,
    maxpayloadsize integer NOT NULL,
    persistitems integer NOT NULL,
    maxitems integer NOT NULL,
    notifyconfigchanges integer NOT NULL,
    notifydelete integer NOT NULL,
    notifyretract integer NOT NULL,
    presencebased integer NOT NULL,
    senditemsubscribe integer NOT NULL,
    publishermodel character varying(15) NOT NULL,
    subscriptionenabled integer NOT NULL,
    accessmodel character varying(10) NOT NULL,
    language character varying(255),
    replypolicy character varying(15),
    associationpolicy character varying(15) NOT NULL,
    maxleafnodes integer NOT NULL
);


--
-- Name: ofpubsubitem; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpubsubitem (
    serviceid character varying(100) NOT NULL,
    nodeid character varying(100) NOT NULL,
    id character varying(100) NOT NULL,
    jid character varying(1024) NOT NULL,
    creationdate character(15) NOT NULL,
    payload text
);


--
-- Name: ofpubsubnode; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpubsubnode (
    serviceid character varying(100) NOT NULL,
    nodeid character varying(100) NOT NULL,
    leaf integer NOT NULL,
    creationdate character(15) NOT NULL,
    modificationdate character(15) NOT NULL,
    parent character varying(100),
    deliverpayloads integer NOT NULL,
    maxpayloadsize integer,
    persistitems integer,
    maxitems integer,
    notifyconfigchanges integer NOT NULL,
    notifydelete integer NOT NULL,
    notifyretract integer NOT NULL,
    presencebased integer NOT NULL,
    senditemsubscribe integer NOT NULL,
    publishermodel character varying(15) NOT NULL,
    subscriptionenabled integer NOT NULL,
    configsubscription integer NOT NULL,
    accessmodel character varying(10) NOT NULL,
    payloadtype character varying(100),
    bodyxslt character varying(100),
    dataformxslt character varying(100),
    creator character varying(1024) NOT NULL,
    description character varying(255),
    language character varying(255),
    name character varying(50),
    replypolicy character varying(15),
    associationpolicy character varying(15),
    maxleafnodes integer
);


--
-- Name: ofpubsubnodegroups; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpubsubnodegroups (
    serviceid character varying(100) NOT NULL,
    nodeid character varying(100) NOT NULL,
    rostergroup character varying(100) NOT NULL
);


--
-- Name: ofpubsubnodejids; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpubsubnodejids (
    serviceid character varying(100) NOT NULL,
    nodeid character varying(100) NOT NULL,
    jid character varying(1024) NOT NULL,
    associationtype character varying(20) NOT NULL
);


--
-- Name: ofpubsubsubscription; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofpubsubsubscription (
    serviceid character varying(100) NOT NULL,
    nodeid character varying(100) NOT NULL,
    id character varying(100) NOT NULL,
    jid character varying(1024) NOT NULL,
    owner character varying(1024) NOT NULL,
    state character varying(15) NOT NULL,
    deliver integer NOT NULL,
    digest integer NOT NULL,
    digest_frequency integer NOT NULL,
    expire character(15),
    includebody integer NOT NULL,
    showvalues character varying(30) NOT NULL,
    subscriptiontype character varying(10) NOT NULL,
    subscriptiondepth integer NOT NULL,
    keyword character varying(200)
);


--
-- Name: ofremoteserverconf; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofremoteserverconf (
    xmppdomain character varying(255) NOT NULL,
    remoteport integer,
    permission character varying(10) NOT NULL
);


--
-- Name: ofroster; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofroster (
    rosterid integer NOT NULL,
    username character varying(64) NOT NULL,
    jid character varying(1024) NOT NULL,
    sub integer NOT NULL,
    ask integer NOT NULL,
    recv integer NOT NULL,
    nick character varying(255),
    stanza text
);


--
-- Name: ofrostergroups; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofrostergroups (
    rosterid integer NOT NULL,
    rank integer NOT NULL,
    groupname character varying(255) NOT NULL
);


--
-- Name: ofrrds; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofrrds (
    id character varying(100) NOT NULL,
    updateddate bigint NOT NULL,
    bytes bytea
);


--
-- Name: ofsaslauthorized; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofsaslauthorized (
    username character varying(64) NOT NULL,
    principal character varying(4000) NOT NULL
);


--
-- Name: ofsecurityauditlog; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofsecurityauditlog (
    msgid integer NOT NULL,
    username character varying(64) NOT NULL,
    entrystamp bigint NOT NULL,
    summary character varying(255) NOT NULL,
    node character varying(255) NOT NULL,
    details text
);


--
-- Name: ofuser; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofuser (
    username character varying(64) NOT NULL,
    storedkey character varying(32),
    serverkey character varying(32),
    salt character varying(32),
    iterations integer,
    plainpassword character varying(32),
    encryptedpassword character varying(255),
    name character varying(100),
    email character varying(100),
    creationdate character(15) NOT NULL,
    modificationdate character(15) NOT NULL
);


--
-- Name: ofuserflag; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofuserflag (
    username character varying(64) NOT NULL,
    name character varying(100) NOT NULL,
    starttime character(15),
    endtime character(15)
);


--
-- Name: ofuserprop; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofuserprop (
    username character varying(64) NOT NULL,
    name character varying(100) NOT NULL,
    propvalue text NOT NULL
);


--
-- Name: ofvcard; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofvcard (
    username character varying(64) NOT NULL,
    vcard text NOT NULL
);


--
-- Name: ofversion; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.ofversion (
    name character varying(50) NOT NULL,
    version integer NOT NULL
);


--
-- Data for Name: ofextcomponentconf; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofgroup; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofgroup VALUES ('Support', 'A shared group');


--
-- Data for Name: ofgroupprop; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofgroupprop VALUES ('Support', 'sharedRoster.groupList', '');
INSERT INTO public.ofgroupprop VALUES ('Support', 'sharedRoster.showInRoster', 'onlyGroup');
INSERT INTO public.ofgroupprop VALUES ('Support', 'sharedRoster.displayName', 'Support team');


--
-- Data for Name: ofgroupuser; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofgroupuser VALUES ('Support', 'carol', 0);
INSERT INTO public.ofgroupuser VALUES ('Support', 'erin', 0);
INSERT INTO public.ofgroupuser VALUES ('Support', 'bob', 0);


--
-- Data for Name: ofid; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofid VALUES (26, 2);
INSERT INTO public.ofid VALUES (18, 6);
INSERT INTO public.ofid VALUES (23, 6);
INSERT INTO public.ofid VALUES (27, 51);
INSERT INTO public.ofid VALUES (19, 6);


--
-- Data for Name: ofmessagearchive; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofmessagearchive VALUES (1, 1, 'alice@delta.example', 'r0950', 'bob@delta.example', NULL, 1798265251000, '<message to="bob@delta.example" type="chat" id="c1" from="alice@delta.example/r0950"><body>it''s "C:\new";	\N
\.
-- ü 🌹</body></message>', 'it''s "C:\new";	\N
\.
-- ü 🌹', NULL);
INSERT INTO public.ofmessagearchive VALUES (2, 2, 'alice@delta.example', 'r0950', 'lounge@conference.delta.example', 'a', 1798265380421, '', 'first in the room', NULL);


--
-- Data for Name: ofmucaffiliation; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofmucaffiliation VALUES (1, 'alice@delta.example', 10);
INSERT INTO public.ofmucaffiliation VALUES (1, 'bob@delta.example', 20);
INSERT INTO public.ofmucaffiliation VALUES (1, 'dave@delta.example', 40);


--
-- Data for Name: ofmucconversationlog; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofmucconversationlog VALUES (1, 1, 'alice@delta.example/red52', 'a', '001798265380128', 'Welcome', NULL, '<message to="lounge@conference.delta.example" type="groupchat" from="lounge@conference.delta.example/a"><subject>Welcome</subject><stanza-id xmlns="urn:xmpp:sid:0" id="4261be9e-28ab-4a4f-b893-2e4523eb7958" by="lounge@conference.delta.example"/></message>');
INSERT INTO public.ofmucconversationlog VALUES (1, 2, 'alice@delta.example/red52', 'a', '001798265380419', NULL, 'first in the room', '<message to="lounge@conference.delta.example" type="groupchat" id="g0" from="lounge@conference.delta.example/a"><body>first in the room</body><stanza-id xmlns="urn:xmpp:sid:0" id="70b01e99-5cdc-435a-8326-ed0d632c21cd" by="lounge@conference.delta.example"/><addresses xmlns="http://jabber.org/protocol/address"><address type="ofrom" jid="alice@delta.example"/></addresses></message>');
INSERT INTO public.ofmucconversationlog VALUES (1, 3, 'alice@delta.example/red52', 'a', '001798265380727', NULL, 'second, with a '' quote', '<message to="lounge@conference.delta.example" type="groupchat" id="g1" from="lounge@conference.delta.example/a"><body>second, with a '' quote</body><stanza-id xmlns="urn:xmpp:sid:0" id="7e6c59e5-a1ce-44af-b3a1-0c1255b61249" by="lounge@conference.delta.example"/><addresses xmlns="http://jabber.org/protocol/address"><address type="ofrom" jid="alice@delta.example"/></addresses></message>');


--
-- Data for Name: ofmucmember; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofmucmember VALUES (1, 'carol@delta.example', NULL, NULL, NULL, NULL, NULL, NULL);


--
-- Data for Name: ofmucroom; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofmucroom VALUES (1, 1, '001798265378675', '001798265379476', 'lounge', 'The Lounge', 'lounge', '000000000000000', '001798265382721', 0, 30, 0, 0, 1, 0, NULL, 1, 1, 'Welcome', 7, 0, 1, 1, 0, 0, NULL, NULL, NULL);


--
-- Data for Name: ofmucroomprop; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofmucservice; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofmucservice VALUES (1, 'conference', NULL, 0);


--
-- Data for Name: ofmucserviceprop; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofoffline; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofoffline VALUES ('carol', 1, '001798265382108', 124, '<message to="carol@delta.example" type="chat" id="o0" from="bob@delta.example/r8e2a"><body>first while away</body></message>');
INSERT INTO public.ofoffline VALUES ('carol', 2, '001798265382303', 125, '<message to="carol@delta.example" type="chat" id="o1" from="bob@delta.example/r8e2a"><body>second while away</body></message>');
INSERT INTO public.ofoffline VALUES ('carol', 3, '001798265382509', 124, '<message to="carol@delta.example" type="chat" id="o2" from="bob@delta.example/r8e2a"><body>third while away</body></message>');


--
-- Data for Name: ofpresence; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofpresence VALUES ('carol', NULL, '001798265381505');
INSERT INTO public.ofpresence VALUES ('bob', NULL, '001798265382707');
INSERT INTO public.ofpresence VALUES ('erin', NULL, '001798265382722');
INSERT INTO public.ofpresence VALUES ('dave', NULL, '001798265382730');
INSERT INTO public.ofpresence VALUES ('admin', NULL, '001798265382732');
INSERT INTO public.ofpresence VALUES ('alice', NULL, '001798265382736');


--
-- Data for Name: ofprivacylist; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofprivacylist VALUES ('bob', 'blocklist', 1, '<list xmlns="jabber:iq:privacy" name="blocklist"><item xmlns="" type="jid" value="dave@delta.example" action="deny" order="0"/><item xmlns="" type="jid" value="spam.example" action="deny" order="1"/></list>');
INSERT INTO public.ofprivacylist VALUES ('dave', 'quiet', 0, '<list xmlns="jabber:iq:privacy" name="quiet"><item type="subscription" value="none" action="deny" order="1"><message/></item><item action="allow" order="2"/></list>');


--
-- Data for Name: ofproperty; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofproperty VALUES ('xmpp.domain', 'delta.example', 0, NULL);
INSERT INTO public.ofproperty VALUES ('xmpp.socket.ssl.active', 'true', 0, NULL);
INSERT INTO public.ofproperty VALUES ('xmpp.auth.anonymous', 'false', 0, NULL);
INSERT INTO public.ofproperty VALUES ('provider.auth.className', 'org.jivesoftware.openfire.auth.DefaultAuthProvider', 0, NULL);
INSERT INTO public.ofproperty VALUES ('provider.user.className', 'org.jivesoftware.openfire.user.DefaultUserProvider', 0, NULL);
INSERT INTO public.ofproperty VALUES ('provider.group.className', 'org.jivesoftware.openfire.group.DefaultGroupProvider', 0, NULL);
INSERT INTO public.ofproperty VALUES ('provider.vcard.className', 'org.jivesoftware.openfire.vcard.DefaultVCardProvider', 0, NULL);
INSERT INTO public.ofproperty VALUES ('provider.lockout.className', 'org.jivesoftware.openfire.lockout.DefaultLockOutProvider', 0, NULL);
INSERT INTO public.ofproperty VALUES ('provider.securityAudit.className', 'org.jivesoftware.openfire.security.DefaultSecurityAuditProvider', 0, NULL);
INSERT INTO public.ofproperty VALUES ('provider.admin.className', 'org.jivesoftware.openfire.admin.DefaultAdminProvider', 0, NULL);
INSERT INTO public.ofproperty VALUES ('user.scramHashedPasswordOnly', 'true', 0, NULL);
INSERT INTO public.ofproperty VALUES ('update.service-enabled', 'false', 0, NULL);
INSERT INTO public.ofproperty VALUES ('rss.enabled', 'false', 0, NULL);
INSERT INTO public.ofproperty VALUES ('httpbind.enabled', 'false', 0, NULL);
INSERT INTO public.ofproperty VALUES ('xmpp.socket.plain.port', '26700', 0, NULL);
INSERT INTO public.ofproperty VALUES ('xmpp.socket.ssl.port', '26701', 0, NULL);
INSERT INTO public.ofproperty VALUES ('xmpp.server.socket.active', 'false', 0, NULL);
INSERT INTO public.ofproperty VALUES ('xmpp.proxy.enabled', 'false', 0, NULL);
INSERT INTO public.ofproperty VALUES ('xmpp.component.socket.active', 'false', 0, NULL);
INSERT INTO public.ofproperty VALUES ('cache.MUCService''conference''Rooms.maxLifetime', '-1', 0, NULL);
INSERT INTO public.ofproperty VALUES ('cache.MUCService''conference''Rooms.size', '-1', 0, NULL);
INSERT INTO public.ofproperty VALUES ('cache.MUCService''conference''RoomStatistics.maxLifetime', '-1', 0, NULL);
INSERT INTO public.ofproperty VALUES ('cache.MUCService''conference''RoomStatistics.size', '-1', 0, NULL);


--
-- Data for Name: ofpubsubaffiliation; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofpubsubaffiliation VALUES ('alice@delta.example', 'urn:example:prefs', 'alice@delta.example', 'owner');
INSERT INTO public.ofpubsubaffiliation VALUES ('bob@delta.example', 'storage:bookmarks', 'bob@delta.example', 'owner');
INSERT INTO public.ofpubsubaffiliation VALUES ('alice@delta.example', 'eu.siacs.conversations.axolotl.devicelist', 'alice@delta.example', 'owner');
INSERT INTO public.ofpubsubaffiliation VALUES ('alice@delta.example', 'urn:example:posts', 'alice@delta.example', 'owner');
INSERT INTO public.ofpubsubaffiliation VALUES ('pubsub', '', 'delta.example', 'owner');
INSERT INTO public.ofpubsubaffiliation VALUES ('alice@delta.example', 'alice@delta.example', 'alice@delta.example', 'owner');
INSERT INTO public.ofpubsubaffiliation VALUES ('alice@delta.example', 'alice@delta.example', 'bob@delta.example', 'none');
INSERT INTO public.ofpubsubaffiliation VALUES ('bob@delta.example', 'bob@delta.example', 'bob@delta.example', 'owner');
INSERT INTO public.ofpubsubaffiliation VALUES ('bob@delta.example', 'bob@delta.example', 'alice@delta.example', 'none');


--
-- Data for Name: ofpubsubdefaultconf; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofpubsubdefaultconf VALUES ('pubsub', 1, 1, 10485760, 0, 1, 1, 1, 1, 0, 1, 'publishers', 1, 'open', 'English', NULL, 'all', -1);
INSERT INTO public.ofpubsubdefaultconf VALUES ('pubsub', 0, 0, 0, 0, 0, 1, 1, 1, 0, 0, 'publishers', 1, 'open', 'English', NULL, 'all', -1);
INSERT INTO public.ofpubsubdefaultconf VALUES ('alice@delta.example', 1, 1, 10485760, 1, 1, 1, 1, 1, 0, 1, 'publishers', 1, 'presence', 'English', NULL, 'all', -1);
INSERT INTO public.ofpubsubdefaultconf VALUES ('alice@delta.example', 0, 0, 0, 0, 0, 1, 1, 1, 0, 0, 'publishers', 1, 'presence', 'English', NULL, 'all', -1);
INSERT INTO public.ofpubsubdefaultconf VALUES ('bob@delta.example', 1, 1, 10485760, 1, 1, 1, 1, 1, 0, 1, 'publishers', 1, 'presence', 'English', NULL, 'all', -1);
INSERT INTO public.ofpubsubdefaultconf VALUES ('bob@delta.example', 0, 0, 0, 0, 0, 1, 1, 1, 0, 0, 'publishers', 1, 'presence', 'English', NULL, 'all', -1);


--
-- Data for Name: ofpubsubitem; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofpubsubitem VALUES ('alice@delta.example', 'urn:example:prefs', 'current', 'alice@delta.example', '001798265377128', '<prefs xmlns="urn:example:prefs" theme="dark">line 1
line 2 ü 🌹</prefs>');
INSERT INTO public.ofpubsubitem VALUES ('bob@delta.example', 'storage:bookmarks', 'current', 'bob@delta.example', '001798265377333', '<storage xmlns="storage:bookmarks"><conference jid="lounge@conference.delta.example" name="The Lounge" autojoin="true"><nick>b</nick></conference></storage>');
INSERT INTO public.ofpubsubitem VALUES ('alice@delta.example', 'eu.siacs.conversations.axolotl.devicelist', 'current', 'alice@delta.example/red52', '001798265377855', '<list xmlns="eu.siacs.conversations.axolotl"><device id="4711"/></list>');
INSERT INTO public.ofpubsubitem VALUES ('alice@delta.example', 'urn:example:posts', 'p1', 'alice@delta.example/red52', '001798265378188', '<post xmlns="urn:example:posts">post 1</post>');
INSERT INTO public.ofpubsubitem VALUES ('alice@delta.example', 'urn:example:posts', 'p2', 'alice@delta.example/red52', '001798265378351', '<post xmlns="urn:example:posts">post 2</post>');
INSERT INTO public.ofpubsubitem VALUES ('alice@delta.example', 'urn:example:posts', 'p3', 'alice@delta.example/red52', '001798265378513', '<post xmlns="urn:example:posts">post 3</post>');


--
-- Data for Name: ofpubsubnode; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofpubsubnode VALUES ('pubsub', '', 0, '001798265370305', '001798265370305', NULL, 0, 0, 0, 0, 1, 1, 1, 0, 0, 'publishers', 1, 0, 'open', '', '', '', 'delta.example', '', 'English', '', NULL, 'all', -1);
INSERT INTO public.ofpubsubnode VALUES ('alice@delta.example', 'alice@delta.example', 0, '001798265377103', '001798265377103', NULL, 0, 0, 0, 0, 1, 1, 1, 0, 0, 'publishers', 1, 0, 'presence', '', '', '', 'alice@delta.example', '', 'English', '', NULL, 'all', -1);
INSERT INTO public.ofpubsubnode VALUES ('alice@delta.example', 'urn:example:prefs', 1, '001798265377111', '001798265377115', 'alice@delta.example', 1, 10485760, 1, 1, 1, 1, 1, 0, 1, 'publishers', 1, 0, 'whitelist', '', '', '', 'alice@delta.example', '', 'English', '', NULL, NULL, 0);
INSERT INTO public.ofpubsubnode VALUES ('bob@delta.example', 'bob@delta.example', 0, '001798265377314', '001798265377314', NULL, 0, 0, 0, 0, 1, 1, 1, 0, 0, 'publishers', 1, 0, 'presence', '', '', '', 'bob@delta.example', '', 'English', '', NULL, 'all', -1);
INSERT INTO public.ofpubsubnode VALUES ('bob@delta.example', 'storage:bookmarks', 1, '001798265377321', '001798265377321', 'bob@delta.example', 1, 10485760, 1, 1, 1, 1, 1, 0, 1, 'publishers', 1, 0, 'whitelist', '', '', '', 'bob@delta.example', '', 'English', '', NULL, NULL, 0);
INSERT INTO public.ofpubsubnode VALUES ('alice@delta.example', 'eu.siacs.conversations.axolotl.devicelist', 1, '001798265377837', '001798265377844', 'alice@delta.example', 1, 10485760, 1, 1, 1, 1, 1, 0, 1, 'publishers', 1, 0, 'open', '', '', '', 'alice@delta.example/red52', '', 'English', '', NULL, NULL, 0);
INSERT INTO public.ofpubsubnode VALUES ('alice@delta.example', 'urn:example:posts', 1, '001798265378023', '001798265378023', 'alice@delta.example', 1, 10485760, 1, 10, 1, 1, 1, 0, 1, 'publishers', 1, 0, 'presence', '', '', '', 'alice@delta.example/red52', '', 'English', '', NULL, NULL, 0);


--
-- Data for Name: ofpubsubnodegroups; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofpubsubnodejids; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofpubsubsubscription; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofpubsubsubscription VALUES ('alice@delta.example', 'alice@delta.example', 'iQtob4rNMhlSfgnPe5bSHOLqBQ9vJrO75eNaOX7E', 'bob@delta.example', 'bob@delta.example', 'subscribed', 1, 0, 86400000, NULL, 0, ' ', 'items', 0, NULL);
INSERT INTO public.ofpubsubsubscription VALUES ('bob@delta.example', 'bob@delta.example', 'vhB1oZJZwNxKUwQEGOu6BLU0jf5xj20DxwhfqFml', 'alice@delta.example', 'alice@delta.example', 'subscribed', 1, 0, 86400000, NULL, 0, ' ', 'items', 0, NULL);


--
-- Data for Name: ofremoteserverconf; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofroster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofroster VALUES (2, 'alice', 'far@elsewhere.example', 0, -1, -1, 'Far', NULL);
INSERT INTO public.ofroster VALUES (1, 'alice', 'bob@delta.example', 3, -1, -1, 'Bob & Co', NULL);
INSERT INTO public.ofroster VALUES (3, 'bob', 'alice@delta.example', 3, -1, -1, NULL, NULL);
INSERT INTO public.ofroster VALUES (4, 'dave', 'alice@delta.example', 0, 0, -1, NULL, NULL);
INSERT INTO public.ofroster VALUES (5, 'alice', 'dave@delta.example', 0, -1, 1, NULL, '<presence to="alice@delta.example" type="subscribe" from="dave@delta.example"><status>Please add me</status></presence>');


--
-- Data for Name: ofrostergroups; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofrostergroups VALUES (1, 0, 'Friends');
INSERT INTO public.ofrostergroups VALUES (1, 1, 'Work');


--
-- Data for Name: ofrrds; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofrrds VALUES ('sessions', 1798265258000, '\x00ff275c0a1a293b80');


--
-- Data for Name: ofsaslauthorized; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofsecurityauditlog; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofuser; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofuser VALUES ('admin', 'z8cGhPEkySl/nrOOGZp8J1uWChY=', 'ywQtpClrsFUd7F4ltRwFwV4lnVI=', 'CGIjAS9Vx2SR97tLvMzybVF85bB/4b8v', 4096, NULL, NULL, 'Administrator', 'admin@example.com', '001798265368903', '0              ');
INSERT INTO public.ofuser VALUES ('alice', 'VBynPN+NJgaxfTeiz+jvXOEyG9g=', 'wUTVBmc71ZnxmP6DFp62DZ49iBs=', 'dKMrYndXwtTk6ZalGYbKsOmHbJuvzyjw', 4096, NULL, NULL, NULL, NULL, '001798265374716', '001798265374716');
INSERT INTO public.ofuser VALUES ('bob', 'iRKx147RCabkmJDzM0nufmNtN8g=', 'PpG6g5Js4xHsOFzhrvITQH4BcrY=', 'IywGFK0LqNQr7TLASyKmnDNremnqAEJt', 4096, NULL, NULL, NULL, NULL, '001798265374828', '001798265374828');
INSERT INTO public.ofuser VALUES ('carol', 'UO2sMKDgkRnUe3LhIXyt4C+SnsA=', '5IzwVo4rFQVGf27+H7SdXiJpa+c=', 'X9VpARo+o68K8WQR9WSv3bIo6Ybvz97I', 4096, NULL, NULL, NULL, NULL, '001798265374886', '001798265374886');
INSERT INTO public.ofuser VALUES ('dave', '9w0vQLEM6ChOl7FU6av9Yfe8hDg=', '4aGY3szwIngt55lpxw0F5zp6ok0=', 'rMJICOAJMcqM7CToDL4rK7lR2oqDkQiT', 4096, NULL, NULL, NULL, NULL, '001798265374947', '001798265374947');
INSERT INTO public.ofuser VALUES ('erin', 'Sa5p0BPQ5p6bIPiiS1JVIzEJRBU=', 'rQ03B8IHcqDzTSXJYk4tGY3aS+I=', 'AxtXxUeCuDevDF0kUM9zpXQQsLGKnwpT', 4096, NULL, NULL, NULL, NULL, '001798265375004', '001798265375004');


--
-- Data for Name: ofuserflag; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofuserflag VALUES ('erin', 'lockout', NULL, NULL);


--
-- Data for Name: ofuserprop; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: ofvcard; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofvcard VALUES ('alice', '<vCard xmlns="vcard-temp"><FN>Alice Example</FN><DESC>line 1
line 2 ü 🌹</DESC><PHOTO><TYPE>image/png</TYPE><BINVAL>iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==</BINVAL></PHOTO></vCard>');


--
-- Data for Name: ofversion; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.ofversion VALUES ('openfire', 34);


--
-- Name: ofextcomponentconf ofextcomponentconf_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofextcomponentconf
    ADD CONSTRAINT ofextcomponentconf_pk PRIMARY KEY (subdomain);


--
-- Name: ofgroup ofgroup_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofgroup
    ADD CONSTRAINT ofgroup_pk PRIMARY KEY (groupname);


--
-- Name: ofgroupprop ofgroupprop_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofgroupprop
    ADD CONSTRAINT ofgroupprop_pk PRIMARY KEY (groupname, name);


--
-- Name: ofgroupuser ofgroupuser_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofgroupuser
    ADD CONSTRAINT ofgroupuser_pk PRIMARY KEY (groupname, username, administrator);


--
-- Name: ofid ofid_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofid
    ADD CONSTRAINT ofid_pk PRIMARY KEY (idtype);


--
-- Name: ofmucaffiliation ofmucaffiliation_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofmucaffiliation
    ADD CONSTRAINT ofmucaffiliation_pk PRIMARY KEY (roomid, jid);


--
-- Name: ofmucmember ofmucmember_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofmucmember
    ADD CONSTRAINT ofmucmember_pk PRIMARY KEY (roomid, jid);


--
-- Name: ofmucroom ofmucroom_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofmucroom
    ADD CONSTRAINT ofmucroom_pk PRIMARY KEY (serviceid, name);


--
-- Name: ofmucroomprop ofmucroomprop_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofmucroomprop
    ADD CONSTRAINT ofmucroomprop_pk PRIMARY KEY (roomid, name);


--
-- Name: ofmucservice ofmucservice_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofmucservice
    ADD CONSTRAINT ofmucservice_pk PRIMARY KEY (subdomain);


--
-- Name: ofmucserviceprop ofmucserviceprop_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofmucserviceprop
    ADD CONSTRAINT ofmucserviceprop_pk PRIMARY KEY (serviceid, name);


--
-- Name: ofoffline ofoffline_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofoffline
    ADD CONSTRAINT ofoffline_pk PRIMARY KEY (username, messageid);


--
-- Name: ofpresence ofpresence_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofpresence
    ADD CONSTRAINT ofpresence_pk PRIMARY KEY (username);


--
-- Name: ofprivacylist ofprivacylist_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofprivacylist
    ADD CONSTRAINT ofprivacylist_pk PRIMARY KEY (username, name);


--
-- Name: ofproperty ofproperty_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofproperty
    ADD CONSTRAINT ofproperty_pk PRIMARY KEY (name);


--
-- Name: ofpubsubaffiliation ofpubsubaffiliation_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofpubsubaffiliation
    ADD CONSTRAINT ofpubsubaffiliation_pk PRIMARY KEY (serviceid, nodeid, jid);


--
-- Name: ofpubsubdefaultconf ofpubsubdefaultconf_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofpubsubdefaultconf
    ADD CONSTRAINT ofpubsubdefaultconf_pk PRIMARY KEY (serviceid, leaf);


--
-- Name: ofpubsubitem ofpubsubitem_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofpubsubitem
    ADD CONSTRAINT ofpubsubitem_pk PRIMARY KEY (serviceid, nodeid, id);


--
-- Name: ofpubsubnode ofpubsubnode_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofpubsubnode
    ADD CONSTRAINT ofpubsubnode_pk PRIMARY KEY (serviceid, nodeid);


--
-- Name: ofpubsubnodejids ofpubsubnodejids_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofpubsubnodejids
    ADD CONSTRAINT ofpubsubnodejids_pk PRIMARY KEY (serviceid, nodeid, jid);


--
-- Name: ofpubsubsubscription ofpubsubsubscription_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofpubsubsubscription
    ADD CONSTRAINT ofpubsubsubscription_pk PRIMARY KEY (serviceid, nodeid, id);


--
-- Name: ofremoteserverconf ofremoteserverconf_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofremoteserverconf
    ADD CONSTRAINT ofremoteserverconf_pk PRIMARY KEY (xmppdomain);


--
-- Name: ofroster ofroster_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofroster
    ADD CONSTRAINT ofroster_pk PRIMARY KEY (rosterid);


--
-- Name: ofrostergroups ofrostergroups_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofrostergroups
    ADD CONSTRAINT ofrostergroups_pk PRIMARY KEY (rosterid, rank);


--
-- Name: ofrrds ofrrds_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofrrds
    ADD CONSTRAINT ofrrds_pkey PRIMARY KEY (id);


--
-- Name: ofsaslauthorized ofsaslauthorized_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofsaslauthorized
    ADD CONSTRAINT ofsaslauthorized_pk PRIMARY KEY (username, principal);


--
-- Name: ofsecurityauditlog ofsecurityauditlog_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofsecurityauditlog
    ADD CONSTRAINT ofsecurityauditlog_pk PRIMARY KEY (msgid);


--
-- Name: ofuser ofuser_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofuser
    ADD CONSTRAINT ofuser_pk PRIMARY KEY (username);


--
-- Name: ofuserflag ofuserflag_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofuserflag
    ADD CONSTRAINT ofuserflag_pk PRIMARY KEY (username, name);


--
-- Name: ofuserprop ofuserprop_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofuserprop
    ADD CONSTRAINT ofuserprop_pk PRIMARY KEY (username, name);


--
-- Name: ofvcard ofvcard_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofvcard
    ADD CONSTRAINT ofvcard_pk PRIMARY KEY (username);


--
-- Name: ofversion ofversion_pk; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofversion
    ADD CONSTRAINT ofversion_pk PRIMARY KEY (name);


--
-- Name: ofmessagearchive_con_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofmessagearchive_con_idx ON public.ofmessagearchive USING btree (conversationid);


--
-- Name: ofmucconversationlog_msg_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofmucconversationlog_msg_id ON public.ofmucconversationlog USING btree (messageid);


--
-- Name: ofmucconversationlog_roomtime_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofmucconversationlog_roomtime_idx ON public.ofmucconversationlog USING btree (roomid, logtime);


--
-- Name: ofmucconversationlog_time_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofmucconversationlog_time_idx ON public.ofmucconversationlog USING btree (logtime);


--
-- Name: ofmucroom_roomid_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofmucroom_roomid_idx ON public.ofmucroom USING btree (roomid);


--
-- Name: ofmucroom_serviceid_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofmucroom_serviceid_idx ON public.ofmucroom USING btree (serviceid);


--
-- Name: ofmucservice_serviceid_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofmucservice_serviceid_idx ON public.ofmucservice USING btree (serviceid);


--
-- Name: ofprivacylist_default_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofprivacylist_default_idx ON public.ofprivacylist USING btree (username, isdefault);


--
-- Name: ofpubsubnodegroups_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofpubsubnodegroups_idx ON public.ofpubsubnodegroups USING btree (serviceid, nodeid);


--
-- Name: ofroster_jid_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofroster_jid_idx ON public.ofroster USING btree (jid);


--
-- Name: ofroster_username_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofroster_username_idx ON public.ofroster USING btree (username);


--
-- Name: ofrostergroups_rosterid_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofrostergroups_rosterid_idx ON public.ofrostergroups USING btree (rosterid);


--
-- Name: ofsecurityauditlog_tstamp_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofsecurityauditlog_tstamp_idx ON public.ofsecurityauditlog USING btree (entrystamp);


--
-- Name: ofsecurityauditlog_uname_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofsecurityauditlog_uname_idx ON public.ofsecurityauditlog USING btree (username);


--
-- Name: ofuser_cdate_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofuser_cdate_idx ON public.ofuser USING btree (creationdate);


--
-- Name: ofuserflag_etime_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofuserflag_etime_idx ON public.ofuserflag USING btree (endtime);


--
-- Name: ofuserflag_stime_idx; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX ofuserflag_stime_idx ON public.ofuserflag USING btree (starttime);


--
-- Name: ofrostergroups ofrostergroups_rosterid_fk; Type: FK CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.ofrostergroups
    ADD CONSTRAINT ofrostergroups_rosterid_fk FOREIGN KEY (rosterid) REFERENCES public.ofroster(rosterid) DEFERRABLE INITIALLY DEFERRED;


--
-- PostgreSQL database dump complete
--

\unrestrict 4VK2Q4xF1t1iYbxcZVhitGnWsOqSmfCPcrzX7oQvZ0BQBheNNdOFaohjLvGVYTX

