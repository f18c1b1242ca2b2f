package io.quorate.pgwire;

import io.quorate.common.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// Encodes frontend messages from the lines of a script. `-` names the unnamed statement or portal.
/// In text, `«HEX»` stands for those bytes.
///
/// | Line | Sends |
/// |---|---|
/// | `Query SQL`, `Parse STATEMENT SQL`, `Execute PORTAL [ROWS]` | that message |
/// | `Bind PORTAL STATEMENT VALUE...` | text values, or bytes as `text:HEX` and `binary:HEX` |
/// | `BindBinary PORTAL STATEMENT VALUE...` | as Bind, and asks for binary results |
/// | `Describe KIND NAME`, `Close KIND NAME` | of a statement (`S`) or a portal (`P`) |
/// | `Sync`, `Flush`, `CopyData LINE`, `CopyDone`, `CopyFail` | that message |
/// | `Run SQL` | Parse, Bind and Execute, all unnamed |
/// | `Message TYPE HEX`, `Bytes HEX` | any body in a valid frame; any bytes |
final class Messages {
    private Messages() {}

    static byte[] encode(String line) {
        String[] words = line.split(" ");
        String rest = line.substring(words[0].length()).strip();
        return switch (words[0]) {
            case "Query" -> message('Q', rest);
            case "Parse" ->
                    message('P', name(words[1]), rest.substring(words[1].length()), (short) 0);
            case "Bind", "BindBinary" -> bind(words);
            case "Describe", "Close" -> message(line.charAt(0), words[1].charAt(0), name(words[2]));
            case "Execute" ->
                    message('E', name(words[1]), words.length > 2 ? Integer.parseInt(words[2]) : 0);
            case "Sync" -> message('S');
            case "Flush" -> message('H');
            case "CopyData" -> message('d', bytesOf(rest + "\n"));
            case "CopyDone" -> message('c');
            case "CopyFail" -> message('f', "stopped");
            case "Run" ->
                    concat(encode("Parse - " + rest), encode("Bind - -"), encode("Execute -"));
            case "Message" -> message(rest.charAt(0), hex(rest.substring(1)));
            case "Bytes" -> hex(rest);
            default -> throw new IllegalArgumentException(line);
        };
    }

    static byte[] startup(int minorVersion, Map<String, String> parameters) {
        List<String> strings = new ArrayList<>();
        parameters.forEach((name, value) -> strings.addAll(List.of(name, value)));
        byte[] body = concat((short) 3, (short) minorVersion, concat(strings.toArray()), "");
        return concat(body.length + 4, body);
    }

    static byte[] message(char type, Object... fields) {
        byte[] body = concat(fields);
        return concat(type, body.length + 4, body);
    }

    static byte[] concat(Object... fields) {
        ByteWriter out = new ByteWriter();
        for (Object field : fields) {
            switch (field) {
                case String text -> out.putRaw(bytesOf(text + '\0'));
                case Character letter -> out.putByte(letter);
                case Short number -> out.putShort(number);
                case Integer number -> out.putInt(number);
                default -> out.putRaw((byte[]) field);
            }
        }
        return out.toSlice().toByteArray();
    }

    private static byte[] bind(String[] words) {
        byte[] formats = concat((short) (words.length - 3));
        byte[] values = formats;
        for (int i = 3; i < words.length; i++) {
            String[] parts = words[i].split(":");
            byte[] value =
                    parts.length == 2 ? hex(parts[1]) : words[i].getBytes(StandardCharsets.UTF_8);
            formats = concat(formats, (short) (parts[0].equals("binary") ? 1 : 0));
            values = concat(values, value.length, value);
        }
        byte[] results = words[0].equals("Bind") ? concat((short) 0) : concat((short) 1, (short) 1);
        return message('B', name(words[1]), name(words[2]), formats, values, results);
    }

    private static byte[] bytesOf(String text) {
        ByteWriter out = new ByteWriter();
        String[] parts = text.split("[«»]", -1);
        for (int i = 0; i < parts.length; i++) {
            out.putRaw(i % 2 == 0 ? parts[i].getBytes(StandardCharsets.UTF_8) : hex(parts[i]));
        }
        return out.toByteArray();
    }

    private static String name(String word) {
        return word.equals("-") ? "" : word;
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}
