import { deriveCredentials, parseBare } from 'waystate';
import type { RunningServer, Store } from 'waystate';

export async function dismiss(server: RunningServer, name: string): Promise<boolean> {
  const account = parseBare(`${name}@capulet.lit`);
  return account !== undefined && (await server.removeAccount(account));
}

export async function changePassword(server: RunningServer, store: Store, name: string, password: string): Promise<void> {
  const account = parseBare(`${name}@capulet.lit`);
  if (account === undefined) return;
  await store.perform({ op: 'credentials.write', account, credentials: await deriveCredentials(password) });
  server.endSessions(account);
}
