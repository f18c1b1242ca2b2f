package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The triggers of a table or view.
final class TriggerCodec {
    private static final List<TriggerDescriptor.Event> EVENTS =
            List.of(TriggerDescriptor.Event.values());
    private static final List<TriggerDescriptor.State> STATES =
            List.of(TriggerDescriptor.State.values());

    private static final List<TriggerDescriptor.Timing> TIMINGS =
            List.of(TriggerDescriptor.Timing.values());
    private static final List<Deferral> DEFERRALS =
            List.of(
                    Deferral.NOT_DEFERRABLE,
                    Deferral.INITIALLY_IMMEDIATE,
                    Deferral.INITIALLY_DEFERRED);

    private TriggerCodec() {}

    static void write(List<TriggerDescriptor> triggers, ByteWriter out) {
        out.putVarInt(triggers.size());
        for (TriggerDescriptor trigger : triggers) {
            out.putVarLong(trigger.oid());
            out.putString(trigger.name());
            out.putVarLong(trigger.functionOid());
            out.putByte(TIMINGS.indexOf(trigger.timing()));
            out.putBoolean(trigger.isForEachRow());
            out.putVarInt(trigger.events().size());
            trigger.events().forEach(event -> out.putByte(EVENTS.indexOf(event)));
            out.putVarInt(trigger.columnIds().size());
            trigger.columnIds().forEach(out::putVarInt);
            putOptional(trigger.expressionSql(), out);
            out.putVarInt(trigger.arguments().size());
            trigger.arguments().forEach(out::putString);
            out.putByte(STATES.indexOf(trigger.state()));
            putOptional(trigger.oldTable(), out);
            putOptional(trigger.newTable(), out);
            out.putBoolean(trigger.constraint() != null);
            if (trigger.constraint() != null) {
                out.putByte(DEFERRALS.indexOf(trigger.deferral()));
                out.putVarLong(trigger.referencedTable());
            }
            out.putVarLong(trigger.origin());
        }
    }

    private static void putOptional(@Nullable String text, ByteWriter out) {
        out.putBoolean(text != null);
        if (text != null) {
            out.putString(text);
        }
    }

    private static @Nullable String getOptional(ByteReader in) {
        return in.getBoolean() ? in.getString() : null;
    }

    static List<TriggerDescriptor> read(ByteReader in) {
        return list(
                in,
                () ->
                        new TriggerDescriptor(
                                in.getVarLong(),
                                in.getString(),
                                in.getVarLong(),
                                choice(TIMINGS, in),
                                in.getBoolean(),
                                list(in, () -> choice(EVENTS, in)),
                                list(in, in::getVarInt),
                                getOptional(in),
                                list(in, in::getString),
                                choice(STATES, in),
                                getOptional(in),
                                getOptional(in),
                                in.getBoolean()
                                        ? new TriggerDescriptor.Constraint(
                                                choice(DEFERRALS, in), in.getVarLong())
                                        : null,
                                in.getVarLong()));
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int left = in.getVarInt(); left > 0; left--) {
            list.add(element.get());
        }
        return list;
    }

    private static <T> T choice(List<T> choices, ByteReader in) {
        int code = in.getByte();
        if (code < 0 || code >= choices.size()) {
            throw new CorruptBytes("a trigger with the code " + code);
        }
        return choices.get(code);
    }
}
