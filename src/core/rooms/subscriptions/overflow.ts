/** Tells a subscriber, once for each room, that further events were not stored for her. The waiting notice is the only
 *  record of that, so it holds across restarts and ends with its receipt. Spec: XEP-0160 §2. Not here: the limit
 *  (../../messages/offline.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { keepNotice } from '../../messages/offline.ts';
import { Recent } from '../../recent.ts';
import { unlessFailed, type Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { storedByRooms } from './stored.ts';

/** Of so many accounts the notices are remembered. For any other the store is read again. */
const MOST_REMEMBERED = 10_000;
const ID_PREFIX = 'overflow.';

/** The rooms of which an account has a notice, or is about to. */
interface Told {
  readonly rooms: Set<string>;
  /** Those that the store had, once it has been read. */
  stored?: ReadonlySet<string>;
}

export class Overflow {
  readonly #kernel: Kernel;
  readonly #told = new Recent<Told>(MOST_REMEMBERED);

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  *tell(account: BareJid, event: Element): Task {
    const { from: room = '', id = '' } = event.attrs;
    const told = this.#told.get(account) ?? { rooms: new Set() };
    if (told.rooms.has(room)) return;
    this.#told.set(account, told);
    told.rooms.add(room);
    told.stored ??= yield* this.#noticesOf(account);
    if (told.stored.has(room)) return;
    const notice = new Element('message', { to: account, from: room, id: ID_PREFIX + id });
    notice.c('overflow', { xmlns: NS.roomOverflow, id });
    notice.c('body').t('This room has more messages than could wait for you. Read them in its archive.');
    if ((yield* keepNotice(this.#kernel, account, notice)) !== 'failed') return;
    told.rooms.delete(room);
    this.#kernel.roomEvents?.retry(account, event);
  }

  forget(account: BareJid): void {
    this.#told.take(account);
  }

  /** If the store can't be read, a second notice is better than none. */
  *#noticesOf(account: BareJid): Task<ReadonlySet<string>> {
    const stored = (yield* unlessFailed(storedByRooms(this.#kernel, account))) ?? [];
    return new Set(stored.filter(({ id, isWaiting }) => isWaiting && id.startsWith(ID_PREFIX)).map(({ room }) => room));
  }
}
