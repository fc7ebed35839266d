/** An account has one inbox: what no client has received follows its sessions, and one receipt is enough. Each case
 *  runs on one core and with homes apart. Spec: DESIGN D10, D11, RFC 6120 §10.1, XEP-0198 §5. @module */
import { afterEach, describe, expect, test } from 'vitest';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { Clustered } from '../../../support/world/clustered.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const [bare, full] = ['juliet@localhost', 'juliet@localhost/phone'];
const room = 'garden@rooms.localhost';
const sm = 'xmlns="urn:xmpp:sm:3"';
const resumable = `<enable ${sm} resume="true"/>`;
const available = (priority = 0) => `<presence><priority>${priority}</priority></presence>`;
const enter = (nick: string) => `<presence to="${room}/${nick}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
const unlock =
  `<iq type="set" id="open" to="${room}"><query xmlns="http://jabber.org/protocol/muc#owner">`
  + '<x xmlns="jabber:x:data" type="submit"/></query></iq>';

let world: InProcess;
let romeo: Client;
/** Ends the core that has Juliet's account as in a crash, and lets the next one recover. */
let crash: () => Promise<void>;

async function oneCore(config: Partial<CoreConfig>): Promise<void> {
  const store = memoryStore();
  let epoch = 0;
  crash = async () => {
    world = new InProcess({ store, config: { ...config, recovery: { epoch: (epoch += 1), acrossRestarts: false } } });
    world.feed({ type: 'server.starting' });
    await world.settle();
  };
  await crash();
}

function homesApart(config: Partial<CoreConfig>): void {
  const cluster = new Clustered({ config });
  world = cluster;
  crash = () => cluster.kill(cluster.nodeOf(bare));
}

async function send(client: Client, ...stanzas: string[]): Promise<Client> {
  for (const xml of stanzas) client.send(xml);
  await world.settle();
  return client;
}

const logIn = async (resource: string, ...first: string[]) => send(await world.connect('juliet', resource), ...first);

const write = (to: string, id: string, more = '', sender = romeo) =>
  send(sender, `<message id="${id}" to="${to}" type="chat"><body>${id}</body>${more}</message>`);

async function drop(client: Client): Promise<void> {
  client.drop();
  await world.settle();
}

const sleepingPhone = async (...more: string[]) => drop(await logIn('phone', resumable, available(), ...more));

async function fire(timers: RegExp): Promise<void> {
  for (const timer of [...world.timers.keys()]) if (timers.test(timer)) world.fire(timer);
  await world.settle();
}

const endSleepingSessions = () => fire(/session \d+$/);
async function updateNotes(): Promise<void> {
  for (let round = 0; round < 2; round += 1) await fire(/unreceived$|saveDelay /);
}

afterEach(() => world.dispose());

describe.each([
  ['one core', oneCore],
  ['homes apart', homesApart],
])('%s', (_name, make) => {
  async function begin(config: Partial<CoreConfig> = { archive: {} }): Promise<void> {
    await make(config);
    for (const name of ['juliet', 'romeo']) await world.account(name);
    romeo = await world.connect('romeo', 'orchard');
  }

  describe.each([
    ['with an archive', { archive: {} }],
    ['without one', {}],
  ])('%s', (_how, config) => {
    test.each([
      [bare, available()],
      [full, available()],
      [bare, ''],
      [full, ''],
    ])('a client that logs in gets what a sleeping phone has for %s, in order and once: %j', async (to, first) => {
      await begin(config);
      await sleepingPhone();
      await write(to, '1');
      const desk = await logIn('desk', first);
      await write(bare, '2');
      expect(await heard(desk)).toEqual(['1', '2']);
      await endSleepingSessions();
      expect(await heard(desk)).toEqual([]);
      expect(await heard(await logIn('tablet', available()))).toEqual(first === '' ? ['1', '2'] : []);
    });

    test('the copy says when the message came', async () => {
      await begin(config);
      await sleepingPhone();
      await write(bare, '1');
      const stamp = new Date(world.now).toISOString();
      world.now += 60_000;
      await logIn('desk', available());
      const sent = world.effects.flatMap((effect) => (effect.type === 'send' ? effect.xml : []));
      expect(sent.at(-1)).toMatch(new RegExp(`id="1".*<delay [^>]*stamp="${stamp}"`));
    });

    test('an alert that only its script has received reaches the desk', async () => {
      await begin(config);
      await sleepingPhone();
      const script = await logIn('script');
      await write(bare, 'alert', '', script);
      expect(await heard(script)).toEqual(['alert']);
      script.close();
      expect(await heard(await logIn('desk', available()))).toEqual(['alert']);
      await endSleepingSessions();
      expect(await heard(await logIn('tablet', available()))).toEqual([]);
    });

    test('a script that becomes available has had its message', async () => {
      await begin(config);
      await sleepingPhone();
      const script = await logIn('script');
      await write(bare, '1');
      expect(await heard(await send(script, available()))).toEqual(['1']);
      await endSleepingSessions();
      expect(await heard(await logIn('desk', available()))).toEqual([]);
    });

    test('a client with a lower priority gets a message when the chosen one loses its connection', async () => {
      await begin(config);
      const phone = await logIn('phone', resumable, available(5));
      await write(bare, '1');
      const desk = await logIn('desk', available());
      expect(await heard(desk)).toEqual([]);
      await drop(phone);
      await write(bare, '2');
      expect(await heard(desk)).toEqual(['1', '2']);
    });

    test('a message for one session goes to a client that was there only when that session ends', async () => {
      await begin(config);
      const desk = await logIn('desk', available());
      await sleepingPhone();
      await write(full, '1');
      expect(await heard(desk)).toEqual([]);
      await endSleepingSessions();
      expect(await heard(desk)).toEqual(['1']);
    });

    test('a later client gets nothing while it has opted out, and then also what is never stored', async () => {
      await begin(config);
      await sleepingPhone();
      await write(bare, 'secret', '<no-store xmlns="urn:xmpp:hints"/>');
      await write(bare, 'text');
      const desk = await logIn('desk', available(-1));
      expect(await heard(desk)).toEqual([]);
      expect(await heard(await send(desk, available()))).toEqual(['secret', 'text']);
    });

    test('a message whose second copy is lost too is stored once', async () => {
      await begin(config);
      await sleepingPhone();
      await write(bare, '1');
      await drop(await logIn('desk', `<enable ${sm}/>`, available()));
      await endSleepingSessions();
      expect(await heard(await logIn('tablet', available()))).toEqual(['1']);
    });

    describe('a private message of a room', () => {
      const messages = async (client: Client) => (await heard(client)).filter((id) => id === 'private');

      test('that one session has received does not come again from another', async () => {
        await begin(config);
        await send(romeo, enter('romeo'), unlock);
        const desk = await logIn('desk', available(), enter('juliet'));
        await sleepingPhone(enter('juliet'));
        await write(`${room}/juliet`, 'private');
        expect(await messages(await logIn('tablet', available()))).toEqual([]);
        await endSleepingSessions();
        expect(await messages(desk)).toEqual(['private']);
      });

      test.each(['logs in', 'comes after their end'])('for two sleeping sessions reaches who %s once', async (when) => {
        await begin(config);
        await send(romeo, enter('romeo'), unlock);
        await sleepingPhone(enter('juliet'));
        await drop(await logIn('tablet', resumable, available(), enter('juliet')));
        await write(`${room}/juliet`, 'private');
        if (when !== 'logs in') await endSleepingSessions();
        const desk = await logIn('desk', available());
        await endSleepingSessions();
        expect(await messages(desk)).toEqual(['private']);
      });
    });
  });

  test('a result of the archive that is never acknowledged is no receipt', async () => {
    await begin();
    await sleepingPhone();
    await write(bare, '1');
    const query = '<iq type="set" id="q"><query xmlns="urn:xmpp:mam:2"/></iq>';
    await drop(await logIn('desk', `<enable ${sm}/>`, query, available()));
    expect(await heard(await logIn('tablet', available()))).toEqual(['1']);
  });

  test('a client that has read the archive is not sent the message', async () => {
    await begin();
    await sleepingPhone();
    await write(bare, '1');
    const desk = await logIn('desk', '<iq type="set" id="q"><query xmlns="urn:xmpp:mam:2"/></iq>');
    await heard(desk);
    await send(desk, available());
    await endSleepingSessions();
    expect(await heard(desk)).toEqual([]);
  });

  describe('a crash', () => {
    test('repeats nothing that one client has received, although another sleeps', async () => {
      await begin();
      await sleepingPhone();
      const desk = await logIn('desk', available());
      for (const id of ['1', '2', '3']) await write(bare, id);
      expect(await heard(desk)).toEqual(['1', '2', '3']);
      await updateNotes();
      await crash();
      expect(await heard(await logIn('next', available()))).toEqual([]);
    });

    test('repeats only the messages that nobody has received, among later ones', async () => {
      await begin();
      await logIn('desk', available());
      await sleepingPhone();
      for (const id of ['1', '2', '3', '4']) await write(Number(id) % 2 === 1 ? full : bare, id);
      await updateNotes();
      await write(full, '5');
      await crash();
      expect(await heard(await logIn('next', available()))).toEqual(['1', '3', '5']);
    });

    test('loses nothing that only a client without presence has received', async () => {
      await begin();
      await sleepingPhone();
      await logIn('script');
      await write(bare, '1');
      await updateNotes();
      await crash();
      expect(await heard(await logIn('next', available()))).toEqual(['1']);
    });
  });
});

test('an inbox moves with its home, and still knows who has seen a message', async () => {
  const cluster = new Clustered({ config: { archive: {} } });
  world = cluster;
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  await sleepingPhone();
  await logIn('script');
  await write(bare, '1');
  await cluster.move(cluster.shardOf(bare), cluster.nodeOf(bare) === 'n0' ? 'n1' : 'n0');
  const script = await logIn('script');
  await write(`${bare}/script`, '2', '', await world.connect('romeo', 'again'));
  expect(await heard(script)).toEqual(['2']);
  expect(await heard(await logIn('desk', available()))).toEqual(['1']);
});

test('a message that waits behind the stored ones of a sleeping phone goes to a client that logs in', async () => {
  await oneCore({ archive: {} });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  // Two pages, of which the phone confirms none.
  for (const id of ['0', '1', '2']) await write(bare, id, `<subject>${'x'.repeat(200_000)}</subject>`);
  await sleepingPhone();
  await write(full, '3');
  await write(bare, '4');
  expect(world.core.census().held).toBe(2);
  expect(await heard(await logIn('desk', available()))).toEqual(['0', '1', '2', '3', '4']);
});
