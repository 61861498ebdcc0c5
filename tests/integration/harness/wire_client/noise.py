# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Noise_XXpsk0_25519_ChaChaPoly_SHA256, for both roles.
import hashlib
import hmac
import itertools
import os
import struct

from . import sodium
from .codec import Reader


class Cipher:
    """Noise's CipherState."""

    def __init__(self, key: bytes) -> None:
        self._key = key
        self._nonces = (struct.pack("<4xQ", count) for count in itertools.count())

    def encrypt(self, plaintext: bytes, additional: bytes = b"") -> bytes:
        return sodium.encrypt(self._key, next(self._nonces), additional, plaintext)

    def decrypt(self, ciphertext: bytes, additional: bytes = b"") -> bytes:
        return sodium.decrypt(self._key, next(self._nonces), additional, ciphertext)


class Handshake:
    """Noise's HandshakeState. Alternate `write` and `read` for three messages, then call `split`."""

    def __init__(self, initiator: bool, psk: bytes, prologue: bytes) -> None:
        self._initiator = initiator
        self._patterns = iter((["e"], ["e", "ee", "s", "es"], ["s", "se"]))
        self._secrets = {name: os.urandom(32) for name in "es"}
        self.local = {name: sodium.x25519(secret) for name, secret in self._secrets.items()}
        self.remote: dict[str, bytes] = {}
        self._hash = self._chaining_key = hashlib.sha256(b"Noise_XXpsk0_25519_ChaChaPoly_SHA256").digest()
        self._mix_hash(prologue)
        self._chaining_key, psk_hash, key = self._hkdf(psk, 3)
        self._mix_hash(psk_hash)
        self._cipher = Cipher(key)

    def write(self, payload: bytes) -> bytes:
        output = b""
        for token in next(self._patterns):
            if token == "e":
                output += self.local["e"]
                self._mix_key(self._mix_hash(self.local["e"]))
            elif token == "s":
                output += self._encrypt(self.local["s"])
            else:
                self._mix_shared_secret(token)
        return output + self._encrypt(payload)

    def read(self, data: bytes) -> bytes:
        reader = Reader(data)
        for token in next(self._patterns):
            if token == "e":
                self.remote["e"] = reader.take(32)
                self._mix_key(self._mix_hash(self.remote["e"]))
            elif token == "s":
                self.remote["s"] = self._decrypt(reader.take(48))
            else:
                self._mix_shared_secret(token)
        return self._decrypt(reader.rest)

    def split(self) -> tuple[Cipher, Cipher]:
        """The ciphers for sending and for receiving."""
        first, second = map(Cipher, self._hkdf(b"", 2))
        return (first, second) if self._initiator else (second, first)

    def _hkdf(self, material: bytes, count: int) -> list[bytes]:
        key, outputs = hmac.digest(self._chaining_key, material, "sha256"), [b""]
        for index in range(1, count + 1):
            outputs.append(hmac.digest(key, outputs[-1] + bytes([index]), "sha256"))
        return outputs[1:]

    def _mix_hash(self, data: bytes) -> bytes:
        self._hash = hashlib.sha256(self._hash + data).digest()
        return data

    def _mix_key(self, material: bytes) -> None:
        self._chaining_key, key = self._hkdf(material, 2)
        self._cipher = Cipher(key)

    def _mix_shared_secret(self, token: str) -> None:
        ours, theirs = (token[0], token[1]) if self._initiator else (token[1], token[0])
        self._mix_key(sodium.x25519(self._secrets[ours], self.remote[theirs]))

    def _encrypt(self, plaintext: bytes) -> bytes:
        return self._mix_hash(self._cipher.encrypt(plaintext, self._hash))

    def _decrypt(self, ciphertext: bytes) -> bytes:
        plaintext = self._cipher.decrypt(ciphertext, self._hash)
        self._mix_hash(ciphertext)
        return plaintext
