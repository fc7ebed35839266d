/** Juliet's messages are refused, here or by another server, while her phone reads, doesn't read, or has gone.
 *  Spec: decision 0033. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import { contents } from '../../simulator/client/stanzas.ts';
import type { Content } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Scene } from './scene.ts';

const CONTENTS: readonly Content[] = ['text', 'text', 'text', 'no-permanent-store'];
const UNREACHABLE = 'tybalt@nowhere.test';
const REMOTE_ROOM = 'hall@rooms.mantua.test';

/** The addresses that refuse a message, with its type and their condition. */
const refusing = [
  ['tybalt@verona.test', 'chat', 'service-unavailable'],
  ['romeo@verona.test/none', 'normal', 'service-unavailable'],
  ['hall@rooms.verona.test', 'groupchat', 'item-not-found'],
  ['@verona.test', 'chat', 'jid-malformed'],
  ['@verona.test', 'headline', 'jid-malformed'],
  [UNREACHABLE, 'chat', 'remote-server-not-found'],
  [REMOTE_ROOM, 'groupchat', 'item-not-found'],
] as const;

export const returnedErrors: Model = {
  number: 'T15',
  name: 'an error waits for a sender that has gone',
  statement:
    'An error that returns a message of a kind that is archived reaches its sender once, at the next login if need be. '
    + "Other errors end with the session, and so do another server's for a message that was never sent.",
  spec: ['RFC 6120 §8.3.2', 'RFC 6121 §8.5.3.2.1'],
  histories: 30,
  async play(run) {
    const [hasArchive, isRemote] = [run.random.chance(0.85), run.random.chance(0.6)];
    const [config, sizes] = [{ 'archive.accounts': hasArchive }, run.sizes('searchPage')];
    const scene = await new Scene(run).start({ servers: isRemote ? 2 : 1, config, sizes });
    const device = scene.device(`${JULIET}/phone`, { management: 'acks', presence: 0 });
    const nurse = scene.device(`${scene.world.accounts.at(-1)}/desk`);
    let phone: Session | undefined = await scene.logIn(device);
    /** Errors that the phone has not read. */
    let unread: { readonly id: string; readonly condition: string; readonly isKept: boolean }[] = [];
    /** The `id`s of the errors in Juliet's archive. */
    const archived = new Set<string>();
    /** By `id`: the messages between her and the nurse, and whether an error for one would be kept. */
    const conversation = new Map<string, boolean>([['unknown', false]]);

    function sendRefused(random: Random): void {
      const reachable = refusing.filter(([address]) => isRemote || address !== REMOTE_ROOM);
      const [[to, type, condition], content] = [random.pick(reachable), random.pick(CONTENTS)];
      const id = scene.post(to, { from: device, type, content });
      const isKept = hasArchive && type !== 'headline' && contents[content].isArchived;
      unread.push({ id, condition, isKept });
      // A link gives a message back after it has been acknowledged, so even a crash must not lose the error.
      if (isKept && to === UNREACHABLE) archived.add(id);
    }

    async function converse(random: Random): Promise<void> {
      const isOwn = random.chance(0.7);
      const id = isOwn ? scene.post(nurse.account, { from: device }) : scene.post(JULIET, { from: nurse });
      conversation.set(id, isOwn && hasArchive && isRemote);
      await run.rest();
      run.expect('the phone reads', scene.read(phone), isOwn ? [] : [hasArchive ? `${id} identified` : id]);
    }

    /** Where the nurse lives elsewhere, her client can say what her server could. */
    function returnByNurse(random: Random): void {
      const id = random.pick([...conversation.keys()].slice(-3));
      if (unread.some((each) => each.id === id) && !archived.has(id)) return;
      const error = `<error type="cancel"><gone xmlns="${NS.stanzas}"/></error>`;
      run.say(`the nurse sends an error for ${id}`);
      nurse.online((session) => session.send(`<message to="${device.jid}" type="error" id="${id}">${error}</message>`));
      unread.push({ id, condition: 'gone', isKept: conversation.get(id) === true && !archived.has(id) });
    }

    /** The server names itself only in the errors that it keeps for its own users. */
    async function refuseNurse(): Promise<void> {
      const id = scene.post('tybalt@verona.test', { from: nurse });
      await run.rest();
      const answers = scene.stanzas(nurse.session, 'message').filter(({ attrs }) => attrs.id === id);
      const errors = answers.map((answer) => answer.getChild('error')?.attrs['by']);
      run.expect('the nurse reads errors by', errors, [undefined]);
    }

    async function judge(): Promise<void> {
      await run.rest();
      if (phone === undefined) {
        unread = unread.filter(({ isKept }) => isKept);
        for (const { id } of unread) archived.add(id);
      } else if (phone.stream.deafSince === undefined) {
        const expected = unread.splice(0).map(({ id, condition }) => `${id} ${condition}`);
        const read = scene.read(phone).map((summary) => summary.split(' ', 2).join(' '));
        run.expect('the phone reads', read.sort(), expected.sort());
      }
      const errors = (await scene.archived()).filter(({ xml }) => xml.includes('type="error"')).map(({ id }) => id);
      run.expect('archived are errors for', errors.sort(), [...archived].sort());
    }

    function end(): void {
      run.say("the phone's session ends");
      phone?.stream.cut('reset');
      phone = undefined;
    }

    const earlier = { owner: JULIET, peer: nurse.account, at: Math.floor(scene.now), xml: '<message id="earlier"/>' };
    if (run.random.chance(0.3))
      await scene.store.perform({
        op: 'archive.append',
        entries: Array<typeof earlier>(sizes.searchPage).fill(earlier),
      });
    for (const random of run.steps(14)) {
      const isReading = phone !== undefined && phone.stream.deafSince === undefined;
      await random.weighted<() => unknown>([
        [phone === undefined ? 0 : isReading ? 1 : 5, () => sendRefused(random)],
        [isReading ? 3 : 0, () => scene.stall(phone as Session)],
        [phone === undefined ? 0 : 2, end],
        [phone === undefined ? 3 : 0, async () => (phone = await scene.logIn(device))],
        [isReading ? 5 : 0, () => converse(random)],
        [isReading ? 1 : 4, () => returnByNurse(random)],
        [isRemote ? 0.5 : 0, refuseNurse],
      ])();
      await judge();
    }
    end();
    await judge();
    phone = await scene.logIn(device);
    await judge();
  },
};
