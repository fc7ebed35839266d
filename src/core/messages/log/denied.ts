/** Ends what waits in a log's memory when the user blocks its sender. Spec: XEP-0191 §3.3, XEP-0016 §2.2. Not here: the
 *  messages that are stored, which are tested when they are read (storage.ts). @module */
import { parse } from 'ltx';
import { noteLog } from '../../../../machines/account/advance.ts';
import { copiesOf, isUnsent } from '../../../../machines/inbox/copies.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { isRefusal, reachOf } from '../reach.ts';
import type { Parcel } from '../../state/parcel.ts';
import type { Resource } from '../../state/resources.ts';
import { announceRefused } from './announce.ts';
import { MessageEntry } from './entry.ts';

/** A message that another session admits stays in the log. */
export function refuseDenied(kernel: Kernel, session: Resource, isAdmitted: (parcel: Parcel) => boolean): void {
  const { account, reader } = session;
  if (reader === undefined || reader.unsentSize === 0) return;
  for (const { receipt } of kernel.inboxes.takeParcels(session, (parcel) => !isAdmitted(parcel))) receipt?.(false);
  for (const { entry, stage, position } of copiesOf(reader)) {
    if (stage !== 'held' || !(entry instanceof MessageEntry) || entry.isBlocked) continue;
    if (entry.fate !== undefined || !entry.copies.every(isUnsent)) continue;
    if (!isRefusal(reachOf(kernel, parse(entry.xml), entry.to))) continue;
    announceRefused(kernel, entry);
    noteLog(kernel, account, { type: 'texts.lost', positions: [position] });
  }
}
