/** The two users of the view Guarantees, what they can do, and the cases that it offers. A case has only actions: what
 *  comes of them is up to the servers. @module */

export const users = {
  Juliet: { who: 'juliet/balcony', domain: 'verona.test', jid: 'juliet@verona.test/balcony', other: 'Romeo' },
  Romeo: { who: 'romeo/orchard', domain: 'mantua.test', jid: 'romeo@mantua.test/orchard', other: 'Juliet' },
} as const;
export type User = keyof typeof users;
export const userNames = ['Juliet', 'Romeo'] as const;

export const ROOM = 'hall@rooms.mantua.test';

/** Each action as a command, and as the sentence that follows the user's name. */
export const actions = {
  login: { command: 'Log in', done: 'logs in, without presence' },
  close: { command: 'Close the stream', done: 'closes the stream' },
  available: { command: 'Go available', done: 'becomes available' },
  unavailable: { command: 'Go unavailable', done: 'becomes unavailable' },
  join: { command: 'Join the room', done: 'asks to join the room' },
  leave: { command: 'Leave the room', done: 'leaves the room' },
  hide: { command: 'Hide', done: 'hides by a privacy list' },
  show: { command: 'Stop hiding', done: 'stops hiding' },
  write: { command: 'Write', done: 'writes a message' },
  wait: { command: 'Let the deadline pass', done: 'waits until the deadline' },
  /** All that is under way to the user's server arrives. */
  deliver: { command: 'Deliver', done: 'gets what is under way' },
} as const;
export type Action = keyof typeof actions;

export type Step = readonly [User, Action];

export interface Case {
  readonly id: string;
  readonly title: string;
  /** How things stand after the setup. */
  readonly situation: string;
  readonly setup: readonly Step[];
  readonly steps: readonly Step[];
}

const online = (user: User): readonly Step[] => [
  [user, 'login'],
  [user, 'available'],
];
const roundTrip: readonly Step[] = [
  ['Romeo', 'deliver'],
  ['Juliet', 'deliver'],
];
const romeoInRoom: readonly Step[] = [...online('Romeo'), ['Romeo', 'join']];
const bothInRoom = {
  situation: 'Both are in a room on Romeo’s server',
  setup: [...romeoInRoom, ...online('Juliet'), ['Juliet', 'join'], ...roundTrip],
} as const;

export const cases: readonly Case[] = [
  {
    id: 'message',
    title: 'A message without presence',
    situation: 'Romeo is online',
    setup: online('Romeo'),
    steps: [
      ['Juliet', 'login'],
      ['Romeo', 'write'],
      ['Juliet', 'deliver'],
    ],
  },
  { id: 'room', title: 'Leaving a remote room', ...bothInRoom, steps: [['Juliet', 'unavailable'], ...roundTrip] },
  {
    id: 'invisible',
    title: 'Going invisible',
    ...bothInRoom,
    steps: [['Juliet', 'unavailable'], ...roundTrip, ['Juliet', 'hide'], ['Juliet', 'available']],
  },
  {
    id: 'close',
    title: 'Closing the stream',
    ...bothInRoom,
    steps: [['Juliet', 'close'], ...roundTrip],
  },
];
