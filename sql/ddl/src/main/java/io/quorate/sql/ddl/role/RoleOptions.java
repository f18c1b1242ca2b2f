package io.quorate.sql.ddl.role;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The options of CREATE ROLE and ALTER ROLE, applied to a role.
final class RoleOptions {
    private static final Pattern MD5 = Pattern.compile("md5[0-9a-f]{32}");

    final List<Name> groups = new ArrayList<>();
    final List<Name> members = new ArrayList<>();
    final List<Name> admins = new ArrayList<>();

    private final Set<String> given = new LinkedHashSet<>();
    private RoleDescriptor role;

    RoleOptions(List<Option> options, RoleDescriptor before, DdlSession session) {
        role = before;
        for (Option option : options) {
            boolean on = !option.name().startsWith("no");
            String name = on ? option.name() : option.name().substring(2);
            if (!given.add(name)) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.position());
            }
            switch (name) {
                case "connection limit" ->
                        role =
                                role.withOptions(
                                        role.attributes(), limit(option), role.validUntil());
                case "valid until" ->
                        role =
                                role.withOptions(
                                        role.attributes(),
                                        role.connectionLimit(),
                                        moment(option, session));
                case "password" -> role = role.withPassword(password(option, session));
                case "in role" -> groups.addAll(names(option));
                case "role", "user" -> members.addAll(names(option));
                case "admin" -> admins.addAll(names(option));
                case "sysid" -> session.notice("00000", "SYSID can no longer be specified");
                default -> set(Attribute.valueOf(name.toUpperCase(Locale.ROOT)), on);
            }
        }
    }

    /// With the options.
    RoleDescriptor role() {
        return role;
    }

    boolean mentions(Attribute attribute) {
        return given.contains(attribute.name().toLowerCase(Locale.ROOT));
    }

    boolean isPasswordOnly() {
        return given.equals(Set.of("password"));
    }

    private void set(Attribute attribute, boolean on) {
        Set<Attribute> attributes = new HashSet<>(role.attributes());
        if (on) {
            attributes.add(attribute);
        } else {
            attributes.remove(attribute);
        }
        role = role.withOptions(attributes, role.connectionLimit(), role.validUntil());
    }

    private static int limit(Option option) {
        int limit = Integer.parseInt(option.text());
        if (limit < -1) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, "invalid connection limit: " + limit);
        }
        return limit;
    }

    /// A verifier is stored as it is; psql's `\password` and dumps send one.
    private static @Nullable ScramVerifier password(Option option, DdlSession session) {
        if (option.value() == null) {
            return null;
        }
        String text = option.text();
        if (text.isEmpty()) {
            session.notice("00000", "empty string is not a valid password, clearing password");
            return null;
        }
        if (MD5.matcher(text).matches()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED, "MD5 passwords are not supported")
                    .withHint("Give the password itself, or a SCRAM-SHA-256 verifier.");
        }
        if (!text.startsWith("SCRAM-SHA-256$")) {
            return ScramVerifier.of(text, session.random());
        }
        ScramVerifier verifier = ScramVerifier.parse(text);
        if (verifier == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "the SCRAM-SHA-256 verifier is malformed or has too many iterations");
        }
        return verifier;
    }

    private static String moment(Option option, DdlSession session) {
        Object value =
                session.evaluate(
                        new Expression.StringLiteral(option.text(), option.position()),
                        SqlType.TIMESTAMPTZ);
        return TypeText.encode(
                SqlType.TIMESTAMPTZ,
                Check.present(value, "a literal has a value"),
                SessionFormat.DEFAULT);
    }

    private static List<Name> names(Option option) {
        return option.value() instanceof Option.Value.Items items
                ? items.items().stream().map(name -> new Name(name, option.position())).toList()
                : List.of();
    }
}
