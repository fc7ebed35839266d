/** Plays one history on a server, and tells the judges what is done. Not here: the steps that acts are made of
 *  (stage.ts), the acts of the server's side (server-acts.ts). @module */
import { room } from './history.ts';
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
    if (deed.do === 'restart' || deed.do === 'snapshot') return this.#server[deed.do]();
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
    if (deed.do === 'send') return this.#troubled(act, (each) => this.#send(tab, deed.to, each));
    if (deed.do === 'resume' && state === 'cut') return stage.step(`${name} resumes`, () => stage.resume(tab));
    const canSend = state === 'connected' || stage.server.resendsToRooms === true;
    if (deed.do === 'sendToRoom' && driver.sendToRoom !== undefined && isMember && canSend)
      return this.#troubled(act, (each) => this.#send(tab, room, each));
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
    if (deed.do === 'sendToServer' && driver.sendToServer !== undefined) {
      await stage.settle(0);
      stage.waiting.add(client);
      const label = `${name} asks the server for something that takes long`;
      return stage.request(label, () => driver.sendToServer?.('work'), { mayFail: true });
    }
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

  #send({ client, driver, screen }: Tab, to: string, isOverlapped: boolean): Promise<void> {
    const stage = this.#stage;
    const text = stage.judges.sent(client, to, stage.host.mode === 'failing');
    const send = stage.send(screen, text, () =>
      to === room ? driver.sendToRoom?.(room, text) : driver.send(to, text),
    );
    return stage.step(`${client.name} sends ${text} to ${to === room ? 'the ' : ''}${to}`, send, isOverlapped);
  }

  /** Sends while the store and the callbacks are slow, or fail, if the act says so. */
  async #troubled({ trouble, isOverlapped }: Act, send: (isOverlapped: boolean) => Promise<void>): Promise<void> {
    const stage = this.#stage;
    if (trouble === undefined || !stage.host.isUsed) return send(isOverlapped);
    if (trouble === 'failing') await stage.settle(0);
    stage.host.mode = trouble;
    stage.begin(`the store and the callbacks ${trouble === 'slow' ? 'are slow' : 'fail now and then'}`);
    await send(isOverlapped || trouble === 'failing');
    if (trouble === 'slow') return;
    await stage.pass(0);
    stage.host.mode = 'normal';
    const ms = Math.ceil(stage.world.timeoutMs / 10);
    stage.begin(`they work again, and ${ms / 1000} s pass`);
    await stage.pass(ms);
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
    await this.#send(sender, to, true);
    if (cuts === 'downlink') await this.#send(sender, to, true);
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
      else
        for (let left = 3; left > 0; left -= 1) await this.#send(tab, act.user === 'nurse' ? 'romeo' : 'nurse', true);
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

const keyOf = ({ user, tab }: Act): string => `${user} ${tab}`;
