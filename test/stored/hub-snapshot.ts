/** Has made hub-0.3.0.json, by `node test/stored/hub-snapshot.ts CHECKOUT`, where CHECKOUT is one of release 0.3.0:
 *  the snapshot of that release's hub, and what its clients have saved. @module */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Network } from '../src/hub/network.ts';
import { namedCheckout, writeJson } from './filling.ts';

const load = async (name: string) =>
  (await import(pathToFileURL(join(namedCheckout(), 'machines/embedding', name)).href)) as Network['makers'];
const [{ createHub }, { createHubClient }] = [await load('hub.ts'), await load('client.ts')];

const net = new Network({}, { createHub, createHubClient });
const [juliet, romeo] = await net.connect('juliet', 'romeo');
for (const { client } of [juliet, romeo]) void client.join('ball');
void romeo.client.setStatus('away');
void juliet.client.send({ user: 'romeo' }, 'handled');
await net.settle();
await net.cut(romeo);
void juliet.client.send({ user: 'romeo' }, 'to Romeo');
void juliet.client.send({ room: 'ball' }, 'to the ball');
void juliet.client.send({ user: 'nurse' }, 'stored');
await net.settle();
void romeo.client.send({ user: 'juliet' }, 'unsent');
const clients = { juliet: juliet.client.stop(), romeo: romeo.client.stop() };
writeJson(join(import.meta.dirname, 'hub-0.3.0.json'), { snapshot: await net.hub.stop(), clients });
