/** The table of the switches that editions set, for docs/reference/compatibility.md. @module */
import { NEWEST_EDITION, editions } from '../../machines/editions.ts';
import { losses } from '../../src/core/store/capabilities.ts';

type Table = (typeof editions)[typeof NEWEST_EDITION];
type Switch = { [Part in keyof Table]: keyof Table[Part] }[keyof Table];

const takenBy: Readonly<Record<keyof Table, string>> = {
  account: '`initialAccount`',
  accounts: '`createAccounts`',
  stanzaHost: '`createStanzaHost`',
  hub: '`createHub`',
  core: '`createCore`',
  store: '`createCore`',
  driver: '`startServer`',
};

/** What happens with the default of 0.6.0. */
const without: Readonly<Record<Switch, string>> = {
  ...losses,
  storeRanges: losses.offlineRanges,
  window: 'a burst is written at once, and counts against `queueLimit` until it is acknowledged',
  queueLimit: 'a client with 1,000 unacknowledged messages is disconnected',
  storeTimeout: "a call of the store that hangs stops its user's messages",
  storeAttempts: "a message that the store rejects holds up its sender's later ones until a client comes",
  storeConcurrency: "a restart makes all users' calls of the store at once",
  sharesCommits: 'with stream management, each message takes two commits of SQLite on the event loop',
  silenceMs: 'the dead line of a client without stream management is never noticed',
  screensStanzaIds: 'a `<stanza-id/>` that another server has forged passes `deliver`',
  bindMs: 'a connection that never binds a resource is kept',
  roomLogs: "a room's message is stored for each member",
  keepsStored: 'a stored message expires `asideTime` after a client without presence has read it',
  postponesWait: 'the wait for stored messages can end in the middle of a slow login',
  promptAcks: 'a client that leaves within `delays.ackDelay` gets its messages again',
  pipelinesAcks: 'only one request for an acknowledgement is open at a time, so a burst may come again',
  padsShortCounts: 'a client whose count is short is pinged, and may get its last message again',
  awaitsLogin: 'a client can miss the messages that are written before its login has ended',
  keepsMissed: 'unread counts and standing notifications end with the core',
  convertsVcards: 'an old vCard and a vCard4 are two profiles that know nothing of each other',
  keepsFollowed: 'the store has no record of the rooms that wake a device',
  storesLastSeen: 'the time at which a user was last seen ends with the core',
  storesRemovals: 'a failure of the store during a removal leaves the account in use, without some of its data',
  roomSubscriptions: 'nobody can subscribe to a room',
  storesGroups: "an account's groups and display name outlive it",
  recordsRemovals: "the next account of a name is taken for the author of its predecessor's messages",
  confirmsWrites: "a new client doesn't get at once what is stuck in an old one's socket",
};

export function editionTable(): string {
  const rows = Object.entries(editions[NEWEST_EDITION]).flatMap(([part, values]) =>
    Object.entries(values).map(([name, value]) => {
      const shown = part === 'store' ? `if the store has \`${value}\`` : `\`${value}\``;
      return `| \`${name}\` | ${takenBy[part as keyof Table]} | ${shown} | ${without[name as Switch]} |`;
    }),
  );
  return [`| Switch | Of | In edition ${NEWEST_EDITION} | Without it |`, '|---|---|---|---|', ...rows].join('\n');
}
