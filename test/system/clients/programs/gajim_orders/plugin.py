"""A plug-in for Gajim. It does what its user would do in its windows, by the same functions: a test sends an order as a line of JSON, and is answered in the
same way; the other end is ../../gajim.ts."""

import json
import os
from pathlib import Path

from gajim.common import app
from gajim.common.structs import OutgoingMessage
from gajim.plugins import GajimPlugin
from gi.repository import Gio
from nbxmpp.modules.user_avatar import Avatar


def module(account, name):
    return app.get_client(account).get_module(name)


def contact_of(account, jid):
    return module(account, "Contacts").get_contact(jid)


def encrypt(account, jid):
    """Chooses OMEMO for a chat, and looks for the keys of a contact.
    Answers how many of its devices can read what is written."""
    contact_of(account, jid).settings.set("encryption", "OMEMO")
    omemo = module(account, "OMEMO")
    omemo.request_devicelist(jid)
    devices = omemo.backend.get_devices(jid, without_self=True)
    return len(devices) - len(omemo.backend.devices_without_sessions(jid))


def say(account, jid, body):
    app.get_client(account).send_message(OutgoingMessage(account=account, contact=contact_of(account, jid), message=body, type_="chat"))


def send_file(account, jid, path):
    module(account, "HTTPUpload").send_file(contact_of(account, jid), Path(path))


def befriend(account, jid):
    """Wants to see a contact online, and lets it see this account."""
    module(account, "Presence").subscribe(jid, auto_auth=True)
    module(account, "Presence").subscribed(jid)


def set_picture(account, path, size):
    avatar = Avatar()
    avatar.add_image_source(Path(path).read_bytes(), "image/png", size, size)
    module(account, "UserAvatar").set_avatar(avatar, public=False)


def picture_of(account, jid):
    return contact_of(account, jid).avatar_sha


def create_room(account, room):
    """Makes a room, which Gajim bookmarks then."""
    module(account, "MUC").create(room, {"muc#roomconfig_roomname": "House"})


def is_in_room(account, room):
    data = module(account, "MUC").get_muc_data(room)
    return data is not None and data.state.is_joined


def join_room(account, room):
    """Gajim's accounts share their position in a room's archive. It is reset, as if each had a Gajim of its own."""
    if app.storage.archive.get_archive_infos(room) is not None:
        app.storage.archive.reset_archive_infos(room)
    module(account, "MUC").join(room)


def leave_room(account, room):
    module(account, "MUC").leave(room)


def add_member(account, room, jid):
    module(account, "MUC").set_affiliation(room, {jid: {"affiliation": "member"}})


def encrypt_in_room(account, room):
    """Chooses OMEMO for a room. Answers the other users for whom Gajim has keys and would encrypt."""
    contact_of(account, room).settings.set("encryption", "OMEMO")
    omemo = module(account, "OMEMO")
    return [jid for jid in omemo.backend.get_muc_members(room) if not omemo.are_keys_missing(jid)]


def say_in_room(account, room, body):
    message = OutgoingMessage(account=account, contact=contact_of(account, room), message=body, type_="groupchat")
    app.get_client(account).send_message(message)


orders = {order.__name__: order for order in (
    encrypt, say, send_file, befriend, set_picture, picture_of,
    create_room, is_in_room, join_room, leave_room, add_member, encrypt_in_room, say_in_room,
)}


def obey(_service, connection, _source):
    name, *given = json.loads(Gio.DataInputStream.new(connection.get_input_stream()).read_line_utf8(None)[0])
    try:
        answer = {"result": orders[name](*given)}
    except Exception as error:
        answer = {"problem": repr(error)}
    connection.get_output_stream().write_all(json.dumps(answer).encode(), None)
    connection.close(None)


class Orders(GajimPlugin):
    def init(self):
        self.description = "Does what a test asks for."
        self.service = Gio.SocketService()

    def activate(self):
        address = Gio.UnixSocketAddress.new(os.environ["HOME"] + "/orders")
        self.service.add_address(address, Gio.SocketType.STREAM, Gio.SocketProtocol.DEFAULT, None)
        self.service.connect("incoming", obey)
        self.service.start()
