package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.ValueForm;

/// The stored forms of a type whose values are strings, and which has no order in SQL.
abstract class UnorderedTextForm extends ValueForm<String> {
    @Override
    public void write(String value, ByteWriter out) {
        out.putUtf8(value);
    }

    @Override
    public String readStored(ByteReader in) {
        return in.getRaw(in.remaining()).toUtf8();
    }

    @Override
    public void writeKey(String value, ByteWriter out) {
        out.putString(value);
    }

    @Override
    public String readKey(ByteReader in) {
        return in.getString();
    }

    /// The order of the keys, which SQL does not offer.
    @Override
    public int compare(String left, String right) {
        return keyOf(left).compareTo(keyOf(right));
    }

    private ByteSlice keyOf(String value) {
        ByteWriter out = new ByteWriter();
        writeKey(value, out);
        return out.intoSlice();
    }
}
