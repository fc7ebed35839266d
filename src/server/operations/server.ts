/** Operations on the server as a whole: its health, its recent warnings, and the delays of logins. Not here:
 *  announcements and reports (notices.ts). @module */
import { isIP } from 'node:net';
import type { Config } from '../../config/config.ts';
import { networkOf } from '../../runtime/address.ts';
import { BackendError } from '../calls/backend-error.ts';
import { within } from '../calls/deadline.ts';
import { checkCertificate } from '../check/certificate.ts';
import { checkNamedFiles } from '../check/named-files.ts';
import { limitUsesOf, limitWarnings } from '../monitoring/limits.ts';
import type { NodeHealth } from '../monitoring/queries.ts';
import { isOverdue } from '../network/renewal.ts';
import { filesBytes, storeBytes } from '../monitoring/storage.ts';
import { outageOf } from '../monitoring/store-outage.ts';
import type { Warning } from '../logging/warnings.ts';
import { webhookStatus } from '../engine/webhook-status.ts';
import { webhookProblem } from '../webhooks/status.ts';
import { gatheredPageOf, silentNodes, timeText } from './nodes.ts';
import { authenticatorProblem } from '../logins/login-problem.ts';
import { operation } from './operation.ts';
import { cutPage, paging } from '../calls/page.ts';
import { boolean, integer, listOf, object, oneOf, text, time, type ValueOf } from '../calls/schema.ts';

/** Let's Encrypt's clients renew 30 days ahead, so a certificate with less than this is overdue. */
const expiryWarningDays = 7;
/** How long health waits for a size; a slow disk or an absent database is when it is needed most. */
const measuringMs = 3_000;

const counts = {
  sessions: integer('How many sessions there are, sleeping ones included.'),
  connections: integer('How many connections of clients, servers and components there are.'),
};

const storage = object(
  {},
  {
    storeBytes: integer('The size of the store. Absent in memory, or if it could not be measured in time.'),
    filesBytes: integer('The size of the uploaded files in the data directory; likewise.'),
  },
);

const health = object(
  {
    domain: text('The domain of the server.'),
    state: oneOf('degraded: there are problems.', ['healthy', 'degraded']),
    problems: listOf('What needs attention.', text('One problem, in a sentence.')),
    ...counts,
    nodes: listOf(
      'The processes that serve clients: one, or each worker or node.',
      object({
        name: text('Its name.'),
        release: text('Its version of Waystate.'),
        state: oneOf('Only one that is serving takes clients.', ['starting', 'serving', 'without lease', 'stopping']),
        ...counts,
      }),
    ),
    silent: silentNodes,
    storage,
  },
  {
    certificateExpires: time('When the certificate expires; with nodes, the first of them.'),
    limits: listOf(
      'The limits that all users share. One that is used to 90 % is among the problems.',
      object({
        key: text('Its key in the configuration.'),
        used: integer('How much is in use; that of the fullest, where each node or shard has its own.'),
        limit: integer('The value of the key.'),
      }),
    ),
    plugins: listOf(
      'The plugins that the answering process has loaded, in their order. Absent without any.',
      object({
        name: text('The name of its file.'),
        exports: listOf('What it adds.', text('filter, authenticator, extensions or start.')),
      }),
    ),
    webhooks: webhookStatus,
    lastBackup: object({
      time: time('When the last waystate store backup began that succeeded.'),
      directory: text('Where it was written.'),
    }),
  },
);

async function storageOf(config: Config): Promise<ValueOf<typeof storage>> {
  if (config.memory) return {};
  const [store, files] = await Promise.all(
    [storeBytes(config), filesBytes(config)].map((size) => within(measuringMs, size, '').catch(() => undefined)),
  );
  return { ...(store !== undefined && { storeBytes: store }), ...(files !== undefined && { filesBytes: files }) };
}

function certificateProblems({ certificateBegins: begins, certificateExpires: expires }: NodeHealth): string[] {
  if (begins === undefined || expires === undefined || !isOverdue({ begins, expires }, expiryWarningDays)) return [];
  return [`The certificate ${expires < Date.now() ? 'expired' : 'expires'} on ${timeText(expires).slice(0, 10)}.`];
}

/** The errors that `waystate check` finds in the files of the configuration. */
async function setupProblems(config: Config): Promise<readonly string[]> {
  const findings = (await Promise.all([checkNamedFiles(config), checkCertificate(config)])).flat();
  return findings.filter(({ level }) => level === 'error').map((finding) => finding.text);
}

const findingItem = object(
  {
    subject: text('Configuration, Certificate, DNS, Store, LDAP, JWT or Proxy.'),
    level: oneOf('error: users are kept out, or the next start fails.', ['ok', 'warning', 'error']),
    text: text('What was found.'),
  },
  { fix: text('What to do.') },
);

function detailsOf({ details, cause }: Warning, isEmbedded = false): string {
  if (cause === undefined) return details;
  const shown = cause.isOperational || !isEmbedded ? cause.text : 'The log has the error.';
  return details === '' ? shown : `${shown} (${details})`;
}

const warningItem = object({
  time: time('When it was last logged.'),
  level: oneOf('Its level in the log.', ['warn', 'error']),
  message: text('The sentence of the log.'),
  details: text('The cause and the facts of its last occurrence, such as address=192.0.2.7. The log has more.'),
  count: integer('How often it was logged.'),
  node: text('The worker or node that keeps it.'),
});

export const serverOperations = {
  health: operation({
    title: "Show the server's health",
    description: "Shows problems, nodes, sessions, the certificate's expiry, the storage used and the last backup.",
    input: object({}),
    output: health,
    worksWithoutStore: true,
    async run(context) {
      const [status, { answers }, used, outage, ofLogins, ofSetup, webhooks, limits] = await Promise.all([
        context.engine.status(),
        context.askNodes('server.health', null),
        storageOf(context.config()),
        outageOf(context.store),
        (context.ldap ?? context.jwt)?.problem(),
        setupProblems(context.config()),
        context.engine.webhooks?.(),
        limitUsesOf(context),
      ]);
      const all = [...answers.values()];
      const [expires] = all.flatMap(({ certificateExpires }) => certificateExpires ?? []).sort((a, b) => a - b);
      const [lastBackup] = all.flatMap((node) => node.lastBackup ?? []).sort((a, b) => b.time.localeCompare(a.time));
      // A synchronization fails with the directory and with the store, which is no second problem.
      const ofSync = (outage ?? ofLogins) === undefined ? all.map(({ syncProblem }) => syncProblem) : [];
      // An authenticator fails with the store, too.
      const ofAuthenticator = outage === undefined ? authenticatorProblem(all) : undefined;
      const ofUsers = [ofLogins, ofAuthenticator, ...ofSync];
      const found = [outage, ...status.problems, ...ofUsers, ...all.flatMap(certificateProblems), ...ofSetup];
      const problems = [...new Set(found), webhookProblem(webhooks), ...limitWarnings(limits)].filter(
        (problem) => problem !== undefined,
      );
      const nodes = status.nodes.map(({ name, release, state, sessions, connections }) => {
        return { name, release, state, sessions, connections };
      });
      return {
        domain: status.domain,
        state: problems.length === 0 ? ('healthy' as const) : ('degraded' as const),
        problems,
        sessions: nodes.reduce((sum, { sessions }) => sum + sessions, 0),
        connections: nodes.reduce((sum, { connections }) => sum + connections, 0),
        nodes,
        silent: status.silent,
        storage: used,
        limits,
        ...(expires !== undefined && { certificateExpires: timeText(expires) }),
        ...(lastBackup && { lastBackup }),
        ...(Boolean(context.plugins?.length) && { plugins: context.plugins }),
        ...(webhooks && { webhooks }),
      };
    },
  }),

  check: operation({
    title: "Check the server's setup",
    description: 'Runs the checks of waystate check with the configuration in use. It may take ten seconds.',
    input: object({}),
    output: object({ findings: listOf('The results.', findingItem) }),
    worksWithoutStore: true,
    async run({ config, store }) {
      // Loaded only here: no other operation asks the DNS or a proxy.
      const { checkAll } = await import('../check/all.ts');
      return { findings: await checkAll(config(), { isRunning: true, store }) };
    },
  }),

  warnings: operation({
    title: 'Show recent warnings',
    description: "Lists the latest warnings and errors of the log since the server's start, the newest first.",
    input: object({}, paging),
    output: gatheredPageOf(warningItem),
    worksWithoutStore: true,
    async run(context, page) {
      const { answers, silent } = await context.askNodes('server.warnings', null);
      const all = [...answers].flatMap(([node, warnings]) =>
        warnings.map((warning, index) => {
          const { at, level, message, count } = warning;
          const item = {
            time: timeText(at),
            level,
            message,
            details: detailsOf(warning, context.isEmbedded),
            count,
            node,
          };
          // Keys are in ascending order, so they count down.
          return { item, key: `${Number.MAX_SAFE_INTEGER - at} ${9_999 - index} ${node}` };
        }),
      );
      const { items, ...rest } = cutPage(all, ({ key }) => key, page);
      return { items: items.map(({ item }) => item), ...rest, silent };
    },
  }),

  enableWebhooks: operation({
    title: 'Enable webhooks again',
    description: 'Sends webhooks again to an endpoint that has answered 410, with the events that have waited.',
    input: object({}),
    output: object({ wasDisabled: boolean('Whether the endpoint was disabled. If not, nothing has changed.') }),
    audit: { action: 'enable-webhooks', targets: () => [] },
    async run({ engine }) {
      const wasDisabled = engine.enableWebhooks === undefined ? false : await engine.enableWebhooks();
      if (wasDisabled !== null) return { wasDisabled };
      const unconfirmed = 'No process that sends webhooks has answered. See waystate status, then try again.';
      throw new BackendError('service-unavailable', unconfirmed);
    },
  }),

  clearLoginDelay: operation({
    title: "Clear an address's login delay",
    description:
      'Forgets the failed logins from an IP address, and the delays that they have caused for accounts. An IPv6 '
      + 'address stands for its /64.',
    input: object({ ip: text('The IP address, as the log has it.') }),
    output: object({ hadFailures: boolean('Whether failed logins from there were known.'), silent: silentNodes }),
    worksWithoutStore: true,
    audit: { action: 'clear-login-delay', targets: ({ ip }) => [ip] },
    async run(context, { ip }) {
      const address = ip.trim().replace(/::\/64$/, '::');
      if (isIP(address) === 0) throw new BackendError('bad-request', `'${ip}' is not an IP address.`);
      const { answers, silent } = await context.askNodes('server.clearLoginDelay', networkOf(address));
      return { hadFailures: [...answers.values()].includes(true), silent };
    },
  }),
};
