package io.quorate.common.codec;

import io.quorate.common.check.Check;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;

/// Generates the class that one would write by hand for a record, so that no reflection or boxing runs per message.
///
/// For `record Ping(long id, Peer from)`, `write` is `out.putVarLong(ping.id()); codecs[1].write(ping.from(), out)` and
/// `read` is `new Ping(in.getVarLong(), (Peer) codecs[1].read(in))`.
final class RecordCompiler<T> {

    private static final ClassDesc CODECS = describe(Object[].class);
    private static final ClassDesc WRITER = describe(ByteWriter.class);
    private static final ClassDesc READER = describe(ByteReader.class);
    private static final MethodTypeDesc WRITE =
            signature(void.class, Object.class, ByteWriter.class);
    private static final MethodTypeDesc READ = signature(Object.class, ByteReader.class);

    private final Class<T> type;
    private final RecordComponent[] components;
    private final Class<?>[] types;
    private final Object[] codecs;
    private final String name;

    /// @param codecs a [Codec] or a [ComponentCodec] for each component
    RecordCompiler(Class<T> type, RecordComponent[] components, Object[] codecs) {
        this.type = type;
        this.components = components;
        this.codecs = codecs;
        types = new Class<?>[components.length];
        // The name determines the code, so two layouts with one name can share a class.
        StringBuilder unique = new StringBuilder(type.getName()).append("$$Codec");
        for (int i = 0; i < types.length; i++) {
            types[i] = components[i].getType();
            unique.append('_').append(codecs[i] instanceof Codec ? directSuffix(i) : "Component");
        }
        name = unique.toString();
    }

    @SuppressWarnings("unchecked")
    Codec<T> compile() {
        Check.that(!Modifier.isPrivate(type.getModifiers()), "the encoded %s is not private", type);
        try {
            return (Codec<T>) define().getConstructor(Object[].class).newInstance((Object) codecs);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot generate the codec of " + type, e);
        }
    }

    private Class<?> define() throws IllegalAccessException {
        MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
        try {
            // The code has no branches, and so needs no stack maps.
            return lookup.defineClass(
                    ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS)
                            .build(ClassDesc.of(name), this::emitClass));
        } catch (LinkageError failure) {
            // Another thread or layout may have defined the class first.
            Class<?> existing = Class.forName(type.getModule(), name);
            if (existing == null) {
                throw failure;
            }
            return existing;
        }
    }

    private void emitClass(ClassBuilder builder) {
        builder.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_FINAL | ClassFile.ACC_SYNTHETIC)
                .withInterfaceSymbols(describe(Codec.class))
                .withField("codecs", CODECS, ClassFile.ACC_PRIVATE | ClassFile.ACC_FINAL)
                .withMethodBody(
                        "<init>",
                        signature(void.class, Object[].class),
                        ClassFile.ACC_PUBLIC,
                        this::emitConstructor)
                .withMethodBody("write", WRITE, ClassFile.ACC_PUBLIC, this::emitWrite)
                .withMethodBody("read", READ, ClassFile.ACC_PUBLIC, this::emitRead);
    }

    private void emitConstructor(CodeBuilder code) {
        code.aload(0).invokespecial(describe(Object.class), "<init>", signature(void.class));
        code.aload(0).aload(1).putfield(ClassDesc.of(name), "codecs", CODECS).return_();
    }

    private void emitWrite(CodeBuilder code) {
        ClassDesc record = describe(type);
        code.aload(1).checkcast(record).astore(1);
        for (int i = 0; i < types.length; i++) {
            String suffix = directSuffix(i);
            String accessor = components[i].getName();
            if (suffix.isEmpty()) {
                loadCodec(code, i).aload(1).invokevirtual(record, accessor, signature(types[i]));
                if (types[i].isPrimitive()) {
                    code.invokestatic(describe(boxed(i)), "valueOf", signature(boxed(i), types[i]));
                }
                code.aload(2).invokeinterface(interfaceOf(i), "write", WRITE);
            } else {
                code.aload(2).aload(1).invokevirtual(record, accessor, signature(types[i]));
                code.invokevirtual(WRITER, "put" + suffix, signature(void.class, types[i]));
            }
        }
        code.return_();
    }

    private void emitRead(CodeBuilder code) {
        code.new_(describe(type)).dup();
        for (int i = 0; i < types.length; i++) {
            String suffix = directSuffix(i);
            if (suffix.isEmpty()) {
                ClassDesc boxed = describe(boxed(i));
                loadCodec(code, i)
                        .aload(1)
                        .invokeinterface(interfaceOf(i), "read", READ)
                        .checkcast(boxed);
                if (types[i].isPrimitive()) {
                    code.invokevirtual(boxed, types[i].getName() + "Value", signature(types[i]));
                }
            } else {
                code.aload(1).invokevirtual(READER, "get" + suffix, signature(types[i]));
            }
        }
        code.invokespecial(describe(type), "<init>", signature(void.class, types)).areturn();
    }

    private CodeBuilder loadCodec(CodeBuilder code, int component) {
        return code.aload(0)
                .getfield(ClassDesc.of(name), "codecs", CODECS)
                .loadConstant(component)
                .aaload();
    }

    /// The suffix of the writer's and reader's methods for a component; empty if its codec must be called.
    private String directSuffix(int component) {
        return codecs[component] instanceof Scalar scalar
                        && !MethodType.methodType(types[component]).hasWrappers()
                ? scalar.methodSuffix
                : "";
    }

    private ClassDesc interfaceOf(int component) {
        return describe(codecs[component] instanceof Codec ? Codec.class : ComponentCodec.class);
    }

    private Class<?> boxed(int component) {
        return MethodType.methodType(types[component]).wrap().returnType();
    }

    private static ClassDesc describe(Class<?> type) {
        return type.describeConstable().orElseThrow();
    }

    private static MethodTypeDesc signature(Class<?> result, Class<?>... parameters) {
        ClassDesc[] described = new ClassDesc[parameters.length];
        for (int i = 0; i < described.length; i++) {
            described[i] = describe(parameters[i]);
        }
        return MethodTypeDesc.of(describe(result), described);
    }
}
