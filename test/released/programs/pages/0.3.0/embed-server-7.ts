import type { EmbeddedServer } from 'waystate';

export async function hire(xmpp: EmbeddedServer, name: string, password: string): Promise<void> {
  if (!(await xmpp.accounts.create(name, password))) throw new Error(`${name} is taken`);
  await xmpp.contacts.add(name, 'nurse', { name: 'The nurse', groups: ['Staff'] });
  console.log(await xmpp.accounts.online()); // ['nurse@localhost']
}
