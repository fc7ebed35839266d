/** The operator removes an account and makes it again while all processes are stopped, and have saved their sessions
 *  and rooms. XEP-0077 §3.2, THEOREMS T18. @module */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { drain, joining, until } from '../../embedded/embedded.ts';
import { canRun } from '../../../system/faults/script.ts';
import { Site, ports } from '../../../system/faults/site.ts';
import { Connection } from '../../../support/world/connection.ts';

const main = join(import.meta.dirname, '../../../../src/cli/main.ts');
const sm = 'xmlns="urn:xmpp:sm:3"';
const toRoom = (id: string, payload: string) => `<iq type="set" id="${id}" to="plans@rooms.localhost">${payload}</iq>`;
const membersOnly = (isPersistent: boolean) =>
  '<query xmlns="http://jabber.org/protocol/muc#owner"><x xmlns="jabber:x:data" type="submit">'
  + '<field var="FORM_TYPE"><value>http://jabber.org/protocol/muc#roomconfig</value></field>'
  + `<field var="muc#roomconfig_persistentroom"><value>${Number(isPersistent)}</value></field>`
  + '<field var="muc#roomconfig_membersonly"><value>1</value></field></x></query>';
const member =
  '<query xmlns="http://jabber.org/protocol/muc#admin"><item jid="nurse@localhost" affiliation="member"/></query>';

test.for([
  ['process', false],
  ['workers', true],
  ['node', true],
] as const)('%s: the next account of the name has no session and no room', async ([form, isPersistent], { skip }) => {
  skip(form === 'node' && !canRun);
  const site = new Site({ form, shards: 3, leaseMs: 5_000, settings: { resumption: { acrossRestarts: true } } });
  onTestFinished(() => site.dispose());
  await site.start();
  const node = site.nodes[0]!;
  const connect = async () => {
    const client = await Connection.open(`${site.hosts[0]}:${ports.c2sTls}`, 'tls');
    onTestFinished(() => client.drop());
    return client;
  };
  const online = async (name: string) => {
    await (await connect()).register(name, 'secret');
    const client = await connect();
    await client.logIn(name, 'secret', 'phone');
    await client.ask('<iq type="get" id="roster"><query xmlns="jabber:iq:roster"/></iq>');
    const { id } = (await client.ask(`<enable ${sm} resume="true"/>`)).attrs;
    client.send('<presence/>');
    return { client, resume: `<resume ${sm} previd="${id}" h="0"/>` };
  };
  const [juliet, nurse] = [await online('juliet'), await online('nurse')];
  juliet.client.send(joining('plans', 'juliet') + toRoom('form', membersOnly(isPersistent)) + toRoom('member', member));
  juliet.client.send('<presence to="nurse@localhost" type="subscribe"/>');
  await until(nurse.client, 'type="subscribe"');
  await until(juliet.client, 'id="member"');
  nurse.client.send(`<presence to="juliet@localhost" type="subscribed"/>${joining('plans', 'nurse')}`);
  await until(nurse.client, 'code="110"');
  await until(juliet.client, 'plans@rooms.localhost/nurse');
  for (const { client } of [juliet, nurse]) client.drop();

  await node.stop('SIGTERM');
  for (const command of [['remove', '--yes'], ['add']]) {
    const args = [main, 'account', ...command, 'nurse@localhost', '--config', `${node.name}.json`];
    const env = { ...process.env, WAYSTATE_PASSWORD: 'of somebody else' };
    await promisify(execFile)(process.execPath, args, { cwd: site.directory, env });
  }
  await site.startNode(node);

  const next = await connect();
  await next.authenticate('nurse', 'of somebody else');
  expect((await next.ask(nurse.resume)).name).toBe('failed');
  await next.ask('<iq type="set" id="bind"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>');
  expect(String(await next.ask(joining('plans', 'nurse')))).toContain('registration-required');

  const back = await connect();
  await back.authenticate('juliet', 'secret');
  expect((await back.ask(juliet.resume)).name).toBe('resumed');
  const read = (await drain(back)).split(/(?=<presence|<iq)/);
  const last = (text: string) => read.findLast((stanza) => stanza.includes(text));
  expect(last('from="nurse@localhost/phone"')).toContain('type="unavailable"');
  expect(last('from="plans@rooms.localhost/nurse"')).toContain('type="unavailable"');
  expect(last('jabber:iq:roster')).toContain('subscription="none"');
  expect(site.complaints).toEqual([]);
});
