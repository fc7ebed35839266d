/** Reads everything that a server keeps for the people of people.ts, through the protocol alone; in the end no offline
 *  message is left. What it gives is compared with what the released server gave of the same directory
 *  (data-schema-3/inventory.json): a list has to be the same, an object may have got more. @module */
import { Element } from 'ltx';
import { newcomer, people, roomPassword, rooms } from './people.ts';
import type { Name } from './people.ts';
import { Visitor, escaped } from './visitor.ts';

const muc = 'http://jabber.org/protocol/muc';
const affiliations = ['owner', 'admin', 'member', 'outcast'] as const;

/** Reads it all, account after account.
 *  @param address where clients connect, with TLS from the start */
export async function inventory(address: string): Promise<object> {
  const accounts: Record<string, object> = {};
  for (const name of Object.keys(people) as Name[]) {
    await (await Visitor.logIn(address, name, people[name], { hash: 'sha1' })).leave();
    const visitor = await Visitor.logIn(address, name, people[name]);
    accounts[name] = {
      ...(await rosterOf(visitor)),
      ...(await documentsOf(visitor)),
      ...(await privacyOf(visitor)),
      ...(await waitingFor(visitor)),
    };
    await visitor.leave();
  }
  return { accounts, ...(await roomsOf(address)), newcomer: await versionOfNewcomer(address) };
}

const texts = (elements: readonly Element[] = []): readonly string[] => elements.map(textOf);

const by =
  (attribute: string) =>
  (a: Element, b: Element): number =>
    (a.attrs[attribute] ?? '') < (b.attrs[attribute] ?? '') ? -1 : 1;

/** An element as text, whatever order its attributes came in. */
export function textOf({ name, attrs, children }: Element): string {
  const sorted = new Element(name, Object.fromEntries(Object.entries(attrs).sort(([a], [b]) => (a < b ? -1 : 1))));
  return sorted
    .toString()
    .replace(
      /\/>$/,
      `>${children.map((child) => (typeof child === 'string' ? escaped(child) : textOf(child))).join('')}</${name}>`,
    );
}

/** The children by their names, a text in a language by both; of a delay (XEP-0203) what counts is the time. */
const contentOf = (element: Element): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(
    element
      .getChildElements()
      .map((child) => [
        [child.name, child.attrs['xml:lang']].filter(Boolean).join(' '),
        child.is('delay') ? child.attrs.stamp : textOf(child),
      ]),
  );

/** RFC 6121 §2.1.4, §2.6. */
async function rosterOf(visitor: Visitor): Promise<object> {
  const roster = await visitor.must('get', '<query xmlns="jabber:iq:roster" ver=""/>');
  const items = (roster?.getChildren('item') ?? []).sort(by('jid'));
  return {
    version: roster?.attrs.ver,
    roster: items.map((item) => ({
      ...attrsOf(item),
      groups: item.getChildren('group').map((group) => group.getText()),
    })),
  };
}

/** XEP-0054, XEP-0049. */
async function documentsOf(visitor: Visitor): Promise<object> {
  const card = await visitor.ask('get', '<vCard xmlns="vcard-temp"/>');
  const bookmarks = await visitor.must(
    'get',
    '<query xmlns="jabber:iq:private"><storage xmlns="storage:bookmarks"/></query>',
  );
  const notes = await visitor.must(
    'get',
    '<query xmlns="jabber:iq:private"><notes xmlns="urn:example:notes"/></query>',
  );
  return {
    card: texts(card.getChildElements()),
    private: [...texts(bookmarks?.getChildElements()), ...texts(notes?.getChildElements())],
  };
}

/** XEP-0016 §2.3, XEP-0191 §3.2. */
async function privacyOf(visitor: Visitor): Promise<object> {
  const privacy = await visitor.must('get', '<query xmlns="jabber:iq:privacy"/>');
  const lists: Record<string, readonly string[]> = {};
  for (const {
    attrs: { name = '' },
  } of privacy?.getChildren('list') ?? []) {
    const answer = await visitor.must(
      'get',
      `<query xmlns="jabber:iq:privacy"><list name="${escaped(name)}"/></query>`,
    );
    lists[name] = texts(answer?.getChild('list')?.getChildElements());
  }
  const blocked = await visitor.must('get', '<blocklist xmlns="urn:xmpp:blocking"/>');
  return {
    lists,
    defaultList: privacy?.getChild('default')?.attrs.name,
    blocked: blocked?.getChildren('item').map(({ attrs }) => attrs.jid),
  };
}

/** What has waited for the account: requests to subscribe (RFC 6121 §3.1.3), and messages (XEP-0160). */
async function waitingFor(visitor: Visitor): Promise<object> {
  visitor.heard.length = 0;
  await visitor.appear();
  const requests = visitor.heard.filter((stanza) => stanza.is('presence') && stanza.attrs.type === 'subscribe');
  const messages = visitor.heard.filter((stanza) => stanza.is('message'));
  return {
    requests: requests
      .sort(by('from'))
      .map((stanza) => ({ from: stanza.attrs.from, status: stanza.getChildText('status') })),
    offline: messages.map((message) => ({ ...attrsOf(message), content: contentOf(message) })),
  };
}

/** XEP-0045: the list of rooms, and of each what its owner configures, whom it knows, and what a newcomer hears. */
async function roomsOf(address: string): Promise<object> {
  const found: Record<string, object> = {};
  let listed: Readonly<Record<string, string>> = {};
  for (const [room, owner] of Object.entries(rooms)) {
    const visitor = await Visitor.logIn(address, owner, people[owner]);
    const items =
      (
        await visitor.must('get', '<query xmlns="http://jabber.org/protocol/disco#items"/>', 'rooms.localhost')
      )?.getChildren('item') ?? [];
    listed = Object.fromEntries(items.map(({ attrs }) => [attrs.jid, attrs.name]));
    const form = (await visitor.must('get', `<query xmlns="${muc}#owner"/>`, room))?.getChild('x');
    const configuration = Object.fromEntries(
      (form?.getChildren('field') ?? []).map((field) => [
        field.attrs.var,
        field.getChildren('value').map((value) => value.getText()),
      ]),
    );
    const lists: Record<string, object> = {};
    for (const affiliation of affiliations) {
      const list = await visitor.must(
        'get',
        `<query xmlns="${muc}#admin"><item affiliation="${affiliation}"/></query>`,
        room,
      );
      lists[affiliation] = (list?.getChildren('item') ?? []).map((item) => ({
        ...attrsOf(item),
        reason: item.getChildText('reason'),
      }));
    }
    found[room] = { configuration, lists, ...(await enter(visitor, room)) };
    await visitor.leave();
  }
  const nicks: Record<string, string | null | undefined> = {};
  for (const name of Object.keys(people) as Name[]) {
    const visitor = await Visitor.logIn(address, name, people[name]);
    const answer = await visitor.ask('get', '<query xmlns="jabber:iq:register"/>', Object.keys(rooms)[0]);
    nicks[name] =
      answer.getChild('query')?.getChildText('username') ?? answer.getChild('error')?.getChildElements()[0]?.name;
    await visitor.leave();
  }
  return { listed, rooms: found, nicks };
}

/** The identifier of the visitor there (XEP-0421), which hangs on the server's secret, and the subject. */
async function enter(visitor: Visitor, room: string): Promise<object> {
  visitor.send(
    `<presence to="${escaped(room)}/visitor"><x xmlns="${muc}"><password>${roomPassword}</password></x></presence>`,
  );
  const own = await visitor.until((stanza) => stanza.is('presence') && stanza.attrs.from === `${room}/visitor`);
  const subject = await visitor.until((stanza) => stanza.is('message') && stanza.getChild('subject') !== undefined);
  return { occupantId: own.getChild('occupant-id')?.attrs.id, subject: contentOf(subject) };
}

/** The version that the roster of a new account under an old name has: above all that were there (RFC 6121 §2.6). */
async function versionOfNewcomer(address: string): Promise<string | undefined> {
  await Visitor.register(address, newcomer.name, newcomer.password);
  const visitor = await Visitor.logIn(address, newcomer.name, newcomer.password);
  const roster = await visitor.must('get', '<query xmlns="jabber:iq:roster" ver=""/>');
  await visitor.leave();
  return roster?.attrs.ver;
}

/** The attributes but the namespace. */
function attrsOf({ attrs }: Element): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(attrs).filter(([name]) => name !== 'xmlns'));
}
