/** A setup file for tests that count the handles of their process. Vitest batches its reports with a timer, which may
 *  expire between two counts. Node doesn't count a timer that is unreferenced. @module */
import { createHook } from 'node:async_hooks';
import { getCallSites } from 'node:util';

createHook({
  init(_id, type, _trigger, resource) {
    if (type !== 'Timeout') return;
    const [, caller] = getCallSites().filter(({ scriptName }) => !scriptName.startsWith('node:'));
    if (caller?.scriptName.includes('/vitest/dist/chunks/run.')) (resource as NodeJS.Timeout).unref();
  },
}).enable();
