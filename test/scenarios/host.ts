/** The stanza host that a scenario's comments ask for. @module */
import { StanzaHostWorld } from '../support/world/stanza-host.ts';

export const isForHosts = (text: string): boolean => !/^# Only on a whole server$/m.test(text);

/** Scenarios about rooms get those of a whole server, as another domain. A client answers only what its scenario says,
 *  so the host asks it for no sign of life, as the other servers don't when a scenario moves their clocks. */
export const hostFor = (text: string, isLate = false): Promise<StanzaHostWorld> =>
  StanzaHostWorld.start({
    isLate,
    hasWholeRooms: /^# Needs: (.*, )?rooms/m.test(text),
    limits: { silenceMs: 2 ** 31 - 1 },
  });
