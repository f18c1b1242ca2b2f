/// Builds, walks and rewrites syntax trees.
@NullMarked
package io.quorate.sql.parse.ast.build;

import org.jspecify.annotations.NullMarked;
