"""Lists the peers of an open cluster over Cap'n Proto, as docs/internals/protocol.md specifies: list_peers.py HOST PORT

Needs pycapnp and cryptography. It accepts any node that proves a key, and prints that node's id.
"""

import asyncio
import datetime
import hashlib
import pathlib
import ssl
import sys
import tempfile
from typing import Any

import capnp  # type: ignore[import-untyped]
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat, load_der_public_key

NAMESPACE = "ww"
EXTENSION = x509.ObjectIdentifier("1.3.6.1.4.1.53594.1.1")
SCHEMAS = pathlib.Path(__file__).resolve().parents[2] / "Protocol/schemas"
session_capnp = capnp.load(str(SCHEMAS / "session.capnp"), imports=[str(SCHEMAS)])
view_capnp = capnp.load(str(SCHEMAS / "view.capnp"), imports=[str(SCHEMAS)])

identity = ed25519.Ed25519PrivateKey.generate()
public_key = b"\x08\x01\x12\x20" + identity.public_key().public_bytes_raw()


def sized(data: bytes) -> bytes:
    """The data after its length as a varint. The DER in this file is short enough to have the same form."""
    size = len(data)
    return bytes([size] if size < 128 else [size & 127 | 128, size >> 7]) + data


def signed_by_identity(key: Any) -> bytes:
    return b"libp2p-tls-handshake:" + key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)


def make_tls() -> tuple[ssl.SSLContext, bytes]:
    """Returns the client's TLS settings and its certificate."""
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name.from_rfc4514_string("CN=ww")
    now, day = datetime.datetime.now(datetime.UTC), datetime.timedelta(days=1)
    proof = b"\x30" + sized(b"\x04" + sized(public_key) + b"\x04" + sized(identity.sign(signed_by_identity(key.public_key()))))
    certificate = (
        x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(), now - day, now + day)
        .add_extension(x509.UnrecognizedExtension(EXTENSION, proof), critical=False)
        .sign(key, hashes.SHA256())
    )
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.minimum_version, tls.check_hostname, tls.verify_mode = ssl.TLSVersion.TLSv1_3, False, ssl.CERT_NONE
    tls.set_alpn_protocols([f"ww/1/{NAMESPACE}"])
    with tempfile.TemporaryDirectory() as folder:
        pem = pathlib.Path(folder, "tls.pem")
        pem.write_bytes(certificate.public_bytes(Encoding.PEM) + key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
        tls.load_cert_chain(pem)
    return tls, certificate.public_bytes(Encoding.DER)


def prove_node(der: bytes) -> bytes:
    """Returns the peer id of a node whose identity is a P-256 key, which is the default."""
    certificate = x509.load_der_x509_certificate(der)
    proof = certificate.extensions.get_extension_for_oid(EXTENSION).value.public_bytes()
    key, signature = proof[5 : 5 + proof[4]], proof[7 + proof[4] :]
    node: Any = load_der_public_key(key[4:])
    node.verify(signature, signed_by_identity(certificate.public_key()), ec.ECDSA(hashes.SHA256()))
    return b"\x12\x20" + hashlib.sha256(key).digest()


class Signer(session_capnp.Signer.Server):  # type: ignore[name-defined]
    def __init__(self, node: bytes, own: bytes) -> None:
        binding = hashlib.sha256(b"ww-channel-binding:" + hashlib.sha256(node).digest() + hashlib.sha256(own).digest()).digest()
        self.expected = binding + sized(prove_node(node)) + NAMESPACE.encode()

    async def sign(self, challenge: bytes, **_: Any) -> bytes:
        challenge, kind = bytes(challenge), b"\xde\xea"
        if challenge[32:] != self.expected:
            raise ValueError("the challenge belongs to another connection")
        signature = identity.sign(sized(b"ww.auth") + sized(kind) + sized(challenge))
        return b"\x0a" + sized(public_key) + b"\x12" + sized(kind) + b"\x1a" + sized(challenge) + b"\x2a" + sized(signature)


class Printer(view_capnp.View.Handler.Server):  # type: ignore[name-defined]
    async def recv(self, records: Any, **_: Any) -> None:
        for record in records:
            print(record.peer, repr(record.host))


async def main(host: str, port: int) -> None:
    tls, own = make_tls()
    node = b""

    class Connection(ssl.SSLObject):
        """Keeps the node's certificate, which pycapnp's stream does not show."""

        def do_handshake(self) -> None:
            nonlocal node
            super().do_handshake()
            node = self.getpeercert(binary_form=True) or b""

    tls.sslobject_class = Connection
    client = capnp.TwoPartyClient(await capnp.AsyncIoStream.create_connection(host, port, ssl=tls))
    login = await client.bootstrap().cast_as(session_capnp.Terminal).login(account=Signer(node, own), textPeerIds=True)
    print("connected to", login.session.local.peer)
    await login.session.view.iter(handler=Printer())


asyncio.run(asyncio.wait_for(capnp.run(main(sys.argv[1], int(sys.argv[2]))), timeout=30))
