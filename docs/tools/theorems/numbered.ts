/** The theorems T1 to T18 in words, as docs/reference/theorems.md has them. The texts are Markdown, with links that
 *  start from that page. Not here: how each is checked, which follows from the checks themselves (details.ts).
 *  @module */

export interface Numbered {
  readonly number: string;
  readonly statement: string;
  /** How far it is checked. */
  readonly bounds: string;
  /** What it assumes beside A1 to A6, the assumptions of its proofs, and its excuses. */
  readonly assumes?: string;
  /** What is proved, where the name of the proved statement would claim too much. */
  readonly proved?: string;
  /** How the names of its theorems about the core alone begin; those have no numbers. */
  readonly ofCore?: readonly string[];
}

export const numbered: readonly Numbered[] = [
  {
    number: 'T1',
    statement:
      'Presence may choose which of your clients gets a message. It never decides whether you get it. '
      + 'The exceptions are a negative priority, the client’s own filters, a dead connection, and a client that '
      + 'fetches (XEP-0013). A stored message waits only until a client has been quiet for `offline.waitMs`. '
      + 'A client without presence gets each message once, under the conditions of '
      + '[T1.f](checks.md#every-order-of-an-accounts-events).',
    bounds: 'two users with two resources each in every order; three users and two servers at random',
    ofCore: ['presence does not decide', 'a connected resource is reached'],
    proved: 'T1.a, T1.d, T1.e (who may take a message, and not that it is written)',
  },
  {
    number: 'T2',
    statement:
      'A route closes only after the user has been told that they left. The exception is a dead connection. A client '
      + 'reads its own unavailable presence, the goodbyes of its rooms, and last the closing tag.',
    bounds: 'two users with two resources each and two rooms in every order; three users and two servers at random',
    ofCore: ['a stream ends with'],
  },
  {
    number: 'T3',
    statement:
      'Every message has exactly one fate: delivered, stored, bounced, or dropped by a named rule. A resource '
      + 'without available presence takes no message away from the user.',
    bounds: 'three users; two servers',
    ofCore: ['every message has one fate'],
  },
  {
    number: 'T4',
    statement: 'Stanzas from one stream to one account keep their order, also when some of them were stored.',
    bounds: 'three users; two servers',
    ofCore: ['what one sends to another'],
  },
  {
    number: 'T5',
    statement: 'Only entities that may see a resource learn of it.',
    bounds: 'three users; two servers',
    ofCore: ['a stranger hears nothing', 'each client reads the presence'],
  },
  {
    number: 'T6',
    statement: 'Everyone who was told that a resource is available is told once that it is not.',
    bounds: 'three users; two servers',
    ofCore: ['nobody goes on believing', 'each client reads the presence'],
  },
  {
    number: 'T7',
    statement: 'Subscriptions follow the tables of RFC 6121 Appendix A.',
    bounds: 'every cell; two rosters',
  },
  {
    number: 'T8',
    statement: 'Every route ends. When all sessions have ended, none of their state is left.',
    bounds: 'two users with two resources each in every order; three users and two servers at random',
    proved: 'no route and no timer are left',
    ofCore: ['nothing is left'],
  },
  {
    number: 'T9',
    statement: 'Stream management loses, repeats and reorders nothing.',
    bounds: 'three clients',
  },
  {
    number: 'T10',
    statement:
      '[Blocking](../explanation/privacy.md) a user has the same effect as removing the stanzas between the two, '
      + 'and no other effect.',
    bounds: 'three users',
    ofCore: ['a block is a filter'],
  },
  {
    number: 'T11',
    statement: 'The theorems hold for a server of several nodes, which loses nothing that it has acknowledged.',
    bounds: 'four nodes; four users; no group chat messages, other servers or components',
    assumes:
      'Leases, epochs and the fence work as modelled. The database loses no commit, even in a failover, and '
      + 'refuses requests only at the fence. The archive is on, and its times never go back. Each user has one '
      + 'client, which uses stream management, gives each message a new `id`, and tries to resume before it resends. '
      + "Clocks don't jump; if they differ by more than a minute, a message can be doubled, but not lost.",
  },
  {
    number: 'T12',
    statement:
      'Machines have a defined answer to every event and no unreachable state. The same inputs give the core the '
      + 'same effects, byte for byte.',
    bounds: 'the whole table of each machine',
  },
  {
    number: 'T13',
    statement:
      'Every device has every message: it is once in the archive of each side, under the id that its live copies '
      + 'carry.',
    bounds: 'three users',
    ofCore: ['every device has every message'],
  },
  {
    number: 'T14',
    statement:
      'Nobody waits for a flood: a request is answered after each other connection has had a bounded share of the '
      + 'time.',
    bounds: 'up to 60 connections that never stop writing',
  },
  {
    number: 'T15',
    statement:
      'An acknowledged message of a kind that is archived is delivered, handed to its server or returned, '
      + '[whatever stops and crashes follow](../explanation/failure-model.md#restarts-and-crashes).',
    bounds: 'three users; two servers; a stop or a crash before any step',
    assumes: 'The archive is on.',
  },
  {
    number: 'T16',
    statement:
      'Text, an invitation or a call [wakes](../guides/files-and-calls.md#notifications-on-telephones) each device '
      + 'with push that has not acknowledged it, once and soon. So do a request and the end of its session. A group '
      + 'wakes [its absent members](../explanation/rooms.md#members-who-are-not-in-the-room), unless they have muted '
      + 'it or given it up. Nothing else does. A crash loses no notification of an archived chat message. A text that '
      + 'no client receives is [told to the application](../explanation/missed.md), unless an event for something '
      + 'still unread is outstanding; also across restarts.',
    bounds: 'three users; two servers; mostly 15 minutes in place of 72 hours',
  },
  {
    number: 'T17',
    statement:
      'Once failures have healed, what each client believes about its rooms and contacts [becomes true within a '
      + 'stated time](../explanation/federation.md#checks-of-rooms-and-contacts), with [these '
      + 'exceptions](../explanation/federation.md#what-the-checks-cant-tell).',
    bounds: 'three users; two servers; a gateway; a server without acknowledgements',
  },
  {
    number: 'T18',
    statement:
      "Nobody acts in another's name. What a client reads in somebody's name, or changes by somebody's right, "
      + 'comes from a stream or a call that [has proved that name](access.md#names). A right '
      + '[ends](access.md#when-a-right-ends) with its account, login or token, also across restarts. A new account '
      + 'of the same name inherits none, and [nobody can register](access.md#who-can-take-a-name) a name that would.',
    bounds: 'six users; two servers; a component; three homes',
  },
];
