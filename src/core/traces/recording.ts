/** A core that tells of each of its steps as a line of a trace, redacted; and the way back, from a line to the
 *  input. What it does is what the core inside it does. Not here: what is left out (watching/redaction.ts), the
 *  trace as text (trace.ts), files (src/server/engine/record.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Effect } from '../effect.ts';
import { isOrder } from '../input.ts';
import type { AnyOrder, Input } from '../input.ts';
import type { Decision, Transition } from '../kernel/observer.ts';
import { redacted } from '../watching/redaction.ts';
import type { Redaction } from '../watching/redaction.ts';
import { isSealed, REDACTED } from '../watching/sealed.ts';
import type { Core } from '../server.ts';
import { HANDOFF_KEY } from '../store/shards.ts';
import type { Note } from '../store/shards.ts';
import { TraceError } from './trace.ts';
import type { TraceStep } from './trace.ts';
import { wrapCore } from './wrapper.ts';

/** What a core is told. */
type Told = Input | AnyOrder;

/** Tells a core something, whichever it is. */
export const tell = (core: Pick<Core, 'step' | 'order'>, told: Told, at: number): readonly Effect[] => (isOrder(told) ? core.order(told, at) : core.step(told, at));

/** Told of each step; it answers whether it wants to hear of the next. */
export type StepListener = (step: TraceStep) => boolean;

/** Makes a core tell of its steps. Once the listener wants no more, it is the core inside and nothing else.
 *  @example
 *  const lines: string[] = [];
 *  const inner = createCore({ domain: 'capulet.lit', ...defaultConfig }, standardFeatures);
 *  const core = recorded(inner, (step) => lines.push(JSON.stringify(step)) < 1000, { keepBodies: false });
 *  core.step({ type: 'server.stopping' }, 0);
 *  lines.length; // 1 */
export function recorded(core: Core, listen: StepListener, redaction: Redaction): Core {
  let transitions: Transition[] = [];
  let decisions: Decision[] = [];
  let steps = 0;
  let isOver = false;
  /** A reply does not say what it answers. */
  const sealedRequests = new Set<number>();
  /** The request with which a start reads its notes. */
  let recovery: number | undefined;
  const leave = core.observe({
    onTransition: (transition) => void transitions.push(redacted(transition, redaction) as Transition),
    onDecision: (decision) => void decisions.push(redacted(forTrace(decision), redaction) as Decision),
  });
  const take = (told: Told, at: number): readonly Effect[] => {
    if (isOver) return tell(core, told, at);
    // Before the step: the core stamps what it is given (RFC 6120 §8.1.2.1).
    const isReplySealed = 'request' in told && sealedRequests.delete(told.request) && 'reply' in told;
    const sealedReply = isReplySealed && (told.request === recovery ? notesIn(told.reply, redaction) : REDACTED);
    const before = sealedReply === false ? redacted(told, redaction) : { ...told, reply: sealedReply };
    const label = labelOf(told);
    const effects = tell(core, told, at);
    for (const effect of effects) if (effect.type === 'store' && isSealed(effect.operation)) sealedRequests.add(effect.request);
    if (told.type === 'server.starting') recovery = effects.find((effect) => effect.type === 'store')?.request;
    steps += 1;
    const shown = effects.map((effect) => shownOf(redacted(effect, redaction) as Effect));
    const begun = begunWith(transitions, core);
    isOver = !listen({ step: steps, at, label, transitions, shown, input: before, ...(begun.length > 0 && { begun }), ...(decisions.length > 0 && { decisions }) });
    transitions = [];
    decisions = [];
    if (isOver) leave();
    return effects;
  };
  return wrapCore(core, { step: take, order: take });
}

/** A replay recovers from the notes that its start has read. Saved sessions are left out: they are full of secrets. */
function notesIn(reply: unknown, redaction: Redaction): readonly Note[] {
  return (reply as readonly Note[]).filter(({ key }) => key !== HANDOFF_KEY)
    .map((note) => ({ ...note, text: JSON.stringify(redacted(JSON.parse(note.text), redaction)) }));
}

/** The machines of a resource that has just been bound: until they do something nothing else would tell of them. */
export function begunWith(transitions: readonly Transition[], core: Core): NonNullable<TraceStep['begun']> {
  return transitions.filter(({ machine, to }) => machine === 'stream' && to === 'bound').flatMap(({ of }) => {
    const { jid, states = {} } = core.standing(of)[0] ?? {};
    return jid === undefined ? [] : Object.entries(states).filter(([machine]) => machine !== 'stream').map(([machine, state]) => ({ machine, of: jid, state }));
  });
}

/** Makes an input of what a step of a recorded session has as its `input`.
 *  @throws TraceError when it is none */
export function inputOf({ step, input }: TraceStep): Told {
  const fields = input as { readonly type?: unknown; readonly element?: unknown } | null | undefined;
  if (typeof fields !== 'object' || fields === null || !Object.hasOwn(labels, String(fields.type))) throw new TraceError(`step ${step} has no input`);
  return fields.type === 'stream.element' || fields.type === 'stanza.submitted' ? ({ ...fields, element: elementOf(fields.element, step) } as Input) : (fields as Input);
}

function elementOf(xml: unknown, step: number): Element {
  let element: Element | undefined;
  try {
    element = parse(String(xml));
  } catch {
    // Told below, with that which is no element.
  }
  if (element === undefined || element === null) throw new TraceError(`step ${step}: the element of its input is not XML`);
  return element;
}

/** An effect as a line: a stanza as it goes out, anything else by its name and what belongs to it. */
function shownOf(effect: Effect): TraceStep['shown'][number] {
  if (effect.type === 'send') return { to: effect.stream, what: effect.xml };
  const { type, ...rest } = effect;
  const { stream, ...facts } = 'stream' in rest ? rest : { stream: undefined, ...rest };
  return { to: stream ?? placeOf(type), what: Object.keys(facts).length === 0 ? type : `${type} ${JSON.stringify(facts)}` };
}

function placeOf(type: Effect['type']): string {
  if (type === 'startTimer' || type === 'cancelTimer') return 'timers';
  return type === 'report' ? 'log' : 'store';
}

/** What happens, in words. */
const labels: { readonly [T in Told['type']]: (input: Extract<Told, { type: T }>) => string } = {
  'stream.opened': ({ stream }) => `${stream} connects`,
  'connect.failed': ({ stream, condition }) => `${stream} can't be opened: ${condition}`,
  'stream.header': ({ stream }) => `${stream} opens its stream`,
  'stream.element': ({ stream, element }) => `${stream} sends ${sentBy(element)}`,
  'stream.ended': ({ stream }) => `${stream} closes its stream`,
  'stream.broken': ({ stream, condition }) => `${stream} is at fault: ${condition}`,
  'stream.lost': ({ stream }) => `${stream} is lost`,
  'stream.silent': ({ stream }) => `${stream} has been silent for a while`,
  'stream.congested': ({ stream }) => `${stream} does not take what was written`,
  'stream.relieved': ({ stream }) => `${stream} has taken what was written`,
  'stream.confirmed': ({ stream, sequence }) => `the messages for ${stream} have left up to number ${sequence}`,
  'stream.heard': ({ stream }) => `${stream} has given a sign of life`,
  'stream.blocked': ({ stream }) => `a message for ${stream} can't leave`,
  'stream.unsent': ({ stream, stanzas }) => `${stanzas.length} stanzas for ${stream} have not left`,
  'tls.established': ({ stream }) => `${stream} has TLS`,
  'sasl.challenged': ({ stream }) => `${stream} is challenged`,
  'sasl.succeeded': ({ stream, account }) => `${stream} is ${account}`,
  'sasl.failed': ({ stream, condition }) => `${stream} fails to log in: ${condition}`,
  'credentials.derived': ({ request }) => `credentials for request ${request} are derived`,
  'timer.fired': ({ timer }) => `timer ${timer} runs out`,
  'store.replied': ({ request }) => `the store answers request ${request}`,
  'store.failed': ({ request }) => `the store fails at request ${request}`,
  'stanza.submitted': ({ element }) => `the program sends ${sentBy(element)}`,
  'account.removing': ({ account }) => `the operator removes ${account}`,
  'errand.arrived': ({ errand }) => `an errand arrives: ${errand.type}`,
  'groups.changed': ({ groups, edit }) => {
    if (groups !== undefined) return `the groups are ${Object.keys(groups).join(', ') || 'none'}`;
    return edit === undefined ? 'accounts are looked up for the groups' : 'a group, a name or an account changes';
  },
  'call.made': ({ call }) => `the program calls ${call.type} for ${call.address}`,
  'domains.blocked': ({ domains }) => `the operator has blocked ${domains.length} domains`,
  'config.changed': () => 'the operator reloads the configuration',
  'password.changed': ({ account, isDisabled }) =>
    (isDisabled === true ? `the operator disables ${account}` : `the operator gives ${account} another password`),
  'clock.checked': () => 'the clock has been checked',
  'siblings.drained': () => 'the clients of the other domains have left',
  'server.starting': () => 'the server is starting',
  'server.stopped': () => 'the server has stopped',
  'server.stopping': () => 'the server is stopping',
};

/** The type of every input and order. */
export const inputTypes = Object.keys(labels) as readonly Told['type'][];

const labelOf = (input: Told): string => (labels[input.type] as (input: Told) => string)(input);

function sentBy({ name, attrs: { type, to } }: Element): string {
  return [name, ...(type === undefined ? [] : [type]), ...(to === undefined ? [] : ['to', to])].join(' ');
}

/** A trace has no items of privacy lists in its decisions, since those name a user's contacts. */
function forTrace(decision: Decision): Decision {
  const routes = decision.routes.map(({ jid, isDraining, hasOptedOut, isAvailable, priority }) => {
    return { jid, isDraining, hasOptedOut, isAvailable, priority };
  });
  return { ...decision, routes };
}
