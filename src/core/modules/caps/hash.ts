/** The capabilities hash of a disco#info result. Spec: XEP-0115 §5, XEP-0390 §4. Not here: who asks for it, and who is
 *  believed (capabilities.ts). @module */
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import { sha3_256 } from '@noble/hashes/sha3.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { Element } from 'ltx';
import { childElements, ownChildren } from '../../stanzas/stanza.ts';
import { NS } from '../../xml/namespaces.ts';

type Hash = (message: Uint8Array) => Uint8Array;

/** The hash functions, by their names in XEP-0300 §3. */
const hashes: ReadonlyMap<string, Hash> = new Map([
  ['sha-1', sha1],
  ['sha-256', sha256],
  ['sha-512', sha512],
  ['sha3-256', sha3_256],
]);

/** Whether hashes of this kind can be made. */
export const isKnownHash = (algorithm: string): boolean => hashes.has(algorithm);

/** Compares texts by their UTF-8 octets, which is code point order. JavaScript's order differs beyond the basic
 *  plane. */
function byOctets(a: string, b: string): number {
  const [left, right] = [[...a], [...b]];
  const at = left.findIndex((character, index) => character !== right[index]);
  return at === -1 ? left.length - right.length : (left[at]?.codePointAt(0) ?? 0) - (right[at]?.codePointAt(0) ?? -1);
}

const sorted = (texts: readonly string[]): readonly string[] => texts.toSorted(byOctets);

/** The parts of `<query/>` that count: a form by its fields, each with its values. */
interface Parts {
  readonly identities: readonly (readonly [category: string, type: string, lang: string, name: string])[];
  readonly features: readonly string[];
  readonly forms: readonly (readonly (readonly [name: string, values: readonly string[]])[])[];
}

function partsOf(info: Element): Parts {
  const attributes = ({ attrs }: Element, ...names: string[]): string[] => names.map((name) => attrs[name] ?? '');
  return {
    identities: ownChildren(info, 'identity').map(
      (each) => attributes(each, 'category', 'type', 'xml:lang', 'name') as [string, string, string, string],
    ),
    features: ownChildren(info, 'feature').map(({ attrs }) => attrs.var ?? ''),
    forms: childElements(info)
      .filter(({ name, attrs }) => name === 'x' && attrs.xmlns === NS.dataForms)
      .map((form) =>
        ownChildren(form, 'field').map(
          (field) => [field.attrs.var ?? '', ownChildren(field, 'value').map((value) => value.getText())] as const,
        ),
      ),
  };
}

const isDoubled = (texts: readonly string[]): boolean => new Set(texts).size < texts.length;

/** The hash of XEP-0115 §5.1; undefined for what is ill-formed (§5.4), and for what could be mistaken for something
 *  else: `<` separates the parts.
 *  @param info `<query/>` of disco#info */
export function verificationOf(info: Element, algorithm: string): string | undefined {
  const { identities, features, forms } = partsOf(info);
  const people = identities.map((identity) => identity.join('/'));
  const typed = forms.flatMap((form) => {
    const type = form.find(([name]) => name === 'FORM_TYPE')?.[1] ?? [];
    return type.length === 1 && type[0] !== undefined
      ? [{ type: type[0], fields: form.filter(([name]) => name !== 'FORM_TYPE') }]
      : [];
  });
  const types = typed.map(({ type }) => type);
  const texts = [...people, ...features, ...forms.flat(2).flat()];
  if (isDoubled(people) || isDoubled(features) || isDoubled(types) || texts.some((text) => text.includes('<')))
    return undefined;
  const written = typed
    .toSorted((a, b) => byOctets(a.type, b.type))
    .map(({ type, fields }) => [
      type,
      ...fields.toSorted(([a], [b]) => byOctets(a, b)).flatMap(([name, values]) => [name, ...sorted(values)]),
    ]);
  return hashed(
    algorithm,
    [...sorted(people), ...sorted(features), ...written.flat()].map((text) => `${text}<`).join(''),
  );
}

/** The hash of XEP-0390 §4.1, whose separators are in no XML. */
export function capabilityHashOf(info: Element, algorithm: string): string | undefined {
  const { identities, features, forms } = partsOf(info);
  const ended = (texts: readonly string[], end: string): string => texts.map((text) => text + end).join('');
  const fields = (form: Parts['forms'][number]): readonly string[] =>
    form.map(([name, values]) => `${name}\u001F${ended(sorted(values), '\u001F')}`);
  return hashed(
    algorithm,
    [
      ended(sorted(features.map((feature) => `${feature}\u001F`)), ''),
      ended(sorted(identities.map((identity) => ended(identity, '\u001F'))), '\u001E'),
      ended(sorted(forms.map((form) => ended(sorted(fields(form)), '\u001E'))), '\u001D'),
    ]
      .map((part) => `${part}\u001C`)
      .join(''),
  );
}

function hashed(algorithm: string, text: string): string | undefined {
  const hash = hashes.get(algorithm);
  return hash?.(utf8ToBytes(text)).toBase64();
}
