/// Session settings: which ones exist, the values they accept, and how changes follow transactions.
/// A setting either takes effect or raises a notice that it has none (docs/sql-additions.md).
@NullMarked
package io.quorate.sql.session.setting;

import org.jspecify.annotations.NullMarked;
