/** Parses an LDAP filter, in whose values each `\XX` is one byte. Spec: RFC 4515 §3. @module */
import { isUtf8 } from 'node:buffer';
import {
  AndFilter,
  EqualityFilter,
  ExtensibleFilter,
  FilterParser,
  NotFilter,
  OrFilter,
  SubstringFilter,
} from 'ldapts';
import type { Filter } from 'ldapts';

/** An attribute at the start of an item: a name or an OID, and its options (RFC 4512 §2.5). */
const attributes = /(?<=^|\()(?:\d+(?:\.\d+)+|[\w-]+)(?:;[\w-]+)*/g;

/** ldapts refuses `.` and `;` in an attribute, so they pass its parser as `_` and their code. */
const masked = (attribute: string): string =>
  attribute.replace(/[.;_]/g, (character) => `_${character.charCodeAt(0).toString(16)}`);
const unmasked = (attribute: string): string =>
  attribute.replace(/_(2e|3b|5f)/g, (_, code: string) => String.fromCharCode(parseInt(code, 16)));

/** @throws Error when the filter is malformed, or has bytes that are not UTF-8 anywhere but in an equality */
export function parseFilter(text: string): Filter {
  // ldapts takes each escape for a Latin-1 character. Once all else is escaped too, each character is one byte.
  const escaped = text.replace(/\P{ASCII}+/gu, (run) => Buffer.from(run).toString('hex').replace(/../g, '\\$&'));
  let filter: Filter;
  try {
    filter = FilterParser.parseString(escaped.replace(attributes, masked));
  } catch (error) {
    throw new Error(unmasked((error as Error).message), { cause: error });
  }
  decode(filter);
  return filter;
}

function decode(filter: Filter): void {
  if (filter instanceof ExtensibleFilter) filter.matchType = unmasked(filter.matchType);
  else if ('attribute' in filter) filter.attribute = unmasked(String(filter.attribute));
  if (filter instanceof AndFilter || filter instanceof OrFilter) filter.filters.forEach(decode);
  else if (filter instanceof NotFilter) decode(filter.filter);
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
