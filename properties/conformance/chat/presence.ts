/** Judges the statuses that clients show: none is stale, and a hidden user stays hidden. A server may keep a status for
 *  each client or one for each user, and may choose among the clients of a user as it likes. @module */
import type { ChatStatus } from './adapter.ts';
import { users } from './history.ts';
import type { Client, World } from './world.ts';

/** What a client shows, and what it may still be told. */
interface View {
  readonly statuses: Map<string, string | undefined>;
  /** The users who could be shown at some time since the client was last up to date. */
  visible: Set<string>;
}

export class PresenceJudge {
  readonly #world: World;
  readonly #views = new Map<Client, View>();
  /** By user: the status that was set last, and those with which clients have connected since. */
  readonly #chosen = new Map<string, Set<ChatStatus>>();

  constructor(world: World) {
    this.#world = world;
  }

  /** A client connects or resumes, and so may tell the server its status. */
  connecting(client: Client): void {
    if (!this.#views.has(client)) this.#views.set(client, { statuses: new Map(), visible: this.#visible() });
    this.#choose(client, this.#chosen.get(client.user) ?? []);
  }

  /** The user of a client has set its status. */
  set(client: Client): void {
    this.#choose(client, []);
  }

  /** The status that a client shows for a user. */
  statusAt(client: Client, user: string): string | undefined {
    return this.#views.get(client)?.statuses.get(user);
  }

  /** A client shows a status.
   *  @param isJudged whether the server has statuses */
  shown(client: Client, user: string, status: string | undefined, isJudged: boolean): void {
    const view = this.#views.get(client);
    view?.statuses.set(user, status);
    if (!isJudged || status === undefined || view?.visible.has(user) !== false) return;
    if (this.#clientsOf(user).length === 0) return;
    this.#world.fail('hidden stays hidden', `${client.name} shows ${user} as ${status}, although ${user} is hidden`);
  }

  /** Nothing is on its way. */
  settled(): void {
    for (const client of this.#world.connected) {
      const view = this.#views.get(client);
      if (view === undefined) continue;
      view.visible = this.#visible();
      for (const user of users.filter((each) => each !== client.user)) {
        const allowed = this.#allowed(user);
        const status = view.statuses.get(user) ?? 'offline';
        const fault = `${client.name} shows ${user} as ${status}, and not as ${[...allowed].join(' or ')}`;
        this.#world.judge('no stale presence', !allowed.has(status) && fault);
        if (!view.visible.has(user) && this.#clientsOf(user).length > 0)
          this.#world.judge('hidden stays hidden', false);
      }
    }
  }

  #choose({ user, status }: Client, earlier: Iterable<ChatStatus>): void {
    this.#chosen.set(user, new Set([...earlier, status]));
    const visible = this.#visible();
    for (const view of this.#views.values()) view.visible = new Set([...view.visible, ...visible]);
  }

  #clientsOf(user: string): Client[] {
    return [...this.#world.connected, ...this.#world.lingering].filter((client) => client.user === user);
  }

  /** The statuses that others may show for a user. */
  #allowed(user: string): Set<string> {
    const clients = this.#clientsOf(user);
    const statuses = clients.map(({ status }) => status);
    if (clients.length > 0) statuses.push(...(this.#chosen.get(user) ?? []));
    if (!clients.some(({ state }) => state === 'connected')) statuses.push('hidden');
    return new Set(statuses.map((status) => (status === 'hidden' ? 'offline' : status)));
  }

  #visible(): Set<string> {
    return new Set(users.filter((user) => [...this.#allowed(user)].some((status) => status !== 'offline')));
  }
}
