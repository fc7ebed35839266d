/** Wraps the extensions of a plugin, so that its mistakes are logged under its name and cost as little as they can.
 *  Not here: a verdict that is rejected or late (src/core/kernel/promised.ts). @module */
import type { Element } from 'ltx';
import type { Extension } from '../../core/kernel/async-extension.ts';
import type { Host } from '../../core/kernel/feature.ts';
import { Kernel } from '../../core/kernel/kernel.ts';
import { PluginFailure } from '../../core/kernel/plugin-failure.ts';
import { unanswered, unchecked } from '../../core/kernel/promised.ts';
import type { Service } from '../../core/kernel/service.ts';
import { bounceOf } from '../../core/stanzas/error.ts';
import { StoreFailure, isTask, type Task } from '../../core/store/task.ts';
import type { Log } from '../../runtime/log.ts';

type Hook = (...args: unknown[]) => unknown;

const hooksWithoutResult = 'afterwards answered complete met passed reached receive removed stop task'.split(' ');

/** What the core gets from a hook that throws. For a hook without an entry no result is safe, so the stream ends. */
const fallbacks = new Map<string, unknown>([
  ['stanza', unchecked],
  ['answer', unanswered],
  ['discover', unanswered],
  ['run', unanswered],
  ['mayRun', false],
  ...hooksWithoutResult.map((hook) => [hook, undefined] as const),
]);

/** The hooks for whose promises the core waits. */
const awaitedHooks = ['stanza', 'answer'];

/** The core would fail on a result of another type, and take the blame. */
const resultTypes = new Map([
  ['stanza', ['object', 'undefined']],
  ['answer', ['object', 'string']],
]);

/** Guards the extensions of one plugin. */
export class Guard {
  readonly #plugin: string;
  readonly #log: Log;
  readonly #send: (stanza: Element) => Promise<void>;
  /** An extension may keep its state by host, so it always gets the same one for a core. */
  readonly #hosts = new WeakMap<Kernel, Host>();

  /** @param send sends a stanza from outside the core's steps */
  constructor(plugin: string, log: Log, send: (stanza: Element) => Promise<void>) {
    this.#plugin = plugin;
    this.#log = log;
    this.#send = send;
  }

  extension(given: Extension): Extension {
    const { iq, commands } = given;
    const guarded = this.#copy(given);
    const service = guarded.service?.bind(guarded);
    return {
      ...guarded,
      plugin: this.#plugin,
      ...(iq && { iq: iq.map((handler) => this.#copy(handler)) }),
      ...(commands && { commands: commands.map((command) => this.#copy(command)) }),
      ...(service && { service: (host) => this.#service(service(host), host as Kernel) }),
    };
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
        if (bounce !== undefined) this.#hostOf(kernel).submit(bounce);
        throw error;
      }
    };
    return service && { ...this.#copy(service), ...this.#copy({ receive }) };
  }

  #copy<T extends object>(given: T): T {
    return copyMembers(given, (name, hook) => (...args) => {
      if (args[0] instanceof Kernel) args[0] = this.#hostOf(args[0]);
      return this.#call(name, () => hook(...args));
    });
  }

  #call(hook: string, call: () => unknown): unknown {
    try {
      const result = call();
      if (isTask(result)) return this.#task(hook, result);
      if (resultTypes.get(hook)?.includes(typeof result) === false)
        throw new TypeError(`${hook} must return an Element, null or a StanzaError, and not ${typeof result}`);
      if (result instanceof Promise && !awaitedHooks.includes(hook))
        result.catch((error: unknown) => this.#report(hook, error));
      // The result of a command may have a hook of its own.
      return hook === 'run' && 'afterwards' in Object(result) ? this.#copy(result as object) : result;
    } catch (error) {
      return this.#recover(hook, error);
    }
  }

  *#task(hook: string, task: Task<unknown>): Task<unknown> {
    try {
      const result = yield* task;
      return this.#call(hook, () => result);
    } catch (error) {
      if (error instanceof StoreFailure) throw error;
      return this.#recover(hook, error);
    }
  }

  #recover(hook: string, error: unknown): unknown {
    if (!fallbacks.has(hook))
      throw error instanceof PluginFailure ? error : new PluginFailure(this.#plugin, hook, error);
    this.#report(hook, error);
    return fallbacks.get(hook);
  }

  #report(hook: string, error: unknown): void {
    this.#log.error(...new PluginFailure(this.#plugin, hook, error).logLine());
  }

  /** A core throws when it is used between its steps, and in a timer of the plugin that would end the process. */
  #hostOf(kernel: Kernel): Host {
    const known = this.#hosts.get(kernel);
    if (known !== undefined) return known;
    const own: Required<Pick<Host, 'submit' | 'request'>> & Pick<Kernel, 'run'> = {
      submit: (stanza) =>
        kernel.isBetweenSteps
          ? void this.#send(stanza).catch((error: unknown) => this.#report('host.submit', error))
          : kernel.submit(stanza),
      request: (question, answered) => {
        const guarded = this.#copy({ answered });
        if (!kernel.isBetweenSteps) return kernel.request(question, guarded.answered);
        this.#report('host.request', new Error('host.request works only before the first await of a hook'));
        guarded.answered(undefined);
      },
      run: (task, ...rest) =>
        kernel.isBetweenSteps
          ? this.#report('host.run', new Error('host.run works only before the first await of a hook'))
          : kernel.run(this.#task('task', task) as typeof task, ...rest),
    };
    // A proxy, since a plugin may export extensions of the package, which use the whole kernel.
    const host = new Proxy(kernel, {
      get(_kernel, name) {
        const member: unknown = Reflect.get(Object.hasOwn(own, name) ? own : kernel, name);
        return typeof member === 'function' ? (member as Hook).bind(kernel) : member;
      },
    });
    this.#hosts.set(kernel, host);
    return host;
  }
}

/** Copies an object, which may be frozen or of a class. Its methods keep their `this`, and pass through `wrap`. */
export function copyMembers<T extends object>(given: T, wrap = (_name: string, method: Hook): Hook => method): T {
  const copy: Record<string, unknown> = {};
  for (let each: object | null = given; each !== null && each !== Object.prototype; each = Reflect.getPrototypeOf(each))
    for (const name of Object.getOwnPropertyNames(each).filter((key) => key !== 'constructor')) {
      const member: unknown = Reflect.get(given, name);
      copy[name] = typeof member === 'function' ? wrap(name, (member as Hook).bind(given)) : member;
    }
  return copy as T;
}
