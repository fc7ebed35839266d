/** Judges who shows a message: only its addressees, and nobody whom the program has removed. @module */
import { room, users } from './history.ts';
import type { Client, World } from './world.ts';

interface Message {
  readonly sender: Client;
  readonly to: string;
  readonly number: number;
}

export class AccessJudge {
  readonly #world: World;
  readonly #messages = new Map<string, Message>();
  /** The clients that have joined the room and not left it. A server may keep them as members for ever. */
  readonly #joiners = new Set<Client>();
  /** By user who is certainly out of the room: the first message that is not for her, and whether she was removed. */
  readonly #outside = new Map<string, { readonly from: number; readonly isRemoved: boolean }>(
    users.map((user) => [user, { from: -Infinity, isRemoved: false }]),
  );
  /** By client whose session the program has ended: the first message that was sent afterwards. */
  readonly #ended = new Map<Client, number>();

  constructor(world: World) {
    this.#world = world;
  }

  sent(sender: Client, to: string, text: string): void {
    this.#messages.set(text, { sender, to, number: this.#messages.size });
    const isWithheld = to === room ? [...this.#outside.values()].some(({ isRemoved }) => isRemoved) : false;
    if (isWithheld || [...this.#ended.keys()].some(({ user }) => user === to))
      this.#world.judge('no reading after removal', undefined);
  }

  /** A server may show a new member what was said before. */
  joined(client: Client): void {
    this.#joiners.add(client);
    this.#outside.delete(client.user);
  }

  /** The server has carried out a client's leave. A client that continues another may be a member unnoticed. */
  left(client: Client): void {
    this.#joiners.delete(client);
    if (![...this.#joiners].some(({ user }) => user === client.user))
      this.#outside.set(client.user, { from: this.#messages.size, isRemoved: false });
  }

  kicked(user: string): void {
    for (const client of this.#joiners) if (client.user === user) this.#joiners.delete(client);
    if (!this.#outside.has(user)) this.#outside.set(user, { from: this.#messages.size, isRemoved: true });
  }

  banned(user: string): void {
    for (const client of this.#world.clients)
      if (client.user === user && !this.#ended.has(client)) this.#ended.set(client, this.#messages.size);
  }

  /** A crash may undo a user's own leave, and never what the program has done. */
  crashed(): void {
    for (const [user, { from, isRemoved }] of this.#outside) if (from >= 0 && !isRemoved) this.#outside.delete(user);
  }

  shown(client: Client, text: string): void {
    const message = this.#messages.get(text);
    if (message === undefined) return;
    const { sender, to, number } = message;
    const shows = `${client.name} shows ${text}`;
    const outside = to === room ? this.#outside.get(client.user) : undefined;
    const isOutside = outside !== undefined && number >= outside.from;
    if (number >= (this.#ended.get(client) ?? Infinity))
      this.#world.fail('no reading after removal', `${shows}, which was sent after the program had ended its session`);
    if (isOutside && outside.isRemoved)
      return this.#world.fail('no reading after removal', `${shows} of the ${room}, from which it was removed`);
    // The sender's clients may show a copy.
    const isForeign = to === room ? isOutside : to !== client.user;
    const fault = `${shows}, which is for ${to === room ? `the members of the ${room}` : to}`;
    this.#world.judge('only addressees', isForeign && client.user !== sender.user && fault);
  }
}
