/** The mark of a disabled account: it keeps its data and gets messages, but nobody can log in to it. The mark is a
 *  document of the account, so every store can keep it. Spec: XEP-0133 §4.3, §4.4. Not here: the refusal of a login
 *  (src/runtime/logins/disabled.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store, StoreRequest } from '../store/store.ts';

const document = { space: 'urn:waystate:disabled', key: '' } as const;
const disabledXml = `<disabled xmlns="${document.space}"/>`;
/** A store has no operation that removes a document. */
const enabledXml = `<enabled xmlns="${document.space}"/>`;

/** The store request that reads the mark; {@link isDisabledMark} judges the reply. */
export const readDisabled = (account: BareJid): Extract<StoreRequest, { op: 'document.read' }> => ({
  op: 'document.read',
  account,
  ...document,
});

export const isDisabledMark = (xml: string | null): boolean => xml === disabledXml;

/** Whether an account is disabled. A loop of your own asks this before each `sasl.succeeded`.
 *  @throws (rejects) when the store fails
 *  @public
 *  @example
 *  import { memoryStore } from 'waystate';
 *  await isAccountDisabled(memoryStore(), 'juliet@capulet.lit' as BareJid); // false */
export async function isAccountDisabled(store: Store, account: BareJid): Promise<boolean> {
  return isDisabledMark(await store.perform(readDisabled(account)));
}

/** The store request that disables or enables an account. The store refuses it if the account does not exist. */
export function writeDisabled(account: BareJid, isDisabled: boolean): Extract<StoreRequest, { op: 'document.write' }> {
  return { op: 'document.write', account, ...document, xml: isDisabled ? disabledXml : enabledXml };
}
