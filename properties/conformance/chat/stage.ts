/** The server, the clients and the time of one history, and the steps that all acts are made of. Not here: the acts
 *  (play.ts, server-acts.ts). @module */
import type { ChatClient, ChatClock, ChatScreen, TestedChat } from './adapter.ts';
import { room } from './history.ts';
import { SLOW_MS } from './host.ts';
import type { Host } from './host.ts';
import { Judges } from './judges.ts';
import { Network } from './network.ts';
import { World } from './world.ts';
import type { Client } from './world.ts';

/** A client, and the adapter's object for it. */
export interface Tab {
  readonly client: Client;
  readonly screen: ChatScreen;
  readonly network: Network;
  readonly driver: ChatClient;
}

/** More slow calls in a row are taken for an endless loop. */
const MOST_SLOW_CALLS = 10_000;
/** An `async` function that waits for nothing resolves within so many microtasks. */
const IMMEDIATE_TURNS = 8;

export class Stage {
  readonly world: World;
  readonly server: TestedChat;
  readonly host: Host;
  readonly judges: Judges;
  /** The clients that can still act, by user and number of the tab. */
  readonly tabs = new Map<string, Tab>();
  /** The clients whose next requests may wait for a handler of the server. */
  readonly waiting = new Set<Client>();
  readonly #clock: ChatClock;

  constructor(server: TestedChat, clock: ChatClock, host: Host, timeoutMs: number) {
    this.server = server;
    this.host = host;
    this.#clock = clock;
    this.world = new World(timeoutMs);
    this.judges = new Judges(this.world);
  }

  get connectedTabs(): Tab[] {
    return [...this.tabs.values()].filter(({ client }) => client.state === 'connected');
  }

  /** Whether the store or a callback gives the server a reason to refuse a message now. */
  get mayRefuse(): boolean {
    return this.host.mode === 'failing' || (this.host.mode === 'away' && this.server.waitsForStore !== true);
  }

  /** Starts a client, and doesn't wait for its login.
   *  @param earlier the client that it continues, with what that has saved */
  async open(user: string, key: string, earlier?: { readonly client: Client; readonly saved: unknown }): Promise<Tab> {
    const names = new Set(this.world.clients.filter((each) => each.user === user).map(({ name }) => name));
    const name = `${user}/${names.size + 1}`;
    const client: Client = { name, user, state: 'connected', status: 'online', since: -Infinity };
    this.begin(
      earlier === undefined ? `${name} connects` : `${name} starts from what ${earlier.client.name} has saved`,
    );
    this.host.banned.delete(user);
    this.world.clients.push(client);
    this.judges.presence.connecting(client);
    if (earlier !== undefined) this.judges.messages.continued(earlier.client, client);
    const screen = this.judges.screenOf(client);
    const network = new Network(this.#clock);
    const driver = await this.server.connect(user, screen, network.carry, earlier?.saved);
    this.judges.hasStatuses = driver.setStatus !== undefined;
    const tab = { client, screen, network, driver };
    this.tabs.set(key, tab);
    return tab;
  }

  async connect(...given: Parameters<Stage['open']>): Promise<Tab> {
    const tab = await this.open(...given);
    await this.settle(0);
    return tab;
  }

  cut({ client, network, driver }: Tab): unknown {
    if (driver.cut === undefined && !network.isUsed) throw new TypeError('the adapter must define cut, or use carry');
    this.judges.disconnect(client, 'cut');
    if (this.server.resendsToRooms !== true) this.judges.answers.excuseRoom(client);
    network.cut();
    return driver.cut?.();
  }

  resume({ client, network, driver }: Tab): unknown {
    network.restore();
    client.state = 'connected';
    this.judges.presence.connecting(client);
    return driver.resume();
  }

  /** Lets the store, the callbacks and the handlers finish. */
  async heal(): Promise<void> {
    this.host.heal();
    this.waiting.clear();
    await this.settle(0);
  }

  async wait(ms: number): Promise<void> {
    // What is on its way arrives first, so that it is judged by who was connected before the time passed.
    await this.settle(0);
    this.begin(`${ms / 1000} s pass`);
    await this.settle(ms);
  }

  async step(label: string, action: () => unknown, isOverlapped = false): Promise<void> {
    this.begin(isOverlapped ? `${label}, and at once` : label);
    await action();
    if (!isOverlapped) await this.settle(0);
    else if (this.host.mode === 'slow') await this.pass(SLOW_MS / 2);
  }

  /** A step with a request. That is not awaited, because its answer may need time to pass, or a network that is cut.
   *  @param options `mayFail`: whether a rejection is right */
  request(label: string, call: () => unknown, { mayFail = false, isOverlapped = false } = {}): Promise<void> {
    const fail = (error: unknown): void =>
      this.world.fail('no errors', !this.judges.isOver && !mayFail && String(error));
    return this.step(label, () => void Promise.resolve(call()).catch(fail), isOverlapped);
  }

  /** Sends without waiting. A promise that resolves at once can't have waited for the server, and confirms nothing. */
  send(screen: Pick<ChatScreen, 'refused'>, text: string, call: () => unknown): () => void {
    return () => {
      const answer = Promise.resolve(call());
      let turns = Promise.resolve(false);
      for (let turn = 0; turn < IMMEDIATE_TURNS; turn += 1) turns = turns.then(() => false);
      const confirm = async (): Promise<void> => {
        const isImmediate = await Promise.race([answer.then(() => true), turns]);
        await answer;
        if (!isImmediate && !this.judges.isOver) this.judges.messages.confirmed(text);
      };
      confirm().catch(() => screen.refused(text));
    };
  }

  begin(label: string): void {
    this.world.steps.push({ at: this.world.now, label, shown: [] });
  }

  /** Lets a share of `timeoutMs` pass as a step of the story, and judges nothing. */
  async elapse(share: number, label: string): Promise<void> {
    const ms = Math.ceil(share * this.world.timeoutMs);
    this.begin(`${label}, and ${ms / 1000} s pass`);
    await this.pass(ms);
  }

  /** A client sends a message to a user, or to the room. */
  say({ client, driver, screen }: Tab, to: string, isOverlapped: boolean): Promise<void> {
    const text = this.judges.sent(client, to, this.mayRefuse);
    const send = this.send(screen, text, () => (to === room ? driver.sendToRoom?.(room, text) : driver.send(to, text)));
    return this.step(`${client.name} sends ${text} to ${to === room ? 'the ' : ''}${to}`, send, isOverlapped);
  }

  /** Lets time pass, and judges nothing. */
  async pass(ms: number): Promise<void> {
    await this.server.advance(ms);
    this.world.now += ms;
  }

  async settle(ms: number): Promise<void> {
    await this.pass(ms);
    for (let calls = 0; this.host.isBusy; calls += 1) {
      if (calls === MOST_SLOW_CALLS) throw new Error(`the server has made ${calls} slow calls in a row`);
      await this.pass(SLOW_MS);
    }
    this.host.mode = 'normal';
    this.judges.settled();
    this.judges.answers.handled(this.host.handlerRuns);
  }
}
