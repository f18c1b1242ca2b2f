package io.quorate.sql.plpgsql;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.nested.BodyExpression;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.nested.BodyStatement;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.plpgsql.syntax.Fragment;
import io.quorate.sql.plpgsql.syntax.Header;
import io.quorate.sql.plpgsql.syntax.Outline;
import io.quorate.sql.plpgsql.syntax.Program;
import io.quorate.sql.plpgsql.syntax.Slot;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A PL/pgSQL body, ready to be called. It keeps the plans of its SQL, and so belongs to one session.
public final class PlFunction {
    /// What the tokens and trees of a DO block take.
    private static final long BYTES_PER_CHARACTER = 32;

    private final Program program;
    private final Part.Procedure procedure;
    private final int[] outputs;
    private final int foundSlot;
    private final Slot[] predefined;

    // By fragment.
    private final @Nullable BodyExpression[] expressions;
    private final @Nullable BodyStatement[] statements;

    // By slot.
    private final @Nullable BodyType[] types;
    private final long[] typeVersions;
    private final Conversion[] conversions;

    private final Conversion resultConversion = new Conversion();

    private @Nullable Outline outline;

    /// For the table as it was at the last call.
    private @Nullable TriggerVariables triggerVariables;

    /// Throws if the source has a syntax error.
    ///
    /// @param signature as CONTEXT shows it, such as `f(integer)`
    PlFunction(Header header, String signature, String source, BodyRunner runner) {
        this(new Part.Procedure(header, signature, source, precedenceOf(runner)));
    }

    private PlFunction(Part.Procedure procedure) {
        this.procedure = procedure;
        Header header = procedure.header();
        program = Program.parse(header, procedure.source());
        outputs =
                IntStream.range(0, header.parameters().size())
                        .filter(i -> header.parameters().get(i).isOutput())
                        .toArray();
        foundSlot = Check.present(program.predefined().get("found"), "it is predefined").index();
        predefined = program.predefined().values().toArray(Slot[]::new);
        expressions = new BodyExpression[program.fragments()];
        statements = new BodyStatement[program.fragments()];
        types = new BodyType[program.slots().size()];
        typeVersions = new long[types.length];
        conversions = new Conversion[types.length];
        Arrays.setAll(conversions, _ -> new Conversion());
    }

    private static Variables.Precedence precedenceOf(BodyRunner runner) {
        return switch (Objects.requireNonNullElse(runner.setting("plpgsql.variable_conflict"), "")
                .toLowerCase(Locale.ROOT)) {
            case "use_variable" -> Variables.Precedence.VARIABLE;
            case "use_column" -> Variables.Precedence.COLUMN;
            default -> Variables.Precedence.NEITHER;
        };
    }

    /// DO.
    public static void runBlock(String source, BodyRunner runner) {
        long bytes = BYTES_PER_CHARACTER * source.length();
        StatementMemory.pin(bytes);
        try {
            new PlFunction(Header.OF_BLOCK, Header.OF_BLOCK.name(), source, runner)
                    .call(runner, new Object[0], null);
        } finally {
            StatementMemory.unpin(bytes);
        }
    }

    /// Runs a [Part] for another node, and returns its encoded outcome.
    public static ByteSlice runPart(String source, ByteSlice state, BodyRunner runner) {
        Part part = PartCodec.decodePart(source, state);
        PlFunction function =
                runner.cached(
                        part.procedure(),
                        PlFunction.class,
                        source.length(),
                        () -> new PlFunction(part.procedure()));
        try (Activation activation = new Activation(function, runner)) {
            activation.restore(part.variables());
            Results results = new Results(activation, function.header().result(), null);
            Part.Outcome outcome = new Interpreter(activation, results).runPart(part);
            ByteSlice encoded =
                    activation.variableBytes() > 2 * RemoteParts.BYTES_MAX
                            ? null
                            : PartCodec.encode(outcome);
            if (encoded == null) {
                throw Restart.NEEDS_GATEWAY.error();
            }
            return encoded;
        }
    }

    /// Throws unless the types of all its variables exist.
    void checkTypes(BodyRunner runner) {
        program.slots().forEach(slot -> typeOf(slot, runner));
    }

    /// Returns its value: with several output parameters, and for a procedure with any, a record of them.
    ///
    /// @param arguments one for each input parameter
    /// @param set takes the values of a set-returning function; null for any other
    @Nullable Object call(
            BodyRunner runner,
            @Nullable Object[] arguments,
            @Nullable Consumer<@Nullable Object> set) {
        if (program.needsSession()) {
            runner.expectSessionUse();
        }
        try (Activation activation = new Activation(this, runner)) {
            List<Header.Parameter> parameters = header().parameters();
            int given = 0;
            for (int i = 0; i < parameters.size(); i++) {
                activation.bind(i, parameters.get(i).isInput() ? arguments[given++] : null);
            }
            return new Interpreter(activation, new Results(activation, header().result(), set))
                    .run();
        }
    }

    /// As [#call], for a trigger function.
    @Nullable Object fire(BodyRunner runner, TriggerCall call) {
        TriggerVariables variables = triggerVariables;
        if (variables == null || !variables.isFor(call.table())) {
            variables = new TriggerVariables(program, call.table());
            triggerVariables = variables;
        }
        try (Activation activation = new Activation(this, runner)) {
            variables.set(activation, call);
            return new Interpreter(activation, new Results(activation, variables.rowType(), null))
                    .run();
        }
    }

    Program program() {
        return program;
    }

    Part.Procedure procedure() {
        return procedure;
    }

    Outline outline() {
        if (outline == null) {
            outline = new Outline(program.block());
        }
        return outline;
    }

    Header header() {
        return program.header();
    }

    String signature() {
        return procedure.signature();
    }

    Variables.Precedence precedence() {
        return Objects.requireNonNullElse(program.precedence(), procedure.precedence());
    }

    /// The slots of the output parameters.
    int[] outputs() {
        return outputs;
    }

    /// The variables that it does not declare.
    Slot[] predefined() {
        return predefined;
    }

    int foundSlot() {
        return foundSlot;
    }

    Conversion conversionTo(Slot slot) {
        return conversions[slot.index()];
    }

    Conversion conversionToResult() {
        return resultConversion;
    }

    BodyExpression expression(Fragment fragment, BodyRunner runner) {
        BodyExpression prepared = expressions[fragment.id()];
        if (prepared == null) {
            prepared =
                    switch (fragment) {
                        case Fragment.Value value ->
                                runner.prepareExpression(
                                        value.isAssignment()
                                                ? "PL/pgSQL assignment"
                                                : "SQL expression",
                                        value.text(),
                                        value.query());
                        case Fragment.Part part ->
                                runner.prepareAssignment(
                                        part.text(), part.variable(), part.part(), part.value());
                        case Fragment.Sql _ -> throw Check.unreachable("a statement has no value");
                    };
            expressions[fragment.id()] = prepared;
        }
        return prepared;
    }

    BodyStatement statement(Fragment.Sql sql, BodyRunner runner) {
        BodyStatement prepared = statements[sql.id()];
        if (prepared == null) {
            prepared = runner.prepare(sql.text(), sql.tree());
            statements[sql.id()] = prepared;
        }
        return prepared;
    }

    /// The declared type in the session's current schema.
    BodyType typeOf(Slot slot, BodyRunner runner) {
        if (slot.type() instanceof Slot.Known known) {
            return known.type();
        }
        BodyType type = types[slot.index()];
        if (type == null || typeVersions[slot.index()] != runner.namesVersion()) {
            type = resolved(slot.type(), runner);
            requireConcrete(slot, type.type());
            types[slot.index()] = type;
            typeVersions[slot.index()] = runner.namesVersion();
        }
        return type;
    }

    private BodyType resolved(Slot.Type type, BodyRunner runner) {
        return switch (type) {
            case Slot.Known known -> known.type();
            case Slot.Named named -> runner.typeOf(named.name()).under(header().collation());
            case Slot.OfColumn of -> runner.typeOfColumn(of.relation(), of.column());
            case Slot.OfRow of -> runner.typeOfRow(of.relation());
            case Slot.Collated of -> runner.collated(resolved(of.type(), runner), of.collation());
        };
    }

    private static void requireConcrete(Slot slot, SqlType type) {
        if (type.kind() == TypeKind.PSEUDO
                || type.kind() == TypeKind.VOID
                || type.kind() == TypeKind.UNKNOWN) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "variable \"" + slot.name() + "\" has pseudo-type " + type.format());
        }
    }
}
