/** `npm run cluster-demo`: PostgreSQL, NATS and three nodes on loopback. Two people chat over different nodes while one
 *  is killed. The last lines are counted from what their clients have seen, and where anything is lost the
 *  demonstration fails. @module */
import { readCommandLine } from '../../../properties/support/command-line.ts';
import { Judge } from '../faults/judge.ts';
import { missingPrograms } from '../faults/needs.ts';
import { Site } from '../faults/site.ts';
import { until } from '../faults/until.ts';
import { Correspondent } from './correspondent.ts';
import { Transcript } from './transcript.ts';

readCommandLine({
  name: 'cluster-demo',
  about: 'Starts three nodes on loopback, and kills one while two people chat. Needs PostgreSQL and NATS.',
  options: {},
});

const leaseMs = 3_000;
const transcript = new Transcript({
  colours: process.stdout.isTTY,
  write: (line) => void process.stdout.write(`${line}\n`),
});
const tell = (sentence: string): void => transcript.note(`${process.uptime().toFixed(1).padStart(7)} s  ${sentence}`);
const judge = new Judge();
const { totals } = judge;

/** Waits until so many more are heard than have been written. */
async function untilHeard(more: number): Promise<void> {
  const goal = totals.written + more;
  await until(() => (totals.heard >= goal ? [] : ['the chat does not go on']));
  tell(`${totals.heard} messages have arrived.`);
}

async function play(site: Site): Promise<void> {
  transcript.act('A node dies, and no message with it.');
  transcript.step('PostgreSQL, NATS and three nodes start on loopback.');
  await site.start();
  tell(`The nodes ${site.nodes.map(({ name }) => name).join(', ')} have shared out the accounts.`);
  const home = await site.homeOf('juliet@localhost');
  tell(`Juliet's account has its home at ${home}, Romeo's at ${await site.homeOf('romeo@localhost')}.`);

  transcript.step('They connect to different nodes, and each writes twenty messages a second.');
  const victim = site.nodes.findIndex(({ name }) => name === home);
  const romeo = new Correspondent('Romeo', victim, site, judge, tell);
  const juliet = new Correspondent('Juliet', (victim + 1) % site.nodes.length, site, judge, tell);
  for (const person of [romeo, juliet]) await person.enter();
  const chats = [setInterval(() => romeo.write(juliet), 50), setInterval(() => juliet.write(romeo), 50)];
  await untilHeard(60);

  transcript.step(
    `SIGKILL for ${home}, which has his connection and her session. Its lease lasts ${leaseMs / 1000} seconds.`,
  );
  await site.nodes[victim]?.stop('SIGKILL');
  let next = home;
  await until(async () => ((next = await site.homeOf('juliet@localhost')) === home ? ['no node takes over'] : []), 150);
  tell(`Juliet's account has its home at ${next} now.`);
  await untilHeard(60);

  transcript.step('They stop writing, and read their archives.');
  chats.forEach(clearInterval);
  await until(() => judge.owed());
  for (const person of [romeo, juliet]) await person.readArchive();
  for (const person of [romeo, juliet]) await person.leave();
}

const missing = missingPrograms();
if (missing !== undefined) {
  console.error(missing);
  process.exit(1);
}
// With one shard for each node, the two have different homes.
const site = new Site({ leaseMs, shards: 3, settings: { insecurePlain: true } });
const wrong = [
  ...(await site.unlessInterrupted(
    play(site).then(
      () => judge.verdict(),
      (error: Error) => [error.message],
    ),
  )),
  ...site.complaints,
];
transcript.conclude(
  `${totals.written} messages written, ${totals.acknowledged} acknowledged, `
    + `${totals.heard} arrived, ${totals.written - totals.heard} lost.`,
);
if (wrong.length > 0) transcript.conclude(`Failed: ${wrong.join('\n')}\nThe logs are in ${site.directory}`);
else
  transcript.conclude(
    'All came in order, and each is in both archives once. '
      + `${totals.heardAgain} came again with the same stanza-id, by which a client knows them.`,
  );
await site.dispose({ keepsLogs: wrong.length > 0 });
// The library leaves timers behind for connections that it has lost.
process.exit(wrong.length > 0 ? 1 : 0);
