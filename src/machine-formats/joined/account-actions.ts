/** What happens to a user with three devices and a store, in words. An action becomes the event of `stepAccount` that
 *  it is in the present state, so any list of actions is a history. Not here: the vectors (account.ts). @module */
import type { AccountEffect, AccountEvent, AccountState, AccountStoredMessage } from '../../../machines/account/api.ts';
import { includes } from '../../../machines/inbox/ranges.ts';

type Request = Extract<AccountEffect<string>, { request: number }>;

/** An account, and what its server knows. */
export interface World {
  readonly account: AccountState<string>;
  readonly stored: readonly AccountStoredMessage<string>[];
  readonly requests: readonly Request[];
  /** By session, the number of its last `write`. */
  readonly written: Readonly<Record<string, number>>;
  /** How many events there have been. It gives ids to sessions and messages. */
  readonly count: number;
  readonly sequence: number;
}

const room = 'garden';
const ofSession = {
  'enables acks': { type: 'acks.enabled' },
  'enables resumption': { type: 'resumption.enabled' },
  'is available': { type: 'presence.available' },
  'is preferred': { type: 'presence.available', priority: 5 },
  'opts out': { type: 'presence.available', priority: -1 },
  'is unavailable': { type: 'presence.unavailable' },
  hides: { type: 'presence.invisible', probe: false },
  'stops hiding': { type: 'presence.visible' },
  joins: { type: 'directed.available', room },
  leaves: { type: 'directed.unavailable', room },
  closes: { type: 'stream.ended' },
  'is lost': { type: 'stream.lost' },
  'is replaced': { type: 'resource.replaced' },
  resumes: { type: 'session.resumed' },
  asks: { type: 'request.received' },
  'sends <session/>': { type: 'session.requested' },
  'sends an element': { type: 'element.received' },
  'sends its closing tag': { type: 'close.received' },
} as const;
const ofRoom = { 'is welcomed': 'room.entered', 'is refused': 'room.refused', 'is let go': 'room.left' } as const;
const messages = {
  chat: { messageType: 'chat' },
  'chat to phone': { messageType: 'chat', resource: 'phone' },
  'chat by nurse': { messageType: 'chat', from: 'nurse@verona.test/kitchen' },
  'chat state': { messageType: 'chat', isStorable: false },
  'normal to desk': { resource: 'desk' },
  headline: { messageType: 'headline' },
  groupchat: { messageType: 'groupchat' },
} as const;
const timers = [
  'offlineWait',
  'storeRetry',
  'drainTimeout',
  'resumptionTimeout',
  'formerTimeout',
  'offlineWaitLimit',
  'loginWait',
  'loginTimeout',
] as const;
const devices = ['phone', 'desk', 'tablet'] as const;

type OfDevice =
  keyof typeof ofSession | keyof typeof ofRoom | 'binds' | 'binds by iq' | 'acks' | 'acks all but one' | 'reads';

export type Action =
  | `${(typeof devices)[number]} ${OfDevice}`
  | keyof typeof messages
  | `${(typeof timers)[number]} ends`
  | 'server restarts'
  | 'store answers'
  | 'store fails';

/** Undefined if the action can't happen now. */
type EventOf = (world: World) => AccountEvent<string> | undefined;

function ofDevice(resource: string): (readonly [string, EventOf])[] {
  const inSession =
    (eventOf: (session: string, written: number) => AccountEvent<string>): EventOf =>
    ({ account, written }) => {
      const session = account.sessions.findLast((each) => each.resource === resource)?.session;
      return session === undefined ? undefined : eventOf(session, written[session] ?? 0);
    };
  const acks = (spared: number): EventOf =>
    inSession((session, written) => ({ type: 'messages.received', session, upTo: Math.max(0, written - spared) }));
  const bound = ({ count }: World) =>
    ({ type: 'resource.bound', session: `${resource}${count + 1}`, resource }) as const;
  const own: (readonly [string, EventOf])[] = [
    ['binds', bound],
    ['binds by iq', (world) => ({ ...bound(world), roundTripMs: 300 })],
    ['acks', acks(0)],
    ['acks all but one', acks(1)],
    ['reads', inSession((session, upTo) => ({ type: 'messages.read', session, upTo }))],
    ...Object.entries(ofSession).map(
      ([name, event]) => [name, inSession((session) => ({ ...event, session }))] as const,
    ),
    ...Object.entries(ofRoom).map(([name, type]) => [name, () => ({ type, resource, room })] as const),
  ];
  return own.map(([name, eventOf]) => [`${resource} ${name}`, eventOf]);
}

const answer: EventOf = ({ requests: [oldest], stored }) => {
  if (oldest?.type !== 'load') return oldest && { type: 'store.done', request: oldest.request };
  const { request, after, limit } = oldest;
  const rest = stored.filter(({ sequence }) => sequence > after);
  return { type: 'store.loaded', request, messages: rest.slice(0, limit), more: rest.length > limit };
};

const expiry =
  (kind: string): EventOf =>
  ({ account }) => {
    const running = account.timers.find(({ timer }) => timer.startsWith(`${kind} `));
    return running && { type: 'timer.expired', timer: running.timer };
  };

const arrival =
  (rest: object): EventOf =>
  ({ count }) => ({ type: 'message.accepted', message: `m${count + 1}`, from: 'romeo@mantua.test/orchard', ...rest });

/** The event of each action. */
export const actions = new Map<string, EventOf>([
  ...devices.flatMap(ofDevice),
  ...Object.entries(messages).map(([name, rest]) => [name, arrival(rest)] as const),
  ...timers.map((kind) => [`${kind} ends`, expiry(kind)] as const),
  ['store answers', answer],
  ['store fails', ({ requests: [oldest] }) => oldest && { type: 'store.failed', request: oldest.request }],
  ['server restarts', () => ({ type: 'server.restarted' })],
]) as ReadonlyMap<Action, EventOf>;

/** The store after it has carried out its oldest request. */
function storeAfter({ requests: [request], stored, sequence }: World): Pick<World, 'stored' | 'sequence'> {
  switch (request?.type) {
    case 'store': {
      const { message, had } = request;
      return { stored: [...stored, { sequence: sequence + 1, message, ...(had && { had }) }], sequence: sequence + 1 };
    }
    case 'delete':
      return { stored: stored.filter((each) => !includes(request.ranges, each.sequence)), sequence };
    case 'setAside': {
      const marked = (each: AccountStoredMessage<string>) =>
        includes(request.ranges, each.sequence)
          ? { ...each, had: [...new Set([...(each.had ?? []), request.resource])] }
          : each;
      return { stored: stored.map(marked), sequence };
    }
    default:
      return { stored, sequence };
  }
}

/** The world after a step of its account. */
export function worldAfter(
  world: World,
  event: AccountEvent<string>,
  { state, effects }: { readonly state: AccountState<string>; readonly effects: readonly AccountEffect<string>[] },
): World {
  const writes = effects.flatMap((each) => (each.type === 'write' ? [[each.session, each.number] as const] : []));
  const open = event.type === 'server.restarted' ? [] : world.requests.slice('request' in event ? 1 : 0);
  return {
    ...world,
    ...(event.type === 'store.done' && storeAfter(world)),
    account: state,
    requests: [...open, ...effects.filter((each) => 'request' in each)],
    written: { ...world.written, ...Object.fromEntries(writes) },
    count: world.count + 1,
  };
}
