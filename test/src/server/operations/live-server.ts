/** A running server as the tests of sessions, links and health need it, however many processes it has, and a second
 *  server for it to speak with. All of it is on loopback, and the DNS is never asked. @module */
import type { Element } from 'ltx';
import { onTestFinished } from 'vitest';
import type { SchemaNode } from '../../../../src/config/config-schema.ts';
import { faultsOf } from '../../../../src/config/schema-check.ts';
import { createServer, type EmbeddedServer } from '../../../../src/index.ts';
import { operationsByName } from '../../../../src/server/operations/all.ts';
import { nameAt } from '../../cluster/workers/serving.ts';
import { until } from '../../embedded/embedded.ts';
import { freePorts } from '../../../support/free-port.ts';
import { KeptLog } from '../../runtime/running.ts';
import { shown } from '../../runtime/sasl/hashed-token-client.ts';
import { Connection } from '../../../support/world/connection.ts';

export const password = 'secret';

/** The outputs are judged by the assertions, and by their schemas. */
export interface Output {
  readonly items: readonly Readonly<Record<string, string>>[];
  readonly [member: string]: unknown;
}

export type Perform = (name: string, input?: object) => Promise<Output>;

/** Fails every output that its operation's schema doesn't allow. */
export const checked =
  (perform: (name: string, input: object) => Promise<unknown>): Perform =>
  async (name, input = {}) => {
    const output = await perform(name, input);
    // The validator is for inputs, and knows no format of times.
    const schema = JSON.stringify(operationsByName.get(name)?.output).replaceAll(',"format":"date-time"', '');
    const faults = faultsOf(output, JSON.parse(schema) as SchemaNode);
    if (faults.length > 0) throw new Error(`${name} has given ${JSON.stringify(output)}: ${JSON.stringify(faults)}`);
    return output as Output;
  };

export const performOn = ({ admin }: EmbeddedServer): Perform =>
  checked((name, input) => {
    const [subject = '', verb = ''] = name.split('.');
    const methods = admin as unknown as Record<string, Record<string, (input: object) => Promise<unknown>>>;
    return methods[subject]?.[verb]?.(input) ?? Promise.reject(new Error(`no method ${name}`));
  });

/** The server under test. */
export interface LiveServer {
  readonly perform: Perform;
  /** Where clients connect without TLS, and with it. With nodes these are not at the node that is asked. */
  readonly c2s: string | undefined;
  readonly c2sTls: string | undefined;
  /** The processes that serve clients. */
  readonly processes: number;
  readonly other: EmbeddedServer;
}

/** Starts `mantua.test`.
 *  @returns it, and the settings with which the server under test speaks with it */
export async function startOtherServer() {
  const [own = 0, theirs = 0] = await freePorts(2);
  const targetsOf = (domain: string, port: number) =>
    Object.fromEntries([domain, `rooms.${domain}`].map((each) => [each, `127.0.0.1:${port}`]));
  const common = { host: '127.0.0.1', insecurePlain: true, auth: { iterations: 4_096 } } as const;
  const closed = { http: false, https: false, s2sTls: false } as const;
  const other = await createServer({
    ...common,
    domain: 'mantua.test',
    memory: true,
    log: new KeptLog(),
    inspector: { port: false },
    tls: { required: false },
    ports: { ...closed, c2s: 0, c2sTls: 0, s2s: theirs },
    s2s: { enabled: true, targets: targetsOf('localhost', own) },
  });
  const settings = {
    ...common,
    // One failure is enough for a delay, and the fifth login at once is refused.
    auth: { ...common.auth, freeFailures: 1, maxDelayMs: 1_000 },
    ports: { ...closed, c2s: 0, c2sTls: 0, s2s: own },
    s2s: { enabled: true, deny: ['spam.test'], targets: targetsOf('mantua.test', theirs) },
  };
  return { other, settings };
}

/** A connection that ends with the test. */
export async function connect(address: string | undefined, security: 'tls' | 'plain', domain?: string) {
  const client = await Connection.open(address, security, domain);
  onTestFinished(() => client.drop());
  return client;
}

/** Creates an account whose home is this shard, where there are two. */
export async function addAccount({ perform }: LiveServer, shard: number, name: string): Promise<string> {
  const account = nameAt(shard, name);
  await perform('accounts.add', { account, password });
  return account;
}

/** Logs in, and waits until the server has the session's presence. */
export async function show(client: Connection, name: string, resource = 'here'): Promise<Connection> {
  await client.logIn(name, password, resource);
  client.send('<presence/>');
  await until(client, '<presence');
  return client;
}

/** Logs in by SASL2 under TLS, as a device with a session that can be resumed: with its password, for which it gets a
 *  token, or with such a token. */
export async function logInDevice(
  server: Pick<LiveServer, 'c2sTls'>,
  name: string,
  device: 1 | 2,
  token?: string,
): Promise<{ readonly client: Connection; readonly outcome: Element; readonly jid: string; readonly token: string }> {
  const client = await connect(server.c2sTls, 'tls');
  await client.openStream();
  const hashed = 'HT-SHA-256-NONE';
  const [mechanism, proof, fast] =
    token === undefined
      ? ['PLAIN', btoa(`\0${name}\0${password}`), `<request-token xmlns="urn:xmpp:fast:0" mechanism="${hashed}"/>`]
      : [hashed, shown(name, token, new Uint8Array()), '<fast xmlns="urn:xmpp:fast:0" count="1"/>'];
  const outcome = await client.ask(
    `<authenticate xmlns="urn:xmpp:sasl:2" mechanism="${mechanism}"><initial-response>${proof}</initial-response>`
      + `<user-agent id="d4565fa7-4d72-4749-b3d3-740edbf8777${device}"><software>Balcony</software>`
      + `<device>Phone\n${device}</device></user-agent>${fast}`
      + '<bind xmlns="urn:xmpp:bind:0"><enable xmlns="urn:xmpp:sm:3" resume="true"/></bind></authenticate>',
  );
  const jid = outcome.getChildText('authorization-identifier') ?? '';
  return { client, outcome, jid, token: outcome.getChild('token')?.attrs['token'] ?? '' };
}
