package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.Network.Topic;
import io.quorate.txn.api.WaitGraph.Blocker.RowHolder;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.ConstantInstruction.LoadConstantInstruction;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Pins the declarations from which codecs are derived, and the bytes of every service and topic.
/// `-Dlayouts.update=true` rewrites both files.
class MessageLayoutsTest {
    private static final int SAMPLES = 400;

    /// The class literals in classes that use [Codecs].
    private static final Set<Class<?>> ENCODED = new HashSet<>();

    private static final List<Field> ENDPOINTS = new ArrayList<>();

    @BeforeAll
    static void scan() throws IOException, ClassNotFoundException {
        for (Path folder : Code.classFolders(Code.root())) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".class")).toList()) {
                    scan(Files.readAllBytes(file));
                }
            }
        }
    }

    private static void scan(byte[] bytes) throws ClassNotFoundException {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        ClassModel model = ClassFile.of().parse(bytes);
        if (text.contains("Network$Service<L") || text.contains("Network$Topic<L")) {
            Stream.of(load(model.thisClass()).getDeclaredFields())
                    .filter(field -> Modifier.isStatic(field.getModifiers()))
                    .filter(field ->
                            field.getType() == Service.class || field.getType() == Topic.class)
                    .forEach(ENDPOINTS::add);
        }
        if (text.contains("common/codec/Codecs")) {
            for (MethodModel method : model.methods()) {
                for (CodeElement element :
                        method.code().map(CodeModel::elementList).orElse(List.of())) {
                    if (element instanceof LoadConstantInstruction constant
                            && constant.constantEntry() instanceof ClassEntry literal) {
                        ENCODED.add(load(literal));
                    }
                }
            }
        }
    }

    private static Class<?> load(ClassEntry entry) throws ClassNotFoundException {
        return Class.forName(
                entry.asInternalName().replace('/', '.'),
                false,
                MessageLayoutsTest.class.getClassLoader());
    }

    @Test
    void declarationsKeepTheirLayouts() throws IOException {
        Map<Class<?>, String> layouts = new HashMap<>();
        ENCODED.forEach(type -> describe(type, layouts));
        assertPinned("layouts.txt", layouts.values());
    }

    @Test
    void messagesKeepTheirBytes() throws IOException, IllegalAccessException {
        List<String> lines = new ArrayList<>();
        for (Field field : ENDPOINTS) {
            field.setAccessible(true);
            AnnotatedType[] types = argumentsOf(field.getAnnotatedType());
            if (field.get(null) instanceof Service<?, ?> service) {
                lines.add(
                        service.name()
                                + checksum(service.requests(), types[0])
                                + checksum(service.replies(), types[1]));
            } else if (field.get(null) instanceof Topic<?> topic) {
                lines.add(topic.name() + checksum(topic.messages(), types[0]));
            }
        }
        assertPinned("checksums.txt", lines);
    }

    /// Also checks that each sample is read back, and that damage causes no other error than [CorruptBytes].
    @SuppressWarnings("unchecked")
    private static <T> String checksum(Codec<T> codec, AnnotatedType type) {
        CRC32 checksum = new CRC32();
        SplittableRandom random = new SplittableRandom(1);
        for (int seed = 0; seed < SAMPLES; seed++) {
            T sample = (T) SampleValues.of(type, seed);
            if (sample instanceof List<?> list
                    && list.stream().anyMatch(RowHolder.class::isInstance)) {
                continue; // The lock host never names one.
            }
            ByteSlice bytes = Codecs.encode(codec, sample);
            checksum.update(bytes.asByteBuffer());
            assertThat(Codecs.encode(codec, Codecs.decode(codec, bytes)))
                    .as("%s", sample)
                    .isEqualTo(bytes);
            byte[] damaged = new byte[bytes.length()];
            bytes.copyTo(damaged, 0);
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            Throwable thrown = catchThrowable(() -> Codecs.decode(codec, ByteSlice.wrap(damaged)));
            if (thrown != null) {
                assertThat(thrown).isInstanceOf(CorruptBytes.class);
            }
        }
        return " %08x".formatted(checksum.getValue());
    }

    private static void describe(Class<?> type, Map<Class<?>, String> layouts) {
        if (type.isSealed() && type.isInterface()) {
            Stream.of(type.getPermittedSubclasses()).forEach(each -> describe(each, layouts));
        }
        if (!(type.isRecord() || type.isEnum()) || layouts.putIfAbsent(type, "") != null) {
            return;
        }
        StringJoiner parts = new StringJoiner(", ", type.getName() + "(", ")");
        if (type.isEnum()) {
            Stream.of(type.getEnumConstants()).forEach(each -> parts.add(((Enum<?>) each).name()));
        } else {
            RecordComponent[] components = type.getRecordComponents();
            for (int i = 0; i < components.length; i++) {
                RecordComponent component = components[i];
                boolean isLast = i == components.length - 1;
                assertThat(
                                isLast
                                        || !component.isAnnotationPresent(Added.class)
                                        || components[i + 1].isAnnotationPresent(Added.class))
                        .as("the added components of %s are its last", type)
                        .isTrue();
                parts.add(
                        component.getAnnotatedType()
                                + " "
                                + component.getName()
                                + annotationsOf(component));
                describe(component.getAnnotatedType(), isLast, layouts);
            }
        }
        layouts.put(
                type,
                (parts + annotationsOf(type))
                        .replaceAll(
                                "\\b([a-z]+\\.)+|(?<=Nullable|Fixed|OneByte|OwnCodec)\\(\\)", "")
                        .replace('$', '.'));
    }

    private static void describe(
            AnnotatedType type, boolean endsRecord, Map<Class<?>, String> layouts) {
        if (type.getType() instanceof Class<?> plain) {
            assertThat(endsRecord || !endsWithAdded(plain))
                    .as("%s has an added component, so nothing follows it", plain)
                    .isTrue();
            describe(plain, layouts);
        } else {
            Stream.of(argumentsOf(type)).forEach(each -> describe(each, false, layouts));
        }
    }

    private static boolean endsWithAdded(Class<?> type) {
        if (type.isSealed()) {
            return Stream.of(type.getPermittedSubclasses())
                    .anyMatch(MessageLayoutsTest::endsWithAdded);
        }
        List<RecordComponent> components =
                type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
        return !components.isEmpty()
                && (components.getLast().isAnnotationPresent(Added.class)
                        || endsWithAdded(components.getLast().getType()));
    }

    private static AnnotatedType[] argumentsOf(AnnotatedType type) {
        return type instanceof AnnotatedParameterizedType generic
                ? generic.getAnnotatedActualTypeArguments()
                : new AnnotatedType[0];
    }

    private static String annotationsOf(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .map(each -> " " + each)
                .collect(Collectors.joining());
    }

    private static void assertPinned(String name, Collection<String> lines) throws IOException {
        Path file = Code.root().resolve("tests/tidy/src/test/resources/messages").resolve(name);
        List<String> sorted = lines.stream().sorted().toList();
        if (Boolean.getBoolean("layouts.update")) {
            Files.write(file, sorted);
        }
        List<String> pinned = Files.readAllLines(file);
        assertThat(
                        Stream.concat(
                                pinned.stream()
                                        .filter(line -> !sorted.contains(line))
                                        .map(line -> "- " + line),
                                sorted.stream()
                                        .filter(line -> !pinned.contains(line))
                                        .map(line -> "+ " + line)))
                .as(
                        "%s: released layouts must stay; record additions with -Dlayouts.update=true",
                        name)
                .isEmpty();
    }
}
