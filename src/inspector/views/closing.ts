/** Why a route was closed: the steps from what ended the session to the closing tag, each with its section, read from
 *  the transitions that were recorded. Spec: RFC 6120 §4.4, DESIGN D5. Not here: the order itself, which is the
 *  machines' (machines/streams/stream.ts, session.ts, route.ts, visit.ts). @module */
import type { Reason } from './reason.ts';
import { hasTag, takenOf } from '../data/sheets.ts';
import { isAway } from '../record/subject.ts';
import type { Subject, TransitionEntry } from '../record/subject.ts';

type Step = TransitionEntry;

/** So many names are said of a kind. */
const most = 6;
const RESUMED = 'The client has resumed the session on another stream.';

/** The answer about one session; nothing while its stream goes on. */
export function closingOf(subject: Subject): readonly Reason[] {
  const { states, log } = subject;
  const stream = states.get('stream');
  if (subject.kind !== 'session' || stream === undefined || goesOn(stream)) return [];
  const steps = log.items.filter((entry): entry is Step => 'machine' in entry && !entry.ignored);
  const first = steps.findIndex(({ machine, from, to }) => machine === 'stream' && goesOn(from) && !goesOn(to));
  const cause = steps[first];
  const after = steps.slice(Math.max(0, first));
  const began = cause === undefined ? unknownCause(log.dropped) : reason('cause', causeOf(cause), cause);
  if (cause?.event.type === 'session.taken') return [began];
  if (subject.isResumed)
    return [began, { step: 'session', text: RESUMED, spec: 'XEP-0198 §5' }];
  if (isAway(states.get('session'))) return [began, { step: 'session', text: 'The session continues. Its client can resume it and then gets everything that has arrived in the meantime. Other users do not see that the client was disconnected.', spec: 'XEP-0198 §5, DESIGN D6' }];
  return [
    began,
    ...(states.has('route') ? [...leaveTaking(after, cause), ...routeOf(after, owedOf(after, states), cause)] : [{ step: 'route', text: 'The client had not bound a resource, so there was no route to close.', spec: 'RFC 6120 §7.1' }]),
    ...after.filter(({ machine, from }) => machine === 'stream' && !goesOn(from)).map((step) => reason('stream', tagOf(step), step)),
  ];
}

const goesOn = (state: string): boolean => state === 'bound' || state.startsWith('negotiating');

function reason(step: string, text: string, { machine, event, from, to, effects, n }: Step): Reason {
  return { step, text, spec: (takenOf(machine, event.type, from, to, effects.map(({ type }) => type))?.spec ?? []).join(', '), n };
}

function unknownCause(dropped: number): Reason {
  const text = dropped > 0 ? `The cause is unknown, because the inspector has dropped ${dropped} earlier steps.` : 'The cause is unknown, because the session ended before the inspector recorded it.';
  return { step: 'cause', text, spec: '', verdict: 'unknown' };
}

/** What ended the stream, by the event. */
function causeOf({ event, from }: Step): string {
  const { type, condition = '', text } = event as { readonly type: string; readonly condition?: string; readonly text?: string };
  switch (type) {
    case 'stream.ended': return 'The client closed its stream.';
    case 'stream.lost': return 'The connection was lost, without a closing tag.';
    case 'reader.stuck': return 'The client did not read its data. The server closed the connection without an error, and the client can resume its session.';
    case 'session.taken': return RESUMED;
    case 'stream.suspended': return 'The server is stopping. It sent no error, so that the client can resume its session.';
    case 'resource.replaced': return 'Conflict: another stream has bound the same full JID, and the newer one wins.';
    case 'stream.failed': return condition === 'system-shutdown' ? 'The server is stopping.' : `The server ended the stream with the error ${condition}${text === undefined ? '' : ` (${text.slice(0, 200)})`}.`;
    case 'tls.requested': return 'The client requested TLS, but the server did not offer it.';
    case 'stanza.received': return 'The client sent a stanza before it had logged in.';
    case 'bind.failed': return 'The client failed too often to bind a resource.';
    case 'auth.requested': case 'auth.aborted': case 'sasl.failed': return 'The client failed too often to log in.';
    default: return type.startsWith('xstate.after.unauthenticatedTimeout') ? 'The client did not log in and bind a resource in time.' : `${type}, in ${from}.`;
  }
}

/** Who was told by presence that the resource has gone. */
function leaveTaking(after: readonly Step[], cause: Step | undefined): readonly Reason[] {
  const session = after.find(({ machine, to }) => machine === 'session' && to === 'ended');
  const presence = after.find(({ machine, event }) => machine === 'presence' && event.type === 'session.ended');
  const told = after.filter(({ machine, effects }) => machine === 'directed-presence' && orders(effects, 'sendUnavailable'));
  return [
    ...(session === undefined ? [] : [reason('session', sessionText(session), session)]),
    ...(presence === undefined ? [] : [reason('presence', presenceText(presence, cause), presence)]),
    ...(told[0] === undefined ? [] : [reason('presence', `The server sent unavailable presence to everybody who had received directed presence: ${named(told.map(({ part }) => part))}.`, told[0])]),
  ];
}

const orders = (effects: Step['effects'], type: string): boolean => effects.some((effect) => effect.type === type);

function sessionText({ effects, event }: Step): string {
  if (orders(effects, 'drainRoute')) return 'The session ends in order. Its route accepts no new messages, but still delivers the answers that the client is waiting for.';
  if (!orders(effects, 'retireRoute')) return 'The session and its route end. Nothing more can reach the client.';
  const { reason = event.type } = event as { readonly reason?: string };
  const why = reason.includes('resumptionTimeout') ? 'The client did not resume the session in time' : `The session can't be resumed any more (${reason.slice(0, 200)})`;
  return `${why}. First, the server delivered the unacknowledged messages elsewhere.`;
}

function presenceText({ effects, from }: Step, cause: Step | undefined): string {
  if (!orders(effects, 'broadcastUnavailable')) {
    const was = hasTag('presence', from, 'invisible') ? 'The resource was invisible' : 'The resource was not available';
    return `${was}. The server sends unavailable presence only to those who had received directed presence.`;
  }
  const others = 'to the user\'s other resources and to the subscribers';
  return cause?.event.type === 'stream.lost' ? `Its unavailable presence went ${others}. The client itself could not receive it any more.` : `Its unavailable presence went to the client itself first, then ${others}.`;
}

/** What one room has owed, and what has become of it. */
interface Owed {
  readonly room: string;
  readonly settled: Step | undefined;
}

/** Rooms that had not said goodbye when the session ended. */
function owedOf(after: readonly Step[], states: ReadonlyMap<string, string>): readonly Owed[] {
  const steps = after.filter(({ machine }) => machine === 'visit');
  const standing = [...states.keys()].flatMap((slot) => (slot.startsWith('visit ') ? slot.slice('visit '.length) : []));
  return [...new Set([...steps.map(({ part }) => part), ...standing])].flatMap((room) => {
    const own = steps.filter(({ part }) => part === room);
    const before = own[0]?.from ?? states.get(`visit ${room}`) ?? '';
    const settled = own.find(({ effects }) => orders(effects, 'settleAnswer'));
    return before.startsWith('visiting.') ? [{ room, settled }] : [];
  });
}

function routeOf(after: readonly Step[], owed: readonly Owed[], cause: Step | undefined): readonly Reason[] {
  const closed = after.find(({ machine, to }) => machine === 'route' && to === 'closed');
  const drains = after.find(({ machine, to }) => machine === 'route' && hasTag(machine, to, 'draining'));
  const isUnnamed = owed.length === 0 && drains !== undefined;
  const debt = isUnnamed ? 'The client was waiting for answers. The inspector has not kept from whom.' : owed.length === 0 ? 'The client was not waiting for the last presence of any room.' : `The client was waiting for the last presence of ${named(owed.map(({ room }) => room))}.`;
  const open = owed.filter(({ settled }) => settled === undefined).map(({ room }) => room);
  const settled = owed.flatMap(({ room, settled: step }) => (step === undefined ? [] : [{ room, step }])).sort((a, b) => a.step.n - b.step.n);
  return [
    { step: 'owed', text: debt, spec: 'XEP-0045 §7.14, DESIGN D5', ...(isUnnamed && { verdict: 'unknown' as const }) },
    ...settled.slice(0, most).map(({ room, step }) => reason('settled', settledText(room, step), step)),
    ...(settled.length > most ? [{ step: 'settled', text: `${settled.length - most} other rooms have answered too.`, spec: 'XEP-0045 §7.14' }] : []),
    closed === undefined ? waiting(drains, open) : reason('route', closeText(closed, open, cause), closed),
  ];
}

/** Why the server has said a room's goodbye itself, by the event of the visit. */
const reasonsToSpeak: Readonly<Record<string, string>> = {
  'room.refused': 'The leave came back as an error',
  'room.unreachable': 'The room could not be reached',
  'check.absent': 'A check showed that the client was no occupant any more',
  'check.failed': 'A check whether the client was still an occupant failed',
  'session.replacing': 'Another stream bound the full JID before the room had answered',
};

function settledText(room: string, { event: { type }, effects }: Step): string {
  if (orders(effects, 'speakForRoom'))
    return `${reasonsToSpeak[type] ?? type}, so the server sent the last presence on behalf of ${room}.`;
  if (type === 'room.left') return `${room} has confirmed that the occupant has left.`;
  return `${room} has refused or could not be reached, so the client does not wait for it any more.`;
}

function waiting(drains: Step | undefined, open: readonly string[]): Reason {
  const text = `The route is draining: it waits for ${open.length === 0 ? 'the remaining answers' : named(open)}, until the deadline at the latest (drainTimeoutMs).`;
  return { step: 'route', spec: 'DESIGN D5', text, verdict: 'unknown', ...(drains !== undefined && { n: drains.n }) };
}

function closeText({ event: { type }, effects }: Step, open: readonly string[], cause: Step | undefined): string {
  const spoken = open.length === 0 ? 'the rooms' : named(open);
  if (orders(effects, 'speakForRooms') && type !== 'route.abandoned') {
    const why = type === 'route.displaced' ? 'Too many routes were draining (drainingLimit), and this was the oldest' : 'The deadline had passed (drainTimeoutMs)';
    return `${why}. The server sent the last presence on behalf of ${spoken}, with status 333, and closed the route.`;
  }
  switch (type) {
    case 'drain.begun': return 'The client was not waiting for any answer, so the route closed at once.';
    case 'answer.settled': return 'That was the last answer, so the route closed.';
    default: return cause?.event.type === 'resource.replaced'
      ? `The full JID has a new route, so the route closed at once${open.length === 0 ? '' : `, after the server had sent the last presence on behalf of ${spoken}`}.`
      : `Nothing can be delivered any more, so the route closed at once${open.length === 0 ? '' : `, without the last presence of ${spoken}`}.`;
  }
}

/** How the stream came to its end. */
function tagOf({ event: { type }, effects, to }: Step): string {
  const said = orders(effects, 'sendStreamError') ? 'the stream error and the closing tag' : 'the closing tag';
  if (type === 'route.closed') return `Then the server sent ${said}${to === 'closing' ? ', and waits for the closing tag of the client.' : '.'}`;
  if (type === 'stream.ended') return 'The client has answered with its own closing tag.';
  if (type.startsWith('xstate.after.closeTimeout')) return 'The client did not answer with its own closing tag in time, so the server disconnected it.';
  return type === 'stream.lost' ? 'The connection is closed.' : `The stream is ${to}.`;
}

function named(names: readonly string[]): string {
  const shown = names.slice(0, most).join(', ');
  return names.length > most ? `${shown} and ${names.length - most} more` : shown;
}
