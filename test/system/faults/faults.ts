/** What is done to a server, and in which rounds. Each fault ends with its repair. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../../properties/random/world/random.ts';
import type { Daemon } from './daemon.ts';
import { ports } from './site.ts';
import type { Site } from './site.ts';

/** @param length from 0 to 1: how long it lasts, within its own bounds */
type Fault = (site: Site, node: Daemon, length: number) => Promise<void>;

const parted =
  (from: (site: Site) => readonly number[]): Fault =>
  async (site, { name }, length) => {
    site.network?.part(name, from(site));
    await sleep(site.leaseMs * (1.2 + 1.5 * length));
    site.network?.heal(name);
  };

export const faults = {
  async kill(site, node, length) {
    await node.stop('SIGKILL');
    await sleep(site.leaseMs * length);
    await site.startNode(node);
  },
  async pause({ leaseMs }, node, length) {
    node.signal('SIGSTOP');
    await sleep(leaseMs * (1.2 + length));
    node.signal('SIGCONT');
  },
  async terminate(site, node) {
    await node.stop('SIGTERM');
    await site.startNode(node);
  },
  'part-nats': parted(() => [ports.nats]),
  'part-postgres': parted(({ database }) => [database.primary.port]),
  'part-both': parted(({ database }) => [ports.nats, database.primary.port]),
  async 'restart-postgres'({ database: { primary }, leaseMs }, _, length) {
    await primary.stop(length < 0.5 ? 'crash' : 'in order');
    await sleep(leaseMs * 2 * (length % 0.5));
    await primary.start();
  },
  async 'restart-nats'({ nats, leaseMs }, _, length) {
    await nats.stop('SIGKILL');
    await sleep(leaseMs * 1.5 * length);
    await nats.start();
  },
  failover: ({ database }) => database.failOver(),
} satisfies Record<string, Fault>;

export type Kind = keyof typeof faults;

export const kinds = Object.keys(faults) as readonly Kind[];

export const needsNetwork = (kind: Kind): boolean => kind.startsWith('part-');

const isOutage = (kind: Kind): boolean => kind.startsWith('restart-') || kind === 'failover';

/** The faults of each round: two, of which at most one is an outage of PostgreSQL or NATS. Each kind comes once before
 *  any comes again, which takes five rounds for all. Among other kinds a failover comes only once, since it copies the
 *  database. */
export function* schedule(wanted: readonly Kind[], random: Random): Generator<readonly Kind[], never> {
  for (let deck = wanted; ; deck = deck.filter((kind, _, all) => kind !== 'failover' || all.length === 1)) {
    const rest = random.shuffle(deck.filter((kind) => !isOutage(kind)));
    const rounds = deck.filter(isOutage).map((outage) => [outage, ...rest.splice(0, 1)]);
    while (rest.length > 0) rounds.push(rest.splice(0, 2));
    yield* random.shuffle(rounds);
  }
}

/** The faults of a server that is one node or one machine: each round stops or kills it, and every other one also
 *  stops, kills or pauses the server beside it. */
export function* restarts(
  wanted: readonly Kind[],
  hasPeer: boolean,
  random: Random,
): Generator<readonly Kind[], never> {
  const own = wanted.filter((kind) => kind === 'kill' || kind === 'terminate');
  const ofPeer = hasPeer ? wanted.filter((kind) => kind === 'pause' || own.includes(kind as never)) : [];
  for (;;) yield [random.pick(own), ...(ofPeer.length > 0 && random.pick([true, false]) ? [random.pick(ofPeer)] : [])];
}

/** Lets faults begin within one lease, each at another node, and waits for their repair.
 *  @param tell told of each as it begins */
export async function inflict(
  site: Site,
  round: readonly Kind[],
  random: Random,
  tell: (fault: string) => void,
): Promise<void> {
  const nodes = [...random.shuffle(site.nodes), site.peer];
  const outcomes = await Promise.allSettled(
    round.map(async (kind, index) => {
      const [node, length] = [nodes[index] as Daemon, random.fraction()];
      await sleep(site.leaseMs * (0.1 + 0.9 * random.fraction()));
      tell(isOutage(kind) ? kind : `${kind} ${node.name}`);
      const repair = faults[kind](site, node, length);
      if (isOutage(kind)) site.outage = repair;
      await repair;
    }),
  );
  site.outage = undefined;
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
}
