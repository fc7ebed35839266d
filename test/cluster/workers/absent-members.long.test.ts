/** A group wakes the absent members of both workers, also after each has died. Spec: THEOREMS T16. @module */
import { expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { affiliate, configure, enter, groupchat, privateGroup } from '../../core/rooms/venue.ts';
import { nameAt, Served, until } from './serving.ts';

test('members who have logged out are woken by workers that have never seen them', async () => {
  const served = new Served();
  onTestFinished(() => served.remove());
  const members = [nameAt(0, 'romeo'), nameAt(1, 'nurse')];
  await served.register('juliet', 'service', ...members);
  const owner = await served.online('juliet');
  owner.send(enter('juliet'));
  for (const request of [configure(privateGroup), ...members.map((name) => affiliate(name, 'member'))]) {
    owner.send(request);
    await until(owner, 'type="result"');
  }
  for (const name of members) {
    const phone = await served.online(name);
    phone.send(`<iq type="set" id="e"><enable xmlns="${NS.push}" jid="service@localhost/here" node="${name}"/></iq>`);
    phone.send(enter(name));
    await until(phone, '<subject');
    phone.send('</stream:stream>');
    await until(owner, 'type="unavailable"');
  }
  for (const shard of [0, 1]) await served.replace(shard, 'SIGKILL');
  const service = await served.online('service');
  (await served.online('juliet', 'desk')).send(enter('juliet') + groupchat('<body>Dinner</body>'));
  const woken = new Set<string | undefined>();
  while (woken.size < 2)
    woken.add((await until(service, 'New message')).at(-1)?.getChild('pubsub')?.getChild('publish')?.attrs.node);
  expect(woken).toEqual(new Set(members));
});
