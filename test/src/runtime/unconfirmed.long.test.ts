/** A client without acknowledgements stops reading, and its user logs in again: what has not left the process comes at
 *  once, and in order. The whole server runs over simulated sockets. Spec: RFC 6120 §10.1; decision 0045. @module */
import { describe, expect, test } from 'vitest';
import { JULIET } from '../../../properties/models/cast.ts';
import { ModelRun } from '../../../properties/models/run.ts';
import { Stage } from '../../../properties/models/stage.ts';
import type { Session } from '../../../properties/simulator/client/session.ts';
import type { Profile, Settings } from '../../../properties/simulator/generator/settings.ts';

const OLD = `${JULIET}/old`;

class Scene extends Stage {
  readonly sent: string[] = [];

  /** Juliet logs in, and then closes her tab or stops reading behind a full socket. */
  async stalled(transport: Profile['transport'], presence = 0): Promise<Session> {
    await this.logIn(2);
    const old = await this.logIn(OLD, { transport, presence });
    if (transport === 'bosh') old.stream.cut('reset');
    else this.stall(old, 5_000);
    await this.settle();
    return old;
  }

  /** Twenty of these are more than may wait in a connection, so the core holds the rest back. */
  async chat(to: string, count: number, hint = ''): Promise<void> {
    for (let n = 0; n < count; n += 1)
      this.sent.push(this.write(to, 'chat', `<body>${'x'.repeat(4_000)}</body>${hint}`));
    await this.settle();
  }

  idsOf(session: Session): (string | undefined)[] {
    return this.stanzas(session, 'message').map(({ attrs }) => attrs.id);
  }
}

/** Each step takes a second, so no deadline of a connection runs out. */
async function play(acts: (scene: Scene) => Promise<void>, config: Settings['config'] = {}): Promise<void> {
  const run = new ModelRun(1);
  try {
    await acts(await new Scene(run, 1_000).start({ bufferBytes: 4_096, config: { 'bosh.enabled': true, ...config } }));
  } finally {
    await run.end();
  }
}

describe.each(['tls', 'websocket', 'bosh'] as const)('over %s', (transport) => {
  test.each([
    { what: 'one message', count: 1 },
    { what: 'a backlog' },
    { what: 'messages for a higher priority', priority: 5 },
    { what: 'a backlog without sending presence', presence: null },
    { what: 'messages for the old full JID', to: OLD },
    { what: 'one message for the old full JID, which has a higher priority', to: OLD, count: 1, priority: 5 },
    { what: 'messages for the old full JID, without presence', to: OLD, presence: null },
    { what: 'a backlog under the same resource', name: 'old' },
    { what: 'messages for its own full JID, without presence', name: 'old', to: OLD, presence: null },
  ])('a new client gets $what', ({ count = 20, to = JULIET, priority, presence = 0, name = 'new' }) =>
    play(async (scene) => {
      await scene.stalled(transport, priority);
      await scene.chat(to, count);
      await scene.chat(to, 2);
      const next = await scene.logIn(`${JULIET}/${name}`, { transport, presence });
      const atLogin = scene.idsOf(next);
      if (presence !== null) expect(atLogin).toEqual(scene.sent);
      await scene.chat(to, 1);
      await scene.chat(JULIET, 1);
      expect([...atLogin, ...scene.idsOf(next)]).toEqual(scene.sent);
      await scene.world.loop.pass(200_000);
      expect([scene.idsOf(next), scene.census.held]).toEqual([[], 0]);
    }),
  );

  test.each([JULIET, OLD])('a client that has come before the first message gets those for %s', (to) =>
    play(async (scene) => {
      await scene.stalled(transport, 5);
      const next = await scene.logIn(`${JULIET}/new`, { transport, presence: 0 });
      await scene.chat(to, 1);
      await scene.chat(to, 20);
      await scene.chat(JULIET, 1);
      expect(scene.idsOf(next)).toEqual(scene.sent);
      await scene.world.loop.pass(200_000);
      expect([scene.idsOf(next), scene.census.held]).toEqual([[], 0]);
    }),
  );

  test('a device that was there all along gets nothing until the session ends', () =>
    play(async (scene) => {
      const desk = await scene.logIn(`${JULIET}/desk`, { presence: 0 });
      await scene.stalled(transport, 5);
      await scene.chat(OLD, 2);
      await scene.chat(JULIET, 1);
      expect(scene.idsOf(desk)).toEqual([]);
      await scene.world.loop.pass(200_000);
      expect(scene.idsOf(desk)).toEqual(scene.sent);
    }));
});

test.each([JULIET, OLD, `${JULIET}/desk`])('after a third client has bound, a message to %s overtakes none', (to) =>
  play(async (scene) => {
    const desk = await scene.logIn(`${JULIET}/desk`, { presence: 0 });
    await scene.stalled('tls', 5);
    await scene.chat(JULIET, 2);
    await scene.logIn(`${JULIET}/script`, { presence: null });
    await scene.chat(to, 1);
    expect(scene.idsOf(desk)).toEqual(scene.sent);
  }),
);

test('a stalled client that reads on gets all that names it, and has the conversation to itself again', () =>
  play(async (scene) => {
    const old = await scene.stalled('tls');
    await scene.chat(OLD, 20);
    const next = await scene.logIn(`${JULIET}/new`, { presence: 0 });
    await scene.chat(OLD, 2);
    await scene.act('she reads on', () => scene.readOn(old));
    await scene.chat(OLD, 1);
    expect([scene.idsOf(old), scene.idsOf(next)]).toEqual([scene.sent, scene.sent.slice(0, -1)]);
  }));

test.each([JULIET, OLD])('a socket that is full of other stanzas holds no message to %s', (to) =>
  play(async (scene) => {
    await scene.logIn(2);
    scene.stall(await scene.logIn(OLD, { presence: 5 }), 100_000);
    await scene.settle();
    await scene.chat(to, 2);
    expect(scene.idsOf(await scene.logIn(`${JULIET}/new`, { presence: 0 }))).toEqual(scene.sent);
  }),
);

describe('beside a stalled session', () => {
  const logIn = (scene: Scene, name: string, profile: Partial<Profile> = {}) =>
    scene.logIn(`${JULIET}/${name}`, { presence: 0, ...profile });

  test('a client that has opted out gets only what names it', () =>
    play(async (scene) => {
      await scene.stalled('bosh');
      await scene.chat(OLD, 1);
      const bot = await logIn(scene, 'bot', { presence: -1 });
      await scene.chat(JULIET, 1);
      await scene.chat(`${JULIET}/bot`, 1);
      expect(scene.idsOf(bot)).toEqual(['m3']);
      expect(scene.idsOf(await logIn(scene, 'new'))).toEqual(['m1', 'm2']);
    }));

  test('a script takes nothing away', () =>
    play(async (scene) => {
      const old = await scene.stalled('tls', 5);
      await scene.chat(JULIET, 1);
      const script = await logIn(scene, 'script', { presence: null });
      expect(scene.idsOf(script)).toEqual([]);
      await scene.chat(JULIET, 1);
      expect(scene.idsOf(script)).toEqual(['m1', 'm2']);
      await scene.leave(script);
      await scene.leave(old, 'cut');
      expect(scene.idsOf(await logIn(scene, 'new'))).toEqual(['m1', 'm2']);
    }));

  test('a detached one keeps what names it after the new client has come', () =>
    play(async (scene) => {
      await scene.leave(await logIn(scene, 'phone', { presence: 5, management: 'resumption' }), 'cut');
      await scene.stalled('bosh');
      await scene.chat(JULIET, 1);
      await scene.chat(`${JULIET}/phone`, 1);
      const next = await logIn(scene, 'new');
      expect(scene.idsOf(next)).toEqual(['m1', 'm2']);
      await scene.chat(`${JULIET}/phone`, 1);
      await scene.chat(OLD, 1);
      expect(scene.idsOf(next)).toEqual(['m4']);
    }));

  test('a second tab is closed, and the third gets what neither has read', () =>
    play(async (scene) => {
      await scene.stalled('bosh');
      await scene.chat(OLD, 1);
      const second = await logIn(scene, 'second', { transport: 'bosh' });
      expect(scene.idsOf(second)).toEqual(['m1']);
      await scene.leave(second, 'cut');
      await scene.chat(`${JULIET}/second`, 1);
      await scene.chat(OLD, 1);
      expect(scene.idsOf(await logIn(scene, 'third'))).toEqual(['m2', 'm3']);
    }));

  test('a client that becomes available again gets messages until the other reads on', () =>
    play(async (scene) => {
      const old = await logIn(scene, 'old', { presence: 5 });
      const desk = await logIn(scene, 'desk');
      // This fills the socket for a moment, which is no stall.
      await scene.chat(JULIET, 1);
      await scene.act('she stops reading', () => scene.stall(old, 5_000));
      await scene.chat(JULIET, 1);
      expect(scene.idsOf(desk)).toEqual([]);
      for (const priority of [undefined, 0]) await scene.act('at her desk', () => scene.broadcast(desk, priority));
      expect(scene.idsOf(desk)).toEqual(['m2']);
      await scene.chat(JULIET, 1);
      await scene.act('she reads on', () => scene.readOn(old));
      await scene.chat(JULIET, 1);
      expect([scene.idsOf(old), scene.idsOf(desk)]).toEqual([scene.sent, ['m3']]);
    }));
});

test('a BOSH client that vanishes without closing its request holds nothing either', () =>
  play(async (scene) => {
    await scene.logIn(2);
    (await scene.logIn(OLD, { transport: 'bosh', presence: 5 })).stream.cut('silence');
    await scene.chat(JULIET, 1);
    expect(scene.idsOf(await scene.logIn(`${JULIET}/new`, { presence: 0 }))).toEqual(scene.sent);
  }));

describe('behind the socket of an ended session', () => {
  async function end(scene: Scene): Promise<Session> {
    const old = await scene.stalled('tls');
    await scene.chat(JULIET, 2);
    await scene.act('she closes her stream', () => old.stream.close());
    await scene.chat(JULIET, 2);
    return old;
  }
  const atNextLogin = async (scene: Scene) => scene.idsOf(await scene.logIn(`${JULIET}/new`, { presence: 0 }));

  test('a new client gets all in order', () =>
    play(async (scene) => {
      await end(scene);
      expect(await atNextLogin(scene)).toEqual(scene.sent);
    }));

  test('all are stored in order when the socket dies', () =>
    play(async (scene) => {
      await scene.leave(await end(scene), 'cut');
      expect(await scene.storedCount(JULIET)).toBe(4);
      expect(await atNextLogin(scene)).toEqual(scene.sent);
    }));

  test('none comes twice when the client reads on', () =>
    play(async (scene) => {
      const old = await end(scene);
      await scene.act('she reads on', () => scene.readOn(old));
      expect([...scene.idsOf(old), ...(await atNextLogin(scene))]).toEqual(scene.sent);
    }));

  test('one that the archive lacks keeps its place too', () =>
    play(async (scene) => {
      await end(scene);
      await scene.chat(JULIET, 1, '<no-permanent-store xmlns="urn:xmpp:hints"/>');
      expect(await atNextLogin(scene)).toEqual(scene.sent);
    }));
});
