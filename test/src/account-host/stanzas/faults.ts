/** Mistakes between a stanza host and its accounts, which the checks must refute. @module */
import { createAccounts, hearsPresence } from '../../../../machines/index.ts';
import type { AccountSession, AccountsEffect, AccountsEvent, AccountsOptions } from '../../../../machines/index.ts';
import type { AccountsStore, ResourceState, StoredStanza, XmlElement } from '../../../../machines/index.ts';

export type MakeAccounts = typeof createAccounts<StoredStanza, XmlElement>;
type Store = AccountsStore<StoredStanza>;
type Effect = Extract<AccountsEffect<StoredStanza>, { session: string }>;

interface Circumstances {
  /** Of the effect's session. */
  readonly state: ResourceState | undefined;
  readonly sessions: readonly AccountSession[];
  readonly cause: XmlElement | undefined;
}

/** Carries out each effect of a session so many times. */
const performing =
  (timesOf: (effect: Effect, circumstances: Circumstances) => number): MakeAccounts =>
  (options) => {
    const accounts = createAccounts<StoredStanza, XmlElement>({
      ...options,
      perform(user, effect, cause) {
        if (!('session' in effect)) return options.perform(user, effect, cause);
        const sessions = accounts.sessionsOf(user);
        const state = sessions.find(({ session }) => session === effect.session)?.state;
        for (let left = timesOf(effect, { state, sessions, cause }); left > 0; left -= 1)
          options.perform(user, effect, cause);
      },
    });
    return accounts;
  };

export const skipping = (isSkipped: (effect: Effect, circumstances: Circumstances) => boolean): MakeAccounts =>
  performing((effect, circumstances) => (isSkipped(effect, circumstances) ? 0 : 1));

export const repeating = (type: Effect['type']): MakeAccounts => performing((effect) => (effect.type === type ? 2 : 1));

/** Has other methods in the store, which can call the right ones. */
export const storing =
  (methodsOf: (store: Store) => Partial<Store>): MakeAccounts =>
  (options) =>
    createAccounts({ ...options, store: { ...options.store, ...methodsOf(options.store) } });

export const withSettings =
  (settings: NonNullable<AccountsOptions<StoredStanza>['settings']>): MakeAccounts =>
  (options) =>
    createAccounts({ ...options, settings });

/** Changes the events, and leaves out those for which it gets none. */
export const sending =
  (change: (event: AccountsEvent<StoredStanza>) => AccountsEvent<StoredStanza> | undefined): MakeAccounts =>
  (options) => {
    const accounts = createAccounts(options);
    return {
      ...accounts,
      send(user, event, more) {
        const changed = change(event);
        return changed === undefined || accounts.send(user, changed, more);
      },
    };
  };

/** Wrong hosts, each with the guarantee that refutes it, and the obligation that fails. */
export const refuted: [string, 'first' | 'second', MakeAccounts, RegExp][] = [
  [
    'writes only to who has sent presence',
    'first',
    skipping(({ type }, { state }) => type === 'write' && !hearsPresence(state!)),
    /^arrivals/,
  ],
  ['stores nothing', 'first', storing(() => ({ saveLedger: () => true })), /^arrivals/],
  [
    'resends what is acknowledged',
    'first',
    sending((event) => (event.type === 'messages.received' ? undefined : event)),
    /^not again/,
  ],
  [
    'keeps a room’s goodbye from who logs out',
    'second',
    skipping(({ type }, { state }) => type === 'deliverAnswer' && (state?.route.value ?? 'closed') === 'closed'),
    /^goodbyes of rooms/,
  ],
  ['does not speak for a silent room', 'second', skipping(({ type }) => type === 'speakForRoom'), /^goodbyes of rooms/],
];
