/** Whom and what the numbers in an act stand for. @module */
import type { Device } from '../client/device.ts';
import type { Site } from '../environment/site.ts';
import type { ActOf, Kind } from '../generator/acts.ts';
import type { World } from '../world.ts';

/** How some kinds of act are carried out. `id` names the act, and the messages that it sends. */
export type Performers<Some extends Kind> = { readonly [K in Some]: (world: World, act: ActOf<K>, id: string) => void };

export const deviceOf = ({ devices }: World, number: number): Device => devices[number] as Device;
export const serverOf = ({ sites }: World, number: number): Site => sites[number % sites.length] as Site;
export const homeOf = (world: World, { account }: Device): Site => world.siteOf(account) as Site;
export const roomOf = (world: World, number: number): string =>
  `${number < 2 ? 'hall' : 'crypt'}@rooms.${serverOf(world, number).domain}`;
export const nickOf = ({ account, name }: Device): string => `${account.split('@')[0]}-${name}`;

/** The device that an act is addressed to, if it is of another account than the actor's; else one that is. */
export function otherOf(world: World, { by, to }: { readonly by: number; readonly to: number }): Device {
  const isOwn = deviceOf(world, to).account === deviceOf(world, by).account;
  return deviceOf(world, isOwn ? (to + 2) % world.devices.length : to);
}
