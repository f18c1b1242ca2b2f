/// The columns and rows of system views, and the resources that describe them.
@NullMarked
package io.quorate.sql.system.view;

import org.jspecify.annotations.NullMarked;
