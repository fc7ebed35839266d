/** Recovery: before it serves anybody, a core reads the notes of the former one and restores the sessions and rooms
 *  that were handed over. For the others it stores the messages that may not have been received, and sends their
 *  goodbyes. Last, it sends the messages that may not have reached other servers. Spec: RFC 6121 §4.5.2, §4.6.3,
 *  XEP-0045 §7.14, THEOREMS T11, T15. Not here: who writes the notes (../kernel/notes.ts). @module */
import { parse } from 'ltx';
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../accounts/account.ts';
import { subscribersOf } from '../accounts/contacts.ts';
import { deliver } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { askNotes } from '../kernel/notes.ts';
import type { Notes, RecoveryNote } from '../kernel/notes.ts';
import { stamp } from '../messages/offline.ts';
import { storeUnreceived, watchOn } from '../messages/unreceived.ts';
import { goodbye } from '../presence/farewells.ts';
import { isAllowed } from '../privacy/filter.ts';
import { roomsOf } from '../rooms/service.ts';
import { HANDOFF_KEY } from '../shards.ts';
import type { Note } from '../shards.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { presence } from '../stanzas/stanza.ts';
import type { Task } from '../store/task.ts';
import { restoreHandoffState } from './handoff-state.ts';

export function* recover(kernel: Kernel, notes: Notes): Task {
  const byOwner = new Map<BareJid, Note[]>();
  const outbound: Note[] = [];
  const all = yield* askNotes({ op: 'note.list', shard: notes.config.shard });
  yield* restoreHandoffState(
    kernel,
    notes,
    all.filter(({ key }) => key === HANDOFF_KEY),
  );
  for (const note of all) {
    if (note.key === HANDOFF_KEY) continue;
    const content = contentOf(note);
    const [debtor, name = ''] = debtorOf(kernel, notes, note.owner, content) ?? [];
    const others = byOwner.get(note.owner) ?? [];
    if (debtor !== undefined) notes.inherit(debtor, name, note);
    else if (content.type === 'outbound') outbound.push(note);
    else if (others.push(note) === 1) byOwner.set(note.owner, others);
  }
  yield* kernel.all([...byOwner].map(([owner, owed]) => settle(kernel, notes, owner, owed)));
  // The other server may dial back at once, so this comes last.
  for (const note of outbound.sort((a, b) => numberOf(a) - numberOf(b))) sendAgain(kernel, notes, note);
  // Expired sessions end before new stanzas arrive, which would overtake their unacknowledged ones.
  for (const resource of [...kernel.detached])
    if ((resource.outbox?.expiresAt ?? 0) <= kernel.at)
      kernel.wiring.session(resource, { type: 'session.abandoned', reason: 'resumptionTimeout' });
}

const contentOf = ({ text }: Note): RecoveryNote => JSON.parse(text) as RecoveryNote;

/** The place of a note among those that its core has written. */
const numberOf = ({ key }: Note): number => Number(key.slice(key.lastIndexOf(' ')));

/** The message gets a new note before the old one is removed. */
function sendAgain(kernel: Kernel, notes: Notes, note: Note): void {
  const { xml, at } = contentOf(note) as Extract<RecoveryNote, { type: 'outbound' }>;
  const message = parse(xml);
  const to = parseJid(message.attrs.to ?? '');
  stamp(kernel, message, at);
  if (to !== undefined) deliver(kernel, message, to);
  notes.settle(note);
}

/** The restored resource, room or account that owes a note, and its name for the note. */
function debtorOf(
  kernel: Kernel,
  notes: Notes,
  owner: BareJid,
  content: RecoveryNote,
): readonly [object, string] | undefined {
  const resources = kernel.accounts.get(owner)?.resources;
  const resource = 'from' in content ? resources?.get(content.from.slice(owner.length + 1)) : undefined;
  const room = roomsOf(kernel)?.loaded.get(owner);
  switch (content.type) {
    case 'shown':
      return resource?.isShown === true ? [resource, ''] : undefined;
    case 'directed':
      return resource?.directed?.get(content.to)?.value === 'told' ? [resource, content.to] : undefined;
    case 'occupant':
      return room?.sessions.get(content.to)?.nick === content.nick
        ? [room, `${content.to}\n${content.nick}`]
        : undefined;
    case 'unreceived':
      return (resources?.size ?? 0) > 0 ? [watchOn(kernel, notes, owner, content), ''] : undefined;
    case 'outbound':
      return undefined;
  }
}

function* settle(kernel: Kernel, notes: Notes, owner: BareJid, owed: readonly Note[]): Task {
  const contents = owed.map(contentOf);
  const said = new Set<string>();
  const sayGone = (from: string, to: Jid | undefined): void => {
    if (to === undefined || said.has(`${to.full ?? to.bare}\n${from}`)) return;
    said.add(`${to.full ?? to.bare}\n${from}`);
    deliver(kernel, presence({ from, to: to.full ?? to.bare, type: 'unavailable' }), to);
  };
  for (const content of contents.filter((each) => each.type === 'unreceived').sort((a, b) => a.since - b.since))
    yield* storeUnreceived(kernel, owner, content);
  for (const content of contents) {
    const to = 'to' in content ? parseJid(content.to) : undefined;
    if (content.type === 'shown')
      for (const subscriber of yield* subscribersSeeing(kernel, owner, content.list)) sayGone(content.from, subscriber);
    else if (content.type === 'directed') sayGone(content.from, to);
    else if (content.type === 'occupant' && to !== undefined)
      deliver(kernel, goodbye(owner, content.nick, content.to as FullJid), to);
  }
  for (const note of owed) notes.settle(note);
}

/** The subscribers who have seen a resource with this active privacy list. */
function* subscribersSeeing(kernel: Kernel, owner: BareJid, activeList: string | undefined): Task<readonly Jid[]> {
  const account = yield* acquire(kernel, owner);
  try {
    const subscribers = [...subscribersOf(yield* rosterOf(account))].flatMap((contact) => parseJid(contact) ?? []);
    return subscribers.filter((contact) => isAllowed(kernel, { account, activeList }, 'presence-out', contact));
  } finally {
    release(kernel, account);
  }
}
