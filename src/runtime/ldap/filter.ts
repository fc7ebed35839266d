/** Parses an LDAP filter, in whose values each `\XX` is one byte. Spec: RFC 4515 §3. @module */
import { isUtf8 } from 'node:buffer';
import { AndFilter, EqualityFilter, FilterParser, NotFilter, OrFilter, SubstringFilter } from 'ldapts';
import type { Filter } from 'ldapts';

/** An item, and what ldapts takes for its attribute. */
const items = /(?<=^|\()([\w.;-]+)[^)]*/g;
/** A name or an OID, and its options (RFC 4512 §2.5). */
const attributeDescription = /^(?:\d+(?:\.\d+)+|[\w-]+)(?:;[\w-]+)*$/;

/** @throws Error when the filter is malformed */
export function parseFilter(text: string): Filter {
  for (const [item, attribute = ''] of text.matchAll(items))
    if (!attributeDescription.test(attribute)) throw new Error(`Invalid attribute name: ${item}`);
  // ldapts decodes a value's escapes all as UTF-8, or none. So each byte passes its parser as one Latin-1 character.
  const latin1 = Buffer.from(text)
    .toString('latin1')
    .replace(/\\([89a-f][\da-f])/gi, (_, code: string) => String.fromCharCode(parseInt(code, 16)));
  try {
    return decoded(FilterParser.parseString(latin1));
  } catch (error) {
    throw new Error(textOf((error as Error).message), { cause: error });
  }
}

function decoded(filter: Filter): Filter {
  if (filter instanceof EqualityFilter) return equalityOf(filter.attribute, String(filter.value));
  if (filter instanceof AndFilter || filter instanceof OrFilter) filter.filters = filter.filters.map(decoded);
  else if (filter instanceof NotFilter) filter.filter = decoded(filter.filter);
  else if (filter instanceof SubstringFilter) {
    filter.initial = textOf(filter.initial);
    filter.any = filter.any.map(textOf);
    filter.final = textOf(filter.final);
  } else if ('value' in filter) filter.value = textOf(String(filter.value));
  return filter;
}

/** Bytes that are not UTF-8 are a binary value, or text in Latin-1. Only the directory knows which the attribute has,
 *  so it is asked for both. ldapts can send such bytes only in an equality. */
function equalityOf(attribute: string, latin1: string): Filter {
  const bytes = Buffer.from(latin1, 'latin1');
  const exact = new EqualityFilter({ attribute, value: bytes });
  if (isUtf8(bytes) || /\p{Control}/u.test(textOf(latin1))) return exact;
  return new OrFilter({ filters: [exact, new EqualityFilter({ attribute, value: textOf(latin1) })] });
}

/** Reads bytes as UTF-8, and those that are none as Latin-1, in which filters of 0.3.0 have their escapes. */
const textOf = (latin1: string): string =>
  latin1.replace(/[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}/g, (sequence) => {
    const bytes = Buffer.from(sequence, 'latin1');
    return isUtf8(bytes) ? bytes.toString() : sequence;
  });
