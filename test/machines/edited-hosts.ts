/** Runs in a checkout that edits.full.test.ts has changed, and asserts what its hosts make of that. There `available`
 *  has the children `active` and `idle`, which comes after 3 s and ends at once at priority 0. A session that is
 *  not resumable ends after an hour. The route's `open` has a child too. @module */
import assert from 'node:assert/strict';
import { SimulatedClock, createActor } from 'xstate';
import { catalogue, fromResource, initialAccount, stepAccount } from '../../machines/index.ts';
import type { AccountEvent } from '../../machines/index.ts';
import { createHub } from '../../src/hub/index.ts';
import { goldenOf } from '../../src/machine-formats/golden.ts';
import { scxml } from '../../src/machine-formats/scxml.ts';
import { chartsOf } from '../src/machine-formats/scion.ts';
import { readScenario, runScenario } from '../scenarios/scenario.ts';
import { InProcess } from '../support/world/in-process.ts';
import { Sockets } from '../support/world/sockets.ts';

const [idle, limit] = ['xstate.after.3000.presence.available.active', 'xstate.after.sessionLimit.session.connected'];

const server = await Sockets.start();
const { lines } = readScenario(`# A client in a child state gets presence, and one without priority is soon unavailable
account juliet
juliet/desk connects
juliet/phone connects
juliet/desk sends
  <presence><priority>1</priority></presence>
juliet/desk receives
  <presence from="juliet@localhost/desk"/>
juliet/phone sends
  <presence/>
juliet/desk receives
  <presence from="juliet@localhost/phone" type="absent"/>
3 seconds pass
juliet/desk receives
  <presence from="juliet@localhost/phone" type="unavailable"/>
juliet/phone sends
  <message to="juliet@localhost" type="chat"><body>Idle, and still chosen</body></message>
juliet/desk receives
  <message type="chat"/>
`);
await runScenario(lines, server).finally(() => server.dispose());

const core = new InProcess();
await core.account('juliet');
await core.connect('juliet', 'desk');
assert.equal(core.core.census().resources, 1);
core.fire(`${limit} 1`);
assert.equal(core.core.census().resources, 0);

let account = initialAccount();
function take(event: AccountEvent): string[] {
  const { state, effects } = stepAccount(JSON.parse(JSON.stringify(account)), event);
  account = state;
  return effects.map((effect) => Object.values(effect).join(' '));
}
assert.ok(take({ type: 'resource.bound', session: 's', resource: 'desk' }).includes(`startTimer ${limit} s 3600000`));
assert.ok(take({ type: 'presence.available', session: 's' }).includes(`startTimer ${idle} s 3000`));
assert.ok(take({ type: 'timer.expired', timer: `${idle} s` }).includes('broadcastUnavailable s'));
take({ type: 'presence.available', session: 's' });
assert.ok(take({ type: 'timer.expired', timer: `${limit} s` }).includes(`cancelTimer ${idle} s`));

const clock = new SimulatedClock();
const actor = createActor(
  fromResource(() => {}),
  { clock },
).start();
const hub = createHub({ clock, resumptionTimeout: 0, heartbeat: Infinity });
const hello = { type: 'hello', client: 'a', attempt: 1, earlier: [], batches: true };
hub.accept('juliet', { send() {}, close() {} }).receive(JSON.stringify(hello));
await hub.settled();
const connections = (): number => hub.connectionsOf('juliet').length;
actor.send({ type: 'presence.available', priority: 1 });
clock.increment(3_000);
assert.deepEqual([actor.getSnapshot().context.presence.value, connections()], [{ available: 'idle' }, 1]);
clock.increment(3_600_000);
assert.deepEqual([actor.getSnapshot().status, connections()], ['done', 0]);

const presence = catalogue.find(({ name }) => name === 'presence')!;
const begin = await chartsOf(scxml(presence));
for (const { steps } of goldenOf(presence).traces) {
  const chart = await begin();
  for (const { event, state, effects, context } of steps)
    assert.deepEqual(chart.tell(event), { state, effects, context });
}
