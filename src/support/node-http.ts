/** Node's HTTP module, without what `import` would bring along: it reads every export, `WebSocket` among them, and Node
 *  then loads its whole HTTP client: 12 MB of memory and 40 ms of each start, for nothing. `import type` from
 *  `node:http` costs nothing. @module */
import type { ServerResponse as Response } from 'node:http';

export const { createServer, request, ServerResponse, STATUS_CODES } = process.getBuiltinModule('node:http');
export type ServerResponse = Response;
