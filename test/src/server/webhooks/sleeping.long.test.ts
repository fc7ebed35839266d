/** A member whose session waits to be resumed is absent from a group, whichever worker has her account. @module */
import { expect, onTestFinished, test } from 'vitest';
import { nameAt, Served, until } from '../../cluster/workers/serving.ts';
import { affiliate, configure, enter, groupchat, leave, privateGroup } from '../../core/modules/rooms/venue.ts';
import { temporaryFolder } from '../../embedded/embedded.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { eventually, Receiver } from './receiver.ts';

test('sleeping members are absent until they resume, also after a restart', { timeout: 180_000 }, async () => {
  const receiver = await Receiver.open();
  const webhooks = { ...receiver.settings, text: true };
  const settings = { webhooks, data: temporaryFolder(), resumption: { acrossRestarts: true } };
  let served = new Served(settings);
  onTestFinished(() => served.remove());
  const members = [nameAt(0, 'romeo'), nameAt(1, 'nurse')];
  const all = members.map((name) => `${name}@localhost`);
  await served.register('juliet', ...members);
  let owner = await served.online('juliet');
  owner.send(enter('juliet'));
  for (const request of [configure(privateGroup), ...members.map((name) => affiliate(name, 'member'))]) {
    owner.send(request);
    await until(owner, 'type="result"');
  }
  let count = 0;
  const absent = async () => {
    const text = `word ${(count += 1)}`;
    const event = () => receiver.dataOf('message.sent').find(({ body }) => body === text);
    owner.send(groupchat(`<body>${text}</body>`));
    await eventually(event).toBeDefined();
    return event()?.absent;
  };
  const phones: { name: string; phone: Connection; id: string }[] = [];
  for (const name of members) {
    const phone = await served.online(name);
    phone.send(`<enable xmlns="urn:xmpp:sm:3" resume="true"/>${enter(name)}`);
    phones.push({ name, phone, id: String((await until(phone, '<enabled')).at(-1)?.attrs['id']) });
    await until(phone, '<subject');
    // Her laptop leaves on purpose, which says nothing about her phone.
    const laptop = await served.online(name, 'laptop');
    laptop.send(enter(name));
    await until(laptop, '<subject');
    laptop.send(leave);
    await until(laptop, 'type="unavailable"');
  }
  expect(await absent()).toEqual([]);

  for (const { phone } of phones) phone.drop();
  await eventually(absent).toEqual(all);

  for (const { name, id } of phones) {
    const phone = await served.connect();
    await phone.authenticate(name, 'secret');
    phone.send(`<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
    await until(phone, '<resumed');
  }
  await eventually(absent).toEqual([]);

  process.kill(served.pid, 'SIGTERM');
  await served.ended;
  await served.remove();
  served = new Served(settings);
  owner = await served.online('juliet');
  owner.send(enter('juliet'));
  await until(owner, '<subject');
  await eventually(absent).toEqual(all);
});
