/// The default text search parser, which splits a document into typed tokens. Indexes store what follows from its output.
@NullMarked
package io.quorate.sql.textsearch.token;

import org.jspecify.annotations.NullMarked;
