/** The removal of an account while no core runs. The notes of the last core still have its sessions, and rooms with its
 *  rights, which the next core would restore for whoever has the name by then. So the removal amends those notes, and
 *  the next core does the rest. Spec: XEP-0077 §3.2, THEOREMS T18. Not here: the removal from the store
 *  (sessions/removal.ts). @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { hearsOfPresence, pushContact, storedRecord } from '../accounts/contacts.ts';
import { askNode } from '../kernel/home.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { RecoveryNote } from '../kernel/notes.ts';
import { readPrivacy } from '../privacy/document.ts';
import { denialBy, subscriptionOf } from '../state/privacy-list.ts';
import { roomsOf } from '../modules/rooms/service.ts';
import { partFrom } from '../sessions/expel.ts';
import { HANDOFF_KEY, type Note } from '../store/shards.ts';
import { parseJid } from '../stanzas/jid.ts';
import { ask, type Task } from '../store/task.ts';

const REMOVAL_PREFIX = 'removed ';

/** Whether a note says that an account was removed after the handoff state was written. */
export const isRemovalNote = ({ key }: Note): boolean => key.startsWith(REMOVAL_PREFIX);

/** Every shard needs the note, so it is the domain's: a start would move one of the account to that account's shard.
 *  An address may be too long for a key. */
const removalNoteOf = (account: BareJid): Note => ({
  owner: account.slice(account.indexOf('@') + 1) as BareJid,
  key: REMOVAL_PREFIX + sha256(utf8ToBytes(account)).toHex(),
  text: JSON.stringify({ type: 'removed', account } satisfies RecoveryNote),
});

/** Amends the notes of every shard. It comes before the removal, which deletes the roster that it reads.
 *  @throws StoreFailure */
export function* noteRemoval(account: BareJid): Task {
  if (!(yield* ask({ op: 'account.read', account })).exists) return;
  for (const shard of yield* askNode({ op: 'note.shards' })) {
    const notes = yield* askNode({ op: 'note.list', shard });
    const write = (key: string, content: RecoveryNote): Task<null> =>
      askNode({ op: 'note.write', shard, owner: account, key, text: JSON.stringify(content) });
    yield* amendHandoff(shard, notes, account);
    for (const { key, text } of notes.filter(({ owner }) => owner === account)) {
      const content = key === HANDOFF_KEY ? undefined : (JSON.parse(text) as RecoveryNote);
      if (content?.type === 'shown') {
        // The next core could no longer tell who is owed the goodbye of this session.
        for (const [index, to] of (yield* seersOf(account, content.list)).entries())
          yield* write(`${key} ${index}`, { type: 'directed', from: content.from, to });
      }
      if (content === undefined || content.type === 'shown')
        yield* askNode({ op: 'note.remove', shard, owner: account, key });
    }
  }
}

/** Notes an account's removal in the store of a sibling, which has none of the account's sessions.
 *  @throws StoreFailure */
export function* noteSiblingRemoval(account: BareJid): Task {
  for (const shard of yield* askNode({ op: 'note.shards' }))
    yield* amendHandoff(shard, yield* askNode({ op: 'note.list', shard }), account);
}

function* amendHandoff(shard: number, notes: readonly Note[], account: BareJid): Task {
  if (notes.some(({ key }) => key === HANDOFF_KEY))
    yield* askNode({ op: 'note.write', shard, ...removalNoteOf(account) });
}

/** The subscribers who have seen a session with this active privacy list. */
function* seersOf(account: BareJid, activeList: string | undefined): Task<readonly BareJid[]> {
  const { records } = yield* ask({ op: 'roster.read', account });
  const privacy = readPrivacy(yield* ask({ op: 'privacy.read', account }));
  const list = privacy?.lists.get(activeList ?? privacy.default ?? '') ?? [];
  return records.filter(hearsOfPresence).flatMap((record) => {
    const contact = parseJid(record.jid);
    const facts = { subscription: subscriptionOf(record), groups: record.groups };
    return contact === undefined || denialBy(list, 'presence-out', contact, facts) !== undefined ? [] : record.jid;
  });
}

/** Takes a removed account out of what has just been restored. Its contacts hear that their subscriptions have
 *  ended. */
export function forgetRestored(kernel: Kernel, removal: Note): void {
  const { account } = JSON.parse(removal.text) as Extract<RecoveryNote, { type: 'removed' }>;
  for (const times of [kernel.lastLogin, kernel.lastUnavailable]) times.take(account);
  if (kernel.home?.owns(account) !== false) kernel.noteDeparture(account);
  partFrom(kernel, account);
  for (const contact of kernel.accounts.values()) {
    const { roster } = contact;
    // A push without a version, since the roster may have changed in other ways too.
    if (roster && storedRecord(roster, account)?.listed === true) pushContact(kernel, contact, roster, account, false);
  }
  roomsOf(kernel)?.forgetRestored(account);
}
