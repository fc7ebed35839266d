/** Where a restart meets another server, a sleeping phone or a silent peer, on the whole simulated server
 *  (THEOREMS T15, T16, T17). @module */
import { afterEach, describe, expect, test } from 'vitest';
import { ModelRun } from '../../../properties/models/run.ts';
import { check } from '../../../properties/simulator/check.ts';
import type { Session } from '../../../properties/simulator/client/session.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { DEVICES, plainProfile, plainSettings } from '../../../properties/simulator/generator/settings.ts';
import type { Profile, Settings } from '../../../properties/simulator/generator/settings.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { wrongStore } from './wrong-servers.ts';

const [JULIET, DESK, ROMEO, NURSE] = [0, 1, 2, 4];
const resuming: Profile = { ...plainProfile, management: 'resumption', presence: 0 };
const saving = { 'resumption.acrossRestarts': true };
const then = 'rest';

describe('with a script', () => {
  let run: ModelRun;
  afterEach(() => run.end());

  async function start(settings: Partial<Settings>, ...online: number[]) {
    run = new ModelRun(1);
    const world = await run.start({ latencyMs: 2, profiles: Array(DEVICES).fill(resuming), ...settings });
    for (const index of online) world.devices[index]!.logIn(false);
    await run.rest();
    return world;
  }
  const messagesOf = (session: Session) =>
    run.take(session).flatMap((heard) => (typeof heard !== 'string' && heard.name === 'message' ? [heard] : []));

  test.each([
    ['is in the room', false],
    ['comes back at her next login, if the room has put her out', true],
  ])('what Juliet has said in a far room just before a crash %s', async (_what, isKicked) => {
    const { devices, network, sites } = await start({ servers: 2 }, JULIET, NURSE);
    const [room, nurse] = ['crypt@rooms.mantua.test', devices[NURSE]!.session!];
    const enter = (nick: string) => `<presence to="${room}/${nick}"><x xmlns="${NS.muc}"/></presence>`;
    const form = `<query xmlns="${NS.mucOwner}"><x xmlns="${NS.dataForms}" type="submit"/></query>`;
    nurse.send(`${enter('nurse')}<iq type="set" id="open" to="${room}">${form}</iq>`);
    await run.rest();
    devices[JULIET]!.session!.send(enter('juliet'));
    await run.rest();
    // Each call silences some of the lines.
    for (let times = 0; times < 20; times += 1) network.fail('silence', 600_000);
    devices[JULIET]!.session!.send(`<message to="${room}" type="groupchat" id="nine"><body>At nine</body></message>`);
    const kick = `<query xmlns="${NS.mucAdmin}"><item nick="juliet" role="none"/></query>`;
    if (isKicked) nurse.send(`<iq type="set" id="out" to="${room}">${kick}</iq>`);
    await run.rest();
    sites[0]!.restart('SIGKILL', () => {});
    await run.rest(150_000);
    devices[DESK]!.logIn(false);
    await run.rest();
    const kindsOf = (session: Session) =>
      messagesOf(session).flatMap(({ attrs }) => (attrs.id === 'nine' ? attrs.type : []));
    expect([kindsOf(nurse), kindsOf(devices[DESK]!.session!)]).toEqual(
      isKicked ? [[], ['error']] : [['groupchat'], []],
    );
  });

  test.each(['resumption', 'none'] as const)(
    'a silent phone with %s does not keep a stop from saving before a supervisor kills it, and loses nothing',
    async (management) => {
      const profiles = [{ ...resuming, management }, resuming, resuming];
      const { devices, loop, sites } = await start({ config: saving, profiles, bufferBytes: 4_096 }, JULIET, ROMEO);
      const [phone, romeo] = [devices[JULIET]!.session!, devices[ROMEO]!.session!];
      const ids = Array.from({ length: 40 }, (_, n) => `n${n}`);
      const content = `<body>${'x'.repeat(6_000)}</body><no-permanent-store xmlns="${NS.hints}"/>`;
      phone.stream.readAt(0);
      for (const id of ids) romeo.send(`<message to="juliet@verona.test" type="chat" id="${id}">${content}</message>`);
      await run.rest();
      const { server } = sites[0]!;
      sites[0]!.restart('SIGTERM', () => {});
      await loop.pass(5_000);
      if (sites[0]!.server === server) sites[0]!.restart('SIGKILL', () => {});
      await run.rest();
      for (const index of [ROMEO, DESK]) devices[index]!.logIn(true);
      await run.rest();
      expect(devices[ROMEO]!.session!).toBe(romeo);
      const read = messagesOf(devices[DESK]!.session!).map(({ attrs }) => attrs.id);
      expect(read.sort()).toEqual(ids.sort());
    },
  );
});

describe('with the judges', () => {
  const historyOf = (acts: Act[], profile: Profile, settings: Partial<Settings> = {}) => ({
    settings: { ...plainSettings, seed: 1, storeLatencyMs: 2, profiles: Array(DEVICES).fill(profile), ...settings },
    acts,
  });
  const login = (by: number, pause: Act['then'] = then): Act => ({ do: 'login', by, then: pause });
  const restart = (signal: 'SIGTERM' | 'SIGKILL', step?: number): Act => ({
    do: 'restart',
    server: 0,
    signal,
    ...(step !== undefined && { step }),
    then,
  });

  test('a saved session learns that its shared group has gone during the stop', async () => {
    const acts: Act[] = [login(JULIET), login(ROMEO), { do: 'groups', server: 0, is: true, then }, restart('SIGTERM')];
    const history = historyOf([...acts, login(ROMEO, 700)], resuming, { config: saving });
    const forgetting = wrongStore('note.write', (request: { text: string }, perform) =>
      perform({ ...request, text: request.text.replace('"groups":{"wanted"', '"unknown":{"wanted"') } as never),
    );
    expect(await check(history)).toBeUndefined();
    expect((await check(history, forgetting))?.fault).toMatch(/believes/);
  });

  test('no ping follows the closing tag of a stream that the other server has opened', async () => {
    const acts: Act[] = [{ do: 'join', by: DESK, room: 1, nick: 'own', then }, restart('SIGTERM', 0)];
    const settings: Partial<Settings> = { servers: 2, latencyMs: 30, config: { streamManagement: false } };
    for (let seed = 1; seed <= 10; seed += 1)
      expect(await check(historyOf(acts, plainProfile, { ...settings, seed }))).toBeUndefined();
  });
});
