/** A server refuses what is not made from its secrets; only a replay takes what a trace has in their place. @module */
import { describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { parseConfig } from '../../../../src/config/config.ts';
import { ArchiveIds } from '../../../../src/core/archive/ids.ts';
import { defaultFederation } from '../../../../src/core/config/config.ts';
import { dialbackKey } from '../../../../src/core/modules/federation/dialback.ts';
import type { PeerKind } from '../../../../src/core/input.ts';
import { InProcess } from '../../../support/world/in-process.ts';

const secret = 'a secret that is long enough, surely';
const channel = { secure: true, startTls: false, tlsRequired: false, mechanisms: [], channelBindings: [] };
const streams = 'xmlns:stream="http://etherx.jabber.org/streams"';
const room = 'tomb@rooms.verona.test';

function start(isRedacted?: true, ownSecret = secret): InProcess {
  const components = [{ domain: 'gate.verona.test', secret }];
  const services = { federation: defaultFederation, components, rooms: { domain: 'rooms.verona.test' } };
  const config = { domain: 'verona.test', secret: ownSecret, archive: { rooms: false }, ...services };
  return new InProcess({ config: { ...config, ...(isRedacted && { isRedacted }) } });
}

/** What the server writes to a peer that sends this text. */
function answerTo(world: InProcess, peer: PeerKind, text: string): string {
  let answer = '';
  const end = { write: (written: string) => void (answer += written), startTls() {}, disconnect() {} };
  world.hear(world.join(end, channel, peer), text);
  return answer;
}

/** What the server writes to a client that logs in and sends this text. */
async function answerToClient(world: InProcess, text: string): Promise<string> {
  await world.account('juliet');
  const juliet = await world.connect('juliet', undefined);
  world.effects.length = 0;
  juliet.send(text);
  await world.settle();
  return world.effects.flatMap((effect) => (effect.type === 'send' ? effect.xml : [])).join('');
}

describe('a dialback key', () => {
  function verdictOn(world: InProcess, key: string, id = 'x'): string | undefined {
    const pair = 'from="mantua.test" to="verona.test"';
    const header = `<stream:stream xmlns="jabber:server" ${streams} xmlns:db="jabber:server:dialback" version="1.0"`;
    const answer = answerTo(world, 'server', `${header} ${pair}><db:verify ${pair} id="${id}">${key}</db:verify>`);
    return /<db:verify [^>]*type="(\w+)"/.exec(answer)?.[1];
  }

  test('is valid only if it is made from the secret', () => {
    const keyOf = (from: string): string => dialbackKey(from, { from: 'verona.test', to: 'mantua.test' }, 'x');
    const verdicts = [keyOf(secret), keyOf('guessed'), 'redacted'].map((key) => verdictOn(start(), key));
    expect(verdicts).toEqual(['valid', 'invalid', 'invalid']);
  });

  test('is valid in a replay, except in a request for a sign of life', () => {
    expect(['x', 'alive-1'].map((id) => verdictOn(start(true), 'redacted', id))).toEqual(['valid', 'invalid']);
  });
});

test('the handshake that a trace has is refused, except in a replay', () => {
  const header = `<stream:stream xmlns="jabber:component:accept" ${streams} to="gate.verona.test">`;
  const text = `${header}<handshake>redacted</handshake>`;
  expect(answerTo(start(), 'component', text)).toContain('<not-authorized');
  expect(answerTo(start(true), 'component', text)).toContain('<handshake/>');
});

test('the id of an archived message is known only if it is made from the secret, except in a replay', async () => {
  const idOf = (from: string, number: number): string =>
    new ArchiveIds(from, 'juliet@verona.test' as BareJid).idOf(number);
  async function isKnown(world: InProcess, forge: (number: number) => string): Promise<boolean> {
    const copy = await answerToClient(world, '<presence/><message type="chat"><body>O</body></message>');
    const id = forge(Number.parseInt(/<stanza-id [^>]*id="(\w+)-/.exec(copy)?.[1] ?? '', 36));
    const set = `<set xmlns="http://jabber.org/protocol/rsm"><after>${id}</after></set>`;
    const query = `<iq id="q" type="set"><query xmlns="urn:xmpp:mam:2">${set}</query></iq>`;
    return (await answerToClient(world, query)).includes('<fin ');
  }
  const asInTrace = (number: number): string => `${number.toString(36)}-redacted`;
  expect(await isKnown(start(), (number) => idOf(secret, number))).toBe(true);
  expect(await isKnown(start(), (number) => idOf('guessed', number))).toBe(false);
  expect(await isKnown(start(), asInTrace)).toBe(false);
  expect(await isKnown(start(true), asInTrace)).toBe(true);
});

test("the id of a room's message depends on the secret, except in a replay", async () => {
  const enter = `<presence to="${room}/Juliet"><x xmlns="http://jabber.org/protocol/muc"/></presence>`;
  const text = `${enter}<message to="${room}" type="groupchat"><body>O</body></message>`;
  const idIn = async (world: InProcess) => /<stanza-id [^>]*id="(\w+)"/.exec(await answerToClient(world, text))?.[1];
  expect(await idIn(start())).not.toBe(await idIn(start(undefined, secret.toUpperCase())));
  expect(await idIn(start(true))).toMatch(/^[0-9a-f]{8}0{24}$/);
});

test("a configuration file can't make a server a replay", () => {
  expect(() => parseConfig('{ "domain": "verona.test", "isRedacted": true }', 'c.json')).toThrow(/isRedacted/);
});
