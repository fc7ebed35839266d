/** Cores that are wrong about what people publish: the real core, with a memory of its own for what was published, and
 *  effects that are tampered with. Not here: other wrong cores (wrong-cores.ts). @module */
import type { Effect } from '../../../src/core/effect.ts';
import type { StreamId } from '../../../src/core/input.ts';
import { attributeOf, available, doubling, dropping, isSend, replacing, rewriting, tampered } from './tamper.ts';
import type { Send } from './tamper.ts';
import type { CoreMaker } from './world.ts';
import type { WrongCore } from './wrong-core.ts';

const notification = /^<message.*<event /;
const isNotice = (effect: Effect): effect is Send => isSend(effect, notification);
const nodeIn = (xml: string): string => `${attributeOf(xml, 'from')} ${/ node="([^"]*)"/.exec(xml)?.[1] ?? ''}`;

/** Whoever has heard of a node once goes on hearing of it. */
const asksOnce: CoreMaker = tampered(() => {
  const hearers = new Map<string, Set<StreamId>>();
  return (effects, _, { addresses }) => {
    const notices = effects.filter(isNotice);
    const more: Effect[] = [];
    for (const notice of notices) {
      const name = nodeIn(notice.xml);
      const known = hearers.getOrInsertComputed(name, () => new Set());
      known.add(notice.stream);
      const isTold = (stream: StreamId): boolean =>
        [...notices, ...more].some(
          (each) => each.type === 'send' && each.stream === stream && nodeIn(each.xml) === name,
        );
      for (const stream of known)
        if (addresses.has(stream) && !isTold(stream) && !notice.xml.includes('<delay '))
          more.push({ ...notice, stream });
    }
    return [...effects, ...more];
  };
});

/** Whoever is there hears what anybody hears. */
const telling: CoreMaker = replacing((effect, _, { addresses }) => {
  if (!isNotice(effect) || effect.xml.includes('<delay ')) return [effect];
  return [...new Set([effect.stream, ...addresses.keys()])].map((stream) => ({ ...effect, stream }));
});

/** Whoever has said what it can do, and with that what it wants to hear of, is told the newest items of all nodes. */
const tellingNewest: CoreMaker = tampered(() => (effects, input, { addresses, newest }) => {
  if (input.type !== 'stream.element') return effects;
  const { stream, element } = input;
  if (element.attrs.type !== 'result' || element.getChild('query') === undefined) return effects;
  const notices = [...newest].map(([name, item]): Effect => {
    const [owner = '', node = ''] = name.split(' ');
    const xml =
      `<message from="${owner}" to="${addresses.get(stream) ?? ''}" type="headline"><event `
      + `xmlns="http://jabber.org/protocol/pubsub#event"><items node="${node}">${item}</items></event></message>`;
    return { type: 'send', stream, xml };
  });
  return [...effects, ...notices];
});

/** Each notice waits until there is another one for the same client. */
const overtaking: CoreMaker = tampered(() => {
  const waiting = new Map<StreamId, Effect>();
  return (effects) =>
    effects.flatMap((effect): readonly Effect[] => {
      if (!isNotice(effect)) return [effect];
      const before = waiting.get(effect.stream);
      if (before === undefined) waiting.set(effect.stream, effect);
      else waiting.delete(effect.stream);
      return before === undefined ? [] : [effect, before];
    });
});

/** Once somebody has blocked anybody, nobody hears of others any more. */
const silencing: CoreMaker = tampered(() => {
  let isSilent = false;
  return (effects, input) => {
    isSilent ||= input.type === 'stream.element' && input.element.getChild('block') !== undefined;
    return effects.filter((effect) => !isSilent || !isNotice(effect));
  };
});

/** What was told to nobody while there was a block is told to nobody afterwards either. */
const forgetful: CoreMaker = tampered(() => {
  let isUnblocking = false;
  return (effects, input) => {
    if (input.type === 'stream.element') isUnblocking = input.element.getChild('unblock') !== undefined;
    return effects.filter((effect) => !isUnblocking || !isNotice(effect));
  };
});

/** Changes the refusal of a node whose owner has published an item. */
const refusing = (rewrite: (xml: string, item: string) => string): CoreMaker =>
  rewriting(/<presence-subscription-required /, (xml, _, { newest }) => {
    const item = [...newest].find(([name]) => name.startsWith(`${attributeOf(xml, 'from')} `))?.[1];
    return item === undefined ? xml : rewrite(xml, item);
  });

/** The right refusal, in other words where there is such a node. */
const openly: CoreMaker = refusing((xml) => xml.replace('presence-subscription-required', 'closed-node'));

/** Who may not read a node reads it. */
const obliging: CoreMaker = refusing((xml, item) => {
  const head = xml.slice(0, xml.indexOf('>') + 1).replace('type="error"', 'type="result"');
  return `${head}<pubsub xmlns="http://jabber.org/protocol/pubsub"><items>${item}</items></pubsub></iq>`;
});

/** Presence has the picture in it, whoever may hear it. */
const showing: CoreMaker = rewriting(available, (xml, _, { newest }) => {
  const item = newest.get(`${attributeOf(xml, 'from').replace(/\/.*/s, '')} urn:xmpp:avatar:metadata`);
  if (item === undefined || xml.includes('vcard-temp:x:update')) return xml;
  return xml.replace(
    /^(<presence[^>]*?)(?:\/>|>(.*)<\/presence>)$/,
    `$1><x xmlns="vcard-temp:x:update"><photo>${attributeOf(item, 'id')}</photo></x>$2</presence>`,
  );
});

const hidden = 'nobody learns of an item who may not read it';
const strangers = "a stranger can't tell a closed node from none, nor an account from none";
const heard = 'whoever wants to hear of a node hears each item once';
const blocked = 'a block is a filter between two users, also on what they publish';

/** All of them. The first acts of their dialogues make two users see each other. */
export const wrongPublishers: readonly WrongCore[] = [
  {
    name: 'access-asked-once',
    about: 'asks who may read a node only when he hears of it first',
    make: asksOnce,
    refutes: [hidden, heard],
    longest: 12,
  },
  {
    name: 'last-items-for-all',
    about: 'sends the newest items to whoever comes, also to who is blocked',
    refutes: [hidden, strangers, heard, blocked],
    longest: 10,
    make: tellingNewest,
  },
  {
    name: 'told-to-all',
    about: 'tells everybody who is there of each item',
    make: telling,
    refutes: [hidden, strangers, heard, blocked],
    longest: 10,
  },
  {
    name: 'deaf-publisher',
    about: 'tells the clients of a user nothing of what he publishes',
    refutes: [heard],
    make: dropping(
      (effect) => isNotice(effect) && attributeOf(effect.xml, 'to').startsWith(`${attributeOf(effect.xml, 'from')}/`),
    ),
  },
  { name: 'overtaking', about: 'lets one item overtake another', make: overtaking, refutes: [heard] },
  {
    name: 'told-twice',
    about: 'tells of each item twice',
    make: doubling(notification),
    refutes: [heard],
  },
  {
    name: 'block-silences-all',
    about: 'tells nobody of items any more once somebody is blocked',
    make: silencing,
    refutes: [heard, blocked],
    longest: 10,
  },
  {
    name: 'forgotten-by-block',
    about: "doesn't make up for what was published during a block",
    make: forgetful,
    refutes: [heard, blocked],
    longest: 12,
  },
  {
    name: 'closed-node-named',
    about: 'says of a node that it is closed to who may not know that there is one',
    make: openly,
    refutes: [strangers],
  },
  { name: 'read-by-all', about: 'lets everybody read what he asks for', make: obliging, refutes: [hidden, strangers] },
  {
    name: 'picture-for-all',
    about: 'shows the picture of a user to all who hear his presence',
    make: showing,
    refutes: [hidden],
    longest: 10,
  },
];
