/** Hides the secrets in the events and contexts of a user's actors. The core's rules don't fit such data: they hide
 *  every text that begins with `<` and every field `data`, and know no `apiKey`. @module */
import { REDACTED, redacted } from '../../core/watching/redaction.ts';
import type { Redaction } from '../../core/watching/redaction.ts';
import { isSecretName } from './secret-names.ts';

/** An actor may carry XMPP, whose secrets the core's rules know. */
const xmpp = /^<((message|presence|iq|handshake|(db|stream):\w+)[\s/>]|[^<>]*\sxmlns=["'](jabber:|urn:(xmpp|ietf):))/;

/** A copy in which secrets are replaced.
 *  @param value as `bounded` leaves it
 *  @example
 *  withoutSecrets({ apiKey: 'k', note: '<3 you' }, { keepBodies: false }); // { apiKey: 'redacted', note: '<3 you' } */
export function withoutSecrets(value: unknown, redaction: Redaction): unknown {
  if (typeof value === 'string') return xmpp.test(value) ? redacted(value, redaction) : value;
  if (typeof value !== 'object' || value === null) return value;
  const field = (name: unknown, inner: unknown): unknown =>
    typeof name === 'string' && isSecretName(name) && saysSomething(inner)
      ? REDACTED
      : withoutSecrets(inner, redaction);
  if (!Array.isArray(value)) {
    return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, field(name, inner)]));
  }
  // The entries of a Map, and lists of HTTP headers, are pairs of a name and a value.
  return value.map((item: unknown) =>
    Array.isArray(item) && item.length === 2
      ? [withoutSecrets(item[0], redaction), field(item[0], item[1])]
      : withoutSecrets(item, redaction),
  );
}

/** That a secret is missing, or that there is one, is no secret. */
const saysSomething = (value: unknown): boolean =>
  value !== undefined && value !== null && value !== '' && typeof value !== 'boolean';
