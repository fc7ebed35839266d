/** What is left out of a trace: secrets always, and what people write unless it is wanted. RFC 6120 §13.9.1,
 *  XEP-0077 §3. @module */
import * as fc from 'fast-check';
import { parse } from 'ltx';
import { describe, expect, test } from 'vitest';
import { redacted } from '../../../../src/core/watching/redaction.ts';

const sasl = 'urn:ietf:params:xml:ns:xmpp-sasl';
const hidden = (value: unknown): unknown => redacted(value, { keepBodies: false });
const open = (value: unknown): unknown => redacted(value, { keepBodies: true });

describe('redaction: a secret is never recorded, bodies or not', () => {
  test.each([
    ['SASL auth (RFC 6120 §6.4.2)', `<auth xmlns="${sasl}" mechanism="PLAIN">SECRET</auth>`, `<auth xmlns="${sasl}" mechanism="PLAIN">redacted</auth>`],
    ['SASL auth in a child', `<auth xmlns="${sasl}" mechanism="PLAIN"><x>SECRET</x></auth>`, `<auth xmlns="${sasl}" mechanism="PLAIN"><x>redacted</x></auth>`],
    ['SASL auth in an attribute', `<auth xmlns="${sasl}" mechanism="X" hint="SECRET"/>`, `<auth xmlns="${sasl}" mechanism="X" hint="redacted"/>`],
    ['SASL response (§6.4.3)', `<response xmlns="${sasl}">SECRET</response>`, `<response xmlns="${sasl}">redacted</response>`],
    ['SASL challenge', `<challenge xmlns="${sasl}">SECRET</challenge>`, `<challenge xmlns="${sasl}">redacted</challenge>`],
    ['SASL success (§6.4.6)', `<success xmlns="${sasl}">SECRET</success>`, `<success xmlns="${sasl}">redacted</success>`],
    ['SASL2 (XEP-0388)', '<authenticate xmlns="urn:xmpp:sasl:2" mechanism="PLAIN"><initial-response>SECRET</initial-response></authenticate>', '<authenticate xmlns="urn:xmpp:sasl:2" mechanism="PLAIN"><initial-response>redacted</initial-response></authenticate>'],
    ['the log-in before SASL (XEP-0078)', '<iq id="1" type="set"><query xmlns="jabber:iq:auth"><username>u</username><digest>SECRET</digest></query></iq>', '<iq id="1" type="set"><query xmlns="jabber:iq:auth"><username>redacted</username><digest>redacted</digest></query></iq>'],
    ['a new password (XEP-0077 §3.1)', '<iq id="1" type="set"><query xmlns="jabber:iq:register"><username>juliet</username><password>SECRET</password><email>SECRET</email></query></iq>', '<iq id="1" type="set"><query xmlns="jabber:iq:register"><username>juliet</username><password>redacted</password><email>redacted</email></query></iq>'],
    ['a password in a form (XEP-0077 §4)', '<iq id="1" type="set"><query xmlns="jabber:iq:register"><x xmlns="jabber:x:data"><field var="password"><value>SECRET</value></field></x></query></iq>', '<iq id="1" type="set"><query xmlns="jabber:iq:register"><x xmlns="jabber:x:data"><field var="password"><value>redacted</value></field></x></query></iq>'],
    ['a room\'s password (XEP-0045 §7.2.5)', '<presence to="r@x/n"><x xmlns="http://jabber.org/protocol/muc"><password>SECRET</password></x></presence>', '<presence to="r@x/n"><x xmlns="http://jabber.org/protocol/muc"><password>redacted</password></x></presence>'],
    ['what a room makes of the secret of the server (XEP-0421 §4.1)', '<message><occupant-id xmlns="urn:xmpp:occupant-id:0" id="SECRET"/><stanza-id xmlns="urn:xmpp:sid:0" by="r@d.example" id="SECRET"/></message>', '<message><occupant-id xmlns="urn:xmpp:occupant-id:0" id="redacted"/><stanza-id xmlns="urn:xmpp:sid:0" by="r@d.example" id="redacted"/></message>'],
    ['a room\'s password when it is set (XEP-0045 §10.2)', '<iq id="1" type="set"><query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data"><field var="muc#roomconfig_roomsecret"><value>SECRET</value></field></x></query></iq>', '<iq id="1" type="set"><query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data"><field var="muc#roomconfig_roomsecret"><value>redacted</value></field></x></query></iq>'],
    ['what a component proves itself with (XEP-0114 §3)', '<handshake>SECRET</handshake>', '<handshake>redacted</handshake>'],
    ['a bookmark\'s password (XEP-0048)', '<storage xmlns="storage:bookmarks"><conference jid="r@x"><password>SECRET</password></conference></storage>', '<storage xmlns="storage:bookmarks"><conference jid="r@x"><password>redacted</password></conference></storage>'],
  ])('%s', (_what, xml, expected) => {
    expect([hidden(xml), open(xml)]).toEqual([expected, expected]);
    expect(open({ element: parse(xml) })).toEqual({ element: expected });
  });

  test.each([
    ['a SASL effect', { type: 'authenticate', stream: 'c1', mechanism: 'PLAIN', data: 'SECRET' }],
    ['a SASL input', { type: 'sasl.succeeded', stream: 'c1', account: 'juliet@localhost', data: 'SECRET' }],
    ['a password to derive from', { type: 'deriveCredentials', request: 1, password: 'SECRET' }],
    ['derived credentials', { type: 'credentials.derived', request: 1, credentials: { 'SCRAM-SHA-1': { salt: 'SECRET', iterations: 4096, storedKey: 'SECRET', serverKey: 'SECRET' } } }],
    ['a transition', { machine: 'stream', event: { type: 'auth.requested', data: 'SECRET' }, effects: [{ type: 'beginSasl', params: { mechanism: 'PLAIN', data: 'SECRET' } }] }],
    ['a component in a configuration', { domain: 'localhost', secret: 'SECRET', components: [{ domain: 'gate.localhost', secret: 'SECRET' }] }],
    ['a configuration', { domain: 'localhost', dialbackSecret: 'SECRET' }],
  ])('%s', (_what, value) => {
    expect(JSON.stringify(open(value))).not.toContain('SECRET');
    expect(JSON.stringify(open(value))).toContain('redacted');
  });
});

describe('redaction: what people write', () => {
  test.each([
    ['a message\'s texts', '<message to="a@b" id="1"><subject>Hi</subject><body>Wherefore &lt; art</body></message>', '<message to="a@b" id="1"><subject>..</subject><body>..................</body></message>'],
    ['a status, and not what the server reads (RFC 6121 §4.7.2)', '<presence><show>away</show><status>gone</status><priority>5</priority></presence>', '<presence><show>away</show><status>....</status><priority>5</priority></presence>'],
    ['a priority that is no presence\'s', '<message><priority>mine</priority></message>', '<message><priority>....</priority></message>'],
    ['a vCard', '<iq type="set" id="1"><vCard xmlns="vcard-temp"><FN>Juliet</FN></vCard></iq>', '<iq type="set" id="1"><vCard xmlns="vcard-temp"><FN>......</FN></vCard></iq>'],
    ['an item of a node (XEP-0060 §7.1)', '<iq type="set" id="1"><pubsub xmlns="http://jabber.org/protocol/pubsub"><publish node="n"><item id="1"><mood xmlns="m"><text>Sad</text></mood></item></publish></pubsub></iq>',
      '<iq type="set" id="1"><pubsub xmlns="http://jabber.org/protocol/pubsub"><publish node="n"><item id="1"><mood xmlns="m"><text>...</text></mood></item></publish></pubsub></iq>'],
    ['what a room is about (XEP-0045 §6.4)', '<iq type="result" id="1"><query xmlns="http://jabber.org/protocol/disco#info"><x xmlns="jabber:x:data" type="result"><field var="muc#roominfo_subject"><value>Mantua</value></field></x></query></iq>',
      '<iq type="result" id="1"><query xmlns="http://jabber.org/protocol/disco#info"><x xmlns="jabber:x:data" type="result"><field var="muc#roominfo_subject"><value>......</value></field></x></query></iq>'],
    ['the hash of a file (XEP-0300)', '<message><file xmlns="f"><hash xmlns="urn:xmpp:hashes:2" algo="sha-1">2Xar</hash></file></message>', '<message><file xmlns="f"><hash xmlns="urn:xmpp:hashes:2" algo="sha-1">....</hash></file></message>'],
    ['a document', '<notes xmlns="me:notes">x</notes>', '<notes xmlns="me:notes">.</notes>'],
  ])('%s becomes dots, and stays where bodies are wanted', (_what, xml, expected) => {
    expect(hidden(xml)).toBe(expected);
    expect(open(xml)).toBe(xml);
  });

  test.each([
    ['a roster\'s groups', '<iq type="set" id="1"><query xmlns="jabber:iq:roster"><item jid="a@b"><group>Friends</group></item></query></iq>'],
    ['a resource', '<iq type="set" id="1"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>balcony</resource></bind></iq>'],
    ['stream features', `<stream:features><mechanisms xmlns="${sasl}"><mechanism>PLAIN</mechanism></mechanisms></stream:features>`],
    ['a nick that is registered with a room (XEP-0045 §7.10)', '<iq id="1" type="set"><query xmlns="jabber:iq:register"><x xmlns="jabber:x:data" type="submit"><field var="muc#register_roomnick"><value>Montague</value></field></x></query></iq>'],
    ['a request for voice (XEP-0045 §7.13)', '<message><x xmlns="jabber:x:data" type="submit"><field var="muc#role"><value>participant</value></field></x></message>'],
    ['an option of a node (XEP-0060 §7.1.5)', '<iq id="1" type="set"><pubsub xmlns="http://jabber.org/protocol/pubsub"><publish-options><x xmlns="jabber:x:data" type="submit"><field var="pubsub#access_model"><value>whitelist</value></field></x></publish-options></pubsub></iq>'],
    ['the hash of what a client can do (XEP-0390 §4)', '<presence><c xmlns="urn:xmpp:caps"><hash xmlns="urn:xmpp:hashes:2" algo="sha-256">K1Njy3HZBThlo4moOD5gBGhn0U0=</hash></c></presence>'],
    ['what has to have that hash (XEP-0115 §5.3)', '<iq type="result" id="1"><query xmlns="http://jabber.org/protocol/disco#info"><x xmlns="jabber:x:data" type="result"><field var="os"><value>Mac</value></field></x></query></iq>'],
    ['the end of a stream', '<stream:error><conflict xmlns="urn:ietf:params:xml:ns:xmpp-streams"/></stream:error>'],
  ])('%s stays: the server acts on it', (_what, xml) => {
    expect(hidden(xml)).toBe(xml);
  });

  test('dots are as many as the text had characters when it was written, and what is redacted twice is as redacted once', async () => {
    await fc.assert(fc.property(fc.string({ unit: fc.constantFrom('a', '<', '&', ' ', '\r', 'é', '😀'), minLength: 1 }), fc.boolean(), (text, keepBodies) => {
      const message = parse('<message to="a@b"><body/></message>');
      message.getChild('body')?.t(text);
      const once = redacted(message, { keepBodies }) as string;
      expect(once.length).toBe((redacted(message, { keepBodies: true }) as string).length);
      expect(redacted(once, { keepBodies })).toBe(once);
    }));
  });

  test('a password that is empty or too long is refused as before (XEP-0077 §3.1.1)', () => {
    const lengthOf = (password: string): number => (hidden({ password }) as { password: string }).password.length;
    expect([0, 1, 1024, 1025].map((length) => lengthOf('x'.repeat(length)))).toEqual([0, 8, 8, 1025]);
  });

  test('what is kept in a node is hidden like a document, and its options stay (XEP-0060 §8.2)', () => {
    const [options, item] = [{ access_model: ['open'] }, { id: '1', publisher: 'juliet@localhost', at: 1, xml: '<mood xmlns="m"><text>Sad</text></mood>' }];
    const [operation, reply] = [{ op: 'item.write', node: 'n', item }, [{ node: 'n', record: { options }, item }]];
    const dotted = { ...item, xml: '<mood xmlns="m"><text>...</text></mood>' };
    expect(hidden([operation, reply])).toEqual([{ ...operation, item: dotted }, [{ node: 'n', record: { options }, item: dotted }]]);
    expect(open([operation, reply])).toEqual([operation, reply]);
  });

  test('what is kept of a room loses its password always, and its subject like what people write (XEP-0045 §4.2)', () => {
    const record = { options: { 'muc#roomconfig_roomsecret': ['mantua'], 'muc#roomconfig_lang': ['it'] }, subject: { texts: [{ subject: 'Balconies' }], nick: 'Juliet' } };
    expect(hidden(record)).toEqual({ options: { 'muc#roomconfig_roomsecret': ['redacted'], 'muc#roomconfig_lang': ['it'] }, subject: { texts: [{ subject: '.........' }], nick: 'Juliet' } });
    expect(redacted(record, { keepBodies: true })).toEqual({ options: { 'muc#roomconfig_roomsecret': ['redacted'], 'muc#roomconfig_lang': ['it'] }, subject: record.subject });
  });
});

describe('redaction: attributes', () => {
  test.each([
    ['the password of a call (XEP-0176)', '<transport xmlns="urn:xmpp:jingle:transports:ice-udp:1" pwd="SECRET"/>'],
    ['the key of a call (XEP-0167)', '<crypto xmlns="urn:xmpp:jingle:apps:rtp:1" key-params="inline:SECRET"/>'],
  ])('%s is never recorded', (_what, payload) => {
    const xml = `<iq id="1" type="set">${payload}</iq>`;
    expect([hidden(xml), open(xml)].join()).not.toContain('SECRET');
  });

  test.each([
    ['a link (XEP-0071)', '<a xmlns="http://www.w3.org/1999/xhtml" href="WRITTEN" title="WRITTEN"/>'],
    ['a picture (XEP-0071)', '<img xmlns="http://www.w3.org/1999/xhtml" src="WRITTEN" alt="WRITTEN"/>'],
    ['a thumbnail (XEP-0264)', '<thumbnail xmlns="urn:xmpp:thumbs:1" uri="WRITTEN" width="64"/>'],
    ['the preview of a link', '<rdf:Description xmlns:rdf="urn:example:rdf" rdf:about="WRITTEN"/>'],
    ['the reason of an invitation (XEP-0249)', '<x xmlns="jabber:x:conference" jid="r@x" reason="WRITTEN"/>'],
  ])('%s is recorded only with the bodies', (_what, payload) => {
    const xml = `<message to="romeo@localhost">${payload}</message>`;
    expect([hidden(xml), open(xml)]).toEqual([xml.replaceAll('WRITTEN', '.......'), xml]);
  });
});
