/** docs/examples/xmpp-server.ts passes `checkServer`, and is refuted with each mistake that is put into its source. Its
 *  sockets and clock are simulated. Not here: real ones (test/package/machines.long.test.ts). @module */
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { Element, parse } from 'ltx';
import { expect, test } from 'vitest';
import { SimulatedClock } from 'xstate';
import * as machines from '../../machines/index.ts';
import { checkServer, serverTheoremsWith } from '../../properties/index.ts';
import type { TestedServer } from '../../properties/index.ts';

const source = readFileSync(new URL('../../docs/examples/xmpp-server.ts', import.meta.url), 'utf8');
const theorems = serverTheoremsWith({ selfPresence: true, room: 'garden@rooms.localhost' });

function serverOf(text: string): () => TestedServer {
  const code = stripTypeScriptTypes(text.slice(0, text.indexOf('export function serve')).replace(/^import .*/gm, ''));
  const imports = { ...machines, Element, parse, console: { error() {} } };
  const load = new Function(...Object.keys(imports), 'setTimeout', 'clearTimeout', `${code}; return accept;`);
  return () => {
    const clock = new SimulatedClock();
    const later = (run: (value: unknown) => void, ms: number, value: unknown) => clock.setTimeout(() => run(value), ms);
    const accept = load(...Object.values(imports), later, (id: number) => clock.clearTimeout(id));
    return {
      advance: (ms) => clock.increment(ms),
      connect(jid, hear) {
        const [name, resource] = jid.split('@localhost/');
        let isOpen = false;
        const socket = Object.assign(new EventEmitter(), {
          send: (xml: string) => isOpen && hear(xml.startsWith('<close') ? '</stream:stream>' : xml),
          close: () => (isOpen = false),
        });
        const send = (xml: string) => void socket.emit('message', xml.startsWith('</') ? '<close/>' : xml);
        accept(socket);
        send(`<auth>${btoa(`\0${name}\0secret`)}</auth>`);
        isOpen = true;
        send(`<iq type="set" id="bind"><bind><resource>${resource}</resource></bind></iq>`);
        return { send, cut: () => void (socket.close(), socket.emit('close')) };
      },
    };
  };
}

const example = serverOf(source);

test('the example imports nothing of ours but the machines', () => {
  expect(new Set(source.match(/(?<=^import .* from ')[^']+/gm))).toEqual(new Set(['ltx', 'waystate/machines', 'ws']));
});

test.each(theorems)('the example: $name', async (theorem) => {
  const { failure, premises } = await checkServer(theorem, example, { runs: 100, seed: 1 });
  expect(failure).toBeUndefined();
  expect(premises).toBeGreaterThan(0);
});

test('the report names the parts that this adapter leaves unchecked', async () => {
  const { failures, unchecked } = await checkServer(example, { runs: 10, seed: 1 });
  expect(failures).toEqual([]);
  expect(unchecked.map(({ part }) => part)).toEqual([
    'a room',
    'stored messages',
    'invisibility',
    'a replaced resource',
    'stream management',
    'a silent room',
  ]);
});

const performs = 'perform(client, effect, stanza);';
const unless = (condition: string) => [performs, `if (!(${condition})) ${performs}`] as const;
const twice = (type: string) => [performs, `{ ${performs} if (effect.type === '${type}') ${performs} }`] as const;

test.each([
  [
    'no initial self-presence',
    ...unless("effect === effects[0] && effects[2]?.type === 'sendProbes'"),
    /own available/,
  ],
  ['the goodbye twice', ...twice('echoUnavailable'), /its own goodbye twice/],
  ['no goodbye', ...unless("effect.type === 'echoUnavailable'"), /not hear its own goodbye/],
  ['a route that does not wait', "{ type: 'stream.ended' }", "{ type: 'stream.lost' }", /is closed before garden/],
  ['a drain without time', 'drainTimeout: 5_000', 'drainTimeout: 0', /speaks for garden/],
  ["the room's goodbye twice", ...twice('deliverAnswer'), /goodbye of garden\S+ twice/],
  [
    'no route after unavailable presence',
    ...unless("event.type === 'room.left' && state.presence.value === 'connected'"),
    /does not hear the goodbye of garden/,
  ],
])('the optional steps refute, with as few runs as the guide has: %s', async (_, right, wrong, fault) => {
  expect(source).toContain(right);
  const server = serverOf(source.replace(right, wrong));
  const faults = [];
  for (const theorem of theorems.slice(-2))
    faults.push((await checkServer(theorem, server, { runs: 5, seed: 1, acts: 15 })).failure?.fault);
  expect(faults.join()).toMatch(fault);
});

test('a server that delivers only to available resources is refuted', async () => {
  const wrong = source.replace('clientsOf(to).map(', 'clientsOf(to).filter(({ state }) => isAvailable(state)).map(');
  const { failure } = await checkServer(theorems[0]!, serverOf(wrong), { runs: 100, seed: 1 });
  expect(failure?.fault).toContain('without the presence of');
});

test('a room that is not there fails, and one that is no bare JID is refused', async () => {
  const theorem = serverTheoremsWith({ room: 'garden@nowhere.localhost' }).at(-1)!;
  expect((await checkServer(theorem, example, { runs: 1, seed: 1 })).failure?.fault).toContain('hears no answer');
  expect(() => serverTheoremsWith({ room: 'garden' })).toThrow('not a bare JID');
});

test.each([
  ['conflict', undefined],
  ['bad-format', '<message><body>'],
  ['bad-format', `<message>${'<a>'.repeat(9_000)}${'</a>'.repeat(9_000)}</message>`],
])('a client that the server ends with %s hears first that it has left its room', async (condition, xml) => {
  const [server, heard] = [example(), [] as string[]];
  const juliet = await server.connect('juliet@localhost/a', (each) => heard.push(each));
  await juliet.send('<presence to="garden@rooms.localhost/Juliet"/>');
  await server.advance(200);
  await (xml === undefined ? server.connect('juliet@localhost/a', () => {}) : juliet.send(xml));
  await server.advance(200);
  expect(heard.slice(-3).join('\n')).toMatch(
    new RegExp(`"unavailable".*"110".*\n.*<${condition} .*\n</stream:stream>`),
  );
});
