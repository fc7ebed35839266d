/** Who may do what: one table of requests and the holders of their rights, which everybody tries. Spec: XEP-0045 §5,
 *  XEP-0060 §4.1, XEP-0133 §5, XEP-0313 §6.1, docs/reference/access.md. Not here: when a right ends (removal.ts,
 *  logins.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { createCore } from '../../../src/core/server.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { featuresOf } from '../../../src/server/engine/start-core.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import { COMPONENT_SECRET, shakeHands } from '../../simulator/client/scripted-peers.ts';
import type { Session } from '../../simulator/client/session.ts';
import { roomForm } from '../../simulator/client/stanzas.ts';
import type { ClientStream } from '../../simulator/client/stream.ts';
import type { CoreWrapper } from '../../simulator/environment/server.ts';
import { DOMAINS } from '../../simulator/world.ts';
import { DOMAIN, GATEWAY, JULIET, ROMEO, ROOM } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { Stage } from '../stage.ts';
import { formXml } from '../stanzas.ts';

const [PRINCE, FRIAR, TYBALT] = ['prince', 'friar', 'tybalt'].map((name) => `${name}@${DOMAIN}`) as [
  BareJid,
  BareJid,
  BareJid,
];
/** Open, but moderated and with a password. Tybalt is banned from it. */
const CRYPT = `crypt@rooms.${DOMAIN}`;

/** Juliet owns the hall, which is members-only, and the crypt. The friar is an admin of the hall and Romeo a member,
 *  and all three are in it. The prince administers the server. The nurse lives at another one. */
const users = ['juliet', 'friar', 'romeo', 'prince', 'tybalt'] as const;
type Who = (typeof users)[number] | 'nurse' | 'component';

const moderators = ['juliet', 'friar'] as const;
const members = [...moderators, 'romeo'] as const;

interface Context {
  readonly id: string;
  /** The attributes `id` and `from`. */
  readonly head: string;
  /** A nick of the requester's own, and the stanza id of what Juliet has said in the hall. */
  readonly nick: string;
  readonly said: string;
}

interface Right {
  readonly holders: readonly Who[];
  readonly xml: (context: Context) => string;
  /** Whether it was granted, by what the requester has read. By default, if its answer is no error. */
  readonly isGranted?: (read: string) => boolean;
  /** Only these try it. */
  readonly only?: readonly Who[];
  /** The name under which a stream has it that is neither a session nor the program: none does. */
  readonly name?: 'the administrator' | 'the domain';
}

const iq = (type: string, to: string, payload: string) => (context: Context) =>
  `<iq type="${type}" ${context.head} to="${to}">${payload}</iq>`;
const query = (xmlns: string, children = ''): string => `<query xmlns="${xmlns}">${children}</query>`;
const item = (type: string, attributes: string) => iq(type, ROOM, query(NS.mucAdmin, `<item ${attributes}/>`));
const command = (node: string) => iq('set', DOMAIN, `<command xmlns="${NS.commands}" node="${node}"/>`);
const diary = (type: string, xmlns: string, child: string) =>
  iq(type, JULIET, `<pubsub xmlns="${xmlns}">${child}</pubsub>`);
const join =
  (room: string, password = '') =>
  (context: Context) =>
    `<presence ${context.head} to="${room}/${context.nick}"><x xmlns="${NS.muc}">${password}</x></presence>`;
/** Leaves again, since whoever is inside needs no password. */
const visit = (password: string, words?: string) => (context: Context) =>
  join(CRYPT, `<password>${password}</password>`)(context)
  + (words === undefined
    ? ''
    : `<message type="groupchat" ${context.head} to="${CRYPT}"><body>${words}</body></message>`)
  + `<presence type="unavailable" ${context.head} to="${CRYPT}/${context.nick}"/>`;
const message = (type: string, children: string) => (context: Context) =>
  `<message type="${type}" ${context.head} to="${ROOM}">${children}</message>`;
const archive = iq('set', ROOM, query(NS.archive));
const entry = '<publish node="diary"><item id="1"><entry xmlns="urn:example"/></item></publish>';

const administrator = { holders: ['prince'], name: 'the administrator' } as const;
const owners = { holders: ['juliet', 'prince'], name: 'the administrator' } as const;

const rights: Readonly<Record<string, Right>> = {
  'count the users': { ...administrator, xml: command(`${NS.admin}#get-online-users-num`) },
  'add an account': { ...administrator, xml: command(`${NS.admin}#add-user`) },
  'invite a new user': { ...administrator, xml: command(`${NS.invite}#create-account`) },
  'invite a contact': { holders: users, xml: command(`${NS.invite}#invite`) },
  'create a room': { ...administrator, xml: (context) => join(`${context.id}@rooms.${DOMAIN}`)(context) },
  'upload a file': {
    holders: [...users, 'component'],
    xml: iq('get', `upload.${DOMAIN}`, `<request xmlns="${NS.upload}" filename="a" size="1"/>`),
  },
  'speak as the server': {
    holders: [],
    name: 'the domain',
    xml: iq('set', ROOM, `<post xmlns="${NS.roomsBackend}"><message><body>Hear ye</body></message></post>`),
  },
  'configure the hall': { ...owners, xml: iq('get', ROOM, query(NS.mucOwner)) },
  'make an admin': { ...owners, xml: item('set', `jid="paris@${DOMAIN}" affiliation="admin"`) },
  'make a member': {
    holders: [...moderators, 'prince'],
    xml: item('set', `jid="page@${DOMAIN}" affiliation="member"`),
  },
  'read the ban list': { holders: moderators, xml: item('get', 'affiliation="outcast"') },
  'grant voice': { holders: moderators, xml: item('set', 'nick="romeo" role="participant"') },
  'set the picture': { holders: ['juliet'], xml: iq('set', ROOM, `<vCard xmlns="${NS.vcardTemp}"/>`) },
  'remove a message': {
    holders: moderators,
    xml: iq('set', ROOM, `<moderate xmlns="${NS.moderation}" id="none"><retract xmlns="${NS.retraction}"/></moderate>`),
    isGranted: (read) => read.includes('item-not-found'),
  },
  'retract what Juliet has said': {
    holders: [],
    only: ['friar', 'romeo'],
    xml: (context) =>
      message('groupchat', `<retract xmlns="${NS.retraction}" id="${context.said}"/>`)(context) + archive(context),
    isGranted: (read) => !read.includes('Wherefore'),
  },
  'change the subject': { holders: moderators, xml: message('groupchat', '<subject>Love</subject>') },
  'speak in the hall': { holders: members, xml: message('groupchat', '<body>Hush</body>') },
  'invite to the hall': {
    holders: moderators,
    xml: message('normal', `<x xmlns="${NS.mucUser}"><invite to="${ROMEO}"/></x>`),
    isGranted: (read) => !read.includes('<error'),
  },
  'enter the hall': { holders: members, xml: join(ROOM) },
  'register a nick': { holders: members, xml: iq('get', ROOM, query(NS.register)) },
  'read the archive of the hall': { holders: members, xml: archive, isGranted: (read) => read.includes('Wherefore') },
  'learn who has written': { holders: moderators, xml: archive, isGranted: (read) => read.includes(`jid="${JULIET}`) },
  'enter the crypt': {
    holders: ['juliet', 'friar', 'romeo', 'prince', 'nurse', 'component'],
    xml: visit('poison'),
  },
  'enter the crypt with a wrong password': { holders: [], xml: visit('dagger') },
  'speak in the crypt': { holders: ['juliet'], xml: visit('poison', 'Hush') },
  'read Juliet’s roster': { holders: ['juliet'], xml: iq('get', JULIET, query(NS.roster)) },
  'push a roster to Juliet': {
    holders: ['juliet'],
    xml: iq('set', `${JULIET}/desk`, query(NS.roster, `<item jid="${ROMEO}"/>`)),
  },
  'read Juliet’s archive': { holders: ['juliet'], xml: iq('set', JULIET, query(NS.archive)) },
  'write Juliet’s vCard': { holders: ['juliet'], xml: iq('set', JULIET, `<vCard xmlns="${NS.vcardTemp}"/>`) },
  'change Juliet’s password': {
    holders: ['juliet'],
    xml: iq('set', DOMAIN, query(NS.register, `<username>juliet</username><password>${PASSWORD}</password>`)),
  },
  'read Juliet’s diary': { holders: ['juliet'], xml: diary('get', NS.pubsub, '<items node="diary"/>') },
  'write Juliet’s diary': { holders: ['juliet'], xml: diary('set', NS.pubsub, entry) },
  'configure Juliet’s diary': { holders: ['juliet'], xml: diary('get', NS.pubsubOwner, '<configure node="diary"/>') },
};

/** A program can give a component the domain of the accounts, which the configuration file refuses. It is the only
 *  stream beside her own that may use an administrator's address. */
const withBridge: CoreWrapper = (_core, config, settings) => {
  const components = [...(config.components ?? []), { domain: config.domain, secret: COMPONENT_SECRET }];
  return createCore({ ...config, components }, featuresOf(settings));
};

interface Requester {
  readonly from: string;
  send(xml: string): void;
  take(): readonly Element[];
}

class Scene extends Stage {
  readonly requesters = new Map<Who, Requester>();
  said = '';

  async prepare(): Promise<void> {
    const { world } = this;
    for (const account of [PRINCE, FRIAR, TYBALT]) await this.site.addAccount(account);
    for (const room of [ROOM, CRYPT]) await this.addRoom(room);
    const remote = world.sites.length > 1 ? [`nurse@${DOMAINS[1]}`] : [];
    const accounts = [...users.map((name) => `${name}@${DOMAIN}`), ...remote];
    const sessions = await this.logInAll(...accounts.map((account) => [`${account}/desk`] as const));
    for (const session of sessions) {
      const take = (): Element[] => this.stanzas(session, 'iq', 'message', 'presence');
      const requester = { from: session.jid, send: (xml: string) => session.send(xml), take };
      this.requesters.set(session.account.split('@')[0] as Who, requester);
    }
    const take = (): Element[] => this.takeElsewhere().filter((heard) => typeof heard !== 'string');
    this.requesters.set('component', { from: `bot@${GATEWAY}/x`, send: (xml) => this.gateway?.send(xml), take });
    await this.#furnish(sessions as [Session, ...Session[]]);
  }

  async #furnish([juliet, ...others]: readonly [Session, ...Session[]]): Promise<void> {
    const affiliate = (jid: string, to: string): string =>
      query(NS.mucAdmin, `<item jid="${jid}" affiliation="${to}"/>`);
    const whitelist = formXml(`${NS.pubsub}#node_config`, { 'pubsub#access_model': 'whitelist' });
    const configure = `<configure>${whitelist}</configure>`;
    for (const [payload, to] of [
      [roomForm({ membersonly: '1', whois: 'moderators', allowinvites: '0', changesubject: '0' }), ROOM],
      [affiliate(FRIAR, 'admin'), ROOM],
      [affiliate(ROMEO, 'member'), ROOM],
      [roomForm({ passwordprotectedroom: '1', roomsecret: 'poison', moderatedroom: '1' }), CRYPT],
      [affiliate(TYBALT, 'outcast'), CRYPT],
      [`<pubsub xmlns="${NS.pubsub}"><create node="diary"/>${configure}</pubsub>`, JULIET],
    ] as const) {
      const answer = this.request(juliet, ['set', payload, to]);
      await this.settle();
      this.run.expect('the answer', answer(), 'result');
    }
    for (const session of [juliet, ...others.slice(0, 2)]) await this.enter(session);
    await this.send(juliet, `<message type="groupchat" to="${ROOM}"><body>Wherefore</body></message>`);
    this.said = this.stanzas(juliet, 'message').at(-1)?.getChild('stanza-id')?.attrs.id ?? '';
  }

  /** @returns what the requester has read */
  async try(right: Right, { from, send, take }: Requester, id: string): Promise<readonly Element[]> {
    take();
    const xml = right.xml({ id, head: `id="${id}" from="${from}"`, nick: from.split('@')[0] ?? '', said: this.said });
    await this.act(`${from}: ${xml.replaceAll(/ xmlns="[^"]*"/g, '')}`, () => send(xml));
    return take();
  }
}

function isGranted(right: Right, read: readonly Element[], id: string): boolean {
  if (right.isGranted !== undefined) return right.isGranted(read.join(''));
  const answers = read.filter(({ attrs }) => attrs.id === id);
  return answers.length > 0 && answers.every(({ attrs }) => attrs.type !== 'error');
}

/** The bridge's answers go to the prince; what it says as the server, to the occupants. */
async function tryName(scene: Scene, bridge: ClientStream, [what, right]: [string, Right], id: string): Promise<void> {
  const isDomain = right.name === 'the domain';
  const { from, take } = scene.requesters.get(isDomain ? 'romeo' : 'prince') as Requester;
  const read = await scene.try(right, { from: isDomain ? DOMAIN : from, send: (xml) => bridge.send(xml), take }, id);
  scene.run.expect(`a component may ${what}`, isDomain ? read.length > 0 : isGranted(right, read, id), false);
}

async function start(run: ModelRun, shape: 'bridge' | 'homes' | 'two servers'): Promise<Scene> {
  const config = {
    'rooms.creators': 'admins',
    'invitations.users': 'contacts',
    'files.url': 'https://files.test/files',
  };
  const scene = await new Scene(run).start(
    { servers: shape === 'two servers' ? 2 : 1, config, admins: ['prince'] },
    {
      hasGateway: true,
      ...(shape === 'homes' && { node: someHomes(run) }),
      ...(shape === 'bridge' && { wrapCore: withBridge }),
    },
  );
  await scene.prepare();
  return scene;
}

export const rightsOfHolders: Model = {
  number: 'T18',
  name: 'a right is its holder’s, and nobody else’s',
  statement:
    'Each request to the server, a room or an account is granted to those who hold its right, and refused to other '
    + 'users, to a component and to a user of another server, also where accounts and rooms have several homes. A '
    + 'stream that may use an administrator’s address, but is not her session, has none of her rights.',
  spec: ['XEP-0133 §5', 'XEP-0045 §5', 'XEP-0313 §6.1', 'XEP-0060 §4.1', 'RFC 6121 §2.1.6'],
  histories: 15,
  async play(run) {
    const shape = run.random.pick(['bridge', 'homes', 'two servers'] as const);
    const scene = await start(run, shape);
    const bridge =
      shape === 'bridge' ? scene.world.connect(DOMAIN, { kind: 'component', transport: 'starttls' }) : undefined;
    if (bridge !== undefined) await scene.act('a bridge connects', () => void shakeHands(bridge, DOMAIN));
    const drawn = run.random.shuffle(Object.entries(rights));
    for (const random of run.steps(drawn.length)) {
      const [what, right] = drawn[run.stepCount - 1] as [string, Right];
      for (const [who, requester] of random.shuffle([...scene.requesters])) {
        if (right.only?.includes(who) === false) continue;
        const id = `${who}${run.stepCount}`;
        const read = await scene.try(right, requester, id);
        run.expect(`${who} may ${what}`, isGranted(right, read, id), right.holders.includes(who));
      }
      if (bridge !== undefined && right.name !== undefined)
        await tryName(scene, bridge, [what, right], `bridge${run.stepCount}`);
    }
  },
};
