/** The client with presence that somebody without it opens after a round. It must get every message that the other
 *  client has had (DESIGN D10). @module */
import type { Element } from 'ltx';
import { Client, type User } from './client.ts';
import type { Person } from './person.ts';
import { until } from './until.ts';

/** Logs in, waits for the messages that the person has heard since the last visit, and logs out.
 *  @throws (rejects) with those that don't come */
export async function visitDesk(person: Person): Promise<void> {
  const { name, domain, nextHost, keptForDesk } = person;
  const user: User = {
    name,
    domain,
    nextHost,
    record: (line) => person.record(`at the desk ${line}`),
    nextResource: () => 'desk',
    bound: () => {},
    begun: () => client.send('<presence/>'),
    received: ({ attrs }: Element) => void keptForDesk.delete(attrs.id ?? ''),
    acknowledged: () => {},
  };
  const client = new Client(user);
  const running = client.run();
  try {
    await until(() =>
      client.isOnline ? [...keptForDesk].map((id) => `${id} has not reached the desk`) : [`${name} has no desk`],
    );
    client.logOut();
    await running;
  } finally {
    client.stop();
  }
}
