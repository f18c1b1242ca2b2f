package io.quorate.tests.tidy;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.RecordComponentInfo;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A clause that is parsed takes effect or is refused, so something must read each field of the syntax tree.
class SyntaxTreeTest {
    private static final String PARSER = "io.quorate.sql.parse";
    private static final String TREE = PARSER + ".ast";

    /// Like the printer, it only turns trees into other trees and text.
    private static final String DEPARSER = "io.quorate.sql.stored";

    private static final String REFUSED = "refused as a whole";

    /// The fields that nothing needs to read, and why. A type's name stands for all of its fields.
    private static final Map<String, String> UNREAD =
            Map.ofEntries(
                    entry("AlterAction.Unsupported", REFUSED),
                    entry("Condition.IsDocument", REFUSED),
                    entry(
                            "ObjectStatement.DomainAction.DropConstraint#cascade",
                            "nothing depends on a domain's constraint"),
                    entry(
                            "TableExpression.FunctionTable#lateral",
                            "a function in FROM is always lateral"),
                    entry("TransactionStatement.TwoPhase", REFUSED),
                    entry("Trees.Members", "a cache of accessors, and no part of a tree"),
                    entry("UtilityStatement.CopyEnd.File", REFUSED),
                    entry("UtilityStatement.CopyEnd.Program", REFUSED),
                    entry(
                            "UtilityStatement.DeclareCursor#insensitive",
                            "every cursor is insensitive"));

    @Test
    void everyFieldIsReadOrExplained() throws IOException {
        Set<String> unread = unreadFields();
        Set<String> explained = new TreeSet<>();
        List<String> ignored = new ArrayList<>();
        for (String field : unread) {
            String key = UNREAD.containsKey(field) ? field : field.substring(0, field.indexOf('#'));
            if (UNREAD.containsKey(key)) {
                explained.add(key);
            } else {
                ignored.add(field);
            }
        }
        assertThat(ignored)
                .as("parsed and never read: implement, refuse or explain them")
                .isEmpty();
        assertThat(explained).as("the entries that are still needed").containsAll(UNREAD.keySet());
    }

    private record Sample(
            String named,
            int number,
            String skipped,
            boolean flag,
            String referenced,
            String called) {}

    private static final class Reader {
        static String read(Object value, List<Sample> more) {
            if (value instanceof Sample(String named, int number, _, _, String _, var _)) {
                return named + number + more.stream().map(Sample::referenced).toList();
            }
            return more.getFirst().called();
        }
    }

    @Test
    void unnamedPatternsAreNoReads() throws IOException {
        Sample sample = new Sample("a", 1, "b", true, "c", "d");
        assertThat(Reader.read(sample, List.of(sample))).isEqualTo("a1[c]");
        String prefix = Sample.class.getName() + "#";
        try (InputStream bytes = Reader.class.getResourceAsStream("SyntaxTreeTest$Reader.class")) {
            ClassModel reader = ClassFile.of().parse(Objects.requireNonNull(bytes).readAllBytes());
            assertThat(ComponentReads.in(reader))
                    .filteredOn(read -> read.startsWith(prefix))
                    .map(read -> read.substring(prefix.length()))
                    .containsExactlyInAnyOrder("named", "number", "referenced", "called");
        }
    }

    /// As `Outer.Inner#field`.
    private static Set<String> unreadFields() throws IOException {
        List<ClassModel> tree = new ArrayList<>();
        Set<String> reads = new TreeSet<>();
        for (ClassModel type : sqlClasses()) {
            String home = type.thisClass().asSymbol().packageName();
            if (home.startsWith(TREE)) {
                tree.add(type);
            } else if (!home.startsWith(PARSER) && !home.equals(DEPARSER)) {
                reads.addAll(ComponentReads.in(type));
            }
        }
        assertThat(tree).as("the project is built").hasSizeGreaterThan(100);
        addReadsOfHelpers(tree, reads);
        Set<String> unread = new TreeSet<>();
        for (ClassModel type : tree) {
            for (String field : components(type)) {
                if (!field.equals("position") && !isRead(type, field, reads)) {
                    unread.add(
                            type.thisClass().asSymbol().displayName().replace('$', '.')
                                    + "#"
                                    + field);
                }
            }
        }
        return unread;
    }

    /// What a method such as `isArray()` reads counts if that method is called. One that copies its node does not.
    private static void addReadsOfHelpers(List<ClassModel> tree, Set<String> reads) {
        boolean grew = true;
        while (grew) {
            grew = false;
            for (ClassModel type : tree) {
                ClassDesc own = type.thisClass().asSymbol();
                for (MethodModel method : type.methods()) {
                    if (!method.methodTypeSymbol().returnType().equals(own)
                            && isRead(type, method.methodName().stringValue(), reads)) {
                        grew |= reads.addAll(ComponentReads.in(method));
                    }
                }
            }
        }
    }

    private static boolean isRead(ClassModel type, String member, Set<String> reads) {
        return Stream.concat(Stream.of(type.thisClass()), type.interfaces().stream())
                .anyMatch(owner -> reads.contains(ComponentReads.name(owner.asSymbol(), member)));
    }

    private static List<String> components(ClassModel type) {
        return type.findAttribute(Attributes.record()).stream()
                .flatMap(record -> record.components().stream())
                .map(RecordComponentInfo::name)
                .map(name -> name.stringValue())
                .toList();
    }

    private static List<ClassModel> sqlClasses() throws IOException {
        List<ClassModel> classes = new ArrayList<>();
        for (Path folder : Code.classFolders(Code.root())) {
            if (!folder.startsWith(Code.root().resolve("sql"))) {
                continue;
            }
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".class")).toList()) {
                    classes.add(ClassFile.of().parse(file));
                }
            }
        }
        return classes;
    }
}
