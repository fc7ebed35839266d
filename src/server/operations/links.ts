/** Operations on the links to other servers. Not here: how a block is stored (../network/blocked-domains.ts) and
 *  what it does (src/core/modules/federation/federation.ts). @module */
import type { Config } from '../../config/config.ts';
import { defaultConfig } from '../../core/config/config.ts';
import type { LinkStatus, LinkTest } from '../../core/modules/federation/link-status.ts';
import { prepareDomainpart } from '../../core/stanzas/jid.ts';
import { BackendError } from '../calls/backend-error.ts';
import { within } from '../calls/deadline.ts';
import { BlockList, mostBlockedDomains } from '../network/blocked-domains.ts';
import { explainFailure, failedStep } from './link-failures.ts';
import { gatheredPageOf, silentNodes, timeText } from './nodes.ts';
import { operation, type OperatedServer } from './operation.ts';
import { cutPage, pageOf, paging } from '../calls/page.ts';
import { boolean, integer, object, oneOf, text, time, type ValueOf } from '../calls/schema.ts';

/** The core gives up on a ping by itself; this is for a home that doesn't answer. */
const testMs = defaultConfig.delays.requestTimeout + 5_000;

const domainName = text('The domain of the other server, such as example.org.', { minLength: 1 });

const linkItem = object(
  {
    domain: domainName,
    local: text('The domain of this server, such as that of its rooms.'),
    direction: oneOf('Which way stanzas go.', ['outgoing', 'incoming']),
    state: oneOf('suspended: the connection is lost, and may be resumed. down: the link has failed, and is gone.', [
      'connecting',
      'up',
      'suspended',
      'closing',
      'down',
    ]),
    waiting: integer('How many stanzas wait.'),
  },
  { lastFailure: object({ time: time('When it failed.'), step: failedStep, message: text('Why, in a sentence.') }) },
);

function itemOf({ lastFailure, ...link }: LinkStatus): ValueOf<typeof linkItem> {
  if (lastFailure === undefined) return link;
  const { at, cause } = lastFailure;
  return { ...link, lastFailure: { time: timeText(at), ...explainFailure(link.domain, cause) } };
}

const keyOf = ({ domain, local, direction }: LinkStatus): string => `${domain} ${local} ${direction}`;

const isWithin = (domain: string, parent: string): boolean => domain === parent || domain.endsWith(`.${parent}`);

function ownDomainsOf({ domain, rooms, files, pubsub, components }: Config): readonly unknown[] {
  return [domain, rooms.domain, files?.domain, pubsub?.domain, ...components.map((component) => component.domain)];
}

/** The prepared domain of another server.
 *  @throws BackendError */
function domainIn(server: OperatedServer, written: string): string {
  const domain = /[@/]/.test(written) ? undefined : prepareDomainpart(written.trim());
  if (domain === undefined) throw new BackendError('bad-request', `'${written}' is not a domain like example.org.`);
  if (ownDomainsOf(server.config()).includes(domain))
    throw new BackendError('bad-request', `${domain} is a domain of this server.`);
  return domain;
}

const blockListOf = ({ store, config }: OperatedServer): BlockList => new BlockList(store, config().domain);

/** Why the configuration rules a domain out, if it does. */
function configuredRefusal({ s2s: { enabled, allow, deny } }: Config, domain: string): string | undefined {
  if (!enabled) return 'This server speaks with no other: s2s.enabled is false.';
  const denied = deny.find((parent) => isWithin(domain, parent));
  if (denied !== undefined) return `The key s2s.deny has ${denied}.`;
  return allow?.some((parent) => isWithin(domain, parent)) === false ? `The key s2s.allow lacks ${domain}.` : undefined;
}

const testResult = object(
  { isReachable: boolean('Whether the other server has answered.'), message: text('The result, in a sentence.') },
  { step: failedStep },
);

function resultOf(domain: string, test: LinkTest): ValueOf<typeof testResult> {
  switch (test.outcome) {
    case 'answered':
      return { isReachable: true, message: `${domain} has answered.` };
    case 'failed':
      return { isReachable: false, ...explainFailure(domain, test.cause) };
    case 'denied':
      return { isReachable: false, step: 'policy', message: `${domain} is blocked.` };
    case 'refused':
      return { isReachable: false, step: 'connection', message: `The ping to ${domain} came back: ${test.condition}.` };
    case 'unanswered': {
      const message = `The link to ${domain} is up, but no answer came. That server may be unable to reach this one.`;
      return { isReachable: false, step: 'answer', message };
    }
  }
}

const changeResult = object({ domain: domainName, silent: silentNodes });

/** Has every process read the list. One that is silent now reads it within a minute. */
async function enforce(server: OperatedServer, domain: string): Promise<ValueOf<typeof changeResult>> {
  return { domain, silent: (await server.askNodes('links.readBlocked', null)).silent };
}

export const linkOperations = {
  list: operation({
    title: 'List links to other servers',
    description: 'Lists the links to and from other servers, and those that have failed lately, with the last failure.',
    input: object({}, paging),
    output: gatheredPageOf(linkItem),
    worksWithoutStore: true,
    async run(context, page) {
      const { answers, silent } = await context.askNodes('links.list', null);
      const links = new Map<string, LinkStatus>();
      // Another server may have several streams; one that is up stands for them.
      for (const link of [...answers.values()].flat())
        if (links.get(keyOf(link))?.state !== 'up') links.set(keyOf(link), link);
      const { items, ...rest } = cutPage([...links.values()], keyOf, page);
      return { items: items.map(itemOf), ...rest, silent };
    },
  }),

  test: operation({
    title: 'Test another server',
    description:
      'Pings another server over the link that messages take, and names the step that fails. It may take a minute.',
    input: object({ domain: domainName }),
    output: testResult,
    worksWithoutStore: true,
    async run(context, input) {
      const domain = domainIn(context, input.domain);
      const refusal = configuredRefusal(context.config(), domain);
      if (refusal !== undefined) return { isReachable: false, step: 'policy' as const, message: refusal };
      const call = context.calls.make<LinkTest>({ type: 'link.test', address: domain });
      return resultOf(domain, await within(testMs, call, 'The node that has the links does not answer.'));
    },
  }),

  block: operation({
    title: 'Block another server',
    description:
      'Blocks a domain and its subdomains until it is unblocked. Its links end, waiting messages bounce, and users in '
      + 'its rooms are told that they have left.',
    input: object({ domain: domainName }),
    output: changeResult,
    audit: { action: 'block-domain', targets: (_, { domain }) => [domain] },
    async run(context, input) {
      const domain = domainIn(context, input.domain);
      const list = blockListOf(context);
      const blocks = await list.read();
      if (!blocks.some((block) => block.domain === domain)) {
        if (blocks.length >= mostBlockedDomains)
          throw new BackendError('resource-constraint', `${mostBlockedDomains} domains are blocked already.`);
        await list.add({ domain, at: Date.now() });
      }
      return enforce(context, domain);
    },
  }),

  unblock: operation({
    title: 'Unblock another server',
    description: 'Removes a block that links.block has made. The keys s2s.deny and s2s.allow still apply.',
    input: object({ domain: domainName }),
    output: changeResult,
    audit: { action: 'unblock-domain', targets: (_, { domain }) => [domain] },
    async run(context, input) {
      const domain = domainIn(context, input.domain);
      const list = blockListOf(context);
      if (await list.remove(domain)) return enforce(context, domain);
      const parent = (await list.read()).find((block) => isWithin(domain, block.domain));
      if (parent !== undefined)
        throw new BackendError('not-allowed', `${domain} is blocked as a subdomain of ${parent.domain}.`);
      const refusal = configuredRefusal(context.config(), domain);
      if (refusal !== undefined) throw new BackendError('not-allowed', `${refusal} Change the configuration.`);
      throw new BackendError('item-not-found', `${domain} is not blocked.`);
    },
  }),

  blocked: operation({
    title: 'List blocked servers',
    description: 'Lists the domains that links.block or the key s2s.deny has blocked.',
    input: object({}, paging),
    output: pageOf(
      object(
        {
          domain: domainName,
          source: oneOf('Who has blocked it. Only the block of an administrator can be removed without a restart.', [
            'administrator',
            'configuration',
          ]),
        },
        { since: time('When an administrator blocked it.') },
      ),
    ),
    async run(context, page) {
      const { domain: own, s2s } = context.config();
      const stored = await new BlockList(context.store, own).read();
      const items = [
        ...stored.map(({ domain, at }) => ({ domain, source: 'administrator' as const, since: timeText(at) })),
        ...[...new Set(s2s.deny)].map((domain) => ({ domain, source: 'configuration' as const })),
      ];
      return cutPage(items, ({ domain, source }) => `${domain} ${source}`, page);
    },
  }),
};
