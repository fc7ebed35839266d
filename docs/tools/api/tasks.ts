/** What people do with the package, and which exports serve each task. An export belongs to the task that has the
 *  longest beginning of its file's path. Not here: the pages (task-pages.ts). @module */

/** One of the three uses with which the API pages open. Its text is Markdown, and may link to exports. */
export interface Use {
  readonly title: string;
  readonly text: string;
}

/** One page of exports. */
export interface Task {
  readonly title: string;
  /** One sentence. */
  readonly about: string;
  /** The page of the manual, from `docs/`. */
  readonly guide: string;
  /** The exports to start with. */
  readonly first: readonly string[];
  /** How the paths of the files that declare its exports begin. */
  readonly paths: readonly string[];
}

export const uses: readonly Use[] = [
  {
    title: 'See the machines',
    text: `Each machine's page has its diagram, events and effects. Begin with {@link sessionMachine},
{@link presenceMachine} and {@link routeMachine}.

\`waystate inspect\` shows them at work, and {@link startInspector} does so in your program.`,
  },
  {
    title: 'Run the property tests',
    text: `\`npm run guarantees\` checks the two guarantees in a checkout, and {@link guarantees} in your project.

{@link check} tests a property of your own. {@link checkServer} tests your XMPP server, and {@link checkChat} any
other chat.`,
  },
  {
    title: 'Embed the machines',
    text: `- {@link createStanzaHost}, for your own XMPP server
- {@link createHub}, for a chat without XMPP
- {@link createServer}, for a Node program that needs an XMPP server

Each of the three keeps both guarantees.`,
  },
];

/** The tasks under their headings, in the order in which they are shown. */
export const tasks: Readonly<Record<string, readonly Task[]>> = {
  'Recommended ways to embed': [
    {
      title: 'Build your own XMPP server',
      about: '`createStanzaHost` serves your clients; `createAccounts` and `stepAccount` are the layers below it.',
      guide: 'guides/embed-machine.md',
      first: ['createStanzaHost', 'createAccounts', 'stepAccount', 'initialAccount'],
      paths: [
        'src/account-host/',
        'machines/account/api.ts',
        'machines/account/step.ts',
        'machines/stanzas/element.ts',
        'properties/conformance/store/accounts-contract.ts',
      ],
    },
    {
      title: 'Chat without XMPP',
      about: 'The hub has delivery, presence and rooms for your own sockets and logins.',
      guide: 'guides/hub.md',
      first: ['createHub', 'createHubClient'],
      paths: ['src/hub/', 'src/stores/hub/', 'properties/conformance/chat/store-contract.ts'],
    },
    {
      title: 'Add an XMPP server to your program',
      about: '`createServer` is the whole server, with an API for backend code.',
      guide: 'guides/embed-server.md',
      first: ['createServer', 'EmbeddedServerOptions', 'EmbeddedServer'],
      paths: ['src/embedded/', 'src/server/', 'src/core/application/chat-event.ts'],
    },
  ],
  'See what happens': [
    {
      title: 'Read or run one machine',
      about: 'Each lifecycle is an XState statechart and a step function.',
      guide: 'reference/machines/README.md',
      first: ['sessionMachine', 'presenceMachine', 'routeMachine', 'catalogue'],
      paths: ['machines/'],
    },
    {
      title: 'Use the inspector',
      about: "The inspector shows a server's sessions, or your own XState actors, in a browser.",
      guide: 'guides/inspect.md',
      first: ['startInspector', 'createReporter'],
      paths: ['src/inspector/'],
    },
    {
      title: 'Observe and record a server',
      about: 'An observer hears of each transition and the fate of each message, and a trace keeps them in a file.',
      guide: 'reference/trace.md',
      first: ['Observer', 'recorded'],
      paths: ['src/core/watching/', 'src/core/traces/', 'src/core/state/', 'src/core/kernel/observer.ts'],
    },
  ],
  Test: [
    {
      title: 'Check the two guarantees',
      about: 'Two real servers with your extensions or store play random histories over a simulated network.',
      guide: 'guides/write-a-property.md',
      first: ['guarantees', 'startServers', 'assertProperty', 'fc'],
      paths: ['properties/guarantees/'],
    },
    {
      title: 'Check a property',
      about: 'A theorem is checked on random histories.',
      guide: 'guides/write-a-property.md',
      first: ['check', 'theorems'],
      paths: ['properties/'],
    },
    {
      title: 'Check your server',
      about: 'The same theorems judge your XMPP server, or any other chat, by what its clients read.',
      guide: 'guides/check-with-adapter.md',
      first: ['checkServer', 'checkChat'],
      paths: ['properties/conformance/server/', 'properties/conformance/chat/'],
    },
    {
      title: 'Test a client',
      about: 'The test server runs in the memory of your tests, with faults on demand.',
      guide: 'guides/test-server.md',
      first: ['startTestServer'],
      paths: ['src/testing/'],
    },
    {
      title: 'Watch theorems at run time',
      about: 'Monitors report a violation in a running core.',
      guide: 'reference/embedding.md#add-monitors-and-metrics',
      first: ['Monitors'],
      paths: ['src/monitors/'],
    },
  ],
  'Adapt a server': [
    {
      title: 'Configure it',
      about: 'The configuration has types, defaults and errors with a code.',
      guide: 'reference/config.md',
      first: ['ServerSettings', 'loadConfig'],
      paths: ['src/config/', 'src/core/config/config.ts'],
    },
    {
      title: 'Write an extension',
      about: 'A feature answers requests, judges stanzas and offers commands.',
      guide: 'guides/extensions.md',
      first: ['Feature', 'standardFeatures'],
      paths: ['src/core/kernel/', 'src/core/modules/features/', 'src/core/stanzas/', 'src/core/store/task.ts'],
    },
    {
      title: 'Choose or write a store',
      about: 'A store keeps accounts, messages and rooms, and a file storage keeps uploads.',
      guide: 'guides/store.md',
      first: ['sqliteStore', 'postgresStore', 'memoryStore', 'Store', 'checkStore'],
      paths: ['src/stores/', 'src/core/store/', 'src/runtime/files/', 'properties/conformance/store/'],
    },
    {
      title: 'Authenticate your users',
      about: "An authenticator checks logins against the store, or against your program's users.",
      guide: 'guides/embed-server.md#authenticate-your-users',
      first: ['passwordAuthenticator'],
      paths: ['src/runtime/sasl/', 'src/runtime/authenticator.ts'],
    },
    {
      title: 'Handle addresses and XML',
      about: 'These are the JIDs, elements and protocol terms that the server takes and gives.',
      guide: 'reference/embedding.md#the-core-in-your-own-loop',
      first: ['parseJid', 'Element'],
      paths: ['src/core/xml/', 'src/core/stanzas/jid.ts', 'src/ltx.d.ts', 'machines/vocabulary.ts'],
    },
  ],
  'Other ways to embed': [
    {
      title: 'Step one login',
      about: 'The session, presence, route and rooms of one resource run as a pure step or an actor.',
      guide: 'reference/embedding.md#one-resource-or-one-machine',
      first: ['stepResource', 'fromResource'],
      paths: ['actor', 'api', 'recipients', 'step'].map((name) => `machines/resource/${name}.ts`),
    },
    {
      title: 'Run the core yourself',
      about: 'The core has all XMPP rules, as data in and data out.',
      guide: 'reference/embedding.md#the-core-in-your-own-loop',
      first: ['createCore', 'Input', 'Effect'],
      paths: ['src/core/', 'machines/engine/invariant.ts'],
    },
    {
      title: 'Build a server from its parts',
      about: '`startServer` gives sockets, TLS and timers to a core that you make.',
      guide: 'reference/embedding.md#build-a-server-from-its-parts',
      first: ['startServer'],
      paths: ['src/runtime/'],
    },
  ],
};

/** The task of what a file declares.
 *  @param file from the root of the project
 *  @throws Error when no task has the file */
export function taskOf(file: string): Task {
  const claims = Object.values(tasks)
    .flat()
    .flatMap((task) => task.paths.filter((path) => file.startsWith(path)).map(({ length }) => ({ task, length })));
  const [longest] = claims.sort((a, b) => b.length - a.length);
  if (longest === undefined) throw new Error(`The exports of ${file} have no task. Add it to docs/tools/api/tasks.ts.`);
  return longest.task;
}
