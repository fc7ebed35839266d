/** Which fields of a user's data hold secrets, judged by their names. Not here: the secrets of XMPP
 *  (src/core/watching/redaction.ts). @module */

const endings = 'pass(word|wd|phrase|code)(hash)?|secrets?|token|credentials?|authorization|cookies?';
const keys = '(api|access|auth|client|encryption|license|master|private|secret|server|session|signing|stored)keys?';
const wholeNames = 'pass|pwd|pin|otp|jwt|cvv|cvc|salt|digest|bearer';
const secretName = new RegExp(`(${endings}|${keys})$|^(${wholeNames})$`, 'i');

/** Whether a field's name says that it holds a secret, in any of the usual spellings.
 *  @example
 *  ['apiKey', 'API_KEY', 'x-api-key', 'tokenCount'].map(isSecretName); // [true, true, true, false] */
export const isSecretName = (name: string): boolean => secretName.test(name.replaceAll(/[-_ ]/g, ''));
