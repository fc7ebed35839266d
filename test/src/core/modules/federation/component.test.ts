/** Components: who may be one, what it may say, and what becomes of its domain without it. XEP-0114 §3. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Component } from '../../../../support/world/component.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const domain = 'gate.verona.test';
const secret = 'open sesame';
let world: InProcess;
let juliet: Client;

beforeEach(async () => {
  world = new InProcess({ config: { domain: 'verona.test', components: [{ domain, secret }] } });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
});
afterEach(() => world.dispose());

/** The condition of the stream error that has ended a component's stream. */
const faultOf = ({ said }: Component): string | undefined => /<stream:error><([a-z-]+)/.exec(said.join(''))?.[1];
const message = (from: string, to: string): string => `<message from="${from}" to="${to}" type="chat"><body>hello</body></message>`;

describe('a component (XEP-0114 §3)', () => {
  test('that knows the secret serves its domain, whatever is before or behind it', async () => {
    const gate = new Component(world, domain, secret);
    for (const to of [domain, `porter@${domain}`, `porter@${domain}/door`]) juliet.send(`<message to="${to}" type="chat"><body>hello</body></message>`);
    await world.settle();
    expect(gate.heard.map(({ attrs: { from, to } }) => [from, to])).toEqual([domain, `porter@${domain}`, `porter@${domain}/door`].map((to) => ['juliet@verona.test/balcony', to]));
    gate.say(message(`anybody@${domain}/at-all`, 'juliet@verona.test'));
    expect(String(await juliet.next())).toContain(`from="anybody@${domain}/at-all"`);
  });

  test.each(['jabber:client', 'jabber:server'])('may write a stanza in %s, and stays connected', async (xmlns) => {
    const gate = new Component(world, domain, secret);
    const line = message(`porter@${domain}`, 'juliet@verona.test/balcony');
    gate.say(line.replace('<message', `<message xmlns="${xmlns}"`) + line);
    expect([String(await juliet.next()), String(await juliet.next())]).toEqual([line, line]);
    expect(faultOf(gate)).toBeUndefined();
  });

  test.each([
    { what: 'another secret', connect: () => new Component(world, domain, 'guessed'), fault: 'not-authorized' },
    { what: 'a domain that nobody has been promised', connect: () => new Component(world, 'other.verona.test', secret), fault: 'host-unknown' },
  ])('with $what is sent away: $fault', ({ connect, fault }) => {
    expect(faultOf(connect())).toBe(fault);
  });

  test.each([
    { what: 'in the name of another domain', stanza: message('romeo@mantua.test', 'juliet@verona.test'), fault: 'invalid-from' },
    { what: 'in nobody\'s name', stanza: '<message to="juliet@verona.test"><body>hello</body></message>', fault: 'invalid-from' },
    { what: 'to nobody', stanza: `<message from="${domain}"><body>hello</body></message>`, fault: 'improper-addressing' },
  ])('that speaks $what is sent away, and not heard: $fault', async ({ stanza, fault }) => {
    const gate = new Component(world, domain, secret);
    gate.say(stanza);
    expect(faultOf(gate)).toBe(fault);
    juliet.send('<iq id="still" to="verona.test" type="get"><ping xmlns="urn:xmpp:ping"/></iq>');
    expect(String(await juliet.next())).toContain('id="still"');
  });

  test.each([
    { what: 'in a name that can\'t be prepared', stanza: message(`por ter@${domain}`, 'juliet@verona.test') },
    { what: 'to an address that can\'t be prepared', stanza: message(`porter@${domain}`, 'jul iet@verona.test') },
  ])('that speaks $what is told so, and goes on (RFC 6120 §8.3.3.8)', async ({ stanza }) => {
    const gate = new Component(world, domain, secret);
    gate.say(stanza);
    gate.say(message(`porter@${domain}`, 'juliet@verona.test'));
    expect(String(await juliet.next())).toContain(`from="porter@${domain}"`);
    await world.settle();
    expect(faultOf(gate)).toBeUndefined();
    expect(gate.heard.map(String)).toEqual([expect.stringMatching(/type="error".*<jid-malformed/)]);
  });

  test.each(['I \u2764\ufe0f tea', 'Eva \ud83d\udc69\u200d\ud83d\udcbb', '1\ufe0f\u20e3 first'])('speaks for people whatever emoji they have in their names: %s (RFC 7622 §3.4)', async (nick) => {
    const gate = new Component(world, domain, secret);
    gate.say(`<presence from="#chat@${domain}/${nick}" to="juliet@verona.test/balcony"/>`);
    expect(String(await juliet.next())).toContain(`from="#chat@${domain}/${nick}"`);
    expect(faultOf(gate)).toBeUndefined();
  });

  test('that says that the stream is at fault has its own closed at once, and its domain is free (RFC 6120 §4.9.1.1)', async () => {
    const gate = new Component(world, domain, secret);
    gate.say('<stream:error xmlns:stream="http://etherx.jabber.org/streams"><internal-server-error xmlns="urn:ietf:params:xml:ns:xmpp-streams"/></stream:error>');
    await world.settle();
    expect([gate.said.at(-1), faultOf(gate)]).toEqual(['disconnected', undefined]);
    expect(faultOf(new Component(world, domain, secret))).toBeUndefined();
  });

  test('that has gone leaves its domain unavailable, until it comes again (RFC 6120 §8.3.3.19)', async () => {
    new Component(world, domain, secret).drop();
    juliet.send(`<message to="${domain}" id="m1" type="chat"><body>hello</body></message>`);
    expect(String(await juliet.next())).toContain('service-unavailable');
    const again = new Component(world, domain, secret);
    juliet.send(`<message to="${domain}" id="m2" type="chat"><body>hello</body></message>`);
    await world.settle();
    expect(again.heard.map(({ attrs }) => attrs['id'])).toEqual(['m2']);
  });
});
