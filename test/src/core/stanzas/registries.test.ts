/** Every form that the server writes has the fields and types that the XMPP Registrar has for its FORM_TYPE.
 *  XEP-0068 §3.4, XEP-0004 §3.3. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { expect, test } from 'vitest';
import { standardFeatures } from '../../../../src/core/modules/features/all.ts';
import { noticeOf, summaryOf } from '../../../../src/core/modules/features/push/push-summary.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import { ask, options, pubsub } from '../modules/pubsub/asking.ts';
import registries from './registries.json' with { type: 'json' };

/** Fields that differ from the registry or are missing there, each with its type and the reason. */
const exceptions: Record<string, readonly [type: string, reason: string]> = {
  'urn:xmpp:mam:2 ids': ['list-multi', 'as in the form of XEP-0313 §4.1.5'],
  'urn:xmpp:mam:2 include-groupchat': ['boolean', 'XEP-0313 §4.1.4'],
  [`${NS.mucRoomConfig} muc#roomconfig_enablearchiving`]: ['boolean', 'the name under which clients look for it'],
  [`${NS.mucRoomConfig} allow_subscription`]: ['boolean', "ejabberd's name, which clients of MUC/Sub send"],
  [`${NS.upload} max-file-size`]: ['text-single', 'XEP-0363 §3'],
  [`${NS.admin} contacts`]: ['text-multi', 'for clients that show the form of a result and not its roster'],
  'urn:waystate:admin#own-room roomjid': ['jid-single', 'a command of our own'],
  'urn:waystate:admin#destroy-room roomjid': ['jid-single', 'a command of our own'],
};

const registered: Record<string, Record<string, string>> = registries;

function formsIn(element: Element): Element[] {
  const isForm = element.name === 'x' && element.attrs.xmlns === NS.dataForms;
  return isForm ? [element] : element.getChildElements().flatMap(formsIn);
}

/** Asks for every form; answers all that the clients were sent. */
async function everything() {
  const [service, room] = ['pubsub.localhost', 'verona@rooms.localhost'];
  const config = {
    admins: ['juliet@localhost'],
    archive: {},
    pubsub: { domain: service },
    files: { url: 'https://localhost/files' },
    contacts: { admin: ['xmpp:juliet@localhost', 'mailto:juliet@localhost'], abuse: ['xmpp:juliet@localhost'] },
  };
  const world = new InProcess({ config, features: standardFeatures });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [juliet, romeo] = [await world.connect('juliet', 'balcony'), await world.connect('romeo', 'orchard')];
  const query = (xmlns: string, rest = '') => `<query xmlns="${xmlns}"${rest}/>`;
  const owning = (content: string) => `<pubsub xmlns="${NS.pubsubOwner}">${content}</pubsub>`;
  const submit = (type: string, fields: object) => {
    const written = Object.entries({ FORM_TYPE: type, ...fields }).map(
      ([name, value]) => `<field var="${name}"><value>${value}</value></field>`,
    );
    return `<x xmlns="${NS.dataForms}" type="submit">${written.join('')}</x>`;
  };
  const enter = (nick: string) => `<presence to="${room}/${nick}"><x xmlns="${NS.muc}"/></presence>`;

  juliet.send(`<presence/>${enter('Juliet')}`);
  const moderated = { 'muc#roomconfig_moderatedroom': 1, 'muc#roomconfig_whois': 'anyone' };
  await ask(juliet, 'set', `<query xmlns="${NS.muc}#owner">${submit(NS.mucRoomConfig, moderated)}</query>`, room);
  romeo.send(
    `${enter('Romeo')}<message to="${room}">${submit(NS.mucRequest, { 'muc#role': 'participant' })}</message>`,
  );
  const node = options({ access_model: 'authorize', notify_config: '1' }, 'node_config');
  for (const [client, type, payload, to] of [
    [juliet, 'get', query(NS.discoInfo), 'localhost'],
    [juliet, 'get', query(NS.discoInfo), 'upload.localhost'],
    [juliet, 'get', query(NS.discoInfo), room],
    [juliet, 'get', query(`${NS.muc}#owner`), room],
    [juliet, 'get', query(NS.register), room],
    [juliet, 'get', query(NS.archive)],
    [juliet, 'get', owning('<default/>')],
    [juliet, 'set', pubsub(`<create node="n"/><configure>${node}</configure>`), service],
    [juliet, 'set', pubsub(`<subscribe node="n" jid="${juliet.jid}"/>`), service],
    [juliet, 'set', owning(`<configure node="n">${node}</configure>`), service],
    [juliet, 'get', owning('<configure node="n"/>'), service],
    [juliet, 'get', query(NS.discoInfo, ' node="n"'), service],
    [romeo, 'set', pubsub(`<subscribe node="n" jid="${romeo.jid}"/>`), service],
  ] as const) {
    expect([payload, (await ask(client, type, payload, to)).errors]).toEqual([payload, []]);
  }
  const { answer: menu } = await ask(juliet, 'get', query(NS.discoItems, ` node="${NS.commands}"`), 'localhost');
  for (const { attrs } of menu.getChild('query')?.getChildElements() ?? []) {
    const command = (rest: string, content = '') =>
      ask(
        juliet,
        'set',
        `<command xmlns="${NS.commands}" node="${attrs.node}"${rest}>${content}</command>`,
        'localhost',
      );
    const { status, sessionid } = (await command('')).answer.getChild('command')?.attrs ?? {};
    if (status !== 'executing' || !/#(get-|user-stats)/.test(attrs.node ?? '')) continue;
    const filled = submit(NS.admin, { accountjid: 'romeo@localhost', accountjids: 'romeo@localhost' });
    expect((await command(` sessionid="${sessionid}"`, filled)).errors).toEqual([]);
  }
  await world.dispose();
  const sent = world.effects.flatMap((effect) =>
    effect.type === 'send' && effect.xml.includes(NS.dataForms) ? effect.xml : [],
  );
  const message = parse('<message from="romeo@localhost/orchard"><body>Lady</body></message>');
  return [...sent.map((xml) => parse(xml)), summaryOf(noticeOf(message, 'juliet@localhost', true), 1)];
}

test('forms: every field is registered, has its registered type, and as many values as that type allows', async () => {
  const [types, faults, excepted] = [new Set(), new Set(), new Set()];
  for (const form of (await everything()).flatMap(formsIn)) {
    const [first, ...fields] = form.getChildren('field');
    expect(first?.attrs).toEqual({ var: 'FORM_TYPE', type: 'hidden' });
    const formType = first?.getChildText('value') ?? '';
    types.add(formType);
    for (const field of fields) {
      const { var: name = '', type } = field.attrs;
      // A room's information may have any field of its configuration (XEP-0045 §6.4).
      const registry = name.startsWith('muc#roomconfig_') ? NS.mucRoomConfig : formType;
      const key = `${registry} ${name}`;
      if (key in exceptions) excepted.add(key);
      const wanted = exceptions[key]?.[0] ?? registered[registry]?.[name];
      const values = field.getChildren('value').map((value) => value.getText());
      const choices = field.getChildren('option').map((option) => option.getChildText('value'));
      // A result may leave out the type of a field with one value.
      const mayOmit = form.attrs.type === 'result' && values.length <= 1;
      if (wanted === undefined) faults.add(`${key} is not registered`);
      else if (type !== wanted && !(type === undefined && mayOmit)) faults.add(`${key} is ${type}, not ${wanted}`);
      else if (values.length > 1 && !wanted.endsWith('-multi')) faults.add(`${key} has several values`);
      const isChosen = form.attrs.type === 'form' && type?.startsWith('list-');
      if (isChosen && values.some((value) => !choices.includes(value))) faults.add(`${key} has no such option`);
    }
  }
  expect([...faults]).toEqual([]);
  const own = ['urn:waystate:admin#own-room', 'urn:waystate:admin#destroy-room'];
  expect([...types].sort()).toEqual([...Object.keys(registries), NS.upload, ...own].sort());
  expect([...excepted].sort()).toEqual(Object.keys(exceptions).sort());
});
