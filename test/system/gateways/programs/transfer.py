"""Juliet's slixmpp finds the proxy, and sends random bytes to Romeo's. Prints the hashes of what was sent and received.
Arguments: the port for clients, the password, the number of bytes."""

import asyncio
import hashlib
import json
import os
import sys

from slixmpp import ClientXMPP

port, password, size = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])


async def log_in(name):
    client = ClientXMPP(f"{name}@localhost/slixmpp", password)
    client.enable_direct_tls = client.enable_starttls = False
    client.enable_plaintext = True
    client["feature_mechanisms"].unencrypted_scram = True
    client.register_plugin("xep_0065", {"auto_accept": True})
    client.connect("127.0.0.1", port)
    await client.wait_until("session_start")
    return client


async def main():
    juliet, romeo = await asyncio.gather(log_in("juliet"), log_in("romeo"))
    # A session takes requests only from those who may see it.
    romeo.send_presence(pto=juliet.boundjid)
    await juliet.wait_until("presence_available")
    received = hashlib.sha256()
    closed = asyncio.Event()
    romeo.add_event_handler("socks5_data", received.update)
    romeo.add_event_handler("socks5_closed", lambda _: closed.set())
    content = os.urandom(size)
    stream = await juliet["xep_0065"].handshake(romeo.boundjid)
    await stream.write(content)
    stream.transport.write_eof()
    await closed.wait()
    print(json.dumps({"sent": hashlib.sha256(content).hexdigest(), "received": received.hexdigest()}))
    await asyncio.gather(juliet.disconnect(), romeo.disconnect())


asyncio.run(asyncio.wait_for(main(), 60))
