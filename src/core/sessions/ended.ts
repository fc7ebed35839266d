/** The handled counts of ended sessions, so that a client that tries to resume sends again exactly what was not
 *  handled. They are stored as a document of the account, since clients ask after a restart, too. A missing count is
 *  better than a wrong one. Spec: XEP-0198 §5. Not here: sessions that can still be had (resumption.ts). @module */
import { Element, parse } from 'ltx';
import { countOfEnded, keptCounts } from '../../../machines/resource/counts.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { acquire, release } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Ended, Resource } from '../state/resources.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** Keeps the count of a session that has ended without its client's knowledge. */
export function remember(kernel: Kernel, { account, outbox }: Resource): void {
  if (outbox?.resumption === undefined || account.exists !== true || account.isLeaving) return;
  const ended = { id: outbox.resumption.id, h: outbox.handled, at: kernel.at };
  kernel.run(keep(kernel, account.jid, ended));
}

function* keep(kernel: Kernel, jid: BareJid, ended: Ended): Task {
  const account = yield* acquire(kernel, jid);
  try {
    const all = account.ended ?? (yield* read(jid));
    // Another session may have ended while the document was read.
    account.ended = keptCounts([...(account.ended ?? all), ended], kernel.at);
    const xml = new Element('ended', { xmlns: NS.streamManagement });
    for (const { id, h, at } of account.ended) xml.c('session', { id, h: String(h), at: String(at) });
    yield* ask({ op: 'document.write', account: jid, space: NS.streamManagement, key: '', xml: serialize(xml) });
  } finally {
    release(kernel, account);
  }
}

/** How many stanzas of a session were handled; undefined where nobody remembers. */
export function* endedAt(kernel: Kernel, jid: BareJid, id: string): Task<number | undefined> {
  const ended = kernel.accounts.get(jid)?.ended ?? (yield* read(jid));
  return countOfEnded(ended, id, kernel.at);
}

function* read(account: BareJid): Task<readonly Ended[]> {
  const xml = yield* ask({ op: 'document.read', account, space: NS.streamManagement, key: '' });
  if (xml === null) return [];
  return parse(xml)
    .getChildren('session')
    .map(({ attrs: { id = '', h, at } }) => ({ id, h: Number(h), at: Number(at) }));
}
