/** What is left out of a trace. Secrets always: what SASL exchanges, passwords and what is derived of them
 *  (RFC 6120 §13.9.1, XEP-0077 §3). What people write to each other unless it is wanted: it becomes dots, as many
 *  as it had characters when it was written, so that every limit of the core acts on them as it did. A core that is
 *  fed redacted inputs orders effects that, redacted, are the recorded ones. Not here: the log, which
 *  has rules of its own (src/server/logging/log.ts). @module */
import { Element, parse } from 'ltx';
import { operationNodePrefix } from '../application/operation.ts';
import { offlineField } from '../stanzas/offline-request.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { isSealed, REDACTED, sealed } from './sealed.ts';

export { REDACTED };

/** How much is left out. */
export interface Redaction {
  /** Whether what people write stays as it is; secrets never do. */
  readonly keepBodies: boolean;
}

/** Longer than any password may be (features/register.ts); it is refused, and must stay so. */
const longestSecret = 1024;

/** Names of fields and attributes whose text is a secret, whatever they belong to. Calls have `pwd` (XEP-0176) and
 *  `key-params` (XEP-0167). */
const secretName =
  /^(data|.*password|passwd|pass|pwd|key-params|.*secret|.*token|digest|salt|(stored|server|client|private)key)$/i;
/** Names of attributes that are a part of what people write: the address of a file or a page, a picture, or a text. */
const writtenName = /^(.+:)?(href|src|url|uri|target|about|reason|alt|title|desc|description)$/;
/** Names of elements, and of fields of a form, whose text is one. */
const secretElement = /^(.*password(-verify)?|passwd|pass|.*secret|.*token|digest|initial-response)$/i;
/** SASL, and its successor (XEP-0388). */
const saslNs = /^(urn:ietf:params:xml:ns:xmpp-sasl$|urn:xmpp:sasl:)/;
/** The log-in before SASL (XEP-0078), which some still try. */
const nonSaslNs = 'jabber:iq:auth';
/** Fields of forms whose text a room acts on (XEP-0045 §7.10, §7.13), the options of a node (XEP-0060 §16.4), and the accounts that an administrator names (XEP-0133 §8.2). */
const actedOnField = /^(FORM_TYPE|muc#(register_roomnick|role|roomnick|request_allow)|pubsub#.*|accountjids?)$/;
/** Fields of the form that makes an invitation (XEP-0401 §5.4). */
const invitationField = /^(username|roster-subscription)$/;
/** Elements whose `id` a room makes from the secret of the server (XEP-0421, XEP-0359). */
const secretIds: ReadonlySet<string> = new Set([NS.occupantIds, NS.stanzaIds]);
/** An identifier of an archive (archive/ids.ts): its number stays, and whatever proves it is believed in a replay. */
const archiveId = /^([0-9a-z]{1,11})-[0-9a-f]{16}$/;
const numberAlone = (text: string): string => text.replace(archiveId, `$1-${REDACTED}`);
/** The id of an unarchived message of a room (rooms/state/identifiers.ts): its time stays, and a replay matches it. */
const timeAlone = (text: string): string => text.replace(/^([0-9a-f]{8})[0-9a-f]{24}$/, `$1${'0'.repeat(24)}`);
/** The token in an invitation or a password link, and the ids that the store has of it (features/invitations). */
function withoutInvitation(text: string): string {
  // A pattern that looks behind is tried at every character, which is slow for the many texts without a token.
  if (!/\/password\/|;preauth=|\/invite\/|^invitation-/.test(text)) return text;
  return text
    .replace(/(?<=\/password\/[\w-]+\/)[0-9a-f]{32}/, REDACTED)
    .replace(/(?<=;preauth=|\/invite\/)[0-9a-f]{32}|(?<=^invitation-)(?:[0-9a-f]{64}|redacted)\S*$/, REDACTED);
}
/** Elements whose `id` names such a message (XEP-0424, XEP-0425). */
const retractions: ReadonlySet<string> = new Set([NS.retraction, NS.moderation, NS.fastening]);
/** Payloads of an iq whose text the server acts on; all others are people's, or documents. */
const actedOn: ReadonlySet<string> = new Set([NS.bind, NS.roster, NS.register, NS.mucOwner, NS.mucAdmin, NS.archive]);

/** What becomes of the text of an element; of `presence` the server reads two children. */
type Rule = 'keep' | 'dots' | 'presence' | 'word';

/** Redacts data of any shape: elements and texts that are elements become redacted text, fields that are named
 *  as secrets are lose their values, errors their stack.
 *  @param value an input, an effect, a transition or a configuration
 *  @example
 *  redacted({ type: 'respond', stream: 'c1', data: 'AGp1bGlldAA…' }, { keepBodies: false }); // data is 'redacted' */
export function redacted(value: unknown, redaction: Redaction): unknown {
  if (typeof value === 'string') {
    return value.startsWith('<') ? redactedXml(value, redaction) : withoutInvitation(value);
  }
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Element) return serialize(redactedElement(value, redaction));
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  if (Array.isArray(value)) return value.map((item: unknown) => redacted(item, redaction));
  if (isSealed(value)) return sealed(value);
  const fields = Object.entries(value) as [string, unknown][];
  return Object.fromEntries(fields.map(([name, field]) => [name, redactedField(name, field, redaction)]));
}

function redactedField(name: string, field: unknown, redaction: Redaction): unknown {
  if (typeof field === 'string') return redactedText(name, field, redaction);
  return Array.isArray(field) ? field.map((each: unknown) => (typeof each === 'string' ? redactedText(name, each, redaction) : redacted(each, redaction))) : redacted(field, redaction);
}

function redactedText(name: string, text: string, redaction: Redaction): unknown {
  if (secretName.test(name)) return secretOf(text);
  if (name === 'eventJson') return REDACTED;
  if (name === 'stanzaId') return timeAlone(text);
  if (name === 'entropy') return shortened(text, 32);
  if (name === 'subject' && !redaction.keepBodies) return dotsFor(text); // of a room, as it is kept
  return name === 'text' ? text : redacted(text, redaction); // a text of the server's own may begin with a tag
}

/** Nothing stays nothing, and what is too long stays too long: both are refused. */
function secretOf(text: string): string {
  if (text === '') return text;
  return text.length > longestSecret ? dotsFor(text) : REDACTED;
}

/** What is behind the first characters is the secret of a session: whoever has it and the account can take the session over (XEP-0198 §5). */
const shortened = (text: string, length: number): string => text.slice(0, length) + '.'.repeat(Math.max(0, text.length - length));

function redactedXml(xml: string, redaction: Redaction): string {
  try {
    return serialize(redactedElement(parse(xml), redaction));
  } catch {
    return REDACTED; // no element after all
  }
}

function redactedElement(element: Element, { keepBodies }: Redaction): Element {
  const rule = ruleOf(element);
  if (isKey(element)) return copyOf(element, '', 'word');
  const copy = copyOf(element, '', keepBodies && rule !== 'word' ? 'keep' : rule);
  // Of a log-in nothing but its mechanism means anything to the core.
  if (rule === 'word') for (const name of Object.keys(copy.attrs)) if (name !== 'xmlns' && name !== 'mechanism') copy.attrs[name] = REDACTED;
  return copy;
}

/** A key of dialback, on its way in or out (XEP-0220). */
const isKey = ({ name, attrs }: Element): boolean => attrs.xmlns === NS.dialback || name.startsWith('db:');

/** The rule of a whole first-level element, or of a document. */
function ruleOf({ name, attrs: { xmlns = '' }, children }: Element): Rule {
  if (name.startsWith('stream:')) return 'keep';
  if (saslNs.test(xmlns)) return 'word';
  // A component's; its secret may be one that can be guessed and tried out on it (XEP-0114 §3).
  if (name === 'handshake' && xmlns === '') return 'word';
  if (name === 'presence' && xmlns === '') return 'presence';
  const payloads = children.filter((child) => typeof child !== 'string');
  return name === 'iq' && payloads.every(isActedOn) ? 'keep' : 'dots';
}

/** Of backend code's requests to a room, only the form of a new room; a post is people's text. */
const isActedOn = ({ name, attrs: { xmlns = '' } }: Element): boolean =>
  actedOn.has(xmlns) || (xmlns === NS.roomsBackend && name === 'create');

function copyOf(element: Element, outerNamespace: string, outerRule: Rule): Element {
  const namespace = element.attrs.xmlns ?? outerNamespace;
  const rule = isCapability(element, namespace, outerNamespace) ? 'keep' : innerRule(element, namespace, outerRule);
  const copy = new Element(element.name, attributesOf(element, namespace, rule));
  const children = element.children.filter((child) => typeof child !== 'string').map((child) => copyOf(child, namespace, rule));
  if (rule !== 'word') {
    let at = 0;
    copy.children = element.children.map((child) => {
      if (typeof child !== 'string') return children[at++] ?? child;
      return rule === 'keep' ? withoutInvitation(numberAlone(child)) : dotsFor(child);
    });
  } else {
    const text = element.getText();
    // The white space between children is no secret, and a word there would mean one.
    copy.children = text === '' || (children.length > 0 && text.trim() === '') ? children : [secretOf(text), ...children];
  }
  if (namespace === NS.dataForms && element.name === 'x') keepDifference(element, copy);
  return copy;
}

/** A password that was not repeated as it was is refused (XEP-0133 §4.1), and must stay so. */
function keepDifference(form: Element, copy: Element): void {
  const valueIn = (of: Element, name: string): Element | undefined => of.getChildren('field').find(({ attrs }) => attrs.var === name)?.getChild('value');
  const again = valueIn(form, 'password-verify')?.getText() ?? '';
  const hidden = valueIn(copy, 'password-verify');
  if (hidden !== undefined && again !== '' && again !== valueIn(form, 'password')?.getText()) hidden.children = [`${REDACTED} too`];
}

/** What clients announce as a hash, and what has to have that hash (XEP-0390 §4, XEP-0115 §5.4). Forms that tell of a room have none. */
function isCapability(element: Element, namespace: string, outerNamespace: string): boolean {
  if (namespace === NS.hashes && outerNamespace === NS.caps2) return true;
  return namespace === NS.dataForms && outerNamespace === NS.discoInfo && !element.getChildElements().some(({ attrs }) => attrs.var?.startsWith('muc#'));
}

/** The result of an operation may have a token or a link under any name. */
const isOfOperation = (form: Element): boolean =>
  form
    .getChildren('field')
    .some((field) => field.attrs.var === 'FORM_TYPE' && field.getChildText('value')?.startsWith(operationNodePrefix));

function innerRule(element: Element, namespace: string, outer: Rule): Rule {
  const { name, attrs } = element;
  if (namespace === NS.dataForms && name === 'x' && isOfOperation(element)) return 'dots';
  if (namespace === NS.register) return name === 'username' ? 'keep' : 'word';
  // The tag of a client is part of its address (XEP-0386 §3.2.1).
  if (namespace === NS.resultSets || namespace === NS.bind2) return 'keep';
  if (namespace === NS.saslUpgrade) return 'keep';
  if (namespace === NS.dataForms && name === 'field' && invitationField.test(attrs.var ?? '')) return 'keep';
  if (namespace === NS.dataForms && name === 'field' && actedOnField.test(attrs.var ?? '')) return 'keep';
  if (namespace === NS.dataForms && name === 'field' && attrs.var === offlineField) return 'keep';
  const isSecret = secretElement.test(name) || (namespace === NS.upload && name === 'header') || (name === 'field' && secretElement.test(attrs.var?.split(/[#_]/).at(-1) ?? ''));
  if (outer === 'word' || isSecret || namespace === nonSaslNs) return 'word';
  if (outer !== 'presence' || name === 'presence') return outer;
  return namespace === '' && (name === 'priority' || name === 'show') ? 'keep' : 'dots';
}

/** As many dots as the text has characters once it is written; blanks say nothing, and stay. */
const dotsFor = (text: string): string => (text.trim() === '' ? text : '.'.repeat(serialize(new Element('x').t(text)).length - '<x></x>'.length));

function attributesOf({ name: of, attrs }: Element, namespace: string, rule: Rule): Record<string, string> {
  if (namespace === NS.upload) return withoutFile(attrs, rule);
  // The identifier of a client is not told to anybody, and what is none is refused (XEP-0388 §2.3).
  if (namespace === NS.sasl2 && of === 'user-agent') return { ...attrs, ...(attrs.id !== undefined && { id: /^[\da-f-]{36}$/i.test(attrs.id) ? attrs.id.replaceAll(/[^-]/g, '0') : REDACTED }) };
  const isReference = retractions.has(namespace) && of !== 'retracted';
  if (isReference && attrs.id !== undefined) return { ...attrs, id: timeAlone(numberAlone(attrs.id)) };
  const isIdSecret = secretIds.has(namespace);
  // It says who calls, to whoever knows the secret.
  const isPseudonym = (name: string): boolean => namespace === NS.externalServices && name === 'username';
  const isNameOfSession = (name: string): boolean => namespace === NS.streamManagement && (name === 'id' || name === 'previd');
  const valueOf = (name: string, value: string): string => {
    if (isNameOfSession(name)) return shortened(value, 16);
    if (secretName.test(name) || isPseudonym(name) || (isIdSecret && name === 'id')) return REDACTED;
    return rule !== 'keep' && writtenName.test(name) ? dotsFor(value) : numberAlone(value);
  };
  return Object.fromEntries(Object.entries(attrs).map(([name, value]) => [name, valueOf(name, value)]));
}

/** Whoever has the address of a file can read it (XEP-0363 §9.3). Of its name the server minds slashes, dots and control characters. */
function withoutFile({ url, filename, ...rest }: Record<string, string>, rule: Rule): Record<string, string> {
  return {
    ...rest,
    ...(filename !== undefined && { filename: rule === 'keep' ? filename : filename.replaceAll(/[^/.\p{Cc}]/gu, 'x') }),
    ...(url !== undefined && { url: REDACTED }),
  };
}
