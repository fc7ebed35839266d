/** The client's side of the mechanisms for tokens, written from draft-schmaus-kitten-sasl-ht-09 and not from the
 *  server's sources. @module */
import { createHmac } from 'node:crypto';

const hash = (token: string, side: string, binding: Uint8Array): Buffer =>
  createHmac('sha256', token).update(side).update(binding).digest();

/** `initiator-msg`, in base64. */
export const shown = (username: string, token: string, binding: Uint8Array = new Uint8Array()): string =>
  Buffer.concat([Buffer.from(`${username}\0`), hash(token, 'Initiator', binding)]).toString('base64');

/** Whether `responder-msg` proves that the server knows the token. */
export const isAnswered = (data: string | undefined, token: string, binding: Uint8Array = new Uint8Array()): boolean =>
  data === hash(token, 'Responder', binding).toString('base64');
