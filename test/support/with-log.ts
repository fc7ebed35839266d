/** The setup of vitest's project `log`, which runs the scenarios and the tests of the core with each inbox as a log.
 *  @module */
import { beforeEach } from 'vitest';
import './choose-log.js';

/** The tests that fail with the log, by file. Any of them may show a fault of the log, which can become the default
 *  once each is mended, changed with its reason, or deleted with the old rules. */
const differing: Readonly<Record<string, RegExp>> = {
  'scenarios/faults/both-hosts': /last-count\.txt: A client learns how/,
  'scenarios/in-process': /active list/,
  'archive/under-way': /slow reader/,
  cost: /cost: a login|who is there|an acknowledged|presence for/,
  determinism: /core: privacy-sessions\.txt,/,
  'homes/restart': /tried again|not written|client that|another number|restart and/,
  'host/wires': /notificationWires\.ended, a/,
  'messages/carbons': /a client that begins to/,
  'messages/coming': /becomes the/,
  'messages/confirmed-pages': /its presence/,
  'messages/fallbacks': /later login/,
  'messages/held': /message first|another client|other client|go elsewhere/,
  'messages/inbox': /client gets|has received,|stored ones/,
  'messages/invariants': /./,
  'messages/offline': /were stored,|lost before|store fails|stored, and/,
  'messages/paced': /./,
  'messages/set-aside-order': /follows the|crash would/,
  'messages/stored-once': /itself some/,
  'messages/unsent': /messages to|are stored,|socket that|only the phone|when neither|of messages/,
  'messages/wait':
    /gets stored|limit starts|presence ends|live message|priority ends|the closing|unavailable presence|empty store/,
  'messages/without-presence': /lies behind|comes when the session gives|five weeks after a script,/,
  'modules/features/push': /not acknowledged,/,
  'modules/features/retrieval': /next request/,
  'modules/federation/acknowledgements': /and nothing|acknowledgements once|nobody else's|is answered|the closing/,
  'modules/missed': /the next end names him,|an end does not name|nobody is told once a|no machine,/,
  'modules/rooms/subscriptions': /is reported as missed until/,
  'modules/rooms/taken-back': /room: false/,
  'modules/rooms/waking': /its archive/,
  'sessions/login': /ends at <enable\/>|fate again,|for another|login breaks/,
  'sessions/resumption': /then others|message for|what nobody/,
  'streams/login-time': /slow client/,
  'streams/queue': /of messages|it could not/,
  'streams/strangers': /sent before/,
};

beforeEach(({ task, skip }) => {
  const file = /test\/(?:src\/core\/)?(.*)\.test\.ts$/.exec(task.file.name)?.[1] ?? '';
  skip(differing[file]?.test(task.fullTestName) === true, 'it fails with the log');
});
