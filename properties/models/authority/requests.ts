/** Who may do what: one table of requests and the holders of their rights. Spec: XEP-0045 §5, XEP-0060 §4.1, XEP-0133
 *  §5, XEP-0313 §6.1, docs/reference/access.md. Not here: the model that tries them (rights.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import { DOMAIN, JULIET, ROMEO, ROOM } from '../cast.ts';

export const [PRINCE, FRIAR, TYBALT] = ['prince', 'friar', 'tybalt'].map((name) => `${name}@${DOMAIN}`) as [
  BareJid,
  BareJid,
  BareJid,
];
/** Open, but moderated and with a password. Tybalt is banned from it. */
export const CRYPT = `crypt@rooms.${DOMAIN}`;

/** Juliet owns the hall, which is members-only, and the crypt. The friar is an admin of the hall and Romeo a member,
 *  and all three are in it. The prince administers the server. The nurse lives at another one. */
export const users = ['juliet', 'friar', 'romeo', 'prince', 'tybalt'] as const;
export type Who = (typeof users)[number] | 'nurse' | 'component';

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

export interface Right {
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
export const query = (xmlns: string, children = ''): string => `<query xmlns="${xmlns}">${children}</query>`;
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

export const rights: Readonly<Record<string, Right>> = {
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
