"""A shop that tells its customers about their orders by chat. docs/guides/backend.md shows how to run it.

python3 shop.py serve                  serves the page, and takes webhooks
python3 shop.py ship CUSTOMER ORDER    tells a customer that an order has shipped
"""

import json
import os
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import jwt
from standardwebhooks import Webhook, WebhookVerificationError

PORT = int(os.environ.get("PORT", "8000"))
API = os.environ.get("CHAT_API", "http://127.0.0.1:5284/api/v1")
WEBSOCKET = os.environ.get("CHAT_WEBSOCKET", "ws://127.0.0.1:5280/xmpp-websocket")
API_TOKEN = json.loads(Path("token.json").read_text())["token"]
JWT_SECRET = Path("jwt.secret").read_text().strip()
WEBHOOK = Webhook(Path("webhook.secret").read_text().strip())

handled_events = set()  # A real shop keeps these in its database.


class ChatError(Exception):
    """The chat server has refused a request, or can't be reached."""


def call(operation, arguments):
    """Performs an operation, and repeats it for half a minute while the chat server fails."""
    headers = {"Authorization": f"Bearer {API_TOKEN}", "Content-Type": "application/json"}
    request = Request(f"{API}/{operation}", json.dumps(arguments).encode(), headers)
    for pause in (0, 1, 2, 4, 8, 16):
        time.sleep(pause)
        try:
            with urlopen(request, timeout=30) as response:
                return json.load(response)
        except HTTPError as error:
            failure = error.read().decode()
            if error.code < 500:
                break
        except OSError as error:
            failure = error
    raise ChatError(f"{operation}: {failure}")


def login_of(customer):
    claims = {"iss": "shop", "aud": "chat", "sub": customer, "exp": int(time.time()) + 3600}
    return {"service": WEBSOCKET, "jid": f"{customer}@localhost", "token": jwt.encode(claims, JWT_SECRET, "HS256")}


def ship(customer, order):
    message = {"from": "shop", "to": customer, "body": f"Order {order} has shipped."}
    return call("messages/send", {**message, "idempotencyKey": f"{order} shipped"})


def conversations_of(customer):
    return [
        {"with": each["with"], "unread": each["unread"], "text": each["last"].get("body"), "id": each["last"].get("id")}
        for each in call("conversations/list", {"account": customer})["items"]
        if each["type"] == "chat"
    ]


def take_webhook(body, headers):
    for event in WEBHOOK.verify(body, headers)["data"]["events"]:
        if event["type"] == "message.sent" and event["id"] not in handled_events:
            for user in event["data"]["absent"]:
                print(f"E-mail to {user}: {event['data'].get('body')}", flush=True)
            handled_events.add(event["id"])


class Handler(BaseHTTPRequestHandler):
    customer = "juliet"  # A real shop takes this from the visitor's session.

    def do_GET(self):
        if self.path == "/":
            self.answer("text/html", Path(__file__).with_suffix(".html").read_bytes())
        elif self.path == "/strophe.js":
            self.answer("text/javascript", Path("node_modules/strophe.js/dist/strophe.umd.min.js").read_bytes())
        elif self.path == "/login":
            self.answer("application/json", json.dumps(login_of(self.customer)).encode())
        elif self.path == "/conversations":
            self.answer("application/json", json.dumps(conversations_of(self.customer)).encode())
        else:
            self.send_error(404)

    def do_POST(self):
        if self.path != "/webhook":
            return self.send_error(404)
        try:
            take_webhook(self.rfile.read(int(self.headers.get("Content-Length", 0))), dict(self.headers))
        except (WebhookVerificationError, ValueError):
            return self.send_error(401)
        self.answer("text/plain", b"")

    def answer(self, content_type, body):
        self.send_response(200)
        self.send_header("Content-Type", f"{content_type}; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Cache-Control", "no-store")
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        """Logs only errors, so that the e-mails stand out."""


if __name__ == "__main__":
    if sys.argv[1:] == ["serve"]:
        server = ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
        print(f"Open http://127.0.0.1:{PORT}/", flush=True)
        server.serve_forever()
    elif len(sys.argv) == 4 and sys.argv[1] == "ship":
        try:
            print("Sent before." if ship(*sys.argv[2:])["isDuplicate"] else "Sent.")
        except ChatError as error:
            sys.exit(str(error))
    else:
        sys.exit(__doc__)
