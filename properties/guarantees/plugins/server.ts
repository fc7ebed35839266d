/** The server that a plugin's `start` gets in the simulation: the real calls and events, on a simulated process.
 *  @module */
import { isPromise } from '../../../src/core/kernel/hooks.ts';
import { defaultTimeoutMs } from '../../../src/core/kernel/promised.ts';
import { pluginApiOf } from '../../../src/embedded/api.ts';
import type { PluginServer } from '../../../src/embedded/server.ts';
import type { Log } from '../../../src/runtime/log.ts';
import type { OperatedServer } from '../../../src/server/operations/operation.ts';
import type { RealWork } from './real-work.ts';

/** These calls need ports, certificates, files or other machines. */
const UNSIMULATED = /^(metrics|admin\.(links\.test|messages\.explain|server\.(health|check|warnings|enableWebhooks)))$/;
/** These ask each process, and the simulated workers have no primary that would pass the question on. */
const UNSIMULATED_WITH_WORKERS = /^admin\.(sessions\.list|links\.|groups\.)/;

export interface Process {
  readonly operated: OperatedServer;
  readonly isLeader: boolean;
  readonly hasWorkers: boolean;
}

type Method = (...args: unknown[]) => unknown;

/** A copy of some nested methods, each of which has passed through `wrap` with its dotted name. */
function mapMethods(given: unknown, wrap: (name: string, method: Method) => Method, name = ''): unknown {
  if (typeof given === 'function') return wrap(name, given as Method);
  if (typeof given !== 'object' || given === null) return given;
  return Object.fromEntries(
    Object.entries(given).map(([key, member]) => [key, mapMethods(member, wrap, name ? `${name}.${key}` : key)]),
  );
}

/** @param refuse gives the error of a call that the simulation lacks */
export function simulatedServerOf(
  { operated, isLeader, hasWorkers }: Process,
  log: Log,
  work: RealWork,
  refuse: (call: string) => Error,
): PluginServer {
  // Each worker is told of a removal, and only one may report it.
  const engine = { ...operated.engine, isFirst: () => isLeader, isHomeOf: () => isLeader };
  const server = pluginApiOf({ ...operated, engine, log }, {});
  const held =
    (listener: Method): Method =>
    (value) => {
      const result = listener(value);
      return isPromise(result) ? work.hold(result, defaultTimeoutMs) : result;
    };
  return mapMethods(server, (name, method) => (...args) => {
    if (UNSIMULATED.test(name) || (hasWorkers && UNSIMULATED_WITH_WORKERS.test(name)))
      return Promise.reject(refuse(name));
    if (name === 'on' && typeof args[1] === 'function') return method(args[0], held(args[1] as Method));
    const result = method(...args);
    if (isPromise(result)) work.noteCall(result);
    return result;
  }) as PluginServer;
}
