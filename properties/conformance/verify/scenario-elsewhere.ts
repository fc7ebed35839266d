/** A fault between two servers as a scenario of two servers (test/scenarios/federated). What Waystate says there is
 *  known by rule: the histories that are left are short. Not here: scenarios of one server (scenario.ts). @module */
import { ELSEWHERE, jidOf, VISITED } from '../../random/arbitrary/history.ts';
import type { Deed, History } from '../../random/arbitrary/history.ts';
import { stanzaOf } from '../../random/world/stanza.ts';

/** A client of the scenario. */
interface Client {
  readonly who: string;
  readonly name: string;
  readonly rooms: Set<string>;
  isAvailable: boolean;
}

/** The accounts and the dialogue of a history in which every stream ends.
 *  @returns undefined for what a scenario has no line for: a room that is silent or dies, a message to somebody who is
 *  away, two clients of one user */
export function linesElsewhere(history: History): readonly string[] | undefined {
  const clients = new Map<string, Client>();
  const lines: string[] = [];
  let messages = 0;
  for (const act of history) {
    const [jid, deed] = [jidOf(act.by), act.deed];
    const client = clients.get(jid);
    if (client === undefined) {
      if ([...clients.values()].some(({ name }) => name === act.by.name)) return undefined;
      const who = `${act.by.name}/${act.by.resource}`;
      clients.set(jid, { who, name: act.by.name, rooms: new Set(), isAvailable: false });
      lines.push(`${who} connects`);
      continue;
    }
    if (deed.do === 'message') messages += 1;
    const said = deed.do === 'message' ? messageLines(client, deed, messages, clients) : linesOf(client, deed);
    if (said === undefined) return undefined;
    lines.push(...said);
    if (deed.do === 'close' || deed.do === 'cut') clients.delete(jid);
  }
  const accounts = [...new Set(history.map(({ by: { name } }) => name))].map(
    (name) => `account ${name} at ${name === VISITED ? 'there' : 'here'}`,
  );
  return [...accounts, ...lines];
}

/** What a client hears when it becomes unavailable.
 *  @param isTold whether the client hears its own unavailable presence */
const goodbyes = ({ who, name, rooms }: Client, isTold: boolean): readonly string[] => {
  const said = [
    ...(isTold ? [`  <presence from="{${who}}" type="unavailable"/>`] : []),
    ...[...rooms].map((room) => `  <presence from="${room}/${name}" type="unavailable"/>`),
  ];
  rooms.clear();
  return said.length === 0 ? [] : [`${who} receives in any order`, ...said];
};

function linesOf(client: Client, deed: Deed): readonly string[] | undefined {
  const { who, name, rooms } = client;
  // Each client gets a room of its own: nobody else is heard there.
  const room = `${name}@{rooms.there}`;
  const sends = [
    `${who} sends`,
    ...stanzaOf(deed, 0, name).map((xml) => `  ${xml.replace(`answers@${ELSEWHERE}`, room)}`),
  ];
  switch (deed.do) {
    case 'enter':
      if (deed.room !== 'answers' || rooms.has(room)) return undefined;
      rooms.add(room);
      return [
        ...sends,
        `${who} receives`,
        `  <presence from="${room}/${name}"/>`,
        `  <message from="${room}" type="groupchat"/>`,
      ];
    case 'leave':
      return rooms.delete(room)
        ? [...sends, `${who} receives`, `  <presence from="${room}/${name}" type="unavailable"/>`]
        : undefined;
    case 'available':
      client.isAvailable = true;
      return [...sends, `${who} receives`, `  <presence from="{${who}}"/>`];
    case 'unavailable':
      client.isAvailable = false;
      // Unavailable presence is echoed, even to a client that was not available.
      return [...sends, ...goodbyes(client, true)];
    case 'close':
      return [`${who} closes`, ...goodbyes(client, client.isAvailable), `${who} is closed`];
    case 'cut':
      return [`${who} is cut off`];
    default:
      return undefined;
  }
}

function messageLines(
  { who }: Client,
  deed: Extract<Deed, { do: 'message' }>,
  id: number,
  clients: ReadonlyMap<string, Client>,
): readonly string[] | undefined {
  const [, to] = [...clients].find(([jid]) => jid === deed.to || jid.startsWith(`${deed.to}/`)) ?? [];
  if (to === undefined) return undefined;
  const address = deed.to.includes('/') ? `{${to.who}}` : `${to.name}@{${to.name === VISITED ? 'there' : 'here'}}`;
  return [
    `${who} sends`,
    ...stanzaOf(deed, id).map((xml) => `  ${xml.replace(deed.to, address)}`),
    `${to.who} receives`,
    `  <message from="{${who}}" id="${id}"/>`,
  ];
}
