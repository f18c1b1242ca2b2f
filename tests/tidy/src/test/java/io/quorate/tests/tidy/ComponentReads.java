package io.quorate.tests.tidy;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Finds in bytecode the fields and accessors whose values are used, as `package.Type#name`.
final class ComponentReads {
    private ComponentReads() {}

    static Set<String> in(ClassModel type) {
        Set<String> reads = new TreeSet<>();
        type.methods().forEach(method -> reads.addAll(in(method)));
        return reads;
    }

    static Set<String> in(MethodModel method) {
        List<Instruction> code =
                method.code().stream()
                        .flatMap(CodeModel::elementStream)
                        .filter(Instruction.class::isInstance)
                        .map(Instruction.class::cast)
                        .toList();
        Set<String> reads = new TreeSet<>();
        for (int i = 0; i < code.size(); i++) {
            int at = i;
            switch (code.get(at)) {
                case InvokeInstruction call
                        when call.typeSymbol().parameterCount() == 0 && isUsed(code, at) ->
                        reads.add(name(call.owner().asSymbol(), call.name().stringValue()));
                case FieldInstruction field
                        when field.opcode() == Opcode.GETFIELD && isUsed(code, at) ->
                        reads.add(name(field.owner().asSymbol(), field.name().stringValue()));
                case InvokeDynamicInstruction dynamic -> {
                    for (ConstantDesc argument : dynamic.bootstrapArgs()) {
                        // A record's own equals and toString name its fields as getters.
                        if (argument instanceof DirectMethodHandleDesc reference
                                && reference.kind() != DirectMethodHandleDesc.Kind.GETTER) {
                            reads.add(name(reference.owner(), reference.methodName()));
                        }
                    }
                }
                default -> {}
            }
        }
        return reads;
    }

    static String name(ClassDesc type, String member) {
        return type.packageName() + "." + type.displayName() + "#" + member;
    }

    /// Whether the value that an instruction pushes gets further than into local variables. A record pattern
    /// calls every accessor, also for `_`, and only stores the results.
    private static boolean isUsed(List<Instruction> code, int producer) {
        Instruction next = code.get(producer + 1);
        if (!(next instanceof StoreInstruction store)) {
            return next.opcode() != Opcode.POP && next.opcode() != Opcode.POP2;
        }
        for (int i = producer + 2; i < code.size(); i++) {
            if (code.get(i) instanceof StoreInstruction other && other.slot() == store.slot()) {
                return false;
            }
            if (code.get(i) instanceof LoadInstruction load
                    && load.slot() == store.slot()
                    && isUsed(code, i)) {
                return true;
            }
        }
        return false;
    }
}
