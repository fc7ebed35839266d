/** The steps that several models of links take. Each does something, and tells the model. @module */
import type { ConnectFailure } from '../../../src/core/input.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Random } from '../../random/world/random.ts';
import type { Counts, LinkedStream } from './expected-link.ts';
import { CLOSE_MS } from './expected-link.ts';
import { turnsOf } from './negotiation.ts';
import { xmlOf } from './outbox.ts';
import type { Stanza } from './outbox.ts';
import type { Act, Scene } from './scene.ts';
import { CLOSING_TAG, OURS, STREAM_ERROR, THEIRS, managementXml } from './wire.ts';
import type { Wire } from './wire.ts';

export const JULIET = `juliet@${OURS}`;
export const TYBALT = `tybalt@${THEIRS}/desk`;

/** How long the server waits for the other one's return to a stream that it has opened. */
const RETURN_MS = 10_000;
/** A ping follows a stanza within so long. */
const PING_MS = 210;

export function submit({ run, world, link }: Scene, stanza: Stanza): void {
  run.say(`juliet/${stanza.from}: ${stanza.kind} ${stanza.id} to ${stanza.to}`);
  world.sessions.find(({ jid }) => jid.endsWith(stanza.from))?.send(xmlOf(stanza));
  link.submit(stanza);
}

/** One of Juliet's devices sends a few stanzas of these kinds. */
export const sends =
  (...kinds: readonly Stanza['kind'][]): Act =>
  (scene, random) => {
    const from = random.chance(0.8) ? 'phone' : 'desk';
    for (let left = random.between(1, 3); left > 0; left -= 1) {
      const to = random.chance(0.8) ? TYBALT : `paris@${THEIRS}/desk`;
      const drawn = random.pick(kinds);
      const kind = drawn === 'large message' && scene.link.outbox.fillsWindow ? 'message' : drawn;
      submit(scene, { kind, id: `o${scene.world.nextNumber()}`, from, to });
    }
  };

/** The other server does the next thing that the link waits for. */
export function answers(scene: Scene, random: Random): void {
  const { state, stream } = scene.link;
  if (stream === undefined) accept(scene, random);
  else if (state === 'closing') closes(scene);
  else if (state === 'opening.managing') manage(scene, stream, random);
  else takeTurn(scene, stream);
}

/** It answers several times in a row, mostly until the link is up. */
export async function hurries(scene: Scene, random: Random): Promise<void> {
  do {
    answers(scene, random);
    await scene.check();
  } while (scene.link.isOpening && random.chance(/proving|managing/.test(scene.link.state) ? 0.6 : 0.95));
}

function accept(scene: Scene, random: Random): void {
  const { link, attempt } = scene;
  const offer = scene.script.offerOf(random);
  scene.run.say(`rome accepts a connection: ${JSON.stringify(offer).replaceAll(/"\w+":false,?|"/g, '')}`);
  scene.run.check(attempt === undefined && 'the server has not tried to connect');
  const wire = scene.connect({
    transport: offer.tls === 'direct' ? 'tls' : 'starttls',
    certified: offer.certified === undefined ? undefined : [offer.certified],
    ...(attempt && { asked: attempt.stream }),
  });
  scene.offer = offer;
  scene.turns = turnsOf(offer, scene.world.config.s2s);
  link.stream = { wire, isAdopted: false, isBidirectional: offer.bidi };
  link.state = 'opening.opened';
  link.send('header');
}

function takeTurn(scene: Scene, stream: LinkedStream): void {
  const { link, turns, offer } = scene;
  const { says = '', thenReads = [], failure } = turns.shift() ?? {};
  scene.say(says);
  if (failure !== undefined) return link.close(failure.event, failure.condition);
  // It asks about keys when it trusts the connection with its own proof.
  if (thenReads.includes('auth') || thenReads.includes('result')) link.askAboutKeys();
  link.send(...thenReads);
  if (turns[0] !== undefined) link.state = `opening.${turns[0].state}`;
  else if (!offer?.sm || !scene.world.config.streamManagement) link.comeUp(stream);
  else {
    link.state = 'opening.managing';
    stream.isHeard = true;
    if (link.lost === undefined) enable(stream);
    else link.send(`resume ${link.lost.id} ${link.lost.handled}`);
  }
}

function enable(stream: LinkedStream): void {
  stream.counts = { acknowledged: 0, handled: 0 };
  stream.wire.due.push('enable');
}

/** It answers `<enable/>` or `<resume/>`, in any way that XEP-0198 §3 and §5 allow. */
function manage(scene: Scene, stream: LinkedStream, random: Random): void {
  const { link } = scene;
  if (link.lost !== undefined) return answerResume(scene, stream, link.lost, random);
  const id = `s${scene.world.nextNumber()}`;
  const how = random.weighted([
    [6, `id="${id}" resume="true"`],
    [3, `id="${id}"`],
    [1, undefined],
  ]);
  scene.say(managementXml(how === undefined ? 'failed' : 'enabled', how));
  if (how === undefined) stream.counts = undefined;
  else if (how.includes('resume')) (stream.counts as Counts).id = id;
  link.comeUp(stream);
}

function answerResume(scene: Scene, stream: LinkedStream, lost: Counts, random: Random): void {
  const { link } = scene;
  const count = random.between(0, link.outbox.unacknowledged.length);
  const h = `h="${lost.acknowledged + count}"`;
  if (random.chance(0.5)) {
    scene.say(managementXml('resumed', `previd="${lost.id}" ${h}`));
    return link.resume(stream, lost, count);
  }
  const tellsCount = random.chance(0.6);
  scene.say(managementXml('failed', tellsCount ? h : ''));
  if (tellsCount) link.acknowledge(lost, count);
  link.lost = undefined;
  enable(stream);
}

export function acknowledges(scene: Scene, random: Random): void {
  const { link } = scene;
  const counts = link.stream?.counts as Counts;
  link.acknowledge(counts, random.between(0, link.outbox.unacknowledged.length));
  scene.say(managementXml('a', `h="${counts.acknowledged}"`));
}

/** Without stream management it answers the server's pings, until all that it has read is behind one.
 *  @param over the stream of its answers, by default that of the link */
export async function answersPings(scene: Scene, random: Random, over?: Wire): Promise<void> {
  const { link, world } = scene;
  const { wire } = link.stream as LinkedStream;
  const error = `<error type="cancel"><service-unavailable xmlns="${NS.stanzas}"/></error>`;
  // A server that stops asks at once.
  const pauseMs = link.hasStopped ? 10 : PING_MS;
  for (await world.loop.pass(pauseMs); wire.ping !== undefined; await world.loop.pass(pauseMs)) {
    const [type, content] = random.chance(0.7) ? ['result', ''] : ['error', error];
    scene.say(`<iq type="${type}" id="${wire.ping}" from="${THEIRS}" to="${OURS}">${content}</iq>`, over);
    wire.ping = undefined;
  }
  do {
    link.outbox.acknowledge(Infinity);
    link.drain();
  } while (link.outbox.unacknowledged.length > 0);
  if (link.hasStopped) link.close();
}

/** The other server sends a stanza, which this one counts as handled once both have agreed to count. */
export function receive(scene: Scene, xml: string): void {
  const { stream, state } = scene.link;
  scene.say(xml);
  if (state === 'up' && stream?.counts !== undefined) stream.counts.handled += 1;
}

/** It writes to Juliet, in the language of its stream unless it names another. */
export function writes(scene: Scene, random: Random): void {
  const { link, offer } = scene;
  const id = `i${scene.world.nextNumber()}`;
  const own = random.chance(0.2) ? 'la' : undefined;
  const lang = own ?? (link.stream?.isAdopted ? undefined : offer?.lang);
  // The long text is more than a server may send before it is authenticated.
  const body = `<body>${'x'.repeat(random.chance(0.15) ? 12_000 : 1)}</body>`;
  const attributes = `id="${id}" type="chat" from="${TYBALT}" to="${JULIET}/phone"${own ? ` xml:lang="${own}"` : ''}`;
  receive(scene, `<message ${attributes}>${body}</message>`);
  link.outbox.dueReads.push(`phone: message ${id} chat${lang ? ` in ${lang}` : ''}`);
}

export function refuses({ run, link, attempt }: Scene, random: Random): void {
  const condition = random.pick<ConnectFailure>(['remote-server-not-found', 'remote-server-timeout']);
  run.say(`the connection fails: ${condition}`);
  attempt?.settle(condition);
  link.bounce('connection.refused', condition);
  link.rest();
}

export function resets({ run, link }: Scene): void {
  run.say('the connection is reset');
  link.stream?.wire.reset();
  link.break();
}

export function closes(scene: Scene): void {
  scene.say(CLOSING_TAG);
  scene.link.hearClosingTag();
  scene.link.rest();
}

/** Its connection outlasts its closing tag. What is sent meanwhile waits for the next stream. */
export async function closesSlowly(scene: Scene, random: Random): Promise<void> {
  const { link } = scene;
  const { wire } = link.stream as LinkedStream;
  wire.lingers = true;
  scene.say(CLOSING_TAG);
  link.hearClosingTag();
  await scene.check();
  await sends('message', 'request')(scene, random);
  await scene.check();
  scene.run.say('rome hangs up');
  wire.close();
  link.rest();
}

/** The other server sends a stream error. The link closes, or hangs up if it has closed already. */
export function complains(scene: Scene): void {
  const { link } = scene;
  scene.say(STREAM_ERROR);
  if (link.state !== 'closing') return link.hearError();
  link.send('hang-up');
  link.rest();
}

/** The other server does nothing, until the link has waited long enough. */
export async function stalls(scene: Scene): Promise<void> {
  const { link } = scene;
  const waitMs = link.isOpening ? scene.world.config.s2s.waitMs : link.state === 'suspended' ? RETURN_MS : CLOSE_MS;
  await scene.awaitEvent(link.since + waitMs);
  if (link.isOpening) return link.close('xstate.after.linkTimeout.link.opening');
  if (link.state === 'up') return link.close();
  link.send('hang-up');
  link.rest();
}
