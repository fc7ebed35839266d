/** Shared groups while accounts come and go. Spec: RFC 6121 §2.1.6, §2.6, XEP-0077 §3.2. Not here: the order of what
 *  clients read (../../random/presence/). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { becomeAvailable, endSession, shownTo } from '../../random/presence/availability.ts';
import { forgetContact, removeAccount, send } from '../../random/presence/contacts.ts';
import { People } from '../../random/presence/people.ts';
import type { User } from '../../random/presence/people.ts';
import type { Session } from '../../simulator/client/session.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { presencesIn } from '../stanzas.ts';

/** One of the three users, with one client. */
interface Member {
  readonly jid: string;
  readonly number: number;
  /** `unnoticed`: the account was made without a word to the server, which has not looked since. */
  account: 'there' | 'unnoticed' | 'none';
  /** Its state in the oracle. */
  readonly user: User;
  session: Session | undefined;
  /** Of whom its client has last read that they are available. */
  readonly believed: Set<string>;
}

class Members {
  readonly all: readonly Member[];
  #groups: Readonly<Record<string, readonly string[]>> = {};
  #names: Readonly<Record<string, string>> = {};
  readonly #stage: Stage;
  readonly #people: People;
  /** Several homes look for accounts after each removal. */
  readonly #isSpread: boolean;

  constructor(stage: Stage, isSpread: boolean) {
    this.#isSpread = isSpread;
    const { accounts, settings } = stage.world;
    this.#stage = stage;
    this.#people = new People(accounts);
    this.all = accounts.map((jid, index) => {
      const friends = accounts.filter((other) => other !== jid && settings.contacts === 'both');
      const user = this.#people.userAt(jid);
      for (const friend of friends) Object.assign(user.own(friend), { to: true, from: true, isListed: true });
      return { jid, number: 2 * index, account: 'there', user, session: undefined, believed: new Set() };
    });
  }

  async regroup(random: Random): Promise<void> {
    const some = (): string[] =>
      random.chance(0.3) ? ['@all'] : this.all.flatMap(({ jid }) => (random.chance(0.7) ? jid : []));
    this.#groups = Object.fromEntries(
      ['House', 'Town'].flatMap((name) => (random.chance(0.6) ? [[name, some()]] : [])),
    );
    this.#names = Object.fromEntries(
      this.all.flatMap(({ jid }) => (random.chance(0.6) ? [[jid, random.pick(['Ann', 'Bo & <Co>'])]] : [])),
    );
    await this.#stage.order({ type: 'groups.changed', groups: this.#groups, names: this.#names });
    this.#notice();
  }

  async logIn(member: Member): Promise<void> {
    if (member.session !== undefined) await this.logOut(member);
    member.believed.clear();
    member.session = await this.#stage.logIn(member.number);
    becomeAvailable(this.#people, this.#people.begin(member.session.jid));
    if (member.account !== 'unnoticed') return;
    member.account = 'there';
    // The server looks for accounts when it meets a member that it doesn't know.
    if (this.#groupsOf(member).length > 0) this.#notice();
  }

  async logOut(member: Member): Promise<void> {
    await this.#stage.leave(member.session);
    this.#endSession(member);
  }

  async create(member: Member): Promise<void> {
    this.#stage.run.say(`${member.jid} is made anew`);
    await this.#stage.site.addAccount(member.jid);
    member.account = 'unnoticed';
    // The roster that a client has kept is that of the former account.
    for (const { account, view } of this.#stage.world.sessions) if (account === member.jid) view.version = undefined;
  }

  /** Between members of a group that changes nothing. Others are approved beforehand (RFC 6121 §3.4). */
  async answer(member: Member, other: Member, random: Random): Promise<void> {
    const isShared = this.#shared(member, other).length > 0;
    if (!isShared && member.user.own(other.jid).from) return;
    const type = isShared ? random.pick(['unsubscribe', 'unsubscribed'] as const) : 'subscribed';
    await this.#stage.send(member.session as Session, { to: other.jid, type });
    send(this.#people, member.user, other.jid, type);
  }

  /** The operator or the user asks for it. A failure doesn't bring the account back into its groups. */
  async remove(member: Member, random: Random): Promise<void> {
    const { run } = this.#stage;
    const { session } = member;
    const asker = random.chance(0.5) ? session : undefined;
    const fails = random.chance(0.4);
    if (fails) this.#stage.faults.fail('account.remove');
    // The store lists the account until it is removed, and that must not bring it back into a group.
    this.#stage.faults.hold('account.remove');
    await this.#askRemoval(member, asker);
    if (fails) {
      await this.#expectAccount(member, true);
      member.account = 'none';
      forgetContact(this.#people, member.jid);
      this.#endSession(member);
      this.judge();
      run.expect('the session goes on', session?.stream.state === 'open', false);
      await this.#askRemoval(member);
    }
    if (random.chance(0.5)) await this.regroup(random);
    if (run.interrupts) {
      const other = random.pick(this.all.filter((each) => each !== member));
      if (other.account === 'there') await (other.session ? this.logOut(other) : this.logIn(other));
    }
    await this.#stage.act('the store removes it', () => this.#stage.faults.release());
    await this.#expectAccount(member, false);
    this.#forget(member);
  }

  /** A write for a contact fails the removal of an account, unless that contact has been removed meanwhile. */
  async removeBoth(member: Member, contact: Member, isOvertaken: boolean): Promise<void> {
    this.#stage.faults.hold('roster.write', { account: contact.jid });
    await this.#askRemoval(member);
    if (isOvertaken) await this.#askRemoval(contact);
    if (!isOvertaken) this.#stage.faults.hold('document.read', { account: member.jid });
    await this.#stage.act(`the write for ${contact.jid} fails`, () => this.#stage.faults.release('fail'));
    await this.#expectAccount(member, !isOvertaken);
    this.#stage.faults.heal();
    for (const each of isOvertaken ? [] : [member, contact]) await this.#askRemoval(each);
    for (const each of [member, contact]) {
      await this.#expectAccount(each, false);
      this.#forget(each);
    }
  }

  /** Each client has its own items with those of its groups laid over them, and believes in those contacts who are
   *  there. */
  judge(): void {
    const { run } = this.#stage;
    for (const member of this.all) {
      const others = this.all.filter((other) => other !== member && this.#shared(member, other).length > 0);
      member.user.shared = others.map(({ jid }) => jid);
    }
    for (const member of this.all) {
      const { session, believed, user } = member;
      if (session === undefined) continue;
      for (const { from, type } of presencesIn(run.take(session)))
        if (type === 'available' || type === 'unavailable') believed[type === 'available' ? 'add' : 'delete'](from);
      const items = this.all.flatMap((other) => {
        const [{ from, isApproved, isListed }, shared] = [user.item(other.jid), this.#shared(member, other)];
        const name = shared.length > 0 ? (this.#names[other.jid] ?? '') : '';
        return isListed ? [other.jid, name, from ? 'both' : 'none', '', isApproved || '', ...shared].join(' | ') : [];
      });
      const seen = shownTo(this.#people, user).map(({ jid }) => jid);
      run.expect(`the roster of ${session.name}`, [...session.view.roster.values()].sort(), items.sort());
      run.expect(`${session.name} believes in`, [...believed].sort(), seen.sort());
    }
  }

  #shared(member: Member, other: Member): string[] {
    return this.#groupsOf(member).filter((name) => this.#groupsOf(other).includes(name));
  }

  #groupsOf({ jid, account }: Member): string[] {
    const has = (members: readonly string[]): boolean => members.includes(jid) || members.includes('@all');
    return Object.entries(this.#groups).flatMap(([name, members]) => (account === 'there' && has(members) ? name : []));
  }

  #notice(): void {
    for (const member of this.all) if (member.account === 'unnoticed') member.account = 'there';
  }

  #endSession(member: Member): void {
    member.session = undefined;
    for (const state of member.user.sessions) endSession(this.#people, state);
  }

  #forget(member: Member): void {
    member.account = 'none';
    this.#endSession(member);
    removeAccount(this.#people, member.user);
    if (this.#isSpread) this.#notice();
  }

  async #askRemoval({ jid }: Member, asker?: Session): Promise<void> {
    if (asker === undefined) return this.#stage.order({ type: 'account.removing', account: jid as BareJid });
    this.#stage.request(asker, ['set', `<query xmlns="${NS.register}"><remove/></query>`]);
    await this.#stage.settle();
  }

  async #expectAccount({ jid }: Member, isOwed: boolean): Promise<void> {
    const { exists } = await this.#stage.store.perform({ op: 'account.read', account: jid as BareJid });
    this.#stage.run.expect(`${jid} is in the store`, exists, isOwed);
  }
}

export const groupMembers: Model = {
  number: 'T7',
  name: 'rosters and presence follow the shared groups while accounts come and go',
  statement:
    'At each rest a client has its own roster items and those of its groups, also with a cached roster, '
    + 'and believes in exactly those contacts who are there. An account is in its groups from its first login until '
    + 'its removal begins, even if the store fails then.',
  spec: ['RFC 6121 §2.1.6', 'RFC 6121 §2.6', 'RFC 6121 §3.2.2', 'XEP-0077 §3.2'],
  histories: 30,
  async play(run) {
    const profiles = Array.from({ length: 6 }, () => ({ ...plainProfile, roster: true, presence: 0 }));
    const settings = { contacts: run.random.pick(['none', 'both'] as const), config: { registration: true }, profiles };
    const node = run.random.chance(0.35) ? someHomes(run) : undefined;
    const stage = await new Stage(run).start(settings, { node });
    const members = new Members(stage, node !== undefined);
    for (const random of run.steps(14)) {
      const [member, other] = [random.pick(members.all), random.pick(members.all)];
      const [isThere, areFriends] = [member.account !== 'none', member.user.own(other.jid).from];
      await random.weighted<() => Promise<void>>([
        [4, () => members.regroup(random)],
        [isThere ? (member.session ? 1 : 12) : 0, () => members.logIn(member)],
        [member.session ? 1 : 0, () => members.logOut(member)],
        [
          member.session && other !== member && other.account === 'there' ? 6 : 0,
          () => members.answer(member, other, random),
        ],
        [isThere ? 0 : 12, () => members.create(member)],
        [isThere ? 1.5 : 0, () => members.remove(member, random)],
        [areFriends ? 1 : 0, () => members.removeBoth(member, other, random.chance(0.5))],
      ])();
      members.judge();
    }
  },
};
