package io.quorate.common.codec;

import io.quorate.common.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Encodes a value as a tag byte and the layout that the tag selects. The cases are those added by `with`, in order,
/// and then the [tagged][Tag] records of a sealed interface. The first case that fits a value writes it.
public final class TaggedCodec<T> implements Codec<T> {

    private final Class<T> type;
    private final List<Case<?>> added;

    /// Set at first use. Racing threads compute equivalent values.
    private volatile @Nullable Index index;

    record Case<C>(int tag, Class<C> type, @Nullable Predicate<C> condition, Codec<C> codec) {
        static <C> Case<C> derived(int tag, Class<C> type) {
            return new Case<>(tag, type, null, Codecs.of(type));
        }

        @SuppressWarnings("unchecked") // The caller has compared the value's class with `type`.
        boolean tryWrite(Object value, ByteWriter out) {
            C typed = (C) value;
            if (condition != null && !condition.test(typed)) {
                return false;
            }
            out.putByte(tag);
            codec.write(typed, out);
            return true;
        }
    }

    private static final class Index {
        final Case<?>[] inOrder;
        final @Nullable Case<?>[] byTag = new Case<?>[256];

        Index(List<Case<?>> cases) {
            inOrder = cases.toArray(new Case<?>[0]);
            for (Case<?> each : cases) {
                Check.that(
                        each.tag >>> 8 == 0 && byTag[each.tag] == null,
                        "the tag of %s is a unique byte",
                        each.type);
                byTag[each.tag] = each;
            }
        }
    }

    TaggedCodec(Class<T> type, List<Case<?>> added) {
        this.type = type;
        this.added = added;
    }

    /// A copy with a case for a record that carries no [Tag].
    public TaggedCodec<T> with(int tag, Class<? extends T> record) {
        return with(Case.derived(tag, record));
    }

    /// A copy with a case that has its own layout.
    public <C extends T> TaggedCodec<T> with(int tag, Class<C> record, Codec<C> codec) {
        return with(new Case<>(tag, record, null, codec));
    }

    /// A copy with a case for only those values of a record that meet a condition.
    public <C extends T> TaggedCodec<T> with(
            int tag, Class<C> record, Predicate<C> condition, Codec<C> codec) {
        return with(new Case<>(tag, record, condition, codec));
    }

    private TaggedCodec<T> with(Case<?> next) {
        List<Case<?>> more = new ArrayList<>(added);
        more.add(next);
        return new TaggedCodec<>(type, more);
    }

    @Override
    public void write(T value, ByteWriter out) {
        for (Case<?> each : index().inOrder) {
            if (each.type == value.getClass() && each.tryWrite(value, out)) {
                return;
            }
        }
        throw Check.unreachable("no case encodes this " + value.getClass());
    }

    @Override
    @SuppressWarnings("unchecked") // Every case is a subtype.
    public T read(ByteReader in) {
        int tag = in.getByte();
        Case<?> found = index().byTag[tag];
        if (found == null) {
            throw new CorruptBytes("no " + type.getSimpleName() + " has tag " + tag);
        }
        return (T) found.codec.read(in);
    }

    private Index index() {
        Index known = index;
        if (known == null) {
            List<Case<?>> cases = new ArrayList<>(added);
            addTagged(type, cases);
            known = new Index(cases);
            index = known;
        }
        return known;
    }

    private void addTagged(Class<?> member, List<Case<?>> cases) {
        if (member.isSealed()) {
            for (Class<?> permitted : member.getPermittedSubclasses()) {
                addTagged(permitted, cases);
            }
            return;
        }
        Tag tag = member.getAnnotation(Tag.class);
        if (tag != null) {
            cases.add(Case.derived(tag.value(), member));
        } else {
            Check.that(
                    added.stream().anyMatch(each -> each.type == member), "%s has a @Tag", member);
        }
    }
}
