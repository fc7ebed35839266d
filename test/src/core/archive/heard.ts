/** What clients hear, for the tests of archives. @module */
import type { Element } from 'ltx';
import { NS } from '../../../../src/core/xml/namespaces.ts';

export { all } from '../../../support/world/all.ts';

/** The first identifier that a message has; empty without one. */
export const idIn = (message: Element | undefined): string =>
  message?.getChild('stanza-id', NS.stanzaIds)?.attrs.id ?? '';
