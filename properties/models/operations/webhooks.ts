/** Bursts of messages, whose events wait for an endpoint that is in trouble. Not here: who has missed a message
 *  (../../simulator/theorems/application.ts). @module */
import type { Store } from '../../../src/core/store/store.ts';
import { DOMAIN, JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';

/** Longer than two of the longest pauses between the attempts of a batch. */
const RETRIES_MS = 1_000_000;

export const eventsArrive: Model = {
  number: 'T16',
  name: 'each event reaches an endpoint that is in trouble',
  statement:
    'Each archived message has one `message.sent`, however its batch waits, is halved or meets a stop or a crash. '
    + 'The event comes again only after a restart or a late answer, and then with the same id.',
  spec: ['THEOREMS T16'],
  histories: 30,
  async play(run) {
    const trouble = run.random.pick(['slow', 'busy', 'down', 'limited'] as const);
    const config = {
      'webhooks.batchSize': run.random.pick([1, 3, 100]),
      'webhooks.concurrency': run.random.pick([1, 4]),
    };
    const stage = await new Stage(run).start({ webhooks: { trouble, asksForMissed: false }, config });
    const sent: string[] = [];
    let mayRepeat = trouble === 'slow';
    for (const random of run.steps(8)) {
      for (let left = random.pick([1, 2, 7]); left > 0; left -= 1)
        sent.push(stage.write(JULIET, 'chat', '<body>x</body>'));
      await run.rest(random.pick([0, 300, 4_000]));
      if (!random.chance(0.1)) continue;
      await stage.restartSite(random.pick(['SIGTERM', 'SIGKILL'] as const));
      mayRepeat = true;
    }
    await run.rest(RETRIES_MS);
    const taken = stage.world.applications.get(DOMAIN)?.events ?? [];
    const events = mayRepeat ? [...new Map(taken.map((event) => [event.id, event])).values()] : taken;
    const told = events.flatMap(({ type, data }) => (type === 'message.sent' ? data.id : []));
    run.expect('the messages that the endpoint knows', told.sort(), sent.sort());
    const store: Store = stage.store;
    run.expect('the batches that are left', await store.perform({ op: 'batch.list' }), []);
  },
};
