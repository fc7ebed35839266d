/** What happens to sessions without an act of their clients. No act of a client comes before an incident in its round,
 *  so the steps before it tell whose sessions it ends. Not here: when one is drawn and possible
 *  (../generator). @module */
import { parse } from 'ltx';
import type { Affiliation, BareJid } from '../../../machines/vocabulary.ts';
import { addressOf, roomOf } from '../../../src/core/traces/stanza-words.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { requests } from '../../simulator/client/stanzas.ts';
import type { Site } from '../../simulator/environment/site.ts';
import type { World } from '../../simulator/world.ts';
import type { Client } from '../client.ts';
import { runCommand } from './administrator.ts';
import { JWT_SECONDS } from './parts.ts';

export type Incident = {
  /** The domain of the server. */
  readonly by: string;
  /** The clients whose sessions it ends, and those that it leaves to resume. A stop without these ends all. */
  readonly ends?: readonly string[] | undefined;
  readonly detaches?: readonly string[] | undefined;
} & (
  | { readonly does: 'stop' }
  /** The time for a resumption passes, and that of each JWT. */
  | { readonly does: 'wait' }
  /** Each connected client of the server sends requests that need the store, and the next incident doesn't wait. */
  | { readonly does: 'load' }
  /** An administrator sends an announcement to each session of the server. */
  | { readonly does: 'announce' }
  /** An administrator ends a client's session. */
  | { readonly does: 'dismiss'; readonly of: string }
  /** A client cancels its account, or an administrator deletes a user's. The operator makes it anew. */
  | { readonly does: 'cancel' | 'delete'; readonly of: string }
  /** The operator changes a user's password, or removes the account and makes it anew. */
  | { readonly does: 'revoke' | 'remove'; readonly of: string }
  /** The operator revokes a client's device. */
  | { readonly does: 'forget'; readonly of: string }
  /** A client's connection dies, and the server learns of it at once, or only when it gets no answer. */
  | { readonly does: 'reset' | 'silence'; readonly of: string }
  /** More comes for a client than the server keeps. */
  | { readonly does: 'overflow'; readonly of: string }
  /** More group chat comes for a detached client with push than is kept, so its next resumption is refused. */
  | { readonly does: 'outdate'; readonly of: string }
  /** The operator bans a user from a room, and gives her back the affiliation that she had. */
  | { readonly does: 'ban'; readonly of: string; readonly room: string; readonly had?: Affiliation }
);

/** For so long after a removal the server chooses the resourceparts of that name's sessions. */
const RENAMING_MS = 60_000;

/** The characters that may wait in an account's backlog (src/core/host/ports.ts). */
const BACKLOG = 4_194_304;

export const incidentKinds: readonly string[] = [
  ...([
    'stop',
    'wait',
    'load',
    'announce',
    'dismiss',
    'cancel',
    'delete',
    'outdate',
    'revoke',
    'remove',
    'forget',
    'reset',
    'silence',
    'overflow',
    'ban',
  ] satisfies Incident['does'][]),
];

export const isIncident = <Step extends { readonly does: string }>(step: Step): step is Step & Incident =>
  incidentKinds.includes(step.does);

/** @param id that of an announcement */
export function wordsOf(incident: Incident, id = ''): string {
  switch (incident.does) {
    case 'stop':
      return `The server of ${incident.by} stops, and starts again`;
    case 'wait':
      return 'The time for a resumption passes';
    case 'load':
      return `Each client of ${incident.by} sends requests that need the store`;
    case 'announce':
      return `An administrator of ${incident.by} announces ${id}`;
    case 'dismiss':
      return `An administrator ends the session of ${addressOf(incident.of)}`;
    case 'cancel':
      return `The account is cancelled by ${addressOf(incident.of)}, and the operator makes it anew`;
    case 'delete':
      return `An administrator deletes the account of ${addressOf(incident.of)}, and the operator makes it anew`;
    case 'outdate':
      return `More group chat comes for ${addressOf(incident.of)} than the server keeps for a sleeping client`;
    case 'revoke':
      return `The operator changes the password of ${addressOf(incident.of)}`;
    case 'remove':
      return `The operator removes the account of ${addressOf(incident.of)}, and makes it anew`;
    case 'forget':
      return `The operator revokes the device of ${addressOf(incident.of)}`;
    case 'reset':
      return `The connection of ${addressOf(incident.of)} is reset`;
    case 'silence':
      return `The connection of ${addressOf(incident.of)} falls silent, until the server gives it up`;
    case 'overflow':
      return `More comes for ${addressOf(incident.of)} than the server keeps`;
    case 'ban':
      return `The operator bans ${addressOf(incident.of)} from ${roomOf(incident.room)}, and lifts the ban`;
  }
}

/** Causes an incident, other than a stop, while the servers settle. The judges go by what clients read, so the answer
 *  to a call doesn't matter.
 *  @param id the text of an announcement */
export function cause(world: World, incident: Incident, clients: readonly Client[], id: string): void {
  const site = world.siteOf(incident.by) as Site;
  const clientOf = (jid: string): Client => clients.find((each) => each.jid === jid) as Client;
  const renew = (account: string, removed: Promise<unknown>): void => {
    pass(RENAMING_MS + 10_000);
    void removed.then(() => world.loop.thread(site.addAccount(account)));
  };
  const pass = (ms: number): void => world.loop.io(ms, () => {}, true);
  // A session that is between two pages of stored messages gets nothing into its queue; that waits in the backlog.
  const isPaged = world.settings.sizes?.pageLength !== undefined;
  const { queueBytes = 0, waitingBytes = 0 } = site.config.resumption ?? {};
  const tooMuch = Math.max(isPaged ? BACKLOG : 0, Math.min(queueBytes, waitingBytes));
  // Clients ignore the result of no request, and it ends with the session that it names.
  const fill = (client: string, length: number): void => {
    const attributes = `from="${site.domain}" to="${clientOf(client).address}" type="result" id="fill"`;
    const element = parse(`<iq ${attributes}><fill xmlns="urn:example:fill">${'x'.repeat(length)}</fill></iq>`);
    site.server.driver.feed({ type: 'stanza.submitted', element });
  };
  switch (incident.does) {
    case 'wait':
      return pass((world.settings.hasJwt === true ? JWT_SECONDS * 1_000 : world.pushResumptionMs) + 10_000);
    case 'revoke':
      return site.server.driver.feed({ type: 'password.changed', account: incident.of as BareJid });
    case 'load':
      for (const client of clients.filter(({ jid }) => world.siteOf(jid) === site))
        for (let count = 0; count < 3; count += 1) void client.request(requests['write a note']());
      return;
    case 'announce':
      return void runCommand(world, site, 'announce', 'announcement', id);
    case 'dismiss':
      return void runCommand(world, site, 'end-user-session', 'accountjids', clientOf(incident.of).address);
    case 'remove':
      return renew(incident.of, site.server.operated.runtime.removeAccount(incident.of as BareJid));
    case 'delete':
      return renew(incident.of, runCommand(world, site, 'delete-user', 'accountjids', incident.of));
    case 'cancel':
      return renew(
        bareOf(incident.of),
        clientOf(incident.of).request(['set', `<query xmlns="${NS.register}"><remove/></query>`]),
      );
    case 'outdate': {
      const body = `<body>${'x'.repeat(tooMuch)}</body>`;
      const attributes = `from="${site.domain}" to="${clientOf(incident.of).address}" type="groupchat"`;
      const element = parse(`<message ${attributes}>${body}</message>`);
      return site.server.driver.feed({ type: 'stanza.submitted', element });
    }
    case 'forget': {
      const { core, operated } = site.server;
      const { device = '' } = [...core.sessions()].find(({ jid }) => jid === clientOf(incident.of).address) ?? {};
      return void operated.calls
        .make({ type: 'device.revoke', address: bareOf(incident.of) as BareJid, device })
        .catch(() => {});
    }
    case 'reset':
      return clientOf(incident.of).cut('reset');
    case 'silence': {
      const { silenceMs = 0, answerMs = 0 } = site.config.limits;
      clientOf(incident.of).cut('silence');
      fill(incident.of, 1);
      return pass(silenceMs + answerMs + 20_000);
    }
    case 'overflow':
      // The queue of a connected client may be four times as long for a while (machines/resource/counts.ts).
      return fill(incident.of, clientOf(incident.of).isConnected ? 4 * queueBytes : tooMuch);
    case 'ban': {
      const affiliate = (affiliation: string): Promise<unknown> => {
        const item = `<item jid="${incident.of}" affiliation="${affiliation}"/>`;
        const xml = `<iq type="set"><query xmlns="${NS.mucAdmin}">${item}</query></iq>`;
        return site.server.operated.calls.make({ type: 'room.request', address: incident.room as BareJid, xml });
      };
      return void affiliate('outcast')
        .then(() => affiliate(incident.had ?? 'none'))
        .catch(() => {});
    }
  }
}
