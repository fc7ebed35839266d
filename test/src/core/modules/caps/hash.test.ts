/** Hashes of what an entity says of itself. XEP-0115 §5.2, §5.3, XEP-0390 §4. @module */
import { parse } from 'ltx';
import { expect, test } from 'vitest';
import { capabilityHashOf, verificationOf } from '../../../../../src/core/modules/caps/hash.ts';

const info = (content: string): ReturnType<typeof parse> =>
  parse(`<query xmlns="http://jabber.org/protocol/disco#info">${content}</query>`);
const features = (...names: string[]): string => names.map((name) => `<feature var="${name}"/>`).join('');

const exodus = info(
  `<identity category="client" type="pc" name="Exodus 0.9.1"/>${features(
    'http://jabber.org/protocol/caps',
    'http://jabber.org/protocol/disco#items',
    'http://jabber.org/protocol/disco#info',
    'http://jabber.org/protocol/muc',
  )}`,
);
const software = [
  ['FORM_TYPE', 'urn:xmpp:dataforms:softwareinfo'],
  ['ip_version', 'ipv4', 'ipv6'],
  ['os', 'Mac'],
  ['os_version', '10.5.1'],
  ['software', 'Psi'],
  ['software_version', '0.11'],
]
  .map(
    ([name, ...values]) =>
      `<field var="${name}"${name === 'FORM_TYPE' ? ' type="hidden"' : ''}>`
      + `${values.map((value) => `<value>${value}</value>`).join('')}</field>`,
  )
  .join('');
const psi = info(
  '<identity xml:lang="en" category="client" name="Psi 0.11" type="pc"/>'
    + '<identity xml:lang="el" category="client" name="Ψ 0.11" type="pc"/>'
    + `${features(
      'http://jabber.org/protocol/caps',
      'http://jabber.org/protocol/disco#info',
      'http://jabber.org/protocol/disco#items',
      'http://jabber.org/protocol/muc',
    )}`
    + `<x xmlns="jabber:x:data" type="result">${software}</x>`,
);
const bombus = info(
  `<identity category="client" type="mobile" name="BombusMod"/>${features(
    'http://jabber.org/protocol/si',
    'http://jabber.org/protocol/bytestreams',
    'http://jabber.org/protocol/chatstates',
    'http://jabber.org/protocol/disco#info',
    'http://jabber.org/protocol/disco#items',
    'urn:xmpp:ping',
    'jabber:iq:time',
    'jabber:iq:privacy',
    'jabber:iq:version',
    'http://jabber.org/protocol/rosterx',
    'urn:xmpp:time',
    'jabber:x:oob',
    'http://jabber.org/protocol/ibb',
    'http://jabber.org/protocol/si/profile/file-transfer',
    'urn:xmpp:receipts',
    'jabber:iq:roster',
    'jabber:iq:last',
  )}`,
);

test.each([
  ['the simple example (XEP-0115 §5.2)', exodus, 'QgayPKawpkPSDYmwT/WM94uAlu0='],
  ['that with languages and a form (XEP-0115 §5.3)', psi, 'q07IKJEyjvHSyhy//CH0CxmKi8w='],
])('%s has the hash that the specification gives', (_what, element, hash) => {
  expect(verificationOf(element, 'sha-1')).toBe(hash);
});

test('the example of XEP-0390 §4.2 has the hash that the specification gives', () => {
  expect(capabilityHashOf(bombus, 'sha-256')).toBe('kzBZbkqJ3ADrj7v08reD1qcWUwNGHaidNUgD7nHpiw8=');
});

test.each([
  ['a feature twice', features('a', 'a')],
  ['an identity twice', '<identity category="client" type="pc"/>'.repeat(2)],
  ['two forms of one type', '<x xmlns="jabber:x:data"><field var="FORM_TYPE"><value>x</value></field></x>'.repeat(2)],
  ['a text that imitates another feature', features('a&lt;b')],
])('%s has no hash (XEP-0115 §5.4)', (_what, content) => {
  expect(verificationOf(info(content), 'sha-1')).toBeUndefined();
});

test("nobody can make a hash of a kind that isn't known", () => {
  expect(verificationOf(exodus, 'constructor')).toBeUndefined();
});
