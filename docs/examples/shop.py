"""A shop in which the buyer and the seller of each order chat. docs/guides/backend.md shows how to run it.

python3 shop.py serve                  serves the pages, and takes webhooks
python3 shop.py offer ORDER EUROS      sends the seller's price
python3 shop.py correct ORDER EUROS    corrects it
"""

import json
import os
import re
import sys
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import unquote
from urllib.request import Request, urlopen

import jwt
from standardwebhooks import Webhook, WebhookVerificationError

PORT = int(os.environ.get("PORT", "8000"))
API = os.environ.get("CHAT_API", "http://127.0.0.1:5284/api/v1")
WEBSOCKET = os.environ.get("CHAT_WEBSOCKET", "ws://127.0.0.1:5280/xmpp-websocket")
API_TOKEN = json.loads(Path("token.json").read_text())["token"]
JWT_SECRET = Path("jwt.secret").read_text().strip()
WEBHOOK = Webhook(Path("webhook.secret").read_text().strip())

# A real shop keeps these in its database.
EMAILS = {"buyer": "juliet@mail.example", "seller": "romeo@mail.example"}
handled_events = set()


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


def account_of(role):
    return call("accounts/find", {"subject": EMAILS[role]})["account"]


def room_of(order):
    nicks = {account_of(role): role for role in ("buyer", "seller")}
    wanted = {"id": f"order-{order}", "name": f"Order {order}", "members": list(nicks), "nicks": nicks}
    return call("conversations/create", {**wanted, "subscribe": True})["room"]


def login_of(role, order):
    now = int(time.time())
    claims = {"iss": "shop", "aud": "chat", "sub": EMAILS[role], "iat": now, "exp": now + 3600}
    token = jwt.encode(claims, JWT_SECRET, "HS256")
    return {"service": WEBSOCKET, "jid": account_of(role), "token": token, "room": room_of(order), "nick": role}


def price_of(order, euros):
    content = {"body": f"The price is {euros} euros.", "data": {"euros": euros}}
    return {"from": account_of("seller"), "to": room_of(order), **content}


def offer(order, euros):
    return call("messages/send", {**price_of(order, euros), "nick": "seller", "idempotencyKey": "offer"})


def correct(order, euros):
    price = price_of(order, euros)
    for archive_id, message in messages_in(price["to"], price["from"]).items():
        if message["from"] == price["from"] and "data" in message:
            return call("messages/correct", {**price, "id": archive_id})
    raise ChatError(f"Order {order} has no offer.")


def messages_in(room, reader):
    """The newest version of each recent message, by its archiveId. The server has checked who may edit it."""
    messages = {}
    for item in reversed(call("messages/history", {"account": reader, "with": room, "limit": 200})["items"]):
        if "retracts" in item:
            messages.pop(item["original"], None)
        else:
            messages[item.get("original", item["archiveId"])] = item
    return messages


def view_of(role, room):
    """What a page shows. Users choose their nicks, so the author is told by the account."""
    reader = account_of(role)
    listed = call("conversations/list", {"account": reader, "with": room})["items"]
    return {
        "unread": sum(each["unread"] for each in listed),
        "messages": [
            {"id": key, "isOwn": each["from"] == reader, "text": each.get("body"), "files": each.get("attachments", [])}
            for key, each in messages_in(room, reader).items()
        ],
    }


def mark_as_read(role, room, archive_id):
    return call("conversations/markRead", {"account": account_of(role), "with": room, "archiveId": archive_id})


def take_webhook(body, headers):
    for event in WEBHOOK.verify(body, headers)["data"]["events"]:
        if event["type"] == "message.missed" and event["id"] not in handled_events:
            user, room = (unquote(event["data"][key].split("@")[0]) for key in ("user", "conversation"))
            print(f"E-mail to {user}: you have messages about {room.rpartition('+')[0]}.", flush=True)
            handled_events.add(event["id"])


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/strophe.js":
            return self.answer("text/javascript", Path("node_modules/strophe.js/dist/strophe.umd.min.js").read_bytes())
        if re.fullmatch(r"/(buyer|seller)/\d+", self.path):
            return self.answer("text/html", Path(__file__).with_suffix(".html").read_bytes())
        self.send_error(404)

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            result = self.result_of(body)
        except (WebhookVerificationError, ValueError):
            return self.send_error(401)
        except ChatError as error:
            return self.send_error(502, explain=str(error))
        self.send_error(404) if result is None else self.answer("application/json", json.dumps(result).encode())

    def result_of(self, body):
        # A real shop takes the role from the visitor's session, and checks that the order is hers.
        match self.path.split("/")[1:]:
            case ["buyer" | "seller" as role, order, "login"]:
                return login_of(role, order)
            case ["buyer" | "seller" as role, order, "view"]:
                return view_of(role, room_of(order))
            case ["buyer" | "seller" as role, order, "read"]:
                return mark_as_read(role, room_of(order), body.decode())
            case ["webhook"]:
                take_webhook(body, dict(self.headers))
                return {}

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
    match sys.argv[1:]:
        case ["serve"]:
            server = ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
            print(f"Open http://127.0.0.1:{PORT}/buyer/17 and http://127.0.0.1:{PORT}/seller/17", flush=True)
            with suppress(KeyboardInterrupt):
                server.serve_forever()
        case ["offer" | "correct" as command, order, euros] if euros.isdecimal():
            try:
                sent = (offer if command == "offer" else correct)(order, int(euros))
                print("Sent before." if sent["isDuplicate"] else "Sent.")
            except ChatError as error:
                sys.exit(str(error))
        case _:
            sys.exit(__doc__)
