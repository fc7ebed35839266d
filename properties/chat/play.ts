/** Plays one history on a server, and tells the judges what is done and what the clients show. @module */
import type { ChatClient, ChatClock, ChatScreen, TestedChat } from './adapter.ts';
import { room } from './history.ts';
import type { Act, Deed, History } from './history.ts';
import { Judges } from './judges.ts';
import { Network } from './network.ts';
import { World } from './world.ts';
import type { Client } from './world.ts';

/** A client, and the adapter's object for it. */
interface Tab {
  readonly client: Client;
  readonly screen: ChatScreen;
  readonly network: Network;
  readonly driver: ChatClient;
}

/** Plays a history to its end, and stops the server. An error of the adapter is a fault of `no errors`. */
export async function play(server: TestedChat, clock: ChatClock, history: History, timeoutMs: number): Promise<World> {
  const player = new Player(server, clock, new World(timeoutMs));
  try {
    for (const act of history) await player.perform(act);
    await player.end();
    player.world.judge('no errors', undefined);
  } catch (error) {
    player.world.judge('no errors', String(error));
  }
  player.judges.isOver = true;
  await server.stop?.();
  return player.world;
}

class Player {
  readonly world: World;
  readonly #server: TestedChat;
  readonly #clock: ChatClock;
  readonly judges: Judges;
  /** The clients that can still act, by user and number of the tab. */
  readonly #tabs = new Map<string, Tab>();

  constructor(server: TestedChat, clock: ChatClock, world: World) {
    this.#clock = clock;
    this.#server = server;
    this.world = world;
    this.judges = new Judges(world);
  }

  async perform(act: Act): Promise<void> {
    const { user, deed } = act;
    if (deed.do === 'wait') return this.#wait(Math.ceil(deed.share * this.world.timeoutMs));
    if (deed.do === 'restart') return this.#restart();
    if (deed.do === 'send' && deed.to === user) return;
    const key = `${user} ${act.tab}`;
    const known = this.#tabs.get(key);
    const isAlive = known?.client.state === 'connected' || known?.client.state === 'cut';
    if (!isAlive && (deed.do === 'resume' || deed.do === 'leave')) return;
    const tab = isAlive ? known : await this.#connect(user, key);
    if (deed.do !== 'reload') return this.#act(tab, act);
    if (tab.client.state === 'connected') await this.#step(`${tab.client.name} is cut`, () => this.#cut(tab), true);
    await this.#connect(user, key);
  }

  /** Gives the server every chance to deliver what it still has, and then logs everybody out. */
  async end(): Promise<void> {
    await this.#settle(0);
    if (this.world.lingering.length > 0) await this.#wait(this.world.timeoutMs);
    for (const user of this.judges.messages.waitingFor) await this.#connect(user, `${user} last`);
    if (this.judges.messages.waitingFor.size > 0) await this.#wait(this.world.timeoutMs);
    this.judges.messages.ended();
    for (const tab of this.#tabs.values()) if (tab.client.state === 'connected') await this.#close(tab);
    if (this.world.clients.some(({ state }) => state === 'closing')) await this.#wait(this.world.timeoutMs);
  }

  async #act(tab: Tab, { deed, isOverlapped }: Act): Promise<void> {
    const { client, driver } = tab;
    const { name, state } = client;
    if (deed.do === 'send') return this.#send(tab, deed, isOverlapped);
    if (deed.do === 'resume' && state === 'cut') return this.#step(`${name} resumes`, () => this.#resume(tab));
    if (state !== 'connected') return;
    if (deed.do === 'cut') return this.#step(`${name} is cut`, () => this.#cut(tab), isOverlapped);
    if (deed.do === 'close') return this.#close(tab);
    if (deed.do === 'setStatus' && driver.setStatus !== undefined) {
      client.status = deed.status;
      this.judges.presence.set(client);
      return this.#step(
        `${name} sets its status to ${deed.status}`,
        this.#request(() => driver.setStatus?.(deed.status)),
      );
    }
    const isMember = this.judges.messages.members.has(client);
    if (deed.do === 'join' && driver.join !== undefined && !isMember) {
      this.judges.messages.members.add(client);
      this.judges.goodbye.joined(client);
      return this.#step(
        `${name} joins the ${room}`,
        this.#request(() => driver.join?.(room)),
      );
    }
    if (deed.do === 'leave' && driver.leave !== undefined && isMember) {
      // A server may keep the members of a room by user, so that all clients of this user leave.
      for (const each of this.world.clients) if (each.user === client.user) this.judges.messages.left(each);
      return this.#step(
        `${name} leaves the ${room}`,
        this.#request(() => driver.leave?.(room)),
      );
    }
    if (deed.do === 'sendToRoom' && driver.sendToRoom !== undefined && isMember) {
      const text = this.judges.messages.sent(client, room);
      const send = this.#request(
        () => driver.sendToRoom?.(room, text),
        () => tab.screen.refused(text),
      );
      return this.#step(`${name} sends ${text} to the ${room}`, send, isOverlapped);
    }
  }

  async #send(sender: Tab, { to, cuts }: Deed & { do: 'send' }, isOverlapped: boolean): Promise<void> {
    const text = this.judges.messages.sent(sender.client, to);
    const label = `${sender.client.name} sends ${text} to ${to}`;
    const send = this.#request(
      () => sender.driver.send(to, text),
      () => sender.screen.refused(text),
    );
    if (cuts === undefined) return this.#step(label, send, isOverlapped);
    let cutting: Promise<unknown> | undefined;
    this.judges.onMessage = (reader, shown) => {
      if (shown !== text || reader.user !== to || cutting !== undefined) return;
      const tab = cuts === 'sender' ? sender : [...this.#tabs.values()].find(({ client }) => client === reader);
      // Not at once, so that the adapter is never called from inside its own call.
      cutting = Promise.resolve().then(() => {
        if (tab?.client.state !== 'connected') return;
        this.#begin(`${tab.client.name} is cut at that moment`);
        return this.#cut(tab);
      });
      // An error is thrown below, when the server has settled.
      cutting.catch(() => {});
    };
    this.#begin(label);
    send();
    await this.#server.advance(0);
    this.judges.onMessage = undefined;
    await cutting;
    await this.#settle(0);
  }

  async #connect(user: string, key: string): Promise<Tab> {
    const earlier = new Set(this.world.clients.filter((each) => each.user === user).map(({ name }) => name));
    const name = `${user}/${earlier.size + 1}`;
    const client: Client = { name, user, state: 'connected', status: 'online', since: -Infinity };
    this.#begin(`${name} connects`);
    this.world.clients.push(client);
    this.judges.presence.connecting(client);
    const screen = this.judges.screenOf(client);
    const network = new Network(this.#clock);
    const tab = { client, screen, network, driver: await this.#server.connect(user, screen, network.carry) };
    this.judges.hasStatuses = tab.driver.setStatus !== undefined;
    this.#tabs.set(key, tab);
    await this.#settle(0);
    return tab;
  }

  #cut({ client, network, driver }: Tab): unknown {
    if (driver.cut === undefined && !network.isUsed) throw new TypeError('the adapter must define cut, or use carry');
    this.judges.disconnect(client, 'cut');
    network.cut();
    return driver.cut?.();
  }

  #resume({ client, network, driver }: Tab): unknown {
    network.restore();
    client.state = 'connected';
    this.judges.presence.connecting(client);
    return driver.resume();
  }

  #close({ client, driver }: Tab): Promise<void> {
    this.judges.disconnect(client, 'closing');
    this.judges.goodbye.closing(client);
    this.judges.messages.left(client);
    return this.#step(
      `${client.name} logs out`,
      this.#request(() => driver.close()),
    );
  }

  async #restart(): Promise<void> {
    if (this.#server.restart === undefined) return;
    const tabs = [...this.#tabs.values()].filter(({ client }) => client.state === 'connected');
    await this.#step('the server restarts, and the connected clients resume', async () => {
      for (const tab of tabs) await this.#cut(tab);
      // The new server may begin each resumption window anew.
      for (const client of this.world.lingering) client.since = this.world.now;
      // A client that is still logging out has lost its socket, and can't be told anything.
      for (const client of this.world.clients) if (client.state === 'closing') this.judges.goodbye.left(client);
      await this.#server.restart?.();
      for (const tab of tabs) await this.#resume(tab);
    });
  }

  async #wait(ms: number): Promise<void> {
    // What is on its way arrives first, so that it is judged by who was connected before the time passed.
    await this.#settle(0);
    this.#begin(`${ms / 1000} s pass`);
    await this.#settle(ms);
  }

  async #step(label: string, action: () => unknown, isOverlapped = false): Promise<void> {
    this.#begin(isOverlapped ? `${label}, and at once` : label);
    await action();
    if (!isOverlapped) await this.#settle(0);
  }

  /** A request is not awaited, because its answer may need time to pass, or a network that is cut. */
  #request(call: () => unknown, onRejected?: () => void): () => void {
    const fail = (error: unknown): void => this.world.fail('no errors', !this.judges.isOver && String(error));
    return () => void Promise.resolve(call()).catch(onRejected ?? fail);
  }

  #begin(label: string): void {
    this.world.steps.push({ at: this.world.now, label, shown: [] });
  }

  async #settle(ms: number): Promise<void> {
    await this.#server.advance(ms);
    this.world.now += ms;
    this.judges.settled();
  }
}
