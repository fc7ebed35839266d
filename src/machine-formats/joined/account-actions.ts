/** What happens to a user with three devices and a store, in words. An action becomes the event of `stepAccount` that
 *  it is in the present state, so any list of actions is a history. Not here: the vectors (account.ts). @module */
import type { AccountEffect, AccountEvent, AccountLedger, AccountState } from '../../../machines/account/api.ts';
import type { AccountStoredMessage } from '../../../machines/account/api.ts';
import { includes } from '../../../machines/inbox/ranges.ts';

type Request = Extract<AccountEffect<string>, { request: number }>;

/** An account, and what its server knows. */
export interface World {
  readonly account: AccountState<string>;
  readonly ledger: AccountLedger;
  readonly stored: readonly AccountStoredMessage<string>[];
  readonly requests: readonly Request[];
  /** By session, the number of its last `write`. */
  readonly written: Readonly<Record<string, number>>;
  /** How many events there have been. It gives ids to sessions and messages. */
  readonly count: number;
}

/** An account beside an empty store. */
export function worldOf(account: AccountState<string>): World {
  return {
    account,
    ledger: { head: 0, open: [], aside: [], had: [] },
    stored: [],
    requests: [],
    written: {},
    count: 0,
  };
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
  'saveDelay',
  'readTimeout',
  'writeRetry',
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
  | 'store fails'
  | 'store fails for now';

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

const answer: EventOf = ({ requests: [oldest], ledger, stored }) => {
  if (oldest === undefined) return undefined;
  const { type, request } = oldest;
  if (type === 'loadLedger') return { type: 'ledger.loaded', request, ledger };
  if (type === 'saveLedger') return { type: 'store.done', request };
  const messages = stored.filter(({ sequence }) => includes(oldest.positions, sequence));
  return { type: 'store.loaded', request, messages, more: false };
};

const failure =
  (rest: object): EventOf =>
  ({ requests: [oldest] }) =>
    oldest && { type: 'store.failed', request: oldest.request, ...rest };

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
  ['store fails', failure({})],
  ['store fails for now', failure({ isTemporary: true })],
  ['server restarts', () => ({ type: 'server.restarted' })],
]) as ReadonlyMap<Action, EventOf>;

/** The store after it has carried out a save. */
function storeAfter({ requests: [request], stored }: World): Pick<World, 'ledger' | 'stored'> {
  const { ledger, texts } = request as Extract<Request, { type: 'saveLedger' }>;
  const all = new Map([...stored, ...texts].map((each) => [each.sequence, each]));
  const kept = [...all.values()].filter(
    ({ sequence }) => includes(ledger.open, sequence) || includes(ledger.aside, sequence),
  );
  return { ledger, stored: kept.sort((one, other) => one.sequence - other.sequence) };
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
