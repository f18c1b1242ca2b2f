/// PostgreSQL's regular expressions, matched by automata.
///
/// [RegexParser] reads a pattern into a tree of [Term]s. A [Program] is the NFA of a term (Thompson, 1968), and a
/// [Dfa] builds its deterministic states as a text needs them, in a cache of bounded size. [Matches] finds where
/// matches begin and end, and [Captures] then divides a match among the groups.
///
/// For a given pattern all of this takes time linear in the text. Back references are the exception: the automata
/// only narrow down the candidates, which are then tried one by one. Those that involve a lookaround need the
/// [Backtracker]. Every search can be cancelled.
@NullMarked
package io.quorate.sql.regex;

import org.jspecify.annotations.NullMarked;
