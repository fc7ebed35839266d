/** Perl's sendxmpp as a program: TCP with STARTTLS. It logs in, sends each line of its input to one address, and logs
 *  out. So the messages are collected, and it runs at `disconnect`. @module */
import { execFileSync } from 'node:child_process';
import { obey } from './obey.ts';

const options = ['--interactive', '--tls', '--tls-ca-path', process.env['SSL_CERT_FILE'] ?? ''];
let account: readonly string[] = [];
const inputs = new Map<string, string>();

obey({
  async connect({ service, username, password }) {
    account = ['--jserver', new URL(service).host, '--username', username, '--password', password];
    inputs.clear();
    return { jid: `${username}@localhost/sendxmpp`, mechanism: '' };
  },
  async message(to, body) {
    inputs.set(to, `${inputs.get(to) ?? ''}${body}\n`);
  },
  async disconnect() {
    for (const [to, input] of inputs) execFileSync('sendxmpp', [...options, ...account, to], { input });
  },
});
