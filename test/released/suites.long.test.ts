/** The suite of the last release, on today's package. The earlier ones: suites.full.test.ts. @module */
import { isWhole } from '../support/effort.ts';
import { lastCommit, withHistory } from './history.ts';
import { testSuites } from './suites/check.ts';

withHistory('the tests and examples of the last release', () => testSuites([lastCommit], isWhole));
