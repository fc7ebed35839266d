/** Carries out a log's requests to the store. Spec: XEP-0160, XEP-0191 §3.3, DESIGN D10, D25, D33. Not here: when each
 *  is due (machines/inbox/storage.ts). @module */
import { parse } from 'ltx';
import { noteLog } from '../../../../machines/account/advance.ts';
import { RangeSet } from '../../../../machines/inbox/range-set.ts';
import type { Inbox, Save, Traits } from '../../../../machines/inbox/state.ts';
import { sendersOf } from '../../../../machines/inbox/senders.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { textOf } from '../../archive/marked.ts';
import { pageLengthOf } from '../../config/config.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { expiryTime } from '../../kernel/expiry-time.ts';
import { roomOf, stamped } from '../offline.ts';
import { followUp, messageNameOf } from '../report.ts';
import { sharedTextOf } from '../shared-text.ts';
import { admits, itemAgainst } from '../../privacy/filter.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import type { Account } from '../../state/resources.ts';
import type { LogMessage, UnsavedText } from '../../store/inbox-operations.ts';
import { MessageEntry } from './entry.ts';

/** What is set aside at this time doesn't expire. It is the last day that a store's column of dates can hold. */
export const NEVER = Date.UTC(9999, 11, 31);

/** What was set aside before this time is out of date. */
const oldestAside = (kernel: Kernel): number => expiryTime(kernel) - (kernel.config.asideTime ?? 0);

export function readTexts(kernel: Kernel, account: Account, log: Inbox, asked: RangeSet): void {
  const answer = (positions: RangeSet, found?: readonly MessageEntry[]): void =>
    void noteLog(kernel, account, { type: 'read.answered', positions, found });
  const replied = ({ messages, upTo }: { readonly messages: readonly LogMessage[]; readonly upTo: number }): void => {
    const kept = messages.filter((message) => !isExpired(kernel, log, message) && !isBlocked(kernel, account, message));
    answer(
      asked.intersection(RangeSet.upTo(upTo)),
      kept.map((message) => entryOf(kernel, account, log, message)),
    );
  };
  const request = { account: account.jid, positions: asked.ranges, maxBytes: pageLengthOf(kernel.config) };
  kernel.ask({ op: 'inbox.read', ...request }, replied, () => answer(asked));
}

export const isExpired = (kernel: Kernel, { needs }: Inbox, { sequence, at, asideAt = at }: LogMessage): boolean =>
  needs.isAside(sequence) && asideAt < oldestAside(kernel);

/** Whether the user has blocked a message's sender since. An active list speaks for its session only. */
function isBlocked(kernel: Kernel, account: Account, { xml }: LogMessage): boolean {
  const stanza = account.privacy && parse(xml);
  if (stanza === undefined) return false;
  let isAdmitted = admits(kernel, account, stanza);
  for (const session of account.resources.values()) {
    const item = itemAgainst(kernel, session, stanza);
    if (item === undefined) isAdmitted = true;
    else followUp(kernel, xml, account.jid, { code: 'blocked-in-store', session: session.jid, item });
  }
  return !isAdmitted;
}

const STORED: Traits = { routingType: 'chat', isStorable: true, isForTheMoment: false, hasCarbons: true };

function entryOf(kernel: Kernel, { jid }: Account, { needs }: Inbox, message: LogMessage): MessageEntry {
  const { sequence, at, archived } = message;
  const room = (['event', 'invitation'] as const).find((each) => needs.ofRooms[each].has(sequence));
  const [xml, { from = '', type }] = [textOf(kernel, jid, message), messageNameOf(message.xml, jid)];
  const entry = new MessageEntry({ ...STORED, room }, sendersOf({ from, type }), parseJid(jid) as Jid, at, xml);
  [entry.position, entry.archived, entry.isArchived] = [sequence, archived, archived !== undefined];
  entry.fate = 'stored';
  return entry;
}

function textToSave(kernel: Kernel, { position, at, xml: own, event, traits }: MessageEntry): UnsavedText {
  const end = event?.hasEnded === true && ({ hasEnded: true } as const);
  const known = event?.sharedText?.();
  if (known !== undefined) return { position, at, shared: known, ...end };
  const message = parse(own);
  const xml = stamped(kernel, message, at);
  const shared = sharedTextOf(kernel.config, message, xml);
  if (shared !== undefined) return { position, at, shared, ...end };
  const exemption = traits.room === 'invitation' && ({ room: message.attrs.from as BareJid, isExempt: true } as const);
  return { position, at, xml, ...roomOf(kernel, message), ...exemption };
}

export function saveLedger(kernel: Kernel, account: Account, save: Save): void {
  const answer = (isDone: boolean) => (): void =>
    void noteLog(kernel, account, { type: 'save.answered', save, isDone });
  // The name of a removed account may be somebody else's by now.
  if (account.isLeaving || account.exists !== true) return kernel.steps.defer(answer(true));
  const request = {
    account: account.jid,
    ledger: save.ledger,
    texts: save.entries.map((entry) => textToSave(kernel, entry as MessageEntry)),
    lasting: save.lasting,
    lastingAt: kernel.config.keepsStored === false ? kernel.at : NEVER,
    aside: { since: oldestAside(kernel), limit: kernel.config.offlineLimit },
  };
  const saved = (count: number): void => {
    if (count > 0) kernel.observers.onGivenUp?.({ account: account.jid, count });
    answer(true)();
  };
  kernel.ask({ op: 'inbox.save', ...request }, saved, () => {
    answer(false)();
    // On a full disk people go on talking.
    for (const entry of account.log?.unsaved ?? []) (entry as MessageEntry).onSecured?.();
  });
}
