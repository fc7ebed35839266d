/** Who is silent though something was written to it is asked for a sign of life, each over its own stream; and gives its place to who
 *  comes anew. Spec: RFC 6120 §4.6.1, §7.6.2.1, XEP-0199 §4.1. Not here: when it is asked (test/src/runtime/connection/liveness.long.test.ts). @module */
import { afterEach, expect, test } from 'vitest';
import { Component } from '../../../support/world/component.ts';
import { Federated } from '../../../support/world/federated.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const worlds: InProcess[] = [];
afterEach(() => Promise.all(worlds.splice(0).map((world) => world.dispose())));

function begin(config: ConstructorParameters<typeof InProcess>[0] = {}): InProcess {
  const world = new InProcess(config);
  worlds.push(world);
  return world;
}

const streamsOf = ({ core }: InProcess): readonly string[] => core.standing().map(({ stream }) => stream);

test('a client that acknowledges is asked what has arrived: no request of the server waits among what it may not get (XEP-0198 §4)', async () => {
  const world = begin();
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'balcony');
  juliet.send('<enable xmlns="urn:xmpp:sm:3"/>');
  await juliet.next();
  for (const stream of streamsOf(world)) world.feed({ type: 'stream.silent', stream });
  expect(String(await juliet.next())).toBe('<r xmlns="urn:xmpp:sm:3"/>');
});

test('a client is pinged, and its answer is for nobody else (XEP-0199 §4.1)', async () => {
  const world = begin();
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'balcony');
  for (const stream of streamsOf(world)) world.feed({ type: 'stream.silent', stream });
  const asked = await juliet.next();
  expect(String(asked)).toMatch(/^<iq type="get" from="localhost" to="juliet@localhost\/balcony" id="[^"]+"><ping xmlns="urn:xmpp:ping"\/><\/iq>$/);
  juliet.send(`<iq type="result" id="${/ id="([^"]*)"/.exec(String(asked))?.[1]}"/><iq type="get" id="mine" to="localhost"><ping xmlns="urn:xmpp:ping"/></iq>`);
  expect(String(await juliet.next())).toContain('id="mine"');
});

async function askToBind(world: InProcess, resource: string) {
  const client = await world.logIn('juliet');
  const bind = `<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>${resource}</resource></bind>`;
  client.send(`<iq id="b" type="set">${bind}</iq>`);
  await world.settle();
  return client;
}

async function answerPing(client: Client) {
  client.send(`<iq type="result" id="${/ id="([^"]*)"/.exec(String(await client.next()))?.[1]}" to="localhost"/>`);
}

test('a full account asks its clients at once, and newcomers replace only those that do not answer', async () => {
  const world = begin({ config: { resourceLimit: 2 } });
  await world.account('juliet');
  const alive = await world.connect('juliet', 'alive');
  await world.connect('juliet', 'dead');
  const newcomers = [await askToBind(world, 'first'), await askToBind(world, 'second')];
  await answerPing(alive);
  expect(world.timers.get('bind juliet@localhost')).toBe(3_000);
  world.fire('bind juliet@localhost');
  const answers = await Promise.all(newcomers.map(async (client) => String(await client.next())));
  expect(answers).toEqual([expect.stringContaining('<jid>'), expect.stringContaining('<resource-constraint')]);
  expect([...world.core.standing()].flatMap(({ jid }) => jid?.split('/')[1] ?? []))
    .toEqual(expect.arrayContaining(['alive', 'first']));
});

test('a newcomer that leaves while the others are asked replaces nobody', async () => {
  const world = begin({ config: { resourceLimit: 1 } });
  await world.account('juliet');
  await world.connect('juliet', 'slow');
  (await askToBind(world, 'browser')).drop();
  world.fire('bind juliet@localhost');
  await world.settle();
  expect(world.core.standing().map(({ jid }) => jid)).toEqual(['juliet@localhost/slow']);
});

test('where an account has as many clients as it may, the silent one gives its place; where none is silent, the newcomer is refused (RFC 6120 §7.6.2.1)', async () => {
  const world = begin({ config: { resourceLimit: 2 } });
  await world.account('juliet');
  const clients = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'laptop')];
  const refused = await askToBind(world, 'browser');
  for (const client of clients) await answerPing(client);
  world.fire('bind juliet@localhost');
  expect(String(await refused.next())).toContain('no more than 2 connected clients');
  const [phone = ''] = streamsOf(world);
  world.feed({ type: 'stream.silent', stream: phone });
  await world.connect('juliet', 'browser');
  await world.settle();
  expect(world.core.standing().map(({ jid }) => jid)).toEqual(expect.arrayContaining(['juliet@localhost/laptop', 'juliet@localhost/browser']));
});

test('a component is pinged, and one that comes anew with the right secret takes the place of the former (XEP-0114 §3)', async () => {
  const [domain, secret] = ['gate.localhost', 'open sesame'];
  const world = begin({ config: { components: [{ domain, secret }] } });
  const former = new Component(world, domain, secret);
  for (const { machine, of } of world.core.places()) if (machine === 'component') world.feed({ type: 'stream.silent', stream: of });
  await world.settle();
  expect(former.heard.map(String)).toEqual([expect.stringContaining('<ping xmlns="urn:xmpp:ping"/>')]);
  const again = new Component(world, domain, secret);
  expect(former.said.join('')).toContain('<conflict');
  expect(again.said.at(-1)).toBe('<handshake/>');
});

test.each([
  { how: 'over a stream in both directions', certified: true, asked: /^verona\.test → mantua\.test: <r xmlns="urn:xmpp:sm:3"/ },
])('another server is asked $how, and answers there', async ({ certified, asked }) => {
  const net = new Federated();
  const [here, there] = ['verona.test', 'mantua.test'].map((domain) => net.add({ domain, ...(certified && { certified: [domain] }) })) as [InProcess, InProcess];
  worlds.push(here, there);
  await here.account('juliet');
  const juliet = await here.connect('juliet', 'balcony');
  juliet.send('<iq type="get" id="p" to="mantua.test"><ping xmlns="urn:xmpp:ping"/></iq>');
  await net.settle();
  await juliet.next();
  const before = net.said.length;
  here.feed({ type: 'stream.silent', stream: 's2s-1' });
  await net.settle();
  const said = net.said.slice(before);
  expect(said[0]).toMatch(asked);
  expect(said[1]).toMatch(/^mantua\.test → verona\.test: <a xmlns="urn:xmpp:sm:3"/);
});
