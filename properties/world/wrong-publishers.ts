/** Cores that are wrong about what people publish: the real core, with a memory of its own for what was published, and
 *  effects that are tampered with. Not here: other wrong cores (wrong-cores.ts). @module */
import type { Effect } from '../../src/core/effect.ts';
import type { Input, StreamId } from '../../src/core/input.ts';
import { tampered } from './tamper.ts';
import type { Send } from './tamper.ts';
import type { CoreMaker } from './world.ts';
import type { WrongCore } from './wrong-core.ts';

const attributeOf = (xml: string, name: string): string => new RegExp(`^<[^>]* ${name}="([^"]*)"`).exec(xml)?.[1] ?? '';
const isNotice = (effect: Effect): effect is Send =>
  effect.type === 'send' && effect.xml.startsWith('<message') && effect.xml.includes('<event ');
const nodeIn = (xml: string): string => `${attributeOf(xml, 'from')} ${/ node="([^"]*)"/.exec(xml)?.[1] ?? ''}`;

/** What a wrong core knows beside the right one. */
class Memory {
  readonly #accounts = new Map<StreamId, string>();
  /** Full JIDs by their streams, while these are open. */
  readonly addresses = new Map<StreamId, string>();
  /** What was published last, by owner and node. */
  readonly newest = new Map<string, string>();
  /** What is being done. */
  input: Input | undefined;

  take(input: Input): void {
    this.input = input;
    if (input.type === 'sasl.succeeded') this.#accounts.set(input.stream, input.account);
    if (input.type === 'stream.ended' || input.type === 'stream.lost') this.addresses.delete(input.stream);
    if (input.type !== 'stream.element') return;
    const publish = input.element.getChild('pubsub')?.getChild('publish');
    const item = publish?.getChild('item');
    if (publish !== undefined && item !== undefined)
      this.newest.set(`${this.#accounts.get(input.stream) ?? ''} ${publish.attrs.node}`, String(item));
  }

  hear(effects: readonly Effect[]): void {
    for (const effect of effects) {
      const bound = effect.type === 'send' ? /<jid>([^<]*)<\/jid>/.exec(effect.xml)?.[1] : undefined;
      if (bound !== undefined && effect.type === 'send') this.addresses.set(effect.stream, bound);
    }
  }

  /** The newest items of all nodes, as a client is told of them. */
  noticesFor(stream: StreamId): readonly Effect[] {
    return [...this.newest].map(([name, item]) => {
      const [owner = '', node = ''] = name.split(' ');
      return {
        type: 'send',
        stream,
        xml:
          `<message from="${owner}" to="${this.addresses.get(stream) ?? ''}" type="headline"><event `
          + `xmlns="http://jabber.org/protocol/pubsub#event"><items node="${node}">${item}</items></event></message>`,
      };
    });
  }
}

/** The real core with its effects changed by what it remembers; each core has a memory of its own. */
const remembering = (make: () => (effects: readonly Effect[], memory: Memory) => readonly Effect[]): CoreMaker =>
  tampered(() => {
    const memory = new Memory();
    const tamper = make();
    return (effects, input) => {
      memory.take(input);
      memory.hear(effects);
      return tamper(effects, memory);
    };
  });

const replacing = (replace: (effect: Effect, memory: Memory) => readonly Effect[]): CoreMaker =>
  remembering(() => (effects, memory) => effects.flatMap((effect) => replace(effect, memory)));

/** Whoever has heard of a node once goes on hearing of it. */
const asksOnce: CoreMaker = remembering(() => {
  const hearers = new Map<string, Set<StreamId>>();
  return (effects, { addresses }) => {
    const notices = effects.filter(isNotice);
    const more: Effect[] = [];
    for (const notice of notices) {
      const name = nodeIn(notice.xml);
      const known = hearers.get(name) ?? new Set();
      hearers.set(name, known.add(notice.stream));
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
const telling: CoreMaker = remembering(
  () =>
    (effects, { addresses }) =>
      effects.flatMap((effect): readonly Effect[] => {
        if (!isNotice(effect) || effect.xml.includes('<delay ')) return [effect];
        return [
          effect,
          ...[...addresses.keys()]
            .filter((stream) => stream !== effect.stream)
            .map((stream) => ({ ...effect, stream })),
        ];
      }),
);

/** Has said what it can do, and with that what it wants to hear of. */
const isAnnouncing = ({ input }: Memory): boolean =>
  input?.type === 'stream.element'
  && input.element.attrs.type === 'result'
  && input.element.getChild('query') !== undefined;

/** Each notice waits until there is another one for the same client. */
const overtaking: CoreMaker = remembering(() => {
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
const silencing: CoreMaker = remembering(() => {
  let isSilent = false;
  return (effects, { input }) => {
    isSilent ||= input?.type === 'stream.element' && input.element.getChild('block') !== undefined;
    return effects.filter((effect) => !isSilent || !isNotice(effect));
  };
});

/** What was told to nobody while there was a block is told to nobody afterwards either. */
const forgetful: CoreMaker = remembering(() => {
  let isUnblocking = false;
  return (effects, { input }) => {
    if (input?.type === 'stream.element') isUnblocking = input.element.getChild('unblock') !== undefined;
    return effects.filter((effect) => !isUnblocking || !isNotice(effect));
  };
});

const isRefusal = (effect: Effect): effect is Send =>
  effect.type === 'send' && effect.xml.includes('<presence-subscription-required ');

/** The right refusal, in other words where there is such a node. */
const openly: CoreMaker = replacing((effect, { newest }) => {
  const isThere =
    isRefusal(effect) && [...newest.keys()].some((name) => name.startsWith(`${attributeOf(effect.xml, 'from')} `));
  return [isThere ? { ...effect, xml: effect.xml.replace('presence-subscription-required', 'closed-node') } : effect];
});

/** Who may not read a node reads it. */
const obliging: CoreMaker = replacing((effect, { newest }) => {
  const item = isRefusal(effect)
    ? [...newest].find(([name]) => name.startsWith(`${attributeOf(effect.xml, 'from')} `))?.[1]
    : undefined;
  if (item === undefined || !isRefusal(effect)) return [effect];
  const head = effect.xml.slice(0, effect.xml.indexOf('>') + 1).replace('type="error"', 'type="result"');
  return [
    { ...effect, xml: `${head}<pubsub xmlns="http://jabber.org/protocol/pubsub"><items>${item}</items></pubsub></iq>` },
  ];
});

/** Presence has the picture in it, whoever may hear it. */
const showing: CoreMaker = replacing((effect, { newest }) => {
  if (effect.type !== 'send' || !effect.xml.startsWith('<presence') || attributeOf(effect.xml, 'type') !== '')
    return [effect];
  const item = newest.get(`${attributeOf(effect.xml, 'from').replace(/\/.*/s, '')} urn:xmpp:avatar:metadata`);
  if (item === undefined || effect.xml.includes('vcard-temp:x:update')) return [effect];
  return [
    {
      ...effect,
      xml: effect.xml.replace(
        /^(<presence[^>]*?)(?:\/>|>(.*)<\/presence>)$/,
        `$1><x xmlns="vcard-temp:x:update"><photo>${attributeOf(item, 'id')}</photo></x>$2</presence>`,
      ),
    },
  ];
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
    make: remembering(
      () => (effects, memory) =>
        isAnnouncing(memory) && memory.input?.type === 'stream.element'
          ? [...effects, ...memory.noticesFor(memory.input.stream)]
          : effects,
    ),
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
    make: replacing((effect) =>
      isNotice(effect) && attributeOf(effect.xml, 'to').startsWith(`${attributeOf(effect.xml, 'from')}/`)
        ? []
        : [effect],
    ),
  },
  { name: 'overtaking', about: 'lets one item overtake another', make: overtaking, refutes: [heard] },
  {
    name: 'told-twice',
    about: 'tells of each item twice',
    make: replacing((effect) => (isNotice(effect) ? [effect, effect] : [effect])),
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
