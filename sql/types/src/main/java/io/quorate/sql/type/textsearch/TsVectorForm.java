package io.quorate.sql.type.textsearch;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;

/// The forms of `tsvector`, and PostgreSQL's order: by size first, then entry by entry.
public final class TsVectorForm extends ValueForm<TsVector> {
    private static final int ALL_BITS = 0xffff;

    @Override
    public TsVector parse(String text) {
        return TsVectorText.parse(text);
    }

    @Override
    public String format(TsVector value) {
        return TsVectorText.format(value);
    }

    @Override
    public void write(TsVector value, ByteWriter out) {
        out.putInt(value.size());
        value.writeEntries(out);
    }

    @Override
    public void send(TsVector value, ByteWriter out, SessionFormat session) {
        if (session.encoding().isUtf8()) {
            write(value, out);
            return;
        }
        out.putInt(value.size());
        for (int i = 0; i < value.size(); i++) {
            LexemeBytes.write(value.lexemeBytes(i), out, session.encoding());
            out.putShort(value.positionCount(i));
            for (int n = 0; n < value.positionCount(i); n++) {
                out.putShort(value.packedPosition(i, n));
            }
        }
    }

    @Override
    public TsVector read(ByteReader in) {
        return receive(in, SessionFormat.DEFAULT);
    }

    /// A client may send the lexemes in any order.
    @Override
    public TsVector receive(ByteReader in, SessionFormat session) {
        int size = in.getInt();
        if (size < 0 || size > in.remaining()) {
            throw TypeErrors.invalidBinary("invalid size of tsvector");
        }
        TsVectorBuilder builder = new TsVectorBuilder();
        for (int i = 0; i < size; i++) {
            String lexeme = LexemeBytes.readText(in, session.encoding());
            builder.add(lexeme);
            int count = in.getShort();
            if (count > Positions.COUNT_MAX) {
                throw TypeErrors.invalidBinary("unexpected number of tsvector positions");
            }
            int last = 0;
            for (int n = 0; n < count; n++) {
                int packed = in.getShort();
                if (Positions.position(packed) <= last) {
                    throw TypeErrors.invalidBinary("position information is misordered");
                }
                last = Positions.position(packed);
                builder.add(lexeme, last, Positions.weight(packed));
            }
        }
        return builder.build();
    }

    @Override
    public TsVector readStored(ByteReader in) {
        int size = in.getInt();
        return TsVector.ofEntries(size, in.getRaw(in.remaining()).toByteArray());
    }

    @Override
    public void writeKey(TsVector value, ByteWriter out) {
        out.putInt(totalBytes(value));
        out.putInt(value.size());
        for (int i = 0; i < value.size(); i++) {
            int count = value.positionCount(i);
            out.putBoolean(count == 0);
            LexemeBytes.write(value.lexemeBytes(i), out);
            out.putShort(count ^ ALL_BITS);
            for (int n = 0; n < count; n++) {
                out.putShort(descending(value.packedPosition(i, n)));
            }
        }
    }

    @Override
    public TsVector readKey(ByteReader in) {
        in.skip(Integer.BYTES);
        TsVector.Appender out = new TsVector.Appender();
        for (int left = in.getInt(); left > 0; left--) {
            in.skip(1);
            ByteSlice lexeme = LexemeBytes.read(in);
            int[] packed = new int[in.getShort() ^ ALL_BITS];
            for (int n = 0; n < packed.length; n++) {
                int bits = in.getShort() ^ ALL_BITS;
                packed[n] = Positions.pack(bits >> 2, bits & 3);
            }
            out.append(lexeme, packed);
        }
        return out.finish();
    }

    @Override
    public int compare(TsVector left, TsVector right) {
        int order = Integer.compare(totalBytes(left), totalBytes(right));
        if (order == 0) {
            order = Integer.compare(left.size(), right.size());
        }
        for (int i = 0; order == 0 && i < left.size(); i++) {
            order = compareEntries(left, right, i);
        }
        return order;
    }

    private static int compareEntries(TsVector left, TsVector right, int index) {
        int count = left.positionCount(index);
        int order = Boolean.compare(count == 0, right.positionCount(index) == 0);
        if (order == 0) {
            order = left.lexemeBytes(index).compareTo(right.lexemeBytes(index));
        }
        if (order == 0) {
            order = Integer.compare(right.positionCount(index), count);
        }
        for (int n = 0; order == 0 && n < count; n++) {
            order =
                    Integer.compare(
                            descending(left.packedPosition(index, n)),
                            descending(right.packedPosition(index, n)));
        }
        return order;
    }

    private static int totalBytes(TsVector value) {
        return Integer.BYTES * value.size() + value.dataBytes();
    }

    /// Sorts by position and then by weight, the highest first.
    private static int descending(int packed) {
        return (Positions.position(packed) << 2 | Positions.weight(packed)) ^ ALL_BITS;
    }
}
