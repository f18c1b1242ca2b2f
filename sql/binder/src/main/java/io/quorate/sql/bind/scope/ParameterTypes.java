package io.quorate.sql.bind.scope;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.nested.Variables.Variable;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The types of `$1` and so on: declared, or settled by the first place that asks for one.
public final class ParameterTypes {
    /// The protocol counts parameters in 16 bits.
    private static final int NUMBER_MAX = 65_535;

    private final DeclaredParameters declared;
    private final List<@Nullable SqlType> types;

    /// Null unless the statement is in a routine's body.
    private @Nullable Variables variables;

    /// By parameter, the variable that it stands for; null where variables become constants.
    private @Nullable List<Variable> used;

    /// Each variable that the statement names becomes a parameter, and is added to `used`. If that is null, they
    /// become constants.
    public static ParameterTypes of(Variables variables, @Nullable List<Variable> used) {
        ParameterTypes parameters = new ParameterTypes(List.of());
        parameters.variables = variables;
        parameters.used = used;
        return parameters;
    }

    public @Nullable Variables variables() {
        return variables;
    }

    public Expr reference(Variable variable) {
        if (used == null) {
            return new Expr.Constant(
                    variable.valueIn(Check.present(variables, "it has variables").values()),
                    variable.type());
        }
        int index = used.indexOf(variable);
        if (index < 0) {
            index = used.size();
            used.add(variable);
            types.add(variable.type());
        }
        return new Expr.Parameter(index, variable.type());
    }

    public ParameterTypes(List<@Nullable SqlType> declared) {
        this(DeclaredParameters.of(declared));
    }

    public ParameterTypes(DeclaredParameters declared) {
        this.declared = declared;
        this.types = new ArrayList<>(declared.types());
        types.replaceAll(type -> type != null && type.sameTypeAs(SqlType.UNKNOWN) ? null : type);
    }

    /// A reference to the parameter; unknown while nothing is settled.
    ///
    /// @param number from 1
    public Expr.Parameter reference(int number) {
        if (number < 1 || number > NUMBER_MAX) {
            throw Expr.Parameter.undefined(number);
        }
        while (types.size() < number) {
            types.add(null);
        }
        SqlType type = types.get(number - 1);
        return new Expr.Parameter(number - 1, type == null ? SqlType.UNKNOWN : type);
    }

    /// See [DeclaredParameters#domainOf].
    public long domainOf(int index) {
        return declared.domainOf(index);
    }

    /// Gives an unknown parameter its type. 42P08 where another place gave it another.
    public Expr.Parameter settle(int index, SqlType wanted, int position) {
        SqlType type = wanted.withTypmod(-1);
        SqlType settled = types.get(index);
        if (settled == null) {
            types.set(index, type);
        } else if (!settled.sameTypeAs(type)) {
            throw Errors.error(
                            ErrorCode.AMBIGUOUS_PARAMETER,
                            "inconsistent types deduced for parameter $" + (index + 1),
                            position)
                    .withDetail(settled.format() + " versus " + type.format());
        }
        return new Expr.Parameter(index, type);
    }

    /// All types; 42P18 where one was never settled.
    public List<SqlType> finished() {
        List<SqlType> finished = new ArrayList<>();
        for (SqlType type : types) {
            if (type == null) {
                throw Errors.error(
                        ErrorCode.INDETERMINATE_DATATYPE,
                        "could not determine data type of parameter $" + (finished.size() + 1),
                        0);
            }
            finished.add(type);
        }
        return List.copyOf(finished);
    }
}
