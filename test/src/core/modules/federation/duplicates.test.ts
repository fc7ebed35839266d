/** Which messages of another server are repetitions, and which only look alike. Spec: XEP-0198 §4. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { defaultFederation } from '../../../../../src/core/config/config.ts';
import type { StreamId } from '../../../../../src/core/input.ts';
import { all } from '../../../../support/world/all.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const header =
  '<stream:stream xmlns="jabber:server" xmlns:stream="http://etherx.jabber.org/streams" '
  + 'from="mantua.test" to="verona.test" id="theirs" version="1.0">';
const channel = {
  secure: true,
  startTls: false,
  tlsRequired: false,
  mechanisms: [],
  channelBindings: [],
  certified: ['mantua.test'],
};
const wire = { write: () => {}, startTls: () => {}, disconnect: () => {} };
const originId = '<origin-id xmlns="urn:xmpp:sid:0" id="5f1c"/>';
const message = (text: string, more = '', attrs = 'from="romeo@mantua.test/orchard" type="chat"'): string =>
  `<message ${attrs} to="juliet@verona.test/balcony" id="1"><body>${text}</body>${originId}${more}</message>`;
const delay = (from: string): string => `<delay xmlns="urn:xmpp:delay" from="${from}" stamp="2026-01-01T00:00:00Z"/>`;
const ofRoom = 'from="garden@mantua.test/romeo" type="groupchat"';
const subject = `<message ${ofRoom} to="juliet@verona.test/balcony" id="1"><subject>Roses</subject></message>`;
const error = message('Yes', '', 'from="romeo@mantua.test" type="error"');
const noStore = '<no-store xmlns="urn:xmpp:hints"/>';
const transient = message('Yes', noStore);
const headline = message('Yes', '', 'from="romeo@mantua.test/orchard" type="headline"');
const alert = (more = '', attrs?: string): string => message('Door open', more, attrs).replace(originId, '');
const notification = alert('', 'from="romeo@mantua.test" type="headline"');
const identifiedBy = (by: string): string => alert(`<stanza-id xmlns="urn:xmpp:sid:0" by="${by}" id="7"/>`, ofRoom);

let world: InProcess;
let juliet: Client;
let asked: StreamId[];

beforeEach(async () => {
  const config = { domain: 'verona.test', secret: 'verona'.padEnd(32, '.'), federation: defaultFederation };
  world = new InProcess({ config });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
  asked = [];
  world.onConnect = ({ stream }) => void asked.push(stream);
});
afterEach(() => world.dispose());

async function theirStream(): Promise<StreamId> {
  const stream = world.join(wire, channel, 'server');
  world.hear(stream, `${header}<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="EXTERNAL">=</auth>`);
  await world.settle();
  world.hear(stream, header);
  return stream;
}

async function ourStream(): Promise<StreamId> {
  juliet.send('<presence to="romeo@mantua.test"/>');
  await world.settle();
  const stream = world.join(wire, channel, 'server', asked.shift());
  const features = '<dialback xmlns="urn:xmpp:features:dialback"/><bidi xmlns="urn:xmpp:features:bidi"/>';
  world.hear(stream, `${header}<stream:features>${features}</stream:features>`);
  world.hear(stream, '<result xmlns="jabber:server:dialback" from="mantua.test" to="verona.test" type="valid"/>');
  return stream;
}

describe.each([
  { opener: 'the other server', open: theirStream },
  { opener: 'this server', open: ourStream },
])('over streams that $opener opens', ({ open }) => {
  /** @returns how many messages Juliet reads of one stream, which is then lost */
  async function read(xml: string): Promise<number> {
    const stream = await open();
    world.hear(stream, xml);
    await world.settle();
    world.lose(stream);
    return (await all(juliet)).filter(({ name }) => name === 'message').length;
  }

  const [yes, no, end] = [message('Yes'), message('No'), '</stream:stream>'];
  test.each([
    { what: 'a repetition is dropped, also the second', streams: [yes, yes, yes], reads: [1, 0, 0] },
    { what: 'so is one that is stamped', streams: [yes, message('Yes', delay('mantua.test'))], reads: [1, 0] },
    { what: 'other content under the same id arrives', streams: [yes, yes + no], reads: [1, 1] },
    { what: 'equal messages on one stream are distinct', streams: [yes + yes, yes + yes + yes], reads: [2, 1] },
    { what: 'a closing tag makes no difference', streams: [yes + end, yes], reads: [1, 0] },
    { what: 'without a unique id all arrive', streams: [alert(), alert() + end, alert()], reads: [1, 1, 1] },
    { what: 'also one that has waited', streams: [alert(), alert(delay('mantua.test'))], reads: [1, 1] },
    { what: "a room's stanza id is unique", streams: Array(2).fill(identifiedBy('garden@mantua.test')), reads: [1, 0] },
    { what: "anybody else's is not", streams: Array(2).fill(identifiedBy('romeo@mantua.test')), reads: [1, 1] },
    { what: 'a second attempt gets its error too', streams: [error, error], reads: [1, 1] },
    { what: 'a repetition of what is never stored is dropped', streams: [transient, transient], reads: [1, 0] },
    { what: "so is one of a client's headline", streams: [headline, headline], reads: [1, 0] },
    { what: "an account's notification comes again", streams: [notification, notification], reads: [1, 1] },
    { what: "a room's subject comes again", streams: [subject, subject], reads: [1, 1] },
    {
      what: "a room's history is no repetition",
      streams: ['', '', delay('garden@mantua.test'), delay('garden@mantua.test'), delay('mantua.test')].map((more) =>
        message('Yes', more, ofRoom),
      ),
      reads: [1, 0, 1, 1, 1],
    },
  ])('$what', async ({ streams, reads }) => {
    const counts = [];
    for (const xml of streams) counts.push(await read(xml));
    expect(counts).toEqual(reads);
  });

  test('after ten minutes an equal message is new', async () => {
    await read(yes);
    world.now += 600_001;
    expect(await read(yes)).toBe(1);
  });

  test('a message that was refused may be tried again', async () => {
    const command = (verb: string): string =>
      `<iq type="set" id="b"><${verb} xmlns="urn:xmpp:blocking"><item jid="romeo@mantua.test/orchard"/></${verb}></iq>`;
    juliet.send(command('block'));
    await all(juliet);
    expect(await read(yes)).toBe(0);
    juliet.send(command('unblock'));
    await all(juliet);
    expect(await read(yes)).toBe(1);
  });
});
