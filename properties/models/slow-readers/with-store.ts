/** Where slow readers meet the offline store: a client that opts out and in. @module */
import { FULL_SOCKET, JULIET, ROMEO, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { text } from '../stanzas.ts';

export const storedWhileFull: Model = {
  number: 'T4',
  name: 'stored messages go first when a socket drains',
  statement:
    'A client whose socket drains gets what was stored while it had opted out, and then what was held back; unless it '
    + 'has opted out now. Then held messages for the bare JID are stored.',
  spec: ['XEP-0160 §2', 'RFC 6120 §10.1', 'RFC 6121 §8.5.2.1.1'],
  histories: 25,
  async play(run) {
    const config = { ...patient, 'archive.accounts': run.has('archive') };
    const stage = await new Stage(run).start({ config }, { pageSize: run.vary('page', Infinity, 1, 2) });
    const { world } = stage;
    const phone = await stage.logIn(`${JULIET}/phone`, { presence: -1 });
    const stored: string[] = [];
    const held: { readonly id: string; readonly to: string }[] = [];
    let isFull = false;

    // Chance alone seldom has a client opt in behind a full socket, with something stored and nothing held back.
    const opening = run.random.chance(0.3) ? ['write', 'write', 'reading', 'priority', 'reading'] : [];

    for (const random of run.steps(12)) {
      const act = opening[run.stepCount - 1] ?? random.pick(['write', 'write', 'priority', 'reading']);
      if (act === 'write') {
        const message = { id: `m${world.nextNumber()}`, to: random.chance(0.7) ? JULIET : phone.jid };
        stage.submit('message', { ...message, type: 'chat', from: ROMEO }, text('body'));
        held.push(message);
      } else if (act === 'priority') stage.broadcast(phone, phone.hasOptedOut ? 0 : -1);
      else if ((isFull = !isFull)) stage.stall(phone, FULL_SOCKET);
      else stage.readOn(phone);
      await run.rest();

      const due = isFull || phone.hasOptedOut ? [] : stored.splice(0);
      const isStorable = ({ to }: (typeof held)[number]): boolean => to === JULIET && phone.hasOptedOut;
      // Behind a full socket, those go on that come before the first one that is still for this client.
      const firstWaiting = isFull ? held.findIndex((message) => !isStorable(message)) : -1;
      for (const message of held.splice(0, firstWaiting < 0 ? held.length : firstWaiting)) {
        if (isStorable(message)) stored.push(`${message.id} delayed`);
        else due.push(message.id);
      }
      run.expect('the phone reads', stage.messages(phone), due);
      run.expect('held back', stage.census.held, held.length);
    }
  },
};
