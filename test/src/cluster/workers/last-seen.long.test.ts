/** When a user was last seen, after the death of her worker. Spec: XEP-0012 §3. @module */
import { expect, onTestFinished, test } from 'vitest';
import { nameAt, Served, until } from './serving.ts';

test('a user whose worker dies was last seen when her subscribers are told', async () => {
  const served = new Served();
  onTestFinished(() => served.remove());
  const [his, hers] = [nameAt(0, 'romeo'), nameAt(1, 'juliet')];
  await served.register(his, hers);
  const [romeo, juliet] = [await served.online(his), await served.online(hers)];
  romeo.send(`<presence type="subscribe" to="${hers}@localhost"/>`);
  await until(juliet, 'type="subscribe"');
  juliet.send(`<presence type="subscribed" to="${his}@localhost"/>`);
  await until(romeo, `${hers}@localhost/here`);
  await served.replace(1, 'SIGKILL');
  const desk = await served.online(his, 'desk');
  desk.send(`<iq type="get" id="last" to="${hers}@localhost"><query xmlns="jabber:iq:last"/></iq>`);
  expect(String((await until(desk, 'id="last"')).at(-1))).toContain('seconds=');
});
