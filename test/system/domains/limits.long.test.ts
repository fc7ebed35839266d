/** A domain writes to its siblings only what they read (DESIGN D30). @module */
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../src/cluster/workers/serving.ts';
import { Hosted, chat, club, enter, main, next } from './hosted.ts';

const [juliet, ann, room] = [`juliet@${main}`, `ann@${club}`, `feast@rooms.${main}`];

it.each([1, 2])(
  'a stanza that grows too long costs no other one (workers: %i)',
  { timeout: 60_000 },
  async (workers) => {
    const hosted = new Hosted();
    onTestFinished(() => hosted.remove());
    await hosted.start({ workers });
    await hosted.register(juliet, ann);
    const [sender, guest] = [await hosted.logIn(juliet), await hosted.logIn(ann)];
    await enter(sender, `${room}/Juliet`);
    await enter(guest, `${room}/Ann`);
    for (const [to, type] of [
      [ann, 'chat'],
      [room, 'groupchat'],
    ] as const) {
      const lines = [chat(to, 'before'), chat(to, 'long', `<![CDATA[${'<'.repeat(110_000)}]]>`), chat(to, 'after')];
      sender.send(lines.join('').replaceAll('"chat"', `"${type}"`));
      const read = await until(guest, '<body>after');
      expect(read.filter((each) => each.getChild('body')).map(({ attrs }) => attrs['id'])).toEqual(['before', 'after']);
    }
    expect(String(await next(sender, 'type="error"'))).toMatch(/id="long".*<policy-violation.*524288 bytes/);
    expect(hosted.complaints).toEqual([]);
  },
);
