/** Makes events anew from a room's archive, after a crash or a failure of the store. A former subscriber gets
 *  those from before her subscription ended. Spec: THEOREMS T15. Not here: who writes the notes (publisher.ts,
 *  ../../../messages/unreceived-events.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { STORE_RETRY_MS } from '../../../../../machines/resource/clock.ts';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { idsOf } from '../../../archive/marked.ts';
import { pageLengthOf } from '../../../config/config.ts';
import { deliver, isLocal, isOfDomain } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { RoomEventsNote } from '../../../kernel/shard-request.ts';
import { deliverMessage } from '../../../messages/admission.ts';
import { stamp } from '../../../messages/offline.ts';
import { missedOf } from '../../missed/missed.ts';
import { parseJid, type Jid } from '../../../stanzas/jid.ts';
import { eventFor, type Publication } from '../../../stanzas/room-event.ts';
import type { ArchivedMessage, ArchivePage } from '../../../store/archive-operations.ts';
import type { RoomRecord } from '../../../store/store.ts';
import { ask, type Task } from '../../../store/task.ts';
import { formerSubscribersIn, isBeforeEnd } from '../state/former-subscribers.ts';
import { stanzaIdElement } from '../state/identifiers.ts';
import type { FormerSubscriber } from '../state/room.ts';
import { publicationOf } from './publication.ts';
import { storedByRooms } from './stored.ts';

const TIMER = 'retry events';

type NoteAuthor = (publication: Publication, author: BareJid | undefined) => void;

/** A note that this core has yet to carry out. */
interface Retry {
  readonly owner: BareJid;
  note: RoomEventsNote;
}

/** A user who may lack events. */
interface Reader {
  readonly to: Jid;
  /** The nodes to which she is subscribed now. */
  readonly nodes: readonly string[];
  readonly former: FormerSubscriber | undefined;
}

/** The present and former subscribers among some users, or among all that a room lists. */
function readersIn(record: RoomRecord, users: readonly string[] | undefined): Reader[] {
  const subscriptions = new Map<string, readonly string[] | undefined>(
    record.affiliations.map(({ jid, subscription }) => [jid, subscription?.nodes]),
  );
  const formerOf = formerSubscribersIn(record);
  return [...(users ?? subscriptions.keys())].flatMap((user) => {
    const [nodes, former] = [subscriptions.get(user), formerOf(user)];
    const to = (nodes ?? former) && parseJid(user);
    return to === undefined ? [] : { to, nodes: nodes ?? [], former };
  });
}

const isFor = ({ nodes, former }: Reader, node: string, message: ArchivedMessage): boolean =>
  nodes.includes(node) || (former?.nodes.includes(node) === true && isBeforeEnd(message, former));

export class EventRecovery {
  readonly #kernel: Kernel;
  readonly #noteAuthor: NoteAuthor;
  readonly #retries = new Map<string, Retry>();

  constructor(kernel: Kernel, noteAuthor: NoteAuthor) {
    this.#kernel = kernel;
    this.#noteAuthor = noteAuthor;
  }

  /** Carries out a note. It doesn't wait for other homes, which may be waiting for this one to open.
   *  @throws StoreFailure */
  *recover(owner: BareJid, note: RoomEventsNote): Task {
    const kernel = this.#kernel;
    const { room, users = owner === room ? undefined : [owner] } = note;
    const record = kernel.config.archive === undefined ? null : yield* ask({ op: 'room.read', room });
    const tasks: Task[] = [];
    for (const reader of record === null ? [] : readersIn(record, users)) {
      const jid = reader.to.bare;
      const own = { ...note, users: [jid] };
      if (kernel.home?.isNeighbour(reader.to) !== true) tasks.push(this.#repeat(reader, note));
      else {
        const asking = kernel.home.askAt(jid, { type: 'events.recover', to: jid, note: own });
        kernel.run(asking, undefined, () => this.schedule(owner, own));
      }
    }
    yield* kernel.all(tasks);
  }

  /** Has a note carried out after a pause, and again until that succeeds. */
  schedule(owner: BareJid, note: RoomEventsNote): void {
    const key = [owner, note.room, ...(note.users ?? [])].join(' ');
    if (this.#retries.size === 0) this.#kernel.startTimer(TIMER, '', () => this.#retry(), STORE_RETRY_MS);
    const retry = this.#retries.get(key) ?? { owner, note };
    if (note.first < retry.note.first) retry.note = note;
    this.#retries.set(key, retry);
    this.#kernel.notes?.owe(retry, owner, '', retry.note);
  }

  #retry(): void {
    const kernel = this.#kernel;
    // A core that ends leaves its notes to the next.
    if (!kernel.shutdown.hasTag('serving')) return;
    const due = [...this.#retries.values()];
    this.#retries.clear();
    for (const retry of due) {
      const done = (): void => kernel.notes?.release(retry);
      kernel.run(this.recover(retry.owner, retry.note), done, () => {
        this.schedule(retry.owner, retry.note);
        done();
      });
    }
  }

  *#repeat(reader: Reader, { room, first, since }: RoomEventsNote): Task {
    const kernel = this.#kernel;
    const { to, nodes, former } = reader;
    const query = { op: 'archive.read', owner: room, isLast: false, maxLength: pageLengthOf(kernel.config) } as const;
    const start = since ?? (yield* ask({ ...query, ids: [first], limit: 1 }))?.messages[0]?.at ?? 0;
    const stored = new Set(isLocal(kernel, to) ? (yield* storedByRooms(kernel, to.bare)).map(({ id }) => id) : []);
    let after: number | undefined;
    do {
      const range = { start, limit: kernel.sizes.recoveryPage, ...(after !== undefined && { after }) };
      const page: ArchivePage | null = yield* ask({ ...query, ...range });
      const messages = page?.messages.filter(({ id }) => id >= first) ?? [];
      yield* this.#deliver(
        to,
        messages.flatMap((each) => this.#eventOf(room, each, reader) ?? []),
        stored,
      );
      const last = page?.more === true ? page.messages.at(-1) : undefined;
      after = last && (nodes.length > 0 || (former && isBeforeEnd(last, former))) ? last.id : undefined;
    } while (after !== undefined);
  }

  #eventOf(room: BareJid, archived: ArchivedMessage, reader: Reader): Element | undefined {
    const id = idsOf(this.#kernel, room).idOf(archived.id);
    const message = parse(archived.xml);
    message.cnode(stanzaIdElement(room, id));
    const publication = publicationOf(room, id, message);
    if (!publication.isStorable || !isFor(reader, publication.node, archived)) return undefined;
    this.#noteAuthor(publication, archived.sender);
    const event = eventFor(publication, reader.to.bare);
    stamp(this.#kernel, event, archived.at);
    return event;
  }

  /** @param stored the ids of the events that the store has, though perhaps nobody was woken for them */
  *#deliver(to: Jid, events: readonly Element[], stored: ReadonlySet<string | undefined>): Task {
    const kernel = this.#kernel;
    if (!isOfDomain(kernel, to)) return events.forEach((event) => deliver(kernel, event, to));
    function* admit(event: Element): Task {
      if (!stored.has(event.attrs.id)) yield* deliverMessage(kernel, event, to) ?? [];
    }
    yield* kernel.all(events.map(admit));
    yield* missedOf(kernel).chats.recover(
      to.bare,
      events.filter(({ attrs }) => stored.has(attrs.id)),
    );
  }
}
