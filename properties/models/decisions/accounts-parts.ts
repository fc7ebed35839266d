/** The parts that come with `createAccounts`: its stores against a model, and stream
 *  management against a client that counts. Spec: XEP-0198 §4, §5, DESIGN D10, D20. @module */
import { DatabaseSync } from 'node:sqlite';
import type { AccountsStore } from '../../../machines/index.ts';
import type { ModelRun } from '../run.ts';
import { changed } from './accounts-store.ts';
import type { StoredUser } from './accounts-store.ts';
import { decision } from './decision.ts';

/** Plays one history on empty stores. */
export async function judgeStores(run: ModelRun, stores: readonly AccountsStore<string>[]): Promise<void> {
  let [model, count]: [StoredUser, number] = [{ rows: [] }, 0];
  for (const store of stores) await store.restore();
  for (const random of run.steps(30)) {
    const [revision, at] = [`r${(count += 1)}`, random.below(8)];
    const previous = random.chance(0.8) ? model.ledger?.revision : [undefined, 'r1', 'r2'][random.below(3)];
    const [own, other] = [[{ after: at, upTo: at + 1 }], [at + 1, at + 4].map((after) => ({ after, upTo: after + 2 }))];
    const ledger = { revision, head: 20, open: own, aside: other, had: [['bot', other] as const] };
    const texts = random.chance(0.7) ? [{ sequence: at + 1, message: `m${count}` }] : [];
    const change = { previous, ledger, texts, removed: random.chance(0.3) ? other : [], expiring: own };
    run.say(`saveLedger ${JSON.stringify(change)}`);
    const next = changed(model, change);
    model = next ?? model;
    for (const store of stores) {
      run.expect('the answer is', await store.saveLedger('juliet', change), next !== undefined);
      run.expect('the ledger is', await store.loadLedger('juliet'), model.ledger);
      const rows = await store.readTexts('juliet', [{ after: 0, upTo: 20 }]);
      run.expect(
        'stored are',
        rows.toSorted((one, another) => one.sequence - another.sequence),
        model.rows,
      );
    }
  }
}

export const accountsStoresAgree = decision({
  number: 'T15',
  name: 'the stores of embedded accounts keep what they are given',
  statement: 'After any calls, each store of `createAccounts` has the ledger and the messages of the model.',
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
