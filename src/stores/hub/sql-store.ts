/** The methods of a hub's store as statements, and the ownership that fences them. Not here: SQL and locks (sqlite.ts,
 *  postgres.ts). @module */
import { randomUUID } from 'node:crypto';
import type { HubLogCheckpoint, HubOwnership, HubRoomLogs } from '../../hub/storage/capabilities.ts';
import type { HubStore } from '../../hub/storage/contract.ts';
import { builtIn } from '../../hub/storage/wrappers.ts';
import { FencedOut, isWrite } from './database.ts';
import type { Database, Row, Statement } from './database.ts';
import { Groups } from './groups.ts';
import { keyOf, reserved, textOf } from './keys.ts';

type Run = (statements: readonly Statement[]) => Promise<Row[][]>;
type OnLost = (isFinal: boolean) => void;

const logKeyOf = (room: string): string => reserved.logs + keyOf(room);

function checkpointing(room: string, { cursors, obsolete }: HubLogCheckpoint): Statement[] {
  const name = logKeyOf(room);
  const trims = obsolete.map((range): Statement => ['trim', name, ...range]);
  return [...trims, cursors === undefined ? ['deleteState', name] : ['save', name, cursors]];
}

function methodsOf(run: Run): Required<HubStore> & HubRoomLogs {
  const lastOf = async (...statements: Statement[]): Promise<Row[]> => (await run(statements)).at(-1) ?? [];
  const change = async (statement: Statement): Promise<void> => void (await run([statement]));
  const loadWithLogs: HubRoomLogs['loadWithLogs'] = async (user, unread) => {
    const ranges = unread.map(([room, range]): Statement => ['entries', logKeyOf(room), ...range]);
    const [states, ...lists] = await run([['state', keyOf(user)], ...ranges, ['messages', keyOf(user)]]);
    const rows = lists.flatMap((list, index) => list.map((row) => ({ ...row, room: unread[index]?.[0] })));
    const messages = rows
      .sort((a, b) => Number(a.place) - Number(b.place))
      .map(({ key, value, room, number }) => ({
        id: textOf(key),
        json: String(value),
        ...(room !== undefined && { room, number: Number(number) }),
      }));
    return { state: states?.[0]?.value as string | undefined, messages };
  };
  return {
    async add(user, { id, json }, limit) {
      const key = [keyOf(user), keyOf(id)] as const;
      return (
        (await lastOf(['add', ...key, json, Math.min(limit, Number.MAX_SAFE_INTEGER)], ['find', ...key])).length > 0
      );
    },
    remove: (user, ids) => change(['remove', keyOf(user), JSON.stringify(ids.map(keyOf))]),
    save: (user, state) => change(['save', keyOf(user), state]),
    load: (user) => loadWithLogs(user, []),
    deleteState: (user) => change(['deleteState', keyOf(user)]),
    setMember: (user, room, isMember) => change([isMember ? 'join' : 'leave', keyOf(user), keyOf(room)]),
    members: async () => (await lastOf(['members'])).map(({ key, value }) => [textOf(key), textOf(value)] as const),
    async appendToLog({ room, id, json, number }, checkpoint) {
      const key = [logKeyOf(room), keyOf(id)] as const;
      const before = checkpoint === undefined ? [] : checkpointing(room, checkpoint);
      const [kept] = await lastOf(...before, ['append', ...key, json, number], ['find', ...key]);
      return Number(kept?.number);
    },
    checkpointLog: async (room, checkpoint) => void (await run(checkpointing(room, checkpoint))),
    logHeads: async () =>
      (await lastOf(['heads', reserved.logs])).map(({ key, value, number }) => ({
        room: textOf(String(key).slice(reserved.logs.length)),
        cursors: String(value),
        last: Number(number),
      })),
    loadWithLogs,
  };
}

/** A store on a database. It owns the database for all hubs that are given this object.
 *  @param close ends the claim and the connections, once it has called `flush` for the open calls */
export function sqlStore<Closed>(
  database: Database,
  close: (flush: () => Promise<void>) => Closed,
): Required<HubStore> & HubRoomLogs & HubOwnership & { close(): Closed } {
  const groups = new Groups(database);
  /** The hubs that have asked for the store, and not let go yet. */
  const hubs = new Map<OnLost, 'staying' | 'leaving'>();
  /** The next owner could not tell whose handover it gets, so hubs that have shared the store leave none. */
  let isShared = false;
  /** The epoch that the store has or asks for. */
  let epoch = randomUUID();
  let isOwner = false;
  /** The epoch that another owner has ended. A wrapper may still hold writes of it, which must fail. */
  let lostEpoch: string | undefined;

  function release(): void | Promise<void> {
    [epoch, isOwner] = [randomUUID(), false];
    return database.release();
  }

  function lose(lost: string | undefined): void {
    if (lost !== epoch) return;
    if (isOwner) lostEpoch = lost;
    void release();
    for (const onLost of [...hubs.keys()]) onLost(false);
  }

  const fenceOf = (statements: readonly Statement[]): string | undefined =>
    isOwner ? epoch : statements.some(isWrite) ? lostEpoch : undefined;

  function run(statements: readonly Statement[], fence = fenceOf(statements)): Promise<Row[][]> {
    return groups.run(statements, fence).catch((error: unknown) => {
      if (error instanceof FencedOut) lose(fence);
      throw error;
    });
  }

  return builtIn({
    ...methodsOf(run),
    // A hub gives such a store a copy for each member.
    ...(!database.takesLogEntries && { appendToLog: undefined as never }),
    async acquireOwnership(onLost: OnLost) {
      hubs.set(onLost, 'staying');
      isShared ||= [...hubs.values()].filter((state) => state === 'staying').length > 1;
      const wanted = epoch;
      const holder = await database.claim(wanted, () => lose(wanted));
      if (holder !== undefined) return { isOwner: false, holder };
      const taking = (['state', 'deleteState'] as const).map((kind): Statement => [kind, reserved.handover]);
      const [handovers] = await run(taking, wanted);
      if (wanted !== epoch) throw new FencedOut();
      [isOwner, lostEpoch] = [true, undefined];
      return { isOwner, handover: handovers?.[0]?.value as string | undefined };
    },
    async releaseOwnership(handover?: string, onLost?: OnLost) {
      const mine = epoch;
      // A caller that doesn't name itself may be any of the hubs, so all lose the store, and the others ask again.
      const leavers = [...hubs.keys()].filter((each) => each === (onLost ?? each));
      for (const each of leavers) hubs.set(each, 'leaving');
      if (handover !== undefined && !isShared) await run([['save', reserved.handover, handover]], mine);
      for (const each of leavers) hubs.delete(each);
      if (leavers.length > 1) for (const each of leavers) each(false);
      if (hubs.size > 0) return;
      [isShared, lostEpoch] = [false, undefined];
      if (mine === epoch) await release();
    },
    close() {
      for (const onLost of [...hubs.keys()]) onLost(true);
      hubs.clear();
      return close(() => groups.flush());
    },
  });
}
