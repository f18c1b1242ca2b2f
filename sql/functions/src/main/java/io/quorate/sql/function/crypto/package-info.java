/// The functions of `pgcrypto`: digests, password hashes, raw ciphers and OpenPGP messages (RFC 4880).
///
/// Bouncy Castle provides the primitives and writes the packets, without a security provider. Its
/// high-level OpenPGP classes are not used: they draw their own random numbers, cannot be cancelled,
/// and do not tell apart the failures that PostgreSQL reports.
@NullMarked
package io.quorate.sql.function.crypto;

import org.jspecify.annotations.NullMarked;
