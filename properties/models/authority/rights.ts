/** Everybody tries each request of the table (requests.ts), while rights are taken away and given back, and the server
 *  restarts. Not here: the end of an account or a login (removal.ts, logins.ts). @module */
import type { Element } from 'ltx';
import { createCore } from '../../../src/core/server.ts';
import { mostInRecord } from '../../../src/core/store/room-operations.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { featuresOf } from '../../../src/server/engine/start-core.ts';
import { COMPONENT_SECRET, shakeHands } from '../../simulator/client/scripted-peers.ts';
import type { Session } from '../../simulator/client/session.ts';
import { roomForm } from '../../simulator/client/stanzas.ts';
import type { ClientStream } from '../../simulator/client/stream.ts';
import type { CoreWrapper } from '../../simulator/environment/server.ts';
import { DOMAINS } from '../../simulator/world.ts';
import type { Random } from '../../random/world/random.ts';
import { DOMAIN, GATEWAY, JULIET, ROMEO, ROOM } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { formXml } from '../stanzas.ts';
import { CRYPT, FRIAR, PRINCE, query, rights, TYBALT, users, type Right, type Who } from './requests.ts';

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

/** Whose rights in the hall go with an affiliation. */
const equals = { admin: 'friar', member: 'romeo', none: 'tybalt', outcast: 'tybalt' } as const;

const affiliate = (affiliation: string, ...jids: readonly string[]): string =>
  query(NS.mucAdmin, jids.map((jid) => `<item jid="${jid}" affiliation="${affiliation}"/>`).join(''));

class Scene extends Stage {
  readonly requesters = new Map<Who, Requester>();
  said = '';
  bridge: ClientStream | undefined;
  readonly #shape = this.run.random.pick(['bridge', 'homes', 'two servers'] as const);
  #sessions!: readonly [juliet: Session, friar: Session, romeo: Session, ...Session[]];
  #affiliationOfFriar: keyof typeof equals = 'admin';

  async prepare(): Promise<void> {
    const config = {
      'rooms.creators': 'admins',
      'invitations.users': 'contacts',
      'files.url': 'https://files.test/files',
    };
    await this.start(
      { servers: this.#shape === 'two servers' ? 2 : 1, config, admins: ['prince'] },
      {
        ...(this.#shape === 'homes' && { node: someHomes(this.run) }),
        ...(this.#shape === 'bridge' && { wrapCore: withBridge }),
      },
    );
    for (const account of [PRINCE, FRIAR, TYBALT]) await this.site.addAccount(account);
    for (const room of [ROOM, CRYPT]) await this.addRoom(room);
    await this.#connect();
    await this.#furnish();
  }

  /** Changes the friar's affiliation, or restarts the server with or without the prince in `admins`, or both. */
  async change(random: Random): Promise<void> {
    if (random.chance(0.8)) {
      this.#affiliationOfFriar = random.pick(['admin', 'admin', 'admin', 'member', 'none', 'none', 'outcast'] as const);
      await this.#setAsOwner(affiliate(this.#affiliationOfFriar, FRIAR), ROOM);
    }
    if (random.chance(this.#affiliationOfFriar === 'none' ? 0.7 : 0.2)) {
      // The homes keep the configuration of their first start.
      if (this.#shape !== 'homes')
        this.site.config = { ...this.site.config, admins: random.chance(0.6) ? [PRINCE] : [] };
      await this.restartSite(random.pick(['SIGTERM', 'SIGKILL'] as const));
      await this.#connect();
    }
    for (const session of this.#sessions.slice(0, 3)) await this.enter(session);
  }

  /** The person of the table whose right somebody has now. */
  #standingOf(who: Who, { xml }: Right): Who {
    const isOfHall = xml({ id: '', head: '', nick: '', said: '' }).includes(ROOM);
    if (who === 'prince' && this.site.config.admins?.length === 0) return isOfHall ? 'tybalt' : 'romeo';
    return who === 'friar' && isOfHall ? equals[this.#affiliationOfFriar] : who;
  }

  async #connect(): Promise<void> {
    const { world } = this;
    await this.connectGateway();
    if (this.#shape === 'bridge') {
      this.bridge = world.connect(DOMAIN, { kind: 'component', transport: 'starttls' }) as ClientStream;
      void shakeHands(this.bridge, DOMAIN);
    }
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
    this.#sessions = sessions as [Session, Session, Session];
  }

  async #setAsOwner(payload: string, to: string): Promise<void> {
    const answer = this.request(this.#sessions[0], ['set', payload, to]);
    await this.settle();
    this.run.expect('the answer', answer(), 'result');
  }

  async #furnish(): Promise<void> {
    const [juliet] = this.#sessions;
    // The store keeps the members of a large room in another way.
    const crowd = Array.from({ length: this.run.random.pick([0, mostInRecord]) }, (_, n) => `guest${n}@${DOMAIN}`);
    const whitelist = formXml(`${NS.pubsub}#node_config`, { 'pubsub#access_model': 'whitelist' });
    const configure = `<configure>${whitelist}</configure>`;
    for (const [payload, to] of [
      [roomForm({ membersonly: '1', whois: 'moderators', allowinvites: '0', changesubject: '0' }), ROOM],
      [affiliate('admin', FRIAR), ROOM],
      [affiliate('member', ROMEO, ...crowd), ROOM],
      [roomForm({ passwordprotectedroom: '1', roomsecret: 'poison', moderatedroom: '1' }), CRYPT],
      [affiliate('outcast', TYBALT), CRYPT],
      [`<pubsub xmlns="${NS.pubsub}"><create node="diary"/>${configure}</pubsub>`, JULIET],
    ] as const)
      await this.#setAsOwner(payload, to);
    for (const session of this.#sessions.slice(0, 3)) await this.enter(session);
    await this.send(juliet, `<message type="groupchat" to="${ROOM}"><body>Wherefore</body></message>`);
    this.said = this.stanzas(juliet, 'message').at(-1)?.getChild('stanza-id')?.attrs.id ?? '';
  }

  async judge(who: Who, what: string, id: string): Promise<void> {
    const right = rights[what] as Right;
    const standing = this.#standingOf(who, right);
    if (right.only?.includes(standing) === false) return;
    const read = await this.try(right, this.requesters.get(who) as Requester, id);
    this.run.expect(`${who} may ${what}`, isGranted(right, read, id), right.holders.includes(standing));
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

export const rightsOfHolders: Model = {
  number: 'T18',
  name: 'a right is its holder’s, and nobody else’s',
  statement:
    'Each request to the server, a room or an account is granted to those who hold its right, and refused to other '
    + 'users, to a component and to a user of another server, also where accounts and rooms have several homes. A '
    + 'stream that may use an administrator’s address, but is not her session, has none of her rights. A right '
    + 'lasts across a stop or a crash, ends when it is taken away, and holds again when it is given back.',
  spec: ['XEP-0133 §5', 'XEP-0045 §5', 'XEP-0313 §6.1', 'XEP-0060 §4.1', 'RFC 6121 §2.1.6'],
  histories: 15,
  async play(run) {
    const scene = new Scene(run);
    await scene.prepare();
    const drawn = run.random.shuffle(Object.entries(rights));
    for (const random of run.steps(drawn.length)) {
      const [what, right] = drawn[run.stepCount - 1] as [string, Right];
      if (random.chance(0.25)) {
        await scene.change(random);
        await scene.judge('friar', 'speak in the hall', `changed${run.stepCount}`);
      }
      for (const who of random.shuffle([...scene.requesters.keys()]))
        await scene.judge(who, what, `${who}${run.stepCount}`);
      const { bridge } = scene;
      if (bridge !== undefined && right.name !== undefined)
        await tryName(scene, bridge, [what, right], `bridge${run.stepCount}`);
    }
  },
};
