/** Whether a client wants copies of what its account sends and gets elsewhere. Spec: XEP-0280 §4, §5. Not here: the
 *  copies (messages/carbons.ts). @module */
import type { Feature, Host, IqAnswer } from '../../kernel/feature.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { NS } from '../../xml/namespaces.ts';
import type { CoreRequest } from './kernel-of.ts';

/** XEP-0280. */
export const carbons: Feature = {
  name: 'carbons',
  serverFeatures: [NS.carbons],
  accountFeatures: [NS.carbons],
  iq: [
    {
      name: 'enable',
      xmlns: NS.carbons,
      types: ['set'],
      to: ['own'],
      answer: (_host: Host, request: CoreRequest) => want(request, true),
    },
    {
      name: 'disable',
      xmlns: NS.carbons,
      types: ['set'],
      to: ['own'],
      answer: (_host: Host, request: CoreRequest) => want(request, false),
    },
  ],
};

/** Switches carbons on or off for a client; a repeated request is no error (§4). */
function want({ resource }: CoreRequest, isWanted: boolean): IqAnswer {
  if (resource === undefined) return new StanzaError('forbidden');
  resource.hasCarbons = isWanted;
  return null;
}
