package io.quorate.sql.type.value;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The parts of an `aclitem`: the privileges that one role has granted to another. A value of the
/// type is the [text][#toString] of these parts, so it keeps the names that its roles had.
///
/// @param grantee empty for PUBLIC
/// @param privileges their letters, each followed by `*` if it has the grant option
public record AclItem(String grantee, String privileges, String grantor) {
    /// The letters of privileges, in the order in which they are shown.
    private static final String LETTERS = "arwdDxtXUCTcsAm";

    private static final String NAME = "(\"(?:[^\"]|\"\")*+\"|[\\w\\P{ASCII}]*+)";
    private static final Pattern ITEM =
            Pattern.compile(
                    "\\s*+(?:(?:group|user)\\s++)?"
                            + NAME
                            + "\\s*+=([a-zA-Z*]*+)(?:/\\s*+"
                            + NAME
                            + ")?\\s*+");

    /// Reads an item, whose grantor is empty if the text names none. Throws 22P02.
    public static AclItem parse(String text) {
        Matcher item = ITEM.matcher(text);
        if (!item.matches() || "".equals(item.group(3))) {
            throw TypeErrors.invalidSyntax(SqlType.ACLITEM, text);
        }
        String written = item.group(2);
        // `R` was the privilege for rules, which old dumps may still have.
        if (!written.matches("[*R" + LETTERS + "]*+")) {
            throw TypeErrors.invalidSyntax(SqlType.ACLITEM, text)
                    .withDetail("The letters of privileges are \"" + LETTERS + "\".");
        }
        StringBuilder privileges = new StringBuilder();
        for (int i = 0; i < LETTERS.length(); i++) {
            char letter = LETTERS.charAt(i);
            if (written.indexOf(letter) >= 0) {
                privileges.append(letter).append(written.contains(letter + "*") ? "*" : "");
            }
        }
        return new AclItem(
                unquoted(item.group(1)),
                privileges.toString(),
                item.group(3) == null ? "" : unquoted(item.group(3)));
    }

    public static boolean isTypeOrArray(SqlType type) {
        return type.sameTypeAs(SqlType.ACLITEM) || type.oid() == SqlType.ACLITEM.arrayOid();
    }

    public boolean has(char letter) {
        return privileges.indexOf(letter) >= 0;
    }

    public boolean hasGrantOption(char letter) {
        return privileges.contains(letter + "*");
    }

    /// Whether this item has the roles of the other, and all its privileges and grant options.
    public boolean includes(AclItem other) {
        return grantee.equals(other.grantee)
                && grantor.equals(other.grantor)
                && LETTERS.chars()
                        .mapToObj(letter -> (char) letter)
                        .allMatch(letter ->
                                (has(letter) || !other.has(letter))
                                        && (hasGrantOption(letter)
                                                || !other.hasGrantOption(letter)));
    }

    @Override
    public String toString() {
        return quoted(grantee) + "=" + privileges + "/" + quoted(grantor);
    }

    private static String quoted(String name) {
        return name.matches("\\w*") ? name : '"' + name.replace("\"", "\"\"") + '"';
    }

    private static String unquoted(String name) {
        return name.startsWith("\"")
                ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
                : name;
    }
}
