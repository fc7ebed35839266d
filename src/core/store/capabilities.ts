/** What the package's stores can do beyond `StoreOperations`, and which of that a program's wrapper gets. Not here: how
 *  a wrapper is recognized (src/store-wrappers.ts). @module */
import { markBuiltIn, offers } from '../../store-wrappers.ts';
import type { FullStore } from './operations.ts';

type Flags = Partial<Omit<FullStore, 'perform' | 'close'>>;

/** Released wrappers rely on inheriting these, and would lose a feature or its data without them. Never add one. */
const inherited = {
  keepsArchives: true,
  keepsNodes: true,
  surveysKeys: true,
  servesBackends: true,
  keepsOrigin: true,
  keepsRecoveryNotes: true,
  keepsEvents: true,
} as const satisfies Flags;

/** The capabilities that a wrapper has only if it names them. The core has a setting of the same name for each. */
export const optInCapabilities = {
  pagesAccounts: true,
  indexesRooms: true,
  indexesConversations: true,
  indexesOffline: true,
  offlineRanges: true,
  sharesEvents: true,
} as const satisfies Flags;

/** The name of such a capability. */
export type Capability = keyof typeof optInCapabilities;

const optInNames = Object.keys(optInCapabilities) as Capability[];

interface Performer extends Flags {
  readonly perform: unknown;
}

/** Gives one of the package's stores all flags.
 *  @param own has the package's own `perform`, where a subclass could have replaced that */
export function builtIn<Made extends FullStore>(
  store: NoInfer<Omit<Made, keyof Flags>> & Performer,
  own: Performer = store,
): Made {
  markBuiltIn<Performer>(Object.assign(store, inherited, optInCapabilities), { perform: own.perform }, optInNames);
  return store as Made;
}

/** Whether a store may be asked for the operations of a capability. Its flag alone doesn't tell. */
export const hasCapability = (store: Performer, capability: Capability): boolean =>
  store[capability] === true && offers(store, capability, ['perform']);

/** The capabilities of a store, as settings of a core or as flags of a wrapper that passes all requests on. */
export const capabilitiesOf = (store: Performer): Partial<typeof optInCapabilities> =>
  Object.fromEntries(optInNames.filter((name) => hasCapability(store, name)).map((name) => [name, true]));

/** Whether a store has a flag of either kind. */
export const hasFlag = (store: Performer, flag: string): boolean =>
  Object.hasOwn(optInCapabilities, flag) ? hasCapability(store, flag as Capability) : flag in store;

/** Gives a wrapper that passes all requests on the flags of its store. A copy of that wrapper has to name them anew.
 *  @param known the capabilities that the wrapper's author knows of */
export function withFlagsOf(store: Performer, wrapper: Performer, known: readonly string[] = optInNames): Performer {
  const names = (Object.keys(inherited) as (keyof Flags)[]).filter((name) => name in store);
  const capabilities = Object.fromEntries(
    Object.entries(capabilitiesOf(store)).filter(([name]) => known.includes(name)),
  );
  Object.assign(wrapper, Object.fromEntries(names.map((name) => [name, store[name]])), capabilities);
  markBuiltIn(wrapper, { perform: wrapper.perform }, Object.keys(capabilities) as Capability[]);
  return wrapper;
}

/** What happens without each capability. */
export const losses: Readonly<Record<Capability, string>> = {
  offlineRanges: 'a client without presence gets set-aside messages again under each new name',
  indexesRooms: 'the list of rooms and every loaded room stay in memory',
  indexesConversations: 'an account has unread counts for at most 100 conversations',
  indexesOffline: "a stored message that the archive lacks can't be erased, and invitations outlive their rooms",
  sharesEvents: "a room's event is stored for each subscriber, and outlives its room",
  pagesAccounts: 'each page of accounts reads all accounts',
};

/** The capabilities that a store lacks, each with its consequence. */
export const lossesOf = (store: Performer): readonly (readonly [flag: string, loss: string])[] =>
  Object.entries(losses).filter(([flag]) => !hasFlag(store, flag));

/** The remedy for a missing capability. */
export const HOW_TO_ADD =
  'Wrap a built-in store with wrapStore(store, middleware) and the newest edition, or see docs/guides/store.md.';

/** Refuses a store on which an edition would repeat messages.
 *  @throws TypeError, which says what to add */
export function requireGuarantees(store: Performer, edition: string): void {
  if (hasCapability(store, 'offlineRanges')) return;
  throw new TypeError(
    `Edition ${edition} needs a store with offlineRanges, or ${losses.offlineRanges}. ${HOW_TO_ADD} `
      + 'A store of your own must follow the ranges of offline.remove, and set offlineRanges: true.',
  );
}
