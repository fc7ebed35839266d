/** The world of one history: servers, network and devices, and the record of what the devices have sent and read.
 *  Not here: what happens in it (perform.ts), in which order (play.ts), and what must hold (theorems/). @module */
import type { Element } from 'ltx';
import { stepSubscription } from '../../machines/account/subscription.ts';
import type { BareJid, SubscriptionState } from '../../machines/vocabulary.ts';
import type { Transition } from '../../src/core/kernel/observer.ts';
import type { Credentials, RosterRecord, Store } from '../../src/core/store/store.ts';
import { scramKeys } from '../../src/runtime/sasl/credentials.ts';
import type { Credential } from './specification/log.ts';
import { writeContact, writeRoom } from '../random/world/contents.ts';
import { messageIn } from '../random/world/copies.ts';
import type { Heard as HeardMessage } from '../random/world/copies.ts';
import { Blocks } from './blocks.ts';
import { Device } from './client/device.ts';
import type { DeviceHost, Login } from './client/device.ts';
import { PASSWORD, application } from './client/login.ts';
import { PushService } from './client/push-service.ts';
import { COMPONENT_SECRET } from './client/scripted-peers.ts';
import type { Message, Session, Submission } from './client/session.ts';
import { ClientStream } from './client/stream.ts';
import type { Heard } from './client/stream.ts';
import { Conditions } from './conditions.ts';
import { Application } from './environment/application.ts';
import { Disk } from './environment/disk.ts';
import { EventLoop } from './environment/event-loop.ts';
import { Line } from './environment/line.ts';
import { Network } from './environment/network.ts';
import { Recorder } from './environment/recorder.ts';
import { EPOCH } from './environment/server.ts';
import type { CoreWrapper, Peer, Server, ServerParts } from './environment/server.ts';
import { Site, configOf } from './environment/site.ts';
import { UnconfirmedWrites } from './environment/unconfirmed.ts';
import type { Interruption } from './environment/unconfirmed.ts';
import { Failures, siteOf } from './failures.ts';
import type { Failure } from './failures.ts';
import { DEVICE_NAMES, PEOPLE, lastsDays, plainProfile } from './generator/settings.ts';
import type { Settings } from './generator/settings.ts';
import { Reports } from './reports.ts';
import { Random } from '../random/world/random.ts';
import type { Judge } from './judge.ts';

export const DOMAINS = ['verona.test', 'mantua.test'] as const;
/** The first room, which `Settings.hasGroup` makes a group. */
export const GROUP = `hall@rooms.${DOMAINS[0]}`;
/** The room of `Settings.hasMarket`. */
export const MARKET = `market@rooms.${DOMAINS[0]}`;

export const adminOf = (domain: string): string => `admin@${domain}`;

/** Passwords work as they do without JWTs. */
const jwtKeys = { jwt: application, 'auth.mechanisms': ['SCRAM-SHA-256', 'SCRAM-SHA-1', 'PLAIN'] };

const webhookKeysOf = ({ webhooks }: Settings): Record<string, unknown> | undefined =>
  webhooks && {
    'webhooks.url': 'https://application.test/webhook',
    'webhooks.secret': `whsec_${btoa('s'.repeat(32))}`,
    ...(webhooks.asksForMissed && { 'webhooks.missed': true }),
  };

/** How long a sleeping session lasts. The real 72 hours take long to simulate, since the server looks at its
 *  connections every five seconds, so only one history in fifty has them. */
const pushSecondsOf = (settings: Settings): number => (lastsDays(settings) ? 259_200 : 900);

const subscriptionStates = Object.keys(stepSubscription.machine.states) as SubscriptionState[];

/** One iteration: hashing is not what is checked here. */
export const credentials: Credentials = {
  'SCRAM-SHA-1': await scramKeys('SCRAM-SHA-1', PASSWORD, Buffer.from('salt'), 1),
  'SCRAM-SHA-256': await scramKeys('SCRAM-SHA-256', PASSWORD, Buffer.from('salt'), 1),
};

/** What is put around the real parts, to watch them or to make them wrong. */
export interface Wrappers {
  readonly wrapCore?: CoreWrapper;
  readonly wrapStore?: (store: Store) => Store;
  /** What an embedding program adds to each server. */
  readonly extensions?: ServerParts['extensions'];
  /** Those of each server's gateway (XEP-0356). */
  readonly privileges?: { readonly message: 'outgoing' } | undefined;
  /** Makes the domains those of one process. */
  readonly siblings?: ServerParts['siblings'];
  /** By domain, the stores of such a program. They have no delays and no faults. */
  readonly stores?: ReadonlyMap<string, Store>;
  /** Told when a process takes calls, with the name that `extensions` has got. */
  readonly onRunning?: ((process: string, server: Server) => void) | undefined;
  /** Told of each step of each machine, in cores and connections. */
  readonly onTransition?: (transition: Transition) => void;
  /** Told of each failure that falls between a write and its confirmation. */
  readonly onInterruption?: (interruption: Interruption) => void;
}

/** One time that a client has read a message. */
export interface Reading extends HeardMessage {
  readonly session: Session;
  readonly at: number;
}

export class World implements DeviceHost {
  readonly loop = new EventLoop();
  readonly conditions: Conditions;
  readonly failures = new Failures();
  readonly blocks = new Blocks(this.loop);
  readonly recorder = new Recorder(this.loop, this.failures);
  /** Only where somebody counts interruptions. */
  readonly unconfirmed: UnconfirmedWrites | undefined;
  readonly settings: Settings;
  readonly network: Network;
  readonly sites: readonly Site[];
  /** By domain, where the servers send webhooks. */
  readonly applications = new Map<string, Application>();
  readonly accounts: readonly string[];
  readonly devices: Device[];
  readonly sessions: Session[] = [];
  readonly logins: Login[] = [];
  /** Every connection of a client or a scripted peer. */
  readonly streams: ClientStream[] = [];
  /** By `id`: each message, each time that somebody has read it, and each error for it that a client has read. */
  readonly messages = new Map<string, Message>();
  readonly readings = new Map<string, Reading[]>();
  readonly bounces = new Map<string, Element[]>();
  /** By `id`, what the embedding program has sent. */
  readonly submissions = new Map<string, Submission>();
  readonly reports = new Reports();
  /** The stored rosters at the last rest, by owner and contact. */
  readonly rosters = new Map<string, ReadonlyMap<string, RosterRecord>>();
  /** What the servers have logged, what their monitors have found, what clients could not make sense of, and what
   *  scripted peers were wrongly granted. */
  readonly errors: Readonly<Record<'log' | 'monitor' | 'count' | 'granted', string[]>> = {
    log: [],
    monitor: [],
    count: [],
    granted: [],
  };
  /** The last rest at which each session was connected and reading. */
  readonly readUntil = new Map<Session, number>();
  /** What is done when nothing is under way any more, before the judges are asked. */
  readonly atNextRest: (() => void)[] = [];
  judges: readonly Judge[] = [];
  hasDefaultRooms = false;
  readonly #pushServices: readonly PushService[];
  readonly #random: Random;
  #numbers = 0;

  constructor(settings: Settings, wrappers: Wrappers) {
    const { wrapCore = (core) => core, wrapStore, extensions, onTransition, onInterruption } = wrappers;
    const { loop } = this;
    const random = new Random(settings.seed);
    const domains = DOMAINS.slice(0, settings.servers);
    this.settings = settings;
    this.unconfirmed = onInterruption && new UnconfirmedWrites(onInterruption);
    this.conditions = new Conditions(loop, this.logins, Object.keys(settings.config));
    this.#random = random.fork();
    this.network = new Network(loop, random.fork(), settings, this.failures, (domain) => this.siteOf(domain));
    if (!this.conditions.areLinksSound) this.failures.add({ kind: 'limits', at: '', from: 0, until: Infinity });
    this.accounts = PEOPLE.map((name, index) => `${name}@${index < PEOPLE.length - 1 ? domains[0] : domains.at(-1)}`);
    this.#pushServices = domains.map((domain) => {
      return new PushService(domain, (notification) => this.judges.forEach((judge) => judge.notified?.(notification)));
    });
    this.sites = domains.map((domain) => {
      const components = [
        { domain: `gateway.${domain}`, secret: COMPONENT_SECRET, privileges: wrappers.privileges },
        { domain: `push.${domain}`, secret: COMPONENT_SECRET },
      ];
      const pushText = this.accounts.filter((account) => account.endsWith(domain) && settings.isPushDiscreet !== true);
      const pushSeconds = pushSecondsOf(settings);
      const own = { domain, components, pushText, 'ports.component': 5347, 'resumption.pushSeconds': pushSeconds };
      const admins = settings.admins?.map((name) => `${name}@${domain}`);
      const logins = { ...(admins && { admins }), ...(settings.hasJwt && jwtKeys) };
      const entropy = random.fork();
      const ownStore = wrappers.stores?.get(domain);
      const disk = new Disk(loop, random.fork(), { ...settings, ownStore }, wrapStore);
      const { holdings } = this.recorder;
      const isRestart = ({ kind, at }: Failure): boolean => at === domain && (kind === 'crash' || kind === 'stop');
      disk.onRefusal = (request) => holdings.refused(request, this.failures.noteRefusal(domain, request, loop.now));
      disk.onCommit = (request, reply) => {
        holdings.committed(domain, request, reply);
        if (/^(event|archive)\.append/.test(request.op)) this.applications.get(domain)?.wake();
        if (request.op === 'room.remove') this.conditions.noteRoomEnd(request.room);
        if (request.op === 'account.remove' && reply === true)
          this.recorder.record({ type: 'removed', account: request.account });
      };
      return new Site({
        loop,
        credentials,
        random: entropy,
        config: configOf({ ...own, ...logins, ...webhookKeysOf(settings), ...settings.config }),
        sizes: settings.sizes,
        guardsLogins: settings.guardsLogins,
        disk,
        extensions,
        siblings: wrappers.siblings,
        onRunning: () => {
          this.failures.noteRunning(domain, loop.now);
          wrappers.onRunning?.(domain, (this.siteOf(domain) as Site).server);
        },
        onExit: () => holdings.exited(domain, this.failures.all.findLast(isRestart)),
        connect: this.network.connectorOf(domain),
        timerLatenessMs: settings.timerLatenessMs,
        observer: { ...(onTransition && { onTransition }) },
        wrapCore: (core, ...rest) => {
          if (onTransition !== undefined) core.observe({ onTransition });
          const reported = this.reports.watch(domain, wrapCore(core, ...rest), () => loop.now);
          const watched = this.unconfirmed?.watch(domain, reported, (stream) => {
            return this.siteOf(domain)?.server.driver.connectionOf(stream)?.transport;
          });
          return this.recorder.watch(domain, watched ?? reported, core);
        },
        onError: (source, sentence) => void this.errors[source].push(sentence),
      });
    });
    for (const site of this.sites) {
      const [keys, trouble] = [site.config.webhooks, settings.webhooks?.trouble];
      if (keys && trouble)
        this.applications.set(site.domain, new Application(loop, random.fork(), site, keys, trouble));
    }
    const owners = this.accounts.flatMap((account) => DEVICE_NAMES.map((name) => [account, name] as const));
    this.devices = owners.map(([account, name], index) => {
      return new Device(this, account, name, settings.profiles[index] ?? plainProfile);
    });
    for (const { registration } of settings.isPushDiscreet === true ? this.devices : [])
      registration.secret = `for ${registration.node}`;
    for (const { account, profile } of this.devices) if (profile.push) this.conditions.withPush.add(account);
  }

  /** Makes the accounts, and the subscriptions that they begin with. */
  async populate(): Promise<void> {
    const { contacts, hasGroup, hasMarket } = this.settings;
    const [owner, ...members] = this.accounts as [BareJid, ...BareJid[]];
    if (hasGroup === true) await this.siteOf(GROUP)?.disk.direct.perform(writeRoom(GROUP, owner, members));
    if (hasMarket === true) await this.siteOf(MARKET)?.disk.direct.perform(writeRoom(MARKET, this.marketOwner));
    for (const account of this.accounts) {
      const site = this.siteOf(account) as Site;
      await site.addAccount(account);
      for (const jid of contacts === 'none' ? [] : this.accounts.filter((other) => other !== account)) {
        const subscription = contacts === 'both' ? contacts : this.#random.pick(subscriptionStates);
        await site.disk.direct.perform(writeContact(account, jid, subscription));
        if (/^(from|both)/.test(subscription)) this.conditions.approvals.add(`${account} ${jid}`);
      }
    }
  }

  /** Ends the servers, and closes their stores. */
  async end(): Promise<void> {
    this.judges = [];
    for (const { server, disk } of this.sites) {
      server.kill();
      await disk.direct.close();
    }
  }

  async readRosters(): Promise<void> {
    for (const account of this.accounts) {
      const { disk } = this.siteOf(account) as Site;
      const { records } = await disk.direct.perform({ op: 'roster.read', account: account as BareJid });
      this.rosters.set(account, new Map(records.map((record) => [record.jid, record])));
    }
  }

  /** Ends what lasts until a rest. Call it before the judges are asked. */
  noteRest(): void {
    const { now } = this.loop;
    for (const { account } of this.unresponsive) this.noteUnresponsive(account);
    for (const account of this.accounts)
      if (!this.conditions.isResponsive(account, now)) this.noteUnresponsive(account);
    for (const incident of this.conditions.incidents)
      if (incident.until > now && !incident.isPending()) incident.until = now;
    for (const session of this.connected) this.readUntil.set(session, now);
    this.failures.noteRest(now);
    this.blocks.noteRest((session) => this.hasEnded(session));
  }

  /** A session of the account has a route, or may have, and its client does not read; for so long from now. */
  noteUnresponsive(account: string, forMs = 0): void {
    const { conditions, failures, loop } = this;
    conditions.noteUnresponsive(account, forMs);
    if (failures.find(['connection'], [account], loop.now) !== undefined) return;
    const isOver = (): boolean => conditions.isResponsive(account, loop.now);
    failures.add({ kind: 'connection', at: account, from: conditions.restedAt, until: Infinity, isOver });
  }

  /** The site that has an address or a domain. */
  siteOf(jid: string): Site | undefined {
    const domain = siteOf(jid);
    return this.sites.find((site) => site.domain === domain);
  }

  /** The configuration, which is the same at each site but for the domain. */
  get config(): Site['config'] {
    return (this.sites[0] as Site).config;
  }

  /** The sessions that are open at both ends, and whose clients read. */
  get connected(): Session[] {
    return this.sessions.filter(({ stream }) => {
      return stream.state === 'open' && stream.deafSince === undefined && stream.releasedAt === undefined;
    });
  }

  /** The sessions that may still have a route, though their clients don't read. */
  get unresponsive(): Session[] {
    const { connected } = this;
    return this.sessions.filter((session) => !connected.includes(session) && !this.hasEnded(session));
  }

  get marketOwner(): BareJid {
    return (this.accounts[1] ?? this.accounts[0]) as BareJid;
  }

  /** Whether a session can have no route any more. */
  hasEnded(session: Session): boolean {
    const { stream, counts, jid } = session;
    if (stream.server.state === 'ended' && !this.mayBeSaved(session)) return true;
    if (this.sessions.findLast((other) => other.jid === jid) !== session) return true;
    if (stream.releasedAt === undefined) return false;
    if (counts?.id !== undefined && this.conditions.isInDoubt(session.account)) return false;
    const isClosed = stream.hasClosingTag && (stream.closedAt !== undefined || stream.error !== undefined);
    if (counts === undefined || (counts.isEnabled && counts.id === undefined) || isClosed) return true;
    return this.loop.now > stream.releasedAt + this.longestAbsenceMs(session.account) + 10_000;
  }

  /** Whether a session may have gone on through the end of its server's process (`resumption.acrossRestarts`). A crash
   *  during a stop, or during the start after it, can leave what the stop has saved. */
  mayBeSaved({ stream, counts, jid }: Session): boolean {
    if (this.config.resumption?.acrossRestarts !== true || counts === undefined) return false;
    // A client that has not read `<enabled/>` may have a resumable session all the same.
    if (counts.isEnabled && counts.id === undefined) return false;
    return this.failures.all
      .filter(({ kind, at, until }) => kind === 'crash' && at === siteOf(jid) && until > stream.openedAt)
      .every(({ from }) => this.failures.find(['stop'], [jid], from, from + 1) !== undefined);
  }

  /** The refusal of a store for which the server may not have the last presence of a session. */
  refusalOf({ jid, presenceAt, priority, priorityAt }: Session): Failure | undefined {
    const refusalAt = (at?: number): Failure | undefined =>
      at === undefined ? undefined : this.failures.during(['store'], [jid], at);
    return refusalAt(presenceAt) ?? (priority === undefined ? undefined : refusalAt(priorityAt));
  }

  /** How long a session may be resumed. */
  get resumptionMs(): number {
    const { seconds = 0, longestSeconds = 0 } = this.config.resumption ?? {};
    return Math.min(seconds, longestSeconds) * 1_000;
  }

  /** How long a session with push may be resumed. */
  get pushResumptionMs(): number {
    const { resumption, push } = this.config;
    return push === false ? this.resumptionMs : Math.max(this.resumptionMs, (resumption?.pushSeconds ?? 0) * 1_000);
  }

  /** How long a lost session of an account lasts at most. One that loses its push begins the usual time anew. */
  longestAbsenceMs(account: string): number {
    return this.resumptionMs + (this.conditions.withPush.has(account) ? this.pushResumptionMs : 0);
  }

  pushServiceOf(account: string): PushService | undefined {
    return this.#pushServices.find(({ domain }) => domain === siteOf(account));
  }

  /** Connects the push services that are not connected: at the beginning, and after a restart.
   *  @returns whether there is one */
  connectPushServices(): boolean {
    const closed = this.#pushServices.filter(({ isOpen }) => !isOpen);
    for (const service of closed) {
      const stream = this.connect(service.domain, { kind: 'component', transport: 'starttls' });
      if (stream !== undefined) service.connect(stream);
    }
    return closed.length > 0;
  }

  connect(domain: string, peer: Peer): ClientStream | undefined {
    const server = this.siteOf(domain)?.server;
    if (server?.state !== 'running') return undefined;
    // Over BOSH this line is inside the client, which keeps whole answers.
    const options = peer.transport === 'bosh' ? { ...this.settings, bufferBytes: Infinity } : this.settings;
    const line = new Line(this.loop, this.#random, options, true);
    const stream = new ClientStream(
      line,
      server,
      peer,
      (sentence) => this.errors.log.push(sentence),
      this.recorder.clients,
    );
    this.streams.push(stream);
    return stream;
  }

  nextNumber(): number {
    return (this.#numbers += 1);
  }

  clockOf(domain: string): number {
    return EPOCH + Math.floor(this.loop.now) + (this.siteOf(domain)?.clockSkewMs ?? 0);
  }

  authenticated({ stream, begunAt: since, clock }: Login, credential: Credential): void {
    this.recorder.authenticated(stream, { credential, since, clock });
  }

  loginBegun(login: Login, shown: readonly Credential[]): void {
    this.logins.push(login);
    for (const judge of this.judges) judge.loggingIn?.(login);
    for (const credential of shown) if (credential.endsLogin === true) this.#expectExpiry(login, credential);
    const device = this.devices.find(({ account, name }) => account === login.account && name === login.device);
    for (const session of this.conditions.isPrompt ? this.connected : []) {
      // A conflict drops what the runtime holds back, from a client that sends too fast or reads too slowly.
      const { wasDeaf, wasSlow } = session.stream;
      if (device?.sessions.includes(session) && !wasDeaf && !wasSlow && !this.hasEnded(session))
        session.noteRead('conflict');
    }
  }

  loginEnded(login: Login, session: Session | undefined): void {
    if (session !== undefined && session !== login.resuming) this.sessions.push(session);
    for (const judge of this.judges) judge.loggedIn?.(login, session);
  }

  sent(message: Message): void {
    if (this.messages.has(message.id)) return;
    this.messages.set(message.id, message);
    for (const judge of this.judges) judge.sent?.(message);
  }

  accepted({ id }: Message): void {
    this.recorder.accepted(id);
  }

  submitted(message: Submission): void {
    this.submissions.set(message.id, message);
    for (const judge of this.judges) judge.submitted?.(message);
  }

  heard(session: Session, heard: Heard): void {
    if (typeof heard !== 'string') this.#record(session, heard);
    for (const judge of this.judges) judge.heard?.(session, heard);
  }

  miscounted({ name }: Session, fault: string): void {
    this.errors.count.push(`${name}: ${fault}`);
  }

  /** The expiry of a credential ends the stream that has logged in with it, or is about to. */
  #expectExpiry(login: Login, credential: Credential): void {
    const leftMs = (credential.validUntil as number) - login.clock;
    if (leftMs <= 0) return;
    this.loop.after(Math.max(0, leftMs - 2), () => {
      const isEnding = login.stream.releasedAt === undefined && (login.credential ?? credential) === credential;
      if (isEnding) this.conditions.noteIncident('expiry', login.account);
    });
  }

  #record(session: Session, element: Element): void {
    const heard = messageIn(element, session.account);
    const sent = this.messages.get(heard?.message.attrs.id ?? '');
    if (heard === undefined || sent === undefined) return;
    const at = this.loop.now;
    if (heard.message.attrs.type !== 'error' || sent.type === 'error')
      append(this.readings, sent.id, { ...heard, session, at });
    else if (heard.how === 'live') append(this.bounces, sent.id, heard.message);
  }
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}
