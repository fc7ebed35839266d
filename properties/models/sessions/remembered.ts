/** What the server remembers of sessions that have ended without their clients' knowledge. Spec: XEP-0198 §5. @module */
import { ping } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../world/random.ts';
import type { Model } from '../model.ts';
import { JULIET, Stage, bindXml, enableXml, resumeXml } from './stage.ts';
import type { Connection } from './stage.ts';

/** How many sessions of an account are remembered, and for how many hours. */
const MOST = 10;
const HOURS = 48;

interface Ended {
  readonly connection: Connection;
  readonly handled: number;
  readonly hour: number;
}

/** Sessions begin, and their time is over at the same moment. A stop ends only one, since it has no fixed order. */
async function endSome(stage: Stage, random: Random, hour: number, isStop: boolean): Promise<Ended[]> {
  const ended: Ended[] = [];
  for (let count = isStop ? 1 : random.between(1, 5); count > 0; count -= 1) {
    const handled = random.below(4);
    const requests = `<iq type="get" id="ping">${ping}</iq>`.repeat(handled);
    const connection = stage.connect(`binds, and sends ${handled} requests`);
    connection.logIn(bindXml() + enableXml('resume="true" max="1"') + requests);
    ended.push({ connection, handled, hour });
    await stage.world.loop.pass(100);
  }
  stage.run.say(isStop ? 'the server is restarted' : 'they lose their connections');
  if (isStop) stage.site.restart('SIGTERM', () => {});
  else for (const { connection } of ended) connection.stream.cut('reset');
  await stage.run.rest(1_100);
  stage.judge(/./);
  return ended;
}

export const rememberedCounts: Model = {
  number: 'T9',
  name: 'the counts of the last ended sessions are remembered',
  statement:
    'A client that asks for an ended session learns how many of its stanzas were handled, also after a restart, if '
    + 'the session is among the last ten of its account, has ended in the last two days, and the store can be read.',
  spec: ['XEP-0198 §5'],
  histories: 18,
  async play(run) {
    const stage = await Stage.start(run);
    const ended: Ended[] = [];
    let hour = 0;
    let isInMemory = run.random.chance(0.5);
    if (isInMemory) stage.connect('binds, and stays').logIn(bindXml('desk'));
    for (const random of run.steps(5)) {
      const isStop = random.chance(0.15);
      if (ended.length === 0 || random.chance(0.75)) {
        ended.push(...(await endSome(stage, random, hour, isStop)));
        isInMemory &&= !isStop;
      } else {
        const hours = random.pick([2, HOURS - 1, HOURS + 1]);
        run.say(`${hours} hours pass`);
        hour += hours;
        stage.site.clockSkewMs += hours * 3_600_000;
      }
      const age = Math.min(ended.length, random.pick([MOST, MOST + 1, random.between(1, MOST)]));
      const session = ended.at(-age) as Ended;
      const isFailing = !isInMemory && random.chance(0.2);
      if (isFailing) stage.faults.fail('document.read', { account: JULIET });
      const asker = stage.connect(
        `asks for the session of ${session.connection.name}${isFailing ? '; the store fails' : ''}`,
      );
      const isKnown = age <= MOST && hour - session.hour < HOURS && !isFailing;
      asker.logIn(resumeXml(session.connection.id, 0));
      asker.due.push(`failed item-not-found${isKnown ? ` ${session.handled}` : ''}`);
      await stage.step();
      asker.stream.cut('reset');
      run.expect('accounts in memory', stage.site.server.core.census().accounts, Number(isInMemory));
    }
    await run.rest();
  },
};
