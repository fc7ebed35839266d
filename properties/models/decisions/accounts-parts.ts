/** The parts that come with `createAccounts`: its stores against the store of the account's checks, and stream
 *  management against a client that counts. Spec: XEP-0198 §4, §5, DESIGN D10, D20. @module */
import { DatabaseSync } from 'node:sqlite';
import type { AccountsStore } from '../../../machines/index.ts';
import { stepStore } from '../../checker/account/store.ts';
import type { Store } from '../../checker/account/store.ts';
import type { ModelRun } from '../run.ts';
import { decision } from './decision.ts';

/** Plays one history on empty stores, whose sequences begin at 1. */
export async function judgeStores(run: ModelRun, stores: readonly AccountsStore<string>[]): Promise<void> {
  const viewOf = (rows: Store<string>['rows']) =>
    rows.map(({ sequence, message, had }) => [sequence, message, had && [...new Set(had)].sort()]);
  let model: Store<string> = { rows: [], lastSequence: 0 };
  for (const store of stores) await store.restore();
  for (const random of run.steps(30)) {
    const type = random.pick(['store', 'store', 'delete', 'setAside'] as const);
    const [after, resource] = [random.below(model.lastSequence + 1), random.pick(['bot', 'script'])];
    const ranges = [after, after + 2].map((each) => ({ after: each, upTo: each + 1 }));
    const row = { message: `m${model.lastSequence}`, ...(random.chance(0.3) && { had: [resource] }) };
    run.say(`${type} ${JSON.stringify(type === 'store' ? row : { ranges, resource })}`);
    [model] = stepStore(model, { type, request: 0, ranges, resource, ...row });
    for (const store of stores) {
      if (type === 'store') await store.append('juliet', [row]);
      else await store[type]('juliet', ranges, resource);
      run.expect('stored are', viewOf(await store.load('juliet', 0, 100)), viewOf(model.rows));
    }
  }
}

export const accountsStoresAgree = decision({
  number: 'T15',
  name: 'the stores of embedded accounts keep what they are given',
  statement: 'After any calls, each store of `createAccounts` has the messages of the model, with their marks.',
  spec: ['DESIGN D10', 'DESIGN D20'],
  histories: 20,
  exports: ['memoryAccountsStore', 'sqliteAccountsStore'],
  async judge(run, machines) {
    const database = new DatabaseSync(':memory:');
    try {
      await judgeStores(run, [machines.memoryAccountsStore(), machines.sqliteAccountsStore(database)]);
    } finally {
      database.close();
    }
  },
});

export const streamManagementCounts = decision({
  number: 'T15',
  name: 'embedded stream management repeats what is missing, and acknowledges what is safe',
  statement:
    'With `createStreamManagement`, a client that resumes reads each stanza once and in order. The accounts hear of '
    + 'exactly the messages that it has acknowledged, and it hears of no stanza behind one that is not safe.',
  spec: ['XEP-0198 §4', 'XEP-0198 §5'],
  histories: 50,
  exports: ['createStreamManagement'],
  judge(run, machines) {
    const [written, read]: [string[], string[]] = [[], []];
    /** The client's stanzas. */
    const sent: { isSafe: boolean; readonly onSafe: () => void }[] = [];
    const safeCount = (): number => [...sent, { isSafe: false }].findIndex(({ isSafe }) => !isSafe);
    const messagesIn = (stanzas: string[]): number => stanzas.filter((xml) => xml.startsWith('<message')).length;
    let isConnected = true;
    const stream = machines.createStreamManagement({
      session: 's',
      onOverflow: () => run.check('the queue overflows'),
      write(xml) {
        const h = Number(/ h="(\d+)"/.exec(xml)?.[1] ?? 0);
        run.check(h > safeCount() && `${xml} counts a stanza that is not safe`);
        if (xml.startsWith('<resumed')) run.expect('handled are', h, safeCount());
        if (isConnected && /^<(message|presence)/.test(xml)) read.push(xml);
      },
      send(event) {
        if (event.type === 'messages.received') run.expect('received are', event.upTo, messagesIn(read));
        if (event.type === 'session.resumed') stream.perform('deliverQueue');
        return true;
      },
    });
    stream.receive('enable', { resume: 'true' });
    for (const random of run.steps(60)) {
      const act = random.pick(['message', 'presence', 'send', 'safe', 'r', 'a', 'cut', 'resume']);
      run.say(act);
      if (act === 'message' || act === 'presence') {
        const xml = `<${act} id="${written.length}"/>`;
        written.push(xml);
        stream.write(xml, act === 'message' ? messagesIn(written) : undefined);
      } else if (act === 'resume') {
        stream.resume(String(read.length), () => (isConnected = true));
        for (const { onSafe } of sent.splice(safeCount())) onSafe();
      } else if (act === 'cut') isConnected = false;
      else if (act === 'send') sent.push({ isSafe: false, onSafe: stream.accept() });
      else if (act !== 'safe') stream.receive(act, { h: String(read.length) });
      else if (sent.length > 0) Object.assign(random.pick(sent), { isSafe: true }).onSafe();
      if (isConnected) run.expect('the client has read', read, written);
    }
  },
});
