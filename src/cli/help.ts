/** What the help of the commands says beside their options. @module */

/** Under every help. */
export const exitCodesText = `
Exit codes:
  0    done
  1    the command failed (port in use, no such account), or a replay differs from its trace
  2    the command line, the configuration or the trace is invalid
  3    not checked: guarantees could not run a part of the plugins or the configuration
  130  stopped at once by a second SIGINT
  143  stopped at once by a second SIGTERM`;

/** Under the help of the whole program. */
export const programText = `
To start a server: waystate serve

In a checkout of the sources, type "npm run waystate --" instead of "waystate",
and "npm start --" instead of "waystate serve".`;

/** Under the help of `serve`. */
export const serveText = `
Without options, the server serves localhost on the standard ports, on loopback
only. It stores all data and a self-signed certificate in ./data.

For localhost, the inspector and the console are on, and connections with other
servers are off; --s2s-port turns them on. For any other domain, those
connections are on; --inspector-port and --console-port turn the two pages on.

Examples:
  waystate serve
  waystate serve --demo                             two users chat in the browser
  waystate serve --memory --open-registration       to try your own client
  waystate serve --domain example.org --data /var/lib/waystate
  waystate serve --config /etc/waystate.json
  waystate serve --s2s-port 5269 --muc chat.localhost    with other servers

An option overrides the same key in the configuration file. A port is a number,
0 for any free port, or off.

--demo prints one link, and writes nothing to disk. It takes only --http-port,
--inspector-port and --log-level, and refuses a configuration file and every
other option or WAYSTATE__ variable.

SIGTERM and SIGINT close all sessions and stop the server; a second signal stops
it at once. SIGHUP reloads the configuration file and the certificates.`;

/** Under the help of `guarantees`. */
export const guaranteesText = `
The command opens none of the server's ports, and not its store. It starts and
stops your plugins many times, with test users, so they reach your backends.
A failure is told as a story, and saved in ./traces; the exit code is 1. If a
part of your setup can't be run, the result is "not checked", with exit code 3.

Examples:
  waystate guarantees --config /etc/waystate.json
  waystate guarantees --config /etc/waystate.json --seed 7 --path first:3:0:2`;

/** Under the help of `status`. */
export const statusText = `
Run the command on the machine of any node, as the user of the server. The exit code
is 0 only if every node answers and every shard is served.

Examples:
  waystate status
  waystate status --config /etc/waystate.json --json`;

/** Under the help of `admin`. */
export const adminText = `
Run the command on the machine of any node, as the user of the server.

Examples:
  waystate admin accounts list --search jul
  waystate admin rooms create lobby --name Lobby --members-only
  waystate admin sessions list --json
  waystate admin rooms configure --help`;

/** Under the help of `invite`. */
export const inviteText = `
The invitee opens the xmpp: link, or scans the code, with an XMPP client and chooses a password.
The web link is for a person who has no client yet.
A new invitation for a name replaces the old one, after a question.

Examples:
  waystate invite
  waystate invite romeo --contact juliet --config /etc/waystate.json`;

/** Under the help of `check`. */
export const checkText = `
Run the command as the user of the server, with the options of serve. The server may
be running; then the command also tries the addresses at a proxy. It changes nothing.
The exit code is 1 if there is an error, and 0 if there are only warnings.

Examples:
  waystate check --config /etc/waystate.json
  waystate check --config /etc/waystate.json --resolver 192.0.2.53`;

/** Under the help of `replay`. */
export const replayText = `
On a terminal, the replay pauses after each step. Press Enter for the next step, a for
all remaining steps, or q to quit.

Examples:
  waystate replay traces/session.jsonl
  waystate replay --json traces/session.jsonl | head`;

/** Under the help of `inspect`. */
export const inspectText = `
To find its machines, the command may run a file and all that it imports. Where that
fails, it reads the source. For code that you don't trust, give --no-run.

Examples:
  waystate inspect                                      the two guarantees, machines and traces
  waystate inspect src/machines.ts                      your machines; reloads when they change
  waystate inspect . --no-run                           all machines of a project
  waystate inspect src/machines.ts --svg diagrams       one SVG file for each
  waystate inspect traces/session.jsonl
  waystate inspect traces/session.jsonl --html a.html   to share the trace
  waystate inspect --listen                             the actors of any program with XState 5`;

/** Under the help of `verify`. */
export const verifyText = `
Without --i-run-this-server, the command checks only servers on this machine. It sends
hundreds of messages between its accounts: don't check servers that others run.

A password in an option is visible to every user of the machine. For accounts that matter,
set WAYSTATE_VERIFY_ACCOUNTS instead.

The exit code is 1 if the server fails a theorem.

Examples:
  waystate verify localhost:5222 --accounts a:secret,b:secret,c:secret
  waystate verify localhost:5222 --register --profile strict --traces traces
  waystate verify 127.0.0.1:5222 --domain example.org --register --junit verify.xml
  waystate verify ws://localhost:5280/xmpp-websocket --register
  waystate verify localhost:5222 --register --as-server s2.test`;

/** Under the help of `export`. */
export const exportText = `
To implement a machine in another language, use table and golden: table describes the
machine, and golden has traces that test the implementation. composition has the joined
machines of a resource, and golden without --machine has vectors for them. promela is
one model of all machines together. bundle is one script that runs the machines in an
embedded JavaScript engine, such as GraalJS on the JVM.

Examples:
  waystate export --format scxml --out machines
  waystate export --format table --format golden --machine route --out machines
  waystate export --format composition --format golden --out machines
  waystate export --format bundle --out machines
  waystate export src/door.ts --format mermaid --out diagrams`;

/** Under the help of `account move`. */
export const moveText = `
Stop the server first. The command also replaces the old addresses in rosters, rooms,
privacy lists and stored messages. Users of other servers know only the old addresses.

Examples:
  waystate account move old.example new.example --dry-run
  waystate account move old.example new.example --config /etc/waystate.json`;

/** Under the help of `store copy`. */
export const copyText = `
Stop the server first. The command copies everything or nothing, and the old store keeps
its data. The secret, the certificates and uploaded files stay in the data directory.

Examples:
  waystate store copy /var/lib/waystate postgres://waystate@localhost/waystate
  waystate store copy postgres://waystate@localhost/waystate /var/lib/waystate`;

/** Under the help of `import`. */
export const importText = `
Stop both servers first. The command detects the format: XEP-0227, Openfire's database or own
export, Prosody's data directory, or a file from "ejabberdctl dump". It never changes an
existing account, and a broken file imports nothing. See docs/guides/import.md.

Examples:
  waystate import /var/lib/prosody --domain example.org --data /var/lib/waystate --dry-run
  waystate import dump.txt --config /etc/waystate.json`;

/** Under the help of `store export`. */
export const storeExportText = `
Stop the server first. Each account becomes a file USER@DOMAIN.xml, which Prosody and
"waystate import" can read. The format has no rooms; to keep everything, use store backup.

Examples:
  waystate store export accounts --config /etc/waystate.json
  waystate store export juliet --account juliet@localhost`;

/** Under the help of `store backup`. */
export const backupText = `
The server may be running. The backup has the store, from SQLite or PostgreSQL, the
secret, the self-signed certificate and uploaded files. Only this user can read it.

Example:
  waystate store backup /backup/waystate-2027-01-31 --config /etc/waystate.json`;

/** Under the help of `store restore`. */
export const restoreText = `
Stop the server first. The command checks the backup before it changes anything, and
keeps the data that it replaces in a folder of the data directory.

Example:
  waystate store restore /backup/waystate-2027-01-31 --config /etc/waystate.json`;

/** Under the help of the commands that set a password. */
export const passwordText = `
The command asks for the password and doesn't display it. In a script, use
--password-stdin or the environment variable WAYSTATE_PASSWORD. No option takes the
password itself, because every user of the machine can read the list of processes.

Examples:
  waystate account add juliet@localhost
  waystate account add juliet@localhost --generate
  pass xmpp/juliet | waystate account passwd juliet@localhost --password-stdin`;
