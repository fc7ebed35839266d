/** The acts of the operator and of the embedding program, and the changes of an account that its user can make too.
 *  @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Call } from '../../../src/core/application/call.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { BackendError } from '../../../src/server/calls/backend-error.ts';
import { operator } from '../../../src/server/operations/operation.ts';
import { perform } from '../../../src/server/operations/perform.ts';
import type { Device } from '../client/device.ts';
import { PASSWORD } from '../client/login.ts';
import type { Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import type { AskedOperation, Incident } from '../conditions.ts';
import type { Site } from '../environment/site.ts';
import { RESTARTS } from '../failures.ts';
import type { ActOf } from '../generator/acts.ts';
import { adminOf, MARKET, type World } from '../world.ts';
import { deviceOf, homeOf, otherOf, roomOf, serverOf } from './cast.ts';
import type { Performers } from './cast.ts';
import { restart } from './injected.ts';

/** @param asker the session that asks for the change; the operator does without one
 *  @returns to be called when the request is answered */
function note(world: World, kind: Incident['kind'], account: string, asker?: Session): () => void {
  let isAnswered = false;
  const isPending = (): boolean => asker !== undefined && !isAnswered && !world.hasEnded(asker);
  world.conditions.noteIncident(kind, account, { isByOperator: !asker, isPending });
  if (kind === 'removal') world.blocks.doubt(account);
  return () => void (isAnswered = true);
}

/** The password of an account is about to be changed.
 *  @param spared the device that changes it
 *  @returns to be called when it has been: the other devices have no push then, unless the server or its store fails */
function doubtRegistrations(world: World, account: string, spared: Device | undefined): () => void {
  const { failures, loop, devices } = world;
  const { now } = loop;
  const settles = devices.flatMap((device) => {
    const settle = device.account === account ? device.registration.doubt(now) : undefined;
    return device === spared ? [] : (settle ?? []);
  });
  return () =>
    world.atNextRest.push(() => {
      if (failures.find([...RESTARTS, 'store'], [account], now) !== undefined) return;
      for (const settle of settles) settle('off', loop.now);
    });
}

/** Notes a message of the program, if its server runs.
 *  @returns the message as XML */
function submissionOf(world: World, act: ActOf<'announce' | 'call'>, number: number, id: string): string {
  const { isFull, type = 'chat', content = 'text', sender = 'the domain' } = act;
  const device = deviceOf(world, number);
  const user = world.accounts.find((each) => each !== device.account && each.endsWith(device.domain));
  const from =
    { 'the domain': device.domain, 'no account': `news@${device.domain}`, 'a user': user }[sender] ?? device.domain;
  const to = isFull ? device.jid : device.account;
  const submission = { id, from, to, type, content, sentAt: world.loop.now };
  // A server that is stopping owes nothing for it, but may still deliver it.
  if (homeOf(world, device).server.state === 'running') world.submitted(submission);
  else world.submissions.set(id, submission);
  const children = contents[content].xml.replace('<body>', `<body>${id} `);
  return `<message from="${from}" to="${to}" type="${type}" id="${id}">${children}</message>`;
}

type PlainCall = Exclude<ActOf<'call'>['what'], `${string} ${'twice' | 'contact'}`>;

function callOf(world: World, act: ActOf<'call'>, what: PlainCall, id: string): Call {
  const { account, domain } = deviceOf(world, act.about);
  const address = account as BareJid;
  const contact = otherOf(world, { by: act.about, to: act.about }).account as BareJid;
  switch (what) {
    case 'message':
      return { type: 'message.send', address, xml: submissionOf(world, act, act.about, id), timeoutMs: 5_000 };
    case 'sessions':
      return { type: 'account.describe', address, withContacts: true };
    case 'online':
      return { type: 'accounts.online', address: domain };
    case 'history':
      return { type: 'archive.read', address, xml: `<query xmlns="${NS.archive}"/>` };
    case 'rooms':
      return { type: 'rooms.list', address: domain };
    case 'link':
      return { type: 'link.test', address: world.sites.find((site) => site.domain !== domain)?.domain ?? domain };
    case 'roster': {
      const query = `<query xmlns="${NS.roster}"><item jid="${contact}" name="${id}"/></query>`;
      return { type: 'roster.set', address, xml: `<iq type="set">${query}</iq>` };
    }
    case 'subscribe':
    case 'subscribed':
      if (what === 'subscribed') world.conditions.approvals.add(`${account} ${contact}`);
      return { type: 'subscription.send', address, contact, kind: what };
  }
}

/** Notes what is asked of a server, and its answer when that comes. The history goes on meanwhile. */
function noteAnswer({ conditions, loop }: World, { domain }: Site, name: string, answer: Promise<unknown>): void {
  const asked: AskedOperation = { name, domain, at: loop.now };
  conditions.operations.push(asked);
  answer.then(
    () => (asked.outcome = 'done'),
    (error: unknown) => (asked.outcome = error instanceof BackendError ? error.condition : 'internal-server-error'),
  );
}

const operate = (world: World, site: Site, name: string, input: object): void =>
  noteAnswer(world, site, name, perform(site.server.operated, operator('operator'), name, input));

/** The call of `messages.send`, whose own ids are random, twice with one key. Its answer accepts the message. */
function sendTwice(world: World, site: Site, act: ActOf<'call'>, id: string): void {
  const text = { ...act, isFull: false, type: 'chat', content: 'text', sender: 'a user' } as const;
  const room = act.what === 'post twice' ? (roomOf(world, world.sites.indexOf(site)) as BareJid) : undefined;
  const post = `<message from="${deviceOf(world, act.about).account}" to="${room}" id="${id}"/>`;
  const xml = room === undefined ? submissionOf(world, text, act.about, id) : post;
  const from = parse(xml).attrs.from as BareJid;
  const target = room === undefined ? { address: from } : { address: room, nick: 'backend' };
  const call = { type: 'message.submit', ...target, from, xml, idempotency: { key: id, digest: id } } as const;
  const [{ calls }, { now }] = [site.server.operated, world.loop];
  const repeated = calls.make(call).then(() => {
    world.recorder.accepted(id);
    // A jump of the clock ends a key.
    return world.failures.find(['clock'], [from], now) ?? calls.make(call);
  });
  noteAnswer(world, site, call.type, repeated);
}

function changeContact(world: World, site: Site, { about, what }: ActOf<'call'>): void {
  const [{ account }, { account: contact }] = [deviceOf(world, about), otherOf(world, { by: about, to: about })];
  const { approvals } = world.conditions;
  if (what === 'set contact') approvals.add(`${account} ${contact}`);
  if (what === 'set contact' && world.siteOf(contact) === site) approvals.add(`${contact} ${account}`);
  operate(world, site, what === 'set contact' ? 'contacts.set' : 'contacts.remove', { account, contact });
}

type OfOperator = 'password' | 'remove' | 'dismiss' | 'operate' | 'groups' | 'reload' | 'call' | 'announce';

export const byOperator: Performers<OfOperator> = {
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
      const answered = note(world, 'password', account, session);
      session.request(['set', `<query xmlns="${NS.register}">${fields}</query>`], ({ attrs: { type } }) => {
        answered();
        if (type === 'result') revoked();
      });
    });
  },
  remove: (world, { by, who, isStopped }) => {
    const device = deviceOf(world, by);
    const { account } = device;
    if (who === 'operator' && isStopped === true) {
      const site = homeOf(world, device);
      return restart(world, site, 'SIGTERM', async () => {
        note(world, 'removal', account);
        const siblings = world.sites.filter((each) => world.settings.areSiblings === true && each !== site);
        if (await site.removeOffline(account, siblings)) world.recorder.record({ type: 'removed', account });
        // That removal goes past the simulated disk, which tells of a room's end otherwise.
        const market = { op: 'room.read', room: MARKET as BareJid } as const;
        if (site === world.siteOf(MARKET) && (await site.disk.direct.perform(market)) === null)
          world.conditions.noteRoomEnd(MARKET);
        await site.addAccount(account);
      });
    }
    if (who === 'operator') {
      note(world, 'removal', account);
      return homeOf(world, device).server.driver.feed({ type: 'account.removing', account: account as BareJid });
    }
    device.online((session) => {
      session.request(
        ['set', `<query xmlns="${NS.register}"><remove/></query>`],
        note(world, 'removal', account, session),
      );
    });
  },
  dismiss: (world, { by, isRevoked }) => {
    const device = deviceOf(world, by);
    const { account, jid, registration } = device;
    const site = homeOf(world, device);
    const id = [...site.server.core.sessions()].find((session) => session.jid === jid)?.device;
    note(world, 'dismissal', account);
    if (isRevoked !== true || id === undefined) return operate(world, site, 'sessions.end', { session: jid });
    registration.doubt(world.loop.now);
    world.atNextRest.push(() => void registration.doubt(world.loop.now));
    const revocation = { type: 'revoked', account, device: device.name, since: world.loop.now } as const;
    const answer = perform(site.server.operated, operator('operator'), 'devices.revoke', { account, device: id });
    const recorded = answer.then(() => world.recorder.record(revocation));
    noteAnswer(world, site, 'devices.revoke', recorded);
  },
  operate: (world, act, id) => {
    const [room, { account }] = [roomOf(world, act.room), deviceOf(world, act.about)];
    const operations = {
      create: ['rooms.create', { room }],
      'members only': ['rooms.configure', { room, membersOnly: true }],
      open: ['rooms.configure', { room, membersOnly: false, moderated: false }],
      'make member': ['rooms.setMember', { room, account, affiliation: 'member', confirm: true }],
      ban: ['rooms.setMember', { room, account, affiliation: 'outcast', confirm: true }],
      destroy: ['rooms.destroy', { room }],
      announce: ['server.announce', { text: id }],
    } as const;
    const [name, input] = operations[act.what];
    if (act.what !== 'announce') world.conditions.administered.add(room);
    operate(world, serverOf(world, act.room), name, input);
  },
  groups: (world, { server, is }) => {
    world.conditions.hasGroups = true;
    // Each act gives other names, so one that leaves the groups as they are still renames the members.
    const names = Object.fromEntries(world.accounts.map((account) => [account, `${account} at ${world.loop.now}`]));
    const groups = is ? { All: ['@all'] } : {};
    serverOf(world, server).server.driver.feed({ type: 'groups.changed', groups, names });
  },
  reload: (world, { server, hasAdmin }) => {
    const site = serverOf(world, server);
    site.server.driver.feed({ type: 'config.changed', config: { admins: hasAdmin ? [adminOf(site.domain)] : [] } });
  },
  call: (world, act, id) => {
    const site = homeOf(world, deviceOf(world, act.about));
    if (act.what === 'send twice' || act.what === 'post twice') return sendTwice(world, site, act, id);
    if (act.what === 'set contact' || act.what === 'remove contact') return changeContact(world, site, act);
    const call = callOf(world, act, act.what, id);
    const { core, driver, operated } = site.server;
    noteAnswer(world, site, call.type, operated.calls.make(call));
    if (act.what === 'online')
      noteAnswer(world, site, 'name.find', operated.mentionsOf(deviceOf(world, act.about).account as BareJid));
    if (act.what === 'rooms') {
      const page = { type: 'rooms.page', address: site.domain, after: '', limit: 1 } as const;
      for (const each of [page, { type: 'rooms.count', address: site.domain } as const])
        noteAnswer(world, site, each.type, operated.calls.make(each));
    }
    if (act.what === 'history') {
      // Nobody writes from this address, so the position changes no notification that is owed.
      const [address, peer] = [call.address as BareJid, `nobody@${site.domain}` as BareJid];
      const read = { type: 'position.publish', address, with: peer, owner: address, archiveId: id, number: 1 } as const;
      // Likewise the erasure searches her inbox, and must leave all of it as it is.
      const find = { type: 'waiting.find', address, from: peer, ids: [id], corrected: [] } as const;
      for (const each of [read, find, { ...find, type: 'waiting.erase', retraction: id } as const])
        noteAnswer(world, site, each.type, operated.calls.make(each));
    }
    // An administrator's list of sessions asks the connections too, in whatever state they are.
    if (act.what === 'sessions') for (const { stream } of core.sessions()) driver.connectionOf(stream);
  },
  announce: (world, act, id) => {
    const element = parse(submissionOf(world, act, act.to, id));
    homeOf(world, deviceOf(world, act.to)).server.driver.feed({ type: 'stanza.submitted', element });
  },
};
