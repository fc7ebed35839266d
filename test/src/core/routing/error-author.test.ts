/** Only this server names itself as the author of an error: it keeps such errors for users who are away, whether or
 *  not they have sent anything. Spec: RFC 6120 §8.3.2, THEOREMS T15. @module */
import { describe, expect, test } from 'vitest';
import { Component } from '../../../support/world/component.ts';
import { Federated } from '../../../support/world/federated.ts';
import { heard } from '../../../support/world/heard.ts';
import type { Clustered } from '../../../support/world/clustered.ts';

const gate = { domain: 'gate.verona.test', secret: 'open sesame' };
const errorBy = (by: string, name = 'error'): string =>
  `<${name} xmlns:c="urn:example" type="cancel" by="${by}">`
  + `<gone xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></${name}>`;

describe.each([false, true])('with workers: %s', (isCluster) => {
  async function start() {
    const net = new Federated();
    const config = { archive: {}, recovery: { epoch: 1 }, components: [gate] };
    const here = net.add({ domain: 'verona.test', config, isCluster });
    const there = net.add({ domain: 'mantua.test' });
    for (const name of ['juliet', 'tybalt']) await here.account(name);
    await there.account('romeo');
    if (isCluster) {
      const homes = ['juliet', 'tybalt'].map((name) => (here as Clustered).shardOf(`${name}@verona.test`));
      expect(homes[0]).not.toBe(homes[1]);
    }
    const send = async (sender: string, error: string): Promise<void> => {
      const rest = `id="unasked" to="juliet@verona.test/phone" type="error"><body>Read this</body>${error}</message>`;
      if (sender === 'a client') (await here.connect('tybalt', 'street')).send(`<message ${rest}`);
      else if (sender === 'another server') (await there.connect('romeo', 'exile')).send(`<message ${rest}`);
      else {
        const component = new Component(here, gate.domain, gate.secret);
        await net.settle();
        component.say(`<message from="${gate.domain}" ${rest}`);
      }
      await net.settle();
    };
    return { here, send };
  }

  describe.each(['a client', 'another server', 'a component'])('an error of %s', (sender) => {
    test.each(['error', 'c:error'])('is not kept for naming this server in <%s/>', async (name) => {
      const { here, send } = await start();
      await send(sender, errorBy('verona.test', name));
      const juliet = await here.connect('juliet', 'phone');
      juliet.send('<presence/><iq id="all" type="set"><query xmlns="urn:xmpp:mam:2"/></iq>');
      expect(await heard(juliet)).toEqual([]);
    });

    test.each([
      ['verona.test', undefined],
      ['elsewhere.test', 'elsewhere.test'],
    ])('by %s reaches a connected client with the author %s', async (by, author) => {
      const { here, send } = await start();
      const juliet = await here.connect('juliet', 'phone');
      await send(sender, errorBy(by));
      const message = await juliet.next();
      expect(message !== 'closed' && message.getChild('error')?.attrs['by']).toBe(author);
    });
  });
});
