/** Tells a subscriber, once for each room, that further events were not stored for her. The waiting notice is the only
 *  record of that, so it holds across restarts and ends with its receipt. Spec: XEP-0160 §2. Not here: the limit
 *  (../../messages/offline.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { keepNotice } from '../../messages/offline.ts';
import { Recent } from '../../recent.ts';
import { askOfflineStore } from '../../store/offline-operations.ts';
import { unlessFailed, type Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { storedByRooms, type Stored } from './stored.ts';

/** Of so many accounts the notices are remembered. For any other the store is read again. */
const MOST_REMEMBERED = 10_000;
const ID_PREFIX = 'overflow.';

/** The rooms of which an account has a notice, or is about to. */
interface Told {
  readonly rooms: Set<string>;
  /** Those that the store had, once it has been read whole. */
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
    // If the store can't be read, a second notice is better than none.
    if (yield* unlessFailed(this.#hasNotice(account, room as BareJid, told))) return;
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

  /** All absent subscribers of a room reach the limit at once, so their queues are read only if there is no index. */
  *#hasNotice(account: BareJid, room: BareJid, told: Told): Task<boolean> {
    const kernel = this.#kernel;
    if (kernel.config.indexesOffline === true) {
      const keys = yield* askOfflineStore({ op: 'offline.find', room, account, part: ` id="${ID_PREFIX}` });
      if (keys.length === 0) return false;
    }
    const isNotice = ({ id, isWaiting }: Stored): boolean => isWaiting && id.startsWith(ID_PREFIX);
    told.stored ??= new Set((yield* storedByRooms(kernel, account)).filter(isNotice).map((each) => each.room));
    return told.stored.has(room);
  }
}
