/** Checks a history of the simulation that is written out, and so stays the same when the generator changes. @module */
import { check, type CheckOptions } from '../../../properties/simulator/check.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import type { Profile, Settings } from '../../../properties/simulator/generator/settings.ts';

export const [JULIET, JULIET_DESK, ROMEO, ROMEO_DESK, NURSE, NURSE_DESK] = [0, 1, 2, 3, 4, 5];

/** How settings differ from the plain ones. The `seed` decides the latencies, on which a race depends. */
export type Changes = Partial<Settings> & Pick<Settings, 'seed'>;

/** What goes wrong in these acts.
 *  @param devices how their profiles differ from the plain one */
export async function faultOf(
  changes: Changes,
  devices: Readonly<Record<number, Partial<Profile>>>,
  acts: Act[],
  wrong?: CheckOptions,
): Promise<string | undefined> {
  const profiles = Array.from({ length: DEVICES }, (_, device) => ({ ...plainProfile, ...devices[device] }));
  return (await check({ settings: { ...plainSettings, profiles, ...changes }, acts }, wrong))?.fault;
}
