/** Parses an LDAP filter, in whose values each `\XX` is one byte. Spec: RFC 4515 §3. @module */
import { isUtf8 } from 'node:buffer';
import { AndFilter, EqualityFilter, FilterParser, NotFilter, OrFilter, SubstringFilter } from 'ldapts';
import type { Filter } from 'ldapts';

/** An item, and what ldapts takes for its attribute. */
const items = /(?<=^|\()([\w.;-]+)[^)]*/g;
/** A name or an OID, and its options (RFC 4512 §2.5). */
const attributeDescription = /^(?:\d+(?:\.\d+)+|[\w-]+)(?:;[\w-]+)*$/;

/** @throws Error when the filter is malformed, or has bytes that are not UTF-8 in anything but an equality */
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
    throw new Error(bytesOf((error as Error).message).toString(), { cause: error });
  }
}

function decoded(filter: Filter): Filter {
  if (filter instanceof EqualityFilter) filter.value = bytesOf(String(filter.value));
  else if (filter instanceof AndFilter || filter instanceof OrFilter) filter.filters = filter.filters.map(decoded);
  else if (filter instanceof NotFilter) filter.filter = decoded(filter.filter);
  else if (filter instanceof SubstringFilter) {
    filter.initial = textOf(filter.initial);
    filter.any = filter.any.map(textOf);
    filter.final = textOf(filter.final);
  } else if ('value' in filter) filter.value = textOf(String(filter.value));
  return filter;
}

const bytesOf = (latin1: string): Buffer => Buffer.from(latin1, 'latin1');

/** ldapts can send a binary value only in an equality. */
function textOf(latin1: string): string {
  if (!isUtf8(bytesOf(latin1))) throw new Error('An escape is not UTF-8. Write the letter itself.');
  return bytesOf(latin1).toString();
}
