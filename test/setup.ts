/** Runs before each test file, and makes its sources load sooner. @module */
import { flushCompileCache } from 'node:module';
import { beforeAll } from 'vitest';
import './resolver.ts';

// Node would save the cache at exit, but vitest kills its workers, and the others need it before then.
beforeAll(() => flushCompileCache());
