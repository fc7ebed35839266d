/** A link's failure as operations report it: the step at which it failed, and a sentence. Not here: the sentences of
 *  the causes (src/core/kernel/link-cause.ts). @module */
import type { LastFailure } from '../../core/modules/federation/link-status.ts';
import { linkFailureText, type LinkCause } from '../../core/kernel/link-cause.ts';
import { oneOf, type ValueOf } from '../calls/schema.ts';

export const failedStep = oneOf(
  'The step that failed. policy: this server does not speak with the domain. stream: what answers is no XMPP server '
    + 'for the domain, or refuses this one. answer: the link is up, but nothing comes back.',
  ['policy', 'dns', 'connection', 'stream', 'tls', 'certificate', 'authentication', 'answer'],
);

type Step = ValueOf<typeof failedStep>;

const steps: Readonly<Record<LinkCause['code'], Step>> = {
  dns: 'dns',
  refused: 'connection',
  unreachable: 'connection',
  closed: 'connection',
  silent: 'connection',
  stopping: 'connection',
  'not-xmpp': 'stream',
  'stream-error': 'stream',
  'no-tls': 'tls',
  'tls-failed': 'tls',
  'certificate-expired': 'certificate',
  'certificate-not-yet-valid': 'certificate',
  'certificate-self-signed': 'certificate',
  'certificate-untrusted': 'certificate',
  'certificate-name': 'certificate',
  'own-certificate-refused': 'authentication',
  'dialback-refused': 'authentication',
  'dialback-failed': 'authentication',
};

export function explainFailure(
  domain: string,
  cause: LastFailure['cause'],
): { readonly step: Step; readonly message: string } {
  if (cause === 'lost') return { step: 'connection', message: `The link to ${domain} broke after it was up.` };
  return { step: steps[cause.code], message: linkFailureText(domain, cause) };
}
