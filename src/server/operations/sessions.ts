/** Operations on sessions. A session is at the home of its account, and its socket may be in another process, so a
 *  page takes two queries. @module */
import { nodeOf } from '../../cluster/node/admin-queries.ts';
import { socketOf } from '../../cluster/node/hosted-streams.ts';
import type { SessionStatus } from '../../core/watching/sessions.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { networkText } from '../../runtime/address.ts';
import type { ConnectionStatus } from '../../runtime/driver/transport.ts';
import { BackendError } from '../calls/backend-error.ts';
import { within } from '../calls/deadline.ts';
import { addressOf } from '../calls/addresses.ts';
import type { SessionsWanted } from '../monitoring/queries.ts';
import { accountIn, accountName, addressIn } from './addresses.ts';
import { gatheredPageOf, timeText } from './nodes.ts';
import { operation, type OperatedServer } from './operation.ts';
import { cutPage, paging, type Page } from '../calls/page.ts';
import { integer, object, oneOf, text, time, type ValueOf } from '../calls/schema.ts';

/** How long the home of an account may take to end a session. */
export const endingMs = 10_000;
/** The client chooses the node of its capabilities, and its length. */
const mostClientCharacters = 100;

const sessionItem = object(
  {
    session: text('The full address of the session.'),
    state: oneOf(
      'available: it has sent presence. connected: it has not. sleeping: its connection is lost, and the client may '
        + 'resume it. ending: it waits for the goodbyes of rooms.',
      ['available', 'connected', 'sleeping', 'ending'],
    ),
    since: time('When its connection was opened or, if it sleeps, lost.'),
    ip: text("The client's IP address. Without a connection it is the last one, and of IPv6 only the network."),
  },
  {
    priority: integer('Unless it is 0. With a negative one it gets no stored messages, and none to the bare address.'),
    client: text('What the client calls itself.'),
    device: text('The device, as devices.list names it.'),
    transport: oneOf('What carries the connection, if there is one.', ['tcp', 'websocket', 'bosh']),
    tls: text('The version of TLS, or just "TLS" with BOSH or behind a proxy. Absent without TLS or a connection.'),
  },
);

/** A session, and the node that has its home. */
type Found = SessionStatus & { readonly node: string };

/** One page of the sessions of all nodes. Each sends only its own first page. */
export async function gatherSessions(
  server: OperatedServer,
  wanted: SessionsWanted,
): Promise<Page<Found> & { readonly silent: readonly string[] }> {
  const { answers, silent } = await server.askNodes('sessions.page', wanted);
  const pages = [...answers.values()];
  // A session whose home moves at this moment may be in two answers.
  const found = new Map(
    [...answers].flatMap(([node, { items }]) => items.map((each) => [each.jid, { ...each, node }] as const)),
  );
  const { items, next } = cutPage([...found.values()], ({ jid }) => jid, wanted);
  const last = next ?? (pages.some((page) => page.next !== undefined) ? items.at(-1)?.jid : undefined);
  const total = pages.reduce((sum, page) => sum + page.total, 0);
  return { items, total, silent, ...(last !== undefined && { next: last }) };
}

function itemOf(found: Found, connection: ConnectionStatus | null | undefined): ValueOf<typeof sessionItem> {
  const { jid, state, priority, since, origin, client, device } = found;
  return {
    session: jid,
    state,
    since: timeText(since),
    ip: connection?.address || networkText(origin),
    ...(priority !== 0 && { priority }),
    ...(client !== undefined && { client: client.slice(0, mostClientCharacters).toWellFormed() }),
    ...(device !== undefined && { device }),
    ...(connection?.transport !== undefined && { transport: connection.transport }),
    ...(connection?.isSecure === true && { tls: connection.tls ?? 'TLS' }),
  };
}

export const sessionOperations = {
  list: operation({
    title: 'List sessions',
    description:
      'Lists the sessions of all accounts or of one, also those that sleep, in the order of their addresses.',
    input: object({}, { account: accountName, ...paging }),
    output: gatheredPageOf(sessionItem),
    worksWithoutStore: true,
    async run(context, { account, after, limit }) {
      const only = account === undefined ? undefined : accountIn(context, account);
      const page = await gatherSessions(context, { account: only, after, limit });
      const sockets = page.items.map(({ stream }) => socketOf(stream));
      const streams = sockets.map(({ stream }) => stream);
      const { answers, silent } = await context.askNodes('sessions.connections', streams, page.silent);
      const items = page.items.map((found, index) => {
        const member = sockets[index]?.member;
        const connection = answers.get(member === undefined ? found.node : nodeOf(member))?.[index];
        return itemOf(found, found.state === 'sleeping' ? undefined : connection);
      });
      return { ...page, items, silent };
    },
  }),

  end: operation({
    title: 'End a session',
    description:
      'Ends one session. Its contacts and rooms are told, and messages that it has not acknowledged are kept for the '
      + 'account. The client can log in again.',
    input: object({ session: text('The full address of the session, such as juliet@example.org/phone.') }),
    output: object({}),
    worksWithoutStore: true,
    node: `${NS.admin}#end-user-session`,
    audit: { action: 'end-session', targets: ({ session }) => [session] },
    async run(context, { session }) {
      const { domain } = context.config();
      const { full, bare } = addressIn(() => addressOf(session, domain));
      if (full === undefined || !bare.endsWith(`@${domain}`))
        throw new BackendError('bad-request', `'${session}' is not an address like name@${domain}/resource.`);
      const call = context.calls.make<boolean>({ type: 'session.end', address: full });
      const late = `The node that has ${bare} does not answer. It ends the session when it does.`;
      if (!(await within(endingMs, call, late)))
        throw new BackendError('item-not-found', `There is no session ${full}.`);
      return {};
    },
  }),
};
