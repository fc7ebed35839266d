/** The requests of one BOSH session come in at any worker. @module */
import { expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { postUnfinished, RawClient } from '../../runtime/bosh/client.ts';
import { Served } from './serving.ts';

const ping = "<iq id='p' type='get'><ping xmlns='urn:xmpp:ping'/></iq>";

test('each worker passes requests to the one that has the session, until the goodbyes of a stop', async () => {
  const server = new Served({ memory: true, bosh: { enabled: true }, limits: { lingerMs: 30_000 } });
  onTestFinished(() => server.remove());
  const url = `http://${String((await server.addresses)['http'])}/http-bind`;
  // Each request has a connection of its own, and the workers take turns.
  const [juliet, romeo] = [new RawClient(url), new RawClient(url)];
  for (const [name, client] of Object.entries({ juliet, romeo })) {
    await client.create();
    const fields = `<username>${name}</username><password>secret</password>`;
    await client.send(`<iq type='set' id='r'><query xmlns='${NS.register}'>${fields}</query></iq>`);
    await client.send('', "type='terminate'");
    await client.logIn(name);
    await client.until('<subject', `<presence to='${name}@rooms.localhost/${name}'><x xmlns='${NS.muc}'/></presence>`);
  }

  const long = 'x'.repeat(200_000);
  const sent = romeo.until('result', `<message to='juliet@localhost'><body>${long}</body></message>${ping}`);
  expect(await juliet.until('<body>x')).toContain(long);
  await sent;
  for (const sid of ['0.unknown', '1.unknown', '7.unknown', '../0.unknown'])
    expect((await Object.assign(new RawClient(url), { sid }).send()).attrs['condition']).toBe('item-not-found');

  // Of several copies of a request that is too large, some come in at the other worker.
  const stranger = new RawClient(url);
  await stranger.create();
  const large = stranger.next(' '.repeat(5_000_000));
  for (const answer of await Promise.all(Array.from({ length: 4 }, () => postUnfinished(url, large))))
    expect(answer).toContain('too many bytes in one request');

  const goodbyes = [juliet, romeo].map((client) => client.until('system-shutdown'));
  process.kill(server.pid, 'SIGTERM');
  for (const read of await Promise.all(goodbyes))
    expect(read).toMatch(/rooms\.localhost\/\w+"[^>]* type="unavailable"/);
  expect([await server.ended, server.complaints, server.directories]).toEqual([0, [], []]);
});
