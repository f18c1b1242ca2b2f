package io.quorate.sql.json;

import java.util.HexFormat;
import java.util.Iterator;
import java.util.Map;

/// Values of `jsonb` as text.
public final class JsonFormat {
    private static final int INDENT = 4;

    /// A long string is counted after each so many characters.
    private static final int COUNTED_CHARACTERS = 1 << 16;

    private final StringBuilder out;
    private final boolean pretty;

    private JsonFormat(StringBuilder out, boolean pretty) {
        this.out = out;
        this.pretty = pretty;
    }

    /// `{"a": [1, 2]}`, as the output function has it.
    public static String format(Json json) {
        StringBuilder out = new StringBuilder();
        new JsonFormat(out, false).append(json, 0);
        return out.toString();
    }

    /// `jsonb_pretty`: each element on a line of its own.
    public static String pretty(Json json) {
        StringBuilder out = new StringBuilder();
        new JsonFormat(out, true).append(json, 0);
        return out.toString();
    }

    /// A string in quotes.
    public static void quote(String text, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            if (i % COUNTED_CHARACTERS == COUNTED_CHARACTERS - 1) {
                JsonMemory.count(3L * out.length());
            }
            char c = text.charAt(i);
            switch (c) {
                case '"' -> out.append("\\\"");
                case '\\' -> out.append("\\\\");
                case '\b' -> out.append("\\b");
                case '\f' -> out.append("\\f");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                    if (c < ' ') {
                        out.append("\\u00").append(HexFormat.of().toHexDigits((byte) c));
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        out.append('"');
    }

    private void append(Json json, int depth) {
        switch (json) {
            case Json.Null none -> out.append("null");
            case Json.Bool bool -> out.append(bool.value());
            case Json.Number number -> out.append(number.value().toPlainString());
            case Json.Text text -> quote(text.value(), out);
            case Json.Array array -> {
                out.append('[');
                Iterator<Json> elements = array.elements().iterator();
                while (elements.hasNext()) {
                    line(depth + 1);
                    append(elements.next(), depth + 1);
                    separate(elements);
                }
                line(depth);
                out.append(']');
            }
            case Json.Object object -> {
                out.append('{');
                Iterator<Map.Entry<String, Json>> members = object.members().entrySet().iterator();
                while (members.hasNext()) {
                    Map.Entry<String, Json> member = members.next();
                    line(depth + 1);
                    quote(member.getKey(), out);
                    out.append(": ");
                    append(member.getValue(), depth + 1);
                    separate(members);
                }
                line(depth);
                out.append('}');
            }
        }
    }

    private void separate(Iterator<?> rest) {
        if (rest.hasNext()) {
            out.append(pretty ? "," : ", ");
        }
    }

    private void line(int depth) {
        JsonMemory.count(3L * out.length());
        if (pretty) {
            out.append('\n').repeat(' ', depth * INDENT);
        }
    }
}
