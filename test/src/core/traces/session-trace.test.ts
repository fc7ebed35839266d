/** A recorded session is played again without any secret: what is made from one is left out on both sides. @module */
import { Element } from 'ltx';
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { defaultConfig, defaultFederation } from '../../../../src/core/config/config.ts';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import { standardFeatures } from '../../../../src/core/modules/features/all.ts';
import type { Channel, StreamId } from '../../../../src/core/input.ts';
import { recorded } from '../../../../src/core/traces/recording.ts';
import { replaySession, sessionHeader } from '../../../../src/core/traces/session-trace.ts';
import { decodeTrace, encodeLine } from '../../../../src/core/traces/trace.ts';
import type { TraceStep } from '../../../../src/core/traces/trace.ts';
import { Component } from '../../../support/world/component.ts';
import { InProcess } from '../../../support/world/in-process.ts';

const secret = 'nobody but this server knows this text';
const config: CoreConfig = {
  ...defaultConfig, domain: 'verona.test', secret, federation: defaultFederation,
  rooms: { domain: 'rooms.verona.test' }, components: [{ domain: 'gate.verona.test', secret: 'open sesame' }],
};
const secure: Channel = { secure: true, startTls: false, tlsRequired: false, mechanisms: [], channelBindings: [] };
const header = (attrs: string): string => `<stream:stream xmlns="jabber:server" xmlns:stream="http://etherx.jabber.org/streams" xmlns:db="jabber:server:dialback" version="1.0" ${attrs}>`;

test('session trace: a session that was resumed is resumed again, and nobody who has the trace can take it (XEP-0198 §5)', async () => {
  const steps: TraceStep[] = [];
  const world = new InProcess({ config, around: (core) => recorded(core, (step) => steps.push(step) > 0, { keepBodies: true }) });
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'balcony');
  juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  const id = ((await juliet.next()) as Element).attrs['id'] ?? '';
  juliet.drop();
  const again = await world.logIn('juliet');
  again.send(`<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
  expect(((await again.next()) as Element).name).toBe('resumed');
  const text = [encodeLine(sessionHeader({ config, features: standardFeatures, keepBodies: true })), ...steps.map(encodeLine)].join('');
  expect(text).toContain('resumed');
  for (const hidden of [id, 'the secret of the session']) expect(text).not.toContain(hidden);
  expect([...replaySession(decodeTrace(text))].map(encodeLine)).toEqual(steps.map(encodeLine));
  await world.dispose();
});

test('session trace: a component, what the program and the operator say, dialback both ways and a room go again as they went (XEP-0114, XEP-0220, XEP-0421)', async () => {
  const steps: TraceStep[] = [];
  const world = new InProcess({ config, around: (core) => recorded(core, (step) => steps.push(step) > 0, { keepBodies: true }) });
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'balcony');
  const gate = new Component(world, 'gate.verona.test', 'open sesame');
  juliet.send('<presence to="garden@rooms.verona.test/jules"><x xmlns="http://jabber.org/protocol/muc"/></presence>');
  juliet.send('<message to="garden@rooms.verona.test" type="groupchat"><body>Ay me!</body></message><message to="gate.verona.test"/>');
  world.feed({ type: 'stanza.submitted', element: new Element('message', { from: 'verona.test', to: 'juliet@verona.test' }).c('body').t('The gates close at nine.').root() });
  // Verona gives mantua.test a key, and is asked about it.
  const said: string[] = [];
  let link: StreamId = '';
  world.onConnect = ({ stream }) => {
    link = stream;
    world.join({ write: (text) => void said.push(text), startTls: () => {}, disconnect: () => {} }, secure, 'server', stream);
  };
  juliet.send('<message to="romeo@mantua.test"><body>Romeo?</body></message>');
  await world.settle();
  world.hear(link, `${header('from="mantua.test" to="verona.test" id="theirs"')}<stream:features><dialback xmlns="urn:xmpp:features:dialback"/></stream:features>`);
  const key = />([0-9a-f]{64})</.exec(said.join(''))?.[1] ?? '';
  const asker = world.join({ write: (text) => void said.push(text), startTls: () => {}, disconnect: () => {} }, secure, 'server');
  world.hear(asker, `${header('from="mantua.test" to="verona.test"')}<db:verify from="mantua.test" to="verona.test" id="theirs">${key}</db:verify>`);
  expect(said.at(-1)).toContain('type="valid"');
  await world.settle();
  expect(gate.heard).toHaveLength(1);
  for (const type of ['password.changed', 'account.removing'] as const) world.feed({ type, account: 'juliet@verona.test' as BareJid });
  await world.settle();
  expect(await world.store.perform({ op: 'account.list', domain: 'verona.test' })).toEqual([]);

  const lines = [encodeLine(sessionHeader({ config, features: standardFeatures, keepBodies: true })), ...steps.map(encodeLine)];
  const text = lines.join('');
  for (const hidden of [secret, 'open sesame', key]) expect(text).not.toContain(hidden);
  expect([...replaySession(decodeTrace(text))].map(encodeLine)).toEqual(steps.map(encodeLine));
  await world.dispose();
});

test('session trace: what administrators do goes again as it went, without the passwords that they give (XEP-0133)', async () => {
  const steps: TraceStep[] = [];
  const governed = { ...config, admins: ['prince@verona.test'] };
  const world = new InProcess({ config: governed, around: (core) => recorded(core, (step) => steps.push(step) > 0, { keepBodies: false }) });
  for (const name of ['prince', 'juliet']) await world.account(name);
  const prince = await world.connect('prince', 'square');
  const node = 'http://jabber.org/protocol/admin#add-user';
  const add = async (values: Readonly<Record<string, string>>): Promise<string> => {
    prince.send(`<iq type="set" id="a" to="verona.test"><command xmlns="http://jabber.org/protocol/commands" node="${node}"/></iq>`);
    const session = ((await prince.next()) as Element).getChild('command')?.attrs.sessionid;
    const fields = Object.entries({ FORM_TYPE: 'http://jabber.org/protocol/admin', ...values }).map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`);
    prince.send(`<iq type="set" id="b" to="verona.test"><command xmlns="http://jabber.org/protocol/commands" node="${node}" sessionid="${session}"><x xmlns="jabber:x:data" type="submit">${fields.join('')}</x></command></iq>`);
    return ((await prince.next()) as Element).attrs.type ?? '';
  };
  expect(await add({ 'accountjid': 'nurse@verona.test', 'password': 'angelica', 'password-verify': 'angelika' })).toBe('error');
  expect(await add({ 'accountjid': 'nurse@verona.test', 'password': 'angelica', 'password-verify': 'angelica' })).toBe('result');
  const text = [encodeLine(sessionHeader({ config: governed, features: standardFeatures, keepBodies: false })), ...steps.map(encodeLine)].join('');
  expect(text).not.toMatch(/angeli[ck]a/);
  expect([...replaySession(decodeTrace(text))].map(encodeLine)).toEqual(steps.map(encodeLine));
  await world.dispose();
});
