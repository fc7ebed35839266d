/** Names in a directory: user names as localparts, and distinguished names in a form that can be compared. Spec:
 *  XEP-0106, RFC 4514. @module */
import { prepareLocalpart } from '../../core/stanzas/jid.ts';

/** A localpart can't have these characters, so clients escape them (XEP-0106 §3.2), as Openfire does. */
const escapes = /\\(20|22|26|27|2f|3a|3c|3e|40|5c)/g;
const needingEscape = /[ "&'/:<>@]|\\(?=20|22|26|27|2f|3a|3c|3e|40|5c)/g;

/** The user name that a localpart stands for. */
export const nameOf = (localpart: string): string =>
  localpart.replace(escapes, (_, code: string) => String.fromCharCode(parseInt(code, 16)));

/** The localpart of a user name; undefined if no address can have it. */
export const localpartOf = (name: string): string | undefined =>
  prepareLocalpart(name.replace(needingEscape, (character) => `\\${character.charCodeAt(0).toString(16)}`));

/** The relative names of a distinguished name, each as its `type=value` pairs without escapes (RFC 4514 §3). */
export function partsOf(dn: string): readonly (readonly string[])[] {
  const rdns = dn.match(/(?:\\.|[^\\,])+/gs) ?? [];
  return rdns.map((rdn) =>
    (rdn.match(/(?:\\.|[^\\+])+/gs) ?? []).map((pair) =>
      unescaped(pair).replace(/\s+/g, ' ').replace(/ ?= ?/, '=').trim(),
    ),
  );
}

const unescaped = (text: string): string =>
  text.replace(/((?:\\[\da-f]{2})+)|\\(.)/gis, (_, bytes: string | undefined, character: string) =>
    bytes === undefined ? character : Buffer.from(bytes.replaceAll('\\', ''), 'hex').toString(),
  );

/** What {@link normalizeDn} changes beside the case. Most names have none of it, and there may be a million. */
const irregular = /[^ -~]|[\\+]|(^|[ ,=]) | ([,=]|$)/;

/** A text that is equal for all spellings of a distinguished name. A group has its members as somebody typed them. */
export function normalizeDn(dn: string): string {
  if (!irregular.test(dn)) return dn.toLowerCase();
  const normalized = (pair: string): string =>
    pair
      .normalize('NFKC')
      .toLowerCase()
      .replace(/[\\,+]/g, '\\$&');
  return partsOf(dn)
    .map((rdn) => rdn.map(normalized).sort().join('+'))
    .join(',');
}
