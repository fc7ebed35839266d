/** The released tests that expect a wrong result, which has been corrected since. Not here: those that expect something
 *  that was never promised (unpromised.ts). @module */
import type { Difference } from './difference.ts';

const scenarios = (...files: readonly string[]) => ({ 'scenarios/in-process': files, 'core/determinism': files });

const newNick = ['rooms-nicks-and-sessions.txt', 'rooms-registration.txt'];

const ofPrograms: readonly Difference[] = [
  {
    reason: 'A fresh certificate for a few days made the server degraded. Now one does whose renewal is overdue.',
    commits: ['bb8e8f81'],
    tests: { 'operations/live': ['a certificate that expires within a week'] },
  },
  {
    reason:
      'createStreamManagement sent no count unasked or at the end, so clients repeated delivered messages. These tests '
      + 'expect no `<a/>` before the stream error, or have a client that counts one as a stanza.',
    commits: ['1eae53bf'],
    tests: { 'examples/xmpp-server': ['hears first that it has left its room', 'leaves out 40 answers'] },
  },
  {
    reason: 'A store with a replaced `perform` inherited `pagesAccounts`, which overlooked the accounts of a wrapper.',
    commits: ['bb8e8f81'],
    tests: { 'operations/whole-store': ['a server with groups reads neither'] },
  },
  {
    reason: "messages.history listed Juliet's retraction of Romeo's message. Now only edits of the author count.",
    commits: ['b6b4fd04'],
    tests: { 'backend/conversations': ['only her markers mark a chat as read'] },
  },
  {
    reason: 'rooms.setMember refused an owner without an account, which broke programs of 741f7705. It warns now.',
    commits: ['b6b4fd04'],
    tests: { 'operations/rooms': ['a name that may mean somebody else'] },
  },
  {
    reason: 'A second createServer on one HTTP server was refused, which broke programs of 741f7705. It warns now.',
    commits: ['b6b4fd04'],
    tests: { 'embedded/options': ['a second server is refused', 'a new server takes over'] },
  },
  {
    reason:
      'A new store refused calls and transfers between users who share no presence (decision 0040). So a reload that '
      + 'removes `strangersMayAsk: false` is a change.',
    commits: ['46862e80'],
    tests: { 'embedded/options': ['reload reads the file again'] },
  },
  {
    reason:
      'checkChat passed servers that leak messages or give false answers, and blamed a refused message on the status. '
      + 'It has four more theorems, and these tests list all of them.',
    commits: ['46862e80'],
    tests: {
      'chat/check': ['holds every theorem, and each is tested', 'is not judged by what', 'a rejected message is'],
      'check-hub.long': ['every theorem holds'],
    },
  },
  {
    reason: 'A message that was bounced because the store had failed got no fate.',
    commits: ['d809cb6', '86051ed'],
    tests: { 'privacy/under-way': ['keeps nobody out whose lists it could not read'] },
  },
  {
    reason: 'The limit of 200 addressees of directed presence refused the joins of bots and gateways. It is 1,000.',
    commits: ['d809cb6'],
    tests: { 'core/races': ['may go to any number of entities in turn'] },
  },
];

const ofDelivery: readonly Difference[] = [
  {
    reason: "A client without presence took messages away from the user's other clients (decision 0022).",
    commits: ['d809cb6'],
    tests: { ...scenarios('invisible-command.txt'), 'core/queue': ['is asked to keep a run of messages at once'] },
  },
  {
    reason: 'What a lost session had not read was kept from the next one, which now gets all of it (decision 0036).',
    commits: ['86051ed'],
    tests: { 'messages/offline': ['is lost before their turn comes'] },
  },
  {
    reason: 'A later message overtook two that were stuck in a socket (decision 0045).',
    commits: ['741f7705'],
    tests: { 'messages/unsent': ['a desktop that logs in later gets each once, when both sent presence'] },
  },
  {
    reason: 'A count that was too low passed for a receipt. The server now asks, and in doubt repeats the message.',
    commits: ['86051ed'],
    tests: { 'sessions/resumption': ['a client that miscounts, and answers what it is asked'] },
  },
  {
    reason: 'An answered ping passed for a receipt, so a client that withheld its count lost the message.',
    commits: ['46862e80', '741f7705', 'fe710d23'],
    tests: { 'sessions/resumption': ['a client that miscounts, and answers what it is asked'] },
  },
  {
    reason: 'An answered ping passed for a receipt. This client is now cured by padding, which needs the edition.',
    commits: ['fe710d23'],
    tests: { 'sessions/resumption': ['a client whose first count includes the result of binding'] },
  },
  {
    reason: 'A device was not woken when its session ended unread, and a burst sent one notification for each message.',
    commits: ['86051ed'],
    tests: { 'features/push': ['lost with something unread wakes at once', 'a service that answers with'] },
  },
  {
    reason: 'A message to a blocked user got an error of type `modify`, where XEP-0016 §2.14 has `cancel`.',
    commits: ['d809cb6'],
    tests: scenarios('privacy-all.txt'),
  },
];

const ofOtherServers: readonly Difference[] = [
  {
    reason: 'A message was dropped as a repetition although its id was not unique, so it could be new (decision 0041).',
    commits: ['741f7705'],
    tests: {
      'federation/duplicates': [
        ...['a repetition is dropped', 'so is one', 'other content under the same id', 'equal messages on one stream'],
        ...['unless it is stamped', 'a repetition of what is never stored', 'history is no repetition'],
      ],
    },
  },
  {
    reason: 'A closing tag passed for a receipt, so a message could be lost. It is now sent again (decision 0041).',
    commits: ['d809cb6'],
    tests: { 'federation/links': ['what the other server has sent before it saw ours'] },
  },
  {
    reason: 'A lost line gave up at once on its stanzas and occupants. The server now waits for the peer to resume it.',
    commits: ['d809cb6'],
    tests: {
      'federation/links': ['the loss of the line waits its turn'],
      'rooms/ghosts': [
        ...['a server that nobody finds any more', 'a server that takes the connection and says nothing'],
        ...["a private message that can't be delivered", 'he who was taken for a ghost'],
      ],
    },
  },
  {
    reason:
      "Stanzas went uncounted over a peer's stream before it could enable acknowledgements. Until it has, or has sent "
      + 'a stanza, they now take a link of this server.',
    commits: ['d809cb6'],
    tests: { 'federation/negotiation': ['what goes to a server has both addresses'] },
  },
  {
    reason: 'The dead connection of a component locked out its new one. The newer stream now wins (decision 0007).',
    commits: ['d809cb6'],
    tests: { 'federation/component': ['the domain of one that is there'] },
  },
];

const ofRooms: readonly Difference[] = [
  {
    reason: 'A room kept the limit under which it was made as its size, also after the limit was raised.',
    commits: ['1eae53bf'],
    tests: { 'embedded/room-creation.long': ['a room that nobody configures keeps its first message'] },
  },
  {
    reason:
      'A new nick was announced with the role `none` (XEP-0045 §7.6), and the members of a private group did not hear '
      + 'of a new member, for whom they must encrypt.',
    commits: ['d809cb6'],
    tests: scenarios('rooms-affiliations.txt', ...newNick),
  },
  {
    reason: 'As in 0.1.0, a new nick lost its role, and members did not hear of a new member.',
    commits: ['86051ed'],
    tests: { 'scenarios/in-process': ['rooms-affiliations.txt', ...newNick] },
  },
  {
    reason: 'An owner got the result of destroying a room before the presence that ends it (XEP-0045 §10.9).',
    commits: ['d809cb6'],
    tests: scenarios('rooms-owners.txt'),
  },
  {
    reason: "A room without an archive could not take a message out of its occupants' views (XEP-0425).",
    commits: ['86051ed'],
    tests: { 'archive/rooms': ['does not want to, has no archive'] },
  },
];

const ofLogins: readonly Difference[] = [
  {
    reason: 'A login that names its own full JID as the identity was refused, although that grants nothing more.',
    commits: ['d809cb6'],
    tests: { 'sasl/plain': ['her own full JID to act as'] },
  },
  {
    reason: 'A garbled token got `malformed-request`, after which clients did not try the password.',
    commits: ['86051ed'],
    tests: {
      'sasl/tokens': [
        ...['> nothing fails', '> no name fails', 'a name alone fails', 'a name that is no UTF-8 fails'],
        'a hash of another length fails',
      ],
    },
  },
  {
    reason: 'An account whose sessions were all dead refused a login. The server now pings them before it answers.',
    commits: ['86051ed'],
    tests: { 'streams/sasl2': ['who may have no more resources is let in without one'] },
  },
  {
    reason: 'An oversized WebSocket message got `bad-format`, where RFC 6120 §4.9.3.14 has `policy-violation`.',
    commits: ['d809cb6', '86051ed'],
    tests: { 'runtime/websocket': ['a message larger than any stanza ends the stream'] },
  },
  {
    reason: 'A request that offers HTTP/2 was refused. It is now an ordinary request (RFC 9110 §7.8).',
    commits: ['d809cb6'],
    tests: { 'runtime/http': ['an upgrade to something else'] },
  },
  {
    reason: 'A command that began with `complete` was refused, and that is how Conversations begins one.',
    commits: ['86051ed', '46862e80'],
    tests: { 'features/commands': ['a step that was never begun'] },
  },
  {
    reason: 'The goodbye of a blocked room lacked the status code 110, by which a client knows that it has left.',
    commits: ['d809cb6'],
    tests: { farewells: ['the room is blocked while its goodbye is awaited', 'a room that is blocked meanwhile'] },
  },
];

export const corrected = [...ofPrograms, ...ofDelivery, ...ofOtherServers, ...ofRooms, ...ofLogins];
