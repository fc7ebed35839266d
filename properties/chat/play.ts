/** Plays one history on a server, and tells the judges what is done and what the clients show. @module */
import type { ChatClient, ChatScreen, TestedChat } from './adapter.ts';
import { GoodbyeJudge } from './goodbye.ts';
import { room, users } from './history.ts';
import type { Act, Deed, History } from './history.ts';
import { MessageJudge } from './messages.ts';
import { PresenceJudge } from './presence.ts';
import { World } from './world.ts';
import type { Client } from './world.ts';

/** A client, and the adapter's object for it. */
interface Tab {
  readonly client: Client;
  readonly screen: ChatScreen;
  readonly driver: ChatClient;
}

/** Plays a history to its end, and stops the server. An error of the adapter is a fault of `no errors`. */
export async function play(server: TestedChat, history: History, timeoutMs: number): Promise<World> {
  const player = new Player(server, new World(timeoutMs));
  try {
    for (const act of history) await player.perform(act);
    await player.end();
    player.world.judge('no errors', undefined);
  } catch (error) {
    player.world.judge('no errors', String(error));
  }
  player.isOver = true;
  await server.stop?.();
  return player.world;
}

class Player {
  readonly world: World;
  /** What clients show while the server is being stopped is not judged. */
  isOver = false;
  readonly #server: TestedChat;
  readonly #messages: MessageJudge;
  readonly #presence: PresenceJudge;
  readonly #goodbye: GoodbyeJudge;
  /** The clients that can still act, by user and number of the tab. */
  readonly #tabs = new Map<string, Tab>();
  #hasStatuses = false;
  /** Told of each message that a client shows, while an act waits to cut a client at that moment. */
  #onMessage: ((reader: Client, text: string) => void) | undefined;

  constructor(server: TestedChat, world: World) {
    this.#server = server;
    this.world = world;
    this.#messages = new MessageJudge(world);
    this.#presence = new PresenceJudge(world);
    this.#goodbye = new GoodbyeJudge(world);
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
    for (const user of this.#messages.waitingFor) await this.#connect(user, `${user} last`);
    if (this.#messages.waitingFor.size > 0) await this.#wait(this.world.timeoutMs);
    this.#messages.ended();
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
      this.#presence.set(client);
      return this.#step(
        `${name} sets its status to ${deed.status}`,
        this.#request(() => driver.setStatus?.(deed.status)),
      );
    }
    const isMember = this.#messages.members.has(client);
    if (deed.do === 'join' && driver.join !== undefined && !isMember) {
      this.#messages.members.add(client);
      this.#goodbye.joined(client);
      return this.#step(
        `${name} joins the ${room}`,
        this.#request(() => driver.join?.(room)),
      );
    }
    if (deed.do === 'leave' && driver.leave !== undefined && isMember) {
      // A server may keep the members of a room by user, so that all clients of this user leave.
      for (const each of this.world.clients) if (each.user === client.user) this.#messages.left(each);
      return this.#step(
        `${name} leaves the ${room}`,
        this.#request(() => driver.leave?.(room)),
      );
    }
    if (deed.do === 'sendToRoom' && driver.sendToRoom !== undefined && isMember) {
      const text = this.#messages.sent(client, room);
      const send = this.#request(
        () => driver.sendToRoom?.(room, text),
        () => tab.screen.refused(text),
      );
      return this.#step(`${name} sends ${text} to the ${room}`, send, isOverlapped);
    }
  }

  async #send(sender: Tab, { to, cuts }: Deed & { do: 'send' }, isOverlapped: boolean): Promise<void> {
    const text = this.#messages.sent(sender.client, to);
    const label = `${sender.client.name} sends ${text} to ${to}`;
    const send = this.#request(
      () => sender.driver.send(to, text),
      () => sender.screen.refused(text),
    );
    if (cuts === undefined) return this.#step(label, send, isOverlapped);
    let cutting: Promise<unknown> | undefined;
    this.#onMessage = (reader, shown) => {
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
    this.#onMessage = undefined;
    await cutting;
    await this.#settle(0);
  }

  async #connect(user: string, key: string): Promise<Tab> {
    const earlier = new Set(this.world.clients.filter((each) => each.user === user).map(({ name }) => name));
    const name = `${user}/${earlier.size + 1}`;
    const client: Client = { name, user, state: 'connected', status: 'online', since: -Infinity };
    this.#begin(`${name} connects`);
    this.world.clients.push(client);
    this.#presence.connecting(client);
    const screen = this.#screenOf(client);
    const tab = { client, screen, driver: await this.#server.connect(user, screen) };
    this.#hasStatuses = tab.driver.setStatus !== undefined;
    this.#tabs.set(key, tab);
    await this.#settle(0);
    return tab;
  }

  #cut({ client, driver }: Tab): unknown {
    this.#disconnect(client, 'cut');
    return driver.cut();
  }

  #resume({ client, driver }: Tab): unknown {
    client.state = 'connected';
    this.#presence.connecting(client);
    return driver.resume();
  }

  #close({ client, driver }: Tab): Promise<void> {
    this.#disconnect(client, 'closing');
    this.#goodbye.closing(client);
    this.#messages.left(client);
    return this.#step(
      `${client.name} logs out`,
      this.#request(() => driver.close()),
    );
  }

  #disconnect(client: Client, state: Client['state']): void {
    client.state = state;
    client.since = this.world.now;
    this.#messages.disconnected(client);
  }

  async #restart(): Promise<void> {
    if (this.#server.restart === undefined) return;
    const tabs = [...this.#tabs.values()].filter(({ client }) => client.state === 'connected');
    await this.#step('the server restarts, and the connected clients resume', async () => {
      for (const tab of tabs) await this.#cut(tab);
      // The new server may begin each resumption window anew.
      for (const client of this.world.lingering) client.since = this.world.now;
      // A client that is still logging out has lost its socket, and can't be told anything.
      for (const client of this.world.clients) if (client.state === 'closing') this.#goodbye.left(client);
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
    const fail = (error: unknown): void => this.world.fail('no errors', !this.isOver && String(error));
    return () => void Promise.resolve(call()).catch(onRejected ?? fail);
  }

  #begin(label: string): void {
    this.world.steps.push({ at: this.world.now, label, shown: [] });
  }

  async #settle(ms: number): Promise<void> {
    await this.#server.advance(ms);
    this.world.now += ms;
    this.#messages.settled();
    this.#goodbye.settled();
    if (this.#hasStatuses) this.#presence.settled();
  }

  #screenOf(client: Client): ChatScreen {
    const show = (what: string, judge: () => void, isStatus = false): void => {
      if (this.isOver) return;
      this.world.steps.at(-1)?.shown.push({ to: client.name, what, isStatus });
      judge();
    };
    const presence: ChatScreen['presence'] = (user, status) => {
      if (user === client.user || status === this.#presence.statusAt(client, user)) return;
      const judge = (): void => this.#presence.shown(client, user, status, this.#hasStatuses);
      show(`${user} is ${status ?? 'offline'}`, judge, true);
    };
    const people: ChatScreen['people'] = (statuses) => users.forEach((user) => presence(user, statuses[user]));
    const left = (): void => {
      this.#messages.left(client);
      this.#goodbye.left(client);
    };
    return {
      message: (text) =>
        show(text, () => {
          this.#messages.shown(client, text);
          this.#onMessage?.(client, text);
        }),
      refused: (text) => show(`${text} was not delivered`, () => this.#messages.refused(client, text)),
      presence,
      people,
      left: (name) => show(`left the ${name}`, () => name === room && left()),
      reset: () => {
        // The first session of a client replaces none.
        if (client.since === -Infinity) return;
        show('a new session has begun', () => {
          // The server may keep the old session until its time is over.
          this.world.clients.push({ ...client, state: 'cut' });
          left();
        });
      },
      closed: () =>
        show('closed', () => {
          this.#goodbye.closed(client);
          if (client.state === 'connected') this.#disconnect(client, 'closed');
          if (client.state === 'closing') client.state = 'closed';
        }),
    };
  }
}
