/** Keeps the stored vCard in step with the vCard4 node. Everybody may read that vCard, also on a server to which it is
 *  exported, so it has no field from a node that is not public. Spec: XEP-0054 §3.3, XEP-0292. Not here: the requests
 *  (conversion.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { ask, type Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { sameAsIn, withChildren, withoutReplaced } from './profile.ts';

/** The spaces of two documents: the vCard, and the fields that it would have if the node were public. The latter keep
 *  what vCard4 can't express, such as an `ORGUNIT`. */
export const documents = { public: NS.vcardTemp, restricted: 'urn:waystate:restricted-vcard' } as const;

type Space = (typeof documents)[keyof typeof documents];

/** A vCard without fields. */
export const emptyVcard = (): Element => new Element('vCard', { xmlns: NS.vcardTemp });

export function* readVcard(account: BareJid, space: Space): Task<Element | undefined> {
  const xml = yield* ask({ op: 'document.read', account, space, key: '' });
  return xml === null ? undefined : parse(xml);
}

/** Writes the fields of a document, unless it has these already. */
export function* writeFields(account: BareJid, space: Space, fields: readonly Element[]): Task {
  const before = (yield* readVcard(account, space)) ?? emptyVcard();
  const xml = serialize(withChildren(before, fields));
  if (xml !== serialize(withChildren(before, childElements(before))))
    yield* ask({ op: 'document.write', account, space, key: '', xml });
}

/** The restricted fields that the item still has. */
export function* restrictedFields(account: BareJid, vcard4: Element | undefined): Task<readonly Element[]> {
  const stored = yield* readVcard(account, documents.restricted);
  return stored === undefined ? [] : sameAsIn(stored, vcard4);
}

/** Updates the stored vCard after a change of the node. A field that the former item had replaced is deleted, or its
 *  old value would reappear once the item has no property of that kind. */
export function* followNode(
  account: BareJid,
  former: Element | undefined,
  current: Element | undefined,
  isPublic: boolean,
): Task {
  const stored = (yield* readVcard(account, documents.public)) ?? emptyVcard();
  const vcard = former === undefined ? stored : withoutReplaced(stored, former, current);
  const isRestricted = !isPublic && current !== undefined;
  const moved = isRestricted ? sameAsIn(vcard, current) : [];
  const restricted = new Map(
    [...(yield* restrictedFields(account, current)), ...moved].map((field) => [serialize(field), field]),
  );
  yield* writeFields(account, documents.restricted, [...restricted.values()]);
  const rest = isRestricted ? withoutReplaced(vcard, current, undefined) : vcard;
  yield* writeFields(account, documents.public, childElements(rest));
}
