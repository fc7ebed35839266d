/** Applies the rule for hooks to an extension of a plugin or a program, so that its mistakes admit nobody, are logged
 *  under its name, and cost one stanza. Not here: the rule (src/core/kernel/hooks.ts), a promise that is rejected or
 *  late (src/core/kernel/promised.ts). @module */
import type { Element } from 'ltx';
import type { AsyncExtension } from '../../core/kernel/async-extension.ts';
import type { Feature, Host } from '../../core/kernel/feature.ts';
import { checked, hookRules, isPromise, unanswered, wrongResult } from '../../core/kernel/hooks.ts';
import type { HookRule, RuledHook } from '../../core/kernel/hooks.ts';
import { Kernel } from '../../core/kernel/kernel.ts';
import { PluginFailure } from '../../core/kernel/plugin-failure.ts';
import { awaiting, type HookCall, type HookOwner } from '../../core/kernel/promised.ts';
import type { Service } from '../../core/kernel/service.ts';
import { bounceOf } from '../../core/stanzas/error.ts';
import { StoreFailure, isTask, type Task } from '../../core/store/task.ts';
import type { Log } from '../../runtime/log.ts';
import { Blame, requestsOf } from './blame.ts';
import { hostsOf, submitOf, type Submit } from './host.ts';
import { withMethods, type Method } from './members.ts';

/** The hooks that are only told something. Their results mean nothing, and nobody waits for their promises. */
const toldHooks = new Set(['afterwards', 'met', 'passed', 'reached', 'receive', 'removed', 'stop']);

const isRuled = (name: string): name is RuledHook => Object.hasOwn(hookRules, name);

/** Extensions as the core takes them: each hook gives a result of its type, or a task.
 *  @param plugin the name of the file that exports them; undefined for those of a program
 *  @param send sends a stanza from outside the core's steps */
export function guarded(
  extensions: readonly AsyncExtension[],
  plugin: string | undefined,
  log: Log,
  send: (stanza: Element) => Promise<void>,
): readonly Feature[] {
  const blame = new Blame({ plugin }, log);
  const submit = submitOf(blame, send);
  const hostOf = hostsOf(blame, plugin === undefined ? undefined : submit);
  return extensions.map((each) => new Guard({ extension: each.name, plugin }, log, hostOf, submit).extension(each));
}

class Guard {
  readonly #owner: HookOwner;
  readonly #blame: Blame;
  readonly #hostOf: (kernel: Kernel) => Host;
  readonly #submit: Submit;
  readonly #guarded = new WeakMap<object, object>();

  constructor(owner: HookOwner, log: Log, hostOf: (kernel: Kernel) => Host, submit: Submit) {
    this.#owner = owner;
    this.#blame = new Blame(owner, log);
    this.#hostOf = hostOf;
    this.#submit = submit;
  }

  extension(given: AsyncExtension): Feature {
    const guarded = this.#guard(given) as Feature;
    // A program may add a handler while the server runs, so the lists are read each time.
    for (const list of ['iq', 'commands'] as const)
      Object.defineProperty(guarded, list, {
        get: () => given[list]?.map((each) => this.#guard(each)),
        enumerable: true,
      });
    const make = guarded.service?.bind(guarded);
    if (make !== undefined) guarded.service = (host) => this.#service(make(host), host as Kernel);
    return guarded;
  }

  /** A stanza at which a service fails is bounced, or its sender would take it for delivered. */
  #service(service: Service, kernel: Kernel): Service {
    const receive: Service['receive'] = async (stanza, from, to) => {
      // The service owns the stanza, and may have turned its addresses round by the time that it fails.
      const attrs = { ...stanza.attrs };
      try {
        await (service.receive(stanza, from, to) as unknown);
      } catch (error) {
        const bounce = bounceOf(Object.assign(stanza, { attrs }), unanswered);
        if (bounce !== undefined) this.#submit(kernel, bounce);
        throw error;
      }
    };
    return service && Object.assign(Object.create(this.#guard(service)) as Service, this.#guard({ receive }));
  }

  /** An extension, or a part of one, with its hooks guarded. */
  #guard<T extends object>(given: T): T {
    const known = this.#guarded.get(given) as T | undefined;
    if (known !== undefined) return known;
    const guarded = withMethods(given, (name, method) => {
      if (!isRuled(name) && !toldHooks.has(name)) return method;
      return (...args) => {
        if (args[0] instanceof Kernel) args[0] = this.#hostOf(args[0]);
        if (!isRuled(name)) return this.#blame.tell(name, () => method(...args));
        const limit: unknown = Reflect.get(given, name === 'stanza' ? 'stanzaTimeoutMs' : 'timeoutMs');
        return this.#ask({ ...this.#owner, hook: name, args, timeoutMs: limit as number | undefined }, method);
      };
    });
    this.#guarded.set(given, guarded);
    return guarded;
  }

  #ask(call: HookCall, method: Method): unknown {
    const { hook, args } = call;
    const { waitsFor, isDeferred }: HookRule = hookRules[hook];
    try {
      const result = method(...args);
      const isLater = isPromise(result) ? waitsFor === 'promise' : waitsFor !== undefined && isTask(result);
      if (isLater) return this.#later(call, isPromise(result) ? awaiting(call, result) : (result as Task<unknown>));
      // The mistake is logged below, and its rejection must not end the process.
      if (isPromise(result)) result.then(undefined, () => {});
      if (isDeferred === undefined) return this.#accepted(hook, checked(hook, result, args));
      // Only `forget` has no cases that are not its own, and must give a task.
      if (result === undefined || result === null) return hook === 'forget' ? taskOf(() => undefined) : undefined;
      throw wrongResult(hook, `undefined or a ${waitsFor === 'promise' ? 'promise or a task' : 'task'}`, result);
    } catch (error) {
      const refuse = this.#refusal(hook, error);
      return isDeferred ? taskOf(refuse) : refuse();
    }
  }

  *#later(call: HookCall, task: Task<unknown>): Task<unknown> {
    const { hook, args } = call;
    const { waitsFor }: HookRule = hookRules[hook];
    try {
      const result = yield* requestsOf(task);
      if (!isPromise(result) || waitsFor !== 'promise') return this.#accepted(hook, checked(hook, result, args));
      return this.#accepted(hook, yield* awaiting(call, result));
    } catch (error) {
      if (error instanceof StoreFailure) throw error;
      return this.#refusal(hook, error)();
    }
  }

  /** The result of a command may have a hook of its own. */
  #accepted(hook: RuledHook, result: unknown): unknown {
    return hook === 'run' && 'afterwards' in Object(result) ? this.#guard(result as object) : result;
  }

  /** Logs a failure.
   *  @returns what gives the result in its place
   *  @throws PluginFailure where there is none */
  #refusal(hook: RuledHook, error: unknown): () => unknown {
    const { refuse }: HookRule = hookRules[hook];
    if (refuse === undefined) throw new PluginFailure(this.#owner, hook, error);
    this.#blame.report(hook, error);
    return refuse;
  }
}

/** A task that needs no request. */
function* taskOf(result: () => unknown): Task<unknown> {
  yield* [];
  return result();
}
