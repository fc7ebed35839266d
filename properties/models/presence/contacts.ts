/** T5 and T7 for contacts elsewhere, who may send anything at any time, and a store that is slow or fails. Spec: RFC
 *  6121 §2.5, §3, §4.3. Not here: what is owed (user.ts), contacts of this server (../../presence/). @module */
import { isDeepStrictEqual } from 'node:util';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Item } from '../../presence/people.ts';
import type { Heard } from '../../simulator/client/stream.ts';
import { EPOCH } from '../../simulator/environment/server.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../world/random.ts';
import { GATEWAY, JULIET, patience } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { presencesIn, wordsOf } from '../stanzas.ts';
import type { Presence } from '../stanzas.ts';
import { TYPES, isKept, received, sent } from './subscription.ts';
import type { Outcome, SubscriptionType } from './subscription.ts';
import { User } from './user.ts';
import type { Client } from './user.ts';

const [FRIAR, PARIS] = [`friar@${GATEWAY}`, `paris@${GATEWAY}`];

class Contacts {
  readonly user = new User();
  readonly #stage: Stage;
  readonly #limit: number;

  constructor(stage: Stage, limit: number) {
    this.#stage = stage;
    this.#limit = limit;
  }

  get #phone(): Client {
    return this.user.clients[0] as Client;
  }

  async broadcast(client: Client, random: Random): Promise<void> {
    const status = this.user.statuses.has(client) && random.chance(0.6) ? undefined : random.text(4);
    this.user.broadcast(client, status, this.#stage.world.loop.now);
    await this.#stage.send(client.session, status === undefined ? { type: 'unavailable' } : { status });
  }

  async send(contact: string, type: SubscriptionType, random: Random): Promise<void> {
    const { session, owed } = this.#phone;
    const stanza = { to: random.pick([contact, `${contact}/home`]), type, id: random.text(4), status: random.text(4) };
    const act = (): Promise<void> => this.#stage.send(session, stanza);
    const condition = this.user.blocked.has(contact)
      ? await act().then(() => 'not-acceptable')
      : await this.#change(contact, sent(this.user.item(contact), type), stanza, act, random);
    if (condition !== undefined)
      owed.push({ from: stanza.to, to: session.jid, type: 'error', id: stanza.id, condition });
  }

  /** A request that is too long is kept without its content (RFC 6121 §3.1.3). */
  async receive(contact: string, type: SubscriptionType, random: Random): Promise<void> {
    const isLong = type === 'subscribe' && random.chance(0.2);
    const bare = { from: contact, to: JULIET, type };
    const stanza = { ...bare, id: random.text(4), status: random.text(isLong ? 2_100 : 4) };
    const act = (): Promise<void> => this.#stage.send('elsewhere', stanza);
    const outcome = received(this.user.item(contact), type);
    if (this.user.blocked.has(contact)) return act();
    const condition = await this.#change(contact, outcome, stanza, act, random);
    if (condition === 'internal-server-error')
      this.user.owed.push({ from: JULIET, to: contact, type: 'error', id: stanza.id, condition });
    if (condition === undefined && type === 'subscribe' && outcome.isDelivered === true)
      this.user.requests.set(contact, isLong ? bare : stanza);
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
      ? await this.#change(contact, sent(item, 'remove'), {}, act, random)
      : await act().then(() => 'item-not-found');
    this.#stage.run.expect('the error of the removal', answer(), owed ?? 'result');
  }

  async toggleBlock(contact: string): Promise<void> {
    await this.#stage.block(this.#phone.session, contact, !this.user.blocked.has(contact));
    this.user.toggleBlock(contact);
  }

  async probe(contact: string, random: Random): Promise<void> {
    const to = random.pick([JULIET, JULIET, `${JULIET}/phone`, `${JULIET}/desk`]);
    const probe = { from: random.pick([contact, `${contact}/home`]), to, type: 'probe' };
    const id = random.chance(0.7) ? random.text(4) : undefined;
    await this.#stage.send('elsewhere', { ...probe, id });
    this.user.answerProbe(probe, contact, id);
  }

  /** What concerns one contact comes in order, but for the order of the user's sessions. The answer that she is away
   *  reads its time from the store, so it may follow a change that is being written. */
  judge(): void {
    const { run } = this.#stage;
    const { owed, clients, left } = this.user;
    const heard = this.#stage.takeElsewhere();
    const ordered = (all: readonly Presence[]): string[] =>
      [FRIAR, PARIS].flatMap((contact) => {
        const own = all.filter(({ to }) => to.startsWith(contact));
        const types = own.flatMap(({ type, from }) =>
          type === 'probe' || (type === 'unavailable' && from === JULIET) ? [] : type,
        );
        return [...own.map(wordsOf).sort(), ...types];
      });
    run.expect('the contacts read', ordered(presencesIn(heard)), ordered(owed.splice(0)));
    for (const stanza of heard) {
      if (typeof stanza === 'string' || stanza.attrs.from !== JULIET || stanza.attrs.type !== 'unavailable') continue;
      const stamp = Date.parse(stanza.getChild('delay', NS.delay)?.attrs['stamp'] ?? '') - EPOCH;
      run.expect('the answer says when she has left', Math.abs(stamp - left.at) < 100, left.isSeenByAll);
    }
    for (const { session, owed: presence, pushes } of clients) {
      const read = run.take(session);
      run.expect(
        `${session.name} reads`,
        presencesIn(read).map(wordsOf).sort(),
        presence.splice(0).map(wordsOf).sort(),
      );
      run.expect(`${session.name} is pushed`, read.flatMap(pushIn), pushes.splice(0));
    }
  }

  /** While a change is being written, what it grants doesn't hold yet, and what it ends has ended.
   *  @returns the condition of the error, where it comes to nothing */
  async #change(
    contact: string,
    outcome: Outcome,
    stanza: Partial<Presence>,
    act: () => Promise<void>,
    random: Random,
  ): Promise<string | undefined> {
    const { user } = this;
    const [before, after] = [user.item(contact), outcome.item];
    const isFull = [...user.items.values()].filter(isKept).length >= this.#limit;
    if (isFull && isKept(after) && !isKept(before)) return act().then(() => 'resource-constraint');
    const isWritten = !isDeepStrictEqual(before, after);
    const [isSlow, isFailing] = [isWritten && random.chance(0.3), isWritten && random.chance(0.2)];
    const isHidden = before.from && !after.from;
    if (isSlow || isFailing) this.#stage.faults.hold(isKept(after) ? 'roster.write' : 'roster.remove');
    await act();
    if (isHidden) user.owed.push(...user.presencesTo(contact, false));
    if (isSlow) {
      const during: Item = {
        ...after,
        from: before.from && after.from,
        pendingIn: before.pendingIn && after.pendingIn,
      };
      user.items.set(contact, during);
      const isSilent = during.from !== after.from || during.pendingIn !== after.pendingIn;
      // A probe would wait behind the contact's own stanza.
      if (stanza.from === contact || random.chance(0.5)) await this.broadcast(user.clients[1] as Client, random);
      else if (isSilent) await this.#stage.send('elsewhere', { from: contact, to: JULIET, type: 'probe' });
      else await this.probe(contact, random);
    }
    const end = isFailing ? 'fail' : 'perform';
    if (isSlow || isFailing)
      await this.#stage.act(`the store is told to ${end}`, () => this.#stage.faults.release(end));
    if (!isFailing) return void user.commit(contact, before, outcome, stanza);
    user.items.set(contact, before);
    if (isHidden) user.owed.push(...user.presencesTo(contact, true));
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
    const contacts = new Contacts(stage, limit);
    const { user } = contacts;
    for (const [number, { roster }] of profiles.entries())
      user.clients.push({ session: await stage.logIn(number), isInterested: roster, owed: [], pushes: [] });
    for (const random of run.steps(18)) {
      const contact = random.pick([FRIAR, FRIAR, FRIAR, PARIS]);
      const { pendingIn, pendingOut, from, isListed } = user.item(contact);
      const type = (isAsked: boolean): SubscriptionType =>
        random.chance(0.5) ? random.pick(TYPES) : isAsked ? 'subscribed' : 'subscribe';
      await random.weighted<() => Promise<void>>([
        [5, () => contacts.send(contact, type(pendingIn), random)],
        [6, () => contacts.receive(contact, type(pendingOut), random)],
        [5, () => contacts.broadcast(random.pick(user.clients), random)],
        [from ? 6 : 1, () => contacts.probe(contact, random)],
        [isListed ? 1 : 0.3, () => contacts.remove(contact, random)],
        [user.blocked.has(contact) ? 5 : 1, () => contacts.toggleBlock(contact)],
      ])();
      contacts.judge();
    }
  },
};
