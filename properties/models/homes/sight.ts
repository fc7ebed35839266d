/** What Romeo's clients see of Juliet, who has another home. Spec: RFC 6121 §3, §4, XEP-0191 §3.3, XEP-0198 §5.
 *  Not here: the limit of directed presence (places.ts). @module */
import type { Session } from '../../simulator/client/session.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../world/random.ts';
import { JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { presencesIn } from '../stanzas.ts';
import type { SingleNode } from './single-node.ts';
import { someHomes } from './spread.ts';

interface Reader {
  readonly session: Session;
  isAvailable: boolean;
  /** Whether it is to see Juliet, but for a block. What has come to its full JID outlasts its own presence. */
  sees: false | 'at the bare JID' | 'at the full JID';
  /** What it has last read of her. */
  believes: boolean;
}

class Sight {
  readonly readers: Reader[] = [];
  isShown = false;
  isSubscribed = false;
  isBlocked = false;
  /** The addresses that her directed presence holds for. */
  readonly #told = new Set<string>();
  readonly #stage: Stage;
  readonly #juliet: Session;
  #wasBareTold = false;

  constructor(stage: Stage, juliet: Session) {
    [this.#stage, this.#juliet] = [stage, juliet];
  }

  async logIn(index: number): Promise<void> {
    const session = await this.#stage.logIn(2 + index);
    this.readers[index] = { session, isAvailable: false, sees: false, believes: false };
  }

  async toggleReader(reader: Reader): Promise<void> {
    reader.isAvailable = !reader.isAvailable;
    await this.#stage.send(reader.session, { type: reader.isAvailable ? 'available' : 'unavailable' });
    if (!reader.isAvailable && reader.sees !== 'at the full JID') reader.sees = reader.believes = false;
    this.#share([reader]);
  }

  /** She broadcasts while the initial presence of a reader, and with it his probe, waits for the store. */
  async broadcastAtArrival(reader: Reader, isShown: boolean): Promise<void> {
    this.#stage.site.disk.stall(20);
    this.#stage.broadcast(reader.session, 0);
    reader.isAvailable = true;
    await this.broadcast(isShown);
  }

  async broadcast(isShown: boolean): Promise<void> {
    await this.#stage.send(this.#juliet, isShown ? { status: 'secret' } : { type: 'unavailable' });
    this.isShown = isShown;
    if (isShown) this.#share();
    else this.#hide();
  }

  async tell(reader?: Reader): Promise<void> {
    const to = reader?.session.jid ?? ROMEO;
    await this.#stage.send(this.#juliet, { to });
    this.#told.add(to);
    if (reader !== undefined) reader.sees = 'at the full JID';
    else for (const each of this.readers) if (each.isAvailable) each.sees ||= 'at the bare JID';
  }

  /** The end of a subscription ends her directed presence for those who hear of it, and for no others. */
  async toggleSubscription(asker: Reader): Promise<void> {
    this.isSubscribed = !this.isSubscribed;
    if (this.isSubscribed) await this.#stage.send(asker.session, { to: JULIET, type: 'subscribe' });
    await this.#stage.send(this.#juliet, { to: ROMEO, type: this.isSubscribed ? 'subscribed' : 'unsubscribed' });
    if (this.isSubscribed || !this.isShown) return this.#share();
    this.#told.delete(ROMEO);
    for (const reader of this.readers.filter(({ isAvailable }) => isAvailable)) {
      reader.sees = false;
      this.#told.delete(reader.session.jid);
    }
  }

  async toggleBlock({ session }: Reader): Promise<void> {
    this.isBlocked = !this.isBlocked;
    await this.#stage.block(session, JULIET, this.isBlocked);
  }

  async blockRomeoBriefly(): Promise<void> {
    await this.#stage.block(this.#juliet, ROMEO, true);
    this.#hide();
    this.judge();
    await this.#stage.block(this.#juliet, ROMEO, false);
    this.#share();
  }

  judge(): void {
    const { run, site } = this.#stage;
    for (const reader of this.readers) {
      const { session, isAvailable, sees } = reader;
      for (const { from, type, status } of presencesIn(run.take(session))) {
        if (from.startsWith(ROMEO) || type.includes('subscribe')) continue;
        run.expect(`${session.name} reads presence of`, from, this.#juliet.jid);
        run.check(status !== undefined && !this.isSubscribed && `${session.name} reads her status unsubscribed`);
        // Her home can't know who has heard directed presence for the bare JID.
        const isExact = this.isBlocked || (isAvailable && !this.#wasBareTold);
        const isIdle = type === 'unavailable' && !reader.believes && isExact;
        run.check(isIdle && `${session.name} reads that she has gone, and does not see her`);
        reader.believes = type === 'available';
      }
      run.expect(`${session.name} sees her`, reader.believes, sees !== false && !this.isBlocked);
    }
    run.expect('addresses kept', site.server.core.census().directed, this.#told.size);
    this.#wasBareTold = this.#told.has(ROMEO);
  }

  #share(readers = this.readers): void {
    for (const reader of readers)
      if (reader.isAvailable && this.isShown && this.isSubscribed) reader.sees ||= 'at the bare JID';
  }

  #hide(): void {
    this.#told.clear();
    for (const reader of this.readers) reader.sees = false;
  }
}

/** Draws whether Romeo is subscribed to Juliet before anybody logs in. */
async function drawSubscription(stage: Stage): Promise<boolean> {
  if (!stage.run.random.chance(0.3)) return false;
  stage.run.say('romeo is subscribed to juliet');
  await stage.addContact(JULIET, ROMEO, 'from');
  await stage.addContact(ROMEO, JULIET, 'to');
  return true;
}

export const sightBetweenHomes: Model = {
  number: 'T6',
  name: 'a client sees a user of another home exactly while it is meant to',
  statement:
    'Broadcasts, directed presence, subscriptions and blocks leave each client with the right belief about a user of '
    + 'another home, and an available client is told no goodbye of somebody whom it does not see.',
  spec: ['RFC 6121 §3.2.2', 'RFC 6121 §4.6', 'XEP-0191 §3.3', 'XEP-0191 §3.4'],
  histories: 32,
  async play(run) {
    const stage = await new Stage(run).start({}, { node: someHomes(run) });
    const isSubscribed = await drawSubscription(stage);
    const sight = new Sight(stage, await stage.logIn(0));
    sight.isSubscribed = isSubscribed;
    for (const index of run.random.chance(0.8) ? [0, 1] : [0]) await sight.logIn(index);
    for (const random of run.steps(45)) {
      const reader = random.pick(sight.readers);
      await random.weighted<() => Promise<void>>([
        [0.5, () => sight.logIn(random.below(2))],
        [5, () => sight.toggleReader(reader)],
        [sight.isShown ? 2 : 6, () => sight.broadcast(random.chance(sight.isShown ? 0.3 : 0.8))],
        [reader.isAvailable ? 0 : 1, () => sight.broadcastAtArrival(reader, random.chance(0.6))],
        [4, () => sight.tell(random.chance(0.6) ? reader : undefined)],
        [sight.isBlocked ? 0 : 4, () => sight.toggleSubscription(reader)],
        [sight.isBlocked ? 8 : 2, () => sight.toggleBlock(reader)],
        [0.7, () => sight.blockRomeoBriefly()],
      ])();
      sight.judge();
    }
  },
};

/** Her home hangs somewhere in the middle of a stanza and is replaced. Her client sends the stanza again. */
async function sendTwice(stage: Stage, node: SingleNode, type: string, random: Random): Promise<void> {
  const [{ run, world }, shard, steps] = [stage, node.shardOf(JULIET), random.between(0, 3)];
  const juliet = stage.device(0);
  run.say(`her home hangs after ${steps} steps of ${type}, and is replaced`);
  node.hang(shard, steps);
  juliet.session?.send(`<presence to="${ROMEO}" type="${type}"/>`);
  await world.loop.pass(100);
  const meanwhile = random.pick(['nothing', 'nothing', 'he leaves', 'his home dies', 'her next home hangs']);
  run.say(`meanwhile: ${meanwhile}`);
  if (meanwhile === 'he leaves') await stage.leave(stage.device(2).session);
  if (meanwhile === 'his home dies') node.open(world, node.shardOf(ROMEO));
  if (meanwhile === 'her next home hangs') node.open(world, shard, random.below(6));
  await world.loop.pass(100);
  node.open(world, shard);
  await run.rest();
  await stage.act('she comes back', () => juliet.logIn(true));
  await stage.send(juliet.session as Session, { to: ROMEO, type });
}

export const answeredAgain: Model = {
  number: 'T7',
  name: 'an approval or denial that is sent again after a death reaches both rosters',
  statement:
    'Wherever the home of a user dies while she answers a contact of another home, both rosters agree once her client '
    + 'has sent the answer again, and the contact sees her exactly if he is subscribed.',
  spec: ['RFC 6121 §3.1.5', 'RFC 6121 §3.2', 'XEP-0198 §5'],
  histories: 10,
  async play(run) {
    const node = someHomes(run);
    const profile = { ...plainProfile, roster: true, presence: 0, management: 'resumption' } as const;
    const settings = { profiles: [profile, profile, profile], config: { 'resumption.acrossRestarts': true } };
    const stage = await new Stage(run).start(settings, { node });
    let [isSubscribed, believes] = [await drawSubscription(stage), false];
    const [juliet, phone] = [stage.device(0), stage.device(2)];
    let [romeo] = await stage.logInAll([phone], [juliet]);
    for (const random of run.steps(6)) {
      if (!isSubscribed) await stage.send(romeo, { to: JULIET, type: 'subscribe' });
      isSubscribed = random.chance(0.6);
      await sendTwice(stage, node, isSubscribed ? 'subscribed' : 'unsubscribed', random);
      // She has no subscription of her own, so this changes nothing.
      await stage.send(juliet.session as Session, { to: ROMEO, type: 'unsubscribe' });
      if (phone.session === undefined) [romeo, believes] = [await stage.logIn(phone), false];
      for (const { from, type } of presencesIn(run.take(romeo)))
        if (from === juliet.jid) believes = type === 'available';
      const itemOf = (session: Session | undefined, jid: string): string[] =>
        (session?.view.roster.get(jid) ?? '').split(' | ').filter((part) => part && part !== jid && part !== 'none');
      const found = { hers: itemOf(juliet.session, ROMEO), his: itemOf(romeo, JULIET), believes };
      const [hers, his] = isSubscribed ? [['from'], ['to']] : [[], []];
      run.expect('the rosters, and whether he sees her', found, { hers, his, believes: isSubscribed });
    }
  },
};
