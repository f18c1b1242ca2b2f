/// What is locked, in which mode, and by whom.
@NullMarked
package io.quorate.sql.lock.model;

import org.jspecify.annotations.NullMarked;
