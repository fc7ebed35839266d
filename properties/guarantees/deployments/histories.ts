/** The histories that Waystate's own servers play: each draws its deployment, has scenes among its random rounds, and
 *  has more kinds of client. Not here: the histories that any server can play (../history.ts). @module */
import fc from 'fast-check';
import type { Trait } from '../client.ts';
import { CLIENTS, contacts, roundOf } from '../history.ts';
import type { History, Mostly, Step } from '../history.ts';
import { deploymentOf } from './parts.ts';
import type { Deployments } from './parts.ts';
import { possibleIn } from './possible.ts';
import { scenes } from './scenes.ts';

/** Only a client that doesn't resume may count short, since a resumption rightly repeats what the count lacks. */
const counting: readonly Trait[][] = [
  [],
  [],
  ['acknowledges'],
  ['acknowledges', 'miscounts'],
  ['acknowledges', 'withholds'],
  ['acknowledges', 'withholds'],
  ['resumes'],
  ['resumes'],
  ['resumes'],
  ['resumes'],
];

function traitsOf(lacks: Deployments['lacks']): fc.Arbitrary<Trait[]> {
  const isOffered = (traits: readonly Trait[]): boolean =>
    lacks === undefined || traits.length === 0 || (lacks === 'resumption' && !traits.includes('resumes'));
  const seldom = (trait: Trait): fc.Arbitrary<Trait[]> => fc.constantFrom([], [], [trait]);
  return fc
    .tuple(
      fc.constantFrom(...counting.filter(isOffered)),
      fc.constantFrom<Trait[]>([], [], ['unnamed'], ['sasl2'], ['deaf']),
      fc.constantFrom<Trait[]>([], [], [], ['websocket'], ['websocket'], ['bosh']),
      ...(['slow', 'carbons', 'halfCloses', 'push'] as const).map(seldom),
    )
    .map((lists) => lists.flat());
}

/** Gives clients the resumption and the push that their scenes need, since most would otherwise be left out. */
function castFor(episodes: readonly Step[][][], traits: History['traits']): History['traits'] {
  const steps = episodes.filter((rounds) => rounds.length > 1).flat(2);
  const barred: readonly Trait[] = [...counting.flat(), 'bosh'];
  const cast = steps
    .filter(({ does }) => does === 'disconnect')
    .map(({ by }): [string, Trait[]] => [
      by,
      ['resumes', ...(traits[by] ?? []).filter((each) => !barred.includes(each))],
    ]);
  const resuming = { ...traits, ...Object.fromEntries(cast) };
  const sleeping = steps.flatMap((step) => (step.does === 'outdate' ? step.of : []));
  const withPush = (jid: string): [string, Trait[]] => [jid, [...new Set<Trait>([...(resuming[jid] ?? []), 'push'])]];
  return { ...resuming, ...Object.fromEntries(sleeping.map(withPush)) };
}

export function deployedHistories(mostly: Mostly, deployments: Deployments): fc.Arbitrary<History> {
  const episode = fc.oneof(
    { weight: 2, arbitrary: roundOf(mostly).map((steps) => [steps]) },
    { weight: 3, arbitrary: scenes[mostly] },
  );
  const traits = traitsOf(deployments.lacks);
  return fc
    .record({
      episodes: fc.array(episode, { minLength: 2, maxLength: 7 }),
      deployment: deploymentOf(deployments),
      traits: fc.record(Object.fromEntries(CLIENTS.map((jid) => [jid, traits]))),
      contacts,
    })
    .map(({ episodes, ...rest }) => {
      const cast = deployments.lacks === undefined ? castFor(episodes, rest.traits) : rest.traits;
      return possibleIn({ ...rest, traits: cast, rounds: episodes.flat() });
    });
}
