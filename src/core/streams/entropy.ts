/** The unpredictable characters of a stream between a restart and the peer's next header, which brings fresh ones.
 *  Spec: RFC 6120 §4.3.3, §4.7.3. @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';

/** What a restarted stream takes its id from if an error ends it before the peer's header. Only the first 32
 *  characters count: a trace keeps no more, and its replay must come to the same id. */
export const entropyAfterRestart = (entropy: string): string => sha256(utf8ToBytes(entropy.slice(0, 32))).toHex();
