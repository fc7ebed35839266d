/** How `account`, `admin` and `status` reach the server that has their data directory: a Unix socket that its user
 *  alone can open, a named pipe on Windows. A connection is one call: a line of JSON with its name and arguments, and a
 *  line with the result. Nothing of it is logged, since it may have a password. Not here: what can be called
 *  (../changes, ../operations). @module */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import type { Status } from '../../cluster/node/status.ts';
import { parseOwnBare } from '../../core/stanzas/jid.ts';
import { BackendError } from '../calls/backend-error.ts';
import type { Accounts } from '../changes/accounts.ts';
import type { Links } from '../running-server.ts';

/** A server's control socket. */
export interface Control {
  /** The path of the socket, or the name of the pipe. */
  readonly path: string;
  close(): Promise<void>;
}

type Calls = Accounts & {
  status?(): Promise<Status>;
  links?(): Links;
  perform?(name: string, input: unknown): Promise<unknown>;
};

/** The answer to a call. */
type Answer = { readonly result: unknown } | { readonly error: string; readonly condition?: StanzaErrorCondition };

/** The limits on a call: its length in characters, and the silence before it is complete. */
const mostCharacters = 1_048_576;
const mostSilenceMs = 10_000;
/** The longest path of a socket on macOS; Linux takes four bytes more. Some releases of Node cut a longer path short,
 *  and so would open the socket outside its private folder. */
const maxPathBytes = 103;
/** The timeout of `status`: longer than a server waits for the other nodes. */
const statusMs = 20_000;

/** Opens the control socket.
 *  @param directory where the socket is to be; where that can't have one, such as a path of more than some hundred
 *  bytes or a file system of another machine's, it is in a directory of its own for temporary files
 *  @throws (rejects) when no socket can be opened */
export async function openControl(calls: Calls, directory: string): Promise<Control> {
  const server = createServer((socket) => void answer(calls, socket));
  const path =
    process.platform === 'win32'
      ? await listening(server, `\\\\.\\pipe\\waystate-${randomUUID()}`)
      : await inFolder(server, () => emptied(join(directory, 'control'))).catch(() =>
          inFolder(server, () => mkdtemp(join(tmpdir(), 'waystate-'))),
        );
  return {
    path,
    async close() {
      server.close();
      if (process.platform !== 'win32') await rm(dirname(path), { recursive: true, force: true });
    },
  };
}

/** Listens in a folder that nobody else can enter: the socket itself is for a moment open to all. */
async function inFolder(server: Server, make: () => Promise<string>): Promise<string> {
  const folder = await make();
  return listening(server, join(folder, 'socket')).catch(async (error: unknown) => {
    await rm(folder, { recursive: true, force: true });
    throw error;
  });
}

/** Makes an empty folder, removing what a killed server has left there. */
async function emptied(folder: string): Promise<string> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { mode: 0o700 });
  return folder;
}

async function listening(server: Server, path: string): Promise<string> {
  if (Buffer.byteLength(path) > maxPathBytes) throw new Error(`${path} is too long for the path of a socket`);
  server.on('error', () => {});
  server.listen({ path, exclusive: true });
  await once(server, 'listening');
  return path;
}

async function answer(calls: Calls, socket: Socket): Promise<void> {
  socket.setTimeout(mostSilenceMs, () => socket.destroy());
  const line = await lineOf(socket, mostCharacters);
  if (line === undefined) return;
  // A call that has begun has no timeout.
  socket.setTimeout(0);
  socket.end(`${JSON.stringify(await carriedOut(calls, line))}\n`);
}

async function carriedOut(calls: Calls, line: string): Promise<Answer> {
  try {
    const { call, given } = JSON.parse(line) as { readonly call: keyof Calls; readonly given: readonly unknown[] };
    if (!Object.hasOwn(calls, call))
      return { error: `the server does not know the call ${call}; it may be another release` };
    if (
      !['list', 'listDisabled', 'status', 'links', 'perform'].includes(call)
      && parseOwnBare(String(given[0])) !== given[0]
    )
      return { error: 'this is not the address of an account' };
    const carryOut = calls[call] as (...given: readonly unknown[]) => Promise<unknown>;
    return { result: await carryOut(...given) };
  } catch (error) {
    if (error instanceof BackendError) return { error: error.message, condition: error.condition };
    return { error: error instanceof Error ? error.message : String(error) };
  }
}

/** The first line that comes; undefined when the connection ends without one, or it is too long. */
function lineOf(socket: Socket, most = Infinity): Promise<string | undefined> {
  return new Promise((resolve) => {
    let text = '';
    socket.setEncoding('utf8').on('data', (part: string) => {
      text += part;
      if (text.includes('\n')) resolve(text.slice(0, text.indexOf('\n')));
      else if (text.length > most) socket.destroy();
    });
    socket.on('error', () => {}).on('close', () => resolve(undefined));
  });
}

/** The accounts of a server that runs.
 *  @param path the server's control socket
 *  @example
 *  await accountsAt(path).add(account, credentials); */
export function accountsAt(path: string): Accounts {
  const call =
    (name: keyof Accounts) =>
    (...given: readonly unknown[]): Promise<never> =>
      callAt(path, name, given);
  return {
    list: call('list'),
    lacking: call('lacking'),
    invite: call('invite'),
    revoke: call('revoke'),
    listDisabled: call('listDisabled'),
    setDisabled: call('setDisabled'),
    rebind: call('rebind'),
    add: call('add'),
    changePassword: call('changePassword'),
    remove: call('remove'),
  };
}

/** The status of a running server. A server that hangs is not waited for. */
export const statusAt = (path: string): Promise<Status> => callAt(path, 'status', [], AbortSignal.timeout(statusMs));

/** The links to the pages of a running server. This is no operation, since an API token must not get full control. */
export const linksAt = (path: string): Promise<Links> => callAt(path, 'links', [], AbortSignal.timeout(statusMs));

/** Has a running server perform an operation.
 *  @throws (rejects) BackendError when the server refuses it */
export const performAt = (path: string, name: string, input: object): Promise<object> =>
  callAt(path, 'perform', [name, input]);

async function callAt(
  path: string,
  call: keyof Calls,
  given: readonly unknown[],
  signal?: AbortSignal,
): Promise<never> {
  const socket = connect({ path, signal });
  await once(socket, 'connect');
  socket.write(`${JSON.stringify({ call, given })}\n`);
  const line = await lineOf(socket);
  socket.destroy();
  if (line === undefined)
    throw new Error(signal?.aborted === true ? 'the server does not answer' : 'the server stopped before it answered');
  const answer = JSON.parse(line) as Answer;
  if (!('error' in answer)) return answer.result as never;
  throw answer.condition === undefined ? new Error(answer.error) : new BackendError(answer.condition, answer.error);
}
