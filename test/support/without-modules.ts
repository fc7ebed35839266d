/** The setup of vitest's project `centre`, which runs the tests of the core's centre on cores without any module.
 *  @module */
import { registerHooks } from 'node:module';
import { beforeAll, beforeEach, expect } from 'vitest';

const all = /./;

/** The tests in the centre's folders that are about a module too, by file. The other projects run them. */
const withModules: Readonly<Record<string, RegExp>> = {
  'archive/accounts': all,
  'archive/expiry': all,
  'archive/rooms': all,
  'archive/under-way': /private message|archive of the sender/,
  'config/disabled': /switches a feature on/,
  'host/table': /local room/,
  'host/wires': /notifi/,
  'kernel/destination': /rooms\.localhost|another server/,
  'messages/carbons': /occupant/,
  'messages/fate': /rooms\.localhost/,
  'messages/held': /in a room/,
  'messages/inbox': /of a room|has read the archive/,
  'messages/unsent': /its room/,
  'presence/farewells': all,
  'presence/long-sessions': /the room is told/,
  'presence/probes': /rooms\.localhost/,
  'presence/told': /in a room/,
  'privacy/relayed': all,
  'routing/error-author': /another server/,
  'routing/intercept': /rooms\.localhost/,
  'routing/iq': /rooms\.localhost/,
  'routing/unmodified': /from server to server/,
  'sessions/anonymous': all,
  'sessions/short-counts': /XEP-0013/,
  'stanzas/registries': all,
  'streams/silence': /another server/,
  'xml/entities': /from the archive/,
};

registerHooks({
  load(url, context, nextLoad) {
    if (!url.endsWith('/src/core/modules/all.ts')) return nextLoad(url, context);
    const source = 'export const modulesOf = (kernel, features) => [{ features }];';
    return { format: 'module', source, shortCircuit: true };
  },
});

beforeAll(async () => {
  const { createCore, kernelIn } = await import('../../src/core/server.ts');
  const { defaultConfig } = await import('../../src/core/config/config.ts');
  expect(kernelIn(createCore({ domain: 'localhost', ...defaultConfig }, []))?.modules).toEqual({});
});

beforeEach(({ task, skip }) => {
  const file = /test\/src\/core\/(.*)\.test\.ts$/.exec(task.file.name)?.[1] ?? '';
  skip(withModules[file]?.test(task.fullTestName) === true, 'it needs a module');
});
