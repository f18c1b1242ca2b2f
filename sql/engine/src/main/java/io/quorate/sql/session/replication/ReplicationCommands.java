package io.quorate.sql.session.replication;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.changelog.Lsn;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.feed.output.ChangeFeed;
import io.quorate.sql.feed.output.Decoder;
import io.quorate.sql.feed.output.OutputOptions;
import io.quorate.sql.feed.output.SlotStream;
import io.quorate.sql.feed.slot.Slot;
import io.quorate.sql.feed.slot.SlotStatistics;
import io.quorate.sql.internal.replication.ReplicationSession.Reply;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.session.service.ClusterFunctions;
import io.quorate.sql.session.service.SnapshotNames;
import io.quorate.sql.session.setting.Settings;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction.Snapshot;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.numeric.UnsignedText;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/// The commands of the streaming replication protocol, for a connection with `replication=database`.
public record ReplicationCommands(
        Env env,
        ClusterFunctions cluster,
        ChangeFeed feed,
        SessionScope session,
        SessionSlots slots) {
    private static final Pattern COMMAND =
            Pattern.compile(
                    "\\s*+(IDENTIFY_SYSTEM|(CREATE|DROP|READ)_REPLICATION_SLOT|START_REPLICATION|TIMELINE_HISTORY|BASE_BACKUP)\\b",
                    Pattern.CASE_INSENSITIVE);

    private record Column(String name, SqlType type) implements ResultColumn {
        Column(String name) {
            this(name, SqlType.TEXT);
        }

        @Override
        public int tableOid() {
            return 0;
        }

        @Override
        public int columnNumber() {
            return 0;
        }

        @Override
        public int typeOid() {
            return type.oid();
        }

        @Override
        public int typeSize() {
            return type.lengthBytes();
        }

        @Override
        public int typeModifier() {
            return -1;
        }

        @Override
        public void writeText(Object value, ByteWriter out) {
            out.putRaw(ByteSlice.utf8(TypeText.encode(type, value, SessionFormat.DEFAULT)));
        }

        @Override
        public void writeBinary(Object value, ByteWriter out) {
            TypeBinary.encode(type, value, out);
        }
    }

    public static boolean isCommand(String text) {
        return COMMAND.matcher(text).lookingAt();
    }

    public Reply run(String text) {
        session.transactions().block().requireUsable();
        session.refreshSchema();
        slots.requirePrivilege();
        slots.endExport();
        CommandTokens tokens = new CommandTokens(text);
        return switch (tokens.word()) {
            case "identify_system" -> identify(tokens);
            case "create_replication_slot" -> create(tokens);
            case "drop_replication_slot" -> drop(tokens);
            case "start_replication" -> start(tokens);
            case "read_replication_slot", "timeline_history", "base_backup" -> throw physical();
            default -> throw CommandTokens.syntaxError();
        };
    }

    private Reply identify(CommandTokens tokens) {
        tokens.end();

        return new Reply(
                "IDENTIFY_SYSTEM",
                List.of(
                        new Column("systemid"),
                        new Column("timeline", SqlType.INT4),
                        new Column("xlogpos"),
                        new Column("dbname")),
                Arrays.asList(
                        Long.toString(cluster.systemIdentifier()),
                        1L,
                        UnsignedText.formatLsn(feed.log().current()),
                        session.schema().database().name()),
                null);
    }

    private Reply create(CommandTokens tokens) {
        String name = tokens.name();
        boolean isTemporary = tokens.accept("temporary");
        if (tokens.accept("physical")) {
            throw physical();
        }
        tokens.expect("logical");
        String plugin = tokens.name();
        List<Option> options = new ArrayList<>(tokens.options());
        while (tokens.atWord()) {
            options.add(olderOption(tokens.word()));
        }
        tokens.end();
        String snapshot = snapshotAction(options);
        requireTransactionFor(snapshot);
        Slot slot = slots.create(name, plugin, isTemporary);
        Timestamp at = Lsn.snapshotOf(slot.confirmed());
        if (snapshot.equals("use")) {
            session.transactions()
                    .starter()
                    .beginAt(at, feed.schemas().catalogAt(at), Snapshot.SHARED);
        } else if (snapshot.equals("export")) {
            slots.export(at);
        }
        return new Reply(
                "CREATE_REPLICATION_SLOT",
                List.of(
                        new Column("slot_name"),
                        new Column("consistent_point"),
                        new Column("snapshot_name"),
                        new Column("output_plugin")),
                Arrays.asList(
                        name,
                        UnsignedText.formatLsn(slot.confirmed()),
                        snapshot.equals("export")
                                ? SnapshotNames.identifier(slot.database(), at)
                                : null,
                        plugin),
                null);
    }

    /// The syntax before PostgreSQL 15.
    private static Option olderOption(String word) {
        return switch (word) {
            case "export_snapshot" -> new Option("snapshot", new Option.Value.Text("export"), 0);
            case "noexport_snapshot" -> new Option("snapshot", new Option.Value.Text("nothing"), 0);
            case "use_snapshot" -> new Option("snapshot", new Option.Value.Text("use"), 0);
            case "two_phase" -> new Option(word, null, 0);
            default -> throw CommandTokens.syntaxError();
        };
    }

    private static String snapshotAction(List<Option> options) {
        String action = null;
        for (Option option : options) {
            if (option.name().equals("two_phase")) {
                if (option.flag()) {
                    throw OutputOptions.noTwoPhase();
                }
            } else if (!option.name().equals("snapshot") || action != null) {
                throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR,
                        "conflicting, redundant or unknown option \"" + option.name() + "\"");
            } else if (List.of("export", "use", "nothing").contains(option.text())) {
                action = option.text();
            } else {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \""
                                + option.text()
                                + "\"");
            }
        }
        return action == null ? "export" : action;
    }

    private void requireTransactionFor(String snapshot) {
        SessionTransaction transactions = session.transactions();
        String rule = null;
        if (snapshot.equals("export") && transactions.block().isExplicit()) {
            rule = "must not be called inside a transaction";
        } else if (snapshot.equals("use")) {
            rule =
                    !transactions.block().isExplicit()
                            ? "must be called inside a transaction"
                            : transactions.active().isolation() != Isolation.REPEATABLE_READ
                                    ? "must be called in REPEATABLE READ isolation mode transaction"
                                    : transactions.active().hasSnapshot()
                                            ? "must be called before any query"
                                            : null;
        }
        if (rule != null) {
            throw new QuorateException(
                    ErrorCode.INVALID_TRANSACTION_STATE,
                    "CREATE_REPLICATION_SLOT ... (SNAPSHOT '" + snapshot + "') " + rule);
        }
    }

    private Reply drop(CommandTokens tokens) {
        String name = tokens.name();
        boolean waits = tokens.accept("wait");
        tokens.end();
        slots.drop(name, waits);
        return new Reply("DROP_REPLICATION_SLOT", List.of(), List.of(), null);
    }

    private Reply start(CommandTokens tokens) {
        String name = tokens.accept("slot") ? tokens.name() : null;
        if (name == null || !tokens.accept("logical")) {
            throw physical();
        }
        long from = tokens.position();
        List<Option> written = tokens.options();
        tokens.end();
        if (session.transactions().block().isExplicit()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "START_REPLICATION cannot run inside a transaction block");
        }
        Slot slot = slots.acquireToRead(name);
        Workspace workspace = slots.openWorkspace();
        try {
            OutputOptions options = OutputOptions.of(written, slots.postgresVersion());
            if (Long.compareUnsigned(from, feed.log().current()) > 0) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "requested starting point "
                                + UnsignedText.formatLsn(from)
                                + " is ahead of the position of this cluster");
            }
            Decoder decoder =
                    slots.decoder(slot, Math.max(from, slot.restart()), options, workspace);
            return new Reply(
                    "START_REPLICATION",
                    List.of(),
                    List.of(),
                    new SlotStream(
                            env,
                            feed.log(),
                            decoder,
                            owner(slot, options, workspace),
                            session.settings().millis(Settings.SENDER_TIMEOUT)));
        } catch (RuntimeException | Error refused) {
            workspace.close();
            slots.release(name);
            throw refused;
        }
    }

    private SlotStream.Owner owner(Slot slot, OutputOptions options, Workspace workspace) {
        return new SlotStream.Owner() {
            @Override
            public void check() {
                session.transactions().locks().requireHeld();
                slots.requirePrivilege();
                slots.publications(options);
                feed.slots().update(slot, Slot::requireValid);
            }

            @Override
            public void save(long confirmed, long sent, SlotStatistics report) {
                slots.confirm(slot, confirmed, sent, report);
            }

            @Override
            public void release() {
                workspace.close();
                slots.release(slot.name());
            }
        };
    }

    private static QuorateException physical() {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED, "physical replication is not supported")
                .withHint("Use a logical slot, or quorate backup.");
    }
}
