/** Days pass while messages are in the archive, in the store, and in the session of a phone that doesn't read.
 *  @module */
import { parse } from 'ltx';
import type { Session } from '../../simulator/client/session.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { DAY_MS, DOMAIN, JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Scene } from './scene.ts';

export const expiry: Model = {
  number: 'T3',
  name: 'a message outlives its entry in the archive',
  statement:
    'The archive lets go of what is older than `archive.days`, and of nothing else. A message that is still owed '
    + 'arrives all the same, once and with its time, also if the store refuses a save.',
  spec: ['XEP-0313 §3.2', 'XEP-0203 §4'],
  histories: 20,
  async play(run) {
    const days = run.random.pick([1, 1, 2, false] as const);
    const sizes = run.sizes('sweepBatch');
    const scene = await new Scene(run).start(
      { config: { 'archive.days': days }, sizes },
      { pageSize: run.vary('page', Infinity, 1, 2) },
    );
    const { faults, romeo, site } = scene;
    const device = scene.device(`${JULIET}/phone`, { management: 'acks', presence: 0 });
    /** By `id`, since when the archive has a message. */
    const archive = new Map<string, number>();
    const unreceived: string[] = [];
    let phone: Session | undefined;

    async function fill(): Promise<void> {
      const ids = Array.from({ length: sizes.sweepBatch + 10 }, (_, index) => `old${index}`);
      const entry = { owner: JULIET, peer: romeo.jid, at: Math.floor(scene.now) };
      const entries = ids.map((id) => ({ ...entry, xml: `<message id="${id}"/>` }));
      await scene.store.perform({ op: 'archive.append', entries });
      for (const id of ids) archive.set(id, entry.at);
    }

    function send(random: Random): void {
      const isArchived = random.chance(0.8);
      const id = scene.post(JULIET, { content: isArchived ? 'text' : 'no-permanent-store' });
      if (isArchived) archive.set(id, scene.now);
      unreceived.push(id);
    }

    /** Whatever anybody sends afterwards is an occasion to look for old messages. */
    function passHours(hours: number, isByProgram: boolean): void {
      run.say(`${hours} hours pass, and ${isByProgram ? 'the program' : 'a client'} sends a request`);
      site.clockSkewMs += hours * 3_600_000;
      if (isByProgram) scene.submit('iq', { type: 'get', id: 'q', from: DOMAIN, to: DOMAIN }, parse(ping));
      else romeo.session?.request(['get', ping]);
      for (const [id, at] of archive) if (days !== false && at < scene.now - days * DAY_MS) archive.delete(id);
    }

    /** The phone gets what is stored, and reads nothing after that. */
    async function logIn(): Promise<void> {
      phone = await scene.logIn(device);
      const read = scene.read(phone).map((summary) => summary.replace(' identified', ''));
      const expected = unreceived.splice(0).map((id) => `${id} delayed`);
      run.expect('the phone reads', read, expected);
      phone.stream.readAt(0);
    }

    async function end({ stream }: Session, isRefused: boolean): Promise<void> {
      run.say(`the phone's session ends${isRefused ? ', and the store refuses the next save' : ''}`);
      if (isRefused) faults.fail('inbox.save');
      stream.cut('reset');
      phone = undefined;
      await run.rest();
    }

    if (run.random.chance(0.3)) await fill();
    await scene.logIn(romeo);
    await logIn();
    for (const random of run.steps(10)) {
      await random.weighted<() => unknown>([
        [3, () => send(random)],
        [3, () => passHours(random.pick([15, 30]), random.chance(0.3))],
        [2, () => (phone === undefined ? logIn() : end(phone, random.chance(0.5)))],
      ])();
      await run.rest();
      const archived = (await scene.archived()).map(({ id }) => id);
      run.expect('the archive has', archived, [...archive.keys()]);
      run.expect('stored are', await scene.stored(), unreceived);
      run.expect('romeo reads', scene.read(romeo.session), []);
    }
    if (phone !== undefined) await end(phone, false);
    await logIn();
    device.session?.stream.readAt(Infinity);
    // Within ten minutes the server doesn't look again: a request that is held would be counted at the end.
    faults.hold('archive.expire');
    await scene.end();
  },
};
