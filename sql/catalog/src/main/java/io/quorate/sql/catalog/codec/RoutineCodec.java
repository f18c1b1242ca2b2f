package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Aggregation;
import io.quorate.sql.catalog.RoutineDescriptor.Attributes;
import io.quorate.sql.catalog.RoutineDescriptor.Body;
import io.quorate.sql.catalog.RoutineDescriptor.Kind;
import io.quorate.sql.catalog.RoutineDescriptor.Mode;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.RoutineDescriptor.Setting;
import io.quorate.sql.catalog.RoutineDescriptor.Source;
import io.quorate.sql.catalog.RoutineDescriptor.Standard;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.function.Volatility;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Routines as bytes, in the versions of [DescriptorCodec].
public final class RoutineCodec {
    private static final int SOURCE = 1;
    private static final int STANDARD = 2;
    private static final int AGGREGATION = 3;
    private static final int BOUND = 4;

    private RoutineCodec() {}

    public static ByteSlice write(RoutineDescriptor routine) {
        ByteWriter out = new ByteWriter(256);
        out.putByte(DescriptorCodec.VERSION);
        out.putVarLong(routine.oid());
        out.putString(routine.schema());
        out.putString(routine.name());
        out.putByte(routine.kind().ordinal());
        DescriptorCodec.writeList(routine.parameters(), out, RoutineCodec::writeParameter);
        out.putVarLong(routine.typeOid());
        out.putBoolean(routine.returnsSet());
        writeBody(routine.body(), out);
        writeAttributes(routine.attributes(), out);
        return out.toSlice();
    }

    public static RoutineDescriptor read(ByteSlice bytes) {
        ByteReader in = DescriptorCodec.open(bytes);
        return new RoutineDescriptor(
                in.getVarLong(),
                in.getString(),
                in.getString(),
                readEnum(in, Kind.values()),
                DescriptorCodec.readList(in, RoutineCodec::readParameter),
                in.getVarLong(),
                in.getBoolean(),
                readBody(in),
                readAttributes(in));
    }

    private static void writeParameter(Parameter parameter, ByteWriter out) {
        out.putString(parameter.name());
        out.putByte(parameter.mode().ordinal());
        out.putVarLong(parameter.typeOid());
        writeOptional(parameter.defaultSql(), out);
    }

    private static Parameter readParameter(ByteReader in) {
        return new Parameter(
                in.getString(), readEnum(in, Mode.values()), in.getVarLong(), readOptional(in));
    }

    private static void writeBody(Body body, ByteWriter out) {
        switch (body) {
            case Source source -> {
                out.putByte(SOURCE);
                out.putString(source.language());
                out.putString(source.text());
            }
            case Standard standard -> {
                out.putByte(standard.isBound() ? BOUND : STANDARD);
                out.putBoolean(standard.isReturn());
                DescriptorCodec.writeList(
                        standard.statements(),
                        out,
                        standard.isBound()
                                ? StoredQueryCodec::write
                                : (text, to) -> to.putString(text.sql()));
                DescriptorCodec.writeList(
                        standard.uses(),
                        out,
                        (use, to) -> {
                            to.putVarLong(use.object());
                            to.putVarInt(use.column());
                        });
            }
            case Aggregation steps -> {
                out.putByte(AGGREGATION);
                out.putVarLong(steps.transitionFunction());
                out.putVarLong(steps.typeOid());
                out.putVarLong(steps.finalFunction());
                out.putVarLong(steps.combineFunction());
                writeOptional(steps.initial(), out);
                out.putBoolean(steps.hasFinalExtra());
            }
        }
    }

    private static Body readBody(ByteReader in) {
        int form = in.getByte();
        return switch (form) {
            case SOURCE -> new Source(in.getString(), in.getString());
            case STANDARD, BOUND ->
                    new Standard(
                            in.getBoolean(),
                            form == BOUND,
                            DescriptorCodec.readList(
                                    in,
                                    each ->
                                            form == BOUND
                                                    ? StoredQueryCodec.read(
                                                            each, DescriptorCodec.BOUND_SINCE)
                                                    : new StoredQuery(
                                                            each.getString(),
                                                            List.of(),
                                                            List.of())),
                            DescriptorCodec.readList(
                                    in, each -> new Use(each.getVarLong(), each.getVarInt())));
            case AGGREGATION ->
                    new Aggregation(
                            in.getVarLong(),
                            in.getVarLong(),
                            in.getVarLong(),
                            in.getVarLong(),
                            readOptional(in),
                            in.getBoolean());
            default -> throw new CorruptBytes("a routine's body of form " + form);
        };
    }

    private static void writeAttributes(Attributes attributes, ByteWriter out) {
        out.putByte(attributes.volatility().code());
        out.putBoolean(attributes.isStrict());
        out.putBoolean(attributes.isSecurityDefiner());
        out.putBoolean(attributes.isLeakproof());
        out.putByte(attributes.parallel());
        out.putInt(Float.floatToIntBits(attributes.cost()));
        out.putInt(Float.floatToIntBits(attributes.rows()));
        DescriptorCodec.writeList(
                attributes.settings(),
                out,
                (setting, to) -> {
                    to.putString(setting.name());
                    to.putString(setting.value());
                });
    }

    private static Attributes readAttributes(ByteReader in) {
        return new Attributes(
                Volatility.of(Character.toString(in.getByte())),
                in.getBoolean(),
                in.getBoolean(),
                in.getBoolean(),
                (char) in.getByte(),
                Float.intBitsToFloat(in.getInt()),
                Float.intBitsToFloat(in.getInt()),
                DescriptorCodec.readList(
                        in, each -> new Setting(each.getString(), each.getString())));
    }

    private static void writeOptional(@Nullable String text, ByteWriter out) {
        DescriptorCodec.writeOptional(text == null ? null : ByteSlice.utf8(text), out);
    }

    private static @Nullable String readOptional(ByteReader in) {
        ByteSlice text = DescriptorCodec.readOptional(in);
        return text == null ? null : text.toUtf8();
    }

    private static <E extends Enum<E>> E readEnum(ByteReader in, E[] values) {
        int number = in.getByte();
        if (number < 0 || number >= values.length) {
            throw new CorruptBytes(
                    "a routine with "
                            + values[0].getDeclaringClass().getSimpleName()
                            + " "
                            + number);
        }
        return values[number];
    }
}
