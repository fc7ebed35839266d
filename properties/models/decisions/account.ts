/** One user of a program that embeds `stepAccount`: clients that come and go, two senders, and a store that is slow or
 *  fails. What is expected follows from what the clients were sent and have acknowledged, never from the account's
 *  state. Spec: RFC 6120 §10.1, XEP-0198 §4, DESIGN D8, D10, D11, D17, D19, D20. @module */
import type { AccountEffect, AccountEvent } from '../../../machines/index.ts';
import type { Random } from '../../world/random.ts';
import type { ModelRun } from '../run.ts';
import { decision } from './decision.ts';
import type { Machines } from './decision.ts';
import { EmbeddedAccount } from './embedded-account.ts';

interface Client {
  readonly session: string;
  readonly resource: string;
  phase: 'open' | 'detached' | 'closed';
  management: 'none' | 'acks' | 'resumption';
  priority: number | undefined;
  /** It has been available without opting out. */
  wasAvailable: boolean;
  readonly written: string[];
  /** How many of these it has received. */
  received: number;
  /** What was received before its login: under its name, or by any client if the name is new. */
  readonly old: ReadonlySet<string>;
}

interface Message {
  readonly from: string;
  readonly resource: string | undefined;
  /** The clients that it was written to. */
  readonly holders: Client[];
  wasStored: boolean;
  /** A client has opted out since it came. Later messages for which that client was chosen may then be first. */
  isOptedOutOf: boolean;
  /** A client has received it while it was available. */
  isTaken: boolean;
}

const RESOURCES = ['phone', 'desk', 'script'];
const isAvailable = ({ priority = -1 }: Client): boolean => priority >= 0;

class User {
  readonly #run: ModelRun;
  readonly #account: EmbeddedAccount;
  readonly #clients: Client[] = [];
  readonly #messages = new Map<string, Message>();
  #hasFailed = false;

  constructor(run: ModelRun, machines: Machines) {
    this.#run = run;
    this.#account = new EmbeddedAccount(machines, {
      pageSize: run.random.pick([1, 2, 5]),
      queueLimit: run.random.pick([5, 1_000]),
      storeRanges: run.has('ranges'),
      window: run.random.pick([0, 0, 1, 3]) || undefined,
    });
    this.#account.onStep = (event, effects) => {
      run.say(`${JSON.stringify(event)} → ${effects.map((effect) => Object.values(effect).join(' ')).join(', ')}`);
      for (const effect of effects) this.#perform(effect);
    };
  }

  act(random: Random, mayFail: boolean): void {
    const account = this.#account;
    const live = this.#clients.filter(({ phase }) => phase !== 'closed');
    const { timers } = account.state;
    random.weighted<() => void>([
      [2, () => this.#bind(random.pick(RESOURCES))],
      [5, () => this.#write(random.pick(['romeo', 'nurse']), random.chance(0.3) ? random.pick(RESOURCES) : undefined)],
      [live.length > 0 ? 9 : 0, () => this.#actAs(random.pick(live), random)],
      [account.requests.length > 0 ? 6 : 0, () => this.#answer(mayFail && random.chance(0.2))],
      [timers.length > 0 ? 1.5 : 0, () => account.take({ type: 'timer.expired', timer: random.pick(timers).timer })],
      [0.5, () => this.rest()],
    ])();
  }

  #actAs(client: Client, random: Random): void {
    const tell = (type: string, more = {}): void =>
      this.#account.take({ type, session: client.session, ...more } as AccountEvent<string>);
    const show = (priority: number | undefined): void => {
      client.priority = priority;
      for (const message of this.#messages.values()) message.isOptedOutOf ||= priority === -1;
      client.wasAvailable ||= isAvailable(client);
      tell(priority === undefined ? 'presence.unavailable' : 'presence.available', { priority });
    };
    const enable = (management: 'acks' | 'resumption'): void => {
      client.management = management;
      tell(`${management}.enabled`);
    };
    const lose = (): void => {
      if (client.management === 'resumption') client.phase = 'detached';
      tell('stream.lost');
    };
    if (client.phase === 'detached') {
      if (random.chance(0.5)) return;
      client.phase = 'open';
      return tell('session.resumed');
    }
    random.weighted<() => void>([
      [4, () => show(random.chance(0.2) ? undefined : random.pick([0, 0, 5, -1]))],
      [client.management === 'none' ? 4 : 0, () => enable(random.pick(['acks', 'resumption', 'resumption']))],
      [3, () => this.#acknowledge(client, random.between(client.received, client.written.length))],
      [1.5, lose],
      [0.5, () => tell('request.received')],
      [1, () => tell('stream.ended')],
    ])();
  }

  #bind(resource: string): Client {
    const session = `${resource}#${this.#clients.length + 1}`;
    const fresh = { phase: 'open', management: 'none', priority: undefined, wasAvailable: false, received: 0 } as const;
    const namesakes = this.#clients.filter((each) => each.resource === resource);
    const earlier = namesakes.length === 0 && this.#run.has('ranges') ? this.#clients : namesakes;
    const old = new Set(earlier.flatMap(({ written, received }) => written.slice(0, received)));
    const client: Client = { session, resource, written: [], old, ...fresh };
    this.#clients.push(client);
    this.#account.take({ type: 'resource.bound', session, resource });
    return client;
  }

  #write(from: string, resource: string | undefined): void {
    const message = `m${this.#messages.size + 1}`;
    this.#messages.set(message, { from, resource, holders: [], wasStored: false, isOptedOutOf: false, isTaken: false });
    this.#account.take({ type: 'message.accepted', message, from, resource, messageType: 'chat' });
  }

  #answer(isFailing: boolean): void {
    this.#hasFailed ||= this.#account.isFailing = isFailing;
    this.#account.answer();
    this.#account.isFailing = false;
  }

  #acknowledge(client: Client, upTo: number): void {
    this.#receive(client, upTo);
    this.#account.take({ type: 'messages.received', session: client.session, upTo });
  }

  #receive(client: Client, upTo: number): void {
    for (const name of client.written.slice(client.received, upTo)) this.#named(name).isTaken ||= isAvailable(client);
    client.received = upTo;
  }

  #named(name: string): Message {
    return this.#messages.get(name) as Message;
  }

  #perform(effect: AccountEffect<string>): void {
    const client = this.#clients.find(({ session }) => 'session' in effect && session === effect.session);
    if (effect.type === 'store') this.#named(effect.message).wasStored = true;
    else if (effect.type === 'drop') this.#run.check(`${effect.message} is dropped`);
    else if (effect.type === 'return') this.#run.check(!this.#hasFailed && `${effect.message} is returned`);
    else if (effect.type === 'closeRoute' && client !== undefined) client.phase = 'closed';
    else if (effect.type === 'write' && client !== undefined) this.#judgeWrite(client, effect.message);
  }

  #judgeWrite(client: Client, name: string): void {
    const run = this.#run;
    const message = this.#named(name);
    const { from, resource, holders } = message;
    run.check(client.phase === 'closed' && `${name} is written to ${client.session}, whose route has closed`);
    // Another session's copy may come back through the store, which does not know who else has had one.
    run.check(holders.includes(client) && holders.length === 1 && `${client.session} is sent ${name} twice`);
    const isRepeated = client.old.has(name) && !client.wasAvailable && !this.#hasFailed;
    run.check(isRepeated && `${client.session} has no presence, and is sent the old ${name}`);
    const isOvertaking = (other: string): boolean => {
      const later = this.#named(other);
      return later.from === from && later.resource === resource && Number(other.slice(1)) > Number(name.slice(1));
    };
    const isOrdered = holders.length === 0 && !this.#hasFailed && !message.isOptedOutOf && resource === undefined;
    run.check(isOrdered && client.written.some(isOvertaking) && `${client.session} is sent ${name} behind a later one`);
    holders.push(client);
    client.written.push(name);
    if (client.management === 'none') this.#receive(client, client.written.length);
  }

  /** The store answers, the waits end, and connected clients acknowledge. Then nothing waits for presence. */
  rest(): void {
    const account = this.#account;
    const open = (): Client[] => this.#clients.filter(({ phase }) => phase === 'open');
    for (let steps = -1; steps !== account.effects.length;) {
      steps = account.effects.length;
      account.settle();
      for (const client of open()) this.#acknowledge(client, client.written.length);
      for (const { timer } of account.state.timers)
        if (!timer.startsWith('resumptionTimeout')) account.take({ type: 'timer.expired', timer });
    }
    if (!open().some(({ priority = 0 }) => priority >= 0)) return;
    // A detached session may be the one for which a message waits, and later ones of its sender behind it.
    if (this.#clients.some(({ phase }) => phase === 'detached')) return;
    const missed = this.#owed().find((name) => !this.#receiversOf(name).length);
    this.#run.check(missed && `${missed} has reached no client, although one is connected`);
  }

  /** All sessions end, and a new client gets what no available one has received. */
  finish(): void {
    const [run, account] = [this.#run, this.#account];
    for (const { session } of this.#clients) account.take({ type: 'stream.ended', session });
    this.rest();
    run.expect('the account is idle', [account.isIdle, account.state.timers], [true, []]);
    const last = this.#bind('tablet');
    last.wasAvailable = true;
    account.take({ type: 'presence.available', session: last.session });
    account.settle();
    for (const name of this.#owed()) {
      const { resource, isTaken, wasStored } = this.#named(name);
      // The sessions of one resource are one device.
      const isItsOwn = ({ resource: own }: Client): boolean =>
        own === resource || this.#clients.some((each) => each.resource === own && each.wasAvailable);
      const isRead = last.written.includes(name);
      run.check(!isRead && !this.#receiversOf(name).some(this.#hasFailed ? () => true : isItsOwn) && `${name} is lost`);
      run.check(isRead && isTaken && !(wasStored && this.#hasFailed) && `${name} comes again`);
    }
    run.expect('the store', account.store, []);
  }

  #owed(): string[] {
    return [...this.#messages.keys()].filter((name) => !this.#account.returned.includes(name));
  }

  #receiversOf(name: string): Client[] {
    return this.#named(name).holders.filter(({ written, received }) => written.slice(0, received).includes(name));
  }
}

export const accountKeepsMessages = decision({
  number: 'T1',
  name: 'an embedded account loses no message, and none waits for presence',
  statement:
    'Each message is received by an available client or by the resource that it names, or stays stored for the next '
    + 'client with presence. While a client is connected that has not opted out, each reaches some client. Messages of '
    + 'one sender to the bare JID first come in their order, and a session is not sent its own copy again. A login '
    + 'without presence gets nothing that its name has received; with `storeRanges`, a new name nothing that any has.',
  unless:
    'the store has failed; then a message may be returned, come late, or stay with a client without presence. One '
    + 'that waits may also come late if a client opts out meanwhile',
  spec: ['RFC 6120 §10.1', 'XEP-0160 §2', 'XEP-0198 §4', 'DESIGN D10', 'DESIGN D17', 'DESIGN D19', 'DESIGN D20'],
  histories: 200,
  exports: ['initialAccount', 'stepAccount'],
  judge(run, machines) {
    const user = new User(run, machines);
    const mayFail = run.random.chance(0.25);
    for (const random of run.steps(50)) user.act(random, mayFail);
    user.finish();
  },
});
