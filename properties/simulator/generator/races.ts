/** Short runs of acts in which something falls between a request and its answer. That window is a few milliseconds
 *  wide, and the server's own requests come seconds after their cause, so random pauses seldom hit it. @module */
import * as fc from 'fast-check';
import { actOf } from './acts.ts';
import type { Act, Cue, Kind } from './acts.ts';
import { DESK, NURSE, PHONE, REMOTE_ROOM, ROMEO, available, chat, join } from './openings.ts';
import type { Opening } from './openings.ts';
import { oneOf } from './settings.ts';

/** An act of one of these kinds, which happens at once. */
const actBy = (by: number, ...kinds: Kind[]): fc.Arbitrary<Act> =>
  fc
    .oneof(...kinds.map((kind) => actOf(kind, oneOf('none'))))
    .map((act) => ({ ...act, ...('by' in act && { by }), ...('step' in act && { step: 0 }) }) as Act);

/** Behind this act the sender is connected, and a login that the next act needs is no step of its own. */
const ready = (by: number): Act => ({ do: 'login', by, then: 'none' });

/** A message comes while the phone logs in, or while its first presence is under way or waits for the store. */
const firstPresence = fc
  .record({
    desk: oneOf<Act[]>([], [available(DESK)]),
    absence: oneOf<Act>(
      { do: 'unavailable', by: PHONE, then: 'rest' },
      { do: 'close', by: PHONE, how: 'tag', then: 'rest' },
    ),
    stall: oneOf<Act[]>([], [{ do: 'disk', server: 0, how: 'stall', forMs: 100, then: 'none' }]),
    sender: oneOf(ROMEO, ROMEO, NURSE),
    content: oneOf('text', 'no-permanent-store'),
    isEarly: oneOf(false, false, true),
  })
  .map(({ desk, absence, stall, sender, content, isEarly }): Opening => {
    const message = { ...chat(sender, PHONE), content } as Act;
    const early: Act = { ...message, ...(absence.do === 'close' && { cue: 'bound' }), then: 'none' };
    const messages: Act[] = [...(isEarly || early.cue ? [early] : []), { ...message, cue: 'any step' }];
    return { acts: [...desk, absence, ready(sender), ...stall, { ...available(PHONE), then: 'none' }, ...messages] };
  });

/** The requests of a client or an operator, and the cues that come before their answers. */
const request = fc.oneof(
  fc.tuple(actBy(PHONE, 'relogin'), oneOf<Cue>('authenticated', 'bound', 'store')),
  fc.tuple(actBy(PHONE, 'join', 'join', 'leave'), oneOf<Cue>('any step', 'store', 'connect')),
  fc.tuple(actBy(PHONE, 'request', 'subscription', 'roster'), oneOf<Cue>('any step', 'store')),
  fc.tuple(actBy(PHONE, 'call', 'operate', 'dismiss', 'remove'), oneOf<Cue>('any step', 'store')),
  fc.tuple(oneOf<Act>({ ...chat(ROMEO, PHONE), then: 'none' }), oneOf<Cue>('ack request')),
);

/** After each of these a server checks what its users believe about the other one. */
const outage = oneOf<Act>(
  { do: 'restart', server: 1, signal: 'SIGKILL', then: 'none' },
  { do: 'restart', server: 1, signal: 'SIGTERM', then: 'none' },
  { do: 'deny', server: 1, forMs: 500, then: 'none' },
);

/** @param other the usual acts of the history, which also fall into the windows */
export function races(other: fc.Arbitrary<Act>): fc.Arbitrary<Opening> {
  const failure = actBy(PHONE, 'cut', 'link', 'disk', 'restart');
  const change = (by: number): fc.Arbitrary<Act> => actBy(by, 'close', 'relogin', 'presence', 'unavailable', 'leave');
  const ofClient = fc
    .tuple(request, fc.oneof(other, failure, change(PHONE), oneOf(chat(ROMEO, PHONE))))
    .map(([[asking, cue], between]): Opening => {
      return { acts: [{ ...ready(ROMEO), then: 'rest' }, asking, { ...between, cue, then: 'rest' }] };
    });
  const ofServer = fc
    .tuple(outage, oneOf<Cue>('ping', 'probe'), fc.oneof(other, failure, change(PHONE), change(NURSE)))
    .map(([cause, cue, between]): Opening => ({
      settings: { servers: 2, contacts: 'both' },
      acts: [available(NURSE), available(PHONE), join(PHONE, REMOTE_ROOM), cause, { ...between, cue, then: 'rest' }],
    }));
  return fc.oneof(
    { weight: 4, arbitrary: firstPresence },
    { weight: 5, arbitrary: ofClient },
    { weight: 1, arbitrary: ofServer },
  );
}
