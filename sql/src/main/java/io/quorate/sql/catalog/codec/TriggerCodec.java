package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.TriggerDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The triggers of a table.
final class TriggerCodec {
    private static final List<TriggerDescriptor.Event> EVENTS =
            List.of(TriggerDescriptor.Event.values());
    private static final List<TriggerDescriptor.State> STATES =
            List.of(TriggerDescriptor.State.values());

    private TriggerCodec() {}

    static void write(List<TriggerDescriptor> triggers, ByteWriter out) {
        out.putVarInt(triggers.size());
        for (TriggerDescriptor trigger : triggers) {
            out.putVarLong(trigger.oid());
            out.putString(trigger.name());
            out.putVarLong(trigger.functionOid());
            out.putBoolean(trigger.isBefore());
            out.putBoolean(trigger.isForEachRow());
            out.putVarInt(trigger.events().size());
            trigger.events().forEach(event -> out.putByte(EVENTS.indexOf(event)));
            out.putVarInt(trigger.columnIds().size());
            trigger.columnIds().forEach(out::putVarInt);
            String condition = trigger.expressionSql();
            out.putBoolean(condition != null);
            if (condition != null) {
                out.putString(condition);
            }
            out.putVarInt(trigger.arguments().size());
            trigger.arguments().forEach(out::putString);
            out.putByte(STATES.indexOf(trigger.state()));
        }
    }

    static List<TriggerDescriptor> read(ByteReader in) {
        return list(
                in,
                () ->
                        new TriggerDescriptor(
                                in.getVarLong(),
                                in.getString(),
                                in.getVarLong(),
                                in.getBoolean(),
                                in.getBoolean(),
                                list(in, () -> choice(EVENTS, in)),
                                list(in, in::getVarInt),
                                in.getBoolean() ? in.getString() : null,
                                list(in, in::getString),
                                choice(STATES, in)));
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
            throw new CorruptBytes("a trigger with the event or state " + code);
        }
        return choices.get(code);
    }
}
