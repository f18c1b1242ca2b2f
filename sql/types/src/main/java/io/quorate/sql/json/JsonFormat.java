package io.quorate.sql.json;

import io.quorate.common.bytes.ByteSearch;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.decimal.Decimals;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;

/// Values of `jsonb` as text. A stored container is printed from its bytes.
public final class JsonFormat {
    private static final int INDENT = 4;

    private final ByteWriter out;
    private final int start;
    private final boolean pretty;

    private JsonFormat(ByteWriter out, boolean pretty) {
        this.out = out;
        this.start = out.length();
        this.pretty = pretty;
    }

    /// `{"a": [1, 2]}`, as the output function has it.
    public static String format(Json json) {
        byte[] stored = JsonBytes.undecoded(json);
        ByteWriter out = new ByteWriter(stored == null ? 32 : stored.length + stored.length / 2);
        write(json, out);
        return out.toUtf8();
    }

    /// Appends the text of [#format] in UTF-8.
    public static void write(Json json, ByteWriter out) {
        new JsonFormat(out, false).append(json, 0);
    }

    /// `jsonb_pretty`: each element on a line of its own.
    public static String pretty(Json json) {
        ByteWriter out = new ByteWriter();
        new JsonFormat(out, true).append(json, 0);
        return out.toUtf8();
    }

    /// A string in quotes.
    public static void quote(String text, StringBuilder out) {
        JsonMemory.count(3L * text.length());
        int at = JsonStrings.plainEnd(text, 0);
        out.append('"').append(text.substring(0, at));
        while (at < text.length()) {
            int end = JsonStrings.plainEnd(text, at + 1);
            out.append(escape(text.charAt(at))).append(text, at + 1, end);
            JsonMemory.count(3L * out.length());
            at = end;
        }
        out.append('"');
    }

    void quote(byte[] utf8, int from, int to) {
        count(to - from);
        out.putByte('"');
        for (int at = from; at < to; ) {
            int end = ByteSearch.controlOr('"', '\\', utf8, at, to);
            out.putRaw(utf8, at, end - at);
            if (end < to) {
                out.putUtf8(escape((char) utf8[end]));
                count(0);
            }
            at = end + 1;
        }
        out.putByte('"');
    }

    private void quote(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        quote(utf8, 0, utf8.length);
    }

    private static String escape(char c) {
        return switch (c) {
            case '"' -> "\\\"";
            case '\\' -> "\\\\";
            case '\b' -> "\\b";
            case '\f' -> "\\f";
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u00" + HexFormat.of().toHexDigits((byte) c);
        };
    }

    private void append(Json json, int depth) {
        byte[] stored = JsonBytes.undecoded(json);
        if (stored != null) {
            append(new JsonCursor(stored), depth);
            return;
        }
        switch (json) {
            case Json.Null _ -> out.putUtf8("null");
            case Json.Bool bool -> out.putUtf8(Boolean.toString(bool.value()));
            case Json.Number number -> Decimals.print(number.value(), out);
            case Json.Text text -> quote(text.value());
            case Json.Array array -> {
                out.putByte('[');
                int index = 0;
                for (Json element : array.elements()) {
                    beginPart(index++, depth + 1);
                    append(element, depth + 1);
                }
                line(depth);
                out.putByte(']');
            }
            case Json.Object object -> {
                out.putByte('{');
                int index = 0;
                for (Map.Entry<String, Json> member : object.members().entrySet()) {
                    beginPart(index++, depth + 1);
                    quote(member.getKey());
                    colon();
                    append(member.getValue(), depth + 1);
                }
                line(depth);
                out.putByte('}');
            }
        }
    }

    private void append(JsonCursor in, int depth) {
        int tag = in.nextByte();
        switch (tag) {
            case JsonBytes.NULL -> out.putUtf8("null");
            case JsonBytes.FALSE -> out.putUtf8("false");
            case JsonBytes.TRUE -> out.putUtf8("true");
            case JsonBytes.NUMBER -> Decimals.print(Decimals.fit(in.number()), out);
            case JsonBytes.TEXT -> in.quoteTo(this);
            default -> {
                boolean isObject = tag == JsonBytes.OBJECT;
                out.putByte(isObject ? '{' : '[');
                int size = in.count();
                for (int i = 0; i < size; i++) {
                    beginPart(i, depth + 1);
                    if (isObject) {
                        in.quoteTo(this);
                        colon();
                    }
                    append(in, depth + 1);
                }
                line(depth);
                out.putByte(isObject ? '}' : ']');
            }
        }
    }

    private void colon() {
        out.putByte(':');
        out.putByte(' ');
    }

    private void beginPart(int index, int depth) {
        if (index > 0) {
            out.putByte(',');
            if (!pretty) {
                out.putByte(' ');
            }
        }
        line(depth);
    }

    private void line(int depth) {
        count(0);
        if (pretty) {
            out.putByte('\n');
            out.putUtf8(" ".repeat(depth * INDENT));
        }
    }

    private void count(long comingBytes) {
        JsonMemory.count(3 * (comingBytes + out.length() - start));
    }
}
