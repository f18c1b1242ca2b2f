package io.quorate.tests.tidy;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What callers can rely on in the promised types, as facts about each type, one per line.
///
/// A compatible release keeps every fact and may add others. What must not grow is therefore one fact with a whole list:
/// record components, permitted subclasses and enum constants. Abstract methods are the exception: they must not be
/// added, but may get a default.
///
/// @param facts by the name of the type
record Signatures(SortedMap<String, SortedSet<String>> facts) {
    private static final Pattern PROMISED =
            Pattern.compile("io/quorate/(\\w+|\\w+/api|server/node|embedded/.+)/[^/]+");

    /// A type of `common` is promised if a promised signature names it.
    private static final Pattern COMMON = Pattern.compile("common/[\\w/$]+");

    /// Enums that gain constants with new features, so a switch over them needs a default.
    private static final Set<String> GROWING =
            Set.of("io/quorate/common/error/ErrorCode", "io/quorate/common/env/Shortcut");

    private static final String ABSTRACT = "abstract ";
    private static final String INDENT = "  ";

    /// Of the classes in a built checkout.
    static Signatures ofCheckout(Path root) throws IOException {
        List<byte[]> classes = new ArrayList<>();
        for (Path folder : Code.classFolders(root)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".class")).toList()) {
                    classes.add(Files.readAllBytes(file));
                }
            }
        }
        return ofClasses(classes);
    }

    static Signatures ofClasses(List<byte[]> classFiles) {
        Map<String, ClassModel> classes = new TreeMap<>();
        for (byte[] bytes : classFiles) {
            ClassModel type = ClassFile.of().parse(bytes);
            classes.put(type.thisClass().asInternalName(), type);
        }
        SortedMap<String, SortedSet<String>> facts = new TreeMap<>();
        Deque<String> open = new ArrayDeque<>();
        classes.keySet().stream().filter(PROMISED.asMatchPredicate()).forEach(open::add);
        while (!open.isEmpty()) {
            String name = open.remove();
            ClassModel type = classes.get(name);
            if (type != null && isVisible(type, classes) && !facts.containsKey(shortened(name))) {
                SortedSet<String> its = factsOf(type, classes);
                facts.put(shortened(name), its);
                its.stream()
                        .flatMap(fact -> COMMON.matcher(fact).results())
                        .forEach(exposed -> open.add("io/quorate/" + exposed.group()));
            }
        }
        return new Signatures(facts);
    }

    static Signatures parse(List<String> lines) {
        SortedMap<String, SortedSet<String>> facts = new TreeMap<>();
        SortedSet<String> current = new TreeSet<>();
        for (String line : lines) {
            if (line.startsWith(INDENT)) {
                current.add(line.strip());
            } else {
                current = new TreeSet<>();
                facts.put(line, current);
            }
        }
        return new Signatures(facts);
    }

    /// Without the members that name an internal type, which a new release does not promise.
    Signatures withoutInternalMembers() {
        SortedMap<String, SortedSet<String>> kept = new TreeMap<>();
        facts.forEach((type, its) -> {
            SortedSet<String> promised = new TreeSet<>(its);
            promised.removeIf(fact -> fact.contains("/internal/") && !fact.startsWith(ABSTRACT));
            kept.put(type, promised);
        });
        return new Signatures(kept);
    }

    /// Without the facts that an earlier release promises. A changed type keeps all its abstract methods, since
    /// [#brokenBy] reports any other.
    Signatures without(Signatures earlier) {
        SortedMap<String, SortedSet<String>> added = new TreeMap<>();
        facts.forEach((type, its) -> {
            Set<String> before = earlier.facts.getOrDefault(type, new TreeSet<>());
            if (!its.equals(before)) {
                SortedSet<String> kept = new TreeSet<>(its);
                kept.removeIf(fact -> before.contains(fact) && !fact.startsWith(ABSTRACT));
                added.put(type, kept);
            }
        });
        return new Signatures(added);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        facts.forEach((type, its) -> {
            lines.add(type);
            its.forEach(fact -> lines.add(INDENT + fact));
        });
        return lines;
    }

    /// What a program written against these signatures would miss in the later ones.
    List<String> brokenBy(Signatures later) {
        List<String> breaks = new ArrayList<>();
        facts.forEach((type, before) -> {
            Set<String> after = later.facts.get(type);
            if (after == null) {
                breaks.add(type + " is gone");
                return;
            }
            before.stream()
                    .filter(fact -> !fact.startsWith(ABSTRACT) && !after.contains(fact))
                    .forEach(fact -> breaks.add(type + " lost: " + fact));
            after.stream()
                    .filter(fact -> fact.startsWith(ABSTRACT) && !before.contains(fact))
                    .forEach(fact -> breaks.add(type + " gained: " + fact));
        });
        return breaks;
    }

    private static SortedSet<String> factsOf(ClassModel type, Map<String, ClassModel> classes) {
        SortedSet<String> facts = new TreeSet<>();
        boolean isInterface = type.flags().has(AccessFlag.INTERFACE);
        facts.add(isInterface ? "interface" : "class");
        if (!type.flags().has(AccessFlag.ABSTRACT) && !type.flags().has(AccessFlag.ENUM)) {
            facts.add("concrete");
        }
        generic(type)
                .filter(signature -> signature.startsWith("<"))
                .ifPresent(signature -> facts.add("generic " + signature));
        type.findAttribute(Attributes.record())
                .ifPresent(record ->
                        facts.add(
                                list(
                                        "components",
                                        record.components().stream()
                                                .map(part -> part.name().stringValue()))));
        var permitted = type.findAttribute(Attributes.permittedSubclasses());
        boolean isEnum = type.flags().has(AccessFlag.ENUM);
        permitted
                .filter(_ -> !isEnum)
                .ifPresent(cases ->
                        facts.add(
                                list(
                                        "permits",
                                        cases.permittedSubclasses().stream()
                                                .map(ClassEntry::asInternalName)
                                                .sorted())));
        if (isEnum) {
            addConstants(type, facts);
        }
        boolean isOpen = !type.flags().has(AccessFlag.FINAL) && permitted.isEmpty();
        if (isOpen) {
            facts.add("extensible");
        }
        Set<String> seen = new HashSet<>();
        for (ClassModel owner : lineage(type, classes)) {
            parents(owner)
                    .filter(parent -> !parent.matches("java/lang/(Object|Record|Enum)"))
                    .filter(parent ->
                            !classes.containsKey(parent)
                                    || isVisible(
                                            Objects.requireNonNull(classes.get(parent)), classes))
                    .forEach(parent -> facts.add("is " + shortened(parent)));
            owner.fields().forEach(field -> addField(field, facts));
            for (MethodModel method : owner.methods()) {
                String name = method.methodName().stringValue();
                boolean isInherited =
                        !name.equals("<init>")
                                && !(method.flags().has(AccessFlag.STATIC)
                                        && owner.flags().has(AccessFlag.INTERFACE));
                if ((owner.equals(type) || isInherited) && seen.add(name + method.methodType())) {
                    addMethod(method, isOpen, facts);
                }
            }
        }
        return facts;
    }

    private static void addConstants(ClassModel type, Set<String> facts) {
        Stream<String> names =
                type.fields().stream()
                        .filter(field -> field.flags().has(AccessFlag.ENUM))
                        .map(field -> field.fieldName().stringValue());
        if (GROWING.contains(type.thisClass().asInternalName())) {
            names.forEach(name -> facts.add("constant " + name));
        } else {
            facts.add(list("constants", names));
        }
    }

    private static void addField(FieldModel field, Set<String> facts) {
        int flags = field.flags().flagsMask();
        if (isVisible(flags) && !field.flags().has(AccessFlag.ENUM)) {
            String type = generic(field).orElse(shortened(field.fieldType().stringValue()));
            facts.add(modifiers(flags) + field.fieldName() + " " + type);
        }
    }

    private static void addMethod(MethodModel method, boolean isOpen, Set<String> facts) {
        int flags = method.flags().flagsMask();
        String signature =
                method.methodName()
                        + generic(method).orElse(shortened(method.methodType().stringValue()));
        if (!isVisible(flags)
                || signature.matches("(toString|hashCode)\\(\\).*|equals\\(LObject;\\)Z")) {
            return;
        }
        String thrown =
                method.findAttribute(Attributes.exceptions())
                        .map(all ->
                                " "
                                        + list(
                                                "throws",
                                                all.exceptions().stream()
                                                        .map(ClassEntry::asInternalName)
                                                        .sorted()))
                        .orElse("");
        facts.add(modifiers(isOpen ? flags : flags & ~Modifier.FINAL) + signature + thrown);
        if (isOpen && Modifier.isAbstract(flags)) {
            facts.add(ABSTRACT + signature);
        }
    }

    /// The type and its supertypes in this project, so that a member may move up.
    private static List<ClassModel> lineage(ClassModel type, Map<String, ClassModel> classes) {
        List<ClassModel> lineage = new ArrayList<>(List.of(type));
        for (int i = 0; i < lineage.size(); i++) {
            parents(lineage.get(i))
                    .filter(classes::containsKey)
                    .map(classes::get)
                    .forEach(lineage::add);
        }
        return lineage;
    }

    private static Stream<String> parents(ClassModel type) {
        return Stream.concat(type.superclass().stream(), type.interfaces().stream())
                .map(ClassEntry::asInternalName);
    }

    private static boolean isVisible(ClassModel type, Map<String, ClassModel> classes) {
        for (var nested : type.findAttributes(Attributes.innerClasses())) {
            for (InnerClassInfo inner : nested.classes()) {
                if (inner.innerClass().equals(type.thisClass())) {
                    return isVisible(inner.flagsMask())
                            && inner.outerClass()
                                    .map(outer -> classes.get(outer.asInternalName()))
                                    .filter(outer -> isVisible(outer, classes))
                                    .isPresent();
                }
            }
        }
        return isVisible(type.flags().flagsMask());
    }

    private static boolean isVisible(int flags) {
        return (Modifier.isPublic(flags) || Modifier.isProtected(flags))
                && (flags & ClassFile.ACC_SYNTHETIC) == 0;
    }

    private static String modifiers(int flags) {
        return (Modifier.isProtected(flags) ? "protected " : "")
                + (Modifier.isStatic(flags) ? "static " : "")
                + (Modifier.isFinal(flags) ? "final " : "")
                + ((flags & ClassFile.ACC_VARARGS) != 0 ? "varargs " : "");
    }

    private static Optional<String> generic(AttributedElement element) {
        return element.findAttribute(Attributes.signature())
                .map(signature -> shortened(signature.signature().stringValue()));
    }

    private static String list(String label, Stream<String> items) {
        return shortened(items.collect(joining(" ", label + " ", ""))).strip();
    }

    private static String shortened(String names) {
        return names.replace("io/quorate/", "").replace("java/lang/", "");
    }
}
