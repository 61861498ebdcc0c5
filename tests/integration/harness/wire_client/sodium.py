# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The primitives that Python's standard library lacks, from the libsodium that peerkit needs anyway.
import ctypes
import ctypes.util
from ctypes import c_ulonglong

_library = ctypes.CDLL(ctypes.util.find_library("sodium") or "libsodium.so")
if _library.sodium_init() < 0:
    raise OSError("cannot initialize libsodium")

_CIPHER_BY_NONCE_SIZE = {12: "crypto_aead_chacha20poly1305_ietf", 24: "crypto_aead_xchacha20poly1305_ietf"}


class CryptoError(Exception):
    """A tag, signature or public key is invalid."""


def _call(function: str, output_size: int, *arguments: object) -> bytes:
    output = ctypes.create_string_buffer(output_size)
    if getattr(_library, function)(output, *arguments) != 0:
        raise CryptoError(function)
    return output.raw


def _sized(data: bytes) -> tuple[bytes, c_ulonglong]:
    return data, c_ulonglong(len(data))


def encrypt(key: bytes, nonce: bytes, additional: bytes, plaintext: bytes) -> bytes:
    function = _CIPHER_BY_NONCE_SIZE[len(nonce)] + "_encrypt"
    return _call(function, len(plaintext) + 16, None, *_sized(plaintext), *_sized(additional), None, nonce, key)


def decrypt(key: bytes, nonce: bytes, additional: bytes, ciphertext: bytes) -> bytes:
    function = _CIPHER_BY_NONCE_SIZE[len(nonce)] + "_decrypt"
    return _call(function, len(ciphertext) - 16, None, None, *_sized(ciphertext), *_sized(additional), nonce, key)


def x25519(secret: bytes, public: bytes = b"\x09" + bytes(31)) -> bytes:
    """The shared secret; with the default base point, the public key of `secret`."""
    return _call("crypto_scalarmult", 32, secret, public)


def signing_keys(seed: bytes) -> tuple[bytes, bytes]:
    """An Ed25519 public key and its secret key."""
    secret = ctypes.create_string_buffer(64)
    return _call("crypto_sign_seed_keypair", 32, secret, seed), secret.raw


def sign(secret: bytes, data: bytes) -> bytes:
    return _call("crypto_sign_detached", 64, None, *_sized(data), secret)


def verify(public: bytes, data: bytes, signature: bytes) -> None:
    if _library.crypto_sign_verify_detached(signature, *_sized(data), public) != 0:
        raise CryptoError("bad signature")


def siphash24(key: bytes, data: bytes) -> bytes:
    return _call("crypto_shorthash_siphash24", 8, *_sized(data), key)
