/** The service of the proxy for file transfers: who finds it, and who may use it (XEP-0065 §4, §6.3.5). @module */
import { hash } from 'node:crypto';
import type { Element } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { Component } from '../../../../support/world/component.ts';
import { InProcess } from '../../../../support/world/in-process.ts';

const transferProxy = { domain: 'proxy.localhost', host: '127.0.0.1', port: 5000 };
const gate = {
  domain: 'gate.localhost',
  secret: 'open sesame',
  privileges: { iq: { [NS.bytestreams]: 'both' } },
} as const;
const address = `<query xmlns="${NS.bytestreams}"/>`;
const activation = (sid: string, target: string): string =>
  `<query xmlns="${NS.bytestreams}" sid="${sid}"><activate>${target}</activate></query>`;
const iq = (type: string, payload: string, attrs = 'to="proxy.localhost"'): string =>
  `<iq type="${type}" id="q" ${attrs}>${payload}</iq>`;
const conditionOf = (stanza: Element | 'closed'): string | undefined =>
  stanza === 'closed' ? stanza : stanza.getChild('error')?.getChildElements()[0]?.name;

async function start(isOn = true) {
  const world = new InProcess({ config: { components: [gate], ...(isOn && { transferProxy }) } });
  onTestFinished(() => world.dispose());
  const activated: string[][] = [];
  world.core.observe({ onActivation: ({ account, hash }) => activated.push([account, hash]) });
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'desk');
  return { world, juliet, activated, ask: (xml: string) => (juliet.send(xml), juliet.next()) };
}

test.each([true, false])('the server lists the proxy only if it is on: %s', async (isOn) => {
  const { ask } = await start(isOn);
  const items = await ask(iq('get', `<query xmlns="${NS.discoItems}"/>`, 'to="localhost"'));
  expect(String(items).includes('proxy.localhost')).toBe(isOn);
});

test('a user learns its identity and its address, and activates a transfer', async () => {
  const { world, juliet, activated, ask } = await start();
  expect(String(await ask(iq('get', `<query xmlns="${NS.discoInfo}"/>`)))).toMatch(
    /category="proxy".* type="bytestreams"/,
  );
  expect(String(await ask(iq('get', address)))).toContain(
    '<streamhost jid="proxy.localhost" host="127.0.0.1" port="5000"/>',
  );
  juliet.send(iq('set', activation('s', 'Romeo@Mantua.test/Phone')));
  await world.settle();
  expect(activated).toEqual([['juliet@localhost', hash('sha1', 'sjuliet@localhost/deskromeo@mantua.test/Phone')]]);
});

test.each([activation('', 'romeo@localhost'), activation('s', '@@'), address])(
  '%s is a bad request',
  async (payload) => {
    const { activated, ask } = await start();
    expect([conditionOf(await ask(iq('set', payload))), activated]).toEqual(['bad-request', []]);
  },
);

test("nobody else may use it, not even in a user's name", async () => {
  const { world, activated } = await start();
  const component = new Component(world, gate.domain, gate.secret);
  for (const [type, payload] of [
    ['get', address],
    ['set', activation('s', 'juliet@localhost')],
  ] as const) {
    const inner = iq(type, payload, `xmlns="${NS.client}" to="proxy.localhost"`);
    component.say(iq(type, payload, `from="friar@${gate.domain}/cell" to="proxy.localhost"`));
    component.say(
      iq(
        type,
        `<privileged_iq xmlns="${NS.privilege}">${inner}</privileged_iq>`,
        `from="${gate.domain}" to="juliet@localhost"`,
      ),
    );
  }
  await world.settle();
  expect([component.heard.slice(1).map(conditionOf), activated]).toEqual([Array(4).fill('forbidden'), []]);
});
