/** What is measured: the scenarios, the accounts that they need, and the goals that the project set
 *  itself. How each is carried out is in load/. @module */
import {
  CONTACTS, CROWD, DEVICES, FLOODERS, loginCount, NEIGHBOURS, OCCUPANTS, offlineAccounts, PAIRS, PEOPLE,
} from './load/job.ts';
import type { Accounts } from './load/job.ts';

/** What sizes a run. */
export interface Sizes {
  readonly seconds: number;
  readonly idleSteps: readonly number[];
  /** In place of the scenario's own number of sessions, contacts, occupants or waiting messages. */
  readonly size?: number;
}

/** One line of the result: a measure of the generator. */
export interface Row {
  readonly measure: string;
  readonly unit: string;
  /** The highest ratio that meets the goal in the default configuration: to one server, or to the best peer. */
  readonly goal?: {
    readonly ratio: number;
    /** More is better, so the ratio is the lowest that meets the goal. */
    readonly isLowest?: true;
    /** Waystate unless given. */
    readonly of?: 'Stanza host';
    readonly to: 'Prosody' | 'ejabberd' | 'best' | 'Waystate';
  };
}

/** One scenario of the generator. */
export interface Scenario {
  readonly name: string;
  readonly about: string;
  readonly accounts: (sizes: Sizes) => Accounts;
  readonly rows: readonly Row[];
  /** Whether the server must be started afresh for it. */
  readonly fresh?: boolean;
  /** What the generator does on each server before, once: the server is started afresh afterwards. */
  readonly before?: string;
  /** The peers that lack what it measures. */
  readonly notFor?: readonly string[];
  /** Whether it says something over TLS only. */
  readonly tls?: boolean;
  /** Whether it leaves its sessions open, so that the server is killed afterwards. */
  readonly staysConnected?: boolean;
}

const ofProsody = (ratio: number): Pick<Row, 'goal'> => ({ goal: { ratio, to: 'Prosody' } });
const ofEjabberd = (ratio: number): Pick<Row, 'goal'> => ({ goal: { ratio, to: 'ejabberd' } });
const ofBest = (ratio: number): Pick<Row, 'goal'> => ({ goal: { ratio, to: 'best' } });
const pairs = (): Accounts => ({ user: 2 * PAIRS });
const loggingIn = (sizes: Sizes): Accounts => ({ user: loginCount(sizes.seconds) });

/** All scenarios, in the order in which they run. */
export const scenarios: readonly Scenario[] = [
  {
    name: 'realistic',
    about: `people with ${DEVICES} devices each who chat, talk in rooms and reconnect`,
    accounts: ({ size = PEOPLE }) => ({ user: size }),
    rows: [
      { measure: 'realistic', unit: '% of a core' },
      { measure: 'realistic, memory', unit: 'KiB per session', ...ofEjabberd(0.5) },
      { measure: 'realistic, median', unit: 'ms, half of the deliveries', ...ofEjabberd(1) },
      { measure: 'realistic, latency', unit: 'ms, 99 % of deliveries', ...ofEjabberd(0.8) },
      { measure: 'realistic, at first', unit: 'MiB without clients' },
    ],
    fresh: true,
    staysConnected: true,
  },
  {
    name: 'capacity',
    about: 'the highest pace of the realistic scenario at which 99 % of deliveries take under 100 ms for a minute',
    accounts: ({ size = PEOPLE }) => ({ user: size }),
    rows: [
      { measure: 'capacity', unit: 'actions a second', goal: { ratio: 3.5, to: 'ejabberd', isLowest: true } },
      { measure: 'capacity, memory', unit: 'MiB at that pace', ...ofEjabberd(0.5) },
      { measure: 'capacity, repeated', unit: 'deliveries, at any pace' },
    ],
    fresh: true,
    staysConnected: true,
  },
  {
    name: 'events',
    about: 'the people of the realistic scenario do nothing, and then one kind of action at a time',
    accounts: ({ size = PEOPLE }) => ({ user: size }),
    rows: [
      { measure: 'events, idle', unit: 'µs per second' },
      { measure: 'events, chat', unit: 'µs per action' },
      { measure: 'events, speak', unit: 'µs per action' },
      { measure: 'events, reconnect', unit: 'µs per action' },
    ],
    fresh: true,
    staysConnected: true,
  },
  {
    name: 'storm',
    about: 'the server is killed and started again, and all devices return at once',
    accounts: ({ size = PEOPLE }) => ({ storm: size, user: 2 }),
    rows: [
      { measure: 'storm', unit: 's until 99 % are back', ...ofBest(0.5) },
      { measure: 'storm, work', unit: 'ms per session' },
      { measure: 'storm, retries', unit: 'per 100 sessions' },
      { measure: 'storm, chat', unit: 'ms, slowest message' },
      { measure: 'storm, tokens', unit: '% of log-ins' },
      { measure: 'storm, resumed', unit: '% of TLS sessions' },
    ],
    fresh: true,
    staysConnected: true,
  },
  {
    name: 'chat',
    about: '50 pairs, 20 messages of each under way',
    accounts: pairs,
    rows: [{ measure: 'chat', unit: 'µs per message' }],
  },
  {
    name: 'chat-w1',
    about: '50 pairs, one message of each under way',
    accounts: pairs,
    rows: [{ measure: 'chat-w1', unit: 'µs per message' }],
  },
  { name: 'chat-bare', about: 'as chat, to bare JIDs', accounts: pairs, rows: [{ measure: 'chat-bare', unit: 'µs per message' }] },
  {
    name: 'chat-kept',
    about: 'as chat-bare without presence, so each message is also kept for a client with presence',
    accounts: () => ({ bot: 2 * PAIRS }),
    rows: [{ measure: 'chat-kept', unit: 'µs per message' }],
    notFor: ['Prosody', 'ejabberd'],
  },
  {
    name: 'chat-kept-w1',
    about: 'the same with one message of each pair under way',
    accounts: () => ({ bot: 2 * PAIRS }),
    rows: [{ measure: 'chat-kept-w1', unit: 'µs per message' }],
    notFor: ['Prosody', 'ejabberd'],
  },
  {
    name: 'chat-acks',
    about: 'as chat, every tenth message acknowledged',
    accounts: pairs,
    rows: [{ measure: 'chat-acks', unit: 'µs per message', goal: { ratio: 1.2, of: 'Stanza host', to: 'Waystate' } }],
  },
  {
    name: 'flood',
    about: `${FLOODERS} users write thousands of messages each at once, while another one pings and a third chats`,
    accounts: () => ({ user: 2 * FLOODERS + 3 }),
    rows: [
      { measure: 'flood', unit: 'ms, slowest ping' },
      { measure: 'flood, chat', unit: 'ms, slowest message' },
    ],
  },
  {
    name: 'overload',
    about: '50 pairs with 2,000 messages of each under way, many times what the server can carry in a turn, and another user waits for answers',
    accounts: () => ({ user: 2 * PAIRS + 1 }),
    rows: [
      { measure: 'overload', unit: 'ms, 99 % of pings' },
      { measure: 'overload, memory', unit: 'MiB more' },
      { measure: 'overload, afterwards', unit: 'ms until all has arrived' },
    ],
    fresh: true,
  },
  { name: 'vanish', about: `${CROWD} occupants of a room lose the network at once, and another user waits for answers`, accounts: () => ({ user: CROWD + 1 }), rows: [{ measure: 'vanish', unit: 'ms, slowest ping' }] },
  {
    name: 'latency',
    about: '2,000 messages a second in all',
    accounts: pairs,
    rows: [{ measure: 'latency', unit: 'µs per message' }],
  },
  { name: 'presence', about: `changes of one user told to ${CONTACTS} contacts`, accounts: () => ({ ros: CONTACTS + 1 }), rows: [{ measure: 'presence', unit: 'µs per delivery' }] },
  { name: 'publish', about: `items of one user told to ${CONTACTS} contacts that ask for them`, accounts: () => ({ ros: CONTACTS + 1, user: 1 }), rows: [{ measure: 'publish', unit: 'µs per delivery' }] },
  {
    name: 'room',
    about: `messages of one occupant told to ${OCCUPANTS}`,
    accounts: () => ({ user: OCCUPANTS }),
    rows: [{ measure: 'room', unit: 'µs per delivery' }],
  },
  {
    name: 'subscribers',
    about: `messages of a room told to ${OCCUPANTS} connected subscribers`,
    accounts: ({ size = OCCUPANTS }) => ({ user: size }),
    rows: [{ measure: 'subscribers', unit: 'µs per delivery', ...ofEjabberd(0.5) }],
    notFor: ['Prosody'],
  },
  {
    name: 'subscribers-kept',
    about: 'the same without presence, so each event is also kept for a client with presence',
    accounts: ({ size = OCCUPANTS }) => ({ mute: size }),
    rows: [{ measure: 'subscribers-kept', unit: 'µs per delivery' }],
    notFor: ['Prosody', 'ejabberd'],
  },
  {
    name: 'login-scram',
    about: 'log-in with SCRAM-SHA-1, 50 at a time, and its end',
    accounts: loggingIn,
    rows: [
      { measure: 'login-scram', unit: 'ms per log-in', ...ofBest(0.8) },
      { measure: 'logout', unit: 'ms per log-out', ...ofProsody(1) },
    ],
  },
  { name: 'login-plain', about: 'log-in with PLAIN, 50 at a time', accounts: loggingIn, rows: [{ measure: 'login-plain', unit: 'ms per log-in' }] },
  {
    name: 'login-nodes',
    about: `log-in after a restart with PLAIN, 50 at a time, by people with ${NEIGHBOURS} contacts, who have all published something at 5 nodes`,
    accounts: (sizes) => ({ user: 1, nod: loginCount(sizes.seconds) }),
    rows: [{ measure: 'login-nodes', unit: 'ms per log-in' }],
    fresh: true,
    before: 'settle',
  },
  {
    name: 'login-again',
    about: 'as login-scram, by clients that resume the TLS session of their last connection where the server lets them',
    accounts: loggingIn,
    rows: [{ measure: 'login-again', unit: 'ms per log-in' }, { measure: 'resumed', unit: '% of TLS sessions' }],
    tls: true,
  },
  {
    name: 'offline',
    about: 'messages to accounts that are away, then their return',
    accounts: (sizes) => ({ user: 1, off: offlineAccounts(sizes.seconds) }),
    rows: [
      { measure: 'offline store', unit: 'µs per message' },
      { measure: 'offline replay', unit: 'µs per message' },
    ],
  },
  {
    name: 'away',
    about: 'everybody loses the network at once, and comes back',
    accounts: (sizes) => ({ user: Math.max(...sizes.idleSteps) }),
    rows: [
      { measure: 'away', unit: 'KiB per session' },
      { measure: 'back', unit: 'ms per return' },
    ],
    fresh: true,
  },
  {
    name: 'idle',
    about: 'memory of available sessions that do nothing',
    accounts: (sizes) => ({ user: Math.max(...sizes.idleSteps) }),
    rows: [
      { measure: 'idle', unit: 'KiB per session' },
      { measure: 'idle, each further', unit: 'KiB per session' },
      { measure: 'empty server', unit: 'MiB' },
    ],
    fresh: true,
  },
  { name: 'restart', about: 'from the command until a connection is accepted, after SIGKILL', accounts: pairs, rows: [{ measure: 'restart', unit: 'ms' }] },
];

/** The accounts that all these scenarios need together. */
export function accountsFor(chosen: readonly Scenario[], sizes: Sizes): Accounts {
  const accounts: Record<string, number> = {};
  for (const scenario of chosen) {
    for (const [prefix, count] of Object.entries(scenario.accounts(sizes))) accounts[prefix] = Math.max(accounts[prefix] ?? 0, count);
  }
  return accounts;
}

/** The scenarios of a comma list, or all that say something. Throws when one is unknown, or needs TLS and has none. */
export function chosenScenarios(only: string | undefined, tls: boolean): readonly Scenario[] {
  if (only === undefined) return scenarios.filter((scenario) => tls || scenario.tls !== true);
  return only.split(',').map((name) => {
    const scenario = scenarios.find((candidate) => candidate.name === name.trim());
    if (scenario === undefined) throw new Error(`no such scenario: ${name}; there are ${scenarios.map((each) => each.name).join(', ')}`);
    if (scenario.tls === true && !tls) throw new Error(`${name} needs TLS`);
    return scenario;
  });
}
