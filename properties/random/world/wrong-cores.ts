/** Cores that are wrong on purpose, each refuted by a theorem: the real core with what it hears or says tampered
 *  with. `npm run properties -- --core NAME` shows how a failure looks. Not here: wrong machines
 *  (checker/). @module */
import type { Effect } from '../../../src/core/effect.ts';
import { attributeOf, dropping, goodbye, isSend, tampered, without } from './tamper.ts';
import type { CoreMaker } from './world.ts';
import { wrongArchives } from './wrong-archives.ts';
import type { WrongCore } from './wrong-core.ts';
import { wrongPublishers } from './wrong-publishers.ts';

const isGoodbye = (effect: Effect): boolean => isSend(effect, goodbye);

/** What Openfire 4.6.0 did (OF-2012): initial presence made a route, and unavailable presence ended it. */
const deafAfterUnavailable = dropping(
  (effect, _, { isAvailable }) => isSend(effect, /^<(message|presence)/) && isAvailable.get(effect.stream) === false,
);

/** What changes the lists of an account is asked of the store in the step that tells whom it concerns. */
const isChangingLists = (effects: readonly Effect[]): boolean => effects.some((effect) => effect.type === 'store' && effect.operation.op === 'privacy.write');

/** The end of a session goes to everybody who was ever told of it, whatever its lists say by then. */
const leaksAtTheEnd: CoreMaker = tampered(() => (effects, _, { goodbyes, addresses }) => {
  const said = effects.filter((effect) => isSend(effect, goodbye));
  const leaks = goodbyes.filter(({ stream, xml }) => addresses.has(stream)
    && !said.some((each) => each.stream === stream && attributeOf(each.xml, 'from') === attributeOf(xml, 'from')));
  return [...leaks.toReversed(), ...effects];
});

/** All of them. */
export const wrongCores: readonly WrongCore[] = [
  {
    name: 'no-goodbye', about: 'tells nobody, not even itself, that a resource is gone', make: without(goodbye),
    refutes: ['a stream ends with the resource\'s own goodbye', 'nobody goes on believing in a resource that is gone'],
  },
  {
    name: 'deaf-after-unavailable', about: 'destroys the route on unavailable presence', make: deafAfterUnavailable,
    refutes: ['a stream ends with the resource\'s own goodbye', 'a connected resource is reached at its full JID'],
  },
  {
    name: 'backwards', about: 'sends what one step brings backwards', make: tampered(() => (effects) => [...effects].reverse()),
    refutes: ['a stream ends with the resource\'s own goodbye'],
  },
  {
    name: 'block-without-unavailable', about: 'tells nobody that it is blocked from now on', make: tampered(() => (effects) => (isChangingLists(effects) ? effects.filter((effect) => !isGoodbye(effect)) : effects)),
    refutes: ['a block is a filter between two users', 'nobody goes on believing in a resource that is gone, whatever is blocked, listed or invisible'], longest: 10, within: 3000,
  },
  {
    name: 'leak-at-the-end', about: 'tells the end of a session to those who were blocked during it', make: leaksAtTheEnd,
    refutes: ['a block is a filter between two users'], longest: 10,
  },
  {
    name: 'silent-requests', about: 'tells nobody of a request to subscribe', make: without(/^<[^>]* type="subscribe"/),
    refutes: ['each client reads the presence that it is owed, and no other'], within: 40,
  },
  ...wrongArchives,
  ...wrongPublishers,
];
