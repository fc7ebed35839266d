/** What an import costs: `npm run bench -- --only import`. Writes an export with many archived messages in each format,
 *  imports it with the command line, and prints that process's peak resident memory and processor time. @module */
import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { fileURLToPath } from 'node:url';

const { values } = parseArgs({
  options: {
    messages: { type: 'string', default: '1000000' },
    users: { type: 'string', default: '10' },
    formats: { type: 'string', default: 'xep0227,prosody,ejabberd,hsqldb,postgres,mysql' },
  },
});
const [messages, users] = [Number(values.messages), Number(values.users)];
const body = 'But soft, what light through yonder window breaks? It is the east, and Juliet is the sun.';

interface Message {
  readonly id: string;
  readonly seconds: number;
  readonly user: string;
  readonly peer: string;
}

/** Where a format has an account's text, and what it writes before, for and after its messages. */
interface Format {
  readonly path: string;
  file(user: string): string;
  head(user: string, isFirst: boolean): string;
  message(message: Message): string;
  readonly tail: string;
}

const openfireTables =
  'CREATE TABLE ofUser (username text);\nCREATE TABLE ofMessageArchive '
  + '(messageID bigint, fromJID text, toJID text, sentDate bigint, stanza text, body text);\n';

/** A row of the archive of Openfire's plugin Monitoring. The peer is of another server, so it is one message. */
const openfireRow = ({ id, seconds, user, peer }: Message): string[] => [
  ...[String(seconds), `${peer}@verona.test`, `${user}@localhost`, String(seconds * 1000)],
  `<message type="chat" id="${id}" from="${peer}@verona.test/phone" to="${user}@localhost">`
    + `<body>${body}</body></message>`,
  body,
];
const valuesOf = (message: Message): string => `('${openfireRow(message).join("','")}')`;

/** @param first the line by which the format is recognised
 *  @param rows what stands before an account's messages */
const openfireHead = (first: string, rows: string) => (user: string, isFirst: boolean) =>
  `${isFirst ? `${first}\n${openfireTables}` : ''}INSERT INTO ofUser VALUES('${user}');\n${rows}`;

const formats: Readonly<Record<string, Format>> = {
  xep0227: {
    path: '',
    file: (user) => `${user}.xml`,
    head: (user) =>
      `<server-data xmlns='urn:xmpp:pie:0'><host jid='localhost'><user name='${user}'>`
      + "<archive xmlns='urn:xmpp:pie:0#mam'>",
    message: ({ id, seconds, user, peer }) =>
      `<result xmlns='urn:xmpp:mam:2' id='${id}'><forwarded xmlns='urn:xmpp:forward:0'>`
      + `<delay xmlns='urn:xmpp:delay' stamp='${new Date(seconds * 1000).toISOString()}'/>`
      + `<message xmlns='jabber:client' type='chat' id='${id}' from='${peer}@localhost/phone' to='${user}@localhost'>`
      + `<body>${body}</body></message></forwarded></result>`,
    tail: '</archive></user></host></server-data>',
  },
  prosody: {
    path: '',
    file: (user) => `localhost/archive/${user}.list`,
    head: () => '',
    message: ({ id, seconds, user, peer }) =>
      `item({\n{\n"${body}";\n["attr"] = {};\n["name"] = "body";\n};\n["when"] = ${seconds};\n["key"] = "${id}";\n`
      + `["name"] = "message";\n["attr"] = {\n["type"] = "chat";\n["id"] = "${id}";\n`
      + `["from"] = "${peer}@localhost/phone";\n["to"] = "${user}@localhost";\n};\n});\n`,
    tail: '',
  },
  ejabberd: {
    path: 'dump',
    file: () => 'dump',
    head: (_, isFirst) => (isFirst ? '{tables,[{archive_msg,[{attributes,[us,id,timestamp,packet]}]}]}.\n' : ''),
    message: ({ id, seconds, user, peer }) =>
      `{archive_msg,{<<"${user}">>,<<"localhost">>},<<"${id}">>,{${Math.floor(seconds / 1e6)},${seconds % 1e6},0},\n`
      + `    {xmlel,<<"message">>,[{<<"type">>,<<"chat">>},{<<"id">>,<<"${id}">>},\n`
      + `        {<<"from">>,<<"${peer}@localhost/phone">>},{<<"to">>,<<"${user}@localhost">>}],\n`
      + `        [{xmlel,<<"body">>,[],[{xmlcdata,<<"${body}">>}]}]}}.\n`,
    tail: '',
  },
  hsqldb: {
    path: '',
    file: () => 'openfire.script',
    head: openfireHead('CREATE SCHEMA PUBLIC AUTHORIZATION DBA', ''),
    message: (message) => `INSERT INTO OFMESSAGEARCHIVE VALUES${valuesOf(message)}\n`,
    tail: '',
  },
  postgres: {
    path: 'dump',
    file: () => 'dump',
    head: openfireHead("SET client_encoding = 'UTF8';", 'COPY ofmessagearchive FROM stdin;\n'),
    message: (message) => `${openfireRow(message).join('\t')}\n`,
    tail: '\\.\n',
  },
  // All messages of an account are one statement, which its row without a text ends.
  mysql: {
    path: 'dump',
    file: () => 'dump',
    head: openfireHead('/*!40101 SET NAMES utf8mb4 */;', 'INSERT INTO `ofMessageArchive` VALUES '),
    message: (message) => `${valuesOf(message).replaceAll('"', '\\"')},`,
    tail: "(0,'','',0,NULL,NULL);\n",
  },
};

function writeExport(folder: string, format: Format): void {
  for (let number = 0; number < users; number += 1) {
    const user = `user${number}`;
    const file = join(folder, format.file(user));
    mkdirSync(dirname(file), { recursive: true });
    const pieces = [format.head(user, number === 0)];
    for (let index = number; index < messages; index += users) {
      const id = hash('md5', String(index), 'base64url');
      pieces.push(format.message({ id, seconds: 1_700_000_000 + index, user, peer: `friend${index % 97}` }));
      if (pieces.length === 1_000) appendFileSync(file, pieces.splice(0).join(''));
    }
    appendFileSync(file, pieces.join('') + format.tail);
  }
}

const main = fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url));
const usage = 'data:text/javascript,process.on("exit",()=>console.log(JSON.stringify(process.resourceUsage())))';

for (const name of values.formats.split(',')) {
  const format = formats[name];
  if (format === undefined) throw new Error(`--formats takes ${Object.keys(formats).join(', ')}`);
  const folder = mkdtempSync(join(tmpdir(), 'waystate-bench-import-'));
  try {
    // Prosody's directory is recognised by the folder of its rosters.
    if (name === 'prosody') mkdirSync(join(folder, 'export/localhost/roster'), { recursive: true });
    writeExport(join(folder, 'export'), format);
    const command = ['import', join(folder, 'export', format.path), '--data', join(folder, 'data')];
    const { stdout, stderr } = spawnSync(process.execPath, ['--import', usage, main, ...command], { encoding: 'utf8' });
    if (!stdout.includes(`\n  ${messages} archived messages\n`)) throw new Error(`Not imported:\n${stdout}${stderr}`);
    const { maxRSS, userCPUTime, systemCPUTime } = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
    const seconds = ((userCPUTime + systemCPUTime) / 1e6).toFixed(0);
    console.log(`${name}: ${messages} messages, peak ${Math.round((maxRSS * 1024) / 1e6)} MB, ${seconds} s of CPU`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
