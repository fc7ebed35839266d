/** The client libraries that npm brings, each over one transport, against `waystate serve` with SQLite. @module */
import { firstRows, testRows } from './javascript.ts';

testRows(firstRows);
