package io.quorate.sql.ddl.collation;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.LibcLocales;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The options of CREATE COLLATION, and REFRESH VERSION.
public record CollationChanges(DdlSession session) {

    private static final Set<String> OPTIONS =
            Set.of(
                    "provider",
                    "locale",
                    "lc_collate",
                    "lc_ctype",
                    "deterministic",
                    "version",
                    "rules",
                    "from");

    /// Builds the descriptor of a new collation.
    public CollationDescriptor define(ObjectStatement.CreateObject statement, String namespace) {
        CollationDescriptor like = definition(statement);
        ColumnCollations.announce(like.collation().locale(), session);
        return new CollationDescriptor(
                session.newId(),
                namespace,
                statement.name().last(),
                like.isIcu(),
                like.locale(),
                like.isNondeterministic(),
                like.followsGlibc());
    }

    /// A collation with the provider and locale that the statement asks for.
    private CollationDescriptor definition(ObjectStatement.CreateObject statement) {
        if (statement.from() != null) {
            return copied(statement.from());
        }
        Map<String, Option> options = byName(statement.options());
        Option from = options.get("from");
        if (from != null) {
            if (options.size() > 1) {
                throw redundant()
                        .withDetail("FROM cannot be specified together with any other options.");
            }
            return copied(new QualifiedName(List.of(from.text()), from.position()));
        }
        if (options.containsKey("locale")
                && (options.containsKey("lc_collate") || options.containsKey("lc_ctype"))) {
            throw redundant()
                    .withDetail("LOCALE cannot be specified together with LC_COLLATE or LC_CTYPE.");
        }
        String provider = options.containsKey("provider") ? required(options, "provider") : "libc";
        boolean isIcu = provider.equalsIgnoreCase("icu");
        String locale =
                switch (provider.toLowerCase(Locale.ROOT)) {
                    case "icu" ->
                            LocaleOptions.icu(required(options, "locale"), options.get("rules"));
                    case "libc" -> libcLocale(options);
                    case "builtin" -> LocaleOptions.builtin(required(options, "locale"));
                    default -> throw invalid("unrecognized collation provider: " + provider);
                };
        LocaleOptions.refuseUnless(provider, "ICU", options.get("rules"), "ICU rules");
        Option deterministic = options.get("deterministic");
        boolean isNondeterministic = deterministic != null && !deterministic.flag();
        if (isNondeterministic && !isIcu) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "nondeterministic collations not supported with this provider");
        }
        CollationDescriptor plain =
                new CollationDescriptor(0, "", "", isIcu, locale, isNondeterministic, false);
        if (LocaleOptions.selectsOlderRules(options.get("version"))) {
            if (plain.collation().locale() == null && session.changes().known().hasExactLocales()) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "locale \"%s\" cannot have the rules of an earlier release in this database"
                                        .formatted(locale))
                        .withHint(
                                "Leave VERSION out, or create the database with COLLATION_VERSION '%s'."
                                        .formatted(MigrationNames.INEXACT_COLLATION_VERSION));
            }
            return plain;
        }
        return provider.equalsIgnoreCase("libc") ? withCurrentRules(plain) : plain;
    }

    /// Gives a collation of the C library all rules of its locale.
    private static CollationDescriptor withCurrentRules(CollationDescriptor plain) {
        return plain.collation().locale() == null && LibcLocales.knowsUnicode(plain.locale())
                ? new CollationDescriptor(0, "", "", false, plain.locale(), false, true)
                : plain.followingGlibc();
    }

    private CollationDescriptor copied(QualifiedName name) {
        CollationDescriptor found = find(name);
        if (found.oid() == Collation.DEFAULT.oid()) {
            throw invalid("collation \"default\" cannot be copied");
        }
        if (found.oid() == Collations.UNICODE_FAST_OID) {
            throw LocaleOptions.unicodeFastRefused();
        }
        return found.oid() == Collations.C_UTF8_OID ? withCurrentRules(found) : found;
    }

    private static Map<String, Option> byName(List<Option> options) {
        Map<String, Option> byName = new HashMap<>();
        for (Option option : options) {
            if (!OPTIONS.contains(option.name())) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR,
                                "collation attribute \"" + option.name() + "\" not recognized")
                        .withPosition(option.position());
            }
            if (byName.put(option.name(), option) != null) {
                throw redundant().withPosition(option.position());
            }
        }
        return byName;
    }

    private String libcLocale(Map<String, Option> options) {
        List<String> locales =
                options.containsKey("locale")
                        ? List.of(required(options, "locale"))
                        : List.of(required(options, "lc_collate"), required(options, "lc_ctype"));
        for (String locale : locales) {
            if (!LocaleOptions.isLibc(locale)) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "could not create locale \"" + locale + "\": unknown name");
            }
        }
        String collate = locales.getFirst();
        if (!session.changes().known().hasExactLocales()
                || LocaleOptions.selectsOlderRules(options.get("version"))) {
            return collate;
        }
        LocaleOptions.requireExactRules(collate, locales.getLast());
        if (LibcLocales.of(collate, true) != null
                || LibcLocales.knowsUnicode(collate)
                        == LibcLocales.knowsUnicode(locales.getLast())) {
            return collate;
        }
        // Both have the order of code points, so LC_CTYPE decides.
        return LibcLocales.knowsUnicode(collate) ? "C" : "C.UTF-8";
    }

    private static String required(Map<String, Option> options, String name) {
        Option option = options.get(name);
        if (option == null) {
            throw invalid("parameter \"" + name + "\" must be specified");
        }
        return option.text();
    }

    /// REFRESH VERSION. A collation always has the node's version; an index keeps its own until it is rebuilt.
    public void refresh(QualifiedName name) {
        find(name);
        session.notice("00000", "version has not changed");
    }

    /// A user's collation.
    public CollationDescriptor changeable(QualifiedName name) {
        CollationDescriptor collation = find(name);
        if (collation.isPredefined()) {
            throw DdlErrors.unsupported("changing a predefined collation", name.position());
        }
        return collation;
    }

    private CollationDescriptor find(QualifiedName name) {
        return CollationNames.require(name, session.changes().known(), session.searchPath());
    }

    private static QuorateException redundant() {
        return new QuorateException(ErrorCode.SYNTAX_ERROR, "conflicting or redundant options");
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_OBJECT_DEFINITION, message);
    }
}
