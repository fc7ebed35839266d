/** Play runs a user's machine from its definition as JSON. It must do what XState's own actor does with the machine
 *  itself, and no state that it visits may have been reported as unreachable. @module */
import { expect, test } from 'vitest';
import { createActor } from 'xstate';
import type { AnyActorRef, AnyStateNode } from 'xstate';
import { pathOf, transitionId } from '../../../../src/machine-formats/model.ts';
import { definitionOf } from '../../../../src/inspector/own/definition.ts';
import { findingsOf } from '../../../../src/inspector/own/findings.ts';
import { playableOf } from '../../../../src/inspector/play/own.ts';
import { Play } from '../../../../src/inspector/play/play.ts';
import { eventNames, generated, guardNames, randomOf } from '../own/generated.ts';

const seen = { steps: 0, timers: 0, actors: 0, refusals: 0, failures: 0, findings: 0 };

function compare(seed: number): void {
  const random = randomOf(seed + 1_000_000);
  const [answers, done, taken] = [new Map<string, boolean>(), [] as string[], [] as string[]];
  const machine = generated(seed, answers, done);
  const definition = JSON.parse(JSON.stringify(definitionOf(machine.config, machine.implementations))) as never;
  const playable = playableOf({ name: 'm', ...(definition as { config: never }) });
  const answer = (): void => {
    for (const guard of guardNames) for (const map of [answers, playable.answers]) map.set(guard, false);
    for (const guard of guardNames.filter(() => random(2) === 0)) {
      for (const map of [answers, playable.answers]) map.set(guard, true);
    }
  };
  answer();

  // No timer fires by itself.
  const clock = { setTimeout: () => 1, clearTimeout: () => {} };
  const actor = createActor(machine, { clock });
  actor.subscribe({ error: () => {} });
  actor.start();
  actor.system.inspect((event) => {
    if (event.type === '@xstate.microstep') taken.push(...event._transitions.map(transitionId));
  });
  const play = new Play([playable]);
  const findings = findingsOf(playable.step.machine);
  seen.findings += findings.length;
  let effects = playable.step.initialEffects;
  let before: readonly string[] = [];

  for (let step = 0; step < 25; step += 1) {
    const where = `seed ${seed}, step ${step}`;
    const [real, played] = [actor.getSnapshot(), play.now.states.get('m')];
    expect(played?.status, where).toBe(real.status);
    if (real.status === 'error') return void (seen.failures += 1);
    expect(played?.value, where).toEqual(real.value);
    const named = effects.map(({ type }) => type).filter((type) => type === 'log' || type === 'save');
    expect(named, where).toEqual(done.splice(0));
    if (step > 0) expect(play.now.taken[0]?.transitions, where).toEqual(taken.splice(0));

    const active = (real._nodes as AnyStateNode[]).filter(({ parent }) => parent !== undefined).map(pathOf);
    const leaves = play.stateOf('m').path.split(' & ');
    const isLit = (id: string): boolean => leaves.some((leaf) => leaf === id || leaf.startsWith(`${id}.`));
    expect(
      playable.states
        ?.map(({ path }) => path)
        .filter(isLit)
        .sort(),
      where,
    ).toEqual(active.toSorted());
    for (const { kind, state } of findings) {
      if (kind === 'unreachable') expect(active, where).not.toContain(state);
      else if (before.includes(state)) expect(active, where).toContain(state);
    }
    before = active;
    if (real.status === 'done') return;

    const scheduled = Object.values(actor.system.getSnapshot()._scheduledEvents).map(({ event }) => event.type);
    const children = Object.entries(real.children as Record<string, AnyActorRef>).filter(
      ([, child]) => child.getSnapshot().status === 'active',
    );
    const running = [...scheduled.map((type) => `m ${type}`), ...children.map(([id]) => `m actor ${id}`)];
    expect([...play.now.timers].sort(), where).toEqual(running.sort());

    if (random(3) === 0) answer();
    const kind = random(4);
    const [timer, child] = [scheduled[random(scheduled.length)], children[random(children.length)]];
    let type = [...eventNames, 'unknown'][random(eventNames.length + 1)] ?? '';
    if (kind === 0 && timer !== undefined) {
      type = timer;
      actor.system.scheduler.cancel(actor, timer);
      actor.send({ type });
      seen.timers += 1;
    } else if (kind === 1 && child !== undefined) {
      const result = random(3) === 0 ? 'error' : 'done';
      type = `xstate.${result}.actor.${child[0]}`;
      child[1].send({ type: result });
      seen.actors += 1;
    } else actor.send({ type });
    const [result] = play.send('m', { type }).taken;
    effects = result?.effects as typeof effects;
    seen.steps += 1;
    seen.refusals += result?.refusedBy?.length ?? 0;
  }
}

test('play: states, actions, transitions, timers and invoked actors are those of an XState actor', () => {
  for (let seed = 1; seed <= 120; seed += 1) compare(seed);
  expect(Object.entries(seen).filter(([, count]) => count < 10)).toEqual([]);
});
