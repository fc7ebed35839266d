/** The released tests that fail on something that no release has promised: wording, the absence of a field, a random
 *  value or the package's insides. Not here: wrong results (corrected.ts). @module */
import type { Difference } from './difference.ts';

const failedConnections = [
  ...["a name that doesn't exist", 'no answer of the DNS', 'an endless wait for the DNS', 'has no such service'],
  ...['nobody at the port of servers', "records whose names don't exist", 'records that lead to where nobody listens'],
];

const readsAccount = [
  ...['there is one from its creation on', 'with it goes all that was kept', 'a new one of an old name'],
  ...['messages wait in the order in which they came', 'a message that came after the reading'],
  ...[
    'lists are kept, replaced and forgotten',
    'requests of one account are carried out',
    'a request that fails takes',
  ],
];

export const unpromised: readonly Difference[] = [
  {
    reason: 'An error, a line of the log or a page says the same in other words.',
    commits: ['d809cb6'],
    tests: {
      'core/intercept': ['is told when it sends no stanza', "is told when it sends somebody else's address"],
      'examples/inside': ['share its HTTP server'],
      'runtime/listener': ['"host":"0.0.0.0","port":0} without a certificate'],
      'runtime/metrics': ['is no stanza', 'is no address', "what comes from somebody else's address"],
      'runtime/outgoing': ['between the permission and the handshake'],
      'stores/sqlite': ['a directory is refused', 'a newer schema is refused', 'a file that is locked for good'],
    },
  },
  {
    reason: 'The reply to `account.read` also has `aside`.',
    commits: ['d809cb6'],
    tests: {
      'stores/memory': readsAccount,
      'stores/sqlite': [...readsAccount, 'what one opener writes', 'waited in vain', 'that the file refuses is undone'],
    },
  },
  {
    reason: 'The input `connect.failed` also has `cause`.',
    commits: ['d809cb6', '86051ed', '46862e80'],
    tests: { 'runtime/outgoing': failedConnections },
  },
  {
    reason: 'The input `connect.failed` also has `cause`.',
    commits: ['86051ed', '46862e80'],
    tests: { 'runtime/outgoing': ['nobody where the machine itself says'] },
  },
  {
    reason: 'The audit record also has `details`.',
    commits: ['741f7705'],
    tests: { 'operations/interfaces': ['a form changes only what was chosen'] },
  },
  {
    reason: 'The result of `server.health` also has `limits`. The published schema allows further fields.',
    commits: ['741f7705'],
    tests: { 'operations/live': ['health has every process', 'a certificate that expires within a week'] },
  },
  {
    reason: 'Administrators have two more commands.',
    commits: ['86051ed'],
    tests: { 'features/administration': ['an administrator sees every command'] },
  },
  {
    reason: 'The test spells out a random value: the length of `entropy`, or a resourcepart that the server chooses.',
    commits: ['d809cb6'],
    tests: {
      'runtime/peers': ['a server is greeted in its namespace'],
      'privacy/under-way': ['leaves nothing in the roster of one who blocks it'],
    },
  },
  {
    reason: 'A seed gives other histories, and the first five no longer lose a message.',
    commits: ['46862e80'],
    tests: { 'chat/socket-io': ['a plain Socket.IO chat loses messages'] },
  },
  {
    reason: "The test's loop performs a request with `after` although the stanzas before it have not left.",
    commits: ['46862e80'],
    tests: { 'messages/unsent': ['what was set aside and has not left comes once to phone'] },
  },
  {
    reason: "The test counts the core's calls of `Set.prototype.add`.",
    commits: ['86051ed', '46862e80'],
    tests: { 'archive/under-way': ['messages for a slow reader cost the same'] },
  },
  {
    reason: 'The test compiles the source files of the store itself.',
    commits: ['d809cb6', '86051ed'],
    tests: { 'stores/sqlite': ['the built store starts its built thread'] },
  },
  {
    reason: 'The test imports a source file of the bundle, which the package has only as a built script.',
    commits: ['57bea4d0', '1eae53bf', '6b3d75a9'],
    tests: { 'embedded/editions': ['the bundle refuses an unknown edition'] },
  },
  {
    reason: 'The test expects the log to recommend the edition that was the newest then.',
    commits: ['1eae53bf', '6b3d75a9'],
    tests: { 'embedded/editions': ['the log recommends the edition to a core that would repeat messages'] },
  },
  {
    reason: "The test takes '0.8' for an unknown edition, or expects the log to recommend 0.7.",
    commits: ['57bea4d0'],
    tests: {
      'embedded/editions': [
        ...['initialAccount', 'createHub', 'createCore', 'createServer', 'startTestServer'].map(
          (name) => `${name} refuses an unknown edition`,
        ),
        'the log recommends the edition',
      ],
    },
  },
  {
    reason: 'The test counts instances of `farewell` inside the core. Since 0.5.0, `visit` waits for these goodbyes.',
    commits: ['86051ed', '46862e80'],
    tests: { 'presence/long-sessions': ['one that never says so is spoken for'] },
  },
];

/** These may pass or fail. */
export const timed: readonly Difference[] = [
  {
    reason: 'A turn that lasts too long now ends early, so the count of writes depends on the speed of the machine.',
    commits: ['d809cb6'],
    tests: { 'runtime/tcp': ['what one read brings about is one write', 'a batch for many connections is one write'] },
  },
];
