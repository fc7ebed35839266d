/** The changes that end an administrator's authority. @module */
import { expect } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Connection } from '../../support/world/connection.ts';
import { admins, type withConsole } from './client.ts';

export type Started = Awaited<ReturnType<typeof withConsole>>;

/** Runs an ad-hoc command whose form needs one field.
 *  @returns the answer, as text */
export async function command(client: Connection, node: string, field: string, value: string): Promise<string> {
  const open = `<iq id="c" type="set" to="localhost"><command xmlns="${NS.commands}" node="${node}"`;
  const id = (await client.ask(`${open}/></iq>`)).getChild('command')?.attrs['sessionid'];
  const form = `<x xmlns="jabber:x:data" type="submit"><field var="${field}"><value>${value}</value></field></x>`;
  const answer = String(await client.ask(`${open} sessionid="${id}">${form}</command></iq>`));
  expect(answer).toContain('completed');
  return answer;
}

/** Each leaves Juliet an administrator with the password that she had. */
export const changes: Record<string, (started: Started) => Promise<unknown>> = {
  'she leaves admins and returns': async ({ server }) => {
    await server.reload({ admins: ['nurse@localhost'] });
    await server.reload({ admins });
  },
  'her account is removed and made again': async ({ server }) => {
    await server.accounts.remove('juliet');
    await server.accounts.create('juliet', 'secret');
  },
  'she is disabled and enabled': async ({ server }) => {
    await server.accounts.disable('juliet');
    await server.accounts.enable('juliet');
  },
  'ad-hoc commands disable and enable her': async ({ online }) => {
    const nurse = await online('nurse');
    for (const name of ['disable-user', 'reenable-user'])
      await command(nurse, `${NS.admin}#${name}`, 'accountjids', 'juliet@localhost');
  },
  'her password is set, and her clients stay': ({ server }) =>
    server.accounts.setPassword('juliet', 'secret', { keepSessions: true }),
  'she changes her password in her client': async ({ online }) => {
    const query = '<query xmlns="jabber:iq:register"><username>juliet</username><password>secret</password></query>';
    const answer = await (await online('juliet')).ask(`<iq id="p" type="set">${query}</iq>`);
    expect(answer.attrs['type']).toBe('result');
  },
};
