/** The limit of what waits for all lost sessions together. Spec: `resumption.waitingBytes` in docs/reference/config.md.
 *  Not here: the limits of one session and of one account (resumption.ts). @module */
import { JULIET, NURSE, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { bindXml, enableXml, resumeXml } from './connection.ts';
import { Scene } from './scene.ts';

const WAITING_BYTES = 10_000;

export const waitingInAll: Model = {
  number: 'T8',
  name: 'the session that was lost first gives way when too much waits',
  statement:
    'When more waits for all lost sessions than may, the one that was lost first ends, whatever its account. A session '
    + 'that has been resumed or has ended counts no more.',
  spec: ['XEP-0198 §5'],
  histories: 8,
  async play(run) {
    const scene = await new Scene(run).start({ config: { 'resumption.waitingBytes': WAITING_BYTES } });
    const fitting = run.random.between(1, 2);
    const payload = `<x xmlns="urn:example:x">${'x'.repeat(WAITING_BYTES / (fitting + 0.5))}</x>`;
    const romeo = scene.connect('binds', ROMEO).logIn(bindXml('desk'));
    const sessions = [JULIET, JULIET, NURSE, NURSE].map((account, index) => {
      const first = scene.connect(`binds ${index}`, account).logIn(bindXml(`${index}`) + enableXml('resume="true"'));
      return { account, jid: `${account}/${index}`, first, connection: first, read: 0 };
    });
    await scene.step(/^(bound|enabled)/);
    let away: typeof sessions = [];
    for (const random of run.steps(10)) {
      const session = random.pick(sessions);
      if (away.includes(session)) {
        session.connection = scene.connect(`resumes ${session.jid}`, session.account);
        session.connection.logIn(resumeXml(session.first.id, session.read)).isMute = true;
        session.connection.due.push('resumed 0', 'message');
        session.read += 1;
        away = away.filter((each) => each !== session);
      } else {
        run.say(`${session.jid} acknowledges, loses its connection, and is sent a long headline`);
        session.connection.acknowledge(session.read);
        await scene.pass();
        session.connection.stream.cut('reset');
        await scene.pass();
        romeo.stream.send(`<message to="${session.jid}" type="headline">${payload}</message>`);
        if (away.push(session) > fitting) sessions.splice(sessions.indexOf(away.shift() as typeof session), 1);
      }
      await scene.step(/^asked/);
      run.expect('sessions in memory', scene.census.resources - 1, sessions.length);
    }
    await run.rest();
  },
};
