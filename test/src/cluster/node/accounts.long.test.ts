/** Accounts come and go, are administered and are asked, at other homes than the one that does it. Spec: XEP-0077,
 *  XEP-0133, XEP-0357. @module */
import { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Feature } from '../../../../src/core/kernel/feature.ts';
import { standardFeatures } from '../../../../src/core/modules/features/all.ts';
import { register } from '../../../../src/core/modules/features/register.ts';
import { parseJid } from '../../../../src/core/stanzas/jid.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { run } from '../../core/modules/features/commanding.ts';
import { ask, options, publishing, pubsub, reading } from '../../core/modules/pubsub/asking.ts';
import { all } from '../../../support/world/all.ts';
import type { Clustered } from '../../../support/world/clustered.ts';
import { Component } from '../../../support/world/component.ts';
import type { Client } from '../../../support/world/world.ts';
import { apart, blocking, bodiesIn, founding, hall, presenceIn, say, subscribe } from './people.ts';

const admins = ['nurse@localhost'];
const endOf = async (client: Client): Promise<unknown> =>
  (await all(client)).find(({ name }) => name === 'stream:error')?.getChildElements()[0]?.name;
const rosterOf = async (client: Client): Promise<unknown> =>
  (await ask(client, 'get', `<query xmlns="${NS.roster}"/>`)).answer
    .getChild('query')
    ?.getChildElements()
    .map(({ attrs }) => attrs);

function stranger(world: Clustered, stream = world.open()): Client {
  const client = world.client(stream, '');
  client.send(`<stream:stream xmlns="jabber:client" xmlns:stream="${NS.streams}" to="localhost" version="1.0">`);
  return client;
}

describe('accounts', () => {
  test.each(['operator', 'administrator'])(
    'who takes the name of one that an %s has removed is a stranger at every home, and each node hears of it once (XEP-0077 §3.2)',
    async (who) => {
      const { world, juliet, romeo, nurse } = await apart({
        config: { admins, pubsub: { domain: 'pubsub.localhost' } },
      });
      const outcomes: string[] = [];
      for (const [name, node] of world.nodes)
        node.observe({ onRemoval: ({ outcome }) => outcomes.push(`${name} ${outcome}`) });
      await subscribe(romeo, juliet);
      await say(juliet, blocking('romeo@localhost'));
      await say(nurse, '<presence to="romeo@localhost" type="subscribed"/><presence to="romeo@localhost"/>');
      await ask(
        nurse,
        'set',
        pubsub(`<create node="diary"/><configure>${options({ access_model: 'whitelist' }, 'node_config')}</configure>`),
      );
      await ask(
        nurse,
        'set',
        `<pubsub xmlns="${NS.pubsubOwner}"><affiliations node="diary">`
          + '<affiliation jid="romeo@localhost" affiliation="member"/></affiliations></pubsub>',
      );
      await ask(romeo, 'set', publishing('verses', 'i', 'soft'), 'pubsub.localhost');
      await say(romeo, founding());
      const rights = async (client: Client): Promise<unknown[]> =>
        [
          await ask(client, 'get', reading('diary'), 'nurse@localhost'),
          await ask(client, 'get', reading('verses'), 'pubsub.localhost'),
          await ask(client, 'get', `<query xmlns="${NS.mucOwner}"/>`, hall),
        ].map(({ answer }) => answer.attrs.type);
      expect(await rights(romeo)).toEqual(['result', 'result', 'result']);

      if (who === 'operator') world.feed({ type: 'account.removing', account: 'romeo@localhost' as BareJid });
      else await run(nurse, 'delete-user', { accountjids: 'romeo@localhost' });
      expect(await endOf(romeo)).toBe('not-authorized');
      expect(outcomes.sort()).toEqual(['n0 removed', 'n1 removed', 'n2 removed']);
      for (const client of [juliet, nurse])
        expect(await rosterOf(client)).toEqual([{ jid: 'romeo@localhost', subscription: 'none' }]);
      await world.account('romeo');
      const next = await world.connect('romeo', 'orchard');
      expect(await rights(next)).toEqual(['error', 'error', 'error']);
      expect((await ask(next, 'get', `<ping xmlns="${NS.ping}"/>`, nurse.jid)).errors).toEqual(['service-unavailable']);
    },
  );

  test('one that is registered before authentication is in the groups of every home, and all nodes share the limit (XEP-0077 §3.1)', async () => {
    const { world, juliet } = await apart({ features: [...standardFeatures, register({ accounts: 1, perMs: 1_000 })] });
    world.feed({ type: 'groups.changed', groups: { Capulets: ['@all'] } });
    const registering = async (name: string): Promise<string[]> =>
      (
        await ask(
          stranger(world),
          'set',
          `<query xmlns="${NS.register}"><username>${name}</username><password>a long secret</password></query>`,
        )
      ).errors;
    expect([await registering('tybalt'), await registering('paris')]).toEqual([[], ['resource-constraint']]);
    expect(await rosterOf(juliet)).toContainEqual(expect.objectContaining({ jid: 'tybalt@localhost' }));
  });

  test('a log-in by SASL2 gets its token from the pre-authentication core and its session from the home, in one answer (XEP-0388, XEP-0386, XEP-0484)', async () => {
    const { world } = await apart();
    const stream = world.open({
      secure: true,
      startTls: false,
      tlsRequired: true,
      mechanisms: ['PLAIN'],
      channelBindings: [],
      tokenMechanisms: ['HT-SHA-256-NONE'],
    });
    const client = stranger(world, stream);
    world.isHashingHeld = true;
    await say(client, `<authenticate xmlns="${NS.sasl2}" mechanism="PLAIN"><bind xmlns="${NS.bind2}"/></authenticate>`);
    world.feed({
      type: 'sasl.succeeded',
      stream,
      account: 'juliet@localhost' as BareJid,
      token: { token: 'next time', expiry: world.now },
    });
    const [success] = await all(client);
    expect([success?.getChild('token')?.attrs.token, success?.getChild('bound')?.name]).toEqual(['next time', 'bound']);
  });

  test('somebody without an account talks with other homes, and only users get slots for files (XEP-0175, XEP-0363)', async () => {
    const { world, juliet } = await apart({ config: { files: { url: 'https://localhost/files' } } });
    const guest = await world.connect('guest', 'here');
    await say(juliet, `<message type="chat" to="${guest.jid}"><body>Who is there?</body></message>`);
    expect(bodiesIn(await say(guest, `<presence to="${juliet.jid}"/>`))).toEqual(['Who is there?']);
    expect(presenceIn(await all(juliet))).toEqual([`${guest.jid} available`]);
    const slot = async (client: Client): Promise<string[]> =>
      (await ask(client, 'get', `<request xmlns="${NS.upload}" filename="a" size="1"/>`, 'upload.localhost')).errors;
    expect([await slot(juliet), await slot(guest)]).toEqual([[], ['forbidden']]);
  });
});

describe('an administrator (XEP-0133)', () => {
  test('sees the users of all homes, ends their sessions and changes their passwords', async () => {
    const { juliet, romeo, nurse } = await apart({ config: { admins } });
    await subscribe(romeo, juliet);
    expect((await run(nurse, 'get-online-users-list')).fields.onlineuserjids).toEqual([
      'juliet@localhost',
      'nurse@localhost',
      'romeo@localhost',
    ]);
    expect((await run(nurse, 'user-stats', { accountjid: 'juliet@localhost' })).fields).toMatchObject({
      rostersize: ['1'],
      onlineresources: ['balcony'],
    });
    expect((await run(nurse, 'get-user-lastlogin', { accountjids: 'romeo@localhost' })).fields.lastlogin).toHaveLength(
      1,
    );
    await run(nurse, 'end-user-session', { accountjids: romeo.jid });
    await run(nurse, 'change-user-password', { accountjid: 'juliet@localhost', password: 'a long secret' });
    expect([await endOf(romeo), await endOf(juliet)]).toEqual(['undefined-condition', 'reset']);
    expect((await run(nurse, 'end-user-session', { accountjids: romeo.jid })).status).toBe('item-not-found');
  });

  test('reaches everybody once with an announcement, and with the message of the day as it stands', async () => {
    const { world, juliet, romeo, nurse } = await apart({ config: { admins } });
    await say(romeo, '<presence/></stream:stream>');
    await run(nurse, 'announce', { announcement: 'Supper' });
    await run(nurse, 'set-motd', { motd: 'Feast' });
    await run(nurse, 'edit-motd', { motd: 'No feast' });
    expect(bodiesIn(await say(juliet, '<presence/>'))).toEqual(['Supper', 'Feast']);
    expect(bodiesIn(await say(await world.connect('romeo', 'tomb'), '<presence/>'))).toEqual(['No feast']);
  });
});

describe("the server's own questions (RFC 6120 §8.2.3)", () => {
  test('the answers of an app server find each home that has asked it (XEP-0357 §7)', async () => {
    const { world, juliet, romeo, nurse } = await apart({
      config: { push: true, components: [{ domain: 'push.localhost', secret: 'secret' }] },
    });
    const service = new Component(world, 'push.localhost', 'secret');
    for (const client of [juliet, romeo]) {
      await ask(client, 'set', `<enable xmlns="${NS.push}" jid="push.localhost" node="n"/>`);
      client.close();
      await say(nurse, `<message type="chat" to="${client.jid}"><body>Wake up</body></message>`);
    }
    const open = (): number => [...world.timers.keys()].filter((timer) => timer.includes('question')).length;
    expect(open()).toBe(2);
    for (const { attrs } of service.heard)
      service.say(`<iq type="result" id="${attrs.id}" from="push.localhost" to="${attrs.from}"/>`);
    await world.settle();
    expect(open()).toBe(0);
  });

  test('an extension asks a client of another home, and hears at once of one that is not there', async () => {
    const answers: unknown[] = [];
    const asking: Feature = {
      name: 'asking',
      passed(host) {
        for (const resource of ['nowhere', 'orchard'])
          host.request(
            {
              to: parseJid(`romeo@localhost/${resource}`)!,
              type: 'get',
              payload: new Element('where', { xmlns: 'urn:example' }),
            },
            (result) => answers.push(result?.name),
          );
      },
    };
    const { juliet, romeo } = await apart({ features: [asking] });
    await say(juliet, '<presence/>');
    const [question] = await all(romeo);
    await say(
      romeo,
      '<iq type="result" id="server-1-1@99"/>'
        + `<iq type="result" id="${question?.attrs.id}"><here xmlns="urn:example"/></iq>`,
    );
    expect(answers).toEqual([undefined, 'here']);
  });
});
