/** A user of a server with a directory, and what the user's client knows. @module */
import type { Element } from 'ltx';
import { expect } from 'vitest';
import { stranger } from './served.ts';

const lineOf = (item: Element): string =>
  [
    item.attrs.jid!.replace('@localhost', ''),
    item.attrs.name,
    ...item.getChildren('group').map((each) => each.getText()),
  ]
    .filter(Boolean)
    .join(' | ');

/** Logs in, asks for the roster and becomes available. */
export async function colleague(address: string, name: string, password = 'secret') {
  const client = await stranger(address);
  const { connection } = client;
  expect(await client.plain(name, password)).toBe('success');
  await connection.ask('<iq type="set" id="b"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>');
  const items = new Map<string, string>();
  const stanzas: Element[] = [];
  /** Sends a request, and takes in everything up to its answer. */
  async function ask(payload: string, before = ''): Promise<void> {
    let stanza = await connection.ask(`${before}<iq type="get" id="q">${payload}</iq>`);
    for (; ; stanza = await connection.element()) {
      if (stanza.is('error')) throw new Error(`the stream has ended: ${String(stanza)}`);
      stanzas.push(stanza);
      for (const item of stanza.getChild('query', 'jabber:iq:roster')?.getChildren('item') ?? [])
        if (item.attrs.subscription === 'remove') items.delete(item.attrs.jid!);
        else items.set(item.attrs.jid!, lineOf(item));
      if (stanza.attrs.id === 'q') return;
    }
  }
  const send = (xml = '') => ask('<ping xmlns="urn:xmpp:ping"/>', xml);
  await ask('<query xmlns="jabber:iq:roster"/>');
  await send('<presence/>');
  return {
    send,
    /** The roster as of the login and the pushes since; a line has a contact, its name and its groups. */
    async roster() {
      await send();
      return [...items.values()].sort();
    },
    /** The messages and presence so far, as text. */
    async received() {
      await send();
      return stanzas.filter((stanza) => !stanza.is('iq')).join('\n');
    },
  };
}
