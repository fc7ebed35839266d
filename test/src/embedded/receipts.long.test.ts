/** Receipts and markers without a type, for a session that has ended. Spec: XEP-0184 §5, XEP-0333. @module */
import { describe, expect, test } from 'vitest';
import { drain, embedded, until } from './embedded.ts';

const receipt = '<received xmlns="urn:xmpp:receipts" id="m"/>';
const marker = '<displayed xmlns="urn:xmpp:chat-markers:0" id="m"/>';
const toPhone = (payload: string): string => `<message to="juliet@localhost/phone">${payload}</message>`;

describe.each([true, false])('with archive.accounts %s', (accounts) => {
  test('they are stored or go to another client, while other messages without a type are refused', async () => {
    const { server, online } = await embedded({ archive: { accounts } });
    await server.accounts.create('juliet', 'secret');
    const romeo = await online('romeo');
    romeo.send(toPhone(receipt));
    expect(await drain(romeo)).toBe('');
    const juliet = await online('juliet');
    expect((await until(juliet, '<received')).attrs).not.toHaveProperty('type');
    romeo.send(toPhone(marker) + toPhone('<request xmlns="urn:xmpp:receipts"/>'));
    await until(juliet, '<displayed');
    expect((await drain(romeo)).match(/<service-unavailable/g)).toHaveLength(1);
  });

  test('a new client gets one that waits for a lost connection', async () => {
    const { server, online, connect } = await embedded({ archive: { accounts } });
    await server.accounts.create('juliet', 'secret');
    const [romeo, phone] = [await online('romeo'), await connect()];
    await phone.logIn('juliet', 'secret', 'phone');
    await phone.ask('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
    romeo.send(toPhone(receipt));
    await until(phone, '<received');
    phone.drop();
    expect((await until(await online('juliet'), '<received')).attrs['from']).toBe('romeo@localhost/here');
  });
});
