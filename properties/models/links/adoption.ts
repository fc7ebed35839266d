/** A link that sends over a stream that the other server has opened. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Random } from '../../random/world/random.ts';
import type { Model } from '../model.ts';
import { JULIET, TYBALT, acknowledges, answersPings, closes, closesSlowly, hurries } from './acts.ts';
import { refuses, resets, sends, stalls, writes } from './acts.ts';
import type { ExpectedLink, LinkedStream } from './expected-link.ts';
import { keyChoicesOf } from './keys.ts';
import { soundOffer } from './negotiation.ts';
import { play } from './scene.ts';
import type { Choice, Scene } from './scene.ts';
import { OURS, THEIRS, headerXml, managementXml } from './wire.ts';
import type { Wire } from './wire.ts';

const IDLE_MS = 3_000;

export const adoptedStreams: Model = {
  number: 'T4',
  name: 'a link without a stream adopts that of the other server, and waits for its return',
  statement:
    'A link that has no stream sends over one that the other server has opened for both directions; a link that has '
    + 'one keeps it. If an adopted stream is lost and may be resumed, stanzas wait for ten seconds. They go over the '
    + 'stream with which the other server returns, or else over a new one, behind what was not acknowledged.',
  spec: ['XEP-0288 §2.2', 'XEP-0198 §5', 'RFC 6120 §10.1'],
  histories: 30,
  play: (run) => play(run, { config: { 's2s.idleMs': IDLE_MS }, steps: 20, offerOf: soundOffer, choicesOf }),
};

function choicesOf(link: ExpectedLink): Choice[] {
  const { state, isOpening, stream, clock } = link;
  // A history is shorter than the time that a claimant has for its proof.
  const hasTime = clock.now < 15_000;
  const isUp = state === 'up';
  const isAdopted = stream?.isAdopted === true;
  return [
    [state === 'idle' ? 1 : 5, sends('message', 'presence', 'request')],
    [state === 'idle' && 10, opensStream],
    [(isUp || isOpening) && 1, visits],
    [isAdopted && stream.counts === undefined && 6, link.outbox.unacknowledged.length > 0 ? answersPings : enables],
    [isAdopted && 1, writes],
    [isUp && stream?.counts !== undefined && 1, acknowledges],
    [isUp && 4, resets],
    [isUp && (isAdopted ? 1 : 10), closes],
    [isAdopted && 1.5, closesSlowly],
    [state === 'suspended' && 6, returns],
    [state === 'suspended' && hasTime && 1.5, stalls],
    [isAdopted && hasTime && 1, staysUnused],
    ...(isAdopted || state === 'suspended' ? keyChoicesOf(link, isUp) : []),
    [isOpening && 6, hurries],
    [state === 'opening.connecting' && 6, refuses],
  ];
}

/** The other server connects, by default asks for both directions, and proves its domain. */
export async function logIn(scene: Scene, bidi = `<bidi xmlns="${NS.bidi}"/>`): Promise<Wire> {
  const wire = scene.connect({ transport: 'tls', certified: [THEIRS] });
  const proof = `${bidi}<auth xmlns="${NS.sasl}" mechanism="EXTERNAL">=</auth>`;
  scene.say(headerXml({ to: OURS }) + proof, wire);
  wire.due.push('header', 'features', 'success');
  await scene.check();
  scene.say(headerXml({ to: OURS }), wire);
  wire.due.push('header', 'features');
  await scene.check();
  return wire;
}

const adopted = (wire: Wire): LinkedStream => ({ wire, isAdopted: true, isBidirectional: true });

/** The stream is used once it is known whether the other server acknowledges: by `<enable/>`, or by a stanza. */
async function opensStream(scene: Scene, random: Random): Promise<void> {
  scene.link.comeUp(adopted(await logIn(scene)));
  (random.chance(0.7) ? enables : writes)(scene, random);
}

function enables(scene: Scene, random: Random, stream = scene.link.stream as LinkedStream): void {
  const isResumable = random.chance(0.8);
  scene.say(managementXml('enable', `resume="${isResumable}"`), stream.wire);
  stream.wire.due.push('enabled');
  stream.counts = { acknowledged: 0, handled: 0, id: isResumable ? stream.wire.id : undefined };
}

/** It resumes the lost stream, or begins anew. */
async function returns(scene: Scene, random: Random): Promise<void> {
  const { link } = scene;
  const { lost } = link;
  const stream = adopted(await logIn(scene));
  if (lost === undefined || random.chance(0.4)) {
    enables(scene, random, stream);
    return link.comeUp(stream);
  }
  const count = random.between(0, link.outbox.unacknowledged.length);
  scene.say(managementXml('resume', `previd="${lost.id}" h="${lost.acknowledged + count}"`), stream.wire);
  stream.wire.due.push(`resumed ${lost.id} ${lost.handled}`);
  link.resume(stream, lost, count);
}

/** It opens a further stream, sends something over it, and loses it. None of this concerns the link. */
async function visits(scene: Scene): Promise<void> {
  const wire = await logIn(scene);
  scene.say(`${managementXml('enable')}<presence id="visit" from="${TYBALT}" to="${JULIET}/desk"/>`, wire);
  wire.due.push('enabled');
  scene.link.outbox.dueReads.push('desk: presence visit');
  await scene.check();
  wire.reset();
}

/** Only the server that has opened a stream closes it for being idle. */
async function staysUnused({ run, world }: Scene): Promise<void> {
  run.say('nobody uses the link');
  await world.loop.pass(2.5 * IDLE_MS);
}
