/** Links that nobody uses, that outlast their server, or whose other end says nothing. @module */
import type { Random } from '../../random/world/random.ts';
import type { Model } from '../model.ts';
import {
  TYBALT,
  acknowledges,
  answers,
  answersPings,
  complains,
  hurries,
  resets,
  sends,
  stalls,
  submit,
  writes,
} from './acts.ts';
import { logIn } from './adoption.ts';
import type { ExpectedLink, LinkedStream } from './expected-link.ts';
import { soundOffer } from './negotiation.ts';
import { play } from './scene.ts';
import type { Choice, Scene } from './scene.ts';
import { managementXml } from './wire.ts';

const IDLE_MS = 3_000;
const SILENCE_MS = 6_000;
const ANSWER_MS = 6_000;
/** With these limits the server looks at its connections once a second, and notices each deadline a look late. */
const LOOK_MS = 1_000;

export const idleLinks: Model = {
  number: 'T8',
  name: 'a link closes in order when it is unused, or when its server stops',
  statement:
    'A link closes between one and two times `s2s.idleMs` after its last stanza, and when the server stops; '
    + 'then it first waits up to two seconds for the answer to a ping, if it needs one. It still '
    + 'takes what the other server had sent, unless it stops and has acknowledgements: then it sends '
    + '`system-shutdown`. Later stanzas wait until the old stream has ended, and then go over a new one. Nothing is '
    + 'left of a link that has nothing to do.',
  spec: ['RFC 6120 §4.4', 'RFC 6120 §4.6', 'RFC 6120 §10.1'],
  histories: 45,
  play: (run) =>
    play(run, { config: { 's2s.idleMs': IDLE_MS }, steps: 18, offerOf: soundOffer, choicesOf: idleChoicesOf }),
};

function idleChoicesOf({ state, isOpening, stream, outbox, hasStopped }: ExpectedLink): Choice[] {
  const isUp = state === 'up';
  const isClosing = state === 'closing';
  return [
    [!hasStopped && 3, sends('message', 'answer')],
    [isOpening && 12, hurries],
    [isUp && !hasStopped && 4, staysInUse],
    [isUp && 4, hasStopped ? stalls : staysUnused],
    [isUp && hasStopped && stream?.isBidirectional === true && 8, answersPings],
    [isClosing && !hasStopped && stream?.isBidirectional === true && stream.isHeard === true && 3, writes],
    [!isOpening && stream?.counts !== undefined && 1, acknowledges],
    [isClosing && 3, answers],
    [isClosing && 1, stalls],
    [isClosing && 1, complains],
    [(isClosing || isUp) && 1.5, resets],
    [state !== 'idle' && !hasStopped && (isClosing && outbox.waiting.length > 0 ? 8 : 0.5), stops],
  ];
}

/** Juliet sends again, shortly before the link could close. */
async function staysInUse(scene: Scene, random: Random): Promise<void> {
  const { loop } = scene.world;
  await loop.pass(Math.max(0, scene.link.usedAt + IDLE_MS * 0.8 - loop.now));
  return sends('answer')(scene, random);
}

async function staysUnused(scene: Scene): Promise<void> {
  const { link } = scene;
  await scene.awaitEvent(link.usedAt + IDLE_MS, link.usedAt + 2 * IDLE_MS);
  link.close();
}

function stops({ run, server, link }: Scene): void {
  run.say('SIGTERM');
  void server.stop();
  link.hasStopped = true;
  if (link.isOpening) link.close('stream.failed');
  else if (link.state === 'up') link.finish();
}

export const silentLinks: Model = {
  number: 'T8',
  name: 'a silent server is asked for a sign of life, and given up without one',
  statement:
    'A server that has been written to and says nothing for `limits.silenceMs` is asked: for an acknowledgement, else '
    + 'about a key, else by a ping over a stream in both directions. Without any input in `limits.answerMs` its '
    + 'connection counts as lost. A server that can be asked nothing is not given up. Nor is one that has yet to '
    + 'answer the ping behind its stanzas, which has a deadline of its own.',
  spec: ['RFC 6120 §4.6.1', 'XEP-0198 §4', 'XEP-0220 §2.1.2', 'XEP-0199 §4.3'],
  histories: 25,
  play: (run) =>
    play(run, {
      config: { 's2s.waitMs': 600_000, 'limits.silenceMs': SILENCE_MS, 'limits.answerMs': ANSWER_MS },
      steps: 8,
      offerOf: (random) => soundOffer(random, { sm: random.chance(0.3), mechanisms: ['EXTERNAL'] }),
      choicesOf: ({ state, isOpening }) => [
        [1, sends('answer')],
        [isOpening && 20, hurries],
        [state === 'up' && 5, fallsSilent],
        [state === 'up' && 1, resets],
      ],
    }),
};

async function fallsSilent(scene: Scene, random: Random): Promise<void> {
  const { link, offer, world } = scene;
  const { wire, counts, isBidirectional } = link.stream as LinkedStream;
  const other = counts === undefined ? await logIn(scene, '') : undefined;
  // The other server's last words leave it nothing to answer, and this server writes once more.
  if (counts === undefined) {
    scene.say(' ');
    await scene.check();
    submit(scene, { kind: 'answer', id: 'last', from: 'phone', to: TYBALT });
  } else {
    link.acknowledge(counts, link.outbox.unacknowledged.length);
    scene.say(managementXml('a', `h="${counts.acknowledged}"`) + managementXml('r'));
    link.send(`a ${counts.handled}`);
  }
  await scene.check();
  const silentSince = world.loop.now;
  const isBehind = other !== undefined && random.chance(0.25);
  // An answer over the link itself would be a sign of life.
  if (other !== undefined && !isBehind) await answersPings(scene, random, other);
  other?.reset();
  if (isBehind) return world.loop.pass(SILENCE_MS + ANSWER_MS + 3 * LOOK_MS);
  const question = counts ? 'r' : offer?.dialback ? 'verify alive' : isBidirectional ? 'iq alive get' : undefined;
  wire.readsRequests = true;
  await scene.awaitEvent(silentSince + SILENCE_MS, silentSince + SILENCE_MS + 2 * LOOK_MS);
  const askedAt = world.loop.now;
  if (question !== undefined) link.send(question);
  await scene.check();
  wire.readsRequests = false;
  if (question === undefined) return world.loop.pass(ANSWER_MS + LOOK_MS);
  if (random.chance(0.4)) return scene.say(counts ? managementXml('a', `h="${counts.acknowledged}"`) : ' ');
  await scene.awaitEvent(askedAt + ANSWER_MS, askedAt + ANSWER_MS + LOOK_MS);
  link.send('hang-up');
  link.break();
}
