package io.quorate.sql.monitor;

import io.quorate.sql.parse.lex.Token;

/// Finds the values of custom settings among a statement's tokens. They may be secrets, so logs leave them out.
public final class SetClauses {
    /// The position in a clause `SET name = value, …`.
    private enum Clause {
        OUTSIDE,
        BEFORE_NAME,
        AFTER_NAME,
        BEFORE_VALUE,
        AFTER_VALUE
    }

    private Clause clause = Clause.OUTSIDE;
    private boolean isCustomSetting;

    /// Advances by one token. A setting's value needs no quotes.
    public boolean isCustomValue(Token token) {
        if (clause == Clause.BEFORE_VALUE) {
            clause = token.is("-") || token.is("+") ? Clause.BEFORE_VALUE : Clause.AFTER_VALUE;
            return isCustomSetting;
        }
        if (token.is("set") && !(clause == Clause.BEFORE_NAME && isCustomSetting)) {
            clause = Clause.BEFORE_NAME;
            isCustomSetting = false;
        } else if (clause == Clause.BEFORE_NAME
                && !isCustomSetting
                && (token.is("local") || token.is("session"))) {
            // The name follows, or goes on with a dot.
            return false;
        } else if (clause == Clause.BEFORE_NAME && token.isLabel()) {
            clause = Clause.AFTER_NAME;
            isCustomSetting |= token.text().contains(".");
        } else if ((clause == Clause.AFTER_NAME || clause == Clause.BEFORE_NAME) && token.is(".")) {
            // The first part of a name may be `set`.
            clause = Clause.BEFORE_NAME;
            isCustomSetting = true;
        } else if ((clause == Clause.AFTER_NAME && (token.is("=") || token.is("to")))
                || (clause == Clause.AFTER_VALUE && token.is(","))) {
            clause = Clause.BEFORE_VALUE;
        } else {
            clause = Clause.OUTSIDE;
        }
        return false;
    }
}
