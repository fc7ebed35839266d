/** Why nobody can log in, for the status and for health, wherever the passwords live. A directory and the keys of JWTs
 *  can be probed. An authenticator can't be asked without a password, so its latest results speak for it. @module */
import type { SaslOutcome } from '../../runtime/authenticator.ts';

/** One failure may be a hiccup of the network. */
const failuresInARow = 3;

/** What a process knows of its authenticator. Times are in milliseconds since the epoch. */
export interface LoginResults {
  /** The plugin that exports it; undefined for that of a program. */
  readonly plugin: string | undefined;
  /** When it last accepted or refused somebody. */
  readonly answeredAt: number;
  /** Its latest failures since then. */
  readonly failedAt: readonly number[];
}

/** Keeps the results of one process. */
export class LoginRecord {
  #results: LoginResults;

  constructor(plugin: string | undefined) {
    this.#results = { plugin, answeredAt: 0, failedAt: [] };
  }

  get results(): LoginResults {
    return this.#results;
  }

  /** A challenge or a malformed request says nothing about a backend. */
  note(outcome: SaslOutcome): void {
    const result = outcome.type === 'failure' ? outcome.condition : outcome.type;
    if (result === 'temporary-auth-failure') this.noteFailure();
    else if (result === 'success' || result === 'not-authorized')
      this.#results = { ...this.#results, answeredAt: Date.now(), failedAt: [] };
  }

  noteFailure(): void {
    this.#results = { ...this.#results, failedAt: [...this.#results.failedAt, Date.now()].slice(-failuresInARow) };
  }
}

/** The problem, if the latest logins of all processes together have failed. A process that has had no login since the
 *  backend came back must not keep the problem alive. */
export function authenticatorProblem(
  processes: readonly { readonly logins?: LoginResults | undefined }[],
): string | undefined {
  const all = processes.flatMap(({ logins }) => logins ?? []);
  const lastAnswer = Math.max(...all.map(({ answeredAt }) => answeredAt));
  const failures = all.flatMap(({ failedAt }) => failedAt).filter((at) => at >= lastAnswer);
  if (failures.length < failuresInARow) return undefined;
  const plugin = all[0]?.plugin;
  const whose = plugin === undefined ? 'the program' : `the plugin ${plugin}`;
  const time = new Date(Math.max(...failures)).toISOString();
  return `Nobody can log in: the authenticator of ${whose} keeps failing, last at ${time}. The log has the cause.`;
}
