/** The acts of clients, and of peers that never get a session. Each notes what it means for the theorems' premises.
 *  Not here: their connections' failures (injected.ts), changes of their accounts (operator.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../client/device.ts';
import { FOREIGN_DOMAIN, ForeignServer, manners } from '../client/foreign-server.ts';
import { Granted, OWN_DOMAIN, endings, stages } from '../client/scripted-peers.ts';
import { nodesIn, retrieval } from '../client/retrieval.ts';
import type { Message, Session } from '../client/session.ts';
import { contents, ping, quotedMarkup, requests, roomCommands } from '../client/stanzas.ts';
import type { Content, Iq } from '../client/stanzas.ts';
import { StreamEnded } from '../client/stream.ts';
import { siteOf } from '../failures.ts';
import type { ActOf, Kind } from '../generator/acts.ts';
import { DOMAINS, GROUP } from '../world.ts';
import type { World } from '../world.ts';
import { deviceOf, nickOf, otherOf, roomOf, serverOf } from './cast.ts';
import type { Performers } from './cast.ts';
import type { injected } from './injected.ts';
import type { byOperator } from './operator.ts';

/** The speeds at which clients read, in bytes a second. */
export const speeds = { stopped: 0, crawling: 10_000, slow: 40_000, brisk: 300_000, full: Infinity };

/** How long a device stays awake before it dozes: mostly long enough to have acknowledged everything. */
const DOZE_MS = 1_800;

/** Who acts, and on whom; either way round, so that both sides of a relation have their say. */
function pairOf(world: World, act: Pick<ActOf<'subscription'>, 'by' | 'to' | 'isReversed'>): [Device, Device] {
  const [one, other] = [deviceOf(world, act.by), otherOf(world, act)];
  return act.isReversed ? [other, one] : [one, other];
}

/** @param name that of the act that sends it, so that its `id` is the same in a history with other presence */
export function messageOf(
  world: World,
  name: string,
  from: Session,
  to: string,
  type: string,
  content: Content = 'text',
): Message {
  const target = !to.includes('@rooms.') ? 'account' : to.includes('/') ? 'occupant' : 'room';
  const quoted = world.settings.quotesMarkup === true ? quotedMarkup : { id: '', body: '' };
  const id = name + quoted.id;
  // A client may name itself (RFC 6120 §8.1.2.1).
  const sender = name.endsWith('7') ? ` from="${from.account}"` : '';
  // A push notification repeats the text, and so names its message.
  const children = contents[content].xml.replace('<body>', `<body>${id} ${quoted.body}`);
  const hasOriginId = siteOf(to) !== siteOf(from.account) && /[02468]$/.test(name);
  const originId = hasOriginId ? `<origin-id xmlns="${NS.stanzaIds}" id="${id}"/>` : '';
  const xml = `<message${sender} to="${to}" type="${type}" id="${id}">${children}${originId}</message>`;
  return { id, to, type, content, target, hasOriginId, xml, from, sentAt: world.loop.now };
}

export function enter(session: Session, room: string, nick: string, history = 0): void {
  if (!session.view.rooms.has(room) && !session.rooms.has(room))
    session.enteredAt.set(room, session.stream.line.loop.now);
  session.askedAt.set(room, session.stream.line.loop.now);
  session.rooms.add(room);
  session.nicks.add(`${room}/${nick}`);
  session.send(`<presence to="${room}/${nick}"><x xmlns="${NS.muc}"><history maxstanzas="${history}"/></x></presence>`);
}

type Elsewhere = 'claim' | 'mark' | 'bookmark' | 'follow' | 'post' | keyof typeof injected | keyof typeof byOperator;

export const byClients: Performers<Exclude<Kind, Elsewhere>> = {
  login: (world, { by }) => deviceOf(world, by).online(() => {}),
  relogin: (world, { by, resume }) => {
    world.noteUnresponsive(deviceOf(world, by).account);
    deviceOf(world, by).logIn(resume);
  },
  close: (world, { by, how }) => deviceOf(world, by).online((session) => close(world, session, how)),
  message: (world, { by, to, isFull, type, content }, id) => {
    const { jid, account } = deviceOf(world, to);
    deviceOf(world, by).online((from) =>
      from.write([messageOf(world, id, from, isFull ? jid : account, type, content)]),
    );
  },
  burst: (world, act, id) => burst(world, { ...act, content: 'long' }, id),
  assortment: (world, act, id) => {
    const to = otherOf(world, act)[act.isFull ? 'jid' : 'account'];
    const short = (Object.keys(contents) as Content[]).filter((content) => content !== 'long');
    deviceOf(world, act.by).online((from) =>
      from.write(short.map((content, index) => messageOf(world, `${id}.${index + 1}`, from, to, act.type, content))),
    );
  },
  flood: (world, act, id) => {
    if (world.conditions.isFlooded) return;
    for (const { account } of [deviceOf(world, act.by), otherOf(world, act)])
      world.conditions.flooded.set(account, world.loop.now);
    burst(world, { ...act, count: act.content === 'long' ? 760 : 1_050 }, id);
    // A link takes less than a flood, and whatever else needs it meanwhile may find it full.
    const { failures, loop } = world;
    const flooder = deviceOf(world, act.by);
    const isOver = (): boolean =>
      flooder.sessions.every((each) => each.unaccepted.length === 0 || world.hasEnded(each));
    failures.add({ kind: 'limits', at: '', from: loop.now, until: Infinity, isOver });
  },
  misaddress: (world, { by, to, type }, id) => {
    const { domain } = deviceOf(world, by);
    const addresses = {
      'no such account': `tybalt@${serverOf(world, 1).domain}`,
      'the domain': domain,
      'no such domain': 'tybalt@nowhere.test',
      malformed: `@${domain}`,
    };
    deviceOf(world, by).online((from) => from.write([messageOf(world, id, from, addresses[to], type)]));
  },
  presence: (world, { by, priority, content }) =>
    deviceOf(world, by).online((session) => session.broadcast(priority, content)),
  keepalive: (world, { by }) => deviceOf(world, by).online(({ stream }) => stream.keepAlive()),
  unavailable: (world, { by }) => deviceOf(world, by).online((session) => session.broadcast(undefined)),
  invisible: (world, { by, is, probe }) =>
    deviceOf(world, by).online((session) => {
      if (is && !session.isInvisible) session.endDirected();
      if (!is && session.isInvisible) session.priority = undefined;
      const { isInvisible: before } = session;
      session.isInvisible = is;
      session.presenceAt = world.loop.now;
      session.wasInvisible ||= is;
      session.request(
        ['set', is ? `<invisible xmlns="${NS.invisible}" probe="${probe}"/>` : `<visible xmlns="${NS.invisible}"/>`],
        ({ attrs }) => {
          // A store that fails leaves the client as visible as it was.
          if (attrs.type === 'error' && is && !before) session.isInvisible = false;
        },
      );
    }),
  directed: (world, act) => {
    const [from, to] = pairOf(world, act);
    from.online((session) => direct(session, to, act));
  },
  subscription: (world, { type, ...pair }) => {
    const [from, { account: to }] = pairOf(world, pair);
    from.online((session) => {
      if (type === 'subscribed') world.conditions.approvals.add(`${session.account} ${to}`);
      session.send(`<presence to="${to}" type="${type}"/>`);
    });
  },
  roster: (world, act) =>
    deviceOf(world, act.by).online((session) => {
      if (act.change === 'get') return session.requestRoster();
      const rest =
        act.change === 'set' ? `name="n${world.nextNumber()}"><group>g</group></item>` : 'subscription="remove"/>';
      session.request([
        'set',
        `<query xmlns="${NS.roster}"><item jid="${otherOf(world, act).account}" ${rest}</query>`,
      ]);
    }),
  block: (world, act) =>
    deviceOf(world, act.by).online((session) => world.blocks[act.how](session, otherOf(world, act).account, act.is)),
  clientState: (world, { by, isActive }) =>
    deviceOf(world, by).online((session) => {
      session.isActive = isActive;
      session.stream.send(`<${isActive ? 'active' : 'inactive'} xmlns="${NS.clientState}"/>`);
    }),
  carbons: (world, { by, is }) =>
    deviceOf(world, by).online((session) => {
      session.hasCarbons = is;
      session.request(['set', `<${is ? 'enable' : 'disable'} xmlns="${NS.carbons}"/>`]);
    }),
  request: (world, { by, to, what }) => {
    const addresses = {
      bare: deviceOf(world, to).account,
      full: deviceOf(world, to).jid,
      domain: deviceOf(world, by).domain,
    };
    if (what.includes('push')) world.conditions.withPush.add(deviceOf(world, by).account);
    deviceOf(world, by).online((session) => session.request(requests[what](addresses)));
  },
  retrieve: (world, { about, how }) =>
    deviceOf(world, about).online((session) => {
      const andThen = (first: Iq, second: Iq): void =>
        session.request(first, ({ attrs }) => attrs.type === 'result' && session.request(second));
      if (how === 'count' || how === 'fetch') return session.request(retrieval[how]);
      if (how === 'fetch and purge') return andThen(retrieval.fetch, retrieval.purge);
      session.request(retrieval.headers, (answer) => {
        const nodes = nodesIn(answer).slice(-2);
        if (nodes.length > 0) andThen(retrieval.view(nodes), retrieval.remove(nodes));
      });
    }),
  join: (world, { by, room, nick }) => {
    const own = nickOf(deviceOf(world, by));
    const nicks = { own, shared: own.split('-')[0] as string, other: `${own}-2` };
    deviceOf(world, by).online((session) => enter(session, roomOf(world, room), nicks[nick]));
  },
  leave: (world, { by, room }) =>
    deviceOf(world, by).online((session) => {
      const jid = roomOf(world, room);
      if (jid === GROUP) world.conditions.leavers.add(session.account);
      session.rooms.delete(jid);
      session.askedAt.set(jid, world.loop.now);
      const nick = session.view.rooms.get(jid)?.nick ?? nickOf(deviceOf(world, by));
      session.send(`<presence to="${jid}/${nick}" type="unavailable"/>`);
    }),
  status: (world, { by, room }) => {
    const jid = roomOf(world, room);
    const { session } = deviceOf(world, by);
    const nick = session?.rooms.has(jid) === true ? session.view.rooms.get(jid)?.nick : undefined;
    if (nick !== undefined)
      deviceOf(world, by).online((own) => own.send(`<presence to="${jid}/${nick}"><show>away</show></presence>`));
  },
  say: (world, { by, room }, id) =>
    deviceOf(world, by).online((from) => from.write([messageOf(world, id, from, roomOf(world, room), 'groupchat')])),
  chatter: (world, { by, room }, id) => {
    const jid = roomOf(world, room);
    const ids = Array.from({ length: 46 }, (_, index) => `${id}.${index + 1}`);
    visit(world, by, jid, (from) => ids.map((each) => messageOf(world, each, from, jid, 'groupchat', 'long')));
  },
  visit: (world, { by, room }, id) =>
    visit(world, by, roomOf(world, room), (from) => [messageOf(world, id, from, roomOf(world, room), 'groupchat')]),
  push: (world, { by, is }) => deviceOf(world, by).online((session) => register(world, by, session, is)),
  doze: (world, { by, room, how }) =>
    deviceOf(world, by).online((session) => {
      const { stream, account } = session;
      register(world, by, session, true);
      if (!session.rooms.has(roomOf(world, room))) enter(session, roomOf(world, room), nickOf(deviceOf(world, by)));
      world.loop.io(DOZE_MS, () => {
        world.noteUnresponsive(account);
        if (how === 'frozen') stream.readAt(speeds.stopped);
        else stream.cut(how);
      });
    }),
  moderate,
  read: (world, { by, speed }) =>
    deviceOf(world, by).online(({ account, stream }) => {
      if (speed === 'stopped') world.noteUnresponsive(account);
      stream.readAt(speeds[speed]);
    }),
  foreign: (world, { by, manner }, id) =>
    deviceOf(world, by).online((asker) => {
      const server = new ForeignServer(`${id}.${FOREIGN_DOMAIN}`, manners[manner]);
      world.network.foreign.set(server.domain, { server, asker });
      server.asked.push(`${id}.1`, `${id}.2`);
      for (const each of server.asked) asker.send(`<iq type="get" id="${each}" to="${server.domain}">${ping}</iq>`);
    }),
  peer: (world, { to, stage, ending }) => {
    const { account, domain } = deviceOf(world, to);
    const [kind, begin] = stages[stage];
    const certified = world.nextNumber() % 2 === 0 ? [OWN_DOMAIN] : undefined;
    const stream = world.connect(domain, { kind, transport: 'starttls', certified });
    if (stream === undefined) return;
    const target = { account, domain, otherDomain: DOMAINS.find((other) => other !== domain) as string };
    Promise.resolve(begin(stream, target))
      .then(() => endings[ending](stream, target))
      .catch((error: unknown) => {
        if (error instanceof Granted) world.errors.granted.push(error.message);
        else if (!(error instanceof StreamEnded)) throw error;
      });
  },
};

export function close(world: World, session: Session, how: ActOf<'close'>['how']): void {
  const { stream, counts } = session;
  if (how === 'unavailable first') session.broadcast(undefined);
  if (counts?.isEnabled === true) stream.send(counts.ackXml);
  if (how === 'stream error') stream.send(`<error xmlns="${NS.streams}"><reset xmlns="${NS.xmppStreams}"/></error>`);
  if (how === 'bad XML') stream.send('<a></b>');
  if (how === 'bad frame') stream.sendGarbage();
  stream.close(how === 'half-close');
  for (const judge of world.judges) judge.closed?.(session);
}

function register(world: World, by: number, session: Session, isOn: boolean): void {
  world.conditions.withPush.add(session.account);
  deviceOf(world, by).registration.request(session, isOn);
}

function visit(world: World, by: number, room: string, messagesOf: (from: Session) => Message[]): void {
  deviceOf(world, by).online((session) => {
    if (!session.rooms.has(room)) enter(session, room, nickOf(deviceOf(world, by)));
    session.write(messagesOf(session));
  });
}

function burst(world: World, act: Omit<ActOf<'flood'>, 'do'> & { readonly count: number }, id: string): void {
  const to = otherOf(world, act)[act.isFull ? 'jid' : 'account'];
  deviceOf(world, act.by).online((from) => {
    const ids = Array.from({ length: act.count }, (_, index) => `${id}.${index + 1}`);
    from.write(ids.map((each) => messageOf(world, each, from, to, 'chat', act.content)));
  });
}

function direct(session: Session, other: Device, act: ActOf<'directed'>): void {
  const { type } = act;
  const to = act.isFull && type !== 'probe' ? other.jid : other.account;
  session.everDirected.add(other.account);
  if (type === 'available') session.directed.add(to);
  else if (type === 'unavailable') session.directed.delete(to);
  session.send(`<presence to="${to}"${type === 'available' ? '' : ` type="${type}"`} id="directed"/>`);
}

/** The room's owner acts if it is there; others are mostly refused. */
function moderate(world: World, { by, room, to, what }: ActOf<'moderate'>, id: string): void {
  const jid = roomOf(world, room);
  const occupants = world.devices.filter(({ session }) => session?.view.rooms.get(jid)?.nick !== undefined);
  const owner = occupants.find(({ session }) => session?.view.rooms.get(jid)?.isOwner) ?? deviceOf(world, by);
  const others = occupants.filter(({ account }) => account !== owner.account);
  const target = others[to % others.length] ?? deviceOf(world, to);
  const nick = target.session?.view.rooms.get(jid)?.nick ?? nickOf(target);
  // A client that answers a room with an error is put out (XEP-0045 §18.1.2).
  const error = `<error type="cancel"><gone xmlns="${NS.stanzas}"/></error>`;
  if (what === 'refuse') return target.session?.send(`<message to="${jid}" type="error">${error}</message>`);
  owner.online((session) => {
    if (what === 'private') return session.write([messageOf(world, id, session, `${jid}/${nick}`, 'chat')]);
    if (what === 'subject') return session.send(`<message to="${jid}" type="groupchat"><subject>x</subject></message>`);
    const invitation = `<x xmlns="${NS.mucUser}"><invite to="${target.account}"/></x>`;
    if (what === 'invite') return session.send(`<message to="${jid}">${invitation}</message>`);
    world.conditions.administered.add(jid);
    session.request(['set', roomCommands[what](nick, target.account), jid]);
  });
}
