/** Carries out each kind of act, and notes what it means for the theorems' premises. @module */
import { parse } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import type { Device } from './client/device.ts';
import { PASSWORD } from './client/login.ts';
import { OWN_DOMAIN, endings, stages } from './client/scripted-peers.ts';
import type { Message, Session } from './client/session.ts';
import { contents, requests, roomCommands } from './client/stanzas.ts';
import type { Content, Iq } from './client/stanzas.ts';
import { StreamEnded } from './client/stream.ts';
import { DISK_RECOVERY_MS, LINK_RECOVERY_MS } from './conditions.ts';
import type { Incident } from './conditions.ts';
import type { Site } from './environment/site.ts';
import type { Act, ActOf, Kind } from './generator/acts.ts';
import { DOMAINS } from './world.ts';
import type { World } from './world.ts';

/** The speeds at which clients read, in bytes a second. */
export const speeds = { stopped: 0, slow: 40_000, full: Infinity };

/** How long a login can be under way: behind the longest stall of a store. */
const DOUBT_MS = 20_000;
/** How long a device stays awake before it dozes: mostly long enough to have acknowledged everything. */
const DOZE_MS = 1_800;

const deviceOf = ({ devices }: World, number: number): Device => devices[number] as Device;
const siteOf = ({ sites }: World, number: number): Site => sites[number % sites.length] as Site;
const homeOf = (world: World, { account }: Device): Site => world.siteOf(account) as Site;
const roomOf = (world: World, number: number): string =>
  `${number < 2 ? 'hall' : 'crypt'}@rooms.${siteOf(world, number).domain}`;
const nickOf = ({ account, name }: Device): string => `${account.split('@')[0]}-${name}`;

/** The device that an act is addressed to, if it is of another account than the actor's; else one that is. */
function otherOf(world: World, { by, to }: { readonly by: number; readonly to: number }): Device {
  const isOwn = deviceOf(world, to).account === deviceOf(world, by).account;
  return deviceOf(world, isOwn ? (to + 2) % world.devices.length : to);
}

/** Who acts, and on whom; either way round, so that both sides of a relation have their say. */
function pairOf(world: World, act: Pick<ActOf<'subscription'>, 'by' | 'to' | 'isReversed'>): [Device, Device] {
  const [one, other] = [deviceOf(world, act.by), otherOf(world, act)];
  return act.isReversed ? [other, one] : [one, other];
}

/** Does something that changes what a session is or gets. */
function change(world: World, by: number, act: (session: Session) => void): void {
  deviceOf(world, by).online((session) => {
    world.conditions.change(session.account);
    act(session);
  });
}

/** @param id names the act that sends it, so that it is the same in a history with other presence */
export function messageOf(
  world: World,
  id: string,
  from: Session,
  to: string,
  type: string,
  content: Content = 'text',
): Message {
  const target = !to.includes('@rooms.') ? 'account' : to.includes('/') ? 'occupant' : 'room';
  // A client may name itself (RFC 6120 §8.1.2.1).
  const sender = id.endsWith('7') ? ` from="${from.account}"` : '';
  // A push notification repeats the text, and so names its message.
  const children = contents[content].xml.replace('<body>', `<body>${id} `);
  const xml = `<message${sender} to="${to}" type="${type}" id="${id}">${children}</message>`;
  return { id, to, type, content, target, xml, from, sentAt: world.loop.now, isAccepted: false };
}

export function enter(session: Session, room: string, nick: string): void {
  session.rooms.add(room);
  session.send(`<presence to="${room}/${nick}"><x xmlns="${NS.muc}"><history maxstanzas="0"/></x></presence>`);
}

function note(world: World, kind: Incident['kind'], of: string, isByOperator = true): void {
  const online = new Set(world.sessions.filter((each) => !world.hasEnded(each)).map(({ account }) => account));
  world.conditions.incidents.push({ kind, of, at: world.loop.now, isByOperator, online });
  for (const account of world.accounts) world.conditions.change(account);
}

function failLinks({ conditions, loop }: World, forMs: number): void {
  conditions.linksFailedUntil = Math.max(conditions.linksFailedUntil, loop.now + forMs + LINK_RECOVERY_MS);
}

const performers: { readonly [K in Kind]: (world: World, act: ActOf<K>, id: string) => void } = {
  login: (world, { by }) => deviceOf(world, by).online(() => {}),
  relogin: (world, { by, resume }) => {
    world.conditions.noteUnresponsive(deviceOf(world, by).account);
    deviceOf(world, by).logIn(resume);
  },
  close: (world, { by, how }) => change(world, by, (session) => close(session, how)),
  message: (world, { by, to, isFull, type, content }, id) => {
    const { jid, account } = deviceOf(world, to);
    deviceOf(world, by).online((from) =>
      from.write([messageOf(world, id, from, isFull ? jid : account, type, content)]),
    );
  },
  burst: (world, act, id) => burst(world, { ...act, content: 'long' }, id),
  flood: (world, act, id) => {
    if (world.conditions.isFlooded) return;
    world.conditions.isFlooded = true;
    burst(world, { ...act, count: act.content === 'long' ? 760 : 1_050 }, id);
  },
  misaddress: (world, { by, to, type }, id) => {
    const { domain } = deviceOf(world, by);
    const addresses = {
      'no such account': `tybalt@${siteOf(world, 1).domain}`,
      'the domain': domain,
      'no such domain': 'tybalt@nowhere.test',
      malformed: `@${domain}`,
    };
    deviceOf(world, by).online((from) => from.write([messageOf(world, id, from, addresses[to], type)]));
  },
  presence: (world, { by, priority }) => change(world, by, (session) => session.broadcast(priority)),
  keepalive: (world, { by }) => deviceOf(world, by).online(({ stream }) => stream.keepAlive()),
  unavailable: (world, { by }) => change(world, by, (session) => session.broadcast(undefined)),
  invisible: (world, { by, is, probe }) =>
    change(world, by, (session) => {
      if (is && !session.isInvisible) session.endDirected();
      if (!is && session.isInvisible) session.priority = undefined;
      session.isInvisible = is;
      session.wasInvisible ||= is;
      session.request([
        'set',
        is ? `<invisible xmlns="${NS.invisible}" probe="${probe}"/>` : `<visible xmlns="${NS.invisible}"/>`,
      ]);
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
  block: (world, act) => change(world, act.by, (session) => block(world, session, act)),
  clientState: (world, { by, isActive }) =>
    change(world, by, (session) => {
      session.isActive = isActive;
      session.stream.send(`<${isActive ? 'active' : 'inactive'} xmlns="${NS.clientState}"/>`);
    }),
  carbons: (world, { by, is }) =>
    change(world, by, (session) => {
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
    // What a client reads in its archive is not sent to it again.
    if (what === 'read the archive') change(world, by, (session) => session.request(requests[what]()));
    else deviceOf(world, by).online((session) => session.request(requests[what](addresses)));
  },
  join: (world, { by, room, nick }) => {
    const own = nickOf(deviceOf(world, by));
    const nicks = { own, shared: own.split('-')[0] as string, other: `${own}-2` };
    change(world, by, (session) => enter(session, roomOf(world, room), nicks[nick]));
  },
  leave: (world, { by, room }) =>
    change(world, by, (session) => {
      const jid = roomOf(world, room);
      session.rooms.delete(jid);
      const nick = session.view.rooms.get(jid)?.nick ?? nickOf(deviceOf(world, by));
      session.send(`<presence to="${jid}/${nick}" type="unavailable"/>`);
    }),
  status: (world, { by, room }) => {
    const jid = roomOf(world, room);
    const { session } = deviceOf(world, by);
    const nick = session?.rooms.has(jid) === true ? session.view.rooms.get(jid)?.nick : undefined;
    if (nick !== undefined)
      change(world, by, (own) => own.send(`<presence to="${jid}/${nick}"><show>away</show></presence>`));
  },
  say: (world, { by, room }, id) =>
    deviceOf(world, by).online((from) => from.write([messageOf(world, id, from, roomOf(world, room), 'groupchat')])),
  chatter: (world, { by, room }, id) => {
    const jid = roomOf(world, room);
    const ids = Array.from({ length: 46 }, (_, index) => `${id}.${index + 1}`);
    world.conditions.hasChatter = true;
    visit(world, by, jid, (from) => ids.map((each) => messageOf(world, each, from, jid, 'groupchat', 'long')));
  },
  visit: (world, { by, room }, id) =>
    visit(world, by, roomOf(world, room), (from) => [messageOf(world, id, from, roomOf(world, room), 'groupchat')]),
  push: (world, { by, is }) => deviceOf(world, by).online((session) => register(world, by, session, is)),
  doze: (world, { by, room, how }) =>
    change(world, by, (session) => {
      const { stream, account } = session;
      register(world, by, session, true);
      if (!session.rooms.has(roomOf(world, room))) enter(session, roomOf(world, room), nickOf(deviceOf(world, by)));
      world.loop.io(DOZE_MS, () => {
        world.conditions.noteUnresponsive(account);
        world.conditions.change(account);
        if (how === 'frozen') stream.readAt(speeds.stopped);
        else stream.cut(how);
      });
    }),
  moderate,
  read: (world, { by, speed }) =>
    change(world, by, ({ account, stream }) => {
      if (speed === 'stopped') world.conditions.noteUnresponsive(account);
      stream.readAt(speeds[speed]);
    }),
  cut: (world, { by, how }) => {
    const { sessions, account } = deviceOf(world, by);
    const oldest = sessions
      .flatMap(({ streams }) => streams)
      .find(({ releasedAt, line }) => {
        return releasedAt === undefined && line.state !== 'reset';
      });
    world.conditions.noteUnresponsive(account);
    oldest?.cut(how);
  },
  abort: (world, { by, after }) => {
    const device = deviceOf(world, by);
    const { length } = world.logins;
    device.logIn(true);
    const { stream } = world.logins[length] ?? {};
    // The server may have made or resumed a session, and keeps it for a client that never heard of it.
    world.conditions.noteUnresponsive(device.account, world.longestAbsenceMs(device.account) + DOUBT_MS);
    world.loop.io(Math.round(after * (1 + world.settings.latencyMs / 2)), () => stream?.cut('reset'));
  },
  link: (world, { how, forMs }) => {
    failLinks(world, forMs);
    world.network.fail(how, forMs);
  },
  disk: (world, { server, how, forMs }) => {
    const { conditions, loop } = world;
    const { disk } = siteOf(world, server);
    if (how === 'stall') {
      conditions.diskStalledUntil = Math.max(conditions.diskStalledUntil, loop.now + forMs);
      return disk.stall(forMs);
    }
    conditions.diskFailedUntil = Math.max(conditions.diskFailedUntil, loop.now + forMs + DISK_RECOVERY_MS);
    disk.fail(forMs, how === 'fail' ? 1 : 0.3);
  },
  clock: (world, { server, aheadMs }) => {
    if (aheadMs >= 86_400_000) note(world, 'clock', siteOf(world, server).domain);
    siteOf(world, server).clockSkewMs += aheadMs;
  },
  restart: (world, { server, signal, step = 0 }) => {
    const site = siteOf(world, server);
    site.restart(signal, step, () => {
      note(world, signal === 'SIGKILL' ? 'crash' : 'stop', site.domain);
      failLinks(world, 0);
    });
  },
  password: (world, { by, who }) => {
    const device = deviceOf(world, by);
    const { account } = device;
    const revoked = doubtRegistrations(world, account, who === 'user' ? device : undefined);
    if (who === 'operator') {
      note(world, 'password', account);
      revoked();
      return homeOf(world, device).server.driver.feed({ type: 'password.changed', account: account as BareJid });
    }
    device.online((session) => {
      const fields = `<username>${account.split('@')[0]}</username><password>${PASSWORD}</password>`;
      note(world, 'password', account, false);
      session.request(['set', `<query xmlns="${NS.register}">${fields}</query>`], ({ attrs: { type } }) => {
        if (type === 'result') revoked();
      });
    });
  },
  remove: (world, { by, who }) => {
    const device = deviceOf(world, by);
    const noteRemoval = (): void => note(world, 'removal', device.account, who === 'operator');
    if (who === 'operator') {
      noteRemoval();
      return homeOf(world, device).server.driver.feed({ type: 'account.removing', account: device.account as BareJid });
    }
    device.online((session) => {
      noteRemoval();
      session.request(['set', `<query xmlns="${NS.register}"><remove/></query>`]);
    });
  },
  groups: (world, { server, is }) => {
    world.conditions.hasGroups = true;
    siteOf(world, server).server.driver.feed({ type: 'groups.changed', groups: is ? { All: ['@all'] } : {} });
  },
  reload: (world, { server, hasAdmin }) => {
    const site = siteOf(world, server);
    site.server.driver.feed({ type: 'config.changed', config: { admins: hasAdmin ? [`admin@${site.domain}`] : [] } });
  },
  call: (world, { about, what }) => {
    const device = deviceOf(world, about);
    const address = device.account as BareJid;
    const xml = `<message from="${device.domain}" to="${address}" type="chat"><body>x</body></message>`;
    const calls = {
      message: { type: 'message.send', address, xml, timeoutMs: 5_000 },
      sessions: { type: 'account.describe', address, withContacts: true },
      online: { type: 'accounts.online', address: device.domain },
    } as const;
    homeOf(world, device).server.driver.feed({ type: 'call.made', id: world.nextNumber(), call: calls[what] });
  },
  announce: (world, { to }) => {
    const device = deviceOf(world, to);
    const element = parse(`<message to="${device.account}" type="chat"><body>x</body></message>`);
    homeOf(world, device).server.driver.feed({ type: 'stanza.submitted', element });
  },
  peer: (world, { to, stage, ending }) => {
    const { account, domain } = deviceOf(world, to);
    const [kind, begin] = stages[stage];
    const certified = world.nextNumber() % 2 === 0 ? [OWN_DOMAIN] : undefined;
    const stream = world.connect(domain, { kind, transport: 'starttls', certified });
    if (stream === undefined) return;
    const target = { account, domain, otherDomain: DOMAINS.find((other) => other !== domain) as string };
    Promise.resolve(begin(stream, target))
      .then(() => endings[ending](stream, target))
      .catch((error: unknown) => (error instanceof StreamEnded ? undefined : Promise.reject(error)));
  },
};

/** @param number the place of the act in its history */
export function perform(world: World, act: Act, number: number): void {
  (performers[act.do] as (world: World, act: Act, id: string) => void)(world, act, `m${number}`);
}

export function close(session: Session, how: ActOf<'close'>['how']): void {
  const { stream, counts } = session;
  if (how === 'unavailable first') session.broadcast(undefined);
  if (counts?.isEnabled === true) stream.send(counts.ackXml);
  if (how === 'stream error') stream.send(`<error xmlns="${NS.streams}"><reset xmlns="${NS.xmppStreams}"/></error>`);
  if (how === 'bad XML') stream.send('<a></b>');
  if (how === 'bad frame') stream.sendGarbage();
  stream.close(how === 'half-close');
}

function register(world: World, by: number, session: Session, isOn: boolean): void {
  world.conditions.withPush.add(session.account);
  deviceOf(world, by).registration.request(session, isOn);
}

/** The password of an account is about to be changed.
 *  @param spared the device that changes it
 *  @returns to be called when it has been: the other devices have no push then, unless the server or its store fails */
function doubtRegistrations(world: World, account: string, spared: Device | undefined): () => void {
  const { conditions, loop, devices } = world;
  const { now } = loop;
  const settles = devices.flatMap((device) => {
    const settle = device.account === account ? device.registration.doubt(now) : undefined;
    return device === spared ? [] : (settle ?? []);
  });
  return () =>
    world.atNextRest.push(() => {
      if (conditions.diskFailedUntil >= now || conditions.happened(['stop', 'crash'], account, conditions.restedAt))
        return;
      for (const settle of settles) settle('off', loop.now);
    });
}

function visit(world: World, by: number, room: string, messagesOf: (from: Session) => Message[]): void {
  change(world, by, (session) => {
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

function block(world: World, session: Session, act: ActOf<'block'>): void {
  const { conditions, loop } = world;
  const { account: jid } = otherOf(world, act);
  const key = `${session.account} ${jid}`;
  const entry = conditions.blocks.get(key) ?? { state: 'off', changedAt: 0, requests: 0, pending: 0 };
  const isAlone = entry.pending === 0;
  const number = (entry.requests += 1);
  conditions.blocks.set(
    key,
    Object.assign(entry, { state: 'unsure', changedAt: loop.now, pending: entry.pending + 1 }),
  );
  if (act.how === 'list') {
    conditions.withLists.add(session.account);
    const privacy = (child: string): Iq => ['set', `<query xmlns="${NS.privacy}">${child}</query>`];
    session.request(privacy(`<list name="l"><item type="jid" value="${jid}" action="deny" order="1"/></list>`));
    return session.request(privacy(act.is ? '<active name="l"/>' : '<active/>'));
  }
  const name = act.is ? 'block' : 'unblock';
  session.request(['set', `<${name} xmlns="${NS.blocking}"><item jid="${jid}"/></${name}>`], ({ attrs }) => {
    entry.pending -= 1;
    entry.changedAt = loop.now;
    if (isAlone && entry.requests === number && attrs.type === 'result') entry.state = act.is ? 'on' : 'off';
  });
}

/** The room's owner acts if it is there; others are mostly refused. */
function moderate(world: World, { by, room, to, what }: ActOf<'moderate'>, id: string): void {
  const jid = roomOf(world, room);
  const occupants = world.devices.filter(({ session }) => session?.view.rooms.get(jid)?.nick !== undefined);
  const owner = occupants.find(({ session }) => session?.view.rooms.get(jid)?.isOwner) ?? deviceOf(world, by);
  const others = occupants.filter(({ account }) => account !== owner.account);
  const target = others[to % others.length] ?? deviceOf(world, to);
  const nick = target.session?.view.rooms.get(jid)?.nick ?? nickOf(target);
  for (const account of world.accounts) world.conditions.change(account);
  // A client that answers a room with an error is put out (XEP-0045 §18.1.2).
  const error = `<error type="cancel"><gone xmlns="${NS.stanzas}"/></error>`;
  if (what === 'refuse') return target.session?.send(`<message to="${jid}" type="error">${error}</message>`);
  owner.online((session) => {
    if (what === 'private') return session.write([messageOf(world, id, session, `${jid}/${nick}`, 'chat')]);
    if (what === 'subject') return session.send(`<message to="${jid}" type="groupchat"><subject>x</subject></message>`);
    const invitation = `<x xmlns="${NS.mucUser}"><invite to="${target.account}"/></x>`;
    if (what === 'invite') return session.send(`<message to="${jid}">${invitation}</message>`);
    session.request(['set', roomCommands[what](nick, target.account), jid]);
  });
}
