/** Which programmes the tests play themselves. `npm run explore` plays all, and is a test too (checks.long.test.ts).
 *  @module */
import { countsOf } from '../../properties/checker/schedules/counts.ts';
import type { Programme } from '../../properties/checker/schedules/programme.ts';

/** Whether a programme has few schedules. */
export const isSmall = (programme: Programme): boolean => countsOf(programme).schedules < 100;
