/** The stored messages of a log, for a client that fetches them itself. Spec: XEP-0013 §2.2, §2.5, DESIGN D10, D19.
 *  Not here: the protocol (modules/features/retrieval). @module */
import { noteLog } from '../../../../machines/account/advance.ts';
import { RangeSet } from '../../../../machines/inbox/range-set.ts';
import { fetchableBy } from '../../../../machines/inbox/sessions.ts';
import type { Reader } from '../../../../machines/inbox/state.ts';
import type { Ranges } from '../../../../machines/inbox/ranges.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Resource } from '../../state/resources.ts';
import type { LogMessage } from '../../store/inbox-operations.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { isExpired } from './storage.ts';

/** A client's own removals move its place, and must not hide what it was shown before. */
function visibleTo(reader: Reader): RangeSet {
  const { inbox, shown, session } = reader;
  const kept = shown.intersection(inbox.needs.aside).difference(inbox.needs.hadBy(session.resourcepart));
  return fetchableBy(reader).union(kept);
}

interface Page {
  readonly messages: readonly LogMessage[];
  readonly more: boolean;
}

/** The next page behind a position. */
export function* readVisible(kernel: Kernel, session: Resource, after: number, maxBytes: number): Task<Page> {
  const [{ account }, reader] = [session, session.reader as Reader];
  const positions = visibleTo(reader);
  positions.deleteUpTo(after);
  while (positions.size > 0) {
    const page = yield* ask({ op: 'inbox.read', account: account.jid, positions: positions.ranges, maxBytes });
    const messages = page.messages.filter((message) => !isExpired(kernel, reader.inbox, message));
    positions.deleteUpTo(page.upTo);
    if (messages.length > 0) return { messages, more: positions.size > 0 };
  }
  return { messages: [], more: false };
}

/** @returns the wait for the save, after which a crash brings none of them back */
export function removeVisible(kernel: Kernel, session: Resource, ranges: Ranges): Task | undefined {
  const [{ account }, reader] = [session, session.reader as Reader];
  const positions = visibleTo(reader).intersection(new RangeSet(ranges));
  noteLog(kernel, account, { type: 'fetch.removed', reader, positions });
  noteLog(kernel, account, { type: 'save.wanted' });
  return kernel.untilStored();
}
