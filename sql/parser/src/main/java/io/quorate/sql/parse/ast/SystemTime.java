package io.quorate.sql.parse.ast;

/// `AS OF SYSTEM TIME` with its literal: a time, an interval from now, or the digits of an oracle timestamp.
///
/// @param parameter the number of the parameter that stands for the literal; 0 if there is none
public record SystemTime(String text, int parameter, int position) implements Node {}
