/** Every interface through which a server is administered, as a function that takes the input of an operation.
 *  @module */
import { PassThrough, Readable } from 'node:stream';
import type { Affiliation } from '../../../../machines/vocabulary.ts';
import { addAccount, changePassword, removeAccount, setDisabled } from '../../../../src/cli/commands/account.ts';
import { runOperation } from '../../../../src/cli/commands/admin.ts';
import { invite } from '../../../../src/cli/commands/invite.ts';
import type { Outcome } from '../../../../src/cli/terminal/outcome.ts';
import { parseConfig } from '../../../../src/config/config.ts';
import { BackendError, type EmbeddedServer } from '../../../../src/index.ts';
import { operationsByName } from '../../../../src/server/operations/all.ts';
import { hasForm } from '../../../../src/server/operations/members.ts';
import type { Client } from '../../console/client.ts';
import { step, submitted } from '../../core/modules/features/commanding.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { clientAt } from '../../../support/world/sockets.ts';
import { command } from './administered.ts';
import { performOn } from './live-server.ts';

export type Input = Readonly<Record<string, string>>;

export interface Adapter {
  /** What audit records call its user. */
  readonly by: string;
  /** @returns whether the change is reported as made; undefined where this interface doesn't offer it */
  make(name: string, input: Input): Promise<boolean | undefined> | undefined;
}

/** The context of a command that knows only the data directory, with a password on its standard input. */
export function contextOf(data: string, password = '') {
  const stdin = Readable.from([password]);
  const config = parseConfig(JSON.stringify({ data, auth: { iterations: 4096 } }), 'waystate.json');
  return { config, sources: { stdin, env: {}, terminal: { input: stdin, output: new PassThrough() } } };
}

const isDone = ({ exitCode }: Outcome): boolean => exitCode === 0;

const isAccepted = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    (result) => result !== false,
    (error: Error) => (error instanceof BackendError ? false : Promise.reject(error)),
  );

function byAccountCommand(data: string, name: string, { account = '', password, name: invitee }: Input) {
  const [context, options] = [contextOf(data, password), { passwordStdin: true, yes: true } as const];
  const commands: Record<string, () => Promise<Outcome>> = {
    'accounts.add': () => addAccount(context, account, options),
    'accounts.setPassword': () => changePassword(context, account, options),
    'accounts.disable': () => setDisabled(context, account, true),
    'accounts.enable': () => setDisabled(context, account, false),
    'accounts.remove': () => removeAccount(context, account, options),
    'invitations.create': () => invite(context.config, invitee, { qr: false, colours: false, hasDomain: false }),
  };
  return commands[name]?.().then(isDone);
}

function byMethod({ accounts, rooms }: EmbeddedServer, name: string, input: Input) {
  const { account = '', room = '', affiliation, ...settings } = input;
  const methods: Record<string, () => Promise<unknown>> = {
    'accounts.add': () => accounts.create(account, input['password']),
    'accounts.setPassword': () => accounts.setPassword(account, input['password']!),
    'accounts.disable': () => accounts.disable(account),
    'accounts.enable': () => accounts.enable(account),
    'accounts.remove': () => accounts.remove(account),
    'rooms.create': () => rooms.create(room, settings),
    'rooms.configure': () => rooms.configure(room, settings),
    'rooms.setMember': () => rooms.setMembers(room, { [account]: affiliation as Affiliation }),
    'rooms.destroy': () => rooms.destroy(room),
  };
  const method = methods[name];
  return method && isAccepted(method());
}

/** Runs the core's own command where there is one, and fills in the fields that its form has. */
async function byAdHocCommand(connection: Connection, name: string, input: Input): Promise<boolean | undefined> {
  const operation = operationsByName.get(name)!;
  if (!hasForm(operation)) return undefined;
  const { node } = operation;
  if (node === undefined) return (await command(connection, name, input)).status === 'completed';
  const { account, session, password, room, name: username, text } = input;
  const known = {
    accountjid: account,
    accountjids: account ?? session,
    password,
    roomjid: room,
    username,
    announcement: text,
  };
  const client = clientAt(connection, '');
  const form = await step(client, node, 'action="execute"');
  const values = Object.fromEntries(Object.entries(known).filter(([field]) => field in form.fields)) as Input;
  return (await step(client, node, `sessionid="${form.session}"`, submitted(values))).status === 'completed';
}

/** @param client and `http` are the prince's */
export const adaptersOf = (
  server: EmbeddedServer,
  data: string,
  client: Connection,
  http: Client,
): Record<string, Adapter> => ({
  'waystate account and invite': { by: 'command line', make: (name, input) => byAccountCommand(data, name, input) },
  'waystate admin': {
    by: 'command line',
    make(name, given) {
      const request = { name, operation: operationsByName.get(name)!, given, secret: undefined };
      return runOperation(contextOf(data), request, { yes: true }).then(isDone);
    },
  },
  'ad-hoc commands': { by: 'prince@localhost/here', make: (name, input) => byAdHocCommand(client, name, input) },
  HTTP: { by: 'prince@localhost', make: async (name, input) => (await http.call(name, input)).status === 200 },
  'server.admin': { by: 'program', make: (name, input) => isAccepted(performOn(server)(name, input)) },
  'server.accounts and rooms': { by: 'program', make: (name, input) => byMethod(server, name, input) },
});
