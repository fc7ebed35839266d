/** All that a client, an operator or the network can do in a history. A new input of the server gets an act here, and
 *  its effect in ../perform; test/properties/simulator/acts.long.test.ts fails until it has. @module */
import * as fc from 'fast-check';
import { contents, presences, requests, roomCommands } from '../client/stanzas.ts';
import type { Content, Request } from '../client/stanzas.ts';
import { claimants, deeds } from '../client/claims.ts';
import { manners } from '../client/foreign-server.ts';
import { endings, stages } from '../client/scripted-peers.ts';
import { DEVICES, oneOf } from './settings.ts';

const keysOf = <K extends string>(table: Readonly<Record<K, unknown>>): fc.Arbitrary<K> =>
  oneOf(...(Object.keys(table) as K[]));

/** A device by its number. The first is chosen most often, so that the acts of a history concern each other. */
const device = fc.oneof(fc.nat(DEVICES - 1), oneOf(0, 0, 0, 1));
/** Whoever writes is mostly somebody else. */
const sender = fc.oneof(fc.nat(DEVICES - 1), oneOf(2, 2, 4));
const isFull = fc.boolean();
/** A room by its number; odd ones are at the second server, if there is one. */
const room = oneOf(0, 0, 1, 1, 1, 3);
const server = oneOf(0, 0, 1);

const content = fc.oneof(
  { weight: 3, arbitrary: fc.constant<Content>('text') },
  { weight: 2, arbitrary: keysOf(contents) },
);
const type = oneOf('chat', 'chat', 'chat', 'chat', 'chat', 'normal', 'normal', 'headline', 'groupchat', 'error');

/** A failure comes before that step of a server's core, counted from now; at once with 0. With `isAtStore` only the
 *  steps count at which a request to the store is under way. */
const aim = {
  step: fc.oneof(
    fc.constant(0),
    fc.integer({ min: 1, max: 4 }),
    fc.integer({ min: 1, max: 12 }),
    fc.integer({ min: 1, max: 60 }),
  ),
  isAtStore: oneOf(false, false, true),
};

/** A message of the embedding program. */
const submission = {
  isFull,
  type: oneOf('chat', 'chat', 'chat', 'normal', 'headline'),
  content: oneOf('text', 'text', 'long', 'chat state', 'no-store', 'no-permanent-store', 'receipt'),
  sender: oneOf('the domain', 'no account', 'a user'),
};

/** The parameters of each kind of act. `by` is the device that acts; it logs in first if it has to. */
const parameters = {
  login: { by: device },
  /** A second login while the old connection stays open: it resumes the session, or conflicts with it. */
  relogin: { by: device, resume: fc.boolean() },
  close: {
    by: device,
    how: oneOf('tag', 'tag', 'tag', 'unavailable first', 'half-close', 'stream error', 'bad XML', 'bad frame'),
  },
  message: { by: sender, to: device, isFull, type, content },
  /** Messages of 6 kB, more than a socket takes. */
  burst: { by: sender, to: device, isFull, count: oneOf(8, 8, 20, 20, 32, 48) },
  /** One short message of each content. */
  assortment: { by: sender, to: device, isFull, type: oneOf('chat', 'normal') },
  /** More than the default limits take: over 4 MiB, or over 1,000 messages. */
  flood: { by: sender, to: device, isFull, content: oneOf('long', 'long', 'text') },
  misaddress: { by: device, to: oneOf('no such account', 'the domain', 'no such domain', 'malformed'), type },
  presence: { by: device, priority: oneOf(0, 0, 0, 1, 5, 127, -1) },
  /** What keeps a line open: white space, or a WebSocket's ping. */
  keepalive: { by: device },
  unavailable: { by: device },
  invisible: { by: device, is: oneOf(true, true, false), probe: fc.boolean() },
  directed: {
    by: device,
    to: sender,
    isReversed: fc.boolean(),
    isFull,
    type: oneOf('available', 'available', 'available', 'unavailable', 'probe', 'probe', 'error'),
  },
  subscription: {
    by: device,
    to: sender,
    isReversed: fc.boolean(),
    type: oneOf('subscribe', 'subscribe', 'subscribed', 'subscribed', 'unsubscribe', 'unsubscribed'),
  },
  roster: { by: device, to: sender, change: oneOf('get', 'set', 'remove') },
  block: { by: device, to: sender, is: oneOf(true, true, false), how: oneOf('command', 'command', 'list') },
  clientState: { by: device, isActive: oneOf(false, false, true) },
  carbons: { by: device, is: oneOf(true, true, false) },
  request: { by: device, to: sender, what: keysOf<Request>(requests) },
  /** A device asks for its stored messages without a pause after its login, and may remove what it has read. */
  retrieve: { about: device, how: oneOf('count', 'fetch', 'fetch and purge', 'view and remove') },
  join: { by: device, room, nick: oneOf('own', 'own', 'own', 'shared', 'shared', 'other') },
  leave: { by: device, room },
  /** Presence to a room that is no request to enter. */
  status: { by: device, room },
  say: { by: device, room },
  /** A read marker for the last message of the group or of a chat, or for the one before it. */
  mark: { by: device, isGroup: fc.boolean(), isLast: oneOf(true, true, false) },
  /** The bookmark of the group gets `autojoin`, loses it, or is removed. */
  bookmark: { by: device, how: oneOf('follow', 'mute', 'remove') },
  /** A user's subscription to a room (MUC/Sub), and her visit there. Romeo has the nick that she may try to take. */
  follow: {
    by: device,
    how: oneOf(
      'subscribe',
      'unsubscribe',
      'take a nick',
      'be a member',
      'be banned',
      'be kicked',
      'be muted',
      'list',
      'enter',
      'enter for the history',
    ),
  },
  /** A message to that room. */
  post: { by: sender },
  /** More than is kept for a device that has slept for long. */
  chatter: { by: sender, room },
  push: { by: device, is: oneOf(true, true, true, false) },
  /** A device enables push and enters a room; then its app is frozen, or loses its connection. */
  doze: { by: device, room, how: oneOf('frozen', 'frozen', 'reset', 'reset', 'reset', 'silence') },
  /** Somebody else enters the room, and speaks. */
  visit: { by: sender, room },
  moderate: {
    by: device,
    room,
    to: device,
    what: fc.oneof(
      { weight: 6, arbitrary: keysOf(roomCommands) },
      { weight: 2, arbitrary: oneOf('invite', 'private', 'private', 'private', 'subject', 'refuse') },
    ),
  },
  /** How fast a device reads from now on. */
  read: { by: device, speed: oneOf('stopped', 'stopped', 'stopped', 'crawling', 'slow', 'brisk', 'full') },
  /** The oldest connection of a device dies. */
  cut: { by: device, how: oneOf('reset', 'reset', 'silence', 'hang-up') },
  /** The connection of a server's push service is reset. */
  cutComponent: { server },
  /** A connection dies so many half round trips after its login began. */
  abort: { by: device, after: fc.integer({ min: 2, max: 14 }) },
  link: { how: oneOf('reset', 'reset', 'silence', 'partition', 'unanswered'), forMs: oneOf(500, 8_000, 120_000) },
  disk: { server, how: oneOf('stall', 'stall', 'fail', 'flaky'), forMs: oneOf(100, 3_000, 8_000) },
  clock: { server, aheadMs: oneOf(3_600_000, 40 * 86_400_000) },
  restart: { server, signal: oneOf('SIGTERM', 'SIGKILL') },
  password: { by: device, who: oneOf('operator', 'user') },
  remove: { by: device, who: oneOf('operator', 'user') },
  /** The operator ends the session of a device. */
  dismiss: { by: device },
  /** The operator of a server blocks the other one for a while. */
  deny: { server, forMs: oneOf(500, 8_000, 120_000) },
  groups: { server, is: oneOf(true, true, false) },
  reload: { server, hasAdmin: oneOf(true, false) },
  announce: { to: device },
  call: {
    about: device,
    what: oneOf(
      'message',
      'message',
      'message',
      'send twice',
      'post twice',
      'set contact',
      'remove contact',
      'sessions',
      'online',
      'roster',
      'subscribe',
      'subscribed',
      'history',
      'rooms',
      'link',
    ),
  },
  /** An operation on a room, about the account of a device; or an announcement at the server of that room. */
  operate: {
    room,
    about: device,
    what: oneOf('create', 'members only', 'open', 'make member', 'ban', 'destroy', 'announce'),
  },
  peer: { to: device, stage: keysOf(stages), ending: keysOf(endings) },
  /** Somebody tries a name at the server of a device, and mostly one that is not theirs. */
  claim: {
    by: device,
    to: sender,
    who: fc.oneof({ weight: 5, arbitrary: keysOf(claimants) }, { weight: 2, arbitrary: oneOf('a user') }),
    name: oneOf(
      'its own',
      'its own',
      'a user',
      'a user',
      'a user elsewhere',
      'the administrator',
      'the domain',
      'an occupant',
      'the push service',
    ),
    deed: fc.oneof(oneOf('message'), keysOf(deeds)),
  },
  /** Two requests to a server of another make, to which there has been no link. */
  foreign: { by: device, manner: keysOf(manners) },
};

export type Kind = keyof typeof parameters;

/** Further parameters, which a written history may leave out for their plainest values. */
const options = {
  presence: { content: keysOf(presences) },
  cut: aim,
  link: { ...aim, server },
  disk: aim,
  restart: aim,
  /** The token of the device is revoked too, if it has named itself at its login. */
  dismiss: { isRevoked: fc.boolean() },
  announce: submission,
  call: submission,
};

/** What follows an act: the next one at once, a few milliseconds, a rest (until nothing is under way), or a rest and
 *  then so many seconds. */
export type Pause = 'none' | 'moment' | 'rest' | 10 | 130 | 700;

/** What an act can wait for: an effect of a core whose answer is then still to come (../perform/cues.ts). */
export type Cue =
  | 'any step'
  | 'store'
  | 'connect'
  | 'authenticated'
  | 'bound'
  | 'ack request'
  | 'ping'
  | 'probe'
  | 'message'
  | 'notification';

interface Timing {
  readonly cue?: Cue;
  readonly then: Pause;
}

type Values<Model> = { readonly [Key in keyof Model]: Model[Key] extends fc.Arbitrary<infer Value> ? Value : never };
/** With `isStopped` the operator stops the server for a removal, and makes the account again before the start
 *  (authority.ts). */
export type ActOf<K extends Kind> = { readonly do: K } & Timing
  & Values<(typeof parameters)[K]>
  & (K extends keyof typeof options ? Partial<Values<(typeof options)[K]>> : unknown)
  & (K extends 'remove' ? { readonly isStopped?: boolean } : unknown);
export type Act = { [K in Kind]: ActOf<K> }[Kind];

export const kinds = Object.keys(parameters) as Kind[];

export function actOf(kind: Kind, then: fc.Arbitrary<Pause>): fc.Arbitrary<Act> {
  const further = (options as Partial<Record<Kind, object>>)[kind];
  const model: Record<string, fc.Arbitrary<unknown>> = { do: fc.constant(kind), ...parameters[kind], ...further, then };
  return fc.record(model) as fc.Arbitrary<Act>;
}
