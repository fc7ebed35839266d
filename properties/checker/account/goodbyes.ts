/** The second guarantee for an explored account, judged by what its clients send and read. Spec: RFC 6121 §4.5.2,
 *  XEP-0045 §7.14, DESIGN D1, D4, D5. Not here: the room (room.ts), messages (judge.ts). @module */
import type { AccountEffect, AccountEvent } from '../../../machines/index.ts';
import type { Allowance } from '../../support/allowances.ts';
import { GARDEN } from './room.ts';
import type { Answer } from './room.ts';
import { isLive, isOpen, union } from './world.ts';
import type { Client, World } from './world.ts';

export const goodbyeStatements = {
  'T2.a route stays':
    'A route closes only after its session has ended, and at the latest when the waits are over (DESIGN D1, D5).',
  'T2.b own goodbye':
    'An available client reads its own unavailable presence when it sends that, and before its route closes, unless '
    + 'its connection is dead (RFC 6121 §4.5.2).',
  'T2.c goodbye of a room':
    'A client reads a goodbye for each visit to a room before its route closes, unless its connection is dead, and '
    + 'the room learns that it has left. The server speaks for a room only at the deadline, or to a session that is '
    + 'replaced (XEP-0045 §7.14, DESIGN D5).',
} as const;

type Verdict = (statement: keyof typeof goodbyeStatements, holds: boolean | Allowance) => void;

/** The events by which a client leaves all its rooms. */
const LEAVING = ['presence.unavailable', 'presence.invisible', 'stream.ended', 'resource.replaced'];

export class GoodbyeJudge {
  readonly #world: World;
  readonly #verdict: Verdict;

  constructor(world: World, verdict: Verdict) {
    this.#world = world;
    this.#verdict = verdict;
  }

  /** A client is about to cause an event. */
  act(client: Client, { type, room = '' }: { readonly type: string; readonly room?: string }): void {
    if (type === 'presence.available' && client.isHidden !== true) client.isOwedEcho = true;
    if (LEAVING.includes(type)) client.rooms = [];
    if (type === 'directed.unavailable') client.rooms = client.rooms.filter((each) => each !== room);
    if (type !== 'directed.available' || client.rooms.includes(room)) return;
    client.rooms = union(client.rooms, [room]);
    client.goodbyes = [...client.goodbyes, room].sort();
  }

  /** A session ends without a connection, so its client reads nothing more. */
  cutOff(client: Client): void {
    if (client.isOwedEcho) this.#verdict('T2.b own goodbye', 'connection-lost');
    if (client.goodbyes.length > 0) this.#verdict('T2.c goodbye of a room', 'connection-lost');
    [client.isOwedEcho, client.goodbyes] = [false, []];
  }

  /** An effect concerns a client.
   *  @param answer the room's presence that has caused it, if any */
  perform(client: Client, effect: AccountEffect, cause: AccountEvent, answer: Answer | undefined): void {
    if (effect.type === 'closeRoute') {
      this.#verdict('T2.a route stays', !isLive(client) && client.hasRoute);
      if (client.isOwedEcho) this.#verdict('T2.b own goodbye', false);
      if (client.goodbyes.length > 0) this.#verdict('T2.c goodbye of a room', false);
      [client.hasRoute, client.rooms] = [false, []];
    } else if (effect.type === 'echoUnavailable' && client.isOwedEcho) {
      this.#verdict('T2.b own goodbye', true);
      client.isOwedEcho = false;
    } else if (effect.type === 'speakForRoom' && client.goodbyes.includes(effect.room)) {
      const isLate = cause.type === 'timer.expired' && cause.timer === `drainTimeout ${client.session}`;
      this.#verdict('T2.c goodbye of a room', isLate || (cause.type.startsWith('resource.') && 'replaced'));
      client.goodbyes = client.goodbyes.filter((room) => room !== effect.room);
    } else if (effect.type === 'deliverAnswer' && answer?.type === 'room.left' && answer.session === client.session) {
      const index = client.goodbyes.indexOf(effect.room);
      this.#verdict('T2.c goodbye of a room', index >= 0);
      client.goodbyes = client.goodbyes.toSpliced(index, 1);
    }
  }

  /** The room has answered, and the waits are over. */
  quiet(): void {
    const { clients, room } = this.#world;
    for (const client of clients) {
      const { hasRoute, isOwedEcho, priority, goodbyes, rooms } = client;
      const visits = goodbyes.filter((each) => each === GARDEN).length;
      if (hasRoute && !isLive(client)) this.#verdict('T2.a route stays', false);
      if (isOwedEcho && priority === null) this.#verdict('T2.b own goodbye', false);
      if (isOpen(client) && visits > Number(rooms.includes(GARDEN))) this.#verdict('T2.c goodbye of a room', false);
    }
    const isInside = (name: string): boolean =>
      clients.some(({ resource, rooms }) => resource === name && rooms.includes(GARDEN));
    if (!room.occupants.every(isInside)) this.#verdict('T2.c goodbye of a room', false);
  }
}
