/** T5 and T7 for contacts elsewhere, who may send anything at any time, and a store that is slow or fails. Spec: RFC
 *  6121 §2.5, §3, §4.3. Not here: what is owed (../../random/presence/). @module */
import { isDeepStrictEqual } from 'node:util';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { becomeAvailable, becomeUnavailable, endSession } from '../../random/presence/availability.ts';
import { changeOf, probe } from '../../random/presence/contacts.ts';
import { People } from '../../random/presence/people.ts';
import type { Presence, Session as SessionState } from '../../random/presence/people.ts';
import { block } from '../../random/presence/privacy.ts';
import { TYPES, isKept } from '../../random/presence/subscription.ts';
import type { SubscriptionType } from '../../random/presence/subscription.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Heard } from '../../simulator/client/stream.ts';
import { EPOCH } from '../../simulator/environment/server.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { GATEWAY, JULIET, patience } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { presencesIn, wordsOf } from '../stanzas.ts';

const [FRIAR, PARIS] = [`friar@${GATEWAY}`, `paris@${GATEWAY}`];

/** A session, and its state in the oracle. */
interface Client {
  readonly session: Session;
  readonly state: SessionState;
}

class Contacts {
  readonly people = new People([JULIET]);
  readonly user = this.people.userAt(JULIET);
  readonly clients: Client[] = [];
  readonly #stage: Stage;
  /** The last broadcast. Its time is told only if no subscriber was kept from it. */
  #left = { at: 0, isSeenByAll: false };

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  get #phone(): Client {
    return this.clients[0] as Client;
  }

  async broadcast({ session, state }: Client, random: Random): Promise<void> {
    const { people } = this;
    const status = state.isShown && random.chance(0.6) ? undefined : random.text(4);
    if (status === undefined) becomeUnavailable(people, state);
    else becomeAvailable(people, state, { status });
    this.#noteBroadcast();
    await this.#stage.send(session, status === undefined ? { type: 'unavailable' } : { status });
  }

  async send(contact: string, type: SubscriptionType, random: Random): Promise<void> {
    const { session, state } = this.#phone;
    const stanza = { to: random.pick([contact, `${contact}/home`]), type, id: random.text(4), status: random.text(4) };
    const act = (): Promise<void> => this.#stage.send(session, stanza);
    const condition = this.user.blocked.has(contact)
      ? await act().then(() => 'not-acceptable')
      : await this.#change({ ...stanza, from: JULIET, to: contact }, act, random);
    if (condition !== undefined) state.refuse(stanza, condition);
  }

  async receive(contact: string, type: SubscriptionType, random: Random): Promise<void> {
    const length = type === 'subscribe' && random.chance(0.2) ? 2_100 : 4;
    const stanza = { from: contact, to: JULIET, type, id: random.text(4), status: random.text(length) };
    const act = (): Promise<void> => this.#stage.send('elsewhere', stanza);
    if (this.user.blocked.has(contact)) return act();
    const condition = await this.#change(stanza, act, random);
    if (condition === 'internal-server-error')
      this.people.deliver({ from: JULIET, to: contact, type: 'error', id: stanza.id, condition });
  }

  async remove(contact: string, random: Random): Promise<void> {
    const item = this.user.item(contact);
    let answer = (): string => 'none';
    const query = `<query xmlns="${NS.roster}"><item jid="${contact}" subscription="remove"/></query>`;
    const act = (): Promise<void> => {
      answer = this.#stage.request(this.#phone.session, ['set', query]);
      return this.#stage.settle();
    };
    const owed = item.isListed
      ? await this.#change({ from: JULIET, to: contact, type: 'remove' }, act, random)
      : await act().then(() => 'item-not-found');
    this.#stage.run.expect('the error of the removal', answer(), owed ?? 'result');
  }

  async toggleBlock(contact: string): Promise<void> {
    await this.#stage.block(this.#phone.session, contact, !this.user.blocked.has(contact));
    block(this.people, this.user, contact, !this.user.blocked.has(contact));
  }

  async probe(contact: string, random: Random): Promise<void> {
    const to = random.pick([JULIET, JULIET, `${JULIET}/phone`, `${JULIET}/desk`]);
    const stanza = { from: random.pick([contact, `${contact}/home`]), to, type: 'probe' };
    const id = random.chance(0.7) ? random.text(4) : undefined;
    await this.#stage.send('elsewhere', { ...stanza, id });
    probe(this.people, { ...stanza, id });
  }

  /** What concerns one contact comes in order, but for the order of the user's sessions. The answer that she is away
   *  reads its time from the store, so it may follow a change that is being written. */
  judge(): void {
    const { run } = this.#stage;
    const left = this.#left;
    const heard = this.#stage.takeElsewhere();
    const ordered = (all: readonly Presence[]): string[] =>
      [FRIAR, PARIS].flatMap((contact) => {
        const own = all.filter(({ to }) => to.startsWith(contact));
        const types = own.flatMap(({ type, from }) =>
          type === 'probe' || (type === 'unavailable' && from === JULIET) ? [] : type,
        );
        return [...own.map(wordsOf).sort(), ...types];
      });
    run.expect('the contacts read', ordered(presencesIn(heard)), ordered(this.people.elsewhere.splice(0)));
    for (const stanza of heard) {
      if (typeof stanza === 'string' || stanza.attrs.from !== JULIET || stanza.attrs.type !== 'unavailable') continue;
      const stamp = Date.parse(stanza.getChild('delay', NS.delay)?.attrs['stamp'] ?? '') - EPOCH;
      run.expect('the answer says when she has left', Math.abs(stamp - left.at) < 100, left.isSeenByAll);
    }
    for (const { session, state } of this.clients) {
      const { owed, pushes } = state;
      const read = run.take(session);
      run.expect(`${session.name} reads`, presencesIn(read).map(wordsOf).sort(), owed.splice(0).map(wordsOf).sort());
      run.expect(`${session.name} is pushed`, read.flatMap(pushIn), pushes.splice(0));
    }
  }

  #noteBroadcast(): void {
    const isSeenByAll = ![...this.user.blocked].some((contact) => this.user.item(contact).from);
    this.#left = { at: this.#stage.world.loop.now, isSeenByAll };
  }

  async #loseDesk(): Promise<void> {
    for (const { session, state } of this.clients.splice(1)) {
      if (state.isShown) this.#noteBroadcast();
      endSession(this.people, state);
      await this.#stage.leave(session, 'cut');
    }
  }

  /** Other steps come while the store writes a change, and it may fail.
   *  @returns the condition of the error, where it comes to nothing */
  async #change(stanza: Presence, act: () => Promise<void>, random: Random): Promise<string | undefined> {
    const { people, user, clients } = this;
    const change = changeOf(people, user, stanza);
    const { before, after } = change;
    const isFull = [...user.items.values()].filter(isKept).length >= this.#stage.world.config.accounts.rosterLimit;
    if (isFull && isKept(after) && !isKept(before)) return act().then(() => 'resource-constraint');
    const isWritten = !isDeepStrictEqual(before, after);
    const [isSlow, isFailing] = [isWritten && random.chance(0.3), isWritten && random.chance(0.2)];
    if (isSlow || isFailing) this.#stage.faults.hold(isKept(after) ? 'roster.write' : 'roster.remove');
    await act();
    change.begin();
    if (isSlow) {
      const isSilent = (after.from && !before.from) || (after.pendingIn && !before.pendingIn);
      // A probe would wait behind the contact's own stanza.
      if (stanza.to === JULIET || random.chance(0.5))
        for (const desk of clients.slice(1)) await this.broadcast(desk, random);
      else if (isSilent) await this.#stage.send('elsewhere', { from: stanza.to, to: JULIET, type: 'probe' });
      else await this.probe(stanza.to, random);
      if (this.#stage.run.interrupts && random.chance(0.5)) await this.#loseDesk();
    }
    const end = isFailing ? 'fail' : 'perform';
    if (isSlow || isFailing)
      await this.#stage.act(`the store is told to ${end}`, () => this.#stage.faults.release(end));
    if (!isFailing) return void change.commit();
    change.abort();
    return 'internal-server-error';
  }
}

function pushIn(heard: Heard): string[] {
  const item =
    typeof heard === 'string' || heard.attrs.type !== 'set' ? undefined : heard.getChild('query')?.getChild('item');
  const { jid, subscription, ask, approved } = item?.attrs ?? {};
  return jid === undefined ? [] : [[jid, subscription, ask, approved].filter(Boolean).join(' ')];
}

export const contactsElsewhere: Model = {
  number: 'T7',
  name: 'a contact elsewhere reads what the stored subscription owes it',
  statement:
    'Subscription stanzas, probes and broadcasts between a user and contacts elsewhere have exactly the effects of RFC '
    + '6121. An approval holds from when it is stored, and a cancellation at once. A change that the store refuses, or '
    + 'that a full roster has no place for, leaves everybody with what they knew before.',
  spec: ['RFC 6121 §2.5', 'RFC 6121 §3', 'RFC 6121 §4.3.2', 'RFC 6121 §A', 'XEP-0191 §3.3'],
  histories: 150,
  async play(run) {
    const limit = run.random.pick([1, 2, 2, 2]);
    const profiles = [run.random.chance(0.8), run.random.chance(0.5)].map((roster) => ({ ...plainProfile, roster }));
    const config = { ...patience, 'accounts.rosterLimit': limit };
    const stage = await new Stage(run).start({ config, profiles }, { hasGateway: true });
    const contacts = new Contacts(stage);
    const { people, user, clients } = contacts;
    for (const [number, { roster }] of profiles.slice(0, run.has('desk') ? 2 : 1).entries()) {
      const session = await stage.logIn(number);
      clients.push({ session, state: Object.assign(people.begin(session.jid), { isInterested: roster }) });
    }
    for (const random of run.steps(18)) {
      const contact = random.pick([FRIAR, FRIAR, FRIAR, PARIS]);
      const { pendingIn, pendingOut, from, isListed } = user.item(contact);
      const type = (isAsked: boolean): SubscriptionType =>
        random.chance(0.5) ? random.pick(TYPES) : isAsked ? 'subscribed' : 'subscribe';
      await random.weighted<() => Promise<void>>([
        [5, () => contacts.send(contact, type(pendingIn), random)],
        [6, () => contacts.receive(contact, type(pendingOut), random)],
        [5, () => contacts.broadcast(random.pick(clients), random)],
        [from ? 6 : 1, () => contacts.probe(contact, random)],
        [isListed ? 1 : 0.3, () => contacts.remove(contact, random)],
        [user.blocked.has(contact) ? 5 : 1, () => contacts.toggleBlock(contact)],
      ])();
      contacts.judge();
    }
  },
};
