/** The server runs the table of machines/resource/rules.ts, and each step of an account to its end (DESIGN D18, D21).
 *  @module */
import { expect, onTestFinished, test } from 'vitest';
import { entries } from '../../../../machines/resource/rules.ts';
import type { Kernel } from '../../../../src/core/kernel/kernel.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import { Sockets } from '../../../support/world/sockets.ts';
import type { Client } from '../../../support/world/world.ts';

async function readToEnd(client: Client): Promise<string> {
  const next = await client.next();
  return next === 'closed' ? '' : `${next.toString()}\n${await readToEnd(client)}`;
}

test('a changed row changes what a client reads on a socket', async () => {
  const world = await Sockets.start();
  onTestFinished(() => world.dispose());
  await world.account('juliet');
  const read = async () => {
    const juliet = await world.connect('juliet', 'phone');
    juliet.send('<presence type="unavailable"/></stream:stream>');
    return readToEnd(juliet);
  };
  expect(await read()).toContain('type="unavailable"');
  const row = entries['presence.unavailable'];
  const { rules } = row;
  onTestFinished(() => void Object.assign(row, { rules }));
  Object.assign(row, { rules: [{ send: [] }] });
  expect(await read()).toBe('');
});

test.for(['stream.ended', 'resource.replaced'])('after %s, a local room answers in a step of its own', async (type) => {
  const steps: string[] = [];
  const service = (kernel: unknown) => {
    (kernel as Kernel).steps.observer = (_, event) => (steps.push(event.type), () => steps.push('end'));
    return { domain: 'probe.localhost', receive() {} };
  };
  const world = new InProcess({ features: [{ name: 'probe', service }] });
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'phone');
  juliet.send('<presence to="garden@rooms.localhost/jules"><x xmlns="http://jabber.org/protocol/muc"/></presence>');
  await world.settle();
  if (type === 'stream.ended') juliet.close();
  else await world.connect('juliet', 'phone');
  const goodbyes = (await readToEnd(juliet)).split('\n').filter((xml) => xml.includes('type="unavailable"'));
  // Only the room itself knows the occupant's id.
  expect(goodbyes).toEqual([expect.stringContaining('<occupant-id ')]);
  expect(steps.join(' ')).toContain(`${type} end room.left end`);
});

test('an extension that throws at a logout keeps no stream open, and no account in memory', async () => {
  const passed = (_: unknown, { stanza }: { stanza: { attrs: { type?: string } } }) => {
    if (stanza.attrs.type === 'unavailable') throw new Error('a fault of the extension');
  };
  const world = new InProcess({ features: [{ name: 'faulty', passed }] });
  world.tolerant = true;
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'phone');
  juliet.send('<presence/></stream:stream>');
  expect(await readToEnd(juliet)).toContain('type="unavailable"');
  await world.settle();
  expect(world.core.census()).toMatchObject({ accounts: 0, streams: 0 });
});
