package io.quorate.sql.type.ltree;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;
import java.util.function.Function;

/// The forms of `ltree`, `lquery`, `ltxtquery` and `query_int`, which all derive from a value's text. Paths sort label by label.
public final class LtreeForm<V> extends ValueForm<V> {
    private static final int VERSION = 1;

    /// Replaces the dot in keys, since it sorts before every character of a label.
    private static final char SEPARATOR = 1;

    private final Function<String, V> parser;

    public LtreeForm(Function<String, V> parser) {
        this.parser = parser;
    }

    @Override
    public V parse(String text) {
        return parser.apply(text);
    }

    @Override
    public String format(V value) {
        return value.toString();
    }

    @Override
    public void write(V value, ByteWriter out) {
        send(value, out, SessionFormat.DEFAULT);
    }

    @Override
    public void send(V value, ByteWriter out, SessionFormat session) {
        out.putByte(VERSION);
        session.encoding().write(format(value), out);
    }

    @Override
    public V read(ByteReader in) {
        return receive(in, SessionFormat.DEFAULT);
    }

    @Override
    public V receive(ByteReader in, SessionFormat session) {
        int version = in.getByte();
        if (version != VERSION) {
            throw TypeErrors.invalidBinary("unsupported ltree version number " + version);
        }
        return parse(session.encoding().decode(in.getRaw(in.remaining())));
    }

    @Override
    public void writeKey(V value, ByteWriter out) {
        out.putRaw(ByteSlice.utf8(format(value).replace('.', SEPARATOR)));
        out.putByte(0);
    }

    @Override
    public V readKey(ByteReader in) {
        ByteWriter text = new ByteWriter();
        for (int each = in.getByte(); each != 0; each = in.getByte()) {
            text.putByte(each == SEPARATOR ? '.' : each);
        }
        return parse(text.toSlice().toUtf8());
    }

    @Override
    public int compare(V left, V right) {
        if (left instanceof Ltree one && right instanceof Ltree other) {
            int common = one.commonLevels(other);
            return common == one.levels() || common == other.levels()
                    ? Integer.compare(one.levels(), other.levels())
                    : StringTypes.compare(one.labels().get(common), other.labels().get(common));
        }
        return StringTypes.compare(
                format(left).replace('.', SEPARATOR), format(right).replace('.', SEPARATOR));
    }
}
