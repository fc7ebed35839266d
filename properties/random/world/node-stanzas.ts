/** What a client sends to publish, and to read what others have published; and what it says of itself when it is asked.
 *  Spec: XEP-0060, XEP-0163, XEP-0084, XEP-0115. Not here: all else that is sent (stanza.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { verificationOf } from '../../../src/core/modules/caps/hash.ts';
import { GROUP } from '../arbitrary/deeds-at-nodes.ts';
import type { DeedAtNodes } from '../arbitrary/deeds-at-nodes.ts';
import type { Deed } from '../arbitrary/history.ts';

const PUBSUB = 'http://jabber.org/protocol/pubsub';
const AVATAR = 'urn:xmpp:avatar:metadata';
const INFO = 'http://jabber.org/protocol/disco#info';

/** The name of the nth item that is published: nothing else has it in it, so whoever hears it has learnt of the
 *  item. */
export const itemName = (number: number): string => `item-${number}`;

/** The numbers of the items that a text has in it. */
export const itemsIn = (xml: string): readonly number[] => [
  ...new Set([...xml.matchAll(/\bitem-(\d+)\b/g)].map(([, number]) => Number(number))),
];

/** What a client says that it can do, by the hash that it announces. */
const said = new Map<string, { readonly info: string; readonly nodes: readonly string[] }>();

function announcementOf(nodes: readonly string[]): string {
  const info =
    `<query xmlns="${INFO}"><identity category="client" type="pc" name="Test"/>`
    + `${nodes.map((node) => `<feature var="${node}+notify"/>`).join('')}</query>`;
  const ver = verificationOf(parse(info), 'sha-1') ?? '';
  said.set(ver, { info, nodes });
  return `<c xmlns="http://jabber.org/protocol/caps" hash="sha-1" node="http://test" ver="${ver}"/>`;
}

/** Of which nodes a client wants to hear once it has sent this; undefined when that says nothing of it. */
export function interestsAfter(xml: string): readonly string[] | undefined {
  if (!xml.startsWith('<presence') || / to="/.test(xml.slice(0, xml.indexOf('>')))) return undefined;
  return xml.includes('type="unavailable"') ? [] : said.get(/ ver="([^"]*)"/.exec(xml)?.[1] ?? '')?.nodes;
}

/** What a client answers when it is asked what it can do. */
export function infoFor(iq: Element): string | undefined {
  const { id = '', from = '' } = iq.attrs;
  const node = iq.name === 'iq' ? iq.getChild('query', INFO)?.attrs.node : undefined;
  const info = node === undefined ? undefined : said.get(node.slice(node.indexOf('#') + 1))?.info;
  return info && `<iq type="result" id="${id}" to="${from}">${info}</iq>`;
}

const pubsub = (type: 'get' | 'set', content: string, to = '', of = ''): string =>
  `<iq id="p" type="${type}"${to && ` to="${to}"`}><pubsub xmlns="${PUBSUB}${of}">${content}</pubsub></iq>`;
const item = (node: string, name: string, payload: string): string =>
  pubsub('set', `<publish node="${node}"><item id="${name}">${payload}</item></publish>`);

function publishing(node: string, name: string): readonly string[] {
  if (node !== AVATAR) return [item(node, name, `<entry xmlns="urn:example">${name}</entry>`)];
  const data = 'urn:xmpp:avatar:data';
  return [
    item(data, name, `<data xmlns="${data}">${name}</data>`),
    item(node, name, `<metadata xmlns="${node}"><info id="${name}" type="image/png" bytes="9"/></metadata>`),
  ];
}

/** A new node takes as many items as there may be. */
function configuring(node: string, model: string): readonly string[] {
  const fields = { access_model: model, roster_groups_allowed: GROUP, max_items: 'max' };
  const form =
    `<configure node="${node}"><x xmlns="jabber:x:data" type="submit">`
    + `<field var="FORM_TYPE"><value>${PUBSUB}#node_config</value></field>`
    + `${Object.entries(fields)
      .map(([name, value]) => `<field var="pubsub#${name}"><value>${value}</value></field>`)
      .join('')}`
    + '</x></configure>';
  return [
    pubsub('set', `<create node="${node}"/>${form.replace(` node="${node}"`, '')}`),
    pubsub('set', form, '', '#owner'),
  ];
}

/** The stanzas of a deed, in order; undefined for one that is not about nodes.
 *  @param published the items that its user has published, by their numbers and nodes, oldest first
 *  @param number of the item that is published now */
export function stanzasAtNodes(
  deed: Deed,
  by: string,
  {
    published,
    number,
  }: { readonly published: readonly { readonly number: number; readonly node: string }[]; readonly number: number },
): readonly string[] | undefined {
  const owner = by.replace(/\/.*/s, '');
  const about = deed as DeedAtNodes;
  switch (about.do) {
    case 'interested':
      return [`<presence><priority>${about.priority}</priority>${announcementOf(about.nodes)}</presence>`];
    case 'publish':
      return publishing(about.node, itemName(number));
    case 'retract': {
      const last = published.findLast(({ node }) => node === about.node);
      return last === undefined
        ? []
        : [pubsub('set', `<retract node="${about.node}"><item id="${itemName(last.number)}"/></retract>`)];
    }
    case 'delete':
      return [pubsub('set', `<delete node="${about.node}"/>`, '', '#owner')];
    case 'access':
      return [
        ...(about.node === AVATAR ? configuring('urn:xmpp:avatar:data', about.model) : []),
        ...configuring(about.node, about.model),
      ];
    case 'items':
      return [pubsub('get', `<items node="${about.node}"/>`, about.to)];
    case 'follow':
      return [pubsub('set', `<subscribe node="${about.node}" jid="${owner}"/>`, about.to)];
    case 'unfollow':
      return [pubsub('set', `<unsubscribe node="${about.node}" jid="${owner}"/>`, about.to)];
    case 'discover':
      return [
        `<iq id="i" type="get" to="${about.to}"><query xmlns="http://jabber.org/protocol/disco#items"/></iq>`,
        ...['info', 'items'].map(
          (what) =>
            `<iq id="i" type="get" to="${about.to}">`
            + `<query xmlns="http://jabber.org/protocol/disco#${what}" node="${about.node}"/></iq>`,
        ),
      ];
    case 'vcard':
      return [`<iq id="v" type="get" to="${about.to}"><vCard xmlns="vcard-temp"/></iq>`];
    case 'group':
      return [
        '<iq id="g" type="set"><query xmlns="jabber:iq:roster">'
          + `<item jid="${about.to}">${about.isMember ? `<group>${GROUP}</group>` : ''}</item></query></iq>`,
      ];
    default:
      return undefined;
  }
}
