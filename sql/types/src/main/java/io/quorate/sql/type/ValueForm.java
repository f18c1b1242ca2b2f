package io.quorate.sql.type;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;

/// All forms of the values of one type that stands by itself: nothing in them depends on
/// other types. Such types are of the kind [TypeKind#CUSTOM].
///
/// @param <V> the Java class of the values
public abstract class ValueForm<V> {
    /// 22P02 where the text is none of a value.
    public abstract V parse(String text);

    public abstract String format(V value);

    // What clients send and get. Only a type that depends on the session overrides these four.

    public V parse(String text, SessionFormat session) {
        return parse(text);
    }

    public String format(V value, SessionFormat session) {
        return format(value);
    }

    public V receive(ByteReader in, SessionFormat session) {
        return read(in);
    }

    public void send(V value, ByteWriter out, SessionFormat session) {
        write(value, out);
    }

    /// The binary form, on the wire as in rows.
    public abstract void write(V value, ByteWriter out);

    /// 22P03 where the bytes are none of a value.
    public abstract V read(ByteReader in);

    /// Reads what [#write] stored, which is all that remains. It need not be checked like a client's bytes.
    public V readStored(ByteReader in) {
        return read(in);
    }

    /// Fits a value to the modifier of a type that takes one.
    public V fit(V value, int typmod) {
        return value;
    }

    /// Whether a key holds the whole value.
    public boolean hasExactKeys() {
        return true;
    }

    /// In the order of the values, and so that no key is the beginning of another.
    public abstract void writeKey(V value, ByteWriter out);

    public abstract V readKey(ByteReader in);

    public abstract int compare(V left, V right);
}
