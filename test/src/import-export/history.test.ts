/** Clients see no imported message twice: each keeps its id, wherever it is shown. Spec: XEP-0313, XEP-0359. @module */
import type { Element } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import type { Store } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { all, idIn } from '../core/archive/heard.ts';
import { InProcess } from '../../support/world/in-process.ts';
import { setAside } from '../stores/fixtures.ts';
import { exported, imported, juliet, prosody, romeo, room, serverData, wholeUser } from './fixtures.ts';

/** Juliet's client on a server with this store. */
async function serve(store: Store) {
  const world = new InProcess({ config: { archive: {}, rooms: { domain: 'chat.localhost' } }, store });
  onTestFinished(() => world.dispose());
  const client = await world.connect('juliet', 'balcony');
  const send = async (xml: string): Promise<Element[]> => {
    client.send(xml);
    await world.settle();
    return (await all(client)) as Element[];
  };
  /** The ids of the results, or the error. */
  const query = async (set: string, to: string = juliet): Promise<unknown> => {
    const heard = await send(
      `<iq id="q" type="set" to="${to}"><query xmlns="${NS.archive}">`
        + `<set xmlns="${NS.resultSets}">${set}</set></query></iq>`,
    );
    const error = heard.at(-1)?.getChild('error')?.getChildElements()[0]?.name;
    return error ?? heard.flatMap((stanza) => stanza.getChild('result')?.attrs.id ?? []);
  };
  return { send, query };
}

const withBodies = (heard: readonly Element[]): string[] =>
  heard.filter((stanza) => stanza.getChild('body')).map((stanza) => `${stanza.getChildText('body')}/${idIn(stanza)}`);

test('a client continues from the last id that the old server gave it', async () => {
  const { send, query } = await serve((await imported({ a: serverData(wholeUser) })).store);
  expect(await query('<after>one</after>')).toEqual(['two', 'three']);
  expect(await query('<before>three</before>')).toEqual(['one', 'two']);
  expect(await query('<after>three</after>')).toEqual([]);
  expect(await query('<after>never</after>')).toBe('item-not-found');
  await send('<message to="paris@verona.test" type="chat"><body>new</body></message>');
  const [id] = (await query('<after>three</after>')) as string[];
  expect(await query(`<after>one</after><before>${id}</before>`)).toEqual(['two', 'three']);
});

test('an offline message has its old id, and is not sent to a client that has read it from the archive', async () => {
  const unread = await serve((await imported({ a: serverData(wholeUser) })).store);
  expect(withBodies(await unread.send('<presence/>'))).toEqual(['three/three', 'four/']);
  const read = await serve((await imported({ a: serverData(wholeUser) })).store);
  await read.query('<after>two</after>');
  expect(withBodies(await read.send('<presence/>'))).toEqual(['four/']);
});

test('an account that is exported, removed and imported again keeps the ids of this server', async () => {
  const { store } = await imported({ a: serverData('<user name="juliet"/><user name="romeo"/>') });
  const before = await serve({ ...store, close: async () => {} });
  await before.send(`<message to="${romeo}" type="chat"><body>1</body></message>`.repeat(2));
  const [first, second] = (await before.query('')) as string[];
  const xml = await exported(store, juliet);
  await store.perform({ op: 'account.remove', account: juliet });
  await imported({ a: xml }, store);
  expect(await (await serve(store)).query(`<after>${first}</after>`)).toEqual([second]);
});

test('a room has its history with the old ids, and a moderator can remove an old message', async () => {
  const { send, query } = await serve((await imported(prosody)).store);
  const heard = await send(
    `<presence to="${room}/Jules"><x xmlns="${NS.muc}"><password>ducats</password></x></presence>`,
  );
  expect(withBodies(heard)).toEqual(['r1 €/r1', 'r2 €/r2', 'r3 €/r3']);
  expect(heard.join('')).not.toContain(romeo);
  expect(heard.at(-1)?.getChildText('subject')).toBe('Peace');
  expect(await query('<after>r1</after>', room)).toEqual(['r2', 'r3']);
  await send(`<iq id="m" type="set" to="${room}"><moderate xmlns="${NS.moderation}" id="r2">
    <retract xmlns="${NS.retraction}"/></moderate></iq>`);
  const archive = (await send(`<iq id="q" type="set" to="${room}"><query xmlns="${NS.archive}"/></iq>`)).join('');
  expect([archive.match(/r\d €/g), archive]).toEqual([['r1 €', 'r3 €'], expect.stringContaining('id="r2"')]);
});

test('an export has the stored messages that only the archive has, unless they are set aside too long', async () => {
  const { store } = await imported({ a: serverData('<user name="juliet" password="secret"/>') });
  const entries = ['too old', 'set aside', 'waiting'].map((body, index) => {
    const xml = `<message><body>${body}</body></message>`;
    return { owner: juliet, peer: romeo, at: 10 * index, xml, log: { position: index + 1 } };
  });
  await store.perform({ op: 'archive.append', entries });
  await setAside((request) => store.perform(request), juliet, { upTo: 2 });
  const { store: other } = await imported({ a: await exported(store, juliet, 5) });
  const { messages } = await other.perform({ op: 'offline.read', account: juliet, maxBytes: Infinity });
  expect(messages.map(({ xml }) => /<body>(.*)<\/body>/.exec(xml)?.[1])).toEqual(['set aside', 'waiting']);
});
