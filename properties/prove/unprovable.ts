/** The error for a machine of which the proofs can say nothing. @module */

/** A machine has something that no formula stands for. The message says what it is, and what to write instead. */
export class UnprovableError extends Error {
  override readonly name = 'UnprovableError';
}
