/** Small exports in each format, and the import of them into a store. @module */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { loadConfig } from '../../../src/config/config.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { exportAccount } from '../../../src/import-export/export.ts';
import { importFrom } from '../../../src/import-export/import.ts';
import type { Imported } from '../../../src/import-export/import.ts';
import { scramKeys } from '../../../src/runtime/sasl/credentials.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { worldConfig } from '../../support/world/in-process.ts';

export type Files = Readonly<Record<string, string | Uint8Array>>;

export const [juliet, romeo, nurse] = ['juliet', 'romeo', 'nurse'].map((name) => `${name}@localhost`) as [
  BareJid,
  BareJid,
  BareJid,
];
export const room = 'verona@chat.localhost' as BareJid;
export const now = Date.UTC(2026, 10, 23);
export const secret = worldConfig.secret ?? '';
export const config = loadConfig({ options: { auth: { iterations: 4_096 } }, flags: new Map() });

export const sha1 = await scramKeys('SCRAM-SHA-1', 'balcony', Buffer.from('a salt'), 4_096);
export const sha256 = await scramKeys('SCRAM-SHA-256', 'balcony', Buffer.from('a salt'), 4_096);

/** Writes files into a folder that lasts as long as the test. */
export function folderWith(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'waystate-import-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** @param keys those in which the configuration differs */
export const importPath = (path: string, store: Store, isDryRun = false, keys = {}): Promise<Imported> =>
  importFrom(path, {
    config: { ...config, ...keys },
    now,
    open: async () => (isDryRun ? { store } : { store, secret }),
    onProgress: () => {},
  });

/** Imports the one file, or the folder of several.
 *  @returns with the counts by noun, what was skipped and the warnings as lines, and the settings by key */
export async function imported(files: Files, store: Store = memoryStore(), isDryRun = false, keys = {}) {
  const [first = '', ...others] = Object.keys(files);
  const result = await importPath(join(folderWith(files), others.length === 0 ? first : ''), store, isDryRun, keys);
  const skipped = result.tally.skipped.map(({ count, noun, reason }) => `${count} ${noun}: ${reason}`);
  const warnings = [...result.tally.warnings].map(([text, subjects]) => [text, ...subjects].join(' '));
  const advice = Object.fromEntries(result.settings.map(({ key, value }) => [key, value]));
  return { ...result, store, counts: Object.fromEntries(result.tally.imported), skipped, warnings, advice };
}

/** All that a store has of an account, as XEP-0227. */
export async function exported(store: Store, account: BareJid, asideSince = 0): Promise<string> {
  const privateKeys = ['urn:example:notes notes'];
  let xml = '';
  for await (const piece of exportAccount({ store, account, secret, privateKeys, asideSince })) xml += piece;
  return xml;
}

export const serverData = (users: string, host = 'localhost'): string =>
  `<server-data xmlns="urn:xmpp:pie:0"><host jid="${host}">${users}</host></server-data>`;

export const scramXml = (keys = sha1, encode = (text: string): string => text): string =>
  `<scram-credentials xmlns="urn:xmpp:pie:0#scram" mechanism="SCRAM-SHA-1"><salt>${encode(keys.salt)}</salt>
   <iter-count>4096</iter-count><server-key>${encode(keys.serverKey)}</server-key>
   <stored-key>${encode(keys.storedKey)}</stored-key></scram-credentials>`;

export const chat = (body: string, more = ''): string =>
  `<message xmlns="jabber:client" from="${romeo}/orchard" to="${juliet}" type="chat">`
  + `<body>${body}</body>${more}</message>`;

export const resultXml = (id: string, stamp: string, body = id): string =>
  `<result xmlns="urn:xmpp:mam:2" id="${id}"><forwarded xmlns="urn:xmpp:forward:0">
   <delay xmlns="urn:xmpp:delay" stamp="${stamp}"/>${chat(body)}</forwarded></result>`;

/** An account with every part that XEP-0227 has. */
export const wholeUser = `<user name="juliet">${scramXml()}
  <query xmlns="jabber:iq:roster">
    <item jid="${romeo}" name="Roméo &amp; Co" subscription="both"><group>Montague</group><group>Love</group></item>
    <item jid="paris@verona.test" subscription="none" ask="subscribe" approved="true"/>
  </query>
  <presence xmlns="jabber:client" type="subscribe" from="${nurse}"><status>Let me in</status></presence>
  <vCard xmlns="vcard-temp"><FN>Juliet</FN></vCard>
  <query xmlns="jabber:iq:private"><notes xmlns="urn:example:notes" xmlns:x="urn:x" x:y="z">1 &lt; 2</notes></query>
  <query xmlns="jabber:iq:privacy"><default name="b"/><list name="b">
    <item type="jid" value="tybalt@localhost" action="deny" order="0"/>
    <item type="jid" value="spam.test" action="deny" order="0"/></list></query>
  <offline-messages>${chat(
    'three',
    `<stanza-id xmlns="urn:xmpp:sid:0" by="${juliet}" id="three"/>`
      + '<delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-11-20T10:00:01Z"/>',
  )}${chat('four', '<delay xmlns="urn:xmpp:delay" from="localhost" stamp="2026-11-20T10:00:02Z"/>')}</offline-messages>
  <pubsub xmlns="http://jabber.org/protocol/pubsub#owner">
    <configure node="posts"><x xmlns="jabber:x:data" type="submit">
      <field var="pubsub#access_model"><value>whitelist</value></field>
      <field var="pubsub#max_items"><value>10</value></field><field var="pubsub#title"/>
      <field var="example#unknown"><value>1</value></field></x></configure>
    <affiliations node="posts"><affiliation jid="${romeo}" affiliation="member"/></affiliations>
    <subscriptions node="posts"><subscription jid="${romeo}" subscribed="subscribed"/></subscriptions>
  </pubsub>
  <pubsub xmlns="http://jabber.org/protocol/pubsub"><items node="posts">
    <item id="z"><post xmlns="urn:example:posts">first</post></item>
    <item id="a"><post xmlns="urn:example:posts">second</post></item></items></pubsub>
  <archive xmlns="urn:xmpp:pie:0#mam">${resultXml('one', '2026-11-20T10:00:00Z')}
    ${resultXml('two', '2026-11-20T10:00:00Z')}${resultXml('three', '2026-11-20T10:00:01Z')}</archive>
</user>`;

export const openfire = `<?xml version="1.0" encoding="UTF-8"?>

<Openfire>
  <User>
    <Username>juliet</Username>
    <Password>two wörds &amp; more</Password>
    <Email>j@mail.test</Email>
    <Name>Juliet Capulet</Name>
    <CreationDate>1700000000000</CreationDate>
    <Roster>
      <Item jid="${romeo}" askstatus="-1" recvstatus="-1" substatus="3" name="Roméo">
        <Group>Montague</Group>
        <Group>Love</Group>
      </Item>
      <Item jid="paris@localhost" askstatus="0" recvstatus="-1" substatus="2"/>
      <Item jid="${nurse}" askstatus="-1" recvstatus="1" substatus="0"/>
      <Item jid="friar@localhost" askstatus="1" recvstatus="2" substatus="1"/>
      <Item jid="tybalt@localhost" askstatus="-1" recvstatus="-1" substatus="-1"/>
    </Roster>
  </User>
  <User>
    <Username>romeo</Username>
    <Password>romeo</Password>
    <Email></Email>
    <Name></Name>
    <Roster/>
  </User>
</Openfire>
`;

const hex = (key: string): string => Buffer.from(key, 'base64').toString('hex');

const luaMessage = (key: string, attrs: string, more = ''): string => `item({
  { "${key} \\226\\130\\172"; attr = {}; name = "body"; }; ${more}
  ["when"] = 1795168800; ["key"] = "${key}"; ["name"] = "message";
  ["attr"] = { ${attrs} ["stamp"] = "2026-11-20T10:00:00Z"; };
});
`;
const realAddress = `{ { name = "item"; attr = { jid = "${romeo}/orchard" } };
  name = "x"; attr = { xmlns = "http://jabber.org/protocol/muc#user" } };`;

export const prosody: Files = {
  'localhost/accounts/juliet.dat': `return { salt = "a salt"; iteration_count = 4096;
    stored_key = "${hex(sha1.storedKey)}"; server_key = "${hex(sha1.serverKey)}"; };\n`,
  'localhost/accounts/romeo.dat': 'return { password = "romeo" };\n',
  'localhost/roster/juliet.dat': `return { [false] = { version = 3; pending = { ["${nurse}"] = true } };
    ["${romeo}"] = { subscription = "both"; name = "Rom\\195\\169o"; groups = { Montague = true } } };\n`,
  'localhost/roster/gone.dat': `return { ["${romeo}"] = { subscription = "none"; groups = {} } };\n`,
  'localhost/blocklist/juliet.dat': 'return { [false] = { created = 1 }; ["spam.test"] = 1 };\n',
  'localhost/private/juliet.dat': `return { ["notes:urn:example:notes"] =
    { "text"; name = "notes"; attr = { xmlns = "urn:example:notes"; ["urn:x\\001y"] = "z" } } };\n`,
  'localhost/pep/juliet.dat': `return { ["urn:xmpp:vcard4"] = { config = { access_model = "open" } };
    diary = { config = { access_model = "authorize" } } };\n`,
  'localhost/pep_urn%3axmpp%3avcard4/juliet.list': `item({ key = "current"; when = 1795168800; name = "vcard";
    attr = { xmlns = "urn:ietf:params:xml:ns:vcard-4.0" }; { name = "fn"; { name = "text"; "Juliet" } } });\n`,
  'localhost/archive/juliet.list': ['one', 'two'].map((key) => luaMessage(key, `from = "${romeo}/orchard";`)).join(''),
  'localhost/cloud_notify/juliet.dat': 'return {};\n',
  'chat%2elocalhost/config/verona.dat': `return { _jid = "${room}"; ["${juliet}"] = "owner"; ["spam.test"] = "outcast";
    _affiliation_data = { ["${juliet}"] = { reserved_nickname = "Jules" } };
    _data = { persistent = true; name = "Verona"; password = "ducats";
      subject = "Peace"; subject_from = "${room}/Jules" } };\n`,
  'chat%2elocalhost/config/passing.dat': 'return { _data = {} };\n',
  'chat%2elocalhost/muc_log/verona.list': ['r1', 'r2', 'r3']
    .map((key) => luaMessage(key, `from = "${room}/Romeo"; type = "groupchat"; id = "${key}";`, realAddress))
    .join(''),
};

const us = '{<<"juliet">>,<<"localhost">>}';
const his = '{<<"romeo">>,<<"localhost">>,<<>>}';
const packet = (body: string): string =>
  `{xmlel,<<"message">>,[{<<"from">>,<<"${romeo}/orchard">>},{<<"xmlns">>,<<"jabber:client">>}],
     [{xmlel,<<"body">>,[],[{xmlcdata,${body}}]}]}`;
const tables = {
  passwd: 'us,password',
  roster: 'us,jid,name,subscription,ask,groups,askmessage',
  privacy: 'us,default,lists',
  muc_room: 'name_host,opts',
  pubsub_item: 'itemid,modification,payload',
  pubsub_node: 'nodeid,id,options',
  archive_msg: 'us,id,timestamp,peer,packet,nick,type,origin_id',
  muc_registered: 'us_host,nick',
};

const head = Object.entries(tables).map(([name, fields]) => `{${name},[{attributes,[${fields}]}]}`);

/** A dump of these records. */
export const dumpOf = (fields: Readonly<Record<string, string>>, ...records: readonly string[]): Files => {
  const list = Object.entries({ passwd: 'us,password', ...fields }).map(
    ([name, its]) => `{${name},[{attributes,[${its}]}]}`,
  );
  return { 'dump.txt': [`{tables,[${list.join()}]}`, ...records, ''].join('.\n') };
};

export const ejabberd = `{tables,[${head.join()}]}.
{passwd,${us},{scram,<<"${sha256.storedKey}">>,<<"${sha256.serverKey}">>,<<"${sha256.salt}">>,sha256,4096}}.
{passwd,{<<"frank">>,<<"other.test">>},<<"secret">>}.
{roster,${us},${his},<<"Roméo">>,none,both,[<<226,130,172>>],<<"Please">>}.
{privacy,${us},none,[{<<"quiet">>,[{listitem,group,<<"Foes">>,deny,5,false,false,true,true,false}]}]}.
{muc_room,{<<"verona">>,<<"chat.localhost">>},
  [{title,<<"Verona">>},{moderated,true},{members_by_default,true},{public,false},{mam,true},{subject,<<"Peace">>},
   {affiliations,[{${his},{outcast,<<"Banished">>}}]}]}.
{pubsub_item,{<<"new">>,7},{{1795,168801,0},${his}},[{xmlel,<<"p">>,[{<<"xmlns">>,<<"urn:p">>}],[]}]}.
{pubsub_item,{<<"old">>,7},{{1795,168800,0},${his}},[]}.
{pubsub_node,{{<<"juliet">>,<<"localhost">>,<<>>},<<"posts">>},7,[{access_model,open}]}.
{archive_msg,${us},<<"2">>,{1795,168800,900},${his},${packet('<<"later">>')},<<>>,chat,<<>>}.
{archive_msg,${us},<<"1">>,{1795,168800,100},${his},${packet('<<"earlier.\\n">>')},<<>>,chat,<<>>}.
{archive_msg,${us},<<"3">>,{1795,168801,0},${his},{xmlel,<<"a b">>,[],[]},<<>>,chat,<<>>}.
{archive_msg,{<<"verona">>,<<"chat.localhost">>},<<"4">>,{1795,168802,0},${his},
  ${packet('<<"hail">>')},<<"Romeo">>,groupchat,<<>>}.
{muc_registered,{${us},<<"chat.localhost">>},<<"Jules">>}.
`;
