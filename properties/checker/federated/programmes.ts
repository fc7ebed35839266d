/** The programmes of two servers whose every schedule is played: small, and each about one race. @module */
import { messageProgrammes } from './message-programmes.ts';
import type { FederatedProgramme } from './programme.ts';
import { privacyProgrammes } from './privacy-programmes.ts';
import { withRealRooms } from './programme.ts';
import { roomProgrammes, roomProgrammesOfOurs } from './room-programmes.ts';

/** All of them; those about rooms with the model and with the rooms of this project. */
export const federatedProgrammes: readonly FederatedProgramme[] = [
  ...messageProgrammes,
  ...roomProgrammes,
  ...roomProgrammes.map(withRealRooms),
  ...roomProgrammesOfOurs,
  ...privacyProgrammes,
];
