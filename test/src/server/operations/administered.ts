/** A server with an administrator, whose client runs ad-hoc commands. @module */
import { operationNodePrefix } from '../../../../src/core/application/operation.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import type { EmbeddedServerOptions } from '../../../../src/index.ts';
import { step, submitted, type Step } from '../../core/modules/features/commanding.ts';
import { embedded } from '../../embedded/embedded.ts';
import { KeptLog } from '../../runtime/running.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { clientAt } from '../../../support/world/sockets.ts';

export async function administered(options: EmbeddedServerOptions = {}) {
  const log = new KeptLog();
  const limits = { stanzasPerSecond: 10_000, closeTimeoutMs: 20 };
  const parts = await embedded({ admins: ['prince@localhost'], limits, log, ...options });
  const factsOf = (sentence: string) =>
    log.lines.filter((line) => line.sentence === sentence).map(({ facts }) => facts);
  return {
    ...parts,
    admin: parts.server.admin,
    prince: await parts.online('prince'),
    /** The logged changes, after the creation of the administrator. */
    audited: () => factsOf('administrative action').slice(1),
    errors: () => log.lines.filter(({ level }) => level === 'error'),
  };
}

/** Runs the command of an operation. Without values it stops at the form. */
export async function command(
  connection: Connection,
  name: string,
  values?: Parameters<typeof submitted>[0],
): Promise<Step> {
  const [client, node] = [clientAt(connection, ''), operationNodePrefix + name];
  const first = await step(client, node, 'action="execute"');
  if (values === undefined || first.status !== 'executing') return first;
  return step(client, node, `sessionid="${first.session}"`, submitted(values, node));
}

/** The attributes of the commands that a client is offered. */
export async function menuOf(client: Connection) {
  const query = `<query xmlns="${NS.discoItems}" node="${NS.commands}"/>`;
  const answer = await client.ask(`<iq id="menu" type="get" to="localhost">${query}</iq>`);
  return (answer.getChild('query')?.getChildren('item') ?? []).map(({ attrs }) => attrs);
}

/** The condition and the sentence with which a call is refused. */
export const refusalOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'no refusal',
    ({ condition, message }: { condition: string; message: string }) => `${condition}: ${message}`,
  );
