package io.quorate.sql.stored;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.ExprVersions;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.RequiredVersion;

/// Keeps a definition out of the catalog while some node could not bind it: that node would fail every statement that
/// needs the definition.
public final class DefinitionVersions {
    private DefinitionVersions() {}

    /// Throws 0A000 if the tree uses a function, an operator, a type or a system view of a later cluster version.
    public static void check(
            Node tree, Resolution resolution, Catalog catalog, int clusterVersion) {
        RequiredVersion.check(
                clusterVersion,
                required -> {
                    required.includeRowTypes(catalog::rowTypeSince);
                    Trees.walk(tree, node -> add(node, resolution, required));
                });
    }

    private static void add(Node node, Resolution resolution, RequiredVersion required) {
        Expr value = resolution.values.get(node);
        if (value != null) {
            ExprVersions.addNode(value, required);
        }
        Expr literal = resolution.literals.get(node);
        if (literal != null) {
            ExprVersions.addNode(literal, required);
        }
        if (resolution.relations.get(node) instanceof SystemView view) {
            required.add(view.traits().since(), "the view " + view.name());
        }
        Long userType = resolution.userTypes.get(node);
        if (userType != null) {
            required.addRowType(userType);
        } else if (node instanceof TypeName name) {
            SqlType type = Types.byName(name.name().last());
            if (type != null) {
                required.add(type);
            }
        }
    }
}
