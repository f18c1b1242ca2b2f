package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.SessionFormat;
import java.util.regex.Matcher;

/// The forms of `xml`. A value is its text, as a `String`.
final class XmlForm extends UnorderedTextForm {
    @Override
    public String parse(String text) {
        XmlSyntax.check(text);
        return text;
    }

    /// Leaves out the declared encoding, which need not be the client's, and a declaration that says nothing else.
    @Override
    public String format(String value) {
        Matcher declaration = XmlSyntax.DECLARATION.matcher(value);
        String body = value;
        if (declaration.lookingAt()) {
            body = value.substring(declaration.end());
            String version = declaration.group("version");
            String standalone = declaration.group("standalone");
            if (standalone != null || !version.equals("1.0")) {
                return "<?xml version=\""
                        + version
                        + (standalone == null ? "" : "\" standalone=\"" + standalone)
                        + "\"?>"
                        + body;
            }
        }
        return body.startsWith("\n") ? body.substring(1) : body;
    }

    /// The binary form would have to declare another encoding than UTF-8.
    @Override
    public void send(String value, ByteWriter out, SessionFormat session) {
        if (!session.encoding().isUtf8() && !ByteSlice.utf8(value).isAscii()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "xml in binary form cannot be sent in encoding \""
                                    + session.encoding()
                                    + "\"")
                    .withHint("Ask for the text form, or set client_encoding to UTF8.");
        }
        write(value, out);
    }

    @Override
    public String read(ByteReader in) {
        return parse(CharacterEncoding.UTF8.decode(in.getRaw(in.remaining())));
    }
}
