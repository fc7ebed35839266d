/** How a directory says that a password is right, but has to be changed before it opens anything. Spec:
 *  draft-behera-ldap-password-policy-11 §6. @module */
import { Control, InvalidCredentialsError } from 'ldapts';
import type { BerReader } from 'ldapts';

const errorTag = 0x81;
const [passwordExpired, changeAfterReset] = [0, 2];

/** Active Directory has no such control. It refuses the bind, with ERROR_PASSWORD_EXPIRED (532) or
 *  ERROR_PASSWORD_MUST_CHANGE (773) in the message. */
const activeDirectoryCodes = /\bdata (532|773)\b/;

/** Asks for the state of the password with one bind. ldapts parses the answer into the control of the request. */
export class PasswordPolicyControl extends Control {
  #error: number | undefined;

  constructor() {
    super('1.3.6.1.4.1.42.2.27.8.5.1');
  }

  /** Whether the password must be changed. After a reset by an administrator, the bind succeeds all the same.
   *  @param refusal the error of the bind, if it has failed */
  demandsChange(refusal?: unknown): boolean {
    if (refusal instanceof InvalidCredentialsError && activeDirectoryCodes.test(refusal.message)) return true;
    return this.#error === passwordExpired || this.#error === changeAfterReset;
  }

  protected override parseControl(reader: BerReader): void {
    if (reader.readSequence() === null) return;
    for (let tag = reader.peek(); tag !== null; tag = reader.peek()) {
      const value = reader.readString(tag, true);
      if (value === null) throw new Error('its password policy control is malformed');
      if (tag === errorTag) this.#error = value[0];
    }
  }
}
