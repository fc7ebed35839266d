/** What the server remembers of sessions that have ended without their clients' knowledge. Spec: XEP-0198 §5.
 *  @module */
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, NURSE } from '../cast.ts';
import type { Model } from '../model.ts';
import { bindXml, enableXml, resumeXml } from './connection.ts';
import type { Connection } from './connection.ts';
import { Scene } from './scene.ts';

/** How many sessions of an account are remembered, and for how many hours. */
const MOST = 10;
const HOURS = 48;

const MESSAGE = `<message to="${NURSE}" type="chat" id="same"><body>x</body></message>`;

/** A login reads another document first, the mark of a disabled account, and is refused if that fails. */
const isOfCounts = (request: StoreRequest): boolean => 'space' in request && request.space === NS.streamManagement;

interface Ended {
  readonly connection: Connection;
  readonly handled: number;
  readonly hour: number;
}

/** Sessions begin, and their time is over at the same moment. A stop ends only one, since it has no fixed order. */
async function endSome(scene: Scene, random: Random, hour: number, isStop: boolean): Promise<Ended[]> {
  const ended: Ended[] = [];
  const message = isStop ? `<message to="${JULIET}/phone" type="chat"><body>x</body></message>` : '';
  for (let count = isStop ? 1 : random.between(1, 5); count > 0; count -= 1) {
    const handled = random.below(4);
    const requests = `<iq type="get" id="ping">${ping}</iq>`.repeat(handled);
    const connection = scene.connect(`binds, and sends ${handled} requests${isStop ? ' and a message to itself' : ''}`);
    connection.logIn(bindXml(isStop ? 'phone' : '') + enableXml('resume="true" max="1"') + requests + message);
    ended.push({ connection, handled: handled + Number(isStop), hour });
    await scene.world.loop.pass(100);
  }
  scene.run.say(isStop ? 'the server is restarted' : 'they lose their connections');
  if (isStop) scene.site.restart('SIGTERM', () => {});
  else for (const { connection } of ended) connection.stream.cut('reset');
  await scene.run.rest(1_100);
  scene.judge(/./);
  // A stop asks for the acknowledgement of what has been read, and waits for it.
  scene.run.expect("juliet's stored messages", await scene.storedCount(JULIET), 0);
  return ended;
}

export const rememberedCounts: Model = {
  number: 'T9',
  name: 'the counts of the last ended sessions are remembered',
  statement:
    'A client that asks for an ended session learns how many of its stanzas were handled, also after a restart, if '
    + 'the session is among the last ten of its account, has ended in the last two days, and the store can be read. '
    + 'Only a client that learns no count is taken to repeat itself when it sends a message that the archive has.',
  spec: ['XEP-0198 §5'],
  histories: 15,
  async play(run) {
    const scene = await new Scene(run).start();
    const ended: Ended[] = [];
    let hour = 0;
    let accepted = 0;
    let isInMemory = run.random.chance(0.5);
    if (isInMemory) scene.connect('binds, and stays').logIn(bindXml('desk'));
    for (const random of run.steps(5)) {
      const isStop = random.chance(0.15);
      if (ended.length === 0 || random.chance(0.75)) {
        ended.push(...(await endSome(scene, random, hour, isStop)));
        isInMemory &&= !isStop;
      } else {
        const hours = random.pick([2, HOURS - 1, HOURS + 1]);
        run.say(`${hours} hours pass`);
        hour += hours;
        scene.site.clockSkewMs += hours * 3_600_000;
      }
      const age = Math.min(ended.length, random.pick([MOST, MOST + 1, random.between(1, MOST)]));
      const session = ended.at(-age) as Ended;
      const isFailing = !isInMemory && random.chance(0.2);
      if (isFailing) scene.faults.fail('document.read', { account: JULIET, where: isOfCounts });
      const asker = scene.connect(
        `asks for the session of ${session.connection.name}${isFailing ? '; the store fails' : ''}`,
      );
      const isKnown = age <= MOST && hour - session.hour < HOURS && !isFailing;
      asker.logIn(resumeXml(session.connection.id, 0));
      asker.due.push(`failed item-not-found${isKnown ? ` ${session.handled}` : ''}`);
      await scene.step();
      run.say(`${asker.name} binds, sends the same message as all before it, and leaves`);
      asker.stream.send(`${bindXml()}${MESSAGE}</stream:stream>`);
      asker.due.push('bound', 'closing tag');
      await scene.step();
      if (isKnown || accepted === 0) accepted += 1;
      run.expect("the nurse's stored messages", await scene.storedCount(NURSE), accepted);
      run.expect('accounts in memory', scene.census.accounts, Number(isInMemory));
    }
    await run.rest();
  },
};
