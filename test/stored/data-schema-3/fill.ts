/** Fills a data directory through the protocol, and writes down what the same server gives of it. This has made `data` and
 *  `inventory.json` beside it, in a checkout of the released commit, by `node test/stored/data-schema-3/fill.ts`. Later releases read
 *  the two and don't make them again: a directory that they wrote would prove nothing. @module */
import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inventory } from '../inventory.ts';
import { at, newcomer, people, roomPassword } from '../people.ts';
import type { Name } from '../people.ts';
import { serveData } from '../serving.ts';
import { Visitor, escaped } from '../visitor.ts';

const muc = 'http://jabber.org/protocol/muc';
const data = join(import.meta.dirname, 'data');
if (existsSync(data)) throw new Error(`${data} is there, and stays as it is`);

const server = await serveData(data);
const clients = new Map<Name, Visitor>();
function of(name: Name): Visitor {
  const visitor = clients.get(name);
  if (visitor === undefined) throw new Error(`${name} is not there`);
  return visitor;
}
const says = (name: Name, xml: string): void => of(name).send(xml);

for (const [name, password] of Object.entries({ ...people, [newcomer.name]: newcomer.password })) await Visitor.register(server.address, name, password);
for (const name of Object.keys(people) as Name[]) {
  const visitor = await Visitor.logIn(server.address, name, people[name], { resource: `${name} 🌹` });
  clients.set(name, visitor);
  await visitor.must('get', '<query xmlns="jabber:iq:roster"/>');
}

/** Waits until nothing that was sent before is under way: each account has answered for itself, twice over. */
async function quiet(): Promise<void> {
  for (const visitor of [...clients.values(), ...clients.values()]) await visitor.must('get', '<query xmlns="jabber:iq:roster"/>');
}

// Subscriptions: juliet has a contact in each of the nine states (RFC 6121 §A.1), and one that she approved beforehand (§3.4).
const asks = (name: Name, whom: Name, status = ''): void => says(name, `<presence type="subscribe" to="${at(whom)}">${status === '' ? '' : `<status>${escaped(status)}</status>`}</presence>`);
const grants = (name: Name, whom: Name): void => says(name, `<presence type="subscribed" to="${at(whom)}"/>`);
const subscribes = async (name: Name, whom: Name): Promise<void> => {
  asks(name, whom);
  await quiet();
  grants(whom, name);
  await quiet();
};
await subscribes('juliet', 'romeo');
await subscribes('romeo', 'juliet');
await subscribes('juliet', 'nurse');
await subscribes('татьяна', 'juliet');
await subscribes('juliet', 'mércutio');
await subscribes('शकुंतला', 'juliet');
asks('mércutio', 'juliet', 'Ask for me to-morrow, and you shall find me a grave man.');
asks('juliet', 'शकुंतला', 'Are you & yours <well>?');
asks('juliet', '林黛玉', '可以嗎？');
asks('ليلى', 'juliet', 'أنا ليلى 🌙');
asks('juliet', 'tybalt', 'cousin?');
asks('tybalt', 'juliet');
grants('juliet', 'benvolio');
await quiet();

// Names and groups (RFC 6121 §2.1.2), of somebody on another server too.
const item = (jid: string, name: string, ...groups: readonly string[]): string =>
  `<query xmlns="jabber:iq:roster"><item jid="${jid}"${name === '' ? '' : ` name="${escaped(name)}"`}>${groups.map((group) => `<group>${escaped(group)}</group>`).join('')}</item></query>`;
await of('juliet').must('set', item(at('romeo'), 'Romeo ❤️ & only', 'Montagues', 'друзья', 'أصدقاء'));
await of('juliet').must('set', item(at('nurse'), '', 'Household'));
await of('juliet').must('set', item('friar@mantua.example', 'Friar "Laurence" <ghostly father>', 'Household', '教會'));
await of('romeo').must('set', item(at('juliet'), 'Джульетта'));
await of('林黛玉').must('set', item(at('juliet'), '茱麗葉', '友'));

// Documents (XEP-0054, XEP-0049).
const pixel = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';
for (const [name, full] of [['juliet', 'Juliet Capulet'], ['татьяна', 'Татьяна Ларина'], ['林黛玉', '林黛玉'], ['ليلى', 'ليلى العامرية']] as const) {
  await of(name).must('set', `<vCard xmlns="vcard-temp"><FN>${full}</FN><NICKNAME>${full.slice(0, 3)} 🌹</NICKNAME><PHOTO><TYPE>image/png</TYPE><BINVAL>${pixel}</BINVAL></PHOTO></vCard>`);
}
await of('juliet').must('set', '<query xmlns="jabber:iq:private"><storage xmlns="storage:bookmarks"><conference jid="verona@rooms.localhost" name="Verona" autojoin="true"><nick>Juliet</nick></conference></storage></query>');
await of('juliet').must('set', '<query xmlns="jabber:iq:private"><notes xmlns="urn:example:notes"><note lang="it">Addio! &amp; <b>buona notte</b></note></notes></query>');
await of('शकुंतला').must('set', '<query xmlns="jabber:iq:private"><notes xmlns="urn:example:notes"><note>अँगूठी</note></notes></query>');

// Privacy lists and the block list (XEP-0016, XEP-0191).
const list = (name: string, items: string): string => `<query xmlns="jabber:iq:privacy"><list name="${name}">${items}</list></query>`;
await of('juliet').must('set', list('night', '<item type="group" value="Household" action="allow" order="1"><message/></item><item type="subscription" value="both" action="allow" order="5"/><item action="deny" order="9"><presence-out/></item>'));
await of('juliet').must('set', list('ночь 🌙', `<item type="jid" value="${at('tybalt')}" action="deny" order="3"><iq/><presence-in/></item>`));
await of('nurse').must('set', list('public', `<item type="jid" value="${at('mércutio')}" action="deny" order="1"/><item type="jid" value="mantua.example" action="deny" order="2"/>`));
await of('nurse').must('set', '<query xmlns="jabber:iq:privacy"><default name="public"/></query>');
await of('romeo').must('set', `<block xmlns="urn:xmpp:blocking"><item jid="${at('tybalt')}"/><item jid="spam.example"/><item jid="${at('nurse')}/old phone"/></block>`);

// Rooms (XEP-0045): one with every option off its default, one that is hidden, one with a password.
const submit = (type: string, fields: Readonly<Record<string, readonly string[]>>): string =>
  `<x xmlns="jabber:x:data" type="submit"><field var="FORM_TYPE"><value>${muc}#${type}</value></field>${Object.entries(fields).map(([name, values]) => `<field var="${name}">${values.map((value) => `<value>${escaped(value)}</value>`).join('')}</field>`).join('')}</x>`;
async function room(owner: Name, jid: string, options: Readonly<Record<string, readonly string[]>>): Promise<void> {
  says(owner, `<presence to="${jid}/${owner}"><x xmlns="${muc}"/></presence>`);
  await of(owner).until((stanza) => stanza.is('message') && stanza.getChild('subject') !== undefined);
  await of(owner).must('set', `<query xmlns="${muc}#owner">${submit('roomconfig', { 'muc#roomconfig_persistentroom': ['1'], ...options })}</query>`, jid);
}
const affiliate = (affiliation: string, jid: string, { nick = '', reason = '' } = {}): string =>
  `<query xmlns="${muc}#admin"><item affiliation="${affiliation}" jid="${jid}"${nick === '' ? '' : ` nick="${nick}"`}>${reason === '' ? '' : `<reason>${escaped(reason)}</reason>`}</item></query>`;
const subject = (owner: Name, jid: string, texts: string): Promise<unknown> => {
  says(owner, `<message type="groupchat" to="${jid}">${texts}</message>`);
  return of(owner).until((stanza) => stanza.is('message') && stanza.getChild('subject') !== undefined);
};

await room('juliet', 'verona@rooms.localhost', {
  'muc#roomconfig_roomname': ['Verona, где живём'], 'muc#roomconfig_roomdesc': ['Two households, both alike in dignity'], 'muc#roomconfig_lang': ['it'],
  'muc#roomconfig_moderatedroom': ['1'], 'muc#roomconfig_allowinvites': ['1'], 'muc#roomconfig_whois': ['anyone'], 'muc#roomconfig_changesubject': ['1'],
  'muc#roomconfig_allowpm': ['participants'], 'muc#roomconfig_presencebroadcast': ['moderator', 'participant'], 'muc#roomconfig_getmemberlist': ['moderator'],
  'muc#roomconfig_maxusers': ['50'], 'muc#maxhistoryfetch': ['7'], 'muc#roomconfig_enablelogging': ['1'], 'muc#roomconfig_pubsub': ['xmpp:pubsub.localhost?;node=verona'],
});
const verona = (affiliation: string, jid: string, more = {}): Promise<unknown> => of('juliet').must('set', affiliate(affiliation, jid, more), 'verona@rooms.localhost');
await verona('owner', at('林黛玉'));
await verona('admin', at('nurse'), { reason: 'She knows everybody.' });
await verona('member', at('татьяна'), { nick: 'Таня 🌹' });
await verona('outcast', at('tybalt'), { reason: 'Thou art <a villain> & more' });
await verona('outcast', 'mantua.example');
await of('romeo').must('set', `<query xmlns="jabber:iq:register">${submit('register', { 'muc#register_roomnick': ['Montague'] })}</query>`, 'verona@rooms.localhost');
await subject('juliet', 'verona@rooms.localhost', '<subject>Ancient grudge</subject><subject xml:lang="ru">Старая вражда</subject><subject xml:lang="ar">ضغينة قديمة</subject>');
await room('татьяна', 'сад@rooms.localhost', { 'muc#roomconfig_roomname': ['Сад 🌳'], 'muc#roomconfig_publicroom': ['0'], 'muc#roomconfig_membersonly': ['1'] });
await subject('татьяна', 'сад@rooms.localhost', '<subject>Скамейка</subject>');
await room('romeo', 'crypt@rooms.localhost', { 'muc#roomconfig_passwordprotectedroom': ['1'], 'muc#roomconfig_roomsecret': [roomPassword] });

// Somebody whose roster has been written often removes the account (XEP-0077 §3.2).
const paris = await Visitor.logIn(server.address, newcomer.name, newcomer.password);
for (let times = 0; times < 40; times += 1) await paris.must('set', item(at('juliet'), `Juliet, ${times}`));
await paris.ask('set', '<query xmlns="jabber:iq:register"><remove/></query>');

// What waits for those who have gone (XEP-0160), for one with a default list too; and one who is blocked.
await quiet();
for (const name of ['татьяна', 'nurse', '林黛玉', 'ليلى'] as const) {
  await of(name).leave();
  clients.delete(name);
}
const message = (from: Name, to: Name, id: string, content: string, attrs = 'type="chat"'): Promise<unknown> => {
  says(from, `<message to="${at(to)}" id="${id}" ${attrs}>${content}</message>`);
  return of(from).must('get', '<ping xmlns="urn:xmpp:ping"/>');
};
await message('juliet', 'татьяна', 'm1', '<body>Another letter &amp; no answer? 💌</body>');
await message('romeo', 'татьяна', 'm2', '<subject>Онегин</subject><body>Он не стоит &lt;того&gt;</body><thread>t1</thread>', 'type="normal" xml:lang="ru"');
await message('juliet', 'татьяна', 'm3', '<body>Tanya!</body><active xmlns="http://jabber.org/protocol/chatstates"/><request xmlns="urn:xmpp:receipts"/>');
await message('juliet', 'nurse', 'm4', '<body>What says he of our marriage? What of that?</body>', '');
await message('mércutio', 'nurse', 'm5', '<body>A sail, a sail!</body>');
await message('शकुंतला', '林黛玉', 'm6', '<body>नमस्ते 林妹妹</body>');
for (let line = 1; line <= 12; line += 1) await message('romeo', 'ليلى', `line-${line}`, `<body>سطر ${line}</body>`);

for (const visitor of clients.values()) await visitor.leave();
const code = await server.stop();
if (code !== 0 || server.complaints.length > 0) throw new Error(`the server ended with ${code}: ${server.complaints.join('\n')}`);

// What this server gives of a copy of it.
const copy = mkdtempSync(join(tmpdir(), 'waystate-inventory-'));
cpSync(data, copy, { recursive: true });
const second = await serveData(copy);
writeFileSync(join(import.meta.dirname, 'inventory.json'), `${JSON.stringify(await inventory(second.address), null, 2)}\n`);
await second.stop();
rmSync(copy, { recursive: true });
