/** The servers of this user that run on this machine: each leaves a file with its data directory in the user's runtime
 *  directory. Only a server that answers counts, so one that was killed does not. @module */
import { hash } from 'node:crypto';
import { lstatSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { makeDirectory } from '../../stores/directory.ts';
import { ownerOf, type Owner } from '../../stores/sqlite/owner.ts';

/** A server, and where it keeps its accounts. */
export interface LocalServer {
  readonly data: string;
  readonly owner: Owner;
}

/** The folder of these files, which only this user can enter.
 *  @throws where the folder can't be made, or is another user's */
function folder(): string {
  const { XDG_RUNTIME_DIR: runtime } = process.env;
  const path =
    runtime === undefined
      ? join(tmpdir(), `waystate-of-${process.getuid?.() ?? userInfo().username}`)
      : join(runtime, 'waystate');
  makeDirectory(path, 0o700);
  if (process.getuid !== undefined && lstatSync(path).uid !== process.getuid())
    throw new Error(`${path} belongs to another user`);
  return path;
}

/** Registers a server that has a control socket. If that fails, the server runs unregistered.
 *  @param data the server's data directory
 *  @returns a function that unregisters it */
export function registerServer(data: string): () => void {
  try {
    // A killed server with this data directory has left the same file, which is overwritten.
    const file = join(folder(), hash('sha256', data).slice(0, 16));
    writeFileSync(file, data, { mode: 0o600 });
    return () => rmSync(file, { force: true });
  } catch {
    return () => {};
  }
}

/** The servers that answer. */
export async function localServers(): Promise<readonly LocalServer[]> {
  try {
    const shared = folder();
    return (await Promise.all(readdirSync(shared).map((name) => lookedUp(join(shared, name))))).flat();
  } catch {
    return [];
  }
}

async function lookedUp(file: string): Promise<readonly LocalServer[]> {
  const data = readFileSync(file, 'utf8');
  const owner = ownerOf(data);
  if (owner?.control !== undefined && (await answers(owner.control))) return [{ data, owner }];
  rmSync(file, { force: true });
  return [];
}

function answers(control: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(control, () => {
      socket.destroy();
      resolve(true);
    }).on('error', () => resolve(false));
  });
}
