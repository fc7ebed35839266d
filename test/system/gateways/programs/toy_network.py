"""A module for Slidge whose network has one contact, Romeo, and one group. Romeo answers each message, and then the
user "writes in the other app"."""

from slidge import BaseGateway, BaseSession, LegacyBookmarks, LegacyContact, LegacyMUC, LegacyRoster
from slidge.util.types import LegacyAttachment


class Contact(LegacyContact):
    async def update_info(self):
        self.name = "Romeo"
        self.is_friend = True
        self.online()

    async def on_message(self, message):
        self.send_text(f"You said: {message.body}")
        self.send_text("Written in the other app", carbon=True)
        await self.send_file(LegacyAttachment(name="rose.txt", data=b"a rose", content_type="text/plain"))


class Roster(LegacyRoster[Contact]):
    async def fill(self):
        yield await self.by_legacy_id("romeo")


class Group(LegacyMUC):
    async def update_info(self):
        self.name = "The feast"


class Bookmarks(LegacyBookmarks[Group]):
    async def fill(self):
        await (await self.by_legacy_id("feast")).add_to_bookmarks()


class Session(BaseSession[Roster, Bookmarks]):
    async def login(self):
        return "Connected"

    async def logout(self):
        pass


class Gateway(BaseGateway[Session]):
    COMPONENT_NAME = "Toy network"
    GROUPS = True

    async def validate(self, user_jid, registration_form):
        pass
