/** `stepAccount` and its world as a system for the explorer. Two states are merged only if their JSON is equal,
 *  apart from counters (counters.ts, renumber.ts). Not here: the moves (options.ts, host.ts). @module */
import { AccountDraft } from '../../../machines/account/draft.ts';
import { initialAccount, stepAccount } from '../../../machines/account/step.ts';
import type { AccountEffect, AccountState } from '../../../machines/index.ts';
import type { Allowance } from '../../support/allowances.ts';
import type { Move, System } from '../explore.ts';
import { Numbering } from '../numbering.ts';
import { resetCounters } from './counters.ts';
import { Host } from './host.ts';
import type { Step } from './host.ts';
import type { LogAllowance, Statement, Verdict } from './judge.ts';
import { MoveRecord } from './move-record.ts';
import { optionsOf } from './options.ts';
import type { Option } from './options.ts';
import { renumber } from './renumber.ts';
import type { AccountScope } from './scope.ts';
import { initialWorld, isQuiet } from './world.ts';
import type { World } from './world.ts';

/** What a host is promised. */
export interface HostKind {
  readonly statements: Readonly<Partial<Record<Statement, string>>>;
}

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

/** The account during one move. `stepAccount` would load and save it for each event, so its draft stands in for it. */
class MovingAccount {
  advance: typeof stepAccount<number>;
  #state: AccountState<number>;
  #draft: AccountDraft | undefined;
  readonly #idle: AccountState<number> | undefined;

  /** @param idle replaces each idle state, if it is given */
  constructor(
    state: AccountState<number>,
    advance: typeof stepAccount<number>,
    idle: AccountState<number> | undefined,
  ) {
    this.#state = state;
    this.advance = advance;
    this.#idle = idle;
  }

  get state(): AccountState<number> {
    return (this.#draft?.toState() as AccountState<number> | undefined) ?? this.#state;
  }

  readonly step: Step = (event) => {
    let taken: ReturnType<Step>;
    if (this.advance === stepAccount) {
      const effects = (this.#draft ??= new AccountDraft(this.#state)).step(event);
      taken = { effects: (effects ?? []) as AccountEffect<number>[], ignored: !effects, isIdle: this.#draft.isIdle };
    } else ({ state: this.#state, ...taken } = this.advance(this.#state, event));
    if (taken.isIdle && this.#idle !== undefined) [this.#state, this.#draft] = [this.#idle, undefined];
    return taken;
  };
}

const WORLD_FIELDS = Object.keys(initialWorld).length;

export class AccountSystem implements System {
  readonly initial: Uint8Array;
  /** How often the premise of each statement has occurred. */
  readonly witnesses = new Map<string, number>();
  /** How often the judge has demanded less. */
  readonly allowances = new Map<Allowance | LogAllowance, number>();
  readonly #scope: AccountScope;
  readonly #kind: HostKind;
  readonly #step: typeof stepAccount;
  readonly #reduce: typeof renumber;
  readonly #idle: AccountState<number>;
  readonly #accounts: Fields<AccountState<number>>;
  readonly #worlds = new Fields<World>(initialWorld);
  /** The one state in which every history ends. */
  readonly #over: Uint8Array;

  constructor(
    scope: AccountScope,
    kind: HostKind,
    { initial = initialAccount, step = stepAccount, reduce = scope.open ? renumber : resetCounters } = {},
  ) {
    this.#scope = scope;
    this.#kind = kind;
    this.#step = step;
    this.#reduce = reduce;
    this.#idle = initial(scope.settings);
    this.#accounts = new Fields(this.#idle);
    this.initial = this.encode(initialWorld, this.#idle);
    this.#over = this.encode({ ...initialWorld, stage: 'over' }, this.#idle);
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    const numbers = new Uint32Array(state.slice().buffer);
    const [world, account] = this.decode(state);
    for (const option of this.#optionsOf(world, account)) visit(this.#play(option, world, account, numbers));
  }

  did(before: Uint8Array, label: string): MoveRecord['transitions'] {
    return this.#record(before, label).transitions;
  }

  begun(before: Uint8Array, label: string): MoveRecord['begun'] {
    return this.#record(before, label).begun;
  }

  /** Each quiet state is judged by the move that leads to it. */
  atRest(): readonly string[] {
    return [];
  }

  *#optionsOf(world: World, account: AccountState<number>): Generator<Option> {
    yield* optionsOf(this.#scope, world, account);
    if (world.stage === 'running' && 'T3 a crash' in this.#kind.statements)
      yield ['the server crashes and restarts', (host) => host.crash()];
  }

  #record(before: Uint8Array, label: string): MoveRecord {
    const [world, account] = this.decode(before);
    const record = new MoveRecord(account);
    const option = this.#optionsOf(world, account).find(([each]) => each === label);
    if (option) this.#play(option, world, account, undefined, record.watch(this.#step));
    return record;
  }

  /** @param advance takes the events of the move itself */
  #play(
    [label, play]: Option,
    world: World,
    account: AccountState<number>,
    before: Uint32Array | undefined,
    advance: typeof stepAccount<number> = this.#step,
  ): Move {
    const broken = new Set<Statement>();
    const verdict: Verdict = (statement, holds) => {
      if (!(statement in this.#kind.statements)) return;
      if (typeof holds === 'string') this.allowances.set(holds, (this.allowances.get(holds) ?? 0) + 1);
      else if (holds) this.witnesses.set(statement, (this.witnesses.get(statement) ?? 0) + 1);
      else broken.add(statement);
    };
    const moving = new MovingAccount(account, advance, this.#scope.forgets === true ? this.#idle : undefined);
    const host = new Host(this.#scope, world, moving.step, verdict);
    let state = this.#over;
    try {
      play(host);
      if (this.#scope.hasSlowSaves !== true) host.saveAtOnce();
      if (isQuiet(host.world)) host.judgeQuiet();
      // What follows a fault would only show its consequences, and might not end.
      if (broken.size === 0 && host.world.stage !== 'over') {
        state = this.encode(...this.#reduce(host.world, moving.state, this.#scope), before);
        moving.advance = this.#step;
        if (mayRepeat(world, host.world)) new Host(this.#scope, host.world, moving.step, () => {}).settle();
      }
    } catch (error) {
      state = this.#over;
      host.shown.push(String(error));
      broken.add('T12 sound steps');
    }
    return { label, state, shown: host.shown.join(', '), broken: [...broken] };
  }

  decode(state: Uint8Array): readonly [World, AccountState<number>] {
    const numbers = new Uint32Array(state.slice().buffer);
    return [this.#worlds.decode(numbers), this.#accounts.decode(numbers.subarray(WORLD_FIELDS))];
  }

  /** @param before the numbers of a state that shares some values with this one */
  encode(world: World, account: AccountState<number>, before?: Uint32Array): Uint8Array {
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
  const due = ({ requests, timers, room }: World): number => requests.length + room.answers.length + 2 * timers.length;
  return spent(after) === spent(before) && due(after) >= due(before);
}
