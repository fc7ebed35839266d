/** Parses an LDAP filter, in whose values each `\XX` is one byte. Spec: RFC 4515 §3. @module */
import { isUtf8 } from 'node:buffer';
import { AndFilter, EqualityFilter, FilterParser, NotFilter, OrFilter, SubstringFilter } from 'ldapts';
import type { Filter } from 'ldapts';

/** @throws Error when the filter is malformed, or has bytes that are not UTF-8 anywhere but in an equality */
export function parseFilter(text: string): Filter {
  // ldapts takes each escape for a Latin-1 character. Once all else is escaped too, each character is one byte.
  const escaped = text.replace(/\P{ASCII}+/gu, (run) => Buffer.from(run).toString('hex').replace(/../g, '\\$&'));
  const filter = FilterParser.parseString(escaped);
  decodeValues(filter);
  return filter;
}

function decodeValues(filter: Filter): void {
  if (filter instanceof AndFilter || filter instanceof OrFilter) filter.filters.forEach(decodeValues);
  else if (filter instanceof NotFilter) decodeValues(filter.filter);
  else if (filter instanceof EqualityFilter) filter.value = Buffer.from(String(filter.value), 'latin1');
  else if (filter instanceof SubstringFilter) {
    filter.initial = textOf(filter.initial);
    filter.any = filter.any.map(textOf);
    filter.final = textOf(filter.final);
  } else if ('value' in filter) filter.value = textOf(String(filter.value));
}

/** ldapts can send other bytes than UTF-8 only in an equality. */
function textOf(latin1: string): string {
  const bytes = Buffer.from(latin1, 'latin1');
  if (isUtf8(bytes)) return bytes.toString();
  throw new Error('escaped bytes that are not UTF-8 can only be compared with =, and without *');
}
