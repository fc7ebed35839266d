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
  offlineRanges: true,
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
