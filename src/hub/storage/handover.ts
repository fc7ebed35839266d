/** A handover of references: a snapshot without its messages and statuses. Those pass through the store's `add`, `save`
 *  and `load`, where a wrapper sees them. Not here: which store gets this form (wrappers.ts). @module */
import type { HubParts } from '../connections.ts';
import type { HubSnapshot } from '../hub-api.ts';
import type { SavedUser } from '../snapshot.ts';
import { NO_LIMIT } from '../users.ts';
import type { User, UserState } from '../users.ts';
import type { HubStore } from './contract.ts';

/** A hub that doesn't know `references` finds no `users`, and starts as after a crash. */
type Handover = HubSnapshot & { readonly references?: readonly SavedUser[] };

/** Stores what a connected user has only in memory: her state, and messages that another of her connections has
 *  acknowledged. Only in her turn. */
export async function storeReferenced(hub: Pick<HubParts, 'users' | 'writes' | 'store'>, user: User): Promise<void> {
  hub.writes.noteState(user);
  await hub.writes.commit(user);
  const queued = user.connections.flatMap(({ lifecycle }) => lifecycle.queue);
  if (queued.length === 0) return;
  const stored = new Set((await hub.users.read(user)).messages.map(({ id }) => id));
  for (const { id, json } of queued) {
    if (!stored.has(id)) await hub.store.add(user.name, { id, json }, NO_LIMIT);
    stored.add(id);
  }
}

export function referencesOf(snapshot: HubSnapshot): Handover {
  const references = (snapshot.users as readonly SavedUser[]).map((user) => ({
    ...user,
    state: undefined,
    shown: user.shown === 'null' ? user.shown : '',
    connections: user.connections.map(({ lifecycle, ...identity }) => ({
      ...identity,
      lifecycle: { ...lifecycle, queue: lifecycle.queue.map((message) => ({ ...message, json: '' })) },
    })),
  }));
  return { ...snapshot, users: [], references };
}

/** The snapshot that a handover of either form stands for.
 *  @throws (rejects) what the store throws */
export async function snapshotOf(text: string, store: HubStore, defaultStatus: unknown): Promise<HubSnapshot> {
  const { references, ...snapshot } = JSON.parse(text) as Handover;
  if (references === undefined) return snapshot;
  const users = await Promise.all(references.map((user) => resolved(user, store, defaultStatus)));
  return { ...snapshot, users: users.filter(({ connections }) => connections.length > 0) };
}

/** A connection with a message that `load` lacks is left out. Its client begins a new one, as after a crash. */
async function resolved(user: SavedUser, store: HubStore, defaultStatus: unknown): Promise<SavedUser> {
  const stored = await store.load(user.name);
  const state = stored.state === undefined ? { progress: [] } : (JSON.parse(stored.state) as UserState);
  const { status = defaultStatus ?? null } = state;
  const texts = new Map(stored.messages.map(({ id, json }) => [id, json]));
  const connections = user.connections.flatMap(({ lifecycle, ...identity }) => {
    const queue = lifecycle.queue.map((message) => ({
      ...message,
      json: texts.get(message.id) ?? '',
      isLogged: false,
    }));
    return queue.some(({ json }) => json === '') ? [] : { ...identity, lifecycle: { ...lifecycle, queue } };
  });
  return { ...user, state, shown: user.shown || JSON.stringify(status), connections };
}
