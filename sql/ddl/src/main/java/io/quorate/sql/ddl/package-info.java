/// DDL statements. [DdlStatements] dispatches them; those about tables, types, roles and regions are in
/// subpackages. The package `schema` explains how a change becomes visible to other nodes.
@NullMarked
package io.quorate.sql.ddl;

import org.jspecify.annotations.NullMarked;
