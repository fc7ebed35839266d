/** Messages whose recipient changes while they are on their way. @module */
import { JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { withoutRelay } from './bursts.ts';
import { MALFORMED } from './prediction.ts';
import { NOBODY, Scene } from './scene.ts';
import { admits, hasOptedOut, isRefusal, verdictOf, withoutLists } from './verdict.ts';

export const decidedWhenArchived: Model = {
  number: 'T13',
  name: 'a message goes where it belongs once the archive has answered',
  statement:
    'Nobody hears of a message before the archive has answered. It then goes to the clients that are there by now. '
    + 'No error denies what the archive has, and a message that the archive has failed to take overtakes no other.',
  spec: ['XEP-0313 §3.5', 'RFC 6120 §10.1'], // See also decision 0027.
  histories: 20,
  async play(run) {
    const hasLimit = run.random.chance(0.35);
    const scene = await new Scene(run).start({ config: hasLimit ? { 'offline.limit': 1 } : {} });
    const juliet = scene.account(JULIET);
    for (const random of run.steps(8)) {
      if (random.chance(0.7)) await scene.changeAccount(JULIET, random);
      const { jid: from } = await scene.clientOf(ROMEO, random);
      const { clients } = juliet;
      const to = clients.length > 0 && random.chance(0.4) ? random.pick(clients).jid : scene.addressOf(JULIET, random);
      const given = { origin: 'client', from, to, type: random.pick(['chat', 'normal'] as const) } as const;
      const first = scene.draw(random, { ...given, parts: ['text'] });
      const later = Array.from({ length: random.below(3) }, () => scene.draw(random, { ...given, parts: ['text'] }));
      const last = random.chance(0.4) ? [scene.draw(random, { ...given, parts: ['chat state'] })] : [];
      const before = clients.length > 0 ? verdictOf(juliet, first) : withoutLists([], first);
      await scene.begin();
      scene.faults.hold('archive.append');
      for (const message of [first, ...later, ...last]) scene.transmit(message);
      await run.rest();

      const isFailed = random.chance(0.3);
      const isRemoved = before.eligible.length > 0 && !isFailed && last.length === 0 && random.chance(0.08);
      if (isRemoved) {
        juliet.clients = [];
        await scene.order({ type: 'account.removing', account: JULIET });
      }
      // A login needs the store, which is free for an account that the message has not reached.
      else if (isRefusal(before) && to !== JULIET && !clients.some(({ jid }) => jid === to))
        await scene.addClient(to, random);
      else if (clients.length > 0)
        await scene.changeClient(random.pick([...before.eligible, ...clients]), random, false);
      await run.rest();
      // What is sent now finds the account changed, and must not overtake the others on the way to the store.
      if (before.eligible.length > 0 && !isRemoved && !hasLimit) {
        const late = scene.draw(random, { ...given, parts: random.pick([['text'], ['text', 'no-permanent-store']]) });
        scene.transmit(late);
        last.push(late);
        await run.rest();
      }
      run.say(`the archive ${isFailed ? 'fails' : 'answers'}`);
      scene.faults.release(isFailed ? 'fail' : 'perform');

      const { predicted } = scene;
      for (const message of [first, ...later]) {
        const isTaken = !isFailed || message !== first;
        predicted.depart(message, isTaken);
        if (isRefusal(before)) predicted.arrive(message);
        else if (!isTaken && before.reach === 'store' && later.length > 0) predicted.refuseUnstored(message);
        else if (!isTaken) predicted.deliver(juliet, message, 'none');
        else if (before.reach === 'store' && clients.length === 0) predicted.arrive(message);
        else if (before.reach === 'store') predicted.store(juliet, message, 'due');
        else if (isRemoved) predicted.refuse(message);
        else {
          predicted.archive(juliet, message);
          predicted.deliver(juliet, message, 'done');
        }
      }
      for (const message of last) predicted.send(message);
      // A client that has opted in meanwhile empties the store, and reads nothing of it that its list denies.
      const isDenied = juliet.clients.some((client) => !hasOptedOut(client) && !admits(client, first));
      await scene.judge(isDenied && before.reach === 'store' ? /^(stored|juliet\S* stores)/ : /^stored/);
      if (isRemoved) return;
    }
  },
};

export const decidedAgain: Model = {
  number: 'T3',
  name: 'what nobody has acknowledged goes where it would go without that client',
  statement:
    'When a session ends, each message that no other client has had, itself or as a copy, is decided about again. '
    + 'One for the moment goes on only if it does not name that session, and another client can take it now. '
    + 'An error that returns an archived message is kept for the user.',
  spec: ['XEP-0198 §5', 'DESIGN D20'], // See also decisions 0025 and 0033.
  histories: 20,
  async play(run) {
    const config = run.random.pick([{}, {}, { 'offline.limit': 1 }, { 'archive.accounts': false }]);
    const hasLimit = 'offline.limit' in config;
    const scene = await new Scene(run).start({ hasAcks: true, config });
    for (const random of run.steps(6)) {
      for (let left = random.below(3); left > 0; left -= 1) await scene.changeAccount(JULIET, random);
      const romeo = await scene.clientOf(ROMEO, random);
      const deaf = await scene.clientOf(JULIET, random);
      // With this message each client has had what is stored, so that nothing is held back for it. A block would
      // stop one that relays Romeo's words.
      for (const { jid: to } of scene.account(JULIET).clients) {
        const headline = scene.draw(random, { origin: 'program', from: 'verona.test', to, type: 'headline' });
        scene.transmit(withoutRelay(headline));
      }
      await run.rest();
      await scene.begin();
      scene.stall(deaf.session);
      scene.predicted.deaf = deaf;
      const isSender = random.chance(0.35);
      // Behind an error that waits for its turn, another would be stored beyond the limit.
      for (let left = isSender && hasLimit ? 1 : random.between(1, 4); left > 0; left -= 1) {
        const [from, to] = isSender
          ? [deaf.jid, random.pick([NOBODY, MALFORMED, `${ROMEO}/none`])]
          : [romeo.jid, random.pick([deaf.jid, deaf.jid, JULIET])];
        scene.transmitAndPredict(withoutRelay(scene.draw(random, { origin: 'client', from, to })));
        // Behind a message on its way to the archive, another would be stored beyond the limit.
        if (isSender || hasLimit) await run.rest();
      }
      await run.rest();
      await scene.removeClient(deaf, 'cut');
      scene.predicted.decideAgain();
      await scene.judge(/^stored messages are/);
    }
  },
};
