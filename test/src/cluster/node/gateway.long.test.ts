/** A gateway is connected to the home of the first shard, and its users have other homes (THEOREMS T17). @module */
import { hash } from 'node:crypto';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { pair, patience, romeo } from '../../../system/operators/pair.ts';
import { Connection } from '../../../support/world/connection.ts';

const [domain, secret] = ['bridge.localhost', 'between the two'];
const occupant = `family@${domain}/romeo`;

/** Connects a gateway that lets anybody in, and remembers nobody. */
async function gatewayAt(address: string) {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port) }).setEncoding('utf8');
  onTestFinished(() => void socket.destroy());
  let isAccepted = false;
  socket.write(`<stream:stream xmlns="${NS.component}" xmlns:stream="${NS.streams}" to="${domain}">`);
  socket.on('data', (text: string) => {
    isAccepted ||= text.includes('<handshake/>');
    for (const [tag, name] of text.matchAll(/<(stream:stream|presence|iq) [^>]*>/g)) {
      const [id, from, to] = ['id', 'from', 'to'].map((key) => new RegExp(` ${key}=["']([^"']*)`).exec(tag)?.[1]);
      const back = `from="${to}" to="${from}"`;
      const refusal = `<error type="cancel"><not-acceptable xmlns="${NS.stanzas}"/></error>`;
      if (name === 'iq') socket.write(`<iq type="error" id="${id}" ${back}>${refusal}</iq>`);
      else if (name !== 'presence') socket.write(`<handshake>${hash('sha1', id + secret)}</handshake>`);
      else socket.write(`<presence ${back}><x xmlns="${NS.mucUser}"><status code="110"/></x></presence>`);
    }
  });
  await expect.poll(() => isAccepted, patience).toBe(true);
  return socket;
}

test('a user of another home is told that a gateway has forgotten him (XEP-0410 §3.2)', async () => {
  const ports = { c2s: 0, c2sTls: false, http: false, https: false, component: 0 };
  const { east, west } = await pair({ components: [{ domain, secret }], ports });
  const first = await gatewayAt(east.server.addresses.component!);
  const client = await Connection.open(west.server.addresses.c2s!, 'plain');
  onTestFinished(() => client.drop());
  await client.register(romeo, 'secret');
  const session = await Connection.open(west.server.addresses.c2s!, 'plain');
  onTestFinished(() => session.drop());
  await session.logIn(romeo, 'secret');
  expect((await session.ask(`<presence to="${occupant}"><x xmlns="${NS.muc}"/></presence>`)).attrs.from).toBe(occupant);
  first.destroy();
  await gatewayAt(east.server.addresses.component!);
  const goodbye = await session.element();
  expect(goodbye.attrs).toMatchObject({ from: occupant, type: 'unavailable' });
  expect(goodbye.toString()).toMatch(/code="110".*code="333"/);
});
