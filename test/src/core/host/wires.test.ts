/** The real server needs each wire of machines/wires.ts: without it, somebody reads something else. Not here: a wire
 *  too many (test/properties/guarantees/refutations.long.test.ts). @module */
import type { Element } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import { notificationWires, wires } from '../../../../machines/wires.ts';
import { Component } from '../../../support/world/component.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const [domain, secret] = ['far.localhost', 'sixteen tons'];
const [phone, occupant] = ['juliet@localhost/phone', `garden@${domain}/jules`];
const sm = 'xmlns="urn:xmpp:sm:3"';
const chat = `<message to="${phone}" type="chat"><body>Hello</body></message>`;
const join = `<presence to="${occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
const self = '<x xmlns="http://jabber.org/protocol/muc#user"><status code="110"/></x>';

const inShort = (each: Element): string =>
  each.name === 'presence' ? `${each.attrs.type ?? 'available'} ${each.attrs.from}` : each.getName();

/** Juliet's phone, and a component that is a room and a push service. */
class Scene {
  readonly world = new InProcess({ config: { components: [{ domain, secret }], push: true, drainingLimit: 2 } });
  readonly far = new Component(this.world, domain, secret);
  /** What was read, in the order in which the scene has looked. */
  readonly read: string[] = [];
  juliet!: Client;
  romeo!: Client;
  #resumption = '';

  async begin(): Promise<void> {
    // A broken invariant is not what is judged.
    this.world.tolerant = true;
    for (const name of ['juliet', 'romeo']) await this.world.account(name);
    this.juliet = await this.world.connect('juliet', 'phone');
    this.romeo = await this.world.connect('romeo', 'hall');
  }

  async send(client: Client, xml: string): Promise<void> {
    client.send(xml);
    await this.world.settle();
  }

  /** Notes all that a client has not read yet, but for the counting of XEP-0198. */
  async look(name: string, client: Client): Promise<void> {
    const all = (await unread(client)).map((each) => (each === 'closed' ? each : inShort(each)));
    this.read.push(`${name}: ${all.filter((each) => each !== 'r' && each !== 'a').join(', ')}`);
  }

  async lookAtPush(): Promise<void> {
    await this.world.settle();
    this.read.push(`notifications: ${this.far.heard.splice(0).filter((each) => each.getChild('pubsub')).length}`);
  }

  async enter(): Promise<void> {
    await this.send(this.juliet, join);
    this.far.say(`<presence from="${occupant}" to="${phone}">${self}</presence>`);
    await unread(this.juliet);
  }

  /** Turns on resumption and push. */
  async enable(): Promise<void> {
    await this.send(this.juliet, `<enable ${sm} resume="true"/>`);
    this.#resumption = String(((await this.juliet.next()) as Element).attrs.id);
    const push = `<enable xmlns="urn:xmpp:push:0" jid="${domain}" node="phone"/>`;
    await this.send(this.juliet, `<iq type="set" id="push">${push}</iq>`);
    await this.send(this.juliet, `<a ${sm} h="1"/>`);
    await unread(this.juliet);
  }

  async resume(): Promise<Client> {
    const client = await this.world.logIn('juliet');
    await this.send(client, `<resume ${sm} previd="${this.#resumption}" h="1"/>`);
    return client;
  }

  async bindAgain(): Promise<Client> {
    const client = await this.world.logIn('juliet');
    const bind = '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>phone</resource></bind>';
    await this.send(client, `<iq type="set" id="bind">${bind}</iq>`);
    return client;
  }
}

async function unread(client: Client): Promise<(Element | 'closed')[]> {
  const next = await client.next().catch(() => undefined);
  return next === undefined ? [] : [next, ...(await unread(client))];
}

type Check = readonly [name: string, play: (scene: Scene) => Promise<void>, read: readonly string[]];

const checks: readonly Check[] = [
  [
    'a client that logs out reads its own goodbye, that of its room, and the closing tag',
    async (scene) => {
      await scene.send(scene.juliet, '<presence/>');
      await scene.enter();
      scene.juliet.close();
      await scene.look('phone', scene.juliet);
      scene.far.say(`<presence from="${occupant}" to="${phone}" type="unavailable">${self}</presence>`);
      await scene.look('phone', scene.juliet);
    },
    [`phone: unavailable ${phone}`, `phone: unavailable ${occupant}, closed`],
  ],
  [
    'a message for a client whose connection is lost waits for the next one',
    async (scene) => {
      scene.juliet.drop();
      await scene.send(scene.romeo, chat);
      const desk = await scene.world.connect('juliet', 'desk');
      await scene.send(desk, '<presence/>');
      await scene.look('desk', desk);
    },
    ['desk: available juliet@localhost/desk, message'],
  ],
  [
    'a client that logs in takes over the messages of one that may be resumed',
    async (scene) => {
      await scene.enable();
      scene.juliet.drop();
      await scene.send(scene.romeo, chat);
      const desk = await scene.world.connect('juliet', 'desk');
      await scene.send(desk, '<presence/>');
      await scene.look('desk', desk);
    },
    ['desk: available juliet@localhost/desk, message'],
  ],
  [
    'a full JID is taken from a connected client',
    async (scene) => {
      await scene.send(scene.juliet, '<presence/>');
      await scene.look('new', await scene.bindAgain());
      await scene.look('old', scene.juliet);
    },
    ['new: iq', `old: available ${phone}, unavailable ${phone}, error, closed`],
  ],
  [
    'a route whose connection is lost stops draining, and so displaces no other that drains',
    async (scene) => {
      const desk = await scene.world.connect('juliet', 'desk');
      for (const client of [scene.juliet, desk, scene.romeo]) {
        await scene.send(client, `${join}</stream:stream>`);
        if (client === desk) desk.drop();
      }
      await scene.look('phone', scene.juliet);
    },
    ['phone: '],
  ],
  [
    'a full JID is taken from a detached session',
    async (scene) => {
      await scene.enable();
      await scene.send(scene.juliet, '<presence to="romeo@localhost/hall"/>');
      scene.juliet.drop();
      await scene.look('new', await scene.bindAgain());
      await scene.look('romeo', scene.romeo);
    },
    ['new: iq', `romeo: available ${phone}, unavailable ${phone}`],
  ],
  [
    'a detached client is notified of a message, and reads it when it resumes; then it has time to acknowledge',
    async (scene) => {
      await scene.enable();
      scene.juliet.drop();
      await scene.send(scene.romeo, chat);
      await scene.lookAtPush();
      const again = await scene.resume();
      await scene.look('new', again);
      await scene.send(scene.romeo, chat);
      await scene.look('new', again);
      await scene.lookAtPush();
    },
    ['notifications: 1', 'new: resumed, message', 'new: message', 'notifications: 0'],
  ],
  [
    'a session is taken from a stream that is still open',
    async (scene) => {
      await scene.enable();
      await scene.look('new', await scene.resume());
      await scene.look('old', scene.juliet);
    },
    ['new: resumed', 'old: error, closed'],
  ],
  [
    'another client gets what a lost one has not acknowledged, before it reads that the lost one is gone',
    async (scene) => {
      const desk = await scene.world.connect('juliet', 'desk');
      await scene.send(desk, '<presence/>');
      await scene.send(scene.juliet, `<presence/><enable ${sm}/>`);
      await scene.send(scene.romeo, chat);
      await unread(desk);
      scene.juliet.drop();
      await scene.look('desk', desk);
    },
    [`desk: message, unavailable ${phone}`],
  ],
  [
    'a device whose stream ends is notified of a message for it alone that it has not acknowledged',
    async (scene) => {
      await scene.enable();
      await scene.send(scene.romeo, chat.replace('chat', 'normal'));
      await scene.lookAtPush();
      scene.juliet.close();
      await scene.lookAtPush();
    },
    ['notifications: 0', 'notifications: 1'],
  ],
  [
    'at a stop, a client that may resume reads how much was handled, and no closing tag',
    async (scene) => {
      await scene.enable();
      scene.world.feed({ type: 'server.stopping' });
      scene.read.push(...(await unread(scene.juliet)).map(String));
    },
    [`<a ${sm} h="1"/>`],
  ],
];

async function readIn([, play]: Check): Promise<readonly string[]> {
  const scene = new Scene();
  await scene.begin();
  await play(scene);
  return scene.read;
}

test.for(checks.map((check) => [check[0], check] as const))('with all wires, %s', async ([, check]) => {
  expect(await readIn(check)).toEqual(check[2]);
});

const readInAll = (): Promise<unknown> => Promise.all(checks.map(readIn));
let readUsually: Promise<unknown> | undefined;

type Table = Record<string, unknown>;

/** Each wire, with the object that has it. */
const placesIn = (table: object, path: string): [name: string, table: Table, key: string][] =>
  Object.entries(table as Record<string, object>).flatMap(([key, each]) =>
    'to' in each || 'type' in each ? [[`${path}.${key}`, table as Table, key]] : placesIn(each, `${path}.${key}`),
  );

test.for([...placesIn(wires, 'wires'), ...placesIn(notificationWires, 'notificationWires')])(
  'without %s, a check fails',
  async ([, table, key]) => {
    const wire = table[key];
    const usual = await (readUsually ??= readInAll());
    Reflect.deleteProperty(table, key);
    onTestFinished(() => void (table[key] = wire));
    expect(await readInAll()).not.toEqual(usual);
  },
);
