package io.quorate.sql.session.tablefunc;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// One call of `connectby`, which walks a tree of keys and parent keys depth first. The names among
/// its arguments are read as identifiers, and never become other SQL.
final class ConnectBy {
    /// A node on the stack, without its texts.
    private static final int NODE_BYTES = 128;

    private final TextRows rows;
    private final List<SqlType> resultTypes;

    /// The query for the children of a key, before and after that key.
    private final String queryStart;

    private final String queryEnd;
    private final String root;

    /// 0 for no limit.
    private final int depthMax;

    /// Null if the result has no column for the branch.
    private final @Nullable String delimiter;

    private final boolean isNumbered;
    private final Deque<Node> pending = new ArrayDeque<>();

    /// The keys from the root to the last node that was visited.
    private final SequencedSet<String> branch = new LinkedHashSet<>();

    private long heapBytes;

    private record Node(String key, @Nullable String parent, int level) {}

    /// @param arguments the relation, its key, its parent key, the column that orders siblings if
    ///     `isOrdered`, the root's key, the depth, and optionally the delimiter of branches
    ConnectBy(TextRows rows, List<String> arguments, boolean isOrdered) {
        this.rows = rows;
        resultTypes = rows.resultTypes();
        queryStart =
                "SELECT %2$s, %3$s FROM %1$s WHERE %2$s <> %3$s AND %3$s = "
                        .formatted(
                                name(arguments.get(0)),
                                name(arguments.get(1)),
                                name(arguments.get(2)));
        queryEnd = isOrdered ? " ORDER BY " + name(arguments.get(3)) : "";
        List<String> rest = arguments.subList(isOrdered ? 4 : 3, arguments.size());
        root = rest.getFirst();
        depthMax = Math.max(0, Integer.parseInt(rest.get(1)));
        delimiter = rest.size() > 2 ? rest.getLast() : null;
        isNumbered = isOrdered;
    }

    private static String name(String written) {
        try {
            return Identifiers.quote(Parser.parseName(written).parts());
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.SYNTAX_ERROR) {
                throw error;
            }
            throw new QuorateException(
                            ErrorCode.INVALID_NAME,
                            "\"" + written + "\" is not the name of a relation or column")
                    .withHint(
                            "connectby takes no expressions. Put them into a view, and pass its name.");
        }
    }

    void walk() {
        checkResult();
        count(root);
        pending.push(new Node(root, null, 0));
        for (long number = 1; !pending.isEmpty(); number++) {
            Node node = pending.pop();
            while (branch.size() > node.level()) {
                heapBytes -= bytesOf(branch.removeLast());
            }
            if (!branch.add(node.key())) {
                throw new QuorateException(
                        ErrorCode.INVALID_RECURSION, "infinite recursion detected");
            }
            emit(node, number);
            if (depthMax == 0 || node.level() < depthMax) {
                pushChildren(node);
            }
        }
    }

    private void pushChildren(Node parent) {
        List<Node> children = new ArrayList<>();
        rows.read(
                queryStart + Identifiers.literal(parent.key()) + queryEnd,
                this::checkKeys,
                keys -> {
                    String key = Check.present(keys[0], "the query compares it");
                    count(key);
                    children.add(new Node(key, keys[1], parent.level() + 1));
                });
        children.reversed().forEach(pending::push);
    }

    private void count(String key) {
        heapBytes += bytesOf(key);
        ValueSize.count(heapBytes);
    }

    private static long bytesOf(String key) {
        return NODE_BYTES + 4L * key.length();
    }

    private void emit(Node node, long number) {
        @Nullable String[] row = new String[resultTypes.size()];
        row[0] = node.key();
        row[1] = node.parent();
        row[2] = Integer.toString(node.level());
        if (delimiter != null) {
            ValueSize.check(
                    branch.stream().mapToLong(String::length).sum()
                            + (long) branch.size() * delimiter.length());
            row[3] = String.join(delimiter, branch);
        }
        if (isNumbered) {
            row[row.length - 1] = Long.toString(number);
        }
        rows.emit(row);
    }

    private void checkResult() {
        List<SqlType> wanted = new ArrayList<>(List.of(SqlType.INT4));
        if (delimiter != null) {
            wanted.add(SqlType.TEXT);
        }
        if (isNumbered) {
            wanted.add(SqlType.INT4);
        }
        if (resultTypes.size() != 2 + wanted.size()) {
            throw mismatch("Query-specified return tuple has wrong number of columns.");
        }
        if (!resultTypes.get(0).sameTypeAs(resultTypes.get(1))) {
            throw mismatch("First two columns must be the same type.");
        }
        for (int i = 0; i < wanted.size(); i++) {
            if (!resultTypes.get(2 + i).sameTypeAs(wanted.get(i))) {
                throw mismatch(
                        "%s column must be type %s."
                                .formatted(
                                        List.of("Third", "Fourth", "Fifth").get(i),
                                        wanted.get(i).format()));
            }
        }
    }

    private void checkKeys(List<SqlType> source) {
        for (int i = 0; i < source.size(); i++) {
            if (!source.get(i).sameTypeAs(resultTypes.get(i))) {
                throw mismatch(
                        "SQL %1$s field type %2$s does not match return %1$s field type %3$s."
                                .formatted(
                                        i == 0 ? "key" : "parent key",
                                        source.get(i).format(),
                                        resultTypes.get(i).format()));
            }
        }
    }

    private static QuorateException mismatch(String detail) {
        return TextRows.invalidResult(ErrorCode.DATATYPE_MISMATCH, detail);
    }
}
