package io.quorate.common.codec;

import io.quorate.common.check.Check;
import io.quorate.common.check.InvariantBroken;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Encodes a record as its components in order. A value that the record's constructor refuses gives [CorruptBytes].
public final class RecordCodec<T> implements Codec<T> {

    private final Class<T> type;
    private final Map<String, ComponentCodec<?>> replaced;

    /// Set at first use. Racing threads compute equivalent values.
    private volatile @Nullable Codec<T> compiled;

    RecordCodec(Class<T> type, Map<String, ComponentCodec<?>> replaced) {
        this.type = type;
        this.replaced = replaced;
    }

    /// A copy that encodes one component, which is never null, with the given codec.
    public RecordCodec<T> with(String component, Codec<?> codec) {
        return with(component, new Containers.NotNull<>(codec));
    }

    /// A copy that encodes one component with the given codec, which also receives its nulls.
    public RecordCodec<T> with(String component, ComponentCodec<?> codec) {
        Map<String, ComponentCodec<?>> more = new HashMap<>(replaced);
        more.put(component, codec);
        return new RecordCodec<>(type, more);
    }

    /// A copy for a layout that lacks a component, which is then read as `value`.
    public RecordCodec<T> without(String component, @Nullable Object value) {
        return with(component, new Containers.Constant<>(value));
    }

    @Override
    public void write(T value, ByteWriter out) {
        compiled().write(value, out);
    }

    @Override
    public T read(ByteReader in) {
        Codec<T> codec = compiled();
        try {
            return codec.read(in);
        } catch (IllegalArgumentException | InvariantBroken refused) {
            throw new CorruptBytes("invalid " + type.getSimpleName() + ": " + refused.getMessage());
        }
    }

    private Codec<T> compiled() {
        Codec<T> codec = compiled;
        if (codec == null) {
            codec = compile();
            compiled = codec;
        }
        return codec;
    }

    private Codec<T> compile() {
        Map<String, ComponentCodec<?>> unused = new HashMap<>(replaced);
        RecordComponent[] components = type.getRecordComponents();
        Object[] codecs = new Object[components.length];
        for (int i = 0; i < codecs.length; i++) {
            ComponentCodec<?> given = unused.remove(components[i].getName());
            ComponentCodec<?> codec = given != null ? given : Derivation.of(components[i]);
            Object direct = codec instanceof Containers.NotNull<?> plain ? plain.codec() : codec;
            codecs[i] = direct instanceof RecordCodec<?> nested ? nested.compiled() : direct;
        }
        Check.that(unused.isEmpty(), "the record has the components %s", unused.keySet());
        return new RecordCompiler<>(type, components, codecs).compile();
    }
}
