/** Saves what a worker has compiled, for the other workers and for the next run. Node would save it at
 *  exit, but vitest kills its workers. @module */
import { flushCompileCache } from 'node:module';
import { beforeAll } from 'vitest';

beforeAll(() => flushCompileCache());
