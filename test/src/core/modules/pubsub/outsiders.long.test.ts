/** No sequence of an outsider's own requests reveals what a node protects, or changes what is somebody else's
 *  (docs/reference/access.md). The outsider is no contact of the owner, and has no affiliation. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { Store } from '../../../../../src/core/store/store.ts';
import type { Client } from '../../../../support/world/world.ts';
import { all, ask, meet, options, publishing, pubsub, reading } from './asking.ts';

const [service, account] = ['pubsub.localhost', 'juliet@localhost'];
const owning = (content: string) => `<pubsub xmlns="${NS.pubsubOwner}">${content}</pubsub>`;
const opening = options({ access_model: 'open', publish_model: 'open', max_items: '1' }, 'node_config');

type Iq = readonly [type: string, payload: string];
type Request = (about: { node: string; id: string; jid: string }) => Iq;

/** Every request that a node knows, and some that are malformed. */
const requests: Request[] = [
  ({ node, id }) => ['set', publishing(node, id, 'forged')],
  ({ node, id }) => ['set', publishing(node, id, 'forged', { access_model: 'open', title: 'guess' })],
  ({ node, id }) => ['set', publishing(node, id, 'forged', { roster_groups_allowed: 'guess' })],
  ({ node, id }) => ['set', publishing(node, id, 'forged', { unknown: '1' })],
  ({ node }) => ['set', publishing(node, '', 'forged')],
  ({ node, id }) => ['set', pubsub(`<retract node="${node}" notify="1"><item id="${id}"/></retract>`)],
  ({ node, id }) => ['set', pubsub(`<retract node="${node}"><item id="own"/><item id="${id}"/></retract>`)],
  ({ node }) => ['set', pubsub(`<retract node="${node}"/>`)],
  ({ node }) => ['get', reading(node)],
  ({ node, id }) => ['get', pubsub(`<items node="${node}"><item id="${id}"/></items>`)],
  ({ node, jid }) => ['set', pubsub(`<subscribe node="${node}" jid="${jid}"/>`)],
  ({ node, jid }) => ['set', pubsub(`<unsubscribe node="${node}" jid="${jid}"/>`)],
  () => ['get', pubsub('<subscriptions/>')],
  () => ['get', pubsub('<affiliations/>')],
  () => ['get', pubsub('<unknown/>')],
  () => ['get', owning('<default/>')],
  ({ node }) => ['set', pubsub(`<create node="${node}"/><configure>${opening}</configure>`)],
  ({ node }) => ['get', owning(`<configure node="${node}"/>`)],
  ({ node }) => ['set', owning(`<configure node="${node}">${opening}</configure>`)],
  ({ node }) => ['set', owning(`<purge node="${node}"/>`)],
  ({ node }) => ['set', owning(`<delete node="${node}"/>`)],
  ({ node }) => ['get', owning(`<affiliations node="${node}"/>`)],
  ({ node }) => ['get', owning(`<subscriptions node="${node}"/>`)],
  ({ node, jid }) => [
    'set',
    owning(`<affiliations node="${node}"><affiliation jid="${jid}" affiliation="owner"/></affiliations>`),
  ],
  ...['subscribed', 'none'].map((state): Request => ({ node, jid }) => [
    'set',
    owning(`<subscriptions node="${node}"><subscription jid="${jid}" subscription="${state}"/></subscriptions>`),
  ]),
  ({ node }) => ['get', `<query xmlns="${NS.discoInfo}" node="${node}"/>`],
  ({ node }) => ['get', `<query xmlns="${NS.discoItems}" node="${node}"/>`],
  () => ['get', `<query xmlns="${NS.discoItems}"/>`],
];

/** Each request once, in any order, and more of those that publish and retract. */
const sequences = fc
  .shuffledSubarray([...requests, ...requests.slice(0, 7), ...requests.slice(0, 1)], { minLength: requests.length })
  .chain((chosen) => {
    const about = fc.record({
      node: fc.constantFrom('n', 'n', 'n', 'n', 'missing', ''),
      id: fc.constantFrom('hers', 'nurses', 'own', 'own too'),
      jid: fc.constantFrom('romeo@localhost', 'romeo@localhost/orchard', 'nurse@localhost/kitchen'),
    });
    return fc.tuple(...chosen.map((request) => about.map(request)));
  });

const kinds = [
  ...['open', 'whitelist', 'authorize'].map((access) => [service, access] as const),
  ...['open', 'presence', 'roster', 'whitelist'].map((access) => [account, access] as const),
].flatMap((kind) => ['publishers', 'subscribers', 'open'].map((publish) => [...kind, publish] as const));

/** Juliet's node has her item and one of the nurse, who has subscribed, and room for one more. */
async function prepare(to: string, access: string, publish: string) {
  const { world, juliet, romeo } = await meet({ domain: service });
  const nurse = await world.connect('nurse', 'kitchen');
  const fields = { access_model: access, publish_model: publish, max_items: '3', title: 'protected' };
  const appointed = '<affiliation jid="nurse@localhost" affiliation="publisher"/>';
  for (const [client, payload] of [
    [juliet, publishing('n', 'hers', 'protected', { ...fields, roster_groups_allowed: 'private' })],
    [juliet, owning(`<affiliations node="n">${appointed}</affiliations>`)],
    [nurse, publishing('n', 'nurses', 'protected')],
    [nurse, pubsub(`<subscribe node="n" jid="${nurse.jid}"/>`)],
  ] as const) {
    expect((await ask(client, 'set', payload, to)).errors).toEqual([]);
  }
  /** What the store has of the node, without what is the outsider's own. */
  async function others() {
    const [store, owner] = [world.store as Store, to as BareJid];
    const record = (await store.perform({ op: 'node.list', owner })).find(({ node }) => node === 'n')?.record;
    const page = await store.perform({ op: 'item.read', owner, node: 'n', isLast: false, limit: 9, maxLength: 9_999 });
    const subscriptions = record?.subscriptions?.filter((jid) => !jid.startsWith('romeo@'));
    return { ...record, subscriptions, items: page?.items.filter(({ publisher }) => publisher !== 'romeo@localhost') };
  }
  return { world, juliet, romeo, nurse, others };
}

/** Sends all requests without waiting for an answer. */
async function hear(client: Client, to: string, sequence: readonly Iq[]) {
  sequence.forEach(([type, payload], id) => client.send(`<iq id="${id}" type="${type}" to="${to}">${payload}</iq>`));
  const heard = await all(client);
  expect(heard.filter(({ name }) => name === 'iq')).toHaveLength(sequence.length);
  return heard.join('\n');
}

test.each(kinds)('an outsider at %s, access %s, publishing %s', async (to, access, publish) => {
  let [hasRead, hasPublished] = [false, false];
  const property = fc.property(sequences, async (sequence) => {
    const { world, juliet, romeo, nurse, others } = await prepare(to, access, publish);
    const before = await others();
    const heard = await hear(romeo, to, sequence);
    expect(await others()).toEqual(before);
    const told = (await all(nurse)).join('');
    expect(told).not.toMatch(/<(item|retract) id="(hers|nurses)"|<purge|<delete/);
    await ask(juliet, 'set', publishing('n', 'hers', 'protected'), to);
    const everything = heard + (await all(romeo)).join('');
    expect(everything).not.toMatch(/private|nurse@/);
    hasRead ||= /protected|node="n"><item [^>]*"(hers|nurses)"/.test(everything);
    hasPublished ||= told.includes('forged');
    if (to === account && access !== 'open') {
      expect((await hear(romeo, 'nobody@localhost', sequence)).replaceAll('nobody@', 'juliet@')).toBe(heard);
    }
    await world.dispose();
  });
  await fc.assert(property, { seed: 60, numRuns: 12, endOnFailure: true });
  expect({ hasRead, hasPublished }).toEqual({
    hasRead: access === 'open',
    hasPublished: access === 'open' && publish !== 'publishers',
  });
});
