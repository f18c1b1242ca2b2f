/// The state of binding one statement ([Binding]) and the names that are visible in it ([Scope]).
@NullMarked
package io.quorate.sql.bind.scope;

import org.jspecify.annotations.NullMarked;
