/** A second room, which users only visit: it shows whether a server keeps its rooms apart. The judges of the first room
 *  know nothing of a visit, so they find what it changes there. @module */
import { secondRoom } from './history.ts';
import type { Client, World } from './world.ts';

export class SecondRoomJudge {
  readonly #world: World;
  /** A server may keep them as members for ever, as after a crash. */
  readonly #visitors = new Set<string>();
  readonly #readers = new Map<string, Set<Client>>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Notes a visit with its message, and returns the text. */
  visited(clients: readonly Client[]): string {
    const text = `g${this.#readers.size + 1}`;
    for (const { user } of clients) this.#visitors.add(user);
    this.#readers.set(text, new Set());
    return text;
  }

  /** @returns whether the message is one of this room */
  shown(client: Client, text: string): boolean {
    const readers = this.#readers.get(text);
    if (readers === undefined) return false;
    const fault = `${client.name} shows ${text}, which is for the members of the ${secondRoom}`;
    this.#world.judge('only addressees', !this.#visitors.has(client.user) && fault);
    this.#world.judge('no duplicates', readers.has(client) && `${client.name} shows ${text} twice`);
    readers.add(client);
    return true;
  }

  #hasShown(client: Client, text: string): boolean {
    return this.#readers.get(text)?.has(client) === true;
  }

  /** Nothing is on its way to a visitor. */
  due(client: Client, text: string): void {
    const fault = `${client.name} is connected and in the ${secondRoom}, but does not show ${text}`;
    this.#world.judge('no loss', !this.#hasShown(client, text) && fault);
  }
}
