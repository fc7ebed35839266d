/** The host that the extensions of a plugin or a program get. A core throws when it is used between its steps, and in a
 *  plugin's timer that would end the process. Not here: their hooks (guard.ts). @module */
import type { Element } from 'ltx';
import type { Host } from '../../core/kernel/feature.ts';
import type { Kernel } from '../../core/kernel/kernel.ts';
import { StoreFailure, type Task } from '../../core/store/task.ts';
import { requestsOf, type Blame } from './blame.ts';
import type { Method } from './members.ts';

/** Sends a stanza at any time. */
export type Submit = (kernel: Kernel, stanza: Element) => void;

/** @param send sends a stanza from outside the core's steps */
export function submitOf(blame: Blame, send: (stanza: Element) => Promise<void>): Submit {
  return (kernel, stanza) =>
    kernel.isBetweenSteps
      ? void send(stanza).catch((error: unknown) => blame.report('host.submit', error))
      : kernel.submit(stanza);
}

/** Extensions may keep their state by host, so they always get the same one for a core.
 *  @param submit given for a plugin. A program has its server to send with, and its late calls throw. */
export function hostsOf(blame: Blame, submit: Submit | undefined): (kernel: Kernel) => Host {
  const hosts = new WeakMap<Kernel, Host>();
  return (kernel) => {
    return hosts.getOrInsertComputed(kernel, () => hostOf(kernel, blame, submit));
  };
}

function hostOf(kernel: Kernel, blame: Blame, submit: Submit | undefined): Host {
  const refuse = (call: string): void =>
    blame.report(call, new Error(`${call} works only before the first await of a hook`));
  function* blamed(task: Task<unknown>): Task<unknown> {
    try {
      return yield* requestsOf(task);
    } catch (error) {
      if (error instanceof StoreFailure) throw error;
      return blame.report('task', error);
    }
  }
  const own: Required<Pick<Host, 'submit' | 'request'>> & Pick<Kernel, 'run'> = {
    submit: (stanza) => (submit === undefined ? kernel.submit(stanza) : submit(kernel, stanza)),
    request(question, answered) {
      const tell: typeof answered = (...answer) => blame.tell('answered', () => answered(...answer));
      if (!kernel.isBetweenSteps || submit === undefined) return kernel.request(question, tell);
      refuse('host.request');
      tell(undefined);
    },
    run: (task, ...rest) =>
      kernel.isBetweenSteps ? refuse('host.run') : kernel.run(blamed(task) as typeof task, ...rest),
  };
  // A proxy, since the package's own extensions may be among them, which use the whole kernel.
  return new Proxy(kernel, {
    get(_kernel, name) {
      const member: unknown = Reflect.get(Object.hasOwn(own, name) ? own : kernel, name);
      return typeof member === 'function' ? (member as Method).bind(kernel) : member;
    },
  });
}
