/** The stored messages of the store in memory: those that wait, and those that are set aside. Not here: the texts that
 *  subscribers share (memory-texts.ts). @module */
import { includes, union } from '../../../machines/inbox/ranges.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { addressed } from '../../core/store/shared-operations.ts';
import type { Aside, OfflineMessage } from '../../core/store/store.ts';
import { offlinePage, wantedIn } from '../ledger.ts';
import { namesOf, notArchived, pageOf, type Operations, type OperationsOf } from '../operations.ts';
import type { Kept } from './memory-archive.ts';
import { forget, messagesIn } from './memory-inbox.ts';
import { read, retain, type Queue, type Queues, type Waiting } from './memory-queue.ts';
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
      const { accounts, room, at, limit, screened = false, aside } = request;
      const terms = aside === undefined ? ({ isExempt: true, countsExempt: true } as const) : { aside };
      const message = { at, xml: '', room, limit, screened, ...terms };
      const hasEnded = request.hasEnded === true || !memory.rooms.isOpen(room);
      return accounts.map((account) =>
        append(memory.accounts.get(account), message, undefined, () => memory.texts.hold(account, request, hasEnded)),
      );
    },
    'offline.read': ({ account, maxBytes, after, resource }) => {
      const found = memory.accounts.get(account);
      const { offline = [], ledger } = found ?? {};
      if (found && ledger) return offlinePage(messagesIn(memory, found, wantedIn(ledger, after)), ledger, maxBytes);
      const all = offline.filter(({ sequence, aside }) => (after === undefined ? !aside : sequence > after));
      const skipped = resource === undefined ? {} : skippedIn(all, resource);
      const rest = all.filter(({ sequence }) => sequence > (skipped.start ?? 0));
      return { ...pageOf(readEach(rest, account), maxBytes), ...skipped };
    },
    'offline.remove': ({ account, ranges, aside }) => {
      const found = memory.accounts.get(account);
      if (found === undefined) return null;
      const meant = union(ranges);
      if (found.ledger !== undefined && aside === undefined) return (forget(memory, found, meant), null);
      if (aside === undefined) retain(found, ({ sequence }) => !includes(meant, sequence));
      else found.offline = found.offline.map((each) => (includes(meant, each.sequence) ? setAside(each, aside) : each));
      tidy(found, aside);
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

function skippedIn(messages: readonly Waiting[], resource: string): { start?: number; lastHad?: number } {
  const lastHad = messages.findLast(({ aside }) => aside?.had.includes(resource))?.sequence;
  const first = messages.findIndex(({ sequence, aside }) => aside === undefined || sequence > (lastHad ?? Infinity));
  const start = messages[(first === -1 ? messages.length : first) - 1]?.sequence;
  return { ...(start !== undefined && { start }), ...(lastHad !== undefined && { lastHad }) };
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
  const { at, xml, limit, screened, aside, isExempt, room } = given;
  if (account === undefined) return 'no-account';
  if (account.privacy !== null && screened !== true) return 'guarded';
  const most = given.countsExempt ? limit - account.exempt : limit;
  if (isFull(account, { limit: most, ...(aside && { aside }) })) return 'full';
  const sequence = ++account.offlineSequence;
  const rare = { ...(kept && { kept }), ...(isExempt && { isExempt }), ...(share && { shared: share() }) };
  const message = { sequence, at, xml, room, ...rare };
  if (isExempt) account.exempt += 1;
  account.offline.push(aside === undefined ? message : setAside(message, aside));
  if (aside !== undefined) tidy(account, aside);
  return 'stored';
}

/** @internal */
export const isFull = (account: Queue, { limit, aside }: Pick<Appended, 'limit' | 'aside'>): boolean =>
  aside === undefined && account.offline.length - account.aside - account.exempt >= limit;

/** Messages one by one, so that no more shared texts are copied than a page has room for. */
function* readEach(messages: readonly Waiting[], account: BareJid): Generator<OfflineMessage> {
  for (const each of messages)
    yield each.shared ? { ...read(each), xml: addressed(each.shared.xml)(account) } : read(each);
}

/** Forgets the messages that are set aside with some texts, whose rooms have gone or that have expired.
 *  @internal */
export function endTexts({ accounts }: Queues, texts: readonly Text[]): void {
  const holders = new Set(texts.flatMap((text) => (text.hasEnded ? [] : [...text.holders.keys()])));
  for (const text of texts) text.hasEnded = true;
  for (const holder of holders) tidy(accounts.get(holder) as Queue);
}

const setAside = (message: Waiting, { had, at }: Aside): Waiting => ({
  ...message,
  aside: { had: namesOf(message.aside?.had ?? [], had), at: message.aside?.at ?? at },
});

/** Counts what is set aside, and forgets of it what is too old or too much. */
function tidy(
  account: Queue,
  { since, limit }: Pick<Aside, 'since' | 'limit'> = { since: -Infinity, limit: Infinity },
): void {
  const young = account.offline.filter(({ aside, shared }) => aside && aside.at >= since && shared?.hasEnded !== true);
  const kinds = [young.filter(({ room }) => room === undefined), young.filter(({ room }) => room !== undefined)];
  const kept = new Set(kinds.flatMap((all) => all.slice(Math.max(0, all.length - limit))));
  retain(account, (message) => message.aside === undefined || kept.has(message));
  account.aside = kept.size;
  account.exempt &&= account.offline.filter(({ isExempt, aside }) => isExempt && aside === undefined).length;
}
