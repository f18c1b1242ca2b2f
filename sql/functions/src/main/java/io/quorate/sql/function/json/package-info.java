/// Functions, operators and aggregates of json, jsonb and jsonpath.
@NullMarked
package io.quorate.sql.function.json;

import org.jspecify.annotations.NullMarked;
