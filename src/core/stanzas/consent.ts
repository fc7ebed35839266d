/** The refusal of a change that would also delete or take away something that the request doesn't name. A program
 *  repeats the request with `confirm`; the console and the command line ask their user first. @module */
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import { StanzaError } from './error.ts';

const condition = 'unexpected-request';

/** @param consequence what would happen, in sentences on one line */
export const needsConsent = (consequence: string): StanzaError =>
  new StanzaError(condition, `${consequence}\nNothing is changed without "confirm".`);

/** What a person is asked to confirm; undefined for any other refusal. */
export const consequenceIn = (refusal: { condition: StanzaErrorCondition; message: string }): string | undefined =>
  refusal.condition === condition ? refusal.message.split('\n', 1)[0] : undefined;
