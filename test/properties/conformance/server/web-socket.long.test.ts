/** The adapter for servers behind a WebSocket, on a server behind one. properties/conformance/server/web-socket.ts.
 *  @module */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkServer, serverTheorems, webSocketServer } from '../../../../properties/index.ts';
import { streamManagement } from '../../../../properties/conformance/server/offered.ts';
import { startTestServer } from '../../../../src/testing/server.ts';
import type { TestServer } from '../../../../src/testing/server.ts';

const accounts = { juliet: 'secret', romeo: 'secret', nurse: 'secret' };
let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ accounts });
});
afterAll(() => server.stop());

const reached = serverTheorems.find(({ name }) => name === 'a connected resource is reached at its full JID');

test("a server behind a WebSocket is checked without an adapter of one's own (RFC 7395)", async () => {
  if (reached === undefined) throw new Error('there is no such theorem');
  const { failure, premises } = await checkServer(
    reached,
    webSocketServer(server.webSocketUrl, { password: 'secret', quietMs: 10 }),
    { runs: 12, seed: 3, acts: 12 },
  );
  expect(failure).toBeUndefined();
  expect(premises).toBeGreaterThan(0);
});

test('a session is resumed over a second WebSocket (XEP-0198 §5)', async () => {
  await using own = await startTestServer({ accounts, config: { streamManagement: true } });
  const make = webSocketServer(own.webSocketUrl, {
    password: 'secret',
    quietMs: 20,
    offers: { resumptionMs: 600_000 },
  });
  const whole = streamManagement(false);
  // The first example has no wait, which would take real time.
  const theorem = { ...whole, examples: whole.examples?.slice(0, 1) };
  const { failure, premises } = await checkServer(theorem, make, { runs: 0, seed: 1 });
  expect([failure, premises > 0]).toEqual([undefined, true]);
});

test('what one history leaves behind is not there in the next', async () => {
  const make = webSocketServer(server.webSocketUrl, { password: 'secret', quietMs: 10 });
  const first = await make();
  const juliet = await first.connect('juliet@localhost/a', () => {});
  await juliet.send('<iq type="set" id="1"><query xmlns="jabber:iq:roster"><item jid="nurse@localhost"/></query></iq>');
  await juliet.send('<presence type="subscribe" to="romeo@localhost"/>');
  await juliet.send('<message to="romeo@localhost"><body>hello</body></message>');
  await first.advance(100);
  expect([(await server.roster('juliet')).length, (await server.offline('romeo')).length]).toEqual([2, 1]);
  await first.stop?.();
  const second = await make();
  expect([await server.roster('juliet'), await server.offline('romeo')]).toEqual([[], []]);
  await second.stop?.();
});

test("a server that can't be reached, or refuses the log-in, is named", async () => {
  await expect(webSocketServer(server.webSocketUrl, { password: 'wrong' })()).rejects.toThrow(
    /answers <auth> with <failure/,
  );
  await expect(webSocketServer(`${server.webSocketUrl}/elsewhere`, { password: 'secret' })()).rejects.toThrow(
    'does not take a WebSocket for XMPP',
  );
});

test('each theorem says what a server has to do for it to be judged', () => {
  expect(serverTheorems.filter(({ premise }) => premise === undefined)).toEqual([]);
});
