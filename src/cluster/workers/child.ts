/** The process of a worker, as the primary sees it. Through node:cluster the primary listens on the ports, and hands
 *  each connection to the next worker that is free. Not here: calls to it (channel.ts), what follows its end
 *  (supervisor.ts). @module */
import type { ChildProcess } from 'node:child_process';
import cluster from 'node:cluster';
import type { Port } from './channel.ts';

/** A process that has been started. */
export interface Child {
  readonly pid: number | undefined;
  readonly port: Port;
  /** Settles, with the signal or the exit code, when the process has ended and all its messages have been received. */
  readonly ended: Promise<string>;
  /** Lets the worker get connections from now on. */
  admit(): void;
  kill(): void;
}

/** Has workers begin with another file than this process has. `setupPrimary` would fix the scheduling policy too. */
export function forkFrom(file: string): void {
  if (cluster.isPrimary) cluster.settings.exec = file;
}

/** Starts this program again, with the same arguments and flags: so a worker runs the sources or the built code, as its
 *  primary does. */
export function forkWorker(env: Readonly<Record<string, string>>): Child {
  if (!cluster.isPrimary)
    throw new Error(
      'This process is a worker of a process manager, and can have no workers of its own. '
        + 'Turn the cluster mode of the manager off, or remove the key workers.',
    );
  // By default on Windows the workers accept connections themselves, even before they are admitted.
  cluster.schedulingPolicy = cluster.SCHED_RR;
  cluster.setupPrimary({ serialization: 'advanced', stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  // A process that can't be started or written to is closed as well.
  const worker = cluster.fork(env).on('error', () => {});
  const child = worker.process;
  const { admit, dropConnections } = watchHandOver(child);
  const ended = new Promise<string>((resolve) =>
    child.once('close', (code, signal) => {
      // Node may go on counting a worker that died amid a hand-over, and would never close the ports.
      worker.disconnect();
      dropConnections();
      resolve(signal ?? `exit code ${code}`);
    }),
  );
  return { pid: child.pid, port: child, ended, admit, kill: () => void child.kill('SIGKILL') };
}

/** Intercepts the hand-over of connections, of which one at most is under way for each port. Node begins with it as
 *  soon as a worker has opened a port, before the worker is a member. And it keeps a connection open until the worker
 *  says that it has got it: if the worker dies before, the client would wait for ever. */
function watchHandOver(child: ChildProcess): { readonly admit: () => void; readonly dropConnections: () => void } {
  type Send = (message: { readonly act?: string; readonly key?: string }, handle?: { close(): void }) => void;
  const last = new Map<string | undefined, { close(): void }>();
  const admitted = Promise.withResolvers<void>();
  const send = child.send?.bind(child) as Send | undefined;
  const watched: Send = (message, handle) => {
    if (message.act !== 'newconn' || handle === undefined) return send?.(message, handle);
    last.set(message.key, handle);
    void admitted.promise.then(() => send?.(message, handle));
  };
  Object.assign(child, { send: watched });
  return { admit: admitted.resolve, dropConnections: () => last.forEach((handle) => handle.close()) };
}
