/// Generated patterns and text searches, and the tests that compare their answers.
@NullMarked
package io.quorate.sql.compare.text;

import org.jspecify.annotations.NullMarked;
