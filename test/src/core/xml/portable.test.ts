/** No client gets a name or a namespace that a common parser refuses (DESIGN D30). @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { withPortableXml } from '../../../../src/core/xml/portable.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const account = 'juliet@verona.test' as BareJid;
const chat = (payload: string): string =>
  `<message to="${account}" from="romeo@verona.test/orchard" type="chat"><body>Hello</body>${payload}</message>`;
const cases = [
  { what: 'a letter of the fifth edition', sent: '<ሀ xmlns="urn:a"/>', left: '' },
  { what: 'a brace in a namespace', sent: '<x xmlns="urn:{1}"><y/></x>', left: '' },
  { what: 'a line break in a namespace', sent: '<x xmlns="urn:a&#xA;b"/>', left: '' },
  { what: 'an element of the namespace of XML', sent: '<x xmlns="http://www.w3.org/XML/1998/namespace"/>', left: '' },
  { what: 'a very long name', sent: `<${'n'.repeat(1_001)}/>`, left: '' },
  { what: 'an odd attribute', sent: '<x xmlns="urn:a" ሀ="1" b="2"/>', left: '<x xmlns="urn:a" b="2"/>' },
  { what: 'an odd namespace of an attribute', sent: '<x xmlns:p="a b" p:a="1" b="2"/>', left: '<x b="2"/>' },
  { what: 'an odd element within text', sent: '<x>a<ሀ/>b</x>', left: '<x>ab</x>' },
  { what: 'older letters', sent: '<消息 xmlns="my_app:größe" é="ሀ">{ሀ}</消息>', left: undefined },
];

let world: InProcess;
let romeo: Client;

beforeEach(async () => {
  world = new InProcess({ config: { domain: 'verona.test' } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
});
afterEach(() => world.dispose());

/** What Juliet reads at her next login behind the body of her stored message. */
async function payloadAtLogin(): Promise<string> {
  const juliet = await world.connect('juliet', 'balcony');
  juliet.send('<presence/>');
  await world.settle();
  const written = world.effects.flatMap((effect) => (effect.type === 'send' ? [effect.xml] : [])).join('\n');
  return /<body>Hello<\/body>(.*?)<delay /.exec(written)?.[1] ?? 'no message';
}

describe.each(cases)('portable XML: $what', ({ sent, left = sent }) => {
  test('in a new message', async () => {
    romeo.send(chat(sent.replace(/<x xmlns="http:[^>]*>/, '<xml:x/>')));
    await world.settle();
    expect(await payloadAtLogin()).toBe(left);
  });

  test('in a message that an earlier release has stored', async () => {
    await world.store.perform({ op: 'offline.append', account, at: world.now, xml: chat(sent), limit: 10 });
    expect(await payloadAtLogin()).toBe(left);
  });

  test('in a stored vCard', async () => {
    const card = (payload: string): string => `<vCard xmlns="vcard-temp"><FN>Juliet</FN>${payload}</vCard>`;
    await world.store.perform({ op: 'document.write', account, space: 'vcard-temp', key: '', xml: card(sent) });
    romeo.send(`<iq id="card" type="get" to="${account}"><vCard xmlns="vcard-temp"/></iq>`);
    expect(String(await romeo.next())).toContain(card(left));
  });
});

test('portable XML: a request is refused, and not carried out in part', async () => {
  romeo.send('<iq id="set" type="set"><vCard xmlns="vcard-temp"><FN>Romeo</FN><ሀ/></vCard></iq>');
  expect(String(await romeo.next())).toContain('<policy-violation');
  romeo.send('<iq id="get" type="get"><vCard xmlns="vcard-temp"/></iq>');
  expect(String(await romeo.next())).toContain('<vCard xmlns="vcard-temp"/>');
});

test("portable XML: a store's own records, and text that only looks like XML, stay as they are", () => {
  const record = Object.freeze({ name: '<ሀ/>', request: '<presence><ሀ/></presence>' });
  expect(withPortableXml({ records: Object.freeze([record]) })).toEqual({
    records: [{ name: '<ሀ/>', request: '<presence/>' }],
  });
});

describe('portable XML: values on which Smack disconnects', () => {
  const to = `to="${account}/balcony"`;

  test.each([
    { sent: `<message ${to} id=""><body>a</body></message>`, left: '<body>a</body>' },
    { sent: `<presence ${to} id=""><show>dnd</show></presence>`, left: '<show>dnd</show>' },
    { sent: `<presence ${to}><show>online</show><status>a</status></presence>`, left: '<status>a</status>' },
    {
      sent: `<presence ${to}><priority>128</priority><priority>1</priority></presence>`,
      left: '<priority>1</priority>',
    },
    { sent: `<presence ${to}><x xmlns="urn:a"><show/></x></presence>`, left: '<x xmlns="urn:a"><show/></x>' },
  ])('$sent', async ({ sent, left }) => {
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send('<presence/>');
    await world.settle();
    romeo.send(sent);
    await world.settle();
    const written = world.effects.flatMap((effect) => (effect.type === 'send' ? [effect.xml] : [])).join('\n');
    const [, attributes, children] = /<\w+([^<>]* from="romeo@[^<>]*)>(.*?)<(?:\/presence|stanza-id|\/message)/.exec(
      written.slice(written.indexOf('balcony')),
    )!;
    expect(attributes).not.toContain('id=""');
    expect(children).toBe(left);
    expect(withPortableXml({ xml: sent }).xml).toBe(sent.replace(' id=""', '').replace(/>.*</, `>${left}<`));
  });
});
