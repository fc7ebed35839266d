/** What becomes of the stanzas that are on their way when the stream of a link ends, in whatever way. @module */
import type { Random } from '../../random/world/random.ts';
import type { Model } from '../model.ts';
import {
  JULIET,
  acknowledges,
  answers,
  answersPings,
  closes,
  closesSlowly,
  complains,
  hurries,
  receive,
  refuses,
  resets,
  sends,
  submit,
  writes,
} from './acts.ts';
import type { ExpectedLink } from './expected-link.ts';
import { soundOffer } from './negotiation.ts';
import { UNACKNOWLEDGED_LIMIT } from './outbox.ts';
import { play } from './scene.ts';
import type { Act, Choice, Scene } from './scene.ts';
import { managementXml } from './wire.ts';

/** Each history has one of these mixtures of stanzas. */
const mixtures = [
  sends('message', 'message', 'message', 'presence', 'request', 'answer'),
  sends('message', 'request', 'request'),
  sends('message', 'presence', 'presence', 'unavailable presence', 'presence error'),
  sends('presence', 'unavailable presence', 'join', 'presence of an occupant'),
];

export const lostStreams: Model = {
  number: 'T3',
  name: 'what a link has not had acknowledged is resumed, repeated once or returned',
  statement:
    'A stanza for another server is kept until that server acknowledges it or answers a ping behind it; a closing '
    + 'tag is no receipt. After a resumption the '
    + 'rest is sent again. Otherwise a request bounces, replaced presence is left out, and all else is sent once more, '
    + 'and bounces when it is lost again. A goodbye that bounces is kept for the next stream, until three have lost '
    + 'it. A request gets one answer. A wrong count, an answer that was not asked for, '
    + 'or too much that is unacknowledged ends the stream.',
  spec: ['XEP-0198 §4', 'XEP-0198 §5', 'RFC 6120 §8.2.3', 'RFC 6120 §10.1'],
  histories: 50,
  play(run) {
    const send = run.random.chance(0.15) ? sends('message', 'large message') : run.random.pick(mixtures);
    const config = { 's2s.unacknowledgedLimit': UNACKNOWLEDGED_LIMIT };
    const sizes = run.sizes('serverWindow');
    return play(run, { config, sizes, steps: 24, offerOf: soundOffer, choicesOf: (link) => choicesOf(link, send) });
  },
};

function choicesOf({ state, isOpening, stream, lost, outbox }: ExpectedLink, send: Act): Choice[] {
  const isUp = state === 'up';
  const isCounted = stream?.counts !== undefined && !isOpening;
  const mayWrite = isUp && stream?.isBidirectional === true;
  const isNegotiating = ['requesting', 'authenticating', 'proving'].includes(state.replace('opening.', ''));
  return [
    [isOpening ? 3 : 8, send],
    [isOpening && 14, hurries],
    [state === 'closing' && 12, answers],
    [isCounted && 2, acknowledges],
    // That takes time, in which the server would try again for its goodbyes and rooms.
    [mayWrite && !isCounted && !outbox.hasJoined && outbox.kept.size === 0 && 3, answersPings],
    [mayWrite && 1.5, writes],
    [mayWrite && outbox.requests.length > 0 && 6, answersRequest],
    [mayWrite && outbox.answered.size > 0 && 2, asksAgain],
    [stream !== undefined && (isUp ? 6 : 1), resets],
    [state === 'opening.connecting' && 2, refuses],
    [isUp && 0.6, closes],
    [isUp && 0.4, closesSlowly],
    [(isUp || state === 'closing') && 1, complains],
    [isUp && isCounted && 1, miscounts],
    [state === 'opening.managing' && (lost === undefined ? 2 : 14), resumesWrongly],
    [isNegotiating && lost !== undefined ? 6 : isUp && 0.7, answersUnasked],
  ];
}

/** The other server answers a request, perhaps for the second time, or after it was given up. */
function answersRequest(scene: Scene, random: Random): void {
  const { outbox } = scene.link;
  const request = random.pick(outbox.requests.slice(-3));
  const { id, from, to } = request;
  receive(scene, `<iq type="result" id="${id}" from="${to}" to="${JULIET}/${from}"/>`);
  if (outbox.answer(request)) outbox.dueReads.push(`${from}: iq ${id} result`);
}

/** Juliet uses the `id` of a request again that has had its answer. */
function asksAgain(scene: Scene): void {
  const { requests, answered, unacknowledged } = scene.link.outbox;
  const request = requests.findLast(({ id }) => answered.has(id) && unacknowledged.every((other) => other.id !== id));
  if (request !== undefined) submit(scene, request);
}

function miscounts(scene: Scene, random: Random): void {
  const { stream, outbox } = scene.link;
  const sent = (stream?.counts?.acknowledged ?? 0) + outbox.unacknowledged.length;
  scene.say(managementXml('a', random.pick([`h="${sent + 1}"`, ''])));
  scene.link.abort('undefined-condition');
}

/** It resumes with a count that can't be right, or answers another question than the link's. */
function resumesWrongly(scene: Scene, random: Random): void {
  const { lost, outbox } = scene.link;
  const tooHigh = `h="${(lost?.acknowledged ?? 0) + outbox.unacknowledged.length + 1}"`;
  const name = random.pick([lost === undefined ? 'resume' : 'enabled', 'other']);
  if (random.chance(0.5)) scene.say(managementXml(name, `h="${lost?.acknowledged ?? 0}"`));
  else scene.say(managementXml('resumed', random.pick([tooHigh, tooHigh, ''])));
  scene.link.abort();
}

/** It answers a question that the link has not asked yet, or has had its answer to. */
function answersUnasked(scene: Scene, random: Random): void {
  const name = random.pick(['resumed', 'failed', 'enabled', 'other']);
  scene.say(managementXml(name, `h="${scene.link.lost?.acknowledged ?? 0}"`));
  scene.link.abort();
}
