package io.quorate.sql.type.textsearch;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;
import io.quorate.sql.type.textsearch.TsQuery.Binary;
import io.quorate.sql.type.textsearch.TsQuery.Node;
import io.quorate.sql.type.textsearch.TsQuery.Not;
import io.quorate.sql.type.textsearch.TsQuery.Operator;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The forms of `tsquery`. The binary one is the number of nodes, and then the nodes in reverse postfix order.
public final class TsQueryForm extends ValueForm<TsQuery> {
    private static final int TERM = 1;
    private static final int OPERATOR = 2;

    private static final int NOT = 1;
    private static final int AND = 2;
    private static final int OR = 3;
    private static final int PHRASE = 4;

    private static final int ALL_WEIGHTS = 0xf;

    /// Stands for the operands of an operator that has just been read.
    private static final Term UNREAD = new Term("", 0, false);

    @Override
    public TsQuery parse(String text) {
        return TsQueryText.parse(text);
    }

    @Override
    public String format(TsQuery value) {
        return TsQueryText.format(value);
    }

    @Override
    public void write(TsQuery value, ByteWriter out) {
        send(value, out, SessionFormat.DEFAULT);
    }

    @Override
    public void send(TsQuery value, ByteWriter out, SessionFormat session) {
        out.putInt(value.postfix().size());
        for (Node node : value.postfix().reversed()) {
            out.putByte(node instanceof Term ? TERM : OPERATOR);
            switch (node) {
                case Term term -> {
                    out.putByte(term.weights());
                    out.putBoolean(term.prefix());
                    LexemeBytes.write(term.lexeme(), out, session.encoding());
                }
                case Not _ -> out.putByte(NOT);
                case Binary binary when binary.operator() == Operator.PHRASE -> {
                    out.putByte(PHRASE);
                    out.putShort(binary.distance());
                }
                case Binary binary -> out.putByte(binary.operator() == Operator.AND ? AND : OR);
            }
        }
    }

    @Override
    public TsQuery read(ByteReader in) {
        return receive(in, SessionFormat.DEFAULT);
    }

    @Override
    public TsQuery receive(ByteReader in, SessionFormat session) {
        int size = in.getInt();
        if (size < 0 || size > in.remaining()) {
            throw TypeErrors.invalidBinary("invalid size of tsquery");
        }
        List<Node> nodes = new ArrayList<>();
        while (nodes.size() < size) {
            nodes.add(readNode(in, session.encoding()));
            TsQuery.checkNodes(nodes.size());
        }
        Deque<Node> operands = new ArrayDeque<>();
        for (Node node : nodes.reversed()) {
            operands.push(
                    switch (node) {
                        case Term term -> term;
                        case Not _ -> new Not(pop(operands));
                        case Binary binary -> {
                            Node right = pop(operands);
                            yield new Binary(
                                    binary.operator(), pop(operands), right, binary.distance());
                        }
                    });
        }
        if (operands.size() > 1) {
            throw TypeErrors.invalidBinary("malformed tsquery: extra nodes");
        }
        return TsQuery.of(operands.peek());
    }

    private static Node readNode(ByteReader in, CharacterEncoding encoding) {
        int kind = in.getByte();
        if (kind == TERM) {
            int weights = in.getByte();
            boolean prefix = in.getByte() != 0;
            if (weights > ALL_WEIGHTS) {
                throw TypeErrors.invalidBinary("invalid tsquery: invalid weight bitmap");
            }
            return new Term(LexemeBytes.readText(in, encoding), weights, prefix);
        }
        if (kind != OPERATOR) {
            throw TypeErrors.invalidBinary("unrecognized tsquery node type: " + kind);
        }
        int operator = in.getByte();
        return switch (operator) {
            case NOT -> new Not(UNREAD);
            case AND -> Binary.and(UNREAD, UNREAD);
            case OR -> Binary.or(UNREAD, UNREAD);
            case PHRASE -> Binary.phrase(UNREAD, UNREAD, TsQuery.checkDistance(in.getShort()));
            default ->
                    throw TypeErrors.invalidBinary(
                            "invalid tsquery: unrecognized operator type " + operator);
        };
    }

    private static Node pop(Deque<Node> operands) {
        if (operands.isEmpty()) {
            throw TypeErrors.invalidBinary("malformed tsquery: operand not found");
        }
        return operands.pop();
    }

    @Override
    public void writeKey(TsQuery value, ByteWriter out) {
        TsQueryOrder.writeKey(value, out);
    }

    @Override
    public TsQuery readKey(ByteReader in) {
        return TsQueryOrder.readKey(in);
    }

    @Override
    public boolean hasExactKeys() {
        return false;
    }

    @Override
    public int compare(TsQuery left, TsQuery right) {
        int order = Integer.compare(left.postfix().size(), right.postfix().size());
        if (order != 0) {
            return order;
        }
        ByteWriter leftKey = new ByteWriter();
        ByteWriter rightKey = new ByteWriter();
        writeKey(left, leftKey);
        writeKey(right, rightKey);
        return leftKey.intoSlice().compareTo(rightKey.intoSlice());
    }
}
