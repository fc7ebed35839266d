/** When the renewal of a certificate is overdue. @module */

const dayMs = 86_400_000;

/** The validity of a certificate, in milliseconds since the epoch. */
export interface Validity {
  readonly begins: number;
  readonly expires: number;
}

/** Whether a certificate has less than so many days left, and less than a quarter of its validity. ACME clients renew
 *  when a third or a half is left, and some certificates are issued for only six days. */
export function isOverdue({ begins, expires }: Validity, days: number): boolean {
  return expires - Date.now() < Math.min(days * dayMs, (expires - begins) / 4);
}
