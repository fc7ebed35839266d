/** Plays a walk through an inbox to its end, where every message must have a fate. Its *twin* plays the same acts
 *  without presence, and must give the user the same messages. @module */
import { shrink } from '../../support/shrink.ts';
import type { Act, Walk } from './act.ts';
import { changeLink, clientActs, close, leave, reads, speaks } from './clients.ts';
import { Client } from './facts.ts';
import { Failure, check } from './judge.ts';
import { judgeAnswered, judgeEnd, judgeHanging, judgeRest, receivedIn } from './owed.ts';
import { WINDOW } from './reference/protocol.ts';
import { minus } from './reference/sets.ts';
import { senderActs } from './senders.ts';
import { World } from './world.ts';
import type { WorldOptions } from './world.ts';

/** More turns than any walk needs to come to rest. */
const ENDLESS = 2_000;

const pick = <T>(all: readonly T[], { who = 0 }: Act): T | undefined => all[who % all.length];

class Walker {
  readonly world: World;
  /** The acts that have led to a session. */
  readonly logins = new Set<Act>();
  #sessions = 0;

  constructor(limit: number, options: WorldOptions) {
    this.world = new World(limit, options);
  }

  perform(act: Act): unknown {
    const [{ world }, { type, n = 1 }] = [this, act];
    const { known, pending, store } = world;
    if (type in senderActs) return senderActs[type as keyof typeof senderActs](world, act);
    const client = pick(type in clientActs ? known.live : known.clients, act);
    if (type in clientActs) return client && clientActs[type as keyof typeof clientActs](world, client, act);
    switch (type) {
      case 'login':
        return this.#logIn(act);
      case 'receipt':
        return client && reads(world, client, n);
      case 'leave':
        return client && leave(world, client, n === 1);
      case 'close': {
        const ended = pick(minus(known.clients, known.live), act);
        return ended && close(world, ended, ended.isDead && n !== 3);
      }
      case 'answer':
      case 'fail':
        return pending.length > 0 && world.answer(type === 'answer' ? 'done' : n === 1 ? 'unknown' : 'refused');
      case 'save':
        return world.send({ type: 'save.due' });
      case 'evict':
        world.send({ type: 'memory.short' });
        for (const fact of world.inbox.phase === 'absent' ? known.facts : [])
          [fact.isShared, fact.spares] = [false, []];
        return;
      case 'retry':
        known.hasReadFailed &&= pending.some((request) => request.type === 'read');
        return world.send({ type: 'retry.due' });
      // Time passes for what is set aside, or the room ends. The store finds that at its next save.
      case 'age':
        return (store[n === 1 ? 'roomEndedBefore' : 'expiredBefore'] = known.facts.length);
      case 'crash':
        return world.crash(n - 1);
      case 'hang':
        return this.#hang();
      case 'rest':
        return this.rest();
    }
  }

  #logIn(act: Act): void {
    const [{ world }, { name = '', hasCarbons = false, profile = 'acks', waits }] = [this, act];
    const { known } = world;
    world.send({ type: 'login.begun' });
    while (waits && world.inbox.phase !== 'loaded') world.answer();
    if (world.inbox.phase !== 'loaded') return;
    this.logins.add(act);
    const former = known.named(name);
    if (former !== undefined) changeLink(world, former, 'ended');
    const client = new Client((this.#sessions += 1), name, profile, hasCarbons);
    known.clients.push(client);
    known.changes += 1;
    known.observe();
    world.send({ type: 'session.bound', session: client.id, name, hasCarbons, acks: client.acks });
  }

  /** The store hangs and no client answers, but the timers run. */
  #hang(): void {
    const { world } = this;
    if (!world.known.hasReadFailed && world.pending.some(({ type }) => type === 'read')) {
      world.known.hasReadFailed = true;
      world.send({ type: 'read.late' });
    }
    judgeHanging(world.known, world.pending);
  }

  /** Lets the store, the timers and each reading client catch up. */
  rest(): void {
    const [{ world }, { known }] = [this, this.world];
    this.perform({ type: 'retry' });
    for (const client of known.live) if (client.isWaiting) clientActs.waited(world, client);
    for (let turns = 0; world.pending.length > 0; turns += 1) this.#turn(turns);
    judgeAnswered(known);
    for (const client of known.live)
      if (client.isDead) clientActs.end(world, client, { type: 'end' });
      else speaks(world, client);
    for (const client of known.clients.filter(({ isDead }) => isDead)) close(world, client, true);
    for (let turns = 0; this.#turn(turns);) turns += 1;
    judgeRest(known);
  }

  /** The store answers, or else a client reads.
   *  @returns false if nothing was left to do */
  #turn(turns: number): boolean {
    const { world } = this;
    check(turns < ENDLESS, 'the inbox never comes to rest');
    const client = world.known.clients.find(({ link, unreceived }) => link === 'open' && unreceived.length > 0);
    if (world.pending.length > 0) world.answer();
    else if (client === undefined) return false;
    else reads(world, client, WINDOW);
    return true;
  }

  /** Everybody leaves, and a new client comes.
   *  @returns what the user has had before that client sends presence */
  end(): readonly (boolean | undefined)[] {
    const [{ world }, { known }] = [this, this.world];
    this.rest();
    senderActs.unshare(world);
    for (const client of known.clients) changeLink(world, client, 'ended');
    for (const client of known.clients)
      if (client.isDeaf) close(world, client, false);
      else leave(world, client);
    this.#logIn({ type: 'login', name: 'last', waits: true });
    this.rest();
    const received = receivedIn(known);
    // With presence it must find all that no such client has had (DESIGN D10).
    for (const act of [{ type: 'presence', priority: 0 }, { type: 'save' }] as const) {
      this.perform(act);
      this.rest();
    }
    judgeEnd(known);
    world.judgeEmpty();
    return received;
  }
}

function play({ limit, acts }: Walk, options: WorldOptions) {
  const walker = new Walker(limit, options);
  for (const act of acts) walker.perform(act);
  return { received: walker.end(), logins: walker.logins };
}

/** The same logins succeed, whatever the store does, and no client becomes available. */
const twinOf = (acts: readonly Act[], logins: ReadonlySet<Act>): Act[] =>
  acts.flatMap((act) => {
    if (act.type === 'login') return logins.has(act) ? { ...act, waits: true } : [];
    return act.type === 'presence' && (act.priority ?? 0) >= 0 ? { ...act, priority: null } : act;
  });

export interface WalkOptions extends WorldOptions {
  readonly hasTwin?: boolean;
}

/** @returns the first rule that a walk breaks */
export function failureOf(walk: Walk, options: WalkOptions = {}): string | undefined {
  try {
    const { received, logins } = play(walk, options);
    if (options.hasTwin !== true) return undefined;
    options.onLine?.('the same without presence');
    const twin = play({ ...walk, acts: twinOf(walk.acts, logins) }, { ...options, count: undefined });
    for (const [id, has] of received.entries()) {
      if (has === undefined || twin.received[id] === undefined) continue;
      options.count?.('compared without presence');
      check(has === twin.received[id], 'presence changes what the user gets');
    }
    return undefined;
  } catch (error) {
    if (error instanceof Failure) return error.message;
    throw error;
  }
}

/** Shrinks a walk that fails, and tells the rest. */
export function storyOf(walk: Walk, rule: string, given: WalkOptions = {}): readonly string[] {
  const options = { ...given, count: undefined };
  const shape = {
    stepsOf: ({ acts }: Walk) => acts,
    withSteps: (_: Walk, acts: readonly Act[]) => ({ ...walk, acts }),
  };
  const smallest = shrink(walk, shape, (each) => failureOf(each, options) === rule);
  const lines = [`at most ${walk.limit} messages wait`];
  failureOf(smallest, { ...options, onLine: (line) => lines.push(line) });
  return lines;
}
