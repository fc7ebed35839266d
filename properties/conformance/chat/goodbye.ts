/** Judges the end of each connection: only its user ends it, and the client is told first that it has left the room.
 *  The judge of src/judges/goodbye.ts does the same for presence stanzas. @module */
import { room } from './history.ts';
import type { Client, World } from './world.ts';

export class GoodbyeJudge {
  readonly #world: World;
  /** The clients that have joined the room, and have not been told that they left it. */
  readonly #owed = new Set<Client>();

  constructor(world: World) {
    this.#world = world;
  }

  joined(client: Client): void {
    this.#owed.add(client);
  }

  left(client: Client): void {
    this.#owed.delete(client);
  }

  /** A client logs out. */
  closing(client: Client): void {
    if (this.#owed.has(client)) this.#world.judge('goodbye before close', undefined);
  }

  /** The connection of a client has ended; `state` is still the earlier one. */
  closed(client: Client): void {
    if (client.state === 'closing') this.#demand(client, 'is closed before it is told');
    if (client.state !== 'connected') return;
    this.#world.fail('goodbye before close', `${client.name} is closed, although it has not logged out`);
  }

  /** Nothing is on its way. */
  settled(): void {
    const { lingering } = this.#world;
    for (const client of this.#owed) {
      if (client.state === 'closing' && !lingering.includes(client)) this.#demand(client, 'is never told');
    }
  }

  #demand(client: Client, what: string): void {
    const fault = `${client.name} ${what} that it has left the ${room}`;
    this.#world.fail('goodbye before close', this.#owed.has(client) && fault);
  }
}
