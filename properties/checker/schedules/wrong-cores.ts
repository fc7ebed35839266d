/** Negative controls: cores that do something wrong, each of which a theorem must refute in a programme. A
 *  theorem that no wrong core refutes might hold for want of sight. @module */
import type { Effect } from '../../../src/core/effect.ts';
import type { Observer } from '../../../src/core/kernel/observer.ts';
import {
  doubling, dropping, goodbye, isOfClient, isSend, puttingFirst, reading, rewriting, tampered, without,
} from '../../random/world/tamper.ts';
import { realCore } from '../../random/world/world.ts';
import type { CoreMaker } from '../../random/world/world.ts';
import type { WrongCore } from './check.ts';
import { wrongReturns } from './wrong-returns.ts';

export const ownGoodbye = /^<presence to="([^"/]+)"(?=[^>]* from="\1\/)[^>]*type="unavailable"/;
const othersGoodbye = /^<presence to="([^"/]+)"(?![^>]* from="\1\/)[^>]*type="unavailable"/;
const othersPresence = /^<presence to="([^"/]+)"(?![^>]* from="\1\/)(?![^>]* type=)/;
/** The effects, with those that match doubled. */
const twice = (effects: readonly Effect[], isMatch: (effect: Effect) => boolean): readonly Effect[] => effects.flatMap((effect): readonly Effect[] => (isMatch(effect) ? [effect, effect] : [effect]));
const isFlushed = (effect: Effect): boolean => isSend(effect, /^<message.*<delay/);
const isLive = (effect: Effect): boolean => isSend(effect, /^<message/) && !isFlushed(effect);

/** Drops what matches on its way to a client that is not available. */
export const onlyToAvailable = (pattern: RegExp): CoreMaker => dropping((effect, _, { isAvailable }) =>
  isSend(effect, pattern) && isOfClient(effect.stream) && !isAvailable.get(effect.stream),
);

/** Closes a stream before it sends anything else of that step. */
export const closesFirst = puttingFirst(({ type }) => type === 'close');

/** Delivers presence of others in the step in which it comes, or never. */
const losesAwaited = dropping((effect, input) => input.type === 'store.replied' && isSend(effect, othersPresence));

/** Shows available presence to whoever has a stream. */
const showsToAll: CoreMaker = tampered(() => {
  const streams = new Set<string>();
  return (effects, input) => {
    if ('stream' in input) streams.add(input.stream);
    return effects.flatMap((effect): Effect[] => (isSend(effect, /^<presence(?![^>]* type=)/) ? [...streams].map((stream) => ({ ...effect, stream })) : [effect]));
  };
});

/** Answers no request to a full JID while anybody is available. */
const silentWhileAvailable = dropping(
  (effect, _, { isAvailable }) => isSend(effect, /^<iq[^>]*type="error"/) && [...isAvailable.values()].includes(true),
);

/** Sets nothing aside: whoever connects first takes a message away from everybody else. */
const forgetful: CoreMaker = (config) => realCore({ ...config, asideTime: 0 });

const withoutFates: CoreMaker = (config) => {
  const core = realCore(config);
  const real = { ...core };
  return Object.assign(core, { observe: (observer: Observer) => real.observe({ ...observer, onFate() {} }) });
};

/** All of them. */
export const wrongCores: readonly WrongCore[] = [
  { name: 'reports no fate', refutes: ['T3'], programme: 'a flush races live delivery', makeCore: withoutFates },
  {
    name: 'lets stored messages wait for presence',
    programme: 'a device connects while a message is stored',
    refutes: ['T1.e'],
    makeCore: dropping((effect) => effect.type === 'startTimer' && effect.timer.startsWith('wait')),
  },
  { name: 'delivers live before what was stored', refutes: ['T4'], programme: 'a flush races live delivery', makeCore: puttingFirst(isLive) },
  {
    name: 'loses what was held back for a flush',
    refutes: ['T3'],
    programme: 'a flush races live delivery',
    makeCore: tampered(() => (effects) =>
      (effects.some(isFlushed) ? effects.filter((effect) => !isLive(effect)) : effects)),
  },
  { name: 'delivers a held message twice', refutes: ['T3'], programme: 'a flush races live delivery', makeCore: tampered(() => (effects) => (effects.some(isFlushed) ? twice(effects, isLive) : effects)) },
  { name: 'forgets what it has not flushed', refutes: ['T3'], programme: 'a flush races live delivery', makeCore: without(/^<message.*<delay/) },
  { name: 'lets a resource that has not shown itself take messages away', refutes: ['T3.aside'], programme: 'a script comes before its user', makeCore: forgetful },
  { name: 'delivers to available resources only', refutes: ['T1.a', 'T1.b'], programme: 'a message while its recipient connects', makeCore: onlyToAvailable(/^<message(?!.*<delay)/) },
  { name: 'answers available resources only', refutes: ['T1.d'], programme: 'directed presence, and then the end', makeCore: onlyToAvailable(/^<iq(?![^>]* id="bind")/) },
  {
    name: 'loses presence that comes while its recipient is about to be available',
    programme: 'presence and a headline for who is about to be available',
    refutes: ['T1.coming'],
    makeCore: losesAwaited,
  },
  { name: 'keeps a resource\'s own goodbye to itself', refutes: ['T2'], programme: 'a message while its recipient connects', makeCore: without(ownGoodbye) },
  { name: 'closes before it says goodbye', refutes: ['T2'], programme: 'a flush races live delivery', makeCore: closesFirst },
  { name: 'tells subscribers nothing of the end', refutes: ['T6'], programme: 'a cancellation races a broadcast', makeCore: without(othersGoodbye) },
  { name: 'says twice that a resource is gone', refutes: ['T6'], programme: 'one of two resources leaves', makeCore: doubling(goodbye) },
  { name: 'shows presence to strangers', refutes: ['T5.safety', 'T5.observation'], programme: 'a stranger asks', makeCore: showsToAll },
  { name: 'is silent towards a stranger while the user is available', refutes: ['T5.observation'], programme: 'a stranger asks', makeCore: silentWhileAvailable },
  { name: 'does not see that a transport dies', refutes: ['T8'], programme: 'directed presence, broadcast, and a dead transport', makeCore: reading((input) => (input.type === 'stream.lost' ? undefined : input)) },
  { name: 'takes a failure of the store for an answer', refutes: ['T12'], programme: 'the store fails to read what is kept', makeCore: reading((input) => (input.type === 'store.failed' ? { type: 'store.replied', request: input.request, reply: null } : input)) },
  {
    name: 'sends a copy without its identifier', refutes: ['T13'], programme: 'what is archived, and what is not',
    makeCore: rewriting(/<received /, (xml) => xml.replace(/<stanza-id [^>]*>/, '')),
  },
  ...wrongReturns,
];
