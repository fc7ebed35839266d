/** Tells an account's conversation with a group of the group's messages, and wakes the devices that are not in the
 *  room. Spec: XEP-0357 §7, XEP-0402 §3, THEOREMS T16. Not here: which members are asked about, and when
 *  (rooms/wake-rounds.ts); devices that are in the room (features/push/notifier.ts), and their receipts
 *  (group-receipts.ts). @module */
import type { Element } from 'ltx';
import { isStaying } from '../../../../machines/resource/record.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { acquire, release } from '../../accounts/account.ts';
import { notifierOf } from '../features/push/module.ts';
import { deviceOf } from '../features/push/push-session.ts';
import { admitWaking } from '../features/strangers.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { GroupMember, MissedMessage } from '../../kernel/shard-request.ts';
import { admits, isAllowed } from '../../privacy/filter.ts';
import { autojoinOf } from '../pubsub/bookmarks.ts';
import { Recent } from '../../support/recent.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Position, Unread } from '../../state/parcel.ts';
import type { Account, Resource } from '../../state/resources.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { unpack } from '../../xml/packed.ts';
import type { Conversation } from './conversation.ts';
import type { Conversations } from './conversations.ts';
import { devicesOf } from './devices.ts';
import type { Documents } from './documents.ts';
import type { Followed } from './followed.ts';
import { copyName, findCopy, isDiscarding, nameIn } from './group-copies.ts';
import type { GroupReceipts } from './group-receipts.ts';
import type { Positions } from './positions.ts';
import { isReported } from './reported.ts';
import { keptId, unreadOf } from './unread.ts';

/** After so long a notification no longer stands for a device that has not come: one can get lost. */
const REMINDER_MS = 3_600_000;
/** How many ended sessions and memberships are remembered. */
const MOST_ENDED = 10_000;

/** A session that has ended, with the names of the last copies that it has lost. */
interface Ended {
  readonly generation: number;
  readonly device: string;
  readonly lost: readonly string[];
}

/** One message of a group, for one member. */
interface Said {
  readonly member: GroupMember;
  readonly author: BareJid;
  readonly message: Element;
  readonly unread: Unread;
  /** The `id` of its copies. */
  readonly id: string | undefined;
  /** The member's devices with push. */
  readonly devices: readonly string[];
}

export class Groups {
  readonly #kernel: Kernel;
  readonly #documents: Documents;
  readonly #receipts: GroupReceipts;
  readonly #followed: Followed;
  readonly #positions: Positions;
  /** By full JID, since a round may name a session that has ended. */
  readonly #ended = new Recent<Ended>(MOST_ENDED);
  /** By account and room, the number of the last removal. One can overtake a round that waits for the store. */
  readonly #removals = new Recent<number>(MOST_ENDED);
  #lastRemoval = 0;

  constructor(kernel: Kernel, documents: Documents, receipts: GroupReceipts, positions: Positions, followed: Followed) {
    this.#kernel = kernel;
    this.#documents = documents;
    this.#receipts = receipts;
    this.#followed = followed;
    this.#positions = positions;
  }

  /** A session is about to give up its copies. */
  losing(session: Resource): void {
    const { jid, generation, account } = session;
    if (!this.#documents.mayMatter(account.jid)) return void this.#ended.take(jid);
    const known = this.#ended.get(jid);
    const before = known?.generation === generation ? known.lost : [];
    const lost = [...new Set([...before, ...this.#kernel.inboxes.broadcastsTo(session).map(nameIn)])];
    this.#ended.set(jid, { generation, device: deviceOf(session), lost });
  }

  /** Takes a message of a group of this server, and ends when a crash would not lose its notifications.
   *  @throws StoreFailure */
  *take({ room, author, stanza, members, id, archiveId }: MissedMessage): Task {
    const message = unpack(stanza);
    const from = author === room ? undefined : author;
    const unread = { type: 'groupchat', conversation: room, from, id: keptId(id), archiveId } as const;
    yield* this.#kernel.all(members.map((member) => this.#tell({ member, author, message, unread, id })));
  }

  /** Takes what a room elsewhere sends to the bare JID of a member who is not in it. Anybody can send that, so only a
   *  bookmark or her own request makes it her group. */
  takeRemote(account: BareJid, message: Element): void {
    const unread = this.#documents.mayMatter(account) ? unreadOf(this.#kernel, message, account) : undefined;
    if (unread === undefined) return;
    const member = { account, hasLeft: true, isNew: false, readers: [] };
    this.#kernel.run(this.#tell({ member, author: unread.conversation as BareJid, message, unread, id: unread.id }));
  }

  /** A message of a room is retracted or erased. */
  retracted(account: BareJid, room: BareJid, position: Position): void {
    this.#documents.use(account, (all) => all?.retract('groupchat', room, position));
  }

  /** An account is no longer a member of a room, or the room is gone. */
  removed(account: BareJid, room: BareJid): void {
    this.#removals.set(`${account} ${room}`, (this.#lastRemoval += 1));
    this.#receipts.cancel(account, room);
    this.#documents.use(account, (all) => {
      const conversation = all?.find('groupchat', room);
      if (conversation !== undefined) all?.advance(conversation, { type: 'conversation.left' });
    });
  }

  *#tell(given: Omit<Said, 'devices'>): Task {
    const kernel = this.#kernel;
    const { member, author, message, unread, id } = given;
    const [{ account }, lastRemoval] = [member, this.#lastRemoval];
    if (this.#positions.hasRead(account, unread)) return;
    const readers = id === undefined ? [] : this.#readersOf(given).filter((each) => !isDiscarding(each));
    const isWatched = this.#documents.mayMatter(account) || kernel.events.wants('session.ended');
    if (readers.length > 0 && isWatched) this.#receipts.expect(account, readers, unread, id);
    if (!this.#documents.mayMatter(account)) return;
    const said = { member, author, message, unread, id, devices: yield* devicesOf(kernel, account) };
    const lacks = this.#isMissed(said) || said.devices.some((device) => !this.#hasHad(said, device));
    if (!lacks || (said.devices.length === 0 && !isReported(kernel))) return yield* kernel.untilStored() ?? [];
    const isCounted = yield* this.#documents.using(account, (all) => all === undefined || this.#countOnly(all, said));
    if (isCounted) return;
    const devices = yield* this.#followers(said);
    const [wanted, follows] = [{ ...said, devices: devices ?? [] }, devices !== undefined];
    const owner = yield* acquire(kernel, account);
    try {
      if ((this.#removals.get(`${account} ${unread.conversation}`) ?? 0) > lastRemoval) return;
      yield* this.#documents.using(account, (all) => all && this.#notify(all, wanted, owner, follows));
    } finally {
      release(kernel, owner);
    }
    yield* kernel.untilStored() ?? [];
  }

  /** Counts a message for which all notifications stand already. That asks the store nothing, and writes nothing.
   *  @returns false if somebody may have to be told */
  #countOnly(all: Conversations, said: Said): boolean {
    const conversation = all.find('groupchat', said.unread.conversation);
    if (conversation?.visitor !== undefined && !said.member.readers.includes(conversation.visitor)) {
      const hasStayed = this.#readersOf(said).some(({ jid }) => jid === conversation.visitor);
      if (!hasStayed) all.advance(conversation, { type: 'conversation.opened' });
    }
    const stands = conversation?.phase === 'notified' || (conversation?.phase === 'sent' && !this.#isMissed(said));
    if (!stands || said.devices.some((device) => this.#isDue(conversation, said, device))) return false;
    this.#advance(all, conversation, said);
    return true;
  }

  #notify(all: Conversations, said: Said, owner: Account, follows: boolean): void {
    const kernel = this.#kernel;
    const { message, member, devices } = said;
    const conversation = all.of(said.unread);
    const isAdmitted = (device: string): boolean =>
      admits(kernel, this.#sessionsOf(owner.jid).find((each) => deviceOf(each) === device) ?? owner, message);
    const admitted = devices.filter(isAdmitted);
    const isHeard = follows && owner.exists === true && !owner.isLeaving;
    if (!isHeard || (admitted.length === 0 && !admits(kernel, owner, message))) {
      if (conversation.isGroup)
        all.advance(conversation, { type: member.hasLeft ? 'conversation.left' : 'conversation.muted' });
      return;
    }
    // She may have read it, or have entered, while the store was asked.
    if (this.#positions.hasRead(owner.jid, said.unread)) return;
    if (!this.#isMissed(said) && admitted.every((device) => this.#hasHad(said, device))) return;
    if (!this.#advance(all, conversation, said)) return;
    const due = admitted.filter((device) => this.#isDue(conversation, said, device));
    for (const device of due) all.noteWoken(conversation, device);
    notifierOf(kernel)?.wake(owner.jid, due, message);
  }

  #advance(all: Conversations, conversation: Conversation, said: Said): boolean {
    conversation.isGroup = true;
    all.add(conversation, said.unread, said.member.count);
    return all.advance(conversation, { type: this.#isMissed(said) ? 'message.missed' : 'message.sent' }, said.unread);
  }

  #isDue({ woken }: Conversation, said: Said, device: string): boolean {
    // The clock may have been set back.
    return Math.abs(this.#kernel.at - (woken.get(device) ?? -Infinity)) >= REMINDER_MS && !this.#hasHad(said, device);
  }

  /** Whether a session of a device was sent the message, or has entered since. */
  #hasHad(said: Said, device: string): boolean {
    const { account, readers } = said.member;
    const isOfDevice = (jid: string): boolean =>
      (this.#ended.get(jid)?.device ?? jid.slice(account.length + 1)) === device;
    return readers.some(isOfDevice) || this.#readersOf(said).some((session) => deviceOf(session) === device);
  }

  /** Whether no client has the message, or is connected to get it. */
  #isMissed(said: Said): boolean {
    const sessions = this.#readersOf(said);
    if (sessions.length + said.member.readers.length === 0) return true;
    const name = copyName(said.unread.conversation, said.id);
    // Of a session that has ended with a former home, no receipt is known.
    const hasGoneWithIt = (jid: string): boolean =>
      !sessions.some((each) => each.jid === jid) && this.#ended.get(jid)?.lost.includes(name) === false;
    const lacks = (session: Resource): boolean =>
      session.isDetached
      && (said.id === undefined || isDiscarding(session) || findCopy(this.#kernel, session, name) !== undefined);
    return sessions.every(lacks) && !said.member.readers.some(hasGoneWithIt);
  }

  #readersOf({ member: { account, readers }, unread }: Pick<Said, 'member' | 'unread'>): readonly Resource[] {
    const sessions = [...(this.#kernel.accounts.get(account)?.resources.values() ?? [])];
    return sessions.filter((each) => readers.includes(each.jid) || isStaying(each, unread.conversation));
  }

  #sessionsOf(account: BareJid): readonly Resource[] {
    return [...(this.#kernel.accounts.get(account)?.resources.values() ?? [])].filter(({ isDraining }) => !isDraining);
  }

  /** The devices on which a member wants to hear of a room; undefined if she wants to hear nothing. A bookmark says
   *  that best, since some clients leave all their rooms at a logout. Siskin asks a room whatever hers says. */
  *#followers({ member, author, message, unread, devices }: Said): Task<readonly string[] | undefined> {
    const [{ account, isNew, hasLeft }, room] = [member, unread.conversation];
    const autojoin = yield* this.#autojoin(account, room);
    if (autojoin ?? (isNew ? yield* this.#takes(account, author, message) : !hasLeft)) return devices;
    if (!hasLeft) return undefined;
    const { asked, stays } = yield* this.#followed.read(account);
    if (asked.has(room)) return devices;
    const staying = devices.filter((device) => stays.get(device)?.has(room));
    return autojoin === undefined && staying.length > 0 ? staying : undefined;
  }

  /** Whether the author could write to the account directly. A blocked room must not use up the quota of strangers. */
  *#takes(account: BareJid, author: BareJid, message: Element): Task<boolean> {
    const kernel = this.#kernel;
    const [to, from] = [parseJid(account), parseJid(author)];
    if (to === undefined || from === undefined) return false;
    const owner = yield* acquire(kernel, account);
    const isBlocked = !isAllowed(kernel, owner, 'message', from) || !admits(kernel, owner, message);
    release(kernel, owner);
    return !isBlocked && (yield* admitWaking(kernel, to, from));
  }

  *#autojoin(owner: BareJid, room: string): Task<boolean | undefined> {
    if (this.#kernel.config.pubsub === undefined) return undefined;
    const bounds = { isLast: false, limit: 1, maxLength: Number.MAX_SAFE_INTEGER };
    const page = yield* ask({ op: 'item.read', owner, node: NS.bookmarks, ids: [room], ...bounds });
    const [bookmark] = page?.items ?? [];
    return bookmark && autojoinOf(bookmark);
  }
}
