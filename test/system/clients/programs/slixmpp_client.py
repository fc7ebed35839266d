"""slixmpp, a Python library, as a program: TCP with STARTTLS and direct TLS. It takes commands as lines
of JSON and tells what it sees in the same way; the other end is ../client.ts."""

import asyncio
import base64
import contextlib
import io
import json
import logging
import os
import sys
from urllib.parse import urlsplit

from slixmpp import ClientXMPP, __version_info__
from slixmpp.exceptions import IqError
from slixmpp.jid import InvalidJID
from slixmpp.xmlstream import ET

logging.basicConfig(level=logging.ERROR, stream=sys.stderr)
# Standard output is for the protocol; what the library prints goes where errors go.
protocol, sys.stdout = sys.stdout, sys.stderr


def say(line):
    print(json.dumps(line), file=protocol, flush=True)


def saw(kind, **facts):
    say({"saw": {"kind": kind, **{name: value for name, value in facts.items() if value}}})


class Client(ClientXMPP):
    def __init__(self, login):
        domain = login.get("domain", "localhost")
        resource = f"/{login['resource']}" if "resource" in login else ""
        super().__init__(f"{login['username']}@{domain}{resource}", login["password"])
        self.service = urlsplit(login["service"])
        self.ca_certs = os.environ["SSL_CERT_FILE"]
        defaults = login.get("defaults", {})
        if not defaults:
            # Requests are the test's to answer.
            self.auto_authorize = self.auto_subscribe = None
            for plugin in ("xep_0045", "xep_0050", "xep_0059", "xep_0203", "xep_0280", "xep_0313", "xep_0359"):
                self.register_plugin(plugin)
        if defaults.get("acknowledges"):
            self.register_plugin("xep_0198")
        self.here = asyncio.Event()
        self.resumes = login.get("resumes", False)
        # What it can come back to begins a little after the session.
        self.beginning = "sm_enabled" if self.resumes else "session_start"
        self.add_event_handler(self.beginning, lambda _: self.here.set())
        if self.resumes:
            self.register_plugin("xep_0198")
            self.add_event_handler("session_resumed", lambda _: self.here.set())
        self.add_event_handler("message", self.tell_message)
        for copy in ("sent", "received"):
            self.add_event_handler(f"carbon_{copy}", lambda message, copy=copy: self.tell_message(message[f"carbon_{copy}"], copy))
        self.add_event_handler("presence", lambda presence: saw("presence", **{"from": str(presence["from"]), "type": kind_of(presence), "picture": picture_in(presence)}))
        self.add_event_handler("roster_update", self.tell_push)

    async def enter(self):
        started = asyncio.get_running_loop().create_future()
        self.add_event_handler(self.beginning, lambda _: started.set_result(None), disposable=True)
        self.reach()
        await started
        return {"jid": str(self.boundjid), "mechanism": self["feature_mechanisms"].mech.name}

    def reach(self):
        # A number: for a name it would look up the port, too. The certificate is checked for the domain.
        address = ("127.0.0.1", self.service.port)
        is_direct = self.service.scheme == "xmpps"
        if __version_info__ < (1, 9):
            self.connect(address, use_ssl=is_direct)
        else:
            self.enable_direct_tls, self.enable_starttls = is_direct, not is_direct
            self.connect(*address)

    def connection_lost(self, exception):
        # Not on the event "disconnected": a broken TLS handshake has two, and two attempts at once block each other.
        super().connection_lost(exception)
        if self.resumes:
            self.here.clear()
            self.loop.call_later(0.01, self.reach)

    def recv_stanza(self, stanza):
        # The library knows only the addresses of RFC 6122, and drops its connection on a nick with an emoji.
        with contextlib.suppress(InvalidJID):
            super().recv_stanza(stanza)

    def keeps(self, stanza):
        return not self.resumes or any(kept is stanza for _, kept in self["xep_0198"].unacked_queue)

    def tell_message(self, message, copy=None):
        delay = message.xml.find("{urn:xmpp:delay}delay")
        archive = message["from"].bare if message["type"] == "groupchat" else self.boundjid.bare
        known = {mark.get("by"): mark.get("id") for mark in message.xml.findall("{urn:xmpp:sid:0}stanza-id")}
        stamp = None if delay is None else delay.get("stamp")
        saw("message", **{"from": str(message["from"]), "body": message["body"], "delay": stamp, "id": known.get(archive), "copy": copy})

    def tell_push(self, iq):
        if iq["type"] != "set":
            return
        for jid, item in iq["roster"]["items"].items():
            saw("push", jid=str(jid), name=item["name"], subscription=item["subscription"])


def kind_of(presence):
    return presence.xml.get("type") or "available"


def picture_in(presence):
    photo = presence.xml.find("{vcard-temp:x:update}x/{vcard-temp:x:update}photo")
    return None if photo is None else photo.text


def text_element(text):
    element = ET.Element("{urn:example}text")
    element.text = text
    return element


class Commands:
    client = None

    async def connect(self, login):
        self.client = Client(login)
        session = await self.client.enter()
        defaults = login.get("defaults", {})
        if defaults.get("roster"):
            await self.client.get_roster()
        if defaults.get("presence"):
            self.client.send_presence()
        return session

    async def relapse(self):
        gone = self.until_disconnected()
        self.client.abort()
        await gone
        return await self.client.enter()

    async def disconnect(self):
        gone = self.until_disconnected()
        self.client.disconnect()
        await gone

    def until_disconnected(self):
        gone = asyncio.get_running_loop().create_future()
        self.client.add_event_handler("disconnected", lambda _: gone.set_result(None), disposable=True)
        return gone

    async def message(self, to, body):
        message = self.client.make_message(mto=to, mbody=body, mtype="chat")
        # What it is given while the connection breaks is lost; what it keeps until that is acknowledged is not.
        is_kept = False
        while not is_kept:
            await self.client.here.wait()
            message.send()
            await self.client.waiting_queue.join()
            is_kept = self.client.keeps(message)

    async def presence(self, kind=None, to=None):
        self.client.send_presence(ptype=kind, pto=to)

    async def roster(self):
        # What has not changed since is answered with nothing (RFC 6121 §2.6.3): the library knows it.
        await self.client.get_roster()
        contacts = self.client.client_roster
        own = self.client.boundjid.bare
        return [{"jid": jid, "name": contacts[jid]["name"], "subscription": contacts[jid]["subscription"]} for jid in contacts if jid != own]

    async def setContact(self, jid, name):
        iq = self.client.make_iq_set()
        iq["roster"]["items"] = {jid: {"name": name}}
        await iq.send()

    async def enableCopies(self):
        await self.client["xep_0280"].enable()

    async def history(self, of=None):
        results = [message["mam_result"] async for message in self.client["xep_0313"].iterate(jid=of)]
        messages = [(result["id"], result["forwarded"]["stanza"]) for result in results]
        return [{"id": id, "from": str(message["from"]), "body": message["body"]} for id, message in messages if message["body"]]

    async def upload(self, name, text):
        # The search of Debian's version fails with Debian's Python; what it looks for is found here.
        disco, domain = self.client["xep_0030"], self.client.boundjid.domain
        for jid, _, _ in (await disco.get_items(jid=domain))["disco_items"]["items"]:
            identities = (await disco.get_info(jid=jid))["disco_info"]["identities"]
            if any((category, kind) == ("store", "file") for category, kind, *_ in identities):
                # Only here: it needs aiohttp.
                self.client.register_plugin("xep_0363", {"upload_service": jid})
        return await self.client["xep_0363"].upload_file(name, input_file=io.BytesIO(text.encode()))

    def plugin(self, name):
        """Those that are used by few tests say more in presence, and ask for more."""
        self.client.register_plugin(name)
        return self.client[name]

    async def hear(self, node):
        self.plugin("xep_0163").add_interest(node)
        self.client.add_event_handler("pubsub_publish", self.tell_event)
        self.client.add_event_handler("pubsub_retract", self.tell_event)
        # What it announces from its next presence on.
        await self.client["xep_0115"].update_caps(broadcast=False)

    def tell_event(self, message):
        items = message["pubsub_event"]["items"]
        # The library is going through them itself, and would begin again.
        for item in items.iterables:
            text = "".join(item.xml.itertext())
            saw("event", **{"from": str(message["from"]), "node": items["node"], "id": item["id"], "body": text})

    def options(self, kind, fields):
        form = self.plugin("xep_0004").make_form(ftype="submit")
        form.add_field(var="FORM_TYPE", ftype="hidden", value=f"http://jabber.org/protocol/pubsub#{kind}")
        for name, value in fields.items():
            form.add_field(var=f"pubsub#{name}", value=value)
        return form

    async def publish(self, node, id, text, options):
        nodes, own = self.plugin("xep_0060"), self.client.boundjid.bare

        async def attempt():
            await nodes.publish(own, node, id=id, payload=text_element(text), options=self.options("publish-options", options))

        try:
            await attempt()
            return False
        except IqError as error:
            if error.iq.xml.find(".//{http://jabber.org/protocol/pubsub#errors}precondition-not-met") is None:
                raise
        form = (await nodes.get_node_config(own, node))["pubsub_owner"]["configure"]["form"]
        form["type"] = "submit"
        form["values"] = {**form["values"], **{f"pubsub#{name}": value for name, value in options.items()}}
        await nodes.set_node_config(own, node, form)
        await attempt()
        return True

    async def read(self, of, node):
        items = (await self.plugin("xep_0060").get_items(of, node))["pubsub"]["items"]
        return ["".join(item.xml.itertext()) for item in items]

    async def bookmark(self, where, room):
        bookmarks = await self.read_bookmarks(where)
        bookmarks.add_conference(room, "Romeo", autojoin=True)
        await self.client["xep_0048"].set_bookmarks(bookmarks, method=where)

    async def bookmarks(self, where):
        return [conference["jid"] for conference in (await self.read_bookmarks(where))["conferences"]]

    async def read_bookmarks(self, where):
        plugin = self.plugin("xep_0048")
        try:
            answer = await plugin.get_bookmarks(method=where)
        except IqError as error:
            if error.condition != "item-not-found":
                raise
            return plugin.stanza.Bookmarks()
        return answer["private"]["bookmarks"] if where == "xep_0049" else answer["pubsub"]["items"]["item"]["bookmarks"]

    async def showPicture(self, where, picture):
        data = base64.b64decode(picture)
        if where == "xep_0153":
            return await self.plugin("xep_0153").set_avatar(avatar=data, mtype="image/png") and None
        avatars = self.plugin("xep_0084")
        await avatars.publish_avatar(data)
        await avatars.publish_avatar_metadata({"id": avatars.generate_id(data), "type": "image/png", "bytes": len(data)})

    async def pictureOf(self, where, jid):
        if where == "xep_0153":
            data = (await self.plugin("xep_0054").get_vcard(jid))["vcard_temp"]["PHOTO"]["BINVAL"]
        else:
            nodes = self.plugin("xep_0060")
            items = (await nodes.get_items(jid, "urn:xmpp:avatar:metadata", max_items=1))["pubsub"]["items"]
            data = (await self.plugin("xep_0084").retrieve_avatar(jid, items["item"]["id"]))["pubsub"]["items"]["item"]["avatar_data"]["value"]
        return base64.b64encode(data).decode()

    async def enter(self, room, nick):
        await self.client["xep_0045"].join_muc_wait(room, nick)

    async def keep(self, room):
        form = await self.client["xep_0045"].get_room_config(room)
        form["type"] = "submit"
        form["values"] = {**form["values"], "muc#roomconfig_persistentroom": True}
        await self.client["xep_0045"].set_room_config(room, form)

    async def say(self, room, body):
        self.client.send_message(mto=room, mbody=body, mtype="groupchat")

    async def commands(self):
        answer = await self.client["xep_0050"].get_commands(jid="localhost")
        return [node for _, node, _ in answer["disco_items"]["items"]]

    async def run(self, node, values=None):
        plugin = self.client["xep_0050"]
        done = asyncio.get_running_loop().create_future()

        def fill(iq, session):
            if iq["command"]["status"] == "completed":
                return finish(iq, session)
            form = iq["command"]["form"]
            form["type"] = "submit"
            form["values"] = {**form["values"], **(values or {})}
            session.update(payload=form, next=finish)
            plugin.complete_command(session)

        def finish(iq, session):
            done.set_result([text for _, text in iq["command"]["notes"]])

        plugin.start_command("localhost", node, {"next": fill, "error": lambda iq, _: done.set_exception(Exception(iq["error"]["condition"]))})
        return await done


async def main():
    reader = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    commands = Commands()
    while line := await reader.readline():
        order = json.loads(line)
        try:
            result = await getattr(commands, order["name"])(*order["given"])
            say({"command": order["command"], "result": result})
        except Exception as error:
            say({"command": order["command"], "problem": repr(error)})


asyncio.run(main())
