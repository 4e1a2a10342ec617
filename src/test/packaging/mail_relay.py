"""An SMTPS server that requires the README's login and appends each decoded message to WORK/shared/mail.

usage: mail_relay.py ADDRESS WORK
"""

import asyncio
import email
import email.policy
import ssl
import sys

from aiosmtpd.smtp import SMTP

address, work = sys.argv[1:]


class Mailbox:
    async def handle_DATA(self, server, session, envelope):
        message = email.message_from_bytes(envelope.content, policy=email.policy.default)
        with open(f"{work}/shared/mail", "a", encoding="utf-8") as mailbox:
            mailbox.write(f"Subject: {message['subject']}\n{message.get_body().get_content()}\n")
        return "250 OK"


def connection():
    return SMTP(
        Mailbox(),
        hostname="mail.example.com",
        auth_required=True,
        auth_require_tls=False,  # this option means STARTTLS
        auth_callback=lambda mechanism, user, password: (user, password) == (b"USER", b"PASSWORD"),
    )


async def serve():
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(f"{work}/mail.crt", f"{work}/mail.key")
    server = await asyncio.get_running_loop().create_server(connection, address, 465, ssl=tls)
    print("listening", flush=True)
    await server.serve_forever()


asyncio.run(serve())
