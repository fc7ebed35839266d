/** Generates the plan of a seed, and shrinks a plan that fails. Each seed has only some kinds of faults, so that rare
 *  ones meet. @module */
import { shrinkAsync } from '../../support/shrink.ts';
import type { Shape } from '../../support/shrink.ts';
import { Random } from '../../random/world/random.ts';
import { play } from './play.ts';
import type { PlayOptions } from './play.ts';
import type { ClientAction, Fault, Happening, Plan } from './plan.ts';

const hourMs = 3_600_000;

export function randomPlan(seed: number): Plan {
  const random = new Random(seed);
  const machines = ['a', 'b', 'c', 'd'].slice(0, random.between(2, 4));
  const names = ['romeo', 'juliet', 'nurse', 'tybalt'].slice(0, random.between(2, 4));
  const shards = random.between(2, 6);
  const skew = random.pick([0, 500, 5_000, hourMs]);
  const hasRoom = random.chance(0.5);
  const faultRate = random.pick([0.1, 0.3]);
  const isOn = faultsOf(random, machines, shards).map(() => random.chance(0.4));
  const script: (readonly [number, Happening])[] = names.map((who) => [
    random.between(100, 500),
    { who, does: 'logs in' },
  ]);
  // Things happen in bursts: a fault is of interest while something is under way.
  for (let ms = 500; script.length < 60; ms += random.around(random.chance(0.2) ? 1_500 : 8)) {
    const faults = faultsOf(random, machines, shards).filter((_, kind) => isOn[kind]);
    const happening =
      faults.length > 0 && random.chance(faultRate) ? random.pick(faults) : clientActionOf(random, names);
    script.push([ms, happening]);
    if (happening.does === 'moves to' && random.chance(0.5))
      script.push([ms + random.around(100), { ...happening, shard: random.below(shards), to: random.pick(machines) }]);
    if (happening.does === 'dies' || happening.does === 'stops in order')
      script.push([ms + random.around(3_000), { machine: happening.machine, does: 'starts' }]);
  }
  const mean = (): number => random.pick([1, 3, 20]);
  return {
    clocks: Object.fromEntries(machines.map((name) => [name, random.between(-1, 1) * skew])),
    shards,
    people: names.map((name) => ({
      name,
      at: random.pick(machines),
      keepsResource: random.chance(0.4),
      isInRoom: hasRoom && random.chance(0.8),
    })),
    script,
    conditions: {
      seed,
      meanDelayMs: { frame: mean(), database: mean(), socket: mean() },
      loss: random.pick([0, 0.01, 0.1]),
    },
    areStrangers: random.chance(0.3),
    change: {
      does: random.pick(['removes an account', 'removes an unknown account', 'changes a password'] as const),
      at: random.pick(machines),
      clientsAt: random.pick(machines),
    },
  };
}

function faultsOf(random: Random, machines: readonly string[], shards: number): readonly Fault[] {
  const [machine, ms] = [random.pick(machines), random.pick([100, 1_500, 4_000, 15_000])];
  const to = random.pick(machines.filter((other) => other !== machine));
  return [
    ...(['dies', 'stops in order'] as const).map((does) => ({ machine, does })),
    ...(['pauses', 'freezes', 'waits for the database', 'is cut off'] as const).map((does) => ({ machine, does, ms })),
    ...(['loses its frames to', 'has late frames to'] as const).map((does) => ({ machine, does, to, ms })),
    { shard: random.below(shards), does: 'moves to', to },
    { does: 'the database fails over', ms },
  ];
}

function clientActionOf(random: Random, names: readonly string[]): ClientAction {
  const who = random.pick(names);
  return random.weighted<ClientAction>([
    [12, { who, does: 'writes to', whom: random.pick(names.filter((other) => other !== who)) }],
    [3, { who, does: 'logs in' }],
    [1, { who, does: 'reads nothing', ms: random.around(1_000) }],
    ...(['logs out', 'starts anew', 'changes the roster', 'changes status', 'loses the connection'] as const).map(
      (does) => [1, { who, does }] as const,
    ),
  ]);
}

function* simplerThan(plan: Plan): Generator<Plan> {
  const { conditions, ...calm } = plan;
  const { script, people } = plan;
  if (conditions !== undefined) yield calm;
  if (people.some(({ isInRoom }) => isInRoom))
    yield { ...plan, people: people.map((person) => ({ ...person, isInRoom: false })) };
  for (const { name } of people)
    yield {
      ...plan,
      people: people.filter((other) => other.name !== name),
      script: script.filter(([, happening]) => !Object.values(happening).includes(name)),
    };
}

const shape: Shape<Plan, Plan['script'][number]> = {
  stepsOf: ({ script }) => script,
  withSteps: (plan, script) => ({ ...plan, script }),
  simplerThan,
};

/** Shrinks a failing plan to one from which nothing more can be removed. */
export function smallest(plan: Plan, options: PlayOptions): Promise<Plan> {
  return shrinkAsync(plan, shape, async (smaller) => (await play(smaller, options)).failure !== undefined);
}
