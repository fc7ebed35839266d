import type { EmbeddedServer } from 'waystate';

export async function openTicket(xmpp: EmbeddedServer, ticket: number, customer: string): Promise<void> {
  const room = `ticket-${ticket}`;
  await xmpp.rooms.create(room, { name: `Ticket ${ticket}`, membersOnly: true, public: false });
  await xmpp.rooms.setMembers(room, { [customer]: 'member', nurse: 'admin' });
  await xmpp.rooms.post(room, { nick: 'Support', body: 'How can we help?' });
}
