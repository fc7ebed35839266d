/** Finds what rooms have left among the stored messages of an account. @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { pageLengthOf } from '../../../config/config.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { messageNameOf } from '../../../messages/report.ts';
import { ask, type Task } from '../../../store/task.ts';

export interface Stored {
  readonly room: string;
  readonly id: string;
  /** No client has received it. */
  readonly isWaiting: boolean;
}

/** The messages from the bare JIDs of this server's rooms that wait for an account, or are set aside. */
export function* storedByRooms({ config }: Kernel, account: BareJid): Task<readonly Stored[]> {
  const found: Stored[] = [];
  for (let after = 0, more = true; more;) {
    const page = yield* ask({ op: 'offline.read', account, after, maxBytes: pageLengthOf(config) });
    for (const { xml, aside, archived } of page.messages) {
      const { from: room = '', id = '' } = messageNameOf(xml, account);
      const isOfRoom = archived === undefined && !room.includes('/') && room.endsWith(`@${config.rooms?.domain}`);
      if (isOfRoom) found.push({ room, id, isWaiting: aside === undefined });
    }
    [after, more] = [page.messages.at(-1)?.sequence ?? after, page.more];
  }
  return found;
}
