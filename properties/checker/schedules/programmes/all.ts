/** The programmes whose every schedule is played: small, and each about one race. Its bounds are what is
 *  written there: so many clients, these stanzas, one store for each server. @module */
import type { Programme } from '../programme.ts';
import { archiveProgrammes } from './archive.ts';
import { asideProgrammes } from './aside.ts';
import { linkProgrammes } from './links.ts';
import { messageProgrammes } from './messages.ts';
import { presenceProgrammes } from './presence.ts';
import { privacyProgrammes } from './privacy.ts';
import { returnProgrammes } from './returns.ts';
import { roomProgrammes, roomProgrammesOfOurs } from './rooms.ts';

/** The programmes of one server. */
export const localProgrammes: readonly Programme[] = [
  ...messageProgrammes,
  ...asideProgrammes,
  ...presenceProgrammes,
  ...returnProgrammes,
  ...archiveProgrammes,
];

/** The programmes of two servers. Those about rooms are played with the model, and with the rooms of this project. */
export const federatedProgrammes: readonly Programme[] = [
  ...linkProgrammes,
  ...roomProgrammes,
  ...roomProgrammes.map((each): Programme => ({ ...each, name: `${each.name}, in a room of ours`, roomsAre: 'real' })),
  ...roomProgrammesOfOurs,
  ...privacyProgrammes,
];

export const programmes: readonly Programme[] = [...localProgrammes, ...federatedProgrammes];

/** @throws RangeError if no programme has that name */
export function programmeNamed(wanted: string): Programme {
  const programme = programmes.find(({ name }) => name === wanted);
  if (programme === undefined) throw new RangeError(`no programme ${wanted}`);
  return programme;
}
