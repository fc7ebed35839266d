import type { EmbeddedServer } from 'waystate';

export function echo(xmpp: EmbeddedServer): () => void {
  return xmpp.on('message', async ({ from, to, body }) => {
    if (to === 'echo@localhost' && body !== undefined) await xmpp.sendMessage({ from: to, to: from, body });
  });
}
