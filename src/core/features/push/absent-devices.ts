/** Which devices of a group's members its message wakes: those that are not in the room, once until they have entered
 *  it again. Spec: XEP-0357 §7, XEP-0402 §3, THEOREMS T16. Not here: which members are asked about, and when
 *  (rooms/wake-rounds.ts); devices that are in the room (notifier.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { acquire, release } from '../../accounts/account.ts';
import type { PushServices } from '../../accounts/push-services.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { GroupMember, MissedMessage } from '../../kernel/shard-request.ts';
import { admits, isAllowed } from '../../privacy/filter.ts';
import { autojoinOf } from '../../pubsub/bookmarks.ts';
import { Recent } from '../../recent.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Resource } from '../../state/resources.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { unpack } from '../../xml/packed.ts';
import { admitWaking } from '../strangers.ts';
import type { Dispatcher } from './dispatcher.ts';
import { deviceOf } from './push-session.ts';
import { noticeOf } from './push-summary.ts';

/** After so long a new message wakes a device again that has not come: a notification can get lost. */
const REMINDER_MS = 3_600_000;
/** How many pairs of a device and a room, and how many sessions, are remembered. Forgetting one repeats a
 *  notification. */
const MOST_WOKEN = 100_000;
const MOST_SESSIONS = 10_000;

const keyOf = (room: BareJid, account: BareJid, client: string): string => `${room} ${account} ${client}`;

export class AbsentDevices {
  readonly #kernel: Kernel;
  readonly #services: PushServices;
  readonly #dispatcher: Dispatcher;
  /** When a room has woken a device that has not entered it since, in milliseconds since the epoch. */
  readonly #wokenAt = new Recent<number>(MOST_WOKEN);
  /** The names that devices have given themselves, by full JID: a room may name a session that has ended. */
  readonly #names = new Recent<string>(MOST_SESSIONS);

  constructor(kernel: Kernel, services: PushServices, dispatcher: Dispatcher) {
    this.#kernel = kernel;
    this.#services = services;
    this.#dispatcher = dispatcher;
  }

  /** A session has sent available presence to a room, so the next message that its device misses wakes it. */
  entering(resource: Resource, room: BareJid): void {
    this.#wokenAt.take(keyOf(room, resource.account.jid, deviceOf(resource)));
    if (resource.client !== undefined) this.#names.set(resource.jid, resource.client);
  }

  /** Wakes the devices, and ends when a crash would not lose their notifications.
   *  @throws StoreFailure */
  *wake({ room, author, stanza, members }: MissedMessage): Task {
    const message = unpack(stanza);
    yield* this.#kernel.all(members.map((member) => this.#wakeMember(room, author, message, member)));
  }

  *#wakeMember(room: BareJid, author: BareJid, message: Element, member: GroupMember): Task {
    const kernel = this.#kernel;
    const { account } = member;
    const devices = [...new Set((yield* this.#services.read(account)).map(({ client }) => client))];
    const isDue = (client: string): boolean => this.#isDue(room, member, client);
    if (!devices.some(isDue) || !(yield* this.#follows(room, author, message, member))) return;
    const owner = yield* acquire(kernel, account);
    const notice = noticeOf(message, account, kernel.config.pushText?.includes(account) === true);
    const due = devices.filter((client) => {
      return (
        isDue(client) && !owner.isLeaving && admits(kernel, this.#sessionsOf(account, client)[0] ?? owner, message)
      );
    });
    release(kernel, owner);
    for (const client of due) {
      this.#wokenAt.set(keyOf(room, account, client), kernel.at);
      this.#dispatcher.notifyDurably({ account, client }, notice);
    }
    yield* kernel.untilStored() ?? [];
  }

  #isDue(room: BareJid, { account, readers }: GroupMember, client: string): boolean {
    const { at, resources } = this.#kernel;
    // The clock may have been set back.
    if (Math.abs(at - (this.#wokenAt.get(keyOf(room, account, client)) ?? -Infinity)) < REMINDER_MS) return false;
    if (readers.some((jid) => (this.#names.get(jid) ?? jid.slice(account.length + 1)) === client)) return false;
    const isReading = ({ jid }: Resource): boolean => readers.includes(jid) || resources.visits.isStaying(jid, room);
    return !this.#sessionsOf(account, client).some(isReading);
  }

  #sessionsOf(account: BareJid, client: string): readonly Resource[] {
    const sessions = [...(this.#kernel.accounts.get(account)?.resources.values() ?? [])];
    return sessions.filter((session) => !session.isDraining && deviceOf(session) === client);
  }

  /** Whether a member wants to hear of a room. A bookmark says that best, since some clients leave all their rooms
   *  at a logout. */
  *#follows(room: BareJid, author: BareJid, message: Element, member: GroupMember): Task<boolean> {
    const { account, isNew, hasLeft } = member;
    return (yield* this.#autojoin(account, room)) ?? (isNew ? yield* this.#takes(account, author, message) : !hasLeft);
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

  *#autojoin(owner: BareJid, room: BareJid): Task<boolean | undefined> {
    if (this.#kernel.config.pubsub === undefined) return undefined;
    const bounds = { isLast: false, limit: 1, maxLength: Number.MAX_SAFE_INTEGER };
    const page = yield* ask({ op: 'item.read', owner, node: NS.bookmarks, ids: [room], ...bounds });
    const [bookmark] = page?.items ?? [];
    return bookmark && autojoinOf(bookmark);
  }
}
