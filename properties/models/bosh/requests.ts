/** A client without stream management over BOSH, whose requests and answers are late, lost and doubled. Spec: XEP-0124
 *  §13, §14, XEP-0206, DESIGN D5, D7, D8. @module */
import type { Element } from 'ltx';
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Settings } from '../../simulator/generator/settings.ts';
import { enter } from '../../simulator/perform/clients.ts';
import type { Random } from '../../random/world/random.ts';
import { DOMAIN, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';

const ROOMS = `rooms.${DOMAIN}`;
/** Longer than a request is held, and a session then waits for the next. */
const GIVEN_UP_MS = 140_000;
/** Longer than a session that has ended is kept. */
const FORGOTTEN_MS = 61_000;

/** The messages from one person to the other. */
class Mail {
  readonly sent: string[] = [];
  readonly read: string[] = [];

  write(session: Session, to: string, random: Random): string {
    const [count, length] = [random.pick([1, 1, 2, 5, 12]), random.pick([1, 1, 1, 2_000, 20_000])];
    for (let index = 0; index < count; index += 1) {
      const id = `m${this.sent.length}`;
      this.sent.push(id);
      session.send(`<message to="${to}" type="chat" id="${id}"><body>${'x'.repeat(length)}</body></message>`);
    }
    return `${count} messages of ${length} characters`;
  }
}

class Scene extends Stage {
  readonly toHer = new Mail();
  readonly toHim = new Mail();
  #hers!: Device;
  #his!: Device;
  /** The messages of an answer that she has read and could not acknowledge. */
  #mayRepeat = new Set<string>();

  override async start(settings?: Partial<Settings>): Promise<this> {
    await super.start(settings);
    const { random } = this.run;
    const bosh = {
      usesAcks: random.chance(0.3),
      mishaps: random.pick([0, 0.2, 0.6]),
      retryMs: random.pick([1, 50, 400]),
    };
    const login = random.pick(['plain', 'scram', 'sasl2'] as const);
    this.#hers = this.device(`${JULIET}/web`, { transport: 'bosh', bosh, login, presence: 0 });
    this.#his = this.device(`${ROMEO}/desk`, { presence: 0 });
    return this;
  }

  get juliet(): Session {
    return this.#hers.sessions.at(-1) as Session;
  }

  get romeo(): Session {
    return this.#his.sessions.at(-1) as Session;
  }

  /** Both log in unless they are there, and she makes a room. */
  async arrive(): Promise<void> {
    for (const device of [this.#his, this.#hers]) await this.online(device);
    if (!this.run.has('room')) return;
    // A client destroys some of the rooms that it has made.
    for (let attempt = 0; attempt < 20 && this.juliet.view.rooms.size === 0; attempt += 1) {
      enter(this.juliet, `hall${this.world.nextNumber()}@${ROOMS}`, 'Juliet');
      await this.run.rest();
    }
  }

  /** Lets her read the last answer a second time, after her next login. */
  excuseLastAnswer(): void {
    const answers = this.juliet.stream.bosh?.recent ?? [];
    const last = answers.findLast((answer) => answer.includes('<message')) ?? '';
    this.#mayRepeat = new Set([...last.matchAll(/ id="(m\d+)"/g)].map(([, id]) => id as string));
  }

  /** Takes what a session has read.
   *  @returns the words of how it has ended */
  take(session: Session): string[] {
    const heard = this.run.take(session);
    const elements = heard.filter((each): each is Element => typeof each !== 'string');
    const { read } = session.account === JULIET ? this.toHer : this.toHim;
    for (const { name, attrs } of elements) {
      const { id = '', type } = attrs;
      if (name !== 'message' || type === 'groupchat') continue;
      if (!(session.account === JULIET && read.includes(id) && this.#mayRepeat.delete(id)))
        read.push(type === 'chat' ? id : `${type} ${id}`);
    }
    return heard.flatMap((each) => {
      if (typeof each === 'string') return each === 'closing tag' ? each : [];
      if (each.name === 'error') return each.getChildElements()[0]?.name ?? '';
      return each.attrs.type === 'unavailable' && each.attrs.from?.endsWith(`${ROOMS}/Juliet`) ? 'goodbye' : [];
    });
  }

  /** Both are there, and each has read all of the other's messages, once and in order.
   *  @param lateFrom from this one on, his messages may have changed places */
  async judge(lateFrom = Infinity): Promise<void> {
    await this.arrive();
    for (const session of this.world.sessions) this.take(session);
    const { read, sent } = this.toHer;
    read.push(...read.splice(lateFrom).sort((a, b) => sent.indexOf(a) - sent.indexOf(b)));
    this.run.expect('juliet has read', read, sent);
    this.run.expect('romeo has read', this.toHim.read, this.toHim.sent);
    this.#mayRepeat.clear();
  }
}

export const boshRequests: Model = {
  number: 'T3',
  name: 'BOSH loses nothing with its requests',
  statement:
    'Over BOSH each message is read once and in order, whichever requests and answers are late, lost or doubled, and '
    + 'however the session ends. Only the last answer that a client read and could not acknowledge may come again, '
    + 'and only what `terminate` gives back may come behind what was stored meanwhile. A '
    + "client that is there reads its room's goodbye before the end, and nothing is left of a session.",
  spec: ['XEP-0124 §13', 'XEP-0124 §14', 'XEP-0206 §6'],
  histories: 30,
  async play(run) {
    const { random } = run;
    const scene = await new Scene(run).start({
      latencyMs: random.pick([0, 2, 30]),
      storeLatencyMs: random.pick([0, 2, 40]),
      store: run.vary('store', 'memory', 'batched'),
    });
    const { world, site } = scene;
    const goodbyes = run.has('room') ? ['goodbye'] : [];
    await scene.arrive();
    for (const chance of run.steps(6)) {
      const { juliet, romeo } = scene;
      const act = chance.weighted([
        [3, 'chats'],
        [1, 'is idle'],
        [3, 'terminates'],
        [2, 'stops reading, and vanishes'],
        [2, 'vanishes'],
        [1, 'breaks her stream'],
        [1, 'sees the server stop'],
      ] as const);
      const moment = (): Promise<void> => world.loop.pass(chance.below(8 * (world.settings.latencyMs + 3)));
      const heWrites = (): void => run.say(`romeo writes ${scene.toHer.write(romeo, JULIET, chance)}`);
      const sheWrites = (): void => run.say(`juliet writes ${scene.toHim.write(juliet, ROMEO, chance)}`);
      const endsWith = async (...words: string[]): Promise<void> => {
        await run.rest();
        run.expect('her session ends with', scene.take(juliet), [...goodbyes, ...words, 'closing tag']);
      };
      let lateFrom: number | undefined;
      if (act === 'stops reading, and vanishes') juliet.stream.readAt(0);
      if (chance.chance(0.8)) heWrites();
      await moment();
      run.say(`juliet ${act}`);
      if (act === 'chats') {
        for (const write of chance.shuffle([heWrites, sheWrites, sheWrites])) await moment().then(write);
        await run.rest();
      } else if (act === 'is idle') {
        await run.rest(GIVEN_UP_MS);
        run.check(juliet.stream.state !== 'open' && 'her session has ended');
      } else if (act === 'terminates') {
        if (chance.chance(0.5)) sheWrites();
        juliet.stream.close();
        await endsWith();
        lateFrom = scene.toHer.read.length;
        if (juliet.stream.bosh?.manner.usesAcks === true) scene.excuseLastAnswer();
      } else if (act === 'breaks her stream') {
        juliet.send('<unknown/>');
        await endsWith('unsupported-stanza-type');
      } else if (act === 'sees the server stop') {
        await run.rest();
        site.restart('SIGTERM', () => {});
        await endsWith('system-shutdown');
      } else {
        const [how, isAtRest] = [chance.pick(['reset', 'silence'] as const), chance.chance(0.6)];
        if (isAtRest) {
          // Her request acknowledges what she has read, and nothing else.
          await run.rest();
          await scene.send(juliet, `<iq type="result" id="unasked" to="${DOMAIN}"/>`);
        }
        juliet.stream.cut(how);
        if (act === 'vanishes' && !isAtRest) scene.excuseLastAnswer();
        if (chance.chance(0.5)) heWrites();
        await run.rest(GIVEN_UP_MS);
      }
      await scene.judge(lateFrom);
    }
    for (const { stream } of [scene.juliet, scene.romeo]) stream.close();
    await run.rest(FORGOTTEN_MS);
    run.expect('connections and timeouts that are left', [site.server.driver.streams, site.server.timeouts], [0, 0]);
  },
};
