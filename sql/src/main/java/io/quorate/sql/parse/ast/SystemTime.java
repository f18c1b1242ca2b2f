package io.quorate.sql.parse.ast;

/// `AS OF SYSTEM TIME` with its literal: a time, an interval from now, or the digits of an oracle timestamp.
public record SystemTime(String text, int position) implements Node {}
