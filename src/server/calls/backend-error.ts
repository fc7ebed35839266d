/** The error with which a server refuses a call of backend code. @module */
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';

/** The server has refused a call, or could not carry it out. A malformed argument is a `TypeError` instead.
 *  @public
 *  @example
 *  const ports = { c2s: false, c2sTls: false, http: false, https: false } as const;
 *  const server = await createServer({ memory: true, ports, logLevel: 'warn' });
 *  const error = await server.rooms.post('nowhere', { body: 'Hello?' }).catch((thrown: unknown) => thrown);
 *  error instanceof BackendError && error.condition; // 'item-not-found'
 *  await server.stop(); */
export class BackendError extends Error {
  override readonly name = 'BackendError';
  /** The condition that a client would have got (RFC 6120 §8.3.3); `service-unavailable` after `stop`. */
  readonly condition: StanzaErrorCondition;

  constructor(condition: StanzaErrorCondition, message: string) {
    super(message);
    this.condition = condition;
  }
}
