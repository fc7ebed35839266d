import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'waystate';

const http = createHttpServer({ requestTimeout: 0 }, (_request, response) => void response.end('the rest of the program'));
export const xmpp = await createServer({ http, ports: { c2s: false, c2sTls: false } });
http.listen(8080, '127.0.0.1');
