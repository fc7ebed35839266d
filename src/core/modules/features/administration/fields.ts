/** The fields that commands of the administration have in common: accounts and texts. Spec: XEP-0133 §8.2. @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { noSuchAccount } from '../../../accounts/changes.ts';
import type { Command, CommandCall, CommandForm, Host } from '../../../kernel/feature.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import type { FormField } from '../../../stanzas/forms.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { NS } from '../../../xml/namespaces.ts';

/** A command of the administration, by the end of its node. */
export const adminCommand = (
  node: string,
  name: string,
  rest: Omit<Command, 'node' | 'name' | 'formType'>,
): Command => ({ node: `${NS.admin}#${node}`, name, formType: NS.admin, ...rest });

export const accountField: FormField = { var: 'accountjid', type: 'jid-single', label: 'Account', isRequired: true };
export const accountsField: FormField = { var: 'accountjids', type: 'jid-multi', label: 'Accounts', isRequired: true };

/** A form for one or several accounts. */
export const formOf =
  (...fields: FormField[]) =>
  (): CommandForm => ({ fields });

/** The addresses that were filled in: of accounts of this server, or of their sessions. */
export function addressesIn({ config: { domain } }: Host, { values }: CommandCall): readonly Jid[] | StanzaError {
  const texts = [...(values.get('accountjid') ?? []), ...(values.get('accountjids') ?? [])].filter(
    (text) => text !== '',
  );
  const found = new Map<string, Jid>();
  for (const text of texts) {
    const jid = parseJid(text);
    if (jid?.local === undefined || jid.domain !== domain)
      return new StanzaError('bad-request', `${text} is not the address of an account at ${domain}.`, {
        name: 'bad-payload',
        xmlns: NS.commands,
      });
    found.set(jid.full ?? jid.bare, jid);
  }
  return [...found.values()];
}

/** The accounts that were filled in; one at least. */
export function accountsIn(host: Host, call: CommandCall): readonly [BareJid, ...BareJid[]] | StanzaError {
  const addresses = addressesIn(host, call);
  if (addresses instanceof StanzaError) return addresses;
  const [first, ...others] = [...new Set(addresses.map(({ bare }) => bare))];
  return first === undefined ? new StanzaError('bad-request', 'Name an account.') : [first, ...others];
}

/** The error for accounts that don't exist. */
export const unknown = (accounts: readonly string[]): StanzaError => noSuchAccount(accounts.join(', '));
