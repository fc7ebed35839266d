/** How the models write stanzas, and the words in which they compare those that are read. @module */
import { Element } from 'ltx';
import { NS } from '../../src/core/xml/namespaces.ts';
import { presenceOf } from '../../src/judges/presence.ts';
import type { Presence } from '../random/presence/people.ts';
import type { Session } from '../simulator/client/session.ts';
import type { Heard } from '../simulator/client/stream.ts';
import { messageIn } from '../random/world/copies.ts';

export function xmlOf({ from, to, type, id, status, codes = [], condition }: Partial<Presence>, more = ''): string {
  const attributes = Object.entries({ from, to, type: type === 'available' ? undefined : type, id });
  const children = [
    status && `<status>${status}</status>`,
    codes.length > 0 && `<x xmlns="${NS.mucUser}">${codes.map((code) => `<status code="${code}"/>`).join('')}</x>`,
    condition && `<error type="cancel"><${condition} xmlns="${NS.stanzas}"/></error>`,
  ];
  const start = attributes.flatMap(([name, value]) => (value === undefined ? [] : ` ${name}="${value}"`)).join('');
  return `<presence${start}>${children.filter(Boolean).join('')}${more}</presence>`;
}

export function presencesIn(heard: readonly Heard[]): Presence[] {
  return heard.flatMap((each) => (typeof each !== 'string' && each.name === 'presence' ? presenceIn(each) : []));
}

export const conditionOf = (stanza: Element): string | undefined =>
  stanza.getChild('error')?.getChildElements()[0]?.name;

function presenceIn(element: Element): Presence {
  const { from, to, type = 'available', codes = [] } = presenceOf(element);
  const [status, condition] = [element.getChildText('status') ?? undefined, conditionOf(element)];
  return { from, to, type, id: element.attrs.id, status, codes, condition };
}

export const wordsOf = ({ from, to, type, id, status, codes = [], condition }: Presence): string =>
  [type, `${from} → ${to}`, id, status, ...codes, condition].filter(Boolean).join(' ');

export const joinXml = (occupant: string): string => `<presence to="${occupant}"><x xmlns="${NS.muc}"/></presence>`;

/** A submitted form with one value for each field (XEP-0004). */
export function formXml(type: string, values: Readonly<Record<string, string>>): string {
  const fields = Object.entries({ FORM_TYPE: type, ...values }).map(([name, value]) => {
    return `<field var="${name}"><value>${value}</value></field>`;
  });
  return `<x xmlns="${NS.dataForms}" type="submit">${fields.join('')}</x>`;
}

/** An element with text, such as a body; of so many characters. */
export const text = (name: string, length = 1): Element => new Element(name).t('x'.repeat(length));

export const noStore = (): Element => new Element('no-store', { xmlns: NS.hints });

/** Presence by its sender and `id`, or `gone`; other stanzas by their `id`, and by how they have come. */
export function labelOf(stanza: Element, { account }: Session): string {
  const { from, type, id } = stanza.attrs;
  if (stanza.name === 'presence') return `${from} ${type === 'unavailable' ? 'gone' : id}`;
  const { how = 'live', message = stanza } = messageIn(stanza, account) ?? {};
  const isDelayed = message.getChild('delay', NS.delay) !== undefined;
  const notes = [how !== 'live' && 'copy', isDelayed && 'delayed', type === 'error' && 'error'];
  return [message.attrs.id, ...notes].filter(Boolean).join(' ');
}
