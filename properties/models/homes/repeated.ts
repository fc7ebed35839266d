/** After the death of a home, clients and other homes send again what it had not acknowledged. Spec: XEP-0198 §4, §5,
 *  docs/explanation/cluster.md. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import { deviceOf, nickOf } from '../../simulator/perform/cast.ts';
import { enter } from '../../simulator/perform/clients.ts';
import type { World } from '../../simulator/world.ts';
import type { Random } from '../../world/random.ts';
import { JULIET, ROMEO, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { Stage } from '../stage.ts';
import { Acceptance, REPEATING_MS, nameOf } from './acceptance.ts';
import type { Message } from './acceptance.ts';
import { SingleNode } from './single-node.ts';

/** Long enough for anything here to be over. All pauses of a history together are far below the times above. */
const PAUSE_MS = 100;

const nameIn = (message: Element): string => nameOf({ id: message.attrs.id, text: message.getChildText('body') ?? '' });

class History {
  readonly model = new Acceptance();
  readonly #stage: Stage;
  readonly #run: ModelRun;
  readonly #world: World;
  readonly #node: SingleNode;
  /** Those to whom messages go. */
  readonly #recipients: readonly string[];
  readonly #juliet: Device;
  readonly #nurse: Device;
  /** The ids of Juliet's messages that the room has refused. Her archive keeps their errors, since she may resume. */
  readonly #refused = new Set<string | undefined>();

  constructor(stage: Stage, node: SingleNode, hasRoom: boolean) {
    const { run, world } = stage;
    [this.#stage, this.#run, this.#world, this.#node] = [stage, run, world, node];
    this.#recipients = hasRoom ? [ROMEO, ROMEO, ROMEO, ROOM, ROOM] : [ROMEO];
    [this.#juliet, this.#nurse] = [deviceOf(world, 0), deviceOf(world, 4)];
  }

  /** Those who write are online, and in the room if there is one. Romeo is away. */
  async gather(): Promise<void> {
    for (const device of [this.#juliet, this.#nurse])
      device.online((session) => {
        if (this.#recipients.includes(ROOM) && !session.view.rooms.has(ROOM)) enter(session, ROOM, nickOf(device));
      });
    await this.#stage.settle();
  }

  /** Messages from a small set, so that ids and texts come again, together and apart. */
  async writeAlike(random: Random): Promise<void> {
    const to = random.pick(this.#recipients);
    for (let count = random.between(1, 4); count > 0; count -= 1) {
      const earlier = this.model.accepted.filter((each) => each.to === to && each.text.length === 1);
      const other = {
        // A room makes up an id.
        id: to === ROOM || random.chance(0.8) ? random.pick(['m1', 'm1', 'm&2']) : undefined,
        text: random.pick(['a', 'b']),
        isArchived: to === ROOM || random.chance(0.85),
      };
      const like = earlier.length > 0 && random.chance(0.6) ? random.pick(earlier) : other;
      await this.#write([{ ...like, to, from: random.chance(0.8) ? JULIET : this.#nurse.account }]);
    }
  }

  /** More than the first page of the search, of which the oldest comes again. Once, so that the search has an end. */
  async writeMany(random: Random): Promise<void> {
    if (this.model.accepted.length > 18) return;
    const messages = this.#fresh(random.pick(this.#recipients), random.between(19, 23));
    await this.#write(messages);
    await this.replaceHome(JULIET);
    await this.#write(messages.slice(0, 1));
  }

  /** The time that the store takes to find a repetition does not count against the client. */
  async repeatSlowly(random: Random): Promise<void> {
    const messages = this.#fresh(ROMEO, 1);
    await this.#write(messages);
    await this.replaceHome(JULIET);
    this.#stage.site.disk.stall(1.5 * PAUSE_MS);
    await this.#write(messages);
    this.model.repeatsUntil += this.wait(random);
    await this.#stage.settle();
    if (random.chance(0.5)) this.wait(random);
    await this.#write(messages);
  }

  /** What goes to one occupant is a chat, which its sender's archive has. */
  async writeToOccupant(): Promise<void> {
    await this.#write(this.#fresh(`${ROOM}/${nickOf(this.#nurse)}`, 1));
  }

  /** @returns by how many milliseconds the clock has jumped */
  wait(random: Random): number {
    const ms = random.pick([45_000, 45_000, 700_000]);
    this.#run.say(`the clock jumps by ${ms} ms`);
    this.model.now += ms;
    for (const site of this.#world.sites) site.clockSkewMs += ms;
    return ms;
  }

  /** @returns whether Juliet has lost her session */
  async replaceHome(owner: string): Promise<boolean> {
    this.#run.say(`the home of ${owner} dies`);
    this.#node.open(this.#world, this.#node.shardOf(owner));
    await this.#stage.settle();
    const isLost = this.#juliet.session === undefined;
    if (isLost) this.model.repeatsUntil = this.model.now + REPEATING_MS;
    await this.gather();
    return isLost;
  }

  /** Wherever the home stops, each message is accepted once, unless a room that has lost its occupants refuses it. */
  async dieMidway(random: Random): Promise<void> {
    const to = random.pick(this.#recipients);
    const [owner, steps] = [random.pick([JULIET, to]), random.below(8)];
    const messages = this.#fresh(to, random.between(1, 3));
    const { session } = this.#juliet;
    this.#run.say(`the home of ${owner} hangs after ${steps} steps`);
    this.#node.hang(this.#node.shardOf(owner), steps);
    await this.#send(messages);
    if (random.chance(0.3))
      await this.#stage.act('its successor hangs, too', () =>
        this.#node.open(this.#world, this.#node.shardOf(owner), random.below(12)),
      );
    if (await this.replaceHome(owner)) await this.#send(messages);
    const heard = owner === ROOM ? this.#stage.stanzas(session, 'message', 'presence') : [];
    const refused = heard.flatMap(({ attrs }) => (attrs.type === 'error' ? attrs.id : []));
    for (const id of refused) this.#refused.add(id);
    for (const message of messages) if (!refused.includes(message.id)) this.model.take(message);
    // Whether the last of them was new to the server is unknown, and this one is.
    await this.#write(this.#fresh(ROMEO, 1));
  }

  async judgeArchives(): Promise<void> {
    const owners: readonly (readonly [string, (message: Message) => boolean])[] = [
      [JULIET, ({ from, to }) => from === JULIET && to !== ROOM],
      [ROMEO, ({ to }) => to === ROMEO],
      [ROOM, ({ to }) => to === ROOM],
    ];
    for (const [owner, isMeant] of owners) {
      const request = { owner: owner as BareJid, isLast: false, limit: 1_000, maxLength: 1_000_000 };
      const page = await this.#stage.store.perform({ op: 'archive.read', ...request });
      const archived = (page?.messages ?? []).map(({ xml }) => parse(xml));
      const names = archived.filter(({ attrs }) => attrs.type !== 'error').map(nameIn);
      const errors = archived.filter(({ attrs }) => attrs.type === 'error').map(({ attrs }) => attrs.id);
      this.#run.expect(`the errors in the archive of ${owner}`, errors, owner === JULIET ? [...this.#refused] : []);
      const isClaimed = page?.messages.some(({ xml }) => xml.includes('"claimed"')) === true;
      this.#run.check(isClaimed && `the archive of ${owner} has a stanza id that a client has made up (XEP-0359 §5)`);
      this.#run.expect(
        `the archive of ${owner}`,
        names,
        this.model.namesOf((each) => each.isArchived && isMeant(each)),
      );
    }
  }

  async judgeRomeo(): Promise<void> {
    const romeo = deviceOf(this.#world, 2);
    romeo.online((session) => session.broadcast(0));
    await this.#run.rest();
    const names = romeo.sessions.flatMap((session) => this.#stage.stanzas(session, 'message')).map(nameIn);
    this.#run.expect(
      'romeo reads',
      names,
      this.model.namesOf(({ to }) => to === ROMEO),
    );
  }

  #fresh(to: string, length: number): Message[] {
    const idOf = (): string => `n${this.#world.nextNumber()}`;
    return Array.from({ length }, () => ({ from: JULIET, to, id: idOf(), text: 'new', isArchived: true }));
  }

  async #write(messages: readonly Message[]): Promise<void> {
    for (const message of messages) this.model.take(message);
    await this.#send(messages);
  }

  async #send(messages: readonly Message[]): Promise<void> {
    for (const { from, to, id, text, isArchived } of messages) {
      const attributes = `to="${to}" type="${to === ROOM ? 'groupchat' : 'chat'}"`;
      const named = id === undefined ? '' : ` id="${id.replace('&', '&amp;')}"`;
      const hint = isArchived ? '' : `<no-permanent-store xmlns="${NS.hints}"/>`;
      const claim = `<stanza-id xmlns="${NS.stanzaIds}" by="${from}" id="claimed"/>`;
      const { session } = from === JULIET ? this.#juliet : this.#nurse;
      this.#run.say(`${from}: ${nameOf({ id, text })} to ${to}${isArchived ? '' : ', not for the archive'}`);
      session?.send(`<message ${attributes}${named}><body>${text}</body>${hint}${claim}</message>`);
    }
    await this.#stage.settle();
  }
}

export const repeatedOnce: Model = {
  number: 'T11',
  name: 'a message that is sent again after a death is accepted once',
  statement:
    'Whenever a home dies, a message that a client or another home sends again is archived and delivered once. Only '
    + 'one with the same sender, id and text counts as a repetition, and only right after a failed resumption.',
  spec: ['XEP-0198 §5'],
  histories: 24,
  async play(run) {
    // With five shards Juliet and Romeo have one home.
    const node = new SingleNode(run.random.pick([5, 6, 6]));
    const profiles = [{ ...plainProfile, management: 'resumption' } as const];
    const [hasRoom, contacts] = [run.random.chance(0.85), run.random.pick(['none', 'none', 'both'] as const)];
    // The search for a repetition ends after four pages, which must hold a whole conversation.
    const pageSize = run.random.pick([20, 20, Infinity]);
    const stage = await new Stage(run, PAUSE_MS).start({ profiles, contacts }, { node, pageSize });
    const history = new History(stage, node, hasRoom);
    if (hasRoom) await stage.addRoom();
    await history.gather();
    for (const random of run.steps(10)) {
      const kind = random.weighted([
        [3, 'write'],
        [3, 'return'],
        [2, 'midway'],
        [1, 'many'],
        [1, 'wait'],
        [0.5, 'slowly'],
      ] as const);
      if (kind === 'return') await history.replaceHome(JULIET);
      if (kind === 'wait' || (kind === 'return' && random.chance(0.2))) history.wait(random);
      if (kind === 'return' && hasRoom && random.chance(0.15)) await history.writeToOccupant();
      if (kind === 'midway') await history.dieMidway(random);
      else if (kind === 'many') await history.writeMany(random);
      else if (kind === 'slowly') await history.repeatSlowly(random);
      else await history.writeAlike(random);
      await history.judgeArchives();
    }
    await history.judgeRomeo();
  },
};
