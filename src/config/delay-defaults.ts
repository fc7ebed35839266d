/** The keys whose defaults are delays of the machines. config.schema.json repeats the numbers for editors, and the
 *  server takes them from here. Spec: DESIGN D21. @module */
import { machineDelays } from '../../machines/server/delays.ts';
import { timeLimits } from '../runtime/limits.ts';

export const delayDefaults: Readonly<Record<string, number>> = {
  drainTimeoutMs: machineDelays.drainTimeout,
  unauthenticatedTimeoutMs: machineDelays.unauthenticatedTimeout,
  'offline.waitMs': machineDelays.offlineWait,
  'resumption.seconds': machineDelays.resumptionTimeout / 1_000,
  's2s.waitMs': machineDelays.linkTimeout,
  ...Object.fromEntries(Object.entries(timeLimits).map(([name, ms]) => [`limits.${name}`, ms])),
};
