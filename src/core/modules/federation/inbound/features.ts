/** What another server is offered on a stream that it has opened. Spec: RFC 6120 §4.3.2, XEP-0178 §3, XEP-0220 §2.4,
 *  XEP-0198 §3, XEP-0288 §2.1. Not here: what it does with it (inbound-stream.ts). @module */
import type { CoreConfig, FederationConfig } from '../../../config/config.ts';
import type { Channel } from '../../../input.ts';
import { limitsXml } from '../../../streams/limits.ts';
import { NS } from '../../../xml/namespaces.ts';

/** The features of a stream as it is now.
 *  @param isProved the certificate has been shown, and was good
 *  @param mayShow the certificate vouches for the domain of the header
 *  @param isCounted stanzas are acknowledged to whoever wants that */
export function featuresXml(config: CoreConfig, { secure, startTls }: Channel, { tlsRequired, dialback }: FederationConfig, { isProved, mayShow, isCounted }: { readonly isProved: boolean; readonly mayShow: boolean; readonly isCounted: boolean }): string {
  const isOpen = secure || !tlsRequired;
  let offers = '';
  if (!secure && startTls) offers += `<starttls xmlns="${NS.tls}">${tlsRequired ? '<required/>' : ''}</starttls>`;
  if (isOpen && !isProved) {
    if (mayShow) offers += `<mechanisms xmlns="${NS.sasl}"><mechanism>EXTERNAL</mechanism></mechanisms>`;
    offers += `<bidi xmlns="${NS.bidiFeature}"/>`;
  }
  if (isOpen && dialback) offers += `<dialback xmlns="${NS.dialbackFeature}"><errors/></dialback>`;
  // Where there is no certificate to show, no features follow the proof (XEP-0220 §2.1): these are the last before stanzas come (XEP-0198 §5).
  if (isCounted && (isProved || (isOpen && dialback && !mayShow))) offers += `<sm xmlns="${NS.streamManagement}"/>`;
  // No features may follow the proof, so the limits for a proved server are announced as soon as it can give a proof.
  offers += limitsXml(config, isOpen ? 'server' : 'stranger');
  return `<stream:features>${offers}</stream:features>`;
}
