/** The stored messages of the store in memory: those that wait, and those that are set aside. Not here: the texts that
 *  subscribers share (memory-texts.ts). @module */
import { union } from '../../../machines/inbox/ranges.ts';
import { offlinePage, wantedIn } from '../ledger.ts';
import { notArchived, type Operations, type OperationsOf } from '../operations.ts';
import type { Kept } from './memory-archive.ts';
import { forget, messagesIn } from './memory-inbox.ts';
import { read, retain, type Queue, type Queues } from './memory-queue.ts';
import type { Text } from './memory-texts.ts';

/** @internal */
export function offlineOperations(memory: Queues): OperationsOf<'offline'> {
  return {
    'offline.append': ({ account, archived, ...message }) => {
      const kept = archived === undefined ? undefined : memory.archives.find(account, archived);
      if (archived !== undefined && kept === undefined) throw notArchived(account, archived);
      return append(memory.accounts.get(account), message, kept);
    },
    'offline.share': (request) => {
      const { accounts, room, at, limit, screened = false } = request;
      const message = { at, xml: '', room, limit, screened, isExempt: true, countsExempt: true } as const;
      const hasEnded = request.hasEnded === true || !memory.rooms.isOpen(room);
      return accounts.map((account) =>
        append(memory.accounts.get(account), message, undefined, () => memory.texts.hold(account, request, hasEnded)),
      );
    },
    'offline.read': ({ account, maxBytes, after }) => {
      const found = memory.accounts.get(account);
      if (found === undefined) return { messages: [], more: false };
      return offlinePage(messagesIn(memory, found, wantedIn(found.ledger, after)), found.ledger, maxBytes);
    },
    'offline.remove': ({ account, ranges }) => {
      const found = memory.accounts.get(account);
      if (found !== undefined) forget(memory, found, union(ranges));
      return null;
    },
    'offline.find': ({ account: only, room, part }) =>
      (only === undefined ? [...memory.accounts.keys()] : [only]).flatMap((account) =>
        (memory.accounts.get(account)?.offline ?? [])
          .filter((message) => message.room === room && message.shared === undefined)
          .map(read)
          .filter(({ xml, archived }) => (room !== undefined || archived === undefined) && xml.includes(part))
          .map(({ sequence }) => ({ account, sequence })),
      ),
    'offline.replace': ({ account, sequence, xml }) => {
      const offline = memory.accounts.get(account)?.offline ?? [];
      const message = offline.find((each) => each.sequence === sequence);
      if (message === undefined || message.shared !== undefined || read(message).archived !== undefined) return false;
      offline[offline.indexOf(message)] = { ...message, xml, kept: undefined };
      return true;
    },
  };
}

type Appended = Omit<Parameters<Operations['offline.append']>[0], 'account' | 'archived'>;

/** @param share gives the shared text of the message, once it is taken
 *  @internal */
export function append(
  account: Queue | undefined,
  given: Appended,
  kept?: Kept,
  share?: () => Text,
): ReturnType<Operations['offline.append']> {
  const { at, xml, limit, screened, isExempt, room } = given;
  if (account === undefined) return 'no-account';
  if (account.privacy !== null && screened !== true) return 'guarded';
  const most = given.countsExempt ? limit - account.exempt : limit;
  if (isFull(account, most)) return 'full';
  const sequence = ++account.offlineSequence;
  const rare = { ...(kept && { kept }), ...(isExempt && { isExempt }), ...(share && { shared: share() }) };
  if (isExempt) account.exempt += 1;
  account.offline.push({ sequence, at, xml, room, ...rare });
  return 'stored';
}

/** @internal */
export const isFull = ({ offline, aside, exempt }: Queue, limit: number): boolean =>
  offline.length - aside - exempt >= limit;

/** Forgets the messages that are set aside with some texts, whose rooms have gone or that have expired.
 *  @internal */
export function endTexts({ accounts }: Queues, texts: readonly Text[]): void {
  const holders = new Set(texts.flatMap((text) => (text.hasEnded ? [] : [...text.holders.keys()])));
  for (const text of texts) text.hasEnded = true;
  for (const holder of holders)
    retain(accounts.get(holder) as Queue, ({ isAside, shared }) => !isAside || shared?.hasEnded !== true);
}
