/** The models of push and webhooks hold for the real server, and each refutes a wrong one. @module */
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import type { Model } from '../../../properties/models/model.ts';
import { eventsArrive } from '../../../properties/models/operations/webhooks.ts';
import { worthwhile } from '../../../properties/models/push/contents.ts';
import { delayed } from '../../../properties/models/push/delays.ts';
import { wokenAtEnd } from '../../../properties/models/push/endings.ts';
import { refusals } from '../../../properties/models/push/refusals.ts';
import { registrations } from '../../../properties/models/push/registrations.ts';
import { sleeping } from '../../../properties/models/push/sleeping.ts';
import { timely } from '../../../properties/models/push/timing.ts';
import type { RunOptions } from '../../../properties/models/run.ts';
import type { Input } from '../../../src/core/input.ts';
import { withDelay, without, wrongStore } from '../simulator/wrong-servers.ts';

const ignoring = (isIgnored: (input: Input) => boolean): RunOptions => ({
  wrapCore: (core) => ({ ...core, step: (input, at) => (isIgnored(input) ? [] : core.step(input, at)) }),
});
const withoutTimer = (name: string): RunOptions =>
  ignoring((input) => input.type === 'timer.fired' && input.timer.startsWith(name));
const withoutPushNotes = wrongStore('note.write', (request: { text: string }, perform) =>
  request.text.includes('"push"') ? null : perform(request as never),
);

/** Doubles the timers of push that last from `least` to `most` milliseconds. */
const longer = (least: number, most: number): RunOptions =>
  withDelay(/^push /, (ms) => (ms >= least && ms <= most ? 2 * ms : ms));
const deafToErrors = ignoring((input) => input.type === 'stream.element' && input.element.attrs.type === 'error');

const cases: readonly (readonly [Model, about: string, wrong: RunOptions, fault: RegExp])[] = [
  [registrations, 'never repeats a revocation', withoutTimer('revoke'), /^the services are told/],
  [refusals, 'does not read errors', deafToErrors, /^observers/],
  [worthwhile, 'wakes nobody for a room', without(/push:summary.*hall@rooms/), /^the service is told/],
  [timely, 'waits for a frozen app without end', withoutTimer('push'), /^the phone is woken/],
  [sleeping, 'keeps a message from other clients', withoutTimer('push'), /has left the room|is dropped for/],
  [delayed, 'pauses too long after a burst', longer(4_001, 5_000), /^a burst/],
  [delayed, 'retries too late', longer(2_000, 2_000), /^(the service is away|a request is lost|the server restarts)/],
  [wokenAtEnd, 'gives a sleeping device ten minutes', withDelay(/^session /, () => 600_000), /woken silently/],
  [wokenAtEnd, 'lets a sleeping session keep a message', longer(16_000, Infinity), /woken silently/],
  [wokenAtEnd, 'forgets at a restart whom to wake', withoutPushNotes, /seconds: \[\]/],
  [wokenAtEnd, 'ends a session in silence', without(/<notification(?!.*last-message-body)/), /seconds: \[\]/],
  [eventsArrive, 'forgets a refused batch', wrongStore('batch.read', () => null), /^the messages that the endpoint/],
];

describe.each(cases.map((each) => [each[0].name, ...each] as const))('%s', (_name, model, about, wrong, fault) => {
  test('holds', async () => {
    for (const seed of [1, 2]) expect(await checkModel(model, seed)).toBeUndefined();
  });

  test(`refutes a server that ${about}`, async () => {
    let failure;
    for (let seed = 1; seed <= model.histories && failure === undefined; seed += 1)
      failure = await checkModel(model, seed, wrong);
    expect(failure?.fault).toMatch(fault);
  });
});
