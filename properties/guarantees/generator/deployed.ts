/** The histories that Waystate's own servers play: each draws its deployment, has scenes among its random rounds, and
 *  has more kinds of client. Not here: the histories that any server can play (../history.ts). @module */
import * as fc from 'fast-check';
import type { Trait } from '../client.ts';
import { BUILT_IN, NEED_OWN_STORE, deploymentOf, withPart } from '../deployments/parts.ts';
import type { Deployment, Deployments, Part } from '../deployments/parts.ts';
import { roomSetupOf } from '../deployments/room-options.ts';
import { CLIENTS, USERS, contacts, histories, roundOf, speech, withContent } from '../history.ts';
import type { History, Mostly, Step } from '../history.ts';
import type { ServersOptions } from '../servers.ts';
import { ends } from './ends.ts';
import { possibleIn } from './possible.ts';
import { speakerFor } from './roles.ts';
import type { Rounds } from './roles.ts';
import { scenes } from './scenes.ts';

/** Only a client that doesn't resume may count short, since a resumption rightly repeats what the count lacks. */
const counting: readonly Trait[][] = [
  [],
  [],
  [],
  ['acknowledges'],
  ['acknowledges', 'miscounts'],
  ['acknowledges', 'withholds'],
  ['acknowledges', 'withholds'],
  ['resumes'],
  ['resumes'],
  ['resumes'],
];
const logins: readonly Trait[][] = [
  [],
  [],
  ['scram'],
  ['unnamed'],
  ['sasl2'],
  ['sasl2', 'token'],
  ['deaf'],
  ['pauses'],
];
const transports: readonly Trait[][] = [
  [],
  [],
  [],
  ['starttls'],
  ['websocket'],
  ['websocket'],
  ['bosh'],
  ['bosh', 'withoutAck'],
];

function traitsOf(lacks: Deployments['lacks']): fc.Arbitrary<Trait[]> {
  const isOffered = (traits: readonly Trait[]): boolean =>
    lacks === undefined || traits.length === 0 || (lacks === 'resumption' && !traits.includes('resumes'));
  const seldom = (trait: Trait): fc.Arbitrary<Trait[]> => fc.constantFrom([], [], [trait]);
  return fc
    .tuple(
      fc.constantFrom(...counting.filter(isOffered)),
      fc.constantFrom(...logins),
      fc
        .constantFrom(...transports)
        .chain((own) => (own[0] === 'bosh' ? fc.constantFrom(own, [...own, 'flaky' as const]) : fc.constant(own))),
      ...(['slow', 'carbons', 'halfCloses', 'push', 'roster'] as const).map(seldom),
    )
    .map((lists) => lists.flat());
}

const without = (traits: readonly Trait[], barred: readonly Trait[]): Trait[] =>
  traits.filter((each) => !barred.includes(each));
const BOSH: readonly Trait[] = ['bosh', 'withoutAck', 'flaky'];
const counts = (traits: readonly Trait[]): boolean => traits.includes('resumes') || traits.includes('acknowledges');

/** The traits with which a client can take a step of a scene. */
function castFor(step: Step, traits: readonly Trait[]): readonly Trait[] {
  if (step.does === 'disconnect') return ['resumes', ...without(traits, [...counting.flat(), ...BOSH])];
  if (step.does === 'outdate') return ['push', ...without(traits, ['push'])];
  if (step.does === 'forget' && !traits.includes('sasl2')) return ['sasl2', ...without(traits, logins.flat())];
  const needsCount = step.does === 'overflow' || (step.does === 'close' && step.how?.endsWith('count') === true);
  return needsCount && !counts(traits) ? ['acknowledges', ...traits] : traits;
}

const NEEDS: Partial<Record<Step['does'], Part>> = {
  overflow: 'queue',
  dismiss: 'administrator',
  delete: 'administrator',
  announce: 'administrator',
  cancel: 'registration',
};

/** With workers, the steps would not tell which session these end. */
const NEED_ONE_PROCESS: readonly Step['does'][] = ['forget', 'outdate'];

/** Gives a history the clients and parts that its scenes need, or most of their steps would be left out. */
function equipped(episodes: readonly Rounds[], drawn: Omit<History, 'rounds'>, deployments: Deployments): History {
  const traits = { ...drawn.traits };
  let deployment: Deployment = drawn.deployment ?? [];
  for (const step of episodes.filter((rounds) => rounds.length > 1).flat(2)) {
    const [client, part] = ['of' in step ? step.of : step.by, NEEDS[step.does]];
    if (client in traits && deployments.lacks === undefined) traits[client] = castFor(step, traits[client] ?? []);
    if (part !== undefined && deployments.drawn.includes(part)) deployment = withPart(deployment, part);
    if (NEED_ONE_PROCESS.includes(step.does) && deployments.drawn.includes('workers'))
      deployment = deployment.filter((each) => each !== 'workers');
  }
  return { ...drawn, traits, deployment, rounds: episodes.flat() };
}

/** An episode before which all join one room and are written to there. Somebody speaks before and after it. */
const inCompany = (episode: fc.Arbitrary<Rounds>): fc.Arbitrary<Rounds> =>
  fc
    .tuple(episode, speech, ...CLIENTS.map((by) => withContent({ by: fc.constant(by) })))
    .map(([rounds, said, ...joins]): Rounds => {
      const { room } = said;
      const whispers = CLIENTS.map((to): Step => ({ by: speakerFor(to), does: 'whisper', room, to }));
      return [joins.map((step) => ({ ...step, does: 'join', room })), [said, ...whispers], ...rounds, [said]];
    });

export function deployedHistories(mostly: Mostly, deployments: Deployments): fc.Arbitrary<History> {
  const episode = fc.oneof(
    { weight: 2, arbitrary: roundOf(mostly).map((steps) => [steps]) },
    { weight: 3, arbitrary: scenes[mostly] },
  );
  const some = fc.array(fc.oneof({ weight: 5, arbitrary: episode }, inCompany(episode)), {
    minLength: 1,
    maxLength: 3,
  });
  const traits = traitsOf(deployments.lacks);
  return fc
    .record({
      episodes: fc.tuple(some, ends[mostly], some, ...(mostly === 'visits' ? [ends.visits, ends.visits] : [])),
      deployment: deploymentOf(deployments),
      traits: fc.record(Object.fromEntries(CLIENTS.map((jid) => [jid, traits]))),
      contacts,
      rooms: roomSetupOf(USERS),
    })
    .map(({ episodes: [before, end, after, ...last], ...drawn }) => {
      return possibleIn(equipped([...before, end, ...after, ...last], drawn, deployments));
    });
}

/** The histories for some servers. Another server has no deployments. A program's store takes the place of SQLite, and
 *  a stanza host would run none of a program's parts. */
export function historiesOf(mostly: Mostly, options: ServersOptions = {}): fc.Arbitrary<History> {
  const { start, store, extensions, plugins, tamper, deployments = BUILT_IN } = options;
  if (start !== undefined) return histories(mostly);
  const needsCore = (store ?? extensions ?? plugins ?? tamper) !== undefined;
  const barred: Deployment = [
    ...(store ? NEED_OWN_STORE : []),
    ...(needsCore ? (['stanzaHost'] as const) : []),
    // The lowest limits leave no room for a message that a plugin sends.
    ...(plugins ? (['lowest'] as const) : []),
  ];
  return deployedHistories(mostly, {
    ...deployments,
    drawn: deployments.drawn.filter((part) => !barred.includes(part)),
  });
}
