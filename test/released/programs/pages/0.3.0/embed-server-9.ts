import type { EmbeddedServer } from 'waystate';

export async function appoint(xmpp: EmbeddedServer, admins: string[]): Promise<void> {
  const { applied, needsRestart } = await xmpp.reload({ admins });
  console.log(applied, needsRestart); // ['admins'] []
}
