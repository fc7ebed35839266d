/** A link comes up, or fails to, with a server that offers anything and answers rightly, wrongly or never. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Random } from '../../random/world/random.ts';
import type { Model } from '../model.ts';
import { JULIET, TYBALT, answers, closes, hurries, refuses, resets, sends, stalls } from './acts.ts';
import type { ExpectedLink } from './expected-link.ts';
import { keyChoicesOf } from './keys.ts';
import type { Offer } from './negotiation.ts';
import { play } from './scene.ts';
import type { Choice, Scene } from './scene.ts';
import { OURS, STREAM_ERROR, THEIRS, headerXml, managementXml } from './wire.ts';

export const linkSetup: Model = {
  number: 'T3',
  name: 'a link takes the best offer that is permitted, or returns what waits',
  statement:
    'Whatever another server offers and answers, a link uses TLS, then its certificate, then dialback, as far as the '
    + 'configuration permits. Stanzas and questions about keys wait until it is up. If it fails or takes too long, '
    + 'each gets the error of that failure, once; so does a stanza that finds the queue full.',
  spec: ['RFC 6120 §4.3', 'RFC 6120 §10.4.3', 'XEP-0178 §3', 'XEP-0220 §2.1'],
  histories: 50,
  play(run) {
    const { random } = run;
    const config = {
      's2s.requireTls': random.chance(0.6),
      's2s.dialback': random.chance(0.75),
      's2s.queueLimit': random.pick([3, 1_000]),
      's2s.waitMs': 3_000,
      streamManagement: random.chance(0.8),
    };
    return play(run, { config, steps: 24, offerOf, choicesOf: (link) => choicesOf(link, config['s2s.dialback']) });
  },
};

function offerOf(random: Random): Offer {
  const isOld = random.chance(0.08);
  return {
    tls: random.pick(isOld ? ['direct', 'none'] : ['direct', 'direct', 'starttls', 'starttls', 'refused', 'none']),
    certified: random.chance(0.2) ? undefined : random.pick([THEIRS, THEIRS, THEIRS, 'padua.test']),
    isOld,
    mechanisms: isOld ? [] : random.pick([[], ['EXTERNAL'], ['EXTERNAL'], ['PLAIN', 'EXTERNAL'], ['PLAIN']]),
    trustsCertificate: random.chance(0.6),
    dialback: !isOld && random.chance(0.7),
    verdict: random.pick(['valid', 'valid', 'valid', 'valid', 'invalid', 'error']),
    bidi: !isOld && random.chance(0.5),
    sm: !isOld && random.chance(0.6),
    lang: undefined,
  };
}

function choicesOf(link: ExpectedLink, hasDialback: boolean): Choice[] {
  const { state, isOpening, stream } = link;
  const awaitsHeader = state === 'opening.opened' || state === 'opening.restarted';
  const isReading = stream !== undefined && !awaitsHeader && state !== 'closing';
  return [
    [state === 'idle' ? 12 : 4, sends('message', 'message', 'presence', 'request', 'answer')],
    ...(hasDialback ? keyChoicesOf(link, isReading) : []),
    [(isOpening || state === 'closing') && 8, answers],
    [isOpening && 8, hurries],
    [state === 'opening.connecting' && 1, refuses],
    [state !== 'idle' && state !== 'up' && 1, stalls],
    [stream !== undefined && (state === 'up' ? 3 : 1), resets],
    [isReading && (state === 'up' ? 5 : 1), closes],
    [awaitsHeader && 1.5, greetsWrongly],
    [isReading && isOpening && state !== 'opening.managing' && 5, speaksOutOfTurn],
    [isReading && (state === 'opening.proving' ? 6 : 1), saysWhatMeansNothing],
  ];
}

function greetsWrongly(scene: Scene, random: Random): void {
  const faults = [{ from: 'padua.test' }, { from: '@' }, { id: undefined }, { xmlns: NS.client }];
  scene.say(headerXml(random.pick([...faults, { 'xmlns:stream': 'urn:example' }])));
  scene.link.abort();
}

/** Before the proof, nothing but negotiation is taken. */
function speaksOutOfTurn(scene: Scene, random: Random): void {
  const pair = `from="${THEIRS}" to="${OURS}"`;
  const message = `<message from="${TYBALT}" to="${JULIET}/phone"><body>x</body></message>`;
  const others = [
    `<db:result ${pair}>key</db:result>`,
    `<db:verify ${pair} id="x">key</db:verify>`,
    managementXml('r'),
  ];
  const unknown = ['result', 'features'].map((name) => `<${name} xmlns="urn:example" ${pair} type="valid"/>`);
  scene.say(random.pick([message, STREAM_ERROR, `<db:other ${pair} type="valid"/>`, ...others, ...unknown]));
  scene.link.abort();
}

/** A verdict about another pair of domains, or an unknown element of the stream, changes nothing. */
function saysWhatMeansNothing(scene: Scene, random: Random): void {
  const type = random.pick(['valid', 'invalid']);
  scene.say(`<db:result from="padua.test" to="${OURS}" type="${type}"/>`);
  scene.say(`<db:result from="${THEIRS}" to="rooms.${OURS}" type="${type}"/>`);
  scene.say('<stream:other/>');
}
