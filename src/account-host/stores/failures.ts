/** The failures of a database that are not the fault of a message. @module */

/** Marks the driver's own error, so that a program still finds its class and code in `onError`. */
export function markTemporary(error: unknown): unknown {
  if (typeof error === 'object' && error !== null) Reflect.set(error, 'isTemporary', true);
  return error;
}

/** A process that has taken a store. Its `epoch` stands in the database until another process takes it. */
export interface Owner {
  readonly epoch: string;
  readonly onReplaced: () => void;
}

/** Fails a write of a former owner, and tells that owner. */
export function refuseFormerOwner(owner: Owner): never {
  owner.onReplaced();
  throw markTemporary(new Error('Another process has taken the store of these accounts.'));
}
