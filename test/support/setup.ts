/** Runs before each test file, gives its random tests a seed, and makes its sources load sooner. @module */
import { flushCompileCache } from 'node:module';
import * as fc from 'fast-check';
import { beforeAll } from 'vitest';
import './resolver.ts';

// A test that names no seed has this one, so that each run plays the same cases. `WAYSTATE_SEED` chooses others.
fc.configureGlobal({ seed: Number(process.env['WAYSTATE_SEED'] ?? 1) });

// Node would save the cache at exit, but vitest kills its workers, and the others need it before then.
beforeAll(() => flushCompileCache());
