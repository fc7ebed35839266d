/** What ten times the messages or rooms cost a program that embeds an account: `npm run bench -- --only embedding`.
 *  Each figure is the least processor time of five turns. `--before DIR` adds the `stepAccount` of another
 *  checkout. @module */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import * as machines from '../../machines/index.ts';

const { values } = parseArgs({
  options: { before: { type: 'string' }, sizes: { type: 'string', default: '100,1000,10000' } },
});
const sizes = values.sizes.split(',').map(Number);

type Tell = (type: string, more?: object) => void;
const eventOf = (type: string, more = {}) => ({ type, session: 's', resource: 'phone', ...more }) as never;
// An older checkout must know the edition too.
const settings = { queueLimit: 1_000_000, window: 100 } as const;

const ledger = { head: 0, open: [], aside: [], had: [] };

const stepped =
  ({ initialAccount, stepAccount }: typeof machines) =>
  (): Tell => {
    let state = initialAccount(settings);
    return function tell(type, more) {
      const step = stepAccount(state, eventOf(type, more));
      ({ state } = step);
      for (const effect of step.effects)
        if ('request' in effect)
          tell(effect.type === 'loadLedger' ? 'ledger.loaded' : 'store.done', { request: effect.request, ledger });
    };
  };

function hosted(): Tell {
  const nothing = () => [];
  const store = machines.memoryAccountsStore();
  const clock = { setTimeout: nothing, clearTimeout: nothing };
  const accounts = machines.createAccounts({ store, clock, settings, perform: nothing });
  void accounts.start();
  return (type, more) => accounts.send('juliet', eventOf(type, more));
}

function write(tell: Tell, count: number): void {
  for (let message = 0; message < count; message += 1)
    tell('message.accepted', { message, from: 'romeo', messageType: 'chat' });
}

const cases: Record<string, (tell: Tell, count: number) => void> = {
  'a burst, acknowledged one by one'(tell, count) {
    write(tell, count);
    for (let upTo = 1; upTo <= count; upTo += 1) tell('messages.received', { upTo });
  },
  'messages for a cut phone, then stored'(tell, count) {
    tell('stream.lost');
    write(tell, count);
    tell('stream.ended');
  },
  'rooms, entered and left'(tell, count) {
    for (const type of ['directed.available', 'room.entered', 'directed.unavailable', 'room.left'])
      for (let room = 0; room < count; room += 1) tell(type, { room: `room${room}` });
  },
};

/** In milliseconds. Each size does the same work in all. */
function costOf(start: () => Tell, play: (typeof cases)[string], count: number): number {
  const [times, began] = [Math.max(...sizes) / count, process.threadCpuUsage()];
  for (let turn = 0; turn < times; turn += 1) {
    const tell = start();
    for (const type of ['resource.bound', 'resumption.enabled', 'presence.available']) tell(type);
    play(tell, count);
  }
  const { user, system } = process.threadCpuUsage(began);
  return (user + system) / 1_000 / times;
}

const hosts: Record<string, () => Tell> = { stepAccount: stepped(machines), createAccounts: hosted };
const before: typeof machines | undefined = values.before
  ? await import(pathToFileURL(resolve(values.before, 'machines/index.ts')).href)
  : undefined;
if (before) hosts['before'] = stepped(before);

function print(name: string, host: string, measure: (count: number) => number): void {
  const turns = Array.from({ length: 5 }, () => sizes.map(measure));
  const costs = sizes.map((_, index) => Math.min(...turns.map((turn) => turn[index]!)));
  const cells = costs.map(
    (cost, index) => `${cost.toFixed(1)}${index ? ` (${(cost / costs[index - 1]!).toFixed(1)})` : ''}`,
  );
  console.log(`${name.padEnd(40)}${host.padEnd(16)}${cells.join('  ')}`);
}

console.log(`Milliseconds for ${sizes.join(', ')}, and the ratio to the size before`);
for (const [name, play] of Object.entries(cases))
  for (const [host, start] of Object.entries(hosts)) print(name, host, (count) => costOf(start, play, count));
