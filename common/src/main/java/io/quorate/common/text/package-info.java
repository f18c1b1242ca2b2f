/// Converts text between UTF-8, which all stored text has, and the encodings of clients and files.
///
/// A *code* is the bytes of one character in an encoding, read as a big-endian number.
@NullMarked
package io.quorate.common.text;

import org.jspecify.annotations.NullMarked;
