/** The suites of all releases but the last, on today's package. That one: suites.long.test.ts. @module */
import { commits, withHistory } from './history.ts';
import { testSuites } from './suites/check.ts';

withHistory('the tests and examples of the earlier releases', () => testSuites(commits.slice(0, -1), true));
