/** A user tries each way to have a room, a node or the server carry her words to somebody, while a filter, a block, the
 *  limit on strangers or her anonymity stands in the way. Spec: XEP-0175 §3, XEP-0191 §3.3, docs/reference/access.md.
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Feature } from '../../../src/core/kernel/feature.ts';
import { StanzaError } from '../../../src/core/stanzas/error.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import { roomForm } from '../../simulator/client/stanzas.ts';
import { SharedProcess } from '../../simulator/siblings.ts';
import { DOMAINS } from '../../simulator/world.ts';
import { DOMAIN, JULIET, NURSE } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { formXml, joinXml } from '../stanzas.ts';
import { logInAnonymously } from '../stored/guests.ts';
import { query, TYBALT } from './requests.ts';

const SERVICE = `pubsub.${DOMAIN}`;
const FAR = `paris@${DOMAINS[1]}` as BareJid;

/** One attempt, with a room and a node of its own. The nurse owns what neither of the two may. */
interface Attempt {
  readonly author: Session;
  readonly reader: Session;
  readonly nurse: Session;
  readonly words: string;
  readonly room: string;
  readonly node: string;
}

type Step = readonly [sender: Session, xml: string];

interface Way {
  /** An `invitation` and a `notice` reach somebody unasked. An `audience` has entered the room, has subscribed to the
   *  node, or administers the server. */
  readonly kind: 'invitation' | 'notice' | 'audience';
  readonly steps: (attempt: Attempt) => readonly Step[];
  /** What the reader is told with or without the words. */
  readonly always?: string;
}

const set = (to: string, payload: string): string => `<iq type="set" id="q" to="${to}">${payload}</iq>`;
const pubsub = (children: string, xmlns: string = NS.pubsub): string =>
  set(SERVICE, `<pubsub xmlns="${xmlns}">${children}</pubsub>`);
const viaRoom = (room: string, child: string): string =>
  `<message to="${room}"><x xmlns="${NS.mucUser}">${child}</x></message>`;
const found = (owner: Session, room: string, fields: Record<string, string> = {}): readonly Step[] => [
  [owner, joinXml(`${room}/owner`)],
  [owner, set(room, roomForm(fields))],
];
const locked = (password: string) => ({ membersonly: '1', passwordprotectedroom: '1', roomsecret: password });

/** The author does something to a room that the reader is in. */
const inRoom =
  (payload: (words: string) => string): Way['steps'] =>
  ({ author, reader, room, words }) => [
    ...found(author, room),
    [reader, joinXml(`${room}/reader`)],
    [author, set(room, payload(words))],
  ];

/** The author subscribes to a node whose name has the words, and that the reader owns. */
const atNode =
  (options: Record<string, string>): Way['steps'] =>
  ({ author, reader, nurse, words }) => {
    const form = formXml(`${NS.pubsub}#node_config`, options);
    const owner = `<affiliation jid="${reader.account}" affiliation="owner"/>`;
    return [
      [nurse, pubsub(`<create node="${words}"/><configure>${form}</configure>`)],
      [nurse, pubsub(`<affiliations node="${words}">${owner}</affiliations>`, NS.pubsubOwner)],
      [author, pubsub(`<subscribe node="${words}" jid="${author.jid}"/>`)],
    ];
  };

const ways: Readonly<Record<string, Way>> = {
  'an invitation': {
    kind: 'invitation',
    steps: ({ author, reader, room, words }) => [
      ...found(author, room),
      [author, viaRoom(room, `<invite to="${reader.account}"><reason>${words}</reason></invite>`)],
    ],
  },
  'a membership': {
    kind: 'invitation',
    steps: ({ author, reader, room, words }) => [
      ...found(author, room, locked(words)),
      [author, set(room, query(NS.mucAdmin, `<item jid="${reader.account}" affiliation="member"/>`))],
    ],
  },
  'the list of admins': {
    kind: 'invitation',
    steps: ({ author, reader, room, words }) => found(author, room, { ...locked(words), roomadmins: reader.account }),
  },
  'a declined invitation': {
    kind: 'notice',
    steps: ({ author, reader, room, words }) => [
      // Or the reader would be a stranger to her.
      [author, `<message type="chat" to="${reader.account}"><body>Invite me</body></message>`],
      ...found(reader, room),
      [reader, viaRoom(room, `<invite to="${author.jid}"/>`)],
      [author, viaRoom(room, `<decline to="${reader.account}"><reason>${words}</reason></decline>`)],
    ],
  },
  'a request for a subscription': { kind: 'notice', steps: atNode({ 'pubsub#access_model': 'authorize' }) },
  'a subscription': { kind: 'notice', steps: atNode({ 'pubsub#notify_sub': '1' }) },
  'a kick': {
    kind: 'audience',
    always: 'code="307"',
    steps: inRoom((words) => query(NS.mucAdmin, `<item nick="reader" role="none"><reason>${words}</reason></item>`)),
  },
  'the end of a room': {
    kind: 'audience',
    always: '<destroy',
    steps: inRoom((words) =>
      query(NS.mucOwner, `<destroy><reason>${words}</reason><password>${words}!</password></destroy>`),
    ),
  },
  'a post': {
    kind: 'audience',
    steps({ author, reader, node, words }) {
      const entry = `<entry xmlns="http://www.w3.org/2005/Atom"><title>${words}</title></entry>`;
      return [
        [author, pubsub(`<create node="${node}"/>`)],
        [reader, pubsub(`<subscribe node="${node}" jid="${reader.jid}"/>`)],
        [author, pubsub(`<publish node="${node}"><item>${entry}</item></publish>`)],
      ];
    },
  },
};

export const wordsPassTheGate: Model = {
  number: 'T18',
  name: 'what is sent in a user’s name gets no further than her own message',
  statement:
    'The words that a user has a room or a node send reach their reader exactly if no filter stops them. Unless the '
    + 'reader has entered the room or subscribed to the node, they also don’t pass her block, or leave the server for '
    + 'an anonymous user. An invitation also meets the limit on strangers. Who is kicked is told so in any case.',
  spec: ['XEP-0045 §7.8.2', 'XEP-0175 §3', 'XEP-0191 §3.3'],
  histories: 8,
  async play(run) {
    let filtered: { readonly attempt: Attempt; readonly verdict: StanzaError | null } | undefined;
    const filter: Feature = {
      name: 'filter',
      stanza({ config }, { stanza, from, to }) {
        // Each domain has filters of its own.
        if (filtered === undefined || config.domain !== DOMAIN || stanza.name !== 'message') return undefined;
        const { author, reader, words } = filtered.attempt;
        const isMeant = to?.bare === reader.account || stanza.getChildText('body')?.includes(words) === true;
        return from.bare === author.account && isMeant ? filtered.verdict : undefined;
      },
    };
    const shape = run.random.pick(['homes', 'two servers', 'siblings'] as const);
    const [hasHomes, refusesStrangers] = [shape === 'homes', run.random.chance(0.3)];
    const config = { 'auth.anonymous': true, ...(refusesStrangers && { 'accounts.strangerMessagesPerHour': 0 }) };
    const stage: Stage = new Stage(run);
    await stage.start(
      { servers: hasHomes ? 1 : 2, config },
      {
        extensions: [filter],
        ...(hasHomes && { node: someHomes(run, [filter]) }),
        ...(shape === 'siblings' && { siblings: new SharedProcess(() => run.world) }),
      },
    );
    stage.world.hasDefaultRooms = true;
    for (const account of [NURSE, TYBALT, FAR]) await stage.world.siteOf(account)?.addAccount(account);
    const [juliet, tybalt, nurse] = await stage.logInAll([`${JULIET}/desk`], [`${TYBALT}/desk`], [`${NURSE}/desk`]);
    const readers = hasHomes ? [juliet] : [juliet, await stage.logIn(`${FAR}/desk`)];
    const guest = await logInAnonymously(stage);
    const drawn = run.random.shuffle(Object.entries(ways));
    for (const random of run.steps(drawn.length)) {
      const [name, { kind, steps, always }] = drawn[run.stepCount - 1] as [string, Way];
      const [author, reader, id] = [random.pick([tybalt, guest]), random.pick(readers), `n${run.stepCount}`];
      const room = `${id}@rooms.${shape === 'siblings' ? random.pick(DOMAINS) : DOMAIN}`;
      const attempt = { author, reader, nurse, words: `villain-${id}`, room, node: id };
      const obstacle = random.pick(['nothing', 'nothing', 'a refusal', 'a drop', 'a block'] as const);
      const isFiltered = obstacle === 'a refusal' || obstacle === 'a drop';
      const all = steps(attempt);
      for (const [sender, xml] of all.slice(0, -1)) await stage.send(sender, xml);
      run.say(`${obstacle} stands in the way of ${name}`);
      if (isFiltered) filtered = { attempt, verdict: obstacle === 'a drop' ? null : new StanzaError('forbidden') };
      if (obstacle === 'a block') await stage.block(reader, author.account, true);
      await stage.send(...(all.at(-1) as Step));
      const read = stage.stanzas(reader, 'message', 'presence').join('');
      const isKeptOut = obstacle === 'a block' || (author === guest && reader !== juliet && shape !== 'siblings');
      const isStopped = isFiltered || (kind !== 'audience' && isKeptOut) || (kind === 'invitation' && refusesStrangers);
      run.expect(`the words of ${name} arrive`, read.includes(attempt.words), !isStopped);
      if (always !== undefined) run.expect(`the reader is told of ${name}`, read.includes(always), true);
      filtered = undefined;
      if (obstacle === 'a block') await stage.block(reader, author.account, false);
    }
  },
};
