/** A core that saves Juliet's session at a stop, and a component with rooms that say what they are told to. @module */
import type { Element } from 'ltx';
import type { Note } from '../../src/core/store/shards.ts';
import { memoryStore } from '../../src/stores/memory/memory.ts';
import { Component } from '../support/world/component.ts';
import { InProcess } from '../support/world/in-process.ts';
import type { Client } from '../support/world/world.ts';

const [domain, secret, phone] = ['far.localhost', 'sixteen tons', 'juliet@localhost/phone'];
const self = '<x xmlns="http://jabber.org/protocol/muc#user"><status code="110"/></x>';
const from = (room: string): string => `from="${room}@${domain}/jules" to="${phone}"`;

export const enter = (room: string): string =>
  `<presence to="${room}@${domain}/jules"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
export const leave = (room: string): string => `<presence to="${room}@${domain}/jules" type="unavailable"/>`;
export const welcome = (room: string): string => `<presence ${from(room)}>${self}</presence>`;
export const goodbye = (room: string): string => `<presence ${from(room)} type="unavailable">${self}</presence>`;
export const lost = (room: string): string =>
  `<presence ${from(room)} type="error"><error type="cancel">`
  + '<remote-server-not-found xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error></presence>';

/** What a stop leaves in the store, and what the client keeps to resume. */
export interface Saved {
  readonly notes: readonly (Omit<Note, 'owner'> & { readonly owner: string })[];
  readonly id: string;
  readonly handled: number;
}

export class Restarting {
  #world!: InProcess;
  #rooms!: Component;
  #juliet!: Client;
  #id = '';
  #handled = 0;

  /** Starts a core on an empty store; or on what a stop has left, and resumes the session. */
  async start(saved?: Saved): Promise<void> {
    const store = memoryStore();
    for (const note of saved?.notes ?? []) await store.perform({ op: 'note.write', shard: 0, ...note } as never);
    const recovery = { epoch: saved === undefined ? 1 : 2, acrossRestarts: true };
    const config = { recovery, components: [{ domain, secret }] };
    const world = (this.#world = new InProcess({ config, store }));
    await world.account('juliet');
    world.feed({ type: 'server.starting' });
    await world.settle();
    this.#rooms = new Component(world, domain, secret);
    if (saved === undefined) return;
    this.#juliet = await world.logIn('juliet');
    await this.talk(`<resume xmlns="urn:xmpp:sm:3" previd="${saved.id}" h="${saved.handled}"/>`);
  }

  /** The presence that the rooms have read since the start, as room and type. */
  get toRooms(): readonly string[] {
    return this.#rooms.heard.map(({ attrs }) => `${String(attrs.to).split('@')[0]} ${attrs.type ?? 'available'}`);
  }

  async logIn(): Promise<void> {
    this.#juliet = await this.#world.connect('juliet', 'phone');
    this.#juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
    this.#id = String(((await this.#juliet.next()) as Element).attrs.id);
    this.#handled = 0;
  }

  /** Juliet says something, and then the rooms.
   *  @returns the presence that she reads, as room, type and status codes, and the closing tag */
  async talk(hers: string, theirs = ''): Promise<readonly string[]> {
    this.#juliet.send(hers);
    await this.#world.settle();
    this.#rooms.say(theirs);
    const read: string[] = [];
    for (;;) {
      const next = await this.#juliet.next().catch(() => undefined);
      if (next === undefined) return read;
      if (next === 'closed') return [...read, next];
      if (next.name !== 'presence') continue;
      this.#handled += 1;
      const codes = next.getChild('x')?.getChildren('status') ?? [];
      const [room] = String(next.attrs.from).split('@');
      read.push([room, next.attrs.type ?? 'available', ...codes.map(({ attrs }) => attrs.code)].join(' '));
    }
  }

  async stop(): Promise<Saved> {
    this.#juliet.drop();
    for (const type of ['server.stopping', 'server.stopped'] as const) {
      this.#world.feed({ type });
      await this.#world.settle();
    }
    const notes = (await this.#world.store.perform({ op: 'note.list', shard: 0 } as never)) as unknown as Note[];
    return { notes, id: this.#id, handled: this.#handled };
  }
}

/** Stops a server whose one session has a visit of each kind. */
export async function stopWithVisits(): Promise<Saved> {
  const server = new Restarting();
  await server.start();
  await server.logIn();
  await server.talk(enter('former'), welcome('former'));
  await server.logIn();
  await server.talk(enter('present') + enter('leaving'), welcome('present') + welcome('leaving'));
  await server.talk(leave('leaving'), welcome('unrequested'));
  return server.stop();
}
