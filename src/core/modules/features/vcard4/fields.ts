/** Translates single fields between the old vCard and vCard4. Spec: XEP-0292, XEP-0054, RFC 6351. Not here: where a
 *  profile is kept (conversion.ts), the picture (../pep/avatars.ts). @module */
import { Element } from 'ltx';
import { ownChildren, ownText } from '../../../stanzas/stanza.ts';
import { tel, xmpp, type Scheme } from './uris.ts';

/** A kind of field that both formats have. */
interface Kind {
  /** The name of the field's element in the old vCard. */
  readonly old: string;
  /** The name of the field's property in vCard4. */
  readonly property: string;
  /** Maps each child of the property to a child of the old element. An empty name means that element's own text. */
  readonly values: Readonly<Record<string, string>>;
  /** The scheme that converts between the old field's text and a URI. */
  readonly scheme?: Scheme;
  /** Whether a text without a URI may be written as text (RFC 6350 §6.4.1). */
  readonly takesText?: true;
  /** The types that the old format has as empty elements. */
  readonly types?: readonly string[];
}

const places = ['home', 'work'];

const kinds: readonly Kind[] = [
  { old: 'FN', property: 'fn', values: { text: '' } },
  {
    old: 'N',
    property: 'n',
    values: { surname: 'FAMILY', given: 'GIVEN', additional: 'MIDDLE', prefix: 'PREFIX', suffix: 'SUFFIX' },
  },
  { old: 'NICKNAME', property: 'nickname', values: { text: '' } },
  { old: 'BDAY', property: 'bday', values: { date: '' } },
  { old: 'TITLE', property: 'title', values: { text: '' } },
  { old: 'ROLE', property: 'role', values: { text: '' } },
  { old: 'ORG', property: 'org', values: { text: 'ORGNAME' } },
  { old: 'URL', property: 'url', values: { uri: '' } },
  // Clients show DESC as the text about a user, so it is the first choice for a note.
  { old: 'DESC', property: 'note', values: { text: '' } },
  { old: 'NOTE', property: 'note', values: { text: '' } },
  { old: 'JABBERID', property: 'impp', values: { uri: '' }, scheme: xmpp },
  { old: 'EMAIL', property: 'email', values: { text: 'USERID' }, types: places },
  {
    old: 'TEL',
    property: 'tel',
    values: { uri: 'NUMBER' },
    scheme: tel,
    takesText: true,
    types: [...places, 'voice', 'fax', 'cell', 'video', 'pager'],
  },
  {
    old: 'ADR',
    property: 'adr',
    values: {
      pobox: 'POBOX',
      ext: 'EXTADD',
      street: 'STREET',
      locality: 'LOCALITY',
      region: 'REGION',
      code: 'PCODE',
      country: 'CTRY',
    },
    types: places,
  },
];

/** A field of an old vCard as a property; undefined if it is empty, or vCard4 has none for it. */
export function propertyOf(field: Element): Element | undefined {
  const kind = field.attrs.xmlns === undefined ? kinds.find(({ old }) => old === field.name) : undefined;
  if (kind === undefined) return undefined;
  const { values, types = [] } = kind;
  const texts = Object.entries(values)
    .map(([name, old]) => ({ name, text: old === '' ? field.getText() : ownText(field, old) }))
    .filter(({ text }) => text.trim() !== '')
    .flatMap(({ name, text }) => {
      const value = kind.scheme === undefined ? text : kind.scheme.uriOf(text);
      return value !== undefined ? { name, text: value } : kind.takesText ? { name: 'text', text } : [];
    });
  if (texts.length === 0) return undefined;
  const property = new Element(kind.property);
  const own = types.filter((type) => ownChildren(field, type.toUpperCase()).length > 0);
  const list = own.length === 0 ? undefined : property.c('parameters').c('type');
  for (const type of own) list?.c('text').t(type);
  for (const { name, text } of texts) property.c(name).t(text);
  return property;
}

/** A property as a field of an old vCard; undefined if it is empty, or the old format has none for it. */
export function fieldOf(property: Element): Element | undefined {
  const kind = property.attrs.xmlns === undefined ? kinds.find((each) => each.property === property.name) : undefined;
  if (kind === undefined) return undefined;
  const field = new Element(kind.old);
  const lists = ownChildren(property, 'parameters').flatMap((parameters) => ownChildren(parameters, 'type'));
  const own = lists.flatMap((list) => ownChildren(list, 'text')).map((type) => type.getText().toLowerCase());
  for (const type of kind.types ?? []) if (own.includes(type)) field.c(type.toUpperCase());
  let hasValue = false;
  for (const [name, old] of Object.entries(kind.values)) {
    const text = valueIn(property, name, kind);
    if (text.trim() === '') continue;
    (old === '' ? field : field.c(old)).t(text);
    hasValue = true;
  }
  return hasValue ? field : undefined;
}

/** The old format has one text where vCard4 may have several. A date or a number may also be given as free text. */
function valueIn(property: Element, name: string, { scheme, takesText, values }: Kind): string {
  const textsOf = (child: string): string[] => ownChildren(property, child).map((value) => value.getText());
  if (scheme !== undefined)
    return textsOf(name).flatMap((uri) => scheme.textOf(uri) ?? [])[0] ?? (takesText && textsOf('text')[0]) ?? '';
  const own = textsOf(name);
  const isSingle = Object.keys(values).length === 1;
  return (own.length === 0 && isSingle ? textsOf('text') : own).filter((text) => text !== '').join(', ');
}
