/** What a client is offered. Spec: RFC 6120 §4.3.2, §5.4.1, §6.4.1, XEP-0352 §3, XEP-0388 §2.1, XEP-0440. Not here: what it does with it (negotiation.ts), what
 *  another server is offered (federation/inbound/features.ts). @module */
import type { Kernel } from '../kernel/kernel.ts';
import { NS } from '../xml/namespaces.ts';
import type { Stream } from '../state/resources.ts';
import { limitsXml } from './limits.ts';
import { mechanismsXml, sasl2Feature } from './sasl2.ts';

/** What is offered in the state that the stream has just entered (RFC 6120 §4.3.2). */
export function featuresXml(kernel: Kernel, stream: Stream): string {
  const { channel } = stream;
  let offers = '';
  if (stream.account !== undefined) {
    // Who has bound a resource with the log-in needs no other, and who is counted is not to ask for that again.
    if (stream.resource === undefined) offers += `<bind xmlns="${NS.bind}"/>`;
    offers += `<sub xmlns="${NS.preApproval}"/><ver xmlns="${NS.rosterver}"/>`;
    if (stream.resource?.outbox === undefined && kernel.config.streamManagement !== false) offers += `<sm xmlns="${NS.streamManagement}"/>`;
    offers += `<csi xmlns="${NS.clientState}"/>`;
    for (const feature of kernel.features) offers += (feature.streamFeatures?.authenticated ?? '') + (feature.offer?.(kernel) ?? '');
    return `<stream:features>${offers}${limitsXml(kernel.config, 'client')}</stream:features>`;
  }
  if (!channel.secure && channel.startTls) offers += `<starttls xmlns="${NS.tls}">${channel.tlsRequired ? '<required/>' : ''}</starttls>`;
  const sasl2 = sasl2Feature(kernel, stream);
  if (channel.secure || !channel.tlsRequired) {
    offers += `<mechanisms xmlns="${NS.sasl}">${mechanismsXml(channel.mechanisms)}</mechanisms>${sasl2}`;
    if (channel.channelBindings.length > 0) {
      offers += `<sasl-channel-binding xmlns="${NS.saslCb}">${channel.channelBindings.map((type) => `<channel-binding type="${type}"/>`).join('')}</sasl-channel-binding>`;
    }
    for (const feature of kernel.features) offers += feature.streamFeatures?.unauthenticated ?? '';
  }
  // No features follow a resumption in SASL2 (XEP-0198 §9.2), so with SASL2 the limits for a client that has logged in
  // are announced at once.
  const limits = limitsXml(kernel.config, sasl2 === '' ? 'stranger' : 'client');
  return `<stream:features>${offers}${limits}</stream:features>`;
}
