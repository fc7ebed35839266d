/** `waystate verify` tells a slow store from one that loses. The server answers each iq at once, so every mark
 *  overtakes the messages that wait for the store. @module */
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { expect, test } from 'vitest';
import type { TestedClient } from '../../../../properties/index.ts';
import { checkTheorems, verifyServer } from '../../../../src/cli/commands/verify.ts';
import type { VerifyOptions } from '../../../../src/cli/commands/verify.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../../src/core/xml/reader.ts';
import { AccountHost } from '../server/account-host.ts';

type Hear = (xml: string) => void;
type Connect = (jid: string, hear: Hear) => TestedClient;

const limits = { maxStanzaBytes: 100_000, maxDepth: 20, maxAttributes: 20 };
const header = `<stream:stream xmlns="${NS.client}" xmlns:stream="${NS.streams}" version="1.0">`;
const plain = `<mechanisms xmlns="${NS.sasl}"><mechanism>PLAIN</mechanism></mechanisms>`;

function accept(socket: Socket, connect: Connect): void {
  let [reader, name] = [new StreamReader(limits), ''];
  let client: TestedClient | undefined;
  socket.on('error', () => {}).on('close', () => void client?.cut());
  socket.on('data', (bytes: Buffer) => {
    for (const event of reader.push(bytes)) {
      if (event.type === 'header') socket.write(`${header}<stream:features>${name ? '' : plain}</stream:features>`);
      else if (event.type !== 'element') void client?.send('</stream:stream>');
      else if (client !== undefined) void client.send(String(event.element));
      else if (name === '') {
        [reader, name] = [new StreamReader(limits), atob(event.element.getText()).split('\0')[1]!];
        socket.write(`<success xmlns="${NS.sasl}"/>`);
      } else {
        const jid = `${name}@localhost/${event.element.getChild('bind')?.getChildText('resource')}`;
        socket.write(`<iq type="result" id="${event.element.attrs.id}"><bind><jid>${jid}</jid></bind></iq>`);
        client = connect(jid, (xml) => socket.write(xml));
      }
    }
  });
}

/** Checks a server whose store answers every 100 ms.
 *  @param withhold is asked at each login of a collector, and returns what takes its messages instead of it */
async function verify(options: Partial<VerifyOptions>, withhold?: (jid: string, hear: Hear) => Hear) {
  const host = new AccountHost();
  const readers = new Map<string | undefined, Hear>();
  const connect: Connect = (jid, hear) => {
    const take = (jid.includes('/later') && withhold?.(jid, hear)) || hear;
    const client = host.connect(jid, (xml) => (xml.startsWith('<message') ? take : hear)(xml));
    readers.set(jid, hear);
    // The host has no directed presence, which both profiles demand.
    const send = (xml: string) => {
      const to = /^<presence to="([^"]+)"/.exec(xml)?.[1];
      if (to !== jid) readers.get(to)?.(xml.replace('<presence', `<presence from="${jid}"`));
      if (xml.startsWith('</')) readers.delete(jid);
      return client.send(xml);
    };
    return { ...client, send };
  };
  const store = setInterval(() => host.advance(0), 100);
  await using server = createServer({ noDelay: true }, (socket) => accept(socket, connect));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const printed: string[] = [];
  const { exitCode } = await verifyServer(
    `127.0.0.1:${(server.address() as AddressInfo).port}`,
    { accounts: 'a:x,b:x,c:x', profile: 'rfc6121', runs: 8, seed: 808, ...options },
    {
      print: (text) => void printed.push(text),
      signals: new EventEmitter(),
      check: (access, wanted, given, context) => checkTheorems(access, wanted, { ...given, search: 0 }, context),
    },
  ).finally(() => clearInterval(store));
  return { exitCode, printed: printed.join('\n') };
}

test.concurrent.each(['rfc6121', 'strict'] as const)('a right server with a slow store holds: %s', async (profile) => {
  const { exitCode, printed } = await verify({ profile, wait: 20_000 });
  expect(exitCode, printed).toBe(0);
  expect(printed).toContain('delivers a message to an account whose connected clients have sent no presence');
  expect(printed).toContain('stores a message to an account without a connected client');
  expect(printed).toMatch(/^holds {5}every message has one fate[^]*wait of 20000 ms.*\nStanzas came up to \d+ ms/m);
});

test.concurrent('one that loses what it has stored fails, after the stated wait', async () => {
  const { exitCode, printed } = await verify({ wait: 300 }, () => () => {});
  expect(exitCode).toBe(1);
  expect(printed).toContain('drops a message to an account without a connected client');
  expect(printed).toMatch(/^fails {5}every message has one fate[^]*has the fates none[^]*wait of 300 ms/m);
});

test.concurrent('a message that comes only at the second login is not lost', async () => {
  const held = new Map<string, string[]>();
  const { printed } = await verify({ runs: 1, wait: 500 }, (jid, hear) => {
    if (held.has(jid)) return (held.get(jid)?.forEach(hear), hear);
    held.set(jid, []);
    return (xml) => held.get(jid)?.push(xml);
  });
  expect(printed).toContain('stores a message to an account without a connected client');
});
