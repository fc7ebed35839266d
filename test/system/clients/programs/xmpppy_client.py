"""xmpppy with its default settings as a program: TCP with STARTTLS. The other end is ../client.ts."""

import json
import select
import sys
from urllib.parse import urlsplit

import xmpp

# Standard output is for the protocol; what the library prints goes where errors go.
protocol, sys.stdout = sys.stdout, sys.stderr


def say(line):
    print(json.dumps(line), file=protocol, flush=True)


def tell(_, message):
    say({"saw": {"kind": "message", "from": str(message.getFrom()), "body": message.getBody()}})


class Commands:
    client = None

    def connect(self, login):
        client = xmpp.Client("localhost", debug=[])
        client.connect(("127.0.0.1", urlsplit(login["service"]).port), use_srv=False)
        if not client.auth(login["username"], login["password"]):
            raise PermissionError("The login was refused.")
        # Programs usually register their handlers only now, and so miss what came during the login.
        client.RegisterHandler("message", tell)
        if login["defaults"].get("roster"):
            client.getRoster()
        if login["defaults"]["presence"]:
            client.sendInitPresence(requestRoster=0)
        self.client = client
        return {"jid": client.Bind.bound[0]}

    def message(self, to, body):
        self.client.send(xmpp.Message(to, body, typ="chat"))

    def disconnect(self):
        client, self.client = self.client, None
        # The default handler raises at any end of the connection.
        client.UnregisterDisconnectHandler(client.DisconnectHandler)
        client.disconnect()


def main():
    commands = Commands()
    # `select` would not see a line that waits in a buffer.
    orders = open(0, "rb", buffering=0)
    while True:
        while commands.client and not select.select([orders], [], [], 0)[0]:
            commands.client.Process(0.01)
        if not (line := orders.readline()):
            return
        order = json.loads(line)
        try:
            say({"command": order["command"], "result": getattr(commands, order["name"])(*order["given"])})
        except Exception as error:
            say({"command": order["command"], "problem": repr(error)})


main()
