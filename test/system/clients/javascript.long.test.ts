/** The client libraries that npm brings, over the transports that javascript.test.ts leaves out. @module */
import { otherRows, testRows } from './javascript.ts';

testRows(otherRows);
