/** The contact addresses of the server, such as those of its operators and for reports of abuse. Spec:
 *  XEP-0157. @module */
import type { Feature } from '../../kernel/feature.ts';

/** XEP-0157 §3. Without addresses there is no form: an empty one would say that there is nobody. */
export const contacts: Feature = {
  name: 'contacts',
  serverForms({ contacts: addresses = {} }) {
    const fields = Object.entries(addresses)
      .filter(([, uris]) => uris.length > 0)
      .map(([role, uris]) => [`${role}-addresses`, uris] as const);
    return fields.length === 0
      ? []
      : [{ type: 'http://jabber.org/network/serverinfo', fields: Object.fromEntries(fields) }];
  },
};
