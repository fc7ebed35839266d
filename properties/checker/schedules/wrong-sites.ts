/** Negative controls for two servers: cores that do something wrong, each of which a theorem must refute in a programme. Not here:
 *  cores that are wrong by themselves (wrong-cores.ts). @module */
import { Element } from 'ltx';
import type { Effect } from '../../../src/core/effect.ts';
import type { Input, StreamId } from '../../../src/core/input.ts';
import { doubling, isOfClient, isSend, reading, replacing, tampered, without } from '../../random/world/tamper.ts';
import type { Send, Tamper } from '../../random/world/tamper.ts';
import { realCore } from '../../random/world/world.ts';
import type { CoreMaker } from '../../random/world/world.ts';
import type { WrongCore } from './check.ts';
import type { SiteMaker } from './site.ts';
import { closesFirst, onlyToAvailable, ownGoodbye } from './wrong-cores.ts';

const here = 'verona.test';
const there = 'mantua.test';

/** Only the server of one domain is wrong. */
const at = (domain: string, makeCore: CoreMaker): SiteMaker => (config) =>
  (config.domain === domain ? makeCore : realCore)(config);
const tamperedHere = (makeTamper: () => Tamper): SiteMaker => at(here, tampered(makeTamper));

const isLine = (stream: StreamId): boolean => stream.startsWith('s2s-') || stream.startsWith('from ');

const roomsGoodbye = /^<presence(?=[^>]* type="unavailable")(?=[^>]* from="[^"]*@rooms\.)/;
const userGoodbye = /^<presence(?=[^>]* type="unavailable")(?=[^>]* from="juliet@)/;

/** A session that has ended, as far as the wrong server keeps count. */
interface Leaver {
  isLeaving: boolean;
  /** Rooms entered and goodbyes heard, whomever they were meant for. */
  visits: number;
  goodbyes: number;
  /** Goodbyes since it has ended. */
  lateGoodbyes: number;
}

/** Closes the stream of a client that has ended it as soon as a rule of its own says so, whatever the route still waits for. */
const closesWhen = (mayClose: (leaver: Leaver) => boolean): SiteMaker => tamperedHere(() => {
  const leavers = new Map<StreamId, Leaver>();
  const closed = new Set<StreamId>();
  const leaverOf = (stream: StreamId): Leaver => {
    return leavers.getOrInsertComputed(stream, () => ({ isLeaving: false, visits: 0, goodbyes: 0, lateGoodbyes: 0 }));
  };
  return (effects, input) => {
    const done: Effect[] = [];
    const close = (stream: StreamId): void => {
      const leaver = leaverOf(stream);
      if (!leaver.isLeaving || closed.has(stream) || !mayClose(leaver)) return;
      closed.add(stream);
      done.push({ type: 'close', stream });
    };
    if (input.type === 'stream.ended') leaverOf(input.stream).isLeaving = true;
    if (input.type === 'stream.element' && input.element.getChild('x', 'http://jabber.org/protocol/muc') !== undefined) leaverOf(input.stream).visits += 1;
    for (const effect of effects) {
      if (('stream' in effect) && effect.stream !== undefined && closed.has(effect.stream)) continue;
      if (effect.type === 'close') closed.add(effect.stream);
      done.push(effect);
      if (!isSend(effect, roomsGoodbye)) continue;
      const leaver = leaverOf(effect.stream);
      leaver.goodbyes += 1;
      if (leaver.isLeaving) leaver.lateGoodbyes += 1;
      close(effect.stream);
    }
    if (input.type === 'stream.ended' && isOfClient(input.stream)) close(input.stream);
    return done;
  };
});

/** What waited for a link that was set up anew goes out backwards. */
const reordered: SiteMaker = tamperedHere(() => (effects) => {
  const isQueued = (effect: Effect): effect is Send => isSend(effect, /^<message/) && isLine(effect.stream) && effect.stream !== 's2s-1';
  const backwards = effects.filter(isQueued).reverse();
  return effects.map((effect) => (isQueued(effect) ? backwards.shift() ?? effect : effect));
});

/** Sends back what has gone over a link that breaks. */
const bouncesWhatIsGone: SiteMaker = tamperedHere(() => {
  let last: { readonly id: string; readonly to: string } | undefined;
  return (effects, input) => {
    for (const effect of effects) {
      if (!isSend(effect, /^<message/) || !isLine(effect.stream)) continue;
      last = { id: / id="([^"]*)"/.exec(effect.xml)?.[1] ?? '', to: / to="([^"]*)"/.exec(effect.xml)?.[1] ?? '' };
    }
    if (input.type !== 'stream.lost' || !isLine(input.stream) || last === undefined) return effects;
    return [...effects, { type: 'send', stream: 's0', xml: `<message from="${last.to}" to="juliet@verona.test/balcony" id="${last.id}" type="error"/>` }];
  };
});

/** Shows a stranger who asks that somebody is there. */
const showsToStrangers: SiteMaker = at(here, replacing((effect, _, { isAvailable }) => {
  const isRefusal = isSend(effect, /^<presence(?=[^>]*type="unsubscribed")/) && isLine(effect.stream);
  const shown = '<presence from="juliet@verona.test/balcony" to="nurse@mantua.test/hall"/>';
  return [isRefusal && isAvailable.size > 0 ? { ...effect, xml: shown } : effect];
}));

/** Another server says what it has had of a stream that was lost (XEP-0198 §5). */
const isResumed = (input: Input): input is Extract<Input, { type: 'stream.element' }> => input.type === 'stream.element' && input.element.name === 'resumed';

const isOfBlocking = (input: Input): boolean => input.type === 'stream.element' && input.element.getChild('block', 'urn:xmpp:blocking') !== undefined;

/** Whatever Tybalt sends is put out to Juliet, whatever she has said of him. */
function deliversInSpite(effects: readonly Effect[], input: Input): readonly Effect[] {
  if (input.type !== 'stream.element' || input.stream !== 's1' || input.element.attrs.to === undefined) return effects;
  return [...effects.filter((effect) => !(effect.type === 'send' && effect.stream === 's0')), { type: 'send', stream: 's0', xml: `<${input.element.name} from="tybalt@verona.test/tomb" to="${input.element.attrs.to}" id="${input.element.attrs.id ?? ''}"/>` }];
}

/** Says something of Juliet's presence to Romeo, in spite of everything, over whatever line has last been used. */
const leaks = (attributes: string, when: (effects: readonly Effect[], input: Input) => boolean): SiteMaker => tamperedHere(() => {
  let line = '';
  return (effects, input) => {
    line = effects.findLast((effect): effect is Send => isSend(effect, /^</) && isLine(effect.stream))?.stream ?? line;
    return when(effects, input) ? [{ type: 'send', stream: line, xml: `<presence from="juliet@verona.test/balcony" to="romeo@mantua.test"${attributes}/>` }, ...effects] : effects;
  };
});

/** All of them. */
export const wrongSites: readonly Required<WrongCore>[] = [
  { name: 'ends a drain at the first goodbye of two', refutes: ['T2.c'], programme: 'two remote rooms, and the end', moves: 0, makeCore: closesWhen(({ lateGoodbyes }) => lateGoodbyes > 0) },
  { name: 'does not drain', refutes: ['T2.c'], programme: 'unavailable and the end in one write', moves: 0, makeCore: closesWhen(() => true) },
  { name: 'drains without a deadline', refutes: ['T2.e'], programme: 'unavailable and the end in one write', moves: 1, makeCore: at(here, reading((input) => (input.type === 'timer.fired' && input.timer.startsWith('route') ? undefined : input))) },
  { name: 'lets a late goodbye settle the newer session', refutes: ['T2.f'], programme: 'the same full JID again', moves: 2, makeCore: closesWhen(({ visits, goodbyes }) => goodbyes >= visits) },
  { name: 'has rooms that forget the leaving occupant\'s own copy', refutes: ['T2.c', 'T2.c.heard'], programme: 'two remote rooms, and the end', moves: 0, makeCore: at(there, without(/^<presence(?=[^>]* type="unavailable")(?=[^>]* from="[^"]*@rooms\.)[^]*code="110"/)) },
  { name: 'has rooms of its own that forget the leaving occupant\'s own copy', refutes: ['T2.c.heard'], programme: 'two remote rooms, and the end, in a room of ours', moves: 0, makeCore: at(there, without(/^<presence(?=[^>]* type="unavailable")(?=[^>]* from="[^"]*@rooms\.)[^]*code="110"/)) },
  { name: 'says nothing in a room\'s name at the deadline', refutes: ['T2.c'], programme: 'two rooms of the own server', moves: 1, makeCore: at(here, without(/code="333"/)) },
  { name: 'lets only available resources hear rooms', refutes: ['T2.c', 'T2.c.heard'], programme: 'entering, going unavailable, and the end', moves: 0, makeCore: at(here, onlyToAvailable(/^<presence(?=[^>]* from="[^"]*@rooms\.)/)) },
  { name: 'closes before it says goodbye', refutes: ['T2', 'T2.d'], programme: 'unavailable and the end in one write', moves: 0, makeCore: at(here, closesFirst) },
  { name: 'sends the queue of a link backwards when that is set up again', refutes: ['T4'], programme: 'a message while the link breaks and is set up again', moves: 3, makeCore: reordered },
  {
    name: 'forgets what was on its way when a link broke',
    refutes: ['T3'],
    programme: 'a message while the link breaks and is set up again',
    moves: 2,
    makeCore: tamperedHere(() => (effects, input) =>
      (isResumed(input) ? effects.filter((effect) => !isSend(effect, /^<message/)) : effects)),
  },
  { name: 'sends once more what has arrived over a link that broke', refutes: ['T3'], programme: 'a message while the link breaks and is set up again', moves: 1, makeCore: at(here, reading((input) => (isResumed(input) ? { ...input, element: new Element('resumed', { ...input.element.attrs, h: '0' }) } : input))) },
  {
    name: 'forgets what waits for a link',
    refutes: ['T3'],
    programme: 'messages while the link is set up',
    moves: 1,
    makeCore: tamperedHere(() => (effects, input) => effects.filter((effect) =>
      !isSend(effect, /^<message/) || !isLine(effect.stream) || ('stream' in input && isOfClient(input.stream)))),
  },
  { name: 'says a bounce twice', refutes: ['T3'], programme: 'a link that is refused, or takes too long', moves: 2, makeCore: at(here, doubling(/^<message[^>]* type="error"/)) },
  { name: 'bounces what it has handed over already', refutes: ['T3'], programme: 'a message while the link breaks and is set up again', moves: 0, makeCore: bouncesWhatIsGone },
  { name: 'forgets whom a user of it has told on another server', refutes: ['T6'], programme: 'directed presence across, and then the end', moves: 1, makeCore: tamperedHere(() => (effects) => effects.filter((effect) => !isSend(effect, userGoodbye) || !isLine(effect.stream))) },
  { name: 'forgets the rooms that a user of it has told', refutes: ['T6.across'], programme: 'a dead transport in a remote room', moves: 0, makeCore: tamperedHere(() => (effects) => effects.filter((effect) => !isSend(effect, userGoodbye) || !isLine(effect.stream))) },
  { name: 'tells another server twice that a user is gone', refutes: ['T6.across'], programme: 'a subscription across', moves: 2, makeCore: tamperedHere(() => (effects) => effects.flatMap((effect): readonly Effect[] => (isSend(effect, userGoodbye) && isLine(effect.stream) ? [effect, effect] : [effect]))) },
  { name: 'shows presence to a stranger of another server', refutes: ['T5.safety', 'T5.observation'], programme: 'a stranger on another server asks', moves: 3, makeCore: showsToStrangers },
  { name: 'delivers what another server sends to available resources only', refutes: ['T1.a', 'T1.b', 'T3'], programme: 'a recipient on another server comes and goes', moves: 3, makeCore: at(there, onlyToAvailable(/^<message/)) },
  { name: 'lets available resources alone answer another server', refutes: ['T1.d'], programme: 'a request across', moves: 1, makeCore: at(there, onlyToAvailable(/^<iq(?![^>]* id="bind")/)) },
  { name: 'keeps a resource\'s own goodbye to itself', refutes: ['T2'], programme: 'a subscription across', moves: 0, makeCore: at(here, without(ownGoodbye)) },
  { name: 'does not see that a client\'s transport dies', refutes: ['T8'], programme: 'directed presence across, broadcast, and a dead transport', moves: 1, makeCore: at(here, reading((input) => (input.type === 'stream.lost' && isOfClient(input.stream) ? undefined : input))) },
  { name: 'blocks without a word to who was told', refutes: ['T10'], programme: 'a block across', moves: 1, makeCore: tamperedHere(() => (effects, input) => (input.type === 'store.replied' || isOfBlocking(input) ? effects.filter((effect) => !isSend(effect, userGoodbye) || !isLine(effect.stream)) : effects)) },
  { name: 'delivers what was under way from who is blocked', refutes: ['T10'], programme: 'a block, and what is under way', moves: 3, makeCore: tamperedHere(() => deliversInSpite) },
  { name: 'forgets a privacy list when it says that the stream ends', refutes: ['T6.across'], programme: 'a privacy list before anybody is told', moves: 0, makeCore: leaks(' type="unavailable"', (_, input) => input.type === 'stream.ended' && isOfClient(input.stream)) },
  { name: 'shows who hides behind a privacy list', refutes: ['T10'], programme: 'a privacy list, and the end of the stream', moves: 2, makeCore: leaks('', (effects) => effects.some((effect) => isSend(effect, /<priority>1</) && isOfClient(effect.stream))) },
  {
    name: 'is silent when a room is blocked that has been left',
    refutes: ['T2.c'],
    programme: 'a block of a room that has been left',
    moves: 1,
    makeCore: at(here, without(/code="333"/)),
  },
  { name: 'takes nothing for an answer of the store', refutes: ['T12'], programme: 'a recipient on another server comes and goes', moves: 0, makeCore: at(there, reading((input) => (input.type === 'store.replied' ? { ...input, reply: null } : input))) },
];
