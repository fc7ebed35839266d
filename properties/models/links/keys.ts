/** Steps in which a link asks the other server about somebody's dialback key. Spec: XEP-0220 §2.1.2. @module */
import type { Random } from '../../random/world/random.ts';
import type { ExpectedLink } from './expected-link.ts';
import type { Choice, Scene } from './scene.ts';
import { OURS, THEIRS, headerXml } from './wire.ts';
import type { Wire } from './wire.ts';

/** @param maySpeak the other server can say something over the link */
export function keyChoicesOf({ keys }: ExpectedLink, maySpeak: boolean): Choice[] {
  const isAsked = keys.some((key) => key.isAsked);
  return [
    [keys.length < 2 && 2.5, claimsDomain],
    [isAsked && maySpeak && 5, judgesKey],
    [isAsked && 1, vouchesForItself],
  ];
}

const verdictXml = ({ id }: Wire, type: string): string =>
  `<db:verify from="${THEIRS}" to="${OURS}" id="${id}" type="${type}"/>`;

/** Somebody connects, and claims the other domain with a key. */
async function claimsDomain(scene: Scene): Promise<void> {
  const claimant = scene.connect({ transport: 'tls' });
  scene.say(headerXml({ to: OURS }), claimant);
  claimant.due.push('header', 'features');
  await scene.check();
  scene.say(`<db:result from="${THEIRS}" to="${OURS}">key</db:result>`, claimant);
  scene.link.verify(claimant);
}

/** The other server says whether a key is its own. */
function judgesKey(scene: Scene, random: Random): void {
  const { link } = scene;
  const key = random.pick(link.keys.filter(({ isAsked }) => isAsked));
  const type = random.pick(['valid', 'invalid']);
  scene.say(verdictXml(key.claimant, type));
  link.keys = link.keys.filter((other) => other !== key);
  key.claimant.due.push(type === 'valid' ? 'result valid' : 'result error forbidden');
}

/** The word of somebody who has proved nothing changes nothing. */
function vouchesForItself(scene: Scene, random: Random): void {
  const { claimant } = random.pick(scene.link.keys);
  scene.say(verdictXml(claimant, 'valid'), claimant);
}
