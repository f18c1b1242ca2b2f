package io.quorate.sql.type.value;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// The forms of `aclitem`. A value is the text of an [AclItem], as a `String`, and is stored as
/// `text` is.
final class AclItemForm extends UnorderedTextForm {
    /// The first superuser, who is the grantor if the input names none.
    private static final long DEFAULT_GRANTOR = 10;

    @Override
    public String parse(String text) {
        return AclItem.parse(text).toString();
    }

    /// Also checks that the roles exist.
    @Override
    public String parse(String text, SessionFormat session) {
        ObjectNames names = session.names();
        AclItem item = AclItem.parse(text);
        String superuser = names.nameOf(SqlType.REGROLE, DEFAULT_GRANTOR);
        if (superuser == null) {
            // There is no catalog to check against.
            return item.toString();
        }
        for (String role : List.of(item.grantee(), item.grantor())) {
            if (!role.isEmpty()
                    && names.oidOf(SqlType.REGROLE, '"' + role.replace("\"", "\"\"") + '"')
                            == null) {
                throw ObjectNames.undefined(SqlType.REGROLE, role);
            }
        }
        String grantor = item.grantor().isEmpty() ? superuser : item.grantor();
        return new AclItem(item.grantee(), item.privileges(), grantor).toString();
    }

    @Override
    public String format(String value) {
        return value;
    }

    @Override
    public void send(String value, ByteWriter out, SessionFormat session) {
        session.encoding().write(value, out);
    }

    @Override
    public String read(ByteReader in) {
        return receive(in, SessionFormat.DEFAULT);
    }

    @Override
    public String receive(ByteReader in, SessionFormat session) {
        return parse(session.encoding().decode(in.getRaw(in.remaining())), session);
    }
}
