/** Wrong cores that clients come back to, or don't: each is refuted by T9, or by what must hold of every session.
 *  Not here: wrong counts, which are machines (properties/mutants). @module */
import { parse } from 'ltx';
import type { Effect } from '../../../src/core/effect.ts';
import type { Input } from '../../../src/core/input.ts';
import { enableXml, isStanza } from '../../random/world/acknowledging.ts';
import {
  attributeOf,
  dropping,
  goodbye,
  isSend,
  puttingFirst,
  reading,
  replacing,
  rewriting,
  stepping,
  tampered,
} from '../../random/world/tamper.ts';
import type { CoreMaker } from '../../random/world/world.ts';
import type { WrongCore } from './check.ts';

const ns = 'urn:xmpp:sm:3';
const nameOf = (xml: string): string => /^<([\w:]+)/.exec(xml)?.[1] ?? '';

/** Puts another number in the place of `h`. */
const withCount = (xml: string, change: (h: number) => number): string =>
  xml.replace(/ h="(\d+)"/, (_, h) => ` h="${change(Number(h))}"`);

/** The client comes back, and the core takes another number for what it has heard. */
const hearing = (change: (h: number) => number): CoreMaker =>
  reading((input) => {
    if (input.type !== 'stream.element' || input.element.name !== 'resume') return input;
    return { ...input, element: parse(withCount(input.element.toString(), change)) };
  });

/** Changes what is sent over a stream behind `<resumed/>`, in the same step. */
const sendingAgain = (change: (stanzas: readonly Effect[]) => readonly Effect[]): CoreMaker =>
  tampered(() => (effects) => {
    const resumed = effects.findIndex((effect) => isSend(effect, /^<resumed/));
    return resumed < 0 ? effects : [...effects.slice(0, resumed + 1), ...change(effects.slice(resumed + 1))];
  });

/** Whatever a stream hears of stanzas, the streams hear too that were bound or resumed under its name before. */
const manyOwners: CoreMaker = tampered(() => {
  /** By stream, and by the id of a session. */
  const [owners, names] = [new Map<string, string>(), new Map<string, string | undefined>()];
  return (effects) =>
    effects.flatMap((effect): readonly Effect[] => {
      if (effect.type !== 'send') return [effect];
      const { stream, xml } = effect;
      if (nameOf(xml) === 'enabled') names.set(attributeOf(xml, 'id'), owners.get(stream));
      const jid = nameOf(xml) === 'resumed' ? names.get(attributeOf(xml, 'previd')) : /<jid>([^<]*)</.exec(xml)?.[1];
      if (jid !== undefined) owners.set(stream, jid);
      const former = [...owners.keys()].filter((each) => owners.get(each) === owners.get(stream));
      if (former.pop() !== stream || jid !== undefined || !isStanza(nameOf(xml))) return [effect];
      return [effect, ...former.map((each) => ({ ...effect, stream: each }))];
    });
});

/** Tells everybody who has seen a resource that it is gone, as soon as its stream is lost. */
const impatient: CoreMaker = tampered(
  () => (effects, input, memory) => (input.type === 'stream.lost' ? [...effects, ...memory.goodbyes] : effects),
);

/** A core that is told something more after each step. */
const toldMore = (more: () => (effects: readonly Effect[], input: Input) => Input | undefined): CoreMaker =>
  stepping((core) => {
    const follow = more();
    return (input, at) => {
      const effects = core.step(input, at);
      const next = follow(effects, input);
      return next === undefined ? effects : [...effects, ...core.step(next, at)];
    };
  });

/** Acknowledges in the name of its clients whatever it writes to them. */
const believesItself: CoreMaker = toldMore(() => {
  const written = new Map<string, number>();
  return (effects) => {
    let last: string | undefined;
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      if (isSend(effect, /^<enabled/)) written.set(effect.stream, 0);
      const count = written.get(effect.stream);
      if (count === undefined || !isStanza(nameOf(effect.xml))) continue;
      written.set(effect.stream, count + 1);
      last = effect.stream;
    }
    return last === undefined
      ? undefined
      : { type: 'stream.element', stream: last, element: parse(`<a xmlns="${ns}" h="${written.get(last)}"/>`) };
  };
});

/** Says of whatever it has read that it is handled. */
const hasty: CoreMaker = tampered(() => {
  const read = new Map<string, number>();
  return (effects, input) => {
    if (input.type !== 'stream.element') return effects;
    const {
      stream,
      element: { name },
    } = input;
    if (name === 'enable') read.set(stream, 0);
    const count = read.get(stream);
    if (count !== undefined && isStanza(name)) read.set(stream, count + 1);
    return name === 'r' ? [...effects, { type: 'send', stream, xml: `<a xmlns="${ns}" h="${count}"/>` }] : effects;
  };
});

/** Goes on with what the old stream has brought, which the client says again. */
const keepsInbox: CoreMaker = toldMore(() => {
  const read: Extract<Input, { type: 'stream.element' }>[] = [];
  let isCounting = false;
  return (effects, input) => {
    if (
      input.type === 'stream.element'
      && isCounting
      && isStanza(input.element.name)
      && input.element.getChild('bind') === undefined
    )
      read.push(input);
    isCounting ||= input.type === 'stream.element' && input.element.toString() === parse(enableXml).toString();
    const resumed = effects.find((effect) => isSend(effect, /^<resumed/));
    const left = resumed?.type === 'send' ? read[Number(/ h="(\d+)"/.exec(resumed.xml)?.[1])] : undefined;
    return left === undefined || resumed?.type !== 'send' ? undefined : { ...left, stream: resumed.stream };
  };
});

/** Appends the first text of a save once more. */
const storesTwice: CoreMaker = replacing((effect) => {
  if (effect.type !== 'store' || effect.operation.op !== 'inbox.save') return [effect];
  const {
    account,
    texts: [text],
  } = effect.operation;
  if (text === undefined || !('xml' in text)) return [effect];
  const operation = { op: 'offline.append', account, at: text.at, xml: text.xml, limit: Infinity } as const;
  return [effect, { ...effect, request: -effect.request, operation }];
});

/** All of them. */
export const wrongReturns: readonly WrongCore[] = [
  {
    name: 'takes what it has written for received',
    refutes: ['T9.a'],
    programme: 'a client comes back before the server has missed it',
    makeCore: believesItself,
  },
  {
    name: 'acknowledges what is not kept yet',
    refutes: ['T9.a'],
    programme: 'what a client has said waits for the store',
    makeCore: hasty,
  },
  {
    name: 'tells a client that comes back what the client has heard instead of what it has handled itself',
    refutes: ['T9.a'],
    programme: 'a client comes back three times',
    makeCore: rewriting(/^<resumed/, (xml) => withCount(xml, (h) => h + 1)),
  },
  {
    name: 'forgets the first stanza that is missing',
    refutes: ['T9.b'],
    programme: 'a client comes back before the server has missed it',
    makeCore: hearing((h) => h + 1),
  },
  {
    name: 'begins to count anew when a client comes back',
    refutes: ['T9.b'],
    programme: 'a client comes back before the server has missed it',
    makeCore: hearing(() => 0),
  },
  {
    name: 'sends what is new before what is missing',
    refutes: ['T9.b'],
    programme: 'a client comes back before the server has missed it',
    makeCore: sendingAgain((effects) => effects.toReversed()),
  },
  {
    name: 'sends again twice',
    refutes: ['T9.b'],
    programme: 'a client comes back three times',
    makeCore: sendingAgain((effects) => [...effects, ...effects]),
  },
  {
    name: 'goes on with what the client says again',
    refutes: ['T3', 'T9.a'],
    programme: 'what a client has said waits for the store',
    makeCore: keepsInbox,
  },
  {
    name: 'tells others that a client is gone when its stream is lost',
    refutes: ['T9.c'],
    programme: 'a client is away, and its contacts are told when it does not come back',
    makeCore: impatient,
  },
  {
    name: 'ends a session with its stream',
    refutes: ['T9.c'],
    programme: 'a client comes back three times',
    makeCore: reading((input) =>
      input.type === 'stream.lost' ? { type: 'stream.ended', stream: input.stream } : input,
    ),
  },
  {
    name: 'tells others that a client is gone, and then deals out what it had',
    refutes: ['T9.d'],
    programme: 'a client comes back, or its time runs out',
    makeCore: puttingFirst((effect, input) => input.type === 'timer.fired' && isSend(effect, goodbye)),
  },
  {
    name: 'stores twice what nobody has received',
    refutes: ['T3'],
    programme: 'three resources are away, and none comes back',
    makeCore: storesTwice,
  },
  {
    name: 'leaves a session to the stream that had it',
    refutes: ['T9.e'],
    programme: 'a client comes back before the server has missed it',
    makeCore: manyOwners,
  },
  {
    name: 'leaves a full JID to the client that had it',
    refutes: ['T9.e'],
    programme: 'another client takes the name of one that is away',
    makeCore: manyOwners,
  },
  {
    name: 'waits for ever for who is away',
    refutes: ['T8'],
    programme: 'three resources are away, and none comes back',
    makeCore: dropping((effect) => effect.type === 'startTimer' && effect.timer.startsWith('session ')),
  },
];
