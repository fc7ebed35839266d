/** Every hook with each wrong kind of result, in a plugin and in a program: it admits nobody, the user stays connected,
 *  and the log says whose hook it is. Not here: authenticators (authenticator.long.test.ts). @module */
import { createRequire } from 'node:module';
import { describe, expect, test, vi } from 'vitest';
import { hookRules, type RuledHook } from '../../../../src/core/kernel/hooks.ts';
import { Element, StanzaError, ask, type AsyncExtension } from '../../../../src/index.ts';
import type { Connection } from '../../../support/world/connection.ts';
import { chat, drain, embedded } from '../../embedded/embedded.ts';
import { KeptLog } from '../../runtime/running.ts';
import { fileOf } from './reporter.ts';

type Hook = (...args: never[]) => unknown;

const fail = (): never => {
  throw new Error('Oops.');
};
const afterStore = (end: Hook) =>
  function* () {
    yield* ask({ op: 'account.list', domain: 'localhost' });
    return end();
  };

const failures: Record<string, Hook> = {
  throws: fail,
  rejects: async () => fail(),
  hangs: () => new Promise(() => {}),
  'throws in a task': afterStore(fail),
  *'yields a promise'() {
    yield Promise.resolve(true);
  },
  async *'is an async generator'() {
    yield fail();
  },
};

const values: Record<string, () => unknown> = {
  nothing: () => undefined,
  null: () => null,
  true: () => true,
  false: () => false,
  'a number': () => 1,
  'a text': () => '<x/>',
  'an Error': () => new Error('No.'),
  JSON: () => ({ ok: false }),
  'a list': () => ['x'],
  'a number as a text of its result': () => ({ note: 17, fields: [{ var: 'a', values: [17] }] }),
  'a number as a text of an element': () => new Element('message').t(17 as never),
};

const commands = 'http://jabber.org/protocol/commands';
const iq = (type: string, payload: string, to = ' to="localhost"') => `<iq type="${type}" id="q"${to}>${payload}</iq>`;
const execute = iq('set', `<command xmlns="${commands}" node="salaries"/>`);
const disco = (about: string, node = '') =>
  iq('get', `<query xmlns="http://jabber.org/protocol/disco#${about}"${node && ` node="${node}"`}/>`);
const secret = () => new Element('x', { xmlns: 'x' }).t('Secret');

type Stage = Awaited<ReturnType<typeof open>>;
const asking =
  (xml: string) =>
  ({ juliet }: Stage) => {
    juliet.send(xml);
    return drain(juliet);
  };
let accounts = 0;

interface Row {
  /** Has the server call the hook, and gives what the user learns. */
  readonly cause: (stage: Stage) => Promise<string>;
  /** A documented result, and what comes of it. */
  readonly right: [result: Hook, outcome: RegExp];
  readonly refused: RegExp;
  /** Those of `values` that it may return; and those that it may end with later, if the server can wait. */
  readonly allowed: readonly string[];
  readonly allowedLater?: readonly string[];
  /** The server waits only for a task. */
  readonly takesNoPromise?: true;
}

const failed = /^<(iq|message|presence) type="error"[^]*type="wait"[^]*internal-server-error[^]*<\/error><\/\1>$/;
const none = ['nothing', 'null'];
const answering = { right: [secret, /Secret/] as Row['right'], refused: failed };
const deferred = { ...answering, allowed: none, allowedLater: ['null'] };

const table: Record<Exclude<RuledHook, 'service'>, Row> = {
  stanza: {
    cause: asking(chat('juliet', 'Secret')),
    right: [() => undefined, /<body>Secret/],
    refused: failed,
    allowed: none,
    allowedLater: none,
  },
  answer: { ...answering, cause: asking(iq('get', '<x xmlns="x"/>')), allowed: ['null'], allowedLater: ['null'] },
  discover: { ...answering, cause: asking(disco('info', 'mine')), allowed: none, allowedLater: none },
  mayRun: {
    cause: asking(execute),
    right: [() => true, /completed.*Secret/],
    refused: /^<iq type="error".*<forbidden/,
    allowed: ['true', 'false'],
    allowedLater: ['true', 'false'],
  },
  form: {
    cause: asking(execute),
    right: [() => ({ fields: [{ var: 'month', type: 'text-single' }] }), /executing.*month/],
    refused: failed,
    allowed: ['nothing'],
    allowedLater: ['nothing'],
  },
  run: {
    cause: asking(execute),
    right: [() => ({ note: 'Paid' }), /completed.*Paid/],
    refused: failed,
    allowed: [],
    allowedLater: [],
  },
  document: { ...deferred, cause: asking(iq('get', '<query xmlns="jabber:iq:private"><x xmlns="x"/></query>', '')) },
  vcard: { ...deferred, cause: asking(iq('get', '<vCard xmlns="vcard-temp"/>', '')) },
  beforeAuthentication: {
    ...deferred,
    cause: async ({ stranger }) => String(await stranger.ask(iq('get', '<x xmlns="x"/>'))),
  },
  forget: {
    async cause({ server }) {
      const name = `user${(accounts += 1)}`;
      await server.accounts.create(name);
      await server.accounts.remove(name).catch(() => {});
      return (await server.accounts.exists(name)) ? 'kept' : 'removed';
    },
    right: [() => undefined, /removed/],
    refused: /kept/,
    allowed: none,
    allowedLater: Object.keys(values),
  },
  subscribing: {
    async cause({ juliet, romeo }) {
      juliet.send('<presence to="romeo@localhost" type="subscribe"/>');
      await drain(juliet);
      const heard = await drain(romeo);
      juliet.send('<presence to="romeo@localhost" type="unsubscribe"/>');
      await drain(juliet).then(() => drain(romeo));
      return heard;
    },
    right: [() => undefined, /type="subscribe"/],
    refused: /^$/,
    allowed: none,
    allowedLater: Object.keys(values),
    takesNoPromise: true,
  },
  complete: {
    cause: asking('<presence><show>away</show></presence>'),
    right: [() => undefined, /away/],
    refused: /^<presence.*away/,
    allowed: none,
    allowedLater: Object.keys(values),
    takesNoPromise: true,
  },
  isWrite: {
    async cause(stage) {
      // The server asks only about a request that it reads while a write is under way.
      const isWrite = vi.fn(stage.hooks['isWrite']);
      stage.hooks['isWrite'] = isWrite;
      const write = asking(iq('set', '<slow xmlns="x"/>', '') + iq('set', '<x xmlns="x"/>', ''));
      let heard = '';
      while (isWrite.mock.calls.length === 0) heard = await write(stage);
      return heard;
    },
    right: [() => false, /result.*Secret/],
    refused: /result.*Secret/,
    allowed: ['nothing', 'true', 'false'],
  },
  offer: {
    async cause({ connect }) {
      const client = await connect();
      await client.logIn('juliet', 'secret', 'other');
      client.drop();
      return 'logged in';
    },
    right: [() => '', /logged in/],
    refused: /logged in/,
    allowed: [...none, 'a text'],
  },
  serverForms: {
    cause: asking(disco('info')),
    right: [() => [{ type: 'x', fields: { a: ['Secret'] } }], /Secret/],
    refused: /^<iq type="result"/,
    allowed: none,
  },
  places: {
    cause: async ({ service }) => `${[...service().places!(1)].length} places`,
    right: [() => [{ machine: 'x', of: 'x', state: 'x', waiting: 0 }], /1 places/],
    refused: /0 places/,
    allowed: [...none, 'a list'],
  },
};

const usual: Record<string, Hook> = {
  answer: secret,
  mayRun: () => true,
  run: () => ({ note: 'Secret' }),
  isWrite: () => false,
};

/** A server with an extension that has every hook. `hooks` says what each does at the moment. */
async function open(owner: 'plugin' | 'program') {
  const hooks: Record<string, Hook | undefined> = {};
  const [log, seen] = [new KeptLog(), { service: undefined as never }];
  const having = (...names: string[]) => ({
    timeoutMs: 20,
    ...Object.fromEntries(names.map((name) => [name, (...args: never[]) => (hooks[name] ?? usual[name])?.(...args)])),
  });
  const own = { xmlns: 'x', types: ['get', 'set'], to: ['server', 'own'] };
  const extension = {
    name: 'staff',
    stanzaTimeoutMs: 20,
    ...having('stanza', 'discover', 'document', 'vcard', 'beforeAuthentication', 'subscribing', 'complete'),
    ...having('offer', 'serverForms'),
    passed: ({ services }: { services: Map<string, never> }) => (seen.service = services.get('x.localhost')!),
    iq: [
      { ...own, name: 'x', ...having('answer', 'isWrite') },
      { ...own, name: 'slow', isWrite: () => true, answer: afterStore(() => null) },
    ],
    commands: [{ node: 'salaries', name: 'Salaries', ...having('mayRun', 'form', 'run') }],
    service: () => ({ domain: 'x.localhost', receive() {}, ...having('forget', 'places') }),
  } as unknown as AsyncExtension;
  const extensions = [extension];
  const added = owner === 'plugin' ? { plugins: [fileOf({ extensions })] } : { extensions };
  const { server, online, connect } = await embedded({ ...added, log, auth: { iterations: 4_096 } });
  const [juliet, romeo, stranger] = [await online('juliet'), await online('romeo'), await connect()];
  await Promise.all([stranger.openStream(), drain(juliet), drain(romeo)]);
  const service = (): { places?(most: number): Iterable<unknown> } => seen.service;
  const errors = () => log.lines.splice(0).filter(({ level }) => level === 'error');
  return { hooks, server, connect, juliet, romeo, stranger: stranger as Connection, service, errors };
}

/** Each wrong thing that a hook can do. */
function* mistakesOf({ allowed, allowedLater, takesNoPromise }: Row, hook: string): Generator<[string, Hook]> {
  // The result of `places` may be any iterable, as a task is.
  const isMeant = (name: string) => hook !== 'places' || !/task|yields/.test(name);
  yield* Object.entries(failures).filter(([name]) => isMeant(name));
  for (const [name, value] of Object.entries(values)) {
    const isWrongLater = !allowedLater?.includes(name);
    if (!allowed.includes(name)) yield [`returns ${name}`, value];
    if (isWrongLater || takesNoPromise) yield [`resolves with ${name}`, async () => value()];
    if (isWrongLater && isMeant('task')) yield [`ends a task with ${name}`, afterStore(value)];
  }
}

test('the table has every hook', () => {
  expect([...Object.keys(table), 'service'].sort()).toEqual(Object.keys(hookRules).sort());
});

describe.each(['plugin', 'program'] as const)('of a %s', (owner) => {
  const names = { extension: 'staff', ...(owner === 'plugin' && { plugin: 'own.mjs' }) };

  test('each hook gives its documented result, and any other is refused', async () => {
    const stage = await open(owner);
    for (const [hook, row] of Object.entries(table)) {
      const [right, outcome] = row.right;
      const canWait = row.allowedLater !== undefined && !row.takesNoPromise;
      const atOnce = row.allowedLater?.includes('nothing') === false && row.allowed.includes('nothing') ? [] : [right];
      for (const form of [...atOnce, ...(canWait ? [async () => right(), afterStore(right)] : [])]) {
        stage.hooks[hook] = form;
        expect(await row.cause(stage), `${hook}: ${String(form)}`).toMatch(outcome);
        expect(stage.errors(), hook).toEqual([]);
      }
      for (const [what, mistake] of mistakesOf(row, hook)) {
        stage.hooks[hook] = mistake;
        expect(await row.cause(stage), `${hook} ${what}`).toMatch(row.refused);
        const lines = stage.errors();
        expect(lines.length, `${hook} ${what}`).toBeGreaterThan(0);
        for (const { facts } of lines) expect(facts, `${hook} ${what}`).toMatchObject({ ...names, hook });
        if (!canWait && what.startsWith('resolves')) expect(String(lines[0]!.facts['err'])).toContain("can't wait");
      }
      stage.hooks[hook] = undefined;
    }
  });

  test('a service that is none stops the start', async () => {
    for (const service of [fail, async () => fail(), ...Object.values(values).slice(1)]) {
      const extensions = [{ name: 'staff', service: service as never }];
      const added = owner === 'plugin' ? { plugins: [fileOf({ extensions })] } : { extensions };
      await expect(embedded(added)).rejects.toThrow(`${names.plugin ?? 'staff'} has failed in service`);
    }
  });

  test('the list of commands has only those whose check has said true', async () => {
    const stage = await open(owner);
    const lists = [];
    for (const mayRun of [async () => true, async () => false, failures['rejects'], failures['hangs']]) {
      stage.hooks['mayRun'] = mayRun;
      const [list, info] = [disco('items', commands), disco('info', 'salaries')];
      lists.push([await asking(list)(stage), await asking(info)(stage)].map((each) => each.includes('Salaries')));
    }
    expect(lists).toEqual([[true, true], ...Array(3).fill([false, false])]);
  });
});

test("a program's extension is read when it is used, and its elements may be of another ltx", async () => {
  const { Element: Other } = createRequire(import.meta.url)('ltx');
  expect(Other).not.toBe(Element);
  const handlers: object[] = [];
  const { online } = await embedded({ extensions: [{ name: 'late', iq: handlers as never }] });
  const juliet = await online('juliet');
  handlers.push({ name: 'x', xmlns: 'x', types: ['get'], to: ['server'], answer: () => new Other('x').t('Late') });
  expect(String(await juliet.ask(iq('get', '<x xmlns="x"/>')))).toContain('Late');
});

test('a command may refuse later', async () => {
  const stage = await open('program');
  stage.hooks['run'] = async () => new StanzaError('not-acceptable', 'It has shipped.');
  expect(await asking(execute)(stage)).toMatch(/^<iq type="error".*It has shipped/);
});

test("a program's observer that fails keeps no message from its recipient", async () => {
  const { server, online, logged } = await embedded();
  const juliet = await online('juliet');
  server.observe({ onMessage: fail });
  juliet.send(chat('juliet', 'Hi'));
  expect([await drain(juliet), logged('error')]).toEqual([expect.stringContaining('Hi'), ['an observer has failed']]);
});
