/// The functions of `pgcrypto`, over Bouncy Castle and Commons Codec.
@NullMarked
package io.quorate.sql.function.crypto;

import org.jspecify.annotations.NullMarked;
