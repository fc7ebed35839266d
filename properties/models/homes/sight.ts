/** What Romeo's clients see of Juliet, who has another home. Spec: RFC 6121 §3, §4, XEP-0191 §3.3, XEP-0198 §5.
 *  Not here: what is owed (../../random/presence/), the limit of directed presence (places.ts). @module */
import { becomeAvailable, becomeUnavailable, direct, endSession } from '../../random/presence/availability.ts';
import { send } from '../../random/presence/contacts.ts';
import { People } from '../../random/presence/people.ts';
import type { Session as SessionState } from '../../random/presence/people.ts';
import { block } from '../../random/presence/privacy.ts';
import type { Session } from '../../simulator/client/session.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { presencesIn } from '../stanzas.ts';
import type { SingleNode } from './single-node.ts';
import { someHomes } from './single-node.ts';

interface Reader {
  readonly session: Session;
  readonly state: SessionState;
  /** Whether it is to see Juliet, but for a block. What has come to its full JID outlasts its own presence. */
  sees: false | 'at the bare JID' | 'at the full JID';
  /** What it has last read of her. */
  believes: boolean;
}

class Sight extends Stage {
  readonly readers: Reader[] = [];
  readonly #people = new People([JULIET, ROMEO]);
  readonly hers = this.#people.begin(`${JULIET}/phone`);
  juliet!: Session;
  /** The oracle is not told of his block: after one it only allows directed presence to come again. */
  isBlocked = false;
  #wasBareTold = false;

  async addReader(index: number): Promise<void> {
    const [former, session] = [this.readers[index], await this.logIn(2 + index)];
    if (former !== undefined) endSession(this.#people, former.state);
    this.readers[index] = { session, state: this.#people.begin(session.jid), sees: false, believes: false };
  }

  async toggleReader(reader: Reader): Promise<void> {
    const { session, state } = reader;
    (state.isShown ? becomeUnavailable : becomeAvailable)(this.#people, state);
    await this.send(session, { type: state.isShown ? 'available' : 'unavailable' });
    if (!state.isShown && reader.sees !== 'at the full JID') reader.sees = reader.believes = false;
  }

  /** She broadcasts while the initial presence of a reader, and with it his probe, waits for the store. */
  async showAtArrival(reader: Reader, isShown: boolean): Promise<void> {
    this.site.disk.stall(20);
    this.broadcast(reader.session, 0);
    becomeAvailable(this.#people, reader.state);
    await this.show(isShown);
  }

  async show(isShown: boolean): Promise<void> {
    await this.send(this.juliet, isShown ? { status: 'secret' } : { type: 'unavailable' });
    (isShown ? becomeAvailable : becomeUnavailable)(this.#people, this.hers);
  }

  async tell(to: string): Promise<void> {
    await this.send(this.juliet, { to });
    direct(this.#people, this.hers, to, true);
  }

  async toggleSubscription(asker: Reader): Promise<void> {
    const type = this.hers.user.item(ROMEO).from ? 'unsubscribed' : 'subscribed';
    if (type === 'subscribed') await this.send(asker.session, { to: JULIET, type: 'subscribe' });
    await this.send(this.juliet, { to: ROMEO, type });
    this.noteAnswer(type);
  }

  noteAnswer(type: 'subscribed' | 'unsubscribed'): void {
    if (type === 'subscribed') send(this.#people, this.#people.userAt(ROMEO), JULIET, 'subscribe');
    send(this.#people, this.hers.user, ROMEO, type);
  }

  async toggleBlock({ session }: Reader): Promise<void> {
    this.isBlocked = !this.isBlocked;
    await this.block(session, JULIET, this.isBlocked);
  }

  async blockRomeoBriefly(): Promise<void> {
    for (const isOn of [true, false]) {
      await this.block(this.juliet, ROMEO, isOn);
      block(this.#people, this.hers.user, ROMEO, isOn);
      if (isOn) this.judge();
    }
  }

  judge(): void {
    const { run, hers } = this;
    const isSubscribed = hers.user.item(ROMEO).from;
    for (const reader of this.readers) {
      const { session, state } = reader;
      for (const { to, type } of state.owed.splice(0).filter(({ from }) => from === hers.jid)) {
        if (type === 'unavailable') reader.sees = false;
        else reader.sees = to === session.jid ? 'at the full JID' : reader.sees || 'at the bare JID';
      }
      const read = presencesIn(run.take(session));
      // A client is not available while its initial presence waits for the store, that is, before the echo.
      const echo = read.findIndex(({ from, type }) => from === session.jid && type === 'available');
      for (const [index, { from, type, status }] of read.entries()) {
        if (from.startsWith(ROMEO) || type.includes('subscribe')) continue;
        run.expect(`${session.name} reads presence of`, from, this.juliet.jid);
        run.check(status !== undefined && !isSubscribed && `${session.name} reads her status unsubscribed`);
        // Her home can't know who has heard directed presence for the bare JID.
        const isExact = this.isBlocked || (state.isShown && index > echo && !this.#wasBareTold);
        const isIdle = type === 'unavailable' && !reader.believes && isExact;
        run.check(isIdle && `${session.name} reads that she has gone, and does not see her`);
        reader.believes = type === 'available';
      }
      run.expect(`${session.name} sees her`, reader.believes, reader.sees !== false && !this.isBlocked);
    }
    run.expect('addresses kept', this.census.directed, hers.told.size);
    this.#wasBareTold = hers.told.has(ROMEO);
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
    const sight = await new Sight(run).start({}, { node: someHomes(run) });
    if (await drawSubscription(sight)) sight.noteAnswer('subscribed');
    sight.juliet = await sight.logIn(0);
    for (const index of run.random.chance(0.8) ? [0, 1] : [0]) await sight.addReader(index);
    for (const random of run.steps(45)) {
      const reader = random.pick(sight.readers);
      await random.weighted<() => Promise<void>>([
        [0.5, () => sight.addReader(random.below(2))],
        [5, () => sight.toggleReader(reader)],
        [sight.hers.isShown ? 2 : 6, () => sight.show(random.chance(sight.hers.isShown ? 0.3 : 0.8))],
        [reader.state.isShown ? 0 : 1, () => sight.showAtArrival(reader, random.chance(0.6))],
        [4, () => sight.tell(random.chance(0.6) ? reader.session.jid : ROMEO)],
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
