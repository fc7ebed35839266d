/** An administrator who logs in for one command, and out again. She is no client of the history, so nothing that she
 *  reads is judged. Spec: XEP-0133. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Site } from '../../simulator/environment/site.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import { close } from '../../simulator/perform/clients.ts';
import type { World } from '../../simulator/world.ts';
import { ADMINISTRATOR } from './parts.ts';

const ADMIN = 'http://jabber.org/protocol/admin';

/** Runs a command whose form has one field.
 *  @returns resolves when the server has answered */
export async function runCommand(world: World, site: Site, node: string, field: string, value: string): Promise<void> {
  const account = `${ADMINISTRATOR}@${site.domain}`;
  const form = `<x xmlns="${NS.dataForms}" type="submit"><field var="${field}"><value>${value}</value></field></x>`;
  await world.loop.thread(site.addAccount(account));
  const session = await new Promise<Session>((resolve) =>
    new Device(world, account, 'desk', plainProfile).online(resolve),
  );
  const ask = (attributes = '', children = ''): Promise<Element> => {
    const command = `<command xmlns="${NS.commands}" node="${ADMIN}#${node}"${attributes}>${children}</command>`;
    return new Promise((resolve) => session.request(['set', command, site.domain], resolve));
  };
  await ask(` sessionid="${(await ask()).getChild('command')?.attrs['sessionid']}"`, form);
  close(world, session, 'tag');
}
