/** The machines inside npm's `node-xmpp-server`. That library keeps the TCP streams and the logins, and the stanza host
 *  takes each client from there. It has no TLS, contacts or rooms, and keeps messages in SQLite.
 *  Run `node node-xmpp-server.js 5222 messages.sqlite`, and log in as juliet, romeo or nurse with "secret". @module */
import { DatabaseSync } from 'node:sqlite';
import xmpp from 'node-xmpp-server';
import { createStanzaHost, sqliteAccountsStore } from 'waystate/accounts';

const users = new Set(['juliet', 'romeo', 'nurse'].map((name) => `${name}@localhost`));

const host = createStanzaHost({
  domain: 'localhost',
  store: sqliteAccountsStore(new DatabaseSync(process.argv[3] ?? ':memory:')),
  parse: xmpp.ltx.parse,
  hasUser: (user) => users.has(user),
  handle(stanza) {
    const { id, type, from } = stanza.attrs;
    if (type !== 'get' || stanza.getChild('query', 'jabber:iq:roster') === undefined) return false;
    return host.deliver(new xmpp.Element('iq', { id, type: 'result', to: from }).c('query', 'jabber:iq:roster').root());
  },
});
await host.start();

/** The library's parser, ltx, loses the text behind a CDATA section. So it gets each section as escaped text. */
function escapingCdata() {
  let [held, isInside] = ['', false];
  return (chunk) => {
    const text = held + chunk;
    // A delimiter may be cut in two.
    held = /(<(!(\[[CDAT]{0,5})?)?|\]\]?)$/.exec(text)?.[0] ?? '';
    return text.slice(0, text.length - held.length).replace(/<!\[CDATA\[|\]\]>|[<>&]/g, (token) => {
      if (token !== (isInside ? ']]>' : '<![CDATA[')) return isInside ? xmpp.ltx.escapeXMLText(token) : token;
      isInside = !isInside;
      return '';
    });
  };
}

function accept(socket) {
  const { session } = socket;
  const { connection } = session;
  let client;
  const close = () => (connection.closeStream(), socket.end());
  session.on('authenticate', (login, done) => {
    const isRight = users.has(String(login.jid)) && login.password === 'secret';
    done(isRight ? null : new Error('Wrong name or password'), isRight && login);
  });
  // After the login the host offers the features, and gets every element.
  session.once('auth-success', (user) => {
    session.sendFeatures = () => {
      connection.send(`<stream:features>${host.features}</stream:features>`);
      client ??= host.attach(String(user), {
        send: (xml) => connection.send(xml),
        close,
        destroy: () => socket.destroy(),
        pause: () => socket.pause(),
        resume: () => socket.resume(),
        unsent: () => socket.writableLength,
      });
    };
    connection.removeAllListeners('stanza').on('stanza', (element) => client?.receive(element));
  });
  // The library answers a closing tag at once. A route closes only after the user has been told that they left.
  connection.end = () => (client ? client.end() : close());
  connection.error = () => (client ? client.end('not-well-formed') : close());
  const escapeCdata = escapingCdata();
  connection.boundOnData = (text) => {
    try {
      connection.onData(escapeCdata(text));
    } catch {
      connection.error();
    }
  };
  socket.on('close', () => client?.lost());
  // The library leaves this to its own fork of reconnect-core, which is not on npm.
  connection.socket = socket.setEncoding('utf8').setNoDelay();
  connection.setupStream();
  connection.startParser();
}

const { server } = new xmpp.C2S.TCPServer({ domain: 'localhost', autostart: false });
server.on('connection', accept);
server.listen(Number(process.argv[2] ?? 5222), '127.0.0.1', () => console.log(`localhost:${server.address().port}`));

async function shutDown() {
  server.close();
  await host.stop();
  process.exit();
}
process.once('SIGINT', shutDown).once('SIGTERM', shutDown);
