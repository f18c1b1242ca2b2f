package io.quorate.sql.type.textsearch;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.textsearch.TsQuery.Binary;
import io.quorate.sql.type.textsearch.TsQuery.Node;
import io.quorate.sql.type.textsearch.TsQuery.Not;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// PostgreSQL's order of queries, as keys. It compares the sizes, and then the nodes from the root, right operands
/// first. Lexemes sort by a checksum. Weights and prefix marks do not count.
public final class TsQueryOrder {
    private static final int PHRASE = 0;
    private static final int OR = 1;
    private static final int AND = 2;
    private static final int NOT = 3;
    private static final int TERM = 4;

    private static final int CRC32_POLYNOMIAL = 0xedb88320;

    private TsQueryOrder() {}

    /// The order of two nodes, without regard to their operands and distances.
    public static int compareNodes(Node left, Node right) {
        if (left instanceof Term a && right instanceof Term b) {
            int order = Integer.compareUnsigned(sortKey(a.lexeme()), sortKey(b.lexeme()));
            return order != 0 ? order : a.lexeme().compareTo(b.lexeme());
        }
        return Integer.compare(tag(left), tag(right));
    }

    static void writeKey(TsQuery query, ByteWriter out) {
        out.putInt(query.postfix().size());
        out.putInt(query.operandBytes());
        // Nodes, and the distances that follow their operands.
        Deque<Object> pending = new ArrayDeque<>();
        Node root = query.root();
        if (root != null) {
            pending.push(root);
        }
        while (!pending.isEmpty()) {
            Object next = pending.pop();
            if (!(next instanceof Node node)) {
                out.putShort(TsQuery.DISTANCE_MAX - (Integer) next);
                continue;
            }
            out.putByte(tag(node));
            switch (node) {
                case Term term -> {
                    out.putInt(sortKey(term.lexeme()));
                    LexemeBytes.write(term.lexeme(), out);
                }
                case Not not -> pending.push(not.operand());
                case Binary binary -> {
                    pending.push(binary.distance());
                    pending.push(binary.left());
                    pending.push(binary.right());
                }
            }
        }
    }

    /// An operator whose operands are being read.
    private record Open(int tag, List<Node> operands) {}

    static TsQuery readKey(ByteReader in) {
        boolean isEmpty = in.getInt() == 0;
        in.skip(Integer.BYTES);
        if (isEmpty) {
            return TsQuery.EMPTY;
        }
        Deque<Open> open = new ArrayDeque<>();
        while (true) {
            int tag = in.getByte();
            if (tag != TERM) {
                open.push(new Open(tag, new ArrayList<>(2)));
                continue;
            }
            in.skip(Integer.BYTES);
            Node done = new Term(LexemeBytes.read(in), 0, false);
            while (!open.isEmpty()
                    && (open.getFirst().tag() == NOT || !open.getFirst().operands().isEmpty())) {
                done = close(open.pop(), done, in);
            }
            if (open.isEmpty()) {
                return TsQuery.of(done);
            }
            open.getFirst().operands().add(done);
        }
    }

    private static Node close(Open open, Node last, ByteReader in) {
        if (open.tag() == NOT) {
            return new Not(last);
        }
        Operator operator =
                open.tag() == PHRASE
                        ? Operator.PHRASE
                        : open.tag() == OR ? Operator.OR : Operator.AND;
        return new Binary(
                operator, last, open.operands().getFirst(), TsQuery.DISTANCE_MAX - in.getShort());
    }

    private static int tag(Node node) {
        return switch (node) {
            case Term _ -> TERM;
            case Not _ -> NOT;
            case Binary binary ->
                    switch (binary.operator()) {
                        case PHRASE -> PHRASE;
                        case OR -> OR;
                        case AND -> AND;
                    };
        };
    }

    /// Ascends, without a sign, where the signed checksum descends. That is no standard CRC-32: it has the reflected
    /// table, but shifts to the left.
    private static int sortKey(ByteSlice lexeme) {
        int register = -1;
        for (int i = 0; i < lexeme.length(); i++) {
            int entry = (register >>> 24 ^ lexeme.get(i)) & 0xff;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                entry = entry >>> 1 ^ (-(entry & 1) & CRC32_POLYNOMIAL);
            }
            register = register << 8 ^ entry;
        }
        return register ^ Integer.MIN_VALUE;
    }
}
