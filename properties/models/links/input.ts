/** What the other server may send over a stream that this one has opened. @module */
import { ping } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import type { Model } from '../model.ts';
import { JULIET, TYBALT, answers, closes, hurries, receive, resets, sends, writes } from './acts.ts';
import type { ExpectedLink } from './expected-link.ts';
import { soundOffer } from './negotiation.ts';
import { play } from './scene.ts';
import type { Choice, Scene } from './scene.ts';
import { OURS, THEIRS, managementXml } from './wire.ts';

export const inputOfLinks: Model = {
  number: 'T4',
  name: 'a link takes stanzas in order, and only of the domain that it leads to',
  statement:
    'Over a link in both directions the other server may send stanzas of its own domain to a domain here, and ask '
    + 'about keys. They are handled in order, and counted. Any other stanza ends the stream with the error that names '
    + 'its fault, and nothing is taken after it. A link in one direction takes no stanza but an error.',
  spec: ['XEP-0288 §2.2', 'RFC 6120 §8.1', 'RFC 6120 §10.1', 'XEP-0220 §2.2.2'],
  histories: 30,
  play: (run) =>
    play(run, {
      config: {},
      steps: 20,
      offerOf: (random) => soundOffer(random, { bidi: random.chance(0.85), sm: random.chance(0.6) }),
      choicesOf,
    }),
};

function choicesOf({ state, isOpening, stream, lost }: ExpectedLink): Choice[] {
  const isUp = state === 'up';
  // It may send as soon as it has accepted the proof, which is before it reads `<enable/>`.
  const mayWrite = stream?.isBidirectional === true && (isUp || (state === 'opening.managing' && lost === undefined));
  return [
    [1, sends('answer')],
    [isOpening && 16, hurries],
    [state === 'closing' && 4, answers],
    [mayWrite && 4, writes],
    [mayWrite && 2, sendsPresence],
    [mayWrite && 3, pings],
    [mayWrite && 3, asksAboutKey],
    [mayWrite && 4, sendsWrongStanza],
    [mayWrite && isUp && 2, waitsForStore],
    [isUp && stream?.counts !== undefined && 3, asksForCount],
    [(state === 'closing' || (isUp && !mayWrite)) && 4, writesInVain],
    [isUp && 1, closes],
    [isUp && 1, resets],
  ];
}

/** The server's own answer goes the way of all stanzas. */
function expectAnswer({ link }: Scene, id: string, to: string, error?: string): void {
  link.submit({ kind: 'answer', id, from: '', to, ...(error && { error }) });
}

function sendsPresence(scene: Scene): void {
  const id = `i${scene.world.nextNumber()}`;
  receive(scene, `<presence id="${id}" from="${TYBALT}" to="${JULIET}/desk"/>`);
  scene.link.outbox.dueReads.push(`desk: presence ${id}`);
}

function pings(scene: Scene, random: Random): void {
  const id = random.pick(['alive', 'other']);
  receive(scene, `<iq type="get" id="${id}-1" from="${THEIRS}" to="${OURS}">${ping}</iq>`);
  expectAnswer(scene, id === 'alive' ? id : `${id}-1`, THEIRS);
}

function asksForCount(scene: Scene): void {
  scene.say(managementXml('r'));
  scene.link.send(`a ${scene.link.stream?.counts?.handled}`);
}

/** A key is valid for the stream that it was made for. A further domain must open a stream of its own. */
function asksAboutKey(scene: Scene, random: Random): void {
  const { link } = scene;
  const key = link.stream?.wire.key || 'key';
  const id = random.pick(['theirs', 'another']);
  const name = random.pick(['verify', 'verify', 'result']);
  scene.say(`<db:${name} from="${THEIRS}" to="${OURS}" id="${id}">${key}</db:${name}>`);
  const verdict = id === 'theirs' && key !== 'key' ? 'valid' : 'invalid';
  link.send(name === 'verify' ? `verify ${id} ${verdict}` : 'result error resource-constraint');
}

function sendsWrongStanza(scene: Scene, random: Random): void {
  const [name, attributes, error] = random.pick([
    ['iq', `from="padua.test" to="${OURS}"`, 'invalid-from'],
    ['iq', `from="${THEIRS}" to="padua.test"`, 'host-unknown'],
    ['iq', `from="${THEIRS}"`, 'improper-addressing'],
    ['iq', `to="${OURS}"`, 'improper-addressing'],
    ['other', `from="${THEIRS}" to="${OURS}"`, 'unsupported-stanza-type'],
    [random.pick(['verify', 'result', 'features']), `xmlns="urn:example" from="${THEIRS}" to="${OURS}"`, undefined],
    ['db:other', `from="${THEIRS}" to="${OURS}"`, undefined],
  ]);
  scene.say(`<${name} ${attributes}${error ? ' type="get"' : ''} id="alive-1">${ping}</${name}>`);
  scene.link.abort(error);
}

/** It writes where it has no right to, or has lost it by a fault. */
function writesInVain(scene: Scene): void {
  const { link } = scene;
  scene.say(`<message from="${TYBALT}" to="${JULIET}/phone"><body>x</body></message>`);
  if (link.state === 'up') return link.abort();
  link.send('hang-up');
  link.rest();
}

/** A message waits behind a request that needs the store, which answers or fails. */
async function waitsForStore(scene: Scene, random: Random): Promise<void> {
  const [request, id] = [`i${scene.world.nextNumber()}`, `i${scene.world.nextNumber()}`];
  const outcome = random.pick(['perform', 'fail'] as const);
  scene.faults.hold('document.read');
  receive(scene, `<iq type="get" id="${request}" from="${TYBALT}" to="nurse@${OURS}"><vCard xmlns="vcard-temp"/></iq>`);
  receive(scene, `<message id="${id}" from="${TYBALT}" to="${JULIET}/phone"><body>x</body></message>`);
  scene.queued.push(id);
  await scene.check();
  if (scene.run.interrupts) {
    await sends('answer')(scene, random);
    await scene.check();
  }
  scene.run.say(`the store goes on: ${outcome}`);
  scene.faults.release(outcome);
  scene.queued.pop();
  expectAnswer(scene, request, TYBALT, outcome === 'fail' ? 'internal-server-error' : 'service-unavailable');
  scene.link.outbox.dueReads.push(`phone: message ${id}`);
}
