/** A new home settles what the former one has left in its notes, before it serves anybody: it stores the messages that may not have been received, and says goodbye
 *  for the sessions and rooms that are gone. Spec: RFC 6121 §4.5.2, §4.6.3, XEP-0045 §7.14, THEOREMS T11. Not here: who writes the notes (../home.ts). @module */
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../accounts/account.ts';
import { subscribersOf } from '../accounts/contacts.ts';
import { deliver } from '../destination.ts';
import { askNode } from '../home.ts';
import type { Home, Legacy } from '../home.ts';
import type { Kernel } from '../kernel.ts';
import { storeUnreceived } from '../messages/unreceived.ts';
import { goodbye } from '../presence/farewells.ts';
import { isAllowed } from '../privacy/filter.ts';
import type { Note } from '../shards.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';
import { presence } from '../stanzas/stanza.ts';
import type { Task } from '../task.ts';

export function* succeed(kernel: Kernel, home: Home): Task {
  const byOwner = new Map<BareJid, Note[]>();
  for (const note of yield* askNode({ op: 'note.list', shard: home.config.shard })) {
    const notes = byOwner.get(note.owner) ?? [];
    byOwner.set(note.owner, notes);
    notes.push(note);
  }
  yield* kernel.all([...byOwner].map(([owner, notes]) => settle(kernel, home, owner, notes)));
}

function* settle(kernel: Kernel, home: Home, owner: BareJid, notes: readonly Note[]): Task {
  const legacies = notes.map(({ text }) => JSON.parse(text) as Legacy);
  const said = new Set<string>();
  const sayGone = (from: string, to: Jid | undefined): void => {
    if (to === undefined || said.has(`${to.full ?? to.bare}\n${from}`)) return;
    said.add(`${to.full ?? to.bare}\n${from}`);
    deliver(kernel, presence({ from, to: to.full ?? to.bare, type: 'unavailable' }), to);
  };
  for (const legacy of legacies.filter((each) => each.type === 'unreceived').sort((a, b) => a.since - b.since)) yield* storeUnreceived(kernel, owner, legacy);
  for (const legacy of legacies) {
    const to = 'to' in legacy ? parseJid(legacy.to) : undefined;
    if (legacy.type === 'shown') for (const seer of yield* seersOf(kernel, owner, legacy.list)) sayGone(legacy.from, seer);
    else if (legacy.type === 'directed') sayGone(legacy.from, to);
    else if (legacy.type === 'occupant' && to !== undefined) deliver(kernel, goodbye(owner, legacy.nick, legacy.to as FullJid), to);
  }
  for (const note of notes) home.settle(note);
}

/** The subscribers who have seen a resource with this active privacy list. */
function* seersOf(kernel: Kernel, owner: BareJid, activeList: string | undefined): Task<readonly Jid[]> {
  const account = yield* acquire(kernel, owner);
  try {
    const subscribers = [...subscribersOf(yield* rosterOf(account))].flatMap((contact) => parseJid(contact) ?? []);
    return subscribers.filter((contact) => isAllowed(kernel, { account, activeList }, 'presence-out', contact));
  } finally {
    release(kernel, account);
  }
}
