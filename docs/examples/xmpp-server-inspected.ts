/** The server of xmpp-server.ts, with each login's machines in the inspector. @module */
import { Actors, startInspector } from 'waystate/inspector';
import { serve } from './xmpp-server.ts';

const actors = new Actors();
console.log((await startInspector({ actors })).address);
await serve(Number(process.argv[2] ?? 5280), actors.inspect);
