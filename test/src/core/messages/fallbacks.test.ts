/** A message that is never stored doesn't stay with a lost phone that presence has chosen (DESIGN D23). Not here: the
 *  loss of its last copy (without-presence.test.ts). @module */
import { describe, expect, onTestFinished, test } from 'vitest';
import { JULIET } from '../../../../properties/models/cast.ts';
import { ModelRun } from '../../../../properties/models/run.ts';
import { Stage } from '../../../../properties/models/stage.ts';

const NO_STORE = '<body>wet</body><no-store xmlns="urn:xmpp:hints"/>';
const STATE = '<composing xmlns="http://jabber.org/protocol/chatstates"/>';

/** A display is connected, beside an available phone that reads nothing more. */
async function start(presence: null | -1 = null) {
  const run = new ModelRun(1, { variations: {} });
  onTestFinished(() => run.end());
  const stage = await new Stage(run, 1_000).start({ config: { 'resumption.acrossRestarts': true } });
  const device = stage.device(`${JULIET}/display`, { presence, management: 'resumption' });
  const display = await stage.logIn(device);
  const phone = await stage.logIn(`${JULIET}/phone`, { presence: 0, management: 'resumption' });
  stage.stall(phone);
  const write = async (...message: Parameters<Stage['write']>): Promise<string> => {
    const id = stage.write(...message);
    await stage.settle();
    return `${id} delayed`;
  };
  return { run, stage, device, display, phone, write };
}

describe.each([
  ['a headline', JULIET, 'headline', '<body>wet</body>'],
  ['a no-store chat', JULIET, 'chat', NO_STORE],
  ['a normal no-store message', JULIET, 'normal', NO_STORE],
  ['a no-store chat for a former session', `${JULIET}/old`, 'chat', NO_STORE],
  ['a chat state', JULIET, 'chat', STATE],
] as const)('%s', (_what, to, type, content) => {
  test('goes to a client without presence when the phone is detached, in order with the chats', async () => {
    const { stage, display, phone, write } = await start();
    const chat = () => write(JULIET, 'chat', '<body>x</body>');
    const sent = [await chat(), await write(to, type, content), await chat()];
    expect(stage.messages(display)).toEqual([]);
    await stage.leave(phone, 'cut');
    expect(stage.messages(display)).toEqual(sent);
  });

  test('goes to that client when it resumes first', async () => {
    const { stage, device, display, phone, write } = await start();
    for (const each of [display, phone]) await stage.leave(each, 'cut');
    const sent = await write(to, type, content);
    await stage.logIn(device);
    expect(stage.messages(display)).toEqual([sent]);
  });

  test.each([null, 0] as const)('goes to a later login, once (presence: %s)', async (presence) => {
    const { run, stage, phone, write } = await start();
    const sent = await write(to, type, content);
    const later = await stage.logIn(`${JULIET}/display`, { presence });
    await stage.leave(phone, 'cut');
    await run.rest(5_000);
    expect(stage.messages(later)).toEqual([sent]);
  });
});

test('an alert goes to the display when only that resumes after a restart', async () => {
  const { run, stage, device, display, phone, write } = await start();
  for (const each of [display, phone]) await stage.leave(each, 'cut');
  const sent = await write(JULIET, 'headline', '<body>wet</body>');
  stage.site.restart('SIGTERM', () => {});
  await run.rest();
  await stage.logIn(device);
  expect(stage.messages(display)).toEqual([sent]);
});

test('a later login that ranks higher gets an alert in place of the display', async () => {
  const { stage, display, phone, write } = await start();
  const sent = await write(JULIET, 'headline', '<body>wet</body>');
  const desk = await stage.logIn(`${JULIET}/desk`, { presence: 0 });
  await stage.leave(phone, 'cut');
  expect([stage.messages(desk), stage.messages(display)]).toEqual([[sent], []]);
});

test.each([
  ['names the phone', `${JULIET}/phone`, null],
  ['finds the display opted out', JULIET, -1],
] as const)('an alert that %s stays with the phone', async (_why, to, presence) => {
  const { stage, display, phone, write } = await start(presence);
  await write(to, 'headline', '<body>wet</body>');
  await stage.leave(phone, 'cut');
  expect(stage.messages(display)).toEqual([]);
});

test.each([
  ['a no-store chat', NO_STORE],
  ['a chat state', STATE],
])('%s follows the chat before it when a socket dies and a stalled desk has the carbons', async (_what, content) => {
  const run = new ModelRun(1, { variations: {} });
  onTestFinished(() => run.end());
  const stage = await new Stage(run, 1_000).start({ bufferBytes: 4_096 });
  const phone = await stage.logIn(`${JULIET}/phone`, { presence: 1, management: 'none' });
  const desk = await stage.logIn(`${JULIET}/desk`, { presence: 0, management: 'none', carbons: true });
  stage.stall(desk, 5_000);
  const tablet = await stage.logIn(`${JULIET}/tablet`, { presence: 0, management: 'none' });
  stage.stall(phone, 5_000);
  const sent = ['<body>x</body>', content].map((each) => `${stage.write(JULIET, 'chat', each)} delayed`);
  await stage.settle();
  expect(stage.messages(tablet)).toEqual([]);
  phone.stream.cut('reset');
  await stage.settle();
  expect(stage.messages(tablet)).toEqual(sent);
});
