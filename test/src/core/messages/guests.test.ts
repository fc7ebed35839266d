/** Anonymous users on a server with archives. Spec: XEP-0175 §3. @module */
import { expect, test } from 'vitest';
import { all } from '../../../support/world/all.ts';
import { InProcess } from '../../../support/world/in-process.ts';

test.each(['guest@localhost', 'guest@localhost/here'])(
  'a message to %s reaches a guest, who has no archive, and comes back once he has left (XEP-0175 §3)',
  async (to) => {
    const world = new InProcess({ config: { archive: {} } });
    await world.account('juliet');
    const [juliet, guest] = [await world.connect('juliet', 'balcony'), await world.connect('guest', 'here')];
    const message = `<message type="chat" to="${to}"><body>Who is there?</body></message>`;
    juliet.send(message);
    expect((await all(guest)).map((heard) => heard.getChildElements().map(({ name }) => name))).toEqual([['body']]);
    expect(await all(juliet)).toEqual([]);
    guest.drop();
    juliet.send(message);
    expect((await all(juliet)).map(({ attrs }) => attrs.type)).toEqual(['error']);
  },
);
