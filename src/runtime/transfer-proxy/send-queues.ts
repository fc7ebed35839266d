/** How much the system still has to send over sockets. Linux lets a writer go on only when a third of its buffer is
 *  free, which can be more than a megabyte, so a slow reader's progress shows nowhere else. @module */
import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';

const hexOf = (port = 0): string => port.toString(16).toUpperCase().padStart(4, '0');

async function queuedAt({ localPort, remotePort, remoteFamily }: Socket): Promise<number> {
  const table = `/proc/self/net/${remoteFamily === 'IPv6' ? 'tcp6' : 'tcp'}`;
  const row = new RegExp(`:${hexOf(localPort)} \\w+:${hexOf(remotePort)} \\w\\w (\\w+):`, 'g');
  const rows = (await readFile(table, 'latin1').catch(() => '')).matchAll(row);
  return [...rows].reduce((sum, [, queued = '0']) => sum + parseInt(queued, 16), 0);
}

/** The bytes that the peers have not acknowledged; 0 on a system that doesn't tell. */
export async function queuedBytes(sockets: readonly Socket[]): Promise<number> {
  return (await Promise.all(sockets.map(queuedAt))).reduce((sum, each) => sum + each, 0);
}
