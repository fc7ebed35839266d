/** All checks, in the order in which they are run and reported. @module */
import { accountChecks } from './account/check.ts';
import type { Check } from './check.ts';
import { endsCheck } from './ends/check.ts';
import { machineChecks } from './machines/checks.ts';
import { composedCheck } from './scopes.ts';
import { subscriptionChecks } from '../subscription.property.ts';

/** Every exhaustive check, by machines and by systems of them.
 *  @example
 *  const [scope] = checks.find(({ name }) => name === 'room alone')!.scopes;
 *  const { states, broken } = explore(scope!.system());
 *  states === scope?.pinned?.[0]; // true
 *  broken.size; // 0 */
export const checks: readonly Check[] = [
  composedCheck,
  ...subscriptionChecks,
  endsCheck,
  ...machineChecks,
  ...accountChecks,
];
