/** The sockets of a stanza host: dead lines, and flow control in both directions. @module */
import { describe, expect, test, vi } from 'vitest';
import { SM } from '../../../../src/account-host/stanzas/xml.ts';
import { chat, never, start } from './clients.ts';

const JULIET = 'juliet@localhost';
const burst = (count: number, from = 0): string[] => Array.from({ length: count }, (_, at) => chat(JULIET, from + at));
const messagesIn = (heard: readonly string[]): number => heard.filter((each) => each.startsWith('message')).length;

function pausable() {
  const socket = { isPaused: false, pause: () => (socket.isPaused = true), resume: () => (socket.isPaused = false) };
  return socket;
}

describe('a silent client', () => {
  test('is pinged half a minute after a write, and given up a minute later', async () => {
    const { world, connect } = await start();
    const juliet = await connect('juliet', '<presence/>');
    juliet.read();
    await world.pass(30_000);
    expect(juliet.read()).toEqual(['iq waystate-alive-1 get']);
    await world.pass(59_999);
    expect(juliet.read()).toEqual([]);
    await world.pass(1);
    expect([juliet.read(), world.host.sessionsOf(JULIET)]).toEqual([['destroyed'], []]);
  });

  test('that has answered is left alone, and costs no timer', async () => {
    const { world, connect } = await start();
    const juliet = await connect('juliet', '<presence/>');
    await world.pass(30_000);
    juliet.read();
    await juliet.send('<iq type="result" id="waystate-alive-1" to="localhost"/>');
    await world.pass(3_600_000);
    expect([juliet.read(), world.clock.timerCount]).toEqual([[], 0]);
  });

  test('that has not bound is closed', async () => {
    const { world, attach } = await start();
    const juliet = attach('juliet');
    await world.pass(30_000);
    expect(juliet.read()).toEqual(['stream:error connection-timeout', 'closed']);
  });
});

test('a send that rejects is reported', async () => {
  const { world, connectWith } = await start();
  await connectWith({ send: () => Promise.reject(new Error('gone')) }, 'juliet');
  expect(world.errors).toEqual([new Error('gone')]);
});

describe('a sender is paused', () => {
  test('while its stanzas wait for a callback, and is not given up meanwhile', async () => {
    const [socket, answer] = [pausable(), Promise.withResolvers<boolean>()];
    const { world, connectWith } = await start({ hasUser: () => answer.promise, limits: { waitMs: 600_000 } });
    const romeo = await connectWith(socket, 'romeo', ...burst(255));
    expect(socket.isPaused).toBe(false);
    await romeo.send(...burst(1), '<presence/>');
    await world.pass(300_000);
    expect([socket.isPaused, romeo.read()]).toEqual([true, []]);
    answer.resolve(true);
    await world.pass(1);
    expect([socket.isPaused, romeo.read()]).toEqual([false, ['presence']]);
  });

  test('but not once its stream is closed', async () => {
    const socket = pausable();
    const pause = vi.spyOn(socket, 'pause');
    const { world, connectWith } = await start({ hasUser: never });
    await connectWith(socket, 'romeo', ...burst(300));
    await connectWith({}, 'romeo');
    expect(socket.isPaused).toBe(false);
    await world.pass(10_000);
    expect(pause).toHaveBeenCalledOnce();
  });

  async function flood(isReading: boolean) {
    const [socket, other] = [pausable(), pausable()];
    const { world, connect, connectWith } = await start({ settings: { queueLimit: 2_000 } });
    const juliet = await connect('juliet', `<enable xmlns="${SM}"/>`, '<presence/>');
    const [romeo, nurse] = [await connectWith(socket, 'romeo'), await connectWith(other, 'nurse')];
    const heard = juliet.read();
    let [sent, pausedMs] = [0, 0];
    for (let round = 0; round < 200 && messagesIn(heard) < 3_000; round += 1) {
      for (; sent < 3_000 && !socket.isPaused; sent += 50) await romeo.send(...burst(50, sent));
      if (round === 0) await nurse.send(chat(JULIET, 'bystander'));
      expect(other.isPaused).toBe(false);
      pausedMs += socket.isPaused ? 50 : 0;
      await world.pass(50);
      heard.push(...juliet.read());
      if (isReading) await juliet.send(`<a xmlns="${SM}" h="${messagesIn(heard) + 1}"/>`);
    }
    return { heard, sent, pausedMs };
  }

  test('until its recipient has caught up, who stays', async () => {
    const { heard, pausedMs } = await flood(true);
    expect([messagesIn(heard) >= 3_000, pausedMs > 0, heard.includes('closed')]).toEqual([true, true, false]);
  });

  test("for two seconds only, if its recipient doesn't read", async () => {
    const { heard, sent, pausedMs } = await flood(false);
    expect([sent, pausedMs, heard.slice(-2)]).toEqual([3_000, 2_000, ['stream:error resource-constraint', 'closed']]);
  });
});

describe('a socket that tells what it has not sent', () => {
  async function stalled() {
    const socket = { length: 0, isStalled: false };
    const methods = {
      send: (xml: string) => socket.isStalled && (socket.length += xml.length),
      unsent: () => socket.length,
    };
    const all = await start();
    return { ...all, socket, methods };
  }

  test('gets a window of messages, and the rest when it has drained', async () => {
    const { world, connect, connectWith, socket, methods } = await stalled();
    const juliet = await connectWith(methods, 'juliet', '<presence/>');
    socket.isStalled = true;
    await connect('romeo', ...burst(250));
    expect(messagesIn(juliet.read())).toBe(100);
    Object.assign(socket, { length: 0, isStalled: false });
    await world.pass(100);
    expect(juliet.read()).toEqual(burst(150, 100).map((_, at) => `message ${100 + at} chat`));
    juliet.lost();
    expect((await connect('juliet', '<presence/>')).read()).toEqual(['presence']);
  });

  test.for(['live', 'stored'])('loses no %s message when it is given up', async (kind) => {
    const { world, connect, connectWith, socket, methods } = await stalled();
    if (kind === 'stored') await connect('romeo', ...burst(250));
    socket.isStalled = true;
    const juliet = await connectWith(methods, 'juliet', '<presence/>');
    if (kind === 'live') await connect('romeo', ...burst(250));
    await world.pass(90_000);
    expect(juliet.read().at(-1)).toBe('destroyed');
    const again = await connect('juliet', '<presence/>');
    await world.pass(1);
    expect(again.read().slice(1)).toEqual(burst(250).map((_, at) => `message ${at} chat`));
  });

  test('holds nothing up after its session has been resumed elsewhere', async () => {
    const { attach, connect, connectWith, socket, methods } = await stalled();
    const juliet = await connectWith(methods, 'juliet', '<presence/>');
    socket.isStalled = true;
    await connect('romeo', ...burst(101));
    await juliet.send(`<enable xmlns="${SM}" resume="true"/>`);
    const id = /<enabled .* id="([^"]*)"/.exec(juliet.texts.join())?.[1];
    const again = attach('juliet');
    await again.send(`<resume xmlns="${SM}" h="0" previd="${id}"/>`);
    expect(again.read().filter((each) => each !== 'r')).toEqual(['resumed 0', 'message 100 chat']);
  });

  test('loses none in a crash', async () => {
    const { world, connect, connectWith, socket, methods } = await stalled();
    await connectWith(methods, 'juliet', '<presence/>');
    socket.isStalled = true;
    await connect('romeo', ...burst(3));
    const next = await start({ database: world.database });
    expect(messagesIn((await next.connect('juliet', '<presence/>')).read())).toBe(3);
  });

  test('costs no write to the store while it sends at once', async () => {
    const { world, connect, connectWith, methods } = await stalled();
    const juliet = await connectWith(methods, 'juliet', '<presence/>');
    const changes = () => world.database.prepare('SELECT total_changes() AS n').get()?.['n'];
    const before = changes();
    await connect('romeo', ...burst(3));
    expect([messagesIn(juliet.read()), changes()]).toEqual([3, before]);
  });

  test('is destroyed when too much waits in it', async () => {
    const { world, connectWith, socket, methods } = await stalled();
    socket.isStalled = true;
    const juliet = await connectWith(methods, 'juliet');
    socket.length = 20_000_000;
    await world.pass(100);
    expect(juliet.read()).toEqual(['destroyed']);
  });
});
