/** The acts of a history that come from the server's side: its restarts and crashes, and the calls of its program.
 *  Each is skipped if the adapter has no method for it. Not here: what users do (play.ts). @module */
import type { ChatOverlap } from './adapter.ts';
import { room } from './history.ts';
import type { Deed } from './history.ts';
import type { Host } from './host.ts';
import type { Stage } from './stage.ts';
import type { Client } from './world.ts';

/** The sender of the program's messages. */
const program: Client = { name: 'the program', user: '', state: 'connected', status: 'online', since: -Infinity };

export class ServerActs {
  readonly #stage: Stage;
  /** What the server has saved while it ran, and the clients that it may have had then. */
  #snapshot: { readonly saved: unknown; readonly clients: readonly Client[] } | undefined;
  /** A rolling deploy that is under way, with its old process. */
  #deploy: { readonly steps: ChatOverlap; readonly old: Host['latest'] } | undefined;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async restart(): Promise<void> {
    const { server, host, waiting } = this.#stage;
    if (this.#deploy !== undefined) return this.#retire(false);
    if (server.restart === undefined) return;
    await this.#replace('the server restarts', async () => {
      // The simulated clock stands still during a stop.
      host.heal();
      waiting.clear();
      await server.restart?.();
    });
  }

  async snapshot(): Promise<void> {
    const { server, world } = this.#stage;
    if (server.snapshot === undefined) return;
    this.#stage.begin('the server takes a snapshot');
    const clients = [...world.connected, ...world.lingering].map((client) => ({ ...client }));
    this.#snapshot = { saved: await server.snapshot(), clients };
  }

  async crash(hasSnapshot: boolean): Promise<void> {
    const { server, host, world, judges } = this.#stage;
    if (this.#deploy !== undefined) return this.#retire(true);
    if (server.crash === undefined) return;
    const snapshot = hasSnapshot ? this.#snapshot : undefined;
    await this.#replace(`the server crashes, starts from ${snapshot ? 'that' : 'no'} snapshot`, async () => {
      // A client that waits for a handler asks the next server again, and so goes on waiting.
      host.kill();
      judges.crashed(program);
      for (const client of snapshot?.clients ?? []) world.clients.push({ ...client, state: 'cut', since: world.now });
      await server.crash?.(snapshot?.saved);
    });
  }

  async overlap(): Promise<void> {
    const { server, host } = this.#stage;
    if (server.overlap === undefined || this.#deploy !== undefined) return;
    this.#stage.begin('a second process starts');
    this.#deploy = { old: host.latest, steps: await server.overlap() };
    await this.#stage.settle(0);
  }

  /** What the server confirms while its store is away must outlast its process. The program repeats any other kick. */
  async outage(user: string, { during, then }: Deed & { do: 'outage' }): Promise<void> {
    const stage = this.#stage;
    const { server, host, judges } = stage;
    if (!host.isUsed || server[then] === undefined || this.#deploy !== undefined) return;
    await stage.heal();
    host.mode = 'away';
    stage.begin('the store is away');
    const kick = { isMade: during === 'kick' && server.kick !== undefined, isConfirmed: false };
    if (kick.isMade) {
      const call = async (): Promise<void> => {
        await server.kick?.(user, room);
        kick.isConfirmed = true;
      };
      await stage.request(this.#expel(user), call, { mayFail: true, isOverlapped: true });
    } else await this.announce(room, true);
    await stage.pass(0);
    judges.answers.excuse(program);
    await (then === 'crash' ? this.crash(false) : this.#restartWithoutStore());
    if (kick.isConfirmed) judges.access.kicked(user);
    else if (kick.isMade) await this.kick(user);
  }

  /** The program writes to a user, or to the room. */
  async announce(to: string, isOverlapped: boolean): Promise<void> {
    const stage = this.#stage;
    const { server } = stage;
    if ((to === room ? server.sendToRoom : server.send) === undefined) return;
    const text = stage.judges.sent(program, to, stage.mayRefuse);
    const call = (): unknown => (to === room ? server.sendToRoom?.(room, text) : server.send?.(to, text));
    await stage.step(`the program sends ${text} to ${to}`, this.#send(text, call), isOverlapped);
  }

  /** Many messages at once, to members who all read. One who is cut may be given up at a limit. */
  async burst(size: number): Promise<void> {
    const stage = this.#stage;
    const { server, judges, world } = stage;
    if (server.sendToRoom === undefined) return;
    await stage.settle(0);
    const members = [...judges.messages.members];
    if (world.lingering.length > 0 || members.length === 0) return;
    await stage.step(`the program sends ${size} messages to the ${room}`, () => {
      for (let number = 0; number < size; number += 1) {
        const text = judges.sent(program, room, false);
        this.#send(text, () => server.sendToRoom?.(room, text))();
      }
    });
    const dropped = members.find((member) => member.state === 'connected' && !judges.messages.members.has(member));
    world.fail('no loss', dropped && `${dropped.name} reads all that it gets, and is put out of the ${room}`);
  }

  /** The program takes a user out of the room, which she may not join again until an act lets her. */
  async kick(user: string): Promise<void> {
    const { server, judges } = this.#stage;
    if (server.kick === undefined) return;
    await this.#stage.request(this.#expel(user), () => server.kick?.(user, room));
    judges.access.kicked(user);
  }

  /** The program ends all sessions of a user, who may not log in again until an act starts a client of hers. */
  async ban(user: string): Promise<void> {
    const { server, host, judges, tabs, world } = this.#stage;
    if (server.ban === undefined) return;
    host.banned.add(user);
    judges.leave(user);
    for (const [key, { client }] of tabs) if (client.user === user) tabs.delete(key);
    for (const client of world.clients.filter((each) => each.user === user)) {
      judges.answers.excuse(client);
      judges.goodbye.left(client);
      if (client.state === 'connected') judges.disconnect(client, 'cut');
    }
    await this.#stage.request(`the program ends the sessions of ${user}`, () => server.ban?.(user));
    judges.access.banned(user);
  }

  /** Prepares a kick, and returns its label. */
  #expel(user: string): string {
    this.#stage.host.kicked.add(user);
    this.#stage.judges.leave(user);
    return `the program takes ${user} out of the ${room}`;
  }

  /** Such a stop may forget what a crash does. */
  async #restartWithoutStore(): Promise<void> {
    const stage = this.#stage;
    await this.#replace('the server restarts', async () => {
      const outlast = async (): Promise<void> => {
        await stage.elapse(1 / 20, 'the store stays away');
        stage.host.heal();
        await stage.elapse(1 / 20, 'the store is back');
      };
      stage.judges.crashed(program);
      await Promise.all([stage.server.restart?.(), outlast()]);
    });
  }

  /** One client reaches the new process early, and another writes to it through the old one, which then ends. */
  async #retire(isDead: boolean): Promise<void> {
    const [stage, deploy] = [this.#stage, this.#deploy];
    this.#deploy = undefined;
    await stage.heal();
    await deploy?.steps.route();
    const [early, ...others] = stage.connectedTabs;
    const writer = others.find(({ client }) => client.user !== early?.client.user);
    if (early !== undefined && writer !== undefined) {
      stage.begin(`${early.client.name} reconnects, and reaches the second process`);
      await stage.cut(early);
      await stage.resume(early);
      await stage.pass(0);
      await stage.say(writer, early.client.user, true);
      await stage.pass(0);
    }
    await this.#replace(`the first process ${isDead ? 'dies' : 'stops'}`, async () => {
      if (isDead) stage.host.kill(deploy?.old);
      if (isDead) stage.judges.crashed(program);
      await deploy?.steps.retire(isDead);
      await stage.elapse(1 / 100, 'the second process takes over');
    });
  }

  #send(text: string, call: () => unknown): () => void {
    return this.#stage.send(this.#stage.judges.screenOf(program), text, call);
  }

  async #replace(what: string, replace: () => Promise<void>): Promise<void> {
    const stage = this.#stage;
    const { world, judges } = stage;
    const tabs = stage.connectedTabs;
    await stage.step(`${what}, and the connected clients resume`, async () => {
      for (const tab of tabs) await stage.cut(tab);
      const { lingering } = world;
      // A client that is still logging out has lost its socket, and can't be told anything.
      for (const client of world.clients) if (client.state === 'closing') judges.goodbye.left(client);
      await replace();
      // The new server may begin each resumption window anew.
      for (const client of lingering) client.since = world.now;
      for (const tab of tabs) await stage.resume(tab);
    });
  }
}
