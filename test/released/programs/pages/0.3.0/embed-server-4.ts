import type { EmbeddedServer } from 'waystate';

export async function notify(xmpp: EmbeddedServer, user: string): Promise<void> {
  const { fate, reason } = await xmpp.sendMessage({ to: user, body: 'Your order has shipped.' });
  if (fate === 'bounced') console.warn(`${user} did not get it: ${reason?.code}`);
}
