/** Several messages of one sender at once. @module */
import { GATEWAY, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import type { Message } from './message.ts';
import { MALFORMED } from './prediction.ts';
import { NOBODY, Scene } from './scene.ts';
import { denies } from './verdict.ts';

const ELSEWHERE = [NOBODY, MALFORMED, 'verona.test', 'bots.verona.test'];

export const slowStoreChangesNothing: Model = {
  number: 'T4',
  name: 'a burst ends as its messages would one by one',
  statement:
    'However slow the store is, and whatever a filter asks of it, the messages of a burst are read, archived and '
    + 'stored as if each had been sent when the last was done with. Where the lists of an absent user can’t be read, '
    + 'what would be stored is returned.',
  spec: ['RFC 6120 §10.1', 'XEP-0016 §2.2'],
  histories: 20,
  async play(run) {
    const hasFilter = run.random.chance(0.3);
    const scene = await new Scene(run).start({
      hasFilter,
      servers: run.random.chance(0.3) ? 2 : 1,
      storeLatencyMs: run.random.pick([0, 5, 40]),
      config: run.random.pick([{}, {}, { 'archive.accounts': false }]),
    });
    const [, , nurse = ''] = scene.world.accounts;
    for (const random of run.steps(12)) {
      const recipient = random.pick([JULIET, JULIET, nurse]);
      const account = scene.account(recipient);
      if (random.chance(0.5)) await scene.changeAccount(random.pick([recipient, recipient, ROMEO]), random);
      if (random.chance(0.15))
        await scene.toggleBlock(await scene.clientOf(recipient, random), random.pick([ROMEO, NOBODY]));
      if (random.chance(0.25)) for (const client of account.clients) await scene.removeClient(client);
      if (random.chance(0.4)) continue;

      const others = recipient === JULIET ? (['component', 'program'] as const) : [];
      const origin = random.pick(['client', 'client', 'client', ...others] as const);
      const sender = origin === 'client' ? await scene.clientOf(ROMEO, random) : undefined;
      if (origin === 'component') await scene.connectGateway();
      const from = sender?.jid ?? (origin === 'program' ? 'verona.test' : `bot@${GATEWAY}/x`);
      await scene.begin();
      if (random.chance(0.15)) scene.fail('privacy.read');
      for (let left = random.between(2, 7); left > 0; left -= 1) {
        const elsewhere = sender !== undefined && random.chance(0.15);
        const to = elsewhere ? random.pick(ELSEWHERE) : scene.addressOf(recipient, random);
        const filter =
          hasFilter && origin !== 'program' ? random.pick(['waits', 'waits', 'refuses', '', ''] as const) : '';
        const message = scene.draw(random, { origin, from, to, ...(filter && { filter }) });
        scene.transmitAndPredict(withoutRelay(message));
        // Directed presence needs no store, and must not overtake a message either.
        const reader = account.clients.find(({ jid }) => jid === to);
        if (!sender || !reader || denies(sender, 'everything', to) || denies(reader, 'everything', from)) continue;
        // It does not wait while another client reads stored messages (decision 0003).
        if (account.hasStored || !random.chance(0.5)) continue;
        run.say(`${from} → ${to}: presence`);
        sender.session.send(`<presence id="${message.id}" to="${to}"/>`);
        scene.predicted.facts.add(`${to} reads`, `presence ${message.id}`);
      }
      await scene.judge();
    }
  },
};

/** Whether a relayed message is returned or dropped depends on whether the lists of an absent user are at hand. */
export const withoutRelay = (message: Message): Message => ({
  ...message,
  parts: message.parts.map((part) => (part === 'invitation of romeo' ? 'invitation' : part)),
});
