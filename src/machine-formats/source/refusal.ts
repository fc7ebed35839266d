/** The error for a part of a machine's file that the server, the proofs and the exports can't all follow. @module */

export class UnsupportedMachineError extends Error {
  override readonly name = 'UnsupportedMachineError';
  /** `FILE:LINE` within the checkout. */
  readonly place: string;

  /** @param reason what isn't supported, and what to write instead */
  constructor(place: string, reason: string) {
    super(`${place}: ${reason}`);
    this.place = place;
  }
}

export function refuse(place: string, reason: string): never {
  throw new UnsupportedMachineError(place, reason);
}
