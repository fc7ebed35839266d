/** What a server still owes after its end, as somebody on another server sees it. Spec: RFC 6121 §4.5.2, §4.6.3,
 *  XEP-0045 §7.14, docs/explanation/failure-model.md. Not here: the ways to end (restarts.ts). @module */
import type { Element } from 'ltx';
import { defaultDelays } from '../../../src/core/config/config.ts';
import type { Device } from '../../simulator/client/device.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import { deviceOf, nickOf } from '../../simulator/perform/cast.ts';
import { close, enter, messageOf } from '../../simulator/perform/clients.ts';
import type { World } from '../../simulator/world.ts';
import type { Random } from '../../random/world/random.ts';
import { ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { Restarts } from './restarts.ts';
import type { Restart } from './restarts.ts';

const CRYPT = 'crypt@rooms.mantua.test';
const resuming = { ...plainProfile, management: 'resumption' } as const;
const profiles = [resuming, resuming, { ...resuming, presence: 0 }, plainProfile, { ...plainProfile, presence: 0 }];

const stanzasOf = (stage: Restarts, { sessions }: Device, name: string): Element[] =>
  sessions.flatMap((session) => stage.stanzas(session, name));

function restartOf(random: Random): Restart {
  const listing = ['note.list', random.between(1, 3)] as const;
  const settling = [random.pick(['roster.read', 'archive.read', 'inbox.load'] as const), 1] as const;
  return random.weighted<Restart>([
    [3, { signal: 'SIGTERM' }],
    [2, { signal: 'SIGTERM', fails: listing }],
    [1, { signal: 'SIGTERM', fails: ['note.remove', 1] }],
    [1, { signal: 'SIGTERM', downMs: 700_000 }],
    [1, { signal: 'SIGTERM', damage: random.pick([{ version: 0 }, { shards: 2 }, { at: 'then' }]) }],
    [1, { signal: 'SIGTERM', isBusy: true }],
    [1, { signal: 'SIGKILL' }],
    [3, { signal: 'SIGKILL', fails: listing }],
    [2, { signal: 'SIGKILL', fails: settling }],
  ]);
}

/** Juliet's devices show themselves to the nurse, who lives on the other server and writes to Romeo. */
class History {
  readonly #run: ModelRun;
  readonly #world: World;
  readonly #restarts: Restarts;
  readonly #nurse: Device;
  /** The address at which the nurse is sent directed presence. */
  readonly #target: string;
  /** The addresses that the nurse should take for available, and those that she does. */
  readonly #truth = new Set<string>();
  readonly #beliefs = new Set<string>();
  /** The store has failed in the last recovery. */
  #wasLate = false;

  constructor(restarts: Restarts) {
    const { run, world } = restarts;
    [this.#run, this.#world, this.#restarts] = [run, world, restarts];
    this.#nurse = deviceOf(world, 4);
    this.#target = world.settings.contacts === 'none' && run.random.chance(0.5) ? this.#nurse.jid : this.#nurse.account;
  }

  /** A device of Juliet's begins a session and shows itself in some ways, or ends the one that it has. */
  async comeOrGo(random: Random, device = deviceOf(this.#world, random.below(2))): Promise<void> {
    const occupant = `${CRYPT}/${nickOf(device)}`;
    if (device.session !== undefined) {
      this.#run.say(`${device.jid} leaves`);
      for (const address of [device.jid, occupant]) this.#truth.delete(address);
      return close(this.#world, device.session, 'tag');
    }
    const denies = random.chance(0.2);
    const [shows, enters] = [random.chance(0.7), random.chance(0.4)];
    const tells = !denies && random.chance(0.4);
    this.#run.say(`${device.jid} comes: ${JSON.stringify({ denies, shows, tells, enters })}`);
    if (tells || (shows && !denies && this.#world.settings.contacts === 'both')) this.#truth.add(device.jid);
    if (enters) this.#truth.add(occupant);
    device.online((session) => {
      if (denies) this.#world.blocks.list(session, this.#nurse.account, true);
      if (shows) session.broadcast(0);
      if (tells) session.send(`<presence to="${this.#target}"/>`);
      if (enters) enter(session, CRYPT, nickOf(device));
    });
    await this.#world.loop.pass(100);
  }

  visit(room: string): void {
    this.#run.say(`${this.#nurse.jid} enters ${room}`);
    if (room === ROOM) this.#truth.add(`${ROOM}/nurse`);
    this.#nurse.online((session) => enter(session, room, 'nurse'));
  }

  /** Sessions and rooms go on only after an orderly stop, if the next start comes soon and can read them. */
  async restart(random: Random): Promise<void> {
    const restart = { ...restartOf(random), diesAgain: random.chance(0.2) };
    const { signal, fails, damage, downMs, isBusy } = restart;
    this.#wasLate = fails !== undefined;
    const isSaved = signal === 'SIGTERM' && (damage ?? isBusy) === undefined;
    const isRestored = isSaved && (fails ?? downMs) === undefined;
    const devices = this.#world.devices.slice(0, 2);
    const online = devices.filter(({ session }) => session !== undefined);
    const romeo = deviceOf(this.#world, 2);
    const sent = random.chance(0.5) ? await this.#writeToSleeper(random, romeo) : [];
    if (!isRestored) this.#truth.clear();
    await this.#restarts.restart(restart, async () => {
      if (sent.length > 0 && random.chance(0.5)) romeo.logIn(true);
      if (isRestored) return online.forEach((device) => device.logIn(true));
      if (random.chance(0.4)) this.visit(ROOM);
      for (const device of devices) if (random.chance(0.5)) await this.comeOrGo(random, device);
    });
    if (sent.length > 0) await this.#judgeMessages(romeo, sent);
    // The other server waits so long for this one to resume their streams.
    await this.#run.rest(defaultDelays.returnTimeout);
  }

  /** A saved session does not outlive its account. */
  async removeWhileDown(): Promise<void> {
    const romeo = deviceOf(this.#world, 2);
    romeo.online(() => {});
    await this.#run.rest();
    await this.#restarts.restart({ signal: 'SIGTERM', removes: romeo.account });
    this.#run.expect('sessions', this.#world.sites[0]?.server.core.census().resources, 0);
  }

  judge(): void {
    const stanzas = stanzasOf(this.#restarts, this.#nurse, 'presence');
    const [before, goodbyes] = [new Set(this.#beliefs), new Set<string>()];
    for (const { from = '', to, type } of stanzas.map(({ attrs }) => attrs)) {
      if (!/^juliet.*\/|\/juliet|^hall/.test(from)) continue;
      if (type === undefined) this.#beliefs.add(from);
      else this.#beliefs.delete(from);
      if (type === undefined) continue;
      this.#run.check(!before.has(from) && `the nurse reads that ${from} has left, whom she has not seen`);
      // Her own server may have found out before a late recovery says it (T17).
      this.#run.check(goodbyes.has(`${from} ${to}`) && !this.#wasLate && `the nurse reads twice that ${from} has left`);
      goodbyes.add(`${from} ${to}`);
    }
    this.#run.expect('the nurse sees', [...this.#beliefs].sort(), [...this.#truth].sort());
  }

  async #judgeMessages(romeo: Device, owed: readonly string[]): Promise<void> {
    romeo.online(() => {});
    // Each page of stored messages waits until the one before is acknowledged.
    await this.#run.rest();
    const read = stanzasOf(this.#restarts, romeo, 'message').map(({ attrs: { id } }) => id);
    this.#run.expect('romeo reads', read.sort(), owed.toSorted());
    if (romeo.session !== undefined) close(this.#world, romeo.session, 'tag');
  }

  async #writeToSleeper(random: Random, romeo: Device): Promise<string[]> {
    const kinds = Array.from({ length: random.between(1, 4) }, () => random.pick(['archived', 'archived', 'other']));
    const ids = kinds.map((kind) => `${kind}${this.#world.nextNumber()}`);
    this.#run.say(`${romeo.jid} loses its connection, and is sent ${ids.join(', ')}`);
    romeo.online(() => {});
    await this.#world.loop.pass(100);
    romeo.session?.stream.cut('reset');
    this.#nurse.online((from) => {
      const contentOf = (id: string) => (id.startsWith('archived') ? 'text' : 'no-permanent-store');
      from.write(ids.map((id) => messageOf(this.#world, id, from, romeo.account, 'chat', contentOf(id))));
    });
    await this.#run.rest();
    return ids;
  }
}

export const goodbyesAfterRestart: Model = {
  number: 'T15',
  name: 'a recovery says each goodbye that is owed, and no other',
  statement:
    'With `resumption.acrossRestarts`, whoever has seen a session or has been in a room that does not go on after a '
    + 'restart is told so once, or by its own server too where the recovery is late, and its messages are delivered. '
    + 'That holds when the store fails during the recovery, and a late goodbye never hits who is back by then.',
  spec: ['RFC 6121 §4.5.2', 'RFC 6121 §4.6.3', 'XEP-0045 §7.14'],
  histories: 26,
  async play(run) {
    const restarts = new Restarts(run);
    const contacts = run.random.pick(['both', 'none'] as const);
    const config = { 'resumption.acrossRestarts': true };
    const { world } = await restarts.start({ servers: 2, contacts, config, profiles });
    const history = new History(restarts);
    const stored = [ROOM, CRYPT].filter(() => run.random.chance(0.6));
    run.say(`stored rooms: ${stored.join(', ') || 'none'}`);
    for (const room of stored) await restarts.addRoom(room);
    world.hasDefaultRooms = true;
    history.visit(CRYPT);
    await run.rest();
    for (const random of run.steps(6)) {
      if (run.stepCount === 3 || (run.stepCount > 3 && random.chance(0.4))) await history.restart(random);
      else await history.comeOrGo(random);
      await world.loop.pass(100);
      history.judge();
      if (random.chance(0.4)) history.visit(ROOM);
      await run.rest();
      history.judge();
    }
    for (const session of world.connected) close(world, session, 'tag');
    await run.rest();
    if (run.random.chance(0.15)) await history.removeWhileDown();
    const shards: unknown = await world.sites[0]?.disk.direct.perform({ op: 'note.shards' } as never);
    run.expect('the shards with notes', shards, []);
  },
};
