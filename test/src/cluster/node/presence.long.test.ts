/** Presence and what users publish, between homes. Spec: RFC 6121 §4, XEP-0163, XEP-0060. @module */
import { describe, expect, test } from 'vitest';
import { ask, eventsIn, itemsIn, publishing, pubsub, reading, show } from '../../core/modules/pubsub/asking.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { all } from '../../../support/world/all.ts';
import { apart, blocking, presenceIn, say, subscribe, watchRequests } from './people.ts';

describe('presence', () => {
  test('a log-in asks and tells each shard once, reads nothing of who is away, and is answered to that resource alone (RFC 6121 §4.3)', async () => {
    const { world, juliet, romeo } = await apart();
    for (let number = 0; number < 60; number += 1) await world.account(`away${number}`);
    world.feed({ type: 'groups.changed', groups: { Verona: ['@all'] } });
    for (const client of [romeo, juliet]) await say(client, '<presence/>');
    const desk = await world.connect('juliet', 'desk');
    const [sent, before] = [watchRequests(), world.effects.length];
    expect(presenceIn(await say(desk, '<presence/>'))).toEqual(
      [desk, juliet, romeo].map(({ jid }) => `${jid} available`),
    );
    expect(presenceIn(await all(juliet))).toEqual([`${desk.jid} available`]);
    for (const shards of [sent('presence.probe'), sent('presence.copy')]) expect(shards).toEqual([...new Set(shards)]);
    expect(JSON.stringify(world.effects.slice(before))).not.toContain('away');
  });

  test('a goodbye that crosses the end of a block is not heard a second time (THEOREMS T6)', async () => {
    const { world, juliet, romeo } = await apart();
    await subscribe(romeo, juliet);
    for (const client of [juliet, romeo]) await say(client, '<presence/>');
    expect(presenceIn(await say(romeo, blocking('juliet@localhost')))).toEqual([`${juliet.jid} unavailable`]);
    world.isLost = (from) => from === world.nodeOf('juliet@localhost');
    juliet.send('<presence type="unavailable"/>');
    const heard = await say(romeo, blocking('juliet@localhost', 'unblock'));
    world.isLost = () => false;
    await world.fireAll('links', 30);
    expect(presenceIn([...heard, ...(await all(romeo))])).toEqual([]);
  });

  test.each(['<presence type="unavailable"/>', '<presence to="romeo@localhost" type="unsubscribed"/>'])(
    'a subscriber who was told at his full JID hears once of %s, and may ask no more (RFC 6121 §4.6.3)',
    async (end) => {
      const { juliet, romeo } = await apart();
      await subscribe(romeo, juliet);
      await say(juliet, `<presence/><presence to="${romeo.jid}"/>`);
      await say(romeo, '<presence/>');
      await say(juliet, `${end}<presence to="romeo@localhost" type="unsubscribed"/>`);
      const { errors, others } = await ask(romeo, 'get', `<ping xmlns="${NS.ping}"/>`, juliet.jid);
      juliet.close();
      expect([errors, presenceIn([...others, ...(await all(romeo))])]).toEqual([
        ['service-unavailable'],
        [`${juliet.jid} unavailable`],
      ]);
    },
  );

  test('who has gone gives up his place among those who were told (RFC 6121 §4.6.1)', async () => {
    const { juliet, romeo, nurse } = await apart({ config: { directedLimit: 1 } });
    expect(presenceIn(await say(juliet, `<presence to="${romeo.jid}"/><presence to="${nurse.jid}"/>`))).toEqual([
      `${nurse.jid} error`,
    ]);
    romeo.close();
    await say(juliet, `<presence to="${nurse.jid}"/>`);
    expect(presenceIn(await all(nurse))).toEqual([`${juliet.jid} available`]);
  });

  test('a contact is told since when the user is away (XEP-0012 §3)', async () => {
    const { world, juliet, romeo } = await apart();
    await subscribe(romeo, juliet);
    await say(juliet, '<presence/></stream:stream>');
    world.now += 5_000;
    expect(
      (await ask(romeo, 'get', `<query xmlns="${NS.last}"/>`, 'juliet@localhost')).answer.getChild('query')?.attrs
        .seconds,
    ).toBe('5');
  });
});

describe('nodes', () => {
  const config = { pubsub: { domain: 'pubsub.localhost' } };
  const event = (text: string): string[] => [`juliet@localhost mood i:${text}`];

  test('a client that asks for a node hears of it on meeting, on a change and at log-in, though the owner does not see it (XEP-0163 §4.3)', async () => {
    const { world, juliet, romeo, nurse } = await apart({ config });
    await ask(juliet, 'set', publishing('mood', 'i', 'sad'));
    await show(romeo, 'mood');
    await show(nurse, 'tune');
    for (const client of [romeo, nurse]) await subscribe(client, juliet);
    expect(eventsIn(await all(romeo))).toEqual(event('sad'));
    await ask(juliet, 'set', publishing('mood', 'i', 'glad'));
    expect([eventsIn(await all(romeo)), eventsIn(await all(nurse))]).toEqual([event('glad'), []]);
    juliet.close();
    expect(eventsIn(await show(await world.connect('romeo', 'tomb'), 'mood'))).toEqual(event('glad'));
  });

  test('members of a new group hear the last items of each other once', async () => {
    const { world, juliet, romeo } = await apart({ config });
    for (const client of [juliet, romeo]) await ask(client, 'set', publishing('mood', 'i', 'sad'));
    for (const client of [juliet, romeo]) await show(client, 'mood');
    world.feed({ type: 'groups.changed', groups: { Verona: ['@all'] } });
    expect([eventsIn(await all(romeo)), eventsIn(await all(juliet))]).toEqual([
      event('sad'),
      ['romeo@localhost mood i:sad'],
    ]);
  });

  test('nobody hears of a closed node, and a resource that is blocked of none (XEP-0163 §4.3.3)', async () => {
    const { world, juliet, romeo } = await apart({ config });
    const tomb = await world.connect('romeo', 'tomb');
    await subscribe(romeo, juliet);
    for (const client of [romeo, tomb]) await show(client, 'mood', 'diary');
    await say(juliet, blocking(tomb.jid));
    await ask(juliet, 'set', publishing('diary', 'i', 'secret', { access_model: 'whitelist' }));
    await ask(juliet, 'set', publishing('mood', 'i', 'sad'));
    expect([eventsIn(await all(romeo)), eventsIn(await all(tomb))]).toEqual([event('sad'), []]);
  });

  test.each(['juliet@localhost', 'pubsub.localhost'])(
    'a stranger reads keys at %s, and hears of new ones when he has subscribed (XEP-0384 §5.2)',
    async (owner) => {
      const { juliet, romeo, nurse } = await apart({ config });
      const node = 'urn:xmpp:omemo:2:devices';
      await ask(juliet, 'set', publishing(node, 'i', 'one'), owner);
      expect(itemsIn((await ask(romeo, 'get', reading(node), owner)).answer)).toEqual(['i:one']);
      await show(romeo);
      await ask(romeo, 'set', pubsub(`<subscribe node="${node}" jid="romeo@localhost"/>`), owner);
      await ask(nurse, 'set', pubsub(`<subscribe node="${node}" jid="${nurse.jid}"/>`), owner);
      await ask(juliet, 'set', publishing(node, 'i', 'two'), owner);
      for (const client of [romeo, nurse]) expect(eventsIn(await all(client))).toEqual([`${owner} ${node} i:two`]);
    },
  );
});
