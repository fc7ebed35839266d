/** What the operator has granted to a component, and which of its stanzas make use of that. Spec: XEP-0356 §4.1, §4.2,
 *  §5.2, §6.2, §7.2. Not here: what such a stanza does (use.ts). @module */
import { Element } from 'ltx';
import type { CoreConfig, PrivilegeAccess, Privileges } from '../../../config/config.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { childIn } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';

/** Whether an access covers requests of a type. */
export const covers = (access: PrivilegeAccess | undefined, type: string | undefined): boolean =>
  (type === 'get' || type === 'set') && (access === 'both' || access === type);

export const getsPushes = ({ roster, rosterPush = true }: Privileges): boolean => rosterPush && covers(roster, 'get');

export const seesAccounts = ({ presence = 'none' }: Privileges): boolean => presence !== 'none';

/** §7.4 ties this to the right to read rosters. */
export const seesContacts = ({ presence, roster }: Privileges): boolean =>
  presence === 'roster' && covers(roster, 'get');

/** The privileges of the component of a domain; undefined if it has none. */
export function grantOf({ components }: CoreConfig, domain: string): Privileges | undefined {
  const grant = components?.find((each) => each.domain === domain)?.privileges;
  if (grant === undefined) return undefined;
  const { roster, message, presence, iq = {} } = grant;
  return [roster, message, presence, ...Object.values(iq)].some((type = 'none') => type !== 'none') ? grant : undefined;
}

/** The message that tells a component its privileges. */
export function advertisement(grant: Privileges, from: string, to: string): Element {
  const { roster = 'none', message = 'none', iq = {} } = grant;
  const stanza = new Element('message', { from, to });
  const list = stanza.c('privilege', { xmlns: NS.privilege });
  if (roster !== 'none') list.c('perm', { access: 'roster', type: roster, push: String(getsPushes(grant)) });
  if (message !== 'none') list.c('perm', { access: 'message', type: message });
  const namespaces = Object.entries(iq).filter(([, type]) => type !== 'none');
  if (namespaces.length > 0) {
    const perm = list.c('perm', { access: 'iq' });
    for (const [ns, type] of namespaces) perm.c('namespace', { ns, type });
  }
  if (seesAccounts(grant))
    list.c('perm', { access: 'presence', type: seesContacts(grant) ? 'roster' : 'managed_entity' });
  return stanza;
}

/** The element by which a stanza for the accounts' domain asks for a privilege; undefined for an ordinary stanza. */
export function privilegedPartOf(config: CoreConfig, stanza: Element, to: Jid): Element | undefined {
  const { type } = stanza.attrs;
  if (to.domain !== config.domain || type === 'error') return undefined;
  if (stanza.name === 'message') return to.local === undefined ? childIn(stanza, 'privilege', NS.privilege) : undefined;
  if (stanza.name !== 'iq' || type === 'result') return undefined;
  return childIn(stanza, 'privileged_iq', NS.privilege) ?? childIn(stanza, 'query', NS.roster);
}
