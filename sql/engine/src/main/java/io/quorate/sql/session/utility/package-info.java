/// The statements without a plan, one class for each family. DDL goes on to [io.quorate.sql.ddl.DdlStatements].
@NullMarked
package io.quorate.sql.session.utility;

import org.jspecify.annotations.NullMarked;
