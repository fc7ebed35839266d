/** The limit on the copies that are on their way to be set aside. @module */
import { JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { text } from '../stanzas.ts';
import { Scene } from '../stored/scene.ts';

/** So many messages of this length make up the 8 MiB of copies that may be on their way to the store. */
const [MOST_COPIES, HUGE] = [8, 1_000_000];

export const copiesUnderWay: Model = {
  number: 'T14',
  name: 'only so many copies wait for a slow store',
  statement:
    'A client without presence gets its messages however slow the store is. At most 8 MiB of them are on their way '
    + 'to be set aside.',
  spec: ['DESIGN D10', 'RFC 6120 §13.12'],
  histories: 1,
  async play(run) {
    const scene = await new Scene(run).start({ config: { 'archive.accounts': false }, bufferBytes: 2 * HUGE });
    const script = await scene.logIn(`${JULIET}/script`);
    const aside: string[] = [];
    for (const [round, count] of [MOST_COPIES + 1, 1].entries()) {
      const ids = Array.from({ length: count }, (_, index) => `m${round}${index}`);
      scene.faults.hold('offline.append');
      for (const id of ids) {
        scene.submit('message', { id, type: 'chat', from: ROMEO, to: JULIET }, text('body', HUGE));
        await run.rest();
      }
      run.expect('the script reads', scene.readIds(script), ids);
      const isFailed = round === 0 && run.random.chance(0.5);
      scene.faults.release(isFailed ? 'fail' : 'perform');
      await run.rest();
      aside.push(
        ...ids
          .toSpliced(MOST_COPIES, 1)
          .slice(Number(isFailed))
          .map((id) => `${id} aside`),
      );
      run.expect('stored are', await scene.stored(), aside);
    }
  },
};
