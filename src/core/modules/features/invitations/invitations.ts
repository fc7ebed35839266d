/** Invitations: links that work once, to create an account or to become somebody's contact. Spec: XEP-0401, XEP-0379,
 *  XEP-0445. Not here: the commands that make them (commands.ts), which come and go with the administrators. @module */
import type { CoreConfig } from '../../../config/config.ts';
import type { Feature } from '../../../kernel/feature.ts';
import { NS } from '../../../xml/namespaces.ts';
import { preauthenticated } from './contacts.ts';
import { invitedRegistration } from './registration.ts';

/** The extension; a core has it when its configuration has `invitations`.
 *  @param others the core's other extensions
 *  @throws Error when the configuration has no secret */
export function invitations({ secret = '' }: CoreConfig, others: readonly Feature[]): Feature {
  if (secret === '') throw new Error('`invitations` needs `secret`: their tokens are made from it (XEP-0401)');
  const isOpen = others.some(({ name }) => name === 'register');
  // Clients send a token only where registration is offered too. Older ones look for the namespace of XEP-0401.
  const offered = [NS.invitedRegistration, NS.invite, ...(isOpen ? [] : [NS.registerFeature])];
  return {
    name: 'invitations',
    streamFeatures: { unauthenticated: offered.map((xmlns) => `<register xmlns="${xmlns}"/>`).join('') },
    beforeAuthentication: invitedRegistration(isOpen),
    subscribing: preauthenticated,
  };
}
