/** Waits for a member's receipt of a group's last message. Her sessions in the room may be dead without anybody
 *  knowing, and if all lose their copies, she has missed it. Spec: XEP-0198 §4, THEOREMS T16. Not here: how a copy is
 *  found (group-copies.ts), members who are not in the room (group-messages.ts). @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Unread } from '../../state/parcel.ts';
import type { Resource } from '../../state/resources.ts';
import type { Task } from '../../store/task.ts';
import type { Documents } from './documents.ts';
import { copyName, findCopy } from './group-copies.ts';
import { isReported } from './reported.ts';

/** The wait of one account in one group. */
interface Wait {
  /** The last message. It stands for the earlier ones, which a session gets first. */
  unread: Unread;
  /** The sessions that may yet receive it. */
  sessions: Set<Resource>;
  /** A client was connected when one of the messages came, so the event of that one has not named her as absent. */
  isUnnamed: boolean;
  /** Told of the end of the wait, with the room if she has missed something that no event has named her for. */
  readonly settled: ((missedIn: string | undefined) => void)[];
}

export class GroupReceipts {
  readonly #kernel: Kernel;
  readonly #documents: Documents;
  readonly #waits = new Map<BareJid, Map<string, Wait>>();

  constructor(kernel: Kernel, documents: Documents) {
    this.#kernel = kernel;
    this.#documents = documents;
  }

  /** Waits for one of the sessions that were sent a message to receive it.
   *  @param id the one that its copies have */
  expect(account: BareJid, sessions: readonly Resource[], unread: Unread, id: string | undefined): void {
    const { conversation: room } = unread;
    const copies = sessions.map((session) => findCopy(this.#kernel, session, copyName(room, id)));
    if (copies.includes(undefined)) return this.#receive(account, room);
    const waits = this.#waits.get(account) ?? new Map<string, Wait>();
    const open = new Set(sessions);
    const wait = waits.get(room) ?? { unread, sessions: open, isUnnamed: false, settled: [] };
    this.#waits.set(account, waits.set(room, Object.assign(wait, { unread, sessions: open })));
    wait.isUnnamed ||= sessions.some(({ isDetached }) => !isDetached);
    if (wait.isUnnamed && isReported(this.#kernel))
      this.#kernel.notes?.owe(wait, account, '', { type: 'missed', room });
    sessions.forEach((session, index) =>
      copies[index]?.((isReceived) => {
        if (this.#waits.get(account)?.get(room)?.sessions !== open) return;
        if (isReceived) this.#receive(account, room);
        else if (open.delete(session)) this.#review(account, wait);
      }),
    );
  }

  /** The waits that the end of a session may decide.
   *  @returns for each, a function that takes who is to be told of its end */
  awaitedFrom(session: Resource): readonly ((settled: Wait['settled'][number]) => void)[] {
    const isLast = ({ sessions, isUnnamed }: Wait): boolean =>
      isUnnamed && sessions.has(session) && [...sessions].every((each) => each === session || each.isDetached);
    const waits = [...(this.#waits.get(session.account.jid)?.values() ?? [])];
    return waits.filter(isLast).map((wait) => (settled) => void wait.settled.push(settled));
  }

  /** Gives up the wait in a room, or all waits of an account. */
  cancel(account: BareJid, room?: string): void {
    const waits = this.#waits.get(account);
    for (const [each, wait] of waits ?? []) {
      if (each !== (room ?? each)) continue;
      waits?.delete(each);
      this.#kernel.notes?.release(wait);
      for (const settled of wait.settled.splice(0)) settled(undefined);
    }
    if (waits?.size === 0) this.#waits.delete(account);
  }

  /** Tells the conversation that no client has received a message. */
  *lose(account: BareJid, unread: Unread): Task {
    yield* this.#documents.using(account, (all) => {
      const conversation = all?.of(unread);
      if (all === undefined || conversation === undefined) return;
      conversation.isGroup = true;
      all.add(conversation, unread, 0);
      all.advance(conversation, { type: 'copy.lost' }, unread);
    });
  }

  #receive(account: BareJid, room: string): void {
    this.cancel(account, room);
    if (!this.#documents.mayBeBehind(account)) return;
    this.#documents.use(account, (all) => {
      const conversation = all?.find('groupchat', room);
      if (conversation && conversation.phase !== 'sent') all?.advance(conversation, { type: 'message.received' });
    });
  }

  /** A session that sleeps may still receive the message, but nobody knows when. */
  #review(account: BareJid, wait: Wait): void {
    const { unread, sessions, isUnnamed } = wait;
    if ([...sessions].some(({ isDetached }) => !isDetached)) return;
    wait.isUnnamed = false;
    for (const settled of wait.settled.splice(0)) settled(isUnnamed ? unread.conversation : undefined);
    const finish = (): void => {
      if (wait.sessions === sessions && sessions.size === 0) this.cancel(account, unread.conversation);
      if (!wait.isUnnamed) this.#kernel.notes?.release(wait);
    };
    if (isUnnamed) this.#kernel.run(this.lose(account, unread), finish);
    else finish();
  }
}
