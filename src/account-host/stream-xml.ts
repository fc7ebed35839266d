/** The XML that `createStreamManagement` writes and looks at. It is text, since the machines depend on no parser. Spec:
 *  XEP-0198, XEP-0199 §4.1, XEP-0203 §3. @module */

const SM = 'xmlns="urn:xmpp:sm:3"';

const escaped = (text: string): string => text.replaceAll(/["&<]/g, (character) => `&#${character.charCodeAt(0)};`);
const fromOf = (domain: string | undefined): string => (domain === undefined ? '' : ` from="${escaped(domain)}"`);

export const requestXml = `<r ${SM}/>`;
export const ackXml = (h: number): string => `<a ${SM} h="${h}"/>`;
export const resumedXml = (id: string, h: number): string => `<resumed ${SM} previd="${escaped(id)}" h="${h}"/>`;

/** @param id undefined for a session that can't be resumed
 *  @param resumptionMs for how long it can */
export function enabledXml(id: string | undefined, resumptionMs: number | undefined): string {
  const max = resumptionMs === undefined ? '' : ` max="${Math.floor(resumptionMs / 1_000)}"`;
  return `<enabled ${SM}${id === undefined ? '' : ` id="${escaped(id)}" resume="true"${max}`}/>`;
}

/** @param h how many stanzas of a session that can't be resumed were handled, where that is known (XEP-0198 §5) */
export function failedXml(condition: string, h?: number): string {
  const count = h === undefined ? '' : ` h="${h}"`;
  return `<failed ${SM}${count}><${condition} xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></failed>`;
}

export const tooHighXml = (h: number, sent: number): string =>
  `<handled-count-too-high ${SM} h="${h}" send-count="${sent}"/>`;

export const paddingXml = (domain: string | undefined): string =>
  `<iq xmlns="jabber:client" type="result" id="waystate-padding"${fromOf(domain)}/>`;

export const pingXml = (domain: string | undefined, id: string): string =>
  `<iq xmlns="jabber:client" type="get" id="${id}"${fromOf(domain)}><ping xmlns="urn:xmpp:ping"/></iq>`;

/** Whether a stanza is an iq result or error. This reads only the start tag, attribute by attribute, so no text of a
 *  user can pass for the type. */
export const isAnswer = (xml: string): boolean =>
  /^<iq(?:\s+[^\s=>]+=(?:"[^"]*"|'[^']*'))*?\s+type=["'](?:result|error)["']/.test(xml);

const carbonStart = /^<message[^>]*><(?:sent|received) xmlns="urn:xmpp:carbons:2"><forwarded[^>]*>/;

/** Adds a delay stamp as the last child of a message. A carbon also gets it beside the forwarded message, since clients
 *  differ in where they look.
 *  @param at in milliseconds since the epoch */
export function withDelay(xml: string, domain: string | undefined, at: number): string {
  const delay = `<delay xmlns="urn:xmpp:delay"${fromOf(domain)} stamp="${new Date(at).toISOString()}"/>`;
  const end = xml.lastIndexOf('</');
  if (end === -1) return `${xml.slice(0, xml.lastIndexOf('/>'))}>${delay}</message>`;
  return xml.slice(0, end).replace(carbonStart, (start) => start + delay) + delay + xml.slice(end);
}
