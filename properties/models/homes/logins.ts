/** A login on its way from the pre-authentication core to the home of its account. Spec: RFC 6120 §6.4.6,
 *  XEP-0388 §2.3, docs/explanation/cluster.md. @module */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parse } from 'ltx';
import type { ShardRequest } from '../../../src/core/kernel/shard-request.ts';
import { PRE_AUTH } from '../../../src/core/store/shards.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { secureChannel } from '../../random/world/driver.ts';
import type { Random } from '../../random/world/random.ts';
import { NURSE, ROMEO } from '../cast.ts';
import type { ModelRun } from '../run.ts';
import { Home } from './home.ts';

const CREDENTIALS = btoa('\0nurse\0wherefore');
const channel = { ...secureChannel, tokenMechanisms: [] };
const SASL = `<auth xmlns="${NS.sasl}" mechanism="PLAIN">${CREDENTIALS}</auth>`;
const SASL2 =
  `<authenticate xmlns="${NS.sasl2}" mechanism="PLAIN"><initial-response>${CREDENTIALS}</initial-response>`
  + `<bind xmlns="${NS.bind2}"/></authenticate>`;

const ask = (core: Home, errand: ShardRequest): void => core.feed({ type: 'errand.arrived', id: 0, errand });

/** The nurse's password is right. She gets in, unless her header names somebody else or her account changes. */
export async function logIn(run: ModelRun, home: Home, random: Random): Promise<void> {
  const [gate, stream, entropy] = [new Home(home.store, 1, PRE_AUTH), `s${run.stepCount}`, 'e'.repeat(32)];
  const from = random.pick(['', NURSE, NURSE, ROMEO]);
  const request = random.pick([SASL, SASL2]);
  const meanwhile = random.pick(['nothing', 'nothing', 'a new password', 'a removal'] as const);
  run.say(`the nurse logs in from '${from}' by <${parse(request).name}/>; meanwhile: ${meanwhile}`);
  const header = { wellNamed: true, xmlns: NS.client, to: 'verona.test', version: '1.0', ...(from && { from }) };
  gate.feed({ type: 'stream.opened', stream, channel });
  gate.feed({ type: 'stream.header', stream, header, entropy });
  gate.feed({ type: 'stream.element', stream, element: parse(request) });
  if (meanwhile === 'a new password') ask(gate, { type: 'account.bar', account: NURSE });
  gate.written = home.written = '';
  gate.feed({ type: 'sasl.succeeded', stream, account: NURSE });
  const [newcomer] = gate.passed;
  const isRefused = from === ROMEO || meanwhile === 'a new password';
  run.expect('the stream is passed on', newcomer !== undefined, !isRefused);
  run.expect('the client reads a refusal', /<(failure|stream:error)/.test(gate.written), isRefused);
  if (newcomer === undefined) return;
  run.expect('the client reads before it is at its home', gate.written, '');
  run.check(JSON.stringify(newcomer).includes(CREDENTIALS) && 'the password leaves the process that has the socket');
  // A removal ends the account, so that one is tried at a home whose store never answers it.
  const target = meanwhile === 'a removal' ? await removing(new Home(home.store, 1)) : home;
  target.timers.length = 0;
  ask(target, { type: 'stream.admit', stream, newcomer });
  await nextTurn();
  const read = ['<success', '<bound', '<stream:error'].filter((tag) => target.written.includes(tag));
  const success = request === SASL2 ? ['<success', '<bound'] : ['<success'];
  run.expect('the client reads', read, target === home ? success : ['<stream:error']);
  if (target === home && request === SASL) {
    for (const timer of home.timers.splice(0)) home.feed({ type: 'timer.fired', timer });
    run.check(!home.written.includes('<stream:error') && 'a client that binds no resource stays for ever');
  }
  home.feed({ type: 'stream.lost', stream });
  await nextTurn();
  home.answers = home.answers.filter(([id]) => id !== 0);
}

async function removing(home: Home): Promise<Home> {
  [home.stalled, home.stallsAt] = [NURSE, 'account.remove'];
  ask(home, { type: 'account.remove', account: NURSE });
  await nextTurn();
  return home;
}
