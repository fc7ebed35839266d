/** The two rules of `createConnection`, over random programs: callbacks run to completion, and an error reaches the
 *  outermost caller or `onError`. @module */
import fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { createConnection } from '../../../src/hub/connection.ts';
import type { ConnectionOptions } from '../../../src/hub/connection.ts';
import { SteppedClock } from '../../../properties/random/world/stepped-clock.ts';

const acts = [
  'deliver',
  'deliver',
  'deliver',
  'received',
  'miscount',
  'lost',
  'resume',
  'show',
  'hide',
  'end',
] as const;
type Act = (typeof acts)[number];
/** What the program does in each callback that comes, in turn. */
type Reaction = { readonly calls: readonly Act[]; readonly throws: boolean };

const act = fc.constantFrom(...acts);
const programs = (throws: fc.Arbitrary<boolean>) =>
  fc.record({
    steps: fc.array(fc.oneof({ weight: 9, arbitrary: act }, { weight: 1, arbitrary: fc.constant('wait' as const) }), {
      minLength: 8,
      maxLength: 30,
    }),
    reactions: fc.array(fc.record({ calls: fc.array(act, { maxLength: 2 }), throws }), { maxLength: 20 }),
    acknowledged: fc.boolean(),
    queueLimit: fc.constantFrom(Infinity, 3),
  });

/** Runs a program whose client gets all that `say` writes without throwing, and then ends the connection. */
function run(program: { steps: (Act | 'wait')[]; reactions: Reaction[]; acknowledged: boolean; queueLimit: number }) {
  const { acknowledged, queueLimit } = program;
  const reactions = [...program.reactions];
  const clock = new SteppedClock();
  const log = { said: [] as number[], kept: [] as number[], refused: [] as number[], told: [] as unknown[], closed: 0 };
  const errors = { thrown: [] as unknown[], reported: [] as unknown[] };
  let [delivered, depth, deepest] = [0, 0, 0];
  const callback =
    <Value>(record: (value: Value) => void, isSay = false) =>
    (value?: Value) => {
      const { calls = [], throws = false } = reactions.shift() ?? {};
      deepest = Math.max(deepest, ++depth);
      if (!(isSay && throws)) record(value as Value);
      for (const each of calls) perform(each);
      depth -= 1;
      if (!throws) return;
      const error = new Error(String(errors.thrown.length));
      errors.thrown.push(error);
      if (isSay) Object.assign(error, { failedSay: value });
      throw error;
    };
  const connection = createConnection<number, string>(
    {
      say: callback((message: number) => log.said.push(message), true),
      keep: callback((messages: readonly number[]) => log.kept.push(...messages)),
      tellOthers: callback((status: unknown) => log.told.push(status)),
      closed: callback(() => (log.closed += 1)),
    },
    { clock, resumptionTimeout: 1_000, acknowledged, queueLimit, onError: (error) => errors.reported.push(error) },
  );
  function perform(what: Act): void {
    if (what === 'deliver') connection.deliver(delivered++);
    else if (what === 'received') connection.received(new Set(log.said).size);
    else if (what === 'miscount')
      for (const count of [delivered + 1, -1, 0.5, NaN, undefined]) connection.received(count!);
    else if (what === 'show') connection.show('online');
    else connection[what]();
  }
  for (const step of [...program.steps, 'end'] as const) {
    const [own, before] = [delivered, errors.thrown.length];
    if (step === 'wait') clock.advance(1_000);
    else {
      try {
        perform(step);
        expect(errors.thrown).toHaveLength(before);
      } catch (error) {
        expect(error).toBe(errors.thrown[before]);
        errors.reported.push(error);
        const isOwn = step === 'deliver' && (error as { failedSay?: unknown }).failedSay === own;
        if (isOwn && !acknowledged) log.refused.push(own);
      }
    }
  }
  return { ...log, errors, delivered, deepest, connection };
}

function judge(program: Parameters<typeof run>[0]) {
  const { said, kept, refused, told, closed, delivered, deepest, errors, connection } = run(program);
  const ascending = (list: number[]) => list.toSorted((a, b) => a - b);
  const arrived = [...new Set(said)];
  expect(deepest).toBeLessThanOrEqual(1);
  expect(ascending([...new Set([...said, ...kept, ...refused])])).toEqual([...Array(delivered).keys()]);
  expect([arrived, kept]).toEqual([ascending(arrived), ascending([...new Set(kept)])]);
  if (!program.acknowledged) expect(said.length + kept.length).toBe(new Set([...said, ...kept]).size);
  expect([told.at(-1), connection.status, connection.route, closed]).toEqual([undefined, undefined, 'closed', 1]);
  expect(new Set(errors.reported)).toEqual(new Set(errors.thrown));
  expect(errors.reported).toHaveLength(errors.thrown.length);
}

test('connection: whatever callbacks call, they never nest, and each message is written or kept, in order', () => {
  fc.assert(fc.property(programs(fc.constant(false)), judge), { seed: 1, numRuns: 700 });
});

test('connection: whatever callbacks throw, each error is reported once, the first to the caller, and nothing is lost', () => {
  fc.assert(fc.property(programs(fc.boolean()), judge), { seed: 1, numRuns: 700 });
});

function play(options: ConnectionOptions, hooks: Record<string, (value: string) => unknown> = {}) {
  const log: string[] = [];
  const note = (name: string) => (value?: unknown) => {
    hooks[name]?.(value as string);
    log.push(`${name} ${value ?? ''}`.trim());
  };
  const calls = { say: note('say'), keep: note('keep'), tellOthers: note('tell'), closed: note('closed') };
  return { log, connection: createConnection<string, string>(calls, { resumptionTimeout: Infinity, ...options }) };
}

afterEach(() => void vi.useRealTimers());

test('connection: a leaver gets what the program delivers while it tells others of the leave', () => {
  const { log, connection } = play({}, { tell: (status) => status ?? connection.deliver('you left') });
  connection.show('online');
  connection.end();
  expect(log).toEqual(['tell online', 'tell', 'say you left', 'closed']);
});

test('connection: an end inside say keeps the rest of a replay', () => {
  const { log, connection } = play({}, { say: (message) => message === 'b' && connection.end() });
  connection.lost();
  for (const message of 'abcd') connection.deliver(message);
  connection.resume();
  expect(log).toEqual(['say a', 'say b', 'keep c,d', 'closed']);
});

test('connection: a count beyond what was written deletes nothing, and a later one still counts', () => {
  const { log, connection } = play({ acknowledged: true });
  connection.deliver('a');
  connection.lost();
  connection.deliver('b');
  for (const count of [2, undefined, 1]) connection.received(count!);
  connection.end();
  expect(log).toEqual(['say a', 'keep b', 'closed']);
});

test('connection: one message over the limit ends it, and all are kept', () => {
  const { log, connection } = play({ queueLimit: 2 });
  connection.lost();
  for (const message of 'abc') connection.deliver(message);
  expect(log).toEqual(['keep a,b,c', 'closed']);
  expect(() => play({ queueLimit: 0 })).toThrow('queueLimit');
});

test('connection: a keep that always delivers to its own connection gets an error, not a hang', () => {
  const { connection } = play({}, { keep: ([message]) => connection.deliver(message!) });
  connection.end();
  expect(() => connection.deliver('a')).toThrow('keep delivers to its own connection');
});

test('connection: a timeout of 30 days takes 30 days, and Infinity never ends', () => {
  vi.useFakeTimers();
  const days = (count: number) => count * 86_400_000;
  const connections = [days(30), Infinity].map(
    (resumptionTimeout) => play({ resumptionTimeout, clock: undefined! }).connection,
  );
  for (const connection of connections) connection.lost();
  vi.advanceTimersByTime(days(30) - 1);
  expect(connections.map(({ route }) => route)).toEqual(['detached', 'detached']);
  vi.advanceTimersByTime(1);
  expect([connections.map(({ route }) => route), vi.getTimerCount()]).toEqual([['closed', 'detached'], 0]);
});
