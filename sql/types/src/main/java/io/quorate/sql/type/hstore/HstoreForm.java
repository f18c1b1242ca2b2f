package io.quorate.sql.type.hstore;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The forms of `hstore`. As in PostgreSQL, values sort by the text of all their keys and values run together, then by the
/// number of pairs, then by how that text is divided.
public final class HstoreForm extends ValueForm<Hstore> {
    private static final int NULL_LENGTH = -1;

    @Override
    public Hstore parse(String text) {
        return HstoreText.parse(text);
    }

    @Override
    public String format(Hstore value) {
        return HstoreText.format(value);
    }

    @Override
    public void write(Hstore value, ByteWriter out) {
        send(value, out, SessionFormat.DEFAULT);
    }

    @Override
    public void send(Hstore value, ByteWriter out, SessionFormat session) {
        out.putInt(value.pairs().size());
        for (Hstore.Pair pair : value.pairs()) {
            putText(pair.key(), out, session.encoding());
            putText(pair.value(), out, session.encoding());
        }
    }

    @Override
    public Hstore read(ByteReader in) {
        return receive(in, SessionFormat.DEFAULT);
    }

    @Override
    public Hstore receive(ByteReader in, SessionFormat session) {
        int count = in.getInt();
        if (count < 0) {
            throw TypeErrors.invalidBinary("invalid number of pairs in external \"hstore\" value");
        }
        Hstore.Builder pairs = new Hstore.Builder();
        for (int i = 0; i < count; i++) {
            String key = getText(in, session.encoding());
            if (key == null) {
                throw nullKey();
            }
            pairs.add(key, getText(in, session.encoding()));
        }
        return pairs.build();
    }

    /// The joined text, a zero byte, the number of pairs, and [#division].
    @Override
    public void writeKey(Hstore value, ByteWriter out) {
        out.putRaw(ByteSlice.utf8(joined(value)));
        out.putByte(0);
        out.putInt(value.pairs().size());
        for (int part : division(value)) {
            out.putInt(part);
        }
    }

    @Override
    public Hstore readKey(ByteReader in) {
        ByteWriter bytes = new ByteWriter();
        for (int each = in.getByte(); each != 0; each = in.getByte()) {
            bytes.putByte(each);
        }
        String joined = bytes.toSlice().toUtf8();
        Hstore.Builder pairs = new Hstore.Builder();
        int start = 0;
        for (int left = in.getInt(); left > 0; left--) {
            int keyEnd = start + in.getInt() / 2;
            int part = in.getInt();
            int end = keyEnd + part / 2;
            pairs.add(
                    joined.substring(start, keyEnd),
                    part % 2 == 1 ? null : joined.substring(keyEnd, end));
            start = end;
        }
        return pairs.build();
    }

    @Override
    public int compare(Hstore left, Hstore right) {
        int order = StringTypes.compare(joined(left), joined(right));
        order = order != 0 ? order : Integer.compare(left.pairs().size(), right.pairs().size());
        return order != 0 ? order : Arrays.compare(division(left), division(right));
    }

    static QuorateException nullKey() {
        return new QuorateException(
                ErrorCode.NULL_VALUE_NOT_ALLOWED, "null value not allowed for hstore key");
    }

    private static String joined(Hstore value) {
        StringBuilder text = new StringBuilder();
        for (Hstore.Pair pair : value.pairs()) {
            text.append(pair.key()).append(pair.value() == null ? "" : pair.value());
        }
        return text.toString();
    }

    /// For each key and value, twice its length in UTF-16 units; 1 for NULL.
    private static int[] division(Hstore value) {
        int[] parts = new int[2 * value.pairs().size()];
        int at = 0;
        for (Hstore.Pair pair : value.pairs()) {
            parts[at++] = 2 * pair.key().length();
            parts[at++] = pair.value() == null ? 1 : 2 * pair.value().length();
        }
        return parts;
    }

    private static void putText(@Nullable String text, ByteWriter out, CharacterEncoding encoding) {
        if (text == null) {
            out.putInt(NULL_LENGTH);
        } else {
            ByteSlice bytes = encoding.encode(text);
            out.putInt(bytes.length());
            out.putRaw(bytes);
        }
    }

    private static @Nullable String getText(ByteReader in, CharacterEncoding encoding) {
        int length = in.getInt();
        return length < 0 ? null : encoding.decode(in.getRaw(length));
    }
}
