/** Plays one history on a server, and tells the judges what is done. Not here: the steps that acts are made of
 *  (stage.ts), the acts of the server's side (server-acts.ts). @module */
import { room, secondRoom } from './history.ts';
import type { Act, Deed, History } from './history.ts';
import { SLOW_MS } from './host.ts';
import { ServerActs } from './server-acts.ts';
import type { Stage, Tab } from './stage.ts';
import type { World } from './world.ts';

/** Plays a history to its end, and stops the server. An error of the adapter is a fault of `no errors`.
 *  @param burst how many messages a burst has */
export async function play(stage: Stage, history: History, burst: number): Promise<World> {
  const player = new Player(stage, burst);
  try {
    for (const act of history) await player.perform(act);
    await player.end();
    stage.world.judge('no errors', undefined);
  } catch (error) {
    stage.world.judge('no errors', String(error));
  }
  stage.judges.isOver = true;
  stage.host.heal();
  await stage.server.stop?.();
  return stage.world;
}

const troubles = {
  slow: 'the store and the callbacks are slow',
  failing: 'the store and the callbacks fail now and then',
  away: 'the store is away',
};

class Player {
  readonly #stage: Stage;
  readonly #server: ServerActs;
  readonly #burst: number;

  constructor(stage: Stage, burst: number) {
    this.#stage = stage;
    this.#server = new ServerActs(stage);
    this.#burst = burst;
  }

  async perform(act: Act): Promise<void> {
    const stage = this.#stage;
    const { user, deed } = act;
    if (deed.do === 'wait') return stage.wait(Math.ceil(deed.share * stage.world.timeoutMs));
    if (deed.do === 'restart' || deed.do === 'snapshot' || deed.do === 'overlap') return this.#server[deed.do]();
    if (deed.do === 'outage') return this.#server.outage(user, deed);
    if (deed.do === 'crash') return this.#server.crash(deed.hasSnapshot);
    if (deed.do === 'burst') return this.#server.burst(this.#burst);
    if (deed.do === 'announce') return this.#troubled(act, (each) => this.#server.announce(deed.to, each));
    if (deed.do === 'kick' || deed.do === 'ban') return this.#remove(act, deed);
    if (deed.do === 'send' && deed.to === user) return;
    const known = this.#aliveTab(act);
    if (known === undefined && (deed.do === 'resume' || deed.do === 'leave')) return;
    const tab = known ?? (await stage.connect(user, keyOf(act)));
    if (stage.waiting.has(tab.client)) await stage.heal();
    if (deed.do === 'restore') return this.#restore(tab, act, deed.isCopied);
    if (deed.do !== 'reload') return this.#act(tab, act);
    if (tab.client.state === 'connected') await stage.step(`${tab.client.name} is cut`, () => stage.cut(tab), true);
    await stage.connect(user, keyOf(act));
  }

  /** Gives the server every chance to deliver what it still has, and then logs everybody out. */
  async end(): Promise<void> {
    const stage = this.#stage;
    const { world, judges } = stage;
    await stage.settle(0);
    if (stage.waiting.size > 0) await stage.heal();
    if (world.lingering.length > 0) await stage.wait(world.timeoutMs);
    for (const user of judges.messages.waitingFor) await stage.connect(user, `${user} last`);
    if (judges.messages.waitingFor.size > 0) await stage.wait(world.timeoutMs);
    judges.messages.ended();
    for (const tab of stage.tabs.values()) if (tab.client.state === 'connected') await this.#close(tab);
    if (world.clients.some(({ state }) => state === 'closing')) await stage.wait(world.timeoutMs);
  }

  #aliveTab(act: Act): Tab | undefined {
    const tab = this.#stage.tabs.get(keyOf(act));
    return tab?.client.state === 'connected' || tab?.client.state === 'cut' ? tab : undefined;
  }

  async #act(tab: Tab, act: Act): Promise<void> {
    const stage = this.#stage;
    const { judges } = stage;
    const { deed, isOverlapped } = act;
    const { client, driver } = tab;
    const { name, state } = client;
    const isMember = judges.messages.members.has(client);
    if (deed.do === 'send' && deed.cuts !== undefined) return this.#sendAndCut(tab, deed.to, deed.cuts);
    if (deed.do === 'send') return this.#troubled(act, (each) => stage.say(tab, deed.to, each));
    if (deed.do === 'resume' && state === 'cut') return stage.step(`${name} resumes`, () => stage.resume(tab));
    const canSend = state === 'connected' || stage.server.resendsToRooms === true;
    if (deed.do === 'sendToRoom' && driver.sendToRoom !== undefined && isMember && canSend)
      return this.#troubled(act, (each) => stage.say(tab, room, each));
    if (state !== 'connected') return;
    if (deed.do === 'cut') return stage.step(`${name} is cut`, () => stage.cut(tab), isOverlapped);
    if (deed.do === 'close') return this.#close(tab);
    if (deed.do === 'join') return this.#join(tab, false);
    if (deed.do === 'setStatus' && driver.setStatus !== undefined) {
      client.status = deed.status;
      judges.presence.set(client);
      return stage.request(`${name} sets its status to ${deed.status}`, () => driver.setStatus?.(deed.status));
    }
    if (deed.do === 'leave' && driver.leave !== undefined && isMember) {
      // A server may keep the members of a room by user, so that all clients of this user leave.
      judges.leave(client.user);
      await stage.request(`${name} leaves the ${room}`, () => driver.leave?.(room));
      judges.access.left(client);
    }
    if (deed.do === 'sendToServer' && driver.sendToServer !== undefined) return this.#ask(tab, deed.isCut === true);
    if (deed.do === 'visit') return this.#visit(tab, { ...act, user: deed.guest });
    if (deed.do === 'backlog') return this.#backlog(tab, deed.to, Math.ceil(deed.share * this.#burst));
  }

  async #join({ client, driver }: Tab, isOverlapped: boolean): Promise<void> {
    const { judges, host } = this.#stage;
    if (driver.join === undefined || judges.messages.members.has(client)) return;
    host.kicked.delete(client.user);
    judges.messages.members.add(client);
    judges.access.joined(client);
    // A join that the program overtakes may be refused, and then has no goodbye.
    if (!isOverlapped) judges.goodbye.joined(client);
    const options = { mayFail: isOverlapped, isOverlapped };
    await this.#stage.request(`${client.name} joins the ${room}`, () => driver.join?.(room), options);
  }

  async #ask(tab: Tab, isCut: boolean): Promise<void> {
    const stage = this.#stage;
    const { client, driver } = tab;
    await stage.settle(0);
    stage.waiting.add(client);
    stage.judges.answers.asked();
    const label = `${client.name} asks the server for something that takes long`;
    await stage.request(label, () => driver.sendToServer?.('work'), { mayFail: true });
    if (!isCut) return;
    await stage.step(`${client.name} is cut, and the handler ends`, () => stage.cut(tab));
    await stage.heal();
    await stage.step(`${client.name} resumes`, () => stage.resume(tab));
  }

  async #visit(host: Tab, invitation: Act): Promise<void> {
    const stage = this.#stage;
    const { judges } = stage;
    const { driver } = host;
    if (driver.join === undefined || driver.leave === undefined || driver.sendToRoom === undefined) return;
    await stage.heal();
    const guest = this.#aliveTab(invitation) ?? (await stage.connect(invitation.user, keyOf(invitation)));
    if (guest.client.state !== 'connected') return;
    const both = async (verb: 'join' | 'leave'): Promise<void> => {
      for (const { client, driver } of [host, guest])
        await stage.request(`${client.name} ${verb}s the ${secondRoom}`, () => driver[verb]?.(secondRoom));
    };
    const text = judges.secondRoom.visited([host.client, guest.client]);
    await both('join');
    const label = `${host.client.name} sends ${text} to the ${secondRoom}`;
    await stage.request(label, () => driver.sendToRoom?.(secondRoom, text));
    judges.secondRoom.due(guest.client, text);
    const member = stage.connectedTabs.find(({ client }) => judges.messages.members.has(client));
    if (member !== undefined) await stage.say(member, room, false);
    await both('leave');
  }

  async #backlog({ client, driver, screen }: Tab, to: string, size: number): Promise<void> {
    const stage = this.#stage;
    await stage.settle(0);
    for (const tab of stage.connectedTabs) if (tab.client.user === to) await this.#close(tab);
    await stage.step(`${client.name} sends ${size} messages to ${to}`, () => {
      for (let number = 0; number < size; number += 1) {
        const text = stage.judges.sent(client, to, false);
        stage.send(screen, text, () => driver.send(to, text))();
      }
    });
    for (const back of ['connect', 'resume'] as const)
      await this.perform({ user: to, tab: 0, deed: { do: back }, isOverlapped: false });
  }

  /** Sends while the store and the callbacks are slow, or fail, if the act says so. */
  async #troubled({ trouble, isOverlapped }: Act, send: (isOverlapped: boolean) => Promise<void>): Promise<void> {
    const stage = this.#stage;
    if (trouble === undefined || !stage.host.isUsed) return send(isOverlapped);
    if (trouble !== 'slow') await stage.settle(0);
    stage.host.mode = trouble;
    stage.begin(troubles[trouble]);
    await send(isOverlapped || trouble !== 'slow');
    if (trouble === 'slow') return;
    await (trouble === 'away' ? stage.elapse(1 / 40, 'the store stays away') : stage.pass(0));
    stage.host.mode = 'normal';
    await stage.elapse(1 / 10, 'all works again');
    await stage.settle(0);
  }

  async #sendAndCut(sender: Tab, to: string, cuts: NonNullable<(Deed & { do: 'send' })['cuts']>): Promise<void> {
    const stage = this.#stage;
    if (stage.host.mode !== 'normal') await stage.settle(0);
    let cutting: Promise<unknown> | undefined;
    let victim: Tab | undefined;
    const cut = (): unknown => {
      if (victim?.client.state !== 'connected') return;
      stage.begin(`${victim.client.name} is cut ${cuts === 'downlink' ? 'after its answer' : 'at that moment'}`);
      return stage.cut(victim);
    };
    const first = stage.judges.messages.nextText;
    stage.judges.onMessage = (reader, shown) => {
      if (shown !== first || reader.user !== to || victim !== undefined) return;
      victim = cuts === 'sender' ? sender : [...stage.tabs.values()].find(({ client }) => client === reader);
      if (cuts === 'downlink') return victim?.network.cutBehind();
      // Not at once, so that the adapter is never called from inside its own call. An error is thrown below.
      (cutting = Promise.resolve().then(cut)).catch(() => {});
    };
    await stage.say(sender, to, true);
    if (cuts === 'downlink') await stage.say(sender, to, true);
    await stage.pass(0);
    stage.judges.onMessage = undefined;
    await (cuts === 'downlink' ? cut() : cutting);
    await stage.settle(0);
  }

  /** The page is left. What it has saved goes to the next page of its tab, and perhaps to a copy of the tab. */
  async #restore(tab: Tab, act: Act, isCopied: boolean): Promise<void> {
    const stage = this.#stage;
    const { client, driver } = tab;
    if (driver.save === undefined) return;
    stage.begin(`${client.name} saves its state and stops`);
    stage.judges.answers.excuse(client);
    const earlier = { client, saved: await driver.save() };
    if (client.state === 'connected') await stage.cut(tab);
    await stage.connect(client.user, keyOf(act), earlier);
    if (!isCopied) return;
    const other = { ...act, tab: 1 - act.tab };
    const replaced = this.#aliveTab(other);
    if (replaced?.client.state === 'connected') await this.#close(replaced);
    await stage.connect(client.user, keyOf(other), earlier);
  }

  /** The program removes a user, perhaps while the server is busy with something that she has asked for. */
  async #remove(act: Act, deed: Deed & { do: 'kick' | 'ban' }): Promise<void> {
    const stage = this.#stage;
    if (stage.server[deed.do] === undefined) return;
    await stage.heal();
    if (deed.during !== undefined) {
      const known = this.#aliveTab(act);
      const tab = deed.during === 'connect' ? undefined : (known ?? (await stage.connect(act.user, keyOf(act))));
      stage.host.mode = 'slow';
      if (deed.during === 'connect' && known === undefined) await stage.open(act.user, keyOf(act));
      if (tab === undefined) await stage.pass(SLOW_MS / 2);
      else if (deed.during === 'join' && tab.client.state === 'connected') await this.#join(tab, true);
      else for (let left = 3; left > 0; left -= 1) await stage.say(tab, act.user === 'nurse' ? 'romeo' : 'nurse', true);
    }
    await this.#server[deed.do](act.user);
  }

  async #close({ client, driver }: Tab): Promise<void> {
    const stage = this.#stage;
    if (stage.waiting.has(client)) await stage.heal();
    stage.judges.disconnect(client, 'closing');
    stage.judges.goodbye.closing(client);
    stage.judges.messages.left(client);
    stage.judges.answers.excuse(client);
    return stage.request(`${client.name} logs out`, () => driver.close());
  }
}

const keyOf = ({ user, tab }: Pick<Act, 'user' | 'tab'>): string => `${user} ${tab}`;
