/** What a client sends for each step of a history, and what a story calls it. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { actionOf, addressOf, roomOf } from '../../src/core/traces/stanza-words.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import { BURST, contents, presenceContents, restoreIds } from './contents.ts';
import { contactActs } from './deployments/contacts.ts';
import { isIncident } from './deployments/incidents.ts';
import { ROOM_TEXT } from './deployments/room-options.ts';
import { CLIENTS } from './history.ts';
import type { MessageStep, Step } from './history.ts';
import type { Servers } from './servers.ts';

/** Hides presence from all but rooms (XEP-0126). */
const INVISIBLE = ['rooms.verona.test', 'rooms.mantua.test', 'gateway.mantua.test']
  .map((domain, order) => `<item type="jid" value="${domain}" action="allow" order="${order}"/>`)
  .concat('<item action="deny" order="9"><presence-out/></item>')
  .join('');

function xmlOf({ type, content, payload }: MessageStep, id: string, to: string): string {
  const error = type === 'error' ? `<error type="cancel"><gone xmlns="${NS.stanzas}"/></error>` : '';
  const typed = type === 'none' ? '' : ` type="${type}"`;
  const { xml, id: shown = id } = contents[content];
  return `<message to="${to}"${typed}${shown === null ? '' : ` id="${shown}"`}>${payload ?? xml(id)}${error}</message>`;
}

/** @param nickOf gives the nick of a client's session
 *  @param id that of what is said in a room, or announced */
export function perform(
  servers: Servers,
  step: Exclude<Step, MessageStep>,
  nickOf: (client: string) => string,
  id: string,
): void {
  if (isIncident(step)) return servers.cause ? servers.cause(step, id) : servers.stop?.(step.by);
  const [client, nick] = [servers.client(step.by), nickOf(step.by)];
  const command = (name: string): string => `<iq type="set" id="${name}"><${name} xmlns="${NS.invisible}"/></iq>`;
  const privacy = (name: string, xml: string): void =>
    client.send(`<iq type="set" id="${name}"><query xmlns="${NS.privacy}">${xml}</query></iq>`, '');
  const shows = 'shows' in step ? step.shows : undefined;
  const present = (attributes: string, children = '', does?: string): void => {
    const xml = `<presence${attributes}>${children}${shows === undefined ? '' : presenceContents[shows](1)}</presence>`;
    client.send(xml, shows === undefined ? does : `${does ?? actionOf(xml)} (${shows})`);
  };
  switch (step.does) {
    case 'available':
      // Most clients leave out a priority of 0.
      return present('', step.priority === 0 && shows === undefined ? '' : `<priority>${step.priority}</priority>`);
    case 'unavailable':
      return present(' type="unavailable"');
    case 'invisible':
      client.send('<presence type="unavailable"/>', 'goes invisible');
      privacy('list', `<list name="invisible">${INVISIBLE}</list>`);
      privacy('activate', '<active name="invisible"/>');
      return client.send('<presence/>', '');
    case 'hide':
      return client.send(command('invisible'), 'sends the invisible command');
    case 'reveal':
      return client.send(command('visible'), 'sends the visible command');
    case 'speak': {
      const { room, content } = step;
      const children = contents[content ?? 'text'].xml(id);
      const xml = `<message to="${room}" type="groupchat" id="${id}">${children}</message>`;
      return client.send(xml, `says ${id} in ${roomOf(room)}${content === undefined ? '' : ` (${content})`}`);
    }
    case 'whisper': {
      const to = `${step.room}/${nickOf(step.to)}`;
      const xml = `<message to="${to}" type="chat" id="${id}">${contents.text.xml(id)}</message>`;
      return client.send(xml, `writes ${id} to ${addressOf(step.to)} in ${roomOf(step.room)}`);
    }
    case 'contact':
      for (const [index, xml] of contactActs[step.what](servers.client(step.to).address).entries())
        client.send(xml, index === 0 ? `${step.what} ${addressOf(step.to)}` : '');
      return;
    case 'join':
      return present(` to="${step.room}/${nick}"`, `<x xmlns="${NS.muc}"><password>${ROOM_TEXT}</password></x>`);
    case 'leave':
      return present(` to="${step.room}/${nick}" type="unavailable"`, '', `leaves ${roomOf(step.room)}`);
    case 'active':
    case 'inactive':
      return client.indicate(step.does);
    case 'close':
      return step.how === undefined ? client.close() : client.endBy(step.how);
    default:
      return client[step.does]();
  }
}

function wordsOf({ to, type, content, payload }: MessageStep, number: number): string {
  const what = content === 'burst' ? `the long messages m${number} to m${number + BURST.messages - 1}` : `m${number}`;
  const ofType = type === 'chat' ? [] : [type === 'none' ? 'no type' : `type ${type}`];
  const details = content === 'text' || content === 'burst' ? ofType : [...ofType, payload ?? content];
  return `writes ${what} to ${addressOf(to)}${details.length > 0 ? ` (${details.join(', ')})` : ''}`;
}

export interface Sent {
  /** Messages are counted from 1; the id of the first is `m1`. */
  readonly number: number;
  readonly id: string;
  /** As its recipient must read it. It gets its `from` at the next rest, when its sender's address is known. */
  readonly stanza: Element;
}

/** Sends the messages of a step, whose ids go on from a number. */
export function send(servers: Servers, step: MessageStep, count: number): Sent[] {
  const write = (xml: string, does: string): void =>
    CLIENTS.includes(step.by) ? servers.client(step.by).send(xml, does) : servers.submit?.(step.by, xml, does);
  const to = CLIENTS.includes(step.to) ? servers.client(step.to).address : step.to;
  return Array.from({ length: step.content === 'burst' ? BURST.messages : 1 }, (_, index) => {
    const number = count + index + 1;
    const id = `m${number}`;
    const xml = xmlOf(step, id, to);
    for (let time = 0; time < (contents[step.content].times ?? 1); time += 1)
      write(xml, index + time === 0 ? wordsOf(step, number) : '');
    return { number, id, stanza: restoreIds(parse(xml)) };
  });
}
