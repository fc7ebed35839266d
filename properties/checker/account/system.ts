/** `stepAccount` and its world as a system for the explorer. The account's state is opaque: two states are merged only
 *  if their JSON is equal, apart from two counters (counters.ts). Not here: what a move does (host.ts). @module */
import { initialAccount, stepAccount } from '../../../machines/account/step.ts';
import type { AccountOptions, AccountState } from '../../../machines/index.ts';
import type { Allowance } from '../../allowances.ts';
import type { Move, System } from '../explore.ts';
import { Numbering } from '../numbering.ts';
import { resetCounters } from './counters.ts';
import { Host, sessionOf, wordsOfRequest } from './host.ts';
import type { Step } from './host.ts';
import type { Statement, Verdict } from './judge.ts';
import { actions, wordsOfMessage } from './scope.ts';
import type { AccountScope, Action, Login } from './scope.ts';
import { canAnswer, initialWorld, isCongested, isLive, isOpen, isQuiet } from './world.ts';
import type { Client, World } from './world.ts';

/** What a host tells `initialAccount` of its store, and what it is promised. */
export interface HostKind {
  readonly settings: AccountOptions;
  readonly statements: Readonly<Partial<Record<Statement, string>>>;
}

type Option = readonly [label: string, play: (host: Host) => void];

/** Keeps objects with the same fields as the numbers of these. Few values of a field are new, so this saves memory. */
class Fields<T extends object> {
  readonly #names: readonly (keyof T)[];
  readonly #values = new Numbering<unknown>();

  constructor(example: T) {
    this.#names = Object.keys(example) as (keyof T)[];
  }

  /** @param before the numbers of an object that shares some values with this one */
  encode(object: T, before?: Uint32Array): readonly number[] {
    return this.#names.map((name, index) => {
      const known = before?.[index];
      return known !== undefined && this.#values.states[known] === object[name]
        ? known
        : this.#values.numberOf(object[name]);
    });
  }

  decode(numbers: Uint32Array): T {
    return Object.fromEntries(this.#names.map((name, index) => [name, this.#values.states[numbers[index] ?? 0]])) as T;
  }
}

const WORLD_FIELDS = Object.keys(initialWorld).length;

export class AccountSystem implements System {
  readonly initial: Uint8Array;
  /** How often the premise of each statement has occurred. */
  readonly witnesses = new Map<string, number>();
  /** How often the judge has demanded less. */
  readonly allowances = new Map<Allowance, number>();
  readonly #scope: AccountScope;
  readonly #kind: HostKind;
  readonly #step: typeof stepAccount;
  readonly #reduce: typeof resetCounters;
  readonly #idle: AccountState<number>;
  readonly #accounts: Fields<AccountState<number>>;
  readonly #worlds = new Fields<World>(initialWorld);
  /** The one state in which every history ends. */
  readonly over: Uint8Array;

  constructor(
    scope: AccountScope,
    kind: HostKind,
    { initial = initialAccount, step = stepAccount, reduce = resetCounters } = {},
  ) {
    this.#scope = scope;
    this.#kind = kind;
    this.#step = step;
    this.#reduce = reduce;
    this.#idle = initial({ ...kind.settings, ...scope.settings });
    this.#accounts = new Fields(this.#idle);
    this.initial = this.#encode(initialWorld, this.#idle);
    this.over = this.#encode({ ...initialWorld, stage: 'over' }, this.#idle);
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    const numbers = new Uint32Array(state.slice().buffer);
    const [world, account] = [this.#worlds.decode(numbers), this.#accounts.decode(numbers.subarray(WORLD_FIELDS))];
    for (const option of optionsOf(this.#scope, world)) visit(this.#play(option, world, account, numbers));
    // A restart asks for no ranges, so one kind of store is enough.
    if (world.stage === 'running' && 'T3 a crash' in this.#kind.statements)
      visit(this.#play(['the server crashes and restarts', (host) => host.crash()], world, account, numbers));
  }

  /** Each quiet state is judged by the move that leads to it. */
  atRest(): readonly string[] {
    return [];
  }

  #play([label, play]: Option, world: World, account: AccountState<number>, before: Uint32Array): Move {
    const broken = new Set<Statement>();
    const verdict: Verdict = (statement, holds) => {
      if (!(statement in this.#kind.statements)) return;
      if (typeof holds === 'string') this.allowances.set(holds, (this.allowances.get(holds) ?? 0) + 1);
      else if (holds) this.witnesses.set(statement, (this.witnesses.get(statement) ?? 0) + 1);
      else broken.add(statement);
    };
    const step: Step = (event) => {
      const taken = this.#step(account, event);
      account = taken.isIdle && this.#scope.forgets === true ? this.#idle : taken.state;
      return taken;
    };
    const host = new Host(this.#scope, world, step, verdict);
    let state = this.over;
    try {
      play(host);
      if (isQuiet(host.world)) host.judge.quiet();
      // What follows a fault would only show its consequences, and might not end.
      if (broken.size === 0 && host.world.stage !== 'over') {
        state = this.#encode(...this.#reduce(host.world, account), before);
        if (mayRepeat(world, host.world)) new Host(this.#scope, host.world, step, () => {}).settle();
      }
    } catch (error) {
      state = this.over;
      host.shown.push(String(error));
      broken.add('T12 sound steps');
    }
    return { label, state, shown: host.shown.join(', '), broken: [...broken] };
  }

  #encode(world: World, account: AccountState<number>, before?: Uint32Array): Uint8Array {
    const numbers = [
      ...this.#worlds.encode(world, before),
      ...this.#accounts.encode(account, before?.subarray(WORLD_FIELDS)),
    ];
    return new Uint8Array(new Uint32Array(numbers).buffer);
  }
}

/** Whether a move has used up nothing of the scope and has left as much to do. Any endless run has such a move. */
function mayRepeat(before: World, after: World): boolean {
  const spent = ({ accepted, choices, failures, clients }: World): number =>
    clients.reduce(
      (sum, { done, written, received }) => sum + 1 + done + written.length + received,
      accepted + choices + failures,
    );
  // A timer weighs more, so that its usual end in one request counts as progress.
  const due = ({ requests, timers }: World): number => requests.length + 2 * timers.length;
  return spent(after) === spent(before) && due(after) >= due(before);
}

/** All that can happen next. */
function* optionsOf(scope: AccountScope, world: World): Generator<Option> {
  const { stage, clients, accepted, requests, timers, failures } = world;
  if (stage === 'before') yield [beginningOf(scope), (host) => host.begin()];
  if (stage !== 'running') return;
  const [message, login, request] = [scope.messages[accepted], scope.logins[clients.length], requests[0]];
  if (message !== undefined) yield [`m${accepted + 1} comes: ${wordsOfMessage(message)}`, (host) => host.accept()];
  if (login !== undefined && !(login.comes === 'alone' && clients.some(isLive)))
    yield [arrivalOf(login, sessionOf(world, login.resource)), (host) => host.logIn(login)];
  for (const [index, client] of clients.entries())
    yield* optionsOfClient(client, scope.logins[index] as Login, world.choices < (scope.choices ?? 0));
  if (request !== undefined && canAnswer(world)) {
    yield [`the store answers: ${wordsOfRequest(request)}`, (host) => host.answer()];
    if (failures < (scope.failures ?? 0))
      yield [`the store fails to ${wordsOfRequest(request)}`, (host) => host.fail()];
    if (failures < (scope.failures ?? 0) && request.type === 'store' && scope.retries === true)
      yield [`the store fails for now to ${wordsOfRequest(request)}`, (host) => host.fail(true)];
  }
  for (const timer of timers) yield [`the timer "${timer}" expires`, (host) => host.expire(timer)];
  if (isQuiet(world)) yield ['all log out, and then tablet logs in and is available', (host) => host.end()];
}

function* optionsOfClient(client: Client, { does = [], may = [] }: Login, mayChoose: boolean): Generator<Option> {
  const { session, written, received, done } = client;
  const next = does[done];
  if (next !== undefined && canDo(client, next)) yield [`${session} ${next}`, (host) => host.proceed(session, next)];
  for (const action of mayChoose ? may : [])
    if (action !== next && canDo(client, action))
      yield [`${session} ${action}`, (host) => host.choose(session, action)];
  if (isCongested(client)) yield [`${session} drains its socket`, (host) => host.act(session, 'drains its socket')];
  if (isOpen(client) && client.login === 'unconfirmed' && received === written.length)
    yield [`${session} acknowledges for the first time`, (host) => host.acknowledge(session, received)];
  for (let count = received + 1; isOpen(client) && count <= written.length; count += 1)
    yield [`${session} acknowledges up to m${written[count - 1]}`, (host) => host.acknowledge(session, count)];
}

/** A client sends only presence that differs from its last. */
function canDo(client: Client, action: Action): boolean {
  const event = actions[action];
  if (event.type === 'session.resumed') return client.phase === 'detached';
  const priority = 'priority' in event ? event.priority : null;
  return isOpen(client) && !(event.type.startsWith('presence.') && priority === client.priority);
}

const arrivalOf = ({ resource, begins = [] }: Login, session = resource): string =>
  `${session} ${['logs in', ...begins].join(' and ')}`;

function beginningOf({ messages, stored = 0, logins }: AccountScope): string {
  const parts = [
    ...messages.slice(0, stored).map((message, index) => `m${index + 1} comes: ${wordsOfMessage(message)}`),
    ...logins.flatMap((login) => (login.comes === 'first' ? arrivalOf(login) : [])),
  ];
  return parts.join('; ') || 'the user has no session and no message';
}
