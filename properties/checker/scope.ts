/** The bounds of an exploration: who there is, and how often each may do each thing. @module */

/** What there is, and how often each thing may happen. */
export interface Scope {
  readonly users: number;
  readonly resourcesPerUser: number;
  /** Rooms on a remote server, and on this one. */
  readonly rooms: { readonly remote: number; readonly local: number };
  /** Per resource; joins and leaves per room. */
  readonly budget: Budget;
  /** Messages in all, from anyone. */
  readonly messages: number;
  /** Times that a resource may be bound again after the first time: its newer stream replaces an older one. */
  readonly rebinds: number;
  /** Times that another stream may ask for a resource's session. Where it is given, clients may enable
   *  acknowledgements, with resumption or without. For one resource a user, and no client queues. */
  readonly claims?: number;
  /** Events per resource that the catalogue gives: any of presence, and the timers of session, presence and route beside
   *  those of a drain and of resumption. For scopes without client queues, and without presence in their budget. */
  readonly further?: number;
  /** Stanzas that wait between a client and its server; 0: the server takes each as it is sent. What a
   *  client sends does not depend on what it hears, so a queue adds no order of what the server takes. */
  readonly queue: number;
  /** Stanzas that wait between the servers, each way. */
  readonly link: number;
  /** Transports that may die. */
  readonly drops: number;
  /** Whether the remote server may die, so that a room never answers. */
  readonly remoteMayDie: boolean;
  /** What the remote rooms may do beside welcoming and saying goodbye. For scopes without `rebinds`. */
  readonly mishaps?: Mishaps;
  /** Whether the resources of a user, and the users, are taken as interchangeable. */
  readonly symmetry: boolean;
}

/** How often each may happen. */
export interface Mishaps {
  /** Joins that are refused, in all. */
  readonly refusals: number;
  /** Occupants that are removed, in all. */
  readonly kicks: number;
  /** Rooms that vanish without a word. All presence to such a room comes back as an error or as a timeout. */
  readonly vanishings: number;
  /** Times that the server asks a room whether a resource is still in it (T17), per resource. */
  readonly checks: number;
}

/** How often a resource may do each thing. */
export interface Budget {
  readonly available: number;
  readonly negative: number;
  readonly unavailable: number;
  readonly join: number;
  readonly leave: number;
  /** Ended by the server, as by a policy or a shutdown. */
  readonly expel: number;
}

/** No failures, one resource a user, one remote room: nothing here cleans up after a missing transition. */
export const quietScope: Scope = {
  users: 2, resourcesPerUser: 1, rooms: { remote: 1, local: 0 }, messages: 0, rebinds: 0, queue: 0, link: 3, drops: 0, remoteMayDie: false, symmetry: false,
  budget: { available: 1, negative: 0, unavailable: 1, join: 1, leave: 1, expel: 0 },
};

const visitor: Scope = {
  ...quietScope, users: 1, budget: { ...quietScope.budget, available: 0, unavailable: 0, join: 2, leave: 2 },
};
const none: Mishaps = { refusals: 0, kicks: 0, vanishings: 0, checks: 0 };

/** One client that comes and goes, and a room that does more than answer. */
export const mishapScopes = {
  refusing: { ...visitor, mishaps: { ...none, refusals: 2 } },
  kicking: { ...visitor, mishaps: { ...none, kicks: 2 } },
  vanishing: { ...visitor, mishaps: { ...none, vanishings: 1, checks: 1 } },
  all: { ...visitor, drops: 1, mishaps: { refusals: 1, kicks: 1, vanishings: 1, checks: 1 } },
} as const satisfies Record<string, Scope>;

/** `a1`, `b1`, `b2` …: the user's letter and the resource's number. */
export function nameOf({ resourcesPerUser }: Scope, resource: number): string {
  return `${String.fromCharCode(97 + Math.floor(resource / resourcesPerUser))}${(resource % resourcesPerUser) + 1}`;
}

/** A scope in words. */
export function boundsOf(scope: Scope): string {
  const { users, resourcesPerUser, rooms, budget, messages, rebinds, claims, queue, link, drops, remoteMayDie } = scope;
  const mishaps = Object.entries(scope.mishaps ?? {})
    .flatMap(([what, times]) => (times > 0 ? `${what} ×${times}` : []));
  const acts = Object.entries(budget).filter(([, times]) => times > 0).map(([what, times]) => `${what} ×${times}`).join(', ');
  const hasRooms = rooms.remote + rooms.local > 0 && budget.join > 0;
  return [
    `${users} user${users > 1 ? 's' : ''}, ${resourcesPerUser} resource${resourcesPerUser > 1 ? 's' : ''} each`,
    `each may ${acts}${hasRooms ? ' (joins and leaves per room)' : ''}, end its stream`,
    ...(messages > 0 ? [`messages in all: ${messages}`] : []),
    ...(scope.further === undefined ? [] : [`any event of presence, or a further timer ×${scope.further}`]),
    ...(rebinds > 0 ? [`be bound again ×${rebinds}`] : []),
    ...(claims === undefined ? [] : [`enable acknowledgements or resumption, and ask to resume ×${claims}`]),
    ...(hasRooms ? [`rooms: ${rooms.remote} remote, ${rooms.local} local`, `${link} stanzas between the servers each way`] : []),
    ...(mishaps.length > 0 ? [`rooms' ${mishaps.join(', ')}`] : []),
    queue > 0 ? `${queue} stanzas between client and server` : 'the server takes what a client sends at once',
    `transports that die: ${drops}`,
    ...(hasRooms && rooms.remote > 0 ? [`remote server ${remoteMayDie ? 'may die' : 'lives'}`] : []),
  ].join('; ');
}
