package io.quorate.sql.ddl.subscription;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Subscription;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.NoticeSink;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement.OnSubscription;
import io.quorate.sql.parse.ast.ObjectStatement.OnSubscription.Verb;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.type.numeric.UnsignedText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The parameters of one statement on a subscription, and the definition that the statement leaves.
final class SubscriptionOptions {
    private static final List<String> SETTABLE =
            List.of(
                    "slot_name",
                    "disable_on_error",
                    "binary",
                    "streaming",
                    "synchronous_commit",
                    "two_phase",
                    "origin",
                    "failover",
                    "run_as_owner",
                    "password_required");

    private final OnSubscription statement;
    private final Map<String, Option> given = new TreeMap<>();

    SubscriptionOptions(OnSubscription statement) {
        this.statement = statement;
        for (Option option : statement.options()) {
            if (!isKnown(option.name())) {
                throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR,
                        "unrecognized subscription parameter: \"" + option.name() + "\"");
            }
            if (given.put(option.name(), option) != null) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.position());
            }
        }
        for (String name : List.of("two_phase", "failover", "run_as_owner")) {
            if (flag(name, false)) {
                throw DdlErrors.unsupported("a subscription with " + name, 0);
            }
        }
        if (!text("origin", "any").equalsIgnoreCase("any")) {
            throw DdlErrors.unsupported("an origin other than \"any\"", 0);
        }
        // As in PostgreSQL, it does not apply to superusers.
        boolean _ = flag("password_required", true);
        if (!connects()) {
            List.of("enabled", "create_slot", "copy_data")
                    .forEach(name -> refuseBeside("connect = false", name));
        }
        if (statement.verb() == Verb.CREATE && text("slot_name", "").equals("none")) {
            List.of("enabled", "create_slot")
                    .forEach(name -> refuseBeside("slot_name = NONE", name));
        }
    }

    private boolean isKnown(String name) {
        return switch (statement.verb()) {
            case CREATE ->
                    SETTABLE.contains(name)
                            || List.of("connect", "enabled", "create_slot", "copy_data")
                                    .contains(name);
            case SET -> SETTABLE.contains(name);
            case SKIP -> name.equals("lsn");
            case REFRESH -> name.equals("copy_data");
            case SET_PUBLICATION, ADD_PUBLICATION, DROP_PUBLICATION ->
                    name.equals("copy_data") || name.equals("refresh");
            case ENABLE, DISABLE, CONNECTION -> false;
        };
    }

    private void refuseBeside(String cause, String name) {
        if (flag(name, connects())) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    given.containsKey(name)
                            ? cause + " and " + name + " = true are mutually exclusive options"
                            : "subscription with " + cause + " must also set " + name + " = false");
        }
    }

    boolean connects() {
        return flag("connect", true);
    }

    boolean createsSlot() {
        return flag("create_slot", connects());
    }

    boolean copies() {
        return flag("copy_data", true);
    }

    boolean refreshes() {
        return statement.verb() == Verb.REFRESH || (isKnown("refresh") && flag("refresh", true));
    }

    /// Sends a notice for each parameter that only tunes PostgreSQL.
    void noticeIneffective(NoticeSink session) {
        if (flag("binary", false)) {
            session.notice("00000", "\"binary\" has no effect: values are transferred as text");
        }
        if (isStreaming(false)) {
            session.notice(
                    "00000",
                    "\"streaming\" has no effect: transactions are transferred after their commit");
        }
    }

    Subscription define(long oid) {
        String name = statement.name().text();
        return applyTo(
                new Subscription(
                        oid,
                        name,
                        "",
                        List.of(),
                        name,
                        flag("enabled", connects()),
                        false,
                        0,
                        0,
                        false,
                        false,
                        "off"));
    }

    Subscription applyTo(Subscription old) {
        Verb verb = statement.verb();
        // Older releases read the plain form of a connection string, but not every spelling.
        String connection =
                verb == Verb.CREATE || verb == Verb.CONNECTION
                        ? ConnectionString.parse(statement.connection()).withPasswords()
                        : old.connection();
        boolean isEnabled = verb == Verb.ENABLE || (old.isEnabled() && verb != Verb.DISABLE);
        String slot = slot(old.slot());
        if (isEnabled && slot == null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    verb == Verb.ENABLE
                            ? "cannot enable subscription that does not have a slot name"
                            : "cannot set slot_name = NONE for enabled subscription");
        }
        return new Subscription(
                old.oid(),
                old.name(),
                connection,
                publications(old),
                slot,
                isEnabled,
                flag("disable_on_error", old.disablesOnError()),
                verb == Verb.SKIP ? skipLsn() : old.skipLsn(),
                old.refreshes() + (refreshes() ? 1 : 0),
                flag("binary", old.isBinary()),
                isStreaming(old.isStreaming()),
                synchronousCommit(old));
    }

    private List<String> publications(Subscription old) {
        List<String> all =
                new ArrayList<>(
                        statement.verb() == Verb.SET_PUBLICATION ? List.of() : old.publications());
        Set<String> seen = new HashSet<>();
        for (Name each : statement.publications()) {
            String name = each.text();
            if (!seen.add(name)) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_OBJECT,
                        "publication name \"" + name + "\" used more than once");
            } else if (statement.verb() == Verb.DROP_PUBLICATION) {
                if (!all.remove(name)) {
                    throw new QuorateException(
                            ErrorCode.INVALID_OBJECT_DEFINITION,
                            "publication \"%s\" is not in subscription \"%s\""
                                    .formatted(name, old.name()));
                }
            } else if (all.contains(name)) {
                throw new QuorateException(
                        ErrorCode.DUPLICATE_OBJECT,
                        "publication \"%s\" is already in subscription \"%s\""
                                .formatted(name, old.name()));
            } else {
                all.add(name);
            }
            Cancellation.step();
        }
        if (all.isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "cannot drop all the publications from a subscription");
        }
        return List.copyOf(all);
    }

    private @Nullable String slot(@Nullable String old) {
        Option option = given.get("slot_name");
        String slot = option == null ? old : option.text().equals("none") ? null : option.text();
        if (slot != null && !slot.matches("[a-z0-9_]{1,63}")) {
            throw new QuorateException(
                            ErrorCode.INVALID_NAME,
                            "replication slot name \"" + slot + "\" is not valid")
                    .withHint(
                            "Set slot_name to at most 63 lower-case letters, digits and underscores.");
        }
        return slot;
    }

    private long skipLsn() {
        String text = text("lsn", "none");
        if (text.equals("none")) {
            return 0;
        }
        long lsn = UnsignedText.parseLsn(text);
        if (lsn <= 0) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, "invalid WAL location (LSN): " + text);
        }
        return lsn;
    }

    private boolean isStreaming(boolean otherwise) {
        Option option = given.get("streaming");
        return option == null
                ? otherwise
                : (option.value() != null && option.text().equalsIgnoreCase("parallel"))
                        || option.flag();
    }

    /// A durable commit satisfies every level.
    private String synchronousCommit(Subscription old) {
        String level = text("synchronous_commit", old.synchronousCommit());
        if (!level.matches("(?i)on|off|local|remote_write|remote_apply|true|false|yes|no|1|0")) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "invalid value for parameter \"synchronous_commit\": \"" + level + "\"");
        }
        return level;
    }

    private boolean flag(String name, boolean otherwise) {
        Option option = given.get(name);
        return option == null ? otherwise : option.flag();
    }

    private String text(String name, String otherwise) {
        Option option = given.get(name);
        return option == null ? otherwise : option.text();
    }
}
