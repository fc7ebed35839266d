/** The handoff state, which a core writes at a move or a restart: a note for each account with sessions, for each
 *  room, and for the rest. Each note is valid by itself, since the core does nothing after writing them. The notes of
 *  goodbyes stay beside them, so whatever is not written, or not read, ends as after a death. A release may add fields
 *  that can be missing; any other change, also to the states of a machine, takes a new `version` and goes on reading
 *  the last. Not here: how a home comes to rest (leaving.ts), goodbyes (recovery.ts). @module */
import { noteLog } from '../../../machines/account/advance.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../accounts/account.ts';
import { lockoutSince } from '../accounts/lockout.ts';
import type { Lockout } from '../accounts/lockout.ts';
import { loadLog } from '../messages/log/loading.ts';
import { invariant } from '../support/invariant.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { askNode } from '../kernel/home.ts';
import type { Notes } from '../kernel/notes.ts';
import { noteReceived } from '../messages/unreceived.ts';
import { underFormerGroups } from '../presence/groups.ts';
import type { Account } from '../state/resources.ts';
import { unpackRoom } from '../modules/rooms/moved-room.ts';
import type { MovedRoom } from '../modules/rooms/moved-room.ts';
import { roomsOf } from '../modules/rooms/service.ts';
import { HANDOFF_KEY } from '../store/shards.ts';
import type { Note } from '../store/shards.ts';
import type { Task } from '../store/task.ts';
import { abandonFormer } from './former-account.ts';
import type { FormerAccount } from './former-account.ts';
import { abandonLog } from './moved-log.ts';
import { packAccount, unpackAccount } from './moved-account.ts';
import type { MovedAccount } from './moved-account.ts';
import { packShard, unpackShard } from './moved-shard.ts';
import type { MovedShard } from './moved-shard.ts';
import { forgetRestored, isRemovalNote } from './removed-while-stopped.ts';
import { withPortableXml } from '../xml/portable.ts';

/** Version 1 differs only in its accounts (former-account.ts). */
const version = 2;

/** After so long without a home, people of other servers may have gone without anybody hearing of it. Sessions have
 *  their own time. */
const staleMs = 600_000;

interface Contents {
  readonly account?: MovedAccount;
  readonly room?: MovedRoom;
  readonly shard?: MovedShard;
}

/** The content of a handoff note. */
interface HandoffState extends Contents {
  readonly version: number;
  readonly shards: number;
  /** When the note was written, in milliseconds since the epoch. */
  readonly at: number;
}

interface OwnedState extends HandoffState {
  readonly owner: BareJid;
}

interface Restored {
  /** The accounts that have been locked out since, whose sessions are still to be ended. */
  readonly lockouts: ReadonlyMap<BareJid, Lockout>;
  /** The notes that are still to be abandoned: of a server with another number of shards, or with former sessions. */
  readonly unrestored: ReadonlySet<Note>;
}

/** Writes the handoff state. This is the last thing that a home does. */
export function writeHandoffState(kernel: Kernel, notes: Notes): void {
  const { shard, shards } = notes.config;
  const write = (owner: BareJid, contents: () => Contents): void =>
    attempt(kernel, owner, () => {
      kernel.run(
        askNode({
          op: 'note.write',
          shard,
          owner,
          key: HANDOFF_KEY,
          text: JSON.stringify({ version, shards, at: kernel.at, ...contents() } satisfies HandoffState),
        }),
      );
    });
  noteReceived(kernel);
  write(kernel.config.domain as BareJid, () => ({ shard: packShard(kernel) }));
  for (const account of kernel.accounts.values())
    if (account.resources.size > 0) write(account.jid, () => ({ account: packAccount(account) }));
  for (const [bare, pack] of roomsOf(kernel)?.moving() ?? []) write(bare, () => ({ room: pack() }));
}

/** Restores the handoff state. The notes are removed first: the home after this one must not go back to counts that are
 *  out of date.
 *  @param all the notes of the handoff state, and those of the accounts that have been removed since */
export function* restoreHandoffState(kernel: Kernel, { config }: Notes, all: readonly Note[]): Task<Restored> {
  const [notes, removals] = [all.filter((note) => !isRemovalNote(note)), all.filter(isRemovalNote)];
  const remove = ({ owner, key }: Note): Task<null> => askNode({ op: 'note.remove', shard: config.shard, owner, key });
  const states: OwnedState[] = [];
  const unrestored = new Set<Note>();
  let hasOtherShards = false;
  for (const note of notes) {
    const state = attempt(kernel, note.owner, () => read(note));
    if (state === undefined) continue;
    hasOtherShards ||= state.shards !== config.shards;
    if (state.shards === config.shards && (state.version === version || !state.account)) states.push(state);
    else unrestored.add(note);
  }
  if (hasOtherShards)
    report(kernel, "What was in memory can't be taken to its next home, since the number of workers has changed");
  const accounts: Account[] = [];
  const lockouts = new Map<BareJid, Lockout>();
  function* load({ owner, account: moved, at }: OwnedState): Task {
    const account = yield* acquire(kernel, owner);
    accounts.push(account);
    if (moved !== undefined) yield* loadLog(kernel, account);
    if (moved?.roster !== undefined) yield* rosterOf(account);
    const lockout = yield* lockoutSince(owner, at);
    if (lockout !== undefined) lockouts.set(owner, lockout);
  }
  try {
    yield* kernel.all(states.filter(({ account }) => account !== undefined).map(load));
    const rooms = roomsOf(kernel);
    // The list of rooms is read first: few stanzas may wait for it, and all those sent during the move come at once.
    if (rooms !== undefined && states.some(({ room }) => room !== undefined)) yield* rooms.readList();
    yield* kernel.all(notes.filter((note) => !unrestored.has(note)).map(remove));
    // A crash between the two must not leave a saved room without the note that corrects it.
    if (removals.length > 0) yield* kernel.all(removals.map(remove));
    const groups = states.find(({ shard }) => shard !== undefined)?.shard?.groups;
    underFormerGroups(kernel, groups, () => restore(kernel, states, removals));
    return { lockouts, unrestored };
  } finally {
    for (const account of accounts) release(kernel, account);
  }
}

/** Discards a handoff note that is too old, or was written for another number of shards. Its sessions end as they do
 *  after a crash, but their messages are not lost. */
export function* abandonHandoffState(kernel: Kernel, { config }: Notes, note: Note): Task {
  const { owner, key } = note;
  yield* askNode({ op: 'note.remove', shard: config.shard, owner, key });
  attempt(kernel, owner, () => {
    const { account, at, version: found } = read(note);
    if (account === undefined) return;
    if (found === version) abandonLog(kernel, account.log);
    else abandonFormer(kernel, owner, account as unknown as FormerAccount, at);
  });
}

function read({ owner, text }: Note): OwnedState {
  const state = withPortableXml(JSON.parse(text) as HandoffState);
  invariant([1, version].includes(state.version) && Number.isFinite(state.at), 'the handoff state is for this release');
  return { ...state, owner };
}

/** Restores everything in one step, and delivers nothing before all sessions and rooms are there. */
function restore(kernel: Kernel, states: readonly OwnedState[], removals: readonly Note[]): void {
  const rooms = roomsOf(kernel);
  const fresh = states.filter(({ at }) => kernel.at - at < staleMs);
  for (const { owner, room } of fresh)
    if (room !== undefined)
      attempt(kernel, owner, () => rooms?.admit((surroundings) => unpackRoom(room, surroundings)));
  const waiting = states.map(({ owner, account: moved, at }) => {
    const account = kernel.accounts.get(owner);
    if (moved === undefined || account?.exists !== true) return undefined;
    return attempt(kernel, owner, () => {
      const unpack = (): void => unpackAccount(kernel, account, moved, Math.max(at, kernel.at));
      kernel.steps.run(account, { type: 'account.restored' }, unpack, account);
      return account;
    });
  });
  for (const state of states)
    attempt(kernel, state.owner, () => state.shard && unpackShard(kernel, state.shard, fresh.includes(state)));
  for (const account of waiting) if (account !== undefined) noteLog(kernel, account, { type: 'log.unblocked' });
  for (const removal of removals) forgetRestored(kernel, removal);
}

/** Runs the work, and reports a failure without its cause, which may quote a message or a resumption id. */
function attempt<R>(kernel: Kernel, owner: BareJid, work: () => R): R | undefined {
  try {
    return work();
  } catch {
    report(kernel, `What was in memory of ${owner} can't be taken to its next home`);
    return undefined;
  }
}

function report({ effects }: Kernel, cause: string): void {
  effects.push({ type: 'report', stream: undefined, error: new Error(`${cause}: its clients begin anew`) });
}
