/** What four devices do in the histories that are played twice. An act does the same in each world, and takes a
 *  fraction of a second. Not here: what is compared (twins.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Content, Iq, Request } from '../../simulator/client/stanzas.ts';
import type { ActOf } from '../../simulator/generator/acts.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Profile } from '../../simulator/generator/settings.ts';
import { deviceOf } from '../../simulator/perform/cast.ts';
import { byClients, close } from '../../simulator/perform/clients.ts';
import { byOperator } from '../../simulator/perform/operator.ts';
import type { World } from '../../simulator/world.ts';
import type { Random } from '../../random/world/random.ts';
import { extraActs } from './extra-acts.ts';

/** Juliet's phone and desk, Romeo's phone, and the nurse's, which alone can't resume. */
export const [PHONE, DESK, ROMEO, NURSE] = [0, 1, 2, 4];
/** Romeo's desk only comes at the end, for what has been set aside. */
export const LATECOMER = 3;
export const CAST = [PHONE, DESK, ROMEO, NURSE];

/** Only the one device of an account is ever without presence. A saved session doesn't keep that a message is still to
 *  be set aside (decision 0022) once another client has received it. */
const ALONE = [ROMEO, NURSE];

const performers = { ...byClients, ...byOperator };

/** Acts of the general simulation, and a few more. */
export type Act =
  | { [K in keyof typeof performers]: Omit<ActOf<K>, 'then'> }[keyof typeof performers]
  | { readonly do: 'wait for the store'; readonly by: number; readonly closes: boolean }
  | { readonly do: 'cut' | 'begin anew'; readonly by: number }
  | { readonly do: 'probe an arrival' | keyof typeof extraActs; readonly by: number; readonly to: number };

export function profilesOf(random: Random): Profile[] {
  return Array.from({ length: NURSE + 1 }, (_, number) => ({
    ...plainProfile,
    login: random.chance(0.15) ? 'sasl2' : 'plain',
    management: number === NURSE ? 'acks' : 'resumption',
    presence: random.pick([0, 0, 0, 1, -1, ...(ALONE.includes(number) ? [null, null] : [])]),
    carbons: random.chance(0.5),
    roster: random.chance(0.5),
    push: number === PHONE && random.chance(0.4),
  }));
}

const LOGIN_MS = 100;

const readCard: Iq = ['get', `<vCard xmlns="${NS.vcardTemp}"/>`];

const CONTENTS: readonly Content[] = [
  'text',
  'text',
  'text',
  'no-permanent-store',
  'no-store',
  'chat state',
  'private',
];
const REQUESTS: readonly Request[] = [
  'ask a client',
  'ask a client',
  'last activity',
  'read the archive',
  'list rooms',
];

function messageOf(random: Random, by: number, to: number, content = random.pick(CONTENTS)): Act {
  return { do: 'message', by, to, isFull: random.chance(0.4), type: 'chat', content };
}

const show = (by: number, priority: 0 | 1 | -1 = 0): Act => ({ do: 'presence', by, priority, content: 'away' });
const listen = (by: number): Act => ({ do: 'read', by, speed: 'full' });

/** What clients and the operator do at any time. */
export function actsOf(random: Random): readonly Act[] {
  const by = random.pick([PHONE, ...CAST]);
  const to = random.pick([PHONE, ...CAST].filter((each) => each !== by));
  const pair = { by, to, isReversed: false };
  const [is, isFull] = [random.chance(0.7), random.chance(0.5)];
  const directed = (type: 'available' | 'unavailable' | 'probe'): Act => ({ do: 'directed', ...pair, type, isFull });
  const how = random.pick(['list', 'command'] as const);
  const block = (isOn: boolean): Act => ({ do: 'block', by: to, to: by, how, is: isOn });
  const hide: Act = { do: 'unavailable', by: ALONE.includes(to) ? to : ROMEO };
  const sender = random.pick(['a user', 'a user', 'the domain', 'no account'] as const);
  const submission = { isFull, type: 'chat', content: 'text', sender } as const;
  return random.weighted<readonly Act[]>([
    [5, [messageOf(random, by, to)]],
    [3, [show(by, random.pick([0, 0, 1, -1] as const))]],
    [2, [hide]],
    [3, [directed('available')]],
    [1, [directed('unavailable')]],
    [2, [directed('probe')]],
    [2, [directed('available'), ...(is ? [] : [hide]), block(true), block(false)]],
    [2, [block(is)]],
    [1, [{ do: 'subscription', ...pair, type: random.pick(['subscribe', 'unsubscribed'] as const) }]],
    [1, [{ do: 'roster', by, to, change: random.pick(['get', 'set'] as const) }]],
    [1, [{ do: 'invisible', by: random.pick(ALONE), is, probe: true }]],
    [2, [{ do: 'request', by, to, what: random.pick(REQUESTS) }]],
    [2, [{ do: 'join', by, room: 0, nick: random.pick(['own', 'own', 'other'] as const) }]],
    [1, [{ do: 'leave', by, room: 0 }]],
    [2, [{ do: 'say', by, room: 0 }]],
    [1, [{ do: 'moderate', by, room: 0, to, what: random.pick(['kick', 'private'] as const) }]],
    [1, [{ do: 'begin anew', by }]],
    [1, [listen(by), { do: random.pick(['want notifications', 'publish'] as const), by, to }]],
    [1, [{ do: 'close', by, how: 'tag' }]],
    [1, [{ do: 'announce', to, ...submission }]],
    [1, [{ do: 'call', about: to, what: 'message', ...submission }]],
    [0.5, [{ do: 'password', by, who: 'operator' }]],
  ]);
}

/** What comes right before an interruption, so that something waits in a session; and after it, where the client may
 *  give that session up. */
export function actsAround(random: Random): Record<'before' | 'after', readonly Act[]> {
  const by = random.pick([PHONE, PHONE, DESK, ROMEO]);
  const other = by === ROMEO ? PHONE : random.pick([ROMEO, NURSE]);
  const pair = { by: other, to: by };
  const asks: Act[] = [
    { do: 'request', ...pair, what: 'ask a client' },
    { do: 'command', ...pair },
  ];
  const deafen: Act = { do: 'read', by, speed: 'stopped' };
  const cut: Act = { do: 'cut', by };
  const away = random.chance(0.6) ? [cut] : [];
  const message = (content?: Content): Act => messageOf(random, other, by, content);
  const optOut = CAST.filter((each) => (each === ROMEO) === (by === ROMEO) && each !== NURSE).map((each) =>
    show(each, -1),
  );
  const stored = [...optOut, message('text')];
  const probe: Act[] = by === ROMEO ? [] : [{ do: 'probe an arrival', by: other, to: by === PHONE ? DESK : PHONE }];
  const anew: Act[] = random.chance(0.5) ? [{ do: 'begin anew', by }] : [];
  const own = (act: keyof typeof extraActs, device = by): Act => ({ do: act, by: device, to: other });
  const readArchive: Act = { do: 'request', by, to: by, what: 'read the archive' };
  const around = (before: Act[], after = anew): Record<'before' | 'after', Act[]> => ({ before, after });
  const copyFor = (device: number): Act => own('get a private message', device);
  const hide: Act = { do: 'unavailable', by: ROMEO };
  const forAside = messageOf(random, PHONE, ROMEO, random.pick(['text', 'text', 'no-store'] as const));
  const deafened = random.chance(0.5) ? [deafen] : [];
  const { before, after } = random.weighted([
    // Stanzas that are written and not acknowledged, and such as are not written yet.
    [
      3,
      around([deafen, message(), ...asks, { do: 'request', by, to: other, what: 'ping a client' }, message(), ...away]),
    ],
    [3, around([cut, message(), ...asks])],
    [1, around([deafen, ...asks, own('answer the last request'), cut])],
    // A message and a probe are held back behind stored messages.
    [4, around([...stored, message('text'), deafen, show(by), message('no-permanent-store'), ...probe, ...away])],
    // A stored message is on its way, or has been read in the archive; and one is to be set aside.
    [1.5, around([...stored, deafen, show(by)])],
    [1.5, around([...stored, readArchive], [show(by)])],
    [1.5, around([hide, { ...deafen, by: ROMEO }, forAside], [])],
    [2, around([{ do: 'clientState', by, isActive: false }, show(other), ...away])],
    [2, around([{ do: 'wait for the store', by, closes: random.chance(0.5) }])],
    // What a client wants to be notified of is known, or is being asked. It answers before the question expires.
    [2, around([...deafened, own('want notifications')], [listen(by), own('publish', random.pick([by, other]))])],
    // The copies of one private message are archived once.
    [1.5, around([show(PHONE), copyFor(PHONE)], [copyFor(DESK), { ...readArchive, by: PHONE }])],
    // Since when somebody is away.
    [1, around([hide], [{ do: 'directed', by: PHONE, to: ROMEO, isReversed: false, type: 'probe', isFull: false }])],
  ]);
  // A restored session that has unacknowledged stored messages asks the store once more. If the account's other session
  // ended meanwhile, it would be chance which of them gets its messages.
  const wake: Act[] = by === ROMEO ? [] : [listen(by === PHONE ? DESK : PHONE)];
  return { before: [...wake, ...before], after };
}

export function wordsOf(world: World, act: Act): string {
  const nameOf = (key: string, value: unknown): unknown =>
    /^(by|to|about)$/.test(key) ? deviceOf(world, value as number).jid : value;
  return Object.entries(act)
    .map(([key, value]) => `${key === 'do' ? '' : key} ${String(nameOf(key, value))}`)
    .join(', ');
}

/** @param id that of the message which the act sends */
export async function perform(world: World, act: Act, id: string): Promise<void> {
  if (!('by' in act)) return performers[act.do](world, act as never, id);
  const device = deviceOf(world, act.by);
  if (act.do === 'cut') return device.session?.stream.cut('reset');
  if (act.do === 'begin anew') return beginAnew(world, device);
  // What follows a login at once would race with the answers of other homes.
  if (device.session === undefined) {
    device.logIn(true);
    await world.loop.pass(LOGIN_MS);
  }
  if (act.do === 'password') await resumeReading(world, device.account, id);
  if (act.do === 'probe an arrival') probeArrival(world, device, deviceOf(world, act.to));
  else if (act.do === 'wait for the store') waitForStore(world, device, act.closes);
  else if (act.do in performers) performers[act.do as keyof typeof performers](world, act as never, id);
  else {
    const other = deviceOf(world, (act as { to: number }).to).sessions.at(-1) as Session;
    device.online((session) => extraActs[act.do as keyof typeof extraActs](session, other, id, world));
  }
}

/** Lets the clients of an account read on before the server closes their sockets. One that did so later would answer
 *  into a closed socket, and it would be chance how much it reads before the reset. */
async function resumeReading(world: World, account: string, id: string): Promise<void> {
  for (const by of CAST) {
    const device = deviceOf(world, by);
    if (device.account !== account || device.session?.stream.deafSince === undefined) continue;
    await perform(world, listen(by), id);
    await world.loop.pass(LOGIN_MS);
  }
}

/** The probe comes while the contact's presence waits behind a request to the store. */
function probeArrival({ sites: [site], loop }: World, prober: Device, contact: Device): void {
  site?.disk.stall(20);
  contact.session?.broadcast(undefined);
  contact.session?.request(readCard);
  contact.session?.broadcast(-1);
  loop.io(10, () => prober.session?.send(`<presence to="${contact.account}" type="probe" id="arrival"/>`));
}

/** A change of the roster waits behind a request to the store until after the next act. */
function waitForStore(world: World, { session }: Device, closes: boolean): void {
  world.sites[0]?.disk.stall(200);
  session?.request(readCard);
  session?.request(['set', `<query xmlns="${NS.roster}"><item jid="tybalt@verona.test"/></query>`]);
  if (session !== undefined && closes) close(world, session, 'tag');
}

/** The account's other clients don't read meanwhile. Their receipts of the old session's messages would race with the
 *  new one's presence, and decide whether it gets these too. */
async function beginAnew(world: World, device: Device): Promise<void> {
  const others = world.devices
    .flatMap((each) => (each !== device && each.account === device.account && each.session?.stream) || [])
    .filter(({ deafSince }) => deafSince === undefined);
  for (const stream of others) stream.readAt(0);
  device.logIn(false);
  await world.loop.pass(LOGIN_MS);
  for (const stream of others) stream.readAt(Infinity);
}
